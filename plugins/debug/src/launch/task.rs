//! Runs a configuration's `preLaunchTask` from `tasks.json`.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::environment::substitute;
use runners::vscode::{list, text};
use serde_json::Value;

use super::variables::Variables;
use super::workspace::Workspace;
use super::{path, vscode};

pub async fn run(workspace: &Workspace<'_>, variables: &Variables, label: &str) -> Result {
    let file = vscode::read(&variables.folder, "tasks.json")?;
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
    pub file: Value,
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
        let task = list(&self.file["tasks"]).iter().find(|it| {
            let is_default = it["group"]["kind"] == "build" && it["group"]["isDefault"] == true;
            it["label"] == label || is_default && label == "${defaultBuildTask}"
        });
        let task = task.ok_or_else(|| error("is not in .vscode/tasks.json; define it there"))?;
        let task = vscode::for_platform(task, self.variables.platform);
        if task["isBackground"] == true {
            return Err(error("runs in the background, which is not supported"));
        }
        for dependency in list(&task["dependsOn"]) {
            commands.extend(self.commands(&text(dependency))?);
        }
        let mut words = list(&task["command"])
            .iter()
            .chain(list(&task["args"]))
            .map(|it| text(it.get("value").unwrap_or(it)));
        let expand = |word: String| self.variables.expand_text(&word);
        let words = match task["type"].as_str().unwrap_or("process") {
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

    fn command(&self, words: Vec<String>, task: &Value) -> Result<Program> {
        let folder = &self.variables.folder;
        let mut command = Program {
            words,
            ..Program::new(&[], folder)
        };
        for level in [&self.file, &self.file[self.variables.platform], task] {
            let options = self.variables.expand(&level["options"])?;
            if let Some(directory) = options["cwd"].as_str() {
                command.directory = path::join(folder, directory);
            }
            let set = options["env"].as_object().into_iter().flatten();
            command
                .environment
                .extend(set.map(|(name, value)| (name.clone(), text(value))));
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
