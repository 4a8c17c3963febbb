//! The two pages that follow from the bindings in effect: the main keys, and all keys by group.

use apex_commands::exec;
use apex_config::actions::Place;
use apex_replica::ids::ViewId;
use apex_replica::model::records;
use apex_replica::model::state::State;
use apex_replica::settings::roles::Site;
use apex_replica::sort::Sort;

use crate::app::bindings::tool_keymaps::ToolKeymap;
use crate::app::bindings::{Bindings, keys_for, menu, tool_layer};
use crate::app::table::{self, Table};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::is_help;
use crate::input::keymap::{Binding, Keymap, Layer, Scope};
use crate::input::vim::table::{Row, TABLE};
use crate::input::{Definition, Input};
use crate::layout::markdown::{anchor, code, escape};

/// From this width on, the two lists of main keys are side by side.
const SIDE_BY_SIDE_WIDTH: usize = 76;
const MENU: &str = "The menu";
const TOOLS: &str = "Tools";
const TERMINAL: &str = "In a terminal";
const MOUSE: &str = "Mouse";
const COMMANDS: &str = "Commands";
const OWN: &str = "Your bindings";
const MISTAKES: &str = "Ignored in your configuration";

const MOUSE_TEXT: &str = "\
| Button | Action |
|---|---|
| `B1`, left | select |
| `B2`, middle or Ctrl-left | run the text as a command |
| `B3`, right or Alt-left | open the file, or search for the text |
| `B2` while `B1` is held | cut |
| `B3` while `B1` is held | paste |
";

/// Returns the page that F1 shows. It fits 22 rows of 78 columns, below any keys of tools.
pub(super) fn overview(ws: &Workspace, bindings: &Bindings, width: usize) -> String {
    let active = bindings.in_editor(ws);
    let rows = bindings.table(ws).listed_in(Place::Help);
    let mut rows = Vec::from_iter(rows.filter(|row| row.is_offered));
    // The menu and the palette lead to everything else.
    rows.order_by_key(|row| !row.tool.is_empty());
    let cells = |row: &&table::Row| {
        let key = bindings.keys_of(ws, &active, row).into_iter().next();
        let key = key.unwrap_or_else(|| row.name().into());
        format!("| {} | {} ", code(&key), escape(row.label()))
    };
    let (left, right) = rows.split_at(rows.len().div_ceil(2));
    let [left, right] = [left, right].map(|rows| {
        let mut lines = vec!["| Key | Action ".into(), "|-|-".into()];
        lines.extend(rows.iter().map(cells));
        lines
    });
    let mut page = local_keys(ws, bindings);
    if width >= SIDE_BY_SIDE_WIDTH {
        for index in 0..left.len().max(right.len()) {
            let [left, right] = [&left, &right].map(|it| it.get(index).map_or("| | ", |it| it));
            page += &format!("{left}{right}|\n");
        }
    } else {
        page += &format!("{}|\n\n{}|\n", left.join("|\n"), right.join("|\n"));
    }
    if !bindings.key_note.is_empty() {
        page += &format!("\n{}\n", bindings.key_note);
    }
    let link = |(title, _): &(&str, String)| format!("[{title}](keys.md#{})", anchor(title));
    let mut sections = sections(ws, bindings);
    // The links to the vim keys would not fit beside those to all other keys.
    sections.retain(|(title, _)| {
        !ws.has_vim_keys()
            || [MISTAKES, MENU, OWN].contains(title)
            || TABLE.iter().any(|it| it.0 == *title)
    });
    let links: Vec<_> = sections.iter().map(link).collect();
    page + &format!(
        "\n**All keys:** {}\\\n\
         **Manual:** [Contents](README.md), [Concepts](concepts.md), [Settings](settings.md), \
         [Changing keys](key-bindings.md#changing-keys), [Vim](vim.md)\n\n\
         `Tab` selects a link, `Enter` follows it, `Backspace` goes back, `Esc` closes.\n",
        links.join(", ")
    )
}

/// Returns the page of all keys and commands.
pub(super) fn all(ws: &Workspace, bindings: &Bindings) -> String {
    let section = |(title, body): (&str, String)| format!("## {title}\n\n{body}\n");
    let sections: String = sections(ws, bindings).into_iter().map(section).collect();
    format!(
        "# All keys\n\nKeys with a space between them are pressed one after the other. The palette \
         finds an action by name, and [keys.toml](key-bindings.md#changing-keys) binds it.\n\n\
         {sections}"
    )
}

