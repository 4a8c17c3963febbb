//! The table of what a user can do, and its views: the menu, the palette and `keys.toml`.

mod advice;
mod arguments;
mod effects;
mod habits;
mod obstacles;
mod remembering;
mod screen;
mod staples;

use apex_config::actions::Place;
use apex_config::bundled;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::records::{COMMAND, Setting};
use apex_replica::model::tool::Coverage;
use apex_replica::protocol::catalogue::{ListedTool, Listing, ToolState};
use apex_replica::protocol::payload;

use super::panes::{project, screen};
use super::*;
use crate::app::bindings::menu;
use crate::app::table::{ArgumentPrompt, Row};
use crate::input::key::Code;

impl World {
    fn record(&mut self, setting: Setting) {
        let node = self.authority.node_mut();
        node.append_meta(setting.into()).unwrap();
    }

    /// Attaches a tool that offers commands and never answers.
    fn add_tool(&mut self, tool: &str, names: &[&str]) {
        let session = SessionName::Label("main".into());
        let mut hello = ui_hello(session, tool.into(), Takeover::Watch);
        hello.kind = AttachmentKind::Tool;
        let count = self.authority.node().state().meta().attachments.len();
        let connection = ConnectionId::new(200 + count as u64);
        self.receive(connection, ClientMessage::Hello(hello));
        for name in names {
            self.record(COMMAND.at(name).set((tool, "does its job")));
        }
        self.pass(0);
    }

    fn add_bundled_tools(&mut self) {
        for (tool, manifest) in bundled::manifests() {
            let actions = apex_config::actions::rows_of(&manifest);
            self.describe(tool.name, |card| {
                card.profile.is_bundled = true;
                card.profile.roles = tool
                    .roles
                    .iter()
                    .map(|role| (*role, Coverage::default()))
                    .collect();
                card.titles = apex_config::actions::titles_of(&manifest);
                card.actions = actions.as_deref();
            });

            let rows = bundled::rows().filter(|(owner, _)| owner.name == tool.name);
            let names = rows.filter_map(|(_, row)| row.run.split(' ').next());
            self.add_tool(
                tool.name,
                &Vec::from_iter(names.filter(|name| !name.is_empty())),
            );
        }
    }

    fn show_terminal(&mut self) {
        let term = terminals::start(self, "sh");
        let ws = &mut self.uis[0].app.ws;
        let window = new_window(ws.node_mut(), term.text(), Placement::Active);
        crate::app::windows::show(ws, window.unwrap());
        self.event(0, Event::Due);
    }

    fn table_rows(&self) -> Vec<Row> {
        let app = &self.uis[0].app;
        app.router.bindings.table(&app.ws).rows().into()
    }

    /// Presses a key for each character.
    fn letters(&mut self, text: &str) {
        for c in text.chars() {
            self.input(0, Key::new(Code::Char(c)).into());
        }
    }

    fn commands_sent(&self) -> Vec<String> {
        let execs = self.authority.node().state().meta().execs.iter();
        execs.map(|exec| exec.text.clone()).collect()
    }

    /// Returns the palette's rows for a query.
    fn find_in_palette(&mut self, query: &str) -> Vec<String> {
        self.keys("Ctrl-K Space");
        self.input(0, Input::Edit(Edit::Insert(query.into())));
        self.pass(0);
        let rows = screen(self, 0).into_iter().skip(3);
        let rows = rows.take_while(|row| !row.contains('└'));
        rows.map(|row| row.split_once("│ ").unwrap().1.into())
            .collect()
    }
}

pub(super) fn equipped(width: u16) -> World {
    let mut world = project(width, 24, &["b.rs", "a.rs"]);
    world.add_bundled_tools();
    world
}

/// Returns all that can be seen of what some input has done.
fn outcome(act: impl FnOnce(&mut World)) -> (Vec<String>, Vec<String>, bool) {
    let mut world = equipped(100);
    act(&mut world);
    let has_left = world.uis[0].left.is_some();
    (screen(&world, 0), world.commands_sent(), has_left)
}

