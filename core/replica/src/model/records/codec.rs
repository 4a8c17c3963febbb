//! The types of records' values and key parameters, and their encodings as text.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, GroupId, Version, WindowId};
use crate::model::access::Access;
use crate::model::alerts::Alerts;
use crate::model::comparison::Comparison;
use crate::model::keymap::Keymap;
use crate::model::packaged::Packaged;
use crate::model::panel::{Dock, Side};
use crate::model::panes::{PaneWord, PanelSizes, ProjectPanes};
use crate::model::place::Place;
use crate::model::rule::Rule;
use crate::model::tool::{Coverage, Launch, Standing};

/// An encoding of values as text.
pub trait Codec {
    /// A value, which may borrow from its encoding.
    type Value<'a>;

    /// Returns the text that is stored.
    fn encode(value: Self::Value<'_>) -> String;

    /// Returns `None` if the text is malformed.
    fn decode(text: &str) -> Option<Self::Value<'_>>;
}

impl Codec for str {
    type Value<'a> = &'a Self;

    fn encode(value: &Self) -> String {
        value.into()
    }

    fn decode(text: &str) -> Option<&Self> {
        Some(text)
    }
}

/// A position in a list of at most 100. It has two digits, so that keys sort in order.
impl Codec for usize {
    type Value<'a> = Self;

    fn encode(value: Self) -> String {
        format!("{value:02}")
    }

    fn decode(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

macro_rules! decimal {
    ($($id:ty),*) => {$(
        impl Codec for $id {
            type Value<'a> = Self;

            fn encode(value: Self) -> String {
                value.to_string()
            }

            fn decode(text: &str) -> Option<Self> {
                text.parse().ok().map(Self::new)
            }
        }
    )*};
}

decimal!(AttachmentId, BufferId, GroupId, Version, WindowId);

/// The ids of buffers, separated by spaces.
#[derive(Debug)]
pub struct Buffers;

impl Codec for Buffers {
    type Value<'a> = Vec<BufferId>;

    fn encode(value: Self::Value<'_>) -> String {
        let words: Vec<_> = value.into_iter().map(BufferId::encode).collect();
        words.join(" ")
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        text.split(' ').map(BufferId::decode).collect()
    }
}

impl Codec for Packaged<'static> {
    type Value<'a> = Packaged<'a>;

    fn encode(what: Packaged<'_>) -> String {
        match what {
            Packaged::Property { language, key } => format!("language.{language}.{key}"),
            Packaged::Convention(key) => format!("convention.{key}"),
            Packaged::Theme(name) => format!("theme.{name}"),
            Packaged::Snippets(file) => format!("snippets.{file}"),
            Packaged::Keymap(package) => format!("keymap.{package}"),
            Packaged::Programs => "programs".into(),
        }
    }

    fn decode(text: &str) -> Option<Packaged<'_>> {
        Some(match text.split_once('.').unwrap_or((text, "")) {
            ("language", rest) => {
                let (language, key) = rest.split_once('.')?;
                Packaged::Property { language, key }
            }
            ("convention", key) => Packaged::Convention(key),
            ("theme", name) => Packaged::Theme(name),
            ("snippets", file) => Packaged::Snippets(file),
            ("keymap", package) => Packaged::Keymap(package),
            ("programs", "") => Packaged::Programs,
            _ => return None,
        })
    }
}

/// A number and a name, separated by a dot.
impl<Number: Codec> Codec for (Number, &str) {
    type Value<'a> = (Number::Value<'a>, &'a str);

    fn encode((number, name): Self::Value<'_>) -> String {
        format!("{}.{name}", Number::encode(number))
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        let (number, name) = text.split_once('.')?;
        Some((Number::decode(number)?, name))
    }
}

/// Stands for a path, which may be too long for a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PathDigest(u64);

impl PathDigest {
    /// Returns the start of the path's BLAKE3 hash.
    #[must_use]
    pub fn of(path: &str) -> Self {
        let hash = blake3::hash(path.as_bytes());
        Self(u64::from_be_bytes(core::array::from_fn(|i| {
            hash.as_bytes()[i]
        })))
    }
}

impl Codec for PathDigest {
    type Value<'a> = Self;

