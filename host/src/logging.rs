//! What the daemon tells whoever looks after it: lines with a level and fields, on standard error.
//!
//! 1. `tracing` makes the lines, and a thread of its own writes them: a disk that is full or slow
//!    keeps no session waiting. Lines that wait for too long are dropped and counted.
//! 2. Who starts the daemon in the background sends standard error to `apexd.log` in the runtime
//!    directory. That file is kept short, and is made again when something removed it.
//! 3. Nothing that a user typed is in a line: names, ids, and what the system says. The words of a
//!    panic may quote a text; so only those are told that the program has itself.
//!
//! (The word "log" stays with the logs of sessions.)

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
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

/// Length of the file at which another one begins, in bytes. The one before stays, so that both
/// have twice as much at most, and a line.
pub const FILE_LEN_MAX: u64 = 1 << 20;
/// Most lines that wait to be written.
const LINE_COUNT_MAX: usize = 1024;
/// How long the last lines may take to be written, in milliseconds.
const END_WAIT_MS: u64 = 1_000;

/// What the thread that writes hears.
#[derive(Debug)]
enum Line {
    Text(Vec<u8>),
    /// Nothing more comes; answered when all before it is written.
    End(SyncSender<()>),
}

/// The way to the thread that writes.
#[derive(Clone, Debug)]
struct Pen {
    lines: SyncSender<Line>,
    /// Lines that were dropped and not told of.
    lost_count: Arc<AtomicU64>,
}

impl Write for Pen {
    /// Takes a whole line, or drops it.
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

/// The diary of this process. Dropped, it waits until the last lines are written.
#[derive(Debug)]
pub struct Diary {
    lines: SyncSender<Line>,
}

impl Diary {
    /// Begins to write what is said up to a level, panics included. `file` is kept short if
    /// standard error goes there.
    ///
    /// # Errors
    /// The system has no thread left.
    ///
    /// # Panics
    /// When the process has a diary already.
    pub fn begin(level: LevelFilter, file: Option<PathBuf>) -> io::Result<Self> {
        let (lines, received) = sync_channel(LINE_COUNT_MAX);
        let pen = Pen {
            lines: lines.clone(),
            lost_count: Arc::default(),
        };
        let lost_count = Arc::clone(&pen.lost_count);
        let file = file.filter(|file| is_stderr(file));
        let writer = thread::Builder::new().name("diary".into());
        writer.spawn(move || write(&received, &lost_count, file.as_deref()))?;
        let layer = tracing_subscriber::fmt::layer()
            .with_target(false)
            .with_writer(move || pen.clone());
        // Only what apex says itself: nobody has looked at what other packages quote.
        let ours = Targets::new().with_target("apex", level);
        tracing_subscriber::registry().with(ours).with(layer).init();
        std::panic::set_hook(Box::new(|panic| {
            let place = panic.location().map(ToString::to_string);
            let words = panic.payload().downcast_ref::<&str>().copied();
            let words = words.unwrap_or("message omitted because it may contain buffer text");
            tracing::error!(place, "panic: {words}");
        }));
        Ok(Self { lines })
    }
}

impl Drop for Diary {
    fn drop(&mut self) {
        let (reply, written) = sync_channel(1);
        if self.lines.try_send(Line::End(reply)).is_ok() {
            // A disk that hangs keeps nobody from ending.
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
                // Who asked may have stopped waiting.
                let _ = reply.send(());
                return;
            }
        };
        if let Some(file) = file {
            // Where that fails, lines go on as before.
            drop(renew(file));
        }
        // Nobody can be told when standard error is gone, or its disk is full.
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

/// Returns whether standard error goes to a file; only its user may read that from now on.
fn is_stderr(file: &Path) -> bool {
    let (Ok(stderr), Ok(there)) = (rustix::fs::fstat(io::stderr()), fs::metadata(file)) else {
        return false;
    };
    let is_same = (stderr.st_dev, stderr.st_ino) == (there.dev(), there.ino());
    is_same && rustix::fs::fchmod(io::stderr(), Mode::from_raw_mode(0o600)).is_ok()
}

/// Lets standard error go on in another file when this one is long, or was removed.
fn renew(file: &Path) -> io::Result<()> {
    match fs::metadata(file) {
        Ok(metadata) if metadata.len() < FILE_LEN_MAX => return Ok(()),
        Ok(_) => fs::rename(file, file.with_extension("log.old"))?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    let mut options = OpenOptions::new();
    let fresh = options.create(true).append(true).mode(0o600).open(file)?;
    Ok(rustix::stdio::dup2_stderr(fresh)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_has_something_to_say_waits_for_no_disk() {
        let (lines, received) = sync_channel(2);
        let mut pen = Pen {
            lines,
            lost_count: Arc::default(),
        };
        // Nobody reads: it is as if the disk hung.
        for number in 0..5 {
            pen.write_all(format!("{number}\n").as_bytes()).unwrap();
        }
        assert_eq!(pen.lost_count.load(Ordering::Relaxed), 3);
        assert!(matches!(received.recv(), Ok(Line::Text(text)) if text == b"0\n"));
    }
}
