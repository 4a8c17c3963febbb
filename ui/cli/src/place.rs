//! `FILE[:ADDR]`, as the command line takes it.
//!
//! A name may hold colons, so what exists under the whole name wins; only then the text after a
//! colon is an address, if it reads as one: `12` a line, `#34` a position, `3:5` line and column.
//! A colon at the end, as compilers print it after a line number, is not part of it.

use std::ffi::OsStr;
use std::path::Path;

use apex_client::path::{name_of, path_of};
use apex_replica::sam::address;
use clap::builder::{OsStringValueParser, TypedValueParser};

use crate::error::CliError;

/// A file or directory and where in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// An absolute path.
    pub path: String,
    /// `12`, `#34`, `3:5` or nothing.
    pub address: String,
}

impl Place {
    /// Returns what an argument means to somebody in `directory`, where some paths exist.
    ///
    /// # Errors
    /// [`CliError::Usage`] when the argument is empty.
    pub fn parse(
        argument: &OsStr,
        directory: &Path,
        exists: impl Fn(&Path) -> bool,
    ) -> Result<Self, CliError> {
        let text = name_of(argument);
        if text.is_empty() {
            return Err(CliError::Usage("the file name is empty".into()));
        }
        let (name, address) = split(&text, |name| exists(&directory.join(path_of(name))));
        Ok(Self {
            path: absolute(name, directory)?,
            address,
        })
    }
}

/// Returns the absolute path of a name, links and `..` left as they are.
///
/// # Errors
/// [`CliError::Usage`] when the working directory is needed and cannot be determined.
pub fn absolute(name: &str, directory: &Path) -> Result<String, CliError> {
    let path = std::path::absolute(directory.join(name))
        .map_err(|error| CliError::Usage(format!("cannot make {name} absolute: {error}")))?;
    Ok(name_of(path))
}

/// Parses an argument that may contain a file name, and so need not be UTF-8.
pub(super) fn name_parser() -> impl TypedValueParser<Value = String> {
    OsStringValueParser::new().map(name_of)
}

fn split(text: &str, exists: impl Fn(&str) -> bool) -> (&str, String) {
    if exists(text) {
        return (text, String::new());
    }
    let (name, address) = address::user::split(text.strip_suffix(':').unwrap_or(text));
    if address.is_empty() {
        return (text, String::new());
    }
    // `t:3:5` is line 3 and column 5 of `t`, unless there is a `t:3`.
    match address.rsplit_once(':') {
        Some((line, column)) if exists(&text[..name.len() + 1 + line.len()]) => {
            (&text[..name.len() + 1 + line.len()], column.into())
        }
        _ => (name, address.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::ffi::OsStrExt;

    #[test]
    fn an_address_is_split_off_only_where_the_whole_name_is_no_file() {
        let files = ["a", "a:12", "b c", "t:3", "dir"];
        for (text, name, address) in [
            ("a", "a", ""),
            ("a:12", "a:12", ""),
            ("a:13", "a", "13"),
            ("a:12:13", "a:12", "13"),
            ("b c:7", "b c", "7"),
            ("dir:1", "dir", "1"),
            ("new:12", "new", "12"),
            ("new:#34", "new", "#34"),
            ("new:3:5", "new", "3:5"),
            ("new:3:5:", "new", "3:5"),
            ("new:3:", "new", "3"),
            ("t:3:5", "t:3", "5"),
            ("t:3:5:6", "t:3", "5:6"),
            ("new:3:#5", "new:3", "#5"),
            ("new:#3:5", "new:#3", "5"),
            ("new:", "new:", ""),
            ("new:#", "new:#", ""),
            ("new:x", "new:x", ""),
            ("new:12x", "new:12x", ""),
            ("new:-1", "new:-1", ""),
            (":12", ":12", ""),
            (":1:2", ":1", "2"),
            ("::12", ":", "12"),
            ("http://host:80", "http://host", "80"),
            ("new:1,#9", "new", "1,#9"),
            ("new:$", "new", "$"),
        ] {
            let found = split(text, |name| files.contains(&name));
            assert_eq!(found, (name, address.to_owned()), "{text}");
        }
    }

    #[test]
    fn a_place_is_absolute_and_an_existing_name_wins() {
        let scratch = crate::scratch::Scratch::new();
        let directory = scratch.path();
        std::fs::write(directory.join("x:2"), "").unwrap();
        let place = |text: &str| Place::parse(OsStr::new(text), directory, Path::exists).unwrap();
        let path = |name: &str| directory.join(name).to_str().unwrap().to_owned();
        assert_eq!(
            place("x:2"),
            Place {
                path: path("x:2"),
                address: String::new()
            }
        );
        assert_eq!(
            place("./x:3"),
            Place {
                path: path("x"),
                address: "3".into()
            }
        );
        assert_eq!(place("/etc/hosts:1").path, "/etc/hosts");
        assert_eq!(place("../up").path, path("../up"));
    }

    #[test]
    fn a_name_need_not_be_utf8_but_cannot_be_empty() {
        let parse = |bytes| Place::parse(OsStr::from_bytes(bytes), Path::new("/d"), |_| false);
        let place = parse(b"caf\xe9:3").unwrap();
        assert_eq!(path_of(&place.path).as_os_str().as_bytes(), b"/d/caf\xe9");
        assert_eq!(place.address, "3");
        assert!(matches!(parse(b""), Err(CliError::Usage(_))));
    }
}
