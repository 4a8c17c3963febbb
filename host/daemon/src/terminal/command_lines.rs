//! Finds where a shell's commands start and end, without any help from the shell.
//!
//! 1. A command starts when a line is entered. Lines that are entered before it ends join it.
//! 2. It ends when a shell has the terminal again and sleeps, with no child left to wait for.
//! 3. Its text is read from the screen, because a program such as `rm` is gone before anybody can
//!    ask the kernel for its name, and the keys do not show what the shell's history has supplied.

use std::mem;

use tokio::time::Instant;

use super::jobs::is_interactive_shell;
use super::keys::Keys;
use super::pty::{Program, WaitingShell};
use super::screen::Screen;
use crate::mailbox::Mailbox;

/// A shell may print its prompt again before the line that was entered.
const NEWLINE_COUNT_MAX: usize = 4;
/// The most lines that are kept for one command.
const LINE_COUNT_MAX: usize = 16;

#[derive(Debug)]
pub(crate) enum ShellEvent {
    /// The shell is in this directory, and a command may start soon.
    Idle(String),
    Started {
        directory: String,
        at: Instant,
        /// Empty until it has been read from the screen.
        line: String,
    },
    /// The lines of the running command so far. They are the user's text, and must never be stored.
    Read(Vec<String>),
    /// With all its lines, which an adopted terminal may not know.
    Ended(Vec<String>),
    Closed,
}

/// Dropping it ends the running command.
#[derive(Debug)]
pub(super) struct CommandLines {
    observer: Mailbox<ShellEvent>,
    /// The shell as it was at its last prompt.
    shell: Option<WaitingShell>,
    directory: String,
    running: Option<RunningCommand>,
    /// Whether the last inspection has found a waiting shell, which the next one has to confirm.
    is_settling: bool,
    /// The text before the cursor when the first key of this line came, and of an earlier one.
    prompt: Option<String>,
    known_prompt: String,
    entered: Option<EnteredLine>,
}

#[derive(Debug, Default)]
struct RunningCommand {
    lines: Vec<String>,
    /// The first program that was seen in the foreground, in case no line can be read.
    program: Option<String>,
    /// Until the shell has answered the last line, it only seems to be waiting.
    awaited_echo: Option<Echo>,
}

/// The output by which a shell shows that it has taken a line.
#[derive(Clone, Copy, Debug)]
enum Echo {
    /// A line editor can draw the text and then sleep, as fish does while it colours it.
    Newline,
    /// A password has no echo.
    Anything,
}

/// A line whose echo may be incomplete.
#[derive(Debug)]
struct EnteredLine {
    prompt: String,
    /// The cursor's line when it was entered.
    shown: String,
    newline_count: usize,
}

impl CommandLines {
    /// A terminal that does not start with a shell is running its command already, and so is one
    /// that was adopted with a job in the foreground.
    pub(super) fn new(
        observer: Mailbox<ShellEvent>,
        directory: String,
        command: &str,
        has_job: bool,
    ) -> Self {
        let line = (!is_interactive_shell(command)).then(|| command.to_owned());
        let running = (line.is_some() || has_job).then(|| RunningCommand {
            lines: line.into_iter().collect(),
            ..RunningCommand::default()
        });
        Self {
            observer,
            shell: None,
            directory,
            running,
            is_settling: false,
            prompt: None,
            known_prompt: String::new(),
            entered: None,
        }
    }

    pub(super) const fn is_settling(&self) -> bool {
        self.is_settling
    }

    /// Returns whether a shell is known to wait for a command.
    pub(super) const fn is_at_prompt(&self) -> bool {
        self.shell.is_some() && self.running.is_none()
    }

    /// Looks at the input so far, whose echo the screen must not have yet.
    pub(super) fn on_input(&mut self, keys: &Keys, screen: &Screen) {
        let typing = keys.take_typing();
        if typing.has_keys && self.prompt.is_none() {
            self.prompt = Some(screen.cursor_line(true));
            if self.running.is_none() && typing.entered.is_none() {
                self.observer.post(ShellEvent::Idle(self.directory.clone()));
            }
        }

        let Some(entered) = typing.entered else {
            return;
        };
        let mut prompt = self.prompt.take().unwrap_or_default();
        let shell = self.shell.as_ref().map(|shell| shell.pid);
        if self.running.is_some() && (shell.is_none() || entered.foreground != shell) {
            // The line is for the command's program.
            return;
        }

        if self.running.is_some() && !entered.has_line_editor {
            // It may be the answer to a `read`, so only the usual prompt makes it a command.
            if self.known_prompt.is_empty() {
                return;
            }
            prompt.clone_from(&self.known_prompt);
        }

        if self.running.is_none() {
            self.observer.post(ShellEvent::Started {
                directory: self.directory.clone(),
                at: entered.at,
                line: String::new(),
            });
        }
        let echo = if entered.has_line_editor {
            Echo::Newline
        } else {
            Echo::Anything
        };
        self.running.get_or_insert_default().awaited_echo = Some(echo);
        self.is_settling = false;
        self.entered = Some(EnteredLine {
            prompt,
            shown: screen.cursor_line(false),
            newline_count: 0,
        });
    }

