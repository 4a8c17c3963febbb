//! The `project` interface: buffer settings, configuration files and trust.

mod formatter;

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_daemon::project::{self, git};
use apex_daemon::storage::files::{self, Known, name_of, path_of};
use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::model::{preset, records};
use apex_replica::settings::conventions::{self, Topic};
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::{self, Languages, Property};
use apex_replica::settings::roles::Site;
use apex_replica::settings::{BufferSettings, claims};

use crate::permissions::capability::Cap;
use crate::permissions::programs;
use crate::runtime::bindings::wit::project::{ConfigFile, Host};
use crate::runtime::bindings::{Code, Result};
use crate::runtime::guest::Guest;

/// The files that a tool may read without `dir.read`. None of these formats is for credentials.
const CONFIG_NAMES: &[&str] = &[
    "Cargo.toml",
    "rustfmt.toml",
    ".rustfmt.toml",
    "rust-toolchain",
    "rust-toolchain.toml",
    ".clang-format",
    "_clang-format",
    ".clang-format-ignore",
    ".prettierignore",
    ".styluaignore",
    "taplo.toml",
    ".taplo.toml",
    ".gitignore",
];
/// The files that a tool may only locate, to run a formatter beside them. Their text is withheld.
/// A tool that has the role for formatting may locate any other, since users define formatters.
const LOCATED_NAMES: &[&str] = &[
    ".buildifier.json",
    ".formatter.exs",
    ".stylua.toml",
    "biome.json",
    "biome.jsonc",
    "mix.exs",
    "stylua.toml",
];

impl Host for Guest {
    fn buffer_settings(&mut self, buffer: u64) -> Result<Vec<(String, String)>> {
        let id = BufferId::new(buffer);
        let buffer = self.readable(buffer)?;
        let stored = buffer
            .settings()
            .map(|(key, value)| (key.to_owned(), value.to_owned()));
        let mut settings: BTreeMap<_, _> = stored.collect();
        // A dry run has no trust store, and must not depend on this machine's files.
        let is_live = self.identity.trust.is_some();
        if is_live && let Some(path) = file_of(self, buffer) {
            // The stored properties date from when the file was opened.
            settings.retain(|key, _| records::EDITORCONFIG.parameter(key).is_none());
            settings.extend(project::settings(&path));
            // The check reads the whole file, so it is made only for tools that can stage it.
            if keeps_versions(self) && is_outdated(self, id, buffer) {
                settings.insert("outdated".into(), "on".into());
            }
            let typing = self.identity.link.typing.lines_in(id);
            if !typing.is_empty() {
                let lines: Vec<_> = typing.iter().map(u64::to_string).collect();
                settings.insert("typing-lines".into(), lines.join(" "));
            }
        }
        settings.remove(records::PROJECT_ID.key());
        // A register can quote a buffer that this tool may not read.
        settings.retain(|key, _| records::VIM_MEMORY.parameter(key).is_none());
        let effective = BufferSettings::new(&self.state, buffer);
        if let Some(name) = effective.language() {
            settings.extend(language_settings(effective.languages(), name));
            if self.check_any(Cap::Run).is_ok()
                && let Some(own) =
                    own_formatter(&self.state, effective.languages(), name, &settings)
            {
                settings.insert("language.formatter".into(), own.into());
                settings.insert("project.formatter".into(), own.into());
            }
        }
        settings.extend(role_settings(self, buffer));
        if self.identity.suspects.is_avoided(id) {
            settings.insert("grammar.failed".into(), "on".into());
        }
        settings.extend(current_project(self).map(|root| ("project.current".into(), root)));
        settings.extend(project_folders(self).map(|lines| ("project.folders".into(), lines)));
        for setting in apex_config::settings::for_tools() {
            let default = || setting.default_in(preset::is_acme(&self.state));
            let value = effective.get(setting.key).unwrap_or_else(default);
            settings.insert(setting.key.into(), setting.canonical(value).into());
        }
        let project = records::PROJECT_ID.get(buffer);
        let servers = project.and_then(|it| super::config::project_servers(self, it));
        settings.extend(servers.map(|text| ("project.servers".into(), text)));
        let (style, size) = match indent::unit(&effective) {
            Indent::Tab => ("tab", indent::tab_stop(&effective)),
            Indent::Spaces(count) => ("space", count),
        };
        settings.insert("indent.style".into(), style.into());
        settings.insert("indent.size".into(), size.to_string());
        Ok(settings.into_iter().collect())
    }

