//! Makes the card that tells sessions about each tool, before it has compiled or started.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use apex_commands::exec::ON_SAVE_TOOLS;
use apex_commands::exec::route::is_capitalized;
use apex_config::{actions, commands};
use apex_replica::model::bundled_tools;
use apex_replica::model::card::{Profile, ToolCard};
use apex_replica::model::meta::Meta;
use apex_replica::model::records::TOOL_CARD;
use apex_replica::model::state::State;
use apex_replica::model::tool::{Standing, ToolRole};
use apex_replica::protocol::HeldRole;
use apex_replica::settings::roles;
use toml::{Table, Value};

use super::catalog::{Catalog, FileState, Seat};
use super::report::Report;
use super::runner::Runner;
use super::vocabulary::{Vocabularies, Vocabulary};
use crate::packages::package::Package;
use crate::permissions::capability::Cap;
use crate::permissions::grants::{Extent, GrantStatus};
use crate::permissions::programs;

/// Everything that cards are made from.
pub(super) struct Installation<'a> {
    pub(super) catalog: &'a Catalog,
    pub(super) runner: &'a Runner,
    pub(super) vocabularies: &'a Vocabularies,
    pub(super) grants_path: &'a Path,
}

impl<'a> Installation<'a> {
    /// Returns the key and the text of every card.
    pub(super) fn cards(&self) -> BTreeMap<String, String> {
        let replaced = self.catalog.replaced().map(|slot| Report {
            slot,
            running: None,
        });
        let mut files = Vec::from_iter(self.reports().chain(replaced));
        files.retain(|file| file.slot.seat != Seat::Hidden);
        files.sort_by_key(|file| (&file.slot.name, file.slot.seat));

        let namesakes = files.chunk_by(|one, other| one.slot.name == other.slot.name);
        namesakes.map(|files| self.card(files)).collect()
    }

