//! Recognizes the command of a tool that cannot take it now.
//!
//! Such a line must wait or fail. The shell would read its arguments as code, in which
//! `Note x -> plan.txt` empties a file.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::meta::Meta;
use apex_replica::model::records::{
    CANDIDATE_WORDS, DECLARED_LANGUAGES, REPLACED_WORDS, TOOL_STANDING, TOOL_STARTED, TOOL_WORDS,
    TOOLS_UNLISTED,
};
use apex_replica::model::state::State;
use apex_replica::model::tool::{Standing, ToolRole};
use apex_replica::model::{bundled_tools, preset};
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Site};
use apex_replica::text::name::quote;

/// Stands for all tools until the daemon has found them.
const HOST: &str = "apexd";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Absence<'a> {
    pub tool: &'a str,
    /// Why waiting would not help, and what to do instead. It is `None` while the tool starts.
    pub refusal: Option<String>,
}

impl<'a> Absence<'a> {
    /// Judges a word that would otherwise go to a running tool or to the shell.
    pub(super) fn of(state: &'a State, word: &str, view: ViewId) -> Option<Self> {
        let meta = state.meta();
        if TOOLS_UNLISTED.get(meta).is_some() && word.starts_with(char::is_alphabetic) {
            return Some(Self::starting(HOST));
        }
        if let Some(absence) = Self::of_starting_owner(state, word, view) {
            return Some(absence);
        }
        if let Some(tool) = claims::command_tool(state, word, view) {
            let role = ToolRole::of_command(word).filter(|it| roles::provides(meta, tool, *it))?;
            let is_covered = Site::of_view(state, view).rank(tool, Some(role)).is_some();
            let why = || format!("{tool} has {word} only for other files; see `apex tools`");
            return (!is_covered).then(|| Self::refused(tool, why()));
        }

        let of_owner = |tool| Some(Self::refused(tool, explain(state, tool, word)?));
        let refused = owners(meta, word).find_map(of_owner).or_else(|| {
            let (tool, _) = CANDIDATE_WORDS
                .members(meta)
                .find(|(_, it)| it.contains(&word))?;
            Some(Self::refused(tool, remedy(tool, Standing::NotGranted)?))
        });
        // A version that has never run may have any command. Most programs need not wait for it.
        let may_have_it = |(tool, standing): &(&str, Standing)| {
            matches!(standing, Standing::Enabled { is_new: true, .. })
                && is_capitalized(word)
                && Site::of_view(state, view).starts(tool)
        };
        let of_newcomer = || {
            let (tool, _) = TOOL_STANDING.members(meta).find(may_have_it)?;
            Some(Self::starting(tool))
        };
        refused
            .or_else(of_newcomer)
            .or_else(|| Self::of_replaced(meta, word))
    }

    fn of_replaced(meta: &'a Meta, word: &str) -> Option<Self> {
        let mut replaced = REPLACED_WORDS.members(meta);
        let (tool, _) = replaced.find(|(_, words)| words.contains(&word))?;
        let why = format!("your {tool} lacks {word}; remove it to get the bundled {tool} back");
        Some(Self::refused(tool, why))
    }

    /// Finds the tool that will get a command once it has started, even if another has it so far.
    pub(super) fn of_starting_owner(state: &'a State, word: &str, view: ViewId) -> Option<Self> {
        let meta = state.meta();
        let is_awaited = |tool: &&str| {
            is_starting(meta, tool)
                && !is_ready(meta, tool, word)
                && Site::of_view(state, view).starts(tool)
        };
        let awaited: Vec<&str> = owners(meta, word).filter(is_awaited).collect();
        if awaited.is_empty() {
            return None;
        }

        let chosen = claims::choose(state, word, view, awaited.clone())?;
        awaited.contains(&chosen).then(|| Self::starting(chosen))
    }

    const fn refused(tool: &'a str, why: String) -> Self {
        Self {
            tool,
            refusal: Some(why),
        }
    }

    const fn starting(tool: &'a str) -> Self {
        Self {
            tool,
            refusal: None,
        }
    }

    #[must_use]
    pub const fn is_temporary(&self) -> bool {
        self.refusal.is_none()
    }

