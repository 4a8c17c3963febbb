//! Finds the lines that a version has removed in one place and added in another.
//!
//! Lines such as `}` come and go everywhere. Two changes are therefore a move only if the lines
//! that they share are all that both do, or are distinctive and either unique or all that one does.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::variant::Variant;
use crate::text::diff::ChangedLines;

/// A line that more pairs of changes have in common says nothing about any of them.
const PAIR_COUNT_MAX: usize = 16;
/// The fewest letters and digits that make shared lines distinctive.
const LETTER_COUNT_MIN: usize = 6;

/// The offsets in the base of two changes.
pub(super) struct MovedLines {
    pub(super) from: usize,
    pub(super) to: usize,
}

/// The indexes of the changes that remove and add one line.
#[derive(Default)]
struct Traffic {
    sources: Vec<usize>,
    targets: Vec<usize>,
    count_in_base: usize,
}

/// How many different lines a change removes and adds.
#[derive(Default)]
struct Turnover {
    removed: usize,
    added: usize,
}

/// The lines that one change removes and another adds.
#[derive(Default)]
struct SharedLines {
    count: usize,
    letter_count: usize,
    /// Whether the base has one of them only once.
    has_unique: bool,
}

pub(super) fn find(variant: &Variant<'_>) -> Vec<MovedLines> {
    if variant.changes.len() < 2 {
        return Vec::new();
    }

    let mut lines: BTreeMap<&str, Traffic> = BTreeMap::new();
    let mut turnovers = Vec::new();
    for (index, change) in variant.changes.iter().enumerate() {
        let mut turnover = Turnover::default();
        for (line, gain) in gains(variant, change) {
            let traffic = lines.entry(line).or_default();
            if gain < 0 {
                traffic.sources.push(index);
                turnover.removed += 1;
            } else {
                traffic.targets.push(index);
                turnover.added += 1;
            }
        }
        turnovers.push(turnover);
    }

    let mut moves = Vec::new();
    for ([from, to], shared) in shared_lines(variant.base, lines) {
        let source = &turnovers[from];
        let target = &turnovers[to];
        let is_cut = source.added == 0 && source.removed == shared.count;
        let is_pasted = target.removed == 0 && target.added == shared.count;
        let is_move = if shared.letter_count >= LETTER_COUNT_MIN {
            shared.has_unique || is_cut || is_pasted
        } else {
            is_cut && is_pasted
        };
        if is_move {
            moves.push(MovedLines {
                from: variant.changes[from].old.start,
                to: variant.changes[to].old.start,
            });
        }
    }
    moves
}

/// Returns by how much a change alters the number of each line, whatever its indentation.
fn gains<'a>(variant: &Variant<'a>, change: &ChangedLines) -> BTreeMap<&'a str, isize> {
    let mut gains = BTreeMap::new();
    for (text, gain) in [(variant.removed(change), -1), (variant.added(change), 1)] {
        for line in text.lines() {
            *gains.entry(line.trim()).or_default() += gain;
        }
    }
    gains.retain(|line, gain| !line.is_empty() && *gain != 0);
    gains
}

/// Returns what each source has in common with each target.
fn shared_lines<'a>(
    base: &'a str,
    mut lines: BTreeMap<&'a str, Traffic>,
) -> BTreeMap<[usize; 2], SharedLines> {
    lines.retain(|_, traffic| {
        let pair_count = traffic.sources.len().saturating_mul(traffic.targets.len());
        (1..=PAIR_COUNT_MAX).contains(&pair_count)
    });
    for line in base.lines() {
        if let Some(traffic) = lines.get_mut(line.trim()) {
            traffic.count_in_base += 1;
        }
    }

    let mut pairs: BTreeMap<_, SharedLines> = BTreeMap::new();
    for (line, traffic) in &lines {
        for &from in &traffic.sources {
            for &to in &traffic.targets {
                let shared = pairs.entry([from, to]).or_default();
                shared.count += 1;
                shared.letter_count += line.matches(char::is_alphanumeric).count();
                shared.has_unique |= traffic.count_in_base == 1;
            }
        }
    }
    pairs
}
