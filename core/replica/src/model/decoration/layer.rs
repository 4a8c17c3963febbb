//! The decorations that a tool replaces together.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use serde::{Deserialize, Serialize};

use super::mapping::Mapping;
use crate::ids::Version;
use crate::text::Span;
use crate::text::edit::{Splice, Splices};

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

/// Where a button is offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ButtonPlace {
    /// In a row above the line where its span starts, beside that line's other buttons.
    Above,
    /// After that line.
    LineEnd,
    /// Only among the quick fixes of its span's lines.
    QuickFix,
}

/// How a decoration is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// The span is painted in a style.
    Style,
    /// A character in the gutter of each line of the span.
    Sign,
    /// Text after the first line of the span.
    LineEnd,
    /// An underline, a sign and a message.
    Diagnostic(Severity),
    /// Text inside a line, before the span. It stays with the span's text, or with the text before
    /// it if the span is empty.
    Inline,
    /// One row of text above the line where the span starts.
    LineAbove,
    /// One row of text below the line where the span starts.
    LineBelow,
    /// Lines that the user can hide behind the first of them.
    Foldable,
    /// Foldable lines that are hidden at first.
    Folded,
    /// A style for the whole width of each line of the span.
    RowStyle,
    /// Text over the cells from the span's start.
    Cover,
    /// The same, shown only in a tool's mode.
    Label,
    /// Text in the place of the span.
    Conceal,
    /// Inline text that wraps. Its span is empty.
    Ghost,
    /// The span's first line stays at the top of a window that starts inside the span.
    Pinned,
    /// A sign whose priority is not 0.
    RankedSign(i32),
    /// A label that runs a command of the layer's tool. See [`Item::button`].
    Button(ButtonPlace),
}

impl Kind {
    /// The kinds that have numbers in the tool interface, in that order.
    pub(crate) const ALL: [Self; 18] = [
        Self::Style,
        Self::Sign,
        Self::LineEnd,
        Self::Diagnostic(Severity::Hint),
        Self::Diagnostic(Severity::Information),
        Self::Diagnostic(Severity::Warning),
        Self::Diagnostic(Severity::Error),
        Self::Inline,
        Self::LineAbove,
        Self::LineBelow,
        Self::Foldable,
        Self::Folded,
        Self::RowStyle,
        Self::Cover,
        Self::Label,
        Self::Conceal,
        Self::Ghost,
        Self::Pinned,
    ];

    /// The kinds of buttons, which have no numbers in the tool interface.
    pub const BUTTONS: [Self; 3] = [
        Self::Button(ButtonPlace::Above),
        Self::Button(ButtonPlace::LineEnd),
        Self::Button(ButtonPlace::QuickFix),
    ];

    /// The number of values of [`Self::number`].
    pub(crate) const COUNT: usize = Self::ALL.len() + Self::BUTTONS.len();

    /// Returns the kind that has a number in the tool interface.
    #[must_use]
    pub fn from_number(number: u32) -> Option<Self> {
        Self::ALL.get(usize::try_from(number).ok()?).copied()
    }

    pub(crate) const fn number(self) -> usize {
        match self {
            Self::Style => 0,
            Self::Sign | Self::RankedSign(_) => 1,
            Self::LineEnd => 2,
            Self::Diagnostic(severity) => 3 + severity as usize,
            Self::Inline => 7,
            Self::LineAbove => 8,
            Self::LineBelow => 9,
            Self::Foldable => 10,
            Self::Folded => 11,
            Self::RowStyle => 12,
            Self::Cover => 13,
            Self::Label => 14,
            Self::Conceal => 15,
            Self::Ghost => 16,
            Self::Pinned => 17,
            Self::Button(place) => Self::ALL.len() + place as usize,
        }
    }

    /// Returns whether it marks lines that can be folded.
    #[must_use]
    pub const fn is_fold(self) -> bool {
        matches!(self, Self::Foldable | Self::Folded)
    }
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

impl Item {
    /// Creates a button. Its command is the second line of its text, which no kind shows, so that
    /// the many items without one are no larger. `label` must be one line.
    #[must_use]
    pub fn button(at: Span, place: ButtonPlace, style: usize, label: &str, command: &str) -> Self {
        Self {
            at,
            kind: Kind::Button(place),
            style,
            text: [label, command].join("\n"),
        }
    }

    /// Returns a button's label and command line.
    #[must_use]
    pub fn label_and_command(&self) -> Option<(&str, &str)> {
        match self.kind {
            Kind::Button(_) => self.text.split_once('\n'),
            _ => None,
        }
    }

