//! Turns the tasks of `.vscode/tasks.json` into command lines.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use serde_json::Value;

use crate::environment::substitute;
use crate::fields::{OneOrMany, Text, Word};
use crate::inputs::Inputs;
use crate::lenient::{self, Preserved};
use crate::shell::{self, quote};
use crate::variables::Variables;
use crate::{disk, lenient_types, managers, vscode};

/// The line that ends each compilation of `tsc --watch`. VS Code has a built-in matcher for it.
const TSC_WATCH_PATTERN: &str = r"Watching for file changes\.";

lenient_types! {
    pub struct TasksFile {
        tasks: OneOrMany<Preserved<Task>>,
        /// All `options` are read as [`Options`] once their variables are expanded.
        options: Value,
        linux: PlatformSection,
        osx: PlatformSection,
        pub inputs: Inputs,
    }

    struct PlatformSection {
        options: Value,
    }

    struct Task {
        label: Option<String>,
        #[serde(rename = "type")]
        kind: Option<String>,
        group: Group,
        detail: String,
        hide: bool,
        is_background: bool,
        /// Names of matchers, or objects that define them.
        problem_matcher: OneOrMany<Value>,
        /// Labels, or objects that describe a script.
        depends_on: OneOrMany<Value>,
        depends_order: String,
        command: OneOrMany<Word>,
        args: OneOrMany<Word>,
        options: Value,
        /// With `path`, the script of a task whose type is "npm".
        script: Option<String>,
        path: String,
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

/// One program that a task runs.
pub struct TaskStep {
    pub label: String,
    pub program: Program,
    /// Whether it keeps running, as a watcher does.
    pub is_background: bool,
    /// A regular expression for the line with which such a program says that it is ready.
    pub ready_pattern: Option<String>,
    /// Steps with the same number can run at the same time, after those with lower ones.
    pub stage: usize,
}

/// A task that another one needs, or that one itself.
struct Needed {
    label: String,
    json: Value,
    stage: usize,
}

impl Task {
    /// VS Code names a task without a label after its script or its command.
    fn name(&self) -> Option<String> {
        let of_script = || Some(format!("npm: {}", self.script.as_ref()?));
        let of_command = || Some(self.command.0.first()?.value.clone());
        self.label.clone().or_else(of_script).or_else(of_command)
    }

    fn ready_pattern(&self) -> Option<String> {
        self.problem_matcher.iter().find_map(|matcher| {
            let own = &matcher["background"]["endsPattern"];
            let own = own.get("regexp").unwrap_or(own).as_str();
            let is_tsc = *matcher.get("base").unwrap_or(matcher) == "$tsc-watch";
            own.or(is_tsc.then_some(TSC_WATCH_PATTERN))
                .map(String::from)
        })
    }

    fn matches(&self, label: &str) -> bool {
        let is_default = self.group.kind == "build" && self.group.is_default;
        self.name().as_deref() == Some(label) || is_default && label == "${defaultBuildTask}"
    }
}

impl TasksFile {
    pub fn load(folder: &str) -> Result<Self> {
        Ok(lenient::read(&vscode::read(folder, "tasks.json")?))
    }

    /// Returns the label and a description of each task that is not hidden.
    pub fn listed(&self) -> impl Iterator<Item = (String, String)> {
        let tasks = self.tasks.iter().map(|task| &task.known);
        tasks.filter(|task| !task.hide).filter_map(|task| {
            let mut detail = task.detail.clone();
            if detail.is_empty() {
                let words = task.command.iter().chain(task.args.iter());
                detail = Vec::from_iter(words.map(|word| word.value.as_str())).join(" ");
            }
            Some((task.name()?, detail))
        })
    }

    /// Returns the JSON of all that a task runs, in which its variables can be found.
    pub fn source(&self, label: &str, platform: &str) -> Result<String> {
        let mut source = format!("{}{}", self.options, self.section(platform).options);
        for needed in self.with_dependencies(label, platform)? {
            source += &needed.json.to_string();
        }
        Ok(source)
    }

    /// Returns the steps of a task's dependencies, each once, and then its own.
    pub fn steps(&self, label: &str, variables: &Variables) -> Result<Vec<TaskStep>> {
        let expansion = Expansion {
            file: self,
            variables,
        };

        let mut steps = Vec::new();
        for Needed { label, json, stage } in self.with_dependencies(label, variables.platform)? {
            let task: Task = lenient::read(&json);
            let words = expansion.words(&label, &task)?;
            if !words.is_empty() {
                steps.push(TaskStep {
                    label,
                    program: expansion.command(words, &task)?,
                    is_background: task.is_background,
                    ready_pattern: task.ready_pattern(),
                    stage,
                });
            }
        }
        Ok(steps)
    }

    fn with_dependencies(&self, label: &str, platform: &str) -> Result<Vec<Needed>> {
        let mut all = Vec::new();
        self.add(label, platform, 0, &mut BTreeMap::new(), &mut all)?;
        all.sort_by_key(|needed| needed.stage);
        Ok(all)
    }

    /// Adds a task after its dependencies, from a stage on. Returns the stage that follows it,
    /// which `ends` remembers for each label.
    fn add(
        &self,
        label: &str,
        platform: &str,
        first: usize,
        ends: &mut BTreeMap<String, usize>,
        all: &mut Vec<Needed>,
    ) -> Result<usize> {
        if let Some(end) = ends.get(label) {
            return Ok(*end);
        }
        // This ends a circle.
        ends.insert(label.into(), first);

        let json = self.definition(label, platform)?;
        let task: Task = lenient::read(&json);
        let mut stage = first;
        for dependency in task.depends_on.iter() {
            let name = lenient::read::<Task>(dependency).name();
            let name = name.unwrap_or_else(|| vscode::text(dependency));
            let start = if task.depends_order == "sequence" {
                stage
            } else {
                first
            };
            stage = stage.max(self.add(&name, platform, start, ends, all)?);
        }

        ends.insert(label.into(), stage + 1);
        all.push(Needed {
            label: label.into(),
            json,
            stage,
        });
        Ok(stage + 1)
    }

    fn definition(&self, label: &str, platform: &str) -> Result<Value> {
        let defined = self.tasks.iter().find(|task| task.known.matches(label));
        match (defined, label.strip_prefix("npm: ")) {
            (Some(task), _) => Ok(vscode::for_platform(&task.json, platform)),
            // VS Code has a task for each script, which the file need not define.
            (None, Some(script)) => Ok(serde_json::json!({"type": "npm", "script": script})),
            (None, None) => Err(Error::failed(format!(
                "the task {label:?} is not in .vscode/tasks.json; define it there"
            ))),
        }
    }

    fn section(&self, platform: &str) -> &PlatformSection {
        match platform {
            "osx" => &self.osx,
            _ => &self.linux,
        }
    }
}

/// Replaces the variables in a file's tasks.
struct Expansion<'a> {
    file: &'a TasksFile,
    variables: &'a Variables,
}

impl Expansion<'_> {
    /// Returns nothing for a task that only has dependencies.
    fn words(&self, label: &str, task: &Task) -> Result<Vec<String>> {
        let words = task.command.iter().chain(task.args.iter());
        let mut words = words.map(|word| word.value.clone());
        let expand = |word: String| self.variables.expand_text(&word);

        match task.kind.as_deref().unwrap_or("process") {
            "process" => words.map(expand).collect(),
            program @ ("cargo" | "go") => {
                let all = [program.into()].into_iter().chain(words);
                all.map(expand).collect()
            }
            "npm" => {
                let directory = disk::join(&self.variables.folder, &task.path);
                let script = task.script.as_deref().unwrap_or_default();
                Ok(managers::Node::of(&directory).script_command(script))
            }
            "shell" | "cppbuild" => {
                let mut line = self.shell_text(&words.next().unwrap_or_default())?;
                for word in words {
                    let is_broken = word.is_empty() || shlex::split(&word).is_none();
                    let is_bare = is_broken || word.contains(' ') && !word.starts_with(['"', '\'']);
                    line.push(' ');
                    line += &if is_bare {
                        quote(&expand(word)?)
                    } else {
                        self.shell_text(&word)?
                    };
                }

                let has_bash = managers::is_installed("bash", &self.variables.folder);
                let shell = if has_bash { "bash" } else { "sh" };
                Ok(vec![shell.into(), "-c".into(), line])
            }
            other => Err(Error::failed(format!(
                "the task {label:?} has the unsupported type {other:?}; use \"shell\""
            ))),
        }
    }

    fn command(&self, words: Vec<String>, task: &Task) -> Result<Program> {
        let folder = &self.variables.folder;
        let mut command = Program {
            words,
            ..Program::new(&[], &disk::join(folder, &task.path))
        };
        let platform = self.file.section(self.variables.platform);

        for options in [&self.file.options, &platform.options, &task.options] {
            let Options { cwd, env } = lenient::read(&self.variables.expand(options)?);
            if let Some(directory) = cwd {
                command.directory = disk::join(folder, &directory);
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
                if is_code || shell::is_plain(&value) {
                    return Ok(value);
                }
                if shell::is_in_substitution(&before) {
                    return Err(Error::failed(format!(
                        "${{{name}}} has special characters, which cannot be quoted inside $(...); \
                         pass it in the task's options.env"
                    )));
                }
                Ok(format!("{open}{}{open}", quote(&value)))
            })?;
        }
        Ok(result)
    }
}
