//! Merges a patch into a text that has changed since its base, hunk by hunk.
//!
//! "Ours" are the hunks of the patch and "theirs" are the changes. Both are splices of the base.

mod endings;
mod late;
mod ruling;
mod side;
mod words;

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

use self::late::Edited;
use self::ruling::{Ruling, Verdict};
use super::patch::Patch;
use super::stroke::{self, Stroke};
use crate::canary::{self, Canary};
use crate::model::entry::BufferKind;
use crate::sort::Sort;
use crate::text::conflict::Conflict;
use crate::text::diff::{self, cautious};
use crate::text::edit::{self, Bias, Mapping, Splice};
use crate::text::{Span, Text};

/// The most lines that are added above a conflict to make its place recognizable.
const CONTEXT_LINES_MAX: u64 = 3;

/// The result of a merge.
pub(in crate::replica) struct Merged {
    /// The strokes without the hunks that were left out, placed in the new text.
    pub(in crate::replica) strokes: Vec<Stroke>,
    /// The hunks that were left out, as an edit that leads to the text of the whole patch.
    pub(in crate::replica) withdrawn: Vec<Splice>,
    /// Leads from the patch's text without those hunks to the merged text.
    pub(in crate::replica) incoming: Vec<Splice>,
    pub(in crate::replica) conflicts: Vec<Conflict>,
}

/// When the two sides could see each other's changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::replica) enum Timing {
    /// At once. Only overlaps conflict, because people who type together see the result.
    Live,
    /// Only now. Edits that are merely [close to each other](late) conflict too.
    Late,
}

struct Sides<'a> {
    base: &'a Text,
    ours: Vec<Splice>,
    theirs: Vec<Splice>,
}

/// Whole lines of the base, and the splices of each side in them.
struct Region {
    at: Span,
    ours: Range<usize>,
    theirs: Range<usize>,
}

/// Merges a patch into `now`, the text of the buffer `name`. `known` leads there from the base.
/// Without it, the texts are compared.
pub(in crate::replica) fn merge(
    patch: &Patch,
    now: &Text,
    known: Option<Vec<Splice>>,
    name: &str,
    kind: BufferKind,
    timing: Timing,
) -> Merged {
    merge_converted(patch, now, name, kind, timing)
        .unwrap_or_else(|| merge_hunks(patch, now, known, name, kind, timing))
}

/// If one side has converted the line endings, merges as if the text had always had the new ones.
fn merge_converted(
    patch: &Patch,
    now: &Text,
    name: &str,
    kind: BufferKind,
    timing: Timing,
) -> Option<Merged> {
    let mut shown = patch.edited();
    let ending = endings::adopted(&patch.base, [now, &shown])?;
    if *now == patch.base {
        return None;
    }

    let mut theirs = now.clone();
    let conversion = endings::convert(&mut theirs, ending);
    let ours = endings::convert_patch(patch, ending)?;
    let merged = merge_hunks(&ours, &theirs, None, name, kind, timing);

    let mut result = Patch {
        base: now.clone(),
        strokes: vec![Stroke::new(conversion, patch.strokes.first()?.joining)],
    };
    result.strokes.extend(merged.strokes);
    result.repack();

    let shown_conversion = endings::convert(&mut shown, ending);
    Some(Merged {
        withdrawn: Vec::new(),
        incoming: edit::compose(&shown_conversion, &diff::splices(&shown, &result.edited())),
        strokes: result.strokes,
        conflicts: merged.conflicts,
    })
}

