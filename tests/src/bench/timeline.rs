//! The time of a later snapshot beside `git status`, and that of staging a hunk.

use std::time::Duration;

use super::BenchError;
use super::find::write_project;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::history::History;
use crate::harness::home::text;
use crate::harness::{Editor, Home};
use apex_core::protocol::v2::extension::versions::VersionRequest;

const CHANGE_COUNT: usize = 10;
/// Both programs read a file again if it has changed shortly before they last looked.
const SETTLE: Duration = Duration::from_secs(4);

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
    table.remark("goals: 2x and 1x");
    table.remark(format!("the first snapshot: {} ms", figure(first.median())));
    Ok(table)
}

fn stage(home: Home, name: &str, rounds: usize) -> Result<[Samples; 2], BenchError> {
    home.ok(&["trust"]);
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
