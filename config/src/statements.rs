//! Reads TOML one statement at a time, so that a syntax error costs only its own line.

use toml::{Table, Value};

/// The most lines that one value can span.
const VALUE_LINE_COUNT_MAX: usize = 500;

/// A value with its full path. A section header is an empty table.
#[derive(Debug)]
pub struct Statement {
    /// The number of its first line, from 1.
    pub line: usize,
    /// The names of its section, then those of its key.
    pub path: Vec<String>,
    /// The value, which is a table only if that is empty.
    pub value: Value,
}

/// Returns the statements, and the number and cause of each line that is not TOML.
#[must_use]
pub fn read(text: &str) -> (Vec<Statement>, Vec<(usize, String)>) {
    let text = with_line_feeds(text.trim_start_matches('\u{feff}'));
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let (mut statements, mut errors) = (Vec::new(), Vec::new());
    let (mut section, mut index) = (Vec::new(), 0);
    while let Some(first) = lines.get(index) {
        let line = index + 1;
        let is_header = first.trim_start().starts_with('[');
        let (mut found, mut count) = (Vec::new(), 1);
        match parse(first).or_else(|cause| {
            let longer = (!is_header)
                .then(|| parse_longer(&lines[index..]))
                .flatten();
            let (table, line_count) = longer.ok_or(cause)?;
            count = line_count;
            Ok(table)
        }) {
            Ok(table) => flatten(table, if is_header { &[] } else { &section }, &mut found),
            Err(cause) => errors.push((line, cause)),
        }
        if is_header {
            // The lines below a damaged header must not join the section above it.
            section = found
                .first()
                .map_or_else(|| guess_section(first), |(path, _)| path.clone());
        }
        let statement = |(path, value)| Statement { line, path, value };
        statements.extend(found.into_iter().map(statement));
        index += count;
    }
    (statements, errors)
}

/// Ends every line with LF. TOML refuses a CR alone, which would cost the whole file.
#[must_use]
pub fn with_line_feeds(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

fn parse(text: &str) -> Result<Table, String> {
    let one_line = |error: toml::de::Error| error.message().trim().replace('\n', "; ");
    toml::from_str(text).map_err(one_line)
}

/// Parses a string, array or table that continues after the first line, and counts its lines.
fn parse_longer(lines: &[&str]) -> Option<(Table, usize)> {
    let has = |line: &str, marks: [&str; 4]| marks.iter().any(|mark| line.contains(mark));
    if !has(lines[0], ["\"\"\"", "'''", "[", "{"]) {
        return None;
    }
    (2..=lines.len().min(VALUE_LINE_COUNT_MAX))
        .filter(|count| has(lines[count - 1], ["\"\"\"", "'''", "]", "}"]))
        .find_map(|count| Some((parse(&lines[..count].concat()).ok()?, count)))
}

fn flatten(table: Table, parent: &[String], found: &mut Vec<(Vec<String>, Value)>) {
    for (name, value) in table {
        let path = [parent, &[name]].concat();
        match value {
            Value::Table(inner) if !inner.is_empty() => flatten(inner, &path, found),
            value => found.push((path, value)),
        }
    }
}

fn guess_section(header: &str) -> Vec<String> {
    let name = header.trim_start_matches(['[', ' ', '\t']);
    let name = name.split([']', '#']).next().unwrap_or_default();
    name.split('.').map(|part| part.trim().into()).collect()
}
