//! Puts the advice of messages into the words of the menu.
//!
//! A message names commands, because the same text reaches scripts and logs. Only
//! this UI knows its menu and its keys, so it substitutes the labels as it shows the message.

use apex_commands::exec::Kind;
use apex_config::actions::Place;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::wording::advice::{self, Piece};

use crate::app::bindings::{Bindings, CANCEL_KEY};
use crate::app::table::Row;
use crate::app::workspace::Workspace;

/// Rewords the parts of one status, and collects their steps for a page's buttons.
#[derive(Debug)]
pub(crate) struct Advisor<'a> {
    ws: &'a Workspace,
    bindings: &'a Bindings,
    /// Each with the text that suggests it, because not every part ends up in the status.
    steps: Vec<(String, &'a Row)>,
    /// Whether the status is about a wait or a refusal that the user can end.
    pub(crate) is_cancellable: bool,
}

impl<'a> Advisor<'a> {
    pub(crate) const fn new(ws: &'a Workspace, bindings: &'a Bindings) -> Self {
        Self {
            ws,
            bindings,
            steps: Vec::new(),
            is_cancellable: false,
        }
    }

    /// Replaces the commands that a message advises by their labels.
    pub(crate) fn reword(&mut self, message: &str) -> String {
        if !self.has_menu() {
            return message.into();
        }
        let Some((problem, remedy)) = advice::split(message) else {
            return message.into();
        };

        let mut text = format!("{problem}; ");
        for piece in advice::pieces(remedy) {
            let command = match piece {
                Piece::Text(words) => {
                    text += words;
                    continue;
                }
                Piece::Quoted { text: command, .. } => command,
            };

            if let Some(row) = self.row(command) {
                text += &self.label(row);
                if self.is_for_focus(row, problem) {
                    self.steps.push((text.clone(), row));
                }
            } else {
                text.extend(["`", command, "`"]);
            }
        }
        text
    }

    /// Gives a text the button of a command, and returns it with the keys that do the same. A
    /// phone has no keys.
    pub(crate) fn with_step(&mut self, text: &str, keys: &str, command: &str) -> String {
        let row = self.row(command);
        self.steps.extend(row.map(|row| (text.into(), row)));
        if row.is_some() && self.ws.geometry.is_phone() {
            return text.into();
        }
        format!("{text}{keys}")
    }

    /// Adds the way out to a message about a wait.
    pub(crate) fn waiting(&mut self, text: &str) -> String {
        self.is_cancellable = true;
        if self.ws.geometry.is_phone() {
            return text.into();
        }
        format!("{text}; {CANCEL_KEY} cancels")
    }

    /// Adds the way out to the reason why keys are refused.
    pub(crate) fn refusing(&mut self, reason: &str) -> String {
        self.is_cancellable = true;
        if self.ws.geometry.is_phone() {
            return format!("typing is paused; {reason}");
        }
        format!("{CANCEL_KEY} resumes typing; {reason}")
    }

    /// Returns the steps that the finished status suggests, and that can be taken here.
    pub(crate) fn steps(&self, status: &str) -> Vec<&'a Row> {
        let mut rows: Vec<&Row> = Vec::new();
        for (text, row) in &self.steps {
            let is_new = rows.iter().all(|known| known.name() != row.name());
            if is_new && status.contains(text) && row.applies(self.ws) {
                rows.push(row);
            }
        }
        rows
    }

    fn has_menu(&self) -> bool {
        self.ws.session.is_attached() && !self.ws.session.is_acme()
    }

    /// Returns the row that the user can find for a command.
    fn row(&self, command: &str) -> Option<&'a Row> {
        if !self.has_menu() {
            return None;
        }

        let name = match command {
            "Put NAME" => "save-as",
            "FormatOnSave off" => "FormatOnSave",
            "Grants" => "permission-requests",
            "Tools -offer" => "add-language-support",
            "History since" => "project-history",
            "History timeline" => "project-timeline",
            "History mark NAME" => "mark-history",
            // The list of tools has this step for each of them.
            line if line.starts_with("Tools -disable ") => "Tools",
            // An action such as `find` shares its name with a program.
            word if word.chars().all(char::is_lowercase) => return None,
            name => name,
        };
        let is_listed = |row: &Row| row.is_offered && row.listing.places.contains(&Place::Palette);
        let mut rows = self.bindings.table(self.ws).with_line(name);
        rows.find(|row| row.name() == name && is_listed(row))
    }

    /// Returns the label of a row in quotation marks, with its keys.
    pub(crate) fn label(&self, row: &Row) -> String {
        let label = row.quoted_label();
        match self.bindings.key_for(self.ws, &row.input) {
            Some(keys) if !self.ws.geometry.is_browser => format!("{label} ({keys})"),
            _ => label,
        }
    }

    /// Returns whether a step is meant for the focused window, on which its button would act.
    fn is_for_focus(&self, row: &Row, problem: &str) -> bool {
        let is_named = |buffer: &Buffer| {
            let name = self.ws.relative(buffer.name());
            let is_whole = |end| format!(" {problem} ").contains(&format!(" {name}{end}"));
            buffer.kind() == BufferKind::File && [' ', ':'].into_iter().any(is_whole)
        };

        let focused = self.ws.focused_body().and_then(|view| self.ws.buffer(view));
        if focused.is_some_and(is_named) {
            return true;
        }
        let overwrites = row.input.kind() == Kind::Overwrite;
        !overwrites && !self.ws.state().buffers().any(|(_, other)| is_named(other))
    }
}
