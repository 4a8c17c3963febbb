//! The table of actions. The default keys, the names in `keys.toml`, the palette, the help and the
//! manual all follow from it.
//!
//! To add an action, add a row. It names one of:
//!
//! - an [`Edit`], which acts at the selections, can wait in the queue of pending input, and can be
//!   repeated. For a function of `apex_core::editing`, use `change` or `select`. Tools may run
//!   these and `text`, but not an `edit`, which can use the clipboard;
//! - a command line;
//! - a function of the UI, which runs at once. With `ask`, it returns an intent for another part.

use std::borrow::Cow;

use apex_core::editing::motion::{Target, go};
use apex_core::editing::typing::{self, Extent};
use apex_core::editing::{
    Context, Plan, PlanError, Selections, case, comment, cursors, lines, pairs, reflow,
};
use apex_core::exec::Invocation;
use apex_core::ids::ViewId;

use super::connection;
use super::settings;
use super::sync::awaited;
use crate::app::browser::menu::Subject;
use crate::app::browser::transfer;
use crate::app::comparison::actions::{self as comparison, Taking};
use crate::app::comparison::take_changes;
use crate::app::editor::folding;
use crate::app::events::Effect;
use crate::app::failure::{Result, miss};
use crate::app::intent::{Intent, built_in, on_selection};
use crate::app::router::{Function, Router, Work};
use crate::app::terminal;
use crate::app::windows::{self, panes, scroll};
use crate::app::workspace::Workspace;
use crate::input::keymap::Keymap;
use crate::input::{
    Action, Button, Definition, Direction, Edit, Erase, Input, Motion, TextFunction, ToolUse,
};
use crate::layout::tree::Axis;

