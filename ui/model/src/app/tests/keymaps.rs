//! The action table and `keys.toml`.

use super::*;
use crate::input::key::Sequence;
use crate::input::keymap::{Keymap, Lookup, Scope};

fn keymap(file: &str) -> Keymap {
    let mut keymap = default_keymap();
    assert_eq!(keymap.load(file), []);
    keymap
}

/// Returns what keys do while a tool binds every other key to `Tool`.
fn press(keymap: &Keymap, scope: Scope<'_>, names: &str) -> Option<Input> {
    let tool = |_: &[Key]| Some(Lookup::Bound(Input::command("Tool").into()));
    let keys = Sequence::parse(names).unwrap();
    let (last, typed) = keys.split_last().unwrap();
    for (index, key) in typed.iter().enumerate() {
        let found = keymap.lookup(scope, &typed[..index], *key, tool);
        assert!(matches!(found, Some(Lookup::Prefix(_))), "{names}");
    }
    keymap.lookup(scope, typed, *last, tool)?.into_input()
}

#[test]
fn every_action_has_one_name_and_keys_of_its_own() {
    let keymap = default_keymap();
    for action in keymap.actions() {
        let actions = keymap.actions().iter();
        let same = actions.filter(|other| other.name == action.name || other.input == action.input);
        assert_eq!(same.count(), 1, "{}", action.name);
        for (scope, keys) in [
            (Scope::Editor(None), action.keys),
            (Scope::Terminal, action.terminal_keys),
        ] {
            for names in keys.split(", ").filter(|names| !names.is_empty()) {
                let found = press(&keymap, scope, names);
                assert_eq!(found.as_ref(), Some(&action.input), "{names}");
            }
        }
    }
}

#[test]
fn the_help_names_every_key_and_fits_in_80_columns() {
    let keymap = default_keymap();
    let help = key_table(&keymap);
    assert!(
        help.contains("Ctrl-S                save the file\n"),
        "{help}"
    );
    for action in keymap.actions() {
        assert!(
            action.keys.split(", ").all(|keys| help.contains(keys)),
            "{}",
            action.keys
        );
    }
    assert_eq!(help.lines().find(|line| line.len() >= 80), None);
}

#[test]
fn reserved_terminal_keys_can_be_rebound_or_passed_through() {
    let keymap = keymap("[terminal]\nAlt-Left = ''\nCtrl-B = 'command-line'");
    let press = |name| press(&keymap, Scope::Terminal, name);
    assert_eq!(press("Alt-Left"), None);
    assert_eq!(press("Ctrl-S"), None);
    assert_eq!(press("Ctrl-B"), Some(Input::action("command-line")));
    assert_eq!(press("Shift-F8"), press("Ctrl-B"));
    let is_free = |name| keymap.is_free_in_acme(Key::parse(name).unwrap());
    assert!(is_free("Alt-Shift-P") && !is_free("Ctrl-B") && !is_free("Shift-F8"));
}

#[test]
fn the_users_keys_and_the_defaults_take_precedence_over_tools() {
    let keymap = keymap("[actions]\nF11 = 'find'\nAlt-J = ''");
    let press = |name| press(&keymap, Scope::Editor(None), name);
    assert_eq!(press("F11"), Some(Input::action("find")));
    assert_eq!(press("Ctrl-F"), press("F11"));
    assert_eq!(press("Alt-J"), None);
    assert_eq!(press("Alt-Shift-J"), Some(Input::command("Tool")));
}
