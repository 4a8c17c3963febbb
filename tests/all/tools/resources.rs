//! Tools are not called for edits that they cannot use, and give memory back after a peak.

use apex_tests::bench::processes::memory;
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer};

use crate::e2e::{TO_END, screen, wait_end};

#[test]
fn keys_in_plain_text_reach_no_bundled_tool_until_it_has_a_language() {
    const TOOLS: [&str; 4] = ["git", "lsp", "syntax", "watch"];
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let mut pty = screen(&home, &path);
    for tool in TOOLS {
        home.add_tool(tool);
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }
    let (mut peer, window) = (Peer::follow(&home), home.window_id("a.txt"));
    let entry_count = |tool| home.tool(tool).unwrap()["entries"].as_u64().unwrap();
    let mut type_digits = |from: u32| {
        for number in from..from + 40 {
            pty.keys(&format!("{TO_END}{number} "));
            wait_end(&mut peer, &path, &format!("{number} "));
        }
    };
    type_digits(0);
    let before = TOOLS.map(entry_count);
    type_digits(100);
    for (tool, before) in TOOLS.into_iter().zip(before) {
        assert!(entry_count(tool) < before + 20, "{tool}");
    }
    home.ok(&["window", "-w", &window, "exec", "Syntax rust"]);
    type_digits(200);
    home.wait_tool("syntax", |tool| {
        tool["entries"].as_u64() > Some(before[2] + 40)
    });
}

#[test]
fn memory_comes_back_after_a_peak() {
    let home = Home::new();
    let daemon = home.daemon();
    let _pty = screen(&home, &home.file("a.txt", b""));
    home.add_tool("caller");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Call").map(drop));
    let (window, resident) = (home.window_id("a.txt"), || memory(daemon.pid()).unwrap());
    // Unlike the memory from compiling, a tool's is released without more calls or a new instance.
    for _ in 0..2 {
        let patience = Patience::new();
        let answer = home.ok(&["window", "-w", &window, "exec", "Call peak,40000000"]);
        let peak = resident();
        while resident() > peak - 30.0 {
            patience.check(|| format!("{} MiB after {peak}: {answer}", resident()));
        }
    }
}
