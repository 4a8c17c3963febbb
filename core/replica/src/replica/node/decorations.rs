//! All decorations of a session, kept in step with one node.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::Node;
use crate::ids::{AttachmentId, BufferId, SERVER, Version};
use crate::model::decoration::{Diagnostic, Displaced, Kind, Layer, LayerId, Severity};
use crate::sort::Sort;
use crate::text::edit::{Composition, Splice};

/// A layer follows more edits than this as one, because each edit visits all of its items.
const SEPARATE_COUNT_MAX: usize = 32;

#[derive(Debug)]
struct Stored {
    layer: Layer,
    /// The number of items of each kind when the layer was set.
    counts: [usize; Kind::COUNT],
    displaced: Displaced,
    /// The layer on its buffer's draft, while there is one.
    drafted: Option<Layer>,
    /// Whether that was made from an earlier layer. It is shown until the draft has followed the
    /// log to this one's version.
    is_outdated: bool,
}

impl Stored {
    fn has_any(&self, kinds: &[Kind]) -> bool {
        kinds.iter().any(|kind| self.counts[kind.number()] > 0)
    }

    fn shown(&self) -> &Layer {
        self.drafted.as_ref().unwrap_or(&self.layer)
    }

    /// Moves the layer through the next logged edits. Returns whether Undo has put a sign back.
    fn follow_log(&mut self, changes: Vec<&[Splice]>) -> bool {
        // A sign recognizes the inverse of the very edit that displaced it.
        if self.has_any(&[Kind::Sign]) {
            let mut is_restored = false;
            for change in changes {
                is_restored |= self.displaced.apply(&mut self.layer, change);
            }
            return is_restored;
        }

        if changes.len() <= SEPARATE_COUNT_MAX {
            for change in changes {
                self.layer.apply(change);
            }
            return false;
        }

        let version = Version::new(self.layer.version().raw() + changes.len() as u64);
        let mut whole = Composition::default();
        for change in changes {
            whole.push(change.to_vec());
        }
        self.layer.follow(&[whole.finish().into()], version);
        false
    }

    /// Moves the layer onto its buffer's draft. Returns whether that has replaced an outdated one.
    fn follow_draft(&mut self, node: &Node, id: BufferId) -> bool {
        let Some(shown) = node.shown(id).filter(|_| node.has_draft(id)) else {
            (self.drafted, self.is_outdated) = (None, false);
            return false;
        };
        let edits =
            |layer: &Layer| node.edits_since(node.revision(id).with_version(layer.version()));
        self.drafted = self.drafted.take().and_then(|mut layer| {
            layer.follow(&edits(&layer)?, shown.version());
            Some(layer)
        });
        if (self.drafted.is_none() || self.is_outdated)
            && let Some(edits) = edits(&self.layer)
        {
            let layer = self.drafted.insert(self.layer.clone());
            layer.follow(&edits, shown.version());
            return core::mem::take(&mut self.is_outdated);
        }
        false
    }
}

/// The layers of all buffers.
#[derive(Debug, Default)]
pub struct Store {
    layers: BTreeMap<LayerId, Stored>,
    /// See [`Self::take_restored`].
    restored: BTreeSet<LayerId>,
    revision: u64,
}

impl Store {
    /// Replaces or removes a layer. Call [`Self::advance`] before reading positions.
    pub fn set(&mut self, id: LayerId, layer: Option<Layer>) {
        self.revision += 1;
        self.restored.remove(&id);
        let Some(layer) = layer else {
            self.layers.remove(&id);
            return;
        };
        let mut counts = [0; Kind::COUNT];
        for item in layer.items() {
            counts[item.kind.number()] += 1;
        }
        let drafted = self.layers.remove(&id).and_then(|old| old.drafted);
        let stored = Stored {
            layer,
            counts,
            displaced: Displaced::default(),
            is_outdated: drafted.is_some(),
            drafted,
        };
        self.layers.insert(id, stored);
    }

    /// Removes all layers.
    pub fn clear(&mut self) {
        self.revision += 1;
        self.layers.clear();
        self.restored.clear();
    }

    /// Moves the layers to the node's versions; a layer that is ahead of the node waits. Removes
    /// and returns those whose buffer is closed or private, or whose version is no longer retained.
    pub fn advance(&mut self, node: &Node) -> Vec<LayerId> {
        let mut removed = Vec::new();
        for (id, stored) in &mut self.layers {
            let layer = &stored.layer;
            let state = node.state();
            let changes = match state.buffer(id.buffer) {
                _ if state.is_private(id.buffer) => None,
                Some(buffer) if buffer.version() <= layer.version() => continue,
                _ => node.changes_since(id.buffer, layer.version()),
            };
            let Some(changes) = changes else {
                removed.push(id.clone());
                continue;
            };
            if stored.follow_log(changes) {
                self.restored.insert(id.clone());
            }
        }
        for id in &removed {
            self.set(id.clone(), None);
        }
        for (id, stored) in &mut self.layers {
            self.revision += u64::from(stored.follow_draft(node, id.buffer));
        }
        removed
    }

