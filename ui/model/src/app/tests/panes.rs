//! The default layout: one file per pane, the file row, and the panel for output.

use super::random::{Dice, seeds};
use super::*;
use apex_replica::replica::windows;

/// Starts in the project /t with files that each contain their name in capitals.
pub(super) fn project(width: u16, height: u16, files: &[&str]) -> World {
    let mut world = World::new(width, height);
    windows::set_user_directory(world.uis[0].app.ws.node_mut(), "/t").unwrap();
    for name in files {
        let text = format!("{}\n", name.to_uppercase());
        world.disk.insert(format!("/t/{name}"), text);
        run(&mut world, &format!("New /t/{name}"));
    }
    world
}

fn run(world: &mut World, command: &str) {
    world.input(0, Input::command(command.to_owned()));
}

pub(super) fn screen(world: &World, ui: usize) -> Vec<String> {
    let text = world.uis[ui].app.grid().to_text();
    text.lines().map(String::from).collect()
}

/// Describes the visible windows as `NAME WIDTHxHEIGHT`, with a star for the focus.
pub(super) fn visible(world: &World, ui: usize) -> String {
    let ws = &world.uis[ui].app.ws;
    let windows = ws
        .geometry
        .visible
        .columns
        .iter()
        .flat_map(|it| &it.windows);
    let described = windows.map(|window| {
        let name = ws.relative(ws.text(ViewId::Body(window.id)).unwrap().1.name());
        let has_focus = ws.focus.and_then(ViewId::window) == Some(window.id);
        let (area, star) = (window.area, if has_focus { "*" } else { "" });
        format!("{star}{name} {}x{}", area.width, area.height)
    });
    described.collect::<Vec<_>>().join(", ")
}

fn print(world: &mut World, name: &str, text: &str) {
    let (name, text) = (name.into(), text.into());
    world.propose(vec![Change::Append { name, text }]);
}

fn window_count(world: &World) -> usize {
    world.authority.node().state().windows().count()
}

#[test]
fn a_file_replaces_the_visible_one_and_the_row_lists_them() {
    let mut world = project(60, 6, &["a.rs", "src/b.rs"]);
    world.act(0, "type x\nkey Alt-Shift-L");
    let expected = [
        " t  a.rs  b.rs•",
        "▎ a.rs",
        "│   1 A.RS",
        "│   2",
        "│",
        "                                           Ctrl-K menu  1:1",
    ];
    assert_eq!(screen(&world, 0), expected);
    world.act(0, "b1 b.rs•");
    assert!(screen(&world, 0)[1].starts_with("• src/b.rs"));
    world.act(0, "press2 a.rs");
    assert_eq!(screen(&world, 0)[0], " t  b.rs•");
    world.check_hashes();
}

#[test]
fn a_name_yields_its_room_only_to_commands_that_are_shown() {
    let long = "src/click/completion/shell_completion.py";
    for (name, attended) in [
        ("bash_completionsV2.go", "bash_completionsV2.go"),
        (long, "…/shell_completion.py"),
    ] {
        let mut world = project(60, 6, &[name]);
        assert_eq!(screen(&world, 0)[1], format!("▎ {name}"));

        crate::app::windows::point_at(&mut world.uis[0].app.ws, 3, 1);
        world.pass(0);
        let expected = format!("▎ {attended} Del Snarf | Look");
        assert_eq!(screen(&world, 0)[1], expected);
    }
}

#[test]
fn a_file_in_two_panes_is_listed_once() {
    let mut world = project(80, 24, &["a.rs", "b.rs"]);
    world.keys("Alt-3 Ctrl-K b");
    assert_eq!(screen(&world, 0).concat().matches("│ b.rs ").count(), 1);

    world.keys("Enter");
    assert_eq!(visible(&world, 0), "b.rs 40x22, *a.rs 40x22");
}

