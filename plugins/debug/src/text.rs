//! Shortens an adapter's text for a row.

/// Returns one line of at most `len_max` bytes and an ellipsis.
pub fn brief(text: &str, len_max: usize) -> String {
    let end = (0..=len_max.min(text.len())).rfind(|at| text.is_char_boundary(*at));
    let (start, rest) = text.split_at(end.unwrap_or_default());
    let lines = Vec::from_iter(start.lines().map(str::trim));
    lines.join(" ") + if rest.is_empty() { "" } else { "…" }
}
