//! Buttons and quick fixes, from a script to the terminal.

use apex_tests::harness::home::text;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty};

use super::hostile::probe::{Probe, session};

const BUTTONS: &str = "\x1b*";
const TOOL: &str = r#"// apex-tool
// id = "test.shout"
// summary = "A test."
// want = [
//   { cap = "shard.follow", scope = "buffer:*" },
//   { cap = "shard.propose", scope = "buffer:*" },
// ]
import apex from "apex";

function mark(buffer) {
  if (!buffer.isFile) return;
  const places = { one: "above", two: "line-end", three: "quick-fix" };
  buffer.setButtons("shout", buffer.matches(/one|two|three/).map((word) => {
    const command = `Shout ${word.text.toUpperCase()}`;
    return { ...word, place: places[word.text], label: `Shout ${word.text}`, command };
  }));
}
apex.on("open", mark);
apex.on("edit", mark);
apex.command("Shout", "capitalizes", (call) => call.buffer.replace(call.at, call.args));
"#;

#[test]
fn clicks_and_keys_press_buttons_and_quick_fixes_but_a_viewers_do_not() {
    let home = Home::new();
    home.precompile_script_engine();
    std::fs::write(home.plugins().join("shout.js"), TOOL).unwrap();
    home.ok(&["tool", "grant", "shout"]);
    let path = home.file("a.txt", "😀 three\none\ntwo\n".as_bytes());
    let mut ui = Pty::apex(&home, &[text(&path)]);
    ui.wait_for("[Shout one]");
    let mut peer = Peer::follow(&home);
    let mut wait_text = |expected: &str| {
        peer.wait_buffer(&path, |buffer| buffer.text().to_string() == expected);
    };

    let mut viewer = Pty::apex(&home, &["--read-only"]);
    let cell = viewer.wait_for("[Shout two]");
    viewer.click(Button::B1, cell);
    viewer.wait_for(apex_core::replica::viewer::READ_ONLY);

    let cell = ui.wait_for("[Shout one]");
    ui.click(Button::B1, cell);
    wait_text("😀 three\nONE\ntwo\n");
    ui.wait_gone("[Shout one]");

    ui.keys(&format!("{BUTTONS}\r"));
    wait_text("😀 three\nONE\nTWO\n");
    ui.wait_gone("[Shout two]");

    // No tool has the command `Actions` here.
    ui.keys("\x1bq");
    ui.wait_for("Shout three");
    ui.keys("\r");
    wait_text("😀 THREE\nONE\nTWO\n");
}

#[test]
fn a_button_needs_one_line_each_for_its_label_and_its_command() {
    let home = session();
    let wants = "{ cap = 'shard.follow', scope = 'buffer:*' }";
    let set = |fields: &str| {
        format!(
            "call.buffer.setButtons('a', \
             [{{ start: 0, end: 1, label: 'A', command: 'Probe', {fields} }}])"
        )
    };
    Probe::start(&home, "Probe", wants).refuses(&[
        (&set("label: ''"), 6),
        (&set("label: 'A\\nDel'"), 6),
        (&set("label: 'A'.repeat(257)"), 6),
        (&set("command: 'Probe\\nDel'"), 6),
        (&set("version: 99"), 5),
    ]);
}
