//! The inputs of an edit: a text, its selections and the settings that apply to it.

use core::cell::OnceCell;

use super::indent::{self, Indent};
use super::language::Property;
use super::selection::Selections;
use super::settings::BufferSettings;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::state::State;
use crate::model::{preset, records};
use crate::text::Text;
use crate::text::edit::{self, Splice};
use crate::text::lines::LineEnding;
use crate::text::reader::Reader;

/// Everything that an editing function reads.
#[derive(Clone, Debug)]
pub struct Context<'a> {
    state: &'a State,
    pub(super) buffer: &'a Buffer,
    /// The buffer's text, or a later one while several keys are planned together.
    pub(super) text: Text,
    pub(super) selections: Selections,
    /// Whether the text is a terminal's, where characters without a width share a cell.
    pub(super) is_terminal: bool,
    pub(super) settings: BufferSettings<'a>,
    // Detecting it reads the text, so it is done at most once and only on demand.
    indent: OnceCell<Indent>,
}

impl<'a> Context<'a> {
    /// Returns the context for selections in one of a session's buffers.
    #[must_use]
    pub fn new(state: &'a State, buffer: &'a Buffer, selections: &Selections) -> Self {
        Self {
            state,
            buffer,
            text: buffer.text().clone(),
            selections: selections.aligned(buffer.text()),
            is_terminal: false,
            indent: OnceCell::new(),
            settings: BufferSettings::new(state, buffer),
        }
    }

    /// Says whether the buffer holds a terminal's output.
    #[must_use]
    pub fn in_terminal(self, is_terminal: bool) -> Self {
        Self {
            is_terminal,
            ..self
        }
    }

    /// Returns the context for other selections in the same text.
    #[must_use]
    pub fn with_selections(self, selections: Selections) -> Self {
        Self { selections, ..self }
    }

    /// Returns the context after a change. The selections are as before, and need replacing.
    pub(super) fn after(&self, splices: &[Splice]) -> Self {
        let mut after = self.clone();
        edit::apply(&mut after.text, splices);
        after
    }

    /// Returns the text.
    #[must_use]
    pub const fn text(&self) -> &Text {
        &self.text
    }

    /// Returns the selections, with no end inside a BOM or a CRLF.
    #[must_use]
    pub const fn selections(&self) -> &Selections {
        &self.selections
    }

    pub(super) fn is_acme(&self) -> bool {
        preset::is_acme(self.state)
    }

    pub(super) fn is_tag(&self) -> bool {
        self.buffer.kind() == BufferKind::Tag
    }

    /// Returns whether soft tabs and block indentation apply.
    pub(super) fn is_source(&self) -> bool {
        self.buffer.kind() == BufferKind::File && !self.is_acme()
    }

    pub(super) fn has_auto_indent(&self) -> bool {
        !self.is_tag() && indent::is_automatic(self.state, Some(self.buffer))
    }

    pub(super) fn indent(&self) -> Indent {
        *self.indent.get_or_init(|| indent::unit(&self.settings))
    }

    /// Returns the width of one level of indentation.
    pub(super) fn indent_width(&self) -> u16 {
        match self.indent() {
            Indent::Tab => indent::tab_stop(&self.settings),
            Indent::Spaces(width) => width,
        }
    }

    /// Returns the language's name. A setting may name one that apex does not know.
    pub(super) fn language_name(&self) -> Option<&str> {
        self.settings.language()
    }

    /// Returns whether the text is mostly sentences rather than code.
    pub(super) fn is_prose(&self) -> bool {
        self.language_name().is_none() || self.settings.has(Property::Prose)
    }

    /// Returns the ending for a line break that is inserted at `q`.
    pub(super) fn ending(&self, q: u64) -> LineEnding {
        self.ending_in(&Reader::new(&self.text), q)
    }

    /// Like [`Self::ending`], for one of many positions.
    pub(super) fn ending_in(&self, reader: &Reader<'_>, q: u64) -> LineEnding {
        let fallback = || LineEnding::from_setting(records::EOL.get(self.buffer));
        reader.line_ending_at(q).unwrap_or_else(fallback)
    }
}
