//! Searches the tools' cards for the one that a word is meant for. [`super::route`] has the rules.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::card::{Profile, ToolCard};
use apex_replica::model::records::{TOOL_CARD, TOOL_PROFILE, TOOLS_UNLISTED};
use apex_replica::model::state::State;
use apex_replica::model::tool::{Standing, ToolRole};
use apex_replica::model::{bundled_tools, preset};
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Site};

use super::readiness::{HOST, is_ready, is_starting, remedy};

/// Where a command goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Route<'a> {
    BuiltIn,
    /// This tool runs, and takes it.
    Tool(&'a str),
    /// This tool is starting, and may take it.
    Wait(&'a str),
    /// It is for a tool that cannot take it, and waiting would not help.
    Refuse {
        tool: &'a str,
        /// Also says what to do instead.
        reason: String,
    },
    Shell,
}

impl<'a> Route<'a> {
    /// Returns the tool that the command is meant for, whether or not that can take it.
    #[must_use]
    pub const fn tool(&self) -> Option<&'a str> {
        match *self {
            Self::Tool(tool) | Self::Wait(tool) | Self::Refuse { tool, .. } => Some(tool),
            Self::BuiltIn | Self::Shell => None,
        }
    }

    /// Returns the tool that the command is meant for, if that cannot take it now.
    #[must_use]
    pub const fn absent_tool(&self) -> Option<&'a str> {
        match *self {
            Self::Wait(tool) | Self::Refuse { tool, .. } => Some(tool),
            Self::BuiltIn | Self::Tool(_) | Self::Shell => None,
        }
    }

    /// Returns whether a tool takes the command, now or when it has started.
    #[must_use]
    pub const fn reaches_tool(&self) -> bool {
        matches!(self, Self::Tool(_) | Self::Wait(_))
    }

    /// Returns the error for a command that cannot run now, and that does not wait or no longer.
    #[must_use]
    pub fn error(&self) -> Option<String> {
        match self {
            Self::Wait(tool) => Some(format!(
                "not run: {tool} is not ready; see `apex tools`, and try again"
            )),
            Self::Refuse { reason, .. } => Some(format!("not run: {reason}")),
            Self::BuiltIn | Self::Tool(_) | Self::Shell => None,
        }
    }
}

/// Returns the tool that takes the name of a built-in command, now or when it has started.
pub(super) fn replacement<'a>(state: &'a State, word: &str, view: ViewId) -> Option<Route<'a>> {
    let running = || claims::command_tool(state, word, view).map(Route::Tool);
    Lookup::new(state, word, view)
        .starting_owner()
        .or_else(running)
}

/// Returns the route of a word that cannot be a built-in command, such as the first of a pipe.
pub(super) fn resolve_external<'a>(state: &'a State, word: &str, view: ViewId) -> Route<'a> {
    if TOOLS_UNLISTED.exists(state.meta()) && word.starts_with(char::is_alphabetic) {
        return Route::Wait(HOST);
    }

    let lookup = Lookup::new(state, word, view);
    lookup
        .starting_owner()
        .or_else(|| lookup.running_owner())
        .or_else(|| lookup.unable_owner())
        .or_else(|| lookup.candidate())
        .or_else(|| lookup.newcomer())
        .or_else(|| lookup.replaced_owner())
        .unwrap_or(Route::Shell)
}

/// Returns whether a word looks like the name of a command, and unlike that of a program.
#[must_use]
pub fn is_capitalized(word: &str) -> bool {
    word.starts_with(char::is_uppercase)
        && word
            .chars()
            .all(|c| c.is_alphanumeric() || "-_".contains(c))
}

/// The search for the tool of one word. Each method tries one kind of claim to it.
struct Lookup<'a, 'w> {
    state: &'a State,
    word: &'w str,
    view: ViewId,
    site: Site<'a>,
    /// Only those that mention the word.
    cards: Vec<(&'a str, ToolCard<'a>)>,
}

impl<'a, 'w> Lookup<'a, 'w> {
    fn new(state: &'a State, word: &'w str, view: ViewId) -> Self {
        Self {
            state,
            word,
            view,
            site: Site::of_view(state, view),
            cards: TOOL_CARD.mentioning(word, state.meta()).collect(),
        }
    }

