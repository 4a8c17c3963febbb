//! Tracks the name that the user is typing in a tag, so that neither a refresh of the tag nor the
//! loss of a lease discards it.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, Shard, ViewId, WindowId};
use crate::model::state::State;
use crate::replica::sharing;
use crate::replica::tag_text::{name_in_tag, nameable};

/// Typed names that their buffers do not have yet.
#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Renaming {
    window: Option<WindowId>,
    /// Names that the client must propose, because this node cannot apply them.
    queued: Vec<(BufferId, String)>,
}

impl Renaming {
    /// Returns the window whose name the user is editing.
    pub(in crate::replica) const fn window(&self) -> Option<WindowId> {
        self.window
    }

    /// Starts a rename if an edit has changed the name in a tag from `before`. A tag that is merely
    /// out of date starts none.
    pub(in crate::replica) fn note_edit(
        &mut self,
        state: &State,
        view: ViewId,
        before: Option<&str>,
    ) {
        let ViewId::Tag(window) = view else { return };
        let name = name_in_tag(state, view);
        let body = nameable(state, window).map(|(_, body)| body.name());
        if name.as_deref() != before && name.as_deref() != body && body.is_some() {
            self.window = Some(window);
        }
    }

    /// Ends the rename, and returns its window.
    pub(in crate::replica) const fn finish(&mut self) -> Option<WindowId> {
        self.window.take()
    }

    pub(in crate::replica) fn cancel(&mut self, window: WindowId) {
        self.window.take_if(|it| *it == window);
    }

    pub(in crate::replica) fn queue_name(&mut self, id: BufferId, name: String) {
        self.queued.push((id, name));
    }

    pub(in crate::replica) const fn has_queued(&self) -> bool {
        !self.queued.is_empty()
    }

    pub(in crate::replica) fn take_queued(&mut self) -> Vec<(BufferId, String)> {
        core::mem::take(&mut self.queued)
    }

    /// Queues the name as typed so far if `attachment` has lost the lease of its tag or its buffer.
    /// The new leader will rewrite the tag.
    pub(super) fn note_lost_lease(
        &mut self,
        state: &State,
        attachment: AttachmentId,
        shard: Shard,
    ) {
        let Some((window, body)) = self.target(state) else {
            return;
        };
        let tag = state.window(window).map(|window| window.tag);
        let is_lost = |id: BufferId| shard == Shard::Buffer(id);
        // A sharing UI keeps the tag, and proposes the name once it is complete.
        if tag.is_some_and(is_lost) || is_lost(body) && !sharing::shares(state, attachment) {
            let name = name_in_tag(state, ViewId::Tag(window));
            self.queued.extend(name.map(|name| (body, name)));
            self.window = None;
        }
    }

    /// Continues the rename of a node that a snapshot has replaced, if the new node leads the tag
    /// and the buffer and has the same name in the tag. Returns the names that must be proposed.
    pub(in crate::replica) fn resume(
        &mut self,
        state: &State,
        (old, old_state): (&Self, &State),
        leads: impl Fn(BufferId) -> bool,
    ) -> Vec<(BufferId, String)> {
        let mut names = old.queued.clone();
        let Some((window, body)) = old.target(old_state) else {
            return names;
        };
        let typed = name_in_tag(old_state, ViewId::Tag(window));
        let is_intact = name_in_tag(state, ViewId::Tag(window)) == typed;
        let tag = state.window(window).map(|window| window.tag);
        if is_intact && leads(body) && tag.is_some_and(leads) {
            self.window = Some(window);
        } else {
            names.extend(typed.map(|name| (body, name)));
        }
        names
    }

    /// Returns the window and the buffer that are being renamed.
    fn target(&self, state: &State) -> Option<(WindowId, BufferId)> {
        let window = self.window?;
        nameable(state, window).map(|(body, _)| (window, body))
    }
}
