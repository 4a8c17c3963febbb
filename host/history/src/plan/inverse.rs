//! Works out how to undo what an operation did to a file, without what the user did meanwhile.
//!
//! The history has the author of every text in between. Repeating only the user's steps on the
//! first text gives what the file would be without the others.

use apex_replica::text::diff::three_way::{Resolution, chunks};
use encoding_rs::mem::{decode_latin1, encode_latin1_lossy};

use super::archive::{Archive, FileBytes, Revision};
use super::differences::Difference;
use crate::error::Result;
use crate::model::author::Author;
use crate::model::snapshot::Snapshot;

/// A change, given by the contents at both of its ends.
pub(crate) struct Patch {
    pub(crate) from: FileBytes,
    pub(crate) to: FileBytes,
}

/// A file and its buffer at one moment.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Layers {
    pub(crate) disk: FileBytes,
    pub(crate) mode: Option<u32>,
    /// The bytes of a modified buffer.
    pub(crate) unsaved: FileBytes,
}

/// The changes that are not to be taken back.
#[derive(Default)]
pub(crate) enum Spared {
    #[default]
    Nothing,
    /// Those of the user, and of every tool but the operation's author, if that is known.
    Users { operator: Option<Author> },
}

/// Whose change a version during an operation is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Attribution {
    /// It is taken back.
    Operation,
    /// It stays.
    User,
    /// It is a conflict.
    Unclear,
}

pub(crate) struct Inverse {
    /// The file at both snapshots.
    pub(crate) ends: [Layers; 2],
    /// For the text that the user sees: that of a modified buffer, or else of the file.
    pub(crate) text: Patch,
    /// For the file, if its buffer was modified at the last snapshot.
    pub(crate) beneath: Option<Patch>,
    /// Whether the user has edited it meanwhile.
    pub(crate) has_users_steps: bool,
    /// Whether those edits could not be told apart, so that `text` takes them back too.
    pub(crate) is_entangled: bool,
}

impl Inverse {
    /// Returns none if nobody but the user has changed the file.
    pub(crate) fn of(
        archive: &dyn Archive,
        snapshots: [&Snapshot; 2],
        file: &Difference<'_>,
        spared: &Spared,
    ) -> Result<Option<Self>> {
        let mut ends = [
            layers(archive, snapshots, file, 0)?,
            layers(archive, snapshots, file, 1)?,
        ];
        let mut revisions = match spared {
            Spared::Nothing => Vec::new(),
            Spared::Users { .. } => archive.revisions(file.names(), snapshots)?,
        };
        if spared.is_of_shell() {
            forget_discarded_drafts(&mut ends, &mut revisions);
        }
        let [old, new] = &ends;

        // A draft that was never saved must not take the place of its file.
        let is_save = |revision: &Revision| revision.is_saved && revision.author != Author::Disk;
        let has_draft = new.unsaved.is_some() || revisions.iter().any(is_save);
        let first = if has_draft {
            old.visible()
        } else {
            old.disk.clone()
        };
        let last = new.visible();
        let users_text = if first == last {
            Some(first.clone())
        } else {
            replay_user(archive, first.clone(), &revisions, spared)?
        };

        let users_save = revisions.iter().rfind(|revision| {
            revision.is_saved && spared.attribute(&revision.author) == Attribution::User
        });
        let mut beneath = None;
        if new.unsaved.is_some() {
            let to = match users_save {
                Some(save) => archive.optional_version(save.version)?,
                None => old.disk.clone(),
            };
            beneath = Some(Patch {
                from: new.disk.clone(),
                to,
            });
        }

        let has_lost_draft = matches!(spared, Spared::Nothing) && old.unsaved != new.unsaved;
        let inverse = Self {
            has_users_steps: users_save.is_some() || users_text.as_ref() != Some(&first),
            is_entangled: users_text.is_none(),
            text: Patch {
                from: last,
                to: users_text.unwrap_or(first),
            },
            beneath,
            ends,
        };
        let is_needed = file.has_new_mode() || has_lost_draft || !inverse.main_patch().is_empty();
        Ok(is_needed.then_some(inverse))
    }

    pub(crate) fn main_patch(&self) -> &Patch {
        match &self.beneath {
            Some(beneath) if self.text.is_empty() => beneath,
            _ => &self.text,
        }
    }
}

impl Layers {
    /// Returns the contents that the user sees.
    fn visible(&self) -> FileBytes {
        self.unsaved.as_ref().or(self.disk.as_ref()).cloned()
    }
}

impl Spared {
    pub(crate) const fn is_of_shell(&self) -> bool {
        matches!(
            self,
            Self::Users {
                operator: Some(Author::Shell)
            }
        )
    }

    /// Returns whether an author's versions are simply taken back.
    pub(crate) fn takes_back(&self, author: &Author) -> bool {
        self.attribute(author) == Attribution::Operation
    }

