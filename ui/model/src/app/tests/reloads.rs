//! What a reload, or another rewrite of many lines, does to cursors and views.

use apex_core::text::diff;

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
            cause: apex_core::model::entry::SaveCause::Load,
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
    world.join_sharing(80, 24);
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
        world.join_sharing(80, 24);
        world.keys(&format!("Ctrl-Home {keys}"));
        assert_eq!(world.shown(1, view), after);
    }
}
