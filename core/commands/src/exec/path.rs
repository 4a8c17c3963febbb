//! Textual operations on paths.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::records::HOME_DIRECTORY;
use apex_replica::model::state::State;

/// Returns the directory part of a name, ending in a slash.
#[must_use]
pub fn directory_of(name: &str) -> &str {
    name.rfind('/').map_or("/", |slash| &name[..=slash])
}

/// Returns the absolute path of a name in a directory. `..` is left for the kernel to resolve,
/// because its meaning depends on symbolic links.
#[must_use]
pub fn join(directory: &str, name: &str) -> String {
    let whole = if name.starts_with('/') {
        name.to_owned()
    } else {
        format!("{directory}/{name}")
    };
    let is_name = |part: &&str| !matches!(*part, "" | ".");
    let parts: Vec<&str> = whole.split('/').filter(is_name).collect();
    let slash = if whole.ends_with('/') && !parts.is_empty() {
        "/"
    } else {
        ""
    };
    format!("/{}{slash}", parts.join("/"))
}

/// Like [`join`], for a name that the user has typed in a session.
#[must_use]
pub fn resolve(state: &State, directory: &str, name: &str) -> String {
    join(directory, &expand_home(name, home(state)))
}

/// Returns the user's home directory on the daemon's machine.
#[must_use]
pub fn home(state: &State) -> Option<&str> {
    HOME_DIRECTORY.get(state.meta())
}

/// Replaces the first component of a name by the home directory, if it is `~`.
#[must_use]
pub fn expand_home(name: &str, home: Option<&str>) -> String {
    match (name.split_once('/').unwrap_or((name, "")), home) {
        (("~", rest), Some(home)) => format!("{}/{rest}", home.trim_end_matches('/')),
        _ => name.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_first_component_is_the_home_directory() {
        assert_eq!(expand_home("~", Some("/h")), "/h/");
        assert_eq!(expand_home("~/é b/", Some("/h/")), "/h/é b/");
        assert_eq!(expand_home("~/a", Some("/")), "/a");
        for name in ["", "./~", "a/~/b", "~a", "~$a.doc", "a~"] {
            assert_eq!(expand_home(name, Some("/h")), name);
        }
    }

    #[test]
    fn names_are_joined_as_text() {
        for (directory, name, expect) in [
            ("/a/b/", "c", "/a/b/c"),
            ("/a/b/", "../c d", "/a/b/../c d"),
            ("/a/", "/x", "/x"),
            ("/a/", "sub/", "/a/sub/"),
            ("/a/", "./..", "/a/.."),
            ("/", ".", "/"),
        ] {
            assert_eq!(join(directory, name), expect);
        }
    }
}
