//! Saving, staging and committing one file, beside git.
//!
//! git has its own copy of `.git` for the same files. So the two can take turns at the same change,
//! and apex has nothing to follow while git is measured.

use std::path::{Path, PathBuf};

use super::cpu;
use super::project::{Project, TypedFile};
use super::report::{Comparison, Report};
use super::workspace::{NO_CHANGES, SAVE, Workspace, command};
use crate::bench::BenchError;
use crate::bench::processes::run;
use crate::harness::Home;
use crate::harness::home::text;

/// The CPU milliseconds of all rounds. Exited children are counted in steps of 10 ms, which a mean
/// evens out and a median would not.
#[derive(Default)]
struct Totals {
    save: f64,
    stage: f64,
    commit: f64,
    git_status: f64,
    git_add: f64,
    git_commit: f64,
}

/// Needs the cursor in [`TypedFile::USUAL`], and leaves it in a new blank line there.
pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let git = PeerRepository::copy(workspace.project)?;
    let rounds = workspace.amount.rounds;
    let apex = &mut workspace.apex;

    let mut totals = Totals::default();
    for round in 0..rounds {
        let line = format!("round_{round}();");
        apex.press(&format!("{line}\r"), &line)?;
        apex.wait_idle()?;

        totals.save += apex.measure(|apex| apex.press(SAVE, "Changed 1"))?;
        totals.git_status += git.measure(&["--no-optional-locks", "status"])?;

        totals.stage += apex.measure(|apex| apex.press(&command("Stage"), "Staged 1"))?;
        totals.git_add += git.measure(&["add", TypedFile::USUAL.name])?;

        totals.commit += apex.measure(|apex| apex.press(&command("Commit More"), NO_CHANGES))?;
        totals.git_commit += git.measure(&["commit", "-m", "More"])?;
    }
    git.check_same_files()?;

    let mut add = |step, apex_ms: f64, peer_name, peer_ms: f64, target| {
        report.add(&Comparison {
            step,
            apex: apex_ms / rounds as f64,
            peer_name,
            peer: Some(peer_ms / rounds as f64),
            target: Some(target),
        });
    };
    // A user of git also looks at the status after a command, as the panel does.
    let git_add = totals.git_add + totals.git_status;
    let git_commit = totals.git_commit + totals.git_status;
    add("saving", totals.save, "git status", totals.git_status, 0.5);
    add("staging", totals.stage, "git add, status", git_add, 2.0);
    add(
        "committing",
        totals.commit,
        "git commit, status",
        git_commit,
        2.0,
    );
    Ok(())
}

struct PeerRepository<'a> {
    home: &'a Home,
    directory: PathBuf,
}

impl<'a> PeerRepository<'a> {
    fn copy(project: &'a Project) -> Result<Self, BenchError> {
        let home = &project.home;
        let directory = project.outside("git");
        run(&mut home.program(Path::new("cp"), &["-Rp", ".git", text(&directory)]))?;
        Ok(Self { home, directory })
    }

    fn measure(&self, arguments: &[&str]) -> Result<f64, BenchError> {
        cpu::of_programs(|| self.run(arguments).map(drop))
    }

    fn check_same_files(&self) -> Result<(), BenchError> {
        let arguments = ["rev-parse", "HEAD^{tree}"];
        if self.run(&arguments)? != self.home.git_output(&arguments) {
            let what = "apex and git have committed different files";
            return Err(BenchError::Wrong(what.into()));
        }
        Ok(())
    }

    fn run(&self, arguments: &[&str]) -> Result<String, BenchError> {
        let mut git = self.home.program(Path::new("git"), arguments);
        git.env("GIT_DIR", &self.directory);
        git.env("GIT_WORK_TREE", self.home.files());
        // A git hook that runs the tests sets it to the checkout's own index.
        git.env_remove("GIT_INDEX_FILE");
        run(&mut git)
    }
}
