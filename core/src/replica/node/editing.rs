//! Editing as a leader does it: typing, replacing, selecting.

use alloc::string::String;

use super::{Node, NodeError};
use crate::ids::{BufferId, GroupId, ViewId};
use crate::limits;
use crate::model::buffer::View;
use crate::model::entry::{BufferKind, BufferOp, Dot};
use crate::text::Span;
use crate::text::edit::Splice;

impl Node {
    /// Returns the buffer that a view shows.
    ///
    /// # Errors
    /// No such view.
    pub fn buffer_of(&self, view: ViewId) -> Result<BufferId, NodeError> {
        self.state
            .buffer_of(view)
            .ok_or(NodeError::Missing("the view"))
    }

    /// Returns a view's selection and origin; at the start for a view that was not added.
    ///
    /// # Errors
    /// No such view.
    pub fn view(&self, view: ViewId) -> Result<View, NodeError> {
        let buffer = self.existing(self.buffer_of(view)?)?;
        Ok(buffer.view(view).unwrap_or_default())
    }

    /// Replaces a span of a view's text and selects `dot` in it afterwards.
    ///
    /// Tags are not part of undo; in them `group` is ignored.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn replace(
        &mut self,
        view: ViewId,
        splice: Splice,
        dot: Span,
        group: GroupId,
    ) -> Result<(), NodeError> {
        let id = self.buffer_of(view)?;
        let buffer = self.existing(id)?;
        let group = (buffer.kind() != BufferKind::Tag).then_some(group);
        let dot = Some(Dot { view, at: dot });
        if buffer.view(view).is_none() {
            self.add_missing_view(id, view)?;
        }
        let name = self.name_in_tag(view);
        let last = self.replace_but_last((id, view), splice, group)?;
        let edit = BufferOp::Edit {
            splices: last.into(),
            group,
            dot,
        };
        self.append_buffer(id, edit)?;
        self.note_rename(view, name.as_deref());
        Ok(())
    }

    /// Adds a view that the text of its window lacks. Whoever comes to lead a text adds them all,
    /// but not while a fresh snapshot is on its way, and the user goes on meanwhile.
    fn add_missing_view(&mut self, id: BufferId, view: ViewId) -> Result<(), NodeError> {
        let buffer = self.state.buffer(id);
        if buffer.is_some_and(|buffer| buffer.view(view).is_none()) {
            self.append_buffer(id, BufferOp::ViewAdd(view))?;
        }
        Ok(())
    }

    /// Cuts a text that is longer than one edit brings, and appends all pieces but the last, which
    /// it returns. They are one step of undo.
    fn replace_but_last(
        &mut self,
        (id, view): (BufferId, ViewId),
        splice: Splice,
        group: Option<GroupId>,
    ) -> Result<Splice, NodeError> {
        if splice.text.len() <= limits::PIECE_LEN_MAX {
            return Ok(splice);
        }
        let (mut at, mut rest) = (splice.at, splice.text.as_str());
        while rest.len() > limits::PIECE_LEN_MAX {
            let len = rest.floor_char_boundary(limits::PIECE_LEN_MAX);
            let piece = Splice::new(at, &rest[..len]);
            at = Span::at(at.q0 + piece.count());
            rest = &rest[len..];
            let (splices, dot) = (piece.into(), Some(Dot { view, at }));
            let edit = BufferOp::Edit {
                splices,
                group,
                dot,
            };
            self.append_buffer(id, edit)?;
        }
        Ok(Splice::new(at, rest))
    }

    /// Replaces a view's selection by typed text and puts the cursor behind it.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn type_text(&mut self, view: ViewId, text: &str, group: GroupId) -> Result<(), NodeError> {
        let at = self.view(view)?.dot;
        let splice = Splice::new(at, text);
        let end = at.q0 + splice.count();
        self.replace(view, splice, Span::at(end), group)
    }

    /// Replaces a view's selection by text that stays selected, as Paste does.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn paste(&mut self, view: ViewId, text: &str, group: GroupId) -> Result<(), NodeError> {
        let at = self.view(view)?.dot;
        let splice = Splice::new(at, text);
        let dot = Span::new(at.q0, at.q0 + splice.count());
        self.replace(view, splice, dot, group)
    }

    /// Deletes a span of a view's text.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn delete(&mut self, view: ViewId, span: Span, group: GroupId) -> Result<(), NodeError> {
        if span.is_empty() {
            return Ok(());
        }
        self.replace(view, Splice::new(span, ""), Span::at(span.q0), group)
    }

    /// Sets a view's selection, clamped to the text. Nothing is appended when it is so already.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn select(&mut self, view: ViewId, span: Span) -> Result<(), NodeError> {
        let id = self.buffer_of(view)?;
        let buffer = self.existing(id)?;
        let at = span.clamped(buffer.text().len());
        if buffer.view(view).is_some_and(|view| view.dot == at) {
            return Ok(());
        }
        self.add_missing_view(id, view)?;
        self.append_buffer(id, BufferOp::Select(Dot { view, at }))?;
        Ok(())
    }

    /// Sets where a view's first visible line begins, clamped to the text.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn set_origin(&mut self, view: ViewId, at: u64) -> Result<(), NodeError> {
        let id = self.buffer_of(view)?;
        let buffer = self.existing(id)?;
        let at = at.min(buffer.text().len());
        if buffer.view(view).is_some_and(|view| view.origin == at) {
            return Ok(());
        }
        self.add_missing_view(id, view)?;
        self.append_buffer(id, BufferOp::Origin { view, at })?;
        Ok(())
    }

    /// Returns the selected text of a view.
    ///
    /// # Errors
    /// No such view.
    pub fn selected(&self, view: ViewId) -> Result<String, NodeError> {
        let buffer = self.existing(self.buffer_of(view)?)?;
        Ok(buffer
            .view(view)
            .map_or_else(String::new, |view| buffer.text().slice(view.dot)))
    }

    /// Sets a setting of a buffer.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn set_buffer(
        &mut self,
        id: BufferId,
        key: &str,
        value: Option<&str>,
    ) -> Result<(), NodeError> {
        let op = BufferOp::Setting {
            key: key.into(),
            value: value.map(String::from),
        };
        self.append_buffer(id, op)?;
        Ok(())
    }
}