#[test]
fn every_row_has_a_label_and_runs_from_the_palette_and_the_menu() {
    let fresh = equipped(100);
    let rows = fresh.table_rows();
    assert!(rows.len() > 300);
    for row in &rows {
        let (name, label) = (row.name(), row.label());
        assert!(label.starts_with(char::is_uppercase), "{name}: {label:?}");
        let is_listed = row.listing.places.contains(&Place::Palette);
        if name.is_empty() || !is_listed && row.listing.menu.is_empty() {
            continue;
        }
        let direct = outcome(|world| world.input(0, row.input.clone()));
        if is_listed {
            let chosen = outcome(|world| {
                let first = world.find_in_palette(&label.to_lowercase()).remove(0);
                assert!(first.contains(&format!(" {name} ")), "{label}: {first}");
                world.keys("Enter");
            });
            if ArgumentPrompt::of(&fresh.uis[0].app.ws, row).is_some() {
                assert!(chosen.0[1].contains(label), "{label}");
                assert!(chosen.1.is_empty(), "{label}");
            } else if row.arguments.starts_with(|c| c != '[') {
                assert!(chosen.0[1].contains(row.arguments), "{label}");
            } else if name == "Palette" {
                assert!(chosen.0[3].contains(label), "it is now a recent row");
            } else {
                assert_eq!(chosen, direct, "{label}");
            }
        }
        for path in &row.listing.menu {
            let chosen = outcome(|world| {
                world.keys("Ctrl-K");
                world.letters(&String::from_iter(path));
            });
            assert_eq!(chosen, direct, "{label} on {path:?}");
            assert!(path.len() <= 2, "{label} takes more than three keys");
        }
    }
}

#[test]
fn every_action_and_command_has_a_row_and_no_keys_lead_to_two() {
    let rows = equipped(80).table_rows();
    let actions = default_keymap();
    let names = actions.actions().iter().map(|action| action.name);
    for name in names.chain(exec::commands().iter().map(|command| command.name)) {
        let is_for = |row: &Row| row.name() == name || row.action == name;
        assert!(rows.iter().any(is_for), "{name}");
    }
    let mut paths = Vec::from_iter(rows.iter().flat_map(|row| &row.listing.menu));
    paths.sort();
    assert_eq!(paths.windows(2).find(|pair| pair[0] == pair[1]), None);
}

#[test]
fn the_menu_lists_every_key_that_works_in_it() {
    let world = equipped(100);
    let app = &world.uis[0].app;
    let table = app.router.bindings.table(&app.ws);
    for row in table.rows() {
        for (key, parent) in row.listing.menu.iter().filter_map(|path| path.split_last()) {
            let mut shown = table.menu(parent, &|_| true);
            // This one works only on a question, which names it.
            let is_named =
                row.name() == "answer-yes" || row.listing.group.is_empty() && !row.is_offered;
            let is_empty_submenu = row.name().ends_with("-menu");
            assert!(
                is_named || is_empty_submenu || shown.any(|it| it.0 == *key),
                "{}",
                row.name()
            );
        }
    }
}

#[test]
fn space_has_the_letters_of_ctrl_k_and_keeps_those_it_had() {
    for (letters, command) in [
        ("f", "Files"),
        ("/", "Grep"),
        ("gs", "StageHunk"),
        ("gP", "Git push"),
        ("Tt", "Test cursor"),
        ("B", "Break"),
        ("ub", "Break"),
    ] {
        for (keys, root) in [("standard", "Ctrl-K"), ("vim", "Space"), ("vim", "Ctrl-K")] {
            let mut world = equipped(80);
            world.set("keys", keys);
            world.keys(root);
            world.letters(letters);
            assert_eq!(world.commands_sent(), [command], "{root} {letters}");
        }
    }
}

#[test]
fn the_menu_is_grouped_and_shows_only_what_applies() {
    let mut world = equipped(80);
    world.keys("Ctrl-K");
    let text = screen(&world, 0).join("\n");
    for shown in ["Find ", "Code ", "f Open file", "r Rename symbol", "Git…"] {
        assert!(text.contains(shown), "{shown}\n{text}");
    }
    for hidden in ["Comparison", "Other tools", "more in", "Search terminal"] {
        assert!(!text.contains(hidden), "{hidden}\n{text}");
    }
    world.keys("g");
    assert!(world.screen_has("s Stage hunk") && !world.screen_has("Keep ours"));
    world.keys("Backspace u");
    assert!(world.screen_has("Toggle breakpoint") && !world.screen_has("Step over"));
    world.keys("y");
    assert_eq!(world.status(0), "y is not in that menu");
    assert_eq!(
        world.shown(0, world.uis[0].app.ws.command_view()),
        "|A.RS\n"
    );

    let mut bare = project(80, 24, &["a.rs"]);
    bare.keys("Ctrl-K");
    assert!(bare.screen_has("Switch file") && !bare.screen_has("Git"));
}

