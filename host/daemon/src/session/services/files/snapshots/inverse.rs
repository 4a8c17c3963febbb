//! Works out how to undo what agents and other programs did to a file between two snapshots.
//!
//! The history has the author of every text in between. Repeating only the user's steps on the
//! first text gives what the file would be without the others.

use apex_core::protocol::v2::extension::snapshots::ChangedTexts;
use apex_core::protocol::v2::extension::versions::Contents;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use encoding_rs::mem::{decode_latin1, encode_latin1_lossy};

use crate::session::services::files::line_merge;
use crate::storage::history::manifest::{Manifest, OnDisk};
use crate::storage::history::snapshots::{Revision, Snapshots};

pub(super) type Result<T> = std::result::Result<T, ErrorMessage>;
/// A file's bytes, if it exists.
pub(super) type FileBytes = Option<Vec<u8>>;

/// A change, given by the contents at both of its ends.
pub(super) struct Patch {
    pub(super) from: FileBytes,
    pub(super) to: FileBytes,
}

pub(super) struct Inverse {
    /// For the text that the user sees: that of a modified buffer, or else of the file.
    pub(super) text: Patch,
    /// For the file, if its buffer was modified at the last snapshot.
    pub(super) beneath: Option<Patch>,
    /// Whether the user's edits could not be told apart, so that `text` takes them back too.
    pub(super) is_entangled: bool,
    /// The permissions at both snapshots.
    pub(super) modes: [Option<u32>; 2],
    encoding: Option<String>,
}

impl Inverse {
    /// Returns none if nobody but the user has changed the file.
    pub(super) fn of(store: &Snapshots, ends: &[Manifest; 2], name: &str) -> Result<Option<Self>> {
        let [old, new] = ends.each_ref().map(|it| it.entry(name));
        let refuse = |why: &str| Err(ErrorMessage::new(ErrorCode::Denied, why));
        match (&old.disk, &new.disk) {
            (OnDisk::Ignored, _) => return Ok(None),
            _ if old == new => return Ok(None),
            (OnDisk::Stored { .. }, OnDisk::Ignored) => return refuse("it is now ignored"),
            (_, OnDisk::Ignored) => return Ok(None),
            (OnDisk::Skipped(why), _) | (_, OnDisk::Skipped(why)) => {
                return if old.stamp == new.stamp {
                    Ok(None)
                } else {
                    refuse(why)
                };
            }
            _ => {}
        }
        let first = read(store, old.unsaved.or(old.version()))?;
        let last = read(store, new.unsaved.or(new.version()))?;
        let revisions = store.revisions(name, ends)?;
        let own = match first == last {
            true => Some(first.clone()),
            false => replay_user(store, first.clone(), &revisions)?,
        };
        let mut beneath = None;
        if new.unsaved.is_some() {
            let saved = revisions.iter().rfind(|it| it.is_saved && is_user(it));
            beneath = Some(Patch {
                from: read(store, new.version())?,
                to: read(store, saved.map_or(old.version(), |it| it.version))?,
            });
        }
        let any = old.version().or(new.version());
        let inverse = Self {
            is_entangled: own.is_none(),
            text: Patch {
                from: last,
                to: own.unwrap_or(first),
            },
            beneath,
            modes: [old.mode(), new.mode()],
            encoding: any.and_then(|id| store.contents(id).ok()?.encoding),
        };
        let has_new_mode = matches!(inverse.modes, [Some(old), Some(new)] if old != new);
        Ok((has_new_mode || !inverse.main_patch().is_empty()).then_some(inverse))
    }

    fn main_patch(&self) -> &Patch {
        let beneath = self.beneath.as_ref().filter(|_| self.text.is_empty());
        beneath.unwrap_or(&self.text)
    }

    pub(super) fn texts(&self) -> ChangedTexts {
        let decode = |bytes: Vec<u8>| {
            let encoding = self.encoding.clone();
            Contents {
                bytes: bytes.into(),
                encoding,
            }
            .text()
        };
        let patch = self.main_patch();
        ChangedTexts {
            before: decode(patch.to.clone().unwrap_or_default()),
            after: decode(patch.from.clone().unwrap_or_default()),
        }
    }
}

impl Patch {
    fn is_empty(&self) -> bool {
        self.from == self.to
    }

    /// Makes the same change to other contents. Returns none if they conflict.
    pub(super) fn apply(&self, contents: FileBytes) -> Option<FileBytes> {
        if self.is_empty() || contents == self.to {
            return Some(contents);
        }
        if contents == self.from {
            return Some(self.to.clone());
        }
        let all = [
            self.from.as_deref()?,
            contents.as_deref()?,
            self.to.as_deref()?,
        ];
        if all.iter().any(|bytes| bytes.contains(&0)) {
            return None;
        }
        // Latin-1 has a character for every byte, so any encoding survives.
        let [base, ours, theirs] = all.map(decode_latin1);
        let merged = line_merge::three_way(&base, &ours, &theirs);
        let bytes = encode_latin1_lossy(&merged.text).into_owned();
        merged.conflicts.is_empty().then_some(Some(bytes))
    }
}

/// Returns none if one of the user's steps builds on another author's, or if an author is unclear.
fn replay_user(store: &Snapshots, first: FileBytes, all: &[Revision]) -> Result<Option<FileBytes>> {
    let mut own = first.clone();
    let mut step = Patch {
        from: None,
        to: first,
    };
    for revision in all {
        step = Patch {
            from: step.to,
            to: read(store, revision.version)?,
        };
        if step.is_empty() || revision.author == "disk" || revision.author.starts_with("agent ") {
            continue;
        }
        // Anyone can run a script, and a command such as Merge brings in others' text.
        match step.apply(own).filter(|_| is_user(revision)) {
            Some(next) => own = next,
            None => return Ok(None),
        }
    }
    Ok(Some(own))
}

/// Tools, such as formatters, act for the user.
fn is_user(revision: &Revision) -> bool {
    revision.author == "user" || revision.author.starts_with("tool ")
}

fn read(store: &Snapshots, version: Option<u64>) -> Result<FileBytes> {
    let contents = version.map(|id| store.contents(id)).transpose()?;
    Ok(contents.map(|it| it.bytes.to_vec()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_keeps_other_changes_or_conflicts() {
        let bytes = |text: &str| (text != "-").then(|| encode_latin1_lossy(text).into_owned());
        for (from, to, contents, expected) in [
            ("A\nb\né\n", "a\nb\né\n", "A\nb\nÿ\n", Some("a\nb\nÿ\n")),
            ("A\nb\nc\n", "a\nb\nc\n", "a\nb\nC\n", Some("a\nb\nC\n")),
            ("A\n", "a\n", "A typed\n", None),
            ("A\n\0\nc\n", "a\n\0\nc\n", "A\n\0\nC\n", None),
            ("new\n", "-", "new\n", Some("-")),
            ("new\n", "-", "new\ntyped\n", None),
            ("-", "old\n", "another\n", None),
            ("A\n", "a\n", "-", None),
        ] {
            let patch = Patch {
                from: bytes(from),
                to: bytes(to),
            };
            assert_eq!(
                patch.apply(bytes(contents)),
                expected.map(bytes),
                "{contents:?}"
            );
        }
    }
}
