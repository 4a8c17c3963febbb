//! The inputs of an edit: a text, its selections and the settings that apply to it.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::any::Any;
use core::cell::OnceCell;
use core::fmt::Debug;
use core::iter::successors;
use core::ops::Range;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::model::switch::truth;
use apex_replica::model::term::Term;
use apex_replica::model::{preset, records};
use apex_replica::selection::Selections;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::Property;
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::reader::Reader;
use apex_replica::text::{Span, Text};

use super::markdown::Parser;

/// A place where editing functions keep what they have read, for the next key.
pub trait Shelf: Debug + Sync {
    /// Replaces its contents, and returns the old ones.
    fn swap(&self, new: Option<Kept>) -> Option<Kept>;
}

/// The contents of a [`Shelf`].
pub type Kept = Arc<dyn Any + Send + Sync>;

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
    /// The terminal, which knows the tabs behind the blanks of its text.
    term: Option<&'a Term>,
    pub(super) settings: BufferSettings<'a>,
    pub(super) markdown: Option<Parser>,
    pub(super) shelf: Option<&'a dyn Shelf>,
    folds: &'a [Span],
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
            term: None,
            markdown: None,
            shelf: None,
            folds: &[],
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

    /// Sets the terminal whose text the buffer is, if there is one.
    #[must_use]
    pub fn with_term(self, term: Option<&'a Term>) -> Self {
        Self { term, ..self }.in_terminal(term.is_some())
    }

    /// Returns the parts of a copy of a span.
    pub(super) fn copied(&self, span: Span) -> Vec<Cow<'_, str>> {
        match self.term {
            Some(term) => vec![term.printed(span).into()],
            None => self.text.chunks_of(span).map(Cow::Borrowed).collect(),
        }
    }

    /// Sets the view's closed folds, sorted and disjoint. Each extends from the line feed
    /// of its header to that of its last line.
    #[must_use]
    pub fn with_folds(self, folds: &'a [Span]) -> Self {
        Self { folds, ..self }
    }

    /// Sets the parser, without which Markdown is reflowed like plain text.
    #[must_use]
    pub const fn with_markdown(mut self, parser: Parser) -> Self {
        self.markdown = Some(parser);
        self
    }

    /// Saves reading the same code for every key. It never changes a result.
    #[must_use]
    pub fn with_shelf(mut self, shelf: &'a dyn Shelf) -> Self {
        self.shelf = Some(shelf);
        self
    }

    /// Reads a text without a language as C.
    #[must_use]
    pub fn or_c(mut self) -> Self {
        if self.language_name().is_none() {
            // The style of indentation remains the text's own.
            self.indent = self.indent().into();
            self.settings.assume_language("c");
        }
        self
    }

    /// Returns the context for other selections in the same text.
    #[must_use]
    pub fn with_selections(self, selections: Selections) -> Self {
        Self { selections, ..self }
    }

    /// Returns the context for a text that is in no buffer, such as a text field's.
    #[must_use]
    pub fn with_text(self, text: Text, selections: Selections) -> Self {
        Self {
            text,
            selections,
            ..self
        }
    }

    /// Returns the context after a change. The selections are as before, and need replacing.
    pub(super) fn after(&self, splices: &[Splice]) -> Self {
        let mut after = self.clone().with_folds(&[]);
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

    /// Returns the row of a line: the lines that the user sees as one. That is the line alone, or
    /// all of a closed fold with its header.
    pub(super) fn row(&self, line: u64) -> Range<u64> {
        let text = &self.text;
        let index = self.folds.partition_point(|it| text.line_of(it.q1) < line);
        let lines = |fold: &Span| text.line_of(fold.q0)..text.line_of(fold.q1) + 1;
        let folded = self.folds.get(index).map(lines);
        folded
            .filter(|it| it.contains(&line))
            .unwrap_or(line..line + 1)
    }

    /// Returns the rows of some lines.
    pub(super) fn rows(&self, lines: Range<u64>) -> impl Iterator<Item = Range<u64>> {
        let all = successors(Some(self.row(lines.start)), |row| Some(self.row(row.end)));
        all.take_while(move |row| row.start < lines.end)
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

    /// Returns whether a part of automatic indentation applies that has a setting of its own.
    pub(super) fn indents_with(&self, setting: &str) -> bool {
        self.is_source()
            && self.has_auto_indent()
            && self.settings.get(setting).and_then(truth) != Some(false)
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
