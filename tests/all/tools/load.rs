//! Tools under random edits: what they read is what they were told, and what leaks misses nothing.

use apex_core::ids::{BufferId, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_core::protocol::request::Inspection;
use apex_core::replica::buffers;
use apex_core::replica::undo;
use apex_core::replica::undo::Direction;
use apex_core::replica::windows;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Peer, is_left_to_long, of_run};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::state;
use crate::e2e::open;

/// Edits of the user; in a long run (`APEX_LONG`) as many as the second number says.
const EDIT_COUNTS: (usize, usize) = (3_000, 100_000);
/// Batches of the tool that leaks: it fills its memory several times over.
const BATCH_COUNTS: (u64, u64) = (10_000, 200_000);
/// What is typed: letters of one to four bytes, and line ends.
const PIECES: [&str; 6] = ["a", "\n", "é", "漢字", "🙂\n", "a longer piece of text\n"];

/// Waits for a line of a tool's log that ends so; the tool must say nothing else.
#[track_caller]
fn wait_line(home: &Home, tool: &str, end: &str) {
    let patience = Patience::new();
    loop {
        let log = home.ok(&["tool", "log", tool]);
        let own = log.lines().filter(|line| !line.starts_with("apex: "));
        let own: Vec<&str> = own.collect();
        assert!(own.iter().all(|line| line.ends_with(end)), "{log}");
        if !own.is_empty() {
            return;
        }
        patience.check(|| format!("{end:?} is not in the log of {tool}:\n{log}"));
    }
}

/// Edits one of the texts somewhere, or takes the last edit back.
fn edit(ui: &mut Peer, dice: &mut StdRng, (buffer, view): (BufferId, ViewId)) {
    let node = ui.client().node_mut().unwrap();
    if dice.random_ratio(1, 10) {
        undo::step(node, view, Direction::Back).unwrap();
        return;
    }
    let len = node.state().buffer(buffer).unwrap().text().len();
    let q0 = dice.random_range(0..=len);
    let q1 = (q0 + dice.random_range(0..30)).min(len);
    let piece = PIECES[dice.random_range(0..PIECES.len())];
    let group = node.new_group();
    let end = Span::at(q0);
    let splice = Splice::new(Span::new(q0, q1), piece);
    buffers::replace(node, view, splice, end, group).unwrap();
}

#[test]
fn what_a_tool_reads_in_a_call_is_what_it_was_told_until_then() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let long = "one line of many\n".repeat(200);
    let names = ["a.txt", "b.txt", "c.txt", "d.txt"];
    let texts = names.map(|name| open(&mut ui, text(&home.file(name, long.as_bytes()))));
    home.add_tool("mirror");
    ui.wait_attached("mirror");
    let mut dice = StdRng::seed_from_u64(20_261_219);
    for number in 0..of_run(EDIT_COUNTS) {
        let at = texts[dice.random_range(0..texts.len())];
        edit(&mut ui, &mut dice, at);
        // Several edits go at once, as those of a command do.
        if dice.random_ratio(1, 4) {
            ui.flush();
        }
        if number % 100 == 99 {
            let name = format!("more-{number}.txt");
            let (_, view) = open(&mut ui, text(&home.file(&name, b"here for a moment\n")));
            let window = view.window().unwrap();
            let node = ui.client().node_mut().unwrap();
            windows::close_window(node, window).unwrap();
            ui.flush();
            // What others proposed meanwhile is decided on the way.
            ui.ask(Inspection::Summary).unwrap();
        }
    }
    let (_, view) = texts[0];
    let node = ui.client().node_mut().unwrap();
    let group = node.new_group();
    let splice = Splice::new(Span::at(0), ".");
    buffers::replace(node, view, splice, Span::at(1), group).unwrap();
    ui.flush();
    ui.ask(Inspection::Summary).unwrap();
    wait_line(&home, "mirror", " batches read well");
    assert_eq!(state(&home.tool("mirror").unwrap()), "running");
}

#[test]
fn a_tool_that_leaks_is_started_anew_before_its_memory_is_full_and_misses_nothing() {
    if is_left_to_long("pressure") {
        return;
    }

    let home = Home::new();
    let _daemon = home.daemon();
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let at = open(&mut ui, text(&home.file("a.txt", b"text\n")));
    home.add_tool("leaky");
    ui.wait_attached("leaky");
    let mut dice = StdRng::seed_from_u64(7);
    let patience = Patience::new();
    let (mut calls, mut renewals) = (0, 0);
    while calls < of_run(BATCH_COUNTS) {
        let before = calls;
        for _ in 0..1_000 {
            edit(&mut ui, &mut dice, at);
            ui.flush();
            // One batch for each edit, but for those that come while a call runs.
            ui.ask(Inspection::Summary).unwrap();
        }
        let tool = home.tool("leaky").unwrap();
        calls = tool["calls"].as_u64().unwrap();
        assert_eq!(
            (state(&tool), &tool["restarts"]),
            ("running", &0.into()),
            "{tool:#}"
        );
        assert!(tool["memory_len"].as_u64().unwrap() < 8 << 20, "{tool:#}");
        let log = home.ok(&["tool", "log", "leaky"]);
        assert!(!log.contains("missed"), "{log}");
        renewals = log.matches("restarted to reclaim").count();
        if calls == before {
            patience.check(|| format!("it hears nothing: {tool:#}"));
        }
    }
    assert!(renewals > 2, "{renewals}");
}
