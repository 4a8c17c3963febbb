//! Esc dismisses the ghost text at the cursor, which a tool has suggested without being asked.

use apex_replica::ids::AttachmentId;
use apex_replica::model::card::Occasion;
use apex_replica::model::decoration::{Item, Kind, Layer};

use crate::app::intent::Intent;
use crate::app::tools;
use crate::app::workspace::Workspace;

/// Hides it in this UI until its layer is drawn again. Returns the command that tells its tool.
pub(crate) fn dismiss(ws: &mut Workspace) -> Option<Intent> {
    ws.follow_decorations();
    let view = ws.focus?;
    let (buffer, text, shown) = ws.text(view)?;
    let (version, cursor) = (text.version(), shown.dot.q1);
    let is_suggestion =
        |it: &Item| it.kind == Kind::Ghost && it.at.q0 <= cursor && cursor <= it.at.q1;
    let ids = ws.decorations.ids().filter(|it| it.buffer == buffer);
    let mut layers = ids.filter_map(|id| Some((id, ws.decorations.get(id)?)));
    let (id, layer) = layers.find(|it| it.1.items().iter().any(is_suggestion))?;
    let rest = layer.items().iter().filter(|it| !is_suggestion(it));
    let rest = Layer::new(
        layer.version(),
        layer.styles().into(),
        rest.cloned().collect(),
    );
    let id = id.clone();
    drop(layers);
    ws.dismissed = Some((id.clone(), version));
    ws.decorations.set(id.clone(), Some(rest));
    let tool = tools::name(ws, id.tool);
    let command = tools::command_on(ws, tool, Occasion::Dismissal)?;
    Some(Intent::tool(ws, view, tool, &command))
}

/// Returns whether a tool's keys for a window would accept text that the user no longer sees.
pub(crate) fn is_dismissed(ws: &Workspace, tool: AttachmentId) -> bool {
    ws.dismissed.as_ref().is_some_and(|(id, version)| {
        let buffer = ws.node().shown(id.buffer);
        id.tool == tool && buffer.is_some_and(|it| it.version() == *version)
    })
}
