//! The released methods of `Node` that are now functions of the modules above it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{
    AttachmentId, BufferId, ColumnId, GroupId, ProcessId, Shard, TermId, ViewId, WindowId,
};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, TermOp};
use crate::model::format::Reformat;
use crate::model::layout::Column;
use crate::model::proposal::{Change, Landed, Outcome, Proposal, Refusal};
use crate::model::term::Frame;
use crate::replica::judge::{self, FollowUp};
use crate::replica::node::{Node, NodeError};
use crate::replica::rewriting::{self, Rewrite};
use crate::replica::undo::{self, Direction, Undone};
use crate::replica::windows::{self, Placement, repair, tags};
use crate::replica::{buffers, departures, terminals};
use crate::text::Span;
use crate::text::edit::Splice;

#[doc(hidden)]
impl Node {
    pub fn replace(
        &mut self,
        view: ViewId,
        splice: Splice,
        dot: Span,
        group: GroupId,
    ) -> Result<(), NodeError> {
        buffers::replace(self, view, splice, dot, group)
    }

    pub fn type_text(&mut self, view: ViewId, text: &str, group: GroupId) -> Result<(), NodeError> {
        let at = self.view(view)?.dot;
        let splice = Splice::new(at, text);
        let end = at.q0 + splice.count();
        self.replace(view, splice, Span::at(end), group)
    }

    pub fn paste(&mut self, view: ViewId, text: &str, group: GroupId) -> Result<(), NodeError> {
        let at = self.view(view)?.dot;
        let splice = Splice::new(at, text);
        let dot = Span::new(at.q0, at.q0 + splice.count());
        self.replace(view, splice, dot, group)
    }

    pub fn delete(&mut self, view: ViewId, span: Span, group: GroupId) -> Result<(), NodeError> {
        if span.is_empty() {
            return Ok(());
        }
        self.replace(view, Splice::new(span, ""), Span::at(span.q0), group)
    }

    pub fn select(&mut self, view: ViewId, span: Span) -> Result<(), NodeError> {
        buffers::select(self, view, span)
    }

    pub fn set_origin(&mut self, view: ViewId, at: u64) -> Result<(), NodeError> {
        buffers::set_origin(self, view, at)
    }

    pub fn selected(&self, view: ViewId) -> Result<String, NodeError> {
        let buffer = self.state().buffer(self.buffer_of(view)?);
        let buffer = buffer.ok_or(NodeError::Missing("the buffer"))?;
        Ok(buffer
            .view(view)
            .map_or_else(String::new, |view| buffer.text().slice(view.dot)))
    }

    pub fn set_buffer(
        &mut self,
        id: BufferId,
        key: &str,
        value: Option<&str>,
    ) -> Result<(), NodeError> {
        buffers::set_buffer(self, id, key, value)
    }

    pub fn init_session(&mut self, directory: &str, listing: &str) -> Result<WindowId, NodeError> {
        windows::init_session(self, directory, listing)
    }

    pub fn new_column(&mut self) -> Result<ColumnId, NodeError> {
        windows::new_column(self)
    }

    pub fn close_column(&mut self, id: ColumnId) -> Result<(), NodeError> {
        windows::close_column(self, id)
    }

    #[must_use]
    pub fn focus_view(&self) -> Option<ViewId> {
        windows::focus_view(self)
    }

    pub fn focus(&mut self, view: Option<ViewId>) -> Result<(), NodeError> {
        windows::focus(self, view)
    }

    pub fn new_window(
        &mut self,
        body: BufferId,
        placement: Placement,
    ) -> Result<WindowId, NodeError> {
        windows::new_window(self, body, placement)
    }

    pub fn mend_views(&mut self) -> Result<(), NodeError> {
        repair::fix_views(self)
    }

    #[must_use]
    pub fn active_column(&self) -> Option<&Column> {
        windows::active_column(self)
    }

    pub fn zerox(&mut self, window: WindowId) -> Result<WindowId, NodeError> {
        windows::zerox(self, window)
    }

    pub fn close_window(&mut self, window: WindowId) -> Result<(), NodeError> {
        windows::close_window(self, window)
    }

    #[must_use]
    pub fn window_of_buffer(&self, buffer: BufferId) -> Option<WindowId> {
        windows::window_of_buffer(self, buffer)
    }

    pub fn scratch_window(
        &mut self,
        name: &str,
        placement: Placement,
    ) -> Result<(BufferId, WindowId), NodeError> {
        windows::scratch_window(self, name, placement)
    }

