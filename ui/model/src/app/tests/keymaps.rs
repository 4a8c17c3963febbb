//! The action table and `keys.toml`.

use super::*;
use crate::input::key::{Code, Sequence};
use crate::input::keymap::{Keymap, Lookup, Scope};

const FIXTURE: &str = include_str!("keys.toml");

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
    let help = crate::app::commands::key_help::key_table(&keymap);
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

/// Opens a file in a UI whose `keys.toml` is `file`.
fn with_keys(file: &str, text: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    world.uis[0].app.router.bindings = Bindings::new(default_keymap(), file);
    let view = ViewId::Body(world.open("/t/f.rs", text));
    (world, view)
}

impl World {
    /// Presses keys, with spaces between their names.
    pub(super) fn keys(&mut self, names: &str) {
        for key in &*Sequence::parse(names).unwrap() {
            let code = match key.text() {
                Some(c) if key.shift => Code::Char(c.to_ascii_uppercase()),
                _ => key.code,
            };
            self.input(0, Key { code, ..*key }.into());
        }
    }

    pub(super) fn screen_has(&self, text: &str) -> bool {
        self.uis[0].app.grid().to_text().contains(text)
    }
}

#[test]
fn sequences_and_modes_do_what_the_file_says() {
    assert_eq!(default_keymap().load(FIXTURE), []);
    for (keys, after, status) in [
        ("Ctrl-K Ctrl-C", "// a|b\ncd\n", ""),
        ("Ctrl-K g e x", "ab\ncd\nx|", ""),
        ("Ctrl-K y y", "ay|b\ncd\n", ""),
        ("Ctrl-K y", "a|b\ncd\n", "y is not in that menu"),
        ("Ctrl-K g Enter", "a|b\ncd\n", "Enter is not in that menu"),
        ("Shift-Right Ctrl-K Esc", "a«b»\ncd\n", ""),
        ("Ctrl-K o z", "ab\nz|\ncd\n", ""),
        ("F11 z", "abz|\ncd\n", ""),
        ("Ctrl-K u", "«aB\ncd\n»", ""),
        ("Alt-0 j l", "ab\ncd|\n", "[move]"),
        ("Alt-0 Shift-G g g", "|ab\ncd\n", "[move]"),
        (
            "Alt-0 Enter Tab z",
            "a|b\ncd\n",
            "Z is not bound in the mode move [move]",
        ),
        ("Alt-0 Shift-J Right", "ab|\ncd\n", "[move]"),
        ("Alt-0 Esc j", "aj|b\ncd\n", ""),
        ("Alt-0 Shift-A j", "abj|\ncd\n", ""),
        ("Alt-0 t j Tab", "aj|b\ncd\n", "Tab is not bound [table]"),
        ("Alt-0 Ctrl-G 2 Enter h", "ab|\ncd\n", "[move]"),
    ] {
        let (mut world, view) = with_keys(FIXTURE, "a|b\ncd\n");
        world.keys(keys);
        assert_eq!(
            (&*world.shown(0, view), &*world.status(0)),
            (after, status),
            "{keys}"
        );
    }
}

#[test]
fn a_popup_lists_the_next_keys() {
    let (mut world, view) = with_keys(FIXTURE, "|one two");
    world.keys("Ctrl-K");
    for text in ["Toggle comment", "Edit ,s/b/B/"] {
        assert!(world.screen_has(text), "{text}");
    }
    world.keys("g");
    assert!(
        world.screen_has("e Move to the") && !world.screen_has("Toggle comment"),
        "{}",
        world.uis[0].app.grid().to_text()
    );
    world.act(0, "b1 two");
    assert!(!world.screen_has("Esc closes"));
    assert_eq!(world.shown(0, view), "|one two");
    for (width, height) in [(1, 1), (5, 3), (20, 4)] {
        world.event(0, Event::Resize(Size { width, height }));
        world.keys("Ctrl-K Esc");
    }
}

