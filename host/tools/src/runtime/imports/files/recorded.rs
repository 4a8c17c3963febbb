//! The files of a replay: those that are open in the recorded session. The disk is never read.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::project::search::Search;
use apex_daemon::storage::files::{name_of, path_of};
use apex_daemon::tasks;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::{USER_DIRECTORY, USER_PROJECT};
use apex_replica::model::state::State;

use super::jobs::{Work, line_match};
use crate::permissions::capability::{Cap, OPEN_PROJECT, TRUSTED_PROJECT};
use crate::runtime::bindings::exports::responses::Response;
use crate::runtime::bindings::{Code, Result};
use crate::runtime::changes::has_parent_step;
use crate::runtime::effects::{Action, Effect};
use crate::runtime::exports::Callback;
use crate::runtime::guest::Guest;
use crate::runtime::requests::{Pending, Scan};

/// Checks that the tool has access to a path. Every project of a recording counts as trusted.
pub(super) fn resolve(guest: &Guest, name: &str, cap: Cap) -> Result<PathBuf> {
    if !name.starts_with('/') || has_parent_step(name) {
        return Err(Code::OutOfRange.error("the path must be absolute, without `..`"));
    }
    let path: PathBuf = path_of(name).components().collect();
    let wants = super::access::granted(guest, cap);
    let covers = |scope: &str| match scope {
        OPEN_PROJECT | TRUSTED_PROJECT => root_of(&guest.state, &path).is_some(),
        _ => path.starts_with(scope),
    };
    if !wants.iter().any(|want| covers(&want.scope)) {
        let message = format!(
            "{name} is outside the directories granted by {}",
            cap.name()
        );
        return Err(Code::NotGranted.error(message));
    }
    Ok(path)
}

pub(super) fn root(guest: &Guest, name: &str) -> Result<String> {
    let root = root_of(&guest.state, &resolve(guest, name, Cap::ReadDir)?);
    let root = root.ok_or_else(|| Code::NotFound.error(format!("{name} is not in a project")))?;
    Ok(name_of(&root))
}

pub(super) fn kind(guest: &Guest, name: &str) -> Result<u32> {
    let path = resolve(guest, name, Cap::ReadDir)?;
    let first = files_under(&guest.state, &path).next();
    Ok(match first {
        Some((relative, _)) if relative.is_empty() => 1,
        None if root_of(&guest.state, &path).as_ref() != Some(&path) => 0,
        _ => 2,
    })
}

pub(super) fn read(guest: &Guest, name: &str) -> Result<String> {
    let path = resolve(guest, name, Cap::ReadDir)?;
    let file = files_under(&guest.state, &path).find(|(relative, _)| relative.is_empty());
    let missing = || Code::NotFound.error(format!("{name} is not a file of the recording"));
    Ok(file.ok_or_else(missing)?.1.text().to_string())
}

/// Returns the names in a directory, each with whether it is a directory itself.
pub(super) fn entries(guest: &Guest, directory: &Path) -> BTreeSet<(String, bool)> {
    let first = |(name, _): (String, _)| match name.split_once('/') {
        Some((first, _)) => (first.into(), true),
        None => (name, false),
    };
    files_under(&guest.state, directory).map(first).collect()
}

/// Starts a list, a search, or a watch that never reports a change.
pub(super) fn start(guest: &mut Guest, directory: Option<String>, work: &Work) -> Result<u64> {
    let (mut paths, mut matches) = (Vec::new(), Vec::new());
    match work {
        Work::List(root) => paths.extend(files_under(&guest.state, root).map(|(name, _)| name)),
        Work::Search(root, query) => {
            let search = Search::new(query);
            let search = search.map_err(|why| Code::OutOfRange.error(why.to_string()))?;
            let found = files_under(&guest.state, root)
                .flat_map(|(name, file)| search.in_text(&name, &file.text().to_string()));
            matches.extend(found.take(query.limit).map(line_match));
        }
        Work::Watch(_) | Work::WatchDirectories(_) => {}
    }
    let id = guest.begin(Pending::Scan(Scan {
        directory,
        cancel: Arc::default(),
    }))?;
    let response = Response {
        buffer: 0,
        output: String::new(),
        truncated: false,
    };
    let finished = Callback::Finished(id, Ok(response));
    let callbacks = match work {
        Work::List(_) => vec![Callback::Listed(id, paths), finished],
        Work::Search(..) => vec![Callback::Matched(id, matches), finished],
        Work::Watch(_) | Work::WatchDirectories(_) => vec![Callback::Changed(id, Vec::new())],
    };
    let queue = guest.requests.callbacks();
    guest.effects.push(Effect::Run(Action::new(move || {
        tasks::spawn(async move {
            for callback in callbacks {
                drop(queue.send(callback).await);
            }
        });
    })));
    Ok(id)
}

/// Returns the files at or below a path, each with its name relative to that path.
fn files_under<'a>(state: &'a State, path: &'a Path) -> impl Iterator<Item = (String, &'a Buffer)> {
    state.buffers().filter_map(move |(_, buffer)| {
        let relative = name_of(path_of(buffer.name()).strip_prefix(path).ok()?);
        (buffer.kind() == BufferKind::File).then_some((relative, buffer))
    })
}

/// Returns the user's project or directory if it contains a path, and otherwise the outermost
/// directory that has an open file and contains the path.
fn root_of(state: &State, path: &Path) -> Option<PathBuf> {
    let top = state.top_row();
    let user = top.and_then(|top| USER_PROJECT.get(top).or_else(|| USER_DIRECTORY.get(top)));
    let user = user.map(|name| path_of(name).components().collect::<PathBuf>());
    user.filter(|root| path.starts_with(root)).or_else(|| {
        let has_file = |dir: &&Path| files_under(state, dir).any(|(name, _)| is_entry(&name));
        path.ancestors().filter(has_file).last().map(Into::into)
    })
}

fn is_entry(relative: &str) -> bool {
    !relative.is_empty() && !relative.contains('/')
}
