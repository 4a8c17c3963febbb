//! Takes over the edits in the spools of earlier UIs, and says when those spools can go.

use apex_replica::ids::{NoticeId, ViewId};
use apex_replica::model::entry::MetaOp;
use apex_replica::replica::pending::take_restored_cursors;
use apex_replica::text::{Span, name};

use crate::app::events::{Effect, Opening};
use crate::app::screen::notices::WARNING_LEVEL;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Inheritance {
    has_spools: bool,
    /// Whether text without a place is on its way to `+Recovered`.
    has_text: bool,
    /// The files that an earlier UI would have saved after reconnecting, until the user is told.
    dropped_saves: Vec<String>,
    /// Whether the user has placed a cursor, with an input or an address on the command line.
    pub(super) keeps_cursors: bool,
}

impl Inheritance {
    /// Gives the client the edits.
    pub(crate) fn begin(&mut self, ws: &mut Workspace, opening: &mut Opening) {
        self.keeps_cursors |= opening.files.iter().any(|file| !file.address.is_empty());
        self.has_spools |= !opening.dropped_saves.is_empty();
        self.dropped_saves.append(&mut opening.dropped_saves);
        let session = &mut ws.session;
        for (name, text) in opening.typed.drain(..) {
            session
                .client
                .inherit_text(&name, text, &mut session.outbox);
            self.has_spools = true;
            self.has_text = true;
        }
        for (id, stored) in opening.drafts.drain(..) {
            session.client.inherit(id, stored, &mut session.outbox);
            self.has_spools = true;
            ws.pending.update(&mut session.client, ws.now);
        }
    }

    /// Ends once the daemon has stored the edits.
    pub(crate) fn settle(&mut self, ws: &mut Workspace) {
        let client = &ws.session.client;
        if self.has_text && !client.is_recovering() {
            self.has_text = false;
            ws.info("the last edits of a previous UI are in +Recovered");
        }
        let client = &ws.session.client;
        let is_waiting = self.has_spools || !self.dropped_saves.is_empty();
        if is_waiting && !client.is_recovering() && !client.is_delivering() {
            self.report_dropped_saves(ws);
            self.release(ws);
        }
    }

    /// The saves are not carried out, because others may have edited the files since they were due.
    fn report_dropped_saves(&mut self, ws: &mut Workspace) {
        if ws.session.client.is_inheriting() {
            return;
        }

        let dropped = std::mem::take(&mut self.dropped_saves);
        let is_saved = |name: &str| {
            let buffer = ws
                .state()
                .buffer_named(name)
                .and_then(|id| ws.node().shown(id));
            buffer.is_some_and(|buffer| !buffer.is_modified())
        };
        let mut names = Vec::from_iter(dropped.iter().map(String::as_str));
        names.retain(|name| !is_saved(name));
        if names.is_empty() {
            return;
        }

        let names = ws.relative(&name::list(&names));
        // The daemon assigns the id. Unlike a message, a notice outlasts the news of the edits.
        ws.session.change_meta(MetaOp::Notify {
            notice: NoticeId::new(0),
            owner: ws.node().attachment(),
            level: WARNING_LEVEL,
            text: format!("not saved: {names}, because apex was closed while offline; save again"),
        });
    }

    /// Puts the cursors after the text that has come back.
    pub(super) fn place_cursors(&self, ws: &mut Workspace) {
        let cursors = take_restored_cursors(ws.node_mut());
        if self.keeps_cursors {
            return;
        }
        for cursor in cursors {
            let q = cursor.get(ws.node());
            let windows = Vec::from_iter(ws.state().windows_of(cursor.revision().buffer()));
            let focused = ws
                .focused_window()
                .filter(|window| windows.contains(window));
            if let Some(view) = focused.or(windows.first().copied()).map(ViewId::Body) {
                ws.set_dot(view, Span::at(q));
                reveal(ws, view, q, Reveal::Cursor);
            }
        }
    }

    /// Lets the spools go, unless the client has yet to take all their edits. Call it as soon as
    /// those are stored elsewhere, or the next UI would find them twice.
    pub(crate) fn release(&mut self, ws: &mut Workspace) {
        if self.has_spools && !ws.session.client.is_inheriting() {
            self.has_spools = false;
            ws.effects.push(Effect::Recovered);
        }
    }
}