    fn config_files(&mut self, buffer: u64, name: String) -> Result<Vec<ConfigFile>> {
        let start = program_directory(self, buffer)?;
        let is_readable = CONFIG_NAMES.contains(&name.as_str());
        let is_file_name = !name.contains('/') && self.identity.provides(ToolRole::Format);
        if LOCATED_NAMES.contains(&name.as_str()) || is_file_name && !is_readable {
            let found = start.ancestors().filter(|it| it.join(&name).is_file());
            let files = found.map(|directory| ConfigFile {
                directory: name_of(directory),
                text: String::new(),
            });
            return Ok(files.collect());
        }
        if !is_readable {
            let message = format!("only these files can be read: {}", CONFIG_NAMES.join(", "));
            return Err(Code::NotGranted.error(message));
        }
        let (mut files, mut total_len) = (Vec::new(), 0);
        for directory in start.ancestors() {
            let text = project::read_config(&directory.join(&name));
            let Some(text) = text.map_err(|why| Code::Failed.error(why.to_string()))? else {
                continue;
            };
            total_len += text.len() as u64;
            if total_len > project::CONFIG_LEN_MAX {
                return Err(Code::Limit.error(format!("the {name} files exceed 1 MiB in total")));
            }
            let directory = name_of(directory);
            files.push(ConfigFile { directory, text });
        }
        Ok(files)
    }

    fn check_program(&mut self, argv: Vec<String>, directory: String) -> Result {
        super::process::authorize(self, argv, &directory, Vec::new()).map(drop)
    }

    fn require_trust(&mut self, buffer: u64, program: String) -> Result {
        let directory = program_directory(self, buffer)?;
        self.check_request()?;
        self.check_trust(&directory, &directory, &program).map(drop)
    }
}

/// Returns the formatter that the settings choose for a file, or else the one that its project
/// uses. The language's default is neither.
fn own_formatter<'a>(
    state: &'a State,
    languages: &Languages<'a>,
    name: &str,
    settings: &BTreeMap<String, String>,
) -> Option<&'a str> {
    let chosen = languages.property(name, Property::Formatter);
    if languages.is_set(name, Property::Formatter) {
        return chosen;
    }
    let file = path_of(records::PROJECT_FILE.get(settings)?);
    let tops = [
        records::PROJECT_GIT.get(settings),
        records::PROJECT_ROOT.get(settings),
    ];
    let top = tops
        .into_iter()
        .flatten()
        .min_by_key(|it| it.len())
        .map(path_of);
    let lineage: Vec<&str> = languages.lineage(name).collect();
    let signs = conventions::tables(&state.meta().settings, Topic::FormatterSign);
    formatter::of_project(&signs, &file, top.as_deref().or(file.parent())?, &lineage)
}

/// Returns the project in the top row of the UI that has led last, for a tool that reads projects.
fn current_project(guest: &Guest) -> Option<String> {
    let state = &guest.state;
    guest.check_any(Cap::ReadDir).ok()?;
    let top = state.top_row()?;

    // The acme preset has no such row.
    let root = records::USER_PROJECT
        .get(top)
        .filter(|_| !preset::is_acme(state))?;
    Some(root.trim_end_matches('/').into())
}

/// Returns the folders of the session's project, one in each line, for a tool that reads projects.
fn project_folders(guest: &Guest) -> Option<String> {
    guest.check_any(Cap::ReadDir).ok()?;

    let folders = guest.state.project_folders().into_iter();
    let folders = Vec::from_iter(folders.map(|folder| folder.trim_end_matches('/')));
    (!folders.is_empty()).then(|| folders.join("\n"))
}

