//! The time of a later snapshot beside `git status`, that of staging a hunk, the CPU time that a
//! command in a terminal costs the daemon, and that of taking back a large change.

use std::time::Duration;

use super::BenchError;
use super::find::write_project;
use super::processes::{children_cpu_ms, family_cpu_ms, wait_idle};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::history::History;
use crate::harness::home::text;
use crate::harness::{Editor, Home};
use apex_core::protocol::versions::VersionRequest;

const CHANGE_COUNT: usize = 10;
/// Both programs read a file again if it has changed shortly before they last looked.
const SETTLE: Duration = Duration::from_secs(4);
/// The daemon polls a terminal for three seconds after a key.
const QUIET: Duration = Duration::from_millis(3500);

/// Changes ten of `file_count` files in each round.
///
/// # Errors
/// The files cannot be written, or a snapshot lacks a change.
pub fn run(rounds: usize, file_count: usize) -> Result<Table, BenchError> {
    let home = Home::new();
    write_project(&home, file_count, "old\n")?;
    home.commit_files();
    #[expect(clippy::disallowed_methods, reason = "the files have to age")]
    std::thread::sleep(SETTLE);
    home.git(&["status"]);
    let daemon = home.daemon();
    home.ok(&["new", "main"]);
    let mut history = History::connect(&home);
    let mut mark = |name: &str| {
        let directory = text(&home.files()).into();
        let request = VersionRequest::Mark {
            directory,
            name: name.into(),
        };
        history
            .ask(request)
            .map(drop)
            .map_err(|error| BenchError::Wrong(error.message))
    };
    let name = |index: usize| format!("{}/{}/{index}.rs", index / 1000, index / 20);
    let [mut first, mut own, mut git] = <[Samples; 3]>::default();
    time(&mut first, || mark("first"))?;
    for round in 0..rounds {
        for index in 0..CHANGE_COUNT {
            home.file(
                &name(index * file_count / CHANGE_COUNT),
                format!("{round}\n").as_bytes(),
            );
        }
        time(&mut git, || home.git(&["--no-optional-locks", "status"]));
        time(&mut own, || mark("later"))?;
    }
    if home.ok(&["history", "since", "first"]).lines().count() != CHANGE_COUNT {
        return Err(BenchError::Wrong("a change is missing".into()));
    }
    let names =
        Vec::from_iter((0..CHANGE_COUNT).map(|index| name(index * file_count / CHANGE_COUNT)));
    let [idle, changing, status] = commands(&home, daemon.pid(), &names, rounds)?;
    let [recorded, unrecorded] = stage(home, &name(0), rounds)?;
    let mut table = Table::new(
        format!("timeline: milliseconds with {file_count} files, {CHANGE_COUNT} of them changed"),
        &["what", "apex", "peer", "ratio"],
    );
    for (title, own, peer) in [
        ("a later snapshot, and git status", own, git),
        (
            "staging a hunk, and that with history off",
            recorded,
            unrecorded,
        ),
    ] {
        let [own, peer] = [own.median(), peer.median()];
        table.row([title.into(), figure(own), figure(peer), ratio(own, peer)]);
    }
    for (title, own) in [
        ("CPU: a command that changes nothing, and git status", idle),
        (
            "CPU: a command that changes those files, and git status",
            changing,
        ),
    ] {
        table.row([
            title.into(),
            figure(own),
            figure(status),
            ratio(own, status),
        ]);
    }
    table.remark("goals: 2x, 1x, 0.1x and 1x");
    table.remark(format!("the first snapshot: {} ms", figure(first.median())));
    Ok(table)
}

/// Returns the mean CPU time of the daemon and its git for a command that changes nothing and for
/// one that changes some files, each until the daemon is idle, and that of `git status`.
fn commands(
    home: &Home,
    daemon: u32,
    names: &[String],
    rounds: usize,
) -> Result<[f64; 3], BenchError> {
    home.ok(&["trust"]);
    let terminal = home.ok(&["term", "new", "bash --norc"]);
    let count = f64::from(u32::try_from(rounds).unwrap_or(u32::MAX));

    let mean_ms = |line: &str| {
        wait_idle(&[daemon], QUIET)?;
        let start = family_cpu_ms(daemon)?;
        for _ in 0..rounds {
            home.ok(&["term", "send", terminal.trim(), line]);
            wait_idle(&[daemon], QUIET)?;
        }
        Ok::<_, BenchError>((family_cpu_ms(daemon)? - start) / count)
    };
    let idle = mean_ms("true")?;
    let changing = mean_ms(&format!("sed -i '$a more' {}", names.join(" ")))?;

    let timeline = home.ok(&["history", "timeline"]);
    if timeline.lines().filter(|row| row.contains(" sed")).count() != rounds {
        return Err(BenchError::Wrong(format!(
            "a command is missing:\n{timeline}"
        )));
    }

    let start = children_cpu_ms();
    for _ in 0..rounds {
        home.git(&["--no-optional-locks", "status"]);
    }
    Ok([idle, changing, (children_cpu_ms() - start) / count])
}

