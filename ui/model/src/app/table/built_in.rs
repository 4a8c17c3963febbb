//! The rows of actions and of built-in commands.

use apex_commands::exec;
use apex_config::actions::{self, Place, Row as Listing, When};
use apex_replica::model::state::State;

use super::row::{Row, capitalized};
use crate::input::{Definition, Input};

/// The command lines of apex's own lists, each with its label and its hint.
const IN_LISTS: [[&str; 3]; 17] = [
    ["History -restore row", "Restore this file", "restore"],
    [
        "History -approve",
        "Take back the checked files",
        "take back",
    ],
    ["History restore", "Restore this version", "restore"],
    ["History select", "Select or deselect", "select"],
    ["History restore all", "Restore all", "restore all"],
    ["History -enter", "Compare with the current text", "compare"],
    ["History -operation", "List the operation's files", "files"],
    ["History undo", "Take back this operation", "take back"],
    ["History back", "Restore the state before this", "go back"],
    ["History -change enter", "Open the comparison", "compare"],
    [
        "History -undo file",
        "Take back this file",
        "take back file",
    ],
    ["History timeline", "Back to the timeline", "timeline"],
    [
        "History -moment",
        "List the changes since then",
        "list changes",
    ],
    ["Tools -row", "Install or manage", "install or manage"],
    ["Revert", "Take back this edit", "take back"],
    ["Reapply", "Reapply this text", "reapply"],
    ["Compare", "Compare", "compare"],
];

/// Those that are also buttons on the rows, each with its icon.
const ROW_BUTTONS: [[&str; 2]; 4] = [
    ["History restore", "history"],
    ["History -restore row", "history"],
    ["History undo", "discard"],
    ["History -undo file", "discard"],
];

pub(super) fn rows(state: &State, actions: &[Definition]) -> Vec<Row> {
    let mut rows: Vec<_> = actions.iter().map(of_action).collect();
    for command in exec::commands() {
        if exec::is_tool_command(state, command.name) {
            continue;
        }
        let input = Input::command(command.name);
        match rows.iter_mut().find(|row| row.input.is_equivalent(&input)) {
            Some(twin) => {
                twin.listing.run = command.name.into();
                twin.arguments = command.arguments;
                twin.help = command.help.into();
            }
            None => rows.push(of_command(command)),
        }
    }
    let in_list = |[line, label, hint]: [&str; 3]| {
        let button = ROW_BUTTONS.iter().find(|[own, _]| *own == line);
        let listing = Listing {
            run: line.into(),
            label: label.into(),
            hint: hint.into(),
            icon: button.map_or("", |[_, icon]| icon).into(),
            places: Vec::from_iter(button.map(|_| Place::RowButtons)),
            when: when("panel|comparison"),
            ..Listing::default()
        };
        let tool = String::new();
        let line = line.into();
        Row::new(listing, Input::Tool { tool, line })
    };
    rows.extend(IN_LISTS.map(in_list));
    rows
}

/// Returns whether a row opens a part of the menu, even one that has no rows at present.
pub(super) fn is_submenu(row: &Row) -> bool {
    row.action.ends_with("-menu")
}

fn of_action(action: &Definition) -> Row {
    let own = action.listing;
    let listing = Listing {
        run: action.name.into(),
        label: match own.label {
            "" => capitalized(action.help),
            label => label.into(),
        },
        words: own.words.into(),
        group: own.heading.into(),
        menu: actions::parse_menu(own.menu).expect("a test reads every row"),
        when: when(own.when),
        hint: own.hint.into(),
        icon: own.icon.into(),
        places: own.places.into(),
        ..Listing::default()
    };
    Row {
        action: action.name,
        help: action.help.into(),
        ..Row::new(listing, action.input.clone())
    }
}

fn of_command(command: &exec::Command) -> Row {
    let listing = Listing {
        run: command.name.into(),
        label: command.label.into(),
        words: words_for(command),
        places: vec![Place::Palette],
        ..Listing::default()
    };
    Row {
        arguments: command.arguments,
        help: command.help.into(),
        ..Row::new(listing, Input::command(command.name))
    }
}

/// Returns a command's other names, and the values that it sets, such as `crlf`.
fn words_for(command: &exec::Command) -> String {
    let values: &[_] = match command.name {
        "Eol" => &["crlf", "lf", "end of line sequence"],
        "Encoding" => &["utf-8", "bom", "charset"],
        "Edit" => &["sam", "structural regular expressions"],
        "FormatOnSave" => &["trim trailing whitespace on save"],
        _ => &[],
    };
    [command.aliases, values].concat().join(", ")
}

fn when(conditions: &str) -> When {
    When::parse(conditions).expect("a test reads every row")
}
