//! Restores text that this UI has and a restarted daemon does not, and reports divergence.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, Incarnation, NoticeId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, BufferKind, MetaOp};
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ServerMessage};
use apex_replica::replica::client::ClientEvent;
use apex_replica::replica::node::marks::Divergence;
use apex_replica::replica::{private, windows};

use super::closed::Closed;
use super::sole_copies::SoleCopies;
use crate::app::connection::{Connection, is_snapshot};
use crate::app::events::Effect;
use crate::app::screen::notices::WARNING_LEVEL;
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Recovery {
    /// The state that the message being handled may replace, and the daemon run it came from.
    previous: Option<(Incarnation, State)>,
    sole_copies: SoleCopies,
    /// Private buffers that a restart closed.
    closed: Vec<Closed>,
    /// Buffers of which the daemon now has an older version. The UI that made the edits normally
    /// resends them; if it is gone, the missing lines go to `+Recovered`.
    newer: Vec<Newer>,
    has_reported_divergence: bool,
}

/// This UI's copy of a buffer, with edits that the daemon has lost.
#[derive(Debug)]
struct Newer {
    id: BufferId,
    copy: Buffer,
    /// The lines of the copy that have not been seen in the buffer again.
    missing: String,
    compared: Option<Version>,
}

impl Newer {
    /// Forgets the lines that are back, so that later edits to them are not taken for a loss. This
    /// reads the whole buffer, so it stops once there have been enough versions for all of them.
    fn compare(&mut self, state: &State) {
        if let Some(now) = state.buffer(self.id)
            && self
                .compared
                .is_none_or(|last| last < now.version().min(self.copy.version()))
        {
            self.missing = missing_lines(&self.missing, &now.text().to_string());
            self.compared = Some(now.version());
        }
    }
}

impl Recovery {
    pub(crate) fn before_message(
        &mut self,
        ws: &Workspace,
        connection: &Connection,
        message: &ServerMessage,
    ) {
        // A viewer's copy of a text is not its own to restore or to save.
        if ws.session.is_viewer() {
            return;
        }
        if matches!(connection, Connection::Up) {
            self.sole_copies.observe(message);
        }
        if connection
            .rejection(message)
            .is_some_and(|error| error.code == ErrorCode::NotFound)
        {
            self.sole_copies
                .keep_all(&ws.state().without_placeholders());
        }
        let client = &ws.session.client;
        self.previous = client
            .welcome()
            .zip(client.node())
            .filter(|_| is_snapshot(message))
            .map(|(welcome, node)| (welcome.incarnation, node.state().without_placeholders()));
    }

    /// Keeps what a snapshot from a restarted daemon lacks.
    pub(crate) fn after_message(&mut self, ws: &Workspace, events: &[ClientEvent]) {
        let Some((run, before)) = self.previous.take() else {
            return;
        };
        if ws
            .session
            .client
            .welcome()
            .is_none_or(|now| now.incarnation == run)
        {
            return;
        }
        self.closed
            .extend(Closed::find(&before, ws.node(), ws.focus));
        if self.sole_copies.compare(&before, ws.state(), ws.focus) {
            return;
        }
        for (id, old) in before.buffers() {
            // If only this UI's own edits are missing, the client applies them again.
            let is_own_loss = |event: &ClientEvent| match event {
                ClientEvent::Overtaken { buffer, .. } => *buffer == id,
                _ => false,
            };
            if old.kind() == BufferKind::File
                && !events.iter().any(is_own_loss)
                && old.is_modified()
                && !old.is_private()
                && ws
                    .state()
                    .buffer(id)
                    .is_none_or(|now| now.version() < old.version())
            {
                self.newer.push(Newer {
                    id,
                    copy: old.clone(),
                    missing: old.text().to_string(),
                    compared: None,
                });
            }
        }
    }

    /// Restores as much as this UI's leases allow.
    pub(crate) fn restore(&mut self, ws: &mut Workspace) {
        self.closed
            .retain(|closed| !closed.is_superseded(ws.state()));
        if ws.session.is_offline() {
            return;
        }
        if ws.session.is_leading() {
            self.closed.retain(|closed| !restore_private(ws, closed));
        }
        if ws.session.client.is_recovering() {
            return;
        }
        self.sole_copies.restore(ws);
        self.newer.retain_mut(|newer| {
            newer.compare(ws.state());
            !newer.missing.is_empty()
        });
        if !self.newer.is_empty() && ws.session.is_leading() && !has_other_ui(ws) {
            for newer in self.newer.drain(..) {
                recover_lines(ws, &newer);
            }
        }
    }

