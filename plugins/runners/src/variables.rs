//! VS Code's `${variables}`.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{BufferInfo, Call, Error, Result, Span, positions};
use serde_json::Value;

use crate::environment::{Environment, substitute};
use crate::vscode::{self, text};
use crate::{disk, managers};

const SELECTION_LEN_MAX: u64 = 64 << 10;

#[derive(Clone, Default)]
pub struct Variables {
    /// The directory that has `.vscode`, or else the project's root.
    pub folder: String,
    /// Empty if the command did not run in a file.
    pub file: String,
    /// The cursor's line, from 0.
    pub line: usize,
    pub selection: String,
    /// The values that the user was asked for, by the variable's whole name.
    pub answers: BTreeMap<String, String>,
    /// Whether one of the answers is a password.
    pub has_password: bool,
    pub environment: Environment,
    /// The interpreter from the project's settings.
    pub python: Option<String>,
    /// The name of the section for this system.
    pub platform: &'static str,
}

impl Variables {
    /// Describes the place at which a command has run. The project must be trusted.
    pub async fn at(call: &Call, root: &str) -> Result<Self> {
        let system = Program::new(&["uname"], root).text().await?;
        let mut variables = Self {
            folder: root.into(),
            platform: if system == "Darwin" { "osx" } else { "linux" },
            ..Self::default()
        };
        let Some(body) = call.current_body().ok().filter(BufferInfo::is_file) else {
            return Ok(variables);
        };

        let Span { q0, q1 } = call.body_selection;
        let q1 = q1.min(q0 + SELECTION_LEN_MAX).min(body.length);
        let q0 = q0.min(q1);
        variables.line = positions::to_line_column(body.id, q0, 0)?.line as usize;
        variables.selection = body.read(Span { q0, q1 })?;

        // Compilers and interpreters know a file by its path without symbolic links.
        let real = body.settings()?.remove("project.file");
        variables.file = real.unwrap_or(body.name);
        Ok(variables)
    }

    pub fn expand(&self, value: &Value) -> Result<Value> {
        Ok(match value {
            Value::String(text) => self.expand_text(text)?.into(),
            Value::Array(items) => items
                .iter()
                .map(|it| self.expand(it))
                .collect::<Result<_>>()?,
            Value::Object(keys) => (keys.iter())
                .map(|(key, value)| Ok((self.expand_text(key)?, self.expand(value)?)))
                .collect::<Result<_>>()?,
            other => other.clone(),
        })
    }

    pub fn expand_text(&self, text: &str) -> Result<String> {
        substitute(text, |name| self.value(name))
    }

    pub fn value(&self, name: &str) -> Result<String> {
        if let Some(answer) = self.answers.get(name) {
            return Ok(answer.clone());
        }
        let error = |why| Error::failed(format!("the variable ${{{name}}} {why}"));
        match name.split_once(':') {
            Some(("env", name)) => Ok(self.environment.get(name).cloned().unwrap_or_default()),
            Some(("workspaceFolder", it)) if it == disk::name(&self.folder) => {
                Ok(self.folder.clone())
            }
            Some(("command", "python.interpreterPath")) => Ok(self.interpreter(&self.folder)),
            Some(("config", key)) => match &vscode::read(&self.folder, "settings.json")?[key] {
                Value::Null => Err(error("is not set in .vscode/settings.json")),
                value => substitute(&text(value), |name| self.predefined(name)),
            },
            Some(("command" | "input" | "workspaceFolder", _)) => {
                Err(error("is not supported here; replace it with its value"))
            }
            _ => self.predefined(name),
        }
    }

    pub fn interpreter(&self, directory: &str) -> String {
        let python = self.python.clone().or_else(|| managers::python(directory));
        python.unwrap_or("python3".into())
    }

    fn predefined(&self, name: &str) -> Result<String> {
        let file = self.file.as_str();
        if file.is_empty() && (name.starts_with("file") || name.starts_with("relativeFile")) {
            let message = format!("${{{name}}} needs a file; run the command in a file's window");
            return Err(Error::failed(message));
        }
        let relative = file
            .strip_prefix(&format!("{}/", self.folder))
            .unwrap_or(file);
        let stem = &file[..file.len() - disk::extension(file).len()];
        Ok(match name {
            "workspaceFolder" | "workspaceRoot" | "fileWorkspaceFolder" | "cwd" => {
                self.folder.clone()
            }
            "workspaceFolderBasename" | "workspaceRootFolderName" => {
                disk::name(&self.folder).into()
            }
            "file" => file.into(),
            "fileBasename" => disk::name(file).into(),
            "fileBasenameNoExtension" => disk::name(stem).into(),
            "fileExtname" => disk::extension(file).into(),
            "fileDirname" => disk::parent(file).into(),
            "fileDirnameBasename" => disk::name(disk::parent(file)).into(),
            "relativeFile" => relative.into(),
            "relativeFileDirname" => relative.rsplit_once('/').map_or(".", |it| it.0).into(),
            "lineNumber" => (self.line + 1).to_string(),
            "selectedText" => self.selection.clone(),
            "pathSeparator" | "/" => "/".into(),
            "userHome" => self.value("env:HOME")?,
            // Shells and lldb have variables of the same form.
            _ => format!("${{{name}}}"),
        })
    }
}

/// Returns the names of the variables in a text.
pub fn names_in(text: &str) -> impl Iterator<Item = &str> {
    let starts = text.split("${").skip(1);
    starts.filter_map(|rest| Some(rest.split_once('}')?.0))
}
