//! Tells tools which text this UI shows.

use apex_core::ids::BufferId;
use apex_core::model::decoration::{VIEWPORT_COUNT_MAX, Viewport};
use apex_core::protocol::v2::extension::channel::ToTool;

use super::channel;
use super::session::Session;
use crate::view::Frame;

/// The viewports that the daemon has. It moves them through edits, so most keys send nothing.
#[derive(Debug, Default)]
pub(super) struct Viewports(Vec<Viewport>);

impl Viewports {
    pub(super) fn report(&mut self, session: &mut Session, frame: &Frame) {
        let Some(node) = session.client.node() else {
            return;
        };
        let is_public =
            |id: BufferId| node.state().term(id.term()).is_none() && !node.state().is_private(id);
        let public = frame
            .viewports()
            .filter(|viewport| is_public(viewport.buffer));
        let mut current: Vec<_> = public.take(VIEWPORT_COUNT_MAX).collect();
        for viewport in self.0.iter_mut().chain(&mut current) {
            viewport.advance(node);
        }
        if current != self.0 {
            self.0.clone_from(&current);
            channel::send(session, ToTool::Viewports(current));
        }
    }
}
