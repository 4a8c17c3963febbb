//! What a reload, or another rewrite of many lines, does to cursors and views.

use apex_replica::text::diff;

use super::*;

const FILE: &str = "/t/f";

impl World {
    /// Proposes what the daemon does when the file has this text.
    pub(super) fn reload(&mut self, text: &str) {
        let state = self.authority.node().state();
        let buffer = state.buffer_named(FILE).unwrap();
        let old = state.buffer(buffer).unwrap();
        let base = old.version();
        let splices = diff::splices(old.text(), &text.into());
        let saved = Saved {
            version: base.next(),
            content: base.next(),
            digest: [1; 32],
            path: FILE.into(),
            cause: apex_replica::model::entry::SaveCause::Load,
        };
        self.propose(vec![
            Change::Edit {
                buffer,
                base,
                splices,
            },
            Change::Saved { buffer, saved },
        ]);
    }
}

#[test]
fn a_reload_keeps_the_cursor_of_every_ui() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open(FILE, "a\nb|\nc\nd\n"));
    world.join(80, 24, Takeover::Transfer);
    world.act(1, "key Down");
    world.reload("first\nb\nc\nlast\n");
    assert_eq!(world.shown(0, view), "first\nb|\nc\nlast\n");
    assert_eq!(world.shown(1, view), "first\nb\nc|\nlast\n");
}

#[test]
fn undoing_a_reload_restores_a_selection_whose_text_it_removed() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open(FILE, "a\nb«c»d\ne\nf\n"));
    world.reload("a\ne\nlast\n");
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.shown(0, view), "a\nb«c»d\ne\nf\n");
    world.act(0, "key Ctrl-Y");
    assert_eq!(world.shown(0, view), "a\n|e\nlast\n");
}

#[test]
fn only_a_view_at_the_end_follows_a_growing_file() {
    for (keys, source, follows) in [
        ("standard", "a\nb\n|", true),
        ("standard", "a\nb|", true),
        ("standard", "a\nb|\n", false),
        ("vim", "a\n|b\n", true),
        ("vim", "|a\nb\n", false),
    ] {
        let mut world = World::new(80, 24);
        world.set("keys", keys);
        world.open(FILE, source);
        let mut text = marked(source).0;
        for last in ["earlier", "latest"] {
            text = format!("{text}{}{last}\n", "more\n".repeat(30));
            world.reload(&text);
            let screen = world.uis[0].app.grid().to_text();
            assert_eq!(screen.contains(last), follows, "{source:?}\n{screen}");
        }
    }
}

#[test]
fn moving_and_sorting_lines_leaves_other_cursors_in_the_lines_that_stay() {
    for (before, keys, after) in [
        ("a\nb|\nc\n", "Ctrl-Down", "b|\na\nc\n"),
        ("a\n|b\nc\n", "Down Down Ctrl-Up", "a\nc\n|b\n"),
        ("z\na\nb|\nc\n", "Alt-H Shift-S", "a\nb|\nc\nz\n"),
    ] {
        let mut world = World::new(80, 24);
        let view = ViewId::Body(world.open(FILE, before));
        world.join(80, 24, Takeover::Transfer);
        world.keys(&format!("Ctrl-Home {keys}"));
        assert_eq!(world.shown(1, view), after);
    }
}

#[test]
fn the_cursor_of_another_ui_follows_its_line_there_and_back() {
    for (before, keys, after) in [
        ("é|a\nb\nc\n", "<C-Down>", "b\né|a\nc\n"),
        ("a\n«b»", "<Down><C-Up>", "«b»\na"),
        ("|a\nb\n", "<Down><C-Up>", "b\n|a\n"),
        ("}|\nb\n}\n", "<C-Down>", "b\n}|\n}\n"),
        ("x |3\nx 2\nx 1\n", "<A-h>S", "x 1\nx 2\nx |3\n"),
        ("a\n}|\nb\n}\n", ":1,2m$<CR>", "b\n}\na\n}|\n"),
        ("a\n|\nb\nc\n", ":1,3m$<CR>", "c\na\n|\nb\n"),
        ("a\nb\nc|d", ":$m0<CR>", "c|d\na\nb"),
        ("c|d\nb\na\n", ":sort<CR>", "a\nb\nc|d\n"),
    ] {
        for ending in ["\n", "\r\n"] {
            let [before, after] = [before, after].map(|it| it.replace('\n', ending));
            let mut world = World::new(80, 24);
            let view = ViewId::Body(world.open(FILE, &before));
            world.join(80, 24, Takeover::Transfer);
            world.keys("Ctrl-Home");
            let is_vim = keys.starts_with(':');
            world.uis[0].app.ws.own_vim_keys = Some(is_vim);
            world.vim(0, keys);
            assert_eq!(world.shown(1, view), after, "{keys}");
            world.vim(0, if is_vim { "u" } else { "<C-z>" });
            assert_eq!(world.shown(1, view), before, "{keys}");
        }
    }
}

