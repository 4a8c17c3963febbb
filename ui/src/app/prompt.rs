//! The command line: what is typed in the top row is executed for the text that has the keyboard,
//! as if it stood in its tag. It completes words and names, and has a history.

use apex_core::ids::ViewId;
use apex_core::name;
use unicode_segmentation::UnicodeSegmentation as _;

use super::App;
use super::complete::{argument, common_start};
use super::exec;
use crate::input::{Action, Erase, Input, Motion};
use crate::view::Entry;

/// Most commands that are remembered.
const HISTORY_COUNT_MAX: usize = 500;
/// Most bytes that the command line takes.
const LINE_LEN_MAX: usize = 4096;

/// The command line, open or not.
#[derive(Debug, Default)]
pub(super) struct Prompt {
    line: Option<Line>,
    /// What was executed, each once, the newest last.
    history: Vec<String>,
}

/// The command line while it is open.
#[derive(Debug, Default)]
struct Line {
    entry: Entry,
    /// How many commands back in the history it is.
    back: usize,
    /// What was typed before it went there.
    typed: String,
}

impl Prompt {
    /// Replaces the word before the cursor with a completed name, unless it is no longer `typed`.
    pub(super) fn complete_name(&mut self, typed: &str, rest: &str) {
        let Some(Line { entry, .. }) = &mut self.line else {
            return;
        };
        let (start, word) = name::last_word(&entry.text[..entry.at]);
        if word == typed {
            let completed = argument(&format!("{typed}{rest}"));
            entry.text.replace_range(start..entry.at, &completed);
            entry.at = start + completed.len();
        }
    }
}

impl Line {
    fn insert(&mut self, text: &str) {
        if self.entry.text.len() + text.len() <= LINE_LEN_MAX {
            self.entry.text.insert_str(self.entry.at, text);
            self.entry.at += text.len();
        }
    }

    fn show(&mut self, text: String) {
        self.entry.at = text.len();
        self.entry.text = text;
    }

    /// Returns where a motion leads.
    fn target(&self, motion: Motion) -> usize {
        let (before, behind) = self.entry.text.split_at(self.entry.at);
        let at = self.entry.at;
        let last = |parts: &mut dyn DoubleEndedIterator<Item = (usize, &str)>| {
            parts.next_back().map_or(0, |(start, _)| start)
        };
        match motion {
            Motion::Left => last(&mut before.grapheme_indices(true)),
            Motion::WordLeft => last(&mut before.unicode_word_indices()),
            Motion::Right => at + behind.graphemes(true).next().map_or(0, str::len),
            Motion::WordRight => {
                let word = behind.unicode_word_indices().next();
                at + word.map_or(behind.len(), |(start, word)| start + word.len())
            }
            Motion::LineStart | Motion::Start => 0,
            Motion::LineEnd | Motion::End => self.entry.text.len(),
            Motion::Up | Motion::Down | Motion::PageUp | Motion::PageDown => at,
        }
    }

    fn erase(&mut self, what: Erase) {
        let at = self.entry.at;
        let to = match what {
            Erase::Char => self.target(Motion::Left),
            Erase::Next => self.target(Motion::Right),
            Erase::Word => self.target(Motion::WordLeft),
            Erase::Line => 0,
        };
        let (from, to) = (at.min(to), at.max(to));
        self.entry.text.replace_range(from..to, "");
        self.entry.at = from;
    }
}

impl App {
    /// Opens the command line, or closes it.
    pub(super) fn toggle_prompt(&mut self) {
        self.prompt.line = match self.prompt.line {
            Some(_) => None,
            None => Some(Line::default()),
        };
    }

    /// Returns the command line while it is open.
    pub(super) fn entry(&self) -> Option<&Entry> {
        self.prompt.line.as_ref().map(|line| &line.entry)
    }

