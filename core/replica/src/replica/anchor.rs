//! Anchors: positions that stay with their text.
//!
//! An anchor is a plain value. Nothing registers it, and an edit costs nothing for it until it is
//! read. It then follows every change since its revision, by any author, including Undo and
//! reloads. Following one change of M splices takes O(N + M) for N positions in ascending order.
//!
//! Positions are those of the text that the user sees, which includes a draft of edits that are not
//! in the log yet. [`Revision::logged`] leads to the logged text instead.
//!
//! A snapshot can lack edits that this replica had applied. A position in their text is hidden: it
//! waits where the edit will be applied again, and then returns to its place in that text.
//!
//! # When history has run out
//!
//! A position whose moves are unknown is lost: it keeps its offset, limited to the text.
//! [`Anchor::get`] returns it anyway, which suits a place to look at. [`Anchor::exact`] does not,
//! and must be used for a place to change. All positions are lost if the buffer is closed, or if
//! the anchor is older than the buffer's recent changes or than the snapshot before the last. If a
//! snapshot has changes that this replica never saw, only the positions in the text that differs
//! are lost.

use alloc::boxed::Box;
use alloc::vec::Vec;

use ecow::EcoString;

use super::node::Node;
use super::node::bridge::Move;
pub use super::node::moves::Revision;
use crate::canary::{self, Canary};
use crate::model::decoration::Viewport;
use crate::selection::Selections;
use crate::text::edit::{Bias, Mapping, Splice};
use crate::text::{Span, Text};

/// Positions in one buffer.
pub trait Place: Clone {
    /// Returns the positions as spans, preferably in ascending order.
    fn spans(&self) -> impl Iterator<Item = Span>;

    /// Returns the same place with each of its spans replaced.
    #[must_use]
    fn with_spans(&self, spans: impl Iterator<Item = Span>) -> Self;
}

/// Decides where the ends of a span go when text is inserted exactly there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gravity {
    /// Both stay before the new text, like a view's logged dot.
    Left,
    /// Both move after the new text.
    Right,
    /// The span grows to include the new text.
    Outward,
    /// The span does not grow. An empty one moves only after this attachment's own text, or after
    /// any in a window of `apex win`.
    Inward,
    /// Both go where a leader would carry a proposed insertion.
    Carried,
}

/// A place that follows the changes of its buffer.
#[derive(Clone, Debug)]
pub struct Anchor<T> {
    revision: Revision,
    gravity: Gravity,
    /// The place as it was anchored. Unlike `place`, it has one span for each item of `ends`.
    original: T,
    place: T,
    /// Empty until the first move.
    ends: Vec<[Point; 2]>,
}

#[derive(Clone, Debug)]
struct Point {
    q: u64,
    is_lost: bool,
    hidden: Option<Box<Hidden>>,
}

/// A position in the text of a splice that is not in the buffer.
#[derive(Clone, Debug)]
struct Hidden {
    /// The splice's index in its edit.
    index: usize,
    text: EcoString,
    offset: u64,
    is_own: bool,
    /// How much has been inserted at its place since. The edit may return before that text.
    passed: u64,
}

impl<T: Place> Anchor<T> {
    /// Anchors a place in the text of a revision.
    #[must_use]
    pub fn new(revision: Revision, place: T, gravity: Gravity) -> Self {
        Self {
            revision,
            gravity,
            original: place.clone(),
            place,
            ends: Vec::new(),
        }
    }

    /// Returns the revision that the anchor has followed its buffer to.
    #[must_use]
    pub const fn revision(&self) -> Revision {
        self.revision
    }

    /// Returns the place at [`Self::revision`]. If it is lost, it may be past the end of the text.
    #[must_use]
    pub const fn last_known(&self) -> &T {
        &self.place
    }

    /// Follows the changes so far. Do this regularly to a long-lived anchor, so that its history
    /// does not run out and is read only once.
    pub fn update(&mut self, node: &Node) {
        let (now, buffer) = node.latest(self.revision);
        if now == self.revision && buffer.is_some() {
            return;
        }
        let moves = node.moves_since(self.revision);
        let follows_output = self.gravity == Gravity::Inward
            && node.state().is_transcript(now.buffer())
            && self.place.spans().all(Span::is_empty);
        let gravity = if follows_output {
            Gravity::Right
        } else {
            self.gravity
        };
        self.change(|ends| match moves {
            Some(moves) => moves.iter().for_each(|step| follow(ends, step, gravity)),
            None => points(ends).for_each(|point| point.is_lost = true),
        });
        self.revision = now;
    }

