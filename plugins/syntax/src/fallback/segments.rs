//! Divides a text into segments that each remember the lexer's state at their start.
//!
//! 1. A segment can be coloured by itself, so the work for an edit or a scroll is small.
//! 2. Text far from any known state starts from a guess, so a jump has colours at once. The text
//!    before it is parsed afterwards, and the colours are corrected if the guess was wrong.
//! 3. A segment is *linked* if its state results from the previous segment. A state is exact if
//!    every segment up to it is linked. An edit unlinks only the next one, so the work for it ends
//!    as soon as a state turns out to be unchanged.

use std::ops::Range;
use std::time::{Duration, Instant};

use syntax_engine::highlight::Run;

use super::lexer::{LINE_COUNT_MAX, Lexer};

// All of these count code points.
/// The length of a segment that is shown, and of one that is only passed through.
const SHOWN_COUNT: usize = 1024;
const PASSED_COUNT: usize = 8192;
/// Text that is farther from the start of its segment gets a guess.
const REACH_COUNT: usize = PASSED_COUNT + LINE_COUNT_MAX;
/// A guess that is farther from an exact state stays, as it would take minutes to check.
const CORRECTION_COUNT_MAX: usize = 8_000_000;
/// The text on each side of a viewport that is coloured before it scrolls into view.
const MARGIN_COUNT: usize = 4000;
/// The longest that [`Segments::runs`] works on the range itself.
const RUNS_TIME_MAX: Duration = Duration::from_secs(2);

/// A text that is read in parts. Positions count code points.
pub trait Text {
    fn count(&self) -> usize;
    fn part(&self, at: Range<usize>) -> String;
}

/// The result of a little work.
pub enum Step {
    /// These colours replace those of the range.
    Show(Range<usize>, Vec<Run>),
    Parsed,
    Done,
}

/// The first segment starts at 0, and the last ends with the text.
pub struct Segments(Vec<Segment>);

struct Segment {
    start: usize,
    lexer: Lexer,
    is_linked: bool,
    paint: Paint,
}

/// The colours that apex has for a segment.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Paint {
    None,
    Outdated,
    Current,
}

impl Segments {
    pub fn new(lexer: Lexer) -> Self {
        Self(vec![Segment {
            start: 0,
            lexer,
            is_linked: true,
            paint: Paint::None,
        }])
    }

    /// Returns whether the text starts in this state, and so has the same language.
    pub fn starts_with(&self, lexer: &Lexer) -> bool {
        self.0[0].lexer == *lexer
    }

    /// Notes that a range was replaced by `count` code points.
    pub fn edit(&mut self, at: Range<usize>, count: usize) {
        let (first, last) = (self.index_at(at.start), self.index_at(at.end));
        // The line may no longer be too long.
        let later = self.0[last + 1..].iter();
        let in_line = later.take_while(|it| it.lexer.is_in_long_line).count();
        self.0.drain(first + 1..last + 1 + in_line);
        self.0[first].paint = Paint::Outdated;
        self.unlink(first + 1);
        for segment in &mut self.0[first + 1..] {
            segment.start = segment.start - at.len() + count;
        }
    }

    /// Works on the viewports first, then on their margins, and last on the text before them.
    /// A step ends with the first line that finishes after the deadline.
    pub fn step(&mut self, text: &impl Text, views: &[Range<usize>], deadline: Instant) -> Step {
        let count = text.count();
        let around = |margin: usize| {
            let widen = move |view: &Range<usize>| {
                view.start.saturating_sub(margin).min(count)..count.min(view.end + margin)
            };
            views.iter().map(widen)
        };
        for wanted in around(0).chain(around(MARGIN_COUNT)) {
            let mut indices = self.index_at(wanted.start)..=self.index_at(wanted.end);
            let is_due = |&index: &usize| {
                self.0[index].paint != Paint::Current && overlap(&self.range(index, count), &wanted)
            };
            if let Some(index) = indices.find(is_due) {
                return self.paint(text, index, wanted.start, deadline);
            }
        }
        // A layer has a limited size.
        let is_far = |&index: &usize| {
            self.0[index].paint != Paint::None
                && !around(2 * MARGIN_COUNT).any(|it| overlap(&self.range(index, count), &it))
        };
        if let Some(index) = (0..self.0.len()).find(is_far) {
            self.0[index].paint = Paint::None;
            return Step::Show(self.range(index, count), Vec::new());
        }
        let end = around(MARGIN_COUNT).map(|it| it.end).max();
        match self.correct(text, end.unwrap_or(0), deadline) {
            true => Step::Parsed,
            false => Step::Done,
        }
    }

    /// Returns the styles in a range. They rest on a guess if the text before it needs longer than
    /// `wait` to parse.
    pub fn runs(&mut self, text: &impl Text, range: &Range<usize>, wait: Duration) -> Vec<Run> {
        let range = range.start..range.end.min(text.count());
        let deadline = Instant::now() + wait;
        self.guess(text, range.start.min(range.end));
        while Instant::now() < deadline && self.correct(text, range.start, deadline) {}
        let deadline = Instant::now() + RUNS_TIME_MAX;
        let (mut at, mut runs) = (range.start.min(range.end), Vec::new());
        while at < range.end && Instant::now() < deadline {
            let index = self.index_at(at);
            let count = (range.end - self.0[index].start).min(SHOWN_COUNT);
            let (parsed, more) = self.parse(text, index, count, deadline);
            runs.extend(more.into_iter().filter(|run| overlap(&run.at, &range)));
            at = at.max(parsed.end);
        }
        for run in &mut runs {
            run.at = run.at.start.max(range.start)..run.at.end.min(range.end);
        }
        runs
    }

