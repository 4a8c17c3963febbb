//! A large session is painted before its snapshot arrives.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};

use super::text;

/// Opens a large file with `flags`, then attaches a UI whose snapshot is held back.
fn attach(home: &Home, flags: &[&str]) -> (Proxy, Pty) {
    let lines: String = (1..=60_000)
        .map(|line| format!("línea {line}.\n"))
        .collect();
    let path = home.file("large", lines.as_bytes());
    let file = format!("{}:40000:1", text(&path));
    let first = Pty::apex(home, &[flags, &[file.as_str()]].concat());
    first.wait_for("línea 40000.");
    let mut peer = Peer::follow(home);
    peer.wait_buffer(&path, |buffer| {
        buffer.views().any(|(_, view)| view.origin > 0)
    });
    first.kill();
    let proxy = Proxy::new(home);
    proxy.hold_after(100_000);
    let pty = Pty::apex_of(home, &[], |command| {
        command.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    pty.wait_for("línea 40002.");
    (proxy, pty)
}

#[test]
fn text_typed_before_a_lost_snapshot_is_printed_unless_it_may_be_secret() {
    for flags in [&[][..], &["--private"]] {
        let home = Home::new();
        let _daemon = home.daemon();
        let (proxy, mut pty) = attach(&home, flags);
        pty.keys("my wa\x7fords\x1bxTerm\relsewhere");
        pty.wait_for("queued");
        proxy.cut();
        let (code, shown) = pty.end();
        assert_ne!(code, 0);
        assert!(shown.contains("keys were not applied"), "{shown}");
        assert_eq!(shown.contains("my words"), flags.is_empty(), "{shown}");
        assert!(!shown.contains("elsewhere"), "{shown}");
    }
}

#[test]
fn input_before_the_snapshot_goes_where_it_was_aimed() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (proxy, mut pty) = attach(&home, &[]);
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
