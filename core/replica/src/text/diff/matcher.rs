//! Finds the lines or words that two texts have in common, in time linear in their size.
//!
//! Myers' algorithm only ever sees a window of each text. A window cannot look across a long
//! insertion, so long texts are first cut at *anchors*: tokens that occur once in each.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter;

use similar::{Algorithm, DiffOp, capture_diff_slices};

/// The tokens of each text in a window.
const WINDOW: usize = 2048;
/// Roughly the most tokens that are considered as anchors.
const SAMPLE: usize = 1 << 16;
/// The steps of Myers' algorithm after which only anchors, and what follows them, are matched.
const WORK_MAX: usize = 1 << 26;
/// The most steps that its heuristics spend on a token that differs.
const STEPS_PER_TOKEN: usize = 256;

#[derive(Clone, Copy, Debug)]
pub(super) enum Unit {
    Line,
    /// A run of letters and digits, a run of blanks, or any other character.
    Word,
    Character,
}

/// Corresponding parts of two texts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair<'a> {
    pub(super) old: &'a str,
    pub(super) new: &'a str,
}

/// A byte offset in each text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Point {
    old: usize,
    new: usize,
}

pub(super) struct Matcher {
    unit: Unit,
    context: Option<String>,
    work: usize,
    /// The start and the end of each common run so far.
    runs: Vec<[Point; 2]>,
}

impl Matcher {
    pub(super) const fn new(unit: Unit) -> Self {
        Self {
            unit,
            context: None,
            work: 0,
            runs: Vec::new(),
        }
    }

    /// Returns a matcher of lines that cuts even short texts at anchors, as a patience diff does.
    /// The lines of `context`, which surrounds both texts, are not anchors.
    pub(super) fn patient(context: String) -> Self {
        Self {
            context: Some(context),
            ..Self::new(Unit::Line)
        }
    }

    /// Cuts the texts into parts that differ and parts that are equal, in turn.
    pub(super) fn align<'a>(&mut self, texts: Pair<'a>) -> Vec<Pair<'a>> {
        self.align_while(texts, &|_| true)
    }

    /// Like [`Self::align`], but acts as if its work were used up once `goes_on` returns false.
    pub(super) fn align_while<'a>(
        &mut self,
        texts: Pair<'a>,
        goes_on: &dyn Fn(usize) -> bool,
    ) -> Vec<Pair<'a>> {
        let end = Point {
            old: texts.old.len(),
            new: texts.new.len(),
        };
        let mut start = Point::default();
        let anchors = anchors(self.unit, texts, self.context.as_deref());
        for next in anchors.into_iter().chain([end]) {
            self.match_between(texts, [start, next], goes_on);
            start = next;
        }
        let cuts = iter::once(Point::default()).chain(self.runs.drain(..).flatten());
        let cuts: Vec<Point> = cuts.chain([end]).collect();
        cuts.windows(2).map(|it| texts.part(it[0], it[1])).collect()
    }

    fn match_between(
        &mut self,
        texts: Pair<'_>,
        [mut at, end]: [Point; 2],
        goes_on: &dyn Fn(usize) -> bool,
    ) {
        loop {
            let rest = texts.part(at, end);
            let tokens = self.unit.split(rest.old).zip(self.unit.split(rest.new));
            let common = tokens.take_while(|(old, new)| old == new);
            at = self.keep(at, common.map(|(old, _)| old.len()).sum());
            let rest = texts.part(at, end);
            if rest.is_one_sided() || self.work > WORK_MAX {
                return;
            }
            at = self.match_window(rest, at);
            if !goes_on(at.old) {
                self.work = WORK_MAX + 1;
            }
        }
    }

    /// Matches the first tokens of `rest`, which starts at `at`. Returns where to continue.
    fn match_window(&mut self, rest: Pair<'_>, mut at: Point) -> Point {
        let old: Vec<&str> = self.unit.split(rest.old).take(WINDOW).collect();
        let new: Vec<&str> = self.unit.split(rest.new).take(WINDOW).collect();
        let len = |tokens: &[&str]| tokens.iter().map(|token| token.len()).sum::<usize>();
        let mut differing = old.len() + new.len();
        let mut resume_at = None;
        for op in capture_diff_slices(Algorithm::Myers, &old, &new) {
            if let DiffOp::Equal { len: count, .. } = op {
                at = self.keep(at, len(&old[op.old_range()]));
                differing -= 2 * count;
                // The tokens after the last run may match beyond the window.
                if op.old_range().end.max(op.new_range().end) >= WINDOW / 2 {
                    resume_at = Some(at);
                }
            } else {
                at.old += len(&old[op.old_range()]);
                at.new += len(&new[op.new_range()]);
            }
        }
        self.work += differing * differing.min(STEPS_PER_TOKEN);
        resume_at.unwrap_or(at)
    }

    /// Records a common run of `len` bytes, and returns its end.
    fn keep(&mut self, start: Point, len: usize) -> Point {
        let end = Point {
            old: start.old + len,
            new: start.new + len,
        };
        match self.runs.last_mut() {
            Some([_, last_end]) if *last_end == start => *last_end = end,
            _ if len > 0 => self.runs.push([start, end]),
            _ => {}
        }
        end
    }
}