    /// Returns the place in the current text, even if it is lost.
    #[must_use]
    pub fn get(&self, node: &Node) -> T {
        let place = if node.latest(self.revision).0 == self.revision {
            self.place.clone()
        } else {
            self.updated(node).place
        };
        match self.text(node).map(Text::len) {
            Some(len) if place.spans().any(|span| span.q1 > len) => {
                place.with_spans(place.spans().map(|span| span.clamped(len)))
            }
            _ => place,
        }
    }

    /// Returns the place in the current text, unless some of it is lost.
    #[must_use]
    pub fn exact(&self, node: &Node) -> Option<T> {
        let anchor = self.updated(node);
        let is_lost = anchor.ends.as_flattened().iter().any(|point| point.is_lost);
        (!is_lost).then(|| anchor.get(node))
    }

    /// Stops waiting for retracted edits. An edit that came back unseen, within a snapshot, is
    /// recognized by its text. A position in own text that has not come back is lost.
    pub(super) fn stop_waiting(&mut self, node: &Node) {
        self.update(node);
        let is_hidden = |point: &Point| point.hidden.is_some();
        if let Some(text) = self.text(node)
            && self.ends.as_flattened().iter().any(is_hidden)
        {
            self.change(|ends| points(ends).for_each(|point| point.stop_waiting(text)));
        }
    }

    /// Returns whether the anchor only holds positions in the text, none lost or hidden.
    pub(super) fn is_plain(&self) -> bool {
        let is_plain = |point: &Point| !point.is_lost && point.hidden.is_none();
        self.ends.as_flattened().iter().all(is_plain)
    }

    fn updated(&self, node: &Node) -> Self {
        let mut anchor = self.clone();
        anchor.update(node);
        anchor
    }

    fn text<'a>(&self, node: &'a Node) -> Option<&'a Text> {
        Some(node.latest(self.revision).1?.text())
    }

    fn change(&mut self, change: impl FnOnce(&mut [[Point; 2]])) {
        if self.ends.is_empty() {
            let spans = self.original.spans();
            self.ends = spans.map(|at| [at.q0, at.q1].map(Point::at)).collect();
        }
        change(&mut self.ends);
        let span = |[start, end]: &[Point; 2]| Span::new(start.q, end.q.max(start.q));
        self.place = self.original.with_spans(self.ends.iter().map(span));
    }
}

fn points(ends: &mut [[Point; 2]]) -> impl Iterator<Item = &mut Point> {
    ends.as_flattened_mut().iter_mut()
}

fn follow(ends: &mut [[Point; 2]], step: &Move, gravity: Gravity) {
    match step {
        Move::Apply { splices, is_own } => apply(ends, splices, *is_own, gravity),
        Move::Retract { splices, is_own } => retract(ends, splices, *is_own),
        Move::Gap { at, count } => points(ends).for_each(|point| point.cross(*at, *count)),
    }
}

fn apply(ends: &mut [[Point; 2]], splices: &[Splice], is_own: bool, gravity: Gravity) {
    let mapping = Mapping::new(splices);
    let first = splices.first().map_or(0, |splice| splice.at.q0);
    let is_before = |point: &Point| point.q < first && point.hidden.is_none();
    for [start, end] in ends {
        if is_before(start) && is_before(end) && start.q <= end.q {
            continue;
        }
        let biases = match gravity {
            Gravity::Left => [Some(Bias::Left); 2],
            Gravity::Right => [Some(Bias::Right); 2],
            Gravity::Outward => [Some(Bias::Left), Some(Bias::Right)],
            Gravity::Inward if start.q < end.q => [Some(Bias::Right), Some(Bias::Left)],
            Gravity::Inward => [Some(if is_own { Bias::Right } else { Bias::Left }); 2],
            Gravity::Carried => [None; 2],
        };
        for (point, bias) in [&mut *start, &mut *end].into_iter().zip(biases) {
            if let Some(hidden) = point.take_if_restored(splices, is_own) {
                *point = Point::at(mapping.inserted(hidden.index).q0 + hidden.offset);
            } else if let Some(bias) = bias.filter(|_| point.hidden.is_none()) {
                point.q = mapping.map(point.q, bias);
            } else {
                point.carry(&mapping);
            }
        }
        end.q = end.q.max(start.q);
    }
}

