//! The help window, the palette's settings, and reloading `keys.toml`.

use super::*;

fn editing(width: u16, height: u16) -> (World, ViewId) {
    let mut world = World::new(width, height);
    let view = ViewId::Body(world.open("/t/f", "a|b"));
    (world, view)
}

impl World {
    fn help(&self) -> String {
        self.text_of("+Help").unwrap_or_default()
    }

    fn setting(&self, key: &str) -> Option<&str> {
        self.uis[0].app.ws.session.setting(key)
    }

    /// Returns the number of styled spans in the first window that a UI has styles for.
    fn style_count(&self, ui: usize) -> usize {
        let store = &self.uis[ui].app.ws.decorations;
        let layer = store.ids().next().and_then(|id| store.get(id));
        layer.map_or(0, |layer| layer.items().len())
    }
}

#[test]
fn f1_is_one_screen_and_f1_or_esc_returns_to_the_work() {
    for (width, height, key) in [(80, 24, "F1"), (160, 50, "Esc")] {
        let (mut world, view) = editing(width, height);
        world.act(0, "key F1\ntype x");
        assert!(world.status(0).contains("read-only"));
        let help = world.help();
        assert!(
            help.contains("Ctrl-S") && !help.contains(['|', '*', '<']),
            "{help}"
        );
        assert!(world.screen_has("Esc closes") && world.screen_has("Ctrl-K w v"));
        assert!(world.screen_has("Ctrl-S") && !world.screen_has("↪"));
        world.act(0, &format!("key {key}\ntype x"));
        assert_eq!(world.shown(0, view), "ax|b");
        assert!(!world.screen_has("All keys"));
        world.check_hashes();
    }
}

#[test]
fn the_main_keys_include_those_of_a_tool_that_starts_later() {
    let (mut world, _) = editing(80, 24);
    world.act(0, "key F1");
    assert!(!world.screen_has("Ctrl-P"));
    world.set("command.Files", "ui1: open a file");
    world.describe("ui1", |card| card.keys = vec![("Ctrl-P", "Files")]);
    assert!(world.screen_has("Ctrl-P") && world.screen_has("Esc closes"));
}

#[test]
fn links_are_followed_by_key_and_mouse_and_backspace_returns() {
    let (mut world, _) = editing(100, 60);
    world.act(0, "key F1");
    let overview = world.help();
    for (script, expected) in [
        ("key Enter", "Switch file"),
        (
            "key Tab\nkey Tab\nkey Tab\nkey Tab\nkey Shift-Tab\nkey Enter",
            "search as you type",
        ),
        ("b1 Mouse", "B3, right or Alt-left"),
        ("b3 Changing keys", "[actions]"),
    ] {
        world.act(0, script);
        assert!(
            world.screen_has(expected),
            "{script}\n{}",
            world.uis[0].app.grid().to_text()
        );
        world.act(0, "key Backspace");
        assert_eq!(world.help(), overview);
    }
}

#[test]
fn the_api_reference_is_reached_by_name_and_by_links_to_wit_files() {
    let (mut world, _) = editing(100, 60);
    for (script, expected) in [
        ("key F8\ntype Help api\\n\nb1 desk", "log: func(level: u32"),
        ("key F8\ntype Help timers.cancel\\n", "Cancels a timer."),
        ("key F8\ntype Help api/types#span\\n", "q0: u64"),
        (
            "key F8\ntype Help tool-interface#interfaces\\n\nb1 alarms",
            "fired: func(",
        ),
    ] {
        world.act(0, script);
        assert!(world.screen_has(expected), "{script}");
    }
}

#[test]
fn a_page_follows_the_width_and_another_ui_finds_its_styles() {
    let (mut world, _) = editing(80, 40);
    world.act(0, "key F8\ntype Help key-bindings#modes\\n");
    let wide = world.help();
    assert!(!wide.contains("](") && !wide.contains("|---") && !wide.contains("## "));
    let (width, height) = (50, 40);
    world.event(0, Event::Resize(Size { width, height }));
    assert!(world.help().lines().count() > wide.lines().count());
    assert!(world.screen_has("A mode is a named set"));
    world.join(80, 40, Takeover::Transfer);
    assert_eq!(world.help(), wide);
    assert!(world.style_count(1) > 0);
}

