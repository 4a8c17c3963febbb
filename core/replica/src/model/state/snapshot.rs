//! Snapshots: a state as bytes, written and read a piece at a time.
//!
//! 1. The bytes are what serde and postcard make of the version of `apply` and the state; tests
//!    hold them equal. They are cut into parts: what holds the buffers, then each buffer in parts
//!    of its own, and so on. A piece ends wherever its room does, also within a part.
//! 2. A [`Snapshot`] is a clone of the state and a place in it. It keeps no bytes: whoever sends it
//!    takes as many as there is room for, and what is worked on meanwhile is not in it.
//! 3. A [`SnapshotReader`] takes pieces of any size. Texts go into their ropes as they come. It
//!    keeps little more than the longest part, and no length that the bytes claim makes room.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::ops::Bound;

use postcard::ser_flavors::{Flavor, Size};

use super::{SnapshotError, State};
use crate::bytes::Bytes;
use crate::ids::{BufferId, TermId};
use crate::limits;
use crate::model::buffer::parts::{Part, Reading};
use crate::model::encoding::{Unread, Window, encode, take};
use crate::model::entry::{APPLY_VERSION, APPLY_VERSION_MIN};

/// One part of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    /// The version, the metalog's part, the layout and how many buffers there are.
    Head,
    Buffer(BufferId, Part),
    /// The windows and how many terminals there are.
    Windows,
    Term(TermId),
    /// The last entries applied.
    Applied,
    End,
}

/// A snapshot on its way out: an iterator over its pieces, of [`limits::PIECE_LEN_MAX`] bytes but
/// for the last.
#[derive(Clone)]
pub struct Snapshot {
    state: State,
    place: Place,
    /// Bytes of the part that are out.
    done: usize,
    /// Bytes that are not out.
    left: u64,
}

impl core::fmt::Debug for Snapshot {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        write!(f, "Snapshot({} bytes left)", self.left)
    }
}

impl Snapshot {
    /// Returns the snapshot of a state. Costs what the state holds beside its texts.
    #[must_use]
    pub fn new(state: State) -> Self {
        let mut left = 0;
        let mut place = Place::Head;
        while place != Place::End {
            left += state.place_len(place);
            place = state.place_after(place);
        }
        Self {
            state,
            place: Place::Head,
            done: 0,
            left,
        }
    }

    pub(crate) const fn state(&self) -> &State {
        &self.state
    }

    /// Returns how many bytes were not taken yet.
    #[must_use]
    pub const fn left(&self) -> u64 {
        self.left
    }

    /// Appends the next bytes to `out`: as many as there is room for, or all that are left.
    pub fn write(&mut self, room: usize, out: &mut Vec<u8>) {
        let end = out.len() + room.min(usize::try_from(self.left).unwrap_or(usize::MAX));
        let start = out.len();
        while self.place != Place::End && out.len() < end {
            let before = out.len();
            let window = Window::new(self.done, end - before, out);
            if self.state.write_place(self.place, window) {
                self.place = self.state.place_after(self.place);
                self.done = 0;
            } else {
                self.done += out.len() - before;
            }
        }
        self.left -= (out.len() - start) as u64;
    }

    /// Returns how long the next piece is; 0 behind the last.
    #[must_use]
    pub fn piece_len(&self) -> usize {
        let left = usize::try_from(self.left).unwrap_or(usize::MAX);
        left.min(limits::PIECE_LEN_MAX)
    }
}

impl Iterator for Snapshot {
    type Item = Bytes;

    fn next(&mut self) -> Option<Bytes> {
        let len = self.piece_len();
        let mut piece = Vec::with_capacity(len);
        self.write(len, &mut piece);
        (len > 0).then(|| Bytes::from(piece))
    }
}

impl State {
    /// Returns the place of the first buffer behind an id, or of what follows them.
    fn buffer_after(&self, id: Bound<BufferId>) -> Place {
        let next = self.buffers.range(id).next();
        next.map_or(Place::Windows, |(id, _)| Place::Buffer(*id, Part::Front))
    }

    fn term_after(&self, id: Bound<TermId>) -> Place {
        let next = self.terms.range((id, Bound::Unbounded)).next();
        next.map_or(Place::Applied, |(id, _)| Place::Term(*id))
    }

    fn place_after(&self, place: Place) -> Place {
        match place {
            Place::Head => self.buffer_after(Bound::Unbounded),
            Place::Buffer(id, part) => {
                let buffer = self.buffers.get(&id);
                match buffer.and_then(|buffer| buffer.part_after(part)) {
                    Some(part) => Place::Buffer(id, part),
                    None => self.buffer_after(Bound::Excluded(id)),
                }
            }
            Place::Windows => self.term_after(Bound::Unbounded),
            Place::Term(id) => self.term_after(Bound::Excluded(id)),
            Place::Applied | Place::End => Place::End,
        }
    }

    fn place_len(&self, place: Place) -> u64 {
        match place {
            Place::Buffer(id, part) => self
                .buffers
                .get(&id)
                .map_or(0, |buffer| buffer.part_len(id, part)),
            place => {
                let len = self.encode_place(place, Size::default());
                len.expect("a state always encodes") as u64
            }
        }
    }

    /// Writes a part. Returns whether it is written to its end.
    fn write_place(&self, place: Place, window: Window<'_>) -> bool {
        match place {
            Place::Buffer(id, part) => self
                .buffers
                .get(&id)
                .is_none_or(|buffer| buffer.write_part(id, part, window)),
            place => self.encode_place(place, window).is_some(),
        }
    }

