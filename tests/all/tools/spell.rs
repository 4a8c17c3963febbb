//! The one-file example `spell`, with a program that passes for aspell.

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer, Pty};

use crate::e2e::TO_END;

/// It knows every word without an x, and suggests the word without it.
const ASPELL: &str = r#"#!/bin/sh
case $1 in
list) grep x || true ;;
-a)
  read -r line
  echo '@(#) International Ispell'
  case $line in
  *x*) echo "& ${line#^} 2 1: $(echo "${line#^}" | tr -d x), other" ;;
  *) echo '*' ;;
  esac
  ;;
esac
"#;
/// Shift-F7.
const FIX: &str = "\x1b[18;2~";

fn open(contents: &str) -> Editor {
    let home = Home::new();
    home.add_program("aspell", ASPELL);
    let path = home.file("a.md", contents.as_bytes());
    Editor::open(home, "spell", &path)
}

/// Types a misspelled word, and fixes it with keys that do not wait for the picker.
fn misspell_and_fix(editor: &mut Editor, word: &str) {
    editor.ui.keys(&format!("{TO_END}\r🦀 {word}x"));
    editor.ui.wait_for(&format!("unknown word \"{word}x\""));
    editor.ui.keys(&format!("{FIX}\r"));
    Peer::follow(&editor.home).wait_buffer(&editor.path, |buffer| {
        buffer.text().to_string().ends_with(&format!("🦀 {word}"))
    });
    editor.ui.wait_gone("unknown word");
}

#[test]
fn words_are_marked_and_fixed_on_a_slow_link_and_after_every_disruption() {
    let mut editor = open("`codex` http://x.org camelCasex snake_casex");
    editor.through_disruptions(|editor, round| {
        misspell_and_fix(editor, ["café", "naïve", "größe", "ещё", "five"][round]);
    });
    editor.take_over_slowly();
    misspell_and_fix(&mut editor, "slow");
}

#[test]
fn a_word_at_the_end_of_a_long_file_is_learned_for_good() {
    let mut editor = open(&format!("{}_Apex’s_", "🦀 fine words\n".repeat(200_000)));
    editor.ui.keys(&format!("{TO_END}\x1b[D"));
    editor.ui.wait_for("unknown word \"Apex’s\"");
    editor.ui.keys(FIX);
    editor.ui.wait_for("Learn \"Apex’s\"");
    editor.ui.keys("Learn\r");
    editor.ui.wait_gone("unknown word");
    editor.restart_tool();
    editor.command("SpellForget apex");
    editor.ui.wait_for("unknown word \"Apex’s\"");
    editor.command("Spell");
    editor.ui.wait_gone("unknown word");
}

#[test]
fn with_the_syntax_tree_code_is_not_checked() {
    let home = Home::new();
    home.add_program("aspell", ASPELL);
    home.add_tool("syntax");
    home.add_tool("spell");
    home.file("a.md", b"```\nfencedx\n```\n\nprosex\n");
    home.file("b.rs", b"fn namex() {}\n// commentx\n");
    let mut ui = Pty::apex(&home, &[]);
    home.wait_tool("syntax", |tool| super::state(tool) == "running");
    for (keys, word, code) in [
        ("\x1bxNew a.md\r", "prosex", "fencedx"),
        ("\x1bxNew b.rs\r\x1bxSpell\r", "commentx", "namex"),
    ] {
        ui.keys(keys);
        ui.wait_for(&format!("unknown word \"{word}\""));
        assert!(!ui.text().contains(&format!("unknown word \"{code}\"")));
    }
}

#[test]
fn the_example_is_off_until_installed_and_says_what_it_lacks() {
    let home = Home::new();
    let _daemon = home.daemon_of(|command| {
        command.env("PATH", home.files());
    });
    assert_eq!(home.tool("spell"), None);
    home.ok(&["tool", "install", "--example", "spell"]);
    home.ok(&["tool", "grant", "spell"]);
    let path = home.file("a.txt", b"words\n");
    let ui = Pty::apex_of(&home, &[text(&path)], |ui| ui.env("PATH", home.files()));
    ui.wait_for("spell needs aspell or hunspell");
}