#[test]
fn new_key_bindings_apply_at_once_and_the_help_shows_them() {
    let (mut world, view) = editing(100, 40);
    // The popup of this unfinished sequence must not outlive it.
    world.act(0, "key Alt-H");
    let file = "[actions]\nF10 = 'select-all'\nF11 = 'sav'\nCtrl-T = 'undo'\nCtrl-Z = 'redo'";
    world.event(0, Event::Keys(file.into()));
    assert!(world.status(0).contains("keys.toml: line 3"));
    world.act(0, "key F10");
    assert_eq!(world.shown(0, view), "«ab»");
    world.act(0, "key F1");
    assert!(
        world.help().contains("Ctrl-T") && world.help().contains("Ignored"),
        "{}",
        world.help()
    );
    world.event(0, Event::Keys(String::new()));
    assert!(!world.help().contains("Ctrl-T") && !world.help().contains("Ignored"));
    world.act(0, "key Esc\nkey Right\nkey F10");
    assert_eq!(world.shown(0, view), "ab|");
}

#[test]
fn the_palette_shows_toggles_and_asks_for_settings() {
    let (mut world, _) = editing(100, 30);
    for value in ["off", "on"] {
        world.act(0, "key Alt-P\ntype pairs\\n");
        assert_eq!(world.setting("pairs"), Some(value));
    }
    world.act(0, "key Alt-P\ntype settings wrap");
    assert!(world.screen_has("Settings: Word wrap") && world.screen_has("prose"));
    world.act(0, "key Enter");
    assert_eq!(world.setting("wrap"), Some("words"));
    for (typed, value) in [("72", Some("72")), ("x", Some("72")), ("", None)] {
        world.act(0, "key Alt-P\ntype reflow.width\\n\nkey Ctrl-U");
        world.act(0, &format!("type {typed}\\n"));
        assert_eq!(world.setting("reflow.width"), value);
    }
    world.use_acme_preset();
    world.act(0, "key Alt-P\ntype line-numbers\\n");
    assert_eq!(world.setting("line-numbers"), Some("on"));
}

#[test]
fn the_palette_lists_a_command_and_the_action_of_its_name_once() {
    let (mut world, _) = editing(100, 30);
    for name in ["sessions", "undo", "paste", "next-error", "palette"] {
        world.act(0, &format!("key Alt-P\ntype {name}"));
        let screen = world.uis[0].app.grid().to_text().to_lowercase();
        let label = format!("   {} ", name.replace('-', ""));
        assert_eq!(
            screen.replace('-', "").matches(&label).count(),
            1,
            "{screen}"
        );
        world.act(0, "key Esc");
    }
}

#[test]
fn help_explains_commands_keys_settings_and_pages() {
    let (mut world, _) = editing(80, 24);
    for (topic, expected) in [
        ("put", "Put [FILE]"),
        ("Ctrl-S", "save the buffer"),
        ("terminal.predict", "slow-links"),
        ("pickers", "\nPickers\n───"),
        ("building", "Lists of locations"),
        ("finding", "Replacing across files"),
        ("search", "The bar is a text field"),
    ] {
        world.act(0, &format!("key F8\ntype Help {topic}\\n"));
        assert!(world.help().contains(expected), "{topic}: {}", world.help());
    }
    world.act(0, "key F8\ntype Help committing\\n");
    assert!(world.screen_has("Commit your changes") && !world.help().contains("<!--"));
    world.act(0, "key F8\ntype Help spelling\\n");
    assert!(world.screen_has("Spelling"));
    world.act(0, "key F8\ntype Help pickres\\n");
    assert!(world.status(0).contains("try Help pickers"));
}

#[test]
fn the_palette_lists_commands_before_settings_and_fits_its_rows() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    let row = |world: &World, text| world.find(0, text).1;
    world.act(0, "key Alt-P\ntype terminal");
    assert_eq!(row(&world, "toggle-terminal"), 3);
    assert_eq!(row(&world, "new-terminal"), 4);
    assert_eq!(row(&world, "next-terminal"), 5);
    assert_eq!(row(&world, "Term "), 6);
    world.act(0, "type zzz");
    assert_eq!(row(&world, "Esc cancel"), 3);
}
