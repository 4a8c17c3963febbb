//! The format of test scripts, which `docs/tools/reference/testing-tools.md` describes.

use std::io::Read as _;
use std::path::{Component, Path};
use std::time::Duration;

use apex_ui_model::input::Button;
use apex_ui_model::input::key::{Code, Key};
use apex_ui_model::layout::Size;

use crate::error::CliError;

const LEN_MAX: u64 = 1 << 20;
const SIDE_MAX: u16 = 1000;
const TIMEOUT_SECONDS_MAX: u16 = 3600;
const STEPS: &str = "file, config, shell, open, run, key, type, click, middle-click, right-click, \
                     click-at, timeout or expect";

/// A mistake's description, without its place.
type Parsed<T> = Result<T, String>;

#[derive(Debug, PartialEq)]
pub(super) struct Script {
    pub(super) options: Options,
    pub(super) steps: Vec<Step>,
}

#[derive(Debug, PartialEq)]
pub(super) struct Options {
    /// The permissions that may reach outside the test.
    pub(super) allowed: Vec<String>,
    pub(super) grants_optional: bool,
    pub(super) is_trusted: bool,
    /// The names or paths of further tools.
    pub(super) tools: Vec<String>,
    /// A variable without a value gets the user's.
    pub(super) variables: Vec<(String, Option<String>)>,
    pub(super) size: Size,
}

#[derive(Debug, PartialEq)]
pub(super) struct Step {
    /// The number of its line, from 1.
    pub(super) number: usize,
    pub(super) line: String,
    pub(super) action: Action,
}

#[derive(Debug, PartialEq)]
pub(super) enum Action {
    Prepare(Preparation),
    Open(String),
    Run(String),
    Press(Vec<Key>),
    Click(Button, Target),
    Expect(Subject, Condition),
}

/// A step that needs no session.
#[derive(Debug, PartialEq)]
pub(super) enum Preparation {
    File { path: String, text: String },
    Config { path: String, text: String },
    Shell(String),
    Timeout(Duration),
}

#[derive(Debug, PartialEq)]
pub(super) enum Target {
    /// With the index of an occurrence. Without one, the text must be unique.
    Text(String, Option<usize>),
    /// A column and a row, from 0.
    Cell(u16, u16),
}

#[derive(Debug, PartialEq)]
pub(super) enum Subject {
    Buffer(String),
    File(String),
    Screen,
    Log,
}

#[derive(Debug, PartialEq)]
pub(super) enum Condition {
    Is(String),
    Contains(String),
    Lacks(String),
    Missing,
}

impl Script {
    pub(super) fn read(path: &Path) -> Result<Self, CliError> {
        let mut bytes = Vec::new();
        std::fs::File::open(path)
            .and_then(|file| file.take(LEN_MAX + 1).read_to_end(&mut bytes))
            .map_err(|source| CliError::File {
                doing: "read",
                path: path.to_owned(),
                source: source.into(),
            })?;
        let parsed = match std::str::from_utf8(&bytes) {
            _ if bytes.len() as u64 > LEN_MAX => Err((1, "a script can have 1 MiB".into())),
            Ok(text) if !text.contains('\0') => Self::parse(text),
            _ => Err((1, "this is not UTF-8 text; save it as UTF-8".into())),
        };
        parsed
            .map_err(|(number, why)| CliError::Tool(format!("{}:{number}: {why}", path.display())))
    }

    /// Fails with the number of a line and its mistake.
    fn parse(text: &str) -> Result<Self, (usize, String)> {
        let text = text.trim_start_matches('\u{feff}');
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let (mut options, mut steps) = (Options::default(), Vec::new());
        let mut lines = text.lines().map(str::trim_start).zip(1..).peekable();
        while let Some((line, number)) = lines.next() {
            let line = line.trim_end();
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let mut block: Option<String> = None;
            while let Some((next, _)) = lines.next_if(|(next, _)| next.starts_with('|')) {
                let content = next.strip_prefix("| ").unwrap_or(&next[1..]);
                block.get_or_insert_default().extend([content, "\n"]);
            }
            let mut words = Words { rest: line, block };
            let parsed = words.line(&mut options, steps.is_empty());
            if let Some(action) = parsed.map_err(|why| (number, why))? {
                steps.push(Step {
                    number,
                    line: line.into(),
                    action,
                });
            }
        }
        let mut actions = steps.iter().map(|step| &step.action);
        if !actions.any(|action| matches!(action, Action::Expect(..))) {
            let why = "the script checks nothing; add a step such as `expect screen contains TEXT`";
            return Err((text.lines().count().max(1), why.into()));
        }
        Ok(Self { options, steps })
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            allowed: Vec::new(),
            grants_optional: true,
            is_trusted: false,
            tools: Vec::new(),
            variables: Vec::new(),
            size: Size {
                width: 100,
                height: 30,
            },
        }
    }
}

