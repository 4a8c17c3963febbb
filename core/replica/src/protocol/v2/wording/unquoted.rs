//! Advice that was released without backticks around its commands.
//!
//! Scripts may match these messages and older daemons still send them, so they keep their wording.
//! A new message quotes its commands, and needs no row here.

use alloc::string::String;

/// Each phrase as it is sent, and as a user of the menu gets it.
#[rustfmt::skip]
const PHRASES: &[[&str; 2]] = &[
    ["; Changes lists them", "; see `Changes`"],
    ["; Ctrl-F5 starts one, Shift-F5 closes the debugger", "; choose `Debug` or `DebugStop`"],
    ["; Del closes its window", "; choose `Del`"],
    ["; Exit again to quit", "; `Exit` again to leave"],
    ["; F6 pauses it", "; choose `Pause` first"],
    ["; Get reads it, Put! overwrites it", "; choose `Get` or `Put!`"],
    ["; Get reloads it", "; `Get` reads the rest"],
    ["; Put it first", "; save it first"],
    ["; Put or Get it", "; save or reload it"],
    ["; Put! ", "; `Put!` "],
    ["; Putall saves them", "; choose `Putall`"],
    ["; Redo or Merge keeps", "; `Redo` or `Merge` keeps"],
    ["; add it with Stage", "; add it with `Stage`"],
    ["; choose that with Encoding", "; choose that with `Encoding`"],
    ["; run Changes,", "; choose `Changes`,"],
    ["; run Compare to", "; choose `Compare` to"],
    ["; run Get or Merge", "; choose `Get` or `Merge`"],
    ["; run Merge in", "; choose `Merge` in"],
    ["; run Merge or Get", "; choose `Merge` or `Get`"],
    ["; run Revert again", "; try again"],
    ["; run Trust to change that", "; `Trust` changes that"],
    ["; save it with Put NAME", "; choose `Put NAME` first"],
    ["; see Notices", "; see `Notices`"],
    ["; the next Put will", "; the next save will"],
    ["; try Put again", "; save again"],
    ["; use Snarf to copy it", "; you can `Snarf` it"],
    ["; use Stage or StageHunk", "; choose `Stage` or `StageHunk`"],
    [", Put! overwrites them", ", `Put!` overwrites them"],
    [", or use Put! to overwrite it", ", or close that window"],
    [". Save all (Putall) saves, Undo reverts.", "; choose `Putall` or `Undo`"],
    ["Get again: disconnected", "reload again: disconnected"],
    ["Put again: disconnected", "save again: disconnected"],
    ["so save it with Put!", "so choose `Put!`"],
    ["trusted project; run Trust", "trusted project; choose `Trust`"],
];

/// Returns the message with those commands in backticks.
#[must_use]
pub fn quote_commands(message: &str) -> String {
    let mut text = String::from(message);
    for [sent, quoted] in PHRASES {
        if text.contains(sent) {
            text = text.replace(sent, quoted);
        }
    }
    text
}
