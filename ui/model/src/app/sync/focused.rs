//! Notices that another UI has closed the focused window, so that the keys which the user is still
//! typing do not land in the window that takes its place.

use apex_commands::exec::Engine;
use apex_replica::ids::{Shard, ViewId, WindowId};
use apex_replica::protocol::ServerMessage;

use crate::app::input::gate::Gate;
use crate::app::target::Target;
use crate::app::terminal::attention;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;

#[derive(Debug)]
pub(crate) struct Focused {
    window: WindowId,
    name: String,
    target: Target,
}

impl Focused {
    /// Describes the focused window, if a message could close it.
    pub(crate) fn before(ws: &Workspace, engine: &Engine, message: &ServerMessage) -> Option<Self> {
        let may_close = match message {
            ServerMessage::Entries(records) => {
                records.iter().any(|(shard, _)| *shard == Shard::Meta)
            }
            // An open command adds its window again, and a private window is restored.
            ServerMessage::Snapshot(_) => {
                !engine.is_moving_focus()
                    && !ws.session.client.node()?.state().is_private_view(ws.focus?)
            }
            _ => false,
        };
        let window = ws.focus?.window();
        let window = window.filter(|_| may_close && ws.session.has_company())?;
        let view = ViewId::Body(window);
        let state = ws.state();
        let name = last_component(state.shown_name(ws.text(view)?.0));
        let name = if name.is_empty() { "the window" } else { name };
        Some(Self {
            window,
            name: attention::title(ws, window).unwrap_or_else(|| name.into()),
            target: ws.target(),
        })
    }

    pub(crate) fn report_if_closed(self, ws: &mut Workspace, gate: &mut Gate) {
        if ws.text(ViewId::Body(self.window)).is_none() {
            let cause = format!("{} was closed in another UI", self.name);
            ws.info(cause.clone());
            gate.refuse(ws, self.target, &cause);
        }
    }
}
