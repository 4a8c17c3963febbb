//! Combines the edits of several regions into one plan.

use alloc::vec::Vec;
use core::ops::Deref;

use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::sort::Sort;
use apex_replica::text::Span;
use apex_replica::text::edit::{Bias, Mapping, Splice};
use ecow::EcoString;

use crate::context::Context;
use crate::vi::lines;
use crate::vi::region::Region;

/// The regions of all cursors, in order and without overlap.
#[derive(Clone, Debug)]
pub struct Regions {
    list: Vec<Region>,
    primary: usize,
}

impl Regions {
    /// Sorts and merges regions. `primary` is an index into `list`.
    #[must_use]
    pub fn new(mut list: Vec<Region>, primary: usize) -> Self {
        let start = list.get(primary).map_or(0, Region::start);
        list.order_by_key(Region::start);
        list.dedup_by(|next, last| last.merge(*next).map(|union| *last = union).is_some());
        let primary = list.partition_point(|it| it.start() <= start);
        Self {
            list,
            primary: primary.saturating_sub(1),
        }
    }

    /// Returns a cursor at the start of each region.
    #[must_use]
    pub fn starts(&self, cx: &Context<'_>) -> Selections {
        let start = |it: &Region| Selection::cursor(lines::on_character(cx, it.start()));
        let cursors = Selections::new(self.iter().map(start), self.primary);
        cursors.unwrap_or_else(|| cx.selections.clone())
    }

    /// Returns selections that cover the regions.
    #[must_use]
    pub fn selections(&self, cx: &Context<'_>) -> Selections {
        let spans = self.iter().flat_map(|region| region.spans(cx));
        let selections = Selections::new(spans.map(Selection::from), self.primary);
        selections.unwrap_or_else(|| cx.selections.clone())
    }

    /// Edits each region in order. `edit` returns the place of its cursor.
    pub(super) fn plan(
        &self,
        cx: &Context<'_>,
        mut edit: impl FnMut(&mut Edits, &Region) -> Place,
    ) -> Plan {
        let mut edits = Edits::default();
        let places: Vec<_> = self.iter().map(|region| edit(&mut edits, region)).collect();
        edits.finish(cx, &places, self.primary)
    }
}

impl Deref for Regions {
    type Target = [Region];

    fn deref(&self) -> &[Region] {
        &self.list
    }
}

/// The place of a cursor after an edit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place {
    /// A position in the old text, which stays before any text that is inserted at it.
    base: u64,
    /// The number of characters of the new text to go on from there.
    offset: u64,
    rule: Rule,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Rule {
    OnCharacter,
    /// On the character before, within the line.
    Before,
    LineStart,
    FirstNonBlank,
    /// Anywhere, for typing.
    Exact,
}

impl Place {
    pub(super) const fn at(base: u64) -> Self {
        Self::new(base, 0, Rule::OnCharacter)
    }

    pub(super) const fn new(base: u64, offset: u64, rule: Rule) -> Self {
        Self { base, offset, rule }
    }
}

#[derive(Debug, Default)]
pub(super) struct Edits(Vec<Splice>);

impl Edits {
    /// Replaces a span, apart from any text that an earlier replacement has passed.
    pub(super) fn replace(&mut self, at: Span, text: impl Into<EcoString>) {
        let end = self.0.last().map_or(0, |last| last.at.q1);
        let splice = Splice::new(Span::new(at.q0.max(end), at.q1.max(end)), text);
        if !splice.at.is_empty() || !splice.text.is_empty() {
            self.0.push(splice);
        }
    }

    pub(super) fn finish(self, cx: &Context<'_>, places: &[Place], primary: usize) -> Plan {
        let (after, mapping) = (cx.after(&self.0), Mapping::new(&self.0));
        let cursors = places.iter().map(|place| {
            let q = (mapping.map(place.base, Bias::Left) + place.offset).min(after.text.len());
            Selection::cursor(match place.rule {
                Rule::OnCharacter => lines::on_character(&after, q),
                Rule::Before => lines::before(&after, q).max(lines::around(&after.text, q).q0),
                Rule::FirstNonBlank => {
                    lines::first_non_blank(&after, lines::number(&after.text, q))
                }
                Rule::LineStart => lines::around(&after.text, q).q0,
                Rule::Exact => q,
            })
        });
        let selections = Selections::new(cursors, primary).unwrap_or_else(|| cx.selections.clone());
        Plan::new(self.0, selections)
    }
}

pub(super) fn spaces(count: u64) -> EcoString {
    (0..count).map(|_| ' ').collect()
}

pub(super) fn count_of(text: &str) -> u64 {
    text.chars().count() as u64
}
