//! Take-backs that the daemon's death interrupts, beside two terminals and an outside writer.

use std::collections::BTreeMap;
use std::fs;
use std::process::Stdio;

use apex_tests::harness::Home;
use apex_tests::harness::history::History;
use apex_tests::harness::home::{Daemon, Patience};
use rand::prelude::*;
use serde_json::Value;

use super::timeline::{last, sh};
use super::timeline_shell::{BASH, Shell, rows, wait_file};

const SEED_COUNT: u64 = 2;
const STEP_COUNT: usize = 14;
const FILE_COUNT: usize = 5;

/// The contents of the files in `w`, by path.
type Files = BTreeMap<String, String>;

fn files(home: &Home) -> Files {
    let entries = fs::read_dir(home.files().join("w")).unwrap().flatten();
    let read = |entry: fs::DirEntry| {
        let name = format!("w/{}", entry.file_name().to_str().unwrap());
        (name, fs::read_to_string(entry.path()).unwrap())
    };
    entries.map(read).collect()
}

fn start(script: &str) -> (Home, Daemon) {
    let home = Home::new();
    sh(
        &home,
        &format!("git init -q; mkdir w; echo >keep; {script}"),
    );
    let daemon = home.daemon();
    home.ok(&["open", "keep"]);
    home.ok(&["trust"]);
    home.ok(&["history", "mark", "m"]);
    (home, daemon)
}

/// Kills the daemon once a take-back has come so far, or has ended. Returns the next daemon.
fn interrupt(home: &Home, daemon: Daemon, id: &str, mut is_due: impl FnMut() -> bool) -> Daemon {
    let mut undo = home.command(&["history", "undo", "--force", id]);
    let mut undo = undo
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let patience = Patience::new();
    while !is_due() && undo.try_wait().unwrap().is_none() {
        patience.check_briefly(|| "the take-back does not end".into());
    }

    // Otherwise a command that has yet to connect would start another daemon.
    undo.kill().ok();
    drop(daemon);
    undo.wait().unwrap();
    let daemon = home.daemon();
    // This waits for the recovery.
    last(home);
    daemon
}

#[test]
fn an_interrupted_take_back_is_reported_and_can_be_finished_or_taken_back() {
    for verb in ["finish", "undo"] {
        let (home, daemon) = start("for i in $(seq 1000 2499); do echo old $i >w/$i; done");
        let old = files(&home);
        sh(&home, "sed -i s/old/new/ w/*");
        let (id, new) = (last(&home), files(&home));

        // The first slice is in place, and the second has yet to be written.
        let probe = home.files().join("w/1000");
        let is_due = || fs::read_to_string(&probe).unwrap().starts_with("old");
        let _daemon = interrupt(&home, daemon, &id, is_due);

        let left = files(&home);
        assert!(left.keys().eq(old.keys()), "a temporary file is left");
        assert!(
            left.iter()
                .all(|(name, text)| [&old[name], &new[name]].contains(&text))
        );
        let row = &home.json(&["history", "timeline", "--json"])[0];
        assert!(
            row["summary"].to_string().contains("(interrupted)"),
            "{row}"
        );

        home.ok(&["history", verb, &row["id"].to_string(), "--yes"]);
        assert!(files(&home) == if verb == "finish" { old } else { new });
    }
}

fn random_change(rng: &mut StdRng, step: usize) -> String {
    let [a, b] = [(); 2].map(|()| rng.random_range(0..FILE_COUNT));
    match rng.random_range(0..4) {
        0 => format!("rm -f w/{a}"),
        1 => format!("mv w/{a} w/{b}"),
        2 => format!("echo {step} >>w/{a}"),
        _ => format!("echo {step} >w/{a}"),
    }
}

fn wait_idle(home: &Home, running_count_max: usize) -> Vec<Value> {
    let patience = Patience::new();
    loop {
        let all = home.json(&["history", "timeline", "--json"]);
        let (running, ended): (Vec<_>, _) = all
            .as_array()
            .unwrap()
            .iter()
            .cloned()
            .partition(|row| row["running"] == true);
        if running.len() <= running_count_max {
            return ended;
        }
        patience.check(|| format!("{running:?} still run"));
    }
}

/// Checks that only planned files have changed, and that their earlier contents can be had back.
fn check_take_back(home: &Home, before: &Files, plan: &Value, label: &str) {
    let steps = plan["plan"].as_array().unwrap();
    let is_planned = |name: &str| {
        steps.iter().any(|step| {
            let is_change =
                ["restore", "delete", "move"].contains(&step["action"].as_str().unwrap());
            is_change && (step["path"] == name || step["detail"] == format!("back to {name}"))
        })
    };

    let after = files(home);
    for name in before.keys().chain(after.keys()) {
        let is_unchanged = before.get(name) == after.get(name);
        assert!(
            is_unchanged || is_planned(name),
            "{label}: {name} is not in {plan}"
        );
    }

    let mut history = History::connect(home);
    let names = (0..FILE_COUNT).map(|index| format!("w/{index}"));
    let kept = Vec::from_iter(
        names
            .flat_map(|name| history.texts(&name))
            .chain(after.into_values()),
    );
    for (name, text) in before {
        assert!(kept.contains(text), "{label}: {text:?} of {name} is lost");
    }
}

#[test]
fn a_take_back_changes_only_what_its_plan_says_and_loses_nothing() {
    for seed in 0..SEED_COUNT {
        let rng = &mut StdRng::seed_from_u64(seed);
        let (home, mut daemon) = start("for i in 0 1 2 3; do echo first $i >w/$i; done");
        let shells = [(); 2].map(|()| Shell::start(&home, BASH));
        let mut waiting = [false; 2];

        for step in 0..STEP_COUNT {
            let label = format!("seed {seed}, step {step}");
            let (terminal, change) = (rng.random_range(0..2), random_change(rng, step));
            let done = format!("../done{step}");

            match rng.random_range(0..4) {
                0 => drop(sh(&home, &format!("{change} || true"))),
                // The command goes on running while the next steps happen.
                _ if waiting[terminal] => {
                    shells[terminal].term.send("\u{4}");
                    waiting[terminal] = false;
                }
                kind => {
                    waiting[terminal] = kind == 1;
                    let rest = if waiting[terminal] { "; cat" } else { "" };
                    shells[terminal].send(&format!("{change}; touch {done}{rest}"));
                    wait_file(&home, &done);
                }
            }

            let ended = wait_idle(&home, waiting.iter().filter(|it| **it).count());
            let id = ended.choose(rng).unwrap()["id"].to_string();
            let planned = home.run(&["history", "undo", "--force", "--dry-run", "--json", &id]);
            let Ok(plan) = serde_json::from_str::<Value>(&planned.text()) else {
                continue;
            };

            let before = files(&home);
            if rng.random_bool(0.3) {
                let mut polls = rng.random_range(0..20_000_u32);
                let is_due = || {
                    polls = polls.saturating_sub(1);
                    polls == 0
                };
                daemon = interrupt(&home, daemon, &id, is_due);
            } else {
                home.run(&["history", "undo", "--force", &id]);
            }
            check_take_back(&home, &before, &plan, &label);
        }
        assert!(!rows(&home).is_empty(), "seed {seed}");
    }
}
