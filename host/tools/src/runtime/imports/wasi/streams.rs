//! The streams of open files, which check a permission or a quota each time that they are used.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::sync::Arc;

use hyper::body::Bytes;
use wasmtime_wasi::async_trait;
use wasmtime_wasi::p2::{InputStream, OutputStream, Pollable, StreamError, StreamResult};

use crate::runtime::descriptors::Pass;
use crate::runtime::scratch::Scratch;

const PIECE_LEN_MAX: usize = 256 << 10;

pub(super) struct ProjectReader {
    pub(super) file: Arc<File>,
    pub(super) pass: Arc<Pass>,
    pub(super) offset: u64,
}

impl InputStream for ProjectReader {
    fn read(&mut self, wanted_len: usize) -> StreamResult<Bytes> {
        self.pass.check().map_err(failed)?;
        let mut piece = vec![0; wanted_len.min(PIECE_LEN_MAX)];
        let len = self.file.read_at(&mut piece, self.offset).map_err(failed)?;
        if len == 0 && wanted_len > 0 {
            return Err(StreamError::Closed);
        }

        self.offset += len as u64;
        piece.truncate(len);
        Ok(piece.into())
    }
}

#[async_trait]
impl Pollable for ProjectReader {
    async fn ready(&mut self) {}
}

pub(super) struct ScratchWriter {
    pub(super) file: Arc<File>,
    pub(super) scratch: Arc<Scratch>,
    /// `None` appends.
    pub(super) offset: Option<u64>,
}

impl ScratchWriter {
    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        let start = match self.offset {
            Some(offset) => offset,
            None => self.file.metadata()?.len(),
        };
        let end = start.saturating_add(bytes.len() as u64);

        self.scratch.charge_growth(&self.file, end)?;
        self.file.write_all_at(bytes, start)?;
        if let Some(offset) = &mut self.offset {
            *offset = end;
        }
        Ok(())
    }
}

impl OutputStream for ScratchWriter {
    fn write(&mut self, bytes: Bytes) -> StreamResult<()> {
        self.write_all(&bytes).map_err(failed)
    }

    fn flush(&mut self) -> StreamResult<()> {
        Ok(())
    }

    fn check_write(&mut self) -> StreamResult<usize> {
        Ok(PIECE_LEN_MAX)
    }
}

#[async_trait]
impl Pollable for ScratchWriter {
    async fn ready(&mut self) {}
}

fn failed(error: io::Error) -> StreamError {
    StreamError::LastOperationFailed(error.into())
}
