//! The definition of one server.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Value, json};

use super::settings::{self, merge};
use crate::document::SourceFile;
use crate::protocol::watchers::Glob;

/// The servers that have always been built in, with the language id of their `files`. They precede
/// the user's own servers, and the later ones follow them, so that old files keep their meaning.
const ORIGINALS: [(&str, &str); 5] = [
    ("rust-analyzer", "rust"),
    ("gopls", "go"),
    ("clangd", "c"),
    ("pyright", "python"),
    ("typescript-language-server", "javascript"),
];

const JSON_WITH_COMMENTS: [&str; 3] = [
    "*.{jsonc,code-workspace,code-snippets}",
    "{tsconfig*.json,jsconfig*.json,*devcontainer.json,.eslintrc*,.babelrc,.swcrc,bun.lock}",
    "**/{.vscode,.zed}/*.json",
];

/// One `[server.NAME]` table. `docs/language-servers.md` describes the keys.
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct ServerConfig {
    #[serde(skip)]
    pub name: String,
    /// Whether it is built in, or runs the program of a server that is.
    #[serde(skip)]
    pub(super) is_known: bool,
    /// Whether the user or the project has a table for it.
    #[serde(skip)]
    pub is_customized: bool,
    pub enabled: bool,
    pub command: Vec<String>,
    pub languages: Vec<String>,
    pub files: Vec<String>,
    pub roots: Vec<String>,
    pub requires: Vec<String>,
    pub watch: Vec<String>,
    pub(super) settings: Value,
    pub initialization_options: Value,
    pub(super) section: String,
    language_ids: BTreeMap<String, String>,
    pub interpreter: String,
    pub format_on_put: bool,
    pub actions_on_put: Vec<String>,
    pub yields_to: String,
    /// Whether the user wants it to format, whatever formatter a project has.
    #[serde(skip)]
    pub(super) keeps_formatting: bool,
    pub tentative: bool,
    pub silent_if_clean: bool,
    pub timeout_seconds: u32,
    pub install: String,
    /// Run by `apex doctor`.
    pub check: Vec<String>,
}

impl Default for ServerConfig {
    fn default() -> Self {
        Self {
            name: String::new(),
            is_known: false,
            is_customized: false,
            enabled: true,
            command: Vec::new(),
            languages: Vec::new(),
            files: Vec::new(),
            roots: Vec::new(),
            requires: Vec::new(),
            watch: Vec::new(),
            settings: Value::Null,
            initialization_options: Value::Null,
            section: String::new(),
            language_ids: BTreeMap::new(),
            interpreter: String::new(),
            format_on_put: false,
            actions_on_put: Vec::new(),
            yields_to: String::new(),
            keeps_formatting: false,
            tentative: false,
            silent_if_clean: false,
            timeout_seconds: 20,
            install: String::new(),
            check: Vec::new(),
        }
    }
}

impl ServerConfig {
    /// Returns whether a file's formatter is to be used instead of the server: one that the user
    /// or the project has chosen, or the server's usual one if it is installed.
    pub fn yields_formatting(
        &self,
        file: &SourceFile,
        is_installed: impl Fn(&String) -> bool,
    ) -> bool {
        let formatter = &file.formatter;
        !self.keeps_formatting
            && !formatter.is_empty()
            && formatter != self.program()
            && (file.is_formatter_own || *formatter == self.yields_to && is_installed(formatter))
    }

    pub fn is_original(&self) -> bool {
        ORIGINALS.iter().any(|(name, _)| *name == self.name)
    }

    /// Returns whether its own `languages` or `files` include a file.
    pub fn lists(&self, file: &SourceFile) -> bool {
        let name = file_name(&file.path);
        self.languages.contains(&file.language)
            || self.files.iter().any(|glob| Glob::new(glob).matches(name))
    }

    /// Returns whether it is another server, or that server's program under another name.
    pub fn replaces(&self, other: &Self) -> bool {
        self.name == other.name || runs(&self.command, &other.command)
    }

