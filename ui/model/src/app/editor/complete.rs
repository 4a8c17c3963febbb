//! Completion of file names in buffers, and of commands and arguments in the prompt.

use std::borrow::Cow;

use apex_commands::exec::path::{expand_home, home};
use apex_commands::exec::{self, Invocation};
use apex_replica::ids::{RequestId, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::FileRequest;
use apex_replica::replica::tag_text::tag_name;
use apex_replica::text::{Span, name};
use apex_replica::word::{is_name_symbol, is_word};

use crate::app::failure::Result;
use crate::app::intent::Intent;
use crate::app::part::{Part, Reply};
use crate::app::workspace::Workspace;
use crate::input::Edit;

/// The most candidates that are printed.
const LISTED_COUNT_MAX: usize = 200;

#[derive(Debug, Default)]
pub(crate) struct Completer {
    lookup: Option<Lookup>,
    /// The last command line that needed a listing.
    pub(crate) line: String,
}

/// A directory listing that the daemon is sending.
#[derive(Debug)]
struct Lookup {
    request: RequestId,
    typed: String,
    /// The end of `typed` in a buffer, or `None` for the prompt.
    cursor: Option<(ViewId, u64)>,
    listing: String,
}

impl Completer {
    /// Returns whether the next keys must wait for a name in the prompt.
    pub(crate) fn is_awaited(&self) -> bool {
        self.lookup.as_ref().is_some_and(|it| it.cursor.is_none())
    }

    pub(crate) fn cancel(&mut self) {
        self.lookup = None;
    }

    pub(crate) fn complete_at_cursor(&mut self, ws: &mut Workspace) -> Result {
        let view = ws.require_focus()?;
        ws.require_connection()?;
        let Some((_, buffer, shown)) = ws.text(view) else {
            return Ok(());
        };
        let before = buffer.text().chars_before(shown.dot.q0);
        let reversed: Vec<char> = before
            .take_while(|c| is_word(*c) || is_name_symbol(*c) || ".-+/@~".contains(*c))
            .collect();
        let typed = reversed.into_iter().rev().collect();
        self.list_in(ws, ws.directory(view), typed, Some((view, shown.dot.q0)));
        Ok(())
    }

    /// Completes the last word of a command line, whose files are in `directory`.
    pub(crate) fn complete_line(
        &mut self,
        ws: &mut Workspace,
        line: &str,
        directory: String,
    ) -> Result<Option<Intent>> {
        let typed = name::last_word(line).1.to_string();
        if let Some(candidates) = exec::completions(ws.state(), line) {
            return Ok(Some(Intent::Suggest { typed, candidates }));
        }
        ws.require_connection()?;
        self.line = line.into();
        self.list_in(ws, directory, typed, None);
        Ok(None)
    }

    fn list_in(
        &mut self,
        ws: &mut Workspace,
        directory: String,
        typed: String,
        cursor: Option<(ViewId, u64)>,
    ) {
        let path = match split_path(&typed).0 {
            "" => ".".into(),
            parent => expand_home(parent, home(ws.state())),
        };
        let request = ws.session.request(FileRequest::Read { directory, path });
        self.lookup = Some(Lookup {
            request,
            typed,
            cursor,
            listing: String::new(),
        });
    }
}

impl Part for Completer {
    fn on_reply(&mut self, ws: &mut Workspace, id: RequestId, answer: &Reply) -> Option<Intent> {
        let lookup = self.lookup.as_mut().filter(|lookup| lookup.request == id)?;
        // Punctuation such as `“` may be part of the name, or only in front of it.
        let shorter = lookup.cursor.and(lookup.typed.split_once(is_name_symbol));
        match (answer, shorter) {
            (Ok(Answer::Text(text)), _) => lookup.listing.push_str(text),
            (_, Some((_, rest))) if lookup.names().is_empty() => {
                let rest = rest.to_owned();
                let cursor = lookup.cursor;
                self.list_in(ws, ws.directory(ws.command_view()), rest, cursor);
            }
            (Ok(_), _) => return self.lookup.take()?.finish(ws),
            (Err(error), _) => {
                let typed = self.lookup.take()?.typed;
                ws.error(&format!("cannot complete {typed}: {}", error.message));
            }
        }
        None
    }
}

impl Lookup {
    /// Returns the listed names that continue the typed one.
    fn names(&self) -> Vec<Cow<'_, str>> {
        let stem = split_path(&self.typed).1;
        let listed = self.listing.lines().map(name::unquote);
        listed
            .filter(|name| name.starts_with(stem) && !(stem.is_empty() && name.starts_with('.')))
            .collect()
    }

    fn finish(self, ws: &mut Workspace) -> Option<Intent> {
        let (parent, stem) = split_path(&self.typed);
        // A shell would not expand `~` once the name is quoted.
        let parent = expand_home(parent, home(ws.state()));
        let listed = self.names();
        let names: Vec<&str> = listed.iter().map(AsRef::as_ref).collect();
        if names.is_empty() {
            ws.info(format!("no completions for {stem}"));
            return None;
        }
        let Some((view, end)) = self.cursor else {
            let candidates = names.iter().map(|name| format!("{parent}{name}")).collect();
            return Some(Intent::Suggest {
                typed: self.typed,
                candidates,
            });
        };
        let rest = &common_prefix(&names)[stem.len()..];
        if rest.is_empty() {
            let directory = ws.directory(view);
            let text = names[..names.len().min(LISTED_COUNT_MAX)].join("\n");
            return (names.len() > 1).then_some(Intent::Run(Invocation::Print { directory, text }));
        }
        if ws.dot(view) != Span::at(end) {
            return None;
        }
        let start = end.saturating_sub(self.typed.chars().count() as u64);
        let text = if is_command_text(ws, view, start) {
            ws.set_dot(view, Span::new(start, end));
            argument(&format!("{parent}{stem}{rest}"))
        } else {
            rest.to_owned()
        };
        Some(Intent::Edit(view, Edit::Insert(text)))
    }
}

