//! apex as a user has it all day: a Rust file, the file tree, git's panel and a terminal.

use portable_pty::CommandBuilder;

use super::amount::Amount;
use super::project::{self, MARKER, Project, TypedFile};
use super::watched::Watched;
use crate::bench::BenchError;
use crate::bench::keys::built;
use crate::bench::terminal::Terminal;
use crate::harness::home::Daemon;

/// The columns and rows of the screen.
pub(super) const SIZE: (u16, u16) = (160, 50);
/// What git's panel shows when everything is committed.
pub(super) const NO_CHANGES: &str = "No changes";
pub(super) const SAVE: &str = "\x13";

/// F8, which needs Shift in a terminal.
const COMMAND_LINE: &str = "\x1b[19~";
const COMMAND_LINE_FROM_TERMINAL: &str = "\x1b[19;2~";
const SHOW_TERMINAL: &str = "\x0bt";
const SHELL: &str = "/bin/sh";
/// `fmt` and `tidy` are left out because they act on a save only if the user asks for that.
const TOOLS: [&str; 6] = ["syntax", "git", "tree", "find", "lsp", "watch"];
/// The peers have no language server, and its work would hide apex's.
const LSP_SETTINGS: &str = "[server.rust-analyzer]\nenabled = false\n";

/// A daemon and a UI. Each step finds them idle, and leaves them so.
pub(super) struct Workspace<'a> {
    pub(super) apex: Watched,
    pub(super) daemon: Daemon,
    pub(super) project: &'a Project,
    pub(super) amount: Amount,
}

impl<'a> Workspace<'a> {
    /// Leaves the cursor in the blank line of [`TypedFile::USUAL`].
    pub(super) fn open(project: &'a Project, amount: Amount) -> Result<Self, BenchError> {
        let home = &project.home;
        let settings = home.path().join("config/apex/tools/lsp.toml");
        project::write(&settings, LSP_SETTINGS)?;

        let daemon = home.daemon_of(|daemon| {
            daemon.env("SHELL", SHELL);
        });
        home.ok(&["trust"]);
        home.ok(&["new", "main"]);
        for tool in TOOLS {
            home.add_tool(tool);
            home.wait_tool(tool, |listed| listed["state"] == "running");
        }

        let mut command = CommandBuilder::new(built("apex")?);
        command.arg(TypedFile::USUAL.name);
        command.env("SHELL", SHELL);
        let terminal = Terminal::spawn_sized(home, None, command, SIZE)?;
        let mut workspace = Self {
            apex: Watched::new(terminal, Some(daemon.pid()), amount.quiet)?,
            daemon,
            project,
            amount,
        };
        workspace.arrange()?;
        Ok(workspace)
    }

    fn arrange(&mut self) -> Result<(), BenchError> {
        self.apex.wait_for("use std::io")?;
        self.apex.wait_idle()?;

        self.apex.press(&command("Tree"), TypedFile::LONG.name)?;
        self.apex.press(&command("Status"), NO_CHANGES)?;
        self.focus_terminal()?;
        // The first command makes the history take its first snapshot.
        self.apex.press("echo shell $((6 * 7))\r", "shell 42")?;
        self.leave_terminal()
    }

    /// Moves from one file to the line in another that was blank at first.
    pub(super) fn go_to(&mut self, file: TypedFile) -> Result<(), BenchError> {
        self.open_file(COMMAND_LINE, file)
    }

    /// Moves from the terminal to that line of [`TypedFile::USUAL`].
    pub(super) fn leave_terminal(&mut self) -> Result<(), BenchError> {
        self.open_file(COMMAND_LINE_FROM_TERMINAL, TypedFile::USUAL)
    }

    fn open_file(&mut self, command_line: &str, file: TypedFile) -> Result<(), BenchError> {
        // A relative path would start at the folder of the current file.
        let place = self.project.home.files().join(file.place());
        let keys = format!("{command_line}New {}\r", place.display());
        self.apex.press(&keys, &format!(" {}:5", file.line()))?;
        self.apex.wait_for(MARKER)?;
        self.apex.wait_idle()
    }

    /// Moves from a file or a panel to the terminal, which the first call starts.
    pub(super) fn focus_terminal(&mut self) -> Result<(), BenchError> {
        // In a terminal, the menu has another key.
        self.apex.press(SHOW_TERMINAL, "Ctrl-] menu")?;
        self.apex.wait_idle()
    }
}

/// Returns the keys that run a command from a file or a panel.
pub(super) fn command(line: &str) -> String {
    format!("{COMMAND_LINE}{line}\r")
}