/// The unread part of a line, and the lines with a bar below it.
struct Words<'a> {
    rest: &'a str,
    block: Option<String>,
}

impl Words<'_> {
    /// Reads a whole line, and returns its action unless it is an option.
    fn line(&mut self, options: &mut Options, is_at_top: bool) -> Parsed<Option<Action>> {
        if self.rest.starts_with('|') {
            return Err("a line with `|` must come directly below its step".into());
        }
        let name = self.word("a step")?;
        let action = match self.option(&name, options)? {
            true if is_at_top => None,
            true => return Err(format!("`{name}` must come before the first step")),
            false => Some(self.action(&name)?),
        };
        match (self.rest, &self.block) {
            ("", None) => Ok(action),
            ("", Some(_)) => Err("this line takes no further text; remove the `|` lines".into()),
            (rest, _) => Err(format!("unexpected `{rest}` at the end of the line")),
        }
    }

    /// Returns false if there is no option of this name.
    fn option(&mut self, name: &str, options: &mut Options) -> Parsed<bool> {
        match name {
            "allow" => options.allowed.extend(self.list("a permission")?),
            "grant" if self.word("`needed`")? == "needed" => options.grants_optional = false,
            "grant" => return Err("write `grant needed`; the default grants everything".into()),
            "trust" => options.is_trusted = true,
            "use" => options.tools.push(self.word("a tool")?),
            "env" => options.variables.push(self.variable()?),
            "size" => {
                let width = self.number("the number of columns", SIDE_MAX)?;
                let height = self.number("the number of rows", SIDE_MAX)?;
                options.size = Size { width, height };
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    fn action(&mut self, name: &str) -> Parsed<Action> {
        Ok(match name {
            "file" | "config" => {
                let (path, text) = (self.path()?, self.text()?.unwrap_or_default());
                Action::Prepare(match name {
                    "file" => Preparation::File { path, text },
                    _ => Preparation::Config { path, text },
                })
            }
            "shell" => Action::Prepare(Preparation::Shell(self.nonempty_text()?)),
            "timeout" => {
                let seconds = self.number("the number of seconds", TIMEOUT_SECONDS_MAX)?;
                Action::Prepare(Preparation::Timeout(Duration::from_secs(seconds.into())))
            }
            "open" => Action::Open(self.path()?),
            "run" => Action::Run(self.nonempty_text()?),
            "key" => {
                let names = self.list("a key")?;
                Action::Press(names.iter().map(|name| key(name)).collect::<Parsed<_>>()?)
            }
            "type" => Action::Press(self.nonempty_text()?.chars().map(key_for).collect()),
            "click" => Action::Click(Button::First, self.target()?),
            "middle-click" => Action::Click(Button::Second, self.target()?),
            "right-click" => Action::Click(Button::Third, self.target()?),
            "click-at" => {
                let column = self.number("the column", SIDE_MAX)?;
                let row = self.number("the row", SIDE_MAX)?;
                Action::Click(Button::First, Target::Cell(column - 1, row - 1))
            }
            "expect" => self.expectation()?,
            _ => return Err(format!("unknown step `{name}`; use {STEPS}")),
        })
    }

    fn expectation(&mut self) -> Parsed<Action> {
        let subjects = "buffer, file, screen or log";
        let subject = match self.word(subjects)?.as_str() {
            "buffer" => Subject::Buffer(self.word("a buffer's name")?),
            "file" => Subject::File(self.path()?),
            "screen" => Subject::Screen,
            "log" => Subject::Log,
            other => return Err(format!("cannot check `{other}`; use {subjects}")),
        };
        let conditions = match subject {
            Subject::Buffer(_) | Subject::File(_) => "is, contains, lacks or missing",
            Subject::Screen | Subject::Log => "is, contains or lacks",
        };
        let condition = match (self.word(conditions)?.as_str(), &subject) {
            ("is", _) => Condition::Is(self.text()?.ok_or("a text is missing; \"\" is empty")?),
            ("contains", _) => Condition::Contains(self.nonempty_text()?),
            ("lacks", _) => Condition::Lacks(self.nonempty_text()?),
            ("missing", Subject::Buffer(_) | Subject::File(_)) => Condition::Missing,
            (other, _) => return Err(format!("unknown condition `{other}`; use {conditions}")),
        };
        Ok(Action::Expect(subject, condition))
    }

    fn target(&mut self) -> Parsed<Target> {
        let text = match self.rest.starts_with('"') {
            true => self.word("a text")?,
            false => std::mem::take(&mut self.rest).into(),
        };
        if text.is_empty() || text.contains('\n') {
            return Err("a click needs one line of text after the step's name".into());
        }
        let nth = (!self.rest.is_empty()).then(|| self.number("the occurrence", u16::MAX));
        let index = nth.transpose()?.map(|nth| usize::from(nth) - 1);
        Ok(Target::Text(text, index))
    }

    fn variable(&mut self) -> Parsed<(String, Option<String>)> {
        let (name, value) = match std::mem::take(&mut self.rest) {
            both if both.contains('=') => {
                let name;
                (name, self.rest) = both.split_once('=').unwrap_or_default();
                (name, Some(self.text()?.unwrap_or_default()))
            }
            name => (name, None),
        };
        if name.is_empty() || !name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
            return Err("write `env NAME=VALUE` or `env NAME`".into());
        }
        if name == "HOME" || name.starts_with("XDG_") || name.starts_with("APEX") {
            return Err(format!("cannot set {name}, which keeps the test separate"));
        }
        Ok((name.into(), value))
    }

    /// Reads up to the next space, or a quoted string.
    fn word(&mut self, what: &str) -> Parsed<String> {
        let (word, len) = if self.rest.starts_with('"') {
            let mut strings = serde_json::Deserializer::from_str(self.rest).into_iter::<String>();
            let word = strings.next().and_then(Result::ok);
            let word = word.ok_or("invalid string; close it, and write \\\" and \\\\ inside")?;
            (word, strings.byte_offset())
        } else {
            let word = self.rest.split_whitespace().next();
            let word = word.ok_or_else(|| format!("the line ends too soon; add {what}"))?;
            (word.to_owned(), word.len())
        };
        self.rest = self.rest[len..].trim_start();
        Ok(word)
    }

    fn list(&mut self, what: &str) -> Parsed<Vec<String>> {
        let mut words = vec![self.word(what)?];
        while !self.rest.is_empty() {
            words.push(self.word(what)?);
        }
        Ok(words)
    }

    fn number(&mut self, what: &str, max: u16) -> Parsed<u16> {
        let word = self.word(what)?;
        let number = word.parse().ok().filter(|it| (1..=max).contains(it));
        number.ok_or_else(|| format!("{what} must be from 1 to {max}, not `{word}`"))
    }

    fn path(&mut self) -> Parsed<String> {
        let path = self.word("a path")?;
        let is_inside = |part| matches!(part, Component::Normal(_) | Component::CurDir);
        if path.is_empty() || !Path::new(&path).components().all(is_inside) {
            return Err(format!("the path `{path}` must be relative, without `..`"));
        }
        Ok(path)
    }

    fn text(&mut self) -> Parsed<Option<String>> {
        match self.rest {
            "" => Ok(self.block.take()),
            quoted if quoted.starts_with('"') => self.word("a text").map(Some),
            _ => Ok(Some(std::mem::take(&mut self.rest).into())),
        }
    }

    fn nonempty_text(&mut self) -> Parsed<String> {
        let text = self.text()?.filter(|text| !text.is_empty());
        Ok(text.ok_or("a text is missing; add it to the line, or below it after `|`")?)
    }
}

fn key(name: &str) -> Parsed<Key> {
    name.parse().map(key_for).or_else(|_| Key::parse(name))
}

fn key_for(c: char) -> Key {
    let mut key = Key::new(match c {
        '\n' | '\r' => Code::Enter,
        '\t' => Code::Tab,
        c => Code::Char(c),
    });
    key.shift = c.is_uppercase();
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST_FORMAT: &str = include_str!("../../../../../tests/data/tool-test-1.test");

    #[test]
    fn the_first_format_keeps_its_meaning() {
        let Script { options, steps } = Script::parse(FIRST_FORMAT).unwrap();
        let variables = [("MODE", Some("a b")), ("EDITOR", None)];
        let variables = variables.map(|(name, value)| (name.into(), value.map(Into::into)));
        let (width, height) = (90, 20);
        let expected = Options {
            allowed: vec!["process.run".into(), "net.connect".into()],
            grants_optional: false,
            is_trusted: true,
            tools: vec!["syntax".into()],
            variables: variables.into(),
            size: Size { width, height },
        };
        assert_eq!(options, expected);

        let (path, text) = ("my notes.txt".into(), "one\n\n  # two\n".into());
        let file = Preparation::File { path, text };
        let (path, text) = ("tools/freq.toml".into(), "top = 3\r\n".into());
        let keys = [Key::parse("Ctrl-A").unwrap(), key_for('x')];
        let buffer = || Subject::Buffer("+freq".into());
        let actions: Vec<_> = steps.into_iter().map(|step| step.action).collect();
        assert_eq!(
            actions,
            [
                Action::Prepare(file),
                Action::Prepare(Preparation::Config { path, text }),
                Action::Prepare(Preparation::Shell("git add \"my notes.txt\"".into())),
                Action::Prepare(Preparation::Timeout(Duration::from_secs(30))),
                Action::Open("my notes.txt".into()),
                Action::Run("Freq --all # words".into()),
                Action::Press(keys.into()),
                Action::Press(vec![key_for('É'), Key::new(Code::Enter)]),
                Action::Click(Button::First, Target::Text("one two".into(), None)),
                Action::Click(Button::Second, Target::Text("Put".into(), Some(1))),
                Action::Click(Button::Third, Target::Text("a.c:3".into(), None)),
                Action::Click(Button::First, Target::Cell(0, 2)),
                Action::Expect(buffer(), Condition::Is("1 one\n".into())),
                Action::Expect(buffer(), Condition::Lacks("three".into())),
                Action::Expect(Subject::File("a/b".into()), Condition::Missing),
                Action::Expect(Subject::Screen, Condition::Contains("+freq".into())),
                Action::Expect(Subject::Log, Condition::Contains("$PROJECT".into())),
            ]
        );
    }

    #[test]
    fn line_endings_a_byte_order_mark_and_indentation_make_no_difference() {
        for changed in [
            format!("\u{feff}{}", FIRST_FORMAT.replace('\n', "\r\n")),
            FIRST_FORMAT.replace('\n', "\r"),
            FIRST_FORMAT.replace('\n', "\n\t"),
        ] {
            assert_eq!(Script::parse(&changed), Script::parse(FIRST_FORMAT));
        }
    }

    #[test]
    fn a_mistake_is_reported_with_its_line() {
        for (text, number, words) in [
            ("", 1, "checks nothing"),
            ("\nsleep 1", 2, "unknown step `sleep`"),
            ("open a\ntrust", 2, "before the first step"),
            ("file a\n| x\n\n| y", 4, "directly below"),
            ("file a x\n| y", 1, "no further text"),
            ("file ../a", 1, "without `..`"),
            ("config /etc/a", 1, "must be relative"),
            ("open a b", 1, "unexpected `b`"),
            ("type \"a", 1, "invalid string"),
            ("key Ctrl-Nothing", 1, "unknown key"),
            ("click-at 0 1", 1, "from 1 to 1000"),
            ("expect screen missing", 1, "unknown condition"),
            ("expect log contains \"\"", 1, "a text is missing"),
            ("expect buffer", 1, "add a buffer's name"),
            ("env XDG_DATA_HOME", 1, "cannot set"),
        ] {
            let (found, why) = Script::parse(text).unwrap_err();
            assert!(found == number && why.contains(words), "{text}: {why}");
        }
    }
}
