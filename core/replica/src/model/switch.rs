//! The words that turn a setting on or off.

/// Returns what a value means as a switch.
#[must_use]
pub fn truth(value: &str) -> Option<bool> {
    match value {
        "on" | "yes" | "true" => Some(true),
        "off" | "no" | "false" => Some(false),
        _ => None,
    }
}
