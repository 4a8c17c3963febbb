//! The format of `settings.toml`. A line with a mistake is reported, and the rest applies.

use std::collections::BTreeMap;

use apex_replica::replica::private::PATTERNS_SETTING;
use apex_replica::settings::conventions::ConventionKey;
use apex_replica::settings::language::{self, Property};
use toml::Value;

use crate::history::SECRET_PATTERNS;
use crate::settings::{self, SETTINGS};
use crate::statements::{self, Statement};
use crate::{conventions, servers};

/// The file's name in the configuration directory.
pub const NAME: &str = "settings.toml";
/// The path of a project's own file, from its root.
pub const PROJECT_PATH: &str = ".apex/settings.toml";

const PROJECT_COUNT_MAX: usize = 100;
const PROJECT_LINE_LEN_MAX: usize = 1024;

const TEMPLATE_HEAD: &str = "\
# apex's settings. To change one, remove the # before its name and edit its value.
# Saving this file takes effect at once, except for values that a session has been
# given with `apex set`.
";

/// The contents of a settings file.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct SettingsFile {
    /// The values by key. `tool.a.b = 1` and `"tool.a.b" = "1"` mean the same.
    pub values: BTreeMap<String, String>,
    /// The line number of each key in `values`.
    pub lines: BTreeMap<String, usize>,
    /// The number of each line that was ignored, and the cause.
    pub errors: Vec<(usize, String)>,
    /// The number of each line that applies but is probably a mistake, and the cause.
    pub warnings: Vec<(usize, String)>,
    /// The text of the lines in `errors`.
    ignored: String,
}

impl SettingsFile {
    /// Parses the text of a file.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        Self::read(text, false)
    }

    fn read(text: &str, is_project: bool) -> Self {
        let (statements, errors) = statements::read(text);
        let mut file = Self {
            errors,
            ..Self::default()
        };
        for statement in statements {
            if is_project && servers::is_key(&statement.path.join(".")) {
                file.add_to_server(&statement);
            } else {
                file.add(statement);
            }
        }
        let text = statements::with_line_feeds(text);
        let lines: Vec<_> = text.split_inclusive('\n').collect();
        file.ignored = file
            .errors
            .iter()
            .map(|(line, _)| lines[line - 1])
            .collect();
        file
    }

    /// Parses a project's file, and keeps the settings that the project may make.
    #[must_use]
    pub fn parse_for_project(text: &str, is_trusted: bool) -> Self {
        let mut file = Self::read(text, true);
        let mut count = 0;
        file.values.retain(|key, value| {
            let line = file.lines[key];
            let refusal = settings::refusal_for_project(key, is_trusted).or_else(|| {
                count += 1;
                (count > PROJECT_COUNT_MAX || key.len() + value.len() > PROJECT_LINE_LEN_MAX).then(
                    || {
                        format!(
                            "a project can have {PROJECT_COUNT_MAX} settings of up to \
                         {PROJECT_LINE_LEN_MAX} bytes"
                        )
                    },
                )
            });
            // A warning about a misspelled key says more than the refusal.
            let is_reported = file.warnings.iter().any(|(other, _)| *other == line);
            let is_kept = refusal.is_none();
            file.errors
                .extend(refusal.filter(|_| !is_reported).map(|cause| (line, cause)));
            is_kept
        });
        file
    }

    /// Returns whether the file sets a key, or may be meant to on a line that was ignored.
    #[must_use]
    pub fn mentions(&self, key: &str) -> bool {
        let name = key.rsplit('.').next().unwrap_or(key);
        self.values.contains_key(key) || self.ignored.contains(name)
    }

    fn add_to_server(&mut self, Statement { line, path, value }: &Statement) {
        match servers::setting(path, value) {
            _ if value.is_table() => {}
            Ok((key, text)) => {
                self.lines.insert(key.clone(), *line);
                self.values.insert(key, text);
            }
            Err(cause) => self.errors.push((*line, cause)),
        }
    }

    fn add(&mut self, Statement { line, path, value }: Statement) {
        let mut key = path.join(".");
        if let Some((name, _)) = language::split_key(&key) {
            key = key.replacen(
                &format!(".{name}."),
                &format!(".{}.", name.to_lowercase()),
                1,
            );
        }
        if value.is_table() {
            return;
        }
        let misplaced = || servers::is_key(&key).then(|| settings::warning(&key))?;
        if let Some(cause) = settings::reserved(&key).or_else(misplaced) {
            return self.errors.push((line, cause));
        }
        let Some(text) = text_of(&key, value) else {
            let cause = format!("{key} must be a string, number or boolean");
            return self.errors.push((line, cause));
        };
        let repeated = self.lines.insert(key.clone(), line);
        let cause = settings::warning(&key)
            .or_else(|| settings::value_warning(&key, &text))
            .or_else(|| Some(format!("{key} is also set on line {}", repeated?)));
        self.warnings.extend(cause.map(|cause| (line, cause)));
        self.values.insert(key, text);
    }

    /// Describes the errors and warnings in the order of their lines, as `line 3: CAUSE`.
    #[must_use]
    pub fn mistakes(&self) -> Vec<String> {
        let mut all: Vec<_> = self.errors.iter().chain(&self.warnings).collect();
        all.sort();
        let describe = |(line, cause): &(usize, String)| format!("line {line}: {cause}");
        all.into_iter().map(describe).collect()
    }
}

