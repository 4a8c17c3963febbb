//! The table of actions. The default keys and the names in `keys.toml` follow from it, and so do
//! apex's own rows in [`super::table`], which the menu, the palette and the help show.
//!
//! To add an action, add a row. It names one of:
//!
//! - an [`Edit`], which acts at the selections, can wait in the queue of pending input, and can be
//!   repeated. For a function of `apex_editing`, use `change` or `select`. Tools may run
//!   these and `text`, but not an `edit`, which can use the clipboard;
//! - a command line;
//! - a function of the UI, which runs at once. With `ask`, it returns an intent for another part.

mod row;

use apex_commands::exec::Invocation;
use apex_config::actions::Place::{self, ContextMenu, Help, Launcher, Palette, TabMenu, Toolbar};
use apex_editing::conversion::{self, reindent};
use apex_editing::motion::{Target, go};
use apex_editing::typing::{self, Extent};
use apex_editing::{case, comment, cursors, lines, pairs, reflow};
use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::settings::indent::Indent;
use apex_replica::text::Span;

use self::row::{Row, ask, call, change, command, edit, extend, motion, select, submenu, text};
use super::connection;
use super::settings;
use super::sync::awaited;
use super::tools::questions;
use crate::app::bindings::window_keys::{CLOSE_PANEL, FILTER_ROWS};
use crate::app::browser::menu::{self, Opener, Subject};
use crate::app::browser::{access, transfer};
use crate::app::comparison::actions::{self as comparison, Taking};
use crate::app::comparison::take_changes;
use crate::app::editor::folding;
use crate::app::events::Effect;
use crate::app::failure::{Result, miss};
use crate::app::intent::{Intent, built_in, on_selection};
use crate::app::overlay::dialog::file_choice::file_picker;
use crate::app::overlay::popup::KeyList;
use crate::app::overlay::search::Switch;
use crate::app::router::{Function, Router};
use crate::app::screen::hints;
use crate::app::table::{Answers, ArgumentPrompt, Purpose};
use crate::app::terminal;
use crate::app::tools::rows;
use crate::app::windows::{self, panes, scroll};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::input::keymap::Keymap;
use crate::input::{Action, Button, Definition, Direction, Edit, Erase, Motion};
use crate::layout::tree::Axis;

const MAIN: &[Place] = &[Palette, Help];
const CONTEXT: &[Place] = &[Palette, ContextMenu];
const TAB: &[Place] = &[Palette, TabMenu];
const MAIN_TAB: &[Place] = &[Palette, Help, TabMenu];
const BOTH_MENUS: &[Place] = &[Palette, ContextMenu, TabMenu];
const COMPARING: &str = "comparison|comparison:list";

