//! Runs a configuration's `preLaunchTask` from `tasks.json`.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::environment::substitute;
use runners::lenient::{self, Preserved};
use runners::lenient_types;
use serde_json::Value;

use super::fields::{OneOrMany, Text, Word};
use super::variables::Variables;
use super::workspace::Workspace;
use super::{path, vscode};

lenient_types! {
    pub struct TasksFile {
        tasks: OneOrMany<Preserved<Task>>,
        /// All `options` are read as [`Options`] once their variables are expanded.
        options: Value,
        linux: PlatformSection,
        osx: PlatformSection,
    }

    struct PlatformSection {
        options: Value,
    }

    struct Task {
        label: Option<String>,
        #[serde(rename = "type")]
        kind: Option<String>,
        group: Group,
        is_background: bool,
        depends_on: OneOrMany<Text>,
        command: OneOrMany<Word>,
        args: OneOrMany<Word>,
        options: Value,
    }

    struct Group {
        kind: String,
        is_default: bool,
    }

    struct Options {
        cwd: Option<String>,
        env: BTreeMap<String, Text>,
    }
}

impl Task {
    fn matches(&self, label: &str) -> bool {
        let is_default = self.group.kind == "build" && self.group.is_default;
        self.label.as_deref() == Some(label) || is_default && label == "${defaultBuildTask}"
    }
}

pub async fn run(workspace: &Workspace<'_>, variables: &Variables, label: &str) -> Result {
    let file = lenient::read(&vscode::read(&variables.folder, "tasks.json")?);
    let shell = if workspace.is_installed("bash") {
        "bash"
    } else {
        "sh"
    };
    let mut tasks = Tasks {
        file,
        variables,
        shell,
        seen: Vec::new(),
    };
    for command in tasks.commands(label)? {
        workspace.build(&command).await?;
    }
    Ok(())
}

pub struct Tasks<'a> {
    pub file: TasksFile,
    pub variables: &'a Variables,
    pub shell: &'a str,
    pub seen: Vec<String>,
}

impl Tasks<'_> {
    /// Returns the commands of a task's dependencies, each once, and then its own.
    pub fn commands(&mut self, label: &str) -> Result<Vec<Program>> {
        let mut commands = Vec::new();
        if self.seen.iter().any(|it| it == label) {
            return Ok(commands);
        }
        self.seen.push(label.into());

        let error = |why: &str| Error::failed(format!("the task {label:?} {why}"));
        let task = self
            .file
            .tasks
            .iter()
            .find(|task| task.known.matches(label));
        let task = task.ok_or_else(|| error("is not in .vscode/tasks.json; define it there"))?;
        let task: Task = lenient::read(&vscode::for_platform(&task.json, self.variables.platform));
        if task.is_background {
            return Err(error("runs in the background, which is not supported"));
        }

        for dependency in task.depends_on.iter() {
            commands.extend(self.commands(dependency.as_str())?);
        }

        let words = task.command.iter().chain(task.args.iter());
        let mut words = words.map(|word| word.value.clone());
        let expand = |word: String| self.variables.expand_text(&word);
        let words = match task.kind.as_deref().unwrap_or("process") {
            "process" => words.map(expand).collect::<Result<_>>()?,
            "cargo" => ["cargo".into()]
                .into_iter()
                .chain(words)
                .map(expand)
                .collect::<Result<_>>()?,
            "shell" | "cppbuild" => {
                let mut line = self.shell_text(&words.next().unwrap_or_default())?;
                for word in words {
                    let is_bare = word.contains(' ') && !word.starts_with(['"', '\'']);
                    line.push(' ');
                    line += &if is_bare {
                        quote(&expand(word)?)
                    } else {
                        self.shell_text(&word)?
                    };
                }
                vec![self.shell.into(), "-c".into(), line]
            }
            other => {
                return Err(error(&format!(
                    "has the unsupported type {other:?}; use \"shell\""
                )));
            }
        };
        if !words.is_empty() {
            commands.push(self.command(words, &task)?);
        }
        Ok(commands)
    }

    fn command(&self, words: Vec<String>, task: &Task) -> Result<Program> {
        let folder = &self.variables.folder;
        let mut command = Program {
            words,
            ..Program::new(&[], folder)
        };
        let platform = match self.variables.platform {
            "osx" => &self.file.osx,
            _ => &self.file.linux,
        };

        for options in [&self.file.options, &platform.options, &task.options] {
            let Options { cwd, env } = lenient::read(&self.variables.expand(options)?);
            if let Some(directory) = cwd {
                command.directory = path::join(folder, &directory);
            }
            for (name, value) in env {
                command.environment.push((name, value.as_str().into()));
            }
        }
        Ok(command)
    }

    /// Expands variables so that the shell takes a file name, the selection or an answer as text.
    fn shell_text(&self, line: &str) -> Result<String> {
        let mut result = String::new();
        for piece in line.split_inclusive('}') {
            let before = result.clone() + piece.split("${").next().unwrap_or_default();
            let closes = |mark: &&str| shlex::split(&format!("{before}{mark}")).is_some();
            let open = ["", "'", "\""].into_iter().find(closes).unwrap_or_default();
            result += &substitute(piece, |name| {
                let value = self.variables.value(name)?;
                // Settings and the environment may hold several flags.
                let is_code = name.starts_with("env:")
                    || name.starts_with("config:")
                    || value == format!("${{{name}}}");
                Ok(if is_code {
                    value
                } else {
                    format!("{open}{}{open}", quote(&value))
                })
            })?;
        }
        Ok(result)
    }
}

fn quote(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}
