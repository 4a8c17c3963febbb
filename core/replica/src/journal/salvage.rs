//! Reads as much as possible of a journal that may be damaged, and lists the damage.
//!
//! The result is the newest valid checkpoint and the items that follow it without a gap. What a
//! crash leaves behind is not damage: an unfinished checkpoint, empty segments that wait for
//! theirs, or a torn tail of the last segment. A tail is damage if a later frame, a later segment
//! or a stop marker proves that it was synced. Files older than the checkpoint are not read, and no
//! file is changed.

use alloc::string::String;
use alloc::vec::Vec;

use super::checkpoints::{JournalError, UNFINISHED, numbers, read_checkpoint};
use super::folder::Source;
use super::frame::{self, Seed};
use super::item::{Checkpoint, Item, Kept};
use super::segment::{CHECKPOINT, SEGMENT, SegmentHead, checkpoint_name, segment_name};
use super::stop_marker::StopMarker;
use super::stretch::{decode, read_whole};
use crate::ids::{Place, SessionId};

/// The readable contents of a journal.
#[derive(Clone, Debug)]
pub struct Salvage {
    /// The longest valid prefix; `None` if there is no valid checkpoint.
    pub prefix: Option<Kept>,
    /// Readable items that do not follow the prefix, in order.
    pub stranded: Vec<Item>,
    /// The first problem of each damaged file; empty for a healthy journal.
    pub damage: Vec<Damage>,
    /// Whether the damage may have cost items.
    pub is_incomplete: bool,
    /// The first file number that was never used.
    pub next_number: u64,
}

/// A problem with one file of a journal.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file} is {problem}")]
pub struct Damage {
    file: String,
    problem: Problem,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum Problem {
    #[error("missing")]
    Missing,
    #[error("damaged")]
    Corrupt,
    #[error("damaged at byte {0}")]
    CorruptAt(usize),
    #[error("truncated at byte {0}")]
    TruncatedAt(usize),
}

/// Reads a journal.
///
/// # Errors
/// A file cannot be read, or was written by an incompatible version. Damage is not an error.
pub fn salvage<S: Source>(source: &S) -> Result<Salvage, JournalError<S::Error>> {
    let names = source.names()?;
    let checkpoints = numbers(&names, CHECKPOINT);
    let markers = names.iter().filter_map(|name| StopMarker::parse(name));
    let marker = markers.max();
    // A segment is created before its checkpoint and its marker, so each of these must exist.
    let mut segments = numbers(&names, SEGMENT);
    segments.extend(&checkpoints);
    segments.extend(marker.map(|marker| marker.segment));
    segments.sort_unstable();
    segments.dedup();
    let newest = segments.last().copied().unwrap_or_default();
    let mut reader = Reader {
        names,
        marker,
        base: None,
        end: None,
        result: Salvage {
            prefix: None,
            stranded: Vec::new(),
            damage: Vec::new(),
            is_incomplete: false,
            next_number: newest.saturating_add(1),
        },
    };
    for number in checkpoints.into_iter().rev() {
        match read_checkpoint(source, number) {
            Ok(checkpoint) => {
                reader.start_at(number, checkpoint);
                break;
            }
            Err(JournalError::Damaged(file, _)) => reader.report(file, Problem::Corrupt),
            Err(error) => return Err(error),
        }
    }
    segments.retain(|number| Some(*number) >= reader.base);
    for number in segments {
        let name = segment_name(number);
        if reader.names.contains(&name) {
            reader.read_segment(number, &read_whole(source, &name)?);
        } else {
            reader.report_loss(name, Problem::Missing);
        }
    }
    Ok(reader.result)
}

struct Reader {
    names: Vec<String>,
    marker: Option<StopMarker>,
    /// The number of the checkpoint that the prefix starts with.
    base: Option<u64>,
    /// The end of the previous segment.
    end: Option<SegmentEnd>,
    result: Salvage,
}

/// Where the consecutive frames at the start of a segment end.
#[derive(Clone, Copy)]
struct SegmentEnd {
    number: u64,
    last: Option<Place>,
    /// What to report if more items turn out to have been synced.
    problem: Problem,
}

impl Reader {
    fn start_at(&mut self, number: u64, checkpoint: Checkpoint) {
        self.base = Some(number);
        let items = Vec::new();
        self.result.prefix = Some(Kept { checkpoint, items });
    }

