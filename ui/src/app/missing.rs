//! What others typed, and what another run of the daemon does not have: this screen still had it.
//!
//! Who typed it brings it back by himself if he is there. When nobody else is, the lines that are
//! missing go to `+Recovered`.

use std::collections::BTreeSet;

use apex_core::buffer::Buffer;
use apex_core::entry::{AttachmentKind, BufferKind};
use apex_core::ids::{BufferId, Incarnation};
use apex_core::message::ServerMessage;
use apex_core::state::State;
use apex_core::text::Text;

use super::App;
use super::files::directory_of;

/// A text as this screen showed it, of which the daemon has an older version now.
#[derive(Debug)]
pub(super) struct Missing {
    buffer: BufferId,
    name: String,
    text: Text,
}

impl App {
    /// Returns what a message may put another state in the place of, and the run of the daemon that
    /// it is of.
    pub(super) fn shown_before(&self, message: &ServerMessage) -> Option<(Incarnation, State)> {
        if !matches!(
            message,
            ServerMessage::Welcome(_) | ServerMessage::Snapshot(_)
        ) {
            return None;
        }
        let run = self.client.welcome()?.incarnation;
        Some((run, self.client.node()?.state().clone()))
    }

    /// Notes the texts that have become older with another run of the daemon.
    pub(super) fn note_missing(&mut self, (run, before): (Incarnation, State)) {
        let Some((now, node)) = self.client.welcome().zip(self.client.node()) else {
            return;
        };
        if now.incarnation == run || self.sole_copies.compare(&before, node.state(), self.focus) {
            return;
        }
        let is_older = |id: BufferId, version| {
            let now = node.state().buffer(id);
            now.is_none_or(|now| now.version() < version)
        };
        let texts = before.buffers().filter(|(id, buffer)| {
            let is_typed = buffer.kind() == BufferKind::File && buffer.is_modified();
            is_typed && !buffer.is_private() && is_older(*id, buffer.version())
        });
        let missing = texts.map(|(buffer, old)| Missing {
            buffer,
            name: old.name().to_owned(),
            text: old.text().clone(),
        });
        self.missing.extend(missing);
    }

    /// Puts back the buffers that a damaged journal lost, once this UI is in step with the daemon.
    pub(super) fn restore_sole_copies(&mut self) {
        if !self.client.is_away()
            && !self.client.is_recovering()
            && let Some(node) = self.client.node_mut()
        {
            let restored = self.sole_copies.restore(node);
            if let Some(view) = restored.focus {
                self.set_focus(view);
            }
            if let Some(message) = restored.message {
                self.complain(&message);
            }
        }
    }

    /// Returns the buffers that would be lost if this UI exited now.
    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.sole_copies.remaining()
    }

    /// Shows what is missing, once it is certain that nobody else brings it back.
    pub(super) fn bring_missing(&mut self) {
        let is_settled = self.client.is_leading()
            && !self.client.is_away()
            && !self.client.is_recovering()
            && !self.has_company();
        if !is_settled {
            return;
        }
        for missing in std::mem::take(&mut self.missing) {
            let now = self.node().state().buffer(missing.buffer);
            let now = now.map_or_else(String::new, |now| now.text().to_string());
            let lines = missing_lines(&missing.text.to_string(), &now);
            if lines.is_empty() {
                continue;
            }
            let name = &missing.name;
            let target = format!("{}+Recovered", directory_of(name));
            let text = format!("text that apexd lost from {name}:\n{lines}\n");
            match self.node_mut().append_scratch(&target, &text) {
                Ok(_) => self.complain(&"apexd lost edits made in another UI; see +Recovered"),
                Err(error) => self.complain(&error),
            }
        }
    }

    /// Returns whether another screen is attached, or may come back.
    fn has_company(&self) -> bool {
        let me = self.node().attachment();
        let mut others = self.node().state().meta().attachments.iter();
        others.any(|(id, other)| *id != me && other.kind == AttachmentKind::Ui)
    }
}

/// Returns the lines of a text that another one does not have.
fn missing_lines(text: &str, other: &str) -> String {
    let there: BTreeSet<&str> = other.lines().collect();
    let missing = text
        .lines()
        .filter(|line| !line.trim().is_empty() && !there.contains(line));
    missing.map(|line| format!("{line}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_that_another_text_has_are_not_missing() {
        assert_eq!(missing_lines("a\nb\n\nc\n", "c\na\n"), "b\n");
        assert_eq!(missing_lines("typed here", "typed"), "typed here\n");
        assert_eq!(missing_lines("a\n", "a\nb"), "");
    }
}
