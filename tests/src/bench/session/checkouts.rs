//! Whether the daemon's memory levels off while a user switches between two branches.

use std::ops::Range;

use super::project::{self, MARKER, Project, TypedFile};
use super::workspace::Workspace;
use crate::bench::BenchError;
use crate::bench::processes::anonymous_memory;
use crate::bench::table::{Table, figure, ratio};

/// The branches differ in the open file and in so many others.
const CHANGED_COUNT_MAX: usize = 100;
const GROWTH_TARGET: &str = "1.2x";

struct Branch {
    name: &'static str,
    /// What the open file shows on it.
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

/// Leaves the first branch checked out.
pub(super) fn create_branches(project: &Project) -> Result<(), BenchError> {
    let home = &project.home;
    home.git(&["branch", FIRST.name]);
    home.git(&["checkout", "-b", SECOND.name]);

    let open_text = TypedFile::USUAL.text().replace(FIRST.marker, SECOND.marker);
    home.file(TypedFile::USUAL.name, open_text.as_bytes());
    for path in project.marked.iter().take(CHANGED_COUNT_MAX) {
        let path = home.files().join(path);
        project::write(&path, &(project::read(&path)? + "// One more line.\n"))?;
    }

    home.git(&["commit", "-am", "Change some files"]);
    home.git(&["checkout", FIRST.name]);
    Ok(())
}

pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    file_count: usize,
) -> Result<Table, BenchError> {
    let early_count = workspace.amount.early_checkout_count;
    let late_count = workspace.amount.checkout_count;

    workspace.focus_terminal()?;
    let start_mib = anonymous_memory(workspace.daemon.pid())?;
    let early_mib = mib_after(workspace, 0..early_count)?;
    let late_mib = mib_after(workspace, early_count..late_count)?;

    let mut table = Table::new(
        format!("session: the daemon's allocated memory, with {file_count} files"),
        &["after", "MiB", "ratio", "target"],
    );
    table.row(["the start".into(), figure(start_mib)]);
    table.row([format!("{early_count} checkouts"), figure(early_mib)]);
    table.row([
        format!("{late_count} checkouts"),
        figure(late_mib),
        ratio(late_mib, early_mib),
        GROWTH_TARGET.into(),
    ]);
    Ok(table)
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
