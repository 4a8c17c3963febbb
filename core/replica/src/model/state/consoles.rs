//! Queries for consoles.

use alloc::format;

use super::State;
use crate::ids::{BufferId, ViewId, WindowId};
use crate::model::console::FIELD_SUFFIX;
use crate::model::entry::BufferKind;
use crate::model::panel::Dock;
use crate::model::records::{CONSOLE_FIELD, CONSOLE_TRANSCRIPT};

impl State {
    /// Returns the owner and the place of a transcript or a field.
    #[must_use]
    pub fn console(&self, id: BufferId) -> Option<Dock<'_>> {
        let buffer = self
            .buffer(id)
            .filter(|it| it.kind() == BufferKind::Scratch)?;
        CONSOLE_TRANSCRIPT
            .get(buffer)
            .or_else(|| CONSOLE_FIELD.get(buffer))
    }

    /// Returns the owner and the place of a panel's or a console's body.
    #[must_use]
    pub fn any_dock_of(&self, view: ViewId) -> Option<Dock<'_>> {
        let id = self.buffer_of(view)?;
        self.dock(id).or_else(|| self.console(id))
    }

    /// Returns whether a view is the field of a console.
    #[must_use]
    pub fn is_field(&self, view: ViewId) -> bool {
        let buffer = self.buffer_of(view).and_then(|id| self.buffer(id));
        buffer.is_some_and(|it| it.kind() == BufferKind::Scratch && CONSOLE_FIELD.get(it).is_some())
    }

    /// Returns the transcript and the field of a tool's console.
    #[must_use]
    pub fn console_named(&self, name: &str, tool: &str) -> Option<[BufferId; 2]> {
        let ids = [
            self.buffer_named(name)?,
            self.buffer_named(&format!("{name}{FIELD_SUFFIX}"))?,
        ];
        self.is_free_for_console(name, tool).then_some(ids)
    }

    /// Returns whether a console's names are unused, or already those of its parts.
    #[must_use]
    pub fn is_free_for_console(&self, name: &str, tool: &str) -> bool {
        let field = format!("{name}{FIELD_SUFFIX}");
        let parts = [(name, CONSOLE_TRANSCRIPT), (field.as_str(), CONSOLE_FIELD)];
        parts.into_iter().all(|(name, record)| {
            let buffer = self.buffer_named(name).and_then(|id| self.buffer(id));
            buffer.is_none_or(|it| record.get(it).is_some_and(|dock| dock.tool == tool))
        })
    }

    /// Returns the windows of a transcript and of its field, given either.
    #[must_use]
    pub fn console_windows(&self, window: WindowId) -> Option<[WindowId; 2]> {
        let id = self.buffer_of(ViewId::Body(window))?;
        let tool = self.console(id)?.tool;
        let mut name = self.buffer(id)?.name();
        if self.is_field(ViewId::Body(window)) {
            name = name.strip_suffix(FIELD_SUFFIX)?;
        }
        let [transcript, field] = self
            .console_named(name, tool)?
            .map(|id| self.own_windows_of(id).next());
        Some([transcript?, field?]).filter(|both| both.contains(&window))
    }
}
