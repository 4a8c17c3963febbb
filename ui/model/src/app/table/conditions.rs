//! Decides whether a row applies to a window.

use apex_config::actions::{Condition, When};
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel;
use apex_replica::text::Span;

use crate::app::tools::{self, segments};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::kind::WindowKind;

/// The most characters of a row that are compared with a word.
const WORD_COUNT_MAX: u64 = 64;

/// `tool` has supplied the row, and is empty for one of apex's own. `row` is a row of the view's
/// panel, in place of the current one.
pub(super) fn hold(
    ws: &Workspace,
    (view, row): (ViewId, Option<u64>),
    when: &When,
    tool: &str,
) -> bool {
    let is_met = |any: &Vec<Condition>| any.iter().any(|one| holds(ws, view, row, one, tool));
    when.0.iter().all(is_met)
}

fn holds(
    ws: &Workspace,
    view: ViewId,
    row: Option<u64>,
    condition: &Condition,
    tool: &str,
) -> bool {
    let state = ws.state();
    let kind = ws.kind(view);
    let buffer = ws.buffer(view);
    let open = ws.comparisons.shown();
    let is_side = ws.comparisons.side_of(view).is_some();
    let list = || open?.list(state).map(ViewId::Body);
    match condition {
        Condition::Text => match kind {
            WindowKind::File | WindowKind::Console { is_field: true } => !ws.session.is_viewer(),
            WindowKind::Side => ws.require_writable(view).is_ok(),
            WindowKind::Terminal | WindowKind::List | WindowKind::Console { .. } => false,
        },
        Condition::File => buffer.is_some_and(|buffer| buffer.kind() == BufferKind::File),
        Condition::Terminal => kind == WindowKind::Terminal,
        Condition::Panel => {
            (state.any_dock_of(view)).is_some_and(|dock| tool.is_empty() || dock.tool == tool)
        }
        Condition::Comparison => is_side,
        Condition::ComparedList => list().is_some_and(|list| is_side || list == view),
        Condition::EditableSides(count) => {
            let sides = open
                .and_then(|open| open.buffers(state))
                .into_iter()
                .flatten();
            (is_side || list() == Some(view))
                && !ws.session.is_viewer()
                && sides.filter(|side| !state.is_fixed(*side)).count() >= *count
        }
        Condition::Split => {
            ws.geometry.visible_windows().count() > 1 || ws.geometry.panes.shown.zoomed.is_some()
        }
        Condition::Browser => ws.geometry.is_browser && !ws.session.is_viewer(),
        Condition::Ssh => ws.server.is_some(),
        Condition::Window(name) => {
            let compared = open.filter(|_open| is_side);
            let whole = compared.map(|open| &*open.record.description.name);
            let whole = whole.or(buffer.map(Buffer::name));
            let own = last_component(whole.unwrap_or_default());
            own.replace(|c: char| c.is_ascii_digit(), "")
                .ends_with(name)
        }
        Condition::Row(word) => section(ws, view, row).is_some_and(|text| text.starts_with(word)),
        Condition::Status(part) => ws.segments.keys().any(|id| {
            tools::name(ws, *id) == tool
                && segments::for_view(ws, *id, view)
                    .is_some_and(|status| status.text.contains(part))
        }),
        Condition::Layer(name) => ws.decorations.ids().any(|layer| {
            Some(layer.buffer) == state.buffer_of(view)
                && layer.name == *name
                && tools::name(ws, layer.tool) == tool
        }),
    }
}

/// Returns the start of the outermost row that contains a panel's row, or its current one.
pub(crate) fn section(ws: &Workspace, view: ViewId, row: Option<u64>) -> Option<String> {
    ws.state().dock_of(view)?;
    let text = ws.buffer(view)?.text();
    let row = row.or_else(|| panel::row_at(text, ws.dot(view).q0))?;
    let row = ws.hierarchy(view)?.row(row)?.root;
    let start = text.line_start(row) + panel::outline(text, row).1;
    let end = text.line_end(start).min(start + WORD_COUNT_MAX);
    Some(text.slice(Span::new(start, end)))
}
