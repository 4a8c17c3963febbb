//! Private buffers in the UI: the `Private` command, private output, and restoring the buffers
//! that a restarted daemon has closed.

mod closed;

use std::collections::BTreeSet;

use apex_core::buffer::errors_name;
use apex_core::entry::MetaOp;
use apex_core::ids::{BufferId, Incarnation, NoticeId, ViewId};
use apex_core::message::ClientMessage;
use apex_core::private;
use apex_core::state::State;

use self::closed::Closed;
use super::App;
use super::exec::Order;
use super::files::Pending;

/// The private text that only this UI knows about.
#[derive(Debug, Default)]
pub(super) struct Private {
    /// Whether the files on the command line are opened privately.
    pub(super) is_requested: bool,
    /// Private buffers that had queued edits, which can outlive their buffer.
    queued: BTreeSet<BufferId>,
    /// Buffers to restore once this UI leads.
    closed: Vec<Closed>,
    /// The warning that Exit gave last.
    warned: String,
}

impl Private {
    /// Notes a warning of Exit. Returns whether the user has yet to see it for the current text.
    pub(super) fn is_new_warning(&mut self, warning: &str, is_edited: bool) -> bool {
        std::mem::replace(&mut self.warned, warning.to_owned()) != warning || is_edited
    }
}

impl App {
    /// Makes the UI open the files on its command line as private buffers.
    pub(crate) const fn open_privately(&mut self) {
        self.private.is_requested = true;
    }

    /// The `Private` command.
    pub(super) fn private_command(&mut self, order: &Order) {
        let body = self.window_for(order.view).map(ViewId::Body);
        let body = body.filter(|body| self.terminal(*body).is_none());
        let Some((body, (buffer, ..))) = body.and_then(|body| Some((body, self.text(body)?)))
        else {
            return self.complain(&"Private needs a text window; a terminal cannot be private");
        };
        if self.is_private(buffer) {
            return self.say("this buffer is already private");
        }
        if !self.may_command(body, "Private") {
            return;
        }
        match self.node_mut().make_private(buffer) {
            Ok(()) => self.complain(&"private from now on; earlier text remains in the journal"),
            Err(error) => self.complain(&error),
        }
    }

    /// Returns whether a buffer is private, or was when edits were queued for it.
    pub(super) fn is_private(&self, buffer: BufferId) -> bool {
        self.node().state().is_private(buffer) || self.private.queued.contains(&buffer)
    }

    /// Appends output to a directory's `+Errors`, or to its private counterpart.
    pub(super) fn print_output(&mut self, directory: &str, text: &str, is_private: bool) {
        let name = if is_private {
            private::errors_name
        } else {
            errors_name
        };
        self.print_to(name(directory), text);
    }

    /// Reports an error that may quote the window in which a command ran.
    pub(super) fn report_quoting(&mut self, view: Option<ViewId>, directory: &str, text: &str) {
        if view.is_some_and(|view| self.node().state().is_private_view(view)) {
            self.complain(&text.lines().next().unwrap_or_default());
            self.print_output(directory, text, true);
        } else {
            self.report_in(directory, text);
        }
    }

    /// Keeps the private buffers of `before` if a snapshot from a restarted daemon replaced it.
    pub(super) fn keep_private(&mut self, run: Incarnation, before: &State, focus: Option<ViewId>) {
        if self
            .client
            .welcome()
            .is_some_and(|now| now.incarnation != run)
        {
            let closed = Closed::find(before, self.node(), focus);
            self.private.closed.extend(closed);
        }
    }

    /// Notes private buffers with queued edits, and restores closed ones if this UI leads.
    pub(super) fn settle_private(&mut self) {
        let Some(node) = self.client.node() else {
            return;
        };
        let queued = self.held.iter().map(|(buffer, _)| *buffer);
        self.private
            .queued
            .extend(queued.filter(|id| node.state().is_private(*id)));
        self.private
            .closed
            .retain(|closed| !closed.is_superseded(node.state()));
        if self.private.closed.is_empty() || !self.client.is_leading() || self.client.is_away() {
            return;
        }
        for closed in std::mem::take(&mut self.private.closed) {
            match closed.restore(self.node_mut()) {
                Ok(focus) => {
                    if let Some(view) = focus {
                        self.set_focus(view);
                    }
                    self.clear_closed_notice(closed.name());
                }
                Err(error) => {
                    self.complain(&format!("cannot restore {}: {error}", closed.name()));
                    self.private.closed.push(closed);
                }
            }
        }
    }

    fn clear_closed_notice(&mut self, name: &str) {
        let text = private::closed_notice(name);
        let notices = self.node().state().meta().notices.iter();
        let stale = notices.filter(|(_, notice)| notice.text == text);
        for notice in stale.map(|(id, _)| *id).collect::<Vec<NoticeId>>() {
            let op = MetaOp::NotifyClear(notice);
            self.send(|request| ClientMessage::MetaRequest { request, op });
        }
    }

    /// Returns a warning if exiting would lose unsaved private text, or leave it only in the
    /// daemon's memory.
    pub(super) fn private_exit_warning(&self) -> Option<String> {
        if let Some(warning) = self.unrestored_warning() {
            return Some(warning);
        }
        let is_being_put = |id| {
            let mut pending = self.pending.values();
            pending.any(|pending| matches!(pending, Pending::Put(of, ..) if *of == id))
        };
        let mut buffers = self.client.node()?.state().private_buffers();
        let (_, buffer) = buffers.find(|(id, buffer)| buffer.is_unsaved() && !is_being_put(*id))?;
        let when = if self.client.is_away() {
            "on exit"
        } else {
            "if the daemon stops"
        };
        Some(format!(
            "unsaved private text is lost {when}: {}",
            buffer.name()
        ))
    }

    /// Returns a warning if this UI has unsaved private text that it cannot restore yet.
    pub(super) fn unrestored_warning(&self) -> Option<String> {
        let name = self
            .private
            .closed
            .iter()
            .find(|closed| closed.is_unsaved())?
            .name();
        Some(format!(
            "only this UI has the private text of {name}; F2 restores it"
        ))
    }
}
