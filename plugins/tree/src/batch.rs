//! Moves, copies or deletes several files, one after the other.
//!
//! All that can be foreseen is checked first. After another failure it stops, and says how far it
//! has come.

use std::collections::BTreeSet;

use apex_sdk::{Call, Error, Result, directories, tasks};

use crate::{paths, renaming};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Move { from: String, to: String },
    Copy { from: String, to: String },
    Trash(String),
}

/// The way in which dropped or pasted files reach their directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transfer {
    Move,
    Copy,
}

/// Takes the steps, and leaves in the list only those that have succeeded.
pub async fn run(call: &Call, steps: &mut Vec<Step>) -> Result {
    let total = steps.len();
    let mut printed = BTreeSet::new();

    for done in 0..total {
        if let Err(mut error) = take(call, &steps[done], &mut printed).await {
            steps.truncate(done);
            if done > 0 {
                error.message = format!("stopped after {done} of {total}: {}", error.message);
            }
            return Err(error);
        }
    }
    Ok(())
}

async fn take(call: &Call, step: &Step, printed: &mut BTreeSet<String>) -> Result {
    let request = match step {
        Step::Move { from, to } => return renaming::rename(call, from, to, printed).await,
        Step::Copy { from, to } => directories::copy(from, to)?,
        Step::Trash(path) => directories::trash(path)?,
    };
    tasks::finished(request).await.map(drop)
}

/// Leaves out the paths that go along with a directory among them.
pub fn outermost(all: &[String]) -> Vec<String> {
    let set = BTreeSet::from_iter(all.iter().map(String::as_str));
    let is_inner = |path: &str| paths::ancestors(path).skip(1).any(|up| set.contains(up));
    all.iter().filter(|path| !is_inner(path)).cloned().collect()
}

/// Returns the steps that bring some paths into a directory.
pub fn transfer(sources: &[String], directory: &str, how: Transfer) -> Result<Vec<Step>> {
    plan(sources, directory, how, paths::exists)
}

fn plan(
    sources: &[String],
    directory: &str,
    how: Transfer,
    exists: impl Fn(&str) -> bool,
) -> Result<Vec<Step>> {
    let refuse = |why: String| Err(Error::failed(format!("nothing was changed: {why}")));
    let mut taken = BTreeSet::new();
    let mut steps = Vec::new();

    for from in outermost(sources) {
        let (parent, name) = paths::split(&from);
        if paths::is_within(directory, &from) {
            return refuse(format!("{name}/ cannot go into itself"));
        }
        if how == Transfer::Move && parent == directory {
            continue;
        }

        let is_free = |path: &String| !exists(path) && !taken.contains(path);
        let mut to = format!("{directory}/{name}");
        if how == Transfer::Copy {
            let copies = (1..).map(|number| format!("{directory}/{}", copy_name(name, number)));
            to = [to]
                .into_iter()
                .chain(copies)
                .find(is_free)
                .unwrap_or_default();
        } else if !is_free(&to) {
            return refuse(format!("{name} would be there twice; rename one first"));
        }

        taken.insert(to.clone());
        steps.push(match how {
            Transfer::Move => Step::Move { from, to },
            Transfer::Copy => Step::Copy { from, to },
        });
    }
    Ok(steps)
}

/// Returns `a-copy.txt`, `a-copy2.txt` and so on.
fn copy_name(name: &str, number: u32) -> String {
    let (stem, extension) = match name.rfind('.') {
        Some(dot @ 1..) => name.split_at(dot),
        _ => (name, ""),
    };
    match number {
        1 => format!("{stem}-copy{extension}"),
        _ => format!("{stem}-copy{number}{extension}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn targets(sources: &str, directory: &str, how: Transfer) -> Result<Vec<String>> {
        let sources = Vec::from_iter(sources.split(' ').map(String::from));
        let exists = |path: &str| ["/p/a.c", "/p/a-copy.c", "/p/.env"].contains(&path);
        let target = |step| match step {
            Step::Move { to, .. } | Step::Copy { to, .. } | Step::Trash(to) => to,
        };
        plan(&sources, directory, how, exists).map(|steps| steps.into_iter().map(target).collect())
    }

    #[test]
    fn a_copy_gets_a_free_name() {
        let names = targets("/p/a.c /q/a.c /p/.env /q/b", "/p", Transfer::Copy).unwrap();
        assert_eq!(
            names,
            ["/p/a-copy2.c", "/p/a-copy3.c", "/p/.env-copy", "/p/b"]
        );
    }

    #[test]
    fn a_move_takes_each_file_once_and_replaces_none() {
        let moved = targets("/q/d /q/d/inner /p/a.c", "/p", Transfer::Move);
        assert_eq!(moved.unwrap(), ["/p/d"]);

        for (sources, directory) in [("/q/b /q/a.c", "/p"), ("/q/b /r/b", "/p"), ("/p", "/p/d")] {
            let error = targets(sources, directory, Transfer::Move).unwrap_err();
            assert!(
                error.message.starts_with("nothing was changed"),
                "{sources}"
            );
        }
    }
}
