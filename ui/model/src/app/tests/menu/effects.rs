//! Each row that a list shows does something, asks, or says why it cannot. The rows that change
//! only the status row are in `quiet-rows.txt`, which `APEX_BLESS=1` writes.

use super::*;

const SOURCE: &str = "fn b(x) {\n    (One two)\n    a One\n\n    // c\n}\n";

/// All that a row can change, apart from the message.
#[derive(PartialEq)]
struct Observed {
    screen: Vec<String>,
    body: String,
    commands: Vec<String>,
    request_count: usize,
    disk: BTreeMap<String, String>,
    has_left: bool,
}

fn observe(world: &World) -> Observed {
    let ui = &world.uis[0];
    let mut screen = screen(world, 0);
    screen.pop();
    Observed {
        screen,
        body: world.shown(0, ui.app.ws.command_view()),
        commands: world.commands_sent(),
        request_count: ui.requests.len(),
        disk: world.disk.clone(),
        has_left: ui.left.is_some(),
    }
}

/// Has unsaved changes, something to redo and to paste, a selection, and a second pane.
fn at_work() -> World {
    let mut world = equipped(100);
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.keys("Alt-3");
    world.input(0, Input::Edit(Edit::Insert(SOURCE.into())));
    world.keys("Ctrl-Home Down Ctrl-Right Ctrl-Right Ctrl-D Ctrl-C x Ctrl-Z");
    world
}

#[test]
fn every_row_changes_or_shows_something_or_says_what_it_has_done() {
    let fresh = at_work();
    let before = observe(&fresh);
    let mut quiet = Vec::new();
    for row in fresh.table_rows() {
        let is_listed = row.listing.places.contains(&Place::Palette) && !row.name().is_empty();
        if !is_listed || !row.applies(&fresh.uis[0].app.ws) {
            continue;
        }
        // The palette asks for these, as another test checks.
        let needs_argument = row.arguments.starts_with(|c| c != '[');
        if needs_argument || ArgumentPrompt::of(&fresh.uis[0].app.ws, &row).is_some() {
            continue;
        }
        let mut world = at_work();
        world.input(0, row.input.clone());

        let label = row.label();
        let promises_question = label.starts_with("Change ") || label.ends_with('…');
        if promises_question && row.tool.is_empty() {
            assert!(world.screen_has("┌"), "{label} must ask");
        }
        if observe(&world) == before {
            // A field takes the place of the status row.
            let row = screen(&world, 0).pop().unwrap();
            let words = row.split("Ctrl-K menu").next().unwrap().split_whitespace();
            let said = Vec::from_iter([&*format!("{label}:")].into_iter().chain(words)).join(" ");
            quiet.push(said + "\n");
        }
    }
    screens::check_file("quiet-rows.txt", &quiet.concat());
}
