//! Shortens the strings in an agent's messages for display.

pub use apex_sdk::ask::clip;

/// Keeps a name from the agent or the disk from posing as several lines.
pub fn one_line(text: &str) -> String {
    clip(&text.replace('\n', "␊"), 400)
}
