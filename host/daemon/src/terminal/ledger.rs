//! Records which input a terminal has accepted, so that a client can safely send it again.
//!
//! The ledger is an in-memory file that the holder passes to the next daemon: a postcard-encoded
//! header, then the input that the program has not read yet. Other input is not recorded.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;

use apex_replica::stored::terminal::Position;
use serde::{Deserialize, Serialize};

/// Where the queued input starts in the file.
const HEADER_LEN: usize = 1024;
/// The most bytes queued for a program that does not read.
const QUEUE_LEN_MAX: u64 = 64 << 20;
/// How many of the most recent streams are remembered.
const STREAM_COUNT_MAX: usize = 32;
/// The offset of a stream for which it is unknown what the program received.
const UNKNOWN: u64 = u64::MAX;

/// Why input was refused.
#[derive(Debug, thiserror::Error)]
pub(crate) enum InputError {
    #[error("the program does not read its input; run Kill in its tag to stop it")]
    Full,
    #[error("earlier input may not have arrived")]
    Gap,
    #[error("cannot queue the input: {0}")]
    System(#[from] io::Error),
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Header {
    /// Set while queued input is written. A daemon that finds it set cannot know the result.
    is_writing: bool,
    /// The range of the queue that is not written yet.
    start: u64,
    end: u64,
    /// The end of each stream's accepted input, least recent first.
    streams: Vec<Position>,
}

#[derive(Debug)]
pub(super) struct Ledger {
    file: File,
    header: Header,
}

impl Ledger {
    pub(super) fn open(file: File) -> io::Result<Self> {
        let mut bytes = [0; HEADER_LEN];
        let len = file.read_at(&mut bytes, 0)?;
        let mut header: Header = postcard::from_bytes(&bytes[..len]).unwrap_or_default();
        if header.is_writing {
            (header.start, header.end) = (0, 0);
            for known in &mut header.streams {
                known.offset = UNKNOWN;
            }
        }
        Ok(Self { file, header })
    }

    pub(super) const fn has_queue(&self) -> bool {
        self.header.start < self.header.end
    }

    /// Returns the part of numbered input that was not accepted before.
    pub(super) fn unseen<'a>(&self, at: Position, bytes: &'a [u8]) -> Result<&'a [u8], InputError> {
        let known = self
            .header
            .streams
            .iter()
            .find(|known| known.stream == at.stream);
        let end = known.map_or(0, |known| known.offset);
        let seen = end.checked_sub(at.offset).filter(|_| end != UNKNOWN);
        let seen = usize::try_from(seen.ok_or(InputError::Gap)?).unwrap_or(usize::MAX);
        Ok(bytes.get(seen..).unwrap_or_default())
    }

    /// Passes new input to `write`, which returns how much it took, and queues the rest.
    pub(super) fn accept(
        &mut self,
        at: Option<Position>,
        bytes: &[u8],
        write: impl FnOnce(&[u8]) -> usize,
    ) -> Result<(), InputError> {
        let mut rest = at.map_or(Ok(bytes), |at| self.unseen(at, bytes))?;
        if rest.is_empty() {
            return Ok(());
        }
        if self.header.end + rest.len() as u64 > QUEUE_LEN_MAX {
            return Err(InputError::Full);
        }
        if let Some(at) = at {
            self.set_offset(at.stream, UNKNOWN);
            self.save(false)?;
        }
        if !self.has_queue() {
            rest = &rest[write(rest)..];
        }
        self.file
            .write_all_at(rest, HEADER_LEN as u64 + self.header.end)?;
        self.header.end += rest.len() as u64;
        if let Some(at) = at {
            self.set_offset(at.stream, at.offset + bytes.len() as u64);
        }
        Ok(self.save(false)?)
    }

    /// Passes the start of the queue to `write`, which returns how much it took.
    pub(super) fn flush(&mut self, write: impl FnOnce(&[u8]) -> usize) -> io::Result<()> {
        let mut bytes = [0; 16 << 10];
        let left = usize::try_from(self.header.end - self.header.start).unwrap_or(usize::MAX);
        let len = left.min(bytes.len());
        self.file
            .read_exact_at(&mut bytes[..len], HEADER_LEN as u64 + self.header.start)?;
        self.save(true)?;
        self.header.start += write(&bytes[..len]) as u64;
        if !self.has_queue() {
            (self.header.start, self.header.end) = (0, 0);
            self.file.set_len(HEADER_LEN as u64)?;
        }
        self.save(false)
    }

    fn set_offset(&mut self, stream: u64, offset: u64) {
        let streams = &mut self.header.streams;
        streams.retain(|known| known.stream != stream);
        if streams.len() >= STREAM_COUNT_MAX {
            streams.remove(0);
        }
        streams.push(Position { stream, offset });
    }

    fn save(&mut self, is_writing: bool) -> io::Result<()> {
        self.header.is_writing = is_writing;
        let mut bytes = [0; HEADER_LEN];
        let bytes = postcard::to_slice(&self.header, &mut bytes).expect("the header is bounded");
        self.file.write_all_at(bytes, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::terminal::spawn::memory_file;

    const fn at(offset: u64) -> Position {
        Position { stream: 7, offset }
    }

    fn open(file: &File) -> Ledger {
        Ledger::open(file.try_clone().unwrap()).unwrap()
    }

    #[test]
    fn resent_and_queued_input_is_written_once_across_daemons() {
        let (file, mut written) = (memory_file().unwrap(), Vec::new());
        let mut slow = |bytes: &[u8]| {
            written.push(bytes[0]);
            1
        };
        for (offset, text) in [(0, "ab"), (0, "ab"), (1, "bcd"), (2, "c"), (4, "e")] {
            open(&file)
                .accept(Some(at(offset)), text.as_bytes(), &mut slow)
                .unwrap();
        }
        let gap = open(&file).accept(Some(at(6)), b"g", &mut slow);
        assert!(matches!(gap, Err(InputError::Gap)));
        while open(&file).has_queue() {
            open(&file).flush(&mut slow).unwrap();
        }
        assert_eq!(written, b"abcde");
    }

    #[test]
    fn a_kill_during_a_write_refuses_the_stream() {
        let file = memory_file().unwrap();
        let killed = |_: &[u8]| {
            assert!(open(&file).unseen(at(0), b"a").is_err());
            0
        };
        open(&file).accept(Some(at(0)), b"a", killed).unwrap();
        open(&file).flush(killed).unwrap();
    }

    #[test]
    fn the_format_is_stable() {
        let file = memory_file().unwrap();
        file.write_all_at(&[0, 1, 3, 1, 7, 5], 0).unwrap();
        file.write_all_at(b"abc", 1024).unwrap();
        let mut ledger = open(&file);
        assert_eq!(ledger.unseen(at(4), b"xy").unwrap(), b"y");
        let write = |bytes: &[u8]| if bytes == b"bc" { 2 } else { 0 };
        ledger.flush(write).unwrap();
        assert!(!ledger.has_queue());
    }
}
