//! The encoding of a buffer in parts, so that a long one is written and read a piece at a time.
//!
//! Put together the parts are what serde makes of a [`Buffer`]; a test holds the two equal. The
//! text is a part of its own, and so is each group of undo: together those may be as long.

use alloc::string::String;

use postcard::ser_flavors::{Flavor, Size};
use triomphe::Arc;

use super::Buffer;
use super::history::{Group, Groups, History};
use crate::ids::BufferId;
use crate::model::encoding::{Unread, Window, encode, take};
use crate::model::entry::BufferKind;
use crate::text::TextBuilder;

/// One part of a buffer with its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// Id, kind, name and the bytes of the text.
    Front,
    /// The text.
    Text,
    /// Versions, views, the newest group of undo and how many lie below it.
    Standing,
    /// One of those, from 0.
    Below(usize),
    /// How many groups are undone.
    UndoneCount,
    /// One of those, from 0.
    Undone(usize),
    /// The rest of the history, settings, annotations and authors.
    Back,
}

impl Part {
    /// Returns the part behind this one, given how many groups there are below and undone; none
    /// behind the last.
    const fn next(self, below: usize, undone: usize) -> Option<Self> {
        Some(match self {
            Self::Front => Self::Text,
            Self::Text => Self::Standing,
            Self::Standing if below > 0 => Self::Below(0),
            Self::Below(index) if index + 1 < below => Self::Below(index + 1),
            Self::Standing | Self::Below(_) => Self::UndoneCount,
            Self::UndoneCount if undone > 0 => Self::Undone(0),
            Self::Undone(index) if index + 1 < undone => Self::Undone(index + 1),
            Self::UndoneCount | Self::Undone(_) => Self::Back,
            Self::Back => return None,
        })
    }
}

impl Buffer {
    /// Returns the part behind another one; none behind the last.
    pub(crate) fn part_after(&self, part: Part) -> Option<Part> {
        let (_, below, undone) = self.history.parts();
        part.next(below.len(), undone.len())
    }

    /// Returns how many bytes a part is encoded in. That of the text costs nothing.
    ///
    /// # Panics
    /// Never: a buffer always encodes.
    pub(crate) fn part_len(&self, id: BufferId, part: Part) -> u64 {
        if part == Part::Text {
            return self.text.len_bytes();
        }
        let len = self.encode_part(id, part, Size::default());
        len.expect("a buffer always encodes") as u64
    }

    /// Writes a part. Returns whether it is written to its end.
    pub(crate) fn write_part(&self, id: BufferId, part: Part, window: Window<'_>) -> bool {
        if part == Part::Text {
            return window.write(|from| self.text.bytes_from(from));
        }
        self.encode_part(id, part, window).is_some()
    }

    fn encode_part<F: Flavor>(&self, id: BufferId, part: Part, flavor: F) -> Option<F::Output> {
        let (top, below, undone) = self.history.parts();
        match part {
            Part::Front => {
                let len = self.text.len_bytes();
                encode(&(id, self.kind, &self.name, len), flavor)
            }
            Part::Text => flavor.finalize().ok(),
            Part::Standing => {
                let versions = (self.version, self.content, self.clean);
                let standing = (versions, &self.saved, &self.views, top, below.len());
                encode(&standing, flavor)
            }
            Part::Below(index) => encode_group(below.get(index), flavor),
            Part::UndoneCount => encode(&undone.len(), flavor),
            Part::Undone(index) => encode_group(undone.get(index), flavor),
            Part::Back => {
                let kept = (&self.settings, &self.layers, &self.authors);
                encode(&(self.history.lost(), kept), flavor)
            }
        }
    }
}

fn encode_group<F: Flavor>(group: Option<&Arc<Group>>, flavor: F) -> Option<F::Output> {
    match group {
        Some(group) => encode(group, flavor),
        None => flavor.finalize().ok(),
    }
}

/// A buffer that is read part by part. What the bytes say of lengths allocates nothing: only bytes
/// that are there do.
#[derive(Debug)]
pub(crate) struct Reading {
    part: Part,
    id: BufferId,
    buffer: Buffer,
    text: TextBuilder,
    /// Bytes of the text that are to come.
    text_left: u64,
    top: Option<Arc<Group>>,
    below: Groups,
    undone: Groups,
    /// How many groups are to lie below and undone.
    below_count: usize,
    undone_count: usize,
}

impl Reading {
    /// Returns a buffer of which nothing is read.
    pub(crate) fn new() -> Self {
        Self {
            part: Part::Front,
            id: BufferId::default(),
            buffer: Buffer::new(BufferKind::Scratch, String::new()),
            text: TextBuilder::default(),
            text_left: 0,
            top: None,
            below: Groups::new_sync(),
            undone: Groups::new_sync(),
            below_count: 0,
            undone_count: 0,
        }
    }

    /// Reads the rest of the buffer, and advances `bytes`. If they end too early, the call can be
    /// repeated with more.
    pub(crate) fn read(&mut self, bytes: &mut &[u8]) -> Result<(BufferId, Buffer), Unread> {
        loop {
            self.read_part(bytes)?;
            match self.part.next(self.below_count, self.undone_count) {
                Some(next) => self.part = next,
                None => break,
            }
        }
        let whole = core::mem::replace(self, Self::new());
        Ok((whole.id, whole.buffer))
    }

    fn read_part(&mut self, bytes: &mut &[u8]) -> Result<(), Unread> {
        let buffer = &mut self.buffer;
        match self.part {
            Part::Front => {
                let (id, kind, name, len) = take(bytes)?;
                (self.id, self.text_left, *buffer) = (id, len, Buffer::new(kind, name));
            }
            Part::Text => self.read_text(bytes)?,
            Part::Standing => {
                let (versions, saved, views, top, below_count) = take(bytes)?;
                (buffer.version, buffer.content, buffer.clean) = versions;
                (buffer.saved, buffer.views) = (saved, views);
                (self.top, self.below_count) = (top, below_count);
            }
            Part::Below(_) => self.below.push_back_mut(take(bytes)?),
            Part::UndoneCount => self.undone_count = take(bytes)?,
            Part::Undone(_) => self.undone.push_back_mut(take(bytes)?),
            Part::Back => {
                let (lost, kept) = take(bytes)?;
                let groups = (self.top.take(), self.below.clone(), self.undone.clone());
                buffer.history = History::of(groups, lost);
                (buffer.settings, buffer.layers, buffer.authors) = kept;
            }
        }
        Ok(())
    }

    fn read_text(&mut self, bytes: &mut &[u8]) -> Result<(), Unread> {
        let left = usize::try_from(self.text_left).unwrap_or(usize::MAX);
        let (piece, rest) = bytes.split_at(left.min(bytes.len()));
        *bytes = rest;
        self.text_left -= piece.len() as u64;
        let bad = |_| Unread::Damaged;
        self.text.push(piece).map_err(bad)?;
        if self.text_left > 0 {
            return Err(Unread::Incomplete);
        }
        self.buffer.text = core::mem::take(&mut self.text).finish().map_err(bad)?;
        Ok(())
    }
}
