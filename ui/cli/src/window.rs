//! `apex window`: what a script does with windows: it reads and writes them, selects, executes and
//! looks texts up in them, and hears what happens to them.

mod events;
pub(crate) mod exec;

use std::io::Read as _;

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::{Buffer, View};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::preset;
use apex_replica::model::proposal::{Change, Refusal};
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{Answer, ErrorCode};
use apex_replica::replica::node::Node;
use apex_replica::replica::tag_text::split_tag;
use apex_replica::replica::windows::tags;
use apex_replica::sam::address::{self, AddressError};
use apex_replica::text::edit::Splice;
use apex_replica::text::{Decoder, Span, Text, encode};
use serde::Serialize;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain, table};
use crate::project::Subject;

/// The variable in which a command finds the window where it was executed.
const WINDOW: &str = "winid";

/// Reads, edits and runs commands in windows, for scripts.
///
/// ADDRESS is a sam address, as in the Edit command: `12`, `#34`, `/word/`, `3,7`, `.` for the
/// selection, `,` for the whole buffer, `$` for its end.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The window number (default: $winid, the window that the script was started from).
    #[arg(long, short, value_name = "NUMBER", global = true)]
    window: Option<u64>,
    #[command(subcommand)]
    deed: Deed,
}

#[derive(Debug, clap::Subcommand)]
enum Deed {
    /// Lists the windows.
    Ls {
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Prints the window's text, or the range at an address.
    Read {
        /// The range (default: the whole buffer).
        #[arg(allow_hyphen_values = true)]
        address: Option<String>,
    },
    /// Replaces the window's text, or the range at an address, with standard input.
    Write {
        /// The range (default: the whole buffer).
        #[arg(allow_hyphen_values = true)]
        address: Option<String>,
    },
    /// Selects the range at an address, or prints the current selection as `#FROM,#TO`.
    Select {
        /// The range to select.
        #[arg(allow_hyphen_values = true)]
        address: Option<String>,
    },
    /// Prints the window's tag, or replaces the part after the `|` with TEXT.
    Tag {
        /// The text.
        text: Option<String>,
    },
    /// Executes a command in the window, like a middle click.
    ///
    /// Waits for a built-in command or a pipe, prints its output and fails if it fails. A shell
    /// command is only started, and its output goes to +Errors.
    Exec {
        /// Waits for a shell command too, and exits with its status.
        #[arg(long)]
        wait: bool,
        /// The command and its arguments.
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        #[arg(value_parser = super::place::name_parser())]
        command: Vec<String>,
    },
    /// Opens or searches for TEXT from the window, like a right click.
    Look {
        /// The text.
        #[arg(value_parser = super::place::name_parser())]
        text: String,
    },
    /// Closes the window unless it has unsaved changes, or the only copy of a deleted file.
    Del {
        /// Closes it even then, and discards the text.
        #[arg(long)]
        force: bool,
    },
    /// Prints window events as they happen: new, del, put, get, exec and look.
    Events {
        /// Prints one JSON object per line.
        #[arg(long)]
        json: bool,
    },
}

impl Arguments {
    pub(super) fn subject(&self) -> Subject {
        match self.deed {
            Deed::Ls { .. } | Deed::Events { .. } => Subject::Nothing,
            _ => self.window.map_or(Subject::Nothing, Subject::Number),
        }
    }
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    match arguments.deed {
        Deed::Ls { json } => return list(context, json, output).await,
        Deed::Events { json } => return events::run(context, json, output).await,
        _ => {}
    }

