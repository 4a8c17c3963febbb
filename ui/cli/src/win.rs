//! `apex win`: a program whose input and output are one text, as acme's `win` has it.
//!
//! 1. Output comes in at a place that moves with every edit. What stands behind it is the user's,
//!    who edits it freely: a newline there sends it to the program.
//! 2. The program runs on a dumb terminal. While it has echo turned off, the UI sends keys here
//!    directly, so that a password never enters the buffer. If one may have been typed too early,
//!    the buffer becomes private, which erases it from the journal.
//! 3. Commands that are executed in the window are typed into the program, but those of apex.

mod echo;
mod pty;
mod redraw;

use std::collections::VecDeque;
use std::time::Duration;
use std::{iter, slice};

use apex_replica::ids::{BufferId, Seq, Shard, ViewId, WindowId};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferOp, Exec, MetaOp, Op};
use apex_replica::model::plumb::DECLINED_MS;
use apex_replica::model::proposal::{Change, Refusal};
use apex_replica::model::records::{self, WinInput};
use apex_replica::model::state::State;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::exec::{Mode as CommandMode, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::replica::private::{COMMAND_PLACEHOLDER, is_confidential_winid};
use apex_replica::text::edit::{self, Bias, Splice};
use apex_replica::text::{Decoder, Span};
use portable_pty::CommandBuilder;
use tokio::time::{Instant, sleep};

use self::echo::{EchoFilter, asks_for_secret};
use self::pty::Pty;
use self::redraw::RedrawFilter;
use crate::ask::Context;
use crate::error::CliError;
use crate::follow::Following;
use crate::output::Output;
use apex_ui_model::is_built_in;
use apex_ui_model::win::{INTERRUPT, Keys, Mode};

/// How often the echo mode is read after input or output. The kernel does not report changes, and
/// many programs print their prompt before they turn echo off.
const ACTIVE_POLL: Duration = Duration::from_millis(10);
/// How often it is read once the program is idle.
const IDLE_POLL: Duration = Duration::from_millis(100);
/// The time without input or output after which the program is idle and no echo is expected.
const IDLE_AFTER: Duration = Duration::from_secs(1);
/// Characters at the end of the output that are examined as a prompt.
const PROMPT_COUNT_MAX: u64 = 256;
/// The name of this command among the parties of a session.
const NAME: &str = "apex win";

/// Runs a program or a shell in a text window.
///
/// Edit a line after the output and press Enter to send it. Ctrl-C interrupts the program and
/// Ctrl-D ends its input. Input at a password prompt is neither shown nor stored. For full-screen
/// programs, use `Term`.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The program with its arguments; $SHELL if none is given.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    command: Vec<String>,
}

/// A program and its window.
struct Win {
    following: Following,
    window: WindowId,
    buffer: BufferId,
    /// Where output comes in.
    output_at: u64,
    /// What the user typed at that place while output was on its way, which came behind it.
    early: Option<Span>,
    /// Commands of the window that wait.
    execs: VecDeque<Exec>,
    pty: Pty,
    echo: EchoFilter,
    redraws: RedrawFilter,
    /// The input mode that UIs were last told.
    mode: Option<Mode>,
    /// The user's entries since input was last sent, with the number of characters each inserted.
    typed: Vec<(Seq, u64)>,
    /// Whether a line was sent ahead of its prompt, or at one that had yet to turn echo off.
    has_sent_early: bool,
    /// The time of the last input or output.
    active_at: Instant,
}

