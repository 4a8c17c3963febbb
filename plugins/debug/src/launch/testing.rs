//! The configuration for a test, which starts from the command that the tool `test` would run.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, config, files};
use runners::environment::{self, Environment};
use runners::variables::Variables;
use runners::{
    Debugging, Invocation, NOTE, Naming, Package, Runners, Setup, Test, cargo, lenient,
    with_options,
};
use serde_json::{Map, Value, json};

use super::adapters::{Adapter, Adapters, Prepare};
use super::configuration::Configuration;
use super::generated::Generated;
use super::vscode::{self, LaunchFile, Summary};
use super::workspace::{PROBE_MARK, Workspace};
use super::{go, path};

/// The keys of a configuration for tests that the runner decides.
const RUNNERS_KEYS: [&str; 7] = [
    "args", "code", "module", "name", "program", "python", "request",
];

/// These are cargo's defaults, so only a project that has changed them is built again.
const CARGO_FLAGS: [&str; 2] = [
    "--config=profile.dev.debug=true",
    "--config=profile.test.debug=true",
];

/// Tests of one package, as results name them. With none, it is the whole package.
pub struct Chosen {
    pub package: Package,
    pub tests: Vec<Test>,
}

/// How a compiled test would be started by its runner.
#[derive(Debug, PartialEq, Eq)]
pub struct Start {
    pub directory: String,
    pub words: Vec<String>,
    pub environment: Environment,
}

/// Returns the runners with the user's file for `tests_tool`, which is beside this tool's own.
pub async fn runners(workspace: &Workspace<'_>, tests_tool: &str) -> Result<Runners> {
    let file = format!("{}/{tests_tool}.toml", path::parent(&config::read()?.path));
    let read = ["sh", "-c", r#"! test -e "$0" || cat "$0""#, &file];
    let text = workspace.output(&read).await?;
    Runners::of_project(&files::root(&workspace.folder)?, &file, &text)
}

pub async fn configuration<'a>(
    workspace: &Workspace<'_>,
    adapters: &'a Adapters,
    variables: &Variables,
    Chosen { package, tests }: &Chosen,
) -> Result<(Configuration, &'a Adapter)> {
    let runner = &package.runner;
    let debugging = runner.debug.as_ref().ok_or_else(|| {
        let name = &runner.name;
        Error::failed(format!(
            "{name} has no debugger; set `debug.type` for it in test.toml"
        ))
    })?;
    let adapter = adapters.for_type(&debugging.kind).map_err(Error::failed)?;
    let mut invocation = only(package.invocations(&package.selection(tests)))?;
    if invocation.unit == cargo::DOCTESTS {
        return Err(Error::failed("a documentation test cannot be debugged"));
    }
    let mut setup = Setup::load(package).await;
    setup.absorb_script();
    let mut keys = settings_for_tests(adapters, adapter, variables, &mut setup)?;
    setup.options.retain(|it| !debugging.remove.contains(it));
    setup.options.extend_from_slice(&debugging.add);
    if package.may_select_others(&invocation) {
        let listed = cargo_tests(workspace, &setup, &invocation).await?;
        invocation = only(package.exact_invocations(&invocation, listed))?;
    }
    let arguments = setup.arguments(&invocation.arguments);
    let names = tests.first().map_or(&[][..], |it| &it.names);

    let mut generated = match adapter.prepare {
        Some(Prepare::Python) => python(&mut setup, arguments, names)?,
        Some(Prepare::Go) => go(workspace, &mut setup, &arguments).await?,
        _ if runner.naming == Naming::Cargo => rust(workspace, &mut setup, &arguments).await?,
        _ => plain(workspace, debugging, &mut setup, arguments),
    };

    let name = match tests.as_slice() {
        [test] if !test.names.is_empty() => package.name(test).replace(NOTE, ""),
        _ => path::name(&path::join(&package.directory, &invocation.unit)).into(),
    };

    (setup.environment).insert("PWD".into(), setup.directory.clone());
    generated.kind = Some(debugging.kind.clone());
    generated.cwd = Some(setup.directory);
    keys.extend(generated.launch(&name));

    let (mut configuration, _) = Configuration::new(keys.into(), adapters)?;
    configuration.environment = setup.environment;
    configuration.warnings = setup.notes;
    Ok((configuration, adapter))
}