    let mut following = Following::join_existing(context, "window").await?;
    let done = act(&mut following, arguments, output).await;
    let left = following.leave().await;
    done.and(left)
}

async fn act(
    following: &mut Following,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let window = window_of(following.node(), arguments.window)?;
    let body = ViewId::Body(window);
    match &arguments.deed {
        Deed::Read { address } => {
            let (_, buffer, at) = part(following.node(), body, address.as_deref(), ",")?;
            output.bytes(&encode(&buffer.text().slice(at)))
        }
        Deed::Write { address } => {
            let text = standard_input()?;
            let (id, buffer, at) = part(following.node(), body, address.as_deref(), ",")?;
            let at = buffer.text().after_bom(at);
            let change = edit(
                (id, buffer),
                at,
                buffer.text().strip_extra_bom(at.q0, &text),
            );
            following.propose(vec![change]).await.map(drop)
        }
        Deed::Select { address: None } => {
            let (_, _, at) = part(following.node(), body, None, ".")?;
            output.line(format_args!("#{},#{}", at.q0, at.q1))
        }
        Deed::Select { address } => {
            let (_, _, at) = part(following.node(), body, address.as_deref(), ".")?;
            select(following, body, at).await
        }
        Deed::Tag { text: None } => output.line(tag_of(following.node(), window)),
        Deed::Tag { text: Some(text) } => {
            let (id, buffer, all) = part(following.node(), ViewId::Tag(window), None, ",")?;
            let tag = buffer.text().to_string();
            let editors = split_tag(&tag).map_or(0, |(left, _)| left.chars().count());
            let from = (editors as u64 + 1).min(all.q1);
            let change = edit((id, buffer), Span::new(from, all.q1), &format!(" {text}"));
            following.propose(vec![change]).await.map(drop)
        }
        Deed::Exec { wait, command } => {
            let (text, mode) = (
                command.join(" "),
                if *wait { Mode::Wait } else { Mode::Execute },
            );
            exec::run(following, Submission { window, text, mode }, output).await
        }
        Deed::Look { text } => {
            let (text, mode) = (text.clone(), Mode::Look);
            exec::run(following, Submission { window, text, mode }, output).await
        }
        Deed::Del { force: true } => {
            let (text, mode) = ("Delete".into(), Mode::Execute);
            exec::run(following, Submission { window, text, mode }, output).await
        }
        Deed::Del { force: false } => close(following, window).await,
        Deed::Ls { .. } | Deed::Events { .. } => Ok(()),
    }
}

/// Closes a window unless that loses its text. The leader checks for unsaved changes, but cannot
/// see the disk.
async fn close(following: &mut Following, window: WindowId) -> Result<(), CliError> {
    if let Some(path) = file_behind_last_window(following.node(), window) {
        let query = DaemonRequest::ExistingFiles(vec![path.clone()]);
        let message = query;
        let found = following.ask("the path lookup", message).await?;
        if matches!(found, Answer::Lines(paths) if paths.is_empty()) {
            let message = format!(
                "{path} was deleted on disk, and this window has its only copy; \
                 save it with `apex put --force`, or discard it with `del --force`"
            );
            return Err(CliError::Refused(Refusal::Refused(message)));
        }
    }
    following
        .propose(vec![Change::Close(window)])
        .await
        .map(drop)
}

/// Returns the file that has to hold a window's text once the window is closed.
fn file_behind_last_window(node: &Node, window: WindowId) -> Option<String> {
    let state = node.state();
    let id = state.buffer_of(ViewId::Body(window))?;
    if !state.own_windows_of(id).eq([window]) {
        return None;
    }
    state.buffer(id)?.stored_copy().map(String::from)
}

/// Sets a selection, or fails: the script's next command would otherwise act on other text.
async fn select(following: &mut Following, view: ViewId, at: Span) -> Result<(), CliError> {
    // Only a file's selection is postponed, and a program can move any other again at once.
    let is_selected = |node: &Node| {
        let buffer = node
            .state()
            .buffer_of(view)
            .and_then(|id| node.state().buffer(id));
        buffer.is_none_or(|it| it.kind() != BufferKind::File)
            || node.view(view).is_ok_and(|it| it.dot == at)
    };
    following.propose(vec![Change::Select { view, at }]).await?;
    if !is_selected(following.node()) {
        following.await_keyboard().await;
    }
    if is_selected(following.node()) {
        return Ok(());
    }
    let message = "nothing was selected, because the user is typing; try again later";
    Err(exec::failure(ErrorCode::Retry, message))
}

/// Returns the window that is meant.
fn window_of(node: &Node, given: Option<u64>) -> Result<WindowId, CliError> {
    let inherited = || std::env::var(WINDOW).ok()?.parse().ok();
    let number = given.or_else(inherited).ok_or_else(|| {
        let words = format!(
            "no window given; use -w NUMBER, or run this from a window, which sets ${WINDOW}"
        );
        CliError::Usage(words)
    })?;
    let window = WindowId::new(number);
    let is_here = node.state().window(window).is_some();
    is_here.then_some(window).ok_or_else(|| {
        CliError::Usage(format!("there is no window {number}; see `apex window ls`"))
    })
}

/// Returns the text of a view, and what is at an address of it.
fn part<'a>(
    node: &'a Node,
    view: ViewId,
    address: Option<&str>,
    default: &str,
) -> Result<(BufferId, &'a Buffer, Span), CliError> {
    let state = node.state();
    let found = state.buffer_of(view);
    let found = found.and_then(|id| Some((id, state.buffer(id)?)));
    let (id, buffer) = found.ok_or(CliError::Unexpected("the buffer request"))?;
    let dot = buffer
        .view(view)
        .map_or(Span::default(), |View { dot, .. }| dot);
    let address = address.unwrap_or(default);
    let at = resolve(node, buffer.text(), dot, address);
    let at = at.map_err(|error| CliError::Usage(format!("{address}: {error}")))?;
    Ok((id, buffer, at))
}

