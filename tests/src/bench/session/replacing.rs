//! Replacing a name in many files: finding it beside `git grep`, and changing it beside sed.

use std::path::Path;

use super::cpu;
use super::project::{self, OLD_NAME, Project};
use super::report::{Comparison, Report};
use super::workspace::Workspace;
use crate::bench::BenchError;
use crate::bench::processes::run;

const NEW_NAME: &str = "name_after_the_bench";
/// The target for the CPU time, relative to sed's.
const TARGET: f64 = 8.0;
const REPLACE_IN_PROJECT: &str = "\x0bR";
const APPLY: &str = "a";
const APPLY_AND_SAVE: &str = "A";
const SAVE_ALL: &str = "\x0bFA";
const UNSAVED_WINDOW: &str = "•";

/// Needs the cursor in a file and everything committed, and leaves all the changed files open.
pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let project = workspace.project;
    let count = project.marked.len();

    let grep_ms = measure_git_grep(project)?;
    let finding_ms = preview(workspace)?;
    report.add(&Comparison {
        step: &format!("finding a name in {count} files"),
        apex: finding_ms,
        peer_name: "git grep",
        peer: Some(grep_ms),
        target: None,
    });

    let sed_ms = measure_sed(project)?;
    let apex_ms = workspace.apex.measure(|apex| {
        // A slow `Apply` goes on in the background, and then never reports its result.
        apex.press(APPLY, UNSAVED_WINDOW)?;
        apex.wait_idle()?;
        apex.press(SAVE_ALL, &all_changed(project))
    })?;
    compare_with_sed(project, "replacing it and saving", apex_ms, sed_ms, report)
}

/// Like [`measure`], with the command that saves the files without opening them.
pub(super) fn measure_on_disk(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let project = workspace.project;
    preview(workspace)?;

    let sed_ms = measure_sed(project)?;
    let apex = &mut workspace.apex;
    let apex_ms = apex.measure(|apex| apex.press(APPLY_AND_SAVE, &all_changed(project)))?;
    let step = format!("replacing in {} closed files", project.marked.len());
    compare_with_sed(project, &step, apex_ms, sed_ms, report)
}

/// Lists the changes of the replacement, and returns the CPU time.
fn preview(workspace: &mut Workspace<'_>) -> Result<f64, BenchError> {
    let count = workspace.project.marked.len();
    workspace.apex.measure(|apex| {
        apex.press(REPLACE_IN_PROJECT, "Replace in project (")?;
        apex.press(&format!("{OLD_NAME}\r"), &format!("{OLD_NAME} with"))?;
        apex.press(
            &format!("{NEW_NAME}\r"),
            &format!("{count} of {count} changes"),
        )
    })
}

/// Returns what git's panel shows in the end. The spaces tell it from "Changed 3 lines".
fn all_changed(project: &Project) -> String {
    format!("Changed {}  ", project.marked.len())
}

fn compare_with_sed(
    project: &Project,
    step: &str,
    apex_ms: f64,
    sed_ms: f64,
    report: &mut Report,
) -> Result<(), BenchError> {
    check_same_files(project)?;
    report.add(&Comparison {
        step,
        apex: apex_ms,
        peer_name: "sed",
        peer: Some(sed_ms),
        target: Some(TARGET),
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
