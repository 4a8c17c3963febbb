//! The items of the built-in pickers: windows, rows and sessions.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use apex_commands::exec;
use apex_config::settings::Setting;
use apex_replica::ids::{Version, ViewId, WindowId};
use apex_replica::model::entry::{AttachmentKind, BufferKind};
use apex_replica::model::panel::{self, COLUMN_SEPARATOR};
use apex_replica::protocol::SessionInfo;
use apex_replica::protocol::overlay::{Item, Location};
use apex_replica::protocol::presence::Participant;
use apex_replica::sort::Sort;

use super::list::item;
use crate::app::editor::complete::{common_prefix, split_path};
use crate::app::presence;
use crate::app::table::ArgumentPrompt;
use crate::app::terminal::attention;
use crate::app::tools::buttons::ToolButton;
use crate::app::tools::rows;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::names;
use crate::input::Input;
use crate::layout::differences::AFTER;

/// What choosing an item does.
#[derive(Clone, Debug)]
pub(super) enum Target {
    /// Runs an action or command. A command that requires arguments prompts for them first.
    Input {
        input: Input,
        arguments: &'static str,
    },
    /// Asks for a row's argument, and then runs it.
    Ask(Box<ArgumentPrompt>),
    /// Gives a setting its next choice, or prompts for a value.
    Setting(&'static Setting),
    Window(WindowId),
    /// The row of a panel that starts at this position in a version of its text.
    Row(ViewId, Version, u64),
    Session(String),
    Run(exec::Invocation),
    Button(ToolButton),
}

impl Target {
    pub(super) fn command(line: String) -> Self {
        Self::Input {
            input: Input::command(line),
            arguments: "",
        }
    }
}

pub(super) type Entries = Vec<(Item, Target)>;

pub(super) fn tool_commands(all: Vec<exec::Invocation>) -> Entries {
    let entry = |command: exec::Invocation| {
        let exec::Invocation::Tool { tool, text, .. } = &command else {
            return None;
        };
        Some((item(text.clone(), tool.clone()), Target::Run(command)))
    };
    all.into_iter().filter_map(entry).collect()
}

/// Lists the rows of a panel, each with the outermost branch that contains it.
pub(super) fn rows(ws: &Workspace, view: ViewId) -> Entries {
    let Some((buffer, hierarchy)) = ws.buffer(view).zip(ws.hierarchy(view)) else {
        return Vec::new();
    };
    let text = buffer.text();
    let label = |row| {
        let whole = text.slice(rows::label(ws, view, row)?);
        let cells = whole.split(COLUMN_SEPARATOR).map(str::trim);
        Some(Vec::from_iter(cells).join("  "))
    };

    let entry = |row| {
        let root = hierarchy.row(row)?.root;
        let detail = (root != row).then(|| label(root)).flatten();
        let target = Target::Row(view, buffer.version(), text.line_start(row));
        Some((item(label(row)?, detail.unwrap_or_default()), target))
    };
    (0..panel::row_count(text)).filter_map(entry).collect()
}

/// Lists the windows with the most recently used first and the current one last.
pub(super) fn windows(ws: &Workspace, recent: &[WindowId]) -> Entries {
    let state = ws.state();
    let mut ids: Vec<_> = state.windows().map(|(id, _)| id).collect();
    ids.order_by_cached_key(|id| {
        let age = recent.iter().position(|other| other == id);
        (ws.last_window != Some(*id), age.unwrap_or(usize::MAX))
    });
    // As in the top row, a file that several panes show has one entry.
    if ws.geometry.options.has_status_row {
        let mut listed = BTreeSet::new();
        ids.retain(|id| state.is_side(*id) || listed.insert(state.buffer_of(ViewId::Body(*id))));
    }
    ids.order_by_key(|id| ws.last_window == Some(*id));

    let entry = |id| {
        if let Some(comparison) = state.comparison_of(id) {
            let item = item(comparison.description.name, "comparison".into());
            return (comparison.windows[AFTER] == id).then_some((item, Target::Window(id)));
        }
        let (buffer_id, buffer, view) = ws.text(ViewId::Body(id))?;
        let label = state.shown_name(buffer_id).to_owned();
        let has_preview = label.starts_with('/') && state.buffer_named(&label) == Some(buffer_id);
        let location = has_preview.then(|| Location {
            path: label.clone(),
            line: u32::try_from(buffer.text().line_of(view.dot.q0) + 1).unwrap_or(0),
            column: 0,
        });
        let detail = match buffer.kind() {
            BufferKind::File if buffer.is_modified() => "modified",
            _ => "",
        };
        let mut item = item(label, detail.into());
        item.location = location;
        Some((item, Target::Window(id)))
    };
    let mut entries: Entries = ids.into_iter().filter_map(entry).collect();
    // The directory that all windows share would match every query.
    let paths = entries
        .iter()
        .map(|(item, _)| item.label.as_str())
        .filter(|name| name.starts_with('/'));
    let shared = split_path(common_prefix(&paths.collect::<Vec<_>>()))
        .0
        .to_owned();
    for (item, _) in &mut entries {
        item.label = match item.label.strip_prefix(&shared) {
            _ if item.label.is_empty() => "(unnamed)".into(),
            Some("") => "./".into(),
            Some(rest) if shared != "/" => rest.into(),
            _ => continue,
        };
    }
    for (item, target) in &mut entries {
        if let Target::Window(id) = target {
            name_by_title(ws, *id, item);
            name_terminal(ws, *id, item);
        }
    }
    entries
}

/// Labels a tool's window with its title, and moves its directory to the detail.
fn name_by_title(ws: &Workspace, window: WindowId, item: &mut Item) {
    let has_titles =
        ws.geometry.options.has_status_row && ws.terminal(ViewId::Body(window)).is_none();
    let is_grouped = ws.kind(ViewId::Body(window)).is_docked();
    let title = names::title(ws.state(), window).filter(|_title| has_titles);
    if let Some(title) = title {
        let own = names::own_title(ws.state(), window).filter(|own| is_grouped && *own != title);
        let directory = split_path(&item.label).0;
        item.detail = Vec::from_iter(own.as_deref().into_iter().chain([directory])).join(" ");
        item.label = title;
    }
}

/// Labels a terminal with its title, and moves its directory to the detail.
fn name_terminal(ws: &Workspace, window: WindowId, item: &mut Item) {
    let Some(title) = attention::title(ws, window) else {
        return;
    };
    let state = attention::state(ws, window).map(|state| format!("{state}; "));
    let directory = Some(split_path(&item.label).0).filter(|path| !path.is_empty());
    item.detail = format!(
        "{}terminal in {}",
        state.unwrap_or_default(),
        directory.unwrap_or("./")
    );
    item.label = title + attention::mark(ws, window).unwrap_or_default();
}

/// Lists the other UIs, to follow one.
pub(super) fn peers(ws: &Workspace) -> Entries {
    let entry = |other: &Participant| {
        let item = item(other.name.clone(), presence::detail(ws, other));
        (item, Target::command(format!("Follow {}", other.name)))
    };
    ws.peers.others.iter().map(entry).collect()
}

/// Lists the sessions with the most recently used first and the current one last.
pub(super) fn sessions(ws: &Workspace, mut sessions: Vec<SessionInfo>) -> Entries {
    let current = ws.state().meta().label.as_str();
    sessions.order_by_key(|session| (session.label == current, Reverse(session.recency)));
    let entry = |session: SessionInfo| {
        let mut details = Vec::new();
        // The count includes panels and hidden output, which only acme shows as windows.
        if ws.session.is_acme() {
            let plural = if session.windows == 1 { "" } else { "s" };
            details.push(format!("{} window{plural}", session.windows));
        }
        if !session.modified.is_empty() {
            details.push(format!("{} unsaved", session.modified.len()));
        }

        let mut attachments = session.attachments.iter();
        if session.label == current {
            details.push("current".into());
        } else if attachments.any(|(_, kind, ..)| *kind == AttachmentKind::Ui) {
            details.push("attached".into());
        }
        details.extend(session.project.iter().map(|root| format!("in {root}")));

        let label = names::session_title(&session.label, session.project.as_deref());
        (
            item(label, details.join(", ")),
            Target::Session(session.label),
        )
    };
    sessions.into_iter().map(entry).collect()
}
