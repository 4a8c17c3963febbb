//! A file's version in the index, and the texts that a comparison with it needs.

use std::collections::BTreeSet;

use apex_sdk::{Error, Result};

use crate::attributes::Attributes;
use crate::file::File;
use crate::text::comparison::Texts;

const BOM: char = '\u{feff}';

/// Everything that determines a staged version.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    pub file: File,
    pub object: String,
    /// Whether it is neither a symbolic link nor a submodule.
    pub is_regular: bool,
    /// Whether it is our side of a merge conflict.
    pub is_conflicted: bool,
    pub attributes: Attributes,
}

pub struct Staged {
    pub entry: Entry,
    pub blob: Vec<u8>,
    /// The file that `git restore` would write.
    pub checked_out: Vec<u8>,
    /// Whether the blob is unrelated to the file's lines, as with Git LFS and git-crypt.
    pub is_opaque: bool,
}

impl Staged {
    pub fn new(entry: Entry, blob: Vec<u8>, checked_out: Vec<u8>) -> Self {
        let is_opaque = entry.attributes.filter.is_some()
            && as_text(&checked_out)
                .is_ok_and(|working| as_text(&blob).map_or(true, |it| is_unrelated(it, working)));
        Self {
            entry,
            blob,
            checked_out,
            is_opaque,
        }
    }

    /// Prepares a comparison with a buffer, given the output of the filter if it has been run.
    pub fn texts<'a>(&'a self, buffer: &'a str, filtered: Option<&'a [u8]>) -> Result<Texts<'a>> {
        self.check_encoding(buffer)?;
        if self.is_opaque && filtered == Some(&self.blob) {
            return Ok(Texts::plain(buffer, buffer));
        } else if self.is_opaque {
            return Ok(Texts::plain(as_text(&self.checked_out)?, buffer));
        }
        let (staged, attributes) = (as_text(&self.blob)?, &self.entry.attributes);
        // Git converts the file to UTF-8 without a byte order mark.
        let (checked_out, body) = match attributes.encoding {
            Some(_) => (staged, buffer.strip_prefix(BOM).unwrap_or(buffer)),
            None => (as_text(&self.checked_out)?, buffer),
        };
        let cleaned = match filtered {
            Some(bytes) => as_text(bytes)?.into(),
            None => attributes.clean(body, staged),
        };
        let is_cr_filtered = filtered.is_some() && body.contains('\r') && !cleaned.contains('\r');
        Ok(Texts {
            staged,
            checked_out,
            cleaned,
            buffer: body,
            start: usize::from(body.len() < buffer.len()),
            keeps_endings: attributes.ignores_endings(staged) || is_cr_filtered,
        })
    }

    /// Fails if the file can be staged only as a whole.
    pub fn check_hunks_can_move(&self) -> Result {
        let reason = if self.entry.is_conflicted {
            "this file has a merge conflict"
        } else if !self.entry.is_regular {
            "git has this file as a link or a submodule"
        } else if self.is_opaque {
            "git's filter replaces the whole text of this file"
        } else {
            return Ok(());
        };
        Err(Error::failed(format!("{reason}; use `Stage` or `Unstage`")))
    }

    /// Fails unless apex and git read the file's bytes in the same way.
    pub fn check_encoding(&self, buffer: &str) -> Result {
        let Entry {
            file, attributes, ..
        } = &self.entry;
        let is_wide = |name: &str| {
            let name = name.to_lowercase();
            name.starts_with("utf") || name.starts_with("ucs")
        };
        let problem = match (&attributes.encoding, &file.encoding) {
            (None, None) => return Ok(()),
            (None, Some(_)) => {
                "only UTF-8 files can be compared, unless they have a working-tree-encoding".into()
            }
            (Some(_), _) if attributes.filter.is_some() => {
                "files with both a filter and a working-tree-encoding cannot be compared".into()
            }
            (Some(git), Some(own)) if is_wide(git) == is_wide(own) => return Ok(()),
            (Some(git), None) if !is_wide(git) && buffer.is_ascii() && self.blob.is_ascii() => {
                return Ok(());
            }
            (Some(git), _) => format!("git reads this file as {git}; choose that with `Encoding`"),
        };
        Err(Error::failed(problem))
    }
}

pub fn as_text(bytes: &[u8]) -> Result<&str> {
    let text = str::from_utf8(bytes).ok();
    text.filter(|text| !text.contains('\0'))
        .ok_or_else(|| Error::failed("git does not store this file as UTF-8 text"))
}

/// Returns whether two texts have no line in common, and not the same number of lines either.
fn is_unrelated(stored: &str, working: &str) -> bool {
    let lines: BTreeSet<&str> = stored.lines().collect();
    !lines.is_empty()
        && stored.lines().count() != working.lines().count()
        && !working.lines().any(|line| lines.contains(line))
}