    /// Takes the layers in which Undo has put signs back. A store that did not see the
    /// deletion has them elsewhere.
    pub fn take_restored(&mut self) -> BTreeSet<LayerId> {
        core::mem::take(&mut self.restored)
    }

    /// Returns a number that changes whenever a layer is set or removed.
    #[must_use]
    pub const fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns a layer.
    #[must_use]
    pub fn get(&self, id: &LayerId) -> Option<&Layer> {
        self.layers.get(id).map(|stored| &stored.layer)
    }

    /// Returns the ids of all layers.
    pub fn ids(&self) -> impl Iterator<Item = &LayerId> {
        self.layers.keys()
    }

    /// Returns a buffer's layers, bottom first, on the text that is [shown](Node::shown).
    pub fn layers(&self, buffer: BufferId) -> impl Iterator<Item = &Layer> {
        self.of_buffer(buffer).map(|(_, stored)| stored.shown())
    }

    /// Like [`Self::layers`], but skips those that were set without any item of these kinds.
    pub fn layers_with<'a>(
        &'a self,
        buffer: BufferId,
        kinds: &'a [Kind],
    ) -> impl Iterator<Item = &'a Layer> {
        self.owned_layers_with(buffer, kinds)
            .map(|(_, layer)| layer)
    }

    /// Like [`Self::layers_with`], with the tool of each.
    pub fn owned_layers_with<'a>(
        &'a self,
        buffer: BufferId,
        kinds: &'a [Kind],
    ) -> impl Iterator<Item = (AttachmentId, &'a Layer)> {
        self.of_buffer(buffer)
            .filter(|(_, stored)| stored.has_any(kinds))
            .map(|(id, stored)| (id.tool, stored.shown()))
    }

    /// Returns how many diagnostics of a severity a buffer has.
    #[must_use]
    pub fn count(&self, buffer: BufferId, severity: Severity) -> usize {
        self.of_buffer(buffer)
            .map(|(_, stored)| stored.counts[Kind::Diagnostic(severity).number()])
            .sum()
    }

    fn of_buffer(&self, buffer: BufferId) -> impl Iterator<Item = (&LayerId, &Stored)> {
        let first = LayerId {
            buffer,
            tool: SERVER,
            name: String::new(),
        };
        self.layers
            .range(first..)
            .take_while(move |(id, _)| id.buffer == buffer)
    }

    /// Returns all diagnostics, sorted by buffer name and position.
    #[must_use]
    pub fn diagnostics(&self, node: &Node) -> Vec<Diagnostic> {
        let mut found = Vec::new();
        for (id, stored) in &self.layers {
            let Some(buffer) = node.state().buffer(id.buffer) else {
                continue;
            };
            let (text, tool) = (buffer.text(), node.state().meta().attachments.get(&id.tool));
            for item in stored.layer.items() {
                let Kind::Diagnostic(severity) = item.kind else {
                    continue;
                };
                let at = item.at.clamped(text.len());
                found.push(Diagnostic {
                    buffer: id.buffer,
                    name: buffer.name().into(),
                    at,
                    line: text.line_of(at.q0) + 1,
                    column: at.q0.saturating_sub(text.line_content(at.q0).q0) + 1,
                    severity,
                    message: item.text.clone(),
                    tool: tool.map(|tool| tool.name.clone()).unwrap_or_default(),
                });
            }
        }
        found.order_by(|a, b| (&a.name, a.at).cmp(&(&b.name, b.at)));
        found
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::model::decoration::Item;
    use crate::model::entry::{BufferKind, BufferOp};
    use crate::model::state::State;
    use crate::text::Span;

    #[test]
    fn a_layer_follows_a_burst_of_edits_as_it_follows_each() {
        let mut node = Node::mirror(AttachmentId::new(1), State::new(), &[], 1);
        let buffer = node.new_buffer(BufferKind::File, "/f").unwrap();
        let text = "one two\n".repeat(100);
        node.append_buffer(buffer, BufferOp::Load { text }).unwrap();

        let second_word = |line: u64| Item {
            at: Span::new(line * 8 + 4, line * 8 + 7),
            kind: Kind::Style,
            style: 0,
            text: String::new(),
        };
        let items = Vec::from_iter((0..100).map(second_word));
        let layer = Layer::new(node.version_of(buffer), vec![String::new()], items);
        let id = LayerId {
            buffer,
            tool: SERVER,
            name: String::new(),
        };
        let mut eager = Store::default();
        let mut late = Store::default();
        eager.set(id.clone(), Some(layer.clone()));
        late.set(id.clone(), Some(layer));

        for line in 0..50 {
            let first_word = Span::new(line * 9, line * 9 + 3);
            node.append_edit(buffer, Splice::new(first_word, "four"), None)
                .unwrap();
            eager.advance(&node);
        }
        late.advance(&node);
        assert_eq!(late.get(&id).unwrap(), eager.get(&id).unwrap());
    }
}
