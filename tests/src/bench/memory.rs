//! The resident memory of the daemon and a UI with all bundled tools, beside Helix.

use std::time::Duration;

use portable_pty::CommandBuilder;

use super::keys::built;
use super::processes::memory;
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, helix};
use crate::harness::Home;

const SOURCE: &[u8] = include_bytes!("../../cases/source/rope.rs.txt");
const TOOLS: [&str; 8] = [
    "find", "fmt", "git", "lsp", "syntax", "tidy", "tree", "watch",
];
/// How long the screen must be unchanged before an editor counts as started.
const SILENCE: Duration = Duration::from_secs(3);

/// Measures both editors with one committed Rust file open.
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
    let ui = open(CommandBuilder::from_argv(vec![
        built("apex")?.into(),
        path.clone().into(),
    ]))?;
    for tool in TOOLS {
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }
    let (daemon_mib, ui_mib) = (memory(daemon.pid())?, memory(ui.pid()?)?);
    let mut table = Table::new("memory: with all bundled tools", &["process", "resident"]);
    table.row(["apexd, MiB".into(), figure(daemon_mib)]);
    table.row(["apex, MiB".into(), figure(ui_mib)]);
    if helix::program().is_some() {
        let peer = open(helix::command(
            &home,
            "[editor]\nlsp.enable = false\n",
            &path,
        )?)?;
        let peer_mib = memory(peer.pid()?)?;
        table.row(["Helix, MiB".into(), figure(peer_mib)]);
        table.row(["both/Helix".into(), ratio(daemon_mib + ui_mib, peer_mib)]);
    } else {
        table.remark("Helix is not installed");
    }
    table.remark(
        "target: 2x; compiled tools are in the cache, and language servers are not counted",
    );
    Ok(table)
}
