//! Tells tools which text this UI shows.

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::decoration::{VIEWPORT_COUNT_MAX, Viewport};
use apex_replica::protocol::channel::ToTool;

use super::channel;
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::layout::differences::other;
use crate::view::Frame;

/// A longer viewport has lines that are cut or folded, and is reported without the hidden parts.
const WHOLE_COUNT_MAX: u64 = 1 << 16;

/// The viewports that the daemon has. It moves them through edits, so most keys send nothing.
#[derive(Debug, Default)]
pub(crate) struct Viewports(Vec<Viewport>);

impl Viewports {
    /// With `is_exact`, hidden parts are left out of short viewports too.
    pub(crate) fn report(&mut self, ws: &mut Workspace, frame: &Frame, is_exact: bool) {
        let Some(node) = ws.session.client.node() else {
            return;
        };
        let is_public =
            |id: BufferId| node.state().term(id.term()).is_none() && !node.state().is_private(id);
        let public = frame
            .viewports()
            .filter(|viewport| is_public(viewport.buffer))
            .flat_map(|viewport| visible_parts(ws, viewport, is_exact))
            .chain(
                inline_parts(ws)
                    .into_iter()
                    .flatten()
                    .filter(|it| is_public(it.buffer)),
            );
        let mut current: Vec<_> = public.take(VIEWPORT_COUNT_MAX).collect();
        for viewport in self.0.iter_mut().chain(&mut current) {
            viewport.advance(node);
        }
        if current != self.0 {
            self.0.clone_from(&current);
            channel::send(&mut ws.session, ToTool::Viewports(current));
        }
    }
}

fn visible_parts(ws: &Workspace, whole: Viewport, is_exact: bool) -> Vec<Viewport> {
    let view = ViewId::Body(whole.window);
    if (is_exact || whole.at.len() > WHOLE_COUNT_MAX)
        && let Some(((flow, height), (_, buffer, shown))) = ws.flow(view).zip(ws.text(view))
    {
        let version = buffer.version();
        let spans = flow.visible_spans(buffer.text(), shown.origin, height.into());
        let part = |at| Viewport {
            version,
            at,
            ..whole
        };
        return spans.into_iter().map(part).collect();
    }
    vec![whole]
}

/// Returns the lines that an inline comparison shows of the side whose window is hidden.
fn inline_parts(ws: &Workspace) -> Option<Vec<Viewport>> {
    let sides = Sides::of(ws).filter(|it| !it.is_visible(other(it.side)))?;
    let side = other(sides.side);
    let version = ws.buffer(sides.views[side])?.version();
    let part = |at: &_| Viewport {
        window: sides.open.record.windows[side],
        buffer: sides.buffers[side],
        version,
        at: *at,
    };
    Some(sides.visible_spans()[side].iter().map(part).collect())
}
