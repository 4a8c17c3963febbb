//! Windows and columns as a leader makes, places and closes them.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::tags::{COLUMN_TAG, TOP_TAG};
use super::{Node, NodeError};
use crate::ids::{BufferId, ColumnId, Shard, ViewId, WindowId};
use crate::model::buffer::{Buffer, View};
use crate::model::entry::{Body, BufferKind, BufferOp, Dot, LayoutOp, WindowOp};
use crate::model::layout::{Column, Layout, WEIGHT_DEFAULT};
use crate::model::preset;
use crate::model::records::{USER_DIRECTORY, WINDOWLESS};
use crate::text::Span;
use crate::text::edit::Splice;

/// Where a new window goes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Placement {
    /// Into the column that has the focus, splitting its largest window.
    #[default]
    Active,
    /// Into the last column, as `+Errors` goes.
    LastColumn,
    /// Below a window, splitting it.
    Below(WindowId),
    /// At the end of a column.
    Column(ColumnId),
}

/// The place of a new window, and what the window it splits keeps.
#[derive(Clone, Copy)]
struct Place {
    column: ColumnId,
    index: u32,
    weight: u32,
    split: Option<(WindowId, u32)>,
}

impl Node {
    /// Lays a new session out: top row, one column, and a directory window.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn init_session(&mut self, directory: &str, listing: &str) -> Result<WindowId, NodeError> {
        self.create_shard(Shard::Layout)?;
        let top = self.new_tag(ViewId::Top, TOP_TAG)?;
        self.append_layout(LayoutOp::Create { top })?;
        let column = self.new_column()?;
        let body = self.new_buffer(BufferKind::Directory, directory)?;
        self.append_buffer(
            body,
            BufferOp::Load {
                text: listing.into(),
            },
        )?;
        let window = self.new_window(body, Placement::Column(column))?;
        self.focus(Some(ViewId::Body(window)))?;
        self.refresh_tags()?;
        Ok(window)
    }

    /// Makes the buffer of a tag, with its view.
    pub(in crate::replica) fn new_tag(
        &mut self,
        view: ViewId,
        text: &str,
    ) -> Result<BufferId, NodeError> {
        let tag = self.new_buffer(BufferKind::Tag, "")?;
        self.append_buffer(tag, BufferOp::ViewAdd(view))?;
        if !text.is_empty() {
            self.append_edit(tag, Splice::new(Span::at(0), text), None)?;
        }
        Ok(tag)
    }

    /// Adds a column at the right, taking two fifths of the last one, and returns it.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn new_column(&mut self) -> Result<ColumnId, NodeError> {
        let id = self.new_column_id();
        let last = self.state.layout().and_then(|layout| layout.columns.last());
        let (old, weight) = match last {
            Some(last) => {
                let taken = last.weight / 5 * 2;
                (Some((last.id, last.weight - taken)), taken.max(1))
            }
            None => (None, WEIGHT_DEFAULT),
        };
        let tag = self.new_tag(ViewId::Column(id), COLUMN_TAG)?;
        let index = u32::MAX;
        self.append_layout(LayoutOp::ColumnAdd {
            column: id,
            tag,
            index,
            weight,
        })?;
        if let Some(old) = old {
            self.append_layout(LayoutOp::ColumnWeights(vec![old]))?;
        }
        Ok(id)
    }

    /// Checks that this node leads all that ends with a window.
    pub(in crate::replica) fn check_closing(&self, id: WindowId) -> Result<(), NodeError> {
        let window = self.state.window(id);
        let window = window.ok_or(NodeError::Missing("the window"))?;
        let shards = [Shard::Layout, Shard::Window(id), Shard::Buffer(window.tag)];
        shards
            .into_iter()
            .try_for_each(|shard| self.check_led(shard))?;
        match window.body {
            Body::Buffer(body) => self.check_led(Shard::Buffer(body)),
            Body::Term(_) => Ok(()),
        }
    }

    /// Removes a column with all its windows. Does not ask whether they are clean.
    ///
    /// # Errors
    /// No such column, or another party leads some of it; nothing was changed.
    pub fn close_column(&mut self, id: ColumnId) -> Result<(), NodeError> {
        let layout = self.existing_layout()?;
        let column = layout.column(id).ok_or(NodeError::Missing("the column"))?;
        let (tag, weight) = (column.tag, column.weight);
        let windows: Vec<WindowId> = column.windows.iter().map(|slot| slot.window).collect();
        let index = layout
            .columns
            .iter()
            .position(|column| column.id == id)
            .unwrap_or(0);
        let heir = if index > 0 { index - 1 } else { 1 };
        let heir = layout
            .columns
            .get(heir)
            .map(|heir| (heir.id, heir.weight + weight));
        self.check_led(Shard::Buffer(tag))?;
        let mut parts = windows.iter();
        parts.try_for_each(|window| self.check_closing(*window))?;
        for window in windows {
            self.close_window(window)?;
        }
        self.append_layout(LayoutOp::ColumnDel(id))?;
        if let Some(heir) = heir {
            self.append_layout(LayoutOp::ColumnWeights(vec![heir]))?;
        }
        if self.focus_view() == Some(ViewId::Column(id)) {
            self.focus(None)?;
        }
        self.delete_shard(Shard::Buffer(tag))
    }

    fn existing_layout(&self) -> Result<&Layout, NodeError> {
        self.state.layout().ok_or(NodeError::Missing("the layout"))
    }

    /// Returns which view has the keyboard.
    #[must_use]
    pub fn focus_view(&self) -> Option<ViewId> {
        self.state.layout().and_then(|layout| layout.focus)
    }

    /// Gives a view the keyboard.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn focus(&mut self, view: Option<ViewId>) -> Result<(), NodeError> {
        if self.focus_view() != view {
            self.append_layout(LayoutOp::Focus(view))?;
        }
        Ok(())
    }

    /// Shows a buffer in a new window. The focus stays where it is.
    ///
    /// # Errors
    /// No such buffer or column, or as [`Node::append`].
    pub fn new_window(
        &mut self,
        body: BufferId,
        placement: Placement,
    ) -> Result<WindowId, NodeError> {
        self.existing(body)?;
        let place = self.place_for(placement)?;
        let needed_repair = self.is_unmended;
        let id = WindowId::new(self.alloc());
        let tag = self.new_tag(ViewId::Tag(id), "")?;
        if self.state.is_private(body) {
            self.make_private(tag)?;
        }
        self.create_shard(Shard::Window(id))?;
        let shown = match self.state.term(body.term()) {
            Some(_) => Body::Term(body.term()),
            None => Body::Buffer(body),
        };
        self.append_window(id, WindowOp::Create { tag, body: shown })?;
        // A buffer that the daemon still loads gets its view with its lease.
        if self.leads(Shard::Buffer(body)) {
            self.add_body_view(body, ViewId::Body(id))?;
        }
        self.place(id, &place)?;
        // The window is complete, so it is no reason to scan the layout.
        self.is_unmended = needed_repair;
        self.refresh_tags()?;
        Ok(id)
    }

    /// Adds the views that windows on the buffers of this node lack, and ends those of windows that
    /// are gone: what closed them may have been lost with the daemon.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn mend_views(&mut self) -> Result<(), NodeError> {
        let mut mended = Vec::new();
        for (id, window) in self.state.windows() {
            if let Body::Buffer(body) = window.body
                && self.leads(Shard::Buffer(body))
                && let Some(buffer) = self.state.buffer(body)
                && buffer.view(ViewId::Body(id)).is_none()
            {
                mended.push((body, BufferOp::ViewAdd(ViewId::Body(id))));
            }
        }
        for (shard, _) in self.log.held_by(self.attachment) {
            let Shard::Buffer(id) = shard else { continue };
            let views = self.state.buffer(id).into_iter().flat_map(Buffer::views);
            let is_gone = |view: &ViewId| match view {
                ViewId::Body(window) => self.state.window(*window).is_none(),
                ViewId::Tag(_) | ViewId::Column(_) | ViewId::Top => false,
            };
            let gone = views.map(|(view, _)| view).filter(is_gone);
            mended.extend(gone.map(|view| (id, BufferOp::ViewDel(view))));
        }
        for (buffer, op) in mended {
            if let BufferOp::ViewAdd(view) = op {
                self.add_body_view(buffer, view)?;
            } else {
                self.append_buffer(buffer, op)?;
            }
        }
        Ok(())
    }

    /// Adds a window's view to a buffer. If a tool or script has loaded and edited the file without
    /// a window, the view starts at the change.
    pub(super) fn add_body_view(&mut self, id: BufferId, view: ViewId) -> Result<(), NodeError> {
        let buffer = self.existing(id)?;
        let is_unseen = WINDOWLESS.get(buffer).is_some() && buffer.views().next().is_none();
        let start = latest_change(buffer).filter(|_| is_unseen && !preset::is_acme(&self.state));
        self.append_buffer(id, BufferOp::ViewAdd(view))?;
        if let Some(View { dot, origin }) = start {
            self.append_buffer(id, BufferOp::Select(Dot { view, at: dot }))?;
            self.append_buffer(id, BufferOp::Origin { view, at: origin })?;
        }
        Ok(())
    }

    /// Puts a window that is in no column into one.
    pub(in crate::replica) fn place_window(
        &mut self,
        window: WindowId,
        placement: Placement,
    ) -> Result<(), NodeError> {
        let place = self.place_for(placement)?;
        self.place(window, &place)
    }

    fn place(&mut self, window: WindowId, place: &Place) -> Result<(), NodeError> {
        let Place {
            column,
            index,
            weight,
            split,
        } = *place;
        self.append_layout(LayoutOp::WindowAdd {
            window,
            column,
            index,
            weight,
        })?;
        if let Some(split) = split {
            self.append_layout(LayoutOp::WindowWeights(vec![split]))?;
        }
        Ok(())
    }

    /// Returns column, index and weight of a new window, and what the window it splits keeps.
    fn place_for(&mut self, placement: Placement) -> Result<Place, NodeError> {
        if self
            .state
            .layout()
            .is_some_and(|layout| layout.columns.is_empty())
        {
            self.new_column()?;
        }
        let layout = self.existing_layout()?;
        let missing = NodeError::Missing("the column");
        let column = match placement {
            Placement::Active => self.active_column(),
            Placement::LastColumn => layout.columns.last(),
            Placement::Below(window) => layout
                .place(window)
                .and_then(|(column, _)| layout.column(column)),
            Placement::Column(column) => layout.column(column),
        };
        let column = column.ok_or(missing)?;
        let split = match placement {
            Placement::Below(window) => column.windows.iter().position(|s| s.window == window),
            _ => (0..column.windows.len()).max_by_key(|i| (column.windows[*i].weight, *i)),
        };
        let Some(split) = split else {
            let (index, weight) = (0, WEIGHT_DEFAULT);
            return Ok(Place {
                column: column.id,
                index,
                weight,
                split: None,
            });
        };
        let slot = column.windows[split];
        let taken = slot.weight / 2;
        let index = u32::try_from(split + 1).unwrap_or(u32::MAX);
        let split = Some((slot.window, slot.weight - taken));
        Ok(Place {
            column: column.id,
            index,
            weight: taken,
            split,
        })
    }

    /// Returns the column that has the focus, else the last one.
    #[must_use]
    pub fn active_column(&self) -> Option<&Column> {
        let layout = self.state.layout()?;
        let focused = layout.focus.and_then(|focus| match focus {
            ViewId::Column(column) => Some(column),
            view => layout.place(view.window()?).map(|(id, _)| id),
        });
        focused
            .and_then(|id| layout.column(id))
            .or_else(|| layout.columns.last())
    }

    /// Shows a window's buffer in a second window below it, with a view of its own.
    ///
    /// # Errors
    /// No such window, or as [`Node::append`].
    pub fn zerox(&mut self, window: WindowId) -> Result<WindowId, NodeError> {
        let old = ViewId::Body(window);
        let body = self.buffer_of(old)?;
        let view = self.view(old)?;
        let id = self.new_window(body, Placement::Below(window))?;
        if self.state.term(body.term()).is_some() {
            // Views on a terminal are each screen's own.
            return Ok(id);
        }
        self.select(ViewId::Body(id), view.dot)?;
        self.set_origin(ViewId::Body(id), view.origin)?;
        Ok(id)
    }

    /// Closes a window, and its buffer when no other window shows it. Does not ask whether it is
    /// clean.
    ///
    /// # Errors
    /// No such window, or another party leads some of it; nothing was changed.
    pub fn close_window(&mut self, window: WindowId) -> Result<(), NodeError> {
        self.check_closing(window)?;
        let closed = self
            .state
            .window(window)
            .ok_or(NodeError::Missing("the window"))?;
        let (tag, body) = (closed.tag, closed.body);
        let layout = self.existing_layout()?;
        let heir = layout.place(window).and_then(|(column, index)| {
            let windows = &layout.column(column)?.windows;
            let heir = if index > 0 {
                windows.get(index - 1)
            } else {
                windows.get(1)
            }?;
            Some((heir.window, heir.weight + windows[index].weight))
        });
        let is_placed = layout.place(window).is_some();
        let had_focus = self.focus_view().and_then(ViewId::window) == Some(window);
        if is_placed {
            self.append_layout(LayoutOp::WindowDel(window))?;
        }
        if let Some(heir) = heir {
            self.append_layout(LayoutOp::WindowWeights(vec![heir]))?;
        }
        if had_focus {
            self.focus(heir.map(|(window, _)| ViewId::Body(window)))?;
        }
        if let Body::Buffer(body) = body {
            self.leave_buffer(body, window)?;
        }
        if self.renaming == Some(window) {
            self.renaming = None;
        }
        self.delete_shard(Shard::Window(window))?;
        self.delete_shard(Shard::Buffer(tag))
    }

    fn leave_buffer(&mut self, body: BufferId, window: WindowId) -> Result<(), NodeError> {
        let is_shared = self.state.windows_of(body).any(|other| other != window);
        if is_shared {
            self.append_buffer(body, BufferOp::ViewDel(ViewId::Body(window)))?;
            return Ok(());
        }
        self.delete_shard(Shard::Buffer(body))
    }

    /// Returns the window that shows a buffer: the focused one if it does, else the first.
    #[must_use]
    pub fn window_of_buffer(&self, buffer: BufferId) -> Option<WindowId> {
        let focused = self.focus_view().and_then(ViewId::window);
        let mut windows = self.state.windows_of(buffer);
        let first = windows.next()?;
        Some(
            windows
                .find(|window| Some(*window) == focused)
                .unwrap_or(first),
        )
    }

    /// Returns the scratch window of a name, made in the last column if there is none.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn scratch_window(
        &mut self,
        name: &str,
        placement: Placement,
    ) -> Result<(BufferId, WindowId), NodeError> {
        let buffer = match self.state.buffer_named(name) {
            Some(buffer) => buffer,
            None => self.new_buffer(BufferKind::Scratch, name)?,
        };
        self.protect(buffer, name)?;
        let window = match self.window_of_buffer(buffer) {
            Some(window) => window,
            None => self.new_window(buffer, placement)?,
        };
        Ok((buffer, window))
    }

    /// Appends to a scratch window (`DIR/+Errors`, `DIR/+Recovered`), made if there is none. Views
    /// that stood at the end follow the new text.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn append_scratch(
        &mut self,
        name: &str,
        text: &str,
    ) -> Result<(BufferId, WindowId), NodeError> {
        let (id, window) = self.scratch_window(name, Placement::LastColumn)?;
        let buffer = self.existing(id)?;
        let end = buffer.text().len();
        let followers: Vec<ViewId> = buffer
            .views()
            .filter(|(_, view)| view.dot == Span::at(end))
            .map(|(view, _)| view)
            .collect();
        self.append_edit(id, Splice::new(Span::at(end), text), None)?;
        for view in followers {
            self.select(view, Span::at(u64::MAX))?;
        }
        Ok((id, window))
    }

    /// Records the directory in which windows without a file name work. The root is ignored.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn set_user_directory(&mut self, directory: &str) -> Result<(), NodeError> {
        let top = self.buffer_of(ViewId::Top)?;
        let value = alloc::format!("{}/", directory.trim_end_matches('/'));
        let known = self
            .state
            .buffer(top)
            .and_then(|top| USER_DIRECTORY.get(top));
        if value != "/" && known != Some(&value) {
            self.append_buffer(top, USER_DIRECTORY.set(&value).into())?;
        }
        Ok(())
    }

    /// Returns the directory that a window's name stands for, ending in a slash; purely textual.
    #[must_use]
    pub fn directory_of(&self, view: ViewId) -> Option<String> {
        let window = view.window()?;
        let name = match self.state.buffer_of(ViewId::Body(window)) {
            Some(body) if self.renaming != Some(window) => {
                self.state.buffer(body)?.name().to_string()
            }
            _ => self.name_in_tag(ViewId::Tag(window))?,
        };
        name.rfind('/').map(|slash| name[..=slash].to_string())
    }
}

/// Returns a view with its cursor at the start of a buffer's latest edit, a few lines from its top.
fn latest_change(buffer: &Buffer) -> Option<View> {
    const CONTEXT_LINES: u64 = 3;
    let (text, steps) = (buffer.text(), buffer.undo_groups().next()?.steps());
    let first = steps.iter().rev().find_map(|step| step.splices().first())?;
    let q = text.align(first.at.q0);
    Some(View {
        dot: Span::at(q),
        origin: text.line_start(text.line_of(q).saturating_sub(CONTEXT_LINES)),
    })
}
