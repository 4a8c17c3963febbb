//! Typing Rust with the pauses that a person makes, beside Neovim.

use std::time::Duration;

use portable_pty::CommandBuilder;

use super::amount::Amount;
use super::project::{self, MARKER, Project, TypedFile};
use super::report::{Comparison, Report};
use super::watched::{Watched, side_by_side};
use super::workspace::{NO_CHANGES, SAVE, SIZE, Workspace};
use crate::bench::BenchError;
use crate::bench::keys::is_installed;
use crate::bench::terminal::Terminal;

/// When the keys come.
#[derive(Clone, Copy, Debug)]
enum Pace {
    /// Two a second, so that every key is followed by a pause.
    Steady,
    /// Twelve a second, with a second's thought after each word.
    Bursts,
}

impl Pace {
    fn pause_after(self, key: u8, second: Duration) -> Duration {
        match self {
            Self::Steady => second / 2,
            Self::Bursts if key.is_ascii_whitespace() => second,
            Self::Bursts => second / 12,
        }
    }

    /// Returns a statement that no earlier one can be mistaken for on the screen.
    fn statement(self, number: usize) -> String {
        let name = match self {
            Self::Steady => "total",
            Self::Bursts => "count",
        };
        format!("let {name}{number} = sum(items.len(), 12);")
    }
}

/// Needs the cursor in a blank line of [`TypedFile::USUAL`], and leaves it in the long file.
pub(super) fn measure(
    workspace: &mut Workspace<'_>,
    report: &mut Report,
) -> Result<(), BenchError> {
    let amount = workspace.amount;
    let mut neovim = open_neovim(workspace.project, amount)?;
    let mut compare = |step, pace, target| {
        let in_neovim = |neovim| ms_per_key(neovim, pace, amount);
        let (apex_ms, neovim_ms) = side_by_side(
            || ms_per_key(&mut workspace.apex, pace, amount),
            || neovim.as_mut().map(in_neovim).transpose(),
        )?;
        report.add(&Comparison {
            step,
            apex: apex_ms,
            peer_name: "Neovim",
            peer: neovim_ms,
            target,
        });
        Ok::<_, BenchError>(apex_ms)
    };
    compare("a key, in bursts", Pace::Bursts, None)?;
    let usual_ms = compare("a key, at two a second", Pace::Steady, Some(2.0))?;
    workspace.apex.press(SAVE, "Changed 1")?;

    workspace.go_to(TypedFile::LONG)?;
    report.add(&Comparison {
        step: "the same in 10x the lines",
        apex: ms_per_key(&mut workspace.apex, Pace::Steady, amount)?,
        peer_name: "the row above",
        peer: Some(usual_ms),
        target: Some(1.5),
    });
    workspace.apex.press(SAVE, "Changed 2")?;
    workspace.apex.wait_idle()?;

    workspace.project.home.git(&["commit", "-am", "Type"]);
    workspace.apex.wait_for(NO_CHANGES)?;
    workspace.apex.wait_idle()
}

fn ms_per_key(editor: &mut Watched, pace: Pace, amount: Amount) -> Result<f64, BenchError> {
    let mut key_count = 0;
    let total_ms = editor.measure(|editor| {
        for number in 0..amount.statement_count {
            let statement = pace.statement(number);
            for key in statement.bytes().chain(*b"\r") {
                editor.terminal.press(&[key])?;
                editor
                    .terminal
                    .pause(pace.pause_after(key, amount.second))?;
                key_count += 1;
            }
            editor.wait_for(&statement)?;
        }
        Ok(())
    })?;
    Ok(total_ms / f64::from(key_count))
}

/// Starts it in Insert mode in a copy of the file, unless it is not installed.
fn open_neovim(project: &Project, amount: Amount) -> Result<Option<Watched>, BenchError> {
    if !is_installed("nvim") {
        return Ok(None);
    }

    let file = TypedFile::USUAL;
    let path = project.outside(file.name);
    project::write(&path, &file.text())?;

    let mut command = CommandBuilder::new("nvim");
    command.args(["--clean", &format!("+{}", file.line())]);
    command.arg(path);
    let terminal = Terminal::spawn_sized(&project.home, None, command, SIZE)?;

    let mut neovim = Watched::new(terminal, None, amount.quiet)?;
    neovim.wait_for(MARKER)?;
    neovim.press("A", "INSERT")?;
    neovim.wait_idle()?;
    Ok(Some(neovim))
}
