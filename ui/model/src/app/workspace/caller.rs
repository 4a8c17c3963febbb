//! Where the focus returns once the files that a program waits for are closed, which is usually the
//! program's terminal.

use apex_replica::ids::{AttachmentId, BufferId, ViewId, WindowId};
use apex_replica::model::records::AWAITED;
use apex_replica::model::state::State;

use super::geometry::recent::RecentWindows;

/// The window that had the focus before the awaited files, while any of them is open.
#[derive(Debug, Default)]
pub(crate) struct Caller(Option<WindowId>);

impl Caller {
    pub(super) fn update(&mut self, state: &State, focus: WindowId, recent: &RecentWindows) {
        let awaited = awaited_windows(state);
        if awaited.is_empty() {
            self.0 = None;
        } else if self.0.is_none() && awaited.contains(&focus) {
            self.0 = recent.find(|window| !awaited.contains(&window));
        }
    }

    /// Returns its body if the last of the files has just been closed.
    pub(super) fn resumed(&self, state: &State) -> Option<ViewId> {
        let window = self.0.filter(|_| awaited_windows(state).is_empty());
        window.map(ViewId::Body)
    }
}

/// Returns each program that waits, with each of its files.
pub(crate) fn waits(state: &State) -> impl Iterator<Item = (AttachmentId, BufferId)> {
    let meta = state.meta();
    let all = AWAITED.members(meta);
    all.filter(|(waiter, _)| meta.attachments.contains_key(waiter))
        .flat_map(|(waiter, buffers)| buffers.into_iter().map(move |buffer| (waiter, buffer)))
}

fn awaited_windows(state: &State) -> Vec<WindowId> {
    let windows = waits(state).flat_map(|(_, buffer)| state.windows_of(buffer));
    windows.collect()
}