#[test]
fn the_row_keeps_the_current_file_in_view_and_counts_the_rest() {
    let names: Vec<_> = (0..15).map(|n| format!("d{n}/mod.rs")).collect();
    let names: Vec<_> = names.iter().map(String::as_str).collect();
    let mut world = project(50, 11, &names);
    assert_eq!(
        screen(&world, 0)[0],
        " t ‹12  d12/mod.rs  d13/mod.rs  d14/mod.rs"
    );
    assert_eq!(visible(&world, 0), "*d14/mod.rs 50x9");
    world.act(0, &"key Ctrl-PageUp\n".repeat(7));
    assert_eq!(
        screen(&world, 0)[0],
        " t ‹6  d6/mod.rs  d7/mod.rs  d8/mod.rs  6›"
    );
    world.act(0, "key Alt-Right");
    assert_eq!(visible(&world, 0), "*d8/mod.rs 50x9");
}

#[test]
fn closing_a_file_returns_to_the_one_used_before_it() {
    let mut world = project(80, 25, &["a", "b", "c"]);
    run(&mut world, "New /t/a");
    print(&mut world, "/t/+Grep", "one\ntwo\n");
    world.act(0, "b1 two");
    run(&mut world, "New /t/b");
    world.act(0, "key Alt-D\ntype !");
    assert_eq!(visible(&world, 0), "*a 80x19, +Grep 80x4");
    assert_eq!(world.text_of("/t/a").unwrap(), "!A\n");
}

#[test]
fn a_split_shows_the_file_twice_until_another_takes_the_pane() {
    let mut world = project(100, 32, &["a", "b"]);
    world.act(0, "key Alt-3");
    assert_eq!(visible(&world, 0), "b 50x30, *b 50x30");
    run(&mut world, "New /t/a");
    assert_eq!(window_count(&world), 3, "the copy is closed");
    world.act(0, "key Alt-2\nkey Alt-Left");
    assert_eq!(visible(&world, 0), "*b 50x30, a 50x15, a 50x15");
    world.act(0, "key Alt->\nkey Alt-Right\nkey Alt-G");
    assert_eq!(visible(&world, 0), "b 55x30, a 45x13, *a 45x17");
    world.act(0, "key Alt-Shift-Left");
    assert_eq!(visible(&world, 0), "*a 55x30, a 45x13, b 45x17");
    world.act(0, "key Alt-0");
    assert_eq!(visible(&world, 0), "a 100x13, *b 100x17");
    world.act(0, "key Alt-1");
    assert_eq!(visible(&world, 0), "*b 100x30");
    assert_eq!(window_count(&world), 3);
    world.check_hashes();
}

#[test]
fn a_pane_shows_what_it_showed_before_and_closes_with_its_last_file() {
    let mut world = project(100, 32, &["a", "b", "c"]);
    world.act(0, "key Alt-3");
    run(&mut world, "New /t/a");
    run(&mut world, "New /t/b");
    run(&mut world, "Del");
    assert_eq!(visible(&world, 0), "c 50x30, *a 50x30");
    run(&mut world, "Del");
    assert_eq!(visible(&world, 0), "*c 100x30");
}

#[test]
fn zoom_fills_the_screen_until_it_is_toggled_or_the_focus_leaves() {
    let mut world = project(100, 32, &["a", "b"]);
    world.act(0, "key Alt-3");
    print(&mut world, "/t/+Grep", "one\n");
    let before = visible(&world, 0);
    world.act(0, "key Alt-F");
    assert_eq!(visible(&world, 0), "*b 100x30");
    world.act(0, "key Alt-F");
    assert_eq!(visible(&world, 0), before);
    world.act(0, "key Alt-F\nkey Alt-Left");
    assert_eq!(visible(&world, 0), "*b 50x27, b 50x27, +Grep 100x3");
}

