//! Selecting, sweeping, chords, scroll bars.

use super::*;

#[test]
fn the_first_button_selects() {
    check("one two three|", "b1 two", "one |two three");
    check("one two three|", "b1 two .. three", "one «two »three");
    check("one two three|", "b1 three .. two", "one «two »three");
    check("one two|", "b1 two\nb1 two", "one «two»");
    check("one two|", "b1 two\nwait 600\nb1 two", "one |two");
    check("a 漢字 b|", "b1 b", "a 漢字 |b");
}

#[test]
fn with_the_acme_preset_one_two_cuts_and_one_three_pastes() {
    let cut = "press1 one\ndrag two\npress2 two\nrelease2 two\nrelease1 two";
    let snarf = "press1 one\ndrag two\npress2 @9,9\npress3 @9,9\nrelease1 @9,9";
    for (script, after) in [(cut, "|two"), (snarf, "«one »two")] {
        let mut world = World::new(80, 24);
        world.use_acme_preset();
        let window = world.open("/t/f", "one two|");
        world.act(0, script);
        assert_eq!(world.shown(0, ViewId::Body(window)), after);
    }

    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let window = world.open("/t/f", "one two|");
    world.act(0, snarf);
    assert_eq!(world.uis[0].app.router.clipboard.text(), "one ");
    world.act(0, "press1 two\npress3 two\nrelease3 two\nrelease1 two");
    assert_eq!(world.shown(0, ViewId::Body(window)), "one «one »two");
    world.act(0, "press1 two\npress3 two\npress2 two\nrelease1 two");
    assert_eq!(world.shown(0, ViewId::Body(window)), "one one |two");
}

#[test]
fn the_second_button_executes_a_word_a_sweep_or_the_selection() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "make all; date|");
    for gesture in ["b2 date", "b2 make .. ;", "b1 all .. ;\nb2 all"] {
        world.act(0, gesture);
        world.agree();
    }
    let ran: Vec<&str> = world
        .ran
        .iter()
        .map(|(_, command)| command.as_str())
        .collect();
    assert_eq!(ran, ["date", "make all", "all"]);
    assert_eq!(world.ran[0].0, "/t/");
    assert_eq!(world.shown(0, ViewId::Body(window)), "make «all»; date");
}

#[test]
fn a_two_one_chord_passes_the_selection_as_one_argument() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "echo\nit's $HOME|");
    world.act(
        0,
        "b1 it .. HOME\npress2 echo\npress1 echo\nrelease1 echo\nrelease2 echo",
    );
    world.agree();
    assert_eq!(
        world.ran,
        [("/t/".to_owned(), "echo 'it'\\''s $'".to_owned())]
    );
}

#[test]
fn another_button_calls_a_sweep_off() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "date|");
    world.act(0, "press2 date\npress3 date\nrelease3 date\nrelease2 date");
    world.act(0, "press3 date\npress1 date\nrelease1 date\nrelease3 date");
    assert_eq!(world.ran, []);
}

#[test]
fn the_third_button_searches_on_and_round() {
    check("foo |bar\nx foo\n", "b3 foo b", "foo bar\nx «foo»\n");
    check(
        "foo |bar\nx foo\n",
        "b3 foo b\nkey F6",
        "«foo» bar\nx foo\n",
    );
    check("a b|", "b3 a", "«a» b");
}

#[test]
fn the_scroll_bar_goes_up_and_down_by_the_same_rows() {
    let mut world = World::new(80, 24);
    let mut text = String::from("|");
    text.push_str(&"0123456789".repeat(500));
    text.push_str(&"\nshort".repeat(60));
    let window = world.open("/t/f", &text);
    let origin = |world: &World| {
        let (_, buffer, view) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
        assert!(view.origin <= buffer.text().len());
        view.origin
    };
    let area = world.uis[0]
        .app
        .ws
        .geometry
        .screen
        .window(window)
        .unwrap()
        .2
        .body;
    let bar = format!("@{},{}", area.x, area.y + 7);
    world.act(0, &format!("b3 {bar}\nb3 {bar}"));
    assert_eq!(origin(&world), 14 * 73);
    world.act(0, &format!("b1 {bar}"));
    assert_eq!(origin(&world), 7 * 73);
    world.act(0, &format!("b1 {bar}"));
    assert_eq!(origin(&world), 0);
    world.act(0, &format!("b2 @{},{}", area.x, area.y + area.height / 2));
    assert!(origin(&world) > 2000);
    world.act(0, "wheel 3 @20,20\nwheel -3 @20,20");
}