    fn encode(value: Self) -> String {
        format!("{:016x}", value.0)
    }

    fn decode(text: &str) -> Option<Self> {
        u64::from_str_radix(text, 16).ok().map(Self)
    }
}

/// Words, separated by spaces.
#[derive(Debug)]
pub struct Words;

impl Codec for Words {
    type Value<'a> = Vec<&'a str>;

    fn encode(words: Vec<&str>) -> String {
        words.join(" ")
    }

    fn decode(text: &str) -> Option<Vec<&str>> {
        Some(text.split(' ').collect())
    }
}

/// Pairs of a key's name and a command, one per line.
#[derive(Debug)]
pub struct KeyBindings;

impl Codec for KeyBindings {
    type Value<'a> = Vec<(&'a str, &'a str)>;

    fn encode(bindings: Self::Value<'_>) -> String {
        let lines = bindings
            .iter()
            .map(|(key, command)| format!("{key} {command}"));
        lines.collect::<Vec<_>>().join("\n")
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        Some(
            text.lines()
                .filter_map(|line| line.split_once(' '))
                .collect(),
        )
    }
}

/// A tool's name, and a detail of what it offers.
#[derive(Debug)]
pub struct Offer;

impl Codec for Offer {
    type Value<'a> = (&'a str, &'a str);

    fn encode((tool, detail): Self::Value<'_>) -> String {
        format!("{tool}: {detail}")
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        text.split_once(": ")
    }
}

/// A line of words for each list.
impl Codec for Coverage<'_> {
    type Value<'a> = Coverage<'a>;

    fn encode(coverage: Coverage<'_>) -> String {
        let lists = [coverage.files, coverage.languages, coverage.projects];
        lists.map(Words::encode).join("\n")
    }

    fn decode(text: &str) -> Option<Coverage<'_>> {
        let mut lists = text.split('\n').map(|it| it.split_whitespace().collect());
        Some(Coverage {
            files: lists.next()?,
            languages: lists.next()?,
            projects: lists.next()?,
        })
    }
}

impl Codec for Launch {
    type Value<'a> = Self;

    fn encode(launch: Self) -> String {
        launch.0.to_string()
    }

    fn decode(text: &str) -> Option<Self> {
        text.parse().ok().map(Self)
    }
}

impl Codec for Standing {
    type Value<'a> = Self;

    fn encode(standing: Self) -> String {
        match standing {
            Self::Enabled { launch, is_new } if is_new => format!("new {}", launch.0),
            Self::Enabled { launch, .. } => format!("enabled {}", launch.0),
            Self::NotGranted => "waiting".into(),
            Self::Denied => "denied".into(),
            Self::Crashed => "failed".into(),
            Self::Invalid => "invalid".into(),
        }
    }

    fn decode(text: &str) -> Option<Self> {
        let (word, launch) = text.split_once(' ').unwrap_or((text, ""));
        Some(match word {
            "new" | "enabled" => Self::Enabled {
                launch: Launch::decode(launch)?,
                is_new: word == "new",
            },
            "waiting" => Self::NotGranted,
            "denied" => Self::Denied,
            "failed" => Self::Crashed,
            "invalid" => Self::Invalid,
            _ => return None,
        })
    }
}

/// An open question: may tools run this project's code?
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Question<'a> {
    /// The project root.
    pub root: &'a str,
    /// One line that names the tool and the program.
    pub reason: &'a str,
}

impl Codec for Question<'_> {
    type Value<'a> = Question<'a>;

    fn encode(question: Question<'_>) -> String {
        format!("{}\t{}", question.reason.replace('\t', " "), question.root)
    }

    fn decode(text: &str) -> Option<Question<'_>> {
        let (reason, root) = text.split_once('\t')?;
        Some(Question { root, reason })
    }
}

impl Codec for Access {
    type Value<'a> = Self;

