//! Shortens an adapter's text for a row.

/// Returns one line of at most `len_max` bytes and an ellipsis.
pub fn brief(text: &str, len_max: usize) -> String {
    let end = (0..=len_max.min(text.len())).rfind(|at| text.is_char_boundary(*at));
    let (start, rest) = text.split_at(end.unwrap_or_default());
    let lines = Vec::from_iter(start.lines().map(str::trim));
    lines.join(" ") + if rest.is_empty() { "" } else { "…" }
}

/// Returns a slice of Go without the type, length and capacity that Delve puts first, which would
/// fill the row. Any other value stays as it is.
pub fn contents(value: &str) -> &str {
    let elements = || {
        let (_, rest) = value.strip_prefix("[]")?.split_once(" len: ")?;
        let (_, rest) = rest.split_once(", cap: ")?;
        Some(rest.split_once(", ")?.1)
    };
    elements().unwrap_or(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_slice_loses_its_start() {
        assert_eq!(contents("[]int len: 2, cap: 4, [1,2]"), "[1,2]");
        assert_eq!(contents("[]int len: 0, cap: 0, nil"), "nil");
        for other in ["[]", "T {a: []int len: 0, cap: 0, nil}"] {
            assert_eq!(contents(other), other);
        }
    }
}