    /// Returns the protocol's `languageId` for a file. It is empty if the server must not get it.
    pub fn language_id<'a>(&'a self, file: &'a SourceFile) -> &'a str {
        let name = file_name(&file.path);
        let extension = name.rsplit('.').next().unwrap_or(name);
        let language = if self.languages.contains(&file.language) {
            &file.language
        } else if self.lists(file) && !file.server_names().flatten().any(|it| it == self.name) {
            let original = ORIGINALS.iter().find(|(name, _)| *name == self.name);
            let first = self.languages.first().map(String::as_str);
            return first.or(original.map(|it| it.1)).unwrap_or(extension);
        } else if self.is_known && !file.base_language.is_empty() {
            &file.base_language
        } else {
            &file.language
        };
        let matches = |glob: &str| {
            Glob::new(glob).matches(if glob.contains('/') { &file.path } else { name })
        };
        let by_name = self.language_ids.iter().find(|(glob, _)| matches(glob));
        let own = by_name.map(|(_, id)| id);
        match (own.or(self.language_ids.get(language)), language.as_str()) {
            (Some(id), _) => id,
            (None, "tsx") => "typescriptreact",
            (None, "javascript") if extension == "jsx" => "javascriptreact",
            (None, "bash") => "shellscript",
            (None, "json") if JSON_WITH_COMMENTS.into_iter().any(matches) => "jsonc",
            (None, "xml") if matches("*.{xsl,xslt}") => "xsl",
            (None, "batch") => "bat",
            (None, "make") => "makefile",
            (None, "pug") => "jade",
            (None, "raku") => "perl6",
            (None, "visual-basic") => "vb",
            (None, language) => language,
        }
    }

    /// Returns the name of its program.
    pub fn program(&self) -> &str {
        program(&self.command)
    }

    /// Returns whether it has this name, or runs the program of that name.
    pub fn is(&self, name: &str) -> bool {
        self.name == name || self.program() == name
    }

    /// Returns what to do if the program is missing or broken.
    pub fn remedy(&self) -> String {
        match self.install.as_str() {
            "" => "check its command in tools/lsp.toml, then run `Lsp restart`".into(),
            advice if advice.starts_with("install ") => format!("{advice}, then run `Lsp restart`"),
            install => format!("run `{install}`, then `Lsp restart`"),
        }
    }

    /// Returns all settings, unless there are none.
    pub fn settings(&self) -> Option<&Value> {
        Some(&self.settings).filter(|all| !settings::is_empty(all))
    }

    /// Returns a dotted section of the settings.
    pub fn section(&self, section: &str) -> &Value {
        let keys = section.split('.').filter(|key| !key.is_empty());
        keys.fold(&self.settings, |value, key| &value[key])
    }

    /// Returns a copy that uses a Python interpreter, unless the user has chosen one.
    pub fn with_interpreter(&self, path: &str) -> Self {
        let mut copy = self.clone();
        let (target, keys) = match self.interpreter.split_once('.') {
            Some(("settings", keys)) => (&mut copy.settings, keys),
            Some(("initialization-options", keys)) => (&mut copy.initialization_options, keys),
            _ => return copy,
        };
        let wrap = |inner: Value, key: &str| json!({ key: inner });
        let mut combined = keys.rsplit('.').fold(path.into(), wrap);
        if !target.is_null() {
            merge(&mut combined, target.take());
        }
        *target = combined;
        copy
    }
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns the name of a command's program, which may follow `env` and its variables.
pub(super) fn program(command: &[String]) -> &str {
    let mut words = command.iter().filter(|word| !word.contains('='));
    let found = words.find(|word| file_name(word) != "env");
    found.map_or("", |word| file_name(word))
}

/// Returns whether a command runs another one, perhaps by its path or through `uv run` or the like.
pub(super) fn runs(command: &[String], other: &[String]) -> bool {
    let Some((program, arguments)) = other.split_first() else {
        return false;
    };
    let mut parts = command.windows(other.len());
    parts.any(|part| file_name(&part[0]) == program && part[1..] == *arguments)
}
