//! The records that tell sessions about each tool, before it has compiled or started.

use std::collections::{BTreeMap, BTreeSet};

use apex_commands::exec::ON_SAVE_TOOLS;
use apex_commands::exec::absence::is_capitalized;
use apex_config::{actions, commands};
use apex_replica::model::meta::Meta;
use apex_replica::model::state::State;
use apex_replica::model::tool::{Standing, ToolRole};
use apex_replica::model::{bundled_tools, records};
use apex_replica::settings::roles;

use super::catalog::{FileState, Seat};
use super::report::Report;
use super::vocabulary::{Vocabularies, Vocabulary};
use crate::packages::keys;
use crate::packages::package::Package;
use crate::permissions::capability::Cap;
use crate::permissions::grants::{Extent, GrantStatus};
use crate::permissions::programs;

pub(super) type Records = BTreeMap<String, String>;

pub(super) fn of_all<'a>(
    tools: impl Iterator<Item = Report<'a>>,
    vocabularies: &'a Vocabularies,
) -> Records {
    let mut all = Records::new();
    for tool in tools.filter(|it| it.slot.seat != Seat::Hidden) {
        let is_filter = matches!(tool.slot.file, FileState::Filter { .. });
        let Some(vocabulary) = vocabularies.get(&tool.slot.path).filter(|_| !is_filter) else {
            continue;
        };

        let name = &*tool.slot.name;
        let standing = standing(&tool, vocabulary);
        let words = Vec::from_iter(BTreeSet::from_iter(words_of(&tool, vocabulary, standing)));
        let family = match tool.slot.seat {
            Seat::Active => records::TOOL_WORDS,
            Seat::Replaced => records::REPLACED_WORDS,
            Seat::Candidate | Seat::Hidden => records::CANDIDATE_WORDS,
        };
        all.extend((!words.is_empty()).then(|| family.at(name).entry(words)));
        if tool.slot.seat != Seat::Active {
            continue;
        }

        all.extend(is_for_saving(&tool).then(|| records::FORMATS_ON_SAVE.at(name).entry("on")));
        all.extend([records::TOOL_STANDING.at(name).entry(standing)]);
        if let Some(package) = tool.current().filter(|_| tool.is_enabled()) {
            all.extend(tables(&tool, package));
            if matches!(standing, Standing::Enabled { .. }) {
                all.extend(claims(&tool, package));
            }
        }
    }
    all
}

/// Describes the roles that a tool has in any session. One for some files or projects counts unless
/// a setting has chosen a general tool instead.
pub(super) fn held_roles(tool: &Report<'_>, published: &Meta, sessions: &[&State]) -> Vec<String> {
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
            let standing = records::TOOL_STANDING.at(chosen).get(published);
            !chosen.is_empty() && !matches!(standing, Some(Standing::Enabled { .. }))
        };
        let absent = choices.clone().flatten().find(is_absent);
        if choices.any(wins_with) || sessions.is_empty() && wins_with(None) {
            let reason = absent.map(|chosen| format!(" while {chosen} is not running"));
            held.push(provision.describe(role) + &reason.unwrap_or_default());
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

/// Returns the records with a granted tool's rows, titles, keys, commands and origin.
fn tables(tool: &Report<'_>, package: &Package) -> Vec<(String, String)> {
    let name = &*tool.slot.name;
    let manifest = package.manifest_text.parse().unwrap_or_default();
    let is_bundled = package.is_bundled(&tool.slot.path);

    let mut all = actions::records(name, &manifest);
    all.extend(keys::setting(name, &package.manifest.keys));
    all.extend(commands::record(name, &manifest));
    all.extend(is_bundled.then(|| records::BUNDLED_TOOL.at(name).entry("on")));
    all
}

/// Returns the records that give a working tool its roles and languages.
fn claims(tool: &Report<'_>, package: &Package) -> Vec<(String, String)> {
    let name = &*tool.slot.name;
    let manifest = &package.manifest;
    let mut all = Vec::new();
    for (role, provision) in &manifest.roles {
        all.push(
            records::TOOL_ROLE
                .at((*role, name))
                .entry(provision.coverage()),
        );
    }
    if !manifest.languages.is_empty() {
        let languages = manifest.languages.iter().map(String::as_str).collect();
        all.push(records::DECLARED_LANGUAGES.at(name).entry(languages));
    }
    all
}

/// Returns whether `FormatOnSave` may grant a file all that it asks for, without showing that.
fn is_for_saving(tool: &Report<'_>) -> bool {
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
