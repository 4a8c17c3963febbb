//! Several sharing UIs keep their own cursors, scroll positions, panes and output.

use apex_replica::limits::IDLE_MS;

use super::panes::{project, screen, visible};
use super::random::{Dice, seeds};
use super::*;

/// Returns a session whose two UIs show the same window, on a file of 100 numbered lines.
fn together() -> (World, ViewId) {
    let mut world = project(80, 25, &["other"]);
    let lines: Vec<_> = (1..=100).map(|n| format!("line {n}\n")).collect();
    world.disk.insert("/t/f".into(), lines.concat());
    run(&mut world, 0, "New /t/f");
    world.join(80, 25, Takeover::Transfer);
    let view = world.uis[0].app.ws.focus.unwrap();
    (world, view)
}

fn run(world: &mut World, ui: usize, line: &str) {
    world.input(ui, Input::command(line.to_owned()));
}

/// Acts, and waits until the lead and the lease have followed.
pub(super) fn take_turn(world: &mut World, ui: usize, script: &str) {
    world.act(ui, script);
    world.pass(IDLE_MS);
    assert!(world.uis[ui].app.client().is_leading());
}

/// Returns the text at the top of a view, and its selected text.
fn place(world: &World, ui: usize, view: ViewId) -> (String, String) {
    let (_, buffer, shown) = world.uis[ui].app.ws.text(view).unwrap();
    let text = buffer.text();
    let top = text.slice(text.line_content(shown.origin));
    (top, text.slice(shown.dot))
}

fn window_count(world: &World) -> usize {
    world.authority.node().state().windows().count()
}

#[test]
fn neither_ui_moves_the_other_in_one_window() {
    let (mut world, view) = together();
    take_turn(&mut world, 0, "key Ctrl-End\nkey Up\nkey Shift-End");
    let first = place(&world, 0, view);
    assert_eq!(first.1, "line 100");
    assert_eq!(place(&world, 1, view), ("line 1".into(), String::new()));
    take_turn(
        &mut world,
        1,
        "key Down\ntype new\nkey Enter\nkey Shift-End",
    );
    let second = place(&world, 1, view);
    assert_eq!(second, ("line 1".into(), "line 2".into()));
    for ui in [0, 1, 0] {
        run(&mut world, ui, "Put");
        assert_eq!(place(&world, 0, view), first);
        assert_eq!(place(&world, 1, view), second);
        let node = world.authority.node();
        let buffer = node.state().buffer(node.buffer_of(view).unwrap()).unwrap();
        let logged = buffer.text().slice(node.view(view).unwrap().dot);
        assert_eq!(logged, place(&world, ui, view).1);
    }
    world.check_hashes();
}

#[test]
fn a_hidden_window_keeps_its_place_and_costs_nothing() {
    let (mut world, view) = together();
    take_turn(&mut world, 0, "key Down\nkey Shift-End");
    run(&mut world, 0, "New /t/other");
    take_turn(&mut world, 1, "type new\nkey Enter\nkey Ctrl-End");
    let views = &world.uis[0].app.ws.pending.views;
    assert!(views.local().contains_key(&view) && views.active().all(|it| it != view));
    assert_eq!(place(&world, 0, view).1, "line 2");
    run(&mut world, 0, "New /t/f");
    take_turn(&mut world, 0, "type x");
    assert!(
        world
            .text_of("/t/f")
            .unwrap()
            .starts_with("new\nline 1\nx\n")
    );
    world.check_hashes();
}

#[test]
fn a_selection_from_outside_moves_only_the_holder() {
    let (mut world, view) = together();
    take_turn(&mut world, 1, "key Right");
    let at = Span::new(0, 4);
    world.propose(vec![Change::Select { view, at }]);
    assert_eq!(place(&world, 1, view).1, "line");
    take_turn(&mut world, 0, "key Right");
    assert_eq!(place(&world, 0, view).1, "");
    assert_eq!(place(&world, 1, view).1, "line");
}

#[test]
fn a_selection_in_a_tag_is_not_shared() {
    let (mut world, view) = together();
    let tag = ViewId::Tag(view.window().unwrap());
    take_turn(&mut world, 1, "b1 Del .. Snarf");
    assert_eq!([0, 1].map(|ui| place(&world, ui, tag).1), ["", "Del "]);
}

#[test]
fn output_opens_the_panel_only_for_the_ui_that_ran_the_command() {
    let (mut world, _) = together();
    run(&mut world, 0, "make");
    let (process, owner) = (ProcessId::new(77), world.uis[0].app.ws.node().attachment());
    let start = MetaOp::ProcStart {
        process,
        owner,
        command: "make".into(),
    };
    world.authority.node_mut().append_meta(start).unwrap();
    take_turn(&mut world, 1, "type x");
    let cause = world.authority.cause_of(owner, RequestId::default());
    world.authority.act_for(SERVER, cause);
    for round in 0..3 {
        let (name, text) = ("/t/+Errors".into(), format!("round {round}\n").repeat(20));
        world.propose(vec![Change::Append { name, text }]);
        assert!(
            screen(&world, 0)
                .concat()
                .contains(&format!("round {round}"))
        );
        assert_eq!(visible(&world, 1), "*f 80x23");
        assert_eq!(world.status(1), "make");
    }
}