#[test]
fn the_popup_explains_the_default_sequences_and_hides_the_cursor() {
    let (mut world, _) = with_keys("", &format!("{}|", "\n".repeat(40)));
    world.keys("Alt-H");
    for text in ["Brackets and quotes…", "Upper case", "Select a block right"] {
        assert!(
            world.screen_has(text),
            "{}",
            world.uis[0].app.grid().to_text()
        );
    }
    assert_eq!(world.uis[0].app.grid().cursor, None);
}

#[test]
fn esc_closes_the_command_line_even_if_it_enters_a_mode() {
    let file = "[actions]\nEsc = 'enter-mode n'\n[mode.n]\ninitial = true\ni = 'leave-mode'";
    let (mut world, view) = with_keys(file, "|");
    world.keys("x i a Alt-X b Esc c Esc d");
    assert_eq!(world.shown(0, view), "ac|");
}

#[test]
fn a_disabled_key_can_start_sequences() {
    let (mut world, view) = with_keys("[actions]\nAlt-H = ''\n'Alt-H E' = 'cursor-end'", "|a");
    world.keys("Alt-H q");
    assert_eq!(world.status(0), "Alt-H Q is not bound");
    world.keys("Alt-H e");
    assert_eq!(world.shown(0, view), "a|");
}

#[test]
fn another_key_can_start_the_default_sequences() {
    let (mut world, _) = with_keys("[same]\nF10 = 'Alt-H'", "|");
    world.keys("F10 q");
    assert_eq!(world.status(0), "[recording]");
}

#[test]
fn a_bad_line_costs_only_itself() {
    for (line, cause) in [
        ("Hyper-X = 'save'", "unknown key Hyper-X"),
        ("x = 'save'", "unknown key x"),
        ("'' = 'save'", "unknown key"),
        ("F10 = 'sav'", "did you mean save?"),
        ("F10 = 3", "quoted string"),
        ("F10 = save", ""),
        ("F10 = \"save", ""),
        ("F10 = ['save',", ""),
        ("F10 = '''", ""),
        ("F10", ""),
        ("F10 = 'enter-mode x'", "unknown mode x"),
        ("F11 = 'undo'", "line 2 binds F11"),
        ("f11 = 'undo'", "line 2 binds F11"),
        ("'F11 a' = 'undo'", "line 2 binds F11"),
        ("[actions", ""),
        (
            "[keys]\nF1 = 'save'\nF2 = 'save'\n[actions]",
            "unknown section [keys]",
        ),
    ] {
        let mut keymap = default_keymap();
        let file = format!("[actions]\nF11 = 'find'\n{line}\nF12 = 'help'\n[same]\nF9 = 'F1'");
        let problems: Vec<_> = keymap.load(&file).iter().map(ToString::to_string).collect();
        assert!(
            matches!(&problems[..], [only] if only.starts_with("line 3: ") && only.contains(cause)),
            "{line}: {problems:?}"
        );
        for (name, action) in [
            ("F11", "find"),
            ("F12", "help"),
            ("F9", "help"),
            ("F1", "help"),
        ] {
            assert_eq!(
                keymap.resolve(key(name)),
                Some(Input::action(action)),
                "{line}"
            );
        }
    }
}

#[test]
fn files_for_the_first_release_keep_their_meaning() {
    let file = "actions = { F11 = 'find', 'Alt- ' = 'help' }\nsame.Space = 'F1'\n\
        [execute]\nF11 = 'Put'\n'Ctrl--' = '''\n[same]\nb'''\nAlt-a = 'small'\nAlt-A = 'capital'";
    let mut keymap = default_keymap();
    for problem in keymap.load(file) {
        assert!(problem.is_duplicate());
    }
    for (name, input) in [
        ("F11", Input::action("find")),
        ("Alt-Space", Input::action("help")),
        ("Shift-Space", Input::action("help")),
        ("Ctrl--", Input::command("[same]\nb")),
        ("Alt-Shift-A", Input::command("capital")),
    ] {
        assert_eq!(keymap.resolve(key(name)), Some(input), "{name}");
    }
}