impl Unit {
    fn split(self, mut text: &str) -> impl Iterator<Item = &str> {
        iter::from_fn(move || {
            let end = match (self, text.chars().next()?) {
                (Self::Line, _) => memchr::memchr(b'\n', text.as_bytes()).map(|at| at + 1),
                (Self::Word, ' ' | '\t') => text.find(|c| c != ' ' && c != '\t'),
                (Self::Word, c) if is_in_word(c) => text.find(|c| !is_in_word(c)),
                (Self::Word | Self::Character, c) => Some(c.len_utf8()),
            };
            let (token, rest) = text.split_at(end.unwrap_or(text.len()));
            text = rest;
            Some(token)
        })
    }
}

impl Pair<'_> {
    pub(super) const fn is_one_sided(self) -> bool {
        self.old.is_empty() || self.new.is_empty()
    }

    fn part(self, start: Point, end: Point) -> Self {
        Self {
            old: &self.old[start.old..end.old],
            new: &self.new[start.new..end.new],
        }
    }
}

/// Returns whether a character is a word together with its neighbours. East Asian scripts may have
/// no spaces, so each of their characters is a word of its own.
pub(super) fn is_in_word(c: char) -> bool {
    c < '\u{2E80}' && c.is_alphanumeric()
}

/// Returns the starts of anchors that are in the same order in both texts.
fn anchors(unit: Unit, texts: Pair<'_>, context: Option<&str>) -> Vec<Point> {
    let count = unit
        .split(texts.old)
        .count()
        .max(unit.split(texts.new).count());
    if count <= WINDOW && context.is_none() {
        return Vec::new();
    }
    let mut old = unique_tokens(unit, texts.old, count.div_ceil(SAMPLE));
    let new = unique_tokens(unit, texts.new, count.div_ceil(SAMPLE));
    for token in unit.split(context.unwrap_or_default()) {
        old.remove(&hashed(token));
    }
    let in_both = old.into_iter().filter_map(|(token, offset)| {
        Some(Point {
            old: offset,
            new: *new.get(&token)?,
        })
    });
    let mut points: Vec<Point> = in_both.collect();
    points.sort_unstable();
    longest_ascending(&points)
}

/// Maps one in `stride` tokens to its offset, unless it is repeated. A token's content decides
/// whether it is taken, so both texts take the same ones.
fn unique_tokens(unit: Unit, text: &str, stride: usize) -> BTreeMap<(u32, &str), usize> {
    let mut tokens = Vec::new();
    let mut offset = 0;
    for (hash, token) in unit.split(text).map(hashed) {
        if (hash as usize).is_multiple_of(stride) {
            tokens.push(((hash, token), offset));
        }
        offset += token.len();
    }
    tokens.sort_unstable_by_key(|(token, _)| *token);
    let runs = tokens.chunk_by(|a, b| a.0 == b.0);
    runs.filter(|run| run.len() == 1)
        .map(|run| run[0])
        .collect()
}

/// Puts a token's hash before it, so that ordering tokens seldom reads their text.
fn hashed(token: &str) -> (u32, &str) {
    (crc32fast::hash(token.as_bytes()), token)
}

/// Returns a longest subsequence in which the offsets in the new text ascend.
fn longest_ascending(points: &[Point]) -> Vec<Point> {
    // For each length, the lowest point that ends a subsequence of that length.
    let mut ends: Vec<usize> = Vec::new();
    let mut predecessors = Vec::with_capacity(points.len());
    for (index, point) in points.iter().enumerate() {
        let len = ends.partition_point(|end| points[*end].new < point.new);
        predecessors.push(ends[..len].last().copied());
        match ends.get_mut(len) {
            Some(end) => *end = index,
            None => ends.push(index),
        }
    }
    let chain = iter::successors(ends.last().copied(), |index| predecessors[*index]);
    let mut longest: Vec<Point> = chain.map(|index| points[index]).collect();
    longest.reverse();
    longest
}
