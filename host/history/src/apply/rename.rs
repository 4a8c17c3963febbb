//! Makes one move, even into the directory that moves, or onto a directory above it.

use std::path::{Path, PathBuf};

use super::host::Host;
use super::target::{check_parents, create_parents};
use crate::error::{HistoryError, Result};
use crate::names::path_of;
use crate::plan::moves::Move;

pub(super) fn run(host: &dyn Host, step: &Move) -> Result<()> {
    let path = |name: &str| host.root().join(path_of(name));
    let from = path(&step.from);
    let to = path(&step.to);
    let nesting = Vec::from_iter(step.nesting().into_iter().map(path));
    let Some(outer) = nesting.first() else {
        return rename(host, &from, &to);
    };

    let aside = unused_sibling(host, outer);
    let finish = |destination: &Path| {
        if destination == outer {
            remove_if_empty(host, &nesting)?;
        }
        rename(host, &aside, destination)
    };
    let Err(error) = rename(host, &from, &aside).and_then(|()| finish(&to)) else {
        return Ok(());
    };

    // A rename also fails if only its buffers could not follow, so the disk has to be asked.
    let is_aside = || host.exists(&aside);
    if is_aside() {
        finish(&from).ok();
    }
    if is_aside() {
        let message = format!("{error}; its contents are now at {}", aside.display());
        return Err(HistoryError::Failed(message));
    }
    Err(error)
}

fn rename(host: &dyn Host, from: &Path, to: &Path) -> Result<()> {
    check_parents(host, from)?;
    check_parents(host, to)?;

    create_parents(host, to).map_err(HistoryError::of_new_name)?;
    host.rename(from, to)
}

fn remove_if_empty(host: &dyn Host, directories: &[PathBuf]) -> Result<()> {
    for directory in directories.iter().rev() {
        check_parents(host, directory)?;
        host.remove_directory(directory).ok();
    }
    Ok(())
}

/// The name is not hidden, so that the user finds it after a crash.
fn unused_sibling(host: &dyn Host, path: &Path) -> PathBuf {
    let mut names = (1..).map(|number| path.with_file_name(format!("apex-undo-{number}")));
    names
        .find(|name| !host.exists(name))
        .expect("the range is unbounded")
}
