//! The scripts of a `package.json`, and the commands that one of them comes down to.

use std::collections::BTreeMap;

use crate::managers::{self, Node};
use crate::runner::{is_in, is_named};
use crate::{disk, lenient, shell};

/// Ends the search in scripts that call each other in a circle.
const CALL_COUNT_MAX: usize = 200;
/// The programs that run other scripts in turn, by their names or by globs.
const SCRIPT_RUNNERS: [&str; 2] = ["npm-run-all", "run-s"];
/// The programs that only check the code, and the parts of the names of such scripts.
const CHECKERS: &str = "attw biome eslint jshint oxlint prettier publint semistandard standard \
    stylelint tsd tstyche xo";
const CHECKING_NAMES: &str = "eslint format lint prettier typecheck";
/// After one of these, a script's commands no longer run in turn in the package's directory.
const SHELL_WORDS: &str = "case cd for if pushd until while {";

/// The commands of a package by their names, in the order of its manifest.
pub struct Scripts(pub Vec<(String, String)>);

/// One command that a script comes down to.
pub(crate) struct Command {
    /// As the shell would read them.
    pub words: Vec<String>,
    /// Whether it only checks the code, as a linter does, so that no test depends on it.
    pub is_check: bool,
}

/// A command that runs other scripts of the same package.
struct ScriptCall<'a> {
    /// Variables, and wrappers such as `c8`.
    before: &'a [String],
    names: Vec<String>,
    arguments: &'a [String],
}

/// Replaces the calls of scripts by their commands, as far as they lead to a runner.
struct Expansion<'a> {
    scripts: &'a Scripts,
    directory: &'a str,
    is_runner: &'a dyn Fn(&[String]) -> bool,
    calls_left: usize,
}

impl Scripts {
    pub fn of(directory: &str) -> Self {
        disk::reading_once(|| Self::read(directory))
    }

    fn read(directory: &str) -> Self {
        let manifest = managers::manifest(directory).unwrap_or_default();
        let by_name: BTreeMap<String, String> = lenient::read(&manifest["scripts"]);
        let mut all = Vec::from_iter(by_name);

        // serde_json sorts the keys, but `run-s build:*` depends on their order.
        if !all.is_empty() {
            let text = disk::read(&disk::join(directory, "package.json")).unwrap_or_default();
            let (_, table) = text.split_once("\"scripts\"").unwrap_or_default();
            all.sort_by_cached_key(|(name, _)| table.find(&format!("\"{name}\":")));
        }
        Self(all)
    }

    /// `npm init` writes a script that only says that there is none.
    pub(crate) fn has_test(&self) -> bool {
        let script = self.line("test");
        script.is_some_and(|line| !line.trim().is_empty() && !line.contains("no test specified"))
    }

    /// Returns what `npm test` runs, in order.
    pub(crate) fn test_commands(
        directory: &str,
        is_runner: &dyn Fn(&[String]) -> bool,
    ) -> Vec<Command> {
        let mut expansion = Expansion {
            scripts: &Self::of(directory),
            directory,
            is_runner,
            calls_left: CALL_COUNT_MAX,
        };
        expansion.script("test")
    }

    fn line(&self, name: &str) -> Option<&str> {
        let (_, line) = self.0.iter().find(|(own, _)| own == name)?;
        Some(line)
    }

