//! The decorations that change a view's rows: virtual and concealed text, and closed folds.
//!
//! Every query is a binary search, so a row costs the same in a layer of any size.

use apex_replica::ids::{BufferId, Version};
use apex_replica::model::decoration::{ButtonPlace, Item, Kind, Layer};
use apex_replica::replica::node::decorations::Store;
use apex_replica::sort::Sort;
use apex_replica::text::Span;

use crate::layout::differences::{AFTER, BEFORE, Differences};
use crate::layout::folds::hides;

/// The most items that one search for inline text reads in a layer.
const SEARCH_COUNT_MAX: usize = 64;
/// The most inline texts before one character.
const INLAY_COUNT_MAX: usize = 8;
/// The kinds that change the cells inside a line.
const INLAID: &[Kind] = &[Kind::Inline, Kind::Ghost, Kind::Conceal];
pub(crate) const BUTTONS_ABOVE: &[Kind] = &[Kind::Button(ButtonPlace::Above)];
/// The kinds that can add rows.
const ADDING_LINES: &[Kind] = &[
    Kind::LineAbove,
    Kind::LineBelow,
    Kind::Ghost,
    Kind::Button(ButtonPlace::Above),
];

/// The decorations of one view, at the current version of its buffer.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Decor<'a> {
    source: Option<(&'a Store, BufferId, Version)>,
    pub(crate) has_inlays: bool,
    pub(crate) has_lines: bool,
    /// The text of the closed folds, sorted and disjoint. See [`hides`].
    pub(crate) hidden: &'a [Span],
    /// The lines whose text nothing may hide, sorted and disjoint. `None` stands for all lines.
    pub(crate) active: Option<&'a [Span]>,
    /// Whether the UI is in a tool's mode.
    pub(crate) shows_labels: bool,
    /// Changes when a fold is closed or opened, and with the active lines.
    pub(crate) revision: u64,
    /// The `skip` of the view's top.
    pub(crate) skip: usize,
    pub(crate) compared: Option<Compared<'a>>,
}

/// One side of a comparison.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Compared<'a> {
    pub(crate) differences: &'a Differences,
    pub(crate) colours: &'a [Option<Layer>; 2],
    /// The buttons on the old side, if that is read-only. Each is for the change with its span.
    pub(crate) buttons: Option<&'a Layer>,
    pub(crate) side: usize,
    /// Whether the view shows the other side's changed lines too.
    pub(crate) is_inline: bool,
}

/// Text that is shown but is not in the buffer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Virtual<'a> {
    pub(crate) kind: Kind,
    pub(crate) text: &'a str,
    pub(crate) style: &'a str,
    /// The start of the row of a comparison's other side that is shown in its place.
    pub(crate) other_row: Option<u64>,
}

/// Virtual text inside a row.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Inlay<'a> {
    pub(crate) content: Virtual<'a>,
    /// All lines of its item's text.
    pub(super) whole: &'a str,
    /// The position of the cluster after it.
    pub(crate) q: u64,
    /// Whether it belongs to that cluster, so that a cursor comes after it.
    pub(crate) leads: bool,
    pub(crate) column: u16,
    pub(crate) width: u16,
    /// The cells that are cut off at its start.
    pub(crate) skipped: u16,
    /// Whether any are cut off at its end.
    pub(crate) is_cut: bool,
}

impl<'a> Decor<'a> {
    pub(crate) fn new(store: &'a Store, buffer: BufferId, version: Version) -> Self {
        let decor = Self {
            source: Some((store, buffer, version)),
            ..Self::default()
        };
        let has = |kinds| decor.layers(kinds).next().is_some();
        Self {
            has_inlays: has(INLAID),
            has_lines: has(ADDING_LINES),
            ..decor
        }
    }

    /// Puts a comparison in the place of tools' text and folds, which the other side lacks.
    pub(crate) const fn comparing(self, compared: Option<Compared<'a>>) -> Self {
        Self {
            source: None,
            has_inlays: false,
            has_lines: compared.is_some(),
            compared,
            ..self
        }
    }

    /// Returns the layers that may have items of these kinds.
    pub(crate) fn layers(self, kinds: &'a [Kind]) -> impl Iterator<Item = &'a Layer> + use<'a> {
        let of_source = move |(store, buffer, version): (&'a Store, BufferId, Version)| {
            let layers = store.layers_with(buffer, kinds);
            layers.filter(move |layer| layer.version() == version)
        };
        self.source.into_iter().flat_map(of_source)
    }

