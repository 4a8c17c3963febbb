//! The `preset` session setting, which chooses between two sets of defaults.

use crate::model::state::State;

/// The setting's key.
pub const SETTING: &str = "preset";

/// Returns whether the session uses acme's keys and layout instead of the standard ones.
#[must_use]
pub fn is_acme(state: &State) -> bool {
    state
        .meta()
        .settings
        .get(SETTING)
        .is_some_and(|value| value == "acme")
}
