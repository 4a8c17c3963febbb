//! Commands that tools offer: words that the user executes.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer};

use crate::e2e::screen;

#[test]
fn a_command_of_a_tool_is_executed_by_a_click_and_goes_with_the_tool() {
    let home = Home::new();
    let path = home.file("a.txt", b"SinkReport\n");
    let mut pty = screen(&home, &path);
    home.add_tool("sink");
    let mut peer = Peer::follow(&home);
    let offers = |peer: &Peer| peer.state().meta().tool_of("SinkReport") == Some("sink");
    peer.wait(|peer| offers(peer).then_some(()));
    pty.catch_up(&home);
    let cell = pty.wait_for("SinkReport");
    pty.click(Button::B2, cell);
    peer.wait(|peer| {
        let notices = &peer.state().meta().notices;
        let mut texts = notices.values().map(|notice| &notice.text);
        texts
            .any(|text| text.starts_with("sink: entries="))
            .then_some(())
    });
    home.ok(&["tool", "revoke", "sink"]);
    peer.wait(|peer| (!offers(peer)).then_some(()));
    pty.catch_up(&home);
    // Without a key in between, the two could be a double click.
    pty.keys("\x1b[H");
    pty.click(Button::B2, cell);
    pty.wait_for("sink needs permission");
    pty.keys("\x1b[27u");
    pty.wait_gone("sink needs permission");

    // Without the tool it is a word like any other, and no program.
    std::fs::remove_file(home.plugins().join("sink.wasm")).unwrap();
    assert_eq!(home.tool("sink"), None);
    pty.catch_up(&home);
    pty.click(Button::B2, cell);
    pty.wait_for("Alt-Shift-Y yes");
    pty.keys("\x1bY");
    pty.wait_for("SinkReport: not found");
}
