//! The structure of `launch.json` and `tasks.json`.

use runners::vscode::list;
pub use runners::vscode::read;
use serde_json::Value;

/// Returns the configurations of a `launch.json`, and then its compounds.
pub fn configurations(file: &Value) -> Vec<&Value> {
    list(&file["configurations"])
        .iter()
        .chain(list(&file["compounds"]))
        .collect()
}

/// Applies the section for a platform, "linux" or "osx", and removes the others.
pub fn for_platform(value: &Value, platform: &str) -> Value {
    let mut keys = value.as_object().cloned().unwrap_or_default();
    keys.extend(value[platform].as_object().cloned().unwrap_or_default());
    keys.retain(|key, _| !["linux", "osx", "windows"].contains(&key.as_str()));
    keys.into()
}

/// Returns whether a configuration has the settings for debugging tests.
pub fn is_for_tests(configuration: &Value) -> bool {
    configuration["request"] == "test"
        || list(&configuration["purpose"]).contains(&"debug-test".into())
}
