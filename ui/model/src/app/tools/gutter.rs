//! Clicks in the gutter of a file, for the tools that have asked for them.

use apex_commands::exec::Invocation;
use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::GUTTER_CLICK;
use apex_replica::text::wildcard;

use crate::app::workspace::Workspace;
use crate::input::{Button, Mouse, MouseKind};

/// Returns the commands for a press beside a line, if tools that may read the file have any.
pub(crate) fn click(ws: &Workspace, view: ViewId, mouse: Mouse) -> Option<Vec<Invocation>> {
    let ((_, buffer, shown), area) = ws.text(view).zip(ws.geometry.text_area(view))?;
    let is_shared_file = buffer.kind() == BufferKind::File && !buffer.is_private();
    if mouse.kind != MouseKind::Down(Button::First) || mouse.x >= area.x || !is_shared_file {
        return None;
    }
    let subject = format!("buffer:{}", buffer.name());
    let text = buffer.text();
    let at = (shown.origin, mouse.y.checked_sub(area.y)?);
    let start = ws.flow(view)?.0.read_row(text, at, |row| row.start)?;
    let offers = GUTTER_CLICK
        .members(ws.state().meta())
        .filter(|(_, (_, scopes))| {
            let mut scopes = scopes.iter();
            scopes.any(|scope| wildcard::matches(scope, &subject))
        });
    let commands = offers.map(|(tool, (line, _))| Invocation::Tool {
        view,
        place: Some((buffer.version(), text.line_content(start))),
        tool: tool.into(),
        text: line.into(),
    });
    Some(commands.collect::<Vec<_>>()).filter(|all| !all.is_empty())
}
