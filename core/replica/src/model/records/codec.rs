//! The types of records' values and key parameters, and their encodings as text.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, GroupId, Version, WindowId};
use crate::model::access::Access;
use crate::model::alerts::Alerts;
use crate::model::keymap::Keymap;
use crate::model::panel::{Dock, Side};
use crate::model::rule::Rule;
use crate::model::tool::{Coverage, Launch, Standing, ToolRole};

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
#[non_exhaustive]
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
#[non_exhaustive]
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
#[non_exhaustive]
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
#[non_exhaustive]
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

impl Codec for ToolRole {
    type Value<'a> = Self;

    fn encode(role: Self) -> String {
        role.name().into()
    }

    fn decode(text: &str) -> Option<Self> {
        Self::named(text)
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
#[non_exhaustive]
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
#[non_exhaustive]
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
#[non_exhaustive]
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