/// Returns the settings that tell a tool whether a buffer is another tool's job.
fn role_settings(guest: &Guest, buffer: &Buffer) -> Vec<(String, String)> {
    let me = &*guest.identity.tool;
    let site = Site::of_buffer(&guest.state, buffer);
    let other = claims::highlighter_at(guest.state.meta(), &site).filter(|tool| *tool != me);

    let mut settings = Vec::from_iter(other.map(|tool| ("coloured-by", tool)));
    if guest.identity.roles().next().is_some() {
        let holder = |role: ToolRole| Some((role.setting(), site.holder(role)?));
        settings.extend(ToolRole::ALL.into_iter().filter_map(holder));
        settings.push(("tool", me));
    }
    Vec::from_iter(
        settings
            .into_iter()
            .map(|(key, value)| (key.into(), value.into())),
    )
}

fn keeps_versions(guest: &Guest) -> bool {
    let granted = guest.identity.permissions.granted(Cap::Run);
    guest.identity.provides(ToolRole::VersionControl)
        || granted
            .iter()
            .any(|it| programs::allows_program(&it.scope, git::PROGRAM))
}

/// Returns whether a buffer lacks a change that another program has made to its file.
fn is_outdated(guest: &Guest, id: BufferId, buffer: &Buffer) -> bool {
    let path = path_of(buffer.name());
    let known = &guest.identity.link.known;
    let logged = buffer.saved().map(|saved| Known {
        digest: saved.digest,
        stamp: None,
    });
    let differs_from = |file: Option<Known>| files::guard(&path, file.as_ref()).is_err();
    let latest_merge = records::LATEST_MERGE.get(buffer);
    let is_merge_undone = latest_merge.is_some() && latest_merge != records::MERGE.get(buffer);
    let is_deleted = logged.is_some() && !path.exists();
    // A save reaches the log last, and a reload reaches it first.
    let has_changed = !known.is_being_written(id)
        && differs_from(known.get(id, buffer.name()))
        && differs_from(logged);
    is_merge_undone || is_deleted || has_changed
}

/// Returns a language's name and properties, as tools see them.
pub(super) fn language_settings(languages: &Languages<'_>, name: &str) -> Vec<(String, String)> {
    let properties = Property::ALL.iter().filter(|it| !it.identifies());
    let properties = properties.filter_map(|&property| {
        let value = languages.property(name, property)?;
        Some((format!("language.{}", property.key()), value.to_owned()))
    });
    let own = (language::SETTING.to_owned(), name.to_lowercase());
    // A language that the settings define is unknown to programs, but the one it is like is not.
    let base = languages.lineage(name).find_map(language::named);
    let base = base.filter(|base| !base.name.eq_ignore_ascii_case(name));
    let base = base.map(|base| ("language.base".to_owned(), base.name.to_owned()));
    std::iter::once(own).chain(base).chain(properties).collect()
}

/// Returns the canonical directory of a buffer's file, if the tool may read it and run programs.
pub(super) fn program_directory(guest: &Guest, id: u64) -> Result<PathBuf> {
    let buffer = guest.readable(id)?;
    guest.check_any(Cap::Run)?;
    let Some(path) = file_of(guest, buffer) else {
        return Err(Code::NotFound.error(format!("buffer {id} is not a file")));
    };
    let mut directory = project::resolve(&path);
    directory.pop();
    Ok(directory)
}

/// Returns the path of a buffer's file, which need not exist.
///
/// Formatters find their parser and their style by the path. To them, an unnamed buffer with a
/// language is therefore a new file in the user's directory.
fn file_of(guest: &Guest, buffer: &Buffer) -> Option<PathBuf> {
    if buffer.kind() != BufferKind::File {
        return None;
    }
    if !buffer.name().is_empty() || !guest.identity.provides(ToolRole::Format) {
        return Some(path_of(buffer.name())).filter(|path| path.is_absolute());
    }

    let extensions = BufferSettings::new(&guest.state, buffer).property(Property::Extensions)?;
    let extension = extensions.split_whitespace().next()?;
    let directory = guest.state.user_directory();
    Some(path_of(&format!("{directory}untitled.{extension}")))
}
