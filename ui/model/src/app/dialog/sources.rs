//! The items of the built-in pickers: commands, windows and sessions.

use apex_core::ids::{ViewId, WindowId};
use apex_core::model::entry::{AttachmentKind, BufferKind};
use apex_core::protocol::v2::SessionInfo;
use apex_core::protocol::v2::extension::overlay::{Item, Location};

use crate::app::bindings::{Bindings, keys_for};
use crate::app::editor::complete::{common_prefix, split_path};
use crate::app::help;
use crate::app::workspace::Workspace;
use crate::input::Input;

/// What choosing an item does.
#[derive(Clone, Debug)]
pub(super) enum Target {
    /// Runs an action or command. A command that requires arguments prompts for them first.
    Input {
        input: Input,
        arguments: &'static str,
    },
    Window(WindowId),
    Session(String),
}

pub(super) type Entries = Vec<(Item, Target)>;

pub(super) fn commands(ws: &Workspace, bindings: &Bindings) -> Entries {
    let active = bindings.in_editor(ws);
    let entry = |command: help::Command| {
        let key = keys_for(&active, &command.input)
            .into_iter()
            .next()
            .unwrap_or_default();
        let item = Item {
            label: command.name,
            detail: format!("{key:10} {}", command.help),
            location: None,
        };
        (
            item,
            Target::Input {
                input: command.input,
                arguments: command.arguments,
            },
        )
    };
    help::commands(ws.state(), &bindings.keymap)
        .into_iter()
        .map(entry)
        .collect()
}

/// Lists the windows with the most recently used first and the current one last.
pub(super) fn windows(ws: &Workspace, recent: &[WindowId]) -> Entries {
    let state = ws.state();
    let mut ids: Vec<_> = state.windows().map(|(id, _)| id).collect();
    ids.sort_by_cached_key(|id| {
        let age = recent.iter().position(|other| other == id);
        (ws.last_window == Some(*id), age.unwrap_or(usize::MAX))
    });
    let entry = |id| {
        let (buffer_id, buffer, view) = ws.text(ViewId::Body(id))?;
        let is_terminal = ws.terminal(ViewId::Body(id)).is_some();
        let label = state.shown_name(buffer_id).to_owned();
        let has_preview = label.starts_with('/') && state.buffer_named(&label) == Some(buffer_id);
        let location = has_preview.then(|| Location {
            path: label.clone(),
            line: u32::try_from(buffer.text().line_of(view.dot.q0) + 1).unwrap_or(0),
            column: 0,
        });
        let detail = match buffer.kind() {
            _ if is_terminal => "terminal",
            BufferKind::File if buffer.is_modified() => "modified",
            _ => "",
        };
        Some((
            Item {
                label,
                detail: detail.into(),
                location,
            },
            Target::Window(id),
        ))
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
    entries
}

/// Lists the sessions with the current one last.
pub(super) fn sessions(sessions: &[SessionInfo], current: &str) -> Entries {
    let entry = |session: &SessionInfo| {
        let plural = if session.windows == 1 { "" } else { "s" };
        let mut detail = format!("{} window{plural}", session.windows);
        if !session.modified.is_empty() {
            detail += &format!(", {} unsaved", session.modified.len());
        }
        if session.label == current {
            detail += ", current";
        } else if session
            .attachments
            .iter()
            .any(|(_, kind, ..)| *kind == AttachmentKind::Ui)
        {
            detail += ", attached";
        }
        (
            Item {
                label: session.label.clone(),
                detail,
                location: None,
            },
            Target::Session(session.label.clone()),
        )
    };
    let mut entries: Entries = sessions.iter().map(entry).collect();
    entries.sort_by_key(|(item, _)| item.label == current);
    entries
}
