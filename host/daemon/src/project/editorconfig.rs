//! Resolves the EditorConfig properties of a file.
//!
//! ec4rs parses and matches. Its own file search is not used because it blocks on a FIFO, has no
//! size limit, and silently ignores files that it cannot read.

use std::collections::BTreeMap;
use std::path::Path;

use ec4rs::property::STANDARD_KEYS;
use ec4rs::{ConfigParser, Properties, PropertiesSource as _};

use super::{ProjectError, read_config};

/// Most wildcards and brace groups in one alternative of a section name. ec4rs backtracks, so its
/// running time is exponential in this number.
const CHOICE_COUNT_MAX: usize = 8;

/// Returns the properties that apply to a file, given by its absolute path.
pub(super) fn properties(file: &Path) -> Result<BTreeMap<String, String>, ProjectError> {
    let mut merged = Properties::new();
    for directory in file.ancestors().skip(1) {
        let path = directory.join(".editorconfig");
        let Some(text) = read_config(&path)? else {
            continue;
        };
        let text = normalize(&path, &text)?;
        let invalid = |line| ProjectError::Invalid {
            path: path.clone(),
            line,
            problem: "expected [section], key = value or a comment",
        };
        let mut parser = ConfigParser::new(text.as_bytes()).map_err(|_| invalid(1))?;
        let mut found = Properties::new();
        let relative = file.strip_prefix(directory).unwrap_or(file);
        let applied = parser.apply_to(&mut found, relative);
        applied.map_err(|_| invalid(parser.line_no()))?;
        for (key, value) in &found {
            // A nearer file may have set the key, and takes precedence.
            let _ = merged.try_insert_raw_for_key(key, value.clone());
        }
        if parser.is_root {
            break;
        }
    }
    merged.use_fallbacks();
    let pairs = merged.iter().map(|(key, value)| {
        let value = if STANDARD_KEYS.contains(&key) {
            value.to_lowercase()
        } else {
            value.clone()
        };
        (key.to_owned(), value.into_str().to_owned())
    });
    Ok(pairs.collect())
}

/// Rewrites forms that ec4rs rejects or misreads (empty or quoted values, CR line endings) and
/// refuses costly patterns.
fn normalize(path: &Path, text: &str) -> Result<String, ProjectError> {
    let mut normalized = String::new();
    for (index, line) in text.lines().flat_map(|line| line.split('\r')).enumerate() {
        let line = line.trim();
        if line.starts_with('[') && choice_count(line) > CHOICE_COUNT_MAX {
            return Err(ProjectError::Invalid {
                path: path.to_owned(),
                line: index + 1,
                problem: "the pattern has more than 8 wildcards; simplify it",
            });
        }
        let unquoted = without_quotes(line);
        let line = unquoted.as_deref().unwrap_or(line);
        normalized.push_str(line);
        if matches!(line.split_once('='), Some((_, ""))) {
            normalized.push_str("unset");
        }
        normalized.push('\n');
    }
    Ok(normalized)
}

/// Removes the quotes around the value of a standard property, which no valid value has. Other
/// programs' properties keep theirs.
fn without_quotes(line: &str) -> Option<String> {
    let (key, value) = line.split_once('=')?;
    let key = key.trim().to_lowercase();
    let is_known =
        STANDARD_KEYS.contains(&key.as_str()) || key == "max_line_length" || key == "root";
    if !is_known {
        return None;
    }

    let inside = |quote: char| value.trim().strip_prefix(quote)?.strip_suffix(quote);
    let value = inside('"').or_else(|| inside('\''))?;
    Some(format!("{key}={}", value.trim()))
}

/// Counts the wildcards and brace groups in the most complex alternative of a pattern.
fn choice_count(pattern: &str) -> usize {
    let (mut count, mut highest) = (0, 0);
    // For each open group: the count at its start, and the highest count of its alternatives.
    let mut groups: Vec<(usize, usize)> = Vec::new();
    for c in pattern.replace("**", "*").chars() {
        match (c, groups.last_mut()) {
            ('*', _) => count += 1,
            ('{', _) => {
                count += 1;
                groups.push((count, count));
            }
            (',', Some((start, most))) => (*most, count) = (count.max(*most), *start),
            ('}', _) => count = groups.pop().map_or(count, |(_, most)| most.max(count)),
            _ => {}
        }
        highest = highest.max(count);
    }
    highest
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    /// Resolves `sub/a.c` with this configuration beside it and a fixed one above it.
    fn resolve(config: &[u8]) -> Result<BTreeMap<String, String>, ProjectError> {
        let temp = TempDir::new();
        fs::create_dir(temp.path().join("sub")).unwrap();
        let outer = "root = true\n[*]\nindent_size = 8\n[/sub/*.c]\nouter = Yes\n";
        fs::write(temp.path().join(".editorconfig"), outer).unwrap();
        fs::write(temp.path().join("sub/.editorconfig"), config).unwrap();
        properties(&temp.path().join("sub/a.c"))
    }

    #[test]
    fn the_nearest_file_wins_however_it_was_saved() {
        for config in [
            &b"[*.{c,h}]\nindent_size = 2\n[*.h]\nindent_size = 3"[..],
            b"\xef\xbb\xbf[*]\r\nIndent_Size=2\r\n",
            b"# caf\xe9\r[*]\rempty =\rindent_size = 2\r",
            b"[{*.a,*.b,*.c,*.d,*.e,*.f,*.g,*.h,*.i,*.j}]\nindent_size = 2",
        ] {
            let found = resolve(config).unwrap();
            assert_eq!(
                [&found["indent_size"], &found["tab_width"], &found["outer"]],
                ["2", "2", "Yes"]
            );
        }
        assert!(resolve(b"root = true\n").unwrap().is_empty());
    }

    #[test]
    fn quotes_around_a_standard_value_are_ignored() {
        let config = b"root = \"true\"\n[*]\nIndent_Style = \"Tab\"\nindent_size = '2'\n\
            max_line_length = \"90\"\ncharset = \"\"\nother = \"a\"";
        let found = resolve(config).unwrap();
        let keys = ["indent_style", "tab_width", "max_line_length", "other"];
        assert_eq!(keys.map(|key| &found[key]), ["tab", "2", "90", "\"a\""]);
        assert!(!found.contains_key("outer"));
    }

    #[test]
    fn an_unusable_file_is_reported() {
        for (config, expected) in [
            (
                "[*]\na = b\n[*.md\n".to_owned(),
                ".editorconfig:3: expected",
            ),
            (format!("[{}]", "*?".repeat(40)), "more than 8 wildcards"),
            (
                format!("[{}]", "{a,".repeat(100_000)),
                "more than 8 wildcards",
            ),
            ("#".repeat(2 << 20), "larger than 1 MiB"),
        ] {
            let error = resolve(config.as_bytes()).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
