//! Writes input to a pty, in order and without blocking.

use std::fs::File;
use std::io;
use std::os::fd::OwnedFd;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use apex_replica::protocol::request::TypedTerminalRequest;
use apex_replica::protocol::terminal::Input;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::stored::terminal::Position;
use rustix::io::Errno;
use rustix::process::Pid;
use rustix::termios::{LocalModes, tcgetattr, tcgetpgrp};
use tokio::net::unix::pipe;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::error::TerminalError;
use super::ledger::{InputError, Ledger};
use crate::lock::lock;

/// A terminal's input.
#[derive(Debug)]
pub struct Keys {
    pub(super) master: OwnedFd,
    ledger: Mutex<Ledger>,
    is_typed: AtomicBool,
    typing: Mutex<Typing>,
    /// The weightiest kind of key since the last look at it.
    kind: Mutex<Option<KeyKind>>,
    /// Signalled when input is queued or a line is entered.
    changed: Notify,
}

/// What some input is likely to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum KeyKind {
    /// Text, Backspace, or an escape sequence such as an arrow's.
    Editing,
    /// It has another control character, such as Enter or Ctrl-C, and may start or end a command.
    Control,
}

impl KeyKind {
    fn of(bytes: &[u8]) -> Self {
        let edits = |byte: &u8| matches!(byte, b'\x08' | b'\x1b' | b' '..);
        if bytes.iter().all(edits) {
            Self::Editing
        } else {
            Self::Control
        }
    }
}

/// The input since the last look at it.
#[derive(Debug, Default)]
pub(super) struct Typing {
    pub(super) has_keys: bool,
    /// The first line that was entered.
    pub(super) entered: Option<Entered>,
}

/// The moment just before a line reached the pty.
#[derive(Debug)]
pub(super) struct Entered {
    pub(super) at: Instant,
    pub(super) foreground: Option<Pid>,
    pub(super) has_line_editor: bool,
}

impl Keys {
    pub(super) fn new(master: OwnedFd, ledger: File) -> io::Result<Self> {
        Ok(Self {
            master,
            ledger: Mutex::new(Ledger::open(ledger)?),
            is_typed: AtomicBool::new(false),
            typing: Mutex::default(),
            kind: Mutex::default(),
            changed: Notify::new(),
        })
    }

    /// Writes as much input as the pty takes, and queues the rest.
    ///
    /// # Errors
    /// [`TerminalError::Full`] if the queue has no room.
    pub fn put(&self, bytes: &[u8]) -> Result<(), TerminalError> {
        self.is_typed.store(true, Ordering::Relaxed);
        self.note(bytes);
        self.accept(None, bytes).map_err(|_| TerminalError::Full)
    }

    /// Like [`Self::put`], but skips what was accepted before. Returns the reply, if one is due.
    pub(crate) fn receive(&self, input: &Input) -> Option<Result<Answer, ErrorMessage>> {
        self.is_typed
            .fetch_or(!input.bytes.is_empty(), Ordering::Relaxed);
        self.note(&input.bytes);
        match self.accept(input.position, &input.bytes) {
            Ok(()) if input.wants_reply => Some(TypedTerminalRequest::input().encode(&())),
            Ok(()) => None,
            Err(error) => Some(Err(ErrorMessage::new(ErrorCode::Limit, error.to_string()))),
        }
    }

    /// Returns whether all of the input was accepted before.
    pub(crate) fn has_received(&self, input: &Input) -> bool {
        let unseen = input
            .position
            .map(|at| lock(&self.ledger).unseen(at, &input.bytes));
        matches!(unseen, Some(Ok([])))
    }

    pub(super) fn accept(&self, at: Option<Position>, bytes: &[u8]) -> Result<(), InputError> {
        let mut ledger = lock(&self.ledger);
        ledger.accept(at, bytes, |bytes| self.write(bytes))?;
        if ledger.has_queue() || memchr::memchr2(b'\r', b'\n', bytes).is_some() {
            self.changed.notify_one();
        }
        Ok(())
    }

    fn note(&self, bytes: &[u8]) {
        if bytes.is_empty() {
            return;
        }

        let mut kind = lock(&self.kind);
        *kind = (*kind).max(Some(KeyKind::of(bytes)));
        drop(kind);

        let mut typing = lock(&self.typing);
        typing.has_keys = true;
        if typing.entered.is_none() && memchr::memchr2(b'\r', b'\n', bytes).is_some() {
            typing.entered = Some(Entered {
                at: Instant::now(),
                foreground: tcgetpgrp(&self.master).ok(),
                has_line_editor: self.has_line_editor(),
            });
        }
    }

    /// Returns whether the program reads single keys, as a shell does at its prompt.
    pub(super) fn has_line_editor(&self) -> bool {
        tcgetattr(&self.master)
            .is_ok_and(|termios| !termios.local_modes.contains(LocalModes::ICANON))
    }

    pub(super) fn take_typing(&self) -> Typing {
        std::mem::take(&mut lock(&self.typing))
    }

    pub(super) fn take_kind(&self) -> Option<KeyKind> {
        lock(&self.kind).take()
    }

    /// Returns whether something was typed since the last call.
    pub(super) fn take_typed(&self) -> bool {
        self.is_typed.swap(false, Ordering::Relaxed)
    }

    /// Waits until queued input was written, input was queued or a line was entered.
    pub(super) async fn flush(&self) {
        if !lock(&self.ledger).has_queue() {
            return self.changed.notified().await;
        }
        if let Err(error) = self.write_queued().await {
            tracing::error!("cannot write terminal input: {error}");
            self.changed.notified().await;
        }
    }

    async fn write_queued(&self) -> io::Result<()> {
        // A permanent registration would wake the runtime whenever the program reads a key.
        let writer = pipe::Sender::from_owned_fd_unchecked(self.master.try_clone()?)?;
        let mut len = 0;
        while len == 0 {
            let ready = writer.ready(tokio::io::Interest::WRITABLE).await?;
            lock(&self.ledger).flush(|bytes| {
                len = match writer.try_write(bytes) {
                    Ok(len) => len,
                    Err(error)
                        if error.kind() == io::ErrorKind::WouldBlock
                            && !ready.is_write_closed() =>
                    {
                        0
                    }
                    Err(_) => bytes.len(),
                };
                len
            })?;
        }
        Ok(())
    }

    /// Returns how many bytes the pty took. Input for a closed pty is discarded.
    fn write(&self, bytes: &[u8]) -> usize {
        match rustix::io::write(&self.master, bytes) {
            Ok(len) => len,
            Err(Errno::AGAIN | Errno::INTR) => 0,
            Err(_) => bytes.len(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_text_and_the_keys_that_move_in_it_count_as_editing() {
        for keys in ["a", "é", " ", "\x7f", "\x08", "\x1b[D"] {
            assert_eq!(KeyKind::of(keys.as_bytes()), KeyKind::Editing, "{keys:?}");
        }
        for keys in ["\r", "ls\n", "\t", "\x03", "\x04", "\x1a", "\x1b\r"] {
            assert_eq!(KeyKind::of(keys.as_bytes()), KeyKind::Control, "{keys:?}");
        }
    }
}
