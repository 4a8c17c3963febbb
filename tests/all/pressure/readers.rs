//! Parties that do not read what they are told.

use std::path::Path;

use apex_core::ids::Shard;
use apex_core::text::Span;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty, of_run};
use rustix::process::Signal;

use crate::e2e::{TO_END, screen, wait_end};

/// How much is pasted, in bytes; in a long run (`APEX_LONG`) as much as the second number says.
const PASTED_LENS: (usize, usize) = (16 << 20, 500 << 20);
/// Parties that do not read.
const STALLED_COUNT: usize = 10;
/// How often the daemon may have what was pasted: text and undo history, both once more while a
/// checkpoint is read back, and the log until all of it is kept. Not once for each party.
const COPY_COUNT_MAX: u64 = 8;
/// The most that may wait for one party, in bytes: `OUTLET_LEN_MAX` of the daemon, and a piece.
const QUEUE_LEN_MAX: u64 = 5 << 20;
const LINE: &str = "a line of a long text that somebody pastes, and others do not read\n";

/// Pastes at the end of the text, as a terminal does it, and returns how many characters that are.
fn paste(pty: &mut Pty) -> u64 {
    let count = of_run(PASTED_LENS) / LINE.len();
    pty.keys(TO_END);
    pty.keys("\x1b[200~");
    let lines = LINE.repeat(1000);
    for _ in 0..count / 1000 {
        pty.keys(&lines);
    }
    pty.keys("\x1b[201~");
    (count / 1000 * lines.len()) as u64
}

/// Waits until a text has that many characters and these at its end, which are looked at alone.
#[track_caller]
fn wait_long(peer: &mut Peer, path: &Path, len: u64, end: &str) {
    peer.wait_growing(path, len);
    peer.wait_buffer(path, |buffer| {
        let text = buffer.text();
        text.len() == len && text.slice(Span::new(len - end.len() as u64, len)) == end
    });
}

/// Returns the most memory that a process ever had, in bytes.
fn memory_len_max(process: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kib = line.and_then(|line| line.trim().strip_suffix(" kB"));
    kib.unwrap().parse::<u64>().unwrap() << 10
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs /proc")]
fn who_does_not_read_delays_nobody_costs_a_bound_and_has_all_of_it_when_he_does() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    let mut pty = screen(&home, &path);
    let mut stalled = [(); STALLED_COUNT].map(|()| Peer::follow(&home));
    let mut reading = Peer::follow(&home);
    let before = memory_len_max(daemon.pid());
    let pasted = paste(&mut pty);
    pty.keys("the end");
    pty.wait_for("the end");
    let len = pasted + "the end".len() as u64;
    wait_long(&mut reading, &path, len, "the end");
    let status = home.json(&["status", "--json"]);
    for party in status["sessions"][0]["attachments"].as_array().unwrap() {
        let most = party["queue_len_max"].as_u64().unwrap_or(0);
        assert!(most <= QUEUE_LEN_MAX, "{status:#}");
    }
    let grown = memory_len_max(daemon.pid()) - before;
    let bound = COPY_COUNT_MAX * pasted + STALLED_COUNT as u64 * QUEUE_LEN_MAX;
    assert!(grown < bound, "{grown} bytes for a text of {pasted}");
    let shard = Shard::Buffer(reading.buffer(&path).unwrap().0);
    for peer in &mut stalled {
        wait_long(peer, &path, len, "the end");
        assert_eq!(
            peer.state().shard_hash(shard),
            reading.state().shard_hash(shard)
        );
    }
}

#[test]
fn a_screen_that_is_stopped_delays_nobody_and_edits_again_when_it_goes_on() {
    let home = with_real(Deadline::Leader, Home::new);
    let path = home.file("a.txt", b"");
    let mut stopped = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    stopped.keys("one ");
    wait_end(&mut peer, &path, "one ");
    let shard = Shard::Buffer(peer.buffer(&path).unwrap().0);
    let leader = peer.leader(shard);
    stopped.signal(Signal::STOP);
    assert_eq!(home.ok(&["cat", text(&path)]), "one ");

    let mut leading = Pty::apex(&home, &[]);
    leading.wait_for("one");
    peer.wait(|peer| (peer.leader(shard) != leader).then_some(()));
    let len = "one ".len() as u64 + paste(&mut leading);
    leading.keys("two ");
    leading.wait_for("two");
    wait_long(&mut peer, &path, len + 4, "two ");
    stopped.signal(Signal::CONT);
    stopped.wait_for("a line of a long text");
    // A command waits for the lease, and so for all the text.
    stopped.keys("\x1b[19~:$\r");
    stopped.wait_for("two");
    stopped.keys("three");
    wait_long(&mut peer, &path, len + 9, "two three");
    leading.wait_for("three");
}
