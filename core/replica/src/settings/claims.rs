//! Which tool runs a command or colours a language, when several could.
//!
//! The most specific tool wins, then the user's own, and a role's setting overrides both.

use alloc::vec::Vec;
use core::cmp::Reverse;

use super::roles::{self, Rank, Site};
use crate::ids::ViewId;
use crate::model::meta::Meta;
use crate::model::records;
use crate::model::state::State;
use crate::model::tool::ToolRole;

/// Returns the tool that runs a command from a window's body or tag.
#[must_use]
pub fn command_tool<'a>(state: &'a State, word: &str, view: ViewId) -> Option<&'a str> {
    choose(state, word, view, Vec::new())
}

/// Like [`command_tool`], as if these further tools offered the command too.
pub fn choose<'a>(
    state: &'a State,
    word: &str,
    view: ViewId,
    mut tools: Vec<&'a str>,
) -> Option<&'a str> {
    let meta = state.meta();
    let general = records::COMMAND.at(word).get(meta).map(|(tool, _)| tool);
    for (tool, words) in records::LANGUAGE_COMMANDS.mentioning(word, meta) {
        // A tool for some languages gives them up while it recovers from a crash.
        let is_serving =
            || roles::has_roles(meta, tool) || records::TOOL_LANGUAGES.at(tool).get(meta).is_some();
        if words.contains(&word) && meta.has_tool(tool) && (general.is_none() || is_serving()) {
            tools.push(tool);
        }
    }
    tools.extend(general);
    tools.dedup();
    if tools.len() < 2 {
        return tools.pop();
    }

    let site = Site::of_view(state, view);
    let role = ToolRole::of_command(word);
    tools.into_iter().max_by_key(|&tool| {
        let has_roles = roles::has_roles(meta, tool);
        // Of equal tools without roles, the one that started last has taken the command.
        let is_latest = !has_roles && general == Some(tool);
        (site.rank(tool, role), has_roles, is_latest, Reverse(tool))
    })
}

/// Returns the tool that colours a language in place of the general highlighters.
#[must_use]
pub fn highlighter<'a>(meta: &'a Meta, language: &str) -> Option<&'a str> {
    let previews = |tool: &&str| records::HIGHLIGHTER.at(tool).get(meta).is_some();
    highlighter_at(meta, &Site::of_language(meta, language)).filter(previews)
}

/// Returns the tool that colours a site, unless a bundled one does so by default.
#[must_use]
pub fn highlighter_at<'a>(meta: &'a Meta, site: &Site<'_>) -> Option<&'a str> {
    let by_role = roles::providers(meta, ToolRole::Highlight).map(|(tool, _)| tool);
    let by_language = records::TOOL_LANGUAGES
        .members(meta)
        .map(|(tool, _)| tool)
        // A daemon that was killed leaves its records behind, so only attached tools count.
        .filter(|tool| meta.has_tool(tool) && records::HIGHLIGHTER.at(tool).get(meta).is_some());

    let (rank, Reverse(tool)) = by_role
        .chain(by_language)
        .filter_map(|tool| Some((site.rank(tool, Some(ToolRole::Highlight))?, Reverse(tool))))
        .max()?;
    (rank > Rank::default()).then_some(tool)
}
