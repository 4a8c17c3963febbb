//! Structured logging to standard error.
//!
//! 1. `tracing` formats the lines and a separate thread writes them, so a slow or full disk delays
//!    no session. When the queue is full, lines are dropped and counted.
//! 2. A daemon started in the background has `apexd.log` in the runtime directory as its standard
//!    error. That file is rotated, and recreated if it is removed.
//! 3. The log never contains buffer text, only names, ids and system errors. A formatted panic
//!    message may quote a buffer, so only literal ones are logged.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;

use rustix::fs::Mode;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;

/// The length at which the log is rotated, in bytes. One older file is retained.
pub const FILE_LEN_MAX: u64 = 1 << 20;
/// Most lines that wait to be written.
const LINE_COUNT_MAX: usize = 1024;
/// How long the last lines may take to be written, in milliseconds.
const END_WAIT_MS: u64 = 1_000;

#[derive(Debug)]
enum Line {
    Text(Vec<u8>),
    /// Stops the thread, which replies when the earlier lines are written.
    End(SyncSender<()>),
}

/// The sending end of the logging thread's queue.
#[derive(Clone, Debug)]
struct Queue {
    lines: SyncSender<Line>,
    /// The dropped lines that have not been reported yet.
    lost_count: Arc<AtomicU64>,
}

impl Write for Queue {
    /// Queues a whole line, or drops it.
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.lines.try_send(Line::Text(line.to_vec())).is_err() {
            self.lost_count.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// The process's logger. Dropping it waits for the last lines to be written.
#[derive(Debug)]
pub struct Logger {
    lines: SyncSender<Line>,
}

impl Logger {
    /// Starts logging, including panics. `file` is rotated if it is standard error.
    ///
    /// # Errors
    /// The thread cannot be started.
    ///
    /// # Panics
    /// The process already has a logger.
    pub fn begin(level: LevelFilter, file: Option<PathBuf>) -> io::Result<Self> {
        let (lines, received) = sync_channel(LINE_COUNT_MAX);
        let queue = Queue {
            lines: lines.clone(),
            lost_count: Arc::default(),
        };
        let lost_count = Arc::clone(&queue.lost_count);
        let file = file.filter(|file| is_stderr(file));
        let writer = thread::Builder::new().name("logger".into());
        writer.spawn(move || write(&received, &lost_count, file.as_deref()))?;
        let layer = tracing_subscriber::fmt::layer()
            .with_target(false)
            .with_writer(move || queue.clone());
        // Other crates' messages might quote buffer text.
        let ours = Targets::new().with_target("apex", level);
        tracing_subscriber::registry().with(ours).with(layer).init();
        std::panic::set_hook(Box::new(|panic| {
            let place = panic.location().map(ToString::to_string);
            let message = panic.payload().downcast_ref::<&str>().copied();
            let message = message.unwrap_or("message omitted because it may contain buffer text");
            tracing::error!(place, "panic: {message}");
        }));
        Ok(Self { lines })
    }
}

impl Drop for Logger {
    fn drop(&mut self) {
        let (reply, written) = sync_channel(1);
        if self.lines.try_send(Line::End(reply)).is_ok() {
            // A hung disk must not prevent the exit.
            let _ = written.recv_timeout(Duration::from_millis(END_WAIT_MS));
        }
    }
}

/// Writes lines to standard error until the end.
fn write(lines: &Receiver<Line>, lost_count: &AtomicU64, file: Option<&Path>) {
    while let Ok(line) = lines.recv() {
        let text = match line {
            Line::Text(text) => text,
            Line::End(reply) => {
                // The logger may have stopped waiting.
                let _ = reply.send(());
                return;
            }
        };
        if let Some(file) = file {
            // If this fails, the current file stays in use.
            drop(rotate(file));
        }
        // There is nowhere to report a failure of standard error.
        let mut stderr = io::stderr().lock();
        let count = lost_count.swap(0, Ordering::Relaxed);
        if count > 0 {
            drop(writeln!(
                stderr,
                "{count} log lines were dropped because writing the log was too slow"
            ));
        }
        drop(stderr.write_all(&text));
    }
}

/// Returns whether a file is standard error, and if so makes it private.
fn is_stderr(file: &Path) -> bool {
    let (Ok(stderr), Ok(there)) = (rustix::fs::fstat(io::stderr()), rustix::fs::stat(file)) else {
        return false;
    };
    let is_same = (stderr.st_dev, stderr.st_ino) == (there.st_dev, there.st_ino);
    is_same && rustix::fs::fchmod(io::stderr(), Mode::from_raw_mode(0o600)).is_ok()
}

/// Redirects standard error to a new file if the log is too long or was removed.
fn rotate(file: &Path) -> io::Result<()> {
    match fs::metadata(file) {
        Ok(metadata) if metadata.len() < FILE_LEN_MAX => return Ok(()),
        Ok(_) => fs::rename(file, file.with_extension("log.old"))?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    let mut options = apex_sys::private::options();
    let fresh = options.create(true).append(true).open(file)?;
    Ok(rustix::stdio::dup2_stderr(fresh)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logging_never_waits_for_the_disk() {
        let (lines, received) = sync_channel(2);
        let mut queue = Queue {
            lines,
            lost_count: Arc::default(),
        };
        // Nothing reads the queue, as if the disk hung.
        for number in 0..5 {
            queue.write_all(format!("{number}\n").as_bytes()).unwrap();
        }
        assert_eq!(queue.lost_count.load(Ordering::Relaxed), 3);
        assert!(matches!(received.recv(), Ok(Line::Text(text)) if text == b"0\n"));
    }
}