    /// Returns whether an edit takes away the text that a button is for, so that it would act on
    /// other text. A fix was computed for all of its span. Any other button stays while its first
    /// character does, because the rows below it would otherwise jump during typing.
    fn loses_subject(&self, place: ButtonPlace, mapping: &Mapping) -> bool {
        let Span { q0, q1 } = self.at;
        match place {
            ButtonPlace::QuickFix => mapping.changes(Span::new(q0, q1.max(q0 + 1))),
            ButtonPlace::Above | ButtonPlace::LineEnd => mapping.changes(Span::new(q0, q0 + 1)),
        }
    }

    /// Moves the item through an edit. Returns whether it still has anything to decorate.
    fn follow(&mut self, mapping: &Mapping) -> bool {
        let old = self.at;
        let Span { q0, q1 } = mapping.span(old);
        self.at = match self.kind {
            Kind::Inline | Kind::Ghost if mapping.is_deleted(old.q0) => return false,
            Kind::Button(place) if self.loses_subject(place, mapping) => return false,
            Kind::Button(_) => Span::new(q0, mapping.before(old.q1).max(q0)),
            // New text must not be hidden before its tool has seen it.
            Kind::Cover | Kind::Label | Kind::Conceal if mapping.changes(old) => return false,
            Kind::Cover | Kind::Label | Kind::Conceal => Span::new(q0, q0 + old.len()),
            Kind::Inline if !old.is_empty() => Span::new(mapping.before(old.q0), q1),
            // The span may end where a line starts, and typing there must not add that line.
            Kind::Foldable | Kind::Folded | Kind::RowStyle | Kind::Pinned => {
                Span::new(q0, mapping.before(old.q1).max(q0))
            }
            _ => Span::new(q0, q1),
        };
        match self.kind {
            Kind::Style | Kind::Foldable | Kind::Folded | Kind::Pinned => !self.at.is_empty(),
            Kind::RowStyle => old.is_empty() || !self.at.is_empty(),
            _ => true,
        }
    }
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

    /// Returns the items that start at or after a position, in logarithmic time.
    #[must_use]
    pub fn starting_from(&self, q: u64) -> &[Item] {
        &self.items[self.items.partition_point(|item| item.at.q0 < q)..]
    }

    /// Returns the items that start in a span, in logarithmic time.
    #[must_use]
    pub fn starting_in(&self, at: Span) -> &[Item] {
        let rest = self.starting_from(at.q0);
        &rest[..rest.partition_point(|item| item.at.q0 < at.q1)]
    }

    /// Returns its size in bytes, as limits count it.
    #[must_use]
    pub fn size(&self) -> usize {
        let texts = self.items.iter().map(|item| &item.text).chain(&self.styles);
        texts.map(|text| ITEM_LEN + text.len()).sum()
    }

    /// Moves the layer to the next version. Styles, folds and inline text are dropped with their
    /// text. Other items stay, because a tool need not repeat a diagnostic that has not changed.
    pub fn apply(&mut self, change: &[Splice]) {
        self.version = self.version.next();
        let Some((first, last)) = change.first().zip(change.last()) else {
            return;
        };
        // Most items are before or after the whole edit, and need no search.
        let (mapping, changed) = (Mapping::new(change), Span::new(first.at.q0, last.at.q1));
        let after = self.items.partition_point(|item| item.at.q0 <= changed.q1);
        let shift = mapping.position(changed.q1).wrapping_sub(changed.q1);
        for Item { at, .. } in &mut self.items[after..] {
            (at.q0, at.q1) = (at.q0.wrapping_add(shift), at.q1.wrapping_add(shift));
        }
        let is_gone = |item: &mut Item| item.at.q1 >= changed.q0 && !item.follow(&mapping);
        let kept = after - self.items.extract_if(..after, is_gone).count();
        // Inline text can stay before an insertion that an earlier item has moved past.
        let moved = self.items[..kept].iter().rev();
        let count = moved.take_while(|item| item.at.q0 >= changed.q0).count();
        sort_by_start(&mut self.items[kept - count..kept]);
    }

    /// Returns the start and the end of each sign. Call [`Self::sort`] after changing them.
    pub(super) fn sign_ends(&mut self) -> impl Iterator<Item = &mut u64> {
        let signs = self
            .items
            .iter_mut()
            .filter(|it| it.kind.number() == Kind::Sign.number());
        signs.flat_map(|item| [&mut item.at.q0, &mut item.at.q1])
    }

    /// Restores the order of the items, and of the ends of each.
    pub(super) fn sort(&mut self) {
        for Item { at, .. } in &mut self.items {
            at.q1 = at.q1.max(at.q0);
        }
        sort_by_start(&mut self.items);
    }

    /// Moves the layer through edits that lead to `version`.
    pub(crate) fn follow(&mut self, edits: &[Splices], version: Version) {
        edits.iter().for_each(|splices| self.apply(splices));
        self.version = version;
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
        sort_by_start(&mut result.items);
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

fn sort_by_start(items: &mut [Item]) {
    items.sort_by_key(|item| item.at.q0);
}
