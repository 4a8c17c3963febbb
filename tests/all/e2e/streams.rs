//! What clients of each version said, sent again: it means the same, or is refused in words.

use apex_core::replica::buffers;
use apex_core::replica::judge;
use apex_core::replica::undo;
use apex_core::replica::undo::Direction;
use std::fs;
use std::path::Path;

use apex_core::ids::ViewId;
use apex_core::model::entry::{APPLY_VERSION, AttachmentKind, BufferKind};
use apex_core::protocol::Takeover;
use apex_core::protocol::wire::{PROTOCOL, Preamble, encode_client};
use apex_tests::harness::{Home, Peer, Raw};

/// The file with a line for each version of the protocol and of `apply`: both numbers, a colon and
/// what a client said, in hex.
const STREAMS: &str = "data/golden/streams.txt";
/// What it typed.
const TYPED: &str = "héllo 漢\n";
/// Where.
const NAME: &str = "/golden";

fn hex_of(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn bytes_of(hex: &str) -> Vec<u8> {
    let digits = hex.as_bytes().chunks(2).map(str::from_utf8);
    let bytes = digits.map(|pair| u8::from_str_radix(pair.unwrap(), 16).unwrap());
    bytes.collect()
}

/// What a client of this build says when it makes a text, types and takes a word back.
fn said_now() -> Vec<u8> {
    let home = Home::new();
    let _daemon = home.daemon_of(|command| {
        command.arg("--no-tools");
    });
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let mut said = Preamble::new("apex").encode();
    said.extend(encode_client(&ui.client().hello()));
    let node = ui.client().node_mut().unwrap();
    let buffer = node.new_buffer(BufferKind::Scratch, NAME).unwrap();
    let window = judge::show(node, buffer, "").unwrap().window.unwrap();
    for text in [TYPED, "gone"] {
        let group = node.new_group();
        buffers::type_text(node, ViewId::Body(window), text, group).unwrap();
    }
    undo::step(node, ViewId::Body(window), Direction::Back).unwrap();
    let mut out = Vec::new();
    ui.client().flush(&mut out);
    said.extend(out.iter().flat_map(encode_client));
    said
}

#[test]
fn what_a_client_of_each_version_says_means_the_same_or_is_refused() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(STREAMS);
    let mut streams = fs::read_to_string(&path).unwrap();
    let version_now = format!("{PROTOCOL}.{APPLY_VERSION}");
    let now = format!("{version_now}: {}\n", hex_of(&said_now()));
    if std::env::var_os("APEX_GOLDEN").is_some_and(|word| word == "add") {
        streams.push_str(&now);
        fs::write(&path, &streams).unwrap();
    }
    assert!(
        streams.ends_with(&now),
        "the last line is not what a client says now; APEX_GOLDEN=add adds that:\n{now}"
    );
    for line in streams.lines() {
        let (version, hex) = line.split_once(": ").unwrap();
        let home = Home::new();
        let _daemon = home.daemon();
        let mut raw = Raw::connect(&home);
        raw.bytes(&bytes_of(hex));
        if version == version_now {
            // It was the first of its session, as when it was written down.
            assert!(raw.hear().is_some());
            Peer::follow(&home)
                .wait_buffer(Path::new(NAME), |buffer| buffer.text().to_string() == TYPED);
        } else {
            let told = raw.last_error().to_string();
            let (protocol, apply) = version.split_once('.').unwrap();
            let words = format!("protocol {protocol} to {protocol}, apply {apply}");
            assert!(told.contains(&words), "{told}");
        }
    }
}
