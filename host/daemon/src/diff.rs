//! Internal: differences between texts.

use std::time::Duration;

use apex_core::text::Span;
use apex_core::text::edit::{Joined, Splice};
use similar::{Algorithm, DiffOp, TextDiffConfig};

/// After this many milliseconds, the rest of a text counts as one difference.
pub const TIME_MS_MAX: u64 = 200;
/// The largest text that `Changes`, `Revert` and `Merge` compare, in bytes.
pub(crate) const TEXT_LEN_MAX: u64 = 16 << 20;

pub(crate) fn config() -> TextDiffConfig {
    let mut config = TextDiffConfig::default();
    config
        .algorithm(Algorithm::Myers)
        .timeout(Duration::from_millis(TIME_MS_MAX));
    config
}

/// Returns the splices that turn one text into another and leave what is equal alone: lines
/// first, then the characters of what replaces what. Two replacements never touch.
pub fn differences(old: &str, new: &str) -> Vec<Splice> {
    let config = config();
    let lines = config.diff_lines(old, new);
    let old_at = Offsets::new(lines.iter_old_slices());
    let new_at = Offsets::new(lines.iter_new_slices());
    let mut splices = Joined::default();
    for op in lines.ops() {
        if matches!(op, DiffOp::Equal { .. }) {
            continue;
        }
        let old_part = old_at.bytes(&op.old_range());
        let new_part = new_at.bytes(&op.new_range());
        let start = old_at.chars(op.old_range().start);
        refine(start, &old[old_part], &new[new_part], &config, &mut splices);
    }
    splices.into_splices()
}

/// Adds the differences of two short texts, character by character; of long ones, whole.
fn refine(start: u64, old: &str, new: &str, config: &TextDiffConfig, splices: &mut Joined) {
    /// Longer replacements are not worth the time, nor any clearer.
    const REFINED_LEN_MAX: usize = 16 << 10;
    if old.is_empty() || new.is_empty() || old.len() + new.len() > REFINED_LEN_MAX {
        let at = Span::new(start, start + old.chars().count() as u64);
        return splices.push(at, new);
    }
    let chars = config.diff_chars(old, new);
    let new_at = Offsets::new(chars.iter_new_slices());
    for op in chars.ops() {
        if !matches!(op, DiffOp::Equal { .. }) {
            let (from, to) = (op.old_range().start as u64, op.old_range().end as u64);
            let at = Span::new(start + from, start + to);
            splices.push(at, &new[new_at.bytes(&op.new_range())]);
        }
    }
}

/// Where each piece of a text begins, in bytes and in code points.
struct Offsets(Vec<(usize, u64)>);

impl Offsets {
    fn new<'a, I: Iterator<Item = &'a str>>(pieces: I) -> Self {
        let mut at = (0, 0);
        let mut offsets = vec![at];
        for piece in pieces {
            at = (at.0 + piece.len(), at.1 + piece.chars().count() as u64);
            offsets.push(at);
        }
        Self(offsets)
    }

    fn bytes(&self, pieces: &std::ops::Range<usize>) -> std::ops::Range<usize> {
        self.0[pieces.start].0..self.0[pieces.end].0
    }

    fn chars(&self, piece: usize) -> u64 {
        self.0[piece].1
    }
}
