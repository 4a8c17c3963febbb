//! The allocated memory of the daemon and a UI with all bundled tools, beside Helix.

use std::time::Duration;

use portable_pty::CommandBuilder;

use super::keys::built;
use super::processes::anonymous_memory;
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, helix};
use crate::harness::Home;

const SOURCE: &[u8] = include_bytes!("../../cases/source/rope.rs.txt");
const TOOLS: [&str; 12] = [
    "agent", "debug", "find", "fmt", "git", "lsp", "syntax", "task", "test", "tidy", "tree",
    "watch",
];
/// How long the screen must be unchanged before an editor counts as started.
const SILENCE: Duration = Duration::from_secs(3);

/// Measures both editors with one committed Rust file open, before and after typing in it.
///
/// # Errors
/// An editor does not show the file.
pub fn run() -> Result<Table, BenchError> {
    let home = Home::new();
    let path = home.file("rope.rs", SOURCE);
    home.commit_files();
    home.ok(&["trust"]);
    home.ok(&["new", "main"]);
    for tool in TOOLS {
        home.add_tool(tool);
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }
    home.ok(&["daemon", "stop"]);
    let open = |command| {
        let mut terminal = Terminal::spawn_for(&home, command)?;
        terminal.until(|screen| screen.find("use ").is_some())?;
        terminal.settle(SILENCE)?;
        Ok::<_, BenchError>(terminal)
    };
    let daemon = home.daemon();
    let mut ui = open(CommandBuilder::from_argv(vec![
        built("apex")?.into(),
        path.clone().into(),
    ]))?;
    for tool in TOOLS {
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }
    let pids = [daemon.pid(), ui.pid()?];
    let idle = [anonymous_memory(pids[0])?, anonymous_memory(pids[1])?];
    type_statements(&mut ui)?;
    let used = [anonymous_memory(pids[0])?, anonymous_memory(pids[1])?];
    let mut table = Table::new(
        "memory: allocated, with all bundled tools",
        &["process", "idle", "after typing"],
    );
    table.row(["apexd, MiB".into(), figure(idle[0]), figure(used[0])]);
    table.row(["apex, MiB".into(), figure(idle[1]), figure(used[1])]);
    if helix::program().is_some() {
        let mut peer = open(helix::command(
            &home,
            "[editor]\nlsp.enable = false\n",
            &path,
        )?)?;
        let peer_idle = anonymous_memory(peer.pid()?)?;
        peer.press(b"i")?;
        type_statements(&mut peer)?;
        let peer_used = anonymous_memory(peer.pid()?)?;
        table.row(["Helix, MiB".into(), figure(peer_idle), figure(peer_used)]);
        table.row([
            "both/Helix".into(),
            ratio(idle[0] + idle[1], peer_idle),
            ratio(used[0] + used[1], peer_used),
        ]);
    } else {
        table.remark("Helix is not installed");
    }
    table.remark(
        "target: 1.2x; compiled tools are in the cache, and language servers are not counted",
    );
    Ok(table)
}

fn type_statements(editor: &mut Terminal) -> Result<(), BenchError> {
    for key in b"const TYPED: u32 = 12345;\r".repeat(8) {
        editor.press(&[key])?;
        editor.pause(Duration::from_millis(20))?;
    }
    editor.until(|screen| screen.find("= 12345;").is_some())?;
    editor.settle(SILENCE)
}
