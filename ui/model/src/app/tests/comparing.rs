//! The comparison view.

mod generated;

use apex_replica::model::comparison::{Description, Mode};
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::replica::windows::comparisons;

use super::panes::{screen, visible};
use super::*;
use crate::app::windows::sides::Sides;
use crate::layout::differences::{AFTER, BEFORE};

pub(super) fn showing(sides: [Content; 2]) -> Show {
    let description = Description {
        name: "/t/+Diff".into(),
        path: "/t/f.rs".into(),
        labels: ["old".into(), "new".into()],
        ..Description::default()
    };
    Show {
        description,
        sides,
        is_private: false,
        mode: Mode::Focus,
    }
}

impl World {
    pub(super) fn compare(&mut self, show: Show) -> [ViewId; 2] {
        let ws = &mut self.uis[0].app.ws;
        let ui = ws.node().attachment();
        let comparing = comparisons::prepare(ws.node_mut(), show, ui, true).unwrap();
        let record = comparisons::open(ws.node_mut(), comparing).unwrap();
        let views = record.windows.map(ViewId::Body);
        if record.mode == Mode::Focus {
            ws.set_focus(views[AFTER]);
        }
        self.event(0, Event::Due);
        views
    }

    fn live(&mut self, name: &str, text: &str) -> Content {
        let view = ViewId::Body(self.open(name, text));
        Content::Buffer(self.uis[0].app.ws.text(view).unwrap().0)
    }

    /// Returns the rows below the tags, without scroll bars and repeated blanks.
    fn compared_rows(&self) -> Vec<String> {
        let rows = screen(self, 0).into_iter().skip(2);
        let rows = rows.map(|row| {
            Vec::from_iter(
                row.replace('█', "│")
                    .trim_start_matches('│')
                    .split_whitespace(),
            )
            .join(" ")
        });
        rows.collect()
    }

    #[track_caller]
    pub(super) fn expect_text(&self, text: &str) {
        let rows = self.compared_rows().join("\n");
        assert!(
            rows.contains(text),
            "no {text:?} in\n{}",
            screen(self, 0).join("\n")
        );
    }

    /// Returns the characters on the screen that have a style.
    pub(super) fn text_in_style(&self, style: &str) -> String {
        let grid = self.uis[0].app.grid();
        let cells = (0..grid.size.height).flat_map(|y| grid.row(y));
        let styled = cells.filter(|cell| grid.looks.names(cell.role.look).contains(&style.into()));
        let chars = styled.filter_map(|cell| match grid.content(*cell) {
            view::grid::Content::Char(c) => Some(c),
            _ => None,
        });
        chars.collect()
    }
}

/// Compares a fixed text with the file `/t/f`.
fn compared(width: u16, old: &str, new: &str) -> (World, [ViewId; 2]) {
    let mut world = World::new(width, 24);
    let live = world.live("/t/f", new);
    let views = world.compare(showing([Content::Text(old.into()), live]));
    (world, views)
}

fn numbered(count: usize) -> String {
    Vec::from_iter((1..=count).map(|number| format!("line {number}\n"))).concat()
}

fn with_two_changes(width: u16) -> (World, [ViewId; 2]) {
    let old = numbered(60);
    compared(
        width,
        &old,
        &old.replace("line 20", "row 20").replace("line 40\n", ""),
    )
}

#[test]
fn rows_are_aligned_and_words_are_marked() {
    let (mut world, _) = compared(
        120,
        "a\nlet count = 1;\nb\ngone\nc\n",
        "a\nlet counter = 1;\nb\nc\n",
    );
    world.expect_text(
        "- old ▸+ new change 1 of 2\n1 a │ 1 a\n- 2 let count = 1; │+ 2 let counter = 1;",
    );
    world.expect_text("3 b │ 3 b\n- 4 gone │\n5 c │ 4 c");
    world.expect_text("Ctrl-K v n next Ctrl-K v t take");
    assert_eq!(world.text_in_style("ui.changed"), "counter");
    world.keys("Alt-C");
    world.expect_text("1 a\n- 2 let count = 1;\n+ 2 let counter = 1;\n3 b\n- 4 gone\n4 c");
}

