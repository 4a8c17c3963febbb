//! The scripts of a `package.json`, and the commands that one of them comes down to.

use std::collections::BTreeMap;

use crate::managers::{self, Node};
use crate::runner::is_named;
use crate::{lenient, shell};

/// Ends the search in scripts that call each other in a circle.
const CALL_COUNT_MAX: usize = 200;
/// The programs that run other scripts, by their names or by globs.
const SCRIPT_RUNNERS: [&str; 3] = ["npm-run-all", "run-p", "run-s"];
/// The programs that only check the code, and the words in the names of such scripts.
const CHECKERS: &str = "attw biome eslint jshint oxlint prettier publint semistandard standard \
    stylelint tsd tstyche xo";
const CHECKING_NAMES: [&str; 5] = ["format", "lint", "prettier", "type-check", "typecheck"];

/// The commands of a package by their names.
#[derive(Default)]
pub struct Scripts(pub BTreeMap<String, String>);

/// The words of one command, as the shell would read them.
pub(crate) type Command = Vec<String>;

/// A command that runs other scripts of the same package.
struct ScriptCall<'a> {
    /// Variables, and wrappers such as `c8`.
    before: &'a [String],
    names: Vec<String>,
    arguments: &'a [String],
}

impl Scripts {
    pub fn of(directory: &str) -> Self {
        let manifest = managers::manifest(directory).unwrap_or_default();
        Self(lenient::read(&manifest["scripts"]))
    }

    /// `npm init` writes a script that only says that there is none.
    pub(crate) fn has_test(&self) -> bool {
        let script = self.0.get("test");
        script.is_some_and(|line| !line.trim().is_empty() && !line.contains("no test specified"))
    }

    /// Returns what `npm test` runs, in order. Linters are left out, because code that is being
    /// written seldom pleases them, and they do not change a test's result.
    pub(crate) fn test_commands(&self) -> Vec<Command> {
        if !self.has_test() {
            return Vec::new();
        }
        let mut commands = self.expand("test", &mut { CALL_COUNT_MAX });
        commands.retain(|command| !is_check(command));
        commands
    }

    fn expand(&self, name: &str, calls_left: &mut usize) -> Vec<Command> {
        let is_checking = CHECKING_NAMES.iter().any(|word| name.contains(word));
        let Some(line) = self.0.get(name) else {
            return Vec::new();
        };
        if is_checking || *calls_left == 0 {
            return Vec::new();
        }
        *calls_left -= 1;

        let mut commands = self.expand(&format!("pre{name}"), calls_left);
        for command in shell::commands(line) {
            let Some(call) = self.call_in(&command) else {
                commands.push(command);
                continue;
            };
            for name in &call.names {
                let mut inner = self.expand(name, calls_left);
                if let Some(last) = inner.last_mut() {
                    last.extend_from_slice(call.arguments);
                }
                commands.extend(inner.iter().map(|inner| wrapped(call.before, inner)));
            }
        }
        commands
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
            let globs = rest.iter().filter(|word| !word.starts_with('-'));
            let names = globs.flat_map(|glob| self.matching(&shell::unquote(glob)));
            return Some(ScriptCall {
                before,
                names: names.collect(),
                arguments: &[],
            });
        };

        let is_filler =
            |word: &&String| matches!(word.as_str(), "run" | "run-script" | "-s" | "--silent");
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
        (self.0.contains_key(&name) && !is_own_runner).then(|| ScriptCall {
            before,
            names: vec![name],
            arguments,
        })
    }

    fn matching(&self, glob: &str) -> Vec<String> {
        let glob = glob.replace("**", "*");
        let names = self.0.keys().filter(|name| is_named(name, &glob));
        names.cloned().collect()
    }
}

/// Splits a command after the variables that it starts with.
fn split_variables(command: &[String]) -> (&[String], &[String]) {
    let variables = command.iter().map_while(|word| shell::assignment(word));
    command.split_at(variables.count())
}

/// Puts the caller's variables and wrappers before a command of the script that it calls.
fn wrapped(before: &[String], command: &[String]) -> Command {
    let (outer_variables, wrappers) = split_variables(before);
    let (variables, program) = split_variables(command);
    [outer_variables, variables, wrappers, program].concat()
}

fn is_check(command: &[String]) -> bool {
    let (_, words) = split_variables(command);
    let program = words.iter().find(|word| *word != "npx");
    program.is_some_and(|program| {
        CHECKERS.split_whitespace().any(|name| name == program)
            || program == "tsc" && words.iter().any(|word| word == "--noEmit")
    })
}