    fn encode(access: Self) -> String {
        format!("{access}")
    }

    fn decode(text: &str) -> Option<Self> {
        Self::parse(text)
    }
}

/// An open question: may one tool read, or also change, this project's files?
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FilesQuestion<'a> {
    /// The project root.
    pub root: &'a str,
    /// Whether a yes lets the tool change files.
    pub may_change: bool,
}

impl<'a> FilesQuestion<'a> {
    /// Creates a question.
    #[must_use]
    pub const fn new(root: &'a str, may_change: bool) -> Self {
        Self { root, may_change }
    }

    /// Returns `change` or `read`.
    #[must_use]
    pub const fn verb(&self) -> &'static str {
        if self.may_change { "change" } else { "read" }
    }
}

impl Codec for FilesQuestion<'_> {
    type Value<'a> = FilesQuestion<'a>;

    fn encode(question: FilesQuestion<'_>) -> String {
        format!("{}\t{}", question.verb(), question.root)
    }

    fn decode(text: &str) -> Option<FilesQuestion<'_>> {
        let (verb, root) = text.split_once('\t')?;
        Some(FilesQuestion::new(root, verb != "read"))
    }
}

/// The input mode that `apex win` publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WinInput {
    /// The attachment of `apex win`.
    pub owner: AttachmentId,
    /// Whether the program is reading a secret, which must bypass the buffer.
    pub is_hidden: bool,
}

impl WinInput {
    /// Creates a mode.
    #[must_use]
    pub const fn new(owner: AttachmentId, is_hidden: bool) -> Self {
        Self { owner, is_hidden }
    }
}

impl Codec for WinInput {
    type Value<'a> = Self;

    fn encode(input: Self) -> String {
        let mode = if input.is_hidden { "hidden" } else { "lines" };
        format!("{} {mode}", input.owner)
    }

    fn decode(text: &str) -> Option<Self> {
        let (owner, mode) = text.split_once(' ')?;
        Some(Self::new(AttachmentId::decode(owner)?, mode == "hidden"))
    }
}

/// The field of a dock in which several rows can be selected.
const SEVERAL: &str = "several";

/// The fields, separated by tabs. Later releases may add more.
impl Codec for Dock<'_> {
    type Value<'a> = Dock<'a>;

    fn encode(dock: Dock<'_>) -> String {
        let size = dock.size.to_string();
        let side = dock.side.name();
        let mut fields = Vec::from([dock.tool, side, &size, dock.activate, dock.toggle]);

        let is_table = dock.selects_several || [dock.on_check, dock.on_drop] != [""; 2];
        if is_table {
            let selects = if dock.selects_several { SEVERAL } else { "" };
            fields.extend([dock.on_check, dock.on_drop, selects]);
        }
        fields.join("\t")
    }

    fn decode(text: &str) -> Option<Dock<'_>> {
        let mut fields = text.split('\t');
        let (tool, side) = (fields.next()?, fields.next()?);
        Some(Dock {
            tool,
            side: Side::ALL.into_iter().find(|it| it.name() == side)?,
            size: fields.next()?.parse().ok()?,
            activate: fields.next()?,
            toggle: fields.next()?,
            on_check: fields.next().unwrap_or_default(),
            on_drop: fields.next().unwrap_or_default(),
            selects_several: fields.next() == Some(SEVERAL),
        })
    }
}

/// A command line, and on each further line a permission's scope within which it applies.
#[derive(Debug)]
pub struct ScopedCommand;

impl Codec for ScopedCommand {
    type Value<'a> = (&'a str, Vec<&'a str>);

    fn encode((command, scopes): Self::Value<'_>) -> String {
        format!("{command}\n{}", scopes.join("\n"))
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        let (command, scopes) = text.split_once('\n')?;
        Some((command, scopes.lines().collect()))
    }
}

impl Codec for Keymap {
    type Value<'a> = Self;

    fn encode(keymap: Self) -> String {
        keymap.to_setting()
    }

    fn decode(text: &str) -> Option<Self> {
        Self::from_setting(text)
    }
}

