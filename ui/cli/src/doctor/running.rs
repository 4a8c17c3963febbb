//! Looks for the test runners and debug adapters in the tables of `test` and `debug`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use apex_client::config;
use apex_replica::model::bundled_tools::tables;
use serde::Deserialize;
use tokio::process::Command;

use super::programs::Programs;
use super::report::Finding;
use super::servers::run_check;
use crate::sources;

const TIMEOUT: Duration = Duration::from_secs(20);

/// The keys of a runner or an adapter that matter here.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Row {
    /// If it starts Python, the runner or adapter is a module.
    command: Vec<String>,
    #[serde(skip)]
    module: Option<String>,
    /// The other names that an adapter may have.
    programs: Vec<String>,
    /// Arguments with which a version that is too old fails.
    check: Vec<String>,
    install: String,
}

pub(super) async fn check_runners(programs: &Programs) -> Vec<Finding> {
    check("plugins/runners/src/runners.toml", programs).await
}

pub(super) async fn check_adapters(programs: &Programs) -> Vec<Finding> {
    check(tables::ADAPTERS, programs).await
}

async fn check(file: &str, programs: &Programs) -> Vec<Finding> {
    let tables: BTreeMap<String, BTreeMap<String, Row>> =
        config::from_toml(sources::file(file).unwrap_or_default()).expect("a test parses it");
    let mut findings = Vec::new();
    for (name, mut row) in tables.into_values().flatten() {
        match row.command.first() {
            Some(program) if program == "python3" => row.module = Some(name.clone()),
            program => drop(row.programs.splice(..0, program.cloned())),
        }
        // An adapter that is written for Node is of no use without it.
        let needs_node = row.programs.iter().any(|it| it.ends_with(".js"));
        if needs_node && programs.find("node").is_none() {
            continue;
        }
        findings.push(examine(&name, row, programs).await);
    }
    findings
}

/// Also finds a script in the home directory, which need not be executable.
fn find(name: &str, programs: &Programs) -> Option<PathBuf> {
    match name.strip_prefix("~/") {
        Some(rest) => Some(std::env::home_dir()?.join(rest)).filter(|it| it.is_file()),
        None => programs.find(name),
    }
}

async fn examine(name: &str, row: Row, programs: &Programs) -> Finding {
    let (path, arguments) = match &row.module {
        Some(module) => (
            programs.python(),
            vec!["-c".into(), format!("import {module}")],
        ),
        None => (
            row.programs.iter().find_map(|it| find(it, programs)),
            row.check,
        ),
    };
    let Some(path) = path else {
        return Finding::warning(format!("{name} is not installed"), row.install);
    };
    let shown = path.display().to_string();
    if arguments.is_empty() {
        return Finding::ok(format!("{name}: {shown}"));
    }
    if let Some(owner) = programs.untrusted_owner(&path) {
        return Finding::warning(
            format!("{name} was not checked: it belongs to a project that is not trusted"),
            format!("run `apex trust` in {}", owner.display()),
        );
    }
    let mut command = Command::new(&path);
    // Python imports from its working directory.
    command
        .args(arguments)
        .env("PATH", programs.safe_path())
        .current_dir("/");
    match run_check(command, TIMEOUT).await {
        Ok(()) => Finding::ok(format!("{name}: {shown}")),
        Err(_) if row.module.is_some() => Finding::warning(
            format!("{name} is not installed for {shown}"),
            row.install
                .replacen("python3", &apex_replica::text::name::quote(&shown), 1),
        ),
        Err(problem) => Finding::warning(format!("{name} {problem}"), row.install),
    }
}
