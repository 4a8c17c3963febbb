//! The in-memory file from which the next daemon rebuilds a terminal's emulator.
//!
//! It contains a header, escape sequences that redraw a checkpoint, and the output since then, up
//! to the end of the file. It does not depend on the emulator's internals, so it survives upgrades.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::Instant;

/// The space reserved for the header.
const HEADER_LEN: usize = 64;
/// The bytes of output after which a new checkpoint is due.
const OUTPUT_LEN: u64 = 256 << 10;
/// The bytes of output after which recording pauses until the next checkpoint.
const OUTPUT_LEN_MAX: u64 = 4 << 20;
/// The time between checkpoints during a flood, which is not recorded.
const FLOOD_INTERVAL: Duration = Duration::from_millis(100);

/// Output that recreates a screen in an empty emulator of the given size.
#[derive(Debug)]
pub(super) struct Checkpoint {
    /// The absolute number, in the session, of the first line that is drawn.
    pub(super) first_line: u64,
    pub(super) columns: u16,
    pub(super) rows: u16,
    pub(super) bytes: Vec<u8>,
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Header {
    first_line: u64,
    columns: u16,
    rows: u16,
    /// The range of the file to replay. An `end` of `None` is the end of the file.
    start: u64,
    end: Option<u64>,
}

#[derive(Debug)]
pub(super) struct ScreenLog {
    file: File,
    header: Header,
    end: u64,
    /// The bytes recorded since the checkpoint, or `None` while recording is paused.
    output_len: Option<u64>,
    saved_at: Instant,
}

impl ScreenLog {
    /// Opens a log, and returns what it contains.
    pub(super) fn open(file: File) -> io::Result<(Self, Option<Checkpoint>)> {
        let len = file.metadata()?.len();
        let mut bytes = vec![0; usize::try_from(len).map_err(io::Error::other)?];
        file.read_exact_at(&mut bytes, 0)?;
        let header: Header = postcard::from_bytes(&bytes).unwrap_or_default();
        let end = header.end.unwrap_or(len).max(HEADER_LEN as u64);
        let index = |offset: u64| usize::try_from(offset).unwrap_or(usize::MAX);
        let content = bytes.get(index(header.start)..index(end));
        let checkpoint = content.filter(|_| header.rows > 0).map(|bytes| Checkpoint {
            first_line: header.first_line,
            columns: header.columns,
            rows: header.rows,
            bytes: bytes.to_vec(),
        });
        let is_open = checkpoint.is_some() && header.end.is_none();
        let output_len = is_open.then(|| end - header.start);
        Ok((
            Self {
                file,
                header,
                end,
                output_len,
                saved_at: Instant::now(),
            },
            checkpoint,
        ))
    }

    pub(super) fn record(&mut self, output: &[u8]) {
        if let Some(len) = self.output_len.take()
            && len < OUTPUT_LEN_MAX
            && self.file.write_all_at(output, self.end).is_ok()
        {
            self.end += output.len() as u64;
            self.output_len = Some(len + output.len() as u64);
        }
    }

    pub(super) const fn pause(&mut self) {
        self.output_len = None;
    }

    pub(super) fn needs_checkpoint(&self, is_flooding: bool) -> bool {
        match self.output_len {
            Some(len) => len >= OUTPUT_LEN,
            None => !is_flooding || self.saved_at.elapsed() >= FLOOD_INTERVAL,
        }
    }

    /// Replaces the contents. The old ones stay valid until the new ones are complete.
    pub(super) fn save(&mut self, checkpoint: &Checkpoint) -> io::Result<()> {
        self.pause();
        self.saved_at = Instant::now();
        self.write_header(Some(self.end))?;
        let len = checkpoint.bytes.len() as u64;
        let fits_before = HEADER_LEN as u64 + len <= self.header.start;
        let start = if fits_before {
            HEADER_LEN as u64
        } else {
            self.end
        };
        self.file.write_all_at(&checkpoint.bytes, start)?;
        let Checkpoint {
            first_line,
            columns,
            rows,
            ..
        } = *checkpoint;
        self.header = Header {
            first_line,
            columns,
            rows,
            start,
            end: None,
        };
        self.end = start + len;
        self.write_header(Some(self.end))?;
        self.file.set_len(self.end)?;
        self.write_header(None)?;
        self.output_len = Some(0);
        Ok(())
    }

    fn write_header(&self, end: Option<u64>) -> io::Result<()> {
        let (header, mut bytes) = (Header { end, ..self.header }, [0; HEADER_LEN]);
        postcard::to_slice(&header, &mut bytes).expect("the header is bounded");
        self.file.write_all_at(&bytes, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::terminal::spawn::memory_file;

    #[test]
    fn the_format_is_stable_and_its_size_is_bounded() {
        let file = memory_file().unwrap();
        file.write_all_at(&[9, 80, 24, 64, 1, 66], 0).unwrap();
        file.write_all_at(b"ab, torn", 64).unwrap();
        for _ in 0..100 {
            let (mut log, saved) = ScreenLog::open(file.try_clone().unwrap()).unwrap();
            let mut saved = saved.unwrap();
            assert_eq!((saved.first_line, saved.columns, saved.rows), (9, 80, 24));
            assert_eq!(saved.bytes, b"ab");
            saved.bytes.pop();
            log.save(&saved).unwrap();
            log.record(b"b");
            log.pause();
            log.record(b"after a gap");
        }
        assert!(file.metadata().unwrap().len() < 80);
    }
}
