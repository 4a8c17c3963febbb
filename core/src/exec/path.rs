//! Textual operations on paths.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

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

#[cfg(test)]
mod tests {
    use super::*;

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
