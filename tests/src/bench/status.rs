//! The time to open git's panel in a large repository, beside `git status`.

use std::time::Duration;

use super::BenchError;
use super::find::write_project;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::{Editor, Home};

/// Longer than the panel's pause between two runs of git.
const REST: Duration = Duration::from_millis(300);

/// Changes one in a hundred of `file_count` files, and opens the panel in each round.
///
/// # Errors
/// The files cannot be written.
pub fn run(rounds: usize, file_count: usize) -> Result<Table, BenchError> {
    let home = Home::new();
    write_project(&home, file_count, "old\n")?;
    home.commit_files();
    let name = |index: usize| format!("{}/{}/{index}.rs", index / 1000, index / 20);
    let change_count = file_count / 100;
    for index in 0..change_count {
        home.file(&name(100 * index), b"changed\n");
    }
    home.ok(&["trust"]);
    let path = home.files().join(name(0));
    let mut editor = Editor::open(home, "git", &path);
    let changes = format!("Changed {change_count}");
    editor.command("Status");
    editor.ui.wait_for(&changes);
    let Editor { home, ui, .. } = &mut editor;
    home.git(&["status"]);

    let [mut git, mut opened] = <[Samples; 2]>::default();
    for _ in 0..rounds {
        ui.keys("q");
        ui.wait_gone(&changes);
        measure(home, &mut git, || {
            home.git(&["--no-optional-locks", "status"]);
        });
        measure(home, &mut opened, || {
            ui.keys("\x1b[19~Status\r");
            ui.wait_for(&changes);
        });
    }

    let mut table = Table::new(
        format!("status: milliseconds with {file_count} files and {change_count} changes"),
        &["what", "panel", "git status", "ratio"],
    );
    let [own, git] = [opened.median(), git.median()];
    table.row(["opening".into(), figure(own), figure(git), ratio(own, git)]);
    table.remark("goal: within 1.25x of git status");
    Ok(table)
}

#[expect(clippy::disallowed_methods, reason = "the tool has to be idle")]
fn measure(home: &Home, samples: &mut Samples, timed: impl FnOnce()) {
    // This takes as long as a refresh that is still running.
    home.git(&["--no-optional-locks", "status"]);
    std::thread::sleep(REST);

    let start = now();
    timed();
    samples.push(start.elapsed().as_secs_f64() * 1e3);
}
