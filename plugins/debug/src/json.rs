//! Lenient reading of an adapter's messages, in which most fields are optional.

use serde_json::Value;

apex_sdk::lenient_json!();

pub fn count(value: &Value) -> usize {
    let number = value.as_u64().unwrap_or_default();
    number.min(i32::MAX as u64) as usize
}

/// Converts a line that counts from 1. Everywhere else in this tool, lines count from 0.
pub fn line(value: &Value) -> Option<usize> {
    count(value).checked_sub(1)
}

/// Returns one line of at most `len_max` bytes and an ellipsis.
pub fn brief(text: &str, len_max: usize) -> String {
    let end = (0..=len_max.min(text.len())).rfind(|at| text.is_char_boundary(*at));
    let (start, rest) = text.split_at(end.unwrap_or_default());
    let lines = Vec::from_iter(start.lines().map(str::trim));
    lines.join(" ") + if rest.is_empty() { "" } else { "…" }
}
