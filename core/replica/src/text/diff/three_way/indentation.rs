//! Finds the blocks that a version has indented. Their blank lines stay as they were, so a diff
//! shows one such block as several changes.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::ops::Range;

use super::variant::Variant;
use crate::sort::Gather;
use crate::text::diff::ChangedLines;

/// The most lines that are searched for the block of an added line, in each direction.
const SEARCH_COUNT_MAX: usize = 256;

/// Returns the ranges of the base that reach from lines which `adder` has added to a line of their
/// block which `other` has indented. A merge would leave the new lines in another block.
pub(super) fn shifted_blocks(adder: &Variant<'_>, other: &Variant<'_>) -> Vec<Range<usize>> {
    let changes = other.changes.iter();
    let indented = Vec::from_iter(changes.flat_map(|change| indented_lines(other, change)));

    let mut blocks = Vec::new();
    for change in &adder.changes {
        let old = Vec::from_iter(adder.removed(change).lines().filter_map(width));
        let new = Vec::from_iter(adder.added(change).lines().filter_map(width));
        if new.len() <= old.len() {
            continue;
        }
        for line in neighbours(adder.base, &change.old, new[0]) {
            if indented.binary_search(&line).is_ok() {
                blocks.push(line.min(change.old.start)..line.max(change.old.end));
            }
        }
    }
    blocks
}

/// Returns the offsets in the base of each two consecutive changes that indent one block, or open
/// or close it.
pub(crate) fn block_parts(variant: &Variant<'_>) -> Vec<[usize; 2]> {
    let indents = |change| !indented_lines(variant, change).is_empty();
    let mut parts = Vec::new();
    for pair in variant.changes.windows(2) {
        let between = &variant.base[pair[0].old.end..pair[1].old.start];
        if between.trim().is_empty() && pair.iter().any(indents) {
            parts.push([pair[0].old.start, pair[1].old.start]);
        }
    }
    parts
}

/// Returns the offsets in the base of the lines that a change keeps with another indentation.
fn indented_lines(variant: &Variant<'_>, change: &ChangedLines) -> Vec<usize> {
    let new = variant.added(change);
    let exact: BTreeSet<_> = new.lines().map(str::trim_end).gather();
    let trimmed: BTreeSet<_> = new.lines().map(str::trim).gather();

    let mut offsets = Vec::new();
    let mut offset = change.old.start;
    for line in variant.removed(change).split_inclusive('\n') {
        if trimmed.contains(line.trim()) && !exact.contains(line.trim_end()) {
            offsets.push(offset);
        }
        offset += line.len();
    }
    offsets
}

/// Returns the offsets of the lines that show the block of a line which is added at `at`.
fn neighbours(base: &str, at: &Range<usize>, added_width: usize) -> Vec<usize> {
    let is_level = |line: &str| width(line).is_some_and(|width| width <= added_width);
    let mut found = Vec::new();

    let mut offset = at.start;
    let above = base[..at.start].split_inclusive('\n').rev();
    for line in above.take(SEARCH_COUNT_MAX) {
        offset -= line.len();
        if width(line) == Some(added_width) {
            return [offset].into();
        }
        if is_level(line) {
            found.push(offset);
            break;
        }
    }

    // It is the first line of its block, so only a later one shows the block's indentation.
    let mut offset = at.end;
    for line in base[at.end..].split_inclusive('\n').take(SEARCH_COUNT_MAX) {
        if width(line) == Some(added_width) {
            found.push(offset);
        }
        if is_level(line) {
            break;
        }
        offset += line.len();
    }
    found
}

/// Returns the indentation of a line, unless it is blank.
fn width(line: &str) -> Option<usize> {
    line.find(|c: char| !c.is_whitespace())
}
