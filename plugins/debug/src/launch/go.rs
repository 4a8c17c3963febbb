//! Go, with delve.

use std::hash::{BuildHasher, RandomState};

use apex_sdk::Result;
use apex_sdk::program::Program;
use serde_json::{Value, json};

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::path;
use super::plan::{Plan, Transport};
use super::workspace::Workspace;

pub async fn plan(
    workspace: &Workspace<'_>,
    mut configuration: Configuration,
    file: &str,
) -> Result<Plan> {
    let mode: String = configuration.take_or_default("mode")?;
    if mode == "remote" {
        return Err(configuration.error("connecting to a port is not supported; use \"processId\""));
    }
    let dlv = find_delve(workspace)
        .await
        .ok_or_else(|| Adapter::missing("dlv"))?;
    let arguments = if configuration.is_attach {
        json!({"mode": "local", "processId": configuration.take_pid(workspace).await?})
    } else {
        launch(workspace, &mut configuration, &mode, file).await?
    };
    // The system gives outgoing connections higher ports than these.
    let port = 12_000 + (RandomState::new().hash_one(()) % 20_000) as u16;
    let listen = format!("--listen=127.0.0.1:{port}");
    let mut adapter = Program::new(&[&dlv, "dap", &listen], &workspace.folder);
    adapter.words.extend(configuration.take_words("dlvFlags")?);
    Ok(Plan {
        transport: Transport::Port(port),
        ..Plan::new("dlv", adapter, arguments, configuration)
    })
}

/// Also looks where `go install` puts it, which is often not on the PATH.
async fn find_delve(workspace: &Workspace<'_>) -> Option<String> {
    if workspace.is_installed("dlv") {
        return Some("dlv".into());
    }
    let directories = workspace
        .output(&["go", "env", "GOBIN", "GOPATH"])
        .await
        .ok()?;
    let candidates = |it| [format!("{it}/dlv"), format!("{it}/bin/dlv")];
    directories
        .split(['\n', ':'])
        .flat_map(candidates)
        .find(|it| workspace.is_installed(it))
}

/// Builds the program. delve could do that, but leaves it in the project when it is killed.
async fn launch(
    workspace: &Workspace<'_>,
    configuration: &mut Configuration,
    mode: &str,
    file: &str,
) -> Result<Value> {
    let folder = &workspace.folder;
    let mut program = path::join(folder, &configuration.require::<String>("program")?);
    let env = configuration.take_environment(folder, &workspace.environment)?;
    let is_file = mode == "exec" || runners::disk::is_file(&program);
    let package = if is_file {
        path::parent(&program)
    } else {
        program.clone()
    };
    let current = if is_file { &program } else { file };
    let is_in_test = current.ends_with("_test.go") && path::parent(current) == package;
    let is_test = match mode {
        "test" => true,
        "auto" => is_in_test,
        "" | "debug" | "exec" => false,
        _ => return Err(configuration.error(&format!("the mode {mode:?} is not supported"))),
    };
    if mode != "exec" {
        let words: &[&str] = if is_test {
            &["go", "test", "-c", "-vet=off"]
        } else {
            &["go", "build"]
        };
        let output = workspace.build_directory(folder).await? + "/program";
        // Go succeeds without a new file if there are no tests.
        workspace.output(&["rm", "-f", &output]).await?;
        let mut build = Program::new(words, &package);
        build
            .words
            .extend(["-gcflags=all=-N -l", "-trimpath=false", "-o", &output].map(String::from));
        build.words.extend(configuration.take_words("buildFlags")?);
        build.words.push(if is_file && !is_test {
            program
        } else {
            ".".into()
        });
        build.environment.extend(env.clone());
        workspace.build(&build).await?;
        if !workspace.is_installed(&output) {
            let missing = if is_test {
                "tests"
            } else {
                "main function; use DebugTest in a test"
            };
            return Err(configuration.error(&format!("the package has no {missing}")));
        }
        program = output;
    }
    Ok(json!({
        "mode": "exec", "program": program, "args": configuration.take_words("args")?,
        "cwd": configuration.take_path("cwd", folder)?.unwrap_or(package), "env": env,
    }))
}
