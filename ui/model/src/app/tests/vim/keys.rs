//! Compares every bound key with vim, in each mode. `tests/data/vim/keys.py` records the table.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::*;
use crate::input::key::{Code, Sequence};
use crate::input::vim::table;

const TABLE: &str = include_str!("../../../../../../tests/data/vim/keys.json");

/// The keys whose result is neither vim's nor that of a refused key, by mode.
#[rustfmt::skip]
const DIFFERENT: &[(&str, &str)] = &[
    // These add cursors or selections.
    ("normal visual", "<C-n> gb"),
    ("normal operator", "<C-x><C-n>"),
    ("normal visual insert", "<C-S-l> <C-S-Up>"),
    ("normal insert", "<C-S-Down>"),
    ("normal visual insert line", "<C-M-Up> <C-M-Down>"),
    ("normal visual operator insert line", "<C-M-S-Up> <C-M-S-Down>"),
    // vim has no object for an argument.
    ("visual operator", "ia aa"),
    // These search for the word or the selection.
    ("normal visual insert", "<F6> <S-F6> <F3> <S-F3>"),
    ("normal visual", "gx"),
    ("visual", "* # g* g#"),
    // On the first page, these go to the first line.
    ("normal visual", "<C-b>"),
    ("normal visual insert", "<PageUp> <S-PageUp> <S-Up>"),
    ("visual operator insert line", "<M-S-Up>"),
    // These only leave the cursor elsewhere.
    ("normal", "g; g, <C-x><C-o>"),
    ("visual", "I <C-Left> <C-w>s <C-w>v <C-w><C-s> <C-w><C-v>"),
    ("insert", "<Home> <S-Home> <C-S-Home> <C-End> <C-S-End> <C-Right> <S-Right> <C-S-Right>"),
    ("insert", "<PageDown> <S-PageDown> <S-Down>"),
    // These fail, without a language, a clipboard or Select mode.
    ("visual", "= gc <Space>p <C-g>u"),
    // Deleting every line leaves a line ending.
    ("visual operator", "ip ap"),
    ("operator", "is as"),
    // These delete a word and unindent, as with standard keys.
    ("insert", "<C-BS> <S-Tab>"),
];

#[derive(Deserialize)]
struct Table {
    text: String,
    modes: Vec<Mode>,
    /// The text in vim after each key, for each mode, or `None` if vim has exited.
    keys: BTreeMap<String, Vec<Option<String>>>,
}

#[derive(Deserialize)]
struct Mode {
    name: String,
    before: String,
    /// Keys that show where the cursor is, what is selected and which mode it is.
    after: String,
}

/// Returns the text after some keys, unless the UI has exited. Alt arrives as Esc.
fn result(text: &str, keys: &str) -> Option<String> {
    let (mut world, _) = with_file("/t/f", text);
    for setting in ["indent", "pairs", "completion.auto"] {
        world.set(setting, "off");
    }
    for mut key in notation::parse(keys) {
        key.may_follow_escape = key.alt;
        world.uis[0].app.update(world.now, Event::Input(key.into()));
    }
    world.event(0, Event::Due);
    let text = world.text_of("/t/f").unwrap_or_default();
    world.uis[0].left.is_none().then_some(text)
}

#[test]
fn the_table_has_every_bound_key() {
    let table: Table = serde_json::from_str(TABLE).unwrap();
    let keymap = default_keymap();
    let standard = keymap.actions().iter().flat_map(|it| it.keys.split(", "));
    let standard = standard.flat_map(Sequence::parse).map(|keys| keys.to_vec());
    let own = table::rows().flat_map(table::Row::bindings);
    let all = standard.chain(own.map(|(keys, _)| notation::parse(&keys)));
    let missing: BTreeSet<_> = all
        // Such a key is Esc and that character.
        .filter(|keys| !keys[0].alt || !matches!(keys[0].code, Code::Char(_)))
        .map(|keys| notation::label(&keys))
        .filter(|keys| !table.keys.contains_key(keys))
        .collect();
    assert!(missing.is_empty(), "pass these to keys.py: {missing:?}");
}

#[test]
fn a_key_does_what_it_does_in_vim_or_leaves_the_text_alone() {
    let Table { text, modes, keys } = serde_json::from_str(TABLE).unwrap();
    let mut surprises = Vec::new();
    for (
        index,
        Mode {
            name,
            before,
            after,
        },
    ) in modes.iter().enumerate()
    {
        let untouched = result(&text, before);
        let refused = result(&text, &format!("{before}<F20>{after}"));
        let rows = DIFFERENT
            .iter()
            .filter(|(modes, _)| modes.contains(name.as_str()));
        let different: Vec<_> = rows.flat_map(|(_, keys)| keys.split(' ')).collect();
        // Where text is typed, only special keys are bound, and Ctrl-W starts no sequence.
        let is_typing = matches!(name.as_str(), "insert" | "line");
        let is_special =
            |key: &str| key.starts_with('<') && !key.starts_with("<C-w>") || key == "<C-w>";
        for (key, in_vim) in keys.iter().filter(|(key, _)| !is_typing || is_special(key)) {
            let in_vim = &in_vim[index];
            let found = result(&text, &format!("{before}{key}{after}"));
            let is_harmless = [in_vim, &untouched, &refused].contains(&&found);
            if is_harmless == different.contains(&key.as_str()) {
                surprises.push(format!("{name} {key}: {found:?}, in vim {in_vim:?}"));
            }
        }
    }
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
fn an_unsupported_command_is_refused_whole() {
    let normal = "zfap zf2j zffx zf/b<CR> g?iw g@ix ysiwx yssx ysfbx csxx dsx d:xx<BS>x<CR> dza \
        zux z12x <C-w>ga <C-w>10r <C-w>2ga r<C-k>a: f<C-k>a: \"=x<CR>p @=x<CR> gs ]x \
        <Space>i cix d<C-x>";
    let insert = "<C-k>a: <C-r>=1+1<CR> <C-r>=x<Esc> <C-g>j <C-x>s <C-\\>x <C-z> <C-o>zfap <C-o>gs";
    for keys in normal.split(' ') {
        check(&[("|abc\nd\n", &format!("yl{keys}x"), "|bc\nd\n")]);
    }
    for keys in insert.split(' ') {
        check(&[("|a\n", &format!("Ab{keys}c"), "abc|\n")]);
    }
    let (mut world, _) = with_file("/t/f", "|a\n");
    world.vim(0, "zfap");
    assert_eq!(world.status(0), "zfap is not supported");
}

#[test]
fn the_last_key_of_neovims_spelling_starts_no_command() {
    for (keys, after) in [("grrx", "|g\n"), ("grrrx", "|xg\n"), ("fgrr", "a|r\n")] {
        let (mut world, view) = with_file("/t/f", "|ag\n");
        // In this preset, no keys are held for the missing tool.
        world.use_acme_preset();
        world.vim(0, keys);
        assert_eq!(world.shown(0, view), after, "{keys}");
    }
}
