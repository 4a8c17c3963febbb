//! A project's console. Text gathers here, and is passed on once for each call from apex.

use std::cell::{Cell, RefCell};

pub use apex_sdk::ask::clip;
use apex_sdk::consoles::{self, Console};
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::Segment;
use apex_sdk::{Call, Result};

pub const SUFFIX: &str = "/+Agent";
const RIGHT: u32 = 1;
const WIDTH: u32 = 50;
/// A console keeps less than this many bytes anyway.
const PENDING_LEN_MAX: usize = 2 << 20;

/// The source of a text, which decides its style.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Voice {
    User,
    Agent,
    Thought,
    Action,
    Note,
    Problem,
}

pub struct Transcript {
    name: String,
    pending: RefCell<Vec<Segment>>,
    /// Who has left the last line unfinished.
    open_line: Cell<Option<Voice>>,
    status: RefCell<String>,
}

impl Transcript {
    pub fn new(root: &str) -> Self {
        Self {
            name: format!("{root}{SUFFIX}"),
            pending: RefCell::default(),
            open_line: Cell::new(None),
            status: RefCell::default(),
        }
    }

    pub fn exists(&self) -> bool {
        consoles::exists(&self.name)
    }

    pub fn show(&self, focus: Option<&Call>) -> Result {
        self.bind_keys()?;
        self.status.take();
        let options = Console {
            name: self.name.clone(),
            side: RIGHT,
            size: WIDTH,
        };
        consoles::show(&options, focus.map(|it| it.call))
    }

    pub fn hide(&self) -> Result {
        consoles::close(&self.name)
    }

    pub fn bind_keys(&self) -> Result {
        // With vim keys, most terminals cannot send Alt with a letter.
        let keys = [
            Binding::to_command("Ctrl-G", "Agent cancel"),
            Binding::to_command("Ctrl-L", "Agent review"),
        ];
        keymaps::bind(&Scope::Output(self.name.clone()), &keys)
    }

    /// Adds whole lines.
    pub fn line(&self, voice: Voice, text: &str) {
        self.stream(voice, &format!("{}\n", text.trim_end()));
    }

    /// Continues the last line if it has the same voice.
    pub fn stream(&self, voice: Voice, text: &str) {
        if text.is_empty() {
            return;
        }
        let previous = self
            .open_line
            .replace((!text.ends_with('\n')).then_some(voice));
        let start = if previous.is_some_and(|it| it != voice) {
            "\n"
        } else {
            ""
        };
        let style = match voice {
            Voice::User => "keyword",
            Voice::Agent => "",
            Voice::Thought => "comment",
            Voice::Action => "function",
            Voice::Note => "ui.virtual",
            Voice::Problem => "diff.minus",
        };
        let mut pending = self.pending.borrow_mut();
        match pending.last_mut().filter(|it| it.style == style) {
            Some(last) => last.text.push_str(text),
            None => pending.push(Segment {
                text: format!("{start}{text}"),
                style: style.into(),
            }),
        }
    }

    pub fn flush(&self, status: &str) -> Result {
        let mut pending = self.pending.take();
        if !self.exists() {
            return Ok(());
        }
        let mut room = PENDING_LEN_MAX;
        for Segment { text, .. } in pending.iter_mut().rev() {
            let mut starts = text.len().saturating_sub(room)..;
            let start = starts.find(|at| text.is_char_boundary(*at));
            text.drain(..start.unwrap_or_default());
            room -= text.len();
        }
        if !pending.is_empty() {
            consoles::append(&self.name, &pending)?;
        }
        if self.status.replace(status.into()) != status {
            consoles::set_status(&self.name, status)?;
        }
        Ok(())
    }
}

/// Keeps a name from the agent or the disk from posing as several lines.
pub fn one_line(text: &str) -> String {
    clip(&text.replace('\n', "␊"), 400)
}

pub fn file_count(count: usize) -> String {
    format!("{count} file{}", if count == 1 { "" } else { "s" })
}