/// Returns whether text at a position may be run as a command, and so needs quoting.
fn is_command_text(ws: &Workspace, view: ViewId, at: u64) -> bool {
    ws.buffer(view).is_some_and(|buffer| match view {
        ViewId::Body(_) => buffer.kind() != BufferKind::File,
        ViewId::Tag(_) => at > tag_name(&buffer.text().to_string()).chars().count() as u64,
        ViewId::Column(_) | ViewId::Top => true,
    })
}

/// Splits a path after its last slash.
pub(crate) fn split_path(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |slash| slash + 1))
}

/// Returns a path as an argument that a command cannot mistake for shell syntax or an option.
pub(crate) fn argument(path: &str) -> String {
    let prefix = if path.starts_with(['-', '~']) {
        "./"
    } else {
        ""
    };
    name::quote(&format!("{prefix}{path}")).into_owned()
}

pub(crate) fn common_prefix<'a>(texts: &[&'a str]) -> &'a str {
    let Some((first, others)) = texts.split_first() else {
        return "";
    };
    let mut end = first.len();
    for other in others {
        let both = first.char_indices().zip(other.chars());
        let differs = both.into_iter().find(|((_, a), b)| a != b);
        end = end.min(differs.map_or(other.len().min(first.len()), |((at, _), _)| at));
    }
    &first[..end]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_agree_as_far_as_their_characters_do() {
        assert_eq!(common_prefix(&[]), "");
        assert_eq!(common_prefix(&["main.rs"]), "main.rs");
        assert_eq!(common_prefix(&["main.rs", "main.c", "mail"]), "mai");
        assert_eq!(common_prefix(&["é1", "ê2"]), "");
        assert_eq!(common_prefix(&["ab", "abc"]), "ab");
    }
}
