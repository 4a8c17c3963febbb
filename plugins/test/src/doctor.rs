//! Tells `apex doctor` which runners to look for.

use apex_sdk::{Error, Result, config};
use runners::doctor::{PYTHON, python_module};
use runners::{Runner, Runners};
use serde_json::{Value, json};

/// The built-in runners that are checked. The others come with a project or with its toolchain.
const COMMON: [&str; 5] = ["cargo", "go", "jest", "pytest", "vitest"];

pub fn checks() -> Result<Vec<Value>> {
    let file = config::read()?;
    let invalid = |why| Error::failed(format!("{}: {why}", file.path));
    let all = Runners::with(&file.text).map_err(invalid)?;
    let built_in = Runners::with("").map_err(Error::failed)?;

    let is_listed = |runner: &&Runner| {
        let is_users = built_in.iter().all(|other| other.name != runner.name);
        is_users || COMMON.contains(&runner.name.as_str())
    };
    Ok(all.iter().filter(is_listed).filter_map(check).collect())
}

fn check(runner: &Runner) -> Option<Value> {
    let (name, program) = (runner.name.as_str(), runner.command.first()?);
    if name == "pytest" && program == PYTHON {
        return Some(python_module(name, &runner.install));
    }

    // The user's own runner may start a script that only some projects have.
    let need = match COMMON.contains(&name) {
        true => "expected",
        false => "optional",
    };
    Some(json!({"name": name, "programs": [program], "install": runner.install, "need": need}))
}
