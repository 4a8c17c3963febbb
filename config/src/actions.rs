//! The `actions` and `[titles]` of a manifest, which are a tool's rows in the table of
//! what a user can do, and the words for its windows.

use apex_replica::model::meta::Meta;
use apex_replica::model::records::{TOOL_CARD, TOOL_TITLES};
use apex_replica::model::reserved::is_reserved;
use apex_replica::settings::roles;
use toml::{Table, Value};

const ROW_COUNT_MAX: usize = 128;
const TEXT_LEN_MAX: usize = 256;
const TITLE_COUNT_MAX: usize = 32;
const TITLE_LEN_MAX: usize = 32;
const MENU_DEPTH_MAX: usize = 3;

/// Something that a user can do, or a submenu.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The command line. A submenu needs none, and opens in place of the one that it has.
    pub run: String,
    /// Its name on the screen.
    pub label: String,
    /// Other names for it, separated by commas.
    pub words: String,
    /// The heading that it is listed under.
    pub group: String,
    /// The keys that lead to it in the menu. The first sequence is its place under its heading.
    pub menu: Vec<Vec<char>>,
    /// Where it applies.
    pub when: When,
    /// Its name in a window's row of hints. Without one, only the window's list of keys has it.
    pub hint: String,
    /// The name of its icon in a browser, or empty.
    pub icon: String,
    /// The lists that show it, besides the menu and the hints.
    pub places: Vec<Place>,
    /// What the user is asked for, to add to the command line.
    pub argument: Option<Argument>,
    /// The tool's own setting that has the argument's present value, or empty.
    pub setting: String,
}

impl Row {
    /// Returns whether it only describes a setting, for the list of settings.
    #[must_use]
    pub fn is_setting(&self) -> bool {
        self.run.is_empty() && self.menu.is_empty() && !self.setting.is_empty()
    }
}

/// The kind of answer that a row needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Argument {
    /// One line.
    Text,
    /// A file or a directory. The command gets its absolute path.
    Path,
    /// One of these.
    Choice(Vec<String>),
}

impl Argument {
    fn parse(text: &str) -> Result<Self, String> {
        let choices = text.strip_prefix("choice:").unwrap_or_default().split(',');
        let choices = Vec::from_iter(choices.map(|choice| choice.trim().to_owned()));

        match text {
            "text" => Ok(Self::Text),
            "path" => Ok(Self::Path),
            _ if choices.iter().all(|choice| !choice.is_empty()) => Ok(Self::Choice(choices)),
            _ => Err(r#"ask must be "text", "path" or a list such as "choice: on, off""#.into()),
        }
    }
}

/// A list that can show a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The palette, which is the default.
    Palette,
    /// The context menu of a window's contents.
    ContextMenu,
    /// The context menu of a file in the top row.
    TabMenu,
    /// The main keys in the help.
    Help,
    /// The first screen, which lists the paths that the command prints.
    StartFiles,
    /// A browser's buttons for the main views, at the edge of the page.
    Launcher,
    /// A browser's buttons beside the files' tabs.
    Toolbar,
    /// A browser's buttons in the title of each of the tool's panels.
    Title,
    /// A browser's buttons on each row of those panels.
    RowButtons,
}

/// Requirements that must all hold. Each is met by any of its conditions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct When(pub Vec<Vec<Condition>>);

/// A fact about the focused window, or about the UI.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// It has text that can be edited.
    Text,
    /// It shows a file.
    File,
    /// It is a terminal.
    Terminal,
    /// It is a panel. For a tool's row, it is one of that tool.
    Panel,
    /// A comparison is shown.
    Comparison,
    /// That comparison follows a list.
    ComparedList,
    /// At least this many of its sides can be edited.
    EditableSides(usize),
    /// More than one window is visible.
    Split,
    /// The UI is in a browser.
    Browser,
    /// The UI is connected over ssh.
    Ssh,
    /// The window's name ends like this, apart from a number.
    Window(String),
    /// The outermost row that contains the current one starts with this word.
    Row(String),
    /// The tool's text in the status row contains this.
    Status(String),
    /// The tool has a layer of decorations with this name in the window.
    Layer(String),
}

