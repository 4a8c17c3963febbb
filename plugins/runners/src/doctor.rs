//! The checks that runners and debug adapters give to `apex doctor`.

use serde_json::{Value, json};

pub const SERVICE: &str = "doctor";
pub const PYTHON: &str = "python3";

/// Returns the service's answer. An error is a mistake in the user's file.
pub fn answer(checks: apex_sdk::Result<Vec<Value>>) -> String {
    match checks {
        Ok(checks) => json!({"checks": checks}).to_string(),
        Err(error) => json!({"mistake": error.message}).to_string(),
    }
}

/// Returns the check that the project's Python can import a module.
pub fn python_module(name: &str, install: &str) -> Value {
    let failure = json!({
        "text": "is not installed for {program}",
        "fix": install.replacen(PYTHON, "{program}", 1),
    });
    json!({
        "name": name,
        "programs": [PYTHON],
        "virtual-environment": true,
        "install": install,
        "trials": [{"arguments": ["-c", format!("import {name}")], "failure": failure}],
    })
}
