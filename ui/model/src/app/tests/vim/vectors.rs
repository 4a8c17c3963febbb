//! Key sequences with their results in vim. `docs/internals/vim.md` describes the files.

use apex_replica::replica::windows;
use std::fmt::Write as _;

use apex_replica::settings::indent;
use serde::Deserialize;

use super::*;

const AGREED: &str = include_str!("../../../../../../tests/data/vim/agreed.jsonl");
const FURTHER: &str = include_str!("../../../../../../tests/data/vim/agreed-2.jsonl");
const RECORDED: &str = include_str!("../../../../../../tests/data/vim/recorded.jsonl");

#[derive(Deserialize)]
struct Vector {
    id: String,
    text: String,
    cursor: [u64; 2],
    keys: String,
    result: String,
    result_cursor: Option<[u64; 2]>,
}

/// The vectors that record a fault of vim's: `g~0` in the first column changes the whole line.
const FAULTY: [&str; 1] = ["operator-696"];

/// The vectors that apex refuses, with a part of its message.
const REFUSED: [(&str, &str); 4] = [
    ("pattern-3", "look-around is not supported"),
    ("pattern-6", "syntax is not supported"),
    ("pattern-26", "back-references are not supported"),
    ("block-337", "zp is not supported"),
];

/// Returns the text, the cursor and the message after a vector's keys, with this line ending.
fn run(world: &mut World, vector: &Vector, ending: &str) -> (String, [u64; 2], String) {
    let app = &mut world.uis[0].app;
    (app.router.vim, app.router.overlays.search) = Default::default();
    let node = app.ws.node_mut();
    let (buffer, text) = (
        node.new_buffer(BufferKind::File, "/t/f").unwrap(),
        vector.text.replace('\n', ending),
    );
    node.append_buffer(buffer, BufferOp::Load { text }).unwrap();
    buffers::set_buffer(node, buffer, indent::SETTING, Some("4")).unwrap();
    let window = new_window(node, buffer, Placement::Active).unwrap();
    let (view, [line, column]) = (ViewId::Body(window), vector.cursor);
    let start = app.ws.text(view).unwrap().1.text().line_start(line);
    app.ws.set_dot(view, Span::at(start + column));
    app.ws.set_focus(view);
    app.update(world.now, Event::Due);
    for key in notation::parse(&vector.keys) {
        world.uis[0].app.update(world.now, Event::Input(key.into()));
        if vector.id.starts_with("filter") {
            world.run();
        }
    }
    let app = &mut world.uis[0].app;
    let message = app.ws.message.text.clone();
    app.update(
        world.now,
        Event::Input(notation::of_character('\x1b').into()),
    );
    let (text, q) = (
        app.ws.text(view).unwrap().1.text(),
        app.router.vim.cursor(&app.ws).unwrap(),
    );
    let result = (
        text.to_string(),
        [text.line_of(q), q - text.line_start(text.line_of(q))],
        message,
    );
    windows::close_window(app.ws.node_mut(), window).unwrap();
    world.run();
    result
}

fn check(vectors: &str, ending: &str, step: usize) {
    let (mut world, mut report) = (World::with_vim_keys(40, 12), String::new());
    for key in ["indent", "pairs", "completion.auto"] {
        world.set(key, "off");
    }
    for line in vectors.lines().step_by(step) {
        let it: Vector = serde_json::from_str(line).unwrap();
        let (text, cursor, message) = run(&mut world, &it, ending);
        if let Some((id, cause)) = REFUSED.iter().find(|(id, _)| *id == it.id) {
            assert_eq!(text, it.text.replace('\n', ending), "{id}");
            assert!(message.contains(cause), "{id}: {message}");
            continue;
        }
        let is_same = text == it.result.replace('\n', ending)
            && it.result_cursor.is_none_or(|it| it == cursor);
        if is_same == FAULTY.contains(&it.id.as_str()) {
            writeln!(
                report,
                "{} {:?} {}\n  from {:?}",
                it.id, it.cursor, it.keys, it.text
            )
            .unwrap();
            writeln!(report, "  want {:?} {:?}", it.result_cursor, it.result).unwrap();
            writeln!(report, "  have {:?} {text:?}", Some(cursor)).unwrap();
        }
    }
    assert!(report.is_empty(), "these vectors differ:\n{report}");
    world.check_hashes();
}

#[test]
fn the_results_on_which_vim_and_neovim_agree_are_reproduced() {
    assert_eq!(AGREED.lines().count(), 1609);
    check(AGREED, "\n", 1);
}

#[test]
fn further_results_are_reproduced_or_their_commands_refused() {
    assert_eq!(FURTHER.lines().count(), 118);
    check(FURTHER, "\n", 1);
    check(FURTHER, "\r\n", 1);
}

#[test]
fn crlf_changes_no_result() {
    check(AGREED, "\r\n", 7);
}

#[test]
fn the_results_of_rarer_commands_in_vim_are_reproduced() {
    assert!(RECORDED.lines().count() > 500);
    check(RECORDED, "\n", 1);
}
