//! Parses the user's configuration, with errors that name the line and cause.

use std::fmt::Display;

use serde::de::DeserializeOwned;

/// Parses TOML. An error is one line long.
///
/// # Errors
/// The line and cause of a mistake.
pub fn from_toml<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    toml::from_str(text).map_err(|error| toml_error(text, &error))
}

/// Describes a TOML error in one line.
#[must_use]
pub(crate) fn toml_error(text: &str, error: &toml::de::Error) -> String {
    let offset = error.span().map_or(0, |span| span.start);
    error_at(text, offset, &error.message().trim().replace('\n', "; "))
}

/// Prefixes an error with the line number of a byte offset.
pub(crate) fn error_at(text: &str, offset: usize, cause: &impl Display) -> String {
    let line = line_at(text, offset);
    format!("line {line}: {cause}")
}

/// Returns the number of the line that has a byte offset, from 1.
pub(crate) fn line_at(text: &str, offset: usize) -> usize {
    let before = text.bytes().take(offset);
    1 + before.filter(|byte| *byte == b'\n').count()
}
