//! Go, with delve.

use apex_sdk::Result;
use apex_sdk::program::Program;
use runners::environment::Environment;
use runners::vscode::{Settings, is_blank, list};
use serde::Serialize;

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::delve::Copies;
use super::plan::Plan;
use super::workspace::Workspace;
use super::{path, remote};

/// The flags with which a build has all its lines and variables.
pub const BUILD_FLAGS: [&str; 2] = ["-gcflags=all=-N -l", "-trimpath=false"];

#[derive(Serialize)]
#[serde(
    tag = "mode",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
enum DelveArguments {
    Remote,
    Local {
        process_id: Option<u32>,
    },
    Exec {
        program: String,
        args: Vec<String>,
        cwd: String,
        env: Environment,
    },
}

pub async fn plan(
    workspace: &Workspace<'_>,
    adapter: &Adapter,
    mut configuration: Configuration,
    file: &str,
) -> Result<Plan> {
    if let Some(address) = remote::endpoint(&configuration) {
        let python = Program::new(&["python3"], &workspace.folder);
        let arguments = DelveArguments::Remote;
        return Ok(remote::plan(
            adapter,
            python,
            address,
            arguments,
            configuration,
        ));
    }
    let mode: String = configuration.take_or_default("mode")?;
    let copies = Copies::find(workspace, adapter).await?;
    let arguments = if configuration.is_attach {
        DelveArguments::Local {
            process_id: configuration.take_pid(workspace).await?,
        }
    } else {
        launch(workspace, &mut configuration, &mode, file).await?
    };

    let program = match &arguments {
        DelveArguments::Exec { program, .. } => Some(program.as_str()),
        DelveArguments::Local { .. } | DelveArguments::Remote => None,
    };
    let flags = configuration.take_words("dlvFlags")?;
    let command = copies.choose(workspace, adapter, &flags, program).await?;
    Ok(Plan::new(adapter, command, arguments, configuration))
}

/// Gives a configuration without `buildFlags` those of the project's settings.
pub fn add_build_flags(settings: &mut Settings, to: &mut Configuration) {
    if !is_blank(&settings.values["go.delveConfig"]) {
        settings.ignore("go.delveConfig", "apex does not support it");
    }
    let mut flags = Vec::new();
    for (key, prefix) in [("go.buildFlags", ""), ("go.buildTags", "-tags=")] {
        let value = settings.values[key].clone();
        let words = list(&value)
            .iter()
            .filter_map(|it| settings.expand(key, it));
        flags.extend(
            words
                .filter(|it| !it.is_empty())
                .map(|it| format!("{prefix}{it}")),
        );
    }
    if !to.is_attach && !to.has("buildFlags") && to.keys.get("mode").is_none_or(|it| it != "exec") {
        to.keys.insert("buildFlags".into(), flags.into());
    }
}

/// Builds the program. delve could do that, but leaves it in the project when it is killed.
async fn launch(
    workspace: &Workspace<'_>,
    configuration: &mut Configuration,
    mode: &str,
    file: &str,
) -> Result<DelveArguments> {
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
        let build = Program::new(words, &package).arguments(&BUILD_FLAGS);
        let mut build = build.arguments(&["-o", &output]);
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
                "main function; use `DebugTest` in a test"
            };
            return Err(configuration.error(&format!("the package has no {missing}")));
        }
        program = output;
    }

    Ok(DelveArguments::Exec {
        program,
        args: configuration.take_words("args")?,
        cwd: configuration.take_path("cwd", folder)?.unwrap_or(package),
        env,
    })
}
