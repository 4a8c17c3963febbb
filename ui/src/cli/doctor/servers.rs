//! Checks that the programs in the `lsp` tool's configuration are installed and can run.

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use serde::Deserialize;
use tokio::process::Command;

use super::report::Finding;
use super::tools::find;
use crate::config;

const BUILT_IN: &str = include_str!("../../../../plugins/lsp/src/servers.toml");
const USER_FILE: &str = "tools/lsp.toml";
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Default, Deserialize)]
#[serde(default)]
struct File {
    server: BTreeMap<String, Program>,
}

#[derive(Default, Deserialize)]
struct Program {
    enabled: Option<bool>,
    command: Option<Vec<String>>,
    check: Option<Vec<String>>,
    install: Option<String>,
}

pub(super) async fn check(directory: &Path) -> Vec<Finding> {
    let programs = match programs() {
        Ok(programs) => programs,
        Err(error) => return vec![Finding::error(error, format!("correct {USER_FILE}"))],
    };
    let mut findings = Vec::new();
    for (name, program) in programs {
        if program.enabled == Some(false) {
            continue;
        }
        findings.push(match locate(&program, directory).await {
            Ok(path) => Finding::ok(format!("{name}: {}", path.display())),
            Err(problem) => {
                let fallback = || format!("install it, or correct its command in {USER_FILE}");
                Finding::warning(
                    format!("{name} {problem}"),
                    program.install.unwrap_or_else(fallback),
                )
            }
        });
    }
    findings
}

fn programs() -> Result<BTreeMap<String, Program>, String> {
    let mut programs = config::from_toml::<File>(BUILT_IN)?.server;
    for (name, user) in config::load(USER_FILE, config::from_toml::<File>)?.server {
        let base = programs.remove(&name).unwrap_or_default();
        let program = Program {
            enabled: user.enabled,
            check: user.check.or(base.check.filter(|_| user.command.is_none())),
            command: user.command.or(base.command),
            install: user.install.or(base.install),
        };
        programs.insert(name, program);
    }
    Ok(programs)
}

async fn locate(program: &Program, directory: &Path) -> Result<PathBuf, String> {
    let name = program
        .command
        .iter()
        .flatten()
        .next()
        .ok_or("has no command")?;
    let search_path = env::var_os("PATH").unwrap_or_default();
    let Some(path) = find(name, env::split_paths(&search_path)) else {
        // A project's own copy is never run here, because the project may not be trusted.
        let bins = if name.contains('/') {
            &[""][..]
        } else {
            &["node_modules/.bin", ".venv/bin"]
        };
        let local = directory
            .ancestors()
            .flat_map(|at| bins.iter().map(move |bin| at.join(bin)));
        return find(name, local).ok_or_else(|| "is not installed".into());
    };
    let Some([name, arguments @ ..]) = program.check.as_deref() else {
        return Ok(path);
    };
    let mut command = Command::new(name);
    command
        .args(arguments)
        .current_dir("/")
        .stdin(Stdio::null())
        .kill_on_drop(true);
    match tokio::time::timeout(CHECK_TIMEOUT, command.output()).await {
        Ok(Ok(output)) if output.status.success() => Ok(path),
        Ok(Ok(output)) => {
            let errors = String::from_utf8_lossy(&output.stderr);
            let cause = errors
                .lines()
                .next()
                .map_or_else(|| output.status.to_string(), Into::into);
            Err(format!("does not run: {cause}"))
        }
        Ok(Err(error)) => Err(format!("does not run: {error}")),
        Err(_) => Err("does not respond".into()),
    }
}
