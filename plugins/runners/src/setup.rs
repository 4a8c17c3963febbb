//! How a package's tests are started. Running and debugging both begin with this.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

use crate::environment::Environment;
use crate::package::Package;
use crate::runner::{Naming, is_named};
use crate::scripts::Scripts;
use crate::test_script::{Extent, TestScript};
use crate::vscode::{Settings, is_blank, list};
use crate::{cargo, disk, managers, shell};

pub struct Setup {
    pub package: Package,
    /// The runner's command, with the project's interpreter, wrapper or package manager.
    pub command: Vec<String>,
    /// The runner's own options, and then those from the project's settings.
    pub options: Vec<String>,
    pub directory: String,
    /// The variables that are added to the project's.
    pub environment: Environment,
    /// One for each setting that cannot be used.
    pub notes: Vec<String>,
    /// The tests that the settings select, unless the user selects others.
    paths: Vec<String>,
    /// The arguments after the selection.
    last: Vec<String>,
    /// The package's own way of starting the runner, which takes the place of `command`.
    script: Option<TestScript>,
}

impl Setup {
    pub async fn load(package: &Package) -> Self {
        let mut settings = Settings::load(&package.directory).await;
        let mut interpreter = None;
        let uses = package.runner.vscode.iter();
        for (key, _) in uses.filter(|it| it.1 == "interpreter") {
            if let Some(settings) = settings.as_mut().filter(|_| interpreter.is_none()) {
                interpreter = settings.interpreter(key);
            }
        }
        disk::reading_once(|| Self::new(package, settings, interpreter))
    }

    pub fn new(package: &Package, settings: Option<Settings>, interpreter: Option<String>) -> Self {
        let runner = &package.runner;
        let mut setup = Self {
            package: package.clone(),
            command: command(package, interpreter),
            options: runner.options.iter().map(|it| with_reporter(it)).collect(),
            directory: package.directory.clone(),
            environment: Environment::new(),
            notes: Vec::new(),
            paths: Vec::new(),
            last: Vec::new(),
            script: TestScript::find(runner, &package.directory),
        };
        if let Some(mut settings) = settings {
            setup.apply(&mut settings);
            setup.notes = settings.notes;
        }

        let lacks_script = runner.follows_script() && setup.script.is_none();
        if lacks_script && Scripts::of(&package.directory).has_test() {
            setup.notes.push(format!(
                "{} runs without the `test` script, in which apex cannot find it",
                runner.name
            ));
        }
        setup
    }

    /// Returns the arguments after the options. `selection` is empty for the whole package.
    pub fn arguments(&self, selection: &[String]) -> Vec<String> {
        let package = &self.package.directory;
        let mut words = selection.to_vec();
        if self.directory != *package {
            words = Vec::from_iter(words.iter().map(|it| format!("{package}/{it}")));
        }
        if words.is_empty() {
            let is_inside = |path: &&String| {
                disk::ancestors(&disk::join(&self.directory, path)).any(|it| it == package)
            };
            words.extend(self.paths.iter().filter(is_inside).cloned());
        }
        if words.is_empty() && self.directory != *package {
            words.push(package.clone());
        }
        words.extend_from_slice(&self.last);
        words
    }

    /// Returns the whole command line.
    pub fn words(&self, arguments: &[String], extent: Extent<'_>) -> Vec<String> {
        let rest = [&self.options, arguments].concat();
        match &self.script {
            Some(script) => script.manager.line_command(script.line(&rest, extent)),
            None => [self.command.clone(), rest].concat(),
        }
    }

    /// Returns the commands of the package's script that [`Self::words`] leaves out.
    #[must_use]
    pub fn left_out(&self, extent: Extent<'_>) -> Vec<String> {
        let script = self.script.as_ref();
        script.map_or_else(Vec::new, |script| script.left_out(extent))
    }

    /// Takes over the variables, options and paths of the package's script, for a debugger, which
    /// must start the runner itself.
    pub fn absorb_script(&mut self) {
        let Some(script) = self.script.take() else {
            return;
        };
        let start = script.first();
        let unquoted = |words: &[String]| Vec::from_iter(words.iter().map(|it| shell::unquote(it)));

        // Only a shell could tell the value of one that uses another variable.
        let variables = start
            .before
            .iter()
            .filter_map(|word| shell::assignment(word));
        for (name, value) in variables.filter(|(_, value)| !value.contains('$')) {
            self.environment.insert(name.into(), shell::unquote(value));
        }

        let is_other_program = !start.command[0].contains('/');
        if is_other_program {
            self.command = unquoted(&start.command);
        }
        self.options.splice(..0, unquoted(&start.options));
        self.paths = unquoted(&start.paths);
    }