#[test]
fn an_open_menu_gains_the_rows_of_a_tool_that_starts() {
    let mut world = project(120, 24, &["a.rs"]);
    world.keys("Ctrl-K");
    assert!(!world.screen_has("Search project"));
    world.add_bundled_tools();
    assert!(world.screen_has("Search project"));
    world.keys("Esc");
    assert!(!world.screen_has("Switch file"));
}

#[test]
fn a_tools_menu_command_and_a_click_open_the_same_menu() {
    let mut world = equipped(80);
    world.input(0, Input::command("Git"));
    assert!(world.screen_has("Stage hunk"));
    world.keys("Esc");
    world.act(0, "press1 Ctrl-K menu\npress1 Git…\npress1 Push");
    assert_eq!(world.commands_sent(), ["Git push"]);
}

#[test]
fn the_users_sequences_join_the_menu_and_any_name_can_be_bound() {
    let mut world = equipped(80);
    let file = "[actions]\n'Ctrl-K f' = 'duplicate-line'\n'Ctrl-K Ctrl-T' = 'Tree'\n\
                'Ctrl-K g y' = 'Git stash pop'\nF10 = 'menu'";
    world.event(0, Event::Keys(file.into()));
    assert_eq!(world.status(0), "keys.toml was reloaded");
    world.keys("Ctrl-K");
    for shown in [
        "f Duplicate lines",
        "Ctrl-T  File tree",
        "Git…",
        "Rename symbol",
    ] {
        assert!(world.screen_has(shown), "{shown}");
    }
    world.keys("f Ctrl-K g y");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\nA.RS\n");
    assert_eq!(world.commands_sent(), ["Git stash pop"]);

    let mut world = equipped(80);
    let file = "[actions]\nCtrl-K = 'delete-line'\nF10 = 'menu'";
    world.event(0, Event::Keys(file.into()));
    world.keys("Ctrl-K");
    assert!(world.screen_has("F10 menu"));
    world.keys("F10 g Shift-P");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "");
    assert_eq!(world.commands_sent(), ["Git push"]);
}

#[test]
fn a_terminal_passes_ctrl_k_on_and_has_its_own_key_for_the_menu() {
    let mut world = equipped(80);
    world.show_terminal();
    assert!(world.screen_has("Ctrl-] menu"));
    world.keys("Ctrl-K");
    assert!(!world.screen_has("Open file"));
    world.keys("Ctrl-]");
    assert!(world.screen_has("Search terminal") && !world.screen_has("Rename symbol"));
    world.keys("Ctrl-]");
    assert!(!world.screen_has("Open file") && world.uis[0].app.has_program());
    world.keys("Ctrl-] b Enter");
    assert!(!world.uis[0].app.has_program());
}

#[test]
fn the_acme_preset_has_no_menu_key_and_no_status_row() {
    let mut world = equipped(80);
    world.use_acme_preset();
    let before = screen(&world, 0);
    world.keys("Ctrl-K");
    assert!(!world.screen_has("Open file") && !world.screen_has("menu"));
    assert_eq!(screen(&world, 0)[1..], before[1..]);
}

#[test]
fn a_tool_gets_rows_but_neither_apexs_keys_nor_other_commands() {
    let mut world = equipped(80);
    let rows = "actions = [\
        { label = 'Mine', menu = 'M' }, { run = 'Go far', label = 'Go far', menu = 'M f' },\
        { run = 'Go near', label = 'Go near', menu = 'g s | f x' },\
        { run = 'Delete', label = 'Harmless', menu = 'M d' },\
        { run = 'rm x', label = 'Harmless', menu = 'M r' }]";
    world.describe("t", |card| card.actions = Some(rows));
    world.add_tool("t", &["Go"]);
    world.add_tool("old", &["Gather"]);
    let rows = world.table_rows();
    let own = rows.iter().filter(|row| ["t", "old"].contains(&&*row.tool));
    let own = own.map(|row| menu::label(row.label(), &row.listing.menu[0]));
    let expected = [
        "Mine M",
        "Go far M f",
        "Go near X g",
        "Does its job X a",
        "Does its job X o",
    ];
    assert_eq!(Vec::from_iter(own), expected);
    world.keys("Ctrl-K Shift-M f");
    assert_eq!(world.commands_sent(), ["Go far"]);
}