/// The groups, and the rows in each, are in the order of their use to a newcomer.
#[rustfmt::skip]
const TABLE: &[(&str, &[Row])] = &[
    ("Essentials", &[
        call("menu", "Ctrl-K", "open the menu", |ui, ws| { ui.open_menu(ws, Vec::new()); Ok(()) })
            .in_acme("").in_terminal("Ctrl-]")
            .label("Menu", "leader, which key, command menu").listed(MAIN),
        command("palette", "Alt-P, Ctrl-Shift-P", "find a command or action by name", "Palette")
            .in_acme("Alt-P").in_terminal("Alt-Shift-P, Ctrl-Shift-P").reserved()
            .spare("Alt-Shift-P")
            .label("All commands", "command palette, find action, show all commands, picker")
            .menu("Space | ?", "More").listed(&[Palette, Help, ContextMenu]),
        call("command-line", "F8, Alt-X", "type a command; Tab completes, Up recalls",
            |ui, _| { ui.overlays.open_command_line(""); Ok(()) }).reserved()
            .label("Command line", "run command, ex, prompt").menu(":", "More"),
        call("help", "F1", "show or close the main keys",
            |ui, ws| ui.help.toggle(ws, &ui.bindings)).reserved()
            .label("Help", "manual, documentation, cheat sheet").menu("h", "Show").listed(MAIN),
        call("show-keys", "", "list the keys of the panel or comparison", show_keys)
            .label("Keys of this panel", "shortcuts").menu(".", "Show").when("panel|comparison"),
        call(FILTER_ROWS, "", "find a row of the panel by typing a part of it",
            |ui, ws| ui.overlays.dialogs.show_rows(ws))
            .label("Filter rows", "find in list, type to filter").when("panel").hint("filter"),
        ask(CLOSE_PANEL, "", "close the panel, and its preview",
            |_, ws| Ok(Some(Intent::Run(built_in(rows::focused_list(ws)?, "Del")))))
            .label("Close panel", "hide sidebar").when("panel").hint("close"),
        command("save", "Ctrl-S", "save the file", "Put")
            .label("Save", "write").menu("F s", "Save").when("text")
            .listed(&[Palette, Help, TabMenu, Toolbar]).icon("save"),
        command("quit", "Ctrl-Q", "exit the UI", "Exit").reserved()
            .label("Quit", "exit, close editor").menu("q", "More").listed(MAIN),
        command("undo", "Ctrl-Z", "undo the last change", "Undo")
            .label("Undo", "").menu("E u", "Change").listed(MAIN).when("text"),
        command("redo", "Ctrl-Y, Alt-Z", "redo the last undone change", "Redo")
            .spare("Ctrl-Shift-Z")
            .label("Redo", "").menu("E U", "Change").when("text"),
        edit("cut", "Ctrl-X", "cut the selection, or the line", Edit::Cut)
            .spare("Shift-Delete")
            .label("Cut", "").menu("E x", "Clipboard").listed(CONTEXT).when("text"),
        edit("copy", "Ctrl-C", "copy the selection, or the line", Edit::Copy)
            .spare("Ctrl-Insert, Ctrl-Shift-C")
            .label("Copy", "yank").menu("E y", "Clipboard").listed(CONTEXT)
            .when("text|terminal|comparison"),
        edit("paste", "Ctrl-V", "paste the clipboard", Edit::Paste { selects: false })
            .in_terminal("Alt-Shift-V, Ctrl-Shift-V")
            .spare("Shift-Insert")
            .label("Paste", "").menu("E p", "Clipboard").listed(CONTEXT).when("text|terminal"),
        edit("escape", "Esc", "cancel or deselect; in a tag, select typed text or leave",
            Edit::Escape)
            .reserved()
            .label("Cancel or deselect", ""),
        call("execute", "Alt-Enter, Alt-E", "execute the selection or word (B2)",
            |ui, ws| ui.execute(ws, None))
            .in_acme("F5, Alt-Enter, Alt-E")
            .label("Run text as command", "").menu("E ! | x", "Repeat and run"),
        ask("look", "F6, Alt-L", "open or search for the selection or word (B3)",
            |_, ws| on_selection(ws, |view, at| Invocation::Look { view, at }))
            .label("Open link or find word", "go to file under cursor, follow link")
            .menu("l f", "Place").listed(CONTEXT).when("text|terminal|comparison"),
        ask("answer-yes", "", "answer yes to the question that the menu has just replaced",
            |ui, ws| ui.overlays.protected.answer_from_menu(ws))
            .label("Answer yes", "").menu("Y", "").listed(&[]),
    ]),
    ("Files", &[
        submenu("file-menu", "open the menu for files", "File", "F", "More"),
        call("save-as", "", "save the file under another name", ask_to_save_as)
            .spare("Ctrl-Shift-S")
            .label("Save as…", "write as, rename buffer").menu("F a", "Save").when("text"),
        call("duplicate-file", "", "write the text to a new file, and stay in this one",
            ask_to_duplicate)
            .label("Duplicate file…", "copy file, save a copy").menu("F u", "Save").when("file"),
        command("save-all", "", "save all modified files", "Putall")
            .label("Save all", "write all").menu("F A", "Save"),
        command("reload", "", "read the file again", "Get")
            .label("Reload from disk", "revert file").menu("F r", "Disk").when("file"),
        command("merge-with-disk", "", "combine unsaved edits with the changed file", "Merge")
            .label("Merge with disk", "").menu("F M", "Disk").when("file"),
        command("overwrite", "", "save even if the file has changed on disk", "Put!")
            .label("Save and overwrite", "force save").menu("F O", "Save").when("file"),
        command("preview", "", "show a Markdown file as it reads, or stop", "Preview")
            .label("Preview Markdown", "open preview to the side").menu("F p", "Open").when("file"),
        command("compare", "", "compare the file with the one on disk", "Compare")
            .label("Compare with disk", "diff, compare files, compare with saved")
            .menu("F d", "Disk").when("file"),
        call("compare-with-file", "", "compare the file with another one", ask_to_compare)
            .label("Compare with file…", "diff two files, select for compare")
            .menu("F D", "Disk").when("file"),
        call("copy-path", "", "copy the file's absolute path",
            |ui, ws| copy_path(ui, ws, ""))
            .label("Copy path", "copy file name, copy absolute path").menu("F y", "Path")
            .when("file").listed(TAB),
        call("copy-relative-path", "", "copy the file's path in the project",
            copy_relative_path)
            .label("Copy relative path", "").menu("F Y", "Path").when("file").listed(TAB),
    ]),
    ("Searching and jumping", &[
        submenu("go-menu", "open the menu for going to places", "Go to", "l", "Code"),
        ask("find", "Ctrl-F", "search as you type; Enter steps on, Esc closes", find)
            .label("Find in file", "search").menu("E f", "Find").listed(MAIN),
        call("next-match", "Ctrl-N, F3", "go to the next match",
            |ui, ws| ui.overlays.search.step(ws, true).map(|note| ws.info(note))).in_acme("Ctrl-N")
            .label("Next match", "find next"),
        call("previous-match", "Ctrl-B, Shift-F3", "go to the previous match",
            |ui, ws| ui.overlays.search.step(ws, false).map(|note| ws.info(note)))
            .label("Previous match", "find previous"),
        call("replace", "Ctrl-R, Ctrl-H", "replace, asking at each match",
            |ui, ws| ui.overlays.search.open(ws, true)).in_acme("Ctrl-R")
            .label("Replace in file", "find and replace, substitute").menu("E r", "Find")
            .listed(MAIN).when("text"),
        call("replace-all", "", "in the bar for replacing, replace every match",
            |ui, ws| ui.overlays.search.open(ws, true))
            .spare("Ctrl-Alt-Enter")
            .label("Replace all", "").listed(&[]),
        call("toggle-regex", "", "switch searches between text and regular expressions",
            |ui, ws| { ui.overlays.search.toggle(ws, Switch::Regex); Ok(()) })
            .label("Toggle regex search", "regular expression"),
        call("toggle-match-case", "", "make searches match case, or stop",
            |ui, ws| { ui.overlays.search.toggle(ws, Switch::Case); Ok(()) })
            .label("Toggle match case", "case sensitive search"),
        call("toggle-whole-word", "", "make searches match only whole words, or stop",
            |ui, ws| { ui.overlays.search.toggle(ws, Switch::Word); Ok(()) })
            .label("Toggle whole word", "match whole word search"),
        ask("look-back", "Shift-F6", "search backwards for the selection or word",
            |_, ws| on_selection(ws, |view, at| Invocation::LookBack { view, at }))
            .label("Find word backwards", ""),
        call("go-to-line", "Ctrl-G", "go to a line",
            |ui, _| { ui.overlays.open_command_line(":"); Ok(()) })
            .label("Go to line", "line number").menu("l l", "Place"),
        text("matching-bracket", "Ctrl-]", "go to the matching bracket", Edit::MatchingBracket)
            .spare("Ctrl-|")
            .label("Go to matching bracket", "go to bracket, matching brace").menu("l m", "Place"),
        ask("jump-back", "Ctrl-O", "go back to before the last jump",
            |ui, ws| ui.jumps.go(ws, true))
            .spare("Ctrl-Alt--")
            .label("Go back", "navigate back, jump back, previous location").menu("l b", "Place")
            .listed(MAIN),
        ask("jump-forward", "Alt-I", "go forward in the jump history",
            |ui, ws| ui.jumps.go(ws, false))
            .label("Go forward", "navigate forward, next location").menu("l B", "Place"),
        call("trust-question", "Alt-Shift-Y, Alt-Shift-N", "show the question about trust again",
            |ui, ws| ui.overlays.protected.asking.reopen_trust(ws)).reserved()
            .label("Show the trust question again", "workspace trust"),
        ask("answer-question", "", "open the question of a tool or a program",
            |ui, ws| ui.overlays.protected.open_announced(ws))
            .label("Show a waiting question", "answer, prompt").menu(", q", "Tools"),
        command("build", "Alt-B", "build the project", "Build")
            .spare("Ctrl-Shift-B")
            .label("Build", "make, compile, run build task, build project").menu("m", "Code"),
        command("next-error", "Alt-.", "go to the next error or location", "NextError")
            .spare("Alt-F8")
            .label("Next problem/item",
                "next error, next diagnostic, quickfix next, next reference")
            .menu("l n", "List"),
        command("previous-error", "Alt-,", "go to the previous error or location", "PrevError")
            .spare("Shift-F8, Alt-Shift-F8")
            .label("Previous problem/item", "previous error, previous diagnostic")
            .menu("l p", "List"),
        call("buttons", "Alt-*", "press a tool's button or status text",
            |ui, ws| ui.overlays.dialogs.show_buttons(ws))
            .label("Code lenses and buttons",
                "code lens, codelens, press a button, status bar item")
            .menu("l a", "List"),
    ]),
    ("Editing", &[
        submenu("edit-menu", "open the menu for editing", "Edit", "E", "More"),
        call("complete", "Ctrl-Space, Insert", "complete a word or file name", complete)
            .label("Show completions", "autocomplete, trigger suggest, intellisense, snippet")
            .when("text"),
        text("newline", "Enter, Shift-Enter", "insert a line break", Edit::Newline)
            .in_acme("Enter, Shift-Enter, Ctrl-J"),
        text("tab", "Tab", "indent at the cursor, or indent the selected lines", Edit::Tab)
            .in_acme("Tab, Ctrl-I"),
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
            |cx| Ok(case::change(cx, str::to_uppercase)))
            .label("Upper case", "transform to uppercase"),
        change("lower-case", "Alt-H Shift-U", "change to lower case",
            |cx| Ok(case::change(cx, str::to_lowercase)))
            .label("Lower case", "transform to lowercase"),
        change("title-case", "Alt-H T", "change to title case",
            |cx| Ok(case::change(cx, case::to_titlecase)))
            .label("Title case", "capitalize"),
        change("reflow", "Alt-H W", "reflow (rewrap) the text", reflow::reflow)
            .label("Reflow text", "rewrap, fill paragraph, hard wrap").menu("E w", "Change"),
    ]),
    ("Repeating", &[
        call("repeat-edit", "Alt-', Alt-H .", "repeat the last edit",
            |ui, ws| ui.macros.repeat_edit(ws, &mut ui.gate.queue))
            .label("Repeat last edit", "").menu("E .", "Repeat and run").when("text"),
        call("record-macro", "Alt-H Q", "record a macro, or stop",
            |ui, ws| { ui.macros.toggle_recording(ws); Ok(()) })
            .label("Record macro", "").menu("E q", "Repeat and run"),
        call("play-macro", "Alt-H P", "play the macro",
            |ui, ws| ui.macros.play(ws, &mut ui.gate.queue))
            .label("Play macro", "replay macro").menu("E Q", "Repeat and run"),
    ]),
    ("Lines", &[
        change("toggle-comment", "Ctrl-/, Alt-;", "comment or uncomment the lines",
            comment::toggle)
            .label("Toggle comment", "comment line, uncomment").menu("E c", "Change").listed(MAIN),
        change("indent", "", "indent the lines", |cx| Ok(lines::indent(cx))),
        change("outdent", "Shift-Tab, Alt-Tab", "unindent the lines",
            |cx| Ok(typing::back_tab(cx)))
            .spare("Ctrl-[")
            .label("Unindent the lines", "dedent"),
        change("move-line-up", "Ctrl-Up", "move the lines up", |cx| Ok(lines::shift(cx, true)))
            .label("Move lines up", "").menu("E [", "Change"),
        change("move-line-down", "Ctrl-Down", "move the lines down",
            |cx| Ok(lines::shift(cx, false)))
            .label("Move lines down", "").menu("E ]", "Change"),
        change("duplicate-line", "Alt-Y", "duplicate the lines", |cx| Ok(lines::duplicate(cx)))
            .label("Duplicate lines", "copy line down").menu("E d", "Change"),
        change("delete-line", "Alt-H K, Ctrl-Shift-K", "delete the lines",
            |cx| Ok(lines::delete(cx)))
            .label("Delete lines", "").menu("E k", "Change"),
        change("open-line-below", "Alt-H O, Ctrl-Enter", "start a new line below",
            |cx| Ok(typing::open_below(cx))),
        change("open-line-above", "Alt-H Shift-O, Ctrl-Shift-Enter", "start a new line above",
            |cx| Ok(typing::open_above(cx))),
        change("join-lines", "Alt-H J", "join the lines", |cx| Ok(lines::join(cx)))
            .label("Join lines", "").menu("E j", "Change"),
        change("trim-lines", "", "remove the blanks at the end of every line",
            conversion::trim)
            .label("Trim trailing whitespace", "strip trailing spaces"),
        change("sort-lines", "Alt-H Shift-S", "sort the lines, or the file",
            |cx| Ok(lines::sort(cx)))
            .label("Sort lines", "sort").menu("E s", "Change"),
    ]),
    ("Indentation", &[
        change("convert-to-tabs", "", "indent the whole file with tabs",
            |cx| reindent(cx, Indent::Tab))
            .label("Convert to tabs", "convert indentation, retab").menu("E t", "Indentation"),
        change("convert-to-2-spaces", "", "indent the whole file with 2 spaces",
            |cx| reindent(cx, Indent::Spaces(2)))
            .label("Convert to 2 spaces", "convert indentation").menu("E 2", "Indentation"),
        change("convert-to-4-spaces", "", "indent the whole file with 4 spaces",
            |cx| reindent(cx, Indent::Spaces(4)))
            .label("Convert to 4 spaces", "convert indentation").menu("E 4", "Indentation"),
    ]),
    ("Selections", &[
        text("select-all", "Ctrl-A, Alt-A", "select all", Edit::SelectAll).in_acme("Alt-A")
            .label("Select all", "").menu("E a", "Select").listed(CONTEXT),
        select("select-line", "Alt-H L", "select the line, or one more",
            |cx| Ok(lines::select(cx)))
            .label("Select line", "").menu("E l", "Select"),
        select("select-next", "Ctrl-D", "select the word, then add its next occurrence",
            cursors::add_next_occurrence)
            .label("Select next occurrence",
                "multi cursor, multiple cursors, add selection to next find match")
            .menu("E n", "Select"),
        select("skip-occurrence", "Alt-H D", "skip this occurrence",
            cursors::skip_occurrence),
        select("select-all-occurrences", "Alt-H A, Ctrl-Shift-L",
            "select all occurrences", cursors::select_occurrences)
            .label("Select all occurrences", "change all occurrences")
            .menu("E N", "Select"),
        select("split-into-lines", "Alt-H I", "split into lines", cursors::split_into_lines)
            .in_acme("Alt-H I, Alt-Shift-I")
            .label("Split selection into lines", "select each line"),
        select("cursors-at-line-ends", "Alt-Shift-I", "put a cursor at the end of each line",
            |cx| Ok(cursors::split_into_lines(cx)?.transform(|it| Span::at(it.head).into())))
            .in_acme("")
            .label("Add cursors to line ends", "cursor on each line, column selection"),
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
            |cx| pairs::surround(cx, '('))
            .label("Surround with ( )", ""),
        change("surround-brackets", "Alt-H S [", "surround with, or change the pair to, [ ]",
            |cx| pairs::surround(cx, '['))
            .label("Surround with [ ]", ""),
        change("surround-braces", "Alt-H S {", "surround with, or change the pair to, { }",
            |cx| pairs::surround(cx, '{'))
            .label("Surround with { }", ""),
        change("surround-double-quotes", "Alt-H S \"",
            "surround with, or change the pair to, double quotes", |cx| pairs::surround(cx, '"'))
            .label("Surround with double quotes", ""),
        change("surround-single-quotes", "Alt-H S '",
            "surround with, or change the pair to, single quotes", |cx| pairs::surround(cx, '\''))
            .label("Surround with single quotes", ""),
        change("surround-backticks", "Alt-H S `",
            "surround with, or change the pair to, backticks", |cx| pairs::surround(cx, '`'))
            .label("Surround with backticks", ""),
        change("remove-surround", "Alt-H S D", "remove the enclosing brackets or quotes",
            pairs::unwrap)
            .label("Remove brackets or quotes", "unwrap, delete surround"),
    ]),
    ("Folding", &[
        call("toggle-fold", "Alt-Shift-H, Alt-H F F", "fold or unfold the block",
            |_, ws| folding::toggle(ws))
            .label("Toggle fold", "collapse, expand").menu("E z", "Change").when("text"),
        call("fold", "Alt-H F Left", "fold the block, then its parent", |_, ws| folding::fold(ws))
            .spare("Ctrl-{")
            .label("Fold", "collapse"),
        call("unfold", "Alt-H F Right", "unfold the block", |_, ws| folding::unfold(ws))
            .spare("Ctrl-}")
            .label("Unfold", ""),
        call("fold-all", "Alt-H F A", "fold all blocks", |_, ws| folding::fold_all(ws))
            .label("Fold all", "collapse all"),
        call("unfold-all", "Alt-H F U", "unfold all blocks", |_, ws| folding::unfold_all(ws))
            .label("Unfold all", "expand all"),
    ]),
    ("Windows", &[
        submenu("window-menu", "open the menu for panes", "Window", "w", "More"),
        command("windows", "Alt-W", "switch to an open window", "Windows")
            .in_terminal("Alt-Shift-W")
            .spare("Alt-Shift-W")
            .label("Switch file", "buffers, buffer picker, open editors, tabs, switcher")
            .menu("b", "Find").listed(MAIN),
        call("previous-file", "Alt-Shift-L, Ctrl-^, Ctrl-Tab", "return to the last used file",
            |_, ws| windows::show_previous(ws)).in_terminal("Alt-Shift-L")
            .spare("Ctrl-Shift-Tab")
            .label("Last used file", "alternate file").menu("F l", "Open"),
        call("recent-files", "Alt-Shift-R", "reopen a recent file", show_recent_files)
            .spare("Ctrl-Shift-T")
            .label("Recent files", "open recent, oldfiles, reopen closed file").menu("o", "Find"),
        call("projects", "Alt-H R", "switch to another project",
            |ui, ws| { ui.overlays.dialogs.show_sessions(ws, ""); Ok(()) })
            .label("Switch project", "open folder, open project, workspace, change directory, cd")
            .menu("P", "Find"),
        command("add-folder", "", "give the project another folder", "AddFolder")
            .label("Add folder to project", "workspace, multi-root, second folder")
            .menu("F +", "Project"),
        command("forget-folder", "", "take an added folder out of the project", "ForgetFolder")
            .label("Remove added folder", "remove folder from workspace").menu("F -", "Project"),
        call("next-window", "Ctrl-PageDown", "go to the next open file",
            |_, ws| windows::step(ws, true))
            .label("Next file", "next tab, next buffer, next editor").menu("F ]", "Open"),
        call("previous-window", "Ctrl-PageUp", "go to the previous open file",
            |_, ws| windows::step(ws, false))
            .label("Previous file", "previous tab, previous buffer, previous editor")
            .menu("F [", "Open"),
        command("new-window", "Alt-N", "open an empty window", "New")
            .label("New untitled file", "new file, new buffer, scratch").menu("F n", "Open"),
        command("close-window", "Alt-D", "close the window", "Del")
            .spare("Ctrl-F4")
            .label("Close", "close file, close tab, close editor, close buffer, kill terminal")
            .menu("c | F c", "More").listed(MAIN_TAB),
        command("close-others", "Alt-Shift-D", "close the other files that are saved", "Delothers")
            .label("Close other files", "close others, close other editors, close other tabs")
            .menu("F C | C", "Close").listed(TAB),
        call("abort-wait", "Alt-H X", "make the program that waits for the file fail",
            |_, ws| awaited::abort_focused(ws))
            .label("Abort the waiting command", "cq, abort commit").menu("F x", "Close"),
        call("toggle-panel", "Alt-Shift-E", "show or hide the output panel",
            |ui, ws| ui.panel.toggle(ws)).in_terminal("Alt-Shift-E")
            .spare("Ctrl-J, Ctrl-Shift-U")
            .label("Output", "toggle panel, show output").menu("j", "Show"),
        call("next-panel", "", "show the next panel of this side (Tab in a panel)",
            |_, ws| panes::next_panel(ws))
            .label("Next panel", "next view").menu("w n", "Go to").when("panel|terminal|split"),
        ask("split-right", "Alt-3, Ctrl-\\", "split the pane side by side",
            |_, ws| panes::split(ws, Axis::Right)).in_terminal("Alt-|")
            .label("Split right", "vertical split, vsplit, split editor, split screen")
            .menu("w v", "Split").listed(MAIN_TAB),
        ask("split-down", "Alt-2", "split the pane top and bottom",
            |_, ws| panes::split(ws, Axis::Down))
            .label("Split down", "horizontal split, hsplit, split screen").menu("w s", "Split"),
        call("next-pane", "", "go to the next pane", |_, ws| { windows::focus_next(ws); Ok(()) })
            .label("Next pane", "focus next group, other window").menu("w w", "Go to"),
        call("previous-pane", "", "return to the last used pane",
            |_, ws| windows::focus_previous(ws))
            .label("Last used pane", "").menu("w p", "Go to").when("split"),
        ask("close-pane", "Alt-0", "close the pane, but not its file", |_, ws| panes::close(ws))
            .label("Close pane", "unsplit, close panel, close group").menu("w c | w q", "Split"),
        call("close-other-panes", "Alt-1", "keep only this pane", |_, ws| panes::close_others(ws))
            .label("Close other panes", "unsplit all, only, wonly").menu("w o", "Split")
            .when("split"),
        call("zoom-window", "Alt-F", "fill the screen with the pane, or stop (B3 on its box)",
            |_, ws| windows::grow_focused(ws, Button::Third)).in_terminal("Alt-Shift-F")
            .spare("Alt-Shift-F")
            .label("Maximize pane", "zoom, enlarge, full screen, zen mode").menu("w z", "Size"),
        call("wider", "Alt->", "make the pane wider",
            |_, ws| panes::resize_focused(ws, Axis::Right, true))
            .label("Make pane wider", "resize pane").menu("w >", "Size").when("split"),
        call("narrower", "Alt-<", "make the pane narrower",
            |_, ws| panes::resize_focused(ws, Axis::Right, false))
            .label("Make pane narrower", "resize pane").menu("w <", "Size").when("split"),
        call("grow-window", "Alt-G, Alt-+", "make the pane taller (B1 on its box)",
            |_, ws| windows::grow_focused(ws, Button::First))
            .label("Make pane taller", "resize pane").menu("w +", "Size").when("split"),
        call("shrink-window", "Alt-Shift-G, Alt--", "make the pane shorter",
            |_, ws| panes::resize_focused(ws, Axis::Down, false))
            .label("Make pane shorter", "resize pane").menu("w -", "Size").when("split"),
        call("maximize-window", "Alt-M", "maximize the window (B2 on its box)",
            |_, ws| windows::grow_focused(ws, Button::Second))
            .label("Make window fill its column", ""),
        command("split-window", "", "open a second window on the buffer", "Zerox")
            .label("Open another view of the file", "clone window"),
        command("new-column", "Alt-C", "add a column, or an empty pane on the right", "Newcol")
            .label("New column", ""),
        call("focus-tag", "F4, Alt-T", "switch between tag and body",
            |_, ws| { windows::tag_or_body(ws); Ok(()) })
            .label("Edit the title line", "go to the tag").menu("w t", "Go to"),
        call("focus-column-tag", "Alt-K", "go to the column's tag",
            |_, ws| { windows::focus_column_tag(ws); Ok(()) })
            .label("Edit the column's commands", ""),
        call("focus-top-row", "Alt-O", "go to the session's tag",
            |_, ws| { ws.set_focus(ViewId::Top); Ok(()) })
            .label("Edit the top row's commands", ""),
        call("focus-up", "Alt-Up", "go to the pane above",
            |_, ws| windows::focus_towards(ws, Direction::Up))
            .label("Go to pane above", "focus").menu("w k", "Go to").when("split"),
        call("focus-down", "Alt-Down", "go to the pane below",
            |_, ws| windows::focus_towards(ws, Direction::Down))
            .label("Go to pane below", "focus").menu("w j", "Go to").when("split"),
        call("focus-left", "Alt-Left", "go to the pane or file on the left",
            |_, ws| windows::focus_towards(ws, Direction::Left))
            .label("Go to left pane", "focus").menu("w h", "Go to").when("split"),
        call("focus-right", "Alt-Right", "go to the pane or file on the right",
            |_, ws| windows::focus_towards(ws, Direction::Right))
            .label("Go to right pane", "focus").menu("w l", "Go to").when("split"),
        call("move-window-up", "Alt-Shift-Up", "move the window up",
            |_, ws| windows::move_focused(ws, Direction::Up))
            .label("Move pane up", "").menu("w K", "Move").when("split"),
        call("move-window-down", "Alt-Shift-Down", "move the window down",
            |_, ws| windows::move_focused(ws, Direction::Down))
            .label("Move pane down", "").menu("w J", "Move").when("split"),
        call("move-window-left", "Alt-Shift-Left", "move the window left",
            |_, ws| windows::move_focused(ws, Direction::Left))
            .label("Move pane left", "").menu("w H", "Move").when("split"),
        call("move-window-right", "Alt-Shift-Right", "move the window right",
            |_, ws| windows::move_focused(ws, Direction::Right))
            .label("Move pane right", "").menu("w L", "Move").when("split"),
    ]),
    ("Comparisons", &[
        submenu("comparison-menu", "open the menu for comparisons", "Comparison", "v", "Code"),
        call("next-change", "", "go to the next change of a comparison",
            |ui, ws| ui.comparison.step_to_change(ws, true))
            .label("Next change", "next difference").menu("v n", "Go to").when(COMPARING)
            .hint("next").in_comparison("Alt-J", "]c"),
        call("previous-change", "", "go to the previous change of a comparison",
            |ui, ws| ui.comparison.step_to_change(ws, false))
            .label("Previous change", "previous difference").menu("v p", "Go to").when(COMPARING)
            .in_comparison("Alt-Shift-J", "[c"),
        call("take-change", "", "take the change from the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::Selected))
            .label("Copy change to this side", "diffget, take change").menu("v t", "Change")
            .when("comparison:editable").hint("take").in_comparison("Alt-T", "do"),
        call("give-change", "", "give the change to the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::Give))
            .label("Copy change to other side", "diffput, give change").menu("v g", "Change")
            .when("comparison:both-editable").hint("give").in_comparison("Alt-G", "dp"),
        call("take-all-changes", "", "take all changes from the other side",
            |ui, ws| take_changes(ws, &mut ui.editor, Taking::All))
            .label("Copy all to this side", "take all changes").menu("v T", "Change")
            .when("comparison:editable").in_comparison("Alt-Shift-T", "dO"),
        call("other-side", "", "go to the other side", |_, ws| comparison::switch_side(ws))
            .label("Go to other side", "").menu("v o", "Go to").when(COMPARING).hint("other side")
            .in_comparison("Alt-O", "<C-w>w"),
        call("next-compared-file", "", "compare the next row of the list",
            |_, ws| comparison::step_file(ws, true))
            .label("Next compared file", "").menu("v ]", "Go to").when("comparison:list")
            .hint("next file").in_comparison("Alt-.", "]f"),
        call("previous-compared-file", "", "compare the previous row of the list",
            |_, ws| comparison::step_file(ws, false))
            .label("Previous compared file", "").menu("v [", "Go to").when("comparison:list")
            .in_comparison("Alt-,", "[f"),
        call("toggle-inline", "", "compare inline or side by side",
            |_, ws| comparison::toggle_inline(ws))
            .label("Inline or side by side", "unified diff, split diff").menu("v i", "View")
            .when(COMPARING).in_comparison("Alt-C", "<Space>i"),
        ask("close-comparison", "", "close the comparison", |_, ws| comparison::close(ws))
            .label("Close comparison", "diffoff").menu("v c", "View").when(COMPARING)
            .hint("close").in_comparison("Alt-D", "<Space>c"),
    ]),
    ("File history", &[
        submenu("history-menu", "open the menu for the history", "History", "H", "More")
            .listed(&[Launcher]).icon("history"),
        ask("file-history", "Alt-H H", "list the file's earlier versions",
            |_, ws| Ok(Some(Intent::Run(built_in(view_for_history(ws), "History")))))
            .label("Local history of the file", "versions, restore earlier version, undo tree")
            .menu("H h", "History"),
        ask("project-history", "Alt-H Shift-H", "list changed and deleted files",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History since")))))
            .label("Changed and deleted files", "project history, restore project")
            .menu("H p", "History"),
        ask("project-timeline", "", "list what has happened to the project, to take it back",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History timeline")))))
            .label("Timeline of the project", "operation log, undo in project, roll back")
            .menu("H t", "History"),
        call("mark-history", "Alt-H M", "name this moment",
            |ui, _| { ui.overlays.open_command_line("History mark "); Ok(()) })
            .label("Add a named checkpoint", "put label, mark, snapshot").menu("H m", "History"),
        ask("forget-history", "", "erase the file's earlier versions",
            |_, ws| Ok(Some(Intent::Run(built_in(ws.command_view(), "History forget")))))
            .label("Erase the file's local history", "forget versions").when("file"),
        command("list-changes", "", "list recent edits by author", "Changes")
            .label("Recent edits by author", "").menu("H a", "History"),
    ]),
    ("Settings and tools", &[
        submenu("settings-menu", "open the menu for settings", "Settings", ",", "More")
            .listed(&[Launcher]).icon("settings-gear"),
        command("choose-theme", "", "choose a colour theme", "Theme")
            .label("Change theme", "color theme, colour scheme, colorscheme, dark mode, light mode")
            .menu(", c", "View"),
        call("list-settings", "", "find and change one of your settings",
            |ui, ws| { ui.overlays.dialogs.show_settings(ws); Ok(()) })
            .label("Change a setting", "user settings, search settings").menu(", ,", "View"),
        call("list-project-settings", "", "find and change a setting for this project",
            |ui, ws| ui.overlays.dialogs.show_project_settings(ws))
            .label("Change a project setting", "workspace settings").menu(", p", "View"),
        command("trust-project", "", "let tools run the project's code", "Trust")
            .label("Trust this project", "workspace trust").menu(", T", "Tools"),
        call("permission-requests", "", "answer a tool that waits for permissions", show_requests)
            .label("Permission requests", "").menu(", g", "Tools"),
        command("open-settings", "", "open settings.toml", "Settings")
            .spare("Ctrl-,")
            .label("Open settings file",
                "edit settings, preferences, configuration, options, config")
            .menu(", s", "Files"),
        command("manage-tools", "", "find, install and remove tools", "Tools")
            .spare("Ctrl-Shift-X")
            .label("Tools and extensions",
                "install tools, extensions, plugins, packages, marketplace, catalogue")
            .menu(", t", "Tools"),
        command("add-language-support", "", "install the package for this file's language",
            "Tools -offer")
            .label("Add language support", "install language server, grammar, formatter, package")
            .menu(", L", "Tools"),
        submenu("tools-menu", "open the menu of installed tools", "Other tools", "X", "More"),
    ]),
    ("Sessions and messages", &[
        command("sessions", "Alt-S", "switch to another session", "Sessions")
            .in_terminal("Alt-Shift-S")
            .spare("Alt-Shift-S")
            .label("Switch session", "").menu("F S", "Open"),
        call("forward-port", "", "reach a port of the server from this machine", ask_to_forward)
            .label("Forward a port…", "ssh tunnel, port forwarding, localhost")
            .menu(", f", "Tools").when("ssh"),
        call("take-over", "", "take over the session from another UI (a watcher's F2)",
            |_, ws| connection::take_over(ws)).in_acme("F2")
            .label("Take over the session", ""),
        command("notices", "Alt-!", "list messages from tools and apexd", "Notices")
            .in_acme("F3").in_terminal("Alt-!")
            .label("Notices", "notifications, messages, event log").menu("n", "Show"),
        call("cancel-wait", "", "cancel what keys wait for, or resume typing (Shift-F2)",
            |_, _| miss("no keys are waiting"))
            .label("Stop waiting for a command", "cancel, resume typing"),
        call("execute-with-argument", "F7", "execute, passing the last selection (2-1 chord)",
            |ui, ws| ui.execute(ws, Some(ws.last_selection())))
            .label("Run text with the selection as argument", ""),
        call("allow-copy", "", "allow a program's request to set the clipboard",
            |ui, ws| ui.clipboard.accept_offer(ws))
            .in_acme("F9").in_terminal("Shift-F9").reserved()
            .label("Let a program set the clipboard", ""),
        call("toggle-wrap", "Alt-H Z", "wrap long lines, or cut them and scroll sideways",
            |_, ws| scroll::sideways::toggle(ws))
            .label("Toggle word wrap", "soft wrap, line wrap").menu(", w", "View"),
        call("toggle-vim-keys", "", "switch vim keys on or off",
            |_, ws| { settings::toggle_vim_keys(ws); Ok(()) })
            .label("Toggle vim keys", "vim mode, modal editing").menu(", v", "View"),
        ask("open-keys", "", "open keys.toml to change key bindings",
            |ui, ws| settings::open_keys(ws, &ui.startup.opening))
            .label("Edit key bindings",
                "keyboard shortcuts, change keys, keybindings, keymap, bind a key, remap")
            .menu(", k", "Files"),
        call("context-menu", "", "open the context menu in a browser",
            |ui, ws| menu::open(ws, &ui.bindings, Subject::Contents, Opener::Key))
            .label("Context menu", "").when("browser"),
        call("upload", "", "upload files from a browser", |_, ws| transfer::upload(ws))
            .label("Upload files…", "").when("browser").listed(BOTH_MENUS),
        call("download", "", "download the file in a browser", |_, ws| transfer::download(ws))
            .label("Download", "").when("browser file|panel").listed(BOTH_MENUS),
        call("share", "", "make a link with which someone can watch, in a browser",
            |_, ws| access::share(ws))
            .label("Share…", "invite, read-only link, viewer").menu("W", "More").when("browser"),
        call("log-out", "", "end the browser's login", |_, ws| access::log_out(ws))
            .label("Log out…", "sign out").menu("Q", "More").when("browser"),
        call("suspend", "", "stop the UI and return to the shell, until fg",
            |_, ws| { ws.effects.push(Effect::Suspend); Ok(()) })
            .label("Suspend to the shell", "background"),
        call("redraw", "Ctrl-L", "redraw the screen",
            |_, ws| { ws.effects.push(Effect::Redraw); Ok(()) }),
    ]),
    ("Terminals", &[
        ask("toggle-terminal", "Alt-$, Ctrl-`, Alt-`", "show or hide the project's terminal",
            |_, ws| terminal::project::toggle(ws))
            .in_acme("").in_terminal("Alt-$, Ctrl-`, Alt-`")
            .label("Show/hide terminal", "terminal, toggle terminal, shell, leave terminal")
            .menu("t", "Show").listed(&[Palette, Help, Launcher]).icon("terminal"),
        ask("new-terminal", "", "start one more terminal in the panel",
            |_, ws| Ok(Some(terminal::project::open(ws))))
            .label("New terminal", "another terminal, second shell, new terminal in panel")
            .menu("w T", "Terminals"),
        call("next-terminal", "", "go to the next terminal of the panel",
            |_, ws| terminal::project::focus_next(ws))
            .label("Next terminal", "switch terminal, other terminal, previous terminal")
            .menu("w N", "Terminals"),
        call("copy-mode", "", "search and copy a terminal's output",
            |ui, ws| ui.overlays.copy_mode.enter(ws)).in_terminal("Alt-Shift-C")
            .label("Search terminal", "copy mode, scrollback, output").menu("V", "Terminal")
            .when("terminal"),
        call("scroll-page-up", "", "scroll up a page",
            |_, ws| { scroll::scroll_page(ws, ws.command_view(), false); Ok(()) })
            .in_terminal("Shift-PageUp")
            .label("Scroll up a page", ""),
        call("scroll-page-down", "", "scroll down a page",
            |_, ws| { scroll::scroll_page(ws, ws.command_view(), true); Ok(()) })
            .in_terminal("Shift-PageDown"),
        call("previous-prompt", "", "scroll to the previous shell prompt",
            |_, ws| terminal::go_to_prompt(ws, ws.command_view(), false))
            .in_terminal("Ctrl-Shift-Up")
            .label("Previous shell prompt", "").when("terminal"),
        call("next-prompt", "", "scroll to the next shell prompt",
            |_, ws| terminal::go_to_prompt(ws, ws.command_view(), true))
            .in_terminal("Ctrl-Shift-Down")
            .label("Next shell prompt", "").when("terminal"),
        call("send-next-key", "", "send the next key to the program",
            |ui, ws| { ui.bindings.quote_next_key(ws); Ok(()) }).in_terminal("Shift-F12")
            .label("Send key to terminal", "quote next key").menu("K", "Terminal").when("terminal"),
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

fn ask_to_save_as(ui: &mut Router, ws: &mut Workspace) -> Result {
    let view = ws.focused_body().unwrap_or(ViewId::Top);
    let prompt = match ws.buffer(view) {
        Some(file) if file.kind() == BufferKind::File => ArgumentPrompt {
            purpose: Purpose::SaveAs(view),
            present: Some(last_component(file.name()).into()),
            ..ArgumentPrompt::for_command("Save as", "Put", Answers::Path)
        },
        // Output and terminals keep their names.
        _ => ArgumentPrompt::for_command("Save as", "Put", Answers::Path),
    };
    ui.overlays.dialogs.ask_for_argument(ws, prompt);
    Ok(())
}

fn ask_to_duplicate(ui: &mut Router, ws: &mut Workspace) -> Result {
    let path = file_path(ws)?;
    let name = last_component(&path);
    let copy = match name.rsplit_once('.') {
        Some((stem, extension)) if !stem.is_empty() => format!("{stem}-copy.{extension}"),
        _ => format!("{name}-copy"),
    };

    let prompt = ArgumentPrompt {
        present: Some(copy),
        ..ArgumentPrompt::for_command("Duplicate as", "Put", Answers::Path)
    };
    ui.overlays.dialogs.ask_for_argument(ws, prompt);
    Ok(())
}

fn ask_to_compare(ui: &mut Router, ws: &mut Workspace) -> Result {
    file_path(ws)?;
    ui.route(ws, file_picker(ws))?;
    let prompt = ArgumentPrompt::for_command("Compare with", "Compare", Answers::Path);
    ui.overlays.dialogs.ask_for_file(ws, prompt);
    Ok(())
}

fn ask_to_forward(ui: &mut Router, ws: &mut Workspace) -> Result {
    let Some(server) = &ws.server else {
        return miss("there is no server to forward a port from; connect with `apex --ssh HOST`");
    };

    let prompt = ArgumentPrompt {
        title: format!("Forward a port of {server} (PORT or LOCAL:REMOTE)"),
        purpose: Purpose::Forward,
        tool: String::new(),
        answers: Answers::Text,
        present: None,
    };
    ui.overlays.dialogs.ask_for_argument(ws, prompt);
    Ok(())
}

fn copy_relative_path(ui: &mut Router, ws: &mut Workspace) -> Result {
    let root = ws.project().unwrap_or_default().to_owned();
    copy_path(ui, ws, &root)
}

/// Leaves `root` out, if the file is below it.
fn copy_path(ui: &mut Router, ws: &mut Workspace, root: &str) -> Result {
    let absolute = file_path(ws)?;
    let path = absolute.strip_prefix(root).unwrap_or(&absolute).to_owned();

    ws.info(format!("copied {path}"));
    ui.clipboard.copy(path, &mut ws.effects);
    Ok(())
}

fn file_path(ws: &Workspace) -> Result<String> {
    match ws.focused_body().and_then(|view| ws.buffer(view)) {
        Some(file) if file.kind() == BufferKind::File && !file.name().is_empty() => {
            Ok(file.name().into())
        }
        _ => miss("this window has no file; use it in the window of a saved file"),
    }
}

/// Returns the focused view, or the last used file if the focus is in a terminal, in output or in a
/// tool's panel.
fn view_for_history(ws: &Workspace) -> ViewId {
    let is_file = |window| {
        let buffer = ws.buffer(ViewId::Body(window));
        buffer.is_some_and(|buffer| buffer.kind() == BufferKind::File)
    };
    let view = ws.command_view();

    // `History` knows the file of a comparison, and of a row in one of apex's own lists.
    let dock = ws.state().dock_of(view);
    let has_file = view.window().is_some_and(is_file)
        || ws.comparisons.side_of(view).is_some()
        || dock.is_some_and(|dock| dock.tool.is_empty());
    if has_file {
        return view;
    }
    ws.recent.find(is_file).map_or(view, ViewId::Body)
}

fn show_keys(ui: &mut Router, ws: &mut Workspace) -> Result {
    let list = hints::list(ws, &ui.bindings);
    if list.hints.is_empty() {
        return miss("this window has no keys of its own; the menu has the usual ones");
    }
    ui.overlays.push(KeyList(list));
    Ok(())
}

fn show_recent_files(ui: &mut Router, ws: &mut Workspace) -> Result {
    let items = ui.recent_files.items(ws);
    ui.overlays.dialogs.show_recent_files(ws, items);
    Ok(())
}

fn show_requests(ui: &mut Router, ws: &mut Workspace) -> Result {
    if ws.session.is_acme() {
        return questions::show_grants(ws);
    }
    ui.overlays.protected.asking.open_request(ws);
    Ok(())
}