#[test]
fn dragging_a_box_moves_the_borders_of_its_pane() {
    let mut world = project(100, 32, &["a"]);
    world.act(0, "key Alt-3\npress1 @50,1\nrelease1 @30,1");
    print(&mut world, "/t/+Grep", "one\n");
    world.act(0, "press1 @0,28\nrelease1 @0,11");
    assert_eq!(visible(&world, 0), "a 30x10, *a 70x10, +Grep 100x20");
}

#[test]
fn the_panel_grows_with_its_text_up_to_a_limit_and_esc_dismisses_it() {
    let mut world = project(80, 25, &["a"]);
    print(&mut world, "/t/+Errors", "1\n2\n3\n");
    assert_eq!(visible(&world, 0), "*a 80x18, +Errors 80x5");
    assert_eq!(screen(&world, 0)[20..23], ["│ 1", "│ 2", "│ 3"]);
    print(
        &mut world,
        "/t/+Errors",
        &format!("{}last\n", "x\n".repeat(50)),
    );
    assert_eq!(visible(&world, 0), "*a 80x14, +Errors 80x9");
    assert!(screen(&world, 0)[22].ends_with("last"));
    world.act(0, "key Esc");
    assert_eq!(visible(&world, 0), "*a 80x23");
    world.act(0, "key Alt-Shift-E");
    assert_eq!(visible(&world, 0), "a 80x14, *+Errors 80x9");
    world.act(0, "key Esc\ntype !");
    assert_eq!(world.text_of("/t/a").unwrap(), "!A\n");
}

#[test]
fn a_short_error_is_a_message_and_still_reaches_the_error_window() {
    let mut world = project(80, 25, &["a"]);
    run(&mut world, "Edit /y/");
    let warning = "Edit: no match for the pattern";
    assert_eq!(world.status(0), warning);
    assert!(world.uis[0].app.status().is_alarm);
    assert_eq!(world.text_of("/t/+Errors").unwrap(), format!("{warning}\n"));
    world.act(0, "key End");
    print(&mut world, "/t/+Errors", "sh: frob: not found\nexit 127\n");
    assert_eq!(world.status(0), "sh: frob: not found; exit 127");
    assert_eq!(visible(&world, 0), "*a 80x23");
    print(&mut world, "/t/+Errors", "more\n");
    assert_eq!(visible(&world, 0), "*a 80x17, +Errors 80x6");
}

#[test]
fn short_output_opens_the_panel_only_once_its_command_has_succeeded() {
    for (code, expected) in [(0, "*a 80x20, +Errors 80x3"), (1, "*a 80x23")] {
        let mut world = project(80, 25, &["a"]);
        run(&mut world, "frob");
        let process = world.authority.node_mut().new_process();
        let (owner, command) = (SERVER, "frob".into());
        let start = MetaOp::ProcStart {
            process,
            owner,
            command,
        };
        world.authority.node_mut().append_meta(start).unwrap();
        print(&mut world, "/t/+Errors", "a:1\n");
        assert_eq!(
            (world.status(0), visible(&world, 0)),
            ("a:1".into(), "*a 80x23".into())
        );
        let exit = MetaOp::ProcExit { process, code };
        world.authority.node_mut().append_meta(exit).unwrap();
        world.pass(1);
        assert_eq!(visible(&world, 0), expected);
        world.act(0, "key Esc\nwait 1");
        assert_eq!(visible(&world, 0), "*a 80x23");
    }
}

#[test]
fn a_failed_build_names_the_keys_for_its_errors() {
    for code in [0, 1] {
        let mut world = project(100, 25, &["a"]);
        let process = ProcessId::new(1);
        let start = MetaOp::ProcStart {
            process,
            owner: SERVER,
            command: "make".into(),
        };
        world.authority.node_mut().append_meta(start).unwrap();
        print(&mut world, "/t/+Build", "a:1: no\n");
        let exit = MetaOp::ProcExit { process, code };
        world.authority.node_mut().append_meta(exit).unwrap();
        world.pass(1);
        assert_eq!(
            world.screen_has("“Next problem/item” (Ctrl-K l n)"),
            code != 0
        );
    }
}