fn text_of(key: &str, value: Value) -> Option<String> {
    let own = language::split_key(key).map_or(key, |(_, key)| key);
    match value {
        Value::String(text) => Some(text),
        Value::Integer(number) => Some(number.to_string()),
        Value::Float(number) => Some(number.to_string()),
        Value::Boolean(truth) => Some(truth.to_string()),
        Value::Array(_) if ConventionKey::parse(key).is_some() => conventions::text_of(&value),
        Value::Array(items) if [PATTERNS_SETTING, SECRET_PATTERNS].contains(&key) => {
            let patterns: Option<Vec<&str>> = items.iter().map(Value::as_str).collect();
            Some(patterns?.join(":"))
        }
        Value::Array(items) if own == settings::RULERS || Property::parse(own).is_some() => {
            let words = items.into_iter().map(|item| text_of(key, item));
            Some(words.collect::<Option<Vec<_>>>()?.join(" "))
        }
        Value::Array(_) | Value::Datetime(_) | Value::Table(_) => None,
    }
}

/// Returns a file that explains every setting and changes none.
#[must_use]
pub fn template() -> String {
    let entries = SETTINGS.iter().map(|setting| {
        let (key, help, example) = (setting.key, setting.help, setting.example());
        format!("\n# {help}\n# {key} = {example:?}\n")
    });
    TEMPLATE_HEAD.to_owned() + &entries.collect::<String>()
}

/// Returns a file's text with one line changed or added, so that a key has a
/// value. Returns `None` if that would change anything else.
#[must_use]
pub fn with_value(text: &str, key: &str, value: &str) -> Option<String> {
    let old = SettingsFile::parse(text);
    let body = text.trim_start_matches('\u{feff}');
    let ending = line_ending(body);
    let last = if ending == "\r" { '\r' } else { '\n' };
    let mut lines: Vec<_> = body.split_inclusive(last).map(String::from).collect();
    let assignment = |name: &str| format!("{name} = {}", Value::from(value));
    match old.lines.get(key) {
        Some(number) => {
            let line = lines.get_mut(number - 1)?;
            // The statement ends at the first `#` before which it is complete.
            let is_complete = |end: &usize| line[..*end].parse::<toml::Table>().is_ok();
            let comment = line.match_indices('#').map(|(at, _)| at).find(is_complete);
            let end = line[..comment.unwrap_or(line.len())].trim_end().len();

            // Below a header, the line has only the rest of the key.
            let name = line.split_once('=')?.0.trim_end();
            line.replace_range(..end, &assignment(name));
        }
        None => {
            // Below a header, the key would join that table.
            let heading = lines.iter().take_while(|line| line.starts_with('#'));
            let index = heading.take_while(|line| line.ends_with(last)).count();
            lines.insert(index, assignment(key) + ending);
        }
    }
    let changed = text[..text.len() - body.len()].to_owned() + &lines.concat();
    let new = SettingsFile::parse(&changed);
    let mut expected = old.values;
    expected.insert(key.into(), value.into());
    (new.values == expected && new.errors.len() == old.errors.len()).then_some(changed)
}