impl When {
    /// Reads requirements that are separated by spaces, with `|` between alternatives.
    ///
    /// # Errors
    /// A condition is unknown.
    pub fn parse(text: &str) -> Result<Self, String> {
        let any = |word: &str| word.split('|').map(Condition::parse).collect();
        let all: Result<_, _> = text.split_whitespace().map(any).collect();
        all.map(Self)
    }
}

impl Condition {
    fn parse(word: &str) -> Result<Self, String> {
        Ok(match word.split_once(':').unwrap_or((word, "")) {
            ("text", "") => Self::Text,
            ("file", "") => Self::File,
            ("terminal", "") => Self::Terminal,
            ("panel", "") => Self::Panel,
            ("comparison", "") => Self::Comparison,
            ("comparison", "list") => Self::ComparedList,
            ("comparison", "editable") => Self::EditableSides(1),
            ("comparison", "both-editable") => Self::EditableSides(2),
            ("split", "") => Self::Split,
            ("browser", "") => Self::Browser,
            ("ssh", "") => Self::Ssh,
            ("window", name) => Self::Window(name.into()),
            ("row", word) => Self::Row(word.into()),
            ("status", part) => Self::Status(part.into()),
            ("layer", name) => Self::Layer(name.into()),
            _ => {
                return Err(format!(
                    "unknown condition {word}; use text, file, terminal, panel, comparison, \
                     split, browser, ssh, window:NAME, row:WORD, status:TEXT or layer:NAME"
                ));
            }
        })
    }
}

