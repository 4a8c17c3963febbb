//! One configuration. Reading a key removes it, so the keys that remain are the unsupported ones.

use apex_sdk::{Error, Result, files};
use runners::environment::{self, Environment};
use runners::vscode::{is_blank, list, text};
use runners::{lenient, lenient_types};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::adapters::{Adapter, Adapters};
use super::path::join;
use super::workspace::Workspace;

/// Keys that only arrange VS Code's windows, or ask for what apex does anyway.
const COSMETIC: &str = "console consoleTitle externalConsole internalConsoleOptions presentation \
    purpose runInTerminal terminal";
/// Unsupported keys without which another program would run, or on another machine.
const ESSENTIAL: &str = "coreDumpPath coreFile customLaunchSetupCommands debugServerPath \
    pipeTransport processCreateCommands ssh targetCreateCommands";
/// Keys that an editor acts on, and that no adapter reads.
const EDITORS: &str = "debugServer postDebugTask postRestartTask preRestartTask serverReadyAction";

pub struct Configuration {
    pub name: String,
    /// Its `type`.
    pub kind: String,
    pub is_attach: bool,
    pub warnings: Vec<String>,
    /// The variables that its own replace.
    pub environment: Environment,
    pub keys: Map<String, Value>,
}

lenient_types! {
    /// An item of cppdbg's `environment`.
    struct EnvironmentEntry {
        name: Option<String>,
        value: Option<String>,
    }
}

impl Configuration {
    /// Also returns the adapter for its type.
    pub fn new(value: Value, adapters: &Adapters) -> Result<(Self, &Adapter)> {
        let mut new = Self {
            name: "launch.json".into(),
            kind: String::new(),
            is_attach: false,
            warnings: Vec::new(),
            environment: Environment::new(),
            keys: serde_json::from_value(value).unwrap_or_default(),
        };
        new.name = new.require("name")?;
        if new.has("configurations") {
            return Err(new.error("compounds are not supported; debug one of its configurations"));
        }
        new.kind = new.require("type")?;
        let adapter = adapters.for_type(&new.kind).map_err(|it| new.error(&it))?;
        new.is_attach = match new.require::<String>("request")?.as_str() {
            "launch" => false,
            "attach" => true,
            other => return Err(new.error(&format!("the request {other:?} is not supported"))),
        };
        let essential = adapter.prepare.map_or("", |_| ESSENTIAL);
        let mut refused = essential.split(' ').chain(adapter.refused.split(' '));
        if let Some(key) = refused.find(|key| new.has(key)) {
            return Err(new.error(&format!("{key:?} is not supported")));
        }
        Ok((new, adapter))
    }

    pub fn error(&self, message: &str) -> Error {
        Error::failed(format!("{}: {message}", self.name))
    }

    pub fn has(&self, key: &str) -> bool {
        self.keys.get(key).is_some_and(|value| !is_blank(value))
    }

    /// Takes a key under each of its space-separated names, and returns the first value.
    pub fn take<T: DeserializeOwned>(&mut self, names: &str) -> Result<Option<T>> {
        let name = names.split(' ').find(|name| self.has(name));
        let mut taken = self.take_all(names);
        let Some((name, value)) = name.and_then(|name| taken.remove_entry(name)) else {
            return Ok(None);
        };
        serde_json::from_value(value).map_err(|error| self.error(&format!("{name:?}: {error}")))
    }

    pub fn take_or_default<T: DeserializeOwned + Default>(&mut self, names: &str) -> Result<T> {
        self.take(names).map(Option::unwrap_or_default)
    }

    pub fn require<T: DeserializeOwned>(&mut self, name: &str) -> Result<T> {
        self.take(name)?
            .ok_or_else(|| self.error(&format!("{name:?} is missing")))
    }

    pub fn take_all(&mut self, names: &str) -> Map<String, Value> {
        let names = names.split_whitespace();
        names
            .filter_map(|name| self.keys.remove_entry(name))
            .collect()
    }