impl Codec for Rule<'_> {
    type Value<'a> = Rule<'a>;

    fn encode(rule: Rule<'_>) -> String {
        rule.to_setting()
    }

    fn decode(text: &str) -> Option<Rule<'_>> {
        Rule::from_setting(text)
    }
}

/// The numbers of bells and of finished commands, separated by a space.
impl Codec for Alerts {
    type Value<'a> = Self;

    fn encode(alerts: Self) -> String {
        format!("{} {}", alerts.bells, alerts.finished)
    }

    fn decode(text: &str) -> Option<Self> {
        let (bells, finished) = text.split_once(' ')?;
        Some(Self {
            bells: bells.parse().ok()?,
            finished: finished.parse().ok()?,
        })
    }
}

/// Texts, one per line.
#[derive(Debug)]
pub struct Lines;

impl Codec for Lines {
    type Value<'a> = Vec<&'a str>;

    fn encode(lines: Vec<&str>) -> String {
        lines.join("\n")
    }

    fn decode(text: &str) -> Option<Vec<&str>> {
        Some(text.lines().collect())
    }
}

/// The ids of rows, separated by NUL, because a path can contain any other character.
#[derive(Debug)]
pub struct RowIds;

impl Codec for RowIds {
    type Value<'a> = Vec<&'a str>;

    fn encode(ids: Vec<&str>) -> String {
        ids.join("\0")
    }

    fn decode(text: &str) -> Option<Vec<&str>> {
        Some(text.split('\0').collect())
    }
}

/// The ids of windows, separated by spaces. Other words are skipped.
#[derive(Debug)]
pub struct Windows;

impl Codec for Windows {
    type Value<'a> = Vec<WindowId>;

    fn encode(windows: Vec<WindowId>) -> String {
        let words: Vec<_> = windows.into_iter().map(WindowId::encode).collect();
        words.join(" ")
    }

    fn decode(text: &str) -> Option<Vec<WindowId>> {
        Some(text.split(' ').filter_map(WindowId::decode).collect())
    }
}

/// The version that has no edits to apply. A tool that does not track it stores any other text.
#[derive(Debug)]
pub struct AppliedVersion;

impl Codec for AppliedVersion {
    type Value<'a> = Option<Version>;

    fn encode(version: Option<Version>) -> String {
        version.map(Version::encode).unwrap_or_default()
    }

    fn decode(text: &str) -> Option<Option<Version>> {
        Some(Version::decode(text))
    }
}

/// The foreground, the background and the 16 ANSI colours, as `rrggbb` words. Any other word keeps
/// its place, and stands for the default colour.
#[derive(Debug)]
pub struct Colours;

impl Codec for Colours {
    type Value<'a> = Vec<Option<[u8; 3]>>;

    fn encode(colours: Self::Value<'_>) -> String {
        let word = |colour: Option<[u8; 3]>| match colour {
            Some([r, g, b]) => format!("{r:02x}{g:02x}{b:02x}"),
            None => "-".into(),
        };
        Vec::from_iter(colours.into_iter().map(word)).join(" ")
    }

    fn decode(text: &str) -> Option<Self::Value<'_>> {
        let colour = |word| {
            let [_, r, g, b] = u32::from_str_radix(word, 16).ok()?.to_be_bytes();
            Some([r, g, b])
        };
        Some(text.split_whitespace().map(colour).collect())
    }
}

/// Why the user may not write a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unwritable {
    /// It is the user's own, and read-only.
    Mode,
    /// It or its directory is another user's.
    Owner,
    /// Its file system is read-only, so `sudo` does not help.
    FileSystem,
}

impl Unwritable {
    const fn word(self) -> &'static str {
        match self {
            Self::Mode => "mode",
            Self::Owner => "owner",
            Self::FileSystem => "file-system",
        }
    }
}

impl Codec for Unwritable {
    type Value<'a> = Self;

    fn encode(reason: Self) -> String {
        reason.word().into()
    }

