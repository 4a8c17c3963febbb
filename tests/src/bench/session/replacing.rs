//! Replacing a name in many files: finding it beside `git grep`, and changing it beside sed.

use std::path::Path;

use super::cpu;
use super::project::{self, OLD_NAME, Project};
use super::report::{Comparison, Report};
use super::workspace::Workspace;
use crate::bench::BenchError;
use crate::bench::processes::run;

const NEW_NAME: &str = "name_after_the_bench";
const REPLACE_IN_PROJECT: &str = "\x0bR";
const APPLY: &str = "a";
const SAVE_ALL: &str = "\x0bFA";
const UNSAVED_WINDOW: &str = "•";

/// Needs the cursor in a file and everything committed, and leaves all the changed files open.
pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let project = workspace.project;
    let count = project.marked.len();
    let apex = &mut workspace.apex;

    let grep_ms = measure_git_grep(project)?;
    let finding_ms = apex.measure(|apex| {
        apex.press(REPLACE_IN_PROJECT, "Replace in project (")?;
        apex.press(&format!("{OLD_NAME}\r"), &format!("{OLD_NAME} with"))?;
        apex.press(
            &format!("{NEW_NAME}\r"),
            &format!("{count} of {count} changes"),
        )
    })?;
    report.add(&Comparison {
        step: &format!("finding a name in {count} files"),
        apex: finding_ms,
        peer_name: "git grep",
        peer: Some(grep_ms),
        target: None,
    });

    let sed_ms = measure_sed(project)?;
    let replacing_ms = apex.measure(|apex| {
        // A slow `Apply` goes on in the background, and then never reports its result.
        apex.press(APPLY, UNSAVED_WINDOW)?;
        apex.wait_idle()?;

        // The spaces tell git's panel from that report, "Changed 3 lines".
        apex.press(SAVE_ALL, &format!("Changed {count}  "))
    })?;
    check_same_files(project)?;
    report.add(&Comparison {
        step: "replacing it and saving",
        apex: replacing_ms,
        peer_name: "sed",
        peer: Some(sed_ms),
        target: Some(8.0),
    });
    Ok(())
}

fn measure_git_grep(project: &Project) -> Result<f64, BenchError> {
    cpu::of_programs(|| {
        project.home.git(&["grep", OLD_NAME]);
        Ok(())
    })
}

/// Runs it on copies of the files.
fn measure_sed(project: &Project) -> Result<f64, BenchError> {
    let script = format!("s/{OLD_NAME}/{NEW_NAME}/g");
    let mut sed = project.home.program(Path::new("sed"), &["-i", &script]);
    for path in &project.marked {
        let text = project::read(&project.home.files().join(path))?;
        project::write(&project.outside(path), &text)?;
        sed.arg(project.outside(path));
    }

    cpu::of_programs(|| run(&mut sed).map(drop))
}

fn check_same_files(project: &Project) -> Result<(), BenchError> {
    for path in &project.marked {
        let by_apex = project::read(&project.home.files().join(path))?;
        if by_apex != project::read(&project.outside(path))? {
            let what = format!("apex and sed differ in {}", path.display());
            return Err(BenchError::Wrong(what));
        }
    }
    Ok(())
}
