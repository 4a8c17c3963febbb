//! What an entry costs the daemon with ever more followers, and how long until they have it.

use apex_core::replica::buffers;
use std::fs;

use apex_core::bytes::Bytes;
use apex_core::ids::{Seq, Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::{ClientMessage, Hello, ServerMessage, SessionName, Takeover};
use apex_core::stored::decode_entry;

use super::BenchError;
use super::journal::{lost, open};
use super::stats::{Samples, timed};
use super::table::{Table, figure, ratio};
use crate::harness::home::text;
use crate::harness::{Home, Peer, Raw};

/// How many follow.
const COUNTS: [usize; 4] = [1, 10, 100, 1000];
/// Entries that are typed before the followers read: as many as their sockets hold.
const PORTION: u64 = 200;
/// What the system counts time of processes in, in microseconds: a hundredth of a second.
const TICK_US: f64 = 10_000.0;

/// What was measured with one number of followers.
#[derive(Debug, Default)]
pub struct Figures {
    /// The daemon's time for an entry, in microseconds of one core.
    pub cost: f64,
    /// From an entry on its way to the first follower that has it, in microseconds.
    pub seen: Samples,
}

/// Returns how long a process has computed, in microseconds.
fn process_time(pid: u32) -> Result<f64, BenchError> {
    let path = format!("/proc/{pid}/stat");
    let stat = fs::read_to_string(&path).map_err(|error| BenchError::Read(path.into(), error))?;
    // Behind the name, which may hold anything: fields 14 and 15 of the line.
    let behind = stat.rsplit_once(") ").map_or("", |(_, behind)| behind);
    let fields = behind.split(' ').skip(11).take(2);
    let ticks: f64 = fields.filter_map(|field| field.parse::<f64>().ok()).sum();
    Ok(ticks * TICK_US)
}

/// Joins as a party that only reads, one after the other: the daemon takes few at once.
fn follower(home: &Home) -> Result<Raw, BenchError> {
    let mut raw = Raw::greet(home);
    raw.say(&ClientMessage::Hello(Hello {
        session: SessionName::Label("main".into()),
        kind: AttachmentKind::Tool,
        name: "follower".into(),
        takeover: Takeover::Watch,
        is_follower: true,
        resume: None,
    }));
    loop {
        match raw.hear() {
            Some(ServerMessage::Welcome(_)) => return Ok(raw),
            Some(ServerMessage::Acked(_)) => {}
            other => return Err(BenchError::Wrong(format!("no welcome, but {other:?}"))),
        }
    }
}

/// Reads until an entry of a shard has come.
fn read_to(follower: &mut Raw, wanted: Shard, seq: Seq) -> Result<(), BenchError> {
    let is_it = |(shard, bytes): &(Shard, Bytes)| {
        *shard == wanted && decode_entry(bytes).is_ok_and(|entry| entry.seq >= seq)
    };
    while let Some(message) = follower.hear() {
        if let ServerMessage::Entries(entries) = message
            && entries.iter().any(is_it)
        {
            return Ok(());
        }
    }
    Err(lost("a follower"))
}

/// Types one character; returns the number of its entry.
fn type_one(ui: &mut Peer, view: ViewId, shard: Shard) -> Result<Seq, BenchError> {
    let node = ui.client().node_mut().ok_or_else(|| lost("the session"))?;
    let group = node.new_group();
    buffers::type_text(node, view, "x", group)?;
    let mark = node.log().mark(shard).ok_or_else(|| lost("the text"))?;
    ui.flush();
    Ok(mark.seq)
}

/// Types `entries` characters before `count` followers.
///
/// # Errors
/// A follower does not get all of them, or the system refuses.
pub fn measure(count: usize, entries: u64) -> Result<Figures, BenchError> {
    let home = Home::new();
    let daemon = home.daemon();
    let path = home.file("bench.txt", b"");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let view = open(&mut ui, text(&path))?;
    let (buffer, _) = ui.buffer(&path).ok_or_else(|| lost("the file"))?;
    let shard = Shard::Buffer(buffer);
    let followers = (0..count).map(|_| follower(&home));
    let mut followers = followers.collect::<Result<Vec<Raw>, _>>()?;
    let seq = type_one(&mut ui, view, shard)?;
    for follower in &mut followers {
        read_to(follower, shard, seq)?;
    }
    let mut figures = Figures::default();
    let before = process_time(daemon.pid())?;
    for _ in 0..entries.div_ceil(PORTION) {
        let mut last = seq;
        for _ in 0..PORTION {
            last = type_one(&mut ui, view, shard)?;
        }
        for follower in &mut followers {
            read_to(follower, shard, last)?;
        }
        ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    }
    let typed = entries.next_multiple_of(PORTION);
    figures.cost = (process_time(daemon.pid())? - before) / typed as f64;
    let first = followers.first_mut().ok_or_else(|| lost("a follower"))?;
    for _ in 0..PORTION {
        let (seen, ns) = timed(|| {
            let seq = type_one(&mut ui, view, shard)?;
            read_to(first, shard, seq)
        });
        seen?;
        figures.seen.push(ns / 1e3);
    }
    Ok(figures)
}

/// Measures, and returns the table.
///
/// # Errors
/// As [`measure`].
pub fn run() -> Result<Table, BenchError> {
    let title = "followers: µs of apexd for an entry, and until the first follower has it";
    let columns = ["followers", "cost", "each", "beside 1", "seen p50", "p99"];
    let mut table = Table::new(title, &columns);
    let mut base = f64::NAN;
    for count in COUNTS {
        // Long enough for a clock of hundredths, whoever follows.
        let entries = (400_000 / count as u64).clamp(2_000, 40_000);
        let figures = measure(count, entries)?;
        if base.is_nan() {
            base = figures.cost;
        }
        let at = |percent| figures.seen.percentile(percent).unwrap_or(f64::NAN);
        table.row([
            count.to_string(),
            figure(figures.cost),
            figure(figures.cost / count as f64),
            ratio(figures.cost, base),
            figure(at(50)),
            figure(at(99)),
        ]);
    }
    table.remark("each key is an append of its own, kept in the journal and sent to all");
    Ok(table)
}