#[test]
fn invisible_differences_are_named() {
    for (old, new, expected) in [
        ("a\r\n", "a\n", "- 1 a CRLF\n+ 1 a LF"),
        ("a", "a\n", "- 1 a no final newline\n+ 1 a\n"),
        ("a\n", "a", "- 1 a\n+ 1 a no final newline"),
        ("\u{feff}a\n", "a\n", "- 1 a BOM\n+ 1 a"),
        ("a\n", "a\n", "no differences"),
        ("", "", "no differences"),
    ] {
        compared(80, old, new).0.expect_text(expected);
    }
}

#[test]
fn taking_is_one_undo_step_and_opens_no_fold() {
    let (mut world, _) = with_two_changes(120);
    let original = world.text_of("/t/f");
    world.keys("Alt-T");
    world.expect_text("1 change");
    world.expect_text("23 line 23 … 13 lines │▸ 23 line 23 … 13 lines");
    world.keys("Alt-T");
    assert!(world.status(0).contains("no change at the cursor"));
    world.keys("Ctrl-Z Alt-Shift-T");
    assert_eq!(world.text_of("/t/f"), Some(numbered(60)));
    world.keys("Ctrl-Z");
    assert_eq!(world.text_of("/t/f"), original);
}

#[test]
fn folds_open_and_close_on_both_sides() {
    let (mut world, _) = with_two_changes(120);
    world.act(0, "press1 13 lines\nrelease1 line 23");
    world.expect_text("24 line 24 │ 24 line 24");
    world.keys("Alt-H f a");
    world.expect_text("… 13 lines │▸ 23 line 23 … 13 lines");
    world.edit(0, "30c/other\\n/");
    world.expect_text("- 30 line 30 │+ 30 other");
}

#[test]
fn removed_lines_can_be_selected_inline_but_not_changed() {
    let (mut world, views) = compared(80, "a\ngone\nlost\nkept\n", "a\nkept\n");
    world.keys("Alt-O Shift-Down");
    assert_eq!(world.shown(0, views[BEFORE]), "a\n«gone\n»lost\nkept\n");
    world.keys("x");
    assert!(
        world
            .status(0)
            .starts_with("this side of the comparison is read-only")
    );
    world.act(0, "b1 kept\ntype x\nb1 lost");
    assert_eq!(world.shown(0, views[BEFORE]), "a\ngone\n|lost\nkept\n");
    world.act(0, "b1 v t take");
    world.expect_text("no differences");
    world.keys("Ctrl-Z");
    assert_eq!(world.text_of("/t/f").unwrap(), "a\nxkept\n");
}

#[test]
fn a_tall_deletion_is_shown_from_its_start() {
    for width in [80, 120] {
        let (mut world, _) = compared(width, &numbered(5000), "");
        world.expect_text("- 1 line 1");
        world.keys("PageDown");
        world.expect_text("- 25 line 25");
    }
}

#[test]
fn cut_lines_scroll_sideways_together() {
    let long = "x".repeat(200);
    let (mut world, _) = compared(120, &format!("{long} one\n"), &format!("{long} two\n"));
    world.keys("Alt-H z End");
    world.expect_text("x one │+ 1 ‹x");
}

#[test]
fn closing_restores_the_windows() {
    for is_acme in [false, true] {
        let mut world = World::new(120, 30);
        if is_acme {
            world.use_acme_preset();
        }
        let live = world.live("/t/f", "b\n");
        world.keys("Alt-2");
        let before = visible(&world, 0);
        world.compare(showing([Content::Text("a\n".into()), live]));
        world.expect_text("- 1 a │+ 1 b");
        world.keys("Alt-O Alt-D");
        assert_eq!(visible(&world, 0), before);
    }
}

#[test]
fn a_document_covers_the_comparison_until_it_closes() {
    let (mut world, _) = with_two_changes(120);
    world.keys("F1");
    assert!(Sides::of(&world.uis[0].app.ws).is_none());
    world.keys("F1");
    world.expect_text("change 1 of 2");
    world.act(0, "b1 f•");
    assert!(Sides::of(&world.uis[0].app.ws).is_none());
    world.act(0, "b1 Diff");
    world.expect_text("change 1 of 2");
}

#[test]
fn a_comparison_without_the_focus_leaves_the_document_in_view() {
    let mut world = World::new(80, 30);
    world.open("/t/message", "");
    world.compare(Show {
        mode: Mode::Show,
        ..showing(["a\n", "b\n"].map(|it| Content::Text(it.into())))
    });
    world.act(0, "type subject");
    world.expect_text("1 subject");
    world.expect_text("- 1 a\n+ 1 b");
}

