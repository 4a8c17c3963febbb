//! The name under which the tool is installed, and the roles that it has.

use std::sync::OnceLock;

use crate::{Settings, config};

/// Returns the key `tool.NAME.KEY` of one of the tool's own settings. `usual_name` stands in if
/// apex cannot tell the name under which the tool is installed.
pub fn own_key(usual_name: &str, key: &str) -> String {
    format!("tool.{}.{key}", installed_name().unwrap_or(usual_name))
}

/// Returns whether another tool has a role, such as `format`, for the buffer with these settings.
pub fn is_role_taken(settings: &Settings, role: &str) -> bool {
    match (settings.get(&format!("role.{role}")), settings.get("tool")) {
        (Some(holder), Some(own)) => holder != own,
        _ => false,
    }
}

/// The configuration file is named after the tool. Unlike the buffer setting `tool`, its path is
/// known from the start, without a buffer and to a tool that has no role.
fn installed_name() -> Option<&'static str> {
    static NAME: OnceLock<String> = OnceLock::new();
    if let Some(name) = NAME.get() {
        return Some(name);
    }

    let path = config::read().ok()?.path;
    let name = path.rsplit('/').next()?.strip_suffix(".toml")?;
    Some(NAME.get_or_init(|| name.into()))
}
