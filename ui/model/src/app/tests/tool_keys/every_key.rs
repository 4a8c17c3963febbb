//! Presses every key with every modifier in every kind of field, list and question, and then types
//! a letter. Only the keys that are listed here may lead to a change of the file behind.

use apex_replica::model::panel::Side;
use apex_replica::protocol::channel::ToolQuestion;
use apex_replica::protocol::overlay::{self, SecretQuestion};

use super::super::panels::{TREE, Tool, docking};
use super::*;
use crate::input::key::Code;

const FILE: &str = "/t/a.txt";
const SOURCE: &str = "one «two»\ntwo three\nfour\n";
/// It also deletes with vim keys, and answers no question.
const LETTER: Key = Key::new(Code::Char('x'));
/// Enter, Esc and Ctrl-C, under all their names.
const OUT_OF_VIM_LINE: &str = "Enter Ctrl-Enter Shift-Enter Ctrl-Shift-Enter Esc Ctrl-Insert \
    Ctrl-[ Ctrl-C Ctrl-J Ctrl-M Ctrl-Shift-M";

fn every_key() -> Vec<Key> {
    let names = "Enter Tab Backspace Esc Up Down Left Right Home End Insert Delete PageUp PageDown";
    let special = names.split(' ').map(|name| Key::parse(name).unwrap().code);
    let characters = (' '..='~').filter(|c| !c.is_ascii_uppercase());
    let codes = special
        .chain((1..=12).map(Code::F))
        .chain(characters.map(Code::Char));

    let mut all: Vec<Key> = Vec::new();
    for code in codes {
        for bits in 0..8 {
            let mut key = Key {
                ctrl: bits & 1 != 0,
                alt: bits & 2 != 0,
                shift: bits & 4 != 0,
                ..Key::new(code)
            };
            if key.shift
                && let Code::Char(c) = &mut key.code
            {
                c.make_ascii_uppercase();
            }
            let key = key.normalized();
            if all.iter().all(|other| other.canonical() != key.canonical()) {
                all.push(key);
            }
        }
    }
    all
}

/// Presses a key without checking the frame, which would take most of the time.
fn press(rig: &mut Rig, key: Key) {
    rig.world.update(0, Event::Input(key.into()));
    rig.world.run();
}

fn press_all(rig: &mut Rig, names: &str) {
    for key in &*Sequence::parse(names).unwrap() {
        press(rig, *key);
    }
}

/// `ways_out` are the keys that leave or apply. `Any-` stands for any modifiers.
fn check(open: impl Fn(&mut Rig), ways_out: &str) {
    let mut harmful = Vec::new();
    for key in every_key() {
        let mut rig = Rig::new(SOURCE);
        open(&mut rig);
        press(&mut rig, key);
        press(&mut rig, LETTER);
        if rig.world.text_of(FILE) != Some(marked(SOURCE).0) {
            let any = format!("Any-{}", Key::new(key.code));
            let is_any = ways_out.split(' ').any(|name| name == any);
            harmful.push(if is_any {
                any
            } else {
                key.canonical().to_string()
            });
        }
    }
    harmful.dedup();
    assert_eq!(harmful.join(" "), ways_out);
}

fn check_after(keys: &str, ways_out: &str) {
    check(|rig| press_all(rig, keys), ways_out);
}

fn check_with(setting: [&str; 2], keys: &str, ways_out: &str) {
    let open = |rig: &mut Rig| {
        rig.world.set(setting[0], setting[1]);
        press_all(rig, keys);
    };
    check(open, ways_out);
}

/// Checks what a tool shows for a command that goes on in the background.
fn check_of_tool(update: impl Fn(&Rig) -> Update, ways_out: &str) {
    let open = |rig: &mut Rig| {
        press_all(rig, "F12");
        rig.send(ToUi::Overlay(rig.tool, update(rig)));
        rig.finish();
    };
    check(open, ways_out);
}

#[test]
fn in_the_search_bar() {
    check_after("Ctrl-F t", "Esc");
}

#[test]
fn in_both_fields_of_replace() {
    check_after("Ctrl-R t", "Ctrl-Alt-Enter Esc");
    check_after("Ctrl-R t Tab u", "Ctrl-Alt-Enter Esc");
}

#[test]
fn in_the_question_about_a_match() {
    check_after(
        "Ctrl-R t Tab u Enter",
        "Enter Ctrl-Alt-Enter Esc A Shift-A L Shift-L Q Shift-Q Y Shift-Y",
    );
}

#[test]
fn in_the_command_line() {
    check_after("Ctrl-G 2", "Enter Shift-Enter Esc F8 Alt-X");
}

#[test]
fn in_the_command_line_of_the_acme_preset() {
    check_with(
        ["preset", "acme"],
        "Ctrl-G 2",
        "Enter Shift-Enter Esc F2 F8 Ctrl-J Ctrl-Q Alt-X",
    );
}

#[test]
fn in_the_command_line_of_vim() {
    check_with(
        ["keys", "vim"],
        "Esc : 2",
        &format!("{OUT_OF_VIM_LINE} Alt-X"),
    );
}

#[test]
fn in_the_search_line_of_vim() {
    check_with(["keys", "vim"], "Esc / t", OUT_OF_VIM_LINE);
}

#[test]
fn in_a_picker() {
    check_after("Alt-W a", "Enter Shift-Enter Esc");
}

#[test]
fn in_a_prompt() {
    check_after("Ctrl-Shift-S", "Enter Shift-Enter Esc");
}

#[test]
fn in_a_tools_picker() {
    check_of_tool(|_| Update::Picker(1, overlay::Picker::default()), "Esc");
}

#[test]
fn in_a_tools_prompt() {
    let prompt = |_: &Rig| Update::Prompt {
        id: 1,
        title: "Name".into(),
        text: "old".into(),
    };
    check_of_tool(prompt, "Enter Shift-Enter Esc");
}

#[test]
fn in_the_question_for_a_password() {
    let question = |rig: &Rig| {
        Update::Secret(SecretQuestion {
            id: 1,
            command: Some(rig.origin().request),
            program: None,
            text: "Token:".into(),
            is_echoed: false,
        })
    };
    check_of_tool(
        question,
        "Any-Enter Any-Esc Ctrl-C Ctrl-Alt-C Ctrl-Q Ctrl-Alt-Q",
    );
}

#[test]
fn in_a_tools_question() {
    let open = |rig: &mut Rig| {
        let question = ToolQuestion {
            id: 1,
            title: "Run it?".into(),
            detail: String::new(),
            choices: vec!["Allow".into(), "Reject".into()],
        };
        rig.send(ToUi::Questions(rig.tool, vec![question]));
        press_all(rig, "Alt-Shift-Z");
    };
    check(open, "Any-Esc");
}

#[test]
fn in_the_question_before_running_text() {
    check_after("Alt-E", "Any-Esc");
}

#[test]
fn in_a_panel() {
    let open = |rig: &mut Rig| {
        let world = &mut rig.world;
        Tool::start(world).show(world, docking("+tree", Side::Left), TREE);
    };
    // Each goes to another pane or file, splits the file's pane, or closes the panel.
    let ways_out = "Ctrl-Tab Ctrl-Shift-Tab Esc Alt-Right Ctrl-F4 Alt-0 Alt-2 Alt-3 Ctrl-\\ Ctrl-^ \
        Alt-D Alt-Shift-L Q";
    check(open, ways_out);
}