    /// Returns the error for a command that does not wait, or no longer.
    #[must_use]
    pub fn into_error(self) -> String {
        let tool = self.tool;
        let not_ready = || format!("{tool} is not ready; see `apex tools`, and try again");
        format!("not run: {}", self.refusal.unwrap_or_else(not_ready))
    }
}

/// Returns whether a tool is enabled, and has yet to register the commands of its newest version.
#[must_use]
pub fn is_starting(meta: &Meta, tool: &str) -> bool {
    let Some(Standing::Enabled { launch, is_new }) = TOOL_STANDING.at(tool).get(meta) else {
        return false;
    };
    is_new || TOOL_STARTED.at(tool).get(meta) != Some(launch)
}

/// Returns whether a tool offers a command, through an instance that has not been told to stop.
#[must_use]
pub fn is_ready(meta: &Meta, tool: &str, word: &str) -> bool {
    let is_stopping = match TOOL_STANDING.at(tool).get(meta) {
        Some(Standing::Enabled { launch, .. }) => TOOL_STARTED
            .at(tool)
            .get(meta)
            .is_some_and(|it| it != launch),
        _ => false,
    };
    meta.offers(tool, word) && !is_stopping
}

/// Returns the error for a command that has waited for a tool, if that was removed meanwhile.
#[must_use]
pub fn after_removal(meta: &Meta, tool: &str, line: &str) -> Option<String> {
    let is_gone = tool != HOST && TOOL_STANDING.at(tool).get(meta).is_none();
    let has_other_tool = meta.tool_of(line.split_whitespace().next()?).is_some();
    (is_gone && !has_other_tool).then(|| format!("not run: {tool} was removed; see `apex tools`"))
}

/// Returns whether a tool offers a command, or will when it has started.
#[must_use]
pub fn will_offer(meta: &Meta, tool: &str, word: &str) -> bool {
    let is_known = || {
        TOOL_WORDS
            .at(tool)
            .get(meta)
            .is_some_and(|it| it.contains(&word))
    };
    meta.offers(tool, word) || is_starting(meta, tool) && is_known()
}

/// Returns whether a word looks like the name of a command, and unlike that of a program.
#[must_use]
pub fn is_capitalized(word: &str) -> bool {
    word.starts_with(char::is_uppercase)
        && word
            .chars()
            .all(|c| c.is_alphanumeric() || "-_".contains(c))
}

/// Says why a tool does not run, and what to do about it.
#[must_use]
pub fn remedy(tool: &str, standing: Standing) -> Option<String> {
    let name = quote(tool);
    Some(match standing {
        Standing::Enabled { .. } => return None,
        Standing::NotGranted => {
            format!("{tool} needs permission; run Grants, or `apex tool grant {name}`")
        }
        // Wanting a command is no reason to change files on save.
        Standing::Denied if tool == bundled_tools::FORMATTER => {
            format!("{tool} is denied; run Grant {tool} needed")
        }
        Standing::Denied => format!("{tool} is denied; run Grant {tool}"),
        Standing::Crashed => format!("{tool} has crashed; run `apex tool reload {name}`"),
        Standing::Invalid => format!("{tool} cannot be loaded; see `apex doctor`"),
    })
}

fn owners<'a>(meta: &'a Meta, word: &str) -> impl Iterator<Item = &'a str> {
    let all = TOOL_WORDS.members(meta);
    all.filter_map(move |(tool, words)| words.contains(&word).then_some(tool))
}

/// Explains why a tool will not take its command. Returns `None` if the name is free for programs.
fn explain(state: &State, tool: &str, word: &str) -> Option<String> {
    let meta = state.meta();
    let standing = TOOL_STANDING.at(tool).get(meta)?;
    // Users of acme deny a bundled tool to get the names of their own scripts back.
    if standing == Standing::Denied
        && preset::is_acme(state)
        && bundled_tools::named(tool).is_some()
    {
        return None;
    }
    if let Some(remedy) = remedy(tool, standing) {
        return Some(remedy);
    }

    // A mere declaration must not disable a program.
    is_capitalized(word).then(|| match DECLARED_LANGUAGES.at(tool).get(meta) {
        Some(languages) if is_starting(meta, tool) => {
            format!(
                "{tool} serves only {}; open such a file",
                languages.join(" and ")
            )
        }
        _ => format!("{tool} is not ready: it has not registered {word}; see `apex tools`"),
    })
}