/// Runs the command until the program ends or its window is closed.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let (mut command, mut name) = command_of(&arguments.command);
    let mut following = Following::join_existing(context, "win").await?;
    let winid = std::env::var("winid").unwrap_or_default();
    if !arguments.command.is_empty() && is_confidential_winid(following.node().state(), &winid) {
        name = COMMAND_PLACEHOLDER.into();
    }
    let directory = apex_client::path::name_of(&context.directory);
    let name = format!("{}/-{name}", directory.trim_end_matches('/'));
    let (buffer, window) = make_window(&mut following, &name, output).await?;
    // Whoever asked for it types there next.
    let address = String::new();
    let show = Change::Show { buffer, address };
    following.propose(vec![show]).await?;
    command.cwd(&context.directory);
    command.env("TERM", "dumb");
    command.env("winid", window.to_string());
    let mut win = Win {
        following,
        window,
        buffer,
        output_at: 0,
        early: None,
        execs: VecDeque::new(),
        pty: Pty::start(command).map_err(CliError::System)?,
        echo: EchoFilter::default(),
        redraws: RedrawFilter::default(),
        mode: None,
        typed: Vec::new(),
        has_sent_early: false,
        active_at: Instant::now(),
    };
    // The mode tells UIs that this process answers every offer, so it comes first.
    win.publish_mode(Some(win.mode_after(""))).await?;
    win.take_commands(Some((NAME, "exec"))).await?;
    let attended = win.attend().await;
    // It may have ended by itself.
    let _killed = win.pty.child.kill();
    let status = win.pty.child.wait().map_err(CliError::System)?;
    if !status.success() {
        output.line(format_args!("win: {status}"))?;
    }
    let freed = win.take_commands(None).await;
    let freed = freed.and(win.publish_mode(None).await);
    let left = win.following.leave().await;
    attended.and(freed).and(left)
}

/// Makes a window, and subscribes to its input.
async fn make_window(
    following: &mut Following,
    name: &str,
    output: &mut Output,
) -> Result<(BufferId, WindowId), CliError> {
    loop {
        // Another `apex win` may choose the same name. Appending nothing leaves its text alone.
        let name = free_name(following.node().state(), name.into());
        let text = String::new();
        let landed = following
            .propose(vec![Change::Append { name, text }])
            .await?;
        let made = landed.first().and_then(|l| Some((l.buffer?, l.window?)));
        let (buffer, window) = made.ok_or(CliError::Unexpected("the request for a window"))?;
        let listen = Topic::WindowInput(window);
        match following.ask("the input request", listen).await {
            Ok(_) => {}
            Err(CliError::Answer(error)) if error.code == ErrorCode::Denied => continue,
            Err(error) => {
                let why = error.words();
                output.line(format_args!("win: password prompts will not work: {why}"))?;
                output.flush()?;
            }
        }
        return Ok((buffer, window));
    }
}

/// Returns a name that no window has: each program has its own.
fn free_name(state: &State, name: String) -> String {
    let numbered = (2..).map(|number| format!("{name}{number}"));
    let mut names = iter::once(name.clone()).chain(numbered);
    names
        .find(|name| state.buffer_named(name).is_none())
        .unwrap_or(name)
}

/// Returns what runs, and what the window is called after.
fn command_of(words: &[String]) -> (CommandBuilder, String) {
    let name = |path: &str| path.rsplit('/').next().unwrap_or_default().to_owned();
    let mut words = words.to_vec();
    if words.is_empty() {
        let shell = std::env::var("SHELL").unwrap_or_else(|_| "sh".into());
        // Lines are edited in the window instead.
        let plain = match name(&shell).as_str() {
            "bash" => Some("--noediting"),
            "zsh" => Some("+Z"),
            _ => None,
        };
        words.extend(iter::once(shell).chain(plain.map(str::to_owned)));
    }
    let name = name(&words[0]);
    let mut builder = CommandBuilder::new("sh");
    builder.args(["-c", "stty iutf8 -echoctl -onlcr; exec \"$@\"", "sh"]);
    builder.args(words);
    (builder, name)
}

impl Win {
    /// Says who takes the commands of the window.
    async fn take_commands(&mut self, taker: Option<(&str, &str)>) -> Result<(), CliError> {
        let op = records::CLAIM.at(self.window).replace(taker).into();
        self.following.request("the setting", op).await
    }

    async fn publish_mode(&mut self, mode: Option<Mode>) -> Result<(), CliError> {
        if std::mem::replace(&mut self.mode, mode) == mode {
            return Ok(());
        }
        let owner = self.following.attachment();
        let input = mode.map(|mode| WinInput::new(owner, mode == Mode::Hidden));
        let op = records::WIN_INPUT.at(self.window).replace(input).into();
        self.following.request("the setting", op).await
    }

