//! Python, with debugpy.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use serde_json::json;

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::path;
use super::plan::Plan;
use super::workspace::Workspace;

/// Prints a package's directory. The project's own modules must not hide the standard ones.
const LOCATE: &str = "import sys; sys.path = [it for it in sys.path if it]; \
    import importlib.util as it; print(it.find_spec(sys.argv[1]).submodule_search_locations[0])";

pub async fn plan(workspace: &Workspace<'_>, mut configuration: Configuration) -> Result<Plan> {
    let folder = &workspace.folder;
    let cwd = configuration
        .take_path("cwd", folder)?
        .unwrap_or(folder.clone());
    let program = configuration.take_path("program", &cwd)?;
    let python = match configuration.take::<String>("python pythonPath")? {
        Some(python) if python.contains('/') => path::join(folder, &python),
        Some(python) => python,
        None => interpreter(&program.as_deref().map_or(cwd.clone(), path::parent)),
    };
    let arguments = if configuration.is_attach {
        if configuration.has("connect") || configuration.has("port") {
            return Err(configuration
                .error("connecting to a port is not supported; use \"listen\" or \"processId\""));
        }
        json!({"processId": configuration.take_pid(workspace).await?})
    } else {
        let mut env = configuration.take_environment(folder, &workspace.environment)?;
        if let (Some((bin, _)), Some(rest)) = (python.rsplit_once('/'), workspace.variable("PATH"))
        {
            env.entry("PATH".into()).or_insert(format!("{bin}:{rest}"));
        }
        json!({
            "program": program, "args": configuration.take_words("args")?, "cwd": cwd, "env": env,
            "python": python, "console": "integratedTerminal",
        })
    };
    let adapter = adapter(workspace, &python).await?;
    Ok(Plan::new("debugpy", adapter, arguments, configuration))
}

pub fn interpreter(directory: &str) -> String {
    runners::python(directory).unwrap_or("python3".into())
}

/// Returns the directory of a package, if this Python has it.
pub async fn locate(workspace: &Workspace<'_>, python: &str, package: &str) -> Option<String> {
    workspace
        .output(&[python, "-c", LOCATE, package])
        .await
        .ok()
}

/// Finds any copy of debugpy, because it need not be in the program's environment.
async fn adapter(workspace: &Workspace<'_>, python: &str) -> Result<Program> {
    if !workspace.is_installed(python) {
        return Err(Error::failed(format!("there is no Python at {python}")));
    }
    let bins = workspace.variable("PATH").unwrap_or_default().split(':');
    for python in [python.into()]
        .into_iter()
        .chain(bins.map(|it| format!("{it}/python3")))
    {
        if let Some(package) = locate(workspace, &python, "debugpy").await {
            return Ok(Program::new(
                &[&python, &format!("{package}/adapter")],
                &workspace.folder,
            ));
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
        Adapter::missing("debugpy")
            .message
            .replace("python3", &python),
    ))
}
