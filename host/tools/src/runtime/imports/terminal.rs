//! The `terminal` interface.

mod program;

use apex_replica::ids::TermId;
use apex_replica::model::proposal::Change;
use apex_replica::model::term::Term;
use apex_replica::text::{Span, Text};

use super::process::authorize;
use super::session::read;
use crate::limits;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::{Code, Result, check_limit, missing, wit};
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::requests::TERMINAL_COUNT_MAX;
use crate::runtime::stream::Source;

impl wit::terminal::Host for Guest {
    fn read(&mut self, id: u64, lines: u32) -> Result<String> {
        last_lines(terminal(self, Cap::Follow, id)?.text().text(), lines.into())
    }

    fn send(&mut self, id: u64, bytes: Vec<u8>) -> Result {
        if !terminal(self, Cap::Type, id)?.is_running() {
            return Err(Code::NotFound.error("the terminal's program has exited"));
        }
        let most = limits::CHILD_PIECE_LEN_MAX;
        if bytes.len() > most {
            return Err(Code::Limit.error(format!("at most {most} bytes at once")));
        }
        self.request(Effect::Type(TermId::new(id), bytes))
    }

    fn open(
        &mut self,
        argv: Vec<String>,
        directory: String,
        variables: Vec<(String, String)>,
        focus: Option<u64>,
    ) -> Result<u64> {
        self.require("terminal.open")?;
        let own = &mut self.requests.terminals;
        own.retain(|id| self.state.term(*id).is_some());
        check_limit(own.len() + 1, TERMINAL_COUNT_MAX, "terminals; close some")?;
        let launch = authorize(self, argv, &directory, variables)?;
        if let Some(call) = focus {
            self.calls.get(call)?;
            self.serve(call);
        }
        program::start(self, launch, focus.is_some())
    }

    fn started(&mut self, process: u64) -> Option<wit::terminal::OpenedTerminal> {
        let Source::Terminal(term, _, program) = self.children.stream(process)?.source.get()?
        else {
            return None;
        };
        Some(wit::terminal::OpenedTerminal {
            term: term.raw(),
            pid: program.map_or(0, |it| it.as_raw_pid().cast_unsigned()),
        })
    }

    fn close(&mut self, id: u64) -> Result<u64> {
        self.require("terminal.close")?;
        self.check_not_answering()?;
        self.check_proposal()?;
        let term = TermId::new(id);
        let changes: Vec<_> = self
            .state
            .windows_of(term.text())
            .map(Change::Close)
            .collect();
        if changes.is_empty() || !self.requests.terminals.contains(&term) {
            return Err(Code::NotFound.error(format!("the tool has no terminal {id}")));
        }
        Ok(self.queue_proposal(changes).raw())
    }
}

/// Returns a terminal for which the tool has a permission.
fn terminal(guest: &Guest, cap: Cap, id: u64) -> Result<&Term> {
    let term = guest.state.term(TermId::new(id));
    let term = term.ok_or_else(|| missing("terminal", id))?;
    let (subject, label) = (format!("term:{}", term.program()), format!("terminal {id}"));
    guest.identity.permissions.check_as(cap, &subject, &label)?;
    Ok(term)
}

/// Returns the last lines of a terminal's text, without the blank ones below them.
fn last_lines(text: &Text, count: u64) -> Result<String> {
    let blank = text.chars_before(text.len());
    let blank = blank.take_while(|c| *c == '\n').count() as u64;
    if count == 0 || blank == text.len() {
        return Ok(String::new());
    }
    let end = (text.len() - blank + 1).min(text.len());
    let first = (text.line_of(end - 1) + 1).saturating_sub(count);
    read(text, Span::new(text.line_start(first), end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_lines_of_a_terminal_end_where_it_is_blank() {
        let last = |text: &str, count| last_lines(&Text::from(text), count).unwrap();
        assert_eq!(last("a\nb\nc\n\n\n", 2), "b\nc\n");
        assert_eq!(last("a\nb\nc\n", 9), "a\nb\nc\n");
        assert_eq!(last("a\n\nb", 2), "\nb");
        for (text, count) in [("a\n", 0), ("\n\n", 3), ("", 3)] {
            assert_eq!(last(text, count), "", "{text:?}");
        }
    }
}
