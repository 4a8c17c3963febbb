//! Small jobs that people expect of any editor.

use super::*;

fn with_text(text: &str) -> World {
    let mut world = equipped(100);
    world.keys("Ctrl-A");
    world.input(0, Input::Edit(Edit::Insert(text.into())));
    world.keys("Ctrl-Home");
    world
}

#[test]
fn the_switches_of_the_search_bar_choose_case_and_words() {
    for (switches, query, replaced) in [
        ("Alt-C", "id", "# ID #s é# $# #_"),
        ("Alt-W", "id", "# # ids éid $# id_"),
        ("Alt-W Alt-C", "id", "# ID ids éid $# id_"),
        ("Alt-W Alt-W", "id", "# # #s é# $# #_"),
        ("Alt-W", "$id", "id ID ids éid # id_"),
        ("Alt-W Alt-R", "i|ids", "id ID # éid $id id_"),
    ] {
        let mut world = with_text("id ID ids éid $id id_");
        world.act(0, &format!("key Ctrl-R\ntype {query}\nkey Tab\ntype #"));
        world.keys(&format!("{switches} Ctrl-Alt-Enter"));
        assert_eq!(world.text_of("/t/a.rs").unwrap(), replaced, "{switches}");
    }
}

#[test]
fn a_switch_outside_the_bar_applies_to_the_next_match() {
    let mut world = with_text("id ids id");
    world.keys("Ctrl-F i d Esc");
    world.input(0, Input::action("toggle-whole-word"));
    world.keys("F3 x");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "id ids x");
}

#[test]
fn a_duplicate_has_the_unsaved_text_and_overwrites_nothing_unasked() {
    let mut world = with_text("new");
    world.keys("Ctrl-K Shift-F u Enter");
    assert_eq!(world.status(0), "saved a copy as a-copy.rs");
    assert_eq!(world.disk["/t/a-copy.rs"], "new");

    world.disk.insert("/t/a-copy.rs".into(), "other".into());
    world.keys("x Ctrl-K Shift-F u Enter");
    world.list_no_versions();
    assert!(world.screen_has("○ Overwrite it"));
    assert_eq!(world.disk["/t/a-copy.rs"], "other");
    assert_eq!(world.disk["/t/a.rs"], "A.RS\n");
}

#[test]
fn the_palette_puts_the_usual_meaning_first() {
    for (query, name) in [("sort", "sort-lines"), ("new terminal", "new-terminal")] {
        let mut world = equipped(100);
        world.find_in_palette(query);
        let rows = screen(&world, 0);
        let first = rows.iter().skip_while(|row| !row.contains(query)).nth(1);
        assert!(first.unwrap().contains(name), "{rows:#?}");
    }
}

#[test]
fn the_next_terminal_of_the_panel_follows_a_step_or_a_close() {
    let mut world = equipped(100);
    home::set(&mut world.uis[0].app.ws, "/shells/p", "/shells/p");
    let [first, second, third, fourth] = [
        "new-terminal",
        "new-terminal",
        "next-terminal",
        "next-terminal",
    ]
    .map(|action| {
        world.input(0, Input::action(action));
        world.uis[0].app.ws.focus
    });
    assert_ne!(first, second);
    assert_eq!([third, fourth], [first, second]);

    world.input(0, Input::command("Delete"));
    assert_eq!(world.uis[0].app.ws.focus, first);
}

#[test]
fn a_terminal_says_how_to_see_a_picture() {
    for (name, text, has_hint) in [("a.png", "PNG\0", true), ("a.svg", "<svg/>", false)] {
        let mut world = equipped(100);
        world.disk.insert(format!("/t/{name}"), text.into());
        world.input(0, Input::command(format!("New /t/{name}")));
        assert_eq!(world.screen_has("a picture needs a browser"), has_hint);
    }
}

#[test]
fn the_menu_lists_the_users_leader_mappings() {
    let mut world = equipped(100);
    world.set("keys", "vim");
    let file = "[vim.normal]\n'<Leader>W' = ':w<CR>'\n\
                [vim.normal.actions]\n'<Leader>y' = 'duplicate-line'";
    world.event(0, Event::Keys(file.into()));
    world.keys("Space");
    let rows = screen(&world, 0);
    assert!(
        world.screen_has("Duplicate lines") && world.screen_has(":w"),
        "{rows:#?}"
    );
}

#[test]
fn ctrl_w_says_what_it_has_done_to_a_saved_file() {
    let mut world = equipped(100);
    world.keys("Ctrl-W");
    assert_eq!(world.status(0), "");
    world.keys("End Ctrl-W");
    assert!(
        world
            .status(0)
            .starts_with("Ctrl-W deletes a word; if you meant “Close”")
    );
    world.keys("Ctrl-W");
    assert_eq!(world.status(0), "");
}

#[test]
fn a_listing_tells_files_folders_and_hidden_entries_apart() {
    let mut world = World::new(40, 12);
    world.input(0, Input::Edit(Edit::Insert(".git/\nsrc/\nnotes\n".into())));

    let grid = world.uis[0].app.grid();
    let [hidden, folder, file] = [".git/", "src/", "notes"].map(|name| {
        let (x, y) = world.find(0, name);
        grid.row(y)[usize::from(x)].role
    });
    assert!(hidden != folder && folder != file && file != hidden);
}
