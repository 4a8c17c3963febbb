//! One tool instance's quota of decorations and its subscriptions to viewports and diagnostics.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use apex_daemon::channels::decorations::{
    Change, Exchange, LAYER_LEN_MAX, TOOL_LEN_MAX, Update, Viewports,
};
use apex_replica::ids::AttachmentId;
use apex_replica::model::decoration::{Layer, LayerId, is_literal};
use apex_replica::model::state::State;
use tokio::sync::{Semaphore, watch};

use super::bindings::{Code, Result};
use super::effects::Action;
use super::side_event::{BatchItem, SideEvent};

const LAYER_COUNT_MAX: usize = 8;
const STYLE_COUNT_MAX: usize = 256;
/// The most bytes that wait for the session.
const QUEUE_LEN_MAX: usize = 2 * TOOL_LEN_MAX;
/// The bytes that even an empty change counts as while it waits.
const CHANGE_LEN: usize = 4096;

/// Dropping it removes the instance's decorations.
#[derive(Debug)]
pub(super) struct Decorator {
    tool: AttachmentId,
    exchange: Arc<Exchange>,
    queue: Arc<Semaphore>,
    /// The size of the last change to each layer. The session limits what ranges add up to.
    sizes: BTreeMap<LayerId, usize>,
    styles: BTreeSet<String>,
    viewports: Option<watch::Receiver<Viewports>>,
    diagnostics: Option<watch::Receiver<()>>,
}

pub(super) fn check_limit(count: usize, max: usize, what: &str) -> Result {
    if count > max {
        return Err(Code::Limit.error(format!("decorations are limited to {max} {what}")));
    }
    Ok(())
}

impl Decorator {
    pub(super) fn new(tool: AttachmentId, exchange: Arc<Exchange>) -> Self {
        Self {
            tool,
            exchange,
            queue: Arc::new(Semaphore::new(QUEUE_LEN_MAX)),
            sizes: BTreeMap::new(),
            styles: BTreeSet::new(),
            viewports: None,
            diagnostics: None,
        }
    }

    /// Charges a change to the quota, and returns the action that sends it.
    pub(super) fn admit(&mut self, state: &State, change: Change) -> Result<Action> {
        let size = change.layer.as_ref().map_or(0, Layer::size);
        check_limit(size, LAYER_LEN_MAX, "bytes per layer")?;
        let cost = u32::try_from(size + CHANGE_LEN).unwrap_or(u32::MAX);
        let Ok(permit) = Arc::clone(&self.queue).try_acquire_many_owned(cost) else {
            let message = "32 MiB of decorations are waiting; retry in a later call";
            return Err(Code::Limit.error(message).retryable());
        };
        self.sizes.retain(|id, _| state.buffer(id.buffer).is_some());
        if let Some(layer) = &change.layer {
            let others = || self.sizes.iter().filter(|(id, _)| **id != change.id);
            let siblings = others().filter(|(id, _)| id.buffer == change.id.buffer);
            check_limit(siblings.count() + 1, LAYER_COUNT_MAX, "layers per buffer")?;
            let used: usize = others().map(|(_, size)| size).sum();
            check_limit(used + size, TOOL_LEN_MAX, "bytes per tool")?;
            // A tool that shows the colours in a file has no fixed set of literals.
            let is_new = |name: &&String| !is_literal(name) && !self.styles.contains(*name);
            let new: BTreeSet<_> = layer.styles().iter().filter(is_new).cloned().collect();
            let count = layer.styles().len().max(self.styles.len() + new.len());
            check_limit(count, STYLE_COUNT_MAX, "style names")?;
            self.styles.extend(new);
            self.sizes.insert(change.id.clone(), size);
        } else {
            self.sizes.remove(&change.id);
        }
        let exchange = self.exchange.clone();
        Ok(Action::new(move || {
            exchange.push(Update::Change(change, permit));
        }))
    }

    /// Returns the viewports, and subscribes to their changes.
    pub(super) fn viewports(&mut self) -> Viewports {
        self.viewports
            .get_or_insert_with(|| self.exchange.watch_viewports())
            .borrow()
            .clone()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.sizes.is_empty() && self.diagnostics.is_none()
    }

    pub(super) fn watch_diagnostics(&mut self) {
        self.diagnostics
            .get_or_insert_with(|| self.exchange.watch_diagnostics());
    }

    /// Waits for a change to which the tool has subscribed, and returns its event.
    pub(super) async fn event(&mut self) -> BatchItem {
        let event = tokio::select! {
            () = changed(self.viewports.as_mut()) => SideEvent::ViewportsChanged,
            () = changed(self.diagnostics.as_mut()) => SideEvent::DiagnosticsChanged,
        };
        event.into()
    }
}

async fn changed<T>(subscription: Option<&mut watch::Receiver<T>>) {
    match subscription {
        Some(it) => it.changed().await.expect("the exchange holds the sender"),
        None => std::future::pending().await,
    }
}

impl Drop for Decorator {
    fn drop(&mut self) {
        self.exchange.push(Update::Stopped(self.tool));
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{BufferId, Version};
    use apex_replica::model::decoration::{Item, Kind};
    use apex_replica::text::Span;

    use super::*;
    use crate::runtime::testing::Script;

    const TOOL: AttachmentId = AttachmentId::new(1);

    /// Sets a layer of this many KiB, or removes it for 0.
    fn change(buffer: BufferId, kib: usize) -> Change {
        let item = Item {
            at: Span::at(0),
            kind: Kind::LineEnd,
            style: 0,
            text: "x".repeat(1024 - 64),
        };
        Change {
            id: LayerId {
                buffer,
                tool: TOOL,
                name: "main".into(),
            },
            within: None,
            ui: None,
            layer: (kib > 0).then(|| Layer::new(Version::default(), Vec::new(), vec![item; kib])),
        }
    }

    #[test]
    fn all_layers_of_a_tool_share_16_mib() {
        let mut script = Script::new();
        (1..=9).for_each(|id| script.buffer(id, &format!("/{id}"), ""));
        let [last, full @ ..] = [1, 2, 3, 4, 5, 6, 7, 8, 9].map(BufferId::new);
        let mut decorator = Decorator::new(TOOL, Arc::default());
        let mut set = |buffer, kib| decorator.admit(&script.state, change(buffer, kib));
        for buffer in full {
            set(buffer, 2048).unwrap();
        }
        let error = set(last, 1).unwrap_err();
        assert_eq!(error.code, Code::Limit as u32);
        assert!(error.message.ends_with("16777216 bytes per tool"));
        set(full[0], 2048).expect("a replaced layer counts once");
        set(full[0], 0).unwrap();
        set(last, 2048).expect("a removed layer frees its share");
        decorator
            .admit(&State::new(), change(full[0], 2048))
            .expect("closed buffers free their shares");
    }
}
