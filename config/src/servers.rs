//! A project's `[server.NAME]` tables, which have the keys of `tools/lsp.toml`.
//!
//! Each line is kept as a setting whose key and value are still TOML, because a server's settings
//! have types, and keys with dots.

use apex_replica::model::bundled_tools;
use toml::Value;

/// The tool that reads the tables and may run their commands, besides those with the role `code`.
pub const TOOL: &str = bundled_tools::LANGUAGE_CLIENT;

const KEY_PREFIX: &str = "server.";

/// Returns whether a setting is a line of such a table.
#[must_use]
pub fn is_key(key: &str) -> bool {
    key.starts_with(KEY_PREFIX)
}

/// Returns the setting for a statement, or why it has none.
pub(crate) fn setting(path: &[String], value: &Value) -> Result<(String, String), String> {
    if path.len() < 3 || path.iter().any(|part| part.contains(char::is_control)) {
        return Err("write a server as [server.NAME], with keys such as command".into());
    }
    let quote = |part: &String| {
        let is_bare = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
        if !part.is_empty() && part.chars().all(is_bare) {
            return part.clone();
        }
        Value::from(part.as_str()).to_string()
    };
    let parts: Vec<_> = path.iter().map(quote).collect();
    Ok((parts.join("."), value.to_string()))
}

/// Returns the tables among a project's settings, as the text of a TOML file.
pub fn text<'a>(settings: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let lines = settings.into_iter().filter(|(key, _)| is_key(key));
    lines.flat_map(|(key, it)| [key, " = ", it, "\n"]).collect()
}
