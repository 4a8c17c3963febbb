//! A package's `test` script, taken apart so that apex can add a reporter and select tests.
//!
//! `npm test -- ARGUMENTS` cannot do that: the runner need not be the script's last command, and
//! the script's own paths would run beside the selected ones.

use crate::managers::Node;
use crate::runner::{Runner, is_in, is_named};
use crate::scripts::{Command, Scripts};
use crate::{disk, shell};

/// mocha's other way of naming tests.
const PATH_OPTION: &str = "--spec";

/// How much of a package's `test` script is run.
#[derive(Clone, Copy)]
pub enum Extent<'a> {
    /// All of it, so that it fails whenever `npm test` would.
    Whole,
    /// The starts of the runner and what they need. Linters are left out, because code that is
    /// being written seldom pleases them.
    Runner,
    /// The same for the start that has this file, which is relative to the package.
    File(&'a str),
}

pub(crate) struct TestScript {
    /// Never empty.
    starts: Vec<RunnerStart>,
    /// The commands after the last start.
    ending: Vec<Command>,
    pub manager: Node,
}

/// One command of the script that starts the runner. Its words have the script's quotes.
pub(crate) struct RunnerStart {
    /// The commands since the previous start, such as a build.
    preparation: Vec<Command>,
    /// Variables and wrappers.
    pub before: Vec<String>,
    /// The word that names the program, and the other words of the runner's command.
    pub command: Vec<String>,
    pub options: Vec<String>,
    /// The tests that the script selects.
    pub paths: Vec<String>,
    /// Both together, in their order, which holds even if a value has been taken for a path.
    arguments: Vec<String>,
}

impl TestScript {
    /// Returns none unless the script in a directory starts this runner.
    pub fn find(runner: &Runner, directory: &str) -> Option<Self> {
        if !runner.follows_script() {
            return None;
        }

        let mut starts = Vec::new();
        let mut preparation = Vec::new();
        let is_runner = |words: &[String]| RunnerStart::parse(runner, directory, words).is_some();
        for command in Scripts::test_commands(directory, &is_runner) {
            match RunnerStart::parse(runner, directory, &command.words) {
                Some(start) => starts.push(RunnerStart {
                    preparation: std::mem::take(&mut preparation),
                    ..start
                }),
                None => preparation.push(command),
            }
        }
        if starts.is_empty() {
            return None;
        }

        Some(Self {
            starts,
            ending: preparation,
            manager: Node::of(directory),
        })
    }

    pub fn first(&self) -> &RunnerStart {
        &self.starts[0]
    }

    /// Returns the shell's line with further arguments for the runner.
    pub fn line(&self, arguments: &[String], extent: Extent<'_>) -> String {
        let (kept, _) = self.divide(arguments, extent);
        kept.join(" && ")
    }

    /// Returns the commands that [`Self::line`] leaves out.
    pub fn left_out(&self, extent: Extent<'_>) -> Vec<String> {
        let (_, left_out) = self.divide(&[], extent);
        left_out
    }

    /// Returns the commands that run, and the others.
    fn divide(&self, arguments: &[String], extent: Extent<'_>) -> (Vec<String>, Vec<String>) {
        let is_whole = matches!(extent, Extent::Whole);
        let chosen = match extent {
            Extent::Whole | Extent::Runner => None,
            Extent::File(file) => {
                let mut starts = self.starts.iter();
                Some(starts.position(|start| start.selects(file)).unwrap_or(0))
            }
        };

        let (mut kept, mut left_out) = (Vec::new(), Vec::new());
        let mut add = |words: &[String], runs: bool| match runs {
            true => kept.push(words.join(" ")),
            false => left_out.push(words.join(" ")),
        };
        let added = Vec::from_iter((!arguments.is_empty()).then(|| shell::join(arguments)));
        for (index, start) in self.starts.iter().enumerate() {
            let is_reached = chosen.is_none_or(|chosen| index <= chosen);
            for command in &start.preparation {
                add(&command.words, is_whole || is_reached && !command.is_check);
            }

            // The file replaces the script's own paths.
            let is_chosen = chosen == Some(index);
            let rest = match is_chosen {
                true => [&start.options[..], &added].concat(),
                false => [&added[..], &start.arguments].concat(),
            };
            let words = [&start.before[..], &start.command, &rest].concat();
            add(&words, is_chosen || chosen.is_none());
        }
        for command in &self.ending {
            add(&command.words, is_whole);
        }
        (kept, left_out)
    }
}

