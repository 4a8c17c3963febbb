//! The command prompt in the top row, with completion and history.

use std::collections::VecDeque;

use apex_core::text::name;
use unicode_width::UnicodeWidthStr as _;

use super::canvas::{Canvas, Line, answers};
use super::popup::Popup;
use super::{Context, Overlay, Response, line};
use crate::app::editor::complete::{argument, common_prefix, split_path};
use crate::app::intent::Intent;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::{Action, Edit, Erase, Input, Motion};
use crate::view::Entry;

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
    entry: Entry,
    selected: line::Selected,
    /// The lines that Up and Down recall, nearest last.
    older: Vec<String>,
    newer: Vec<String>,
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
    pub(crate) const fn entry(&self) -> &Entry {
        &self.entry
    }

    pub(crate) fn new(history: &History) -> Self {
        Self {
            older: history.0.clone(),
            ..Self::default()
        }
    }

    pub(crate) fn with_text(history: &History, text: &str) -> Self {
        let mut prompt = Self::new(history);
        prompt.entry.text = text.into();
        prompt.entry.at = text.len();
        prompt
    }

    pub(crate) fn for_vim(history: &History, text: &str) -> Self {
        Self {
            is_vim: true,
            ..Self::with_text(history, text)
        }
    }

    pub(crate) fn selected(&self) -> &str {
        self.selected.of(&self.entry)
    }

    fn recall(&mut self, is_older: bool) {
        // vim recalls only the lines that start with what was typed.
        let typed = self.newer.first().unwrap_or(&self.entry.text);
        let prefix = if self.is_vim {
            typed.clone()
        } else {
            String::new()
        };
        let (from, to) = if is_older {
            (&mut self.older, &mut self.newer)
        } else {
            (&mut self.newer, &mut self.older)
        };
        let found = from.iter().rposition(|it| it.starts_with(&prefix));
        for line in from.drain(found.unwrap_or(from.len())..).rev() {
            self.entry.at = line.len();
            to.push(std::mem::replace(&mut self.entry.text, line));
        }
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
        let entry = &mut self.entry;
        entry.text.replace_range(*start..entry.at, &words[0]);
        entry.at = *start + words[0].len();
        true
    }

    fn begin_cycle(&mut self, start: usize, candidates: &[String]) {
        let text = &self.entry.text;
        let is_shell = text[..start].contains('!');
        let word = |name: &String| {
            let mut word = argument(name);
            // A shell command expands these even within quotes.
            for special in ['%', '#', '!'].into_iter().filter(|_| is_shell) {
                word = word.replace(special, &format!("\\{special}"));
            }
            word
        };
        let typed = text[start..self.entry.at].to_owned();
        let words = [typed].into_iter().chain(candidates.iter().map(word));
        let words = words.collect();
        self.cycle = Some(Cycle { start, words });
        self.step_cycle(true);
        // The next Tab goes on within a directory that is the only match.
        self.cycle.take_if(|_| candidates.len() == 1);
    }

    pub(crate) fn edit(&mut self, input: &Input, clipboard: &str) -> Response {
        if *input == Input::Edit(Edit::Tab) && self.step_cycle(true) {
            return Response::Keep(None);
        }
        self.cycle = None;
        self.entry.hint.clear();
        let is_erased =
            self.entry.text.is_empty() && *input == Input::Edit(Edit::Erase(Erase::Char));
        if self.is_vim && (is_erased || *input == Input::Edit(Edit::Copy)) {
            return Response::Close(None);
        }
        if line::edit(&mut self.entry, &mut self.selected, input, clipboard) {
            return Response::Keep(None);
        }
        match input {
            // A blank at the end may be part of a replacement, or a key of `:normal`.
            Input::Edit(Edit::Newline) if self.is_vim => {
                let line = Some(self.entry.text.clone()).filter(|line| !line.trim().is_empty());
                return Response::Close(line.map(Intent::Ex));
            }
            Input::Edit(Edit::Newline) => {
                let line = self.entry.text.trim();
                return Response::Close((!line.is_empty()).then(|| Intent::Submit(line.into())));
            }
            Input::Edit(Edit::Tab) | Input::Action(Action::COMPLETE) => {
                let before = self.entry.text[..self.entry.at].to_owned();
                let intent = if self.is_vim {
                    Intent::CompleteEx
                } else {
                    Intent::Complete
                };
                return Response::Keep(Some(intent(before)));
            }
            Input::Edit(Edit::Move(motion @ (Motion::Up | Motion::Down))) => {
                self.recall(*motion == Motion::Up);
            }
            Input::Edit(Edit::Escape) | Input::Action(Action::COMMAND_LINE) => {
                return Response::Close(None);
            }
            _ => return Response::Dismiss,
        }
        Response::Keep(None)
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
        match line::admit(cx.ws, bound) {
            Some(input) => self.edit(input, cx.clipboard.text()),
            None => Response::Keep(None),
        }
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        canvas.line(&Line {
            label: if self.is_vim { ":" } else { "" },
            entry: Some(&self.entry),
            selected: self.selected(),
            hint: &self.entry.hint,
            keys: "",
            buttons: &|| answers(&[("Enter", "run"), ("Esc", "cancel")]),
        });
    }

    fn suggest(
        &mut self,
        typed: &str,
        candidates: &[String],
        width: u16,
    ) -> Option<Box<dyn Overlay>> {
        let (start, word) = name::last_word(&self.entry.text[..self.entry.at]);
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
            let entry = &mut self.entry;
            let completed = argument(common);
            entry.text.replace_range(start..entry.at, &completed);
            entry.at = start + completed.len();
            return None;
        }
        let parent = split_path(typed).0;
        let items: Vec<String> = names
            .iter()
            .map(|name| name.strip_prefix(parent).unwrap_or(name).to_owned())
            .collect();
        let hint = format!("   {}", items.join(" "));
        let is_too_wide = self.entry.text.width() + hint.width() >= usize::from(width);
        if is_too_wide && !items.is_empty() && !self.is_vim {
            return Some(Box::new(Popup { items }));
        }
        self.entry.hint = hint;
        None
    }
}