    fn encode_place<F: Flavor>(&self, place: Place, flavor: F) -> Option<F::Output> {
        match place {
            Place::Head => {
                let count = self.buffers.len();
                let head = (APPLY_VERSION, &self.meta, &self.layout, count);
                encode(&head, flavor)
            }
            Place::Windows => {
                let windows = (&self.windows, self.terms.size());
                encode(&windows, flavor)
            }
            Place::Term(id) => match self.terms.get(&id) {
                Some(term) => encode(&(id, term), flavor),
                None => flavor.finalize().ok(),
            },
            Place::Applied => encode(&self.applied, flavor),
            Place::Buffer(..) | Place::End => flavor.finalize().ok(),
        }
    }
}

/// The part that is read next.
#[derive(Debug, Default)]
enum Next {
    #[default]
    Version,
    Head,
    /// This many buffers, the first of which may be partly read.
    Buffers(usize, Box<Reading>),
    /// This many terminals.
    Terms(usize),
    End,
}

/// Decodes a snapshot from pieces.
#[derive(Debug, Default)]
pub struct SnapshotReader {
    state: State,
    next: Next,
    /// Bytes that are not enough for the next part.
    kept: Vec<u8>,
    /// With how many of them the part is tried again: a long one not at each piece.
    enough_len: usize,
    /// What was wrong with the bytes so far.
    error: Option<SnapshotError>,
}

impl SnapshotReader {
    /// Returns a reader that has read nothing.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Takes the next bytes.
    ///
    /// # Errors
    /// The bytes are damaged, or of another version of `apply`; [`Self::finish`] says so too.
    pub fn push(&mut self, bytes: &[u8]) -> Result<(), SnapshotError> {
        let pushed = match &self.error {
            Some(error) => Err(error.clone()),
            None => self.take(bytes),
        };
        self.error = pushed.clone().err();
        pushed
    }

    fn take(&mut self, bytes: &[u8]) -> Result<(), SnapshotError> {
        if self.kept.is_empty() {
            return self.read(bytes);
        }
        self.kept.extend_from_slice(bytes);
        if self.kept.len() < self.enough_len {
            return Ok(());
        }
        self.read_kept()
    }

    fn read_kept(&mut self) -> Result<(), SnapshotError> {
        let kept = core::mem::take(&mut self.kept);
        self.read(&kept)
    }

    /// Returns the state, once all bytes were taken.
    ///
    /// # Errors
    /// The bytes are damaged, of another version of `apply`, or not all there.
    pub fn finish(mut self) -> Result<State, SnapshotError> {
        if let Some(error) = self.error {
            return Err(error);
        }
        if !self.kept.is_empty() {
            self.read_kept()?;
        }
        match self.next {
            Next::End if self.kept.is_empty() => Ok(self.state),
            _ => Err(SnapshotError::Bytes),
        }
    }

    /// Reads the parts that are complete, and keeps the rest of the bytes.
    fn read(&mut self, mut bytes: &[u8]) -> Result<(), SnapshotError> {
        while !matches!(self.next, Next::End) {
            match self.read_part(&mut bytes) {
                Ok(()) => {}
                Err(Stop::Decode(Unread::Incomplete)) => {
                    self.kept.extend_from_slice(bytes);
                    self.enough_len = 2 * bytes.len();
                    return Ok(());
                }
                Err(Stop::Decode(Unread::Damaged)) => return Err(SnapshotError::Bytes),
                Err(Stop::Invalid(error)) => return Err(error),
            }
        }
        bytes.is_empty().then_some(()).ok_or(SnapshotError::Bytes)
    }

    fn read_part(&mut self, bytes: &mut &[u8]) -> Result<(), Stop> {
        let state = &mut self.state;
        match &mut self.next {
            Next::Version => match take(bytes)? {
                APPLY_VERSION_MIN..=APPLY_VERSION => self.next = Next::Head,
                version => return Err(SnapshotError::Version(version).into()),
            },
            Next::Head => {
                let (meta, layout, count) = take(bytes)?;
                (state.meta, state.layout) = (meta, layout);
                self.next = Next::Buffers(count, Box::new(Reading::new()));
            }
            Next::Buffers(0, _) => {
                let (windows, count) = take(bytes)?;
                state.set_windows(windows);
                self.next = Next::Terms(count);
            }
            Next::Buffers(count, reading) => {
                let (id, buffer) = reading.read(bytes)?;
                if !buffer.is_sound() {
                    return Err(SnapshotError::Bytes.into());
                }
                state.add_buffer(id, buffer);
                *count -= 1;
            }
            Next::Terms(0) => (state.applied, self.next) = (take(bytes)?, Next::End),
            Next::Terms(count) => {
                let (id, term) = take(bytes)?;
                state.terms.insert_mut(id, term);
                *count -= 1;
            }
            Next::End => {}
        }
        Ok(())
    }
}

/// Why a part was not read. Decoding also fails if the rest of the part has not arrived yet.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
enum Stop {
    Decode(#[from] Unread),
    Invalid(#[from] SnapshotError),
}

impl State {
    /// Returns the state as bytes, all at once: [`Snapshot`] writes the same in pieces.
    #[must_use]
    pub fn to_snapshot(&self) -> Vec<u8> {
        let mut snapshot = Snapshot::new(self.clone());
        let len = usize::try_from(snapshot.left()).unwrap_or(usize::MAX);
        let mut bytes = Vec::with_capacity(len);
        snapshot.write(len, &mut bytes);
        bytes
    }

    /// Returns the state that such bytes hold: [`SnapshotReader`] reads the same in pieces.
    ///
    /// # Errors
    /// The bytes are damaged, or of another version of `apply`.
    pub fn from_snapshot(bytes: &[u8]) -> Result<Self, SnapshotError> {
        let mut reader = SnapshotReader::new();
        reader.push(bytes)?;
        reader.finish()
    }
}

#[cfg(test)]
mod tests;