fn meaning(world: &World, ui: usize, name: &str) -> Option<Input> {
    let app = &world.uis[ui].app;
    app.router.peek(&app.ws, key(name))
}

#[test]
fn the_standard_keys_follow_vs_code_and_the_acme_preset_keeps_its_own() {
    let (mut world, _) = with_keys("[same]\nF10 = 'Ctrl-A'", "|");
    let keymap = default_keymap();
    let input = |name| {
        keymap
            .action(name)
            .map_or(Input::command(name), |it| it.input.clone())
    };
    for (name, standard, acme) in [
        ("F2", "Rename", Some("take-over")),
        ("F3", "next-match", Some("notices")),
        ("Ctrl-A", "select-all", Some("cursor-line-start")),
        ("Ctrl-H", "replace", Some("delete-back")),
        ("Ctrl-Shift-P", "palette", None),
        ("Ctrl-Shift-F", "Grep", None),
        ("Ctrl-Shift-O", "Symbols", None),
        ("Ctrl-Shift-E", "Tree", None),
        ("F10", "cursor-line-start", Some("cursor-line-start")),
    ] {
        assert_eq!(meaning(&world, 0, name), Some(input(standard)), "{name}");
        world.use_acme_preset();
        assert_eq!(meaning(&world, 0, name), acme.map(input), "{name}");
        world.set("preset", "standard");
    }
    world.join(80, 24, Takeover::Watch);
    assert_eq!(meaning(&world, 1, "F2"), Some(input("take-over")));
}

#[test]
fn ctrl_a_in_a_line_of_input_leaves_the_file_alone() {
    for opener in ["F8", "Ctrl-F", "Ctrl-H", "Ctrl-G", "Alt-P"] {
        let (mut world, view) = with_keys("", "|one");
        world.keys(&format!("{opener} z Ctrl-A z Esc"));
        assert_eq!(world.shown(0, view), "|one", "{opener}");
    }
}

#[test]
fn a_binding_that_can_never_fire_is_reported() {
    for (file, advice) in [
        ("[actions]\n'Alt-Shift-.' = 'save'", "write the symbol"),
        ("[terminal]\n'Ctrl-B Shift-1' = 'save'", "write the symbol"),
        ("[execute]\n'Alt-Shift-é' = 'Put'", "write the capital É"),
        ("[mode.m]\na = 'enter-mode m'\nb = 'save'", "nothing enters"),
    ] {
        let problems = default_keymap().load(file);
        assert!(matches!(&problems[..], [only] if only.is_valid()), "{file}");
        let text = problems[0].to_string();
        assert!(
            text.starts_with("line 2") && text.contains(advice),
            "{text}"
        );
    }
    let help = keymap("[actions]\nCtrl-M = 'save'").help();
    assert!(help.contains("send Enter for Ctrl-M"), "{help}");
}

#[test]
fn beside_another_ui_f2_renames_only_in_code() {
    for (name, input) in [
        ("/t/a.rs", Input::command("Rename")),
        ("/t/a.txt", Input::action("take-over")),
    ] {
        let mut world = World::new(80, 24);
        world.open(name, "|");
        world.join(80, 24, Takeover::Transfer);
        assert_eq!(meaning(&world, 0, "F2"), Some(input));
    }
}

#[test]
fn a_key_without_its_tool_reaches_neither_the_shell_nor_the_file() {
    for name in ["F2", "Ctrl-Shift-F", "Ctrl-Shift-O", "Ctrl-Shift-E"] {
        let (mut world, view) = with_keys("", "|one");
        world.keys(&format!("{name} n Enter Esc"));
        assert_eq!(world.shown(0, view), "|one", "{name}");
        assert!(world.ran.is_empty(), "{name}");
    }
}