/// Returns the title and Markdown of each section that is not empty.
fn sections(ws: &Workspace, bindings: &Bindings) -> Vec<(&'static str, String)> {
    let keymap = &bindings.keymap;
    let active = bindings.in_editor(ws);
    let no_tools = Layer::default();
    let in_terminal = keymap.bindings(Scope::Terminal, &no_tools);
    let in_terminal: Vec<_> = in_terminal.cloned().collect();
    let item = |problem: &str| format!("- {}\n", escape(problem));
    let mut sections = vec![(MISTAKES, bindings.all_problems().map(item).collect())];
    let clashes = bindings.tools.clashes().iter();
    sections.push((
        "Vim keys that tools have taken",
        clashes.map(|it| item(it)).collect(),
    ));
    if let Some(root) = bindings.menu_key(ws) {
        let is_offered = |row: &table::Row| row.is_offered;
        sections.push((MENU, menu_table(bindings.table(ws), &root, &is_offered)));
    }
    for (title, rows) in TABLE.iter().filter(|_| ws.has_vim_keys()) {
        let row = |row: &Row| {
            let keys: Vec<_> = row.labels().iter().map(|keys| code(keys)).collect();
            [keys.join("<br>"), escape(row.help)]
        };
        let rows = rows.iter().filter(|row| !row.help.is_empty()).map(row);
        sections.push((title, table(["Keys", "Action"], rows)));
    }
    for group in keymap.actions().chunk_by(|a, b| a.group == b.group) {
        let rows = group.iter().map(|action| {
            let mut keys = keys_for(&active, &action.input);
            if keys.is_empty() {
                keys = keys_for(&in_terminal, &action.input);
            }
            action_row(action, &keys)
        });
        sections.push((group[0].group, table(["Keys", "Action", "Name"], rows)));
    }
    let reserved = keymap.actions().iter().filter_map(|action| {
        let keys = keys_for(&in_terminal, &action.input);
        (!keys.is_empty()).then(|| action_row(action, &keys))
    });
    let reserved = table(["Keys", "Action", "Name"], reserved);
    let commands = exec::commands().iter().map(|command| {
        let usage = format!("{} {}", command.name, command.arguments);
        [code(usage.trim_end()), escape(command.help)]
    });
    let own = keymap.help();
    let own = (!own.is_empty()).then(|| format!("~~~~~~\n{own}~~~~~~\n"));
    sections.extend([
        (TOOLS, tool_keys(ws, &active) + &tool_keymaps(ws, bindings)),
        (
            TERMINAL,
            format!(
                "The program receives every key except these. In the project's terminal, the \
                 usual keys for the palette, errors and quitting also work.\n\n{reserved}"
            ),
        ),
        (MOUSE, MOUSE_TEXT.into()),
        (COMMANDS, table(["Command", "Action"], commands)),
        (OWN, own.unwrap_or_default()),
    ]);
    sections.retain(|(_, body)| !body.is_empty());
    sections
}

/// Returns a session's whole menu, as a Markdown table for the manual.
#[must_use]
pub fn menu_of(state: &State, keymap: &Keymap) -> String {
    let rows = Table::new(state, &Site::anywhere(state.meta()), keymap.actions());
    menu_table(&rows, "Ctrl-K", &|_| true)
}

fn menu_table(rows: &Table, root: &str, is_listed: &dyn Fn(&table::Row) -> bool) -> String {
    let listed = rows.rows().iter().filter(|row| is_listed(row));
    let mut listed =
        Vec::from_iter(listed.filter_map(|row| Some((row.listing.menu.first()?, row))));
    listed.order_by_key(|(path, _)| (path.len() > 1 || rows.is_submenu(path), path[0], path.len()));
    let cells = listed.iter().map(|(path, row)| {
        let more = if rows.is_submenu(path) { "…" } else { "" };
        let label = format!("{}{more}", escape(row.label()));
        [code(&menu::label(root, path)), label, escape(row.name())]
    });
    table(["Keys", "Action", "Name"], cells)
}

fn action_row(action: &Definition, keys: &[String]) -> [String; 3] {
    let keys: Vec<_> = keys.iter().map(|key| code(key)).collect();
    let keys = if keys.is_empty() {
        "–".into()
    } else {
        keys.join("<br>")
    };
    [keys, escape(action.help), escape(action.name)]
}

fn tool_keys(ws: &Workspace, active: &[Binding]) -> String {
    let tools = tool_layer(ws.state());
    let rows = tools.iter().filter_map(|binding| {
        let [Input::Command(line)] = &binding.target.inputs[..] else {
            return None;
        };
        let word = line.split(' ').next()?;
        let can_run = exec::is_tool_command(ws.state(), word)
            || exec::route::resolve(ws.state(), word, ws.command_view()).reaches_tool();
        let offer = records::COMMAND.at(word);
        let summary = offer.get(ws.state().meta()).map_or("", |(_, it)| it);
        let keys = code(&binding.keys.to_string());
        (can_run && active.contains(binding)).then(|| [keys, escape(summary), escape(line)])
    });
    table(["Keys", "Action", "Command"], rows)
}

/// Lists the keys of tools that apply in the window from which the user came to the help.
pub(super) fn local_keys(ws: &Workspace, bindings: &Bindings) -> String {
    let window = ws.recent.find(|window| !is_help(ws.state(), window));
    let Some(view) = window.map(ViewId::Body) else {
        return String::new();
    };
    let table =
        |keymap: &ToolKeymap| keymap_table(ws, bindings, keymap, keymap.keys_in(ws, view)) + "\n";
    bindings.tools.at(ws, view).into_iter().map(table).collect()
}

fn tool_keymaps(ws: &Workspace, bindings: &Bindings) -> String {
    let tables = bindings.tools.all().iter();
    tables
        .map(|keymap| format!("\n{}", keymap_table(ws, bindings, keymap, &keymap.layer)))
        .collect()
}

fn keymap_table(ws: &Workspace, bindings: &Bindings, keymap: &ToolKeymap, layer: &Layer) -> String {
    let bound = layer.iter().filter(|it| !it.target.is_nothing());
    let rows = bound.map(|binding| {
        let keys: Vec<_> = binding.keys.iter().map(|key| key.label()).collect();
        [
            code(&keys.join(" ")),
            escape(&bindings.describe(ws, binding)),
        ]
    });
    table(["Key", &escape(&keymap.title(ws))], rows)
}

/// Returns a table, or nothing if there are no rows.
fn table<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let line = |cells: [String; N]| format!("| {} |\n", cells.join(" | "));
    let body: String = rows.map(line).collect();
    if body.is_empty() {
        return body;
    }
    format!("| {} |\n|{}\n{body}", head.join(" | "), "-|".repeat(N))
}