    fn read_segment(&mut self, number: u64, bytes: &[u8]) {
        let prefix = self.result.prefix.as_ref();
        let known = prefix.map(|prefix| prefix.checkpoint.session);
        let head = SegmentHead::decode(bytes).filter(|head| {
            head.number == number && known.is_none_or(|session| session == head.session)
        });
        // Frames have their own checksums, so they can be read without the header.
        let session = known.or(head.map(|head| head.session));
        let session = session.unwrap_or(SessionId(uuid::Uuid::nil()));
        let seed = Seed::new(session, number);
        let has_frames = frame::find(seed, bytes, SegmentHead::LEN).is_some();
        match head {
            Some(_) if Some(number) == self.base => {}
            Some(head) => self.check_link(head, has_frames),
            None if has_frames => self.report(segment_name(number), Problem::CorruptAt(0)),
            None if self.was_in_use(number) || bytes.len() > SegmentHead::LEN => {
                self.report_loss(segment_name(number), Problem::CorruptAt(0));
            }
            // The daemon crashed while it created the file.
            None => return,
        }
        let stranded_count = self.result.stranded.len();
        self.read_frames(number, head, seed, bytes);
        self.result.is_incomplete |=
            !self.result.damage.is_empty() && self.result.stranded.len() > stranded_count;
    }

    /// Checks how a segment without a valid checkpoint connects to the files before it.
    fn check_link(&mut self, head: SegmentHead, has_frames: bool) {
        if head.is_following && self.base.is_some() {
            let previous = head.number.saturating_sub(1);
            match self.end.filter(|end| end.number == previous) {
                Some(end) if end.last == Some(head.after) => {}
                Some(end) => self.report_loss(segment_name(previous), end.problem),
                None => self.report_loss(segment_name(previous), Problem::Missing),
            }
            return;
        }

        // Journals of 0.6.0 and earlier can have items before their checkpoint is finished.
        let is_unfinished = head.number.saturating_add(1) == self.result.next_number
            && self.names.iter().any(|name| name == UNFINISHED);
        // A session's first segment is the only one that no checkpoint precedes.
        let lacks_history = self.base.is_none() && head.number > 1;
        let is_needed = has_frames || lacks_history;
        if self.was_in_use(head.number) || (is_needed && !is_unfinished) {
            self.report_loss(checkpoint_name(head.number), Problem::Missing);
        }
    }

    fn read_frames(&mut self, number: u64, head: Option<SegmentHead>, seed: Seed, bytes: &[u8]) {
        let mut offset = SegmentHead::LEN.min(bytes.len());
        let mut last = head.map(|head| head.after);
        while let Some(frame) = frame::read(seed, bytes, offset)
            && let Some(item) = decode(frame.body)
        {
            self.push(frame.place, item);
            (offset, last) = (frame.end, Some(frame.place));
        }
        let problem = if frame::is_cut_short(seed, bytes, offset) {
            Problem::TruncatedAt(bytes.len())
        } else {
            Problem::CorruptAt(offset)
        };
        self.end = Some(SegmentEnd {
            number,
            last,
            problem,
        });
        let is_damaged = match self.marker.filter(|marker| marker.segment == number) {
            Some(marker) => last < Some(marker.last),
            None => {
                frame::was_synced(seed, bytes, offset, last.unwrap_or_default().next())
                    || frame::is_overwritten(seed, bytes, offset)
            }
        };
        if is_damaged {
            self.report_loss(segment_name(number), problem);
            while let Some(frame) = frame::find(seed, bytes, offset) {
                self.result.stranded.extend(decode(frame.body));
                offset = frame.end;
            }
        }
    }

    fn push(&mut self, place: Place, item: Item) {
        match &mut self.result.prefix {
            Some(prefix) if self.result.stranded.is_empty() && prefix.last().next() == place => {
                prefix.items.push((place, item));
            }
            _ => self.result.stranded.push(item),
        }
    }

    /// Returns whether another file proves that the daemon finished creating a segment.
    fn was_in_use(&self, number: u64) -> bool {
        self.names.contains(&checkpoint_name(number))
            || self.marker.is_some_and(|marker| marker.segment == number)
    }

    fn report_loss(&mut self, file: String, problem: Problem) {
        self.result.is_incomplete = true;
        self.report(file, problem);
    }

    fn report(&mut self, file: String, problem: Problem) {
        if self.result.damage.iter().all(|known| known.file != file) {
            self.result.damage.push(Damage { file, problem });
        }
    }
}
