//! The keys of the tool's windows. One table both binds them and shows them.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::Row;
use apex_sdk::{Level, log};

/// A key, its command and its label. A key without a label is shown elsewhere, or is a synonym.
pub type Key = (&'static str, &'static str, &'static str);

pub const STATUS: &[Key] = &[
    ("s", "Stage", "stage"),
    ("u", "Unstage", "unstage"),
    ("d", "Diff", "diff"),
    ("x", "Git discard", "discard"),
    ("c", "Commit", "commit"),
    ("Shift-C", "Git commits", "amend…"),
    // With vim keys, `l` expands a section.
    ("g l", "Log", "log"),
    ("v", "Git review", "review"),
    ("b", "Git branches", "branch…"),
    ("z", "Git stashes", "stash…"),
    ("f", "Git fetch", "fetch"),
    ("m", "Git operation", "merge…"),
    ("p", "Git pull", "pull"),
    ("Shift-P", "Git push", "push"),
    ("Shift-F", "Git remotes", "remote…"),
    ("q", "Status", "close"),
    ("Enter", "GitOpen", "open"),
    ("l", "Log", ""),
    ("o", "Ours", ""),
    ("t", "Theirs", ""),
];

pub const REVIEW: &[Key] = &[
    ("m", "Git seen", "seen"),
    ("o", "GitOpen", "open"),
    ("Enter", "Diff", "diff"),
    ("q", "Git back", "back"),
    ("d", "Diff", ""),
];

pub const LOG: &[Key] = &[
    ("Enter", "Diff", "show"),
    ("v", "Git review", "since"),
    ("m", "Git commits", "more…"),
    ("q", "Git back", "close"),
];

/// The keys of the comparison. Which of them it shows depends on what it compares.
pub const DIFF: &[Key] = &[
    ("s", "StageHunk", ""),
    ("u", "UnstageHunk", ""),
    ("x", "Git discard", ""),
    ("Shift-S", "Stage", ""),
    ("Shift-U", "Unstage", ""),
    ("n", "NextHunk", ""),
    ("p", "PrevHunk", ""),
    ("c", "Commit", ""),
    ("m", "Git seen", ""),
    ("b", "Git show", ""),
    ("Shift-B", "Git before", ""),
    ("Enter", "GitOpen", ""),
    ("q", "Git back", ""),
];

/// Binds a window's keys. Its commands work without them, so a failure is only logged.
pub fn bind(window: &str, keys: &[Key]) {
    let keys = Vec::from_iter(keys.iter().map(|it| Binding::to_command(it.0, it.1)));
    if let Err(error) = keymaps::bind(&Scope::Output(window.into()), &keys) {
        log(Level::Warning, &error.message);
    }
}

/// Lists the keys that have labels.
pub fn rows(keys: &[Key], column_count: usize) -> Vec<Row> {
    let cell =
        |(key, _, label): &Key| format!("{} {label}", key.replace("Shift-", "").replace(' ', ""));
    let cells = Vec::from_iter(keys.iter().filter(|it| !it.2.is_empty()).map(cell));
    let row = |cells: &[String]| {
        let text = String::from_iter(cells.iter().map(|cell| format!("{cell:11} ")));
        Row::new(format!("keys {}", cells[0]), 0).text(text.trim_end(), "ui.virtual")
    };
    cells.chunks(column_count).map(row).collect()
}