    /// Returns the input mode that applies once `output` is printed.
    fn mode_after(&self, output: &str) -> Mode {
        self.pty.echoing().mode(&self.prompt_after(output))
    }

    fn prompt_after(&self, output: &str) -> String {
        let start = self.output_at.saturating_sub(PROMPT_COUNT_MAX);
        let end = self.slice(Span::new(start, self.output_at)) + output;
        end.rsplit('\n').next().unwrap_or_default().into()
    }

    /// Makes the buffer private if it has input that the password prompt is going to read.
    async fn protect_early_input(&mut self) -> Result<(), CliError> {
        let has_input =
            self.has_sent_early || !self.slice(Span::new(self.output_at, u64::MAX)).is_empty();
        let is_private = self.following.node().state().is_private(self.buffer);
        if self.mode != Some(Mode::Hidden) || !has_input || is_private {
            return Ok(());
        }

        let request = CommandRequest::run(Submission {
            window: self.window,
            text: "Private".into(),
            mode: CommandMode::Execute,
        });
        self.following.ask_typed("Private", request).await.map(drop)
    }

    async fn attend(&mut self) -> Result<(), CliError> {
        let mut decoder = Decoder::default();
        let mut printer = Printer::default();
        loop {
            let is_idle = self.active_at.elapsed() >= IDLE_AFTER;
            let mut text = String::new();
            tokio::select! {
                piece = self.pty.output.recv() => {
                    let Some(bytes) = piece else {
                        let rest = self.echo.give_up();
                        return self.print(&rest).await;
                    };
                    self.active_at = Instant::now();
                    let marked = printer.marked(&decoder.decode(&bytes));
                    text = self.echo.filter(&self.redraws.filter(&marked));
                }
                received = self.following.step() => received?,
                () = sleep(if is_idle { IDLE_POLL } else { ACTIVE_POLL }) => {
                    if is_idle {
                        text = self.echo.give_up();
                    }
                }
            }
            self.catch_up();
            // The UI must hide input before the user sees the prompt.
            self.publish_mode(Some(self.mode_after(&text))).await?;
            self.print(&text).await?;
            while let Some(exec) = self.execs.pop_front() {
                self.execute(exec).await?;
            }
            if self.following.node().state().window(self.window).is_none() {
                return Ok(());
            }
            self.catch_up();
            self.protect_early_input().await?;
            self.send_input();
        }
    }

    /// Puts a text where output comes in, before what the user has typed and not sent.
    async fn print(&mut self, text: &str) -> Result<(), CliError> {
        self.catch_up();
        while !self.insert(text).await? {}
        while let Some(early) = self.early {
            if self.move_output_before(early).await? {
                self.early.take_if(|it| *it == early);
            }
        }
        Ok(())
    }

    /// Proposes changes. Returns false if they must be computed and proposed again, because the
    /// leader was away or the user has edited the same text.
    async fn propose(&mut self, changes: Vec<Change>) -> Result<bool, CliError> {
        let outcome = self.following.propose(changes).await;
        self.catch_up();
        match outcome {
            Err(CliError::Refused(
                Refusal::Retry(_) | Refusal::Conflict { .. } | Refusal::Stale { .. },
            )) => {
                sleep(ACTIVE_POLL).await;
                Ok(false)
            }
            outcome => outcome.map(|_| true),
        }
    }

    /// Moves the last output in front of the text that was typed while it was on its way. Moving
    /// the typed text instead would put it after any keys that arrive during the move.
    async fn move_output_before(&mut self, early: Span) -> Result<bool, CliError> {
        let Some(buffer) = self.following.node().state().buffer(self.buffer) else {
            return Ok(true);
        };
        if early.is_empty() || early.q1 >= self.output_at {
            if !early.is_empty() {
                // The user has erased the output.
                self.output_at = self.output_at.min(early.q0);
            }
            return Ok(true);
        }
        let output = Span::new(early.q1, self.output_at);
        let edit = Change::Edit {
            buffer: self.buffer,
            base: buffer.version(),
            splices: vec![
                Splice::new(Span::at(early.q0), self.slice(output)),
                Splice::new(output, ""),
            ],
        };
        self.propose(vec![edit]).await
    }