    pub fn take_path(&mut self, names: &str, base: &str) -> Result<Option<String>> {
        Ok(self.take::<String>(names)?.map(|it| join(base, &it)))
    }

    /// Takes a list of words, or a string that is split as by a shell.
    pub fn take_words(&mut self, names: &str) -> Result<Vec<String>> {
        let words = match self.take_or_default(names)? {
            Value::Array(words) => words.iter().map(text).collect(),
            line => shlex::split(&text(&line))
                .ok_or_else(|| self.error(&format!("{line} has an unclosed quote")))?,
        };
        if let Some(word) = words
            .iter()
            .find(|it| ["<", ">", "2>", "|"].contains(&it.as_str()))
        {
            let warning = format!("redirection is not supported, so {word:?} is an argument");
            self.warnings.push(warning);
        }
        Ok(words)
    }

    /// Takes the id of a process, or its name.
    pub async fn take_pid(&mut self, workspace: &Workspace<'_>) -> Result<Option<u32>> {
        let Some(name) = self.take("processId pid")?.as_ref().map(text) else {
            return Ok(None);
        };
        if let Ok(pid) = name.parse() {
            return Ok(Some(pid));
        }
        let found = workspace
            .output(&["pgrep", "-x", "--", &name])
            .await
            .unwrap_or_default();
        let count = found.lines().count();
        let error = |_| {
            self.error(&format!(
                "{count} processes are named {name:?}; use `Debug attach`"
            ))
        };
        found.parse().map(Some).map_err(error)
    }

    /// Takes `envFile`, and then `env` or cppdbg's `environment`.
    pub fn take_environment(&mut self, folder: &str, outer: &Environment) -> Result<Environment> {
        let mut set = std::mem::take(&mut self.environment);
        for path in list(&self.take_or_default("envFile")?) {
            let path = join(folder, &text(path));
            // It is often ignored by git, and so missing from a new clone.
            if files::kind(&path) == Ok(0) {
                self.warnings
                    .push(format!("the envFile {path} does not exist"));
                continue;
            }
            let lines = files::read(&path).map_err(|error| error.message);
            let result = lines.and_then(|lines| environment::read(&lines, outer, &mut set));
            result.map_err(|why| self.error(&format!("cannot read the envFile {path}: {why}")))?;
        }
        for key in ["environment", "env"] {
            match self.take_or_default(key)? {
                Value::Object(all) => {
                    for (name, value) in all {
                        if value.is_null() && !outer.contains_key(&name) {
                            set.remove(&name);
                            continue;
                        }
                        if value.is_null() {
                            let warning = format!("{name} cannot be unset, so it is empty");
                            self.warnings.push(warning);
                        }
                        set.insert(name, text(&value));
                    }
                }
                all => {
                    for item in list(&all) {
                        let pair = item.as_str().and_then(|it| it.split_once('='));
                        let entry: EnvironmentEntry = lenient::read(item);
                        let pair = pair.or(entry.name.as_deref().zip(entry.value.as_deref()));

                        let error = || self.error(&format!("{key:?} needs names with values"));
                        let (name, value) = pair.ok_or_else(error)?;
                        set.insert(name.into(), value.into());
                    }
                }
            }
        }
        Ok(set)
    }

    /// Takes the keys that an adapter receives unchanged.
    pub fn take_options(&mut self, adapter: &Adapter) -> Map<String, Value> {
        match &adapter.options {
            Some(names) => self.take_all(names),
            None => {
                let rest = self.take_all(EDITORS);
                std::mem::replace(&mut self.keys, rest)
            }
        }
    }

    /// Returns the warnings, with one for each key that nothing has read.
    pub fn finish(mut self, adapter: &str) -> Vec<String> {
        self.take_all(COSMETIC);
        let unread = self
            .keys
            .iter()
            .filter(|(_, it)| !is_blank(it) && **it != false);
        let warn = |(key, _)| format!("{key:?} is not supported with {adapter}, and has no effect");
        self.warnings.extend(unread.map(warn));
        self.warnings
    }
}
