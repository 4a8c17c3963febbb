//! Queries for comparisons, and for the lists that lead through them.

use alloc::vec::Vec;

use super::State;
use crate::ids::{AttachmentId, BufferId, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::comparison::{Comparison, Description, Mode};
use crate::model::records::{
    COMPARISON, FOLLOW_ROWS, LIST_FOLLOW, LIST_KEYS, MAY_HIGHLIGHT, PRIVATE_COMPARISON,
};

impl State {
    /// Returns the comparison of which a window is a side, if both sides are intact.
    #[must_use]
    pub fn comparison_of(&self, window: WindowId) -> Option<Comparison> {
        let window = self.window(window)?;
        let comparison = COMPARISON
            .get(window)
            .or_else(|| PRIVATE_COMPARISON.get(window))?;
        let is_intact = |side: &WindowId| {
            let body = self.buffer_of(ViewId::Body(*side));
            self.is_side(*side) && body.is_some_and(|id| self.buffer(id).is_some())
        };
        comparison
            .windows
            .iter()
            .all(is_intact)
            .then_some(comparison)
    }

    /// Returns every comparison once.
    pub fn comparisons(&self) -> impl Iterator<Item = Comparison> {
        self.sides()
            .filter_map(|id| self.comparison_of(id).filter(|it| it.windows[1] == id))
    }

    /// Returns the windows that exist only for a comparison.
    pub(crate) fn sides(&self) -> impl Iterator<Item = WindowId> {
        self.sides.iter().copied()
    }

    /// Returns whether a window exists only for a comparison.
    #[must_use]
    pub fn is_side(&self, window: WindowId) -> bool {
        self.window(window)
            .is_some_and(|window| COMPARISON.exists(window) || PRIVATE_COMPARISON.exists(window))
    }

    /// Returns whether a window is a side whose text is fixed or has a window of its own.
    pub fn is_spare_side(&self, window: WindowId) -> bool {
        let body = self
            .buffer_of(ViewId::Body(window))
            .filter(|_| self.is_side(window));
        body.is_some_and(|id| self.is_fixed(id) || self.own_windows_of(id).next().is_some())
    }

    /// Returns the windows of a buffer that are not sides of comparisons.
    pub fn own_windows_of(&self, id: BufferId) -> impl Iterator<Item = WindowId> {
        self.windows_of(id).filter(|window| !self.is_side(*window))
    }

    /// Returns whether a buffer is a comparison's read-only text or a built-in list.
    #[must_use]
    pub fn is_fixed(&self, id: BufferId) -> bool {
        self.buffer(id).is_some_and(Buffer::is_fixed)
    }

    /// Returns whether a buffer's text may be sent to the tool that colours previews.
    #[must_use]
    pub fn may_highlight(&self, id: BufferId) -> bool {
        self.buffer(id)
            .is_some_and(|it| !it.is_private() || MAY_HIGHLIGHT.get(it).is_some())
    }

    /// Returns the command line that runs when the user moves to another row of a panel.
    #[must_use]
    pub fn follow_command(&self, panel: BufferId) -> Option<&str> {
        let dock = self.dock(panel)?;
        let buffer = self.buffer(panel)?;
        let is_owner = |id| {
            self.meta()
                .attachments
                .get(&id)
                .is_some_and(|it| it.name == dock.tool)
        };
        let of_tool = FOLLOW_ROWS
            .members(self.meta())
            .find(|((tool, name), _)| *name == buffer.name() && is_owner(*tool));
        let line = LIST_FOLLOW.get(buffer).or(of_tool.map(|(_, line)| line));
        line.filter(|it| !it.is_empty())
    }

    /// Returns the keys and command lines of a built-in list, or of the list to which a
    /// fixed text belongs.
    #[must_use]
    pub fn list_keys(&self, id: BufferId) -> Vec<(&str, &str)> {
        let window = self.windows_of(id).next().filter(|_| self.is_fixed(id));
        let keys = window.and_then(|it| LIST_KEYS.get(self.buffer(self.list_of(it)?)?));
        keys.unwrap_or_default()
    }

    /// Returns the built-in list that a window shows, or that its comparison belongs to.
    #[must_use]
    pub fn list_of(&self, window: WindowId) -> Option<BufferId> {
        let id = match self.comparison_of(window) {
            Some(comparison) => self.buffer_named(comparison.description.list()?)?,
            None => self.buffer_of(ViewId::Body(window))?,
        };
        (self.is_fixed(id) && self.dock(id).is_some()).then_some(id)
    }

    /// Returns the windows of the comparisons with a name, or of the list with that name
    /// and then its comparisons.
    #[must_use]
    pub fn windows_of_comparison(&self, name: &str) -> Vec<WindowId> {
        let list = self
            .buffer_named(name)
            .into_iter()
            .flat_map(|id| self.own_windows_of(id));
        let named = self
            .comparisons()
            .filter(|it| it.description.name == name || it.description.panel == name);
        list.chain(named.flat_map(|it| it.windows)).collect()
    }

    /// Returns the buffers that are open only in those windows.
    #[must_use]
    pub fn buffers_of_comparison(&self, name: &str) -> Vec<BufferId> {
        let windows = self.windows_of_comparison(name);
        let buffers = windows
            .iter()
            .filter_map(|it| self.buffer_of(ViewId::Body(*it)));
        buffers
            .filter(|id| self.windows_of(*id).all(|it| windows.contains(&it)))
            .collect()
    }

    /// Returns the comparison that a new one replaces. Only an update may replace that of
    /// another UI which is still attached.
    pub fn replaced_comparison(
        &self,
        new: &Description,
        ui: AttachmentId,
        mode: Mode,
    ) -> Option<Comparison> {
        let is_foreign =
            |it: &Comparison| it.ui != ui && self.meta().attachments.contains_key(&it.ui);
        self.comparisons()
            .filter(|it| it.description.name == new.name)
            .filter(|it| mode == Mode::Update || !is_foreign(it))
            .max_by_key(|it| {
                (
                    mode == Mode::Update && it.description.path == new.path,
                    it.ui == ui,
                )
            })
    }
}
