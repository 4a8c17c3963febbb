//! Shortcuts for reading and changing buffers.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::proposals::{self, Board, Change, Edit};
use crate::session::EditCause;
use crate::types::Edited;
use crate::{BufferInfo, Error, ErrorKind, Result, Span, Splice, project, session};

/// The most code points that always fit in one read of 1 MiB.
const READ_COUNT: u64 = 1 << 18;

/// The result of [`project::buffer_settings`] as a map.
pub type Settings = BTreeMap<String, String>;

impl Span {
    /// Returns the span as indices for a [`crate::Rope`].
    pub fn range(self) -> Range<usize> {
        self.q0 as usize..self.q1 as usize
    }

    /// Returns whether the span is a single position.
    pub fn is_empty(self) -> bool {
        self.q0 == self.q1
    }
}

impl From<Range<usize>> for Span {
    fn from(range: Range<usize>) -> Self {
        Self {
            q0: range.start as u64,
            q1: range.end as u64,
        }
    }
}

impl BufferInfo {
    /// Returns whether the buffer has unsaved changes.
    pub fn is_modified(&self) -> bool {
        self.marks & 1 != 0
    }

    /// Returns whether it is named after a file, and is neither scratch nor a directory listing.
    pub fn is_file(&self) -> bool {
        self.marks & (2 | 4) == 0 && self.name.starts_with('/')
    }

    /// Returns whether its file has bytes that are not valid UTF-8.
    pub fn is_lossy(&self) -> bool {
        self.marks & 16 != 0
    }

    /// Returns its settings, such as `language`. This reads the disk, so keep the result.
    pub fn settings(&self) -> Result<Settings> {
        Ok(project::buffer_settings(self.id)?.into_iter().collect())
    }

    /// Reads a span of any length.
    ///
    /// Every read fails with [`ErrorKind::Stale`] once the buffer has a later version. Offsets into
    /// that text would mean other text to [`Self::replace`].
    pub fn read(&self, at: Span) -> Result<String> {
        read_chunks(self, at).collect()
    }

    /// Reads the whole text.
    pub fn text(&self) -> Result<String> {
        self.chunks().collect()
    }

    /// Reads the whole text in chunks of at most 1 MiB.
    pub fn chunks(&self) -> impl Iterator<Item = Result<String>> {
        read_chunks(
            self,
            Span {
                q0: 0,
                q1: self.length,
            },
        )
    }

    /// Proposes to replace a span of this version, and returns the proposal's id.
    pub fn replace(&self, at: Span, text: String) -> Result<u64> {
        proposals::propose(&[Change::Edit(Edit {
            buffer: self.id,
            base: self.version,
            splices: vec![Splice { at, text }],
        })])
    }
}

impl Edited {
    /// Returns what has made the edit. Call it in [`crate::Tool::event`], and react to typing with
    /// [`proposals::react`].
    pub fn cause(&self) -> Result<EditCause> {
        session::cause_of(self.buffer, self.after)
    }
}

fn read_chunks(buffer: &BufferInfo, at: Span) -> impl Iterator<Item = Result<String>> {
    (at.q0..at.q1).step_by(READ_COUNT as usize).map(move |q0| {
        if session::buffer(buffer.id)?.version != buffer.version {
            let message = "the text has changed since the buffer was taken; read it before waiting";
            return Err(Error::new(ErrorKind::Stale, message));
        }

        let q1 = at.q1.min(q0 + READ_COUNT);
        session::read(buffer.id, Span { q0, q1 })
    })
}

/// Proposes to show text in the output window of this name, and returns the proposal's id.
pub fn show_output(name: &str, text: String) -> Result<u64> {
    proposals::propose(&[Change::Board(Board {
        name: name.to_owned(),
        text,
        column: 0,
    })])
}
