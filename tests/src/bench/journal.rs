//! How long it takes until a key is kept: written, so that it survives a kill of the daemon, and
//! synced, so that it survives a loss of power.
//!
//! Beside what the machine can do at best, in the same run: a round trip over a socket, and a write
//! of as many bytes with a sync.

use apex_core::protocol::request::FileRequest;
use apex_core::replica::buffers;
use apex_core::replica::judge;
use std::fs::File;
use std::io::{Read, Write};
use std::os::unix::net::UnixStream;

use apex_core::ids::{Seq, Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::{AckMark, Answer, Takeover};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::BenchError;
use super::stats::{Samples, timed};
use super::table::{Table, figure, ratio};
use crate::harness::home::text;
use crate::harness::{Home, Peer};

/// Bytes of a key's entry with what the journal puts around it, about.
const ENTRY_LEN: usize = 100;

/// What was measured, in microseconds.
#[derive(Debug, Default)]
pub struct Figures {
    /// Until the daemon says that a key is written.
    pub written: Samples,
    /// Until it says that it is synced.
    pub synced: Samples,
    /// A round trip over a socket.
    pub socket: Samples,
    /// A write with a sync.
    pub disk: Samples,
}

/// Types `count` keys, one after the other, and measures all four at each.
///
/// # Errors
/// The daemon has something else than what was typed, or the system refuses.
pub fn measure(count: usize) -> Result<Figures, BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    let wrong = |error: std::io::Error| BenchError::Wrong(error.to_string());
    let path = home.file("bench.txt", b"");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let view = open(&mut ui, text(&path))?;
    let (buffer, _) = ui.buffer(&path).ok_or_else(|| lost("the file"))?;
    let shard = Shard::Buffer(buffer);
    let mut figures = Figures::default();
    let (mut near, far) = UnixStream::pair().map_err(wrong)?;
    let echo = std::thread::spawn(move || echo(far));
    let mut file = File::create(home.path().join("plain")).map_err(wrong)?;
    for number in 0..count as u64 {
        let node = ui.client().node_mut().ok_or_else(|| lost("the session"))?;
        let group = node.new_group();
        let splice = Splice::new(Span::at(number), "x");
        buffers::replace(node, view, splice, Span::at(number + 1), group)?;
        let seq = node.log().mark(shard).map(|mark| mark.seq);
        let seq = seq.ok_or_else(|| lost("the text"))?;
        let (_, written) = timed(|| {
            ui.flush();
            ui.wait(|ui| (ack(ui, shard, |mark| mark.written) >= seq).then_some(()));
        });
        let (_, rest) = timed(|| {
            ui.wait(|ui| (ack(ui, shard, |mark| mark.synced) >= seq).then_some(()));
        });
        figures.written.push(written / 1e3);
        figures.synced.push((written + rest) / 1e3);
        let mut bytes = [7; ENTRY_LEN];
        let (done, socket) = timed(|| {
            near.write_all(&bytes)?;
            near.read_exact(&mut bytes)
        });
        done.map_err(wrong)?;
        figures.socket.push(socket / 1e3);
        let (done, disk) = timed(|| file.write_all(&bytes).and_then(|()| file.sync_data()));
        done.map_err(wrong)?;
        figures.disk.push(disk / 1e3);
    }
    drop(near);
    echo.join().map_err(|_| lost("the echo"))?;
    let mut other = Peer::follow(&home);
    other.wait(|other| other.buffer(&path).map(drop));
    let len = other.buffer(&path).map(|(_, buffer)| buffer.text().len());
    if len != Some(count as u64) {
        return Err(BenchError::Wrong(format!(
            "{count} keys made a text of {len:?}"
        )));
    }
    Ok(figures)
}

/// Something that must be there is not.
pub(super) fn lost(what: &str) -> BenchError {
    BenchError::Wrong(format!("{what} is gone"))
}

/// Returns how far the daemon said that a shard is kept.
pub(super) fn ack(ui: &Peer, shard: Shard, of: impl Fn(&AckMark) -> Seq) -> Seq {
    let marks = ui.acked.iter().filter(|mark| mark.shard == shard);
    marks.map(of).max().unwrap_or_default()
}

/// Opens a file, shows it, and returns where a user types, who leads it then.
///
/// # Errors
/// The daemon does not open it.
pub(super) fn open(ui: &mut Peer, path: &str) -> Result<ViewId, BenchError> {
    let answer = ui.ask(FileRequest::Open {
        directory: "/".into(),
        path: path.into(),
    });
    let Ok(Answer::Opened { buffer, .. }) = answer else {
        return Err(BenchError::Wrong(format!("{path}: {answer:?}")));
    };
    ui.wait(|ui| (ui.leader(Shard::Buffer(buffer)) == Some(ui.attachment())).then_some(()));
    let node = ui.client().node_mut().ok_or_else(|| lost("the session"))?;
    let shown = judge::show(node, buffer, "");
    ui.flush();
    let window = shown.ok().and_then(|landed| landed.window);
    window.map(ViewId::Body).ok_or_else(|| lost("the window"))
}

/// Sends back what comes, until nothing more does.
fn echo(mut stream: UnixStream) {
    let mut bytes = [0; ENTRY_LEN];
    while stream.read_exact(&mut bytes).is_ok() {
        if stream.write_all(&bytes).is_err() {
            return;
        }
    }
}

/// Measures, and returns the table.
///
/// # Errors
/// As [`measure`].
pub fn run(count: usize) -> Result<Table, BenchError> {
    let figures = measure(count)?;
    let mut table = Table::new(
        format!("{count} keys, each kept before the next, in microseconds"),
        &["", "p50", "p99", "beside"],
    );
    let mut row = |name: &str, samples: &Samples, base: Option<&Samples>| {
        let at = |percent| samples.percentile(percent).unwrap_or(f64::NAN);
        let beside = base.map(|base| ratio(samples.median(), base.median()));
        table.row([
            name.to_owned(),
            figure(at(50)),
            figure(at(99)),
            beside.unwrap_or_default(),
        ]);
    };
    row("round trip over a socket", &figures.socket, None);
    row(
        "apexd says `written`",
        &figures.written,
        Some(&figures.socket),
    );
    row("write and fdatasync", &figures.disk, None);
    row("apexd says `synced`", &figures.synced, Some(&figures.disk));
    table.remark("`written` survives a kill of apexd, `synced` a loss of power.");
    Ok(table)
}
