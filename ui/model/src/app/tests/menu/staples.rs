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
