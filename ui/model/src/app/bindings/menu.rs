//! The menu, as a view of the table: where a key leads, and what each part shows.

use apex_replica::sort::Sort;

use crate::app::table::{Row, Table};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Code, Key};
use crate::view::floating::keys::{Hint, KeyHints};

/// The order of the headings at the top. Others follow in the order of their rows.
const HEADINGS: [&str; 6] = ["Terminal", "Find", "Code", "Show", SHORTCUTS, "More"];
/// The heading of the keys that come from keymaps, such as the user's own.
const OTHER_KEYS: &str = "Other keys";
/// The heading of the rows that have their first keys in another part of the menu.
const SHORTCUTS: &str = "Shortcuts";

#[derive(Debug)]
pub(super) enum Step {
    Submenu(Vec<char>),
    Chosen(Vec<Input>),
    Nothing,
}

pub(super) fn step(table: &Table, path: &[char], key: Key, is_in_terminal: bool) -> Step {
    if key == Key::new(Code::Backspace) {
        return Step::Submenu(path[..path.len().saturating_sub(1)].to_vec());
    }
    // A key that a terminal does not pass on to its program gets there if it is pressed again.
    if is_in_terminal && path.is_empty() && key.ctrl {
        return Step::Chosen(vec![Input::action("send-next-key"), key.into()]);
    }
    let Some(next) = character(key).map(|last| [path, &[last]].concat()) else {
        return Step::Nothing;
    };
    match table.at(&next) {
        _ if table.is_submenu(&next) => Step::Submenu(next),
        Some(row) if !row.name().is_empty() => Step::Chosen(vec![row.input.clone()]),
        _ => Step::Nothing,
    }
}

/// Lists the rows that apply. `own` are the keys of keymaps, which take the place of rows.
pub(super) fn popup(
    ws: &Workspace,
    table: &Table,
    path: &[char],
    mut own: Vec<Hint<Key>>,
) -> KeyHints<Key> {
    let applies = |row: &Row| row.applies(ws);
    let mut hints: Vec<Hint<Key>> = Vec::new();
    let mut previous: Option<&Row> = None;
    for (last, row) in table.menu(path, &applies) {
        let key = Key::new(Code::Char(last)).canonical();
        let is_taken = own.iter().any(|hint| hint.key == Some(key));
        let is_second_key = previous
            .replace(row)
            .is_some_and(|it| std::ptr::eq(it, row));
        if let Some(hint) = hints.last_mut().filter(|_| is_second_key && !is_taken) {
            hint.name = format!("{} {}", hint.name, key_name(key));
            continue;
        }

        let is_submenu = table.is_submenu(&[path, &[last]].concat());
        let taken = own.iter().position(|hint| hint.key == Some(key));
        let label = match taken.map(|index| own.remove(index).label) {
            Some(label) if !is_submenu || !label.ends_with('…') => label,
            _ if is_submenu => format!("{}…", row.label()),
            _ => row.label().into(),
        };
        let is_home = row
            .path()
            .is_some_and(|first| first[..first.len() - 1] == *path);
        let heading = if is_home {
            &row.listing.group
        } else {
            SHORTCUTS
        };
        hints.push(Hint {
            heading: heading.into(),
            ..Hint::new(key_name(key), label, Some(key))
        });
    }
    let rank = |hint: &Hint<Key>| HEADINGS.iter().position(|known| *known == hint.heading);
    if path.is_empty() {
        let is_direct = |hint: &Hint<Key>| !hint.label.ends_with('…');
        hints.order_by_key(|hint| (rank(hint).unwrap_or(HEADINGS.len()), is_direct(hint)));
    }
    hints.extend(own.into_iter().map(|hint| Hint {
        heading: OTHER_KEYS.into(),
        ..hint
    }));
    let title = table.at(path).map_or("Menu", |row| row.label());
    KeyHints {
        has_parent: !path.is_empty(),
        ..KeyHints::new(title.into(), hints)
    }
}

/// Returns the key of the row that Up, Down, Home or End selects in a popup.
pub(super) fn selection_after(popup: &KeyHints<Key>, pressed: Key) -> Option<Key> {
    let order = popup.headings().into_iter().flat_map(|(_, rows)| rows);
    let mut order = Vec::from_iter(order);
    if matches!(pressed.code, Code::Up | Code::End) {
        order.reverse();
    }
    let current = order.iter().position(|row| Some(*row) == popup.selected);
    let next = match pressed.code {
        Code::Up | Code::Down => current.map_or(0, |index| (index + 1) % order.len()),
        Code::Home | Code::End => 0,
        _ => return None,
    };
    popup.hints[*order.get(next)?].key
}

/// Names the keys that lead to a row. `root` opens the menu.
pub(crate) fn label(root: &str, path: &[char]) -> String {
    let names = path.iter().map(|key| key_name(Key::new(Code::Char(*key))));
    Vec::from_iter([root.to_owned()].into_iter().chain(names)).join(" ")
}

/// Names a key, with a letter as it is typed.
pub(crate) fn key_name(key: Key) -> String {
    match character(key) {
        Some(typed) if typed != ' ' => typed.into(),
        _ => key.to_string(),
    }
}

fn character(key: Key) -> Option<char> {
    let key = key.canonical();
    let typed = key.text()?;
    Some(if key.shift {
        typed.to_ascii_uppercase()
    } else {
        typed
    })
}