/// Reads sequences of menu keys such as `g s | S`, in which a capital needs Shift.
///
/// # Errors
/// A key is not one printable ASCII character or `Space`, or a sequence is too long.
pub fn parse_menu(text: &str) -> Result<Vec<Vec<char>>, String> {
    let key = |name: &str| match name {
        "Space" => Some(' '),
        _ => name.parse().ok().filter(char::is_ascii_graphic),
    };
    let sequence = |names: &str| {
        let keys: Vec<_> = names.split_whitespace().map(key).collect::<Option<_>>()?;
        (1..=MENU_DEPTH_MAX).contains(&keys.len()).then_some(keys)
    };
    let all: Option<_> = text.split_terminator('|').map(sequence).collect();
    all.ok_or_else(|| format!(r#"menu must be up to {MENU_DEPTH_MAX} characters, such as "g s""#))
}

/// Reads a manifest's rows.
///
/// # Errors
/// What is wrong and what to write instead.
pub fn parse(rows: &[Value]) -> Result<Vec<Row>, String> {
    if rows.len() > ROW_COUNT_MAX {
        return Err(format!("actions has more than {ROW_COUNT_MAX} rows"));
    }
    let row = |(number, row)| parse_row(row).map_err(|why| format!("action {number}: {why}"));
    (1..).zip(rows).map(row).collect()
}

fn parse_row(row: &Value) -> Result<Row, String> {
    let fields = row
        .as_table()
        .ok_or(r#"use a table, such as { run = "Go", label = "Go there" }"#)?;
    let mut row = Row {
        places: vec![Place::Palette],
        ..Row::default()
    };
    for (key, value) in fields {
        let text = line(value, TEXT_LEN_MAX)
            .ok_or_else(|| format!("{key} must be one line of at most {TEXT_LEN_MAX} bytes"))?;
        match key.as_str() {
            "run" => row.run = text.trim().into(),
            "label" => row.label = text.trim().into(),
            "words" => row.words = text.into(),
            "group" => row.group = text.into(),
            "hint" => row.hint = text.into(),
            "icon" => row.icon = parse_icon(text)?,
            "menu" => row.menu = parse_menu(text)?,
            "when" => row.when = When::parse(text)?,
            "in" => row.places = parse_places(text)?,
            "ask" => row.argument = Some(Argument::parse(text)?),
            "setting" => row.setting = text.trim().into(),
            _ => {
                return Err(format!(
                    "unknown key {key}; use run, label, words, group, menu, when, hint, icon, \
                     in, ask or setting"
                ));
            }
        }
    }
    let is_setting = row.is_setting();
    if row.label.is_empty() || row.run.is_empty() && row.menu.is_empty() && !is_setting {
        return Err("it needs a label, and either run, menu or setting".into());
    }
    if row.run.is_empty() && row.argument.is_some() && !is_setting {
        return Err("a submenu cannot ask; add run, or remove ask".into());
    }
    Ok(row)
}

fn parse_icon(name: &str) -> Result<String, String> {
    if !crate::icons::is_name(name) {
        return Err(r#"icon must be the name of a codicon, such as "debug-stop""#.into());
    }
    Ok(name.into())
}

fn parse_places(text: &str) -> Result<Vec<Place>, String> {
    let place = |word| match word {
        "palette" => Ok(Place::Palette),
        "context-menu" => Ok(Place::ContextMenu),
        "tab-menu" => Ok(Place::TabMenu),
        "help" => Ok(Place::Help),
        "start-files" => Ok(Place::StartFiles),
        "launcher" => Ok(Place::Launcher),
        "toolbar" => Ok(Place::Toolbar),
        "title" => Ok(Place::Title),
        "row" => Ok(Place::RowButtons),
        _ => Err(format!(
            "unknown list {word}; use palette, context-menu, tab-menu, help, start-files, \
             launcher, toolbar, title or row"
        )),
    };
    text.split_whitespace().map(place).collect()
}

/// Reads `[titles]` as pairs of a window's name and its title.
///
/// # Errors
/// What is wrong and what to write instead.
pub fn parse_titles(titles: &Table) -> Result<Vec<(&str, &str)>, String> {
    if titles.len() > TITLE_COUNT_MAX {
        return Err(format!("[titles] has more than {TITLE_COUNT_MAX} windows"));
    }
    let mut pairs = Vec::new();
    for (name, title) in titles {
        let is_name = name.len() <= TITLE_LEN_MAX
            && name.starts_with('+')
            && !name.contains(|c: char| c.is_whitespace() || c.is_control());
        match line(title, TITLE_LEN_MAX) {
            Some(title) if is_name && !title.trim().is_empty() => pairs.push((&**name, title)),
            _ => {
                return Err(format!(
                    r#"[titles] {name:?}: use a window's name and a few words, as in "+Go" = "Go""#
                ));
            }
        }
    }
    Ok(pairs)
}

fn line(value: &Value, len_max: usize) -> Option<&str> {
    let text = value.as_str()?;
    (text.len() <= len_max && !text.contains(char::is_control)).then_some(text)
}

/// Returns the titles in a valid manifest.
#[must_use]
pub fn titles_of(manifest: &Table) -> Vec<(&str, &str)> {
    let titles = manifest.get("titles").and_then(Value::as_table);
    titles
        .and_then(|titles| parse_titles(titles).ok())
        .unwrap_or_default()
}

/// Returns the rows of a valid manifest, as a tool's card has them.
#[must_use]
pub fn rows_of(manifest: &Table) -> Option<String> {
    let rows = manifest.get("actions")?.clone();
    Some(Table::from_iter([("actions".into(), rows)]).to_string())
}

/// Returns whether a tool has rows of its own.
#[must_use]
pub fn has_rows(meta: &Meta, tool: &str) -> bool {
    TOOL_CARD
        .at(tool)
        .get(meta)
        .is_some_and(|card| card.actions.is_some())
}

/// Returns each tool's published rows.
pub fn published(meta: &Meta) -> impl Iterator<Item = (&str, Row)> {
    TOOL_CARD.members(meta).flat_map(|(tool, card)| {
        let mut record: Table = card.actions.unwrap_or_default().parse().unwrap_or_default();
        let rows = match record.remove("actions") {
            Some(Value::Array(rows)) => rows,
            _ => Vec::new(),
        };
        rows.into_iter()
            .filter_map(move |row| Some((tool, parse_row(&row).ok()?)))
    })
}

/// Returns the title for the last part of a window's name. `owner` is the tool whose panel it is.
/// Only a tool with a role can name other windows.
#[must_use]
pub fn title<'a>(meta: &'a Meta, name: &str, owner: Option<&str>) -> Option<&'a str> {
    let may_name = |tool: &str| match owner {
        Some(owner) => owner == tool,
        None => roles::is_standard(meta, tool) && !is_reserved(name),
    };
    TOOL_TITLES.members(meta).find_map(|(tool, titles)| {
        let (_, title) = titles.into_iter().find(|(known, _)| *known == name)?;
        may_name(tool).then_some(title)
    })
}

#[cfg(test)]
mod tests {
    use apex_replica::model::card::ToolCard;

    use super::*;

    fn parse_one(fields: &str) -> Result<Vec<Row>, String> {
        let manifest: Table = format!("actions = [{{ {fields} }}]").parse().unwrap();
        parse(manifest["actions"].as_array().unwrap())
    }

    #[test]
    fn a_row_is_published_and_read_back() {
        let manifest = "id = 'x'\n[titles]\n'+Go' = 'Go there'\n[[actions]]\nrun = 'Go far'\n\
                        label = 'Go'\nmenu = 'X Space | G'\nwhen = 'file|panel status:on'\n\
                        in = 'help row'\nicon = 'go-1'";
        let mut meta = Meta::default();
        let manifest = manifest.parse().unwrap();
        let rows = rows_of(&manifest);
        meta.settings.extend([TOOL_CARD.at("t").entry(ToolCard {
            titles: titles_of(&manifest),
            actions: rows.as_deref(),
            ..ToolCard::default()
        })]);
        let expected = Row {
            run: "Go far".into(),
            label: "Go".into(),
            menu: vec![vec!['X', ' '], vec!['G']],
            when: When(vec![
                vec![Condition::File, Condition::Panel],
                vec![Condition::Status("on".into())],
            ]),
            icon: "go-1".into(),
            places: vec![Place::Help, Place::RowButtons],
            ..Row::default()
        };
        assert_eq!(Vec::from_iter(published(&meta)), [("t", expected)]);
        assert_eq!(title(&meta, "+Go", Some("t")), Some("Go there"));
        assert_eq!(title(&meta, "+Go", Some("other")), None);
        assert_eq!(title(&meta, "+Go", None), None);
    }

    #[test]
    fn rows_that_ask_stay_readable() {
        let manifest: Table = include_str!("../../tests/data/actions-2.toml")
            .parse()
            .unwrap();
        let rows = parse(manifest["actions"].as_array().unwrap()).unwrap();

        let choice = Argument::Choice(vec!["on foot".into(), "by train".into()]);
        let arguments = Vec::from_iter(rows.iter().map(|row| row.argument.clone()));
        assert_eq!(
            arguments,
            [Argument::Text, Argument::Path, choice].map(Some)
        );
        assert_eq!(rows[2].setting, "means");
    }

    #[test]
    fn invalid_rows_are_refused() {
        for (fields, cause) in [
            ("run = 'A'", "needs a label"),
            ("label = 'A'", "either run, menu or setting"),
            ("run = 'A', label = 1", "label must be one line"),
            (r#"run = "A\nB", label = 'A'"#, "run must be one line"),
            ("label = 'A', menu = 'ab'", "menu must be"),
            ("label = 'A', menu = 'a b c d'", "menu must be"),
            ("label = 'A', menu = '|'", "menu must be"),
            (
                "run = 'A', label = 'A', when = 'file|'",
                "unknown condition",
            ),
            ("run = 'A', label = 'A', in = 'x'", "unknown list x"),
            ("run = 'A', label = 'A', icon = 'a b'", "icon must be"),
            ("run = 'A', label = 'A', ask = 'number'", "ask must be"),
            ("run = 'A', label = 'A', ask = 'choice: a,'", "ask must be"),
            ("menu = 'a', label = 'A', ask = 'text'", "cannot ask"),
            ("run = 'A', label = 'A', key = 'x'", "unknown key key"),
        ] {
            let error = parse_one(fields).unwrap_err();
            assert!(error.starts_with("action 1: "), "{error}");
            assert!(error.contains(cause), "{error}");
        }
        for titles in ["Go = 'Go'", "'+a b' = 'Go'", "'+Go' = ' '", "'+Go' = 1"] {
            assert!(parse_titles(&titles.parse().unwrap()).is_err(), "{titles}");
        }
    }
}
