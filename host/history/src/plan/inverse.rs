//! Works out how to undo what an operation did to a file, without what the user did meanwhile.
//!
//! The history has the author of every text in between. Repeating only the user's steps on the
//! first text gives what the file would be without the others.

use encoding_rs::mem::{decode_latin1, encode_latin1_lossy};

use super::contents::{FileBytes, Result, Store};
use super::differences::Difference;
use crate::session::services::files::line_merge;
use crate::storage::history::snapshot::Snapshot;
use crate::storage::history::timeline::Revision;

/// A change, given by the contents at both of its ends.
pub(super) struct Patch {
    pub(super) from: FileBytes,
    pub(super) to: FileBytes,
}

/// A file and its buffer at one moment.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Layers {
    pub(super) disk: FileBytes,
    pub(super) mode: Option<u32>,
    /// The bytes of a modified buffer.
    pub(super) unsaved: FileBytes,
}

/// The changes that are not to be taken back.
#[derive(Clone, Copy)]
pub(super) enum Spared<'a> {
    Nothing,
    /// Those of the user, and of every tool but the operation's author.
    Users(&'a str),
}

pub(super) struct Inverse {
    /// The file at both snapshots.
    pub(super) ends: [Layers; 2],
    /// For the text that the user sees: that of a modified buffer, or else of the file.
    pub(super) text: Patch,
    /// For the file, if its buffer was modified at the last snapshot.
    pub(super) beneath: Option<Patch>,
    /// Whether the user has edited it meanwhile.
    pub(super) has_users_steps: bool,
    /// Whether those edits could not be told apart, so that `text` takes them back too.
    pub(super) is_entangled: bool,
}

impl Inverse {
    /// Returns none if nobody but the user has changed the file.
    pub(super) fn of(
        store: &Store<'_>,
        snapshots: [&Snapshot; 2],
        file: &Difference<'_>,
        spared: Spared<'_>,
    ) -> Result<Option<Self>> {
        let names = file.names.each_ref().map(String::as_str);
        let layers = |end: usize| -> Result<Layers> {
            let [own, other] = [end, 1 - end].map(|it| snapshots[it].unsaved.get(names[it]));
            // A buffer stays behind when another program moves its file.
            let has_stayed = names[0] != names[1]
                && other.is_none()
                && snapshots[1].unsaved.contains_key(names[0]);
            Ok(Layers {
                disk: store.entry(file.entries[end])?,
                mode: file.entries[end].and_then(|it| it.mode),
                unsaved: store.version(own.copied().filter(|_| !has_stayed))?,
            })
        };
        let ends = [layers(0)?, layers(1)?];
        let [old, new] = &ends;
        let revisions = match spared {
            Spared::Nothing => Vec::new(),
            Spared::Users(_) => store.timeline.revisions(names, snapshots)?,
        };
        // A draft that was never saved must not take the place of its file.
        let is_saved = |it: &Revision| it.is_saved && it.author != "disk";
        let has_draft = new.unsaved.is_some() || revisions.iter().any(is_saved);
        let first = old
            .unsaved
            .clone()
            .filter(|_| has_draft)
            .or(old.disk.clone());
        let last = new.unsaved.clone().or(new.disk.clone());
        let own = match first == last {
            true => Some(first.clone()),
            false => replay_user(store, first.clone(), &revisions, spared)?,
        };
        let saved = revisions
            .iter()
            .rfind(|it| it.is_saved && spared.covers(it));
        let mut beneath = None;
        if new.unsaved.is_some() {
            beneath = Some(Patch {
                from: new.disk.clone(),
                to: saved.map_or(Ok(old.disk.clone()), |it| store.version(it.version))?,
            });
        }
        let inverse = Self {
            has_users_steps: saved.is_some() || own.as_ref() != Some(&first),
            is_entangled: own.is_none(),
            text: Patch {
                from: last,
                to: own.unwrap_or(first),
            },
            beneath,
            ends,
        };
        let has_lost_draft =
            matches!(spared, Spared::Nothing) && inverse.ends[0].unsaved != inverse.ends[1].unsaved;
        Ok(
            (file.has_new_mode() || has_lost_draft || !inverse.main_patch().is_empty())
                .then_some(inverse),
        )
    }

    pub(super) fn main_patch(&self) -> &Patch {
        let beneath = self.beneath.as_ref().filter(|_| self.text.is_empty());
        beneath.unwrap_or(&self.text)
    }
}

impl Spared<'_> {
    /// Other tools, such as formatters, act for the user.
    fn covers(self, revision: &Revision) -> bool {
        let author = revision.author.as_str();
        !self.is_own(revision) && (author == "user" || author.starts_with("tool "))
    }

    fn is_own(self, revision: &Revision) -> bool {
        let author = revision.author.as_str();
        author == "disk"
            || author.starts_with("agent ")
            || matches!(self, Self::Users(own) if own == author && own != "user")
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
fn replay_user(
    store: &Store<'_>,
    first: FileBytes,
    all: &[Revision],
    spared: Spared<'_>,
) -> Result<Option<FileBytes>> {
    let mut own = first.clone();
    let mut step = Patch {
        from: None,
        to: first,
    };
    for revision in all {
        step = Patch {
            from: step.to,
            to: store.version(revision.version)?,
        };
        if step.is_empty() || spared.is_own(revision) {
            continue;
        }
        // Anyone can run a script, and a command such as Merge brings in others' text.
        match step.apply(own).filter(|_| spared.covers(revision)) {
            Some(next) => own = next,
            None => return Ok(None),
        }
    }
    Ok(Some(own))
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