    /// Returns the change that moves the cursor, if it stands where text comes in.
    fn cursor_at(&self, buffer: &Buffer, at: Span, to: Span) -> Option<Change> {
        let view = ViewId::Body(self.window);
        let is_there = buffer.view(view).is_some_and(|view| view.dot == at);
        is_there.then_some(Change::Select { view, at: to })
    }

    /// Inserts a text at the place of output. A cursor there goes behind it.
    async fn insert(&mut self, text: &str) -> Result<bool, CliError> {
        let Some(buffer) = self.following.node().state().buffer(self.buffer) else {
            return Ok(true);
        };
        if text.is_empty() {
            return Ok(true);
        }
        let at = Span::at(self.output_at);
        let changes = if at.q0 == buffer.text().len() {
            let (name, text) = (buffer.name().to_string(), text.to_owned());
            // The empty edit tells the leader which end is meant, in case the user types meanwhile.
            let version = Change::Edit {
                buffer: self.buffer,
                base: buffer.version(),
                splices: Vec::new(),
            };
            vec![version, Change::Append { name, text }]
        } else {
            let behind = Span::at(at.q0 + text.chars().count() as u64);
            let select = self.cursor_at(buffer, at, behind);
            let edit = Change::Edit {
                buffer: self.buffer,
                base: buffer.version(),
                splices: vec![Splice::new(at, text)],
            };
            [edit].into_iter().chain(select).collect()
        };
        self.propose(changes).await
    }

    /// Carries out a command of the window, unless it is one of apex.
    async fn execute(&mut self, exec: Exec) -> Result<(), CliError> {
        let word = exec.text.split_whitespace().next().unwrap_or_default();
        let is_taken = !is_built_in(word);
        let ms = if is_taken { 1 } else { DECLINED_MS };
        let (id, by) = (exec.id, exec.asked_by);
        let claim = MetaOp::Claim { exec: id, by, ms };
        match self.following.request("the claim", claim).await {
            // The offer has expired, or was meant for another tool.
            Err(CliError::Answer(error)) if error.code == ErrorCode::Denied => return Ok(()),
            claimed => claimed?,
        }
        if !is_taken {
            return Ok(());
        }
        // It is typed for the user, who sees what he has sent.
        let line = format!("{}\n", exec.text.trim_end());
        self.print(&line).await?;
        self.send(&line);
        Ok(())
    }

    /// Follows the entries that have come.
    fn catch_up(&mut self) {
        while let Some(record) = self.following.take_record() {
            self.follow(&record);
        }
    }

    /// Moves the place of output with an edit: behind what this command wrote, before what others
    /// did. Keeps the commands of the window.
    fn follow(&mut self, record: &SharedRecord) {
        match &record.entry.op {
            Op::Meta(MetaOp::Offer(exec)) if exec.view.window() == Some(self.window) => {
                self.execs.push_back((**exec).clone());
            }
            Op::Buffer(BufferOp::Edit { splices, .. })
                if record.shard == Shard::Buffer(self.buffer) =>
            {
                let me = self.following.attachment();
                let origin = record.entry.origin.as_ref();
                if origin.is_none_or(|origin| origin.author != me) {
                    self.typed
                        .push((record.entry.seq, splices.iter().map(Splice::count).sum()));
                }
                match &**splices {
                    [own, ..] if origin.is_some_and(|origin| origin.author == me) => {
                        self.follow_own(own);
                    }
                    splices => {
                        let map = |q, bias| edit::map(splices, q, bias);
                        self.output_at = map(self.output_at, Bias::Left);
                        self.early = self.early.map(|early| {
                            Span::new(map(early.q0, Bias::Left), map(early.q1, Bias::Right))
                        });
                    }
                }
            }
            _ => {}
        }
        // What an undo did, its entry does not say.
        let buffer = self.following.node().state().buffer(self.buffer);
        let len = buffer.map_or(0, |buffer| buffer.text().len());
        self.output_at = self.output_at.min(len);
    }

