//! Reads the user's theme files.

use std::{fs, io};

use apex_config::settings;
use apex_ui_model::theme;

use crate::config;

const FILE_LEN_MAX: u64 = 1 << 20;

/// Returns a warning if a setting names a theme that cannot be used on this machine.
pub(crate) fn warning(key: &str, value: &str) -> Option<String> {
    let loaded = (key == settings::THEME).then(|| theme::file::load(value, false, read))?;
    loaded.err().map(|error| error.to_string())
}

/// Returns the text of the user's theme file with a name, if there is one.
pub(crate) fn read(name: &str) -> io::Result<Option<String>> {
    let Some(directory) = config::directory() else {
        return Ok(None);
    };
    let path = directory.join(format!("themes/{name}.toml"));
    match fs::metadata(&path) {
        Ok(file) if file.is_file() && file.len() <= FILE_LEN_MAX => {
            fs::read_to_string(path).map(Some)
        }
        Ok(_) => Err(io::Error::other(
            "it must be a regular file of at most 1 MiB",
        )),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}
