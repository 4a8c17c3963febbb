//! The same inquiry for releases up to 0.6.0, made of three of their ordinary requests.
//!
//! postcard encodes a variant as its index and then its fields, so tuples stand for the messages.

use alloc::string::String;
use alloc::vec::Vec;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{Incumbent, Line, Stakes, receive};
use crate::ids::SessionId;
use crate::protocol::wire::{self, Preamble};

pub(super) const PROTOCOL: u16 = 2;
const KIND_QUERY: u16 = 0x8001;
const KIND_REPLY: u16 = 0x8002;
const KIND_EXTENSION: u16 = 3;
/// The id of every request, since each is answered before the next.
const ID: u8 = 1;
/// The variant `Query`, its id, and no session.
const QUERY: [u8; 3] = [17, ID, 0];
const STATUS: u8 = 7;
const FIGURES: u8 = 10;
const UNSAVED_PRIVATE: u8 = 7;
/// The variant `Reply`, its id, and `Ok`.
const SUCCESS: [u8; 3] = [6, ID, 0];
/// Ends the build string of the releases that have private buffers.
const HAS_EXTENSIONS: &str = "+ext";
const UI: u8 = 0;

#[derive(Deserialize)]
struct Figures {
    _daemon: (String, u32, String, u64, u64),
    sessions: Vec<Session>,
}

#[derive(Deserialize)]
struct Session {
    id: SessionId,
    _label: String,
    attachments: Vec<Attachment>,
    program_count: u64,
    _journal: [u64; 7],
}

#[derive(Deserialize)]
struct Attachment {
    _id: u64,
    kind: u8,
    _name: String,
    _is_leading: bool,
    /// It has a queue while it is connected.
    queue: Option<[u64; 2]>,
}

pub(super) fn inquire(
    line: &mut impl Line,
    daemon: &Preamble,
) -> Option<(Incumbent, Option<Vec<Stakes>>)> {
    // It accepts its own versions.
    line.send(&daemon.encode())?;
    let status: Vec<String> = ask(line, KIND_QUERY, &(QUERY, STATUS))?;
    let fact = |name| status.iter().find_map(|it| it.strip_prefix(name));
    let incumbent = Incumbent {
        process: fact("process ")?.parse().ok()?,
        hands_over: fact("handover ").is_some(),
    };
    Some((incumbent, stakes(line, daemon)))
}

fn stakes(line: &mut impl Line, daemon: &Preamble) -> Option<Vec<Stakes>> {
    let figures: Figures = ask(line, KIND_QUERY, &(QUERY, FIGURES))?;
    let of_session = |session: Session| {
        let unsaved_private = match daemon.build.ends_with(HAS_EXTENSIONS) {
            true => ask(line, KIND_EXTENSION, &(ID, UNSAVED_PRIVATE, session.id))?,
            false => Vec::new(),
        };
        let is_connected_ui = |it: &Attachment| it.kind == UI && it.queue.is_some();
        Some(Stakes {
            program_count: session.program_count,
            has_ui: session.attachments.iter().any(is_connected_ui),
            unsaved_private,
        })
    };
    figures.sessions.into_iter().map(of_session).collect()
}

fn ask<T: DeserializeOwned>(
    line: &mut impl Line,
    kind: u16,
    request: &impl Serialize,
) -> Option<T> {
    line.send(&wire::frame(kind, request))?;
    let (head, _variant, answer): ([u8; 3], u8, T) = receive(line, KIND_REPLY)?;
    (head == SUCCESS).then_some(answer)
}