#[test]
fn typing_changes_only_the_output_that_is_meant_to_be_edited() {
    for (name, expected) in [
        ("/t/+Errors", "1\n2\n3\n"),
        ("/t/+Build", "1\n2\n3\n"),
        ("/t/+TestOutput", "1\n2\n3\n"),
        ("/t/+Commit", "x\n2\n3\n"),
    ] {
        let mut world = project(80, 25, &["a"]);
        print(&mut world, name, "1\n2\n3\n");
        world.keys("Alt-Down Ctrl-Home Delete x");
        assert_eq!(world.text_of(name).unwrap(), expected);
    }
}

#[test]
fn output_never_takes_the_panel_or_the_keys_from_the_user() {
    let mut world = project(80, 25, &["a"]);
    print(&mut world, "/t/+Grep", "one\n");
    world.act(0, "key Alt-Down");
    print(&mut world, "/t/+Errors", "1\n2\n3\n");
    assert_eq!(visible(&world, 0), "a 80x20, *+Grep 80x3");
    assert_eq!(world.status(0), "there is new text in the tab Output");
}

#[test]
fn a_window_that_a_tool_rewrites_stays_dismissed_but_recovered_text_is_shown() {
    let mut world = project(80, 25, &["a"]);
    let board = |text: &str| Change::Board {
        name: "/t/+Todo".into(),
        text: text.into(),
        column: None,
    };
    world.propose(vec![board("one\n")]);
    assert_eq!(visible(&world, 0), "*a 80x20, +Todo 80x3");
    world.act(0, "key Esc");
    world.propose(vec![board("one\ntwo\n")]);
    assert_eq!(visible(&world, 0), "*a 80x23");
    for _ in 0..2 {
        print(&mut world, "/t/+Recovered", "x");
        assert_eq!(visible(&world, 0), "*a 80x21, +Recovered 80x2");
        world.act(0, "key Esc");
    }
    assert!(screen(&world, 0)[0].ends_with("+Recovered•"));
}

#[test]
fn the_tags_of_the_session_and_the_column_appear_on_request() {
    let mut world = project(80, 25, &["a"]);
    world.act(0, "key Alt-O");
    assert!(screen(&world, 0)[0].contains("Newcol Kill Putall Exit"));
    world.act(0, "key Alt-K");
    assert!(screen(&world, 0)[0].contains("New Cut Paste"));
    world.act(0, "b2 Zerox\nkey Alt-1\nb1 @1,0");
    assert_eq!(world.uis[0].app.ws.focus, Some(ViewId::Top));
    world.act(0, "key Esc");
    assert_eq!(screen(&world, 0)[0], " t  a");
    assert_eq!(visible(&world, 0), "*a 80x23");
}

#[test]
fn each_ui_has_its_own_panes_and_a_new_one_gets_the_leaders() {
    let mut world = project(100, 32, &["a", "b"]);
    world.act(0, "key Alt-3\nkey Alt-<");
    run(&mut world, "New /t/a");
    print(&mut world, "/t/+Grep", "one\n");
    let before = visible(&world, 0);
    world.join(100, 32, Takeover::Transfer);
    assert_eq!(visible(&world, 1), before);
    world.act(1, "key Alt-1\nkey Alt-Right");
    assert_eq!(visible(&world, 1), "*b 100x30");
    assert_eq!(visible(&world, 0), before);
    world.check_hashes();
}

#[test]
fn a_watcher_follows_the_leader_until_it_looks_elsewhere() {
    let mut world = project(80, 25, &["a", "b", "c"]);
    world.join(80, 25, Takeover::Watch);
    run(&mut world, "New /t/a");
    assert_eq!(visible(&world, 1), "*a 80x23");
    world.act(1, "key Alt-Right");
    run(&mut world, "New /t/c");
    assert_eq!(visible(&world, 1), "*b 80x23");
}

