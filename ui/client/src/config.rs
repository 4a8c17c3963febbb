//! Reads the user's configuration files, with errors that name the file, line and cause.

use std::path::{self, PathBuf};
use std::{env, fs, io};

use apex_config::statements::with_line_feeds;
use apex_sys::xdg::Base;
pub use apex_ui_model::config::from_toml;

/// Returns `$XDG_CONFIG_HOME/apex`.
pub(crate) fn directory() -> Option<PathBuf> {
    // Unlike the daemon, the UI accepts a path relative to its working directory.
    Base::Config.apex(|name| Some(path::absolute(env::var_os(name)?).ok()?.into()))
}

/// Decodes a file as the daemon does: as UTF-8, unless a byte order mark says otherwise. A comment
/// in another encoding does no harm. Every line ends with LF afterwards.
pub fn decode(bytes: &[u8]) -> String {
    with_line_feeds(&encoding_rs::UTF_8.decode(bytes).0)
}

/// Reads a file in the configuration directory. A missing file gives the default.
pub fn load<T: Default>(
    name: &str,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, String> {
    let Some(path) = directory().map(|directory| directory.join(name)) else {
        return Ok(T::default());
    };
    let parsed = match fs::read(&path) {
        Ok(bytes) => parse(&decode(&bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(error.to_string()),
    };
    // The path comes last because the status line may cut the message off.
    parsed.map_err(|error| format!("{name}: {error} (ignoring {})", path.display()))
}

/// Returns the text of a file whose mistakes are found line by line. A missing file is empty, and
/// so is one that adds to `errors`.
pub fn read(name: &str, errors: &mut Vec<String>) -> String {
    match directory().map(|directory| fs::read(directory.join(name))) {
        Some(Ok(bytes)) => return decode(&bytes),
        Some(Err(error)) if error.kind() != io::ErrorKind::NotFound => {
            errors.push(format!("{name}: {error}"));
        }
        _ => {}
    }
    String::new()
}

/// Returns the names and contents of the user's snippet files, in the order of their names.
pub fn snippet_files(errors: &mut Vec<String>) -> Vec<(String, String)> {
    let listing = directory().and_then(|directory| fs::read_dir(directory.join("snippets")).ok());
    let entries = listing.into_iter().flatten().flatten();
    let mut names: Vec<_> = entries
        .filter_map(|entry| entry.file_name().into_string().ok())
        .collect();
    names.retain(|name| matches!(name.rsplit_once('.'), Some((_, "json" | "code-snippets"))));
    names.sort();
    let file = |name: String| {
        let text = read(&format!("snippets/{name}"), errors);
        (name, text)
    };
    names.into_iter().map(file).collect()
}
