//! Offers programs the static archive's description of the terminal, if the machine has none.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

/// The value of `TERM`.
pub(super) const NAME: &str = "xterm-256color";
const SYSTEM_DIRECTORIES: [&str; 4] = [
    "/etc/terminfo",
    "/lib/terminfo",
    "/usr/lib/terminfo",
    "/usr/share/terminfo",
];
/// Relative to the programs of an unpacked archive, and to those of an installation.
const BUNDLED_DIRECTORIES: [&str; 2] = ["terminfo", "../lib/apex/terminfo"];

/// Appends the bundled directory to `TERMINFO_DIRS`, so that the user's own entries come first.
pub(super) fn offer(variables: &mut BTreeMap<OsString, OsString>) {
    if !SYSTEM_DIRECTORIES.iter().any(has_entry)
        && let Ok(daemon) = apex_sys::program::path()
        && let bundled = BUNDLED_DIRECTORIES.map(|it| daemon.with_file_name(it))
        && let Some(directory) = bundled.iter().find(has_entry)
    {
        let list = variables.entry("TERMINFO_DIRS".into()).or_default();
        // To ncurses, an empty first item means its own directory.
        list.push(":");
        list.push(directory);
    }
}

fn has_entry(directory: &impl AsRef<Path>) -> bool {
    directory.as_ref().join(&NAME[..1]).join(NAME).is_file()
}
