//! The tool's panels and comparisons. Each is named after its repository.

use apex_sdk::panels::{self, Panel, Table, TableRow};
use apex_sdk::{BufferInfo, Call, Result, comparisons};

use crate::repository::Repository;
use crate::{keys, output};

const LEFT: u32 = 0;
const BOTTOM: u32 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Status,
    Review,
    Log,
    /// The comparison.
    Diff,
    /// The log of git's commands.
    Output,
}

const SUFFIXES: [(Kind, &str); 5] = [
    (Kind::Status, "/+Status"),
    (Kind::Review, "/+Review"),
    (Kind::Log, "/+Log"),
    (Kind::Diff, "/+Diff"),
    (Kind::Output, output::SUFFIX),
];

impl Kind {
    /// Recognizes one of the tool's windows by its buffer.
    pub fn of(buffer: &BufferInfo) -> Option<(Self, Repository)> {
        Self::named(&buffer.name).filter(|_| !buffer.is_file())
    }

    pub fn named(name: &str) -> Option<(Self, Repository)> {
        let name = name.trim_end_matches(|it: char| it.is_ascii_digit());
        SUFFIXES.iter().find_map(|(kind, suffix)| {
            let root = name.strip_suffix(suffix)?.into();
            Some((*kind, Repository { root }))
        })
    }

    pub fn name(self, root: &str) -> String {
        format!("{root}{}", SUFFIXES[self as usize].1)
    }

    /// Returns whether this is an open panel.
    pub fn is_open(self, root: &str) -> bool {
        panels::window_of(&self.name(root)).is_some()
    }

    /// Opens a panel, or replaces its rows. With a command, it takes the keyboard.
    pub fn show_panel(
        self,
        root: &str,
        rows: &[TableRow],
        current: Option<&str>,
        focus: Option<&Call>,
    ) -> Result {
        self.bind_panel(root)?;
        let activate = match self {
            Self::Status => "Git click",
            _ => "Diff",
        };
        let options = Panel {
            name: self.name(root),
            side: if self == Self::Log { BOTTOM } else { LEFT },
            size: 0,
            activate: activate.into(),
            toggle: String::new(),
        };
        let table = Table {
            multiple: self == Self::Status,
            ..options.into()
        };
        panels::show_table(&table, rows, current, focus.map(|it| it.call))
    }

    /// Binds a panel's keys, and has the comparison follow its rows.
    pub fn bind_panel(self, root: &str) -> Result {
        let keys = match self {
            Self::Status => keys::STATUS,
            Self::Review => keys::REVIEW,
            Self::Log => keys::LOG,
            Self::Diff => keys::DIFF,
            Self::Output => keys::OUTPUT,
        };
        keys::bind(&self.name(root), keys);
        comparisons::follow_rows(&self.name(root), "Git row")
    }
}
