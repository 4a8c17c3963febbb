//! Paints the stretch of a file that edits have touched, at a cost that does not depend on the
//! length of the file.

use std::ops::Range;

use apex_sdk::positions::{self, LineColumn};
use apex_sdk::types::Edited;
use apex_sdk::{BufferInfo, Layer, Span};

use crate::blame::Annotations;
use crate::index::Baseline;
use crate::text::comparison::{Comparison, Texts};
use crate::text::hunks::Ranges;
use crate::text::lines::Lines;
use crate::text::stretches::{KnownHunks, Stretch};
use crate::{conflict, file, paint};

/// With more items than this, a layer could overflow, and a patch would displace all the others.
const ITEM_COUNT_MAX: usize = Layer::ITEM_COUNT_MAX / 2;

/// A buffer's text, which is read in parts.
pub trait Source {
    fn len(&self) -> usize;
    fn line_count(&self) -> usize;
    fn line_at(&self, position: usize) -> Option<usize>;
    /// Returns the span and the text of some lines.
    fn read_lines(&self, lines: &Range<usize>) -> Option<(Span, String)>;
}

/// What is known about a file from the last time that it was painted.
pub struct Painted {
    baseline: Baseline,
    /// The offset of each staged line, and of the end.
    staged_starts: Vec<usize>,
    hunks: KnownHunks,
    /// The differences from the text that was blamed.
    unblamed: Option<KnownHunks>,
    line_count: usize,
    edits: Edits,
}

/// The edits since then.
struct Edits {
    version: u64,
    len: usize,
    /// The code points at the start and at the end that none has touched.
    head: usize,
    tail: usize,
    has_added_line_feed: bool,
}

/// The new items of some layers, each for a span.
#[derive(Default)]
pub struct Patches {
    pub signs: Option<(Span, Layer)>,
    pub inline_diff: Option<(Span, Layer)>,
    pub blame: Option<(Span, Layer)>,
}

impl Painted {
    /// Returns `None` if a part of the file cannot be painted without the rest.
    pub fn new(
        baseline: &Baseline,
        text: &str,
        version: u64,
        hunks: Vec<Ranges>,
        unblamed: Option<Vec<Ranges>>,
    ) -> Option<Self> {
        let changed_count = hunks.iter().map(|hunk| hunk.old.len() + 1);
        let staged_count = baseline.staged_hunks.iter().map(|hunk| hunk.new.len() + 1);
        let is_crowded = changed_count.chain(staged_count).sum::<usize>() > ITEM_COUNT_MAX;
        if is_crowded || !is_plain(baseline, text) {
            return None;
        }

        let mut staged_starts = vec![0];
        for line in baseline.staged.blob.split_inclusive(|byte| *byte == b'\n') {
            staged_starts.push(staged_starts[staged_starts.len() - 1] + line.len());
        }

        let line_count = text.split_inclusive('\n').count();
        Some(Self {
            baseline: baseline.clone(),
            staged_starts,
            hunks: KnownHunks::new(hunks, line_count),
            unblamed: unblamed.map(|hunks| KnownHunks::new(hunks, line_count)),
            line_count,
            edits: Edits::none(version, text.chars().count()),
        })
    }

    /// Returns the hunks that have marks, if those are from this version and staged text.
    pub fn hunks(&self, version: u64, baseline: &Baseline) -> Option<&[Ranges]> {
        let is_current = self.edits.version == version
            && self.edits.is_empty()
            && self.baseline.staged.entry == baseline.staged.entry;
        is_current.then(|| self.hunks.all())
    }

    /// Notes an edit. Returns `None` if an earlier one was missed.
    pub fn edited(mut self, edit: &Edited) -> Option<Self> {
        if edit.after <= self.edits.version {
            return Some(self);
        }
        if edit.before != self.edits.version {
            return None;
        }

        self.edits.add(edit);
        Some(self)
    }

