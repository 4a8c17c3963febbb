//! The limits of the line diffs that are shown to the user.

use std::time::Duration;

use similar::{Algorithm, TextDiffConfig};

/// After this many milliseconds, the rest of a text counts as one difference.
pub(crate) const TIME_MS_MAX: u64 = 200;
/// The largest text that `Changes`, `Revert` and `Merge` compare, in bytes.
pub(crate) const TEXT_LEN_MAX: u64 = 16 << 20;

pub(crate) fn config() -> TextDiffConfig {
    let mut config = TextDiffConfig::default();
    config
        .algorithm(Algorithm::Myers)
        .timeout(Duration::from_millis(TIME_MS_MAX));
    config
}
