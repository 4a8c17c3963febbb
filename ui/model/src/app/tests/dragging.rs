//! Dragging tabs and rows onto panes, and the order of tabs.

use apex_replica::model::panel::Side;

use super::panels::{TREE, Tool, commands, docking};
use super::panes::{project, screen, visible};
use super::*;
use crate::browser::parts::Part;
use crate::input::control::{Control, Gesture};

/// Shows `b.rs` and `c.rs` side by side, with `a.rs` in the background.
fn with_two_panes() -> World {
    let mut world = project(80, 25, &["a.rs", "b.rs"]);
    world.keys("Alt-3");
    world.disk.insert("/t/c.rs".into(), "C.RS\n".into());
    world.input(0, Input::command("New /t/c.rs"));
    assert_eq!(visible(&world, 0), "b.rs 40x23, *c.rs 40x23");
    world
}

/// Returns the place of a tab in the top row.
fn tab(world: &World, name: &str) -> String {
    format!("@{},0", screen(world, 0)[0].find(name).unwrap())
}

fn is_tinted(world: &World, x: usize) -> bool {
    let grid = world.uis[0].app.grid();
    let names = grid.looks.names(grid.row(9)[x].role.look);
    names.iter().any(|name| &**name == "ui.selection")
}

#[test]
fn a_tab_is_shown_in_the_pane_that_it_is_dropped_on() {
    for (name, target, expected) in [
        ("a.rs", "B.RS", "*a.rs 40x23, c.rs 40x23"),
        ("a.rs", "@60,9", "b.rs 40x23, *a.rs 40x23"),
        ("c.rs", "B.RS", "*c.rs 40x23, b.rs 40x23"),
        ("b.rs", "B.RS", "*b.rs 40x23, c.rs 40x23"),
    ] {
        let mut world = with_two_panes();
        world.act(0, &format!("b1 {} .. {target}", tab(&world, name)));
        assert_eq!(visible(&world, 0), expected, "{name} on {target}");
    }
}

#[test]
fn only_the_pane_that_would_take_a_drop_is_tinted() {
    let mut world = with_two_panes();
    world.act(0, &format!("press1 {}", tab(&world, "a.rs")));
    world.mouse(0, MouseKind::Drag, "@20,9");
    assert_eq!([20, 60].map(|x| is_tinted(&world, x)), [true, false]);

    world.act(0, "release1 @20,9");
    assert!(!is_tinted(&world, 20));
}

#[test]
fn a_page_drops_a_tab_on_the_zone_of_a_pane() {
    let mut world = with_two_panes();
    world.use_page(0);
    let zone = world.parts(0).into_iter().find_map(|part| match part {
        Part::DropZone { control, .. } => Some(control),
        _ => None,
    });

    let first = world.uis[0].app.ws.geometry.panes.catalog.tabs[0].window;
    world.gesture(&Control::Tab(first).into(), Gesture::Drag);
    world.gesture(&zone.unwrap(), Gesture::Drop);
    assert_eq!(visible(&world, 0), "*a.rs 40x23, c.rs 40x23");
}

#[test]
fn a_row_that_is_dropped_on_a_pane_acts_once_and_for_that_pane() {
    for (row, expected) in [("README", &["Open README"][..]), ("deep", &[])] {
        let mut world = with_two_panes();
        let mut docking = docking("+tree", Side::Left);
        docking.dock.on_drop = "Open drop";
        Tool::start(&mut world).show(&mut world, docking, TREE);

        world.act(0, &format!("b1 {row} .. B.RS\nwait 6000"));
        assert_eq!(commands(&world), expected);
        let ws = &world.uis[0].app.ws;
        let active = ws.geometry.panes.active().map(ViewId::Body).unwrap();
        let is_aimed_at = ws.buffer(active).unwrap().name() == "/t/b.rs";
        assert_eq!(is_aimed_at, !expected.is_empty());
    }
}

#[test]
fn a_tab_is_dragged_to_the_place_of_another_and_the_next_ui_keeps_the_order() {
    let mut world = project(80, 25, &["a.rs", "b.rs", "c.rs"]);
    for (drag, expected) in [
        ("a.rs .. c.rs", " t  b.rs  c.rs  a.rs"),
        ("c.rs .. b.rs", " t  c.rs  b.rs  a.rs"),
    ] {
        world.act(0, &format!("b1 {drag}"));
        assert_eq!(screen(&world, 0)[0], expected);
    }

    world.join(80, 25, Takeover::Transfer);
    assert_eq!(screen(&world, 1)[0], " t  c.rs  b.rs  a.rs");
}
