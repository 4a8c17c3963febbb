//! `Git`: lists the commands for a file, and runs one of them with the next key.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::overlays::{self, Popup};
use apex_sdk::{Call, Result};

const MODE: &str = "git";

/// A key, its command and its description, in four columns.
const KEYS: [(char, &str, &str); 30] = [
    ('g', "Status", "status"),
    ('c', "Commit", "commit"),
    ('s', "StageHunk", "stage hunk"),
    ('S', "Stage", "stage file"),
    ('u', "UnstageHunk", "unstage hunk"),
    ('U', "Unstage", "unstage file"),
    ('d', "InlineDiff", "diff in place"),
    ('D', "Diff", "compare"),
    ('b', "BlameFile", "blame file"),
    ('B', "Blame", "blame line"),
    ('l', "Log", "log"),
    ('r', "RevertHunk", "revert hunk"),
    ('h', "Git show", "line's commit"),
    ('H', "Git before", "earlier line"),
    ('v', "Git review", "review"),
    ('V', "Git seen", "mark as seen"),
    ('q', "Git back", "back to list"),
    ('x', "Git discard", "discard file"),
    ('n', "NextConflict", "next conflict"),
    ('a', "Both", "keep both"),
    ('o', "Ours", "keep ours"),
    ('t', "Theirs", "keep theirs"),
    ('m', "Git operation", "merge, rebase"),
    ('C', "Git commits", "amend, fixup"),
    ('w', "Git branches", "branches"),
    ('z', "Git stashes", "stashes"),
    ('p', "Git pull", "pull"),
    ('P', "Git push", "push"),
    ('f', "Git fetch", "fetch"),
    ('k', "Git cancel", "cancel transfer"),
];

pub fn open(call: &Call) -> Result {
    let binding = |(key, command, _): (char, &str, &str)| {
        let shift = if key.is_uppercase() { "Shift-" } else { "" };
        Binding {
            mode: Some(String::new()),
            ..Binding::to_command(&format!("{shift}{key}"), command)
        }
    };
    keymaps::bind(&Scope::Mode(MODE.into()), &KEYS.map(binding))?;
    keymaps::enter_mode(call.call, MODE)?;
    let cells = KEYS.map(|(key, _, description)| format!("{key}  {description:16}"));
    let rows = cells
        .chunks(4)
        .map(|row| row.concat().trim_end().to_owned());
    let popup = Popup {
        window: call.window,
        version: call.body()?.version,
        at: call.body_selection,
        text: Vec::from_iter(rows).join("\n"),
        emphasis: (0..0).into(),
        sticky: false,
    };
    overlays::show_popup(&popup).map(drop)
}
