//! `apex term`: starts, types into and reads terminals, with or without a UI.

mod wait;

use std::ffi::{OsStr, OsString};
use std::io::Read as _;
use std::os::unix::ffi::OsStringExt as _;

use apex_client::path::name_of;
use apex_replica::ids::{SERVER, Shard, TermId, ViewId, WindowId};
use apex_replica::limits;
use apex_replica::model::proposal::Change;
use apex_replica::model::term::{SIZE_MAX, Term, mode};
use apex_replica::protocol::request::{Request, TerminalRequest};
use apex_replica::protocol::terminal::Input;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, Run};
use apex_replica::replica::windows;
use apex_replica::text::Span;
use apex_replica::text::name::quote;
use apex_ui_model::input::key::{Code, Key};
use serde_json::{Value, json};

use crate::ask::{Asker, Context, Missing};
use crate::daemon::start_for_terminals;
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, table};
use crate::project::{Need, Subject};

/// The most bytes read from standard input.
const INPUT_LEN_MAX: u64 = 16 << 20;

/// Starts, types into and reads terminals. No UI is needed.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Prints JSON.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Starts a terminal in the current directory and prints its window number.
    New(NewArguments),
    /// Lists the terminals: window, state, directory and command.
    Ls,
    /// Types a line, keys or standard input into a terminal.
    Send(SendArguments),
    /// Prints a terminal's scrollback and screen.
    Read {
        /// The terminal's window number.
        window: u64,
        /// Omits the scrollback.
        #[arg(long)]
        screen: bool,
        /// Prints only the last COUNT lines.
        #[arg(long, value_name = "COUNT")]
        lines: Option<usize>,
    },
    Wait(wait::Arguments),
}

#[derive(Debug, clap::Args)]
struct NewArguments {
    /// The width until a UI shows the terminal.
    #[arg(long, default_value_t = 80, value_parser = size_parser())]
    columns: u16,
    /// The height until a UI shows the terminal.
    #[arg(long, default_value_t = 24, value_parser = size_parser())]
    rows: u16,
    /// A shell command, or a program and its arguments (default: $SHELL).
    #[arg(trailing_var_arg = true)]
    command: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
struct SendArguments {
    /// The terminal's window number.
    window: u64,
    /// The line to type. Without it or --key, standard input is sent unchanged.
    text: Vec<OsString>,
    /// Does not press Enter after the text.
    #[arg(short, long)]
    no_enter: bool,
    /// Presses a key such as Ctrl-C, Esc or Up after the text, instead of Enter. May be repeated.
    #[arg(short, long, value_parser = Key::parse)]
    key: Vec<Key>,
}

impl Arguments {
    pub(super) fn need(&self, context: &Context) -> Need {
        let subject = match &self.command {
            Command::New(_) => return Subject::Nothing.opening(),
            Command::Ls => Subject::Nothing,
            Command::Send(SendArguments { window, .. })
            | Command::Read { window, .. }
            | Command::Wait(wait::Arguments { window, .. }) => Subject::Number(*window),
        };
        subject.existing(start_for_terminals(context))
    }
}

fn size_parser() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(2..=i64::from(SIZE_MAX))
}

pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut following = if matches!(arguments.command, Command::New(_)) {
        Following::join(
            Asker::connect(context, Missing::Start).await?,
            context,
            "term",
        )
        .await?
    } else {
        join(context, start_for_terminals(context)).await?
    };
    let result = act(context, &mut following, arguments, output).await;
    // The result stands even if the daemon has stopped since.
    drop(following.leave().await);
    result
}

async fn join(context: &Context, missing: Missing) -> Result<Following, CliError> {
    let mut asker = Asker::connect(context, missing).await?;
    asker.check_session(context).await?;
    Following::join(asker, context, "term").await
}

async fn act(
    context: &Context,
    following: &mut Following,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let (value, text) = match &arguments.command {
        Command::New(new) => {
            let window = start(context, following, new).await?;
            (
                describe(window, find(following, window)?.1),
                format!("{window}\n"),
            )
        }
        Command::Ls => list(context, following).await?,
        Command::Send(input) => {
            let len = send(following, input).await?;
            (
                json!({ "window": input.window, "bytes": len }),
                String::new(),
            )
        }
        Command::Read {
            window,
            screen,
            lines,
        } => {
            let (_, term) = find(following, *window)?;
            let text = term.text().text().slice(range(term, *screen));
            let all: Vec<_> = text.trim_end_matches('\n').lines().collect();
            let last = &all[all.len().saturating_sub(lines.unwrap_or(usize::MAX))..];
            let text: String = last.iter().flat_map(|line| [*line, "\n"]).collect();
            let mut value = describe(*window, term);
            value["text"] = text.as_str().into();
            (value, text)
        }
        Command::Wait(wait) => {
            return wait::run(context, following, wait, arguments.json, output).await;
        }
    };
    if arguments.json {
        output.json(&value)
    } else {
        output.text(&text)
    }
}