    fn attribute(&self, author: &Author) -> Attribution {
        let Self::Users { operator } = self else {
            return Attribution::Operation;
        };
        if operator.as_ref() == Some(author) && *author != Author::User {
            return Attribution::Operation;
        }

        match author {
            Author::Disk | Author::Agent(_) | Author::Shell => Attribution::Operation,
            // Other tools, such as formatters, act for the user.
            Author::User | Author::Tool(_) => Attribution::User,
            // Anyone can run a script, and a command such as Merge brings in others' text.
            Author::Script(_) | Author::Command | Author::Unknown | Author::Other(_) => {
                Attribution::Unclear
            }
        }
    }
}

impl Patch {
    fn is_empty(&self) -> bool {
        self.from == self.to
    }

    /// Makes the same change to other contents. Returns none if they conflict.
    pub(crate) fn apply(&self, contents: FileBytes) -> Option<FileBytes> {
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
        let merged = merge_lines(&base, &ours, &theirs)?;
        Some(Some(encode_latin1_lossy(&merged).into_owned()))
    }
}

/// Returns none for a conflict.
fn merge_lines(base: &str, ours: &str, theirs: &str) -> Option<String> {
    let mut merged = String::new();
    let mut end = 0;
    for chunk in chunks(base, ours, theirs) {
        merged += &base[end..chunk.base.start];
        merged += match chunk.resolution {
            Resolution::Ours | Resolution::Same => &ours[chunk.ours],
            Resolution::Theirs => &theirs[chunk.theirs],
            Resolution::Conflict => return None,
        };
        end = chunk.base.end;
    }
    Some(merged + &base[end..])
}

/// Reads a file and its unsaved text at one of the two snapshots.
fn layers(
    archive: &dyn Archive,
    snapshots: [&Snapshot; 2],
    file: &Difference<'_>,
    end: usize,
) -> Result<Layers> {
    let draft_at = |end: usize| snapshots[end].unsaved.get(&file.names[end]).copied();

    // A buffer stays behind when another program moves its file.
    let has_stayed = file.has_new_name()
        && draft_at(1 - end).is_none()
        && snapshots[1].unsaved.contains_key(&file.names[0]);
    let draft = if has_stayed { None } else { draft_at(end) };

    Ok(Layers {
        disk: archive.entry(file.entries[end])?,
        mode: file.entries[end].and_then(|entry| entry.mode),
        unsaved: archive.optional_version(draft)?,
    })
}

/// Leaves out the unsaved text that the user has discarded. A command's first snapshot may be much
/// older than the command, and a program cannot discard a draft, so that text must not return.
fn forget_discarded_drafts(ends: &mut [Layers; 2], revisions: &mut Vec<Revision>) {
    // A modified buffer only gives way to its file's contents if the user says so.
    let mut kept: Vec<Revision> = Vec::new();
    for revision in revisions.drain(..) {
        if revision.is_saved && revision.author == Author::Disk {
            while kept.pop_if(|earlier| !earlier.is_saved).is_some() {}
            if kept.is_empty() {
                ends[0].unsaved = None;
            }
        }
        kept.push(revision);
    }
    *revisions = kept;
}

/// Returns none if one of the user's steps builds on another author's, or if an author is unclear.
fn replay_user(
    archive: &dyn Archive,
    first: FileBytes,
    all: &[Revision],
    spared: &Spared,
) -> Result<Option<FileBytes>> {
    let mut own = first.clone();
    let mut step = Patch {
        from: None,
        to: first,
    };
    for revision in all {
        step = Patch {
            from: step.to,
            to: archive.optional_version(revision.version)?,
        };
        if step.is_empty() {
            continue;
        }

        match spared.attribute(&revision.author) {
            Attribution::Operation => {}
            Attribution::Unclear => return Ok(None),
            Attribution::User => match step.apply(own) {
                Some(next) => own = next,
                None => return Ok(None),
            },
        }
    }
    Ok(Some(own))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_attributed_by_its_author_and_that_of_the_operation() {
        let parse = |text: &str| Author::from(text.to_owned());
        for (operator, author, expected) in [
            ("user", "user", Attribution::User),
            ("tool git", "tool fmt", Attribution::User),
            ("tool git", "tool git", Attribution::Operation),
            ("tool git", "disk", Attribution::Operation),
            ("tool agent", "agent a", Attribution::Operation),
            ("user (apex web)", "user (apex web)", Attribution::Operation),
            ("tool git", "user (apex edit)", Attribution::Unclear),
            ("tool git", "command", Attribution::Unclear),
            ("tool git", "a later kind", Attribution::Unclear),
        ] {
            let spared = Spared::Users {
                operator: Some(parse(operator)),
            };
            assert_eq!(spared.attribute(&parse(author)), expected, "{author}");
        }
    }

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
