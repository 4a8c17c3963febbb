//! The server definitions: the built-in ones, overridden by packages, then by the user's
//! `tools/lsp.toml`, and then by a project's settings.

mod settings;

mod server;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::rc::Rc;

use serde::Deserialize;
use serde_json::{Value, json};
use toml::Spanned;

pub use self::server::ServerConfig;
pub use self::settings::merge;

/// The programs that need more than their tables.
pub const ESLINT: &str = "vscode-eslint-language-server";
pub const JDTLS: &str = "jdtls";
pub const RUST_ANALYZER: &str = "rust-analyzer";
pub const TYPESCRIPT: &str = "typescript-language-server";
pub const VUE: &str = "vue-language-server";

const BUILT_IN: &str = include_str!("servers.toml");
/// The keys that describe a program, and so apply under whatever name the user runs it.
const PROGRAM_KEYS: [&str; 5] = [
    "interpreter",
    "language-ids",
    "section",
    "silent-if-clean",
    "watch",
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File<T> {
    #[serde(default = "BTreeMap::new")]
    server: BTreeMap<Spanned<String>, T>,
}

/// The tables of one server.
struct Definition {
    name: String,
    built_in: Option<Value>,
    /// The user's and the project's.
    overrides: Vec<Value>,
    /// Where the last of those is.
    origin: String,
}

/// Returns all servers, including disabled ones. The user's are in the order of the file.
pub fn parse(
    packaged: &[String],
    user: &str,
    project: &str,
) -> Result<Vec<Rc<ServerConfig>>, String> {
    let built_in = tables(BUILT_IN, |_| "servers.toml".into())?;
    let mut definitions = Vec::from_iter(built_in.iter().map(|(name, table, _)| Definition {
        name: name.clone(),
        built_in: Some(table.clone()),
        overrides: Vec::new(),
        origin: String::new(),
    }));
    let in_user_file = |offset| {
        let before = user.bytes().take(offset);
        let line = before.filter(|byte| *byte == b'\n').count() + 1;
        format!("tools/lsp.toml: line {line}")
    };
    let mut overrides = Vec::new();
    for text in packaged {
        overrides.extend(tables(text, |_| "a package's server".into())?);
    }
    overrides.extend(tables(user, in_user_file)?);
    overrides.extend(tables(project, |_| ".apex/settings.toml".into())?);
    for (name, table, origin) in overrides {
        let position = definitions.iter().position(|known| known.name == name);
        let (built_in, mut overrides) = position
            .map(|position| definitions.remove(position))
            .map_or_else(Default::default, |old| (old.built_in, old.overrides));
        overrides.push(table);
        definitions.push(Definition {
            name,
            built_in,
            overrides,
            origin,
        });
    }
    let programs = Vec::from_iter(built_in.into_iter().map(|(_, table, _)| table));
    let resolve = |definition: Definition| {
        let invalid = |problem| format!("{}: {} {problem}", definition.origin, definition.name);
        definition.resolve(&programs).map(Rc::new).map_err(invalid)
    };
    let servers: Result<Vec<_>, String> = definitions.into_iter().map(resolve).collect();
    let mut servers = servers?;
    servers.sort_by_key(|server| !server.is_original());
    Ok(servers)
}

/// Returns the name, table and place of each server in a file. `place` describes an offset.
fn tables(
    text: &str,
    place: impl Fn(usize) -> String,
) -> Result<Vec<(String, Value, String)>, String> {
    let locate = |error: toml::de::Error| {
        let offset = error.span().unwrap_or_default().start;
        format!("{}: {}", place(offset), error.message())
    };
    // Merging loses the positions, so types and keys are checked first.
    toml::from_str::<File<ServerConfig>>(text).map_err(locate)?;
    let file: File<Value> = toml::from_str(text).map_err(locate)?;
    let mut servers = Vec::from_iter(file.server);
    servers.sort_by_key(|(name, _)| name.span().start);
    let describe = |(name, table): (Spanned<String>, Value)| {
        (name.get_ref().clone(), table, place(name.span().start))
    };
    Ok(servers.into_iter().map(describe).collect())
}

impl Definition {
    /// `programs` are the tables of all built-in servers.
    fn resolve(&self, programs: &[Value]) -> Result<ServerConfig, String> {
        let mut table = self.built_in.clone().unwrap_or_else(|| json!({}));
        (self.overrides.iter()).for_each(|layer| merge(&mut table, layer.clone()));
        let command = words(&table["command"]);
        if command.is_empty() {
            return Err("needs a command, such as command = [\"server\", \"--stdio\"]".into());
        }
        let is_run = |known: &&Value| server::runs(&command, &words(&known["command"]));
        let known = programs.iter().find(is_run).or(self.built_in.as_ref());
        for key in PROGRAM_KEYS {
            if let Some(value) = known.and_then(|known| known.get(key))
                && table.get(key).is_none()
            {
                table[key] = value.clone();
            }
        }
        let mut config: ServerConfig =
            serde_json::from_value(table).map_err(|error| error.to_string())?;
        if config.timeout_seconds == 0 {
            return Err("needs a timeout of at least one second".into());
        }
        config.name = self.name.clone();
        config.is_known = known.is_some();
        config.is_customized = !self.overrides.is_empty();
        for language in &mut config.languages {
            *language = language.to_lowercase();
        }
        // The user has asked for this server itself, and so for all that it does.
        let is_wanted = !config.languages.is_empty() || !config.files.is_empty();
        let is_told = |layer: &Value| layer.get("yields-to").is_some();
        config.keeps_formatting = if self.overrides.iter().any(is_told) {
            config.yields_to.is_empty()
        } else {
            is_wanted || config.format_on_put
        };
        let known_command = known.map(|known| words(&known["command"]));
        let known_program = known_command.as_deref().map(server::program);
        let sections = settings::Sections {
            of_program: [
                &config.section,
                server::program(&command),
                known_program.unwrap_or_default(),
            ],
            name: &self.name,
        };
        (config.settings, config.initialization_options) = sections.combine(known, &self.overrides);
        Ok(config)
    }
}

fn words(list: &Value) -> Vec<String> {
    Vec::deserialize(list).unwrap_or_default()
}
