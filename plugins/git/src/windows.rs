//! The tool's own windows. Each is named after its repository, so a new instance can take it over.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::proposals::Change;
use apex_sdk::{BufferInfo, Level, Result, log, show_output};

use crate::repository::Repository;
use crate::tasks;

/// The most text that a window is given, which is half of what a proposal can hold.
const TEXT_LEN_MAX: usize = 2 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The panel.
    Status,
    /// The changes of a buffer.
    Diff,
    /// The changes on disk that can be staged.
    Unstaged,
    /// The changes that can be unstaged.
    Staged,
    /// An earlier commit.
    Show,
}

const SUFFIXES: [(Kind, &str); 5] = [
    (Kind::Status, "/+Status"),
    (Kind::Diff, "/+Diff"),
    (Kind::Unstaged, "/+Unstaged"),
    (Kind::Staged, "/+Staged"),
    (Kind::Show, "/+Show"),
];

impl Kind {
    /// Recognizes one of the tool's windows by its buffer.
    pub fn of(buffer: &BufferInfo) -> Option<(Self, Repository)> {
        SUFFIXES.iter().find_map(|(kind, suffix)| {
            let root = buffer.name.strip_suffix(suffix)?.into();
            (!buffer.is_file()).then_some((*kind, Repository { root }))
        })
    }

    pub fn name(self, root: &str) -> String {
        format!("{root}{}", SUFFIXES[self as usize].1)
    }

    /// Opens the window with a text, and gives it the keyboard at a position.
    pub async fn show(self, root: &str, mut text: String, at: usize) -> Result {
        if text.len() > TEXT_LEN_MAX {
            text.truncate(text.floor_char_boundary(TEXT_LEN_MAX));
            // Part of a hunk must not pass for the whole.
            text.truncate(text.rfind("\n@@ ").unwrap_or(0));
            text += "\ndiff truncated at 2 MiB\n";
        }
        let address = format!("#{}", at.min(text.chars().count()));
        self.bind_keys(root);
        let landed = tasks::decided(show_output(&self.name(root), text)?).await?;
        let show = [Change::Show((landed[0].buffer, address))];
        tasks::propose(&show).await.map(drop)
    }

    /// Binds the window's keys. Its commands work without them, so a failure is only logged.
    pub fn bind_keys(self, root: &str) {
        let keys = self.keys().iter();
        let keys: Vec<_> = keys.map(|it| Binding::to_command(it.0, it.1)).collect();
        if let Err(error) = keymaps::bind(&Scope::Output(self.name(root)), &keys) {
            log(Level::Warning, &error.message);
        }
    }

    fn keys(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Status => &[
                ("s", "Stage"),
                ("u", "Unstage"),
                ("d", "Diff"),
                ("c", "Commit"),
                ("l", "Log"),
                ("m", "Git operation"),
                ("o", "Ours"),
                ("t", "Theirs"),
                ("q", "Status"),
            ],
            Self::Unstaged | Self::Staged => &[
                ("Enter", "GitOpen"),
                ("s", "StageHunk"),
                ("u", "UnstageHunk"),
                ("Shift-S", "Stage"),
                ("Shift-U", "Unstage"),
                ("n", "NextHunk"),
                ("p", "PrevHunk"),
                ("c", "Commit"),
                ("q", "Status"),
            ],
            Self::Diff | Self::Show => &[],
        }
    }
}
