//! The formatters that a language can name. Each reads the text and prints the result.

use std::sync::LazyLock;

use toml::de::DeTable;
use wildmatch::WildMatch;

static FORMATTERS: LazyLock<DeTable<'static>> = LazyLock::new(|| {
    let text = include_str!("formatters.toml");
    DeTable::parse(text).expect("a test parses it").into_inner()
});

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
    let fill = |word: &str| word.replace("{edition}", edition).replace("{path}", path);
    let words = describe(&settings.formatter, "command")?.split(' ');
    Some(words.map(fill).collect())
}

/// Returns the names of all formatters.
pub fn names() -> Vec<&'static str> {
    FORMATTERS.keys().map(|name| &**name.get_ref()).collect()
}

/// Returns whether a formatter supports a file of its language.
pub fn understands(formatter: &str, path: &str) -> bool {
    describe(formatter, "only").is_none_or(|patterns| is_listed(patterns, path))
        && describe(formatter, "except").is_none_or(|patterns| !is_listed(patterns, path))
}

/// Returns whether a project can be assumed to use a formatter without saying so.
pub fn is_standard(formatter: &str) -> bool {
    let table = FORMATTERS.get(formatter);
    table.is_some_and(|table| table.get_ref().get("standard").is_some())
}

/// Returns a value of a formatter's table.
pub fn describe(formatter: &str, key: &str) -> Option<&'static str> {
    let table = FORMATTERS.get(formatter)?.get_ref();
    table.get(key)?.get_ref().as_str()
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
    fn each_formatter_is_named_after_its_program_and_permitted() {
        assert!(names().len() >= 20);
        for name in names() {
            let line = line(name, "*", "").unwrap().replace(EDITION, "*");
            assert_eq!(line.split(' ').next(), Some(name));
            let scope = format!("scope = \"{line}\"");
            assert!(include_str!("../fmt.toml").contains(&scope), "{scope}");
        }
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

    #[test]
    fn a_formatter_gets_no_dialect_that_it_does_not_know() {
        for (formatter, known, unknown) in [
            ("terraform", "/a.tftest.hcl", "/a.nomad.hcl"),
            ("shfmt", "/.bashrc", "/.zshrc"),
            ("mix", "/mix.exs", "/mix.lock"),
        ] {
            assert!(understands(formatter, known) && !understands(formatter, unknown));
        }
    }
}
