//! Recovers the changes since an earlier text from a buffer's undo history.
//!
//! The history outlives restarts and snapshots. Unlike a diff, it can tell a line from an identical
//! one that was typed later.

use alloc::vec::Vec;

use crate::ids::{AttachmentId, SERVER};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Group;
use crate::text::edit::{self, Composition, Splice};
use crate::text::{Span, Text};

/// The code points that are compared in all.
const WORK_MAX: u64 = 1 << 28;
const STEP_COUNT_MAX: usize = 1 << 16;

/// Returns the edit that has turned `base` into the text of a buffer, if its history has `base`.
pub(in crate::replica) fn changes_since(base: &Text, buffer: &Buffer) -> Option<Vec<Splice>> {
    find(buffer, base.len(), |text| text == base).map(|(_, changes)| changes)
}

/// Returns a buffer's latest text of `len` code points that is wanted, and the edit since then.
pub(super) fn find(
    buffer: &Buffer,
    len: u64,
    is_wanted: impl Fn(&Text) -> bool,
) -> Option<(Text, Vec<Splice>)> {
    let mut text = buffer.text().clone();
    if text.len() == len && is_wanted(&text) {
        return Some((text, Vec::new()));
    }
    // The steps of a reload come from a diff, which includes chance matches.
    let is_exact = |it: &&Group| AttachmentId::issuer_of(it.id().raw()) != SERVER;
    let groups = buffer.undo_groups().take_while(is_exact);
    let steps = groups.flat_map(|it| it.iter_steps().rev());
    let mut allowance = 1 + WORK_MAX / (len + 1);
    let mut newest_first = Vec::new();
    for step in steps.take(STEP_COUNT_MAX) {
        edit::check_spans(step.splices(), text.len()).ok()?;
        if let Some(part) = part_leaving(step.splices(), text.len(), len) {
            allowance = allowance.checked_sub(1)?;
            let mut earlier = text.clone();
            let first = edit::apply(&mut earlier, &part);
            if is_wanted(&earlier) {
                let mut whole = Composition::default();
                whole.push(first);
                newest_first.into_iter().rev().for_each(|it| whole.push(it));
                return Some((earlier, whole.finish()));
            }
        }
        newest_first.push(edit::apply(&mut text, step.splices()));
    }
    None
}

/// Returns as much of an undo step as takes a text from `len` to `wanted` code points.
fn part_leaving(step: &[Splice], len: u64, wanted: u64) -> Option<Vec<Splice>> {
    match step {
        // One step removes a whole run of typing.
        [Splice { at, text }] if text.is_empty() => {
            let count = len.checked_sub(wanted).filter(|it| *it <= at.len())?;
            Some([Splice::new(Span::new(at.q1 - count, at.q1), "")].into())
        }
        _ if edit::len_after(len, step) == wanted => Some(step.to_vec()),
        _ => None,
    }
}
