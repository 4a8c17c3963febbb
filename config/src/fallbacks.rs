//! The commands that run, one after another, while tools decline the user's.

use std::cmp::Reverse;

use apex_commands::exec;
use apex_replica::ids::ViewId;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::ErrorCode;
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Rank, Site};

use crate::commands;

/// The code with which the tool host asks the daemon for the next fallback. Scripts never see it.
pub const DECLINED: ErrorCode = ErrorCode::NotFound;

#[derive(Clone, Debug)]
pub struct Fallback {
    pub name: String,
    pub takes_lines: bool,
    /// Whether its tool has a better claim to the role than the tool of the command itself.
    pub comes_first: bool,
}

/// Returns the fallbacks for a command in a view, in the order in which they are tried.
#[must_use]
pub fn of(state: &State, word: &str, view: ViewId) -> Vec<Fallback> {
    let meta = state.meta();
    let site = Site::of_view(state, view);
    let role = ToolRole::of_command(word);
    let starting = exec::absent_tool(state, word, view).filter(|it| it.refusal.is_none());
    let direct = starting
        .map(|it| it.tool)
        .or_else(|| claims::command_tool(state, word, view));
    let direct_rank = direct.and_then(|tool| site.rank(tool, role));

    let mut ranked = Vec::new();
    for (tool, name, declared) in commands::offered(meta) {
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
            let fallback = Fallback {
                name,
                takes_lines: declared.takes_lines,
                comes_first: has_role && Some(rank) > direct_rank,
            };
            ranked.push((rank, fallback));
        }
    }

    ranked.sort_by_key(|(rank, fallback)| Reverse((fallback.comes_first, *rank)));
    let mut fallbacks: Vec<Fallback> = Vec::new();
    for (_, fallback) in ranked {
        if fallbacks
            .iter()
            .all(|earlier| earlier.name != fallback.name)
        {
            fallbacks.push(fallback);
        }
    }
    fallbacks
}

/// Returns the names of a command and of its fallbacks, in the order in which they are tried.
#[must_use]
pub fn chain(state: &State, word: &str, view: ViewId) -> Vec<String> {
    let fallbacks = of(state, word, view);
    let place = fallbacks.iter().take_while(|it| it.comes_first).count();
    let mut names = Vec::from_iter(fallbacks.into_iter().map(|it| it.name));

    let has_tool = match exec::absent_tool(state, word, view) {
        Some(absence) => absence.is_temporary(),
        None => state.meta().tool_of(word).is_some(),
    };
    if has_tool || place == 0 {
        names.insert(place, word.into());
    }
    names
}

/// Returns whether another command may follow if this one is declined.
#[must_use]
pub fn may_follow(state: &State, word: &str, view: ViewId) -> bool {
    let mut all = commands::offered(state.meta());
    let original = all.find_map(|(_, name, it)| it.fallback_for.filter(|_| name == word));
    let mut heads = original.as_deref().into_iter().chain([word]);
    heads.any(|head| chain(state, head, view).last().is_some_and(|it| it != word))
}
