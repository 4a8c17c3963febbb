//! New versions of tools: they take over what the one before knew, or give its place back.

use std::fs;

use apex_tests::harness::home::{Patience, built};
use apex_tests::harness::{Home, is_left_to_long, of_run};
use serde_json::Value;

use super::{Writer, note, state};

/// New versions until memory has settled.
const SETTLING_COUNT: usize = 20;
/// New versions whose memory is looked at together.
const LOOK_COUNT: usize = 10;
/// New versions after that; in a long run (`APEX_LONG`) as many as the second number says.
const VERSION_COUNTS: (usize, usize) = (10, 1_000);

#[track_caller]
fn wait_log(home: &Home, words: &str) {
    let patience = Patience::new();
    loop {
        let log = home.ok(&["tool", "log", "heir"]);
        if log.lines().any(|line| line.ends_with(words)) {
            return;
        }
        patience.check(|| format!("{words:?} is not in the log:\n{log}"));
    }
}

/// Replaces the component as a compiler does: aside, then in one go.
fn replace(home: &Home, bytes: &[u8]) {
    let path = home.plugins().join("heir.wasm");
    fs::write(path.with_extension("new"), bytes).unwrap();
    fs::rename(path.with_extension("new"), path).unwrap();
}

fn upgrade(home: &Home, bytes: &[u8]) {
    replace(home, bytes);
    home.wait_tool("heir", |it| note(it).contains("changed since the grant"));
    home.ok(&["tool", "grant", "heir"]);
}

#[test]
fn a_tool_that_was_starting_when_two_daemons_died_is_held_back_until_it_is_let_in() {
    let home = Home::new();
    let daemon = home.daemon();
    home.ok(&["new", "main"]);
    home.add_tool("heir");
    let tool = home.wait_tool("heir", |tool| state(tool) == "running");
    // What the daemon keeps while a tool starts.
    let starting = home.runtime().join("starting");
    let sha256 = tool["sha256"].as_str().unwrap();
    let die_while_it_starts = |daemon, record: &str| {
        drop(daemon);
        fs::create_dir_all(&starting).unwrap();
        fs::write(starting.join("7"), record).unwrap();
        home.daemon()
    };
    let daemon = die_while_it_starts(daemon, sha256);
    home.wait_tool("heir", |tool| state(tool) == "running");
    let _daemon = die_while_it_starts(daemon, &format!("{sha256} again"));
    let tool = home.wait_tool("heir", |tool| state(tool) == "held");
    assert!(note(&tool).contains("`apex tool reload heir` tries again"));
    home.ok(&["tool", "reload", "heir"]);
    home.wait_tool("heir", |tool| state(tool) == "running");
}

#[test]
fn a_new_version_takes_over_and_one_that_ends_at_once_gives_its_place_back() {
    let mut writer = Writer::new();
    writer.home.add_tool("heir");
    writer.peer.wait_attached("heir");
    writer
        .home
        .wait_tool("heir", |tool| state(tool) == "running");
    writer.write_line();
    wait_log(&writer.home, "counted 1");
    let good = built("heir", "wasm");
    upgrade(&writer.home, &[&good[..], &[0, 2, 1, b'x']].concat());
    wait_log(&writer.home, "took over 1");
    writer.write_line();
    wait_log(&writer.home, "counted 2");

    writer.home.ok(&["set", "tool.heir.how", "start"]);
    upgrade(&writer.home, &built("hostile", "wasm"));
    let words = "the new version failed at startup (it trapped: ";
    let tool = writer
        .home
        .wait_tool("heir", |tool| note(tool).contains(words));
    assert!(note(&tool).contains("`apex tool reload heir` tries the new one again"));
    writer
        .home
        .wait_tool("heir", |tool| state(tool) == "running");
    writer.write_line();
    wait_log(&writer.home, "counted 1");
    // What ended it is mended: it is let in again.
    writer.home.ok(&["set", "tool.heir.how", "nothing"]);
    writer.home.ok(&["tool", "reload", "heir"]);
    wait_log(&writer.home, "will do nothing with");
    writer.write_line();
    writer.check_tidy();
}

#[test]
fn granting_a_version_that_is_being_compiled_does_not_restart_the_running_one() {
    let home = Home::with_empty_cache();
    home.ok(&["new", "main"]);
    home.add_tool("heir");
    home.wait_tool("heir", |tool| state(tool) == "running");
    // A large tool takes long to compile.
    replace(&home, &built("lsp", "wasm"));
    let old = home.tool("heir").unwrap()["sha256"].take();
    home.ok(&["tool", "grant", "heir"]);
    let log = home.ok(&["tool", "log", "heir"]);
    assert_eq!(log.matches(old.as_str().unwrap()).count(), 1, "{log}");
}

/// Returns the MiB that a process has allocated, and those of the compiled components that it has
/// mapped. Its resident size would include the program's pages, which the kernel drops at will.
fn own_memory(pid: u32) -> f64 {
    let mappings = fs::read_to_string(format!("/proc/{pid}/smaps")).unwrap();
    let (mut total, mut is_component) = (0.0, false);
    for line in mappings.lines() {
        let counted = if is_component { "Size:" } else { "Anonymous:" };
        let (field, value) = line.split_once(' ').unwrap();
        if field == counted {
            total += value.trim_end_matches("kB").trim().parse::<f64>().unwrap();
        } else if !field.ends_with(':') {
            is_component = line.contains("components/");
        }
    }
    total / 1024.0
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs /proc")]
fn new_versions_one_after_the_other_leave_nothing_behind() {
    if is_left_to_long("pressure") {
        return;
    }

    // Cached versions at the start would leave the compiler's memory out of the first measurement.
    let home = Home::with_empty_cache();
    let daemon = home.daemon();
    home.ok(&["new", "main"]);
    home.install("heir");
    let path = home.plugins().join("heir.wasm");
    home.ok(&["tool", "grant", "--dev", path.to_str().unwrap()]);
    let good = built("heir", "wasm");
    let (mut sha256, mut lens) = (Value::Null, Vec::new());
    for number in 1..=SETTLING_COUNT + of_run(VERSION_COUNTS) {
        // The same component with another custom section behind it: other bytes.
        let section = [&[0, 10, 1, b'x'], &number.to_le_bytes()[..]].concat();
        replace(&home, &[&good[..], &section].concat());
        let is_new = |tool: &Value| state(tool) == "running" && tool["sha256"] != sha256;
        sha256 = home.wait_tool("heir", is_new)["sha256"].take();
        lens.push(own_memory(daemon.pid()));
    }
    // What was freed goes back to the system now and then: what counts is the least of some.
    let least = |until: usize| {
        let some = &lens[until - LOOK_COUNT..until];
        some.iter().copied().fold(f64::MAX, f64::min)
    };
    let (settled, last) = (least(SETTLING_COUNT), least(lens.len()));
    // The allocator keeps a few more at times; a version that stays is as much each time.
    let most = 1.1 * settled + 4.0;
    assert!(last <= most, "{settled} MiB, then {last} MiB");
}
