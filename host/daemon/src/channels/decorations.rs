//! Passes decorations from tools to their session, and viewports from the session to
//! tools.

use std::collections::BTreeMap;

use apex_replica::ids::AttachmentId;
use apex_replica::model::decoration::{Layer, LayerId, Viewport};
use apex_replica::replica::node::Node;
use apex_replica::text::Span;
use tokio::sync::{OwnedSemaphorePermit, watch};

use crate::mailbox::Mailbox;

/// The most items in a layer.
pub const ITEM_COUNT_MAX: usize = 20_000;
/// The most bytes in a layer, as [`Layer::size`] counts them.
pub const LAYER_LEN_MAX: usize = 2 << 20;
/// The most bytes in all layers of a tool.
pub const TOOL_LEN_MAX: usize = 16 << 20;

/// A change to one layer.
#[derive(Debug)]
pub struct Change {
    pub id: LayerId,
    /// The range to replace, or `None` for the whole layer.
    pub within: Option<Span>,
    /// The only UI that shows the layer, or `None` for all.
    pub ui: Option<AttachmentId>,
    /// `None` removes the layer.
    pub layer: Option<Layer>,
}

#[derive(Debug)]
pub enum Update {
    /// The permit bounds the bytes that a tool has in the queue.
    Change(Change, OwnedSemaphorePermit),
    /// A tool's instance has ended.
    Stopped(AttachmentId),
}

/// The viewports of each UI.
pub type Viewports = BTreeMap<AttachmentId, Vec<Viewport>>;

/// The state that a session shares with its tools.
#[derive(Debug, Default)]
pub struct Exchange {
    /// `None` in a dry run, which has no session.
    session: Option<Mailbox<Update>>,
    viewports: watch::Sender<Viewports>,
    diagnostics: watch::Sender<()>,
}

impl Exchange {
    pub(crate) fn new(session: Mailbox<Update>) -> Self {
        Self {
            session: Some(session),
            ..Self::default()
        }
    }

    pub fn push(&self, update: Update) {
        if let Some(session) = &self.session {
            session.post(update);
        }
    }

    pub fn set_viewports(&self, ui: AttachmentId, viewports: Vec<Viewport>) {
        self.viewports.send_modify(|all| {
            all.insert(ui, viewports);
            all.retain(|_, viewports| !viewports.is_empty());
        });
    }

    /// Moves the viewports through new edits, without waking the tools.
    pub(crate) fn advance_viewports(&self, node: &Node) {
        self.viewports.send_if_modified(|all| {
            for viewport in all.values_mut().flatten() {
                viewport.advance(node);
            }
            false
        });
    }

    pub fn watch_viewports(&self) -> watch::Receiver<Viewports> {
        self.viewports.subscribe()
    }

    /// Wakes the tools that watch diagnostics. Without any, `have_changed` is not called.
    pub(crate) fn note_diagnostics(&self, have_changed: impl FnOnce() -> bool) {
        if !self.diagnostics.is_closed() && have_changed() {
            self.diagnostics.send_replace(());
        }
    }

    pub fn watch_diagnostics(&self) -> watch::Receiver<()> {
        self.diagnostics.subscribe()
    }
}