    /// Colours a segment, or approaches the position from which colours are wanted.
    fn paint(&mut self, text: &impl Text, index: usize, from: usize, deadline: Instant) -> Step {
        if self.guess(text, from) {
            return Step::Parsed;
        }
        let (at, runs) = self.parse(text, index, SHOWN_COUNT, deadline);
        if at.end <= from {
            return Step::Parsed;
        }
        self.0[index].paint = Paint::Current;
        Step::Show(at, runs)
    }

    /// Parses towards the first segment that is not linked. Returns false if none starts by `end`.
    fn correct(&mut self, text: &impl Text, end: usize, deadline: Instant) -> bool {
        let index = self.0.windows(2).position(|pair| !pair[1].is_linked);
        let index = index.filter(|&index| {
            let range = self.range(index, text.count());
            range.end <= end && range.len() <= CORRECTION_COUNT_MAX
        });
        index.is_some_and(|index| {
            self.parse(text, index, PASSED_COUNT, deadline);
            true
        })
    }

    /// Parses at least a line of a segment, and about `count` code points. The segment then ends
    /// there. Returns its range and styles.
    fn parse(
        &mut self,
        text: &impl Text,
        index: usize,
        count: usize,
        deadline: Instant,
    ) -> (Range<usize>, Vec<Run>) {
        let Range { start, end } = self.range(index, text.count());
        let part = text.part(start..end.min(start + count + LINE_COUNT_MAX));
        let (mut rest, mut lexer, mut runs) = (part.as_str(), self.0[index].lexer.clone(), vec![]);
        let mut at = if part.is_empty() { end } else { start };
        while !rest.is_empty() && (at == start || at < start + count && Instant::now() < deadline) {
            at = lexer.advance(&mut rest, at, &mut runs);
        }
        if at < end {
            self.split(index, at, lexer, true);
        } else if let Some(next) = self.0.get_mut(index + 1) {
            next.is_linked = true;
            if next.lexer != lexer {
                next.lexer = lexer;
                if next.paint == Paint::Current {
                    next.paint = Paint::Outdated;
                }
                self.unlink(index + 2);
            }
        }
        (start..at, runs)
    }

    /// Starts a segment shortly before a position, unless one is near. Returns whether it did.
    fn guess(&mut self, text: &impl Text, position: usize) -> bool {
        let index = self.index_at(position);
        if position - self.0[index].start <= REACH_COUNT {
            return false;
        }
        let from = position - LINE_COUNT_MAX;
        let start = likely_start(&text.part(from..position));
        let mut lexer = self.outermost_state(text);
        lexer.is_in_long_line = start.is_none();
        self.split(index, start.map_or(position, |it| from + it), lexer, false);
        self.unlink(index + 2);
        true
    }

    /// Returns the least nested state after one of the first lines. That differs from the initial
    /// state in a language such as PHP, whose code starts with a mark.
    fn outermost_state(&self, text: &impl Text) -> Lexer {
        let head = text.part(0..SHOWN_COUNT.min(text.count()));
        let mut rest = &head[..head.rfind('\n').map_or(0, |at| at + 1)];
        let mut lexer = self.0[0].lexer.clone();
        let mut best = (usize::MAX, lexer.clone());
        while !rest.is_empty() {
            lexer.advance(&mut rest, 0, &mut Vec::new());
            if let Some(depth) = lexer.depth().filter(|depth| *depth <= best.0) {
                best = (depth, lexer.clone());
            }
        }
        best.1
    }

    fn split(&mut self, index: usize, start: usize, lexer: Lexer, is_linked: bool) {
        let paint = self.0[index].paint;
        let segment = Segment {
            start,
            lexer,
            is_linked,
            paint,
        };
        self.0.insert(index + 1, segment);
    }

    fn unlink(&mut self, index: usize) {
        if let Some(segment) = self.0.get_mut(index) {
            segment.is_linked = false;
        }
    }

    fn index_at(&self, position: usize) -> usize {
        self.0.partition_point(|it| it.start <= position) - 1
    }

    fn range(&self, index: usize, count: usize) -> Range<usize> {
        self.0[index].start..self.0.get(index + 1).map_or(count, |next| next.start)
    }
}

fn overlap(one: &Range<usize>, other: &Range<usize>) -> bool {
    one.start < other.end && other.start < one.end
}

/// Returns the start of the last unindented line after a blank one, or else of the second line.
fn likely_start(text: &str) -> Option<usize> {
    let mut lines = text.split_inclusive('\n');
    let mut at = lines
        .next()
        .filter(|it| it.ends_with('\n'))?
        .chars()
        .count();
    let (mut best, mut follows_blank) = (at, false);
    for line in lines {
        if follows_blank && !line.starts_with(char::is_whitespace) {
            best = at;
        }
        (at, follows_blank) = (at + line.chars().count(), line.trim().is_empty());
    }
    Some(best)
}