#[test]
fn closing_the_others_spares_unsaved_and_deleted_files() {
    let mut world = project(80, 25, &["a", "b"]);
    world.act(0, "type x");
    world.disk.insert("/t/c".into(), String::new());
    run(&mut world, "New /t/c");
    world.act(0, "key Alt-Shift-D");
    assert_eq!(world.status(0), "1 left open: unsaved or in use");
    assert_eq!(window_count(&world), 2);
    run(&mut world, "New /t/b");
    world.act(0, "key Ctrl-S");
    run(&mut world, "New /t/c");
    world.disk.remove("/t/b");
    world.act(0, "key Alt-Shift-D");
    assert!(world.status(0).starts_with("b was deleted on disk"));
    assert_eq!(world.text_of("/t/b").unwrap(), "xB\n");
}

#[test]
fn a_closed_file_is_reopened_from_the_recent_files_by_a_later_ui() {
    let mut world = project(80, 25, &["a", "src/b"]);
    run(&mut world, "Del");
    world.join(80, 25, Takeover::Transfer);
    world.act(1, "key Alt-Shift-R\nkey Enter");
    assert_eq!(visible(&world, 1), "*src/b 80x23");
}

#[test]
fn the_focused_pane_stays_usable_on_a_screen_that_shrinks() {
    let mut world = project(80, 41, &["a"]);
    world.act(0, "key Alt-2\nkey Alt-2\nkey Alt-2");
    let (width, height) = (30, 6);
    world.event(0, Event::Resize(Size { width, height }));
    assert_eq!(visible(&world, 0), "*a 30x4");
    world.act(0, "key Alt-3");
    assert!(world.status(0).starts_with("there is no room"));
}

#[test]
fn help_fills_the_screen_and_leaves_the_panes_as_they_were() {
    let mut world = project(100, 32, &["a"]);
    world.act(0, "key Alt-3");
    print(&mut world, "/t/+Grep", "one\n");
    let before = visible(&world, 0);
    world.act(0, "key F1");
    assert_eq!(visible(&world, 0), "*+Help 100x30");
    world.act(0, "key Esc");
    assert_eq!(visible(&world, 0), before);
}

/// Does one thing that the user, a script or the terminal can do to the screen.
fn disturb(world: &mut World, dice: &mut Dice, actions: &[Input]) {
    let windows: Vec<_> = world.authority.node().state().windows().collect();
    let victim = windows.get(dice.below(8)).map(|(id, _)| *id);
    let mut cell = |end: usize| u16::try_from(dice.below(end)).unwrap();
    let (x, y) = (cell(120), cell(40));
    match dice.below(12) {
        0 => run(
            world,
            &format!("New /t/{}", dice.of(&["a", "b", "c", "d/a"])),
        ),
        1 => print(
            world,
            dice.of(&["/t/+Errors", "/t/+Grep"]),
            &"x\n".repeat(y.into()),
        ),
        2 => world.propose(victim.map(Change::Close).into_iter().collect()),
        3 => world.event(
            0,
            Event::Resize(Size {
                width: x + 8,
                height: y + 6,
            }),
        ),
        4 => world.act(0, &format!("press1 @0,{y}\nrelease1 @{x},{}", y / 2)),
        5 => world.act(0, dice.of(&["key Esc", "key F1", "b1 @12,0"])),
        _ => {
            world.input(0, dice.of(actions));
            if world.uis[0].app.router.overlays.has_keyboard() {
                world.act(0, "key Enter\nkey Esc");
            }
        }
    }
}