    fn apply(&mut self, settings: &mut Settings) {
        let runner = std::rc::Rc::clone(&self.package.runner);
        // Variables that are set directly replace those from a file.
        for (key, _) in runner.vscode.iter().filter(|it| it.1 == "env-file") {
            settings.read_env_file(key, &mut self.environment);
        }
        let values = settings.values.as_object().cloned().unwrap_or_default();
        let mut directory = None;
        let start = self.options.len();
        for (key, value) in values.iter().filter(|it| !is_blank(it.1) && it.1 != false) {
            let Some((_, usage)) = runner.vscode.iter().find(|it| is_named(key, it.0)) else {
                continue;
            };
            match usage.as_str() {
                "interpreter" | "env-file" => {}
                "ignored" => settings.ignore(key, "apex does not support it"),
                "directory" => directory = settings.path(key),
                "environment" => self.add_variables(settings, key, value),
                usage => self.add_words(usage, words(settings, key, value, usage)),
            }
        }
        if runner.naming == Naming::Pytest {
            // The paths in the arguments start there.
            let folder = (self.options.len() > start).then(|| settings.folder.clone());
            self.directory = directory.or(folder).unwrap_or(self.directory.clone());
            self.separate_paths(start);
        }
    }

    fn add_variables(&mut self, settings: &mut Settings, key: &str, value: &Value) {
        let Some(all) = value.as_object() else {
            return settings.ignore(key, "it must be an object of names and values");
        };
        for (name, value) in all.iter().filter(|it| !it.1.is_null()) {
            let value = settings.expand(key, value);
            self.environment.extend(value.map(|it| (name.clone(), it)));
        }
    }

    fn add_words(&mut self, usage: &str, mut words: Vec<String>) {
        match usage {
            "arguments" => {
                // Go passes on all that follows.
                let end = words.iter().position(|it| it == "-args");
                self.last.extend(words.drain(end.unwrap_or(words.len())..));
                self.options.append(&mut words);
            }
            "final-arguments" => {
                // These would hide the output from the results.
                words.retain(|it| it != "--nocapture" && it != "--show-output");
                self.last.append(&mut words);
            }
            "features" if words == ["all"] => self.options.push("--all-features".into()),
            "features" => {
                let own = cargo::own_features(&self.package.directory, &words);
                let options = own.iter().map(|it| format!("--features={it}"));
                self.options.extend(options);
            }
            template => {
                let options = words.iter().map(|it| template.replace("{}", it));
                self.options.extend(options);
            }
        }
    }

    /// Takes the paths of tests out of the options, or they would run beside any selected test.
    fn separate_paths(&mut self, start: usize) {
        let mut is_value = false;
        for word in self.options.split_off(start) {
            let path = disk::join(&self.directory, word.split("::").next().unwrap_or_default());
            let exists = disk::is_file(&path) || !disk::list(&path).is_empty();
            let is_path = exists && !is_value;
            is_value = self.package.runner.takes_value(&word);
            match is_path {
                true => self.paths.push(word),
                false => self.options.push(word),
            }
        }
    }
}

/// Adds options, of which there must be at least one, to a runner's arguments.
pub fn with_options(arguments: &[String], options: &[String]) -> Vec<String> {
    // The options have a separator for the case that the arguments have none.
    let has_separator = options[0] == "--" && arguments.contains(&options[0]);
    let at = arguments.iter().position(|it| it == "-args");
    let (before, after) = arguments.split_at(at.unwrap_or(arguments.len()));
    [before, &options[usize::from(has_separator)..], after].concat()
}

fn command(package: &Package, interpreter: Option<String>) -> Vec<String> {
    let Package { runner, directory } = package;
    if runner.is_whole_script() {
        return managers::Node::of(directory).script_command("test");
    }

    // Without the final "...".
    let mut command = runner.command[..runner.command.len() - 1].to_vec();
    if command == ["python3"] {
        let chosen = interpreter.map(|path| vec![path]);
        let own = chosen.or_else(|| managers::python_command(directory));
        return own.unwrap_or(command);
    }

    if let Some(name) = &runner.wrapper {
        let wrapper = disk::join(directory, name);
        let is_wrapped = name.starts_with(&command[0]);
        if is_wrapped && disk::is_file(&wrapper) && managers::is_installed(&wrapper, directory) {
            command[0] = wrapper;
        }
    }
    command
}

/// Returns all words of a setting, or none if one of them cannot be used.
fn words(settings: &mut Settings, key: &str, value: &Value, usage: &str) -> Vec<String> {
    let split = match value {
        Value::String(line) if usage == "arguments" => shlex::split(line).map(Value::from),
        _ => None,
    };
    let items = list(split.as_ref().unwrap_or(value)).iter();
    let words: Option<_> = items.map(|it| settings.expand(key, it)).collect();
    words.unwrap_or_default()
}

/// The reporters travel in the command line, so that nothing is written to the project.
fn with_reporter(word: &str) -> String {
    let module = |source| {
        let encoded = utf8_percent_encode(source, NON_ALPHANUMERIC);
        format!("data:text/javascript,{encoded}")
    };
    let node = module(include_str!("reporters/for_node.mjs"));
    let vitest = module(include_str!("reporters/for_vitest.js"));

    word.replace("{node-reporter}", &node)
        .replace("{vitest-reporter}", &vitest)
        .replace("{pytest-reporter}", include_str!("reporters/for_pytest.py"))
        .replace(
            "{unittest-reporter}",
            include_str!("reporters/for_unittest.py"),
        )
}
