//! A large session is painted before its snapshot arrives.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};

use super::text;

#[test]
fn input_before_the_snapshot_goes_where_it_was_aimed() {
    let home = Home::new();
    let _daemon = home.daemon();
    let lines: String = (1..=60_000)
        .map(|line| format!("línea {line}.\n"))
        .collect();
    let path = home.file("large", lines.as_bytes());
    let first = Pty::apex(&home, &[&format!("{}:40000:1", text(&path))]);
    first.wait_for("línea 40000.");
    let mut peer = Peer::follow(&home);
    peer.wait_buffer(&path, |buffer| {
        buffer.views().any(|(_, view)| view.origin > 0)
    });
    first.kill();
    let proxy = Proxy::new(&home);
    proxy.hold_after(100_000);
    let mut pty = Pty::apex_of(&home, &[], |command| {
        command.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    let cell = pty.wait_for("línea 40002.");
    pty.wait_for("attaching");
    pty.keys("A");
    pty.click(Button::B1, cell);
    pty.keys("B");
    pty.wait_for("queued");
    proxy.release(Way::Down);
    assert_eq!(pty.wait_for("Blínea 40002."), cell);
    pty.wait_for("Alínea 40000.");
}