fn merge_hunks(
    patch: &Patch,
    now: &Text,
    known: Option<Vec<Splice>>,
    name: &str,
    kind: BufferKind,
    timing: Timing,
) -> Merged {
    let base = &patch.base;
    let edited = patch.edited();
    let ours = stroke::hunks(&patch.strokes).splices(&edited);
    let theirs = match (known, timing) {
        (Some(changes), _) => changes
            .into_iter()
            .flat_map(|change| narrow(base, change))
            .collect(),
        (None, Timing::Late) => cautious::splices(base, now),
        (None, Timing::Live) => cautious::splices(base, now)
            .into_iter()
            .flat_map(|change| split_growth(base, change, &ours))
            .collect(),
    };
    let sides = Sides { base, ours, theirs };

    let is_late = timing == Timing::Late && kind == BufferKind::File;
    let mut ruling = if is_late && !sides.ours.is_empty() && !sides.theirs.is_empty() {
        sides.rule_late(&edited, now)
    } else {
        Ruling::by_hunk(&sides.ours, sides.verdicts())
    };
    if canary::is_on(Canary::AllOrNothing) && !ruling.disputed.is_empty() {
        ruling = Ruling::by_hunk(&sides.ours, vec![Verdict::Conflict; sides.ours.len()]);
    }

    let verdicts = &ruling.verdicts;
    let is_kept: Vec<bool> = verdicts.iter().map(|it| *it == Verdict::Keep).collect();
    let mut strokes = patch.with_hunks(&is_kept).strokes;
    strokes.retain(|it| !it.splices.is_empty());

    let mut hunks = stroke::hunks(&strokes);
    let left_out = sides.left_out(&is_kept);
    let withdrawn = hunks.clone().carry(&left_out).expect("hunks are disjoint");
    let kept = stroke::composed(&strokes);
    hunks.stick(|at| {
        let order = ruling.comes_first(at);
        order.or_else(|| sides.ends_line_before_new_ones(at).then_some(true))
    });
    let incoming = hunks.carry(&sides.theirs).expect("no kept hunk overlaps");
    stroke::place(&mut strokes, &hunks);

    let placed = stroke::composed(&strokes);
    let mut merged = now.clone();
    edit::apply(&mut merged, &placed);
    let mappings = [Mapping::new(&kept), Mapping::new(&incoming)];
    let map = |q, bias| mappings.iter().fold(q, |q, mapping| mapping.map(q, bias));
    let regions = sides.disputed_regions(&ruling.disputed);
    let conflicts = regions.iter().map(|region| {
        let at = Span::new(
            map(region.at.q0, Bias::Left),
            map(region.at.q1, Bias::Right),
        );
        let preferred = &ruling.preferred[touching(&ruling.preferred, region.at)];
        let mut conflict = describe(name, &merged, at, &excerpt(base, region.at, preferred));
        if kind == BufferKind::Tag {
            // The rest of its one line is still there.
            let refused = region
                .ours
                .clone()
                .filter(|it| verdicts[*it] == Verdict::Conflict);
            conflict.yours =
                Vec::from_iter(refused.map(|it| sides.ours[it].text.as_str())).join(" ");
        }
        conflict
    });
    Merged {
        conflicts: conflicts.filter(|it| it.current != it.yours).collect(),
        strokes,
        withdrawn,
        incoming,
    }
}

/// Describes every hunk of a patch that cannot be applied at all.
pub(in crate::replica) fn reject(patch: &Patch, name: &str) -> Vec<Conflict> {
    let sides = Sides {
        base: &patch.base,
        ours: stroke::composed(&patch.strokes),
        theirs: Vec::new(),
    };
    let conflict = |it: Region| describe(name, &patch.base, it.at, &sides.our_text(&it));
    let conflicts = sides.regions(&[]).into_iter().map(conflict);
    conflicts.filter(|it| it.current != it.yours).collect()
}