impl RunnerStart {
    fn parse(runner: &Runner, directory: &str, command: &[String]) -> Option<Self> {
        // A pipe would hide the results, and `|| true` the status.
        let end = command.iter().position(|word| shell::is_operator(word));
        let command = &command[..end.unwrap_or(command.len())];
        let (at, own_words) = runner
            .programs
            .iter()
            .find_map(|program| find_program(program, command))?;

        let mut start = Self {
            preparation: Vec::new(),
            before: command[..at].into(),
            command: vec![command[at].clone()],
            options: Vec::new(),
            paths: Vec::new(),
            arguments: Vec::new(),
        };
        if own_words.is_empty() {
            // These are a subcommand such as vitest's `run`, without the final "...".
            let subcommand = &runner.command[1..runner.command.len() - 1];
            start.command.extend_from_slice(subcommand);
        }
        start.command.extend(own_words);

        let mut rest = command[at + 1..].iter().peekable();
        while let Some(word) = rest.next() {
            if start.command[1..].contains(word) {
                continue;
            }

            let text = shell::unquote(word);
            let name = text.split('=').next().unwrap_or_default();
            let is_option = text.starts_with('-');
            let is_replaced = runner.replaces.iter().any(|replaced| replaced == name);
            let is_value = |next: &&String| {
                let next = shell::unquote(next);
                let is_free =
                    is_replaced || next.starts_with('-') || looks_like_path(directory, &next);
                is_option && name == text && (runner.takes_value(name) || !is_free)
            };
            let words = [word].into_iter().chain(rest.next_if(is_value)).cloned();

            if is_replaced {
                continue;
            }
            start.arguments.extend(words.clone());
            match is_option && name != PATH_OPTION {
                true => start.options.extend(words),
                false => start.paths.extend(words),
            }
        }
        Some(start)
    }

    fn selects(&self, file: &str) -> bool {
        self.paths.iter().any(|path| {
            let path = shell::unquote(path);
            let path = path.trim_start_matches("./").trim_end_matches('/');
            disk::inside(path, file).is_some()
                || glob::Pattern::new(path).is_ok_and(|glob| glob.matches(file))
        })
    }
}

/// Finds one of a runner's `programs`, such as "node --test". Returns the index of its first word,
/// and its other words.
fn find_program(program: &str, command: &[String]) -> Option<(usize, Vec<String>)> {
    let mut words = program.split(' ');
    let name = words.next()?;
    let others = Vec::from_iter(words.map(String::from));

    let at = (0..command.len()).find(|index| {
        let word = shell::unquote(&command[*index]);
        let is_named = is_named(word.trim_end_matches(".js"), name);
        is_named && shell::assignment(&word).is_none() && is_wrapper(&command[..*index])
    })?;
    let has_others = others.iter().all(|word| command[at..].contains(word));
    has_others.then_some((at, others))
}

/// Returns whether the words before a name would run it, unlike those of `rm -r .cache/jest`.
fn is_wrapper(before: &[String]) -> bool {
    const WRAPPERS: &str = "bun bunx c8 cross-env dotenv dotenvx env node npx nyc pnpm time tsx \
        xvfb-run yarn";
    // These options of a manager run it in other packages.
    const ELSEWHERE: &str = "--filter --recursive -F -r workspace workspaces";

    let mut words = before
        .iter()
        .filter(|word| shell::assignment(word).is_none());
    match words.next().map(String::as_str) {
        None => true,
        Some("pnpm" | "yarn") => !words.any(|word| is_in(ELSEWHERE, word)),
        Some(first) => is_in(WRAPPERS, first),
    }
}

fn looks_like_path(directory: &str, word: &str) -> bool {
    word.contains('*') || disk::exists(&disk::join(directory, word))
}