fn only(mut invocations: Vec<Invocation>) -> Result<Invocation> {
    match invocations.len() {
        0 => Err(Error::failed(
            "there are no tests here; choose a test to debug",
        )),
        1 => Ok(invocations.remove(0)),
        _ => Err(Error::failed("these tests need several runs; debug fewer")),
    }
}

/// Returns the names of all tests that cargo would run.
async fn cargo_tests(
    workspace: &Workspace<'_>,
    setup: &Setup,
    invocation: &Invocation,
) -> Result<Vec<Vec<String>>> {
    let arguments = setup.arguments(&invocation.arguments);
    let listing = with_options(&arguments, &setup.package.runner.list);
    let output = workspace
        .build_with_report(&runner_command(setup, &CARGO_FLAGS, &listing))
        .await?;

    let names = output
        .lines()
        .filter_map(|line| line.strip_suffix(": test"));
    Ok(names
        .map(|name| name.split("::").map(String::from).collect())
        .collect())
}

/// Returns the keys of the configuration whose `purpose` is to debug tests, if there is one.
fn settings_for_tests(
    adapters: &Adapters,
    adapter: &Adapter,
    variables: &Variables,
    setup: &mut Setup,
) -> Result<Map<String, Value>> {
    let file = LaunchFile::load(&variables.folder).unwrap_or_else(|error| {
        (setup.notes).push(format!("{}, so it is ignored", error.message));
        LaunchFile::default()
    });

    let found = file.entries().find(|entry| {
        let own = adapters.for_type(entry.known.kind.as_str());
        entry.known.is_for_tests() && own.is_ok_and(|own| own.name == adapter.name)
    });
    let Some(found) = found else {
        return Ok(Map::new());
    };

    let mut keys = vscode::for_platform(&found.json, variables.platform);
    for key in RUNNERS_KEYS {
        let old = keys.as_object_mut().and_then(|it| it.remove(key));
        if old.is_some() && matches!(key, "args" | "python") {
            let name = &found.known.name.json;
            (setup.notes).push(format!("{key:?} in {name} has no effect on a test"));
        }
    }
    let keys = variables.expand(&keys)?;
    match &lenient::read::<Summary>(&keys).cwd {
        Some(cwd) if setup.package.runner.naming == Naming::Pytest => {
            setup.directory = path::join(&variables.folder, cwd);
        }
        Some(_) => (setup.notes).push("\"cwd\" has no effect on a test".into()),
        None => {}
    }
    Ok(lenient::read_owned(keys))
}

/// debugpy takes the place of Python's `-c` or `-m`.
fn python(setup: &mut Setup, arguments: Vec<String>, names: &[String]) -> Result<Generated> {
    let words = [&setup.command[..], &setup.options, &arguments].concat();
    let at = words
        .windows(2)
        .position(|it| it[0] == "-c" || it[0] == "-m");
    // A wrapper can have such an option too.
    let own = setup
        .options
        .iter()
        .position(|it| it == "-c")
        .filter(|it| *it == 0);
    let at = own.map(|_| setup.command.len()).or(at).ok_or_else(|| {
        Error::failed("the runner's command in test.toml must start Python with -c or -m")
    })?;
    let subtest = names.last().and_then(|it| it.strip_prefix(NOTE));
    let subtest = subtest.and_then(|it| it.split(NOTE).next());
    // The reporter trims it, and an empty variable would not arrive.
    let value = format!("{} ", subtest.unwrap_or_default());
    setup.environment.insert("APEX_DEBUG_TEST".into(), value);

    let (python, rest) = words.split_at(at);
    let mut generated = Generated {
        python: Some(python.into()),
        args: rest.get(2..).map(Vec::from),
        ..Generated::default()
    };
    if words[at] == "-c" {
        generated.code = rest.get(1).cloned();
    } else {
        generated.module = rest.get(1).cloned();
    }
    Ok(generated)
}

async fn go(
    workspace: &Workspace<'_>,
    setup: &mut Setup,
    arguments: &[String],
) -> Result<Generated> {
    let program = workspace.build_directory(&workspace.folder).await? + "/program";
    let exec = format!("-exec=sh -c '{}' sh", probe());
    let flags = [&go::BUILD_FLAGS[..], &["-o", &program, &exec]].concat();
    let words = ask_runner(workspace, setup, &flags, arguments).await?;
    // Go has deleted its own copy.
    Ok(Generated {
        mode: Some("exec"),
        program: Some(program),
        args: Some(words[1..].into()),
        ..Generated::default()
    })
}

