//! Reads the user's configuration files, with errors that name the file, line and cause.

use std::path::{self, PathBuf};
use std::{env, fs, io};

use apex_sys::xdg::Base;
pub(crate) use apex_ui_model::config::{error_at, from_toml, nearest, toml_error};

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
