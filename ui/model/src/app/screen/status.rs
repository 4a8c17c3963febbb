//! Chooses the text for the row of messages.

use apex_replica::ids::{SERVER, ViewId};
use apex_replica::model::decoration::Kind;
use apex_replica::replica::sharing;
use apex_replica::text::Span;

use super::advice::Advisor;
use crate::app::bindings::Bindings;
use crate::app::terminal::{self, copy, win};
use crate::app::tools::questions::{self, Reminder};
use crate::app::windows::panel::running_commands;
use crate::app::workspace::session::TAKE_OVER_HINT;
use crate::app::workspace::{Topic, Workspace};
use crate::input::Input;
use crate::view::{Status, diagnostics};

/// How long the status mentions a window that was not given the focus.
const BACKGROUND_MS: u64 = 10_000;

/// The texts that other parts have for the row.
#[derive(Debug)]
pub(crate) struct Candidates {
    pub(crate) notice: Option<Status>,
    /// Whether an unread notice is a warning, or worse.
    pub(crate) has_warning_notice: bool,
    /// Whether the user's last input ran a tool's command, which the notice may answer.
    pub(crate) awaits_tool: bool,
    /// About the connection or lost text.
    pub(crate) warning: Option<String>,
    pub(crate) progress: Option<String>,
    /// Says what to do with the focused file, and hides notices that are not warnings.
    pub(crate) hint: Option<String>,
    /// Whether the selections are the lines of one block.
    pub(crate) is_block: bool,
}

/// Chooses the most important thing to show.
pub(crate) fn line(
    ws: &Workspace,
    bindings: &Bindings,
    advisor: &mut Advisor<'_>,
    candidates: Candidates,
) -> Status {
    let Candidates {
        notice,
        has_warning_notice,
        awaits_tool,
        warning,
        progress,
        hint,
        is_block,
    } = candidates;

    let is_urgent = has_warning_notice && notice.is_some();
    let has_answer = awaits_tool && notice.is_some() && !ws.session.is_acme();
    let place = background_status(ws);
    let has_place = place.is_some();
    let notice = match (place, notice) {
        (Some(place), Some(notice)) => Some(Status {
            text: format!("{place} | {}", notice.text),
            ..notice
        }),
        (place, notice) => notice.or(place.map(plain)),
    };
    // The title of a terminal must not hide the notices of its programs.
    let focus = if notice.is_some() && terminal::has_focus(ws) {
        None
    } else {
        focus_status(ws, advisor)
    };
    if let Some(mut status) = urgent_status(ws, advisor, warning, progress).or(focus.map(plain)) {
        if let Some(hint) = hint.filter(|_| !status.is_alarm) {
            let separator = if status.text.is_empty() { "" } else { " | " };
            status.text = format!("{}{separator}{hint}", status.text);
        }
        return status;
    }
    let notice = if is_urgent {
        notice
    } else {
        hint.map(plain).or(notice)
    };
    let notice = notice.or_else(|| reminder(ws, bindings, advisor).map(plain));
    let annotation = selection_count(ws)
        .filter(|_| !is_block)
        .or_else(|| diagnostic_status(ws))
        .map(plain);
    let commands = running_commands(ws);
    match (notice, annotation.or_else(|| annotation_status(ws))) {
        (Some(notice), _) if is_urgent || has_place => notice,
        (Some(notice), Some(annotation)) if has_answer => {
            plain(format!("{} | {}", notice.text, annotation.text))
        }
        (_, Some(annotation)) => annotation,
        (Some(notice), None) if commands.is_empty() => notice,
        (Some(notice), None) => plain(format!("{commands} | {}", notice.text)),
        (None, None) => plain(commands),
    }
}

/// Reminds the user of unanswered questions.
fn reminder(ws: &Workspace, bindings: &Bindings, advisor: &mut Advisor<'_>) -> Option<String> {
    let Reminder {
        problem, command, ..
    } = questions::reminder(ws)?;
    if ws.geometry.options.has_status_row {
        return Some(advisor.reword(&format!("{problem}; see `{command}`")));
    }
    Some(format!(
        "{problem} ({}{command})",
        command_key(ws, bindings)
    ))
}

/// Returns what the user types before the name of a command.
fn command_key(ws: &Workspace, bindings: &Bindings) -> String {
    if ws.has_vim_keys() {
        return ":".into();
    }
    let key = bindings.key_for(ws, &Input::action("command-line"));
    key.map(|key| key + " ").unwrap_or_default()
}

const fn plain(text: String) -> Status {
    let is_alarm = false;
    Status { text, is_alarm }
}

const fn alarm(text: String) -> Status {
    let is_alarm = true;
    Status { text, is_alarm }
}