    /// Gives an input to the command line if it is open. Returns whether it was for it; what is not
    /// closes it.
    pub(super) fn take_entry(&mut self, input: &Input) -> bool {
        let Some(line) = &mut self.prompt.line else {
            return false;
        };
        line.entry.hint.clear();
        match input {
            Input::Action(Action::Insert('\n')) => self.execute_entry(),
            Input::Action(Action::Insert('\t') | Action::Complete) => self.complete_entry(),
            Input::Action(Action::Insert(c)) => line.insert(c.encode_utf8(&mut [0; 4])),
            Input::Paste(text) => line.insert(text.lines().next().unwrap_or_default()),
            Input::Action(Action::Command("Paste")) => {
                line.insert(self.clipboard.snarf.lines().next().unwrap_or_default());
            }
            Input::Action(Action::Erase(what)) => line.erase(*what),
            Input::Action(Action::Move(motion @ (Motion::Up | Motion::Down))) => {
                self.recall(*motion == Motion::Up);
            }
            Input::Action(Action::Move(motion)) => line.entry.at = line.target(*motion),
            Input::Action(Action::Escape | Action::Prompt) => self.prompt.line = None,
            Input::Resize(_) | Input::Keyboard(_) => return false,
            Input::Action(_) | Input::Execute(_) | Input::Key(_) | Input::Mouse(_) => {
                self.prompt.line = None;
                return false;
            }
        }
        true
    }

    /// Shows an older command of the history, or a newer one.
    fn recall(&mut self, is_older: bool) {
        let Prompt { line, history } = &mut self.prompt;
        let Some(line) = line else { return };
        let back = if is_older {
            (line.back + 1).min(history.len())
        } else {
            line.back.saturating_sub(1)
        };
        if back == line.back {
            return;
        }
        if line.back == 0 {
            line.typed.clone_from(&line.entry.text);
        }
        line.back = back;
        let shown = match back {
            0 => line.typed.clone(),
            back => history[history.len() - back].clone(),
        };
        line.show(shown);
    }

    fn execute_entry(&mut self) {
        let Some(line) = self.prompt.line.take() else {
            return;
        };
        let command = line.entry.text.trim().to_owned();
        if command.is_empty() {
            return;
        }
        let history = &mut self.prompt.history;
        history.retain(|known| *known != command);
        if history.len() >= HISTORY_COUNT_MAX {
            history.remove(0);
        }
        history.push(command.clone());
        let view = self.focus.unwrap_or(ViewId::Top);
        self.run_command(view, (self.dot(view), &command), None);
    }

    /// Completes the word before the cursor: the first one as a command, others as names of files.
    fn complete_entry(&mut self) {
        let Some(line) = &self.prompt.line else {
            return;
        };
        let before = &line.entry.text[..line.entry.at];
        let (start, word) = name::last_word(before);
        if start > 0 {
            return self.complete_in_prompt(&word);
        }
        let names = self.commands_like(&word);
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let common = common_start(&names);
        if common.len() > word.len() {
            self.add_to_prompt(&common[word.len()..]);
        } else if names.len() > 1 {
            self.hint(&names);
        } else if names.is_empty() {
            self.complete_in_prompt(&word);
        }
    }

    /// Returns the commands that begin with a text: those of apex, and those of tools.
    fn commands_like(&self, start: &str) -> Vec<String> {
        let settings = &self.node().state().meta().settings;
        let offered = settings
            .keys()
            .filter_map(|key| key.strip_prefix("command."));
        let own = exec::names().map(str::to_owned);
        let names = own.chain(offered.map(str::to_owned));
        names.filter(|name| name.starts_with(start)).collect()
    }

    /// Types the rest of a name into the command line.
    pub(super) fn add_to_prompt(&mut self, rest: &str) {
        if let Some(line) = &mut self.prompt.line {
            line.insert(rest);
        }
    }

    /// Shows which names fit what stands in the command line.
    pub(super) fn hint(&mut self, names: &[&str]) {
        if let Some(line) = &mut self.prompt.line {
            line.entry.hint = format!("   {}", names.join(" "));
        }
    }
}