    /// Gives the screen some output, and reads an entered line just before the cursor leaves it.
    pub(super) fn feed(&mut self, keys: &Keys, screen: &mut Screen, mut bytes: &[u8]) {
        self.on_input(keys, screen);
        if let Some(running) = &mut self.running {
            running.awaited_echo.take_if(|echo| match echo {
                Echo::Newline => bytes.contains(&b'\n'),
                Echo::Anything => true,
            });
        }

        while self.entered.is_some()
            && let Some(end) = memchr::memchr(b'\n', bytes)
        {
            screen.feed(&bytes[..end]);
            self.read_line(&screen.cursor_line(false));
            screen.feed(b"\n");
            bytes = &bytes[end + 1..];
        }
        screen.feed(bytes);
    }

    fn read_line(&mut self, line: &str) {
        let Some(mut entered) = self.entered.take() else {
            return;
        };

        // Keys that were typed ahead make the text before the cursor longer than the prompt.
        let prompts = [&self.known_prompt, &entered.prompt];
        let prompts = &prompts[usize::from(self.known_prompt.is_empty())..];
        let strip = |line: &str| {
            prompts.iter().find_map(|prompt| {
                let rest = line.strip_prefix(prompt.as_str())?.trim();
                Some(((*prompt).clone(), rest.to_owned()))
            })
        };

        match strip(line).or_else(|| strip(&entered.shown).filter(|(_, text)| !text.is_empty())) {
            Some((prompt, text)) => {
                self.known_prompt = prompt;
                if let Some(running) = &mut self.running
                    && running.lines.len() < LINE_COUNT_MAX
                {
                    running.lines.push(text);
                    self.observer.post(ShellEvent::Read(running.lines.clone()));
                }
            }
            None if entered.newline_count < NEWLINE_COUNT_MAX => {
                entered.newline_count += 1;
                self.entered = Some(entered);
            }
            None => {}
        }
    }

    /// `foreground` names the program that the shell is running.
    pub(super) fn inspect(&mut self, program: &Program, screen: &Screen, foreground: Option<&str>) {
        self.on_input(&program.keys, screen);
        match &mut self.running {
            Some(running) if running.program.is_none() => {
                running.program = foreground.map(String::from);
            }
            None if self.shell.is_some() => return,
            _ => {}
        }

        let awaits_echo = self
            .running
            .as_ref()
            .is_some_and(|running| running.awaited_echo.is_some());
        let waiting = program.waiting_shell().filter(|now| {
            // A line editor gives up its mode for as long as a command runs.
            let is_between_programs = self.shell.as_ref().is_some_and(|before| {
                before.pid == now.pid && before.has_line_editor && !now.has_line_editor
            });
            !awaits_echo && !is_between_programs
        });

        let is_second_sighting = mem::replace(&mut self.is_settling, waiting.is_some());
        let Some(shell) = waiting else {
            return;
        };
        if !is_second_sighting {
            return;
        }

        self.is_settling = false;
        self.end();
        if let Some(directory) = &shell.directory {
            self.directory.clone_from(directory);
        }
        self.shell = Some(shell);
        self.observer.post(ShellEvent::Idle(self.directory.clone()));

        // Keys for the command's program have not followed a prompt.
        let line = screen.cursor_line(true);
        self.prompt
            .take_if(|prompt| prompt.is_empty() || !line.starts_with(prompt.as_str()));
    }

    fn end(&mut self) {
        self.entered = None;
        let Some(RunningCommand {
            mut lines, program, ..
        }) = self.running.take()
        else {
            return;
        };

        lines.retain(|line| !line.is_empty());
        if lines.is_empty() {
            lines.extend(program);
        }
        self.observer.post(ShellEvent::Ended(lines));
    }
}

impl Drop for CommandLines {
    fn drop(&mut self) {
        self.end();
        self.observer.post(ShellEvent::Closed);
    }
}
