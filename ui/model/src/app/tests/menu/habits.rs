//! The menu beside macros, pastes, other UIs, slow files and small screens.

use super::*;

#[test]
fn a_macro_is_recorded_and_played_through_the_menu() {
    let mut world = equipped(80);
    world.keys("Ctrl-K Shift-E q x Ctrl-K Shift-E d Ctrl-K Shift-E q Ctrl-K Shift-E Shift-Q");
    let expected = "xA.RS\nxxA.RS\nxxA.RS\n";
    assert_eq!(world.text_of("/t/a.rs").unwrap(), expected);

    let mut world = equipped(80);
    world.set("keys", "vim");
    world.vim(0, "qa<Space>Edq2@a");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\n".repeat(4));
}

#[test]
fn a_count_before_the_menu_does_not_reach_the_next_command() {
    for keys in ["3<Space><Esc>x", "3<Space>zx"] {
        let mut world = equipped(80);
        world.set("keys", "vim");
        world.vim(0, keys);
        assert_eq!(world.text_of("/t/a.rs").unwrap(), ".RS\n", "{keys}");
    }
}

#[test]
fn a_paste_closes_the_menu_and_stays_text() {
    let mut world = equipped(80);
    world.act(0, "key Ctrl-K\npaste gP\ntype c");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "gPcA.RS\n");
    assert_eq!(world.commands_sent(), [""; 0]);
}

#[test]
fn the_menu_is_one_uis_own_and_outlasts_the_others_typing() {
    let mut world = equipped(80);
    world.join(80, 24, Takeover::Transfer);
    world.keys("Ctrl-K Shift-E");
    assert!(!screen(&world, 1).concat().contains("Duplicate"));
    world.act(1, "type x\nwait 5000");
    world.keys("d");
    world.pass(5000);
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "xA.RS\nxA.RS\n");
}

#[test]
fn its_keys_wait_for_the_file_that_is_being_opened() {
    let mut world = equipped(80);
    world.is_slow = true;
    world.disk.insert("/t/c.rs".into(), "one\ntwo\n".into());
    world.input(0, Input::command("New /t/c.rs"));
    world.keys("Ctrl-K Shift-E d");
    world.read_on();
    world.pass(0);
    assert_eq!(world.text_of("/t/c.rs").unwrap(), "one\none\ntwo\n");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\n");
}

#[test]
fn more_commands_than_letters_and_any_size_of_screen_are_usable() {
    let mut world = equipped(80);
    let names = Vec::from_iter((0..70).map(|number| format!("Job{number}")));
    world.add_tool("many", &Vec::from_iter(names.iter().map(String::as_str)));
    world.keys("Ctrl-K Shift-X");
    assert!(world.screen_has("Other tools"));
    world.keys("Esc");
    assert!(world.find_in_palette("Job69")[0].contains(" Job69 "));
    world.keys("Esc Ctrl-K c Ctrl-K c");
    for (width, height) in [(1, 1), (3, 2), (12, 3), (40, 5), (300, 4), (20, 90)] {
        world.event(0, Event::Resize(Size { width, height }));
        world.keys("Ctrl-K Shift-X Backspace Space a Esc Ctrl-K . Esc");
        assert!(!world.uis[0].app.router.overlays.has_keyboard());
    }
}

#[test]
fn an_alt_arrow_without_a_pane_names_what_it_does_elsewhere() {
    for (key, label) in [
        ("Alt-Up", "Move lines up"),
        ("Alt-Down", "Move lines down"),
        ("Alt-Shift-Down", "Duplicate lines"),
        ("Alt-Left", "Go back"),
    ] {
        let mut world = project(120, 24, &["a.rs"]);
        world.keys(key);
        assert!(world.status(0).contains(label), "{}", world.status(0));
    }
}

#[test]
fn the_first_ctrl_w_is_explained_in_a_modified_file_too() {
    let mut world = equipped(100);
    world.keys("x Ctrl-W");
    assert!(world.status(0).contains("deletes a word"));
}

#[test]
fn ctrl_n_before_any_search_names_the_way_to_a_new_file() {
    let mut world = equipped(130);
    world.keys("Ctrl-End Ctrl-N");
    assert!(
        world.status(0).contains("New untitled file"),
        "{}",
        world.status(0)
    );
}

#[test]
fn alt_shift_i_leaves_cursors_that_replace_nothing() {
    let mut world = World::new(40, 12);
    world.open("/t/f", "«a\nbc\n»d");
    world.keys("Alt-Shift-I x");
    assert_eq!(world.text_of("/t/f").unwrap(), "ax\nbcx\nd");
}

#[test]
fn alt_up_and_down_stay_in_the_file_and_esc_leaves_its_tag() {
    let mut world = project(120, 24, &["a.rs", "b.rs"]);
    let body = world.uis[0].app.ws.focus;
    for keys in ["Alt-Up", "Alt-Down", "F4 Esc"] {
        world.keys(keys);
        assert_eq!(world.uis[0].app.ws.focus, body, "{keys}");
    }
}