#[test]
fn a_reload_takes_the_cursor_to_its_moved_line_but_not_to_a_similar_one() {
    for (before, after) in [
        ("f {\n}|\na\nb\nc\n", "new\na\nb\nc\nf {\n}|\n"),
        ("a\n}|\nb\nc\n", "a\n|b\nc\nf {\n}\n"),
        ("  x|y\na\nb\nxy\nz\n", "    x|y\na\nb\n  xy\n"),
    ] {
        let mut world = World::new(80, 24);
        let view = ViewId::Body(world.open(FILE, before));
        world.reload(&marked(after).0);
        assert_eq!(world.shown(0, view), after);
    }
}

#[test]
fn a_mark_follows_a_line_that_another_ui_moves() {
    let mut world = World::new(80, 24);
    world.set("keys", "vim");
    let view = ViewId::Body(world.open(FILE, "o|ne\ntwo\nthree\n"));
    world.join(80, 24, Takeover::Transfer);
    world.vim(1, "maj");
    world.vim(0, ":1m$<CR>");
    world.vim(1, "`a");
    assert_eq!(world.shown(1, view), "two\nthree\no|ne\n");
}

#[test]
fn the_cursor_of_another_window_follows_its_line() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open(FILE, "o|ne\ntwo\n"));
    world.input(0, Input::command("Zerox"));
    assert_ne!(world.uis[0].app.ws.focus, Some(view));
    world.keys("Ctrl-Home Ctrl-Down");
    assert_eq!(world.shown(0, view), "two\no|ne\n");
}

#[test]
fn undoing_a_reload_restores_the_selections_beside_another_ui() {
    for ui in 0..2 {
        for typed in ["", "x"] {
            let mut world = World::new(80, 24);
            let view = ViewId::Body(world.open(FILE, "a\nz\nb«c»d\ne\nf\n"));
            world.join(80, 24, Takeover::Transfer);
            world.reload("a\nz\ne\nlast\n");
            if !typed.is_empty() {
                world.act(1 - ui, "key Ctrl-Home\ntype x");
            }
            world.act(ui, "key Ctrl-Z");
            let expected = format!("{typed}a\nz\nb«c»d\ne\nf\n");
            assert_eq!(
                world.shown(ui, view),
                expected,
                "{ui}: {}",
                world.status(ui)
            );
            assert_eq!(world.shown(1 - ui, view) == expected, typed.is_empty());
        }
    }
}

#[test]
fn undoing_a_reload_that_a_ui_did_not_see_keeps_its_cursor() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open(FILE, "a\nb|\nc\n"));
    world.reload("first\nb\nlast\n");
    world.join(80, 24, Takeover::Transfer);
    world.act(1, "key Ctrl-Z");
    assert_eq!(world.shown(1, view), "a\nb|\nc\n");
}

#[test]
fn a_view_follows_a_file_that_grew_while_it_was_hidden_or_offline() {
    for is_hidden in [true, false] {
        let mut world = World::new(80, 24);
        world.open(FILE, "a\n|");
        if is_hidden {
            world.open("/t/g", "|");
        } else {
            world.cut(0);
            world.pass(2 * apex_replica::limits::GRACE_UI_MS);
        }
        let text = format!("a\n{}", "more\n".repeat(60));
        world.reload(&text);
        world.reload(&format!("{text}latest\n"));
        if is_hidden {
            world.input(0, Input::action("previous-file"));
        } else {
            world.connect(0);
        }
        assert!(world.screen_has("latest"), "hidden: {is_hidden}");
    }
}