    fn call_in<'a>(&self, command: &'a [String]) -> Option<ScriptCall<'a>> {
        if command.iter().any(|word| shell::is_operator(word)) {
            return None;
        }
        let is_caller = |word: &String| {
            Node::with_program(word).is_some() || SCRIPT_RUNNERS.contains(&word.as_str())
        };
        let (before, rest) = command.split_at(command.iter().position(is_caller)?);
        let (program, rest) = rest.split_first()?;

        let Some(manager) = Node::with_program(program) else {
            // An option can make them run at the same time.
            let globs = rest
                .iter()
                .filter(|word| !is_in("-s --silent --serial", word));
            if globs.clone().any(|word| word.starts_with('-')) {
                return None;
            }
            let names = globs.flat_map(|glob| self.matching(&shell::unquote(glob)));
            return Some(ScriptCall {
                before,
                names: names.collect(),
                arguments: &[],
            });
        };

        let is_filler = |word: &&String| is_in("run run-script -s --silent", word);
        let filler_count = rest.iter().take_while(is_filler).count();
        let (name, arguments) = rest[filler_count..].split_first()?;
        let is_own_runner = manager == Node::Bun && filler_count == 0;
        let arguments = match (manager, arguments) {
            (_, [separator, rest @ ..]) if separator == "--" => rest,
            // These are npm's own options, such as `--workspaces`.
            (Node::Npm, [option, ..]) if !is_filler(&option) => return None,
            (Node::Npm, _) => &[],
            _ => arguments,
        };

        let name = shell::unquote(name);
        (self.line(&name).is_some() && !is_own_runner).then(|| ScriptCall {
            before,
            names: vec![name],
            arguments,
        })
    }

    fn matching(&self, glob: &str) -> Vec<String> {
        let glob = glob.replace("**", "*");
        let names = self.0.iter().map(|(name, _)| name);
        names
            .filter(|name| is_named(name, &glob))
            .cloned()
            .collect()
    }
}

impl Expansion<'_> {
    fn script(&mut self, name: &str) -> Vec<Command> {
        let Some(line) = self.scripts.line(name).filter(|_| self.calls_left > 0) else {
            return Vec::new();
        };
        self.calls_left -= 1;

        let mut commands = self.call(&format!("pre{name}"), &[], &[]);
        for shell::Listed { words, may_fail } in shell::commands(line) {
            if is_in(SHELL_WORDS, &words[0]) {
                // Such a script stays whole, so nothing in it counts as a runner.
                return vec![Command {
                    words: vec![self.call_line(name)],
                    is_check: false,
                }];
            }

            let count = commands.len();
            match self.scripts.call_in(&words) {
                Some(call) => {
                    for name in &call.names {
                        commands.extend(self.call(name, call.before, call.arguments));
                    }
                }
                None => commands.push(Command {
                    is_check: is_check(&words),
                    words,
                }),
            }
            if let Some(last) = commands[count..].last_mut().filter(|_| may_fail) {
                last.words.extend(["||", "true"].map(String::from));
            }
        }
        commands
    }

    /// Leaves a script without a runner to the manager, which gives it its own shell and hooks.
    fn call(&mut self, name: &str, before: &[String], arguments: &[String]) -> Vec<Command> {
        let mut inner = self.script(name);
        if inner.iter().any(|command| (self.is_runner)(&command.words)) {
            if let Some(last) = inner.last_mut() {
                last.words.extend_from_slice(arguments);
            }
            for command in &mut inner {
                command.words = wrapped(before, &command.words);
            }
            return inner;
        }
        if inner.is_empty() {
            return inner;
        }

        let mut words = [before, &[self.call_line(name)]].concat();
        if !arguments.is_empty() && Node::of(self.directory) == Node::Npm {
            words.push("--".into());
        }
        words.extend_from_slice(arguments);

        let mut parts = name.split([':', '-']);
        let is_check = parts.any(|part| is_in(CHECKING_NAMES, part))
            || inner.iter().all(|command| command.is_check);
        vec![Command { words, is_check }]
    }

    fn call_line(&self, name: &str) -> String {
        shell::join(&Node::of(self.directory).script_command(name))
    }
}

/// Splits a command after the variables that it starts with.
fn split_variables(command: &[String]) -> (&[String], &[String]) {
    let variables = command.iter().map_while(|word| shell::assignment(word));
    command.split_at(variables.count())
}

/// Puts the caller's variables and wrappers before a command of the script that it calls.
fn wrapped(before: &[String], command: &[String]) -> Vec<String> {
    let (outer_variables, wrappers) = split_variables(before);
    let (variables, program) = split_variables(command);
    [outer_variables, variables, wrappers, program].concat()
}

fn is_check(command: &[String]) -> bool {
    let (_, words) = split_variables(command);
    let program = words.iter().find(|word| *word != "npx");
    program.is_some_and(|program| {
        is_in(CHECKERS, program) || program == "tsc" && words.iter().any(|word| word == "--noEmit")
    })
}
