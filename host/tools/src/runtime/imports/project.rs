//! The `project` interface: buffer settings, configuration files and trust.

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_core::editing::indent::{self, Indent};
use apex_core::editing::language::{self, Languages, Property};
use apex_core::editing::{BufferSettings, claims};
use apex_core::model::entry::BufferKind;
use apex_core::model::{preset, records};
use apex_daemon::project;
use apex_daemon::storage::files::{name_of, path_of};

use crate::permissions::capability::Cap;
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
    ".gitignore",
];

impl Host for Guest {
    fn buffer_settings(&mut self, buffer: u64) -> Result<Vec<(String, String)>> {
        let buffer = self.readable(buffer)?;
        let stored = buffer
            .settings()
            .map(|(key, value)| (key.to_owned(), value.to_owned()));
        let mut settings: BTreeMap<_, _> = stored.collect();
        let path = path_of(buffer.name());
        // A dry run has no trust store, and must not depend on this machine's files.
        let is_live = self.identity.trust.is_some();
        if is_live && buffer.kind() == BufferKind::File && path.is_absolute() {
            // The stored properties date from when the file was opened.
            settings.retain(|key, _| records::EDITORCONFIG.parameter(key).is_none());
            settings.extend(project::settings(&path));
        }
        settings.remove(records::PROJECT_ID.key());
        let effective = BufferSettings::new(&self.state, buffer);
        if let Some(name) = effective.language() {
            settings.extend(language_settings(effective.languages(), name));
            let other = claims::highlighter(self.state.meta(), name);
            let other = other.filter(|tool| **tool != *self.identity.tool);
            settings.extend(other.map(|tool| ("coloured-by".into(), tool.into())));
        }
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
        if !CONFIG_NAMES.contains(&name.as_str()) {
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
    let path = path_of(buffer.name());
    if buffer.kind() != BufferKind::File || !path.is_absolute() {
        return Err(Code::NotFound.error(format!("buffer {id} is not a file")));
    }
    let mut directory = project::resolve(&path);
    directory.pop();
    Ok(directory)
}