fn find(following: &Following, window: u64) -> Result<(TermId, &Term), CliError> {
    let state = following.node().state();
    let body = state.buffer_of(ViewId::Body(WindowId::new(window)));
    body.and_then(|id| Some((id.term(), state.term(id.term())?)))
        .ok_or_else(|| {
            let message = format!("there is no terminal in window {window}; see `apex term ls`");
            CliError::Answer(ErrorMessage::new(ErrorCode::NotFound, message))
        })
}

fn range(term: &Term, is_screen_only: bool) -> Span {
    Span::new(
        if is_screen_only { term.screen() } else { 0 },
        term.text().text().len(),
    )
}

fn describe(window: u64, term: &Term) -> Value {
    json!({
        "window": window,
        "command": term.command,
        "directory": term.cwd,
        "title": term.title,
        "columns": term.columns,
        "rows": term.rows.len(),
        "running": term.is_running(),
        "busy": term.is_running() && term.has(mode::JOBS),
        "status": term.exit,
    })
}

/// Lists the terminals of the session, and of the other projects.
async fn list(context: &Context, following: &Following) -> Result<(Value, String), CliError> {
    let (mut values, mut rows) = (Vec::new(), Vec::new());
    add_terminals(following, &mut values, &mut rows);

    let mut idle = None;
    for other in context.other_sessions() {
        let mut asker = match idle.take() {
            Some(asker) => asker,
            None => Asker::connect(&other, Missing::Fail).await?,
        };
        // Joining a session would start its tools.
        let windows = asker.windows(&other).await?;
        if !windows.iter().any(|window| window.is_terminal) {
            idle = Some(asker);
            continue;
        }
        let following = Following::join(asker, &other, "term").await?;
        add_terminals(&following, &mut values, &mut rows);
        following.leave().await?;
    }
    Ok((values.into(), table(&rows)))
}

fn add_terminals(following: &Following, values: &mut Vec<Value>, rows: &mut Vec<[String; 4]>) {
    let state = following.node().state();
    for (id, term) in state.terms() {
        if let Some(window) = state.windows_of(id.text()).next() {
            let state = term
                .exit
                .map_or("running".into(), |code| format!("exited:{code}"));
            rows.push([
                window.to_string(),
                state,
                term.cwd.clone(),
                term.command.clone(),
            ]);
            values.push(describe(window.raw(), term));
        }
    }
}

async fn start(
    context: &Context,
    following: &mut Following,
    new: &NewArguments,
) -> Result<u64, CliError> {
    let words: Vec<String> = new.command.iter().map(name_of).collect();
    let run = Run {
        directory: name_of(&context.directory),
        command: match &words[..] {
            [line] => line.clone(),
            words => words
                .iter()
                .map(|word| quote(word))
                .collect::<Vec<_>>()
                .join(" "),
        },
        input: String::new(),
        environment: Vec::new(),
    };
    let (what, columns, rows) = ("the request for a terminal", new.columns, new.rows);
    let message = TerminalRequest::Open(run, (columns, rows));
    let Answer::Opened { buffer, .. } = following.ask(what, message).await? else {
        return Err(CliError::Unexpected(what));
    };
    // A user who is typing keeps the focus.
    let node = following.node();
    let has_ui = node
        .log()
        .lease(Shard::Layout)
        .is_some_and(|lease| lease.holder != SERVER);
    let focus = windows::focus_view(node)
        .and_then(ViewId::window)
        .filter(|_| has_ui);
    let focus = focus.and_then(|window| node.state().buffer_of(ViewId::Body(window)));
    let show = |buffer| Change::Show {
        buffer,
        address: String::new(),
    };
    let both = [buffer].into_iter().chain(focus).map(show).collect();
    let mut landed = following.propose(both).await;
    let is_closed = |id| following.node().state().buffer(id).is_none();
    if landed.is_err() && focus.is_some_and(is_closed) {
        landed = following.propose(vec![show(buffer)]).await;
    }
    let landed = landed?;
    let window = landed.first().and_then(|landed| landed.window);
    Ok(window.ok_or(CliError::Unexpected(what))?.raw())
}

/// Returns the number of bytes, once the daemon has accepted them.
async fn send(following: &mut Following, input: &SendArguments) -> Result<usize, CliError> {
    let (term, &Term { modes, .. }) = find(following, input.window)?;
    let mut bytes = input.text.join(OsStr::new(" ")).into_vec();
    bytes.extend(input.key.iter().flat_map(|key| key.encode(modes)));
    if input.key.is_empty() && input.text.is_empty() {
        let mut stdin = std::io::stdin().take(INPUT_LEN_MAX + 1);
        if stdin.read_to_end(&mut bytes).map_err(CliError::System)? as u64 > INPUT_LEN_MAX {
            return Err(CliError::Usage(
                "nothing was sent: the input exceeds 16 MiB".into(),
            ));
        }
    } else if input.key.is_empty() && !input.no_enter {
        bytes.extend(Key::new(Code::Enter).encode(modes));
    }
    for piece in bytes.chunks(limits::PIECE_LEN_MAX) {
        let input = Input {
            term,
            position: None,
            bytes: piece.to_vec().into(),
            wants_reply: true,
        };
        following
            .ask(
                "the input",
                Request::Terminal(TerminalRequest::Input(input)),
            )
            .await?;
    }
    Ok(bytes.len())
}
