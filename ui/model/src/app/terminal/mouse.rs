//! Which programs can receive the mouse, and its motion while no button is down.

use apex_replica::ids::{TermId, ViewId};
use apex_replica::model::term::{Term, mode};

use crate::app::workspace::Workspace;
use crate::app::workspace::pan;
use crate::input::{Button, MouseReport, encode};
use crate::layout::Target;

/// Returns a view's terminal if its program is running and the view shows its screen.
fn receiver(ws: &Workspace, view: ViewId) -> Option<(TermId, &Term)> {
    let is_live = ws.session.client.can_lead()
        && !ws.scrolled_back.contains(&view)
        && ws.copying != Some(view);
    let terminal = is_live.then(|| ws.terminal(view))?;
    terminal.filter(|(_, term)| term.is_running())
}

/// Returns the terminal that a view shows, its modes, and the report at the nearest of its cells.
pub(super) fn aim(
    ws: &Workspace,
    view: ViewId,
    mut report: MouseReport,
) -> Option<(TermId, u64, MouseReport)> {
    let ((id, term), area) = receiver(ws, view).zip(ws.geometry.text_area(view))?;
    report.x = report
        .x
        .saturating_sub(area.x)
        .min(area.width.saturating_sub(1));
    report.y = report
        .y
        .saturating_sub(area.y)
        .min(area.height.saturating_sub(1));
    let left = ws.lefts.get(&view).map_or(0, |left| *left);
    report.x += u16::try_from(left).unwrap_or(0);
    report.y += pan::top(term, area.height);
    Some((id, term.modes, report))
}

/// Returns whether a visible program has asked for all motion.
pub(super) fn wants_motion(ws: &Workspace) -> bool {
    let has_rows = |view: &ViewId| ws.geometry.text_area(*view).is_some_and(|it| it.height > 0);
    let mut views = ws.geometry.visible_bodies().filter(has_rows);
    views.any(|view| receiver(ws, view).is_some_and(|(_, term)| term.has(mode::MOTION)))
}

/// Sends motion to the program under the pointer, if it wants that. Unlike other input, it changes
/// nothing in the UI and is not kept for a reconnect. Nor does it take a terminal from another UI.
pub(crate) fn hover(ws: &mut Workspace, report: MouseReport) {
    if !ws.session.is_offline()
        && let Target::Text(view) = ws.geometry.visible.target(report.x, report.y)
        && let Some((id, modes, report)) = aim(ws, view, report)
        && ws.activities.is_addressed(&ws.session, id)
        && let Some(bytes) = encode::mouse_report(report, Button::First, modes)
    {
        ws.session.type_into(id, &bytes, ws.now);
    }
}