impl Sides<'_> {
    /// Judges each of our hunks by what it overlaps.
    fn verdicts(&self) -> Vec<Verdict> {
        let mut regions = self.regions(&[]);
        regions.retain(|region| !region.ours.is_empty());
        regions
            .iter()
            .flat_map(|region| self.judge(region))
            .collect()
    }

    /// Returns our hunks that are not kept, except those that cancel out, as when two equal lines
    /// are swapped. Taking those back would change no text, and only move the cursor.
    fn left_out(&self, is_kept: &[bool]) -> Vec<Splice> {
        let mut hunks = Vec::new();
        for region in self.regions(&[]) {
            let dropped = region.ours.clone().filter(|index| !is_kept[*index]);
            let is_whole = dropped.clone().count() == region.ours.len();
            let cancels_out = is_whole && self.our_text(&region) == self.base.slice(region.at);
            if !cancels_out {
                hunks.extend(dropped.map(|index| self.ours[index].clone()));
            }
        }
        hunks
    }

    fn rule_late(&self, edited: &Text, now: &Text) -> Ruling {
        let ours = Edited {
            splices: &self.ours,
            text: edited,
        };
        let theirs = Edited {
            splices: &self.theirs,
            text: now,
        };
        late::rule(self.base, ours, theirs, self.verdicts())
    }

    fn disputed_regions(&self, disputed: &[Span]) -> Vec<Region> {
        let mut starts = Vec::from_iter(disputed.iter().map(|at| at.q0));
        starts.order();

        let mut regions = self.regions(disputed);
        regions.retain(|region| {
            let next = starts.partition_point(|q| *q < region.at.q0);
            starts.get(next).is_some_and(|q| *q <= region.at.q1)
        });
        regions
    }

    /// Returns the regions that have a splice. No two share a line or one of `units`.
    fn regions(&self, units: &[Span]) -> Vec<Region> {
        let splices = self.ours.iter().chain(&self.theirs);
        let spans = splices.map(|it| it.at).chain(units.iter().copied());
        let mut spans: Vec<Span> = spans.map(|at| lines_of(self.base, at)).collect();
        spans.order_by_key(|it| it.q0);
        spans.dedup_by(|next, last| {
            let is_shared = next.q0 <= last.q1;
            if is_shared {
                last.q1 = last.q1.max(next.q1);
            }
            is_shared
        });
        let regions = spans.into_iter().map(|at| Region {
            at,
            ours: touching(&self.ours, at),
            theirs: touching(&self.theirs, at),
        });
        regions.collect()
    }

    fn our_text(&self, region: &Region) -> String {
        excerpt(self.base, region.at, &self.ours[region.ours.clone()])
    }

    fn judge(&self, region: &Region) -> Vec<Verdict> {
        let ours = &self.ours[region.ours.clone()];
        let theirs = &self.theirs[region.theirs.clone()];
        if self.our_text(region) == excerpt(self.base, region.at, theirs) {
            return vec![Verdict::Needless; ours.len()];
        }
        ours.iter().map(|it| self.judge_hunk(it)).collect()
    }

    fn judge_hunk(&self, hunk: &Splice) -> Verdict {
        let is_forgotten = hunk.text.is_empty() && canary::is_on(Canary::DeletionsLost);
        if is_forgotten || hunk.text == self.base.piece(hunk.at) {
            return Verdict::Needless;
        }
        // The same line can be inserted or deleted on either side of a line ending.
        let around = Span::new(hunk.at.q0.saturating_sub(2), hunk.at.q1 + 2);
        let near = &self.theirs[touching(&self.theirs, around)];
        let collides = |it: &Splice| {
            edit::overlaps(it.at, hunk.at) || self.removes_line(it, hunk) || strands_cr(it, hunk)
        };
        if near.iter().any(|it| self.fulfils(it, hunk)) {
            Verdict::Needless
        } else if near.iter().any(|it| covers(it, hunk)) {
            Verdict::Covered
        } else if near.iter().any(collides) {
            Verdict::Conflict
        } else {
            Verdict::Keep
        }
    }

    /// Returns whether a change has the effect of a hunk.
    fn fulfils(&self, change: &Splice, hunk: &Splice) -> bool {
        let both = Span::new(change.at.q0.min(hunk.at.q0), change.at.q1.max(hunk.at.q1));
        let after = |splice| excerpt(self.base, both, core::slice::from_ref(splice));
        let grows_alike = change.count() + hunk.at.len() == hunk.count() + change.at.len();
        grows_alike && after(change) == after(hunk)
    }

    /// Returns whether a change removes the line to whose start or end a hunk adds. The addition
    /// would otherwise join the neighbouring line.
    fn removes_line(&self, change: &Splice, hunk: &Splice) -> bool {
        let mut line = lines_of(self.base, hunk.at);
        if self.base.chars_before(line.q1).next() == Some('\r') {
            line.q1 -= 1;
        }
        let is_own_line = hunk.at.q0 == line.q0 && hunk.text.ends_with('\n')
            || hunk.at.q0 == line.q1 && starts_line(&hunk.text);
        let is_covered = change.at.q0 <= line.q0 && line.q1 <= change.at.q1;
        is_covered && change.at != line && !line.is_empty() && !is_own_line
    }

    /// Returns whether they have inserted lines below the one that ends at `at`.
    fn ends_line_before_new_ones(&self, at: Span) -> bool {
        let mut there = self.theirs[touching(&self.theirs, at)].iter();
        matches!(self.base.char_at(at.q0), None | Some('\r' | '\n'))
            && there.any(|it| it.at == at && starts_line(&it.text))
    }
}