/// The groups, and the rows in each, are in the order of their use to a newcomer.
#[rustfmt::skip]
const TABLE: &[(&str, &[Row])] = &[
    ("Essentials", &[
        command("palette", "Alt-P, Ctrl-Shift-P", "find a command or action by name", "Palette")
            .in_acme("Alt-P").in_terminal("Alt-Shift-P, Ctrl-Shift-P").reserved(),
        call("command-line", "F8, Alt-X", "type a command; Tab completes, Up recalls",
            |ui, _| { ui.overlays.open_command_line(""); Ok(()) }).reserved(),
        call("help", "F1", "show or close the main keys",
            |ui, ws| ui.help.toggle(ws, &ui.bindings)).reserved(),
        command("save", "Ctrl-S", "save the file", "Put"),
        command("quit", "Ctrl-Q", "exit the UI", "Exit").reserved(),
        command("undo", "Ctrl-Z", "undo the last change", "Undo"),
        command("redo", "Ctrl-Y, Alt-Z", "redo the last undone change", "Redo"),
        edit("cut", "Ctrl-X", "cut the selection, or the line", Edit::Cut),
        edit("copy", "Ctrl-C", "copy the selection, or the line", Edit::Copy),
        edit("paste", "Ctrl-V", "paste the clipboard", Edit::Paste { selects: false })
            .in_terminal("Alt-Shift-V"),
        edit("escape", "Esc", "cancel or deselect; in a tag, select the typed text", Edit::Escape)
            .reserved(),
        call("execute", "F5, Alt-Enter, Alt-E", "execute the selection or word (B2)",
            |ui, ws| ui.execute(ws, None)),
        ask("look", "F6, Alt-L", "open or search for the selection or word (B3)",
            |_, ws| on_selection(ws, |view, at| Invocation::Look { view, at })),
    ]),
    ("Searching and jumping", &[
        ask("find", "Ctrl-F", "search as you type; Enter accepts, Esc cancels", find),
        call("next-match", "Ctrl-N, F3", "go to the next match",
            |ui, ws| ui.overlays.search.step(ws, true).map(|note| ws.info(note))).in_acme("Ctrl-N"),
        call("previous-match", "Ctrl-B, Shift-F3", "go to the previous match",
            |ui, ws| ui.overlays.search.step(ws, false).map(|note| ws.info(note))),
        call("replace", "Ctrl-R, Ctrl-H", "replace, asking at each match",
            |ui, ws| ui.overlays.search.open(ws, true)).in_acme("Ctrl-R"),
        call("toggle-regex", "", "switch searches between text and regular expressions",
            |ui, ws| { ui.overlays.search.toggle_regex(ws); Ok(()) }),
        ask("look-back", "Shift-F6", "search backwards for the selection or word",
            |_, ws| on_selection(ws, |view, at| Invocation::LookBack { view, at })),
        call("go-to-line", "Ctrl-G", "go to a line",
            |ui, _| { ui.overlays.open_command_line(":"); Ok(()) }),
        text("matching-bracket", "Ctrl-]", "go to the matching bracket", Edit::MatchingBracket),
        ask("jump-back", "Ctrl-O", "go back to before the last jump",
            |ui, ws| ui.jumps.go(ws, true)),
        ask("jump-forward", "Alt-I", "go forward in the jump history",
            |ui, ws| ui.jumps.go(ws, false)),
        call("trust-question", "Alt-Shift-Y, Alt-Shift-N", "show the question about trust again",
            |ui, ws| ui.overlays.protected.trust.reopen(ws)).reserved(),
        call("answer-question", "", "open the question of a tool or a program",
            |ui, ws| ui.overlays.protected.open_announced(ws)),
        command("build", "Alt-B", "build the project", "Build"),
        command("next-error", "Alt-.", "go to the next error or location", "NextError"),
        command("previous-error", "Alt-,", "go to the previous error or location", "PrevError"),
    ]),
    ("Editing", &[
        call("complete", "Ctrl-Space, Insert", "complete a word or file name", complete),
        text("newline", "Enter, Shift-Enter, Ctrl-J", "insert a line break", Edit::Newline),
        text("tab", "Tab, Ctrl-I", "indent at the cursor, or indent the selected lines", Edit::Tab),
        text("delete-back", "Backspace, Shift-Backspace", "delete the previous character",
            Edit::Erase(Erase::Char)).in_acme("Backspace, Ctrl-H, Shift-Backspace"),
        text("delete-forward", "Delete", "delete the next character", Edit::Erase(Erase::Next)),
        text("delete-word", "Ctrl-W, Alt-Backspace, Ctrl-Backspace", "delete the previous word",
            Edit::Erase(Erase::Word)),
        change("delete-next-word", "Ctrl-Delete, Alt-Delete", "delete the next word",
            |cx| Ok(typing::erase(cx, Extent::NextWord))),
        text("delete-to-line-start", "Ctrl-U", "delete to the start of the line",
            Edit::Erase(Erase::Line)),
        change("upper-case", "Alt-H U", "change to upper case",
            |cx| Ok(case::change(cx, str::to_uppercase))),
        change("lower-case", "Alt-H Shift-U", "change to lower case",
            |cx| Ok(case::change(cx, str::to_lowercase))),
        change("title-case", "Alt-H T", "change to title case",
            |cx| Ok(case::change(cx, case::to_titlecase))),
        change("reflow", "Alt-H W", "reflow (rewrap) the text", reflow::reflow),
    ]),
    ("Repeating", &[
        call("repeat-edit", "Alt-', Alt-H .", "repeat the last edit",
            |ui, ws| ui.macros.repeat_edit(ws, &mut ui.gate.queue)),
        call("record-macro", "Alt-H Q", "record a macro, or stop",
            |ui, ws| { ui.macros.toggle_recording(ws); Ok(()) }),
        call("play-macro", "Alt-H P", "play the macro",
            |ui, ws| ui.macros.play(ws, &mut ui.gate.queue)),
    ]),
    ("Lines", &[
        change("toggle-comment", "Ctrl-/, Alt-;", "comment or uncomment the lines",
            comment::toggle),
        change("indent", "", "indent the lines", |cx| Ok(lines::indent(cx))),
        change("outdent", "Shift-Tab, Alt-Tab", "unindent the lines",
            |cx| Ok(typing::back_tab(cx))),
        change("move-line-up", "Ctrl-Up", "move the lines up", |cx| Ok(lines::shift(cx, true))),
        change("move-line-down", "Ctrl-Down", "move the lines down",
            |cx| Ok(lines::shift(cx, false))),
        change("duplicate-line", "Alt-Y", "duplicate the lines", |cx| Ok(lines::duplicate(cx))),
        change("delete-line", "Alt-H K, Ctrl-Shift-K", "delete the lines",
            |cx| Ok(lines::delete(cx))),
        change("open-line-below", "Alt-H O, Ctrl-Enter", "start a new line below",
            |cx| Ok(typing::open_below(cx))),
        change("open-line-above", "Alt-H Shift-O, Ctrl-Shift-Enter", "start a new line above",
            |cx| Ok(typing::open_above(cx))),
        change("join-lines", "Alt-H J", "join the lines", |cx| Ok(lines::join(cx))),
        change("sort-lines", "Alt-H Shift-S", "sort the lines, or the file",
            |cx| Ok(lines::sort(cx))),
    ]),
    ("Selections", &[
        text("select-all", "Ctrl-A, Alt-A", "select all", Edit::SelectAll).in_acme("Alt-A"),
        select("select-line", "Alt-H L", "select the line, or one more",
            |cx| Ok(lines::select(cx))),
        select("select-next", "Ctrl-D", "select the word, then add its next occurrence",
            cursors::add_next_occurrence),
        select("skip-occurrence", "Alt-H D", "skip this occurrence",
            cursors::skip_occurrence),
        select("select-all-occurrences", "Alt-H A, Ctrl-Shift-L",
            "select all occurrences", cursors::select_occurrences),
        select("split-into-lines", "Alt-H I, Alt-Shift-I", "split into lines",
            cursors::split_into_lines),
        select("add-cursor-above", "Ctrl-Alt-Up, Ctrl-Shift-Up, Alt-H Up", "add a cursor above",
            |cx| cursors::add_on_next_line(cx, true)),
        select("add-cursor-below", "Ctrl-Alt-Down, Ctrl-Shift-Down, Alt-H Down",
            "add a cursor below", |cx| cursors::add_on_next_line(cx, false)),
        select("select-block-up", "Ctrl-Alt-Shift-Up, Alt-H Shift-Up",
            "select a block up", |cx| cursors::extend_block(cx, -1, 0)),
        select("select-block-down", "Ctrl-Alt-Shift-Down, Alt-H Shift-Down",
            "select a block down", |cx| cursors::extend_block(cx, 1, 0)),
        select("select-block-left", "Ctrl-Alt-Shift-Left, Alt-H Shift-Left",
            "select a block left", |cx| cursors::extend_block(cx, 0, -1)),
        select("select-block-right", "Ctrl-Alt-Shift-Right, Alt-H Shift-Right",
            "select a block right", |cx| cursors::extend_block(cx, 0, 1)),
    ]),
    ("Brackets and quotes", &[
        change("surround-parentheses", "Alt-H S (", "surround with, or change the pair to, ( )",
            |cx| pairs::surround(cx, '(')),
        change("surround-brackets", "Alt-H S [", "surround with, or change the pair to, [ ]",
            |cx| pairs::surround(cx, '[')),
        change("surround-braces", "Alt-H S {", "surround with, or change the pair to, { }",
            |cx| pairs::surround(cx, '{')),
        change("surround-double-quotes", "Alt-H S \"",
            "surround with, or change the pair to, double quotes", |cx| pairs::surround(cx, '"')),
        change("surround-single-quotes", "Alt-H S '",
            "surround with, or change the pair to, single quotes", |cx| pairs::surround(cx, '\'')),
        change("surround-backticks", "Alt-H S `",
            "surround with, or change the pair to, backticks", |cx| pairs::surround(cx, '`')),
        change("remove-surround", "Alt-H S D", "remove the enclosing brackets or quotes",
            pairs::unwrap),
    ]),
    ("Folding", &[
        call("toggle-fold", "Alt-Shift-H, Alt-H F F", "fold or unfold the block",
            |_, ws| folding::toggle(ws)),
        call("fold", "Alt-H F Left", "fold the block, then its parent", |_, ws| folding::fold(ws)),
        call("unfold", "Alt-H F Right", "unfold the block", |_, ws| folding::unfold(ws)),
        call("fold-all", "Alt-H F A", "fold all blocks", |_, ws| folding::fold_all(ws)),
        call("unfold-all", "Alt-H F U", "unfold all blocks", |_, ws| folding::unfold_all(ws)),
    ]),
    ("Windows", &[
        command("windows", "Alt-W", "switch to an open window", "Windows")
            .in_terminal("Alt-Shift-W"),
        call("previous-file", "Alt-Shift-L, Ctrl-^, Ctrl-Tab", "return to the last used file",
            |_, ws| windows::show_previous(ws)).in_terminal("Alt-Shift-L"),
        call("recent-files", "Alt-Shift-R", "reopen a recent file", show_recent_files),
        call("projects", "Alt-H R", "switch to another project, or any open file",
            |ui, ws| { ui.overlays.dialogs.show_projects(ws); Ok(()) }),
        call("next-window", "Ctrl-PageDown", "go to the next open file",
            |_, ws| windows::step(ws, true)),
        call("previous-window", "Ctrl-PageUp", "go to the previous open file",
            |_, ws| windows::step(ws, false)),
        command("new-window", "Alt-N", "open an empty window", "New"),
        command("close-window", "Alt-D", "close the window", "Del"),
        command("close-others", "Alt-Shift-D", "close the other files that are saved", "Delothers"),
        call("abort-wait", "Alt-H X", "make the program that waits for the file fail",
            |_, ws| awaited::abort_focused(ws)),
        call("toggle-panel", "Alt-Shift-E", "show or hide the output panel",
            |ui, ws| ui.panel.toggle(ws)).in_terminal("Alt-Shift-E"),
        ask("split-right", "Alt-3, Ctrl-\\", "split the pane side by side",
            |_, ws| panes::split(ws, Axis::Right)).in_terminal("Alt-|"),
        ask("split-down", "Alt-2", "split the pane top and bottom",
            |_, ws| panes::split(ws, Axis::Down)),
        call("next-pane", "", "go to the next pane", |_, ws| { windows::focus_next(ws); Ok(()) }),
        call("previous-pane", "", "return to the last used pane",
            |_, ws| windows::focus_previous(ws)),
        ask("close-pane", "Alt-0", "close the pane, but not its file", |_, ws| panes::close(ws)),
        call("close-other-panes", "Alt-1", "keep only this pane", |_, ws| panes::close_others(ws)),
        call("zoom-window", "Alt-F", "fill the screen with the pane, or stop (B3 on its box)",
            |_, ws| windows::grow_focused(ws, Button::Third)).in_terminal("Alt-Shift-F"),
        call("wider", "Alt->", "make the pane wider",
            |_, ws| panes::resize_focused(ws, Axis::Right, true)),
        call("narrower", "Alt-<", "make the pane narrower",
            |_, ws| panes::resize_focused(ws, Axis::Right, false)),
        call("grow-window", "Alt-G, Alt-+", "make the pane taller (B1 on its box)",
            |_, ws| windows::grow_focused(ws, Button::First)),
        call("shrink-window", "Alt-Shift-G, Alt--", "make the pane shorter",
            |_, ws| panes::resize_focused(ws, Axis::Down, false)),
        call("maximize-window", "Alt-M", "maximize the window (B2 on its box)",
            |_, ws| windows::grow_focused(ws, Button::Second)),
        command("split-window", "", "open a second window on the buffer", "Zerox"),
        command("new-column", "Alt-C", "add a column, or an empty pane on the right", "Newcol"),
        call("focus-tag", "F4, Alt-T", "switch between tag and body",
            |_, ws| { windows::tag_or_body(ws); Ok(()) }),
        call("focus-column-tag", "Alt-K", "go to the column's tag",
            |_, ws| { windows::focus_column_tag(ws); Ok(()) }),
        call("focus-top-row", "Alt-O", "go to the session's tag",
            |_, ws| { ws.set_focus(ViewId::Top); Ok(()) }),
        call("focus-up", "Alt-Up", "go to the pane above",
            |_, ws| windows::focus_towards(ws, Direction::Up)),
        call("focus-down", "Alt-Down", "go to the pane below",
            |_, ws| windows::focus_towards(ws, Direction::Down)),
        call("focus-left", "Alt-Left", "go to the pane or file on the left",
            |_, ws| windows::focus_towards(ws, Direction::Left)),
        call("focus-right", "Alt-Right", "go to the pane or file on the right",
            |_, ws| windows::focus_towards(ws, Direction::Right)),
        call("move-window-up", "Alt-Shift-Up", "move the window up",
            |_, ws| windows::move_focused(ws, Direction::Up)),
        call("move-window-down", "Alt-Shift-Down", "move the window down",
            |_, ws| windows::move_focused(ws, Direction::Down)),
        call("move-window-left", "Alt-Shift-Left", "move the window left",
            |_, ws| windows::move_focused(ws, Direction::Left)),
        call("move-window-right", "Alt-Shift-Right", "move the window right",
            |_, ws| windows::move_focused(ws, Direction::Right)),
    ]),
    ("Comparisons", &[
        call("next-change", "", "go to the next change of a comparison",
            |ui, ws| ui.comparison.step_to_change(ws, true)),
        call("previous-change", "", "go to the previous change of a comparison",
            |ui, ws| ui.comparison.step_to_change(ws, false)),
        call("take-change", "", "take the change from the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::Selected)),
        call("give-change", "", "give the change to the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::Give)),
        call("take-all-changes", "", "take all changes from the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::All)),
        call("other-side", "", "go to the other side", |_, ws| comparison::switch_side(ws)),
        call("next-compared-file", "", "compare the next row of the list",
            |_, ws| comparison::step_file(ws, true)),
        call("previous-compared-file", "", "compare the previous row of the list",
            |_, ws| comparison::step_file(ws, false)),
        call("toggle-inline", "", "compare inline or side by side",
            |_, ws| comparison::toggle_inline(ws)),
        ask("close-comparison", "", "close the comparison", |_, ws| comparison::close(ws)),
    ]),
    ("File history", &[
        ask("file-history", "Alt-H H", "list the file's earlier versions",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History"))))),
        ask("project-history", "Alt-H Shift-H", "list changed and deleted files",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History since"))))),
        call("mark-history", "Alt-H M", "name this moment",
            |ui, _| { ui.overlays.open_command_line("History mark "); Ok(()) }),
        ask("forget-history", "", "erase the file's earlier versions",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History forget"))))),
    ]),
    ("Sessions and messages", &[
        command("sessions", "Alt-S", "switch to another session", "Sessions")
            .in_terminal("Alt-Shift-S"),
        call("take-over", "", "take over the session from another UI (a watcher's F2)",
            |_, ws| connection::take_over(ws)).in_acme("F2"),
        command("notices", "Alt-!", "list messages from tools and apexd", "Notices")
            .in_acme("F3").in_terminal("Alt-!"),
        call("cancel-wait", "", "cancel what keys wait for, or resume typing (Shift-F2)",
            |_, _| miss("no keys are waiting")),
        call("execute-with-argument", "F7", "execute, passing the last selection (2-1 chord)",
            |ui, ws| ui.execute(ws, Some(ws.last_selection()))),
        call("allow-copy", "", "allow a program's request to set the clipboard",
            |ui, ws| ui.clipboard.accept_offer(ws))
            .in_acme("F9").in_terminal("Shift-F9").reserved(),
        call("toggle-wrap", "Alt-H Z", "wrap long lines, or cut them and scroll sideways",
            |_, ws| scroll::sideways::toggle(ws)),
        call("toggle-vim-keys", "", "switch vim keys on or off in this UI",
            |_, ws| { settings::toggle_vim_keys(ws); Ok(()) }),
        ask("open-keys", "", "open keys.toml to change key bindings",
            |ui, ws| settings::open_keys(ws, &ui.startup.opening)),
        call("context-menu", "", "open the context menu in a browser",
            |ui, ws| ui.clicks.menu.open(ws, &ui.bindings, Subject::Contents, None)),
        call("upload", "", "upload files from a browser", |_, ws| transfer::upload(ws)),
        call("download", "", "download the file in a browser", |_, ws| transfer::download(ws)),
        call("suspend", "", "stop the UI and return to the shell, until fg",
            |_, ws| { ws.effects.push(Effect::Suspend); Ok(()) }),
        call("redraw", "Ctrl-L", "redraw the screen",
            |_, ws| { ws.effects.push(Effect::Redraw); Ok(()) }),
    ]),
    ("Terminals", &[
        ask("toggle-terminal", "Alt-$, Ctrl-`, Alt-`", "show or hide the project's terminal",
            |_, ws| terminal::project::toggle(ws))
            .in_acme("").in_terminal("Alt-$, Ctrl-`, Alt-`"),
        call("copy-mode", "", "search and copy a terminal's output",
            |ui, ws| ui.overlays.copy_mode.enter(ws)).in_terminal("Alt-Shift-C"),
        call("scroll-page-up", "", "scroll up a page",
            |_, ws| { scroll::scroll_page(ws, ws.command_view(), false); Ok(()) })
            .in_terminal("Shift-PageUp"),
        call("scroll-page-down", "", "scroll down a page",
            |_, ws| { scroll::scroll_page(ws, ws.command_view(), true); Ok(()) })
            .in_terminal("Shift-PageDown"),
        call("previous-prompt", "", "scroll to the previous shell prompt",
            |_, ws| terminal::go_to_prompt(ws, ws.command_view(), false))
            .in_terminal("Ctrl-Shift-Up"),
        call("next-prompt", "", "scroll to the next shell prompt",
            |_, ws| terminal::go_to_prompt(ws, ws.command_view(), true))
            .in_terminal("Ctrl-Shift-Down"),
        call("send-next-key", "", "send the next key to the program",
            |ui, ws| { ui.bindings.quote_next_key(ws); Ok(()) }).in_terminal("Shift-F12"),
    ]),
    ("Moving the cursor", &[
        motion("cursor-left", "Left", "move left", Motion::Left),
        motion("cursor-right", "Right", "move right", Motion::Right),
        motion("cursor-up", "Up", "move up", Motion::Up),
        motion("cursor-down", "Down", "move down", Motion::Down),
        motion("cursor-word-left", "Ctrl-Left", "move a word left", Motion::WordLeft),
        motion("cursor-word-right", "Ctrl-Right", "move a word right", Motion::WordRight),
        motion("cursor-line-start", "Home", "move to the line's text, then to its start",
            Motion::LineStart).in_acme("Home, Ctrl-A"),
        motion("cursor-line-end", "End, Ctrl-E", "move to the line's end", Motion::LineEnd),
        select("cursor-paragraph-up", "Alt-{", "move a paragraph up",
            |cx| Ok(go(cx, Target::ParagraphUp, false))),
        select("cursor-paragraph-down", "Alt-}", "move a paragraph down",
            |cx| Ok(go(cx, Target::ParagraphDown, false))),
        motion("cursor-page-up", "PageUp", "move a page up", Motion::PageUp),
        motion("cursor-page-down", "PageDown", "move a page down", Motion::PageDown),
        motion("cursor-start", "Ctrl-Home", "move to the buffer's start", Motion::Start),
        motion("cursor-end", "Ctrl-End", "move to the buffer's end", Motion::End),
    ]),
    ("Extending the selection", &[
        extend("select-left", "Shift-Left", "select left", Motion::Left),
        extend("select-right", "Shift-Right", "select right", Motion::Right),
        extend("select-up", "Shift-Up", "select up", Motion::Up),
        extend("select-down", "Shift-Down", "select down", Motion::Down),
        extend("select-word-left", "Ctrl-Shift-Left", "select a word left", Motion::WordLeft),
        extend("select-word-right", "Ctrl-Shift-Right", "select a word right", Motion::WordRight),
        extend("select-line-start", "Shift-Home", "select to the line's start", Motion::LineStart),
        extend("select-line-end", "Shift-End", "select to the line's end", Motion::LineEnd),
        select("select-paragraph-up", "Alt-H {", "select a paragraph up",
            |cx| Ok(go(cx, Target::ParagraphUp, true))),
        select("select-paragraph-down", "Alt-H }", "select a paragraph down",
            |cx| Ok(go(cx, Target::ParagraphDown, true))),
        extend("select-page-up", "Shift-PageUp", "select a page up", Motion::PageUp),
        extend("select-page-down", "Shift-PageDown", "select a page down", Motion::PageDown),
        extend("select-start", "Ctrl-Shift-Home", "select to the buffer's start", Motion::Start),
        extend("select-end", "Ctrl-Shift-End", "select to the buffer's end", Motion::End),
    ]),
];

/// Returns the default key bindings.
#[must_use]
pub fn default_keymap() -> Keymap {
    let definitions = TABLE.iter().flat_map(|(group, rows)| {
        rows.iter().map(move |row| Definition {
            group,
            ..row.definition.clone()
        })
    });
    Keymap::new(definitions.collect())
}

/// Returns the function of each action that has one.
pub(crate) fn functions() -> impl Iterator<Item = (Action, Function)> {
    let rows = TABLE.iter().flat_map(|(_, rows)| *rows);
    rows.filter_map(|row| Some((Action(row.definition.name), row.function?)))
}

fn find(ui: &mut Router, ws: &mut Workspace) -> Result<Option<Intent>> {
    if ws.session.is_acme() && ws.copying != Some(ws.command_view()) {
        return Ok(ui.find.start(ws));
    }
    ui.overlays.search.open(ws, false).map(|()| None)
}

fn complete(ui: &mut Router, ws: &mut Workspace) -> Result {
    if !ui.overlays.assist.complete(ws) {
        ui.completer.complete_at_cursor(ws)?;
    }
    Ok(())
}

fn show_recent_files(ui: &mut Router, ws: &mut Workspace) -> Result {
    let items = ui.recent_files.items(ws);
    ui.overlays.dialogs.show_recent_files(ws, items);
    Ok(())
}

struct Row {
    definition: Definition,
    function: Option<Function>,
}

type Str = &'static str;
type Pure<T> = fn(&Context<'_>) -> Result<T, PlanError>;

impl Row {
    const fn new(name: Str, keys: Str, help: Str, input: Input) -> Self {
        let definition = Definition {
            name,
            group: "",
            help,
            keys,
            acme_keys: keys,
            terminal_keys: "",
            input,
            tools: ToolUse::Denied,
        };
        Self {
            definition,
            function: None,
        }
    }

    /// Gives the action other keys with the acme preset.
    const fn in_acme(mut self, keys: Str) -> Self {
        self.definition.acme_keys = keys;
        self
    }

    /// Adds keys that perform the action while a program in a terminal has the focus.
    const fn in_terminal(mut self, keys: Str) -> Self {
        self.definition.terminal_keys = keys;
        self
    }

    /// Keeps tools from binding the action's keys, whichever the user has chosen.
    const fn reserved(mut self) -> Self {
        self.definition.tools = ToolUse::Reserved;
        self
    }
}

const fn edit(name: Str, keys: Str, help: Str, edit: Edit) -> Row {
    Row::new(name, keys, help, Input::Edit(edit))
}

/// An edit that only moves, selects or changes text.
const fn text(name: Str, keys: Str, help: Str, edit: Edit) -> Row {
    let mut row = Row::new(name, keys, help, Input::Edit(edit));
    row.definition.tools = ToolUse::Allowed;
    row
}

const fn change(name: Str, keys: Str, help: Str, function: Pure<Plan>) -> Row {
    let function = TextFunction::new(name, function);
    text(name, keys, help, Edit::Change(function))
}

const fn select(name: Str, keys: Str, help: Str, function: Pure<Selections>) -> Row {
    let function = TextFunction::new(name, function);
    text(name, keys, help, Edit::Select(function))
}

const fn motion(name: Str, keys: Str, help: Str, motion: Motion) -> Row {
    text(name, keys, help, Edit::Move(motion))
}

const fn extend(name: Str, keys: Str, help: Str, motion: Motion) -> Row {
    text(name, keys, help, Edit::Extend(motion))
}

const fn command(name: Str, keys: Str, help: Str, line: Str) -> Row {
    Row::new(name, keys, help, Input::Command(Cow::Borrowed(line)))
}

const fn call(name: Str, keys: Str, help: Str, function: Work<()>) -> Row {
    action(name, keys, help, Function::Call(function))
}

const fn ask(name: Str, keys: Str, help: Str, function: Work<Option<Intent>>) -> Row {
    action(name, keys, help, Function::Ask(function))
}

const fn action(name: Str, keys: Str, help: Str, function: Function) -> Row {
    let mut row = Row::new(name, keys, help, Input::Action(Action(name)));
    row.function = Some(function);
    row
}