/// Returns a status that hides notices, annotations and running commands.
fn urgent_status(
    ws: &Workspace,
    advisor: &mut Advisor<'_>,
    warning: Option<String>,
    progress: Option<String>,
) -> Option<Status> {
    if !ws.message.text.is_empty() {
        let mut text = ws.relative(&ws.message.text);
        if ws.topic != Some(Topic::Output) {
            text = advisor.reword(&text);
        }
        let is_alarm = ws.message.is_alarm;
        return Some(Status { text, is_alarm });
    }
    if !ws.session.is_attached() {
        return Some(plain("attaching".into()));
    }
    if let Some(status) = warning.map(alarm).or(progress.map(plain)) {
        return Some(status);
    }
    if ws.session.is_viewer() {
        return copy::is_active(ws).then(|| plain(copy::HINT.into()));
    }
    if !ws.session.client.can_lead() {
        let text = advisor.with_step(&ws.session.watching(), TAKE_OVER_HINT, "take-over");
        return Some(alarm(text));
    }
    let terminal = ws.focus.and_then(|view| ws.terminal(view));
    if let Some(warning) = terminal.and_then(|(id, _)| ws.session.delivery.warning(id)) {
        return Some(alarm(warning));
    }
    if let Some(warning) = ws.focus.and_then(|view| win::warning(ws, view)) {
        return Some(alarm(warning.into()));
    }
    if copy::is_active(ws) {
        return Some(plain(copy::HINT.into()));
    }
    if ws.focus.is_some_and(|view| win::is_input_hidden(ws, view)) {
        return Some(alarm(
            "hidden input: keys go directly to the program".into(),
        ));
    }
    None
}

fn background_status(ws: &Workspace) -> Option<String> {
    let place = ws
        .causes
        .background
        .filter(|it| ws.now < it.since.after(BACKGROUND_MS))?;
    let view = ViewId::Body(place.window);
    let name = ws.relative(ws.state().shown_name(ws.text(view)?.0));
    match place.line {
        Some(line) => Some(format!(
            "did not go to {name}:{line} while you were busy here; ask again to go there"
        )),
        None if ws.focus == Some(view) => None,
        None => Some(format!("{name} is open in the background")),
    }
}

fn selection_count(ws: &Workspace) -> Option<String> {
    let count = ws.selections(ws.focus?).len();
    (count > 1).then(|| format!("{count} selections; Esc keeps one"))
}

/// Describes the focused view if it is a terminal or a buffer that this UI does not lead.
fn focus_status(ws: &Workspace, advisor: &mut Advisor<'_>) -> Option<String> {
    let view = ws.focus.filter(|_| !ws.session.is_viewer())?;
    if let Some((_, term)) = ws.terminal(view) {
        if terminal::copies_on_ctrl_c(ws) {
            return Some("Ctrl-C copies the selection; a second Ctrl-C interrupts".into());
        }
        if ws.has_panes() && terminal::selection(ws).is_some() {
            return Some(advisor.reword("Ctrl-C would interrupt; to copy, choose `Snarf`"));
        }

        // While the program runs, this is the title that it has chosen.
        let text = terminal::status(ws, term);
        return Some(if term.is_running() {
            text
        } else {
            advisor.reword(&text)
        });
    }
    let leader = ws.session.leader_of(ws.state().buffer_of(view)?);
    if leader == SERVER && ws.session.is_leading() {
        return Some("this file is being read".into());
    }
    (leader != ws.node().attachment() && !sharing::shares(ws.state(), leader)).then(|| {
        format!(
            "this buffer is led by {}; type to request it",
            ws.session.name_of(leader)
        )
    })
}

/// Returns the most severe diagnostic at the cursor, which may not fit at the end of its line.
fn diagnostic_status(ws: &Workspace) -> Option<String> {
    let (id, _, view) = ws.text(ws.focus?)?;
    let layers = diagnostics::layers(&ws.decorations, id);
    let items = layers.flat_map(|layer| layer.touching(Span::at(view.dot.q0)));
    let diagnostics = items.filter_map(|item| match item.kind {
        Kind::Diagnostic(severity) => Some((severity, item.text.lines().next()?)),
        _ => None,
    });
    diagnostics
        .max()
        .map(|(severity, line)| format!("{}: {line}", severity.name()))
}

/// Returns the most severe annotation at the cursor.
fn annotation_status(ws: &Workspace) -> Option<Status> {
    let (_, buffer, view) = ws.text(ws.focus?)?;
    let q = view.dot.q0;
    let layers = buffer.layers();
    let (_, worst) = layers
        .flat_map(|(_, _, layer)| layer.touching(Span::at(q)))
        .filter(|(_, note)| !note.message.is_empty())
        .max_by_key(|(_, note)| note.severity)?;
    let line = worst.message.lines().next().unwrap_or_default();
    Some(plain(line.to_owned()))
}