    pub fn append_scratch(
        &mut self,
        name: &str,
        text: &str,
    ) -> Result<(BufferId, WindowId), NodeError> {
        windows::append_scratch(self, name, text)
    }

    pub fn set_user_directory(&mut self, directory: &str) -> Result<(), NodeError> {
        windows::set_user_directory(self, directory)
    }

    #[must_use]
    pub fn directory_of(&self, view: ViewId) -> Option<String> {
        windows::directory_of(self, view)
    }

    #[must_use]
    pub fn tag_text(&self, window: WindowId) -> Option<String> {
        tags::text(self, window)
    }

    #[must_use]
    pub const fn renaming(&self) -> Option<WindowId> {
        tags::renaming(self)
    }

    pub fn commit_rename(&mut self) -> Result<(), NodeError> {
        tags::commit_rename(self)
    }

    pub fn refresh_tags(&mut self) -> Result<(), NodeError> {
        tags::refresh(self)
    }

    pub fn mend_layout(&mut self) -> Result<bool, NodeError> {
        repair::fix_layout(self)
    }

    pub fn new_term(
        &mut self,
        size: (u16, u16),
        command: String,
        cwd: String,
    ) -> Result<(TermId, ProcessId), NodeError> {
        terminals::new_term(self, size, command, cwd)
    }

    pub fn append_term(&mut self, id: TermId, op: TermOp) -> Result<(), NodeError> {
        terminals::append_term(self, id, op)
    }

    pub fn show_frame(&mut self, id: TermId, frame: &Frame) -> Result<(), NodeError> {
        terminals::show_frame(self, id, frame)
    }

    #[must_use]
    pub fn unseen_terms(&self) -> Vec<TermId> {
        terminals::unseen_terms(self)
    }

    pub fn undo(&mut self, view: ViewId) -> Result<Undone, NodeError> {
        self.step(view, Direction::Back)
    }

    pub fn redo(&mut self, view: ViewId) -> Result<Undone, NodeError> {
        self.step(view, Direction::Forth)
    }

    pub fn step(&mut self, view: ViewId, direction: Direction) -> Result<Undone, NodeError> {
        undo::step(self, view, direction)
    }

    #[must_use]
    pub fn next_group(&self, id: BufferId, direction: Direction) -> Option<GroupId> {
        undo::next_group(self, id, direction)
    }

    pub fn rewrite(&mut self, parts: Vec<Rewrite>, group: GroupId) -> Result<(), Refusal> {
        rewriting::rewrite(self, parts, group)
    }

    pub fn set_scratch_text(&mut self, id: BufferId, text: &str) -> Result<(), NodeError> {
        rewriting::set_scratch_text(self, id, text)
    }

    pub fn decide(&mut self, proposal: &Proposal) -> (Outcome, Vec<FollowUp>) {
        judge::decide(self, proposal)
    }

    #[must_use]
    pub fn parts_of(&self, proposal: &Proposal) -> BTreeMap<Shard, Vec<usize>> {
        judge::parts_of(self, proposal)
    }

    #[must_use]
    pub fn shard_of(&self, change: &Change) -> Shard {
        judge::shard_of(self, change)
    }

    #[must_use]
    pub fn shards_of(&self, change: &Change) -> Vec<Shard> {
        judge::shards_of(self, change)
    }

    #[must_use]
    pub fn places_of(&self, proposal: &Proposal) -> Vec<Landed> {
        judge::places_of(self, proposal)
    }

    pub fn show(&mut self, buffer: BufferId, address: &str) -> Result<Landed, Refusal> {
        judge::show(self, buffer, address)
    }

    pub fn forget(&mut self, attachment: AttachmentId) -> Result<(), NodeError> {
        departures::forget(self, attachment)
    }

    pub fn forget_gone(&mut self, id: BufferId) -> Result<(), NodeError> {
        departures::forget_gone(self, id)
    }

    #[must_use]
    pub fn continues_group(&self, id: BufferId, group: GroupId, cursor: u64) -> bool {
        undo::continues_group(self, id, group, cursor)
    }

    pub fn reformat(&mut self, id: BufferId, change: Reformat) -> Result<(), NodeError> {
        undo::reformat(self, id, change)
    }

    pub fn restore_private(
        &mut self,
        old: &Buffer,
        kind: BufferKind,
        name: &str,
    ) -> Result<BufferId, NodeError> {
        buffers::restore_private(self, old, kind, name)
    }
}