#[test]
fn the_focus_stays_visible_and_the_windows_cover_the_screen_whatever_happens() {
    let keymap = default_keymap();
    let actions = keymap.actions().iter().filter(|it| it.group == "Windows");
    let actions: Vec<_> = actions.map(|action| action.input.clone()).collect();
    for seed in seeds(4) {
        let (mut world, mut dice) = (project(100, 32, &["a", "b", "c"]), Dice(seed));
        for step in 0..150 {
            disturb(&mut world, &mut dice, &actions);
            let ws = &world.uis[0].app.ws;
            let context = format!("seed {seed}, step {step}: {}", visible(&world, 0));
            let Size { width, height } = ws.geometry.size;
            let areas = ws.geometry.visible.columns.iter().map(|pane| pane.area);
            let cells: u16 = areas.map(|area| area.width * area.height).sum();
            let is_covered = cells == width * (height - 2);
            let has_no_file = ws.geometry.panes.catalog.documents.is_empty();
            assert!(is_covered || has_no_file, "{context}");
            let area = ws.focus.and_then(|view| ws.geometry.text_area(view));
            let is_usable = area.is_some_and(|area| area.height > 0 && area.width > 0);
            assert!(is_usable || ws.focus.is_none(), "{context}");
        }
        world.check_hashes();
    }
}

#[test]
fn output_is_named_in_the_panel_and_not_among_the_files() {
    let mut world = project(80, 25, &["a"]);
    print(&mut world, "/t/+Build", "done\n");
    print(&mut world, "/t/+Grep", "found\n");
    assert_eq!(screen(&world, 0)[0], " t  a");
    assert_eq!(screen(&world, 0)[21], "▎ Build  Grep");
    world.act(0, "key Esc");
    assert_eq!(screen(&world, 0)[0], " t  a");
}

#[test]
fn the_tag_of_output_shows_only_del_until_it_is_edited() {
    let mut world = project(80, 25, &["a"]);
    print(&mut world, "/t/+Büild", "done\n");
    let window = world.uis[0].app.ws.geometry.panes.shown.panel.unwrap();
    assert_eq!(screen(&world, 0)[21], "▎ Büild");
    world.point_at_tag_with(0, "Büild  Del");
    assert_eq!(screen(&world, 0)[21], "▎ Büild  Del");
    assert_eq!(world.tag(window), "/t/+Büild Del Snarf | Look ");
    world.act(0, "b1 done\nkey Alt-T");
    assert_eq!(screen(&world, 0)[21], "▎ +Büild Del Snarf | Look");
    world.act(0, "type make\nb1 done");
    assert_eq!(screen(&world, 0)[21], "▎ Büild  Del | Look make");
}

#[test]
fn a_put_that_a_tool_repeats_is_shown_once() {
    let mut world = project(80, 25, &["a"]);
    let window = world.uis[0].app.ws.focused_window().unwrap();
    world.propose(vec![Change::TagSegment {
        window,
        name: "disk".into(),
        text: "gone Put".into(),
    }]);
    world.act(0, "type x");
    assert_eq!(
        world.tag(window),
        "/t/a Del Snarf Undo Put gone Put | Look "
    );
    assert_eq!(screen(&world, 0)[1], "• a gone");
    world.point_at_tag_with(0, "Put");
    assert!(screen(&world, 0)[1].starts_with("• a Del Snarf Undo gone Put | Look"));
    world.act(0, "b2 Put");
    assert_eq!(world.disk["/t/a"], "xA\n");
}

#[test]
fn tags_are_repainted_when_the_project_becomes_known() {
    let mut world = project(80, 25, &["src/a"]);
    let tag = |world: &mut World| {
        let text = world.uis[0].app.frame().to_text();
        text.lines().nth(1).unwrap().to_owned()
    };
    assert!(tag(&mut world).starts_with("▎ src/a"));
    let record = &apex_replica::model::records::USER_PROJECT;
    world.uis[0]
        .app
        .ws
        .store_in_top_row(record, Some("/t/src/"));
    assert!(tag(&mut world).starts_with("▎ a"));
}
