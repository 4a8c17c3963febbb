//! Entries that ask for their argument, and choices that are saved.

use apex_replica::protocol::versions::VersionRequest;

use super::*;

impl World {
    fn choose_entry(&mut self, label: &str) {
        self.find_in_palette(label);
        self.keys("Enter");
    }

    fn type_answer(&mut self, text: &str) {
        self.letters(text);
        self.keys("Enter");
    }

    fn saved_settings(&self) -> Vec<String> {
        let requests = self.uis[0].requests.iter();
        let saved = requests.filter_map(|(_, request)| match request {
            Request::Daemon(DaemonRequest::KeepSetting { key, value, .. }) => {
                Some(format!("{key}={value}"))
            }
            _ => None,
        });
        saved.collect()
    }

    fn row_with(&self, text: &str) -> String {
        let rows = screen(self, 0);
        let found = rows.iter().find(|row| row.contains(text));
        found.unwrap_or_else(|| panic!("{rows:#?}")).clone()
    }
}

fn with_travel_tool() -> World {
    let mut world = equipped(100);
    let rows = include_str!("../../../../../../tests/data/actions-2.toml");
    world.describe("t", |card| card.actions = Some(rows));
    world.add_tool("t", &["Go"]);
    world
}

#[test]
fn an_entry_that_changes_a_value_shows_it_and_takes_the_next_keys() {
    for (label, before, typed, after) in [
        ("change line endings", "lf", "cr", "crlf"),
        ("change the tab width", "4", "3", "3"),
        ("change indentation", "4", "tabs", "tabs"),
        ("change the file's language", "rust", "c", "c"),
        ("change the encoding", "utf-8", "utf-16le", "utf-16le"),
        ("change the encoding", "utf-8", "utf-8-bom", "utf-8-bom"),
    ] {
        let mut world = equipped(100);
        world.choose_entry(label);
        let row = world.row_with("current");
        assert!(row.contains(&format!(" {before} ")), "{label}: {row}");

        world.type_answer(typed);
        let text = world.text_of("/t/a.rs").unwrap();
        assert_eq!(text.trim_start_matches('\u{feff}').trim_end(), "A.RS");
        world.choose_entry(label);
        let row = world.row_with("current");
        assert!(row.contains(&format!(" {after} ")), "{label}: {row}");
    }
}

#[test]
fn a_typed_command_and_the_acme_preset_still_print_the_value() {
    let mut world = equipped(100);
    world.act(0, "key F8\ntype Eol\\n");
    assert_eq!(world.status(0), "line endings: 1 LF, 0 CRLF");

    let mut world = equipped(100);
    world.use_acme_preset();
    world.act(0, "key Alt-P\ntype change line endings\\n");
    assert!(world.screen_has("1 LF, 0 CRLF"));
}

#[test]
fn a_tools_row_asks_from_the_menu_and_the_palette() {
    for (key, label, typed, line) in [
        ('t', "go to a town", "Ely; rm *", "Go to Ely; rm *"),
        ('m', "go with a map", "a map", "Go with /t/a map"),
        ('h', "choose how to go", "train", "Go by train"),
    ] {
        let mut world = with_travel_tool();
        world.keys("Ctrl-K Shift-X");
        world.letters(&key.to_string());
        assert!(world.commands_sent().is_empty());
        world.type_answer(typed);
        assert_eq!(world.commands_sent(), [line]);

        let mut world = with_travel_tool();
        world.choose_entry(label);
        world.type_answer(typed);
        assert_eq!(world.commands_sent(), [line]);
    }
}

#[test]
fn a_tools_row_shows_its_setting_and_runs_with_no_other_answer() {
    let mut world = with_travel_tool();
    world.set("tool.t.means", "by train");
    world.choose_entry("choose how to go");
    assert!(world.row_with("current").contains("by train"));

    world.type_answer("by air");
    world.keys("Esc");
    world.choose_entry("go to a town");
    world.type_answer(" ");
    assert!(world.commands_sent().is_empty());
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\n");
}

#[test]
fn a_path_is_copied_whole_or_from_the_project() {
    for (keys, pasted) in [("y", "/t/a.rs"), ("Shift-Y", "a.rs")] {
        let mut world = equipped(100);
        world.keys(&format!("Ctrl-K Shift-F {keys} Ctrl-V"));
        assert_eq!(world.text_of("/t/a.rs").unwrap(), format!("{pasted}A.RS\n"));
    }
}

#[test]
fn choices_on_the_screen_are_saved_except_with_the_acme_preset() {
    let mut world = equipped(100);
    world.keys("Ctrl-K , w Ctrl-K , v");
    assert_eq!(world.saved_settings(), ["wrap=words", "keys=vim"]);
    world.keys("Space , v");
    assert_eq!(world.saved_settings()[2], "keys=standard");

    let mut world = equipped(100);
    world.use_acme_preset();
    world.act(0, "key Alt-P\ntype toggle-wrap\\n");
    assert_eq!(world.uis[0].app.ws.session.setting("wrap"), Some("off"));
    assert!(world.saved_settings().is_empty());
}