async fn rust(
    workspace: &Workspace<'_>,
    setup: &mut Setup,
    arguments: &[String],
) -> Result<Generated> {
    let runner = json!(["sh", "-c", probe(), "sh"]);
    let runner = format!("--config=target.'cfg(all())'.runner={runner}");
    let flags = [&CARGO_FLAGS[..], &[&runner]].concat();
    let mut words = ask_runner(workspace, setup, &flags, arguments).await?;
    let program = path::join(&setup.directory, &words.remove(0));
    if words.iter().any(|it| it == "--show-output") {
        words.push("--nocapture".into());
    }
    Ok(Generated {
        program: Some(program),
        args: Some(words),
        source_languages: Some(&["rust"]),
        ..Generated::default()
    })
}

fn plain(
    workspace: &Workspace<'_>,
    debugging: &Debugging,
    setup: &mut Setup,
    arguments: Vec<String>,
) -> Generated {
    let name = &setup.command[0];
    let program = workspace.local_program(name, &setup.directory);
    let program = program.as_ref().unwrap_or(name);
    let rest = [&setup.command[1..], &setup.options, &arguments].concat();
    if !debugging.kind.ends_with("node") {
        return Generated {
            program: Some(program.clone()),
            args: Some(rest),
            ..Generated::default()
        };
    }
    let keys = Generated {
        runtime_executable: Some(program.clone()),
        args: Some(rest),
        ..Generated::default()
    };

    // This silences vitest's reporter.
    if setup
        .options
        .iter()
        .any(|it| it.contains("APEX%5FDEBUG%5FTEST"))
    {
        (setup.environment).insert("APEX_DEBUG_TEST".into(), "1".into());
    }
    keys
}

/// Returns a script that stands in for a test's program, and prints how that would have started.
fn probe() -> String {
    format!(
        r#"printf "%s\000" {PROBE_MARK} "$(pwd -P)" $# "$@"; {} printf "\000{PROBE_MARK}""#,
        // A shell drops variables with unusual names.
        "cat /proc/$$/environ 2>/dev/null || /usr/bin/env -0;"
    )
}

/// Has the runner build the test and start the probe. Returns the test's program and arguments,
/// and leaves its directory and variables in `setup`.
async fn ask_runner(
    workspace: &Workspace<'_>,
    setup: &mut Setup,
    flags: &[&str],
    arguments: &[String],
) -> Result<Vec<String>> {
    let runner = runner_command(setup, flags, arguments);
    let output = workspace.build_with_report(&runner).await?;
    let Some(mut start) = Start::parse(&output) else {
        (workspace.say)(&format!("{output}\n"));
        let name = &setup.package.runner.name;
        return Err(Error::failed(format!(
            "{name} has not handed a test to the debugger; its output is in +Debug"
        )));
    };
    let inherited = &workspace.environment;
    (start.environment).retain(|name, value| inherited.get(name) != Some(value));
    setup.environment = start.environment;
    setup.directory = start.directory;
    Ok(start.words)
}

fn runner_command(setup: &Setup, flags: &[&str], arguments: &[String]) -> Program {
    Program::new(&[], &setup.directory)
        .arguments(&setup.command)
        .arguments(&setup.options)
        .arguments(flags)
        .arguments(arguments)
        .variables(&Vec::from_iter(setup.environment.clone()))
}

impl Start {
    pub fn parse(output: &str) -> Option<Self> {
        let (_, rest) = output.split_once(&format!("{PROBE_MARK}\0"))?;
        let (report, _) = rest.rsplit_once(&format!("\0{PROBE_MARK}"))?;
        let mut parts = report.split('\0');
        let directory = parts.next()?.into();
        let count = parts.next()?.parse().ok().filter(|it| *it > 0)?;
        let words = Vec::from_iter(parts.by_ref().take(count).map(String::from));
        (words.len() == count).then(|| Self {
            directory,
            words,
            environment: environment::parse(&Vec::from_iter(parts).join("\0")),
        })
    }
}