    fn reports(&self) -> impl Iterator<Item = Report<'a>> {
        Report::all(self.catalog, self.runner)
    }

    /// Describes the files of one name, which are in order of their seats.
    fn card(&self, files: &[Report<'a>]) -> (String, String) {
        let seated = |seat| files.iter().find(|file| file.slot.seat == seat);
        let words = |seat| {
            seated(seat)
                .map(|file| self.words(file))
                .unwrap_or_default()
        };

        let active = seated(Seat::Active).filter(|file| self.vocabulary(file).is_some());
        let granted = active
            .filter(|file| file.is_enabled())
            .and_then(Report::current);
        let manifest: Table = granted
            .filter(|package| may_describe_commands(&package.manifest_text))
            .and_then(|package| package.manifest_text.parse().ok())
            .unwrap_or_default();
        let keys = granted
            .into_iter()
            .flat_map(|package| &package.manifest.keys);
        let declarations = manifest.get("commands").and_then(Value::as_table);
        let rows = actions::rows_of(&manifest);

        // An answer goes to the first tool of a name, which is the user's own if there is one.
        let first = &files[0];
        let waiting = Some(first).filter(|file| file.awaits_answer());
        let fault = first.fault();

        TOOL_CARD.at(&first.slot.name).entry(ToolCard {
            profile: active.map(|file| self.profile(file)).unwrap_or_default(),
            words: words(Seat::Active),
            candidate_words: words(Seat::Candidate),
            replaced_words: words(Seat::Replaced),
            keys: keys
                .map(|(key, line)| (key.as_str(), line.trim()))
                .collect(),
            titles: actions::titles_of(&manifest),
            declarations: declarations
                .and_then(|table| commands::parse(table).ok())
                .unwrap_or_default(),
            actions: rows.as_deref(),
            request: waiting
                .and_then(|file| file.permission_request(self.grants_path, self.reports())),
            fault: fault.as_deref(),
        })
    }

    fn profile(&self, tool: &Report<'a>) -> Profile<'a> {
        let mut profile = Profile {
            standing: self
                .vocabulary(tool)
                .map(|vocabulary| standing(tool, vocabulary)),
            formats_on_save: is_for_saving(tool),
            ..Profile::default()
        };
        let Some(package) = tool.current().filter(|_| tool.is_enabled()) else {
            return profile;
        };

        profile.is_bundled = package.is_bundled(&tool.slot.path);
        if profile.is_enabled() {
            let manifest = &package.manifest;
            profile.languages = manifest.languages.iter().map(String::as_str).collect();
            let roles = manifest.roles.iter();
            profile.roles = roles
                .map(|(role, provision)| (*role, provision.coverage()))
                .collect();
        }
        profile
    }

    fn words(&self, tool: &Report<'a>) -> Vec<&'a str> {
        let Some(vocabulary) = self.vocabulary(tool) else {
            return Vec::new();
        };
        let words = words_of(tool, vocabulary, standing(tool, vocabulary));
        Vec::from_iter(BTreeSet::from_iter(words))
    }

    /// Returns `None` for a filter or data, which have no commands. Nothing must wait for a grammar
    /// that is being downloaded either.
    fn vocabulary(&self, tool: &Report<'_>) -> Option<&'a Vocabulary> {
        let is_passive = matches!(
            tool.slot.file,
            FileState::Filter { .. } | FileState::Data(_)
        );
        if is_passive || tool.running.is_none() && tool.slot.lacks_grammars() {
            return None;
        }
        self.vocabularies.get(&tool.slot.path)
    }
}

/// Describes the roles that a tool has in any session. One for some files or projects counts unless
/// a setting has chosen a general tool instead.
pub(super) fn held_roles(
    tool: &Report<'_>,
    published: &Meta,
    sessions: &[&State],
) -> Vec<HeldRole> {
    let Some(package) = tool.current().filter(|_| tool.slot.seat == Seat::Active) else {
        return Vec::new();
    };

    let name = &*tool.slot.name;
    let mut held = Vec::new();
    for (&role, provision) in &package.manifest.roles {
        let coverage = provision.coverage();
        let rivals = || roles::providers(published, role);
        let wins_with = |chosen: Option<&String>| {
            let is_chosen = |tool: &str| chosen.is_some_and(|it| it == tool);
            let best = rivals()
                .filter(|(other, own)| *own == coverage || own.is_general() && is_chosen(other))
                .min_by_key(|(other, _)| (!is_chosen(other), roles::is_bundled(published, other)));
            best.is_some_and(|(winner, _)| winner == name)
        };

        let mut choices = sessions
            .iter()
            .map(|it| it.meta().settings.get(role.setting()));
        let is_absent = |chosen: &&String| {
            !chosen.is_empty() && !roles::profile(published, chosen).is_enabled()
        };
        let absent = choices.clone().flatten().find(is_absent);
        if choices.any(wins_with) || sessions.is_empty() && wins_with(None) {
            let reason = absent.map(|chosen| format!(" while {chosen} is not running"));
            held.push(HeldRole {
                name: role.name().into(),
                description: provision.describe(role) + &reason.unwrap_or_default(),
            });
        }
    }
    held
}

fn standing(tool: &Report<'_>, vocabulary: &Vocabulary) -> Standing {
    let is_granted = tool.slot.status.is_granted();
    let next: &Package = match (&tool.slot.file, tool.running) {
        (FileState::Compiling(package), _) if is_granted => package,
        (_, Some(running)) if running.failure().is_some() => return Standing::Crashed,
        (_, Some(running)) => &running.version.package,
        (FileState::Idle(source), None) if is_granted => &source.package,
        (FileState::Invalid { .. }, None) => return Standing::Invalid,
        (_, None) if is_granted => return Standing::Crashed,
        (_, None) if tool.slot.status == GrantStatus::Answered(Extent::None) => {
            return Standing::Denied;
        }
        (_, None) => return Standing::NotGranted,
    };

    let launch = tool.running.map(|it| it.launch).unwrap_or_default();
    Standing::Enabled {
        launch,
        is_new: vocabulary.sha256 != next.sha256,
    }
}

fn words_of<'a>(
    tool: &Report<'a>,
    vocabulary: &'a Vocabulary,
    standing: Standing,
) -> impl Iterator<Item = &'a str> + use<'a> {
    let file = tool.slot.package();
    let has_run = file.is_some_and(|it| it.sha256 == vocabulary.sha256);
    let guessed = vocabulary.guessed.iter().filter(move |_| !has_run);
    let packages = file.into_iter().chain(tool.current());
    let declared = packages.flat_map(|it| &it.manifest.commands).chain(guessed);

    // A tool that the user has not let run must not be able to disable a program.
    let is_enabled = matches!(standing, Standing::Enabled { .. });
    declared
        .filter(move |word| is_enabled || is_capitalized(word) || is_unknown_to_shell(word))
        .chain(&vocabulary.registered)
        .map(String::as_str)
}

/// A user can have dozens of languages, whose manifests need not be parsed for every card.
fn may_describe_commands(manifest: &str) -> bool {
    let tables = ["actions", "commands", "titles"];
    tables.iter().any(|table| manifest.contains(table))
}

fn is_unknown_to_shell(word: &str) -> bool {
    const BUILT_IN: &str = "alias case cd command eval exec exit export for function if read set \
                            source time trap type ulimit umask unset until wait while";

    let is_name = word
        .chars()
        .all(|c| c.is_alphanumeric() || "-_".contains(c));
    let is_built_in = BUILT_IN.split(' ').any(|name| name == word);
    let path = std::env::var_os("PATH").unwrap_or_default();
    is_name && !is_built_in && programs::find(word, &path).is_none()
}

/// Returns whether `FormatOnSave` may grant a file all that it asks for, without showing that.
pub(super) fn is_for_saving(tool: &Report<'_>) -> bool {
    let slot = tool.slot;
    let Some(package) = slot.package() else {
        return false;
    };

    let manifest = &package.manifest;
    // The first directory is the installation's, or the one that was named in its place.
    let is_original = || {
        slot.rank == 0 && bundled_tools::is_id_of(&slot.name, &manifest.id)
            || package.is_bundled(&slot.path)
    };
    let optional = manifest.wants.iter().filter(|want| want.is_optional);
    let only_saves = BTreeSet::from_iter(optional.map(|want| want.cap)) == [Cap::Put].into();
    let is_formatter = slot.status.is_granted() && manifest.roles.contains_key(&ToolRole::Format);
    is_formatter && only_saves || ON_SAVE_TOOLS.contains(&&*slot.name) && is_original()
}