    fn decode(text: &str) -> Option<Self> {
        let all = [Self::Mode, Self::Owner, Self::FileSystem];
        all.into_iter().find(|reason| reason.word() == text)
    }
}

impl Codec for Comparison {
    type Value<'a> = Self;

    fn encode(comparison: Self) -> String {
        comparison.to_setting()
    }

    fn decode(text: &str) -> Option<Self> {
        Self::from_setting(text)
    }
}

/// The line, the column, the length and two lines for each fold, separated by spaces.
impl Codec for Place {
    type Value<'a> = Self;

    fn encode(place: Self) -> String {
        let mut text = format!("{} {} {}", place.line, place.column, place.len);
        for [header, last] in place.folds {
            text += &format!(" {header} {last}");
        }
        text
    }

    fn decode(text: &str) -> Option<Self> {
        let numbers = text.split_whitespace().map(|word| word.parse().ok());
        let numbers: Vec<u64> = numbers.collect::<Option<_>>()?;
        let (&[line, column, len], folds) = numbers.split_first_chunk()?;
        Some(Self {
            line,
            column,
            len,
            folds: folds.as_chunks().0.into(),
        })
    }
}

/// A screen, as in `right:400 7 8 panel 12`.
#[derive(Debug)]
pub struct PaneWords;

impl Codec for PaneWords {
    type Value<'a> = Vec<PaneWord>;

    fn encode(words: Vec<PaneWord>) -> String {
        let spell = |word| match word {
            PaneWord::Window(id) => id.to_string(),
            PaneWord::Right(share) => format!("right:{share}"),
            PaneWord::Down(share) => format!("down:{share}"),
            PaneWord::Panel => "panel".into(),
            PaneWord::Unknown => String::new(),
        };
        Vec::from_iter(words.into_iter().map(spell)).join(" ")
    }

    fn decode(text: &str) -> Option<Vec<PaneWord>> {
        let read = |word| pane_word(word).unwrap_or(PaneWord::Unknown);
        Some(text.split_terminator(' ').map(read).collect())
    }
}

fn pane_word(word: &str) -> Option<PaneWord> {
    if word == "panel" {
        return Some(PaneWord::Panel);
    }
    match word.split_once(':') {
        Some(("right", share)) => share.parse().ok().map(PaneWord::Right),
        Some(("down", share)) => share.parse().ok().map(PaneWord::Down),
        Some(_) => None,
        None => WindowId::decode(word).map(PaneWord::Window),
    }
}

/// The two widths and perhaps the height, separated by spaces. A malformed size counts as none.
impl Codec for PanelSizes {
    type Value<'a> = Self;

    fn encode(sizes: Self) -> String {
        let [left, right] = sizes.widths;
        match sizes.bottom_rows {
            Some(rows) => format!("{left} {right} {rows}"),
            None => format!("{left} {right}"),
        }
    }

    fn decode(text: &str) -> Option<Self> {
        let mut sizes = text.split(' ').map(|word| word.parse().ok());
        Some(Self {
            widths: core::array::from_fn(|_| sizes.next().flatten().unwrap_or(0)),
            bottom_rows: sizes.next().flatten(),
        })
    }
}

const PROJECT_PANES_FORMAT: &str = "1";

