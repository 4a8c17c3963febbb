//! The bundled tool `todo`, which is written in Go.

use std::path::Path;

use apex_core::text::Span;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, is_left_to_long};

use super::plumbing::dot;
use crate::e2e::{TO_END, execute_in, screen};

/// The window that the tool keeps.
const LIST: &str = "+Todo";

/// Waits until the window lists these lines of a file.
#[track_caller]
fn wait_list(peer: &mut Peer, path: &Path, lines: &[(u32, &str)]) {
    let line = |(number, text): &(u32, &str)| format!("{}:{number}: {text}\n", path.display());
    let list: String = lines.iter().map(line).collect();
    peer.wait_buffer(Path::new(LIST), |buffer| {
        *buffer.text() == list.as_str().into()
    });
}

#[test]
fn a_window_follows_the_lines_to_do_until_it_is_closed() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let path = home.file("a.txt", "Todo\nä // TODO: one\nTODOLIST\n".as_bytes());
    let mut pty = screen(&home, &path);
    home.add_tool("todo");
    let mut peer = Peer::follow(&home);
    let offers = |peer: &Peer| peer.state().meta().tool_of("Todo") == Some("todo");
    peer.wait(|peer| offers(peer).then_some(()));
    pty.catch_up(&home);
    let word = pty.wait_for("Todo");
    pty.click(Button::B2, word);
    wait_list(&mut peer, &path, &[(2, "ä // TODO: one")]);

    // A look at a line of the list goes there.
    let entry = pty.wait_for("a.txt:2:");
    pty.click(Button::B3, entry);
    peer.wait(|peer| (dot(peer, &path) == Some(Span::new(5, 20))).then_some(()));

    pty.keys(TO_END);
    pty.keys("two FIXME\r");
    wait_list(&mut peer, &path, &[(2, "ä // TODO: one"), (4, "two FIXME")]);

    // The panel moves when it grows.
    pty.wait_for("a.txt:4: two FIXME");
    execute_in(&mut pty, "Todo", "Del");
    peer.wait(|peer| peer.buffer(Path::new(LIST)).is_none().then_some(()));
    // It stays closed, whatever is typed, until it is asked for again.
    pty.click(Button::B1, word);
    pty.keys(TO_END);
    pty.keys("XXX three");
    peer.wait_buffer(&path, |buffer| {
        buffer.text().to_string().ends_with("XXX three")
    });
    assert!(peer.buffer(Path::new(LIST)).is_none());
    pty.click(Button::B2, word);
    // The file now has unsaved text, which a tool's command could discard.
    pty.wait_for("Alt-Shift-Y yes");
    pty.keys("\x1bY");
    let all = [(2, "ä // TODO: one"), (4, "two FIXME"), (5, "XXX three")];
    wait_list(&mut peer, &path, &all);
}

#[test]
fn a_long_text_with_very_many_edits_at_once_does_not_end_the_tool() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let path = home.file("a.txt", "Todo\n".repeat(100_000).as_bytes());
    let mut pty = screen(&home, &path);
    home.add_tool("todo");
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| peer.state().meta().tool_of("Todo").map(|_| ()));
    pty.catch_up(&home);
    let word = pty.wait_for("Todo");
    pty.click(Button::B2, word);
    wait_list(&mut peer, &path, &[]);
    pty.click(Button::B1, word);
    // F4: into the tag.
    pty.keys("\x1bOS");
    pty.keys(" Edit ,x/Todo/ c/TODO/");
    pty.sweep(Button::B2, "Edit ,x/Todo/ c/TODO/");
    peer.wait_buffer(Path::new(LIST), |buffer| {
        buffer
            .text()
            .to_string()
            .ends_with(":10000: TODO (and there are more)\n")
    });
    let tool = home.wait_tool("todo", |tool| tool["state"] == "running");
    assert_eq!(tool["restarts"], 0, "{tool:#}");
}