/// Takes back a change of 400 and of 4,000 files, beside `git checkout` of the same change.
///
/// # Errors
/// The files cannot be written, or one has not come back.
pub fn take_back(rounds: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        "taking back a change of many files: milliseconds",
        &["what", "apex", "peer", "ratio"],
    );
    let few = take_back_costs(rounds, 400)?;
    let many = take_back_costs(rounds, 4000)?;

    for (title, own, peer) in [
        ("CPU: 4,000 files, and 400", many.cpu[0], few.cpu[0]),
        (
            "CPU: 4,000 files, and git checkout",
            many.cpu[0],
            many.cpu[1],
        ),
        (
            "time: 4,000 files, and git checkout",
            many.wall[0],
            many.wall[1],
        ),
    ] {
        table.row([title.into(), figure(own), figure(peer), ratio(own, peer)]);
    }
    table.remark("goals: 12x, 3x and 3x");
    Ok(table)
}

/// Medians for apex and for git.
struct Costs {
    cpu: [f64; 2],
    wall: [f64; 2],
}

/// apex's CPU time is that of the command, the daemon and its git, until the daemon is idle.
fn take_back_costs(rounds: usize, file_count: usize) -> Result<Costs, BenchError> {
    let home = Home::new();
    write_project(&home, file_count, "old\n")?;
    home.commit_files();
    let daemon = home.daemon();
    home.ok(&["new", "main"]);
    home.ok(&["history", "mark", "first"]);

    let change = |round: usize| {
        let names = home.git_output(&["ls-files"]);
        for name in names.lines() {
            home.file(name, format!("{round} {name}\n").as_bytes());
        }
    };
    let (mut cpu, mut wall) = <([Samples; 2], [Samples; 2])>::default();
    for round in 0..rounds {
        change(round);
        let id = home.json(&["history", "timeline", "--json"])[0]["id"].to_string();
        wait_idle(&[daemon.pid()], QUIET)?;

        let used_ms = || Ok::<_, BenchError>(family_cpu_ms(daemon.pid())? + children_cpu_ms());
        let start = used_ms()?;
        time(&mut wall[0], || home.ok(&["history", "undo", &id]));
        wait_idle(&[daemon.pid()], QUIET)?;
        cpu[0].push(used_ms()? - start);
        if !home.git_output(&["status", "--short"]).is_empty() {
            return Err(BenchError::Wrong("a file has not come back".into()));
        }

        change(round);
        let start = children_cpu_ms();
        time(&mut wall[1], || home.git(&["checkout", "--", "."]));
        cpu[1].push(children_cpu_ms() - start);
    }

    Ok(Costs {
        cpu: cpu.map(|samples| samples.median()),
        wall: wall.map(|samples| samples.median()),
    })
}

fn stage(home: Home, name: &str, rounds: usize) -> Result<[Samples; 2], BenchError> {
    let path = home.files().join(name);
    let editor = Editor::open(home, "git", &path);
    let mut all = <[Samples; 2]>::default();
    for _ in 0..rounds {
        for (switch, samples) in ["on", "off"].into_iter().zip(&mut all) {
            editor.home.ok(&["set", "history", switch]);
            let ended = time(samples, || editor.window(&["exec", "StageHunk"]));
            if ended.code != Some(0) {
                return Err(BenchError::Wrong(ended.stderr));
            }
            editor.home.git(&["reset", "--quiet"]);
        }
    }
    Ok(all)
}

fn time<T>(samples: &mut Samples, work: impl FnOnce() -> T) -> T {
    let start = now();
    let result = work();
    samples.push(start.elapsed().as_secs_f64() * 1e3);
    result
}