/// Reduces a change that replaces several lines, or puts the same text back, to what differs.
fn narrow(base: &Text, change: Splice) -> Vec<Splice> {
    let old = base.piece(change.at);
    if old != change.text && !(old.contains('\n') && change.text.contains('\n')) {
        return vec![change];
    }
    let mut parts = cautious::splices(&old.as_str().into(), &change.text.as_str().into());
    for Splice { at, .. } in &mut parts {
        *at = Span::new(at.q0 + change.at.q0, at.q1 + change.at.q0);
    }
    parts
}

/// Reduces a change to insertions, if it is no more than that and we only add at its end. A diff
/// takes a short word that has grown at both ends for a replaced one, which would part our typing
/// from the text that it continues.
fn split_growth(base: &Text, change: Splice, ours: &[Splice]) -> Vec<Splice> {
    if !matches!(&ours[touching(ours, change.at)], [hunk] if hunk.at == Span::at(change.at.q1)) {
        return vec![change];
    }
    let new = Text::from(change.text.as_str());
    let parts = cautious::finest(&base.piece(change.at).as_str().into(), &new);
    if parts.iter().any(|part| !part.old.is_empty()) {
        return vec![change];
    }
    let insertions = parts
        .into_iter()
        .map(|part| Splice::new(Span::at(change.at.q0 + part.old.q0), new.slice(part.new)));
    insertions.collect()
}

/// Describes lines of a text that the user had as `yours`.
fn describe(name: &str, text: &Text, at: Span, yours: &str) -> Conflict {
    let mut line = text.line_of(at.q0);
    let highest = line.saturating_sub(CONTEXT_LINES_MAX);
    let from = |line, end| text.slice(Span::new(text.line_start(line), end));
    while line > highest && !from(line, at.q1).contains(char::is_alphanumeric) {
        line -= 1;
    }
    Conflict {
        name: name.into(),
        line: line + 1,
        current: from(line, at.q1),
        yours: from(line, at.q0) + yours,
    }
}

/// Returns the text of a span after some splices inside it.
fn excerpt(base: &Text, at: Span, splices: &[Splice]) -> String {
    let mut text = String::new();
    let mut start = at.q0;
    for splice in splices {
        text.extend(base.chunks_of(Span::new(start, splice.at.q0)));
        text += &splice.text;
        start = splice.at.q1;
    }
    text.extend(base.chunks_of(Span::new(start, at.q1)));
    text
}

/// Returns the indexes of the splices that are in or next to a span.
fn touching(splices: &[Splice], at: Span) -> Range<usize> {
    splices.partition_point(|it| it.at.q1 < at.q0)..splices.partition_point(|it| it.at.q0 <= at.q1)
}

/// Returns the lines of a span, without the last newline.
fn lines_of(text: &Text, at: Span) -> Span {
    Span::new(text.line_start(text.line_of(at.q0)), text.line_end(at.q1))
}

/// Returns whether both only delete, and a change deletes all that a hunk does.
fn covers(change: &Splice, hunk: &Splice) -> bool {
    let is_within = change.at.q0 <= hunk.at.q0 && hunk.at.q1 <= change.at.q1;
    is_within && change.text.is_empty() && hunk.text.is_empty()
}

/// Returns whether a hunk removes the LF before which a change has put a CR.
fn strands_cr(change: &Splice, hunk: &Splice) -> bool {
    change.text.ends_with('\r') && change.at.q1 == hunk.at.q0 && !hunk.at.is_empty()
}

fn starts_line(text: &str) -> bool {
    text.starts_with('\n') || text.starts_with("\r\n")
}
