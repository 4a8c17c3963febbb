//! Finds rows that the terminal can move by itself.
//!
//! The choice affects only the length of a frame: whatever is wrong afterwards is written again.

use std::collections::BTreeMap;
use std::ops::Range;

use apex_ui_model::view::grid::{Content, Grid};

/// Fewer changed rows are simply written.
const ROW_COUNT_MIN: usize = 4;
/// The cells that scrolling must save. Some terminals flicker, so it must be worth that.
const GAIN_MIN: i64 = 200;
/// The cells from a row's first difference on that may be a line number, which moves or not.
const MARGIN_COUNT: usize = 3;

#[derive(Debug)]
pub(super) struct Scroll {
    region: Range<u16>,
    /// How many rows its contents move up.
    distance: i16,
}

impl Scroll {
    /// Returns a scroll that saves writing, given the rows in which two grids differ.
    pub(super) fn find(old: &Grid, new: &Grid, changed: &[u16]) -> Option<Self> {
        if changed.len() < ROW_COUNT_MIN || old.size != new.size {
            return None;
        }
        let distance = likeliest_distance(old, new, changed)?;
        let cost = |y, source| differences(old, new, y, source).count() as u64;
        // The run of rows with the greatest total gain.
        let (mut best, mut run) = ((0, 0..0), (0, 0..0));
        for y in 0..new.size.height {
            let source = y.checked_add_signed(distance);
            let gain = (source.filter(|source| *source < new.size.height))
                .map(|source| cost(y, y).cast_signed() - cost(y, source).cast_signed());
            run = match gain {
                Some(gain) if run.0 + gain > 0 => (run.0 + gain, run.1.start..y + 1),
                _ => (0, y + 1..y + 1),
            };
            if run.0 > best.0 {
                best = run.clone();
            }
        }
        let (gain, moved, count) = (best.0, best.1, distance.unsigned_abs());
        let exposed = match distance {
            1.. => moved.end..moved.end + count,
            _ => moved.start.checked_sub(count)?..moved.start,
        };
        let region = moved.start.min(exposed.start)..moved.end.max(exposed.end);
        let loss: u64 = exposed
            .map(|y| u64::from(new.size.width) - cost(y, y))
            .sum();
        (gain - loss.cast_signed() >= GAIN_MIN).then_some(Self { region, distance })
    }

    /// Deletes or inserts lines in a scroll region, which even the Linux console can do.
    pub(super) fn sequence(&self) -> String {
        let (top, bottom) = (self.region.start + 1, self.region.end);
        let command = if self.distance > 0 { 'M' } else { 'L' };
        let count = self.distance.unsigned_abs();
        format!("\x1b[{top};{bottom}r\x1b[{top}H\x1b[{count}{command}\x1b[r")
    }

    /// Returns the old row that is in row `y` afterwards. Terminals fill new rows differently.
    pub(super) fn source(&self, y: u16) -> Option<u16> {
        if !self.region.contains(&y) {
            return Some(y);
        }
        let source = y.checked_add_signed(self.distance);
        source.filter(|source| self.region.contains(source))
    }
}

/// Returns the columns in which the new row `y` differs from the old row `source`.
fn differences(old: &Grid, new: &Grid, y: u16, source: u16) -> impl Iterator<Item = usize> {
    let cells = new.row(y).iter().zip(old.row(source)).enumerate();
    cells.filter_map(|(x, (cell, before))| (!new.looks_like(*cell, old, *before)).then_some(x))
}

/// Returns the distance by which most texts that occur only once have moved.
fn likeliest_distance(old: &Grid, new: &Grid, changed: &[u16]) -> Option<i16> {
    let first = |y: &u16| differences(old, new, *y, *y).next();
    let mut firsts = Vec::from_iter(changed.iter().filter_map(first));
    firsts.sort_unstable();
    // A sidebar to the left of that stays in place.
    let left = firsts.get(firsts.len() / 2)? + MARGIN_COUNT;
    let hash = |grid: &Grid, y| {
        let cells = grid.row(y).iter().skip(left);
        cells.fold(0_u64, |hash, cell| match grid.content(*cell) {
            Content::Char(c) => hash.wrapping_mul(31).wrapping_add(c.into()),
            Content::Cluster(_) | Content::Half => hash,
        })
    };
    let mut sources = BTreeMap::new();
    for y in changed {
        let source = sources.entry(hash(old, *y));
        source.and_modify(|it| *it = None).or_insert(Some(*y));
    }
    let mut votes = BTreeMap::new();
    for y in changed {
        let source = sources.get(&hash(new, *y)).copied().flatten();
        if let Some(distance) = source
            .filter(|it| it != y)
            .and_then(|it| it.checked_signed_diff(*y))
        {
            *votes.entry(distance).or_insert(0) += 1;
        }
    }
    Some(votes.into_iter().max_by_key(|(_, count)| *count)?.0)
}
