//! Texts that are looked at and match a rule of a tool: the tool has the first word, not the last.

use std::path::Path;
use std::time::Duration;

use apex_core::ids::ViewId;
use apex_core::model::plumb::{CLAIM_MS, always_answers};
use apex_core::text::Span;
use apex_tests::harness::deadlines::{Deadline, with_factor};
use apex_tests::harness::home::tag_of;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Proxy};

use crate::e2e::{behind, screen};

/// Returns what is selected in the window on a file.
pub(super) fn dot(peer: &Peer, path: &Path) -> Option<Span> {
    let state = peer.state();
    let id = state.buffer_named(path.to_str()?)?;
    let mut windows = state.windows().map(|(window, _)| ViewId::Body(window));
    let view = windows.find(|view| state.buffer_of(*view) == Some(id))?;
    Some(state.buffer(id)?.view(view)?.dot)
}

#[test]
fn commands_of_a_window_go_to_the_tool_that_takes_them_and_else_mean_the_usual() {
    let home = with_factor(Deadline::Claim, 3, Home::new);
    let text = "Mine gamma\nand gamma there\n";
    let path = home.file("a.txt", text.as_bytes());
    let _daemon = home.daemon();
    // The round trip is longer than the time in which a tool must answer.
    let proxy = Proxy::slow(&home, Duration::from_millis(4 * CLAIM_MS));
    let mut pty = behind(&proxy, &home, &path);
    let mut peer = Peer::follow(&home);
    // The tool takes the window that has the focus when it starts.
    peer.wait(|peer| dot(peer, &path).and(peer.state().layout()?.focus?.window()));
    home.add_tool("plumb");
    peer.wait(|peer| {
        let mut keys = peer.state().meta().settings.keys();
        keys.any(|key| key.starts_with("claim.")).then_some(())
    });
    pty.catch_up(&home);
    let cell = pty.wait_for("Mine");
    pty.click(Button::B2, cell);
    pty.wait_for("commands is asked for Mine");

    // What it leaves is done, with the argument that was given by the chord.
    pty.sweep(Button::B1, "gamma");
    pty.point_at_tag(&tag_of(&path));
    let tag = tag_of(&path) + " Del Snarf | ";
    let (x, y) = pty.wait_for(&tag);
    let (x, y) = (usize::from(x) + tag.len() + 1, y + 1);
    pty.keys(&format!(
        "\x1b[<1;{x};{y}M\x1b[<0;{x};{y}M\x1b[<0;{x};{y}m\x1b[<1;{x};{y}m"
    ));
    pty.wait_for("commands is asked for Look with gamma");
    let at = text.rfind("gamma").unwrap_or(0) as u64;
    peer.wait(|peer| (dot(peer, &path) == Some(Span::new(at, at + 5))).then_some(()));
    assert!(!pty.text().contains("+Errors"), "{}", pty.text());
    home.ok(&["tool", "revoke", "plumb"]);
    peer.wait(|peer| {
        let mut keys = peer.state().meta().settings.keys();
        (!keys.any(|key| key.starts_with("claim."))).then_some(())
    });
}

#[test]
fn a_look_goes_to_the_tools_whose_rules_it_matches_and_else_means_the_usual() {
    let home = with_factor(Deadline::Claim, 3, Home::new);
    let text = "take-7 take\nleave-8 leave\nwait-9 wait\n";
    let path = home.file("a.txt", text.as_bytes());
    let mut pty = screen(&home, &path);
    home.add_tool("plumb");
    let mut peer = Peer::follow(&home);
    // Three rules stay; the one that was taken back is gone.
    peer.wait(|peer| {
        let rules = &peer.state().meta().rules;
        let patterns: Vec<&str> = rules.values().map(|rule| rule.pattern.as_str()).collect();
        (patterns == ["take-[0-9]+", "leave-[0-9]+", "wait-[0-9]+"]).then_some(())
    });
    let meta = peer.state().meta();
    assert!(meta.rules.values().all(|it| always_answers(meta, it.owner)));
    pty.catch_up(&home);
    let second = |word: &str| {
        let at = text.rfind(word).unwrap_or(0) as u64;
        Span::new(at, at + word.len() as u64)
    };
    // The tool takes the first; it leaves the second, and the third after a long time: these select
    // the next place of the word, as ever. Never does the first.
    for (word, expect) in [("take", None), ("leave", Some(())), ("wait", Some(()))] {
        let cell = pty.wait_for(&format!("{word}-"));
        pty.click(Button::B3, cell);
        pty.wait_for(&format!("{word} is asked for {word}-"));
        if expect.is_some() {
            peer.wait(|peer| {
                let dot = dot(peer, &path);
                assert_ne!(dot, Some(second("take")), "a look that was taken went on");
                (dot == Some(second(word))).then_some(())
            });
        }
    }
    // Without the tool, its rules are gone.
    home.ok(&["tool", "revoke", "plumb"]);
    peer.wait(|peer| peer.state().meta().rules.is_empty().then_some(()));
}
