//! The decorations that a tool replaces together.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use serde::{Deserialize, Serialize};

use super::mapping::Mapping;
use crate::ids::Version;
use crate::text::Span;
use crate::text::edit::Splice;

/// The bytes that an item counts as, in addition to its text.
const ITEM_LEN: usize = 64;

/// How serious a diagnostic is, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Severity {
    /// A suggestion.
    Hint,
    /// A remark.
    Information,
    /// A likely mistake.
    Warning,
    /// A mistake.
    Error,
}

impl Severity {
    /// Returns its name, which is also its style in themes.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Hint => "hint",
            Self::Information => "info",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

/// How a decoration is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Kind {
    /// The span is painted in a style.
    Style,
    /// A character in the gutter of each line of the span.
    Sign,
    /// Text after the first line of the span.
    LineEnd,
    /// An underline, a sign and a message.
    Diagnostic(Severity),
}

/// One decoration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    /// The text that it belongs to.
    pub at: Span,
    /// How it is shown.
    pub kind: Kind,
    /// An index into the layer's styles.
    pub style: usize,
    /// The sign, text or message.
    pub text: String,
}

/// Decorations at one version of a buffer, sorted by their start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layer {
    version: Version,
    styles: Vec<String>,
    items: Vec<Item>,
}

impl Layer {
    /// Creates a layer from items in any order.
    #[must_use]
    pub fn new(version: Version, styles: Vec<String>, mut items: Vec<Item>) -> Self {
        items.sort_by_key(|item| (item.at.q0, Reverse(item.at.q1)));
        Self {
            version,
            styles,
            items,
        }
    }

    /// Returns the version that the positions refer to.
    #[must_use]
    pub const fn version(&self) -> Version {
        self.version
    }

    /// Returns the style names.
    #[must_use]
    pub fn styles(&self) -> &[String] {
        &self.styles
    }

    /// Returns the items. Where styles overlap, the later one is on top.
    #[must_use]
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// Returns the items that overlap a span or touch its ends.
    pub fn touching(&self, at: Span) -> impl Iterator<Item = &Item> {
        let end = self.items.partition_point(|item| item.at.q0 <= at.q1);
        self.items[..end]
            .iter()
            .filter(move |item| item.at.q1 >= at.q0)
    }

    /// Returns its size in bytes, as limits count it.
    #[must_use]
    pub fn size(&self) -> usize {
        let texts = self.items.iter().map(|item| &item.text).chain(&self.styles);
        texts.map(|text| ITEM_LEN + text.len()).sum()
    }

    /// Moves the layer to the next version. Styles whose text was deleted are dropped. Other items
    /// stay, because a tool need not repeat a diagnostic that has not changed.
    pub fn apply(&mut self, change: &[Splice]) {
        let mapping = Mapping::new(change);
        self.items.retain_mut(|item| {
            item.at = mapping.span(item.at);
            item.kind != Kind::Style || !item.at.is_empty()
        });
        self.version = self.version.next();
    }

    /// Drops the items that start outside a range, and cuts styles at its ends.
    pub fn restrict(&mut self, within: Span) {
        self.items.retain_mut(|item| {
            if item.kind != Kind::Style {
                return (within.q0..within.q1).contains(&item.at.q0);
            }
            item.at.q0 = item.at.q0.max(within.q0);
            item.at.q1 = item.at.q1.min(within.q1);
            item.at.q0 < item.at.q1
        });
    }

    /// Returns this layer with a range replaced by the items of `new`, which has the same version.
    #[must_use]
    pub fn patched(&self, within: Span, new: &Self) -> Self {
        let (mut result, mut after) = (self.clone(), self.clone());
        result.restrict(Span::new(0, within.q0));
        after.restrict(Span::new(within.q1, u64::MAX));
        let indices: Vec<usize> = new.styles.iter().map(|name| result.intern(name)).collect();
        result.items.extend(new.items.iter().map(|item| Item {
            style: indices.get(item.style).copied().unwrap_or_default(),
            ..item.clone()
        }));
        result.items.extend(after.items);
        result.items.sort_by_key(|item| item.at.q0);
        result
    }

    fn intern(&mut self, name: &str) -> usize {
        let known = self.styles.iter().position(|style| style == name);
        known.unwrap_or_else(|| {
            self.styles.push(name.into());
            self.styles.len() - 1
        })
    }
}
