//! The question about unsaved text, and what each answer saves and closes.

use super::*;

/// Returns a session whose focus is in a window without a name.
fn with_untitled(text: &str) -> World {
    let mut world = World::new(100, 24);
    world.act(0, &format!("key Alt-N\ntype {text}"));
    world
}

fn has_text(world: &World, text: &str) -> bool {
    let mut buffers = world.authority.node().state().buffers();
    buffers.any(|(_, buffer)| buffer.text().to_string() == text)
}

#[test]
fn a_short_untitled_text_is_saved_under_the_name_that_is_asked_for() {
    for line in ["Del", "Delcol", "Edit D"] {
        let mut world = with_untitled("x");
        world.input(0, Input::command(line));
        assert!(world.screen_has("○ Save and close"), "{line}");

        world.choose(1);
        assert!(has_text(&world, "x"), "{line}");
        world.act(0, "type /t/note\\n");
        assert_eq!(world.disk["/t/note"], "x", "{line}");
        assert!(!has_text(&world, "x"), "{line}");
    }
}

#[test]
fn an_untitled_text_stays_unless_it_is_saved_or_discarded() {
    for (step, keys, is_kept) in [
        (1, "Esc", true),
        (1, "Enter", true),
        (2, "", false),
        (3, "", true),
    ] {
        let mut world = with_untitled("x");
        world.keys("Alt-D");
        world.choose(step);
        if !keys.is_empty() {
            world.keys(keys);
        }
        assert_eq!(has_text(&world, "x"), is_kept, "{step} {keys}");
        assert!(world.disk.is_empty());
    }
}

#[test]
fn an_untitled_window_without_text_closes_at_once() {
    let mut world = with_untitled("x");
    world.keys("Backspace Alt-D");
    assert_eq!(world.text_of(""), None);
}

#[test]
fn a_name_that_exists_closes_the_window_only_after_overwriting() {
    let mut world = with_untitled("x");
    world.disk.insert("/t/note".into(), "other".into());
    world.keys("Alt-D");
    world.choose(1);
    world.act(0, "type /t/note\\n");
    world.list_no_versions();
    assert!(world.screen_has("note already exists") && has_text(&world, "x"));

    world.choose(1);
    assert_eq!(world.disk["/t/note"], "x");
    assert!(!has_text(&world, "x"));
}

#[test]
fn saving_all_asks_for_each_missing_name() {
    for line in ["Delcol", "Exit"] {
        let mut world = with_untitled("one");
        world.act(0, "key Alt-N\ntype two");
        world.open("/t/f", "named|");
        world.input(0, Input::command(line));
        assert!(world.screen_has("○ Save all and"), "{line}");

        world.choose(1);
        world.act(0, "type /t/1\\n\ntype /t/2\\n");
        let mut saved = Vec::from_iter(world.disk.values());
        saved.sort();
        assert_eq!(saved, ["named", "one", "two"], "{line}");
        assert_eq!(world.uis[0].left.is_some(), line == "Exit");
        assert_eq!(has_text(&world, "one"), line == "Exit");
    }
}

#[test]
fn putall_says_that_it_has_left_out_an_untitled_text() {
    let mut world = with_untitled("x");
    world.open("/t/f", "named|");
    world.input(0, Input::command("Putall"));
    assert_eq!(world.disk["/t/f"], "named");
    assert!(world.status(0).contains("an unnamed window was not saved"));
}

#[test]
fn a_deleted_file_is_written_again_before_the_others_close() {
    let mut world = World::new(100, 24);
    world.open("/t/f", "only copy|");
    world.keys("Ctrl-S");
    world.open("/t/g", "|");
    world.disk.remove("/t/f");
    world.input(0, Input::command("Delothers"));
    world.choose(1);
    assert_eq!(world.disk["/t/f"], "only copy");
    assert_eq!(world.text_of("/t/f"), None);
}

#[test]
fn loading_another_file_offers_to_save_instead() {
    for (step, text, saved) in [(1, "theirs", None), (2, "mine", Some("mine"))] {
        let mut world = World::new(100, 24);
        world.disk.insert("/t/g".into(), "theirs".into());
        world.open("/t/f", "mine|");
        world.input(0, Input::command("Get g"));
        world.choose(step);
        assert_eq!(world.text_of("/t/f").unwrap(), text);
        assert_eq!(world.disk.get("/t/f").map(String::as_str), saved);
    }
}

#[test]
fn with_vim_keys_only_force_closes_the_last_copy_of_a_deleted_file() {
    let mut world = World::new(100, 24);
    world.open("/t/f", "only copy|");
    world.keys("Ctrl-S");
    world.set("keys", "vim");
    world.disk.remove("/t/f");

    world.vim(0, ":bd<CR>");
    assert_eq!(world.text_of("/t/f").as_deref(), Some("only copy"));
    world.vim(0, ":bd!<CR>");
    assert_eq!(world.text_of("/t/f"), None);
}
