//! Tables of definitions, such as runners or debug adapters, that a user's file extends.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use apex_sdk::formats::at_line;
use serde::de::DeserializeOwned;
use toml::Table;

type Tables = BTreeMap<String, Table>;

/// The texts of the definitions that come with a tool.
pub struct BuiltIn<'a> {
    pub extended: &'a str,
    /// Earlier releases left these names to users, so a complete table replaces one as a whole.
    /// They come last, in the order of this text.
    pub replaceable: &'a str,
}

/// Returns the tables `[SECTION.NAME]` of all files, those of later ones first. A later file's keys
/// replace those of a table with the same name, and `like` names a built-in table that supplies
/// missing keys.
pub fn definitions<T: DeserializeOwned>(
    section: &str,
    built_in: &BuiltIn<'_>,
    files: &[&str],
) -> Result<Vec<(String, T)>, String> {
    let replaceable = parse(section, built_in.replaceable)?;
    let mut defaults = parse(section, built_in.extended)?;
    defaults.extend(replaceable.clone());

    let mut tables = defaults.clone();
    // The number of the file that has added each table.
    let mut origins = BTreeMap::new();
    for (text, number) in files.iter().zip(1..) {
        for (name, table) in parse(section, text.trim_start_matches('\u{feff}'))? {
            let has = |key| table.contains_key(key);
            let is_complete = has("like") || has("files") && has("command");
            if is_complete && replaceable.contains_key(&name) {
                tables.remove(&name);
            }

            if !tables.contains_key(&name) {
                origins.insert(name.clone(), number);
            }
            tables.entry(name).or_default().extend(table);
        }
    }

    let mut all = Vec::new();
    for (name, table) in tables {
        let value = define(table, &defaults).map_err(|why| format!("{section}.{name}: {why}"))?;
        all.push((name, value));
    }
    let position = |name: &str| built_in.replaceable.find(&format!("[{section}.{name}]"));
    all.sort_by_key(|(name, _)| (Reverse(origins.get(name)), position(name)));
    Ok(all)
}

fn parse(section: &str, text: &str) -> Result<Tables, String> {
    let mut file: BTreeMap<toml::Spanned<String>, Tables> =
        toml::from_str(text).map_err(|it| at_line(text, it.span(), it.message()))?;
    if let Some(key) = file.keys().find(|it| it.get_ref() != section) {
        let problem = format!("unknown field `{key}`, expected `{section}`");
        return Err(at_line(text, Some(key.span()), &problem));
    }
    Ok(file.pop_first().map(|it| it.1).unwrap_or_default())
}

fn define<T: DeserializeOwned>(mut table: Table, defaults: &Tables) -> Result<T, String> {
    while let Some(name) = table.remove("like") {
        let Some(base) = name.as_str().and_then(|it| defaults.get(it)) else {
            let names = Vec::from_iter(defaults.keys().map(String::as_str));
            return Err(format!("`like` must be one of {}", names.join(", ")));
        };
        table = base.clone().into_iter().chain(table).collect();
    }
    let problem = |it: toml::de::Error| it.to_string().trim().replace('\n', " ");
    table.try_into().map_err(problem)
}