#[test]
fn dragging_below_the_window_scrolls() {
    let mut world = World::new(80, 24);
    let lines: String = (0..100).map(|n| format!("line {n}\n")).collect();
    let window = world.open("/t/f", &format!("|{lines}"));
    let area = world.uis[0]
        .app
        .ws
        .geometry
        .screen
        .window(window)
        .unwrap()
        .2
        .body;
    let below = format!("drag @5,{}\n", area.bottom()).repeat(5);
    world.act(
        0,
        &format!("press1 line 0\n{below}release1 @5,{}", area.bottom()),
    );
    let (_, _, view) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
    assert_eq!(view.origin, "line 0\n".len() as u64 * 5);
    assert!(view.dot.len() > u64::from(area.height) * 7);
}

#[test]
fn a_click_gives_the_keyboard_and_the_wheel_does_not() {
    let mut world = World::in_columns(80, 24);
    let window = world.open("/t/f", "text|");
    world.act(0, "wheel -3 sub/");
    assert_eq!(world.uis[0].app.ws.focus, Some(ViewId::Body(window)));
    world.act(0, "b1 sub/");
    assert_ne!(world.uis[0].app.ws.focus, Some(ViewId::Body(window)));
    world.check_hashes();
}

#[test]
fn a_triple_click_selects_lines() {
    let text = "|one two\nthree four\nfive";
    check(text, &"b1 four\n".repeat(3), "one two\n«three four\n»five");
    check(
        text,
        "b1 four\nb1 four\nb1 four .. two",
        "«one two\nthree four\n»five",
    );
}

#[test]
fn a_click_with_shift_moves_the_head_of_the_selection() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", "|one two three four"));
    world.act(0, "b1 three .. two");
    for (word, after) in [
        ("one", "«one two »three four"),
        ("four", "one two «three »four"),
    ] {
        let (x, y) = world.find(0, word);
        for kind in [MouseKind::Down(Button::First), MouseKind::Up(Button::First)] {
            let mouse = Mouse {
                x,
                y,
                kind,
                is_marked: false,
                is_shifted: true,
            };
            world.input(0, Input::Mouse(mouse));
        }
        assert_eq!(world.shown(0, view), after);
    }
}

#[test]
fn dragging_past_the_last_row_scrolls_but_dragging_along_it_does_not() {
    for (from, to, scrolls) in [(10, 23, true), (22, 22, false)] {
        let mut world = World::new(80, 24);
        world.open("/t/f", &format!("|{}final", "some text\n".repeat(30)));
        world.act(0, &format!("press1 @8,{from}\ndrag @12,{to}"));
        world.act(0, &"wait 100\n".repeat(20));
        let screen = world.uis[0].app.grid().to_text();
        assert_eq!(screen.contains("final"), scrolls, "{screen}");
    }
}

#[test]
fn looking_again_in_the_same_cell_finds_the_next_match() {
    let mut world = World::new(80, 24);
    let part = format!("word\n{}", "else\n".repeat(39));
    let view = ViewId::Body(world.open("/t/f", &format!("|{}", part.repeat(3))));
    let (x, y) = world.find(0, "word");
    for start in [200, 400, 0, 200] {
        world.act(0, &format!("b3 @{x},{y}"));
        assert_eq!(world.uis[0].app.ws.dot(view), Span::new(start, start + 4));
    }
}

#[test]
fn a_location_is_underlined_under_the_pointer_where_ctrl_click_opens_it() {
    let mut world = panes::project(80, 25, &["in-a-file.rs:1"]);
    let (name, text) = (
        "/t/+Grep".into(),
        "see a.go:12:3: wrong\nand so on\n".into(),
    );
    world.propose(vec![Change::Append { name, text }]);

    for (pointed, expected) in [("go:12", "a.go:12:3"), ("wrong", ""), ("FILE.RS", "")] {
        let (x, y) = world.find(0, pointed);
        let report = MouseReport {
            x,
            y,
            ..MouseReport::default()
        };
        world.event(0, Event::Mouse(report, None));

        let grid = world.uis[0].app.grid();
        let mut underlined = String::new();
        for cell in grid.row(y) {
            if grid
                .looks
                .names(cell.role.look)
                .contains(&"underline".into())
                && let view::grid::Content::Char(c) = grid.content(*cell)
            {
                underlined.push(c);
            }
        }
        assert_eq!(underlined, expected, "{}", grid.to_text());
        assert_eq!(world.screen_has("Ctrl-click"), !expected.is_empty());
    }
}