    /// Returns the tools that have the word in one of their cards' lists.
    fn tools_with(
        &self,
        list: for<'c> fn(&'c ToolCard<'a>) -> &'c [&'a str],
    ) -> impl Iterator<Item = (&'a str, &Profile<'a>)> {
        let cards = self.cards.iter();
        let matching = cards.filter(move |(_, card)| list(card).contains(&self.word));
        matching.map(|(tool, card)| (*tool, &card.profile))
    }

    /// Finds the tool that will get the command once it has started, even if another has it so far.
    fn starting_owner(&self) -> Option<Route<'a>> {
        let meta = self.state.meta();
        let is_awaited = |tool: &&str| {
            is_starting(meta, tool) && !is_ready(meta, tool, self.word) && self.site.starts(tool)
        };
        let owners = self.tools_with(|card| &card.words).map(|(tool, _)| tool);
        let awaited = Vec::from_iter(owners.filter(is_awaited));
        if awaited.is_empty() {
            return None;
        }

        let chosen = claims::choose(self.state, self.word, self.view, awaited.clone())?;
        awaited.contains(&chosen).then_some(Route::Wait(chosen))
    }

    fn running_owner(&self) -> Option<Route<'a>> {
        let word = self.word;
        let tool = claims::command_tool(self.state, word, self.view)?;

        let is_for_other_files = ToolRole::of_command(word).is_some_and(|role| {
            roles::provides(self.state.meta(), tool, role)
                && self.site.rank(tool, Some(role)).is_none()
        });
        if is_for_other_files {
            let reason = format!("{tool} has {word} only for other files; see `apex tools`");
            return Some(Route::Refuse { tool, reason });
        }
        Some(Route::Tool(tool))
    }

    fn unable_owner(&self) -> Option<Route<'a>> {
        self.tools_with(|card| &card.words)
            .find_map(|(tool, profile)| {
                let reason = self.explain(tool, profile)?;
                Some(Route::Refuse { tool, reason })
            })
    }

    /// Explains why a tool will not take its command. Returns `None` if the name is free for
    /// programs.
    fn explain(&self, tool: &str, profile: &Profile<'_>) -> Option<String> {
        let standing = profile.standing?;
        // Users of acme deny a bundled tool to get the names of their own scripts back.
        if standing == Standing::Denied
            && preset::is_acme(self.state)
            && bundled_tools::named(tool).is_some()
        {
            return None;
        }
        if let Some(remedy) = remedy(tool, standing) {
            return Some(remedy);
        }

        // A mere declaration must not disable a program.
        let word = self.word;
        if !is_capitalized(word) {
            return None;
        }
        if !profile.languages.is_empty() && is_starting(self.state.meta(), tool) {
            let languages = profile.languages.join(" and ");
            return Some(format!("{tool} serves only {languages}; open such a file"));
        }
        Some(format!(
            "{tool} is not ready: it has not registered {word}; see `apex tools`"
        ))
    }

    fn candidate(&self) -> Option<Route<'a>> {
        let (tool, _) = self.tools_with(|card| &card.candidate_words).next()?;
        let reason = remedy(tool, Standing::NotGranted)?;
        Some(Route::Refuse { tool, reason })
    }

    /// A version that has never run may have any command. Most programs need not wait for it.
    fn newcomer(&self) -> Option<Route<'a>> {
        if !is_capitalized(self.word) {
            return None;
        }

        let mut profiles = TOOL_PROFILE.members(self.state.meta());
        let (tool, _) = profiles.find(|(tool, profile)| {
            matches!(
                profile.standing,
                Some(Standing::Enabled { is_new: true, .. })
            ) && self.site.starts(tool)
        })?;
        Some(Route::Wait(tool))
    }

    fn replaced_owner(&self) -> Option<Route<'a>> {
        let word = self.word;
        let (tool, _) = self.tools_with(|card| &card.replaced_words).next()?;
        let reason = format!("your {tool} lacks {word}; remove it to get the bundled {tool} back");
        Some(Route::Refuse { tool, reason })
    }
}
