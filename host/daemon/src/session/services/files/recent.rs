//! Makes the recent files and their places follow a move, even if they are closed.

use std::path::PathBuf;

use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::{FILE_PLACE, PathDigest, RECENT_PATHS, Setting};
use apex_replica::model::state::State;
use apex_replica::replica::private::is_private_name;

use crate::channels::session::Move;
use crate::storage::files::{name_of, path_of, paths};

/// Returns the changes to the top row's buffer, which stores both. Blocks.
pub(super) fn follow(state: &State, moved: &Move) -> Vec<Change> {
    let id = state.buffer_of(ViewId::Top);
    let Some((id, top)) = id.and_then(|id| Some((id, state.buffer(id)?))) else {
        return Vec::new();
    };
    let settings = settings(state, top, moved).into_iter();
    settings.map(|setting| Change::Set(id, setting)).collect()
}

fn settings(state: &State, top: &Buffer, moved: &Move) -> Vec<Setting> {
    let Some(before) = RECENT_PATHS.get(top) else {
        return Vec::new();
    };
    let place_of = |name: &str| FILE_PLACE.as_text().at(PathDigest::of(name));

    let mut names = Vec::new();
    let mut settings = Vec::new();
    for old in before {
        let name = new_name(old, moved).unwrap_or_else(|| old.into());
        let can_be_listed = !name.contains(['\n', '\r']) && !is_private_name(state, &name);
        if !can_be_listed || names.contains(&name) {
            continue;
        }
        if name != old {
            settings.push(place_of(&name).replace(place_of(old).get(top)));
            settings.push(place_of(old).clear());
        }
        names.push(name);
    }

    let after = names.iter().map(String::as_str).collect();
    settings.extend(RECENT_PATHS.update(top, Some(after)));
    settings
}

fn new_name(name: &str, Move { from, to }: &Move) -> Option<String> {
    let spellings = [paths::canonical(name), path_of(name)];
    let rest = spellings
        .iter()
        .find_map(|path| path.strip_prefix(from).ok())?;
    Some(name_of(&PathBuf::from_iter(to.iter().chain(rest))))
}