/// Resolves an address in the session's dialect and prints any warning to standard error.
pub(super) fn resolve(
    node: &Node,
    text: &Text,
    dot: Span,
    address: &str,
) -> Result<Span, AddressError> {
    let dialect = preset::dialect(node.state());
    if let Some(warning) = address::user::warning(address, dialect) {
        complain(&format!("apex: {warning}\n"));
    }
    address::user::resolve(text, dot, address, dialect)
}

fn edit((id, buffer): (BufferId, &Buffer), at: Span, text: &str) -> Change {
    Change::Edit {
        buffer: id,
        base: buffer.version(),
        splices: vec![Splice::new(at, text)],
    }
}

fn standard_input() -> Result<String, CliError> {
    let mut bytes = Vec::new();
    let read = std::io::stdin().lock().read_to_end(&mut bytes);
    read.map_err(CliError::System)?;
    let mut decoder = Decoder::default();
    let text = decoder.decode(&bytes);
    Ok(text + &decoder.finish())
}

fn tag_of(node: &Node, window: WindowId) -> String {
    tags::text(node, window).unwrap_or_default()
}

#[derive(Serialize)]
struct WindowJson {
    id: u64,
    /// From 0, left to right; in it from 0, top to bottom.
    column: usize,
    index: usize,
    name: String,
    tag: String,
    buffer: u64,
    /// Code points.
    length: u64,
    is_modified: bool,
    /// The first one that is selected, and the one behind the last.
    selection: [u64; 2],
    session: String,
}

async fn list(context: &Context, is_json: bool, output: &mut Output) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let mut windows = Vec::new();
    for session in asker.listed_sessions(context).await? {
        windows.extend(
            asker
                .windows(&session)
                .await?
                .into_iter()
                .map(|window| WindowJson {
                    id: window.id.raw(),
                    column: window.column,
                    index: window.index,
                    name: window.name,
                    tag: window.tag,
                    buffer: window.buffer.raw(),
                    length: window.len,
                    is_modified: window.is_modified,
                    selection: [window.selection.q0, window.selection.q1],
                    session: session.session.clone(),
                }),
        );
    }
    if is_json {
        return output.json(&windows);
    }
    let head = ["WINDOW", "COLUMN", "LENGTH", "NAME"].map(str::to_owned);
    let row = |window: &WindowJson| {
        let WindowJson {
            id, column, length, ..
        } = window;
        let name = window.name.clone();
        [id.to_string(), column.to_string(), length.to_string(), name]
    };
    let rows: Vec<_> = std::iter::once(head)
        .chain(windows.iter().map(row))
        .collect();
    output.text(&table(&rows))
}