/// The format's version, and a line for each field. The root is last, because it can have several.
impl Codec for ProjectPanes<'_> {
    type Value<'a> = ProjectPanes<'a>;

    fn encode(panes: ProjectPanes<'_>) -> String {
        let shown = PaneWords::encode(panes.shown);
        let active = panes.active.map(WindowId::encode).unwrap_or_default();
        [
            PROJECT_PANES_FORMAT,
            &shown,
            &active,
            panes.guests,
            panes.root,
        ]
        .join("\n")
    }

    fn decode(text: &str) -> Option<ProjectPanes<'_>> {
        let lines: Vec<_> = text.splitn(5, '\n').collect();
        let [PROJECT_PANES_FORMAT, shown, active, guests, root] = lines[..] else {
            return None;
        };
        Some(ProjectPanes {
            root,
            shown: PaneWords::decode(shown)?,
            active: WindowId::decode(active),
            guests,
        })
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;
    use core::fmt::Debug;

    use super::*;

    /// Sessions store these texts, so they must keep their meanings.
    #[track_caller]
    fn check<'a, C: Codec>(text: &'a str, value: C::Value<'a>)
    where
        C::Value<'a>: Debug + PartialEq,
    {
        assert_eq!(C::decode(text).as_ref(), Some(&value));
        assert_eq!(C::encode(value), text);
    }

    fn window(id: u64) -> PaneWord {
        PaneWord::Window(WindowId::new(id))
    }

    #[test]
    fn lists_keep_their_separators() {
        check::<Lines>("/a b\n/c", vec!["/a b", "/c"]);
        check::<Lines>("", vec![]);
        check::<RowIds>("a\nb\0\0c", vec!["a\nb", "", "c"]);

        let windows = vec![WindowId::new(4), WindowId::new(9)];
        check::<Windows>("4 9", windows.clone());
        assert_eq!(Windows::decode("4 x 9"), Some(windows));
    }

    #[test]
    fn labelled_lines_need_no_version() {
        check::<AppliedVersion>("12", Some(Version::new(12)));
        assert_eq!(AppliedVersion::decode("on"), Some(None));
    }

    #[test]
    fn a_malformed_colour_keeps_its_place() {
        check::<Colours>(
            "aabbcc 00010f",
            vec![Some([170, 187, 204]), Some([0, 1, 15])],
        );
        assert_eq!(
            Colours::decode(" red  ff"),
            Some(vec![None, Some([0, 0, 255])])
        );
    }

    #[test]
    fn the_reasons_for_an_unwritable_file_keep_their_words() {
        check::<Unwritable>("mode", Unwritable::Mode);
        check::<Unwritable>("owner", Unwritable::Owner);
        check::<Unwritable>("file-system", Unwritable::FileSystem);
    }

    #[test]
    fn a_place_is_only_numbers() {
        let stored = include_str!("../../../../../tests/data/file-place-1.txt").trim_end();
        let place = Place {
            line: 199,
            column: 4,
            len: 2592,
            folds: vec![[3, 9], [20, 31]],
        };
        check::<Place>(stored, place);
        assert_eq!(Place::decode("1 x 3"), None);
    }

    #[test]
    fn an_unknown_word_among_the_panes_hides_no_window() {
        let words = vec![
            PaneWord::Right(400),
            window(7),
            PaneWord::Down(500),
            window(8),
            window(9),
            PaneWord::Panel,
            window(12),
        ];
        check::<PaneWords>("right:400 7 down:500 8 9 panel 12", words);

        let later = vec![PaneWord::Unknown, window(1), PaneWord::Unknown, window(2)];
        assert_eq!(PaneWords::decode("left:500 1 tab 2"), Some(later));
    }

    #[test]
    fn the_height_of_the_bottom_panel_is_optional() {
        let sizes = |widths, bottom_rows| PanelSizes {
            widths,
            bottom_rows,
        };
        check::<PanelSizes>("40 0", sizes([40, 0], None));
        check::<PanelSizes>("0 0 17", sizes([0, 0], Some(17)));
        assert_eq!(PanelSizes::decode("x 30"), Some(sizes([0, 30], None)));
    }

    #[test]
    fn the_panes_of_a_project_have_a_format_version() {
        let panes = ProjectPanes {
            root: "/a\nb/",
            shown: vec![PaneWord::Down(500), window(1), window(2)],
            active: Some(WindowId::new(2)),
            guests: "2 5",
        };
        check::<ProjectPanes<'_>>("1\ndown:500 1 2\n2\n2 5\n/a\nb/", panes);

        let empty = ProjectPanes {
            root: "/a/",
            shown: vec![],
            active: None,
            guests: "",
        };
        check::<ProjectPanes<'_>>("1\n\n\n\n/a/", empty);
        assert_eq!(ProjectPanes::decode("2\n\n\n\n/a/"), None);
    }
}