    /// Returns the buffers that would be lost if this UI exited now.
    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.sole_copies.remaining()
    }

    /// Returns a warning if this UI has unsaved private text that it cannot restore yet.
    pub(crate) fn warning(&self) -> Option<String> {
        let unsaved = self.closed.iter().filter(|closed| closed.is_unsaved());
        let names: Vec<&str> = unsaved.map(Closed::name).collect();
        let listed = apex_replica::text::name::list(&names);
        (!names.is_empty())
            .then(|| format!("only this UI has the private text of {listed}; F2 restores it"))
    }

    /// Posts a notice about the first divergence, with the location of its dump.
    pub(crate) fn report_divergence(&mut self, ws: &mut Workspace, dump: Result<String, String>) {
        if std::mem::replace(&mut self.has_reported_divergence, true) {
            return;
        }
        let end = match dump {
            Ok(path) => format!("a diagnostic dump is in {path}"),
            Err(error) => format!("the diagnostic dump could not be written: {error}"),
        };
        let text = format!(
            "this UI went out of sync (a bug in apex) and reloaded the daemon's state; {end}"
        );
        // The daemon assigns the id.
        ws.session.change_meta(MetaOp::Notify {
            notice: NoticeId::new(0),
            owner: ws.node().attachment(),
            level: WARNING_LEVEL,
            text,
        });
    }
}

pub(crate) fn dump_divergence(ws: &mut Workspace, divergence: &Divergence) {
    let name = divergence.ours.shard.to_string().replace('/', "-");
    let bytes = divergence.to_file();
    ws.effects.push(Effect::Keep { name, bytes });
}

/// Returns whether the buffer was restored.
fn restore_private(ws: &mut Workspace, closed: &Closed) -> bool {
    match closed.restore(ws.node_mut()) {
        Ok(Some(view)) => ws.set_focus(view),
        Ok(None) => {}
        Err(error) => {
            ws.error(&format!("cannot restore {}: {error}", closed.name()));
            return false;
        }
    }
    clear_closed_notice(ws, closed.name());
    true
}

fn clear_closed_notice(ws: &mut Workspace, name: &str) {
    let text = private::closed_notice(name);
    let notices = ws.state().meta().notices.iter();
    let stale = notices.filter(|(_, notice)| notice.text == text);
    for notice in stale.map(|(id, _)| *id).collect::<Vec<NoticeId>>() {
        ws.session.change_meta(MetaOp::NotifyClear(notice));
    }
}

fn recover_lines(ws: &mut Workspace, newer: &Newer) {
    let Newer { id, copy, .. } = newer;
    let current = ws
        .state()
        .buffer(*id)
        .map_or_else(String::new, |now| now.text().to_string());
    let lines = missing_lines(&newer.missing, &current);
    if lines.is_empty() {
        return;
    }
    let target = format!("{}+Recovered", ws.state().directory_for(copy.name()));
    let text = format!("text that apexd lost from {}:\n{lines}\n", copy.name());
    match windows::append_scratch(ws.node_mut(), &target, &text) {
        Ok(_) => ws.error(&"apexd lost edits made in another UI; see +Recovered"),
        Err(error) => ws.error(&error),
    }
}

fn has_other_ui(ws: &Workspace) -> bool {
    let me = ws.node().attachment();
    let mut others = ws.state().meta().attachments.iter();
    others.any(|(id, other)| *id != me && other.kind == AttachmentKind::Ui)
}

/// Returns the nonblank lines of `text` that are not in `other`.
fn missing_lines(text: &str, other: &str) -> String {
    let there: BTreeSet<&str> = other.lines().collect();
    let missing = text
        .lines()
        .filter(|line| !line.trim().is_empty() && !there.contains(line));
    missing.map(|line| format!("{line}\n")).collect()
}

/// Describes a failure to write the spool.
pub(crate) fn spool_error(error: &std::io::Error) -> String {
    let advice = match error.kind() {
        std::io::ErrorKind::StorageFull | std::io::ErrorKind::QuotaExceeded => {
            "the disk is full, free some space: "
        }
        _ => "",
    };
    format!("{advice}cannot write the local recovery file in {error}")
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