/// Returns a file's text without the line that sets a key, if it has one. Returns `None` if that
/// would change anything else, or leave the key set.
#[must_use]
pub fn without_key(text: &str, key: &str) -> Option<String> {
    let mut old = SettingsFile::parse(text);
    let Some(number) = old.lines.get(key) else {
        return Some(text.into());
    };

    let body = text.trim_start_matches('\u{feff}');
    let last = line_ending(body).chars().next_back()?;
    let mut lines = Vec::from_iter(body.split_inclusive(last));
    *lines.get_mut(number - 1)? = "";

    let changed = text[..text.len() - body.len()].to_owned() + &lines.concat();
    let new = SettingsFile::parse(&changed);
    old.values.remove(key);
    (new.values == old.values && new.errors.len() == old.errors.len()).then_some(changed)
}

fn line_ending(text: &str) -> &'static str {
    let ending = ["\r\n", "\r"].into_iter().find(|end| text.contains(end));
    ending.unwrap_or("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_removed_without_touching_the_rest() {
        for (old, new) in [
            ("# rulers = 1\n", Some("# rulers = 1\n")),
            ("\u{feff}rulers = '88'\r\ntab = 2", Some("\u{feff}tab = 2")),
            ("# mine\rrulers = 1\r", Some("# mine\r")),
            ("rulers = [\n80]\n", None),
            ("rulers = 1\nrulers = 2\n", None),
        ] {
            assert_eq!(without_key(old, "rulers").as_deref(), new, "{old:?}");
        }
    }

    #[test]
    fn a_value_is_written_without_touching_the_rest() {
        for (old, new) in [
            ("", Some("theme = \"b\"\n")),
            ("# mine", Some("theme = \"b\"\n# mine")),
            (
                "# mine\r\n[tool]\r\n",
                Some("# mine\r\ntheme = \"b\"\r\n[tool]\r\n"),
            ),
            (
                "\u{feff}theme='a#' # why\nwrap = 'o",
                Some("\u{feff}theme = \"b\" # why\nwrap = 'o"),
            ),
            ("# mine\r[a]\r", Some("# mine\rtheme = \"b\"\r[a]\r")),
            ("# mine\rtheme='a'\r", Some("# mine\rtheme = \"b\"\r")),
            ("theme = '''\na'''\n", None),
        ] {
            assert_eq!(with_value(old, "theme", "b").as_deref(), new, "{old:?}");
        }

        let nested = with_value("[history]\ndays = 1 # why\n", "history.days", "2");
        assert_eq!(nested.unwrap(), "[history]\ndays = \"2\" # why\n");
    }

    #[test]
    fn a_mistake_costs_only_its_own_line() {
        let file = SettingsFile::parse(
            "\u{feff}theme = dark\r\npairs = false\r\nthme = 'x'\nindent = [1,\n\
             reflow.width = 72\n'command.X' = 'y'\npairs = 'on'\n[tool.tidy]\noff = '*.md'",
        );
        let values = file.values.iter().map(|(key, it)| format!("{key}={it}"));
        assert_eq!(
            values.collect::<Vec<_>>().join(" "),
            "pairs=on reflow.width=72 thme=x tool.tidy.off=*.md"
        );
        let mistakes = file.mistakes();
        let expected = [
            "line 1: ",
            "line 3: unknown setting thme; did you mean theme?",
            "line 4: ",
            "line 6: command.X is internal state",
            "line 7: pairs is also set on line 2",
        ];
        assert_eq!(mistakes.len(), expected.len(), "{mistakes:?}");
        for (mistake, start) in mistakes.iter().zip(expected) {
            assert!(mistake.starts_with(start), "{mistake}");
        }
    }

    #[test]
    fn rulers_are_a_number_a_string_or_an_array() {
        for (written, value, mistake_count) in [
            ("80", "80", 0),
            ("'80, 100'", "80, 100", 0),
            ("[80, 100]", "80 100", 0),
            ("[80, -1]", "80 -1", 1),
            ("'1 2 3 4 5 6 7 8 9'", "1 2 3 4 5 6 7 8 9", 1),
        ] {
            let file = SettingsFile::parse(&format!("rulers = {written}"));
            assert_eq!(file.values[settings::RULERS], value);
            assert_eq!(file.mistakes().len(), mistake_count, "{written}");
        }
    }

    #[test]
    fn conventions_are_checked_and_no_project_can_set_one() {
        let text = "[builder.a]\nfiles = ['a b', 'c']\ncomand = 'x'\n\
                    [errors.a]\npositions = '{line}'";
        let file = SettingsFile::parse(text);
        assert_eq!(file.values["builder.a.files"], "a b\nc");
        let mistakes = file.mistakes();
        assert_eq!(mistakes.len(), 2, "{mistakes:?}");
        assert!(mistakes[0].ends_with("did you mean command?"));
        assert!(mistakes[1].starts_with("line 5: invalid positions"));

        assert!(
            SettingsFile::parse_for_project(text, true)
                .values
                .is_empty()
        );
    }

    #[test]
    fn a_language_has_properties_and_the_settings_of_buffers() {
        let file = SettingsFile::parse(
            "[language.Python]\nextensions = ['a', 'b']\nrulers = [79]\ntheme = 'dark'\n\
             coment = '#'\ntab = 0\n[language.js]\nwrap = 'off'",
        );
        assert_eq!(file.values["language.python.extensions"], "a b");
        assert_eq!(file.values["language.python.rulers"], "79");
        let expected = [
            "line 4: theme cannot differ between languages",
            "line 5: a language has no coment; did you mean comment?",
            "line 6: invalid tab width \"0\"; use from 1 to 64 columns",
            "line 8: write language.javascript, not js",
        ];
        assert_eq!(file.mistakes(), expected);
    }

    #[test]
    fn a_project_sets_only_what_its_trust_allows() {
        let others = SETTINGS
            .iter()
            .map(|it| format!("{} = {:?}\n", it.key, it.example()));
        let text = others.collect::<String>()
            + "[language.c]\nfiles = 'x'\nformatter = 'x'\ncomment = 'x'\n'clipboard.ask' = 'yes'";
        let keys = |is_trusted| {
            let values = SettingsFile::parse_for_project(&text, is_trusted).values;
            values.into_keys().collect::<Vec<_>>().join(" ")
        };
        let always = "indent indent.unit language.c.files reflow.width tab wrap wrap-indent";
        assert_eq!(keys(false), always);
        let trusted = "build.command code-lenses completion.auto continue highlight-symbol \
            hover indent indent.unit inlay-hints language.c.comment language.c.files \
            language.c.formatter \
            line-numbers pairs paste.indent reflow.width role.agent role.code role.debug \
            role.files role.format role.highlight role.search role.tests role.tree \
            role.version-control rulers tab whitespace wrap wrap-indent";
        assert_eq!(keys(true), trusted);
    }

    #[test]
    fn only_a_trusted_project_defines_servers_and_their_values_keep_their_types() {
        let text = "[server.mine]\ncommand = ['a b', 'c']\nsettings.on = 'true'\n\
                    [server.mine.settings.schemas]\n'https://a.b/c' = [1, {d = false}]\n";
        let file = SettingsFile::parse_for_project(text, true);
        assert_eq!(file.mistakes(), [""; 0]);
        let kept = servers::text(file.values.iter().map(|(key, it)| (&**key, &**it)));
        assert_eq!(kept.parse::<toml::Table>(), text.parse());
        for (file, cause) in [
            (
                SettingsFile::parse_for_project(text, false),
                "choose `Trust`",
            ),
            (SettingsFile::parse(text), "use tools/lsp.toml"),
            (
                SettingsFile::parse_for_project("server.a = 1", true),
                "[server.NAME]",
            ),
        ] {
            assert!(file.values.is_empty() && file.mistakes()[0].contains(cause));
        }
    }

    #[test]
    fn the_template_sets_nothing_and_each_of_its_examples_is_valid() {
        let mut text = template();
        assert_eq!(SettingsFile::parse(&text), SettingsFile::default());
        for setting in SETTINGS {
            let start = format!("{} = ", setting.key);
            text = text.replace(&format!("\n# {start}"), &format!("\n{start}"));
        }
        let file = SettingsFile::parse(&text);
        assert_eq!(file.mistakes(), [""; 0]);
        assert_eq!(file.values.len(), SETTINGS.len());
    }
}
