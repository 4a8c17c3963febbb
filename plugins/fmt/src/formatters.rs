//! The formatters that a language can name. Each reads the text and prints the result.

use wildmatch::WildMatch;

/// The edition of Rust where the user has not said which: the newest.
const EDITION: &str = "2024";

/// The settings of the tool, as the user wrote them.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Files to leave alone: name patterns, parted by commas or blanks.
    pub off: String,
    /// The edition of Rust.
    pub edition: String,
    /// The name of the formatter of the file's language.
    pub formatter: String,
}

impl Settings {
    /// Returns whether the user wants a file left alone.
    pub fn excludes(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        is_listed(&self.off, name) || is_listed(&self.off, path)
    }
}

/// Returns the command line that formats the file of a path; none where there is nothing to do.
#[must_use]
pub fn command(path: &str, settings: &Settings) -> Option<Vec<String>> {
    if settings.excludes(path) {
        return None;
    }
    let edition = match settings.edition.as_str() {
        "" => EDITION,
        edition => edition,
    };
    let assumed = format!("--assume-filename={path}");
    let words: &[&str] = match settings.formatter.as_str() {
        "rustfmt" => &["rustfmt", "--edition", edition],
        "gofmt" => &["gofmt"],
        "black" => &["black", "--quiet", "--stdin-filename", path, "-"],
        "clang-format" => &["clang-format", &assumed],
        "prettier" => &["prettier", "--stdin-filepath", path],
        _ => return None,
    };
    Some(words.iter().map(|word| (*word).to_owned()).collect())
}

fn is_listed(patterns: &str, name: &str) -> bool {
    patterns
        .split(|c: char| c == ',' || c.is_whitespace())
        .any(|pattern| !pattern.is_empty() && WildMatch::new(pattern).matches(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(formatter: &str, path: &str, off: &str) -> Option<String> {
        let settings = Settings {
            off: off.into(),
            formatter: formatter.into(),
            ..Settings::default()
        };
        command(path, &settings).map(|words| words.join(" "))
    }

    #[test]
    fn each_formatter_has_its_arguments() {
        for (formatter, expect) in [
            ("rustfmt", "rustfmt --edition 2024"),
            ("gofmt", "gofmt"),
            ("black", "black --quiet --stdin-filename /a/b -"),
            ("clang-format", "clang-format --assume-filename=/a/b"),
            ("prettier", "prettier --stdin-filepath /a/b"),
        ] {
            assert_eq!(line(formatter, "/a/b", "").as_deref(), Some(expect));
        }
        assert_eq!(line("", "/a/b.rs", ""), None);
    }

    #[test]
    fn what_is_off_is_left_alone() {
        for off in ["*.rs", "x.y, *.rs", "/src/*", "b.r?"] {
            assert_eq!(line("rustfmt", "/src/b.rs", off), None, "{off}");
        }
        assert!(line("rustfmt", "/src/b.rs", "*.go rs").is_some());
    }

    #[test]
    fn an_edition_is_taken_as_it_is_set() {
        let settings = Settings {
            off: String::new(),
            edition: "2021".into(),
            formatter: "rustfmt".into(),
        };
        assert_eq!(command("/a.rs", &settings).unwrap()[2], "2021");
    }
}
