//! The one description of an installed tool, which the daemon publishes in each session.
//!
//! It exists before the tool has compiled or started. What a running tool registers, such as its
//! commands and keymaps, is in records of its own, which end with it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::tool::{Coverage, Standing, ToolRole};

/// Everything that a session knows about the tools of one name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ToolCard<'a> {
    pub profile: Profile<'a>,
    /// The commands that it is known to have, running or not.
    pub words: Vec<&'a str>,
    /// The commands of the user's tool that will replace it once that is granted.
    pub candidate_words: Vec<&'a str>,
    /// The commands of the bundled tool that it has replaced.
    pub replaced_words: Vec<&'a str>,
    /// Its default keys, each with a command line.
    pub keys: Vec<(&'a str, &'a str)>,
    /// The last parts of windows' names, each with a title.
    pub titles: Vec<(&'a str, &'a str)>,
    pub declarations: Declarations,
    /// The `actions` of its manifest, in TOML. Only a UI knows the terms of menus.
    pub actions: Option<&'a str>,
    /// The permissions that it asks for, until the user has answered.
    pub request: Option<PermissionRequest>,
    /// Why its file cannot run.
    pub fault: Option<&'a str>,
}

/// The part of a card that ranks tools. It can be read alone, which is fast enough for every key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Profile<'a> {
    /// A filter has none, because it only runs when a command line names it.
    pub standing: Option<Standing>,
    /// Whether it is granted and ships with the daemon.
    pub is_bundled: bool,
    /// Whether `FormatOnSave` may grant it.
    pub formats_on_save: bool,
    /// Whether the card has a request.
    pub is_asking: bool,
    /// The languages for which it is started, or none for all. Only a working tool has any.
    pub languages: Vec<&'a str>,
    /// Only a working tool has any.
    pub roles: Vec<(ToolRole, Coverage<'a>)>,
}

impl<'a> Profile<'a> {
    /// Returns whether it runs, or is about to.
    #[must_use]
    pub const fn is_enabled(&self) -> bool {
        matches!(self.standing, Some(Standing::Enabled { .. }))
    }

    /// Returns where it provides a role.
    #[must_use]
    pub fn into_coverage(self, role: ToolRole) -> Option<Coverage<'a>> {
        let mut roles = self.roles.into_iter();
        roles.find_map(|(own, coverage)| (own == role).then_some(coverage))
    }
}

/// The `[commands]` table of a manifest, by the commands' names.
pub type Declarations = BTreeMap<String, Declaration>;

/// How one of a tool's commands behaves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Declaration {
    pub effect: Option<CommandEffect>,
    /// The command in whose place it runs if that one cannot.
    pub fallback_for: Option<String>,
    /// Whether it gets the selected lines as `FIRST,LAST` when it does.
    pub takes_lines: bool,
    /// Its label in the context menu of a file.
    pub file_label: Option<String>,
    /// Its label in the context menu of the tool's panel.
    pub panel_label: Option<String>,
    /// Whether the palette and the help leave it out.
    pub is_hidden: bool,
    /// When a UI runs it by itself.
    pub occasion: Option<Occasion>,
}

/// A command's effect on the UI.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandEffect {
    /// Without arguments, it opens a menu that takes the next key.
    Menu,
    /// Without arguments, it shows the tool's panel, or closes it if it has the focus.
    Panel,
    /// It goes to another place.
    Jump,
    /// It is the jump of a Ctrl-click.
    Definition,
    /// It moves the cursor within its window, also for an operator of vim keys.
    Motion,
}

impl CommandEffect {
    const ALL: [Self; 5] = [
        Self::Menu,
        Self::Panel,
        Self::Jump,
        Self::Definition,
        Self::Motion,
    ];

    /// Returns its name in a manifest.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Menu => "menu",
            Self::Panel => "panel",
            Self::Jump => "jump",
            Self::Definition => "definition",
            Self::Motion => "motion",
        }
    }

    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|effect| effect.name() == name)
    }
}

/// Something that the user does, and that a UI tells a tool of by running one of its commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occasion {
    /// The user opens one of the tool's questions.
    Question,
    /// The user chooses a line in the transcript of its console.
    Transcript,
    /// The user dismisses its suggestion.
    Dismissal,
}

impl Occasion {
    const ALL: [Self; 3] = [Self::Question, Self::Transcript, Self::Dismissal];

    /// Returns its name in a manifest.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Question => "question",
            Self::Transcript => "transcript",
            Self::Dismissal => "dismissal",
        }
    }

    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|occasion| occasion.name() == name)
    }
}

/// The facts from which the user decides whether a tool may run. Nothing parses its lines.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PermissionRequest {
    pub terms: Terms,
    /// Its version, origin, summary and roles, and the names and keys that it would take.
    pub details: Vec<String>,
    /// The permissions that it lacks.
    pub permissions: Vec<String>,
    /// Whether some of those are optional, and others are not.
    pub is_divisible: bool,
    /// Whether an earlier version runs meanwhile.
    pub is_older_running: bool,
    /// Whether the user seems to be editing it: it has changed, and was not installed.
    pub is_being_edited: bool,
}

/// Stands for all that a grant would cover. The daemon issues it with a request, and refuses an
/// answer that comes with any other, so the user can grant only what they have seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms(pub String);

/// The user's answer to a [`PermissionRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum GrantAnswer {
    All,
    /// The optional permissions are denied.
    Required,
    /// All, and whatever its file asks for after later edits.
    FollowEdits,
    Deny,
}
