//! Any adapter that needs only its definition.

use apex_sdk::Result;
use runners::disk;
use runners::environment::Environment;
use serde::Serialize;
use serde_json::Value;

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::plan::Plan;
use super::workspace::Workspace;

#[derive(Serialize)]
struct PlainArguments {
    name: String,
    #[serde(rename = "type")]
    kind: String,
    request: &'static str,
    cwd: Option<String>,
    #[serde(skip_serializing_if = "Environment::is_empty")]
    env: Environment,
}

pub async fn plan(
    workspace: &Workspace<'_>,
    adapter: &Adapter,
    mut configuration: Configuration,
) -> Result<Plan> {
    let command = workspace.command(adapter).await;
    let command = command.ok_or_else(|| adapter.missing())?;
    let folder = &workspace.folder;
    let env = configuration.take_environment(folder, &workspace.environment)?;
    let cwd = configuration.take_path("cwd", folder)?;
    if configuration.kind.ends_with("node") {
        adapt_to_node(&mut configuration, cwd.as_ref().unwrap_or(folder))?;
    }
    let request = if configuration.is_attach {
        "attach"
    } else {
        "launch"
    };
    let arguments = PlainArguments {
        name: configuration.name.clone(),
        kind: configuration.kind.clone(),
        request,
        cwd,
        env,
    };
    Ok(Plan::new(adapter, command, arguments, configuration))
}

pub fn adapt_to_node(configuration: &mut Configuration, cwd: &str) -> Result {
    // js-debug leaves a string to the terminal's shell, and there is none.
    if configuration.keys.get("args").is_some_and(Value::is_string) {
        let words = configuration.take_words("args")?;
        configuration.keys.insert("args".into(), words.into());
    }
    // It finds the compiled form only of an absolute path. For `npx`, the word is not a path.
    if let Some(Value::String(program)) = configuration.keys.get_mut("program")
        && disk::is_file(&disk::join(cwd, program))
    {
        *program = disk::join(cwd, program);
    }
    Ok(())
}
