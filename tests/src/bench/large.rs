//! The memory that a large file takes with all bundled tools, and what closing it gives back.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{SIGN, built, long_file, start_bundled_tools};
use super::processes::{anonymous_memory, wait_idle};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;

const FILE: &str = "large.log";
const CHANGED: &str = "THE FIRST LINE";
/// Longer than the programs wait before they release memory.
pub(super) const QUIET: Duration = Duration::from_millis(2500);

/// A moment, and how many MiB the daemon and the UI then hold beyond those at their start.
pub type Stage = (&'static str, [f64; 2]);

/// Opens, reloads and closes a file of `len` bytes, with and without a restart of the daemon.
///
/// # Errors
/// The UI does not show the file's text.
pub fn run(len: usize) -> Result<Table, BenchError> {
    let title = format!("large: MiB for a file of {} MB", len / 1_000_000);
    let mut table = Table::new(title, &["when", "apexd", "apex", "both/file"]);
    for (when, [daemon, ui]) in measure(len)? {
        let both = ratio(daemon + ui, len as f64 / f64::from(1 << 20));
        table.row([when.into(), figure(daemon), figure(ui), both]);
    }
    table.remark("target: 2.3x while it is open, and 0.2x after closing it, with all tools");
    Ok(table)
}

/// Returns the figures of [`run`].
///
/// # Errors
/// As for [`run`].
pub fn measure(len: usize) -> Result<Vec<Stage>, BenchError> {
    let home = Home::new();
    start_bundled_tools(&home);
    home.ok(&["daemon", "stop"]);
    let daemon = home.daemon();
    let mut command = CommandBuilder::new(built("apex")?);
    command.arg(home.file("small.txt", b"a small file\n"));
    let mut ui = Terminal::spawn_for(&home, command)?;
    let mut resident = |daemon: u32, shown: &str| {
        ui.until(|screen| screen.find(shown).is_some())?;
        wait_idle(&[daemon, ui.pid()?], QUIET)?;
        // The kernel drops mapped code at any time, which would hide a part of the difference.
        Ok::<_, BenchError>([anonymous_memory(daemon)?, anonymous_memory(ui.pid()?)?])
    };
    let exec = |command: &str| home.ok(&["window", "-w", &home.window_id(FILE), "exec", command]);
    let start = resident(daemon.pid(), "a small file")?;

    let path = long_file(&home, FILE, len)?;
    home.ok(&["open", FILE]);
    let mut stages = vec![("open", resident(daemon.pid(), SIGN)?)];
    let file = File::options().write(true).open(&path);
    file.and_then(|file| file.write_all_at(CHANGED.as_bytes(), 0))
        .map_err(|error| BenchError::Read(path, error))?;
    // The tool `watch` reloads it.
    stages.push(("reloaded", resident(daemon.pid(), CHANGED)?));
    exec("Del");
    stages.push(("closed", resident(daemon.pid(), "a small file")?));

    home.ok(&["open", FILE]);
    resident(daemon.pid(), CHANGED)?;
    let next = home.daemon_of(|command| _ = command.arg("--replace"));
    stages.push(("open after a restart", resident(next.pid(), CHANGED)?));
    exec("Del");
    let closed = resident(next.pid(), "a small file")?;
    stages.push(("closed after a restart", closed));
    for (_, mib) in &mut stages {
        *mib = [mib[0] - start[0], mib[1] - start[1]].map(|it| it.max(0.0));
    }
    Ok(stages)
}