#[test]
fn an_update_keeps_the_side_and_the_line() {
    let mut world = World::new(120, 24);
    let texts = |old: &str| showing([old, "a\nb\nc\n"].map(|it| Content::Text(it.into())));
    world.compare(texts("A\nb\nC\n"));
    world.keys("Alt-J Alt-O");
    let views = world.compare(Show {
        mode: Mode::Update,
        ..texts("a\nb\nC\n")
    });
    assert_eq!(world.uis[0].app.ws.focus, Some(views[BEFORE]));
    world.expect_text("change 1 of 1");
}

#[test]
fn vim_keys_step_obtain_and_put() {
    let mut world = World::new(120, 24);
    world.set("keys", "vim");
    let sides = [
        world.live("/t/a", "1\n-\n2\n-\n3\n"),
        world.live("/t/b", "x\n-\ny\n-\n"),
    ];
    world.compare(showing(sides));
    world.expect_text("]c next do take");
    world.vim(0, "yo2]c[cdp[cdo");
    assert_eq!(world.text_of("/t/a").unwrap(), "1\n-\ny\n-\n3\n");
    assert_eq!(world.text_of("/t/b").unwrap(), "1\n-\ny\n-\n");
    world.vim(0, "Gdo");
    world.expect_text("no differences");
    world.vim(0, "uggdd:q<CR>");
    assert_eq!(world.text_of("/t/b").unwrap(), "-\ny\n-\n");
    assert!(world.uis[0].app.ws.comparisons.all().is_empty());
}

#[test]
fn taking_on_a_slow_link_keeps_what_another_ui_types() {
    let mut world = World::new(120, 24);
    let live = world.live("/t/f", "top\n-\nx\n-\ny\n");
    world.join(80, 24, Takeover::Transfer);
    company::take_turn(&mut world, 0, "key Right");
    world.compare(showing([Content::Text("top\n-\n1\n-\n2\n".into()), live]));
    world.act(1, "key Ctrl-Home\ntype a");
    assert!(Sides::of(&world.uis[1].app.ws).is_none());
    world.uis[0].is_frozen = true;
    world.act(1, "type b\\n");
    world.keys("Alt-T Alt-J Alt-T");
    world.expect_text("1 change");
    world.uis[0].is_frozen = false;
    world.pass(5000);
    assert_eq!(world.text_of("/t/f").unwrap(), "ab\ntop\n-\n1\n-\n2\n");
    world.check_hashes();
}

#[test]
fn taking_waits_for_the_whole_of_a_file_that_is_being_read() {
    let mut world = World::new(120, 24);
    let live = world.live("/t/f", "line 1\n");
    world.is_slow = true;
    world.disk.insert("/t/old".into(), numbered(9));
    world.uis[0].app.open("/t/", "old");
    world.run();
    let old = world
        .authority
        .node()
        .state()
        .buffer_named("/t/old")
        .unwrap();
    world.compare(showing([Content::Buffer(old), live]));
    world.keys("Alt-T");
    world.expect_text("loading");
    world.read_on();
    assert_eq!(world.text_of("/t/f"), Some(numbered(9)));
}

#[test]
fn a_comparison_of_its_own_replaces_one_that_a_ui_has_visited() {
    let (mut world, _) = compared(80, "a\n", "b\n");
    world.join(80, 24, Takeover::Transfer);
    world.uis.swap(0, 1);
    company::take_turn(&mut world, 0, "key Right");
    world.expect_text("- 1 a\n+ 1 b");
    world.compare(Show {
        mode: Mode::Show,
        ..showing(["c\n", "d\n"].map(|it| Content::Text(it.into())))
    });
    world.expect_text("- 1 c\n+ 1 d");
    world.keys("Alt-D");
    assert!(world.uis[0].app.ws.comparisons.all().is_empty());
    assert!(Sides::of(&world.uis[1].app.ws).is_some());
}

#[test]
fn a_comparison_survives_any_size() {
    let (mut world, _) = with_two_changes(120);
    for (width, height) in [(0, 0), (1, 9), (3, 2), (5, 4), (12, 5), (200, 3), (120, 24)] {
        world.event(0, Event::Resize(Size { width, height }));
        world.keys("Alt-O Alt-C PageDown Alt-O Alt-C Ctrl-Home Alt-J");
    }
    world.expect_text("change 1 of 2");
}
