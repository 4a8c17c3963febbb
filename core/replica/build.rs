//! Turns `languages.toml` and `conventions.toml` into static tables, so that no start has to parse
//! them.

use std::error::Error;
use std::io::{self, Write as _};
use std::path::Path;
use std::{env, fs};

use toml::de::{DeTable, DeValue};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

/// A table such as `[language.rust]`.
struct Section<'a> {
    kind: &'a str,
    name: &'a str,
    table: &'a DeTable<'a>,
}

fn main() -> Result {
    translate("languages", language)?;
    translate("conventions", convention)
}

/// Writes `STEM.rs`, with a row for each table of `STEM.toml` in the order of that file.
fn translate(stem: &str, row: fn(&Section<'_>) -> String) -> Result {
    writeln!(io::stdout(), "cargo::rerun-if-changed={stem}.toml")?;
    let text = fs::read_to_string(format!("{stem}.toml"))?;
    let file = DeTable::parse(&text)?.into_inner();

    let mut rows = Vec::new();
    for (kind, tables) in &file {
        for (name, table) in tables
            .get_ref()
            .as_table()
            .ok_or("a key is outside any table")?
        {
            let section = Section {
                kind: kind.get_ref(),
                name: name.get_ref(),
                table: table.get_ref().as_table().ok_or("a table has no name")?,
            };
            rows.push((name.span().start, row(&section)));
        }
    }
    rows.sort();

    let rows = String::from_iter(rows.into_iter().map(|(_, row)| row));
    let out = Path::new(&env::var("OUT_DIR")?).join(format!("{stem}.rs"));
    Ok(fs::write(out, format!("&[{rows}]"))?)
}

fn convention(Section { kind, name, table }: &Section<'_>) -> String {
    let field = |(key, value): (String, String)| format!("(Field::{}, {value:?})", variant(&key));
    let fields = Vec::from_iter(properties("", table, "\n").into_iter().map(field)).join(", ");
    let topic = variant(kind);
    format!("BuiltIn {{ topic: Topic::{topic}, name: {name:?}, fields: &[{fields}] }},\n")
}

fn language(Section { name, table, .. }: &Section<'_>) -> String {
    let mut properties = properties("", table, " ");
    let mut take = |key: &str| {
        let found = properties.extract_if(.., |(own, _)| own == key).next();
        found.unwrap_or_default().1
    };
    let (extensions, start, end) = (take("extensions"), take("comment"), take("comment-end"));

    let other =
        |(key, value): &(String, String)| format!("(Property::{}, {value:?})", variant(key));
    let others = Vec::from_iter(properties.iter().map(other)).join(", ");
    format!(
        "Language {{ name: {name:?}, comment_start: {start:?}, comment_end: {end:?}, \
         extensions: {extensions:?}, others: &[{others}] }},\n"
    )
}

/// Returns a table's values by their dotted keys, as the text that a setting would have.
fn properties(prefix: &str, table: &DeTable<'_>, separator: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for (key, value) in table {
        let key = format!("{prefix}{}", key.get_ref());
        match value.get_ref() {
            DeValue::Table(inner) => all.extend(properties(&format!("{key}."), inner, separator)),
            value => all.push((key, text(value, separator))),
        }
    }
    all
}

fn text(value: &DeValue<'_>, separator: &str) -> String {
    match value {
        DeValue::Boolean(true) => "on".into(),
        DeValue::Boolean(false) => "off".into(),
        DeValue::Integer(number) => number.to_string(),
        DeValue::Array(items) => {
            Vec::from_iter(items.iter().map(|it| text(it.get_ref(), separator))).join(separator)
        }
        other => other.as_str().unwrap_or_default().into(),
    }
}

/// Returns `IndentUnit` for `indent.unit`. A misspelled key then fails to compile.
fn variant(key: &str) -> String {
    let capitalized = |word: &str| word[..1].to_uppercase() + &word[1..];
    key.split(['-', '.']).map(capitalized).collect()
}