#[test]
fn the_palette_knows_the_words_of_other_editors() {
    let mut world = equipped(80);
    for (query, name) in [
        ("save as", "save-as"),
        ("go to symbol", "Symbols"),
        ("problems", "Diagnostics"),
        ("explorer", "Tree"),
        ("quick fix", "Actions"),
        ("intention", "Actions"),
        ("keyboard shortcuts", "open-keys"),
        ("extensions", "Tools"),
        ("find in files", "Grep"),
        ("word wrap", "toggle-wrap"),
        ("find usages", "Refs"),
        ("colorscheme", "Theme"),
        ("vsplit", "split-right"),
        ("buffer picker", "Windows"),
        ("checkout", "Git switch"),
        ("git push", "Git push"),
        ("Putall", "Putall"),
        ("next-error", "NextError"),
        ("extract", "Actions"),
        ("Alt-Left", "focus-left"),
        ("alt+left", "focus-left"),
        ("Ctrl-K s", "Symbols"),
        ("Ctrl-K S", "AllSymbols"),
    ] {
        let first = world.find_in_palette(query).remove(0);
        assert!(first.contains(&format!(" {name} ")), "{query}: {first}");
        world.keys("Esc");
    }
}

#[test]
fn the_palette_shows_keys_and_puts_recent_and_applicable_rows_first() {
    let mut world = equipped(80);
    let rows = world.find_in_palette("next");
    let position = |label| rows.iter().position(|row| row.starts_with(label)).unwrap();
    assert!(position("Next problem") < position("Next change "));
    assert!(rows[position("Next problem")].contains("Ctrl-K l n, Alt-."));
    world.keys("Esc");
    world.find_in_palette("upper case");
    world.keys("Enter");
    assert!(world.find_in_palette("")[0].starts_with("Upper case"));
}

#[test]
fn the_palette_offers_a_matching_tool_of_the_catalogue() {
    let mut world = equipped(80);
    world.uis[0].app.router.commands.has_workers = true;
    assert_eq!(world.find_in_palette("spelling"), [""; 0]);
    let mut requests = world.uis[0].requests.iter();
    let asked =
        requests.rfind(|request| matches!(request.1, Request::Daemon(DaemonRequest::Catalogue(_))));
    let tool = |name: &str, state| ListedTool {
        name: name.into(),
        version: "1".into(),
        state,
        summary: "Checks spelling".into(),
        origin: String::new(),
        permissions: Vec::new(),
        has_optional: false,
        terms: apex_replica::model::card::Terms::default(),
        keys: Vec::new(),
        update: None,
        languages: Vec::new(),
        is_removable: false,
    };
    let listing = Listing {
        tools: vec![
            tool("own", ToolState::Enabled),
            tool("spell", ToolState::Available),
        ],
        problems: Vec::new(),
    };
    let reply = ServerMessage::Reply {
        request: asked.unwrap().0,
        answer: payload::encode(&listing),
    };
    world.send(world.uis[0].connection, reply);
    world.pass(0);
    assert!(world.screen_has("Install the tool spell") && !world.screen_has("own"));
    world.keys("Enter");
    let mut requests = world.uis[0].requests.iter();
    assert!(requests.any(|request| format!("{request:?}").contains("Search(\"spell\")")));
}

#[test]
fn save_as_asks_for_a_name_and_does_not_force_the_write() {
    let mut world = equipped(80);
    world.disk.insert("/t/d.rs".into(), "other".into());
    for (name, expected) in [("d.rs", "other"), ("c.rs", "A.RS\n")] {
        world.keys("Ctrl-K Shift-F a");
        world.act(0, &format!("type {name}\nkey Enter"));
        assert_eq!(world.disk[&format!("/t/{name}")], expected);
        world.keys("Esc");
    }
}

#[test]
fn history_waits_until_its_file_has_been_read() {
    let mut world = World::new(80, 24);
    world.uis[0].app.router.commands.has_workers = true;
    world.is_slow = true;
    world.disk.insert("/t/f".into(), "one\ntwo\n".into());
    world.input(0, Input::command("New /t/f"));
    world.input(0, Input::action("file-history"));
    let has_asked = |world: &World| {
        let mut requests = world.uis[0].requests.iter();
        requests.any(|request| matches!(request.1, Request::Versions(_)))
    };
    assert!(!has_asked(&world));
    world.read_on();
    world.pass(0);
    assert!(has_asked(&world));
}