#[test]
fn a_notice_is_announced_by_the_leading_ui_and_a_warning_by_all() {
    let (mut world, _) = together();
    take_turn(&mut world, 0, "key Right");
    world.notify(1, "done");
    assert_eq!(
        [0, 1].map(|ui| world.status(ui).contains("done")),
        [true, false]
    );
    world.notify(2, "disk full");
    assert!((0..2).all(|ui| world.status(ui).contains("disk full")));
}

#[test]
fn a_notice_reaches_a_new_ui_while_the_leading_one_is_slow_to_answer() {
    let mut world = project(80, 25, &["a"]);
    world.uis[0].is_frozen = true;
    world.join(80, 25, Takeover::Transfer);
    world.notify(1, "done");
    assert!(!world.uis[1].app.client().is_leading());
    world.uis[0].is_frozen = false;
    world.run();
    assert!(world.status(1).contains("done"), "{}", world.status(1));
}

#[test]
fn cleaning_up_spares_what_another_ui_shows() {
    let mut world = project(80, 25, &["a"]);
    world.act(0, "key Alt-3");
    world.join(80, 25, Takeover::Transfer);
    let (before, count) = (visible(&world, 1), window_count(&world));
    take_turn(&mut world, 0, "key Alt-0");
    assert_eq!((visible(&world, 1), window_count(&world)), (before, count));
    world.act(0, "key F1");
    world.act(1, "key F1");
    take_turn(&mut world, 0, "key Esc");
    assert_eq!(visible(&world, 0), "*a 80x23");
    assert_eq!(visible(&world, 1), "*+Help 80x23");
    world.check_hashes();
}

#[test]
fn keys_for_a_window_that_another_ui_has_closed_reach_no_other_file() {
    let (mut world, _) = together();
    run(&mut world, 0, "Del");
    assert_eq!(
        world.status(1),
        "Shift-F2 resumes typing; f was closed in another UI"
    );
    world.act(1, "type late\nwait 1000");
    assert_eq!(world.text_of("/t/other").unwrap(), "OTHER\n");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("late"));
    world.check_hashes();
}

#[test]
fn each_ui_has_its_own_project() {
    let (mut world, _) = together();
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    home::set(&mut world.uis[1].app.ws, "/u/sub", "/u");
    for (ui, directory) in [(0, "/t/"), (1, "/u/sub/"), (0, "/t/")] {
        take_turn(&mut world, ui, "key Right");
        assert_eq!(world.authority.node().state().user_directory(), directory);
        assert!(screen(&world, 0)[1].starts_with("▎ f"));
        assert!(screen(&world, 1)[1].starts_with("▎ /t/f"));
        assert!(screen(&world, 1)[0].starts_with(" u "));
    }
}

#[test]
fn with_columns_the_lead_changes_no_heights() {
    let mut world = World::in_columns(80, 25);
    for name in ["a", "b", "c", "d", "e"] {
        world.open(&format!("/t/{name}"), &"text\n".repeat(40));
    }
    world.join(80, 25, Takeover::Transfer);
    take_turn(&mut world, 0, "key Alt-Down\nkey Alt-Down\nkey Alt-G");
    let before = [0, 1].map(|ui| visible(&world, ui));
    for ui in [1, 0, 1] {
        take_turn(&mut world, ui, "key Right");
        assert_eq!([0, 1].map(|ui| visible(&world, ui)), before);
    }
}

#[test]
fn a_tag_that_wraps_does_not_scroll_another_ui_back_to_its_cursor() {
    let (mut world, view) = together();
    let (width, height) = (28, 24);
    world.event(0, Event::Resize(Size { width, height }));
    take_turn(&mut world, 0, "wheel 30 line 9");
    world.point_at_tag_with(0, "Snarf");
    let area = |world: &World| world.uis[0].app.ws.geometry.text_area(view);
    let before = (place(&world, 0, view), area(&world));
    take_turn(&mut world, 1, "type x");
    assert_ne!(area(&world), before.1);
    assert_eq!(place(&world, 0, view), before.0);
}

#[test]
fn no_random_key_that_leaves_the_text_alone_disturbs_another_ui() {
    const SCRIPTS: [&str; 18] = [
        "key Down",
        "key Shift-End",
        "key PageDown",
        "key Ctrl-End",
        "key Ctrl-Home",
        "key Home",
        "key Ctrl-F\ntype line 5\nkey Enter\nkey Esc",
        "key Alt-2",
        "key Alt-3",
        "key Alt-0",
        "key Alt-1",
        "key Alt-F",
        "key Alt-Left",
        "key Alt-Right",
        "key Alt-Shift-L",
        "key Esc",
        "wheel 7 @5,5",
        "b1 @9,4 .. @12,5",
    ];
    let seen = |world: &World, ui: usize| {
        let ws = &world.uis[ui].app.ws;
        let views = ws.geometry.visible_views();
        let views: Vec<_> = views.map(|view| ws.text(view).unwrap().2).collect();
        (visible(world, ui), ws.focus, views)
    };
    for seed in seeds(4) {
        let ((mut world, _), mut dice) = (together(), Dice(seed));
        for _ in 0..60 {
            let (ui, script) = (dice.below(2), SCRIPTS[dice.below(SCRIPTS.len())]);
            let before = seen(&world, 1 - ui);
            world.act(ui, script);
            world.pass([1, IDLE_MS][dice.below(2)]);
            assert_eq!(seen(&world, 1 - ui), before, "seed {seed}: {script}");
        }
        world.check_hashes();
    }
}
