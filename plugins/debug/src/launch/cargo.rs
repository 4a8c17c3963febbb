//! Builds what the `cargo` key of a configuration names.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::fields::{OneOrMany, Text};
use runners::{lenient, lenient_types};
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

lenient_types! {
    /// The `cargo` key of a configuration.
    pub struct Cargo {
        args: OneOrMany<Text>,
        cwd: Text,
        env: BTreeMap<String, Text>,
        filter: Filter,
    }

    pub struct Filter {
        name: Option<Text>,
        kind: Text,
    }

    /// A line of cargo's JSON output.
    pub struct CargoMessage {
        executable: Option<String>,
        #[serde(rename = "manifest_path")]
        manifest_path: String,
        target: CargoTarget,
        profile: Profile,
    }

    struct CargoTarget {
        name: String,
        /// The text of a list, so that a filter for `lib` also matches `cdylib`.
        kind: Text,
    }

    struct Profile {
        #[serde(rename = "opt_level")]
        opt_level: String,
        test: bool,
    }
}

impl Cargo {
    /// Reads an object, or only the arguments.
    pub fn new(json: &Value) -> Self {
        let mut cargo: Self = lenient::read(json);
        if json.get("args").is_none() {
            cargo.args = lenient::read(json);
        }
        cargo
    }
}

impl Filter {
    fn matches(&self, target: &CargoTarget) -> bool {
        let crate_name = target.name.replace('-', "_");
        let is_its_name = |name: &Text| name.as_str().replace('-', "_") == crate_name;
        let has_kind = target.kind.as_str().contains(self.kind.as_str());

        has_kind && self.name.as_ref().is_none_or(is_its_name)
    }
}

pub async fn build(workspace: &Workspace<'_>, cargo: &Cargo) -> Result<Artifact> {
    let (command, arguments) = command(cargo, &workspace.folder);
    let report = workspace.build_with_report(&command).await?;
    let is_test = command.words.iter().any(|it| it == "--no-run");
    let artifact = select(&report, &cargo.filter, is_test)?;
    if artifact.profile.opt_level != "0" {
        (workspace.say)("This build is optimized, so some lines and variables are missing.\n");
    }
    Ok(Artifact {
        program: artifact.executable.unwrap_or_default(),
        package: path::parent(&artifact.manifest_path),
        arguments,
    })
}

/// Returns a command that only builds, and the arguments for the program.
pub fn command(cargo: &Cargo, folder: &str) -> (Program, Vec<String>) {
    let mut command = Program::new(&["cargo"], &path::join(folder, cargo.cwd.as_str()));
    let mut given = cargo.args.iter().map(|word| word.as_str().to_owned());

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

    for (name, value) in &cargo.env {
        command
            .environment
            .push((name.clone(), value.as_str().into()));
    }
    (command, given.collect())
}

/// Returns the message about the only program that matches.
pub fn select(report: &str, filter: &Filter, is_test: bool) -> Result<CargoMessage> {
    let mut found = Vec::new();
    for line in report.lines() {
        let message: CargoMessage = lenient::read(&serde_json::from_str(line).unwrap_or_default());
        let is_candidate = message.executable.is_some() && (!is_test || message.profile.test);
        if is_candidate && filter.matches(&message.target) {
            found.push(message);
        }
    }

    match found.len() {
        1 => Ok(found.remove(0)),
        count => Err(Error::failed(format!(
            "cargo built {count} matching programs; open the main file of one, use `DebugTest`, \
             or set \"filter\" in launch.json"
        ))),
    }
}
