//! The keys of the tool's windows. The manifest has the labels of their commands, and the menu.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::{Call, Level, log};

/// The last argument of a command that a button runs on its own conflict or hunk.
pub const AT_BUTTON: &str = "--button";

/// A key and its command. Of two keys for a command, the first is shown.
pub type Key = (&'static str, &'static str);

pub const STATUS: &[Key] = &[
    ("s", "Stage"),
    ("u", "Unstage"),
    ("d", "Diff"),
    ("x", "Git discard"),
    ("c", "Commit"),
    ("Shift-Z", "Git undo"),
    ("Shift-C", "Git commits"),
    ("v", "Git review"),
    ("b", "Git branches"),
    ("z", "Git stashes"),
    ("f", "Git fetch"),
    ("m", "Git operation"),
    ("p", "Git pull"),
    ("Shift-P", "Git push"),
    ("Shift-F", "Git remotes"),
    ("Enter", "GitOpen"),
    ("l", "Log"),
    // With vim keys, `l` and `L` are motions.
    ("g l", "Log"),
    ("Shift-L", "Git log"),
    ("g Shift-L", "Git log"),
    ("o", "Ours"),
    ("t", "Theirs"),
];

pub const REVIEW: &[Key] = &[
    ("m", "Git seen"),
    ("o", "GitOpen"),
    ("Shift-O", "Git file-before"),
    ("a", "Git file-at"),
    ("Enter", "Diff"),
    ("q", "Git back"),
    ("d", "Diff"),
];

pub const LOG: &[Key] = &[
    ("Enter", "Diff"),
    ("Shift-K", "Git move-up"),
    ("Shift-J", "Git move-down"),
    ("s", "Git squash"),
    ("f", "Git fold"),
    ("r", "Git reword"),
    ("d", "Git drop"),
    ("e", "Git edit"),
    ("x", "Git reset"),
    ("Shift-Z", "Git undo"),
    ("m", "Git commits"),
    ("v", "Git review"),
    ("q", "Git back"),
];

pub const OUTPUT: &[Key] = &[("Enter", "GitOpen")];

pub const DIFF: &[Key] = &[
    ("s", "StageHunk"),
    ("u", "UnstageHunk"),
    ("x", "Git discard"),
    ("Shift-S", "Stage"),
    ("Shift-U", "Unstage"),
    ("n", "NextHunk"),
    ("p", "PrevHunk"),
    ("c", "Commit"),
    ("Shift-Z", "Git undo"),
    ("m", "Git seen"),
    ("b", "Git show"),
    ("Shift-B", "Git before"),
    // These keys work only while they are listed, and a listed Enter would promise more.
    ("o", "GitOpen"),
    ("Enter", "GitOpen"),
    ("Shift-O", "Git file-before"),
    ("a", "Git file-at"),
    ("q", "Git back"),
];

/// Binds a window's keys. Its commands work without them, so a failure is only logged.
pub fn bind(window: &str, keys: &[Key]) {
    let keys = Vec::from_iter(keys.iter().map(|it| Binding::to_command(it.0, it.1)));
    if let Err(error) = keymaps::bind(&Scope::Output(window.into()), &keys) {
        log(Level::Warning, &error.message);
    }
}

pub fn is_button(call: &Call) -> bool {
    call.text.split_whitespace().next_back() == Some(AT_BUTTON)
}
