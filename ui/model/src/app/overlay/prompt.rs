//! The command prompt in the top row, with completion and history.

use std::collections::VecDeque;

use apex_replica::text::name;
use unicode_width::UnicodeWidthStr as _;

use super::canvas::{Canvas, Line, answers};
use super::field::Field;
use super::field::stray::{self, Stray};
use super::popup::Popup;
use super::recall::Recall;
use super::{Context, Overlay, Response};
use crate::app::editor::complete::{argument, common_prefix, split_path};
use crate::app::intent::Intent;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::{Action, Edit, Erase, Input};

const HISTORY_COUNT_MAX: usize = 500;

/// Submitted commands without duplicates, oldest first.
#[derive(Debug, Default)]
pub(crate) struct History(Vec<String>);

impl History {
    pub(crate) fn lines(&self) -> &[String] {
        &self.0
    }

    pub(crate) fn add(&mut self, command: &str) {
        self.0.retain(|known| known != command);
        if self.0.len() >= HISTORY_COUNT_MAX {
            self.0.remove(0);
        }
        self.0.push(command.to_owned());
    }
}

#[derive(Debug, Default)]
pub(crate) struct Prompt {
    field: Field,
    recall: Recall,
    /// The completions that are listed after the field.
    hint: String,
    /// Whether it is the command line of vim keys, which shows a colon.
    is_vim: bool,
    cycle: Option<Cycle>,
}

/// The completions that Tab steps through in vim's command line.
#[derive(Debug)]
struct Cycle {
    /// The offset of the completed word.
    start: usize,
    /// The first is in the line. The word that was typed is one of them.
    words: VecDeque<String>,
}

impl Prompt {
    pub(crate) fn with_text(history: &History, text: &str) -> Self {
        Self {
            field: Field::new(text),
            recall: Recall::new(history.lines()),
            ..Self::default()
        }
    }

    pub(crate) fn for_vim(history: &History, text: &str) -> Self {
        let mut prompt = Self::with_text(history, text);
        prompt.is_vim = true;
        prompt.recall.needs_prefix = true;
        prompt
    }

    /// Returns whether Tab or Shift-Tab has put another completion into the line.
    fn step_cycle(&mut self, is_forward: bool) -> bool {
        let Some(Cycle { start, words }) = &mut self.cycle else {
            return false;
        };
        if is_forward {
            words.rotate_left(1);
        } else {
            words.rotate_right(1);
        }
        let end = self.field.before_cursor().len();
        self.field.replace(*start..end, &words[0]);
        true
    }

    fn begin_cycle(&mut self, start: usize, candidates: &[String]) {
        let text = self.field.before_cursor();
        let is_shell = text[..start].contains('!');
        let word = |name: &String| {
            let mut word = argument(name);
            // A shell command expands these even within quotes.
            for special in ['%', '#', '!'].into_iter().filter(|_| is_shell) {
                word = word.replace(special, &format!("\\{special}"));
            }
            word
        };
        let typed = text[start..].to_owned();
        let words = [typed].into_iter().chain(candidates.iter().map(word));
        let words = words.collect();
        self.cycle = Some(Cycle { start, words });
        self.step_cycle(true);
        // The next Tab goes on within a directory that is the only match.
        self.cycle.take_if(|_| candidates.len() == 1);
    }

    /// Returns `None` for an input that the command line has no use for.
    fn edit(&mut self, cx: &mut Context<'_>, input: &Input) -> Option<Response> {
        if *input == Input::Edit(Edit::Tab) && self.step_cycle(true) {
            return Some(Response::Keep(None));
        }
        self.cycle = None;
        self.hint.clear();

        if self.is_vim && cancels_vim_line(&self.field, input) {
            return Some(Response::Close(None));
        }
        if self.field.handle(cx, input) || self.recall.handle(&mut self.field, input) {
            return Some(Response::Keep(None));
        }

        let line = self.field.text();
        Some(match input {
            Input::Edit(Edit::Newline) if line.trim().is_empty() => Response::Close(None),
            // A blank at the end may be part of a replacement, or a key of `:normal`.
            Input::Edit(Edit::Newline) if self.is_vim => {
                Response::Close(Some(Intent::Ex(line.into())))
            }
            Input::Edit(Edit::Newline) => Response::Close(Some(Intent::Submit(line.trim().into()))),
            Input::Edit(Edit::Tab) | Input::Action(Action::COMPLETE) => {
                let intent = if self.is_vim {
                    Intent::CompleteEx
                } else {
                    Intent::Complete
                };
                Response::Keep(Some(intent(self.field.before_cursor().into())))
            }
            Input::Edit(Edit::Escape) | Input::Action(Action::COMMAND_LINE) => {
                Response::Close(None)
            }
            _ => return None,
        })
    }
}

/// Returns whether an input is Ctrl-C with nothing to copy, or Backspace with nothing to delete.
pub(super) fn cancels_vim_line(field: &Field, input: &Input) -> bool {
    match input {
        Input::Edit(Edit::Copy) => field.selected().is_empty(),
        Input::Edit(Edit::Erase(Erase::Char)) => field.text().is_empty(),
        _ => false,
    }
}

impl Overlay for Prompt {
    fn is_vim_line(&self) -> bool {
        self.is_vim
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        if self.is_vim && matches!(raw, Input::Key(key) if key.code == Code::Tab && key.shift) {
            self.step_cycle(false);
            return Response::Keep(None);
        }
        if let Some(response) = bound.and_then(|input| self.edit(cx, input)) {
            return response;
        }
        match stray::judge(cx.ws, raw, bound) {
            Stray::Ignored => Response::Keep(None),
            Stray::Passes => Response::Pass,
            Stray::Leaves => Response::Dismiss,
        }
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let label = if self.is_vim { ":" } else { "" };
        // It has no label, so it would look like an empty status row.
        let is_blank = !self.is_vim && self.field.text().is_empty() && !ws.session.is_acme();
        let keys = if is_blank {
            " (command line; Tab: complete, Esc: close)"
        } else {
            ""
        };
        let line = Line {
            question: "",
            fields: &[(label, self.field.view())],
            active: 0,
            hint: &self.hint,
            keys: &|_room| keys.into(),
            buttons: &|| answers(&[("Enter", "run"), ("Esc", "cancel")]),
        };
        canvas.line(ws, &line);
    }

    fn suggest(
        &mut self,
        typed: &str,
        candidates: &[String],
        width: u16,
    ) -> Option<Box<dyn Overlay>> {
        let (start, word) = name::last_word(self.field.before_cursor());
        if word != typed {
            return None;
        }
        let names: Vec<&str> = candidates.iter().map(String::as_str).collect();
        let common = common_prefix(&names);
        if self.is_vim && !names.is_empty() {
            self.begin_cycle(start, candidates);
            if names.len() == 1 {
                return None;
            }
        } else if common.len() > typed.len() || names.len() == 1 {
            let end = self.field.before_cursor().len();
            self.field.replace(start..end, &argument(common));
            return None;
        }
        let parent = split_path(typed).0;
        let items: Vec<String> = names
            .iter()
            .map(|name| name.strip_prefix(parent).unwrap_or(name).to_owned())
            .collect();
        let hint = format!("   {}", items.join(" "));
        let is_too_wide = self.field.text().width() + hint.width() >= usize::from(width);
        if is_too_wide && !items.is_empty() && !self.is_vim {
            return Some(Box::new(Popup { items }));
        }
        self.hint = hint;
        None
    }
}
