//! How long a daemon takes to have a session again after it was killed, whatever was typed before.
//!
//! A line is a step of undo, as it is for who types it.

use apex_core::ids::{GroupId, Shard};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_core::replica::buffers;

use super::BenchError;
use super::journal::{lost, open};
use super::stats::timed;
use super::table::{Table, figure};
use crate::harness::home::text;
use crate::harness::{Home, Peer};

/// Entries that are on their way at once.
const PORTION: u64 = 5_000;
/// Characters of a line.
const LINE_LEN: u64 = 60;

/// What was measured.
#[derive(Clone, Copy, Debug)]
pub struct Figures {
    /// Until the daemon serves again, in milliseconds.
    pub serving: f64,
    /// Until a party has joined the session and has its state, in milliseconds.
    pub joined: f64,
    /// Bytes of the journal.
    pub journal_len: u64,
}

/// Types `entries` characters, kills the daemon and starts another one.
///
/// # Errors
/// Not all of them are there again.
pub fn measure(entries: u64) -> Result<Figures, BenchError> {
    let home = Home::new();
    let daemon = home.daemon();
    let path = home.file("bench.txt", b"");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let view = open(&mut ui, text(&path))?;
    let mut group = GroupId::new(0);
    for number in 1..=entries {
        let node = ui.client().node_mut().ok_or_else(|| lost("the session"))?;
        if number % LINE_LEN == 1 {
            group = node.new_group();
        }
        let c = if number % LINE_LEN == 0 { "\n" } else { "x" };
        buffers::type_text(node, view, c, group)?;
        if number % PORTION == 0 || number == entries {
            ui.flush();
            ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
        }
    }
    drop(daemon);
    let journals = home.path().join("state/apex/sessions");
    let journal_len = files_len(&journals).map_err(|error| BenchError::Read(journals, error))?;
    let (daemon, serving) = timed(|| home.daemon());
    let (other, joined) = timed(|| {
        let mut other = Peer::follow(&home);
        other.wait_buffer(&path, |_| true);
        other
    });
    let shard = |peer: &Peer| {
        let (buffer, text) = peer.buffer(&path)?;
        let hash = peer.state().shard_hash(Shard::Buffer(buffer));
        Some((hash, text.text().len()))
    };
    if shard(&other) != shard(&ui) || shard(&ui).is_none_or(|(_, len)| len != entries) {
        return Err(BenchError::Wrong(format!(
            "{entries} entries came back otherwise"
        )));
    }
    drop(daemon);
    Ok(Figures {
        serving: serving / 1e6,
        joined: joined / 1e6,
        journal_len,
    })
}

/// Returns the bytes of all files below a directory.
fn files_len(dir: &std::path::Path) -> std::io::Result<u64> {
    let mut len = 0;
    for entry in std::fs::read_dir(dir)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        len += if metadata.is_dir() {
            files_len(&entry.path())?
        } else {
            metadata.len()
        };
    }
    Ok(len)
}

/// Measures with a thousandth, a hundredth, a tenth and all of these entries.
///
/// # Errors
/// As [`measure`].
pub fn run(entries: u64) -> Result<Table, BenchError> {
    let mut table = Table::new(
        "recovery: ms after kill -9 under a session of so many entries",
        &["entries", "serves", "joined", "journal MiB"],
    );
    for part in [1000, 100, 10, 1] {
        let figures = measure(entries / part)?;
        table.row([
            (entries / part).to_string(),
            figure(figures.serving),
            figure(figures.joined),
            figure(figures.journal_len as f64 / f64::from(1 << 20)),
        ]);
    }
    table.remark("each entry types a character; `joined`: a party has the whole state");
    Ok(table)
}
