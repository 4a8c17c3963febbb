//! The texts that tools show in the status.

use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::channel::StatusSegment;
use apex_replica::settings::roles::{self, Site};
use unicode_width::UnicodeWidthStr as _;

use super::questions::is_library;
use crate::app::workspace::Workspace;
use crate::view::file_row::shortened;

/// How many thirds of the width they may take, beside a tag and in a row of their own.
const THIRDS: [usize; 2] = [1, 2];
/// A shorter remainder would say nothing.
const WIDTH_MIN: usize = 8;

/// Returns the texts for the user's directory that fit, each with its tool.
pub(crate) fn shown(ws: &Workspace) -> Vec<(AttachmentId, String)> {
    let thirds = THIRDS[usize::from(ws.geometry.options.has_status_row)];
    let mut room = usize::from(ws.geometry.size.width) * thirds / 3;
    let mut shown = Vec::new();
    for &tool in ws.segments.keys() {
        if let Some(segment) = nearest(ws, tool).filter(|_| room >= WIDTH_MIN) {
            let text = format!("[{}] ", shortened(&segment.text, room - "[]".len()));
            room = room.saturating_sub(text.width());
            shown.push((tool, text));
        }
    }
    shown
}

/// Returns them as a status, for a layout whose top row is a tag.
pub(crate) fn as_status(ws: &Workspace) -> String {
    let text: String = shown(ws).into_iter().map(|(_, text)| text).collect();
    text.trim_end().into()
}

/// Returns the view that the status describes. In a library, that is the project's last used one.
pub(crate) fn subject(ws: &Workspace) -> ViewId {
    let is_in_project = |view: ViewId| !is_library(ws, &ws.directory(view));
    let view = ws.command_view();
    if is_in_project(view) {
        return view;
    }

    let is_own =
        |window| ws.state().window(window).is_some() && is_in_project(ViewId::Body(window));
    ws.recent.find(is_own).map_or(view, ViewId::Body)
}

/// Returns a tool's text for the status.
pub(crate) fn nearest(ws: &Workspace, tool: AttachmentId) -> Option<&StatusSegment> {
    for_view(ws, tool, subject(ws))
}

pub(crate) fn for_view(ws: &Workspace, tool: AttachmentId, view: ViewId) -> Option<&StatusSegment> {
    let segments = ws
        .segments
        .get(&tool)
        .filter(|_| ws.session.is_attached())?;
    let here = ws.directory(view) + "/";
    let around = segments.iter().filter(|it| here.starts_with(&it.directory));
    let nearest = around.max_by_key(|it| it.directory.len())?;

    // Only one tool describes a repository, but a run of tests or of a debugger matters anywhere.
    let meta = ws.state().meta();
    let name = meta.attachments.get(&tool).map_or("", |it| &it.name);
    let role = ToolRole::VersionControl;
    let is_replaced = roles::provides(meta, name, role)
        && Site::of_view(ws.state(), view).holder(role) != Some(name);
    (!is_replaced).then_some(nearest)
}
