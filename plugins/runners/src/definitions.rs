//! Tables of definitions, such as runners or debug adapters, that a user's file extends.

use std::collections::BTreeMap;

use apex_sdk::formats::at_line;
use serde::de::DeserializeOwned;
use toml::Table;

type Tables = BTreeMap<String, Table>;

/// Returns the tables `[SECTION.NAME]` of both files, the user's first. The user's keys replace
/// those of a built-in table with that name, and `like` names one that supplies missing keys.
pub fn definitions<T: DeserializeOwned>(
    section: &str,
    built_in: &str,
    user: &str,
) -> Result<Vec<(String, T)>, String> {
    let defaults = parse(section, built_in)?;
    let mut tables = defaults.clone();
    for (name, table) in parse(section, user)? {
        tables.entry(name).or_default().extend(table);
    }
    let mut all = Vec::new();
    for (name, table) in tables {
        let value = define(table, &defaults).map_err(|why| format!("{section}.{name}: {why}"))?;
        all.push((name, value));
    }
    all.sort_by_key(|it| defaults.contains_key(&it.0));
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
