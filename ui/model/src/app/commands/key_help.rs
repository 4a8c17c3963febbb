//! `Keys`: all keys, commands and action names as plain text. F1 shows it with the acme preset.

use apex_commands::exec;
use apex_replica::ids::ViewId;
use apex_replica::replica::{rewriting, windows};
use apex_replica::text::Span;

use crate::app::bindings::{Bindings, keys_for, tool_layer};
use crate::app::failure::Result;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::windows::uncover_rows;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::KEYS_WINDOW;
use crate::input::keymap::{Binding, Keymap, Layer, Scope};
use crate::input::vim::table::{Row, TABLE};
use crate::input::{Definition, Input};

const HEAD: &str = "\
Any word can be executed (B2, Alt-E) or looked up (B3, F6): put the cursor on
it, or select it. Commands appear in the tag, the first line of each window.
To run another command, press Alt-X and type it, or find it with Alt-P.
Keys with a space between them are pressed one after the other.
";
const TAIL: &str = "
Mouse: left (B1) selects, middle (B2, or Ctrl-left) executes, right (B3, or
Alt-left) looks up. While left is held, middle cuts and right pastes. Click
the box at the left of a tag to enlarge the window, or drag it to move it.

A command that is not listed below runs in the shell, and its output
appears in +Errors. Term opens a shell in a window; `Term vi` runs vi there.
Run `apex --help` in a shell for the command-line interface.
";
const IN_TERMINAL: &str = "
In a terminal, the program receives every key except these:
";
/// The cells that the names of keys take.
const KEYS_WIDTH: usize = 21;
const ROWS_MIN: u16 = 16;

/// Runs `Keys`: shows the key bindings and commands in a window.
pub(crate) fn show(ws: &mut Workspace, bindings: &Bindings) -> Result {
    ws.require_lead()?;
    let text = &text(ws, bindings);
    let known = ws
        .state()
        .buffer_named(KEYS_WINDOW)
        .and_then(|buffer| Some((buffer, windows::window_of_buffer(ws.node(), buffer)?)));
    let node = ws.node_mut();
    let window = match known {
        // The window may be from an earlier UI, with other bindings.
        Some((buffer, window)) => rewriting::set_scratch_text(node, buffer, text).map(|()| window),
        None => windows::append_scratch(node, KEYS_WINDOW, text).map(|(_, window)| window),
    }?;
    let view = ViewId::Body(window);
    ws.set_focus(view);
    ws.set_dot(view, Span::at(0));
    uncover_rows(ws, window, ROWS_MIN);
    reveal(ws, view, 0, Reveal::Near);
    Ok(())
}

/// Returns the whole help, below the problems of the user's files.
fn text(ws: &Workspace, bindings: &Bindings) -> String {
    let keymap = &bindings.keymap;
    let problems = bindings.all_problems().map(|line| format!("{line}\n"));
    let mut text = section(
        "Ignored in your configuration",
        &problems.collect::<String>(),
    );
    if !text.is_empty() {
        text = format!("{}\n", text.trim_start());
    }
    for (title, rows) in TABLE.iter().filter(|_| ws.has_vim_keys()) {
        let line = |row: &Row| format!("{:KEYS_WIDTH$} {}\n", row.labels().join(" "), row.help);
        let lines: String = rows
            .iter()
            .filter(|row| !row.help.is_empty())
            .map(line)
            .collect();
        text += &format!("Vim keys: {title}\n{lines}\n");
    }
    text += &(key_table(keymap) + &exec::help());
    let tools = tool_layer(ws.state());
    let active = bindings.in_editor(ws);
    let mut lines = String::new();
    for binding in tools.iter().filter(|binding| active.contains(binding)) {
        if let [Input::Command(line)] = &binding.target.inputs[..] {
            lines += &format!("{:KEYS_WIDTH$} {line}\n", binding.keys);
        }
    }
    text += &section("Keys of tools", &lines);
    for keymap in bindings.tools.all() {
        let line = |it: &Binding| format!("{:KEYS_WIDTH$} {}\n", it.keys, it.source);
        let lines: String = keymap.layer.iter().map(line).collect();
        text += &section(&format!("Keys of {}", keymap.title(ws)), &lines);
    }
    text += &section("Your key bindings", &keymap.help());
    let name = |action: &Definition| format!("{:KEYS_WIDTH$}  {}\n", action.name, action.help);
    let names: String = keymap.actions().iter().map(name).collect();
    text + &section("Action names for keys.toml", &names)
}

/// Returns the keys of a keymap's actions, group by group, with advice for a newcomer.
#[must_use]
pub(crate) fn key_table(keymap: &Keymap) -> String {
    let no_tools = Layer::default();
    let [editor, terminal] = [Scope::Editor(None), Scope::Terminal].map(|scope| {
        keymap
            .bindings(scope, &no_tools)
            .cloned()
            .collect::<Vec<_>>()
    });
    let mut text = HEAD.to_owned();
    for group in keymap.actions().chunk_by(|a, b| a.group == b.group) {
        text += &section(group[0].group, &rows(group, &editor));
    }
    text + IN_TERMINAL + &rows(keymap.actions(), &terminal) + TAIL
}

/// Returns a row for each action that has keys. Keys that do not fit go on the next lines.
fn rows(actions: &[Definition], bindings: &[Binding]) -> String {
    let mut text = String::new();
    for action in actions {
        let mut lines: Vec<String> = Vec::new();
        for keys in keys_for(bindings, &action.input) {
            match lines.last_mut() {
                Some(line) if line.len() + keys.len() + 2 <= KEYS_WIDTH => {
                    *line += &format!(", {keys}");
                }
                _ => lines.push(keys),
            }
        }
        if let [first, rest @ ..] = &lines[..] {
            text += &format!("{first:KEYS_WIDTH$} {}\n", action.help);
            text.extend(rest.iter().map(|line| format!("  or {line}\n")));
        }
    }
    text
}

fn section(title: &str, lines: &str) -> String {
    if lines.is_empty() {
        return String::new();
    }
    format!("\n{title}:\n{lines}")
}
