//! Rows with parts: check boxes, several selected rows, and dragging. Also the keys of all lists.

use apex_replica::model::panel::Side;

use super::panels::{TREE, Tool, commands, docking, with_tree};
use super::panes::{project, visible};
use super::*;
use crate::app::tools::row_marks;

const TABLE: &str = " [x] tea \t1\n [ ] milk\t2\n \u{a0}[x] text\n soup\n";

fn with_table() -> (World, Tool) {
    let mut world = project(80, 25, &["a.rs"]);
    let mut tool = Tool::start(&mut world);

    let mut docking = docking("+tree", Side::Left);
    docking.dock.on_check = "Toggle box";
    docking.dock.on_drop = "Open drop";
    docking.dock.selects_several = true;
    tool.show(&mut world, docking, TABLE);
    (world, tool)
}

/// Returns the last word of each selected row's first column, from the top.
fn selected(world: &World) -> String {
    let ws = &world.uis[0].app.ws;
    let view = ViewId::Body(*ws.geometry.panes.catalog.docked.first().unwrap());
    let text = ws.buffer(view).unwrap().text().to_string();

    let rows = row_marks::selected(ws, view);
    let lines = (0..)
        .zip(text.lines())
        .filter(|(row, _)| rows.contains(row));
    let words = lines.filter_map(|(_, line)| line.split('\t').next()?.split_whitespace().last());
    Vec::from_iter(words).join(" ")
}

fn click_with(world: &mut World, text: &str, (is_marked, is_shifted): (bool, bool)) {
    let (x, y) = world.find(0, text);
    // Ctrl turns the first button into the second.
    let button = if is_marked {
        Button::Second
    } else {
        Button::First
    };
    for kind in [MouseKind::Down(button), MouseKind::Up(button)] {
        let mouse = Mouse {
            x,
            y,
            kind,
            is_marked,
            is_shifted,
        };
        world.input(0, Input::Mouse(mouse));
    }
}

#[test]
fn space_and_a_click_on_the_box_check_a_row() {
    for (script, expected) in [
        ("key Space", &["Toggle box [x] tea \t1"][..]),
        ("b1 [ ]", &["Toggle box [ ] milk\t2"]),
        ("b1 milk", &["Open [ ] milk\t2"]),
        ("b1 [x] text", &["Open [x] text"]),
        ("key End\nkey Up\nkey Space", &[]),
    ] {
        let (mut world, _) = with_table();
        world.act(0, &format!("{script}\nwait 6000"));
        assert_eq!(commands(&world), expected, "{script}");
    }
}

#[test]
fn keys_select_several_rows() {
    let (mut world, _) = with_table();
    for (key, expected) in [
        ("Down", "milk"),
        ("Shift-Down", "milk text"),
        ("Shift-End", "milk text soup"),
        ("Shift-Home", "tea milk"),
        ("Esc", "tea"),
        ("Ctrl-A", "tea milk text soup"),
        ("Down", "milk"),
    ] {
        world.keys(key);
        assert_eq!(selected(&world), expected, "{key}");
    }
    assert_eq!(commands(&world), [""; 0]);
}

#[test]
fn clicks_with_ctrl_and_shift_select_and_run_nothing() {
    let (mut world, _) = with_table();
    for (text, held, expected) in [
        ("soup", (true, false), "tea soup"),
        ("milk", (true, false), "tea milk soup"),
        ("tea", (true, false), "milk soup"),
        ("soup", (false, true), "milk text soup"),
    ] {
        click_with(&mut world, text, held);
        assert_eq!(selected(&world), expected, "{text}");
    }
    assert_eq!(commands(&world), [""; 0]);
}

#[test]
fn a_selected_row_that_goes_is_not_replaced_by_its_neighbour() {
    let (mut world, mut tool) = with_table();
    click_with(&mut world, "soup", (true, false));

    tool.edit(&mut world, Span::new(0, 12), "");
    assert_eq!(selected(&world), "soup");
}

#[test]
fn leaving_a_list_forgets_its_selection() {
    let (mut world, _) = with_table();
    world.keys("Shift-Down");

    world.act(0, "b1 A.RS");
    assert_eq!(selected(&world), "milk");
}

#[test]
fn a_tool_that_knows_only_one_row_never_gets_several() {
    let (mut world, _) = with_tree(80, 25, TREE);
    world.keys("Shift-Down Shift-Down Ctrl-A");
    assert_eq!(selected(&world), "lib.rs");

    world.act(0, "b1 README .. deep\nwait 6000");
    assert_eq!(commands(&world), ["Open README"]);
}

#[test]
fn a_drop_runs_at_its_target_with_the_dragged_rows_selected() {
    let (mut world, _) = with_table();
    world.keys("Shift-Down");

    world.act(0, "b1 tea .. soup\nwait 6000");
    assert_eq!(commands(&world), ["Open drop soup"]);
    assert_eq!(selected(&world), "tea milk");
}

#[test]
fn every_list_is_filtered_and_closed_by_the_same_keys() {
    for (keys, filter) in [("standard", "/"), ("vim", "g /")] {
        let (mut world, _) = with_tree(80, 25, TREE);
        world.uis[0].app.ws.own_vim_keys = Some(keys == "vim");
        world.pass(1);

        world.keys(&format!("{filter} r e a d Enter"));
        assert_eq!(selected(&world), "README", "{keys}");
        world.keys("k");
        assert_eq!(selected(&world), "lib.rs", "{keys}");

        world.keys("q");
        assert_eq!(visible(&world, 0), "*a.rs 80x23", "{keys}");
        assert_eq!(commands(&world), [""; 0]);
    }
}
