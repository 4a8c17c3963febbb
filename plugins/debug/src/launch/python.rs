//! Python, with debugpy.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::disk;
use runners::environment::Environment;
use runners::variables::Variables;
use runners::vscode::{Settings, list, text};
use serde::Serialize;

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::plan::Plan;
use super::workspace::Workspace;
use super::{path, remote};

/// Prints a package's directory. The project's own modules must not hide the standard ones.
const LOCATE: &str = "import sys; sys.path = [it for it in sys.path if it]; \
    import importlib.util as it; print(it.find_spec(sys.argv[1]).submodule_search_locations[0])";

#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
enum DebugpyArguments<'a> {
    Remote {
        connect: Address,
    },
    Attach {
        process_id: Option<u32>,
    },
    Launch {
        program: Option<String>,
        args: Vec<String>,
        cwd: String,
        env: Environment,
        python: &'a [String],
        debug_launcher_python: &'a str,
        console: &'a str,
    },
}

#[derive(Serialize)]
struct Address {
    host: String,
    port: Option<u16>,
}

pub async fn plan(
    workspace: &Workspace<'_>,
    adapter: &Adapter,
    variables: &Variables,
    mut configuration: Configuration,
) -> Result<Plan> {
    let folder = &workspace.folder;
    let cwd = configuration
        .take_path("cwd", folder)?
        .unwrap_or(folder.clone());
    let program = configuration.take_path("program", &cwd)?;
    let usual = variables.interpreter(&program.as_deref().map_or(cwd.clone(), path::parent));
    let given = configuration.take_or_default("python pythonPath")?;
    let mut words = Vec::from_iter(list(&given).iter().map(text));
    match words.first_mut() {
        Some(python) if python.contains('/') => *python = path::join(folder, python),
        Some(_) => {}
        None => words.push(usual.clone()),
    }
    // Several words are a wrapper, such as `poetry run python`, which only the program needs.
    let python = if words.len() == 1 { &words[0] } else { &usual };
    if let Some((host, port)) = remote::endpoint(&configuration) {
        let connect = Address {
            host: host.clone(),
            port: port.parse().ok(),
        };
        let arguments = DebugpyArguments::Remote { connect };
        let python = Program::new(&[python], folder);
        return Ok(remote::plan(
            adapter,
            python,
            (host, port),
            arguments,
            configuration,
        ));
    }
    let arguments = if configuration.is_attach {
        DebugpyArguments::Attach {
            process_id: configuration.take_pid(workspace).await?,
        }
    } else {
        let is_test = configuration.environment.contains_key("APEX_DEBUG_TEST");
        let mut env = configuration.take_environment(folder, &workspace.environment)?;
        // pytest's reporter does this itself.
        if let (Some((bin, _)), Some(rest)) = (python.rsplit_once('/'), workspace.variable("PATH"))
            && !is_test
        {
            env.entry("PATH".into()).or_insert(format!("{bin}:{rest}"));
        }

        DebugpyArguments::Launch {
            program,
            args: configuration.take_words("args")?,
            cwd,
            env,
            python: &words,
            debug_launcher_python: python,
            console: "integratedTerminal",
        }
    };
    let command = command(workspace, adapter, python).await?;
    Ok(Plan::new(adapter, command, arguments, configuration))
}

/// Gives a configuration without `envFile` the default one.
pub fn add_env_file(settings: Option<&mut Settings>, folder: &str, to: &mut Configuration) {
    match settings {
        _ if to.is_attach || to.has("envFile") => {}
        Some(settings) => settings.read_env_file("python.envFile", &mut to.environment),
        None if disk::is_file(&format!("{folder}/.env")) => {
            let warning = ".env is not read, because the project has no files in .vscode";
            to.warnings.push(warning.into());
        }
        None => {}
    }
}

/// Returns the directory of a package, if this Python has it.
async fn locate(workspace: &Workspace<'_>, python: &str, package: &str) -> Option<String> {
    workspace
        .output(&[python, "-c", LOCATE, package])
        .await
        .ok()
}

/// Finds any copy of debugpy, because it need not be in the program's environment.
async fn command(workspace: &Workspace<'_>, adapter: &Adapter, python: &str) -> Result<Program> {
    if adapter.command[0] != "python3" {
        return workspace
            .command(adapter)
            .await
            .ok_or_else(|| adapter.missing());
    }
    if !workspace.is_installed(python) {
        return Err(Error::failed(format!("there is no Python at {python}")));
    }
    let bins = workspace.variable("PATH").unwrap_or_default().split(':');
    for python in [python.into()]
        .into_iter()
        .chain(bins.map(|it| format!("{it}/python3")))
    {
        if let Some(package) = locate(workspace, &python, "debugpy").await {
            let words = adapter.command[1..].iter();
            let arguments = Vec::from_iter(words.map(|it| it.replace("{debugpy}", &package)));
            return Ok(Program::new(&[&python], &workspace.folder).arguments(&arguments));
        }
    }
    // pipx and uv install only this script.
    if workspace.is_installed("debugpy-adapter") {
        return Ok(Program::new(&["debugpy-adapter"], &workspace.folder));
    }
    let python = python
        .strip_prefix(&format!("{}/", workspace.folder))
        .unwrap_or(python);
    let python = shlex::try_quote(python).unwrap_or_default();
    Err(Error::failed(
        adapter.missing().message.replace("python3", &python),
    ))
}
