//! The formatters that a language can name. Each reads the text and prints the result.

use std::collections::BTreeMap;

use apex_sdk::{Error, Level, Result, config, desk, log};
use toml::de::{DeTable, DeValue};
use wildmatch::WildMatch;

/// The edition of Rust where the user has not said which: the newest.
const EDITION: &str = "2024";

/// One `[formatter.NAME]` table.
#[derive(Clone, Debug, Default)]
pub struct Formatter {
    pub command: Vec<String>,
    pub install: String,
    /// It runs beside the nearest file with one of these names.
    pub config: Vec<String>,
    only: Vec<String>,
    except: Vec<String>,
    /// Whether a project can be assumed to use it without saying so.
    pub is_standard: bool,
}

#[derive(Clone)]
pub struct Formatters(BTreeMap<String, Formatter>);

/// The settings of the tool, as the user wrote them.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Files to leave alone: name patterns, parted by commas or blanks.
    pub off: String,
    /// The edition of Rust.
    pub edition: String,
    /// The formatter of the file's language.
    pub formatter: Formatter,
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
    let words = &settings.formatter.command;
    (!words.is_empty()).then(|| words.iter().map(|word| fill(word)).collect())
}

impl Formatter {
    /// Returns whether it supports a file of its language.
    pub fn understands(&self, path: &str) -> bool {
        let matches = |pattern: &String| WildMatch::new(pattern).matches(path);
        (self.only.is_empty() || self.only.iter().any(matches)) && !self.except.iter().any(matches)
    }

    /// Returns `None` if there is no such key, or its value has another type.
    fn set(&mut self, key: &str, value: &DeValue<'_>) -> Option<()> {
        let list = || {
            let items = value.as_array()?.iter();
            items
                .map(|item| item.get_ref().as_str().map(String::from))
                .collect::<Option<_>>()
        };
        match key {
            "command" => self.command = list()?,
            "config" => self.config = list()?,
            "only" => self.only = list()?,
            "except" => self.except = list()?,
            "install" => self.install = value.as_str()?.into(),
            "standard" => self.is_standard = value.as_bool()?,
            _ => return None,
        }
        Some(())
    }
}

impl Formatters {
    pub fn built_in() -> Self {
        let none = Self(BTreeMap::new());
        none.with(include_str!("formatters.toml"))
            .expect("a test parses it")
    }

    /// Returns the built-in ones, overridden by packages and then by the user's `tools/fmt.toml`.
    pub fn load() -> Result<Self> {
        let mut all = Self::built_in();
        let packaged = desk::setting("package.formatters").unwrap_or_default();
        for table in packaged.split_terminator('\0') {
            match all.clone().with(table) {
                Ok(more) => all = more,
                Err(why) => log(
                    Level::Warning,
                    &format!("skipped a package's formatter: {why}"),
                ),
            }
        }

        let file = config::read()?;
        all.with(&file.text)
            .map_err(|why| Error::failed(format!("{}: {why}", file.path)))
    }

    pub fn get(&self, name: &str) -> Option<&Formatter> {
        self.0.get(name)
    }

    pub fn names(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }

    /// Applies the tables of a file, key by key.
    fn with(mut self, text: &str) -> Result<Self, String> {
        let at = |offset: usize, why: &str| {
            let line = text
                .bytes()
                .take(offset)
                .filter(|byte| *byte == b'\n')
                .count()
                + 1;
            format!("line {line}: {why}")
        };
        let file = DeTable::parse(text)
            .map_err(|it| at(it.span().unwrap_or_default().start, it.message()))?;

        for (section, tables) in file.get_ref() {
            let misplaced = || at(section.span().start, "write each as [formatter.NAME]");
            let tables = tables
                .get_ref()
                .as_table()
                .filter(|_| section.get_ref() == "formatter");
            for (name, table) in tables.ok_or_else(misplaced)? {
                let formatter = self.0.entry(name.get_ref().to_string()).or_default();
                for (key, value) in table.get_ref().as_table().ok_or_else(misplaced)? {
                    let invalid = || {
                        at(
                            key.span().start,
                            &format!("{key} is not a key of a formatter, or has the wrong type"),
                        )
                    };
                    formatter
                        .set(key.get_ref(), value.get_ref())
                        .ok_or_else(invalid)?;
                }
                if formatter.command.is_empty() {
                    return Err(at(name.span().start, &format!("{name} needs a `command`")));
                }
            }
        }
        Ok(self)
    }
}

/// Returns a built-in formatter, or one without a command.
#[cfg(test)]
pub fn built_in(name: &str) -> Formatter {
    Formatters::built_in()
        .get(name)
        .cloned()
        .unwrap_or_default()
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
            formatter: built_in(formatter),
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
        let all = Formatters::built_in();
        assert!(all.names().len() >= 20);
        for name in all.names() {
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
            formatter: built_in("rustfmt"),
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
            let formatter = built_in(formatter);
            assert!(formatter.understands(known) && !formatter.understands(unknown));
        }
    }

    #[test]
    fn a_file_changes_single_keys_and_names_the_line_of_a_mistake() {
        let with = |text| Formatters::built_in().with(text);
        let all = with("formatter.black.standard = true\nformatter.own.command = ['own']").unwrap();
        let black = all.get("black").unwrap();
        assert!(black.is_standard && black.command[0] == "black" && all.get("own").is_some());

        for (text, expected) in [
            ("\n[black]", "line 2: write each as"),
            (
                "[formatter.a]\ncommand = 'a'",
                "line 2: command is not a key",
            ),
            ("[formatter.a]\nonly = []", "line 1: a needs a `command`"),
        ] {
            assert!(with(text).err().unwrap().starts_with(expected), "{text}");
        }
    }
}
