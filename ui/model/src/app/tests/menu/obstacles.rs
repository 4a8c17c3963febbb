//! Obstacles, which are questions with the next step.

use super::*;

const FILE: &str = "/t/a.rs";

fn with_edit(keys: &str) -> World {
    let mut world = equipped(100);
    world.set("keys", keys);
    world.keys(if keys == "vim" { "i x Esc" } else { "x" });
    world
}

/// Returns the file's text in its window and on disk.
fn state(world: &World) -> (Option<String>, &str) {
    (world.text_of(FILE), &world.disk[FILE])
}

#[test]
fn each_step_does_what_its_label_says() {
    let (old, new) = ("A.RS\n", "xA.RS\n");
    for keys in ["standard", "vim"] {
        for (entry, step, label, open, on_disk, has_left) in [
            ("c", 1, "Save and close", None, new, false),
            ("c", 2, "Discard and close", None, old, false),
            ("c", 3, "Cancel", Some(new), old, false),
            ("q", 1, "Save all and quit", Some(new), new, true),
            ("q", 2, "Quit without saving", Some(new), old, true),
        ] {
            let mut world = with_edit(keys);
            world.keys(&format!("Ctrl-K {entry}"));
            assert!(world.screen_has(&format!("○ {label}")), "{label}");

            world.choose(step);
            assert_eq!(state(&world), (open.map(String::from), on_disk), "{label}");
            assert_eq!(world.uis[0].left.is_some(), has_left, "{label}");
        }
    }
}

#[test]
fn keys_that_are_typed_ahead_or_repeated_discard_nothing() {
    for keys in [
        "Alt-D Alt-D",
        "Alt-D Esc Alt-D",
        "Alt-D F8 Esc Alt-D",
        "Alt-D Down Down Enter",
        "Alt-D y Enter",
        "Ctrl-Q Esc Alt-D",
        "Ctrl-K Shift-F r Down Enter",
        "Ctrl-K Shift-F r Esc Ctrl-K Shift-F r",
    ] {
        let mut world = with_edit("standard");
        world.keys(keys);
        assert_eq!(state(&world), (Some("xA.RS\n".into()), "A.RS\n"), "{keys}");
        assert!(world.screen_has("○ Discard and"), "{keys}");
    }
}

#[test]
fn a_command_that_is_typed_twice_asks_twice() {
    for line in ["Del", "Delcol", "Get", "Get b.rs", "Edit D", "Edit e"] {
        let mut world = with_edit("standard");
        for _ in 0..2 {
            world.act(0, &format!("key F8\ntype {line}\\n"));
            assert!(world.screen_has("○ Save"), "{line}");
            assert!(world.screen_has("○ Discard and"), "{line}");
        }
        assert_eq!(state(&world), (Some("xA.RS\n".into()), "A.RS\n"), "{line}");
    }
}

#[test]
fn a_window_stays_open_and_the_ui_stays_if_the_save_fails() {
    for key in ["Alt-D", "Ctrl-Q"] {
        let mut world = with_edit("standard");
        world.disk.insert(FILE.into(), "other".into());
        world.keys(key);
        world.choose(1);
        assert_eq!(state(&world), (Some("xA.RS\n".into()), "other"));
        assert!(world.uis[0].left.is_none());
    }
}

#[test]
fn discarding_does_not_cover_what_another_ui_has_typed_since() {
    let mut world = with_edit("standard");
    world.join(100, 24, Takeover::Transfer);
    world.keys("Alt-D");
    world.act(1, "type y");
    world.choose(2);
    assert!(world.text_of(FILE).unwrap().contains('y'));
    assert!(world.screen_has("○ Discard and close"));
}

#[test]
fn saving_under_a_name_that_exists_offers_to_overwrite_it() {
    let mut world = with_edit("standard");
    world.disk.insert("/t/d.rs".into(), "other".into());
    world.keys("Ctrl-K Shift-F a");
    world.act(0, "type d.rs\\n");
    world.list_no_versions();
    assert!(world.screen_has("d.rs already exists"));

    world.choose(1);
    assert_eq!(world.disk["/t/d.rs"], "xA.RS\n");
    assert_eq!(state(&world), (None, "A.RS\n"));
}

#[test]
fn a_refused_name_leaves_the_file_as_modified_as_it_was() {
    for (edit, is_modified) in [("x Ctrl-S", false), ("x Ctrl-S y", true)] {
        let mut world = equipped(100);
        world.disk.insert("/t/d.rs".into(), "other".into());
        world.keys(&format!("{edit} Ctrl-K Shift-F a"));
        world.act(0, "type d.rs\\n");
        world.list_no_versions();
        assert!(world.screen_has("d.rs already exists"));

        world.keys("Esc Alt-D");
        assert_eq!(world.text_of(FILE).is_some(), is_modified, "{edit}");
        assert_eq!(world.disk["/t/d.rs"], "other");
    }
}

#[test]
fn a_refused_name_leaves_an_empty_new_file_unmodified() {
    let mut world = equipped(100);
    world.disk.insert("/t/d.rs".into(), "other".into());
    world.keys("Alt-N Ctrl-K Shift-F a");
    world.act(0, "type /t/d.rs\\n");
    world.list_no_versions();
    assert!(world.screen_has("d.rs already exists"));

    let state = world.authority.node().state();
    assert!(state.buffers().all(|(_, buffer)| !buffer.is_modified()));
}
