//! Whether the daemon's memory levels off while a user switches between two branches.

use std::ops::Range;

use super::project::{self, MARKER, OLD_NAME, Project, TypedFile};
use super::report::{Comparison, Report};
use super::workspace::{NO_CHANGES, Workspace, command};
use crate::bench::BenchError;
use crate::bench::processes::anonymous_memory;

/// The branches differ in the shown file and in so many others.
const CHANGED_COUNT_MAX: usize = 100;
/// So many of those are open too.
const OPEN_COUNT_MAX: usize = 5;
/// In those files, the second branch adds a line after every so many.
const ADDED_LINE_STRIDE: usize = 40;

struct Branch {
    name: &'static str,
    /// What the shown file has on it.
    marker: &'static str,
}

const FIRST: Branch = Branch {
    name: "first",
    marker: MARKER,
};
const SECOND: Branch = Branch {
    name: "second",
    marker: "another_call();",
};

pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let early_count = workspace.amount.early_checkout_count;
    let late_count = workspace.amount.checkout_count;

    create_branches(workspace.project)?;
    workspace.apex.wait_idle()?;
    workspace.apex.wait_for(NO_CHANGES)?;
    open_files(workspace)?;
    workspace.focus_terminal()?;

    let start_mib = anonymous_memory(workspace.daemon.pid())?;
    let early_mib = mib_after(workspace, 0..early_count)?;
    let early_name = format!("{early_count} checkouts");
    report.add(&Comparison {
        step: &early_name,
        apex: early_mib,
        peer_name: "the start",
        peer: Some(start_mib),
        target: None,
    });

    report.add(&Comparison {
        step: &format!("{late_count} checkouts"),
        apex: mib_after(workspace, early_count..late_count)?,
        peer_name: &early_name,
        peer: Some(early_mib),
        target: Some(1.1),
    });
    Ok(())
}

/// Leaves the first branch checked out.
fn create_branches(project: &Project) -> Result<(), BenchError> {
    let home = &project.home;
    home.git(&["branch", FIRST.name]);
    home.git(&["checkout", "-b", SECOND.name]);

    let shown_text = TypedFile::USUAL.text().replace(FIRST.marker, SECOND.marker);
    home.file(TypedFile::USUAL.name, shown_text.as_bytes());
    for path in project.marked.iter().take(CHANGED_COUNT_MAX) {
        let path = home.files().join(path);
        project::write(&path, &with_added_lines(&project::read(&path)?))?;
    }

    home.git(&["commit", "-am", "Change some files"]);
    home.git(&["checkout", FIRST.name]);
    Ok(())
}

fn with_added_lines(text: &str) -> String {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let stretches = lines.chunks(ADDED_LINE_STRIDE);
    stretches
        .map(|stretch| stretch.concat() + "// Only the second branch has this line.\n")
        .collect()
}

/// Opens some of the files that differ, and returns to the shown one.
fn open_files(workspace: &mut Workspace<'_>) -> Result<(), BenchError> {
    let project = workspace.project;
    for path in project.marked.iter().take(OPEN_COUNT_MAX) {
        let path = project.home.files().join(path);
        let keys = command(&format!("New {}", path.display()));
        workspace.apex.press(&keys, OLD_NAME)?;
    }
    workspace.go_to(TypedFile::USUAL)
}

/// Runs the checkouts of these numbers in the terminal, each when the last one is on the screen.
fn mib_after(workspace: &mut Workspace<'_>, numbers: Range<usize>) -> Result<f64, BenchError> {
    for number in numbers {
        let branch = if number % 2 == 0 { SECOND } else { FIRST };
        // The quotes keep the echo of the command from looking like its output.
        let line = format!("git checkout -q {} && echo 'done' {number}.\r", branch.name);
        workspace.apex.press(&line, &format!("done {number}."))?;
        workspace.apex.wait_for(branch.marker)?;
    }

    workspace.apex.wait_idle()?;
    anonymous_memory(workspace.daemon.pid())
}
