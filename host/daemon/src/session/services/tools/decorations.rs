//! Keeps a session's decorations at the latest buffer versions, and sends changed layers to UIs.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::model::decoration::{Kind, Layer, LayerId, VIEWPORT_COUNT_MAX, Viewport};
use apex_replica::protocol::request::TypedToolRequest;
use apex_replica::protocol::typed::{AnswerCodec, Payload};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::replica::node::Node;
use apex_replica::replica::node::decorations::Store;
use apex_replica::text::Span;
use apex_replica::text::edit::{self, Bias};

use crate::channels::decorations::{
    Change, Exchange, ITEM_COUNT_MAX, LAYER_LEN_MAX, TOOL_LEN_MAX, Update,
};
use crate::channels::tool_channel::Channel;

/// The most bytes that an attaching UI is sent, so that its queue cannot overflow at once.
const REPLAY_LEN_MAX: usize = 30 << 20;

#[derive(Debug)]
pub(super) struct Decorations {
    store: Store,
    /// The layers that only one UI shows.
    audiences: BTreeMap<LayerId, AttachmentId>,
    channel: Channel,
    exchange: Arc<Exchange>,
}

impl Decorations {
    pub(super) fn new(channel: Channel) -> Self {
        Self {
            store: Store::default(),
            audiences: BTreeMap::new(),
            exchange: channel.decorations(),
            channel,
        }
    }

    /// Follows the node's edits. The node retains only recent ones, so this runs for each batch.
    pub(super) fn advance(&mut self, node: &Node) {
        self.exchange.advance_viewports(node);
        for id in self.store.advance(node) {
            self.channel
                .send_layer(self.audiences.remove(&id), &id, None);
        }
        for id in self.store.take_restored() {
            self.channel
                .send_layer(self.audience(&id), &id, self.store.get(&id));
        }
    }

    fn audience(&self, id: &LayerId) -> Option<AttachmentId> {
        self.audiences.get(id).copied()
    }

    pub(super) fn apply(&mut self, node: &Node, update: Update) {
        self.advance(node);
        match update {
            Update::Change(change, _permit) => self.merge(node, change),
            Update::Stopped(tool) => {
                let owned = self.store.ids().filter(|id| id.tool == tool);
                for id in owned.cloned().collect::<Vec<_>>() {
                    self.set(id, None);
                }
            }
        }
    }

    fn merge(&mut self, node: &Node, change: Change) {
        let Change {
            id,
            mut within,
            ui,
            layer,
        } = change;
        let Some(mut layer) = layer else {
            return self.set(id, None);
        };
        if self.audience(&id) != ui {
            self.set(id.clone(), None);
            self.audiences.extend(ui.map(|ui| (id.clone(), ui)));
        }
        let Some(changes) = node.changes_since(id.buffer, layer.version()) else {
            // The tool's quota no longer counts the old items.
            return self.set(id, None);
        };
        for change in changes {
            layer.apply(change);
            let map = |q| edit::map(change, q, Bias::Right);
            within = within.map(|at| Span::new(map(at.q0), map(at.q1)));
        }
        if let Some((within, old)) = within.zip(self.store.get(&id)) {
            let patched = old.patched(within, &layer);
            let is_sibling = |other: &&LayerId| other.tool == id.tool && **other != id;
            let others = self.store.ids().filter(is_sibling);
            let used: usize = others
                .filter_map(|id| Some(self.store.get(id)?.size()))
                .sum();
            let room = TOOL_LEN_MAX.saturating_sub(used).min(LAYER_LEN_MAX);
            if patched.items().len() <= ITEM_COUNT_MAX && patched.size() <= room {
                layer = patched;
            }
        }
        self.set(id, (!layer.items().is_empty()).then_some(layer));
    }

    fn set(&mut self, id: LayerId, layer: Option<Layer>) {
        let ui = self.audience(&id);
        if layer.is_none() {
            self.audiences.remove(&id);
        }
        // After most keys, the UIs have already moved the old layer to the same result.
        if self.store.get(&id) != layer.as_ref() {
            let layers = self.store.get(&id).into_iter().chain(&layer);
            self.exchange.note_diagnostics(|| {
                layers
                    .flat_map(Layer::items)
                    .any(|it| matches!(it.kind, Kind::Diagnostic(_)))
            });
            self.channel.send_layer(ui, &id, layer.as_ref());
            self.store.set(id, layer);
        }
    }

    /// Sends all layers to a UI.
    pub(super) fn replay(&mut self, node: &Node, ui: AttachmentId) {
        self.advance(node);
        let mut len = 0;
        let is_shown = |id: &&LayerId| self.audience(id).is_none_or(|only| only == ui);
        for id in self.store.ids().filter(is_shown) {
            let layer = self.store.get(id);
            len += layer.map_or(0, Layer::size);
            if len > REPLAY_LEN_MAX {
                return tracing::warn!("too many decorations to send to an attaching UI");
            }
            self.channel.send_layer(Some(ui), id, layer);
        }
    }

    pub(super) fn set_viewports(&self, node: &Node, ui: AttachmentId, viewports: &[Viewport]) {
        let checked = viewports.iter().take(VIEWPORT_COUNT_MAX).map(|viewport| {
            // Leaves room for the arithmetic of moving it.
            let mut viewport = Viewport {
                at: viewport.at.clamped(u64::MAX >> 2),
                ..*viewport
            };
            viewport.advance(node);
            viewport
        });
        self.exchange.set_viewports(ui, checked.collect());
    }

    pub(super) fn diagnostics(&mut self, node: &Node) -> Result<Answer, ErrorMessage> {
        self.advance(node);
        encode_diagnostics(
            TypedToolRequest::diagnostics(),
            &self.store.diagnostics(node),
        )
    }

    pub(super) fn diagnostics_of(
        &mut self,
        node: &Node,
        names: &BTreeMap<BufferId, String>,
    ) -> Result<Answer, ErrorMessage> {
        self.advance(node);
        let found = self.store.diagnostics(node).into_iter().filter_map(|it| {
            let buffer = node.state().buffer(it.buffer)?;
            let is_wanted = names.get(&it.buffer) == Some(&it.name) && !buffer.is_private();
            is_wanted.then(|| (it, buffer.version()))
        });
        encode_diagnostics(TypedToolRequest::diagnostics_of(), &found.collect())
    }
}

fn encode_diagnostics<T: Payload>(codec: AnswerCodec<T>, all: &T) -> Result<Answer, ErrorMessage> {
    let message = "the diagnostics exceed 4 MiB; close some files and try again";
    codec
        .encode(all)
        .map_err(|_| ErrorMessage::new(ErrorCode::Limit, message))
}
