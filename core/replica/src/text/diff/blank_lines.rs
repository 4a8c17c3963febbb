//! Keeps blank lines from pairing the wrong lines.
//!
//! When a formatter changes every line and also removes some blank ones, only blank lines are left
//! to match, and any one matches any other. A cursor would then follow them into another function.

use alloc::vec::Vec;

use super::matcher::{Matcher, Pair, Unit};

/// The most bytes that are joined, so that comparing their words stays quick.
const JOINED_LEN_MAX: usize = 256 << 10;

/// Aligns the lines of two texts. Changes are joined where only doubtful blank lines separate them.
pub(super) fn align(texts: Pair<'_>) -> Vec<Pair<'_>> {
    let parts = Matcher::new(Unit::Line).align(texts);
    let mut aligned = Vec::with_capacity(parts.len());
    let mut rest = texts;

    for run in parts.chunk_by(|part, next| !is_certain(part) && !is_certain(next)) {
        let (old, old_rest) = rest
            .old
            .split_at(run.iter().map(|part| part.old.len()).sum());
        let (new, new_rest) = rest
            .new
            .split_at(run.iter().map(|part| part.new.len()).sum());
        rest = Pair {
            old: old_rest,
            new: new_rest,
        };

        // If no blank line is left over, each has found its own counterpart.
        let is_doubtful = run.iter().any(has_unmatched_blank_line);
        if is_doubtful && old.len() + new.len() <= JOINED_LEN_MAX {
            aligned.push(Pair { old, new });
        } else {
            aligned.extend(run);
        }
    }
    aligned
}

/// Returns whether both texts have these lines, and they are not all blank.
fn is_certain(part: &Pair<'_>) -> bool {
    part.old == part.new && !part.old.trim_start().is_empty()
}

fn has_unmatched_blank_line(part: &Pair<'_>) -> bool {
    let mut lines = part.old.lines().chain(part.new.lines());
    part.old != part.new && lines.any(|line| line.trim_start().is_empty())
}
