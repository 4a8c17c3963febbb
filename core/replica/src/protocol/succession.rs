//! What a program of any release may ask a daemon of any other: what would stopping it lose?
//!
//! The asker sends a preamble with the protocol [`INQUIRY`]. The daemon sends a frame with its
//! [`Incumbent`], and one with its [`Stakes`] once its sessions have answered. It then keeps the
//! connection open until it exits. None of this may ever change.

mod protocol_2;

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::wire::{self, Preamble, PreambleReader};
use crate::limits;

/// The protocol number in the preamble of an inquiry.
pub const INQUIRY: u16 = 0;
const KIND_ANSWER: u16 = 0x8006;

/// The running daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incumbent {
    pub process: u32,
    /// Whether SIGUSR1 stops it and leaves its terminals to the next daemon. Otherwise that signal
    /// may kill it, and only SIGTERM is safe.
    pub hands_over: bool,
}

/// What a session has that its journal has not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stakes {
    /// The running commands and terminals.
    pub program_count: u64,
    pub has_ui: bool,
    /// The names of the private buffers whose text is in no file.
    pub unsaved_private: Vec<String>,
}

/// A daemon's answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Testament {
    pub preamble: Preamble,
    pub incumbent: Incumbent,
    /// One for each session, or `None` if one of them is stuck.
    pub stakes: Option<Vec<Stakes>>,
}

/// A new connection to a daemon. Its methods block, and return `None` on any failure.
pub trait Line {
    fn send(&mut self, bytes: &[u8]) -> Option<()>;

    /// Fills the whole buffer.
    fn receive(&mut self, buffer: &mut [u8]) -> Option<()>;
}

/// Returns the frame of the daemon's first answer.
#[must_use]
pub fn encode_incumbent(incumbent: Incumbent) -> Vec<u8> {
    wire::frame(KIND_ANSWER, &incumbent)
}

/// Returns the frame of its second.
#[must_use]
pub fn encode_stakes(stakes: Option<&[Stakes]>) -> Vec<u8> {
    wire::frame(KIND_ANSWER, &stakes)
}

/// Asks a daemon. Returns `None` if it does not even say which process it is.
pub fn inquire(line: &mut impl Line) -> Option<Testament> {
    let preamble = receive_preamble(line)?;
    let (incumbent, stakes) = if preamble.protocol == protocol_2::PROTOCOL {
        protocol_2::inquire(line, &preamble)?
    } else {
        let inquiry = Preamble {
            protocol: INQUIRY,
            ..Preamble::new("")
        };
        line.send(&inquiry.encode())?;
        let incumbent = receive(line, KIND_ANSWER)?;
        (incumbent, receive(line, KIND_ANSWER).flatten())
    };
    Some(Testament {
        preamble,
        incumbent,
        stakes,
    })
}

fn receive_preamble(line: &mut impl Line) -> Option<Preamble> {
    let (mut reader, mut byte) = (PreambleReader::default(), [0]);
    loop {
        line.receive(&mut byte)?;
        if let Some((preamble, ..)) = reader.push(&byte).ok()? {
            return Some(preamble);
        }
    }
}

/// Decodes the start of the next frame of a kind, and skips the other kinds.
fn receive<T: DeserializeOwned>(line: &mut impl Line, kind: u16) -> Option<T> {
    loop {
        let mut len = [0; 4];
        line.receive(&mut len)?;
        let len = u32::from_le_bytes(len) as usize;
        let mut frame = (len <= limits::FRAME_LEN_MAX).then(|| vec![0; len])?;
        line.receive(&mut frame)?;
        if let Some(payload) = frame.strip_prefix(&kind.to_le_bytes()) {
            return postcard::from_bytes(payload).ok();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a daemon will say, and what it has been told.
    struct Recording<'a>(&'a [u8], Vec<u8>);

    impl Line for Recording<'_> {
        fn send(&mut self, bytes: &[u8]) -> Option<()> {
            self.1.extend(bytes);
            Some(())
        }

        fn receive(&mut self, buffer: &mut [u8]) -> Option<()> {
            buffer.copy_from_slice(self.0.split_off(..buffer.len())?);
            Some(())
        }
    }

    const LATER_DAEMON: &[u8] = b"\0apex\x0e\r\n\x63\0\x63\0\x09\0\0\0\x01d";
    const INCUMBENT: &[u8] = b"\x04\0\0\0\x06\x80\x07\x01";
    const STAKES: &[u8] = b"\x0a\0\0\0\x06\x80\x01\x01\x02\x01\x01\x02/a";

    fn expected() -> (Incumbent, Vec<Stakes>) {
        let incumbent = Incumbent {
            process: 7,
            hands_over: true,
        };
        let stakes = Stakes {
            program_count: 2,
            has_ui: true,
            unsaved_private: vec!["/a".into()],
        };
        (incumbent, vec![stakes])
    }

    #[test]
    fn the_bytes_of_an_inquiry_never_change() {
        let (incumbent, stakes) = expected();
        assert_eq!(encode_incumbent(incumbent), INCUMBENT);
        assert_eq!(encode_stakes(Some(&stakes)), STAKES);

        let said = [LATER_DAEMON, INCUMBENT, STAKES].concat();
        let mut line = Recording(&said, Vec::new());
        let answer = inquire(&mut line).unwrap();
        assert_eq!((answer.incumbent, answer.stakes), (incumbent, Some(stakes)));
        assert!(line.1.starts_with(b"\0apex\x0e\r\n\0\0\0\0"));
    }

    #[test]
    fn a_daemon_whose_sessions_are_stuck_still_names_its_process() {
        let said = [LATER_DAEMON, INCUMBENT].concat();
        let answer = inquire(&mut Recording(&said, Vec::new())).unwrap();
        assert_eq!((answer.incumbent, answer.stakes), (expected().0, None));
        assert_eq!(inquire(&mut Recording(LATER_DAEMON, Vec::new())), None);
    }
}