    fn follow_own(&mut self, own: &Splice) {
        if let Some(early) = self.early {
            self.output_at = early.q0;
        }
        let is_early = own.at.is_empty() && own.at.q0 > self.output_at;
        self.early = is_early.then(|| Span::new(self.output_at, own.at.q0));
        let from = self.output_at.max(own.at.q0);
        self.output_at = edit::map(slice::from_ref(own), from, Bias::Right);
    }

    fn slice(&self, span: Span) -> String {
        let buffer = self.following.node().state().buffer(self.buffer);
        buffer.map_or_else(String::new, |buffer| {
            buffer.text().slice(span.clamped(buffer.text().len()))
        })
    }

    /// Sends direct keys and the complete lines after the output, in the order they were typed.
    fn send_input(&mut self) {
        while let Some(bytes) = self.following.take_piece() {
            if let Some(keys) = Keys::decode(&bytes) {
                self.send_keys(&keys);
            }
        }
        self.typed.clear();
        let unsent = self.slice(Span::new(self.output_at, u64::MAX));
        if let Some(end) = unsent.rfind('\n') {
            let prompt = self.prompt_after("");
            let has_several = unsent[..end].contains('\n');
            self.has_sent_early = prompt.is_empty() || asks_for_secret(&prompt) || has_several;
            self.output_at += unsent[..=end].chars().count() as u64;
            self.send(&unsent[..=end]);
        }
    }

    /// Sends the text typed before some keys, then the keys. An interrupt discards that text.
    fn send_keys(&mut self, keys: &Keys) {
        let later = self.typed.iter().filter(|(seq, _)| *seq > keys.after);
        let later_count: u64 = later.map(|(_, count)| count).sum();
        let buffer = self.following.node().state().buffer(self.buffer);
        let len = buffer.map_or(0, |buffer| buffer.text().len());
        let end = len.saturating_sub(later_count).max(self.output_at);
        let earlier = self.slice(Span::new(self.output_at, end));
        self.output_at = end;
        if keys.text != INTERRUPT {
            self.send(&earlier);
        }
        self.pty.write(&keys.text);
    }

    /// Sends text that the window already shows.
    fn send(&mut self, text: &str) {
        self.active_at = Instant::now();
        self.echo
            .expect(&Printer::default().plain(text), self.pty.echoing());
        self.redraws.note_input(text);
        self.pty.write(text);
    }
}

/// Makes text of what programs print for a terminal: without escape sequences, carriage returns,
/// bells and zeros.
#[derive(Debug, Default)]
struct Printer {
    sequence: Sequence,
}

/// Where in an escape sequence it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Sequence {
    #[default]
    None,
    /// Behind an escape.
    Escape,
    /// In one that ends with a letter.
    Control,
    /// In one that ends with a bell, or with an escape and a backslash.
    Text,
}

impl Printer {
    fn plain(&mut self, printed: &str) -> String {
        self.marked(printed).replace(['\r', '\x1b'], "")
    }

    /// Like [`Self::plain`], but keeps carriage returns and the first character of each sequence.
    fn marked(&mut self, printed: &str) -> String {
        let mut text = String::with_capacity(printed.len());
        for c in printed.chars() {
            self.sequence = match (self.sequence, c) {
                (Sequence::None | Sequence::Text, '\x1b') => {
                    text.push(c);
                    Sequence::Escape
                }
                (Sequence::None, c) => {
                    if matches!(c, '\n' | '\t' | '\r') || !c.is_control() {
                        text.push(c);
                    }
                    Sequence::None
                }
                (Sequence::Escape, '[') => Sequence::Control,
                (Sequence::Escape, ']' | 'P') => Sequence::Text,
                (Sequence::Escape, _) | (Sequence::Text, '\x07') => Sequence::None,
                (Sequence::Control, '@'..='~') => Sequence::None,
                (sequence, _) => sequence,
            };
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_for_a_terminal_is_left_out() {
        let mut printer = Printer::default();
        let printed = "a\r\n\x1b[1;31mred\x1b[0m\x1b]0;title\x07\tb\x1b]7;x\x1b\\c\0\x07";
        assert_eq!(printer.plain(printed), "a\nred\tbc");
        let pieces = printed.chars().map(|c| printer.plain(&c.to_string()));
        assert_eq!(pieces.collect::<String>(), "a\nred\tbc");
    }
}
