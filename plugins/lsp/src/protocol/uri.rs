//! Converts between paths and `file:` URIs.

use std::path::Path;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

pub fn from_path(path: &str) -> String {
    format!("file://{}", utf8_percent_encode(path, ESCAPED))
}

/// Returns the path of a local file, without `.` and `..`. Servers differ in what they escape, so
/// compare these paths, never URIs.
pub fn to_path(uri: &str) -> Option<String> {
    let mut path = uri.strip_prefix("file:")?;
    if let Some(rest) = path.strip_prefix("//") {
        path = rest.strip_prefix("localhost").unwrap_or(rest);
    }
    let path = percent_decode_str(path.strip_prefix('/')?)
        .decode_utf8()
        .ok()?;
    let mut parts = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    Some(format!("/{}", parts.join("/")))
}

/// Returns `path` relative to `root`, or `None` if it is outside.
pub fn relative<'a>(path: &'a str, root: &str) -> Option<&'a str> {
    Path::new(path).strip_prefix(root).ok()?.to_str()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_characters_are_escaped() {
        let (path, uri) = ("/a b/é#%[x].rs", "file:///a%20b/%C3%A9%23%25%5Bx%5D.rs");
        assert_eq!(from_path(path), uri);
        assert_eq!(to_path(uri).unwrap(), path);
    }

    #[test]
    fn every_spelling_of_a_local_file_gives_one_path() {
        for uri in [
            "file:///a/é",
            "file:/a/%c3%a9",
            "file://localhost/b/%2E%2E/a/./é",
        ] {
            assert_eq!(to_path(uri).unwrap(), "/a/é");
        }
        for uri in ["file://host/a", "jdt://a", "file:a", "file:///%ff"] {
            assert_eq!(to_path(uri), None);
        }
        assert_eq!(relative("/project2/a", "/project"), None);
    }
}
