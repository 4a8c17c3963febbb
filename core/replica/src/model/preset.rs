//! The `preset` session setting, which chooses between two sets of defaults.

use crate::model::state::State;
use crate::sam::regexp::Dialect;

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

/// Returns the dialect of the user's patterns in `Edit` and in addresses.
#[must_use]
pub fn dialect(state: &State) -> Dialect {
    let syntax = state.meta().settings.get("regexp.syntax");
    if syntax.is_some_and(|value| value == "sam") {
        Dialect::Sam
    } else if is_acme(state) {
        Dialect::Extended
    } else {
        Dialect::Standard
    }
}
