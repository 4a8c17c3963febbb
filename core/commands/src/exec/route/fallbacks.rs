//! The commands that run, one after another, while tools decline the user's.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use apex_replica::ids::ViewId;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::ErrorCode;
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Rank, Site};
use apex_replica::sort::Sort as _;

use super::{Route, declared, resolve};

/// The code with which the tool host asks the daemon for the next fallback. Scripts never see it.
pub const DECLINED: ErrorCode = ErrorCode::NotFound;

/// One of the names under which a command is tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    pub name: String,
    /// Whether it gets the selected lines as `FIRST,LAST`.
    pub takes_lines: bool,
}

/// Returns a command and its fallbacks, in the order in which they are tried.
#[must_use]
pub fn chain(state: &State, word: &str, view: ViewId) -> Vec<Link> {
    let meta = state.meta();
    let site = Site::of_view(state, view);
    let role = ToolRole::of_command(word);
    let route = resolve(state, word, view);
    let direct = match route {
        Route::Wait(tool) => Some(tool),
        _ => claims::command_tool(state, word, view),
    };
    let direct_rank = direct.and_then(|tool| site.rank(tool, role));

    let mut ranked = Vec::new();
    for (tool, name, declared) in declared::concerning(meta, word) {
        if declared.fallback_for.as_deref() == Some(word)
            && let Some(rank) = site.rank(tool, role)
        {
            // Without the role, a tool has not said for which files it is the better choice.
            let has_role = role.is_some_and(|role| roles::provides(meta, tool, role));
            let rank = if has_role {
                rank
            } else {
                Rank::without_origin(rank)
            };
            let comes_first = has_role && Some(rank) > direct_rank;
            let takes_lines = declared.takes_lines;
            ranked.push((comes_first, rank, Link { name, takes_lines }));
        }
    }
    ranked.order_by_key(|(comes_first, rank, _)| Reverse((*comes_first, *rank)));

    let mut chain: Vec<Link> = Vec::new();
    let mut own_place = 0;
    for (comes_first, _, link) in ranked {
        if chain.iter().all(|earlier| earlier.name != link.name) {
            own_place += usize::from(comes_first);
            chain.push(link);
        }
    }

    // If nothing precedes it, the command itself at least says why it cannot run.
    if route.reaches_tool() || own_place == 0 {
        let own = Link {
            name: word.into(),
            takes_lines: false,
        };
        chain.insert(own_place, own);
    }
    chain
}

/// Returns whether another command may follow if this one is declined.
#[must_use]
pub fn may_follow(state: &State, word: &str, view: ViewId) -> bool {
    let mut all = declared::concerning(state.meta(), word);
    let original = all.find(|(_, name, declared)| name == word && declared.fallback_for.is_some());
    let original = original.and_then(|(.., declared)| declared.fallback_for);

    let mut heads = original.as_deref().into_iter().chain([word]);
    heads.any(|head| {
        chain(state, head, view)
            .last()
            .is_some_and(|last| last.name != word)
    })
}
