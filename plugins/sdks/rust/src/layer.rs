//! Builds a layer of decorations.

use crate::decorations::{self, Decoration};
use crate::drawing::{self, Options};
use crate::types::Version;
use crate::{BufferId, Result, Span};

/// The importance of a diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Hint = 3,
    Information,
    Warning,
    Error,
}

/// Decorations for one version of a buffer. Styles are theme names, such as `keyword`, or
/// literals, such as `#000000 on #ff8800 bold`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layer {
    styles: Vec<String>,
    items: Vec<Decoration>,
}

impl Layer {
    /// The most items that [`Self::show`] accepts.
    pub const ITEM_COUNT_MAX: usize = 20_000;

    /// Paints a span.
    pub fn style(&mut self, at: Span, style: &str) {
        self.push(at, 0, style, String::new());
    }

    /// Shows a sign in the gutter of each line that a span touches.
    pub fn sign(&mut self, at: Span, style: &str, sign: char) {
        self.push(at, 1, style, sign.into());
    }

    /// Shows text after the line where a span starts.
    pub fn end_of_line(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 2, style, text);
    }

    /// Shows text inside a line, at a position. It stays with the text before it, like a type.
    pub fn inline(&mut self, q: u64, style: &str, text: String) {
        self.push(Span { q0: q, q1: q }, 7, style, text);
    }

    /// Shows text inside a line, before a span. It stays with the span, like a parameter's name.
    pub fn label(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 7, style, text);
    }

    /// Shows lines of text above the line where a span starts.
    pub fn lines_above(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 8, style, text);
    }

    /// Shows lines of text below the line where a span ends.
    pub fn lines_below(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 9, style, text);
    }

    /// Lets the user hide the lines of a span after its first.
    pub fn foldable(&mut self, at: Span) {
        self.push(at, 10, "", String::new());
    }

    /// Like [`Self::foldable`], but the lines are hidden at first.
    pub fn folded(&mut self, at: Span) {
        self.push(at, 11, "", String::new());
    }

    /// Paints the whole width of each line that a span touches.
    pub fn rows(&mut self, at: Span, style: &str) {
        self.push(at, 12, style, String::new());
    }

    /// Paints text over the cells from the start of a span. Its blanks are transparent.
    pub fn cover(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 13, style, text);
    }

    /// Like [`Self::cover`], but also in the cursor's line, and only during a tool's mode.
    pub fn mode_label(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 14, style, text);
    }

    /// Shows text in place of a span, except in lines with a cursor or a selection.
    pub fn conceal(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 15, style, text);
    }

    /// Like [`Self::inline`], but the text wraps and may have several lines.
    pub fn ghost(&mut self, q: u64, style: &str, text: String) {
        self.push(Span { q0: q, q1: q }, 16, style, text);
    }

    /// Keeps text, or else the span's first line, at the top of a window that starts in the span.
    pub fn pinned(&mut self, at: Span, style: &str, text: String) {
        self.push(at, 17, style, text);
    }

    /// Adds a diagnostic.
    pub fn diagnostic(&mut self, at: Span, severity: Severity, text: String) {
        self.items.push(Decoration {
            at,
            kind: severity as u32,
            style: 0,
            text,
        });
    }

    /// Replaces the tool's layer of this name in a buffer.
    pub fn show(&self, buffer: BufferId, version: Version, name: &str) -> Result {
        decorations::set(buffer, version, name, None, &self.styles, &self.items)
    }

    /// Like [`Self::show`], but replaces only one span of the layer.
    pub fn show_within(&self, buffer: BufferId, version: Version, name: &str, at: Span) -> Result {
        decorations::set(buffer, version, name, Some(at), &self.styles, &self.items)
    }

    /// Like [`Self::show`], for one UI or with a priority for its signs.
    pub fn draw(&self, buffer: BufferId, version: Version, name: &str, options: Options) -> Result {
        drawing::set(buffer, version, name, options, &self.styles, &self.items)
    }

    fn push(&mut self, at: Span, kind: u32, style: &str, text: String) {
        let known = self.styles.iter().position(|name| name == style);
        let style = known.unwrap_or_else(|| {
            self.styles.push(style.to_owned());
            self.styles.len() - 1
        }) as u32;
        self.items.push(Decoration {
            at,
            kind,
            style,
            text,
        });
    }
}
