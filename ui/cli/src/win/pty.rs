//! The program's pty: starting it, writing to it and reading its echo mode.

use std::io::{self, Read as _, Write as _};
use std::thread;

use apex_replica::text::encode;
use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use rustix::termios::{InputModes, LocalModes};
use tokio::sync::mpsc;

use super::echo::Echoing;

/// Bytes of output that are read at once.
const READ_LEN: usize = 64 << 10;
/// Pieces of output that may wait for the session. The program blocks when the queue is full.
const PIECE_COUNT_MAX: usize = 4;

/// A program on a pty.
pub(super) struct Pty {
    pub(super) child: Box<dyn Child + Send + Sync>,
    pub(super) output: mpsc::Receiver<Vec<u8>>,
    /// Unbounded, because it holds only what the user typed. Blocking here would stop the output
    /// from being read, which the program may be waiting for.
    input: std::sync::mpsc::Sender<Vec<u8>>,
    master: Box<dyn MasterPty + Send>,
}

impl Pty {
    pub(super) fn start(command: CommandBuilder) -> io::Result<Self> {
        let failed = |error| io::Error::other(format!("cannot start the program: {error}"));
        let pair = native_pty_system()
            .openpty(PtySize::default())
            .map_err(failed)?;
        let child = pair.slave.spawn_command(command).map_err(failed)?;
        let mut writer = pair.master.take_writer().map_err(failed)?;
        let mut reader = pair.master.try_clone_reader().map_err(failed)?;
        let (pieces, output) = mpsc::channel(PIECE_COUNT_MAX);
        thread::spawn(move || {
            let mut bytes = vec![0; READ_LEN];
            // Reading fails once the program has exited.
            while let Ok(len @ 1..) = reader.read(&mut bytes) {
                if pieces.blocking_send(bytes[..len].to_vec()).is_err() {
                    return;
                }
            }
        });
        let (input, typed) = std::sync::mpsc::channel::<Vec<u8>>();
        thread::spawn(move || typed.iter().try_for_each(|bytes| writer.write_all(&bytes)));
        Ok(Self {
            child,
            output,
            input,
            master: pair.master,
        })
    }

    /// Queues input. It is dropped if the program has exited.
    pub(super) fn write(&self, text: &str) {
        drop(self.input.send(encode(text)));
    }

    pub(super) fn echoing(&self) -> Echoing {
        let Some(termios) = self.master.get_termios() else {
            return Echoing::Off;
        };
        let local = LocalModes::from_bits_retain(termios.local_flags.bits());
        let input = InputModes::from_bits_retain(termios.input_flags.bits());
        // Line editors and ssh change how Enter is translated. Prompts that only read single keys,
        // such as `read -s -n`, leave it alone.
        let is_enter_plain = input & (InputModes::ICRNL | InputModes::INLCR) == InputModes::ICRNL;
        if local.contains(LocalModes::ECHO) {
            Echoing::Kernel
        } else if local.contains(LocalModes::ICANON) || is_enter_plain {
            Echoing::Off
        } else {
            Echoing::Program
        }
    }
}
