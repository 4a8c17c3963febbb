//! A program that prints steadily in a terminal, beside tmux.
//!
//! The terminal runs a `cat` that only waits, and the bench writes the lines to its device. A real
//! printer's own time would be in both figures, and make the ratio look smaller.

use std::fs::File;
use std::io::Write as _;

use rustix::fs::{Mode, OFlags};

use super::amount::Amount;
use super::project;
use super::report::{Comparison, Report};
use super::watched::{Watched, side_by_side};
use super::workspace::Workspace;
use crate::bench::BenchError;
use crate::bench::attach::Tmux;
use crate::bench::keys::is_installed;
use crate::bench::terminal::Terminal;
use crate::harness::Home;

const LINES_PER_SECOND: u32 = 50;
/// Describes the terminal in a file, says `ready 42`, and waits.
const PROGRAM: &str = "echo $(tty) $(stty size) >~/device; echo ready $((6 * 7)); cat";
const READY: &str = "ready 42";
const END_OF_INPUT: &str = "\x04";

/// The terminal in which [`PROGRAM`] last ran.
struct Device {
    path: String,
    rows: u16,
    columns: u16,
}

impl Device {
    fn of_program(home: &Home) -> Result<Self, BenchError> {
        let description = project::read(&home.path().join("device"))?;
        Self::parse(&description)
            .ok_or_else(|| BenchError::Wrong(format!("the terminal is `{description}`")))
    }

    fn parse(description: &str) -> Option<Self> {
        let mut words = description.split_whitespace();
        Some(Self {
            path: words.next()?.into(),
            rows: words.next()?.parse().ok()?,
            columns: words.next()?.parse().ok()?,
        })
    }
}

/// Needs the cursor in a file, and leaves it in one.
pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let home = &workspace.project.home;
    let amount = workspace.amount;

    workspace.focus_terminal()?;
    workspace.apex.press(&format!("{PROGRAM}\r"), READY)?;
    let device = Device::of_program(home)?;
    let (apex_ms, tmux_ms) = side_by_side(
        || ms_per_line(&mut workspace.apex, &device, amount),
        || ms_per_line_in_tmux(home, &device, amount),
    )?;
    report.add(&Comparison {
        step: "a line, at 50 a second",
        apex: apex_ms,
        peer_name: "tmux",
        peer: tmux_ms,
        target: Some(3.0),
    });

    workspace.apex.terminal.press(END_OF_INPUT.as_bytes())?;
    workspace.leave_terminal()
}

/// Gives tmux a pane as large as apex's terminal. Returns `None` if it is not installed.
fn ms_per_line_in_tmux(
    home: &Home,
    in_apex: &Device,
    amount: Amount,
) -> Result<Option<f64>, BenchError> {
    if !is_installed("tmux") {
        return Ok(None);
    }

    let server = Tmux(home);
    server.run(&["new-session", "-d", "sh", "-c", PROGRAM])?;
    // tmux takes one row for its status line.
    let size = (in_apex.columns, in_apex.rows + 1);
    let client = Terminal::spawn_sized(home, None, server.attach(), size)?;

    let mut tmux = Watched::new(client, Some(server.pid()?), amount.quiet)?;
    tmux.wait_for(READY)?;
    ms_per_line(&mut tmux, &Device::of_program(home)?, amount).map(Some)
}

fn ms_per_line(watched: &mut Watched, device: &Device, amount: Amount) -> Result<f64, BenchError> {
    let failed = |error| BenchError::Read(device.path.clone().into(), error);
    let flags = OFlags::WRONLY | OFlags::NOCTTY | OFlags::CLOEXEC;
    let opened = rustix::fs::open(&device.path, flags, Mode::empty());
    let mut output = File::from(opened.map_err(|error| failed(error.into()))?);

    watched.wait_idle()?;
    let total_ms = watched.measure(|watched| {
        let mut line = String::new();
        for number in 0..amount.line_count {
            line = format!(
                "INFO request {number} served from /items/{:x}\n",
                number * 7919
            );
            output.write_all(line.as_bytes()).map_err(failed)?;
            watched.terminal.pause(amount.second / LINES_PER_SECOND)?;
        }
        watched.wait_for(line.trim_end())
    })?;
    Ok(total_ms / amount.line_count as f64)
}
