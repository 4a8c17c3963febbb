//! Makes a stream of 0.3 from a file's stream of 0.2.
//!
//! In 0.3 a stream carries only items. A separate future says whether it ended with an error.

use std::pin::{Pin, pin};
use std::task::{Context, Poll};
use std::{future, io, iter};

use tokio::sync::oneshot;
use wasmtime::StoreContextMut;
use wasmtime::component::{
    Destination, FutureReader, Source, StreamConsumer, StreamProducer, StreamReader, StreamResult,
};
use wasmtime_wasi::p2::bindings::filesystem::types::ErrorCode;
use wasmtime_wasi::p2::{DynInputStream, DynOutputStream, FsResult, StreamError};
use wasmtime_wasi::p3::bindings::filesystem::types::DirectoryEntry;
use wasmtime_wasi::runtime::poll_noop;

use super::conversions::{Answer, answer, error_code};
use crate::data::Data;

/// The most that one read or write copies, however large the guest's buffer is.
const CHUNK_LEN_MAX: usize = 64 << 10;

/// The result of a stream, which the guest gets when the stream has ended.
pub(super) type Outcome = FutureReader<Answer<()>>;

/// Returns the result of a file operation of 0.2.
///
/// A host function of 0.3 cannot keep the store while it waits. It does not have to, because a
/// program's file operations block its thread, so their futures are ready at once.
pub(super) fn finish<T>(operation: impl Future<Output = T>) -> wasmtime::Result<T> {
    let result = poll_noop(pin!(operation));
    result.ok_or_else(|| wasmtime::format_err!("a file operation did not finish at once"))
}

pub(super) fn read(
    mut store: StoreContextMut<'_, Data>,
    input: FsResult<DynInputStream>,
) -> wasmtime::Result<(StreamReader<u8>, Outcome)> {
    let (mut failure, outcome) = Failure::new(&mut store)?;
    let bytes = match answer(input)? {
        Ok(input) => StreamReader::new(store, Reader { input, failure })?,
        Err(code) => {
            failure.report(Err(code));
            StreamReader::new(store, iter::empty())?
        }
    };
    Ok((bytes, outcome))
}

pub(super) fn write(
    mut store: StoreContextMut<'_, Data>,
    mut bytes: StreamReader<u8>,
    output: FsResult<DynOutputStream>,
) -> wasmtime::Result<Outcome> {
    let (mut failure, outcome) = Failure::new(&mut store)?;
    match answer(output)? {
        Ok(output) => bytes.pipe(store, Writer { output, failure })?,
        Err(code) => {
            failure.report(Err(code));
            bytes.close(store)?;
        }
    }
    Ok(outcome)
}

/// Returns the entries of a directory that were read before `result`.
pub(super) fn list(
    mut store: StoreContextMut<'_, Data>,
    entries: Vec<DirectoryEntry>,
    result: FsResult<()>,
) -> wasmtime::Result<(StreamReader<DirectoryEntry>, Outcome)> {
    let outcome = FutureReader::new(&mut store, future::ready(answer(result)))?;
    Ok((StreamReader::new(store, entries)?, outcome))
}

/// Completes an [`Outcome`]. If it is dropped without a report, the stream has succeeded.
struct Failure(Option<oneshot::Sender<Answer<()>>>);

impl Failure {
    fn new(store: &mut StoreContextMut<'_, Data>) -> wasmtime::Result<(Self, Outcome)> {
        let (sender, receiver) = oneshot::channel();
        let result = async { wasmtime::error::Ok(receiver.await.unwrap_or(Ok(()))) };
        Ok((Self(Some(sender)), FutureReader::new(store, result)?))
    }

    fn report(&mut self, result: Answer<()>) {
        if let Some(sender) = self.0.take() {
            // The guest need not wait for the outcome.
            drop(sender.send(result));
        }
    }

    /// Ends the stream. In 0.2, the end of a file is an error too.
    fn end(&mut self, error: StreamError) -> wasmtime::Result<StreamResult> {
        match error {
            StreamError::Closed => self.report(Ok(())),
            StreamError::LastOperationFailed(error) => {
                let cause = error.downcast_ref::<io::Error>();
                let code = cause.map_or(ErrorCode::Io, ErrorCode::from);
                self.report(Err(error_code(code)));
            }
            StreamError::Trap(error) => return Err(error),
        }
        Ok(StreamResult::Dropped)
    }
}

struct Reader {
    input: DynInputStream,
    failure: Failure,
}

impl StreamProducer<Data> for Reader {
    type Item = u8;
    type Buffer = Option<u8>;

    fn poll_produce<'a>(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        store: StoreContextMut<'a, Data>,
        destination: Destination<'a, u8, Self::Buffer>,
        _is_cancelled: bool,
    ) -> Poll<wasmtime::Result<StreamResult>> {
        let mut destination = destination.as_direct(store, CHUNK_LEN_MAX);
        let room = destination.remaining()?;
        // The guest only asks whether it can read.
        if room.is_empty() {
            return Poll::Ready(Ok(StreamResult::Completed));
        }

        match finish(self.input.blocking_read(room.len().min(CHUNK_LEN_MAX)))? {
            Ok(chunk) => {
                room[..chunk.len()].copy_from_slice(&chunk);
                destination.mark_written(chunk.len());
                Poll::Ready(Ok(StreamResult::Completed))
            }
            Err(error) => Poll::Ready(self.failure.end(error)),
        }
    }
}

struct Writer {
    output: DynOutputStream,
    failure: Failure,
}

impl StreamConsumer<Data> for Writer {
    type Item = u8;

    fn poll_consume(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        store: StoreContextMut<'_, Data>,
        source: Source<'_, u8>,
        _is_cancelled: bool,
    ) -> Poll<wasmtime::Result<StreamResult>> {
        let mut source = source.as_direct(store);
        let offered = source.remaining()?;
        let len = offered.len().min(CHUNK_LEN_MAX);
        let chunk = offered[..len].to_vec();

        match finish(self.output.blocking_write_and_flush(chunk.into()))? {
            Ok(()) => {
                source.mark_read(len);
                Poll::Ready(Ok(StreamResult::Completed))
            }
            Err(error) => Poll::Ready(self.failure.end(error)),
        }
    }
}
