//! The files in `.vscode`, and the settings there that say how the project's programs run.

use apex_sdk::{Error, Result, session};
use serde_json::{Map, Value};

use crate::environment::{self, Environment, substitute};
use crate::{disk, lenient, managers};

/// Reads a file, with its unsaved changes. A missing or empty file is null.
pub fn read(folder: &str, name: &str) -> Result<Value> {
    let path = format!("{folder}/.vscode/{name}");
    let mut buffers = disk::IS_TOOL.then(session::buffers).into_iter().flatten();
    let text = match buffers.find(|it| it.name == path && it.is_modified()) {
        Some(buffer) => buffer.text()?,
        None if !disk::is_file(&path) => return Ok(Value::Null),
        None => disk::try_read(&path)?,
    };
    parse(&text).map_err(|why| Error::failed(format!(".vscode/{name}:{why}")))
}

pub fn parse(text: &str) -> Result<Value, String> {
    let text = text.trim_start_matches('\u{feff}');
    let value: Option<Value> = jsonc_parser::parse_to_serde_value(text, &Default::default())
        .map_err(|it| {
            format!(
                "{}:{}: {}",
                it.line_display(),
                it.column_display(),
                it.kind()
            )
        })?;
    match value {
        Some(value) if !value.is_object() => Err("1: expected an object in braces".into()),
        value => Ok(value.unwrap_or_default()),
    }
}

/// Returns the items of an array, or any other value as one item.
pub fn list(value: &Value) -> &[Value] {
    match value {
        Value::Null => &[],
        Value::Array(items) => items,
        item => std::slice::from_ref(item),
    }
}

pub fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// Templates fill unused keys with these values.
pub fn is_blank(value: &Value) -> bool {
    list(value).is_empty() || value == "" || value.as_object().is_some_and(|it| it.is_empty())
}

/// A project's `settings.json`.
pub struct Settings {
    /// The directory that has `.vscode`.
    pub folder: String,
    pub values: Value,
    /// The variables that the project's programs inherit.
    pub outer: Environment,
    /// One for each setting that cannot be used.
    pub notes: Vec<String>,
}

impl Settings {
    /// Returns those in or above a directory, if the project is set up for VS Code.
    pub fn find(directory: &str) -> Option<Self> {
        let has_files = |it: &&str| !disk::list(&format!("{it}/.vscode")).is_empty();
        let folder = disk::ancestors(directory).find(has_files)?;
        let values = read(folder, "settings.json");
        let problem = values.as_ref().err();
        Some(Self {
            folder: folder.into(),
            notes: Vec::from_iter(problem.map(|it| format!("{}, so it is ignored", it.message))),
            values: values.unwrap_or_default(),
            outer: Environment::new(),
        })
    }

    /// Like [`Self::find`], and with the inherited variables.
    pub async fn load(directory: &str) -> Option<Self> {
        let mut settings = Self::find(directory)?;
        settings.outer = environment::inherited(directory).await.unwrap_or_default();
        Some(settings)
    }

    pub fn ignore(&mut self, key: &str, why: &str) {
        let note = format!("{key} in .vscode/settings.json is ignored: {why}");
        self.notes.push(note);
    }

    /// Returns a part of a setting with its variables replaced.
    pub fn expand(&mut self, key: &str, value: &Value) -> Option<String> {
        let variable = |name: &str| self.outer.get(name).cloned().unwrap_or_default();
        let expanded = substitute(&text(value), |name| match name {
            "workspaceFolder" | "workspaceRoot" | "cwd" => Ok(self.folder.clone()),
            "userHome" => Ok(variable("HOME")),
            "pathSeparator" | "/" => Ok("/".into()),
            _ => (name.strip_prefix("env:").map(variable))
                .ok_or_else(|| format!("the variable ${{{name}}} is not supported")),
        });
        expanded.inspect_err(|why| self.ignore(key, why)).ok()
    }

    /// Returns the path that a setting names, if it is set.
    pub fn path(&mut self, key: &str) -> Option<String> {
        let value = Some(self.values[key].clone()).filter(|it| !is_blank(it))?;
        let path = self.expand(key, &value)?;
        Some(match (path.strip_prefix("~/"), self.outer.get("HOME")) {
            (Some(rest), Some(home)) => disk::join(home, rest),
            _ => disk::join(&self.folder, &path),
        })
    }

    /// Adds the variables of the file that a setting names. Python's has a default.
    pub fn read_env_file(&mut self, key: &str, set: &mut Environment) {
        let default = (key == "python.envFile").then(|| format!("{}/.env", self.folder));
        let default = default.filter(|it| disk::is_file(it));
        let Some(path) = self.path(key).or(default) else {
            return;
        };
        let problem = match disk::try_read(&path) {
            Ok(text) => environment::read(&text, &self.outer, set)
                .map_err(|why| format!("{path}: {why}, so it is ignored")),
            Err(error) => Err(format!("{path} is ignored: {}", error.message)),
        };
        self.notes.extend(problem.err());
    }

    /// Returns the Python that a setting names, if it exists on this machine.
    pub fn interpreter(&mut self, key: &str) -> Option<String> {
        let name = text(&self.values[key]);
        // This is the default, which leaves the choice to the editor.
        if matches!(name.as_str(), "" | "python" | "python3") {
            return None;
        }
        let is_program = name.starts_with("python") && !name.contains('/');
        let named = if is_program { name } else { self.path(key)? };
        // It may name the directory of a virtual environment.
        for path in [format!("{named}/bin/python"), named.clone()] {
            if disk::is_file(&path) || managers::is_installed(&path, &self.folder) {
                return Some(path);
            }
        }
        self.ignore(key, &format!("there is no Python at {named}"));
        None
    }
}

/// Applies the section for a platform, "linux" or "osx", and removes the others.
pub fn for_platform(value: &Value, platform: &str) -> Value {
    let mut keys: Map<String, Value> = lenient::read(value);
    keys.append(&mut lenient::read(&value[platform]));
    keys.retain(|key, _| !["linux", "osx", "windows"].contains(&key.as_str()));
    keys.into()
}
