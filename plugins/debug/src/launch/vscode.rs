//! The files in `.vscode`.

use apex_sdk::{Error, Result, files, session};
use serde_json::Value;

use super::configuration::list;

/// Reads a file, with its unsaved changes. A missing or empty file is null.
pub fn read(folder: &str, name: &str) -> Result<Value> {
    let path = format!("{folder}/.vscode/{name}");
    let mut buffers = session::buffers().into_iter();
    let text = match buffers.find(|it| it.name == path && it.is_modified()) {
        Some(buffer) => buffer.text()?,
        None if files::kind(&path)? == 0 => return Ok(Value::Null),
        None => files::read(&path)?,
    };
    parse(&text).map_err(|why| Error::failed(format!(".vscode/{name}:{why}")))
}

pub fn parse(text: &str) -> Result<Value, String> {
    let text = text.trim_start_matches('\u{feff}');
    let value: Option<Value> = jsonc_parser::parse_to_serde_value(text, &Default::default())
        .map_err(|it| {
            format!(
                "{}:{}: {}",
                it.line_display(),
                it.column_display(),
                it.kind()
            )
        })?;
    match value {
        Some(value) if !value.is_object() => Err("1: expected an object in braces".into()),
        value => Ok(value.unwrap_or_default()),
    }
}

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
