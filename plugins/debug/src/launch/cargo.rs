//! Builds what the `cargo` key of a configuration names.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::vscode::{list, text};
use serde_json::Value;

use super::path;
use super::workspace::Workspace;

pub struct Artifact {
    pub program: String,
    /// The directory of its package.
    pub package: String,
    /// The words after `--`.
    pub arguments: Vec<String>,
}

pub async fn build(workspace: &Workspace<'_>, cargo: &Value) -> Result<Artifact> {
    let (command, arguments) = command(cargo, &workspace.folder);
    let report = workspace.build_with_report(&command).await?;
    let is_test = command.words.iter().any(|it| it == "--no-run");
    let artifact = select(&report, &cargo["filter"], is_test)?;
    if artifact["profile"]["opt_level"] != "0" {
        (workspace.say)("This build is optimized, so some lines and variables are missing.\n");
    }
    Ok(Artifact {
        program: text(&artifact["executable"]),
        package: path::parent(&text(&artifact["manifest_path"])),
        arguments,
    })
}

/// Returns a command that only builds, and the arguments for the program.
pub fn command(cargo: &Value, folder: &str) -> (Program, Vec<String>) {
    let mut command = Program::new(&["cargo"], &path::join(folder, &text(&cargo["cwd"])));
    let mut given = list(cargo.get("args").unwrap_or(cargo)).iter().map(text);
    let words = &mut command.words;
    words.extend(
        given
            .by_ref()
            .take_while(|it| it != "--")
            .filter(|it| it != "--no-run"),
    );
    match words
        .iter_mut()
        .find(|it| ["build", "run", "test", "bench"].contains(&it.as_str()))
    {
        Some(verb) if verb == "run" => *verb = "build".into(),
        Some(verb) if verb != "build" => words.push("--no-run".into()),
        _ => {}
    }
    words.push("--message-format=json-render-diagnostics".into());
    let set = cargo["env"].as_object().into_iter().flatten();
    command
        .environment
        .extend(set.map(|(name, value)| (name.clone(), text(value))));
    (command, given.collect())
}

/// Returns the message about the only program that matches.
pub fn select(report: &str, filter: &Value, is_test: bool) -> Result<Value> {
    let name = |it: &Value| text(&it["name"]).replace('-', "_");
    let messages = report
        .lines()
        .filter_map(|it| serde_json::from_str::<Value>(it).ok());
    let mut found: Vec<Value> = messages
        .filter(|it| it["executable"].is_string() && (!is_test || it["profile"]["test"] == true))
        .filter(|it| filter["name"].is_null() || name(filter) == name(&it["target"]))
        .filter(|it| text(&it["target"]["kind"]).contains(&text(&filter["kind"])))
        .collect();
    match found.len() {
        1 => Ok(found.remove(0)),
        count => Err(Error::failed(format!(
            "cargo built {count} matching programs; open the main file of one, use DebugTest, or \
             set \"filter\" in launch.json"
        ))),
    }
}
