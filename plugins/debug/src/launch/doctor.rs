//! Tells `apex doctor` which adapters to look for.

use apex_sdk::Result;
use runners::doctor::{PYTHON, python_module};
use serde_json::{Value, json};

use super::adapters::{Adapter, Adapters};

pub fn checks() -> Result<Vec<Value>> {
    Ok(Adapters::load()?.iter().map(check).collect())
}

fn check(adapter: &Adapter) -> Value {
    let program = &adapter.command[0];
    if adapter.name == "debugpy" && program == PYTHON {
        return python_module(&adapter.name, &adapter.install);
    }

    let programs = Vec::from_iter([program].into_iter().chain(&adapter.programs));
    let needs_node = programs.iter().any(|name| name.ends_with(".js"));
    let trial = (!adapter.check.is_empty()).then(|| json!({"arguments": adapter.check}));
    json!({
        "name": adapter.name,
        "programs": programs,
        "install": adapter.install,
        "requires": needs_node.then_some("node"),
        "trials": Vec::from_iter(trial),
    })
}
