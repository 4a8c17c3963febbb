//! Keeps the daemon informed of where this UI's user is, so that the lead and the leases follow.

use apex_replica::protocol::request::Request;
use apex_replica::replica::sharing;

use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Lead {
    /// Whether the user has acted since the last report.
    has_acted: bool,
    /// The workspace's focus epoch at the last report. Nothing is reported before the first input.
    focus_epoch: Option<u64>,
    was_leading: bool,
}

impl Lead {
    pub(crate) const fn note_input(&mut self) {
        self.has_acted = true;
    }

    /// Logs this UI's focus when it gets the lead, and requests the lead while it is awaited.
    pub(crate) fn update(&mut self, ws: &mut Workspace, is_starting: bool) {
        let session = &mut ws.session;
        let is_leading = session.is_leading();
        // A watcher that has taken over stays a full UI.
        session.is_watcher &= !session.client.can_lead();
        if session.awaits_lead() || is_starting {
            session.want_lead(session.wanted.get(1).copied());
        }
        if session.awaits_lead() {
            let request = session.client.request_leases(&session.wanted);
            session.outbox.extend(request);
        }
        let is_new = !std::mem::replace(&mut self.was_leading, is_leading) && is_leading;
        if let Some(view) = ws.focus.filter(|view| is_new && ws.text(*view).is_some()) {
            ws.set_focus(view);
        }
    }

    /// Reports the user's latest input, or the window that a command of theirs has focused. A UI
    /// that is alone reports nothing.
    pub(crate) fn report(&mut self, ws: &mut Workspace) {
        let has_moved = self.focus_epoch.is_some_and(|old| old != ws.focus_epoch);
        let is_due = std::mem::take(&mut self.has_acted) || has_moved && ws.session.is_leading();
        if is_due || has_moved {
            self.focus_epoch = Some(ws.focus_epoch);
        }
        let has_others = |ws: &Workspace| sharing::uis(ws.state()).nth(1).is_some();
        if is_due && ws.session.is_attached() && has_others(ws) && ws.session.client.can_lead() {
            let buffer = ws.focus.and_then(|view| ws.state().buffer_of(view));
            ws.session.tell(Request::Active(buffer));
        }
    }
}
