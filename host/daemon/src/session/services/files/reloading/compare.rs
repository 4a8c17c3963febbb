//! The blocking part of a reload: reads a file or directory and compares it with its buffer.

use std::collections::VecDeque;
use std::path::Path;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::format::EolCounts;
use apex_replica::model::records::{ENCODING, EOL, LATEST_MERGE, Setting, UNWRITABLE};
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text, diff, escaped_byte};
use rustix::io::Errno;

use super::{listing, merging};
use crate::diff::TEXT_LEN_MAX;
use crate::session::services::files::{lookup, merge_mark};
use crate::storage::disk::hashed::Hashed;
use crate::storage::disk::{self, DiskError};
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{self, Found, Known, Reader};

/// What makes a buffer match the disk.
#[derive(Debug, Default)]
pub(super) struct Difference {
    /// Edits that fit one proposal each, in positions of the text after the previous one.
    pub(super) steps: VecDeque<Vec<Splice>>,
    /// The settings that change.
    pub(super) settings: Vec<Setting>,
    /// The file that was read, for a file buffer.
    pub(super) known: Option<Known>,
    /// The same, if the file has only grown.
    pub(super) hashed: Option<Hashed>,
    /// The names that were read, for a directory.
    pub(super) listing: Option<String>,
    /// The text of the file.
    pub(super) disk: Text,
    /// Whether the buffer still differs from it afterwards.
    pub(super) is_modified: bool,
    /// The number of conflicts, for a merge.
    pub(super) conflicts: Option<usize>,
}

/// The text that the buffer should have.
pub(super) enum Goal {
    /// That of the file. Has what is known of the file that the buffer was read from.
    Disk(Option<Known>, Option<Hashed>),
    /// The changes of both the buffer and the disk since this text, if it is known.
    Merge(Option<Text>),
}

impl Difference {
    /// Returns the edit for a file that has only grown, without decoding or comparing its start.
    fn grow(&mut self, buffer: &Buffer, reader: &Reader, goal: &Goal) -> Option<Vec<Splice>> {
        let (Goal::Disk(Some(known), earlier), text) = (goal, buffer.text()) else {
            return None;
        };
        // The first new bytes could complete a byte order mark, a character or a line ending.
        let last = text.chars_before(text.len()).next()?;
        let is_complete = last != '\r' && escaped_byte(last).is_none();
        let is_as_read = !buffer.is_modified() && buffer.saved()?.digest == known.digest;
        (is_complete && is_as_read && buffer.setting(ENCODING.key()).is_none()).then_some(())?;
        let (added, hashed) = reader.read_growth(known, earlier.clone())?;
        let end = Span::at(text.len());
        self.disk = text.clone();
        self.disk.replace(end, &added);
        self.known = Some(Known {
            digest: hashed.digest(),
            stamp: hashed.certain_stamp(),
        });
        self.hashed = Some(hashed);
        self.settings.push(LATEST_MERGE.clear());
        self.describe_file(&files::path_of(buffer.name()));
        Some(vec![Splice::new(end, added)])
    }

    fn describe_file(&mut self, path: &Path) {
        let eol = EolCounts::of(&self.disk).majority();
        self.settings
            .push(UNWRITABLE.replace(disk::sudo::obstacle(path)));
        self.settings
            .extend(eol.map(|eol| EOL.replace(eol.setting())));
    }

    fn merge(&mut self, buffer: &Buffer, base: Option<Text>) -> Result<Vec<Splice>, ErrorMessage> {
        let refuse = |why: &str| {
            let message = format!("cannot merge {}: {why}", buffer.name());
            Err(ErrorMessage::new(ErrorCode::Denied, message))
        };
        let too_large = "the file or the change is too large; `Put NAME` saves your text elsewhere";
        let is_undone = merge_mark::is_undone(buffer);
        let digest = buffer.saved().map(|saved| saved.digest);
        if !is_undone && digest == self.known.map(|known| known.digest) {
            return refuse("it has not changed on disk");
        }
        if buffer.text().len_bytes().max(self.disk.len_bytes()) > TEXT_LEN_MAX {
            return refuse(too_large);
        }
        let (merged, conflicts) = merging::merge(buffer, base, &self.disk);
        let splices = diff::splices(buffer.text(), &merged.as_str().into());
        // Each step would be an Undo of its own.
        if edit::steps(splices.clone()).len() > 1 {
            return refuse(too_large);
        }
        if is_undone && splices.is_empty() {
            self.settings.push(LATEST_MERGE.clear());
        }
        self.is_modified = merged != self.disk.to_string();
        self.conflicts = Some(conflicts);
        Ok(splices)
    }
}

/// Compares a buffer with the disk. `listed` is the previous listing of a directory.
pub(super) fn compare(
    state: &State,
    id: BufferId,
    listed: &str,
    goal: Goal,
) -> Result<Difference, ErrorMessage> {
    let buffer = state
        .buffer(id)
        .expect("a reload starts only for an existing buffer");
    let name = buffer.name();
    if let Some(other) = lookup::rival(state, id) {
        let message = format!("cannot read {name}: it is already open as {other}; use that window");
        return Err(ErrorMessage::new(ErrorCode::Exists, message));
    }
    let path = files::path_of(name);
    let system = |error: DiskError| ErrorMessage::new(ErrorCode::System, error.to_string());
    let unreadable = |errno: Errno| system(disk::system("read", &path)(errno.into()));
    let mut difference = Difference::default();
    let splices = match files::find(&path).map_err(system)? {
        Found::New => return Err(unreadable(Errno::NOENT)),
        Found::Directory(_) if lookup::has_file(buffer) => return Err(unreadable(Errno::ISDIR)),
        Found::Directory(names) => {
            listing::changes(buffer.text(), listed, difference.listing.insert(names))
        }
        Found::File(reader) if let Some(splices) = difference.grow(buffer, &reader, &goal) => {
            splices
        }
        Found::File(reader) => {
            let file = TextFile::reload(reader, buffer).map_err(system)?;
            difference.settings = vec![ENCODING.replace(file.charset().setting())];
            let (text, loaded) = file.read_all().map_err(system)?;
            let known = Known {
                digest: loaded.digest,
                stamp: Some(loaded.stamp),
            };
            difference.known = (buffer.kind() == BufferKind::File).then_some(known);
            difference.disk = text;
            difference.describe_file(&path);
            match goal {
                Goal::Disk(..) => {
                    difference.settings.push(LATEST_MERGE.clear());
                    diff::splices(buffer.text(), &difference.disk)
                }
                Goal::Merge(base) => difference.merge(buffer, base)?,
            }
        }
    };
    difference
        .settings
        .retain(|new| buffer.setting(&new.key) != new.value.as_deref());
    difference.steps = edit::steps(splices).into();
    difference.steps.retain(|step| !step.is_empty());
    Ok(difference)
}
