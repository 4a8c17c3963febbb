//! Moves, copies or deletes several files, one after the other.
//!
//! All that can be foreseen is checked first. After another failure it stops, and says how far it
//! has come.

use std::collections::{BTreeSet, VecDeque};

use apex_sdk::{Call, Error, Response, Result, directories, files};

use crate::paths;
use crate::renaming::Renaming;

const NOTHING: u32 = 0;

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

pub struct Batch {
    waiting: VecDeque<Step>,
    /// The step that is under way, and its progress if it is a move.
    running: Option<(Step, Option<Renaming>)>,
    printed: BTreeSet<String>,
    pub done: Vec<Step>,
}

impl Batch {
    pub fn new(steps: Vec<Step>) -> Self {
        Self {
            waiting: steps.into(),
            running: None,
            printed: BTreeSet::new(),
            done: Vec::new(),
        }
    }

    /// Starts the next step and returns its request, or returns `None` at the end.
    pub fn start_next(&mut self) -> Result<Option<u64>> {
        let Some(step) = self.waiting.pop_front() else {
            return Ok(None);
        };

        let (renaming, request) = match &step {
            Step::Move { from, to } => {
                let (renaming, request) = Renaming::start(from.clone(), to.clone())?;
                (Some(renaming), request)
            }
            Step::Copy { from, to } => (None, directories::copy(from, to)?),
            Step::Trash(path) => (None, directories::trash(path)?),
        };
        self.running = Some((step, renaming));
        Ok(Some(request))
    }

    /// Takes the result of the last request, and returns the next request, if there is one.
    pub fn advance(&mut self, call: &Call, result: Result<Response>) -> Result<Option<u64>> {
        let next = match &mut self.running {
            Some((_, Some(renaming))) => renaming.advance(call, result, &mut self.printed)?,
            _ => result.map(|_| None)?,
        };
        if next.is_some() {
            return Ok(next);
        }

        self.done.extend(self.running.take().map(|(step, _)| step));
        self.start_next()
    }

    /// Adds to an error how much was done before it.
    pub fn explain(&self, mut error: Error) -> Error {
        if !self.done.is_empty() {
            let total = self.done.len() + 1 + self.waiting.len();
            let done = self.done.len();
            error.message = format!("stopped after {done} of {total}: {}", error.message);
        }
        error
    }
}

/// Leaves out the paths that go along with a directory among them.
pub fn outermost(all: &[String]) -> Vec<String> {
    let set = BTreeSet::from_iter(all.iter().map(String::as_str));
    let is_inner = |path: &str| paths::ancestors(path).skip(1).any(|up| set.contains(up));
    all.iter().filter(|path| !is_inner(path)).cloned().collect()
}

/// Returns the steps that bring some paths into a directory.
pub fn transfer(sources: &[String], directory: &str, how: Transfer) -> Result<Vec<Step>> {
    let exists = |path: &str| files::kind(path).is_ok_and(|kind| kind != NOTHING);
    plan(sources, directory, how, exists)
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
