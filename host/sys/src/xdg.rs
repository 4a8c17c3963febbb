//! The user's directories, by the XDG Base Directory rules: a relative path counts as unset.

use std::ffi::OsString;
use std::path::PathBuf;

/// A base directory that defaults to one in the home directory.
#[derive(Clone, Copy, Debug)]
pub enum Base {
    /// Settings that the user edits.
    Config,
    /// Installed tools and their files.
    Data,
    /// Journals and recovery files.
    State,
    /// Files that can be rebuilt.
    Cache,
}

impl Base {
    /// Returns the directory that all programs share, or `None` if it needs a home and has none.
    pub fn root(self, environment: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
        let (variable, default) = match self {
            Self::Config => ("XDG_CONFIG_HOME", ".config"),
            Self::Data => ("XDG_DATA_HOME", ".local/share"),
            Self::State => ("XDG_STATE_HOME", ".local/state"),
            Self::Cache => ("XDG_CACHE_HOME", ".cache"),
        };
        absolute(environment(variable)).or_else(|| Some(home(environment)?.join(default)))
    }

    /// Returns apex's directory in [`Self::root`].
    pub fn apex(self, environment: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
        Some(self.root(environment)?.join("apex"))
    }
}

/// Looks a variable up in this process's environment.
#[must_use]
pub fn environment(name: &str) -> Option<OsString> {
    std::env::var_os(name)
}

/// Returns `$HOME`.
pub fn home(environment: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    absolute(environment("HOME"))
}

/// Returns the directory of the daemon's socket, given `$APEX_RUNTIME_DIR` and `$XDG_RUNTIME_DIR`.
#[must_use]
pub fn runtime_dir(apex: Option<OsString>, xdg: Option<OsString>, uid: u32) -> PathBuf {
    absolute(apex)
        .or_else(|| Some(absolute(xdg)?.join("apex")))
        .unwrap_or_else(|| format!("/tmp/apex-{uid}").into())
}

fn absolute(value: Option<OsString>) -> Option<PathBuf> {
    value.map(PathBuf::from).filter(|path| path.is_absolute())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relative_paths_are_ignored() {
        for (state, home, expected) in [
            (Some("/s"), Some("/h"), Some("/s/apex")),
            (Some("s"), Some("/h"), Some("/h/.local/state/apex")),
            (None, Some("/h"), Some("/h/.local/state/apex")),
            (None, Some("h"), None),
            (None, None, None),
        ] {
            let found = Base::State.apex(|name| match name {
                "HOME" => home.map(OsString::from),
                _ => state.map(OsString::from),
            });
            assert_eq!(found, expected.map(PathBuf::from));
        }
    }
}