    /// Returns the layers that may have foldable ranges.
    pub(crate) fn fold_layers(self) -> Vec<&'a Layer> {
        self.layers(&[Kind::Foldable, Kind::Folded]).collect()
    }

    /// Returns the closed fold after the line feed at `q`.
    pub(crate) fn fold_after(self, q: u64) -> Option<Span> {
        let index = self.hidden.binary_search_by_key(&q, |fold| fold.q0);
        Some(self.hidden[index.ok()?])
    }

    /// Returns the closed fold that hides a position.
    pub(crate) fn fold_over(self, q: u64) -> Option<Span> {
        let next = self.hidden.partition_point(|fold| fold.q1 < q);
        self.hidden.get(next).copied().filter(|at| hides(*at, q))
    }

    /// Returns a position, or if it is hidden the end of the line that stands for it.
    pub(super) fn shown(self, q: u64) -> u64 {
        self.fold_over(q).map_or(q, |fold| fold.q0)
    }

    /// Returns a position such that no inline text lies between `from` and it. To bound the search,
    /// that may be a position without any.
    pub(super) fn next_inlay(self, from: u64) -> u64 {
        if !self.has_inlays {
            return u64::MAX;
        }
        let next = |layer: &Layer| {
            let mut items = layer.starting_from(from).iter().zip(1..);
            let found = items
                .find(|(item, count)| INLAID.contains(&item.kind) || *count == SEARCH_COUNT_MAX);
            Some(found?.0.at.q0)
        };
        let all = self.layers(INLAID).filter_map(next);
        all.min().unwrap_or(u64::MAX)
    }

    /// Returns the inline text in a span, in order, for the cluster at `q`. It has no cells yet.
    pub(super) fn inlays(self, within: Span, q: u64) -> Vec<Inlay<'a>> {
        let inlay = |(item, content): (&'a Item, Virtual<'a>)| Inlay {
            content,
            whole: &item.text,
            q,
            leads: !item.at.is_empty(),
            column: 0,
            width: 0,
            skipped: 0,
            is_cut: false,
        };
        let found = self
            .texts(&[Kind::Inline, Kind::Ghost], within)
            .take(INLAY_COUNT_MAX);
        let mut inlays: Vec<_> = found.chain(self.concealed_at(q)).map(inlay).collect();
        inlays.order_by_key(|inlay| (inlay.content.kind != Kind::Ghost, inlay.leads));
        inlays
    }

    /// Returns the item that conceals the text from `q` on, and its replacement.
    pub(super) fn concealed_at(self, q: u64) -> Option<(&'a Item, Virtual<'a>)> {
        if self.is_active(q) {
            return None;
        }
        self.texts(&[Kind::Conceal], Span::new(q, q + 1))
            .find(|(item, _)| !item.at.is_empty())
    }

    pub(crate) fn is_active(self, q: u64) -> bool {
        self.active.is_none_or(|lines| is_in_any(lines, q))
    }

    /// Returns the lines of ghost text after its first, for a view that does not wrap.
    pub(super) fn ghost_lines(self, line: Span) -> impl Iterator<Item = Virtual<'a>> + use<'a> {
        self.texts(&[Kind::Ghost], line)
            .take(1)
            .flat_map(|(item, first)| {
                item.text
                    .lines()
                    .skip(1)
                    .map(move |text| Virtual { text, ..first })
            })
    }

    pub(super) fn lines(self, kinds: &'a [Kind], line: Span) -> Vec<Virtual<'a>> {
        let found = self.texts(kinds, line);
        found.map(|(_, content)| content).collect()
    }

    /// Returns the items of these kinds that start in a span.
    pub(crate) fn texts(
        self,
        kinds: &'a [Kind],
        within: Span,
    ) -> impl Iterator<Item = (&'a Item, Virtual<'a>)> + use<'a> {
        self.layers(kinds).flat_map(move |layer| {
            let items = layer.starting_in(within).iter();
            let wanted = items.filter(move |item| kinds.contains(&item.kind));
            wanted.map(move |item| (item, Virtual::of(layer, item)))
        })
    }
}

impl<'a> Compared<'a> {
    /// Returns the buttons that this side shows above the change at a position.
    pub(crate) fn buttons_at(self, q: u64) -> Option<Vec<(&'a Item, Virtual<'a>)>> {
        if self.side != AFTER && !self.is_inline {
            return None;
        }

        let Self {
            differences, side, ..
        } = self;
        let layer = self.buttons?;
        let change = differences.change_at(side, differences.texts[side].line_of(q))?;
        // While the user types, the tool's changes lag behind, and are not those on the screen.
        let at = differences.span(BEFORE, &differences.changes[change][BEFORE]);
        let items = layer.starting_in(Span::new(at.q0, at.q0 + 1)).iter();
        let own = items.filter(|item| item.at == at && BUTTONS_ABOVE.contains(&item.kind));
        Some(own.map(|item| (item, Virtual::of(layer, item))).collect())
    }
}

impl<'a> Virtual<'a> {
    /// Returns the first line of an item's text, with its style.
    pub(crate) fn of(layer: &'a Layer, item: &'a Item) -> Self {
        Self {
            kind: item.kind,
            text: item.text.lines().next().unwrap_or_default(),
            style: layer.styles().get(item.style).map_or("", String::as_str),
            other_row: None,
        }
    }

    /// Returns the cells between its tab stops inside a line, given those of the buffer.
    pub(crate) fn tab(self, of_buffer: u16) -> u16 {
        if self.kind == Kind::Ghost {
            of_buffer
        } else {
            1
        }
    }
}

/// Returns the cells that inlays take together.
pub(super) fn width_of(inlays: &[Inlay<'_>]) -> u16 {
    inlays.iter().map(|inlay| inlay.width).sum()
}

/// Returns whether a position is in one of these sorted, disjoint spans.
pub(super) fn is_in_any(spans: &[Span], q: u64) -> bool {
    let next = spans.get(spans.partition_point(|at| at.q1 <= q));
    next.is_some_and(|at| at.q0 <= q)
}
