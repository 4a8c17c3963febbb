//! The declarations in tools' cards that may be acted on.
//!
//! A manifest can declare any name, but a tool must not make the UI run a built-in command or a
//! program. So a declaration counts only for a command that is the tool's own.

use alloc::string::String;

use apex_replica::model::card::{Declaration, Occasion, ToolCard};
use apex_replica::model::meta::Meta;
use apex_replica::model::records::TOOL_CARD;

use super::is_capitalized;
use crate::exec::readiness::will_offer;
use crate::exec::table;

/// Returns the tool, name and declaration of each command that its tool offers, or is about to.
pub fn offered(meta: &Meta) -> impl Iterator<Item = (&str, String, Declaration)> {
    offered_in(meta, TOOL_CARD.members(meta))
}

/// Like [`offered`], without the cards that have nothing to do with a command.
pub(super) fn concerning<'a>(
    meta: &'a Meta,
    word: &str,
) -> impl Iterator<Item = (&'a str, String, Declaration)> {
    offered_in(meta, TOOL_CARD.mentioning(word, meta))
}

fn offered_in<'a>(
    meta: &'a Meta,
    cards: impl Iterator<Item = (&'a str, ToolCard<'a>)>,
) -> impl Iterator<Item = (&'a str, String, Declaration)> {
    cards.flat_map(move |(tool, card)| {
        let is_own = move |name: &str| {
            // If the tool never registers such a name, the command is refused.
            let is_safe_early = is_capitalized(name) && table::find(name).is_none();
            is_offered(meta, tool, name) || is_safe_early && will_offer(meta, tool, name)
        };
        let own = card
            .declarations
            .into_iter()
            .filter(move |(name, _)| is_own(name));
        own.map(move |(name, declaration)| (tool, name, declaration))
    })
}

/// Returns the command that a tool offers for an occasion.
#[must_use]
pub fn on(meta: &Meta, tool: &str, occasion: Occasion) -> Option<String> {
    let mut declarations = TOOL_CARD.at(tool).get(meta)?.declarations.into_iter();
    let (name, _) = declarations.find(|(_, declared)| declared.occasion == Some(occasion))?;
    is_offered(meta, tool, &name).then_some(name)
}

fn is_offered(meta: &Meta, tool: &str, name: &str) -> bool {
    meta.offers(tool, name) && !table::is_reserved(name)
}
