//! Reads the user's configuration files, with errors that name the file, line and cause.

use std::fmt::Display;
use std::path::{self, PathBuf};
use std::{env, fs, io};

use apex_sys::xdg::Base;
use serde::de::DeserializeOwned;

/// Returns `$XDG_CONFIG_HOME/apex`.
pub(crate) fn directory() -> Option<PathBuf> {
    // Unlike the daemon, the UI accepts a path relative to its working directory.
    Base::Config.apex(|name| Some(path::absolute(env::var_os(name)?).ok()?.into()))
}

/// Reads a file in the configuration directory. A missing file gives the default.
pub(crate) fn load<T: Default>(
    name: &str,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, String> {
    let Some(path) = directory().map(|directory| directory.join(name)) else {
        return Ok(T::default());
    };
    let parsed = match fs::read_to_string(&path) {
        Ok(text) => parse(&text),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(error.to_string()),
    };
    // The path comes last because the status line may cut the message off.
    parsed.map_err(|error| format!("{name}: {error} (ignoring {})", path.display()))
}

/// Parses TOML. An error is one line long.
pub(crate) fn from_toml<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    toml::from_str(text).map_err(|error| toml_error(text, &error))
}

pub(crate) fn toml_error(text: &str, error: &toml::de::Error) -> String {
    let offset = error.span().map_or(0, |span| span.start);
    error_at(text, offset, &error.message().trim().replace('\n', "; "))
}

/// Prefixes an error with the line number of a byte offset.
pub(crate) fn error_at(text: &str, offset: usize, cause: &impl Display) -> String {
    let line = 1 + text
        .bytes()
        .take(offset)
        .filter(|byte| *byte == b'\n')
        .count();
    format!("line {line}: {cause}")
}

/// Returns the known name that is most similar to a misspelled one.
pub(crate) fn nearest<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> &'a str {
    let name = name.to_lowercase();
    let score =
        |other: &str| strsim::jaro_winkler(&name, other) + strsim::sorensen_dice(&name, other);
    known
        .max_by(|a, b| score(a).total_cmp(&score(b)))
        .unwrap_or_default()
}