fn retract(ends: &mut [[Point; 2]], splices: &[Splice], is_own: bool) {
    let mapping = Mapping::new(splices);
    for point in points(ends) {
        match mapping.source(point.q) {
            Err(q) => point.q = q,
            Ok((index, offset)) => {
                point.q = splices[index].at.q0;
                if point.hidden.is_none() && !canary::is_on(Canary::NeverHidden) {
                    let text = splices[index].text.clone();
                    point.hidden = Some(Box::new(Hidden {
                        index,
                        text,
                        offset,
                        is_own,
                        passed: 0,
                    }));
                }
            }
        }
    }
}

impl Hidden {
    fn is_at(&self, text: &Text, start: u64) -> bool {
        let mut found = text.chars_from(start.min(text.len()));
        self.text.chars().all(|c| found.next() == Some(c))
    }
}

impl Point {
    const fn at(q: u64) -> Self {
        Self {
            q,
            is_lost: false,
            hidden: None,
        }
    }

    fn carry(&mut self, mapping: &Mapping<'_>) {
        let q = mapping.carry(self.q);
        if let Some(hidden) = &mut self.hidden {
            let first = mapping.map(self.q.saturating_sub(hidden.passed), Bias::Left);
            hidden.passed = q.saturating_sub(first);
        }
        self.q = q;
    }

    /// Recognizes the edit by its text and place, because it may be proposed under a new id.
    fn take_if_restored(&mut self, splices: &[Splice], is_own: bool) -> Option<Box<Hidden>> {
        let hidden = self.hidden.as_mut().filter(|it| it.is_own == is_own)?;
        let places = self.q.saturating_sub(hidden.passed)..=self.q;
        let is_it = |index: &usize| {
            let is_anywhere = self.is_lost && *index == hidden.index;
            splices.get(*index).is_some_and(|splice| {
                splice.text == hidden.text && (is_anywhere || places.contains(&splice.at.q0))
            })
        };
        // The splice has another index if only a part of its edit is back.
        let nearest = splices.partition_point(|it| it.at.q0 < *places.start());
        hidden.index = [hidden.index, nearest].into_iter().find(is_it)?;
        self.hidden.take()
    }

    fn cross(&mut self, gap: Span, count: u64) {
        // A hidden position at the edge of the gap could belong on either side of it.
        let is_inside = match self.hidden {
            Some(_) => gap.q0 <= self.q && self.q <= gap.q1,
            None => gap.q0 < self.q && self.q < gap.q1,
        };
        if is_inside {
            self.is_lost = true;
            self.q = self.q.min(gap.q0 + count);
        } else if self.q > gap.q0 {
            self.q = self.q - gap.len() + count;
        }
    }

    fn stop_waiting(&mut self, text: &Text) {
        let Some(hidden) = self.hidden.take() else {
            return;
        };
        if hidden.is_at(text, self.q) && !(hidden.text.is_empty() && self.is_lost) {
            *self = Self::at(self.q + hidden.offset);
        } else {
            self.is_lost |= hidden.is_own;
        }
    }
}

impl Place for u64 {
    fn spans(&self) -> impl Iterator<Item = Span> {
        [Span::at(*self)].into_iter()
    }

    fn with_spans(&self, mut spans: impl Iterator<Item = Span>) -> Self {
        spans.next().map_or(*self, |span| span.q0)
    }
}

impl Place for Span {
    fn spans(&self) -> impl Iterator<Item = Self> {
        [*self].into_iter()
    }

    fn with_spans(&self, mut spans: impl Iterator<Item = Self>) -> Self {
        spans.next().unwrap_or(*self)
    }
}

impl Place for Vec<Span> {
    fn spans(&self) -> impl Iterator<Item = Span> {
        self.iter().copied()
    }

    fn with_spans(&self, spans: impl Iterator<Item = Span>) -> Self {
        spans.collect()
    }
}

impl Place for Selections {
    fn spans(&self) -> impl Iterator<Item = Span> {
        self.iter().map(|selection| selection.span())
    }

    fn with_spans(&self, mut spans: impl Iterator<Item = Span>) -> Self {
        self.transform(|old| old.with_span(spans.next().unwrap_or(old.span())))
    }
}

impl Viewport {
    /// Moves it to the logged version of the buffer, if the changes in between are known.
    pub fn advance(&mut self, node: &Node) {
        let revision = node
            .revision(self.buffer)
            .with_version(self.version)
            .logged();
        if let Some(at) = Anchor::new(revision, self.at, Gravity::Outward).exact(node)
            && let Some(buffer) = node.state().buffer(self.buffer)
        {
            (self.at, self.version) = (at, buffer.version());
        }
    }
}