#[test]
fn the_lists_of_settings_ask_for_a_value_and_have_those_of_tools() {
    let mut world = with_travel_tool();
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    for (keys, query, typed) in [
        (", ,", "whitespace", "trail"),
        (", ,", "tool.t.means", "train"),
        (", p", "rulers", "80"),
    ] {
        world.keys(&format!("Ctrl-K {keys}"));
        world.type_answer(query);
        world.type_answer(typed);
    }
    let saved = ["whitespace=trailing", "tool.t.means=by train", "rulers=80"];
    assert_eq!(world.saved_settings(), saved);

    // The project's value must not reach other projects.
    assert_eq!(world.uis[0].app.ws.session.setting("rulers"), None);
}

#[test]
fn a_formatter_is_chosen_for_the_language_and_a_role_needs_a_tool() {
    for keys in [", ,", ", p"] {
        let mut world = project(100, 24, &["a.py"]);
        home::set(&mut world.uis[0].app.ws, "/t", "/t");
        for query in ["Tool for formatting", "formatter"] {
            world.keys(&format!("Ctrl-K {keys}"));
            world.type_answer(query);
            world.type_answer("ruff");
        }
        assert_eq!(world.saved_settings(), ["language.python.formatter=ruff"]);
    }
}

#[test]
fn an_empty_answer_removes_a_saved_setting() {
    for keys in [", ,", ", p"] {
        let mut world = equipped(100);
        home::set(&mut world.uis[0].app.ws, "/t", "/t");
        world.set("rulers", "88");
        world.keys(&format!("Ctrl-K {keys}"));
        world.type_answer("rulers");
        world.keys("Backspace Backspace Enter");
        assert_eq!(world.saved_settings(), ["rulers="]);
    }
}

#[test]
fn the_list_of_settings_has_labels_in_columns_and_finds_format_on_save() {
    let mut world = equipped(100);
    world.set("rulers", "40 60 80 100 120");
    world.keys("Ctrl-K , ,");
    let column = |label, help| {
        let row = world.row_with(label);
        row[..row.find(help).unwrap()].chars().count()
    };
    assert_eq!(
        column("Rulers", "The col"),
        column("Scroll margin", "The rows")
    );

    world.type_answer("save");
    assert!(world.screen_has("┌ Format on save ─"));
    assert!(world.row_with("current").contains("off"));
}

#[test]
fn the_history_of_the_last_file_is_offered_in_a_terminal() {
    let mut world = equipped(100);
    world.show_terminal();
    world.keys("Ctrl-] Shift-H");
    assert!(world.screen_has("h Local history of the file"));

    world.keys("h");
    let mut requests = world.uis[0].requests.iter();
    let versions = Request::Versions(VersionRequest::List {
        path: "/t/a.rs".into(),
    });
    assert!(requests.any(|(_, request)| *request == versions));
}

#[test]
fn indentation_is_converted_by_levels_and_keeps_its_alignment() {
    let spaces = "a\n    b\n        c\n     * d\n";
    for (key, before, after) in [
        ("t", spaces, "a\n\tb\n\t\tc\n\t * d\n"),
        ("2", spaces, "a\n  b\n    c\n   * d\n"),
        (
            "4",
            "a\r\n\tb\tb\r\n\t\t  c\r\n",
            "a\r\n    b\tb\r\n          c\r\n",
        ),
        ("4", "\u{feff}  a\n    b\n", "\u{feff}    a\n        b\n"),
    ] {
        let mut world = World::new(80, 24);
        world.open("/t/f", &format!("{before}|"));
        world.keys(&format!("Ctrl-K Shift-E {key}"));
        assert_eq!(world.text_of("/t/f").unwrap(), after);
        world.keys("Ctrl-Z");
        assert_eq!(world.text_of("/t/f").unwrap(), before);
    }
}

#[test]
fn trailing_whitespace_is_trimmed_whatever_ends_the_line() {
    let mut world = World::new(80, 24);
    world.open("/t/f", " a \t\r\n  \nb c |");
    world.choose_entry("trim");
    assert_eq!(world.text_of("/t/f").unwrap(), " a\r\n\nb c");
}

#[test]
fn a_setting_is_called_saved_only_once_the_daemon_has_written_it() {
    let saved = "wrap = words is saved for all projects; see also “Change a project setting”";
    let full = ErrorMessage::new(ErrorCode::System, "the disk is full");
    for (answer, status) in [(Ok(Answer::Done), saved), (Err(full), "the disk is full")] {
        let mut world = equipped(100);
        world.keys("Ctrl-K , w");
        assert_eq!(world.status(0), "wrap = words in this session");

        let request = world.uis[0].app.ws.session.confirmation.as_ref().unwrap().0;
        world.event(0, Event::Message(ServerMessage::Reply { request, answer }));
        assert_eq!(world.status(0), status);
    }
}
