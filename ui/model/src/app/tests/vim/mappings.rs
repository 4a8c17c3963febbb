//! The user's own keys, and the choice of keymap.

use super::*;
use crate::input::vim::table::{self, Meaning};
use crate::input::vim::word::Word;

const KEYS: &str = include_str!("../../../../../../tests/data/vim/keys-1.toml");

fn with_mappings(source: &str) -> (World, ViewId) {
    let (mut world, view) = with_file("/t/f", source);
    world.event(0, Event::Keys(KEYS.into()));
    assert_eq!(world.uis[0].app.router.bindings.first_problem(), None);
    (world, view)
}

#[test]
fn mappings_apply_once_and_fall_back_to_the_keys_that_they_start_with() {
    for (before, keys, after) in [
        ("a|b\n", "YP", "a|bb\n"),
        ("|a\nb\nc\n", "kkj", "a\n|b\nc\n"),
        ("|a\nb\n", ",d", "|b\n"),
        ("|a.b.c\n", "2f.,x", "a|b.c\n"),
        ("|ab\n", "xuU", "|b\n"),
        ("|ab\n", "gS0", "|zb\n"),
        ("a|bc\n", "dL", "|a\n"),
        ("|a\n", "V>><Esc>u", "|\ta\n"),
        ("|\n", "ijJjjk.", "jJjJ|jj\n"),
        ("|abc\n", "oa<C-n>j <Esc>", "abc\nabcj| \n"),
        ("|a\nb\n", "<C-e>x", "a\n|\n"),
        ("|a\nb\n", "fj:normal! j<CR>", "a\n|b\n"),
    ] {
        let (mut world, view) = with_mappings(before);
        world.vim(0, keys);
        assert_eq!(world.shown(0, view), after, "{keys}");
    }
}

#[test]
fn the_start_of_a_mapping_is_typed_after_a_pause_or_before_a_paste() {
    let (mut world, view) = with_mappings("|\n");
    world.vim(0, "ij");
    world.pass(1000);
    world.vim(0, "kj");
    world.act(0, "paste !");
    assert_eq!(
        (world.mode(0), world.shown(0, view).as_str()),
        ("INSERT", "jkj!|\n")
    );
}

#[test]
fn a_ui_can_differ_from_its_session() {
    let (mut world, view) = with_file("/t/f", "|ab\n");
    world.join(80, 24, Takeover::Transfer);
    world.event(1, Event::Keys("keys = \"standard\"".into()));
    assert_eq!((world.mode(0), world.mode(1)), ("NORMAL", ""));
    world.vim(0, "i<M-p>toggle-vim<CR>x");
    assert_eq!((world.mode(0), world.text_in(view).as_str()), ("", "xab\n"));
    world.vim(0, "<M-p>toggle-vim<CR>x");
    assert_eq!(
        (world.mode(0), world.text_in(view).as_str()),
        ("NORMAL", "xb\n")
    );
    world.event(1, Event::Keys("keys = \"emacs\"".into()));
    assert!(
        world
            .status(1)
            .contains(r#"keys must be "standard" or "vim""#)
    );
}

#[test]
fn the_standard_keymap_can_bind_the_motions_and_objects() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", "|one (two three)\n"));
    let keys = "[actions]\nF10 = \"move next-word\"\n\
                F11 = \"extend word-end\"\nF12 = \"inner parentheses\"";
    world.event(0, Event::Keys(keys.into()));
    world.vim(0, "<F10><F10><F11><F11>");
    assert_eq!(world.shown(0, view), "one («two three»)\n");
    world.vim(0, "<Right><Left><F12>x");
    assert_eq!(world.shown(0, view), "one (x|)\n");
    world.event(0, Event::Keys("[actions]\nF10 = \"inner wrod\"".into()));
    assert!(world.status(0).contains("did you mean inner word?"));
}

#[test]
fn every_row_names_an_action_that_exists_and_hides_no_other_row() {
    let (keymap, mut seen) = (default_keymap(), Vec::<(_, Vec<Key>)>::new());
    for row in table::rows() {
        if let Meaning::Action(name) | Meaning::Word(Word::Counted(name)) = row.meaning {
            assert!(keymap.actions().iter().any(|it| it.name == name), "{name}");
        }
        for (keys, mode) in row
            .bindings()
            .iter()
            .flat_map(|it| row.modes.iter().map(|mode| (&it.0, mode)))
        {
            let own = notation::parse(keys);
            let mut others = seen.iter().filter(|(other, _)| other == mode);
            assert!(
                !others.any(|(_, it)| it.starts_with(&own) || own.starts_with(it)),
                "{keys}"
            );
            seen.push((*mode, own));
        }
    }
}

#[test]
fn each_key_for_a_tool_is_in_the_table_once_and_runs_a_declared_command() {
    for (keys, _, name) in apex_config::presets::VIM_KEYS.iter().flat_map(|it| it.1) {
        let rows =
            table::rows().filter(|row| matches!(row.meaning, Meaning::Command(it) if it == *name));
        assert_eq!(Vec::from_iter(rows.map(|row| row.keys)), [*keys]);
        assert!(apex_config::bundled::owner(name).is_some(), "{name}");
    }
}

#[test]
fn the_leader_can_be_changed_and_mappings_keep_to_their_mode() {
    let (mut world, view) = with_file("/t/f", "|a\nb\nc\n");
    let keys = include_str!("../../../../../../tests/data/vim/keys-2.toml");
    world.event(0, Event::Keys(keys.into()));
    assert_eq!(world.uis[0].app.router.bindings.first_problem(), None);
    let mut alt_j = notation::parse("<A-j>")[0];
    alt_j.may_follow_escape = true;
    world.input(0, alt_j.into());
    world.vim(0, "A!");
    world.input(0, alt_j.into());
    world.vim(0, ",D,h");
    assert_eq!(world.text_in(view), "b\na!\n");
    let help = world.uis[0].app.ws.focus.unwrap();
    let before = world.shown(0, help);
    world.vim(0, "j");
    assert!(help != view && world.shown(0, help) != before);
}