    /// Follows the edits up to `version`. After `None`, the whole file must be painted.
    pub fn repaint(
        &mut self,
        source: &impl Source,
        version: u64,
        has_inline_diff: bool,
        annotations: Option<&Annotations>,
    ) -> Option<Patches> {
        if version != self.edits.version || source.len() != self.edits.len {
            return None;
        }
        if self.edits.is_empty() {
            return Some(Patches::default());
        }

        let line_count = source.line_count();
        let edited = self.edits.lines(source)?;
        let is_within_line =
            edited.len() == 1 && line_count == self.line_count && !self.edits.has_added_line_feed;
        self.line_count = line_count;
        self.edits = Edits::none(version, source.len());

        let staged = |lines: &Range<usize>| {
            let bytes = self.staged_starts[lines.start]..self.staged_starts[lines.end];
            str::from_utf8(&self.baseline.staged.blob[bytes]).ok()
        };
        let stretch = self.hunks.update(&edited, line_count, |lines| {
            let (_, text) = source.read_lines(&lines.new)?;
            let old = staged(&lines.old)?;
            is_plain(&self.baseline, &text).then(|| Lines::new(old, &text).hunks)
        })?;

        let mut patches = Patches::default();
        // apex has moved the signs with the text, so typing within a line usually sends nothing.
        if stretch.has_changed || !is_within_line || has_inline_diff {
            let (span, text) = source.read_lines(&stretch.lines.new)?;
            let texts = Texts {
                start: span.range().start,
                ..Texts::plain(staged(&stretch.lines.old)?, &text)
            };
            let comparison = Comparison::with_hunks(&texts, stretch.hunks);
            let staged_hunks = marked_within(&self.baseline.staged_hunks, &stretch.lines.old);

            patches.signs = Some((span, paint::signs(&comparison, &staged_hunks)));
            patches.inline_diff = has_inline_diff.then(|| (span, paint::inline_diff(&comparison)));
        }
        if let Some(annotations) = annotations {
            patches.blame = Some(self.repaint_blame(source, &edited, annotations)?);
        }
        Some(patches)
    }

    fn repaint_blame(
        &mut self,
        source: &impl Source,
        edited: &Range<usize>,
        annotations: &Annotations,
    ) -> Option<(Span, Layer)> {
        let compare = |lines: &Ranges| {
            let (_, text) = source.read_lines(&lines.new)?;
            Some(annotations.hunks(lines.old.clone(), &text))
        };
        let unblamed = self.unblamed.as_mut()?;
        let Stretch { lines, hunks, .. } = unblamed.update(edited, self.line_count, compare)?;

        let (mut span, text) = source.read_lines(&lines.new)?;
        let labels = annotations.labels_after(lines.old, &hunks);
        let layer = paint::blame(&text, span.range().start, lines.new.start, &labels);

        // The first line keeps its label, which depends on the line above.
        if lines.new.start > 0 {
            span.q0 += 1;
        }
        Some((span, layer))
    }
}

impl Edits {
    const fn none(version: u64, len: usize) -> Self {
        Self {
            version,
            len,
            head: usize::MAX,
            tail: usize::MAX,
            has_added_line_feed: false,
        }
    }

    const fn is_empty(&self) -> bool {
        self.head == usize::MAX
    }

    fn add(&mut self, edit: &Edited) {
        for splice in edit.splices.iter().rev() {
            let at = splice.at.range();
            self.head = self.head.min(at.start);
            self.tail = self.tail.min(self.len.saturating_sub(at.end));
            self.len = self.len.saturating_sub(at.len()) + splice.text.chars().count();
            self.has_added_line_feed |= splice.text.contains('\n');
        }
        self.version = edit.after;
    }

    /// Returns the lines that they have touched.
    fn lines(&self, source: &impl Source) -> Option<Range<usize>> {
        let first = source.line_at(self.head)?;
        let last = source.line_at(self.len - self.tail)?;
        Some(first..source.line_count().min(last + 1))
    }
}

impl Source for BufferInfo {
    fn len(&self) -> usize {
        self.length as usize
    }

    fn line_count(&self) -> usize {
        self.lines as usize
    }

    fn line_at(&self, position: usize) -> Option<usize> {
        let place = positions::to_line_column(self.id, position as u64, 0).ok()?;
        Some(place.line as usize)
    }

    fn read_lines(&self, lines: &Range<usize>) -> Option<(Span, String)> {
        file::check_size(self).ok()?;
        let start_of = |line: u64| {
            if line == self.lines {
                return Some(self.length);
            }
            positions::from_line_column(self.id, LineColumn { line, column: 0 }, 0).ok()
        };

        let span = Span {
            q0: start_of(lines.start as u64)?,
            q1: start_of(lines.end as u64)?,
        };
        Some((span, self.read(span).ok()?))
    }
}

/// Returns whether the marks of a text follow from its own lines. Git's conversions depend on the
/// whole file, and so does the meaning of a conflict's markers.
fn is_plain(baseline: &Baseline, text: &str) -> bool {
    baseline.staged.entry.attributes.converts_nothing_in(text) && !conflict::may_be_in(text)
}

/// Returns the parts of the staged hunks that are marked on some staged lines, counted from those.
fn marked_within(staged_hunks: &[Ranges], lines: &Range<usize>) -> Vec<Ranges> {
    let is_marked_there = |hunk: &&Ranges| {
        // Deleted lines are marked on the line above them.
        let end = hunk.new.end.max(1);
        hunk.new.start.min(end - 1) < lines.end && lines.start < end
    };
    let counted = |line: usize| line.clamp(lines.start, lines.end) - lines.start;
    let part = |hunk: &Ranges| Ranges {
        old: hunk.old.clone(),
        new: counted(hunk.new.start)..counted(hunk.new.end),
    };
    staged_hunks
        .iter()
        .filter(is_marked_there)
        .map(part)
        .collect()
}

#[cfg(test)]
mod tests;
