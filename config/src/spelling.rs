//! Suggestions for misspelled names.

/// Returns the known name that is most similar to a misspelled one.
pub fn nearest<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> &'a str {
    let name = name.to_lowercase();
    let score =
        |other: &str| strsim::jaro_winkler(&name, other) + strsim::sorensen_dice(&name, other);
    known
        .max_by(|a, b| score(a).total_cmp(&score(b)))
        .unwrap_or_default()
}
