//! Which tool serves a buffer, when a tool's manifest names the buffer's language.
//!
//! Such a tool comes before a general one that has the same command or also provides colours.
//! Among several, the first by name wins.

use super::settings::BufferSettings;
use crate::ids::ViewId;
use crate::model::meta::Meta;
use crate::model::records;
use crate::model::state::State;

/// Returns the tool that runs a command from a window's body or tag.
#[must_use]
pub fn command_tool<'a>(state: &'a State, word: &str, view: ViewId) -> Option<&'a str> {
    let claimant = || {
        let body = state.buffer_of(ViewId::Body(view.window()?))?;
        let settings = BufferSettings::new(state, state.buffer(body)?);
        let mut tools = claimants(state.meta(), settings.language()?);
        tools.find(|tool| state.meta().offers(tool, word))
    };
    let general = state.meta().tool_of(word)?;
    Some(claimant().unwrap_or(general))
}

/// Returns the tool that colours a language in place of the general highlighters.
#[must_use]
pub fn highlighter<'a>(meta: &'a Meta, language: &str) -> Option<&'a str> {
    claimants(meta, language).find(|tool| records::HIGHLIGHTER.at(tool).get(meta).is_some())
}

/// A daemon that was killed leaves its records behind, so only attached tools count.
fn claimants<'a>(meta: &'a Meta, language: &str) -> impl Iterator<Item = &'a str> {
    let tools = records::TOOL_LANGUAGES.members(meta);
    tools.filter_map(move |(tool, languages)| {
        let is_claimed = languages.iter().any(|it| it.eq_ignore_ascii_case(language));
        (is_claimed && meta.has_tool(tool)).then_some(tool)
    })
}
