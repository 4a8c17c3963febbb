//! The bundled tool `markdown`, written in JavaScript: the outline of a text beside it.

use std::path::{Path, PathBuf};

use apex_core::text::Span;
use apex_tests::harness::home::text;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Pty, is_left_to_long};

use crate::e2e::{TO_END, execute_in, screen, wait_end};

/// The first word is there to be executed.
const NOTES: &str = "\
Outline

# One

```
# no heading
```

Two *and* `more`
---
";

/// The name of a text's outline.
fn outline(path: &Path) -> PathBuf {
    PathBuf::from(format!("{}+Outline", text(path)))
}

/// The screen with a file, and the tool, once the screen knows its command.
fn start(home: &Home, path: &Path) -> (Pty, Peer) {
    let pty = screen(home, path);
    home.add_tool("markdown");
    let mut peer = Peer::follow(home);
    peer.wait(|peer| (peer.state().meta().tool_of("Outline") == Some("markdown")).then_some(()));
    pty.catch_up(home);
    (pty, peer)
}

#[track_caller]
fn wait_outline(peer: &mut Peer, path: &Path, expect: &str) {
    peer.wait_buffer(&outline(path), |buffer| *buffer.text() == expect.into());
}

#[test]
fn an_outline_lists_the_headings_follows_the_text_and_leads_back_to_it() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let path = home.file("a.md", NOTES.as_bytes());
    let (mut pty, mut peer) = start(&home, &path);
    let cell = pty.wait_for("Outline");
    pty.click(Button::B2, cell);
    wait_outline(&mut peer, &path, "a.md:3  One\na.md:9    Two and more\n");
    pty.keys(TO_END);
    pty.keys("### Three");
    let three = "a.md:3   One\na.md:9     Two and more\na.md:11      Three\n";
    wait_outline(&mut peer, &path, three);
    // The panel moves when it grows.
    pty.wait_for("a.md:11 ");
    let cell = pty.wait_for("a.md:9 ");
    pty.click(Button::B3, cell);
    let at = NOTES.find("Two").unwrap() as u64;
    let line = Span::new(at, at + "Two *and* `more`\n".len() as u64);
    peer.wait_buffer(&path, |buffer| {
        buffer.views().any(|(_, view)| view.dot == line)
    });
}

#[test]
fn an_outline_outlives_its_tool_and_stays_closed_when_it_is_closed() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let path = home.file("a.md", NOTES.as_bytes());
    let (mut pty, mut peer) = start(&home, &path);
    let cell = pty.wait_for("Outline");
    pty.click(Button::B2, cell);
    wait_end(&mut peer, &outline(&path), "Two and more\n");
    home.ok(&["tool", "reload", "markdown"]);
    pty.keys(TO_END);
    pty.keys("# Three");
    wait_end(&mut peer, &outline(&path), "Three\n");
    pty.wait_for("a.md:11 ");
    execute_in(&mut pty, "a.md outline", "Del");
    peer.wait(|peer| peer.buffer(&outline(&path)).is_none().then_some(()));
    // Once the tool has followed the second text, it has looked at the first one too.
    let second = home.file("b.md", b"Outline of b\n");
    home.ok(&["open", text(&second)]);
    let cell = pty.wait_for("Outline of b");
    pty.click(Button::B2, cell);
    wait_outline(&mut peer, &second, "");
    for path in [&path, &second] {
        peer.edit(path, Span::at(0), "# Later\n\n").unwrap();
    }
    wait_outline(&mut peer, &second, "b.md:1  Later\n");
    assert!(peer.buffer(&outline(&path)).is_none());
}

#[test]
fn a_text_that_is_no_markdown_has_no_outline_and_the_user_is_told() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let path = home.file("a.txt", b"Outline\n");
    let (mut pty, mut peer) = start(&home, &path);
    let cell = pty.wait_for("Outline");
    pty.click(Button::B2, cell);
    let errors = home.files().join("+Errors");
    wait_end(&mut peer, &errors, "Markdown files (*.md or *.markdown)\n");
    assert!(peer.buffer(&outline(&path)).is_none());
}
