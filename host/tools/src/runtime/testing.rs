//! A session for unit tests: entries as the daemon would publish them.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, Epoch, GroupId, SERVER, Seq, Shard, Version, ViewId, WindowId};
use apex_replica::log::{Record, SharedRecord};
use apex_replica::model::entry::{
    Body, BufferKind, BufferOp, ChainHash, Entry, LayoutOp, MetaOp, Op, SaveCause, Saved, WindowOp,
};
use apex_replica::model::state::State;
use apex_replica::stored::{self, Mark};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::events::ToolEvent;

/// A component that imports a function `launch` of nobody, and exports nothing.
pub(super) const UNKNOWN_IMPORT: &[u8] = b"\0asm\x0d\0\x01\0\
    \x07\x05\x01\x40\x00\x01\x00\
    \x0a\x0b\x01\x00\x06launch\x01\x00";

/// Makes records with valid sequence numbers and chain hashes, and applies them to a state.
#[derive(Debug)]
pub(super) struct Script {
    pub(super) state: State,
    chains: BTreeMap<Shard, ChainHash>,
    records: Vec<SharedRecord>,
    events: Vec<ToolEvent>,
}

impl Script {
    pub(super) fn new() -> Self {
        Self {
            state: State::new(),
            chains: BTreeMap::new(),
            records: Vec::new(),
            events: Vec::new(),
        }
    }

    pub(super) fn marks(&self) -> Vec<Mark> {
        let mark = |(shard, seq)| Mark {
            shard,
            seq,
            chain: self.chains.get(&shard).copied().unwrap_or_default(),
        };
        self.state.marks().map(mark).collect()
    }

    /// Takes the records made since the last time.
    pub(super) fn take(&mut self) -> Vec<SharedRecord> {
        std::mem::take(&mut self.records)
    }

    /// Takes the events of the records made since the last time.
    pub(super) fn take_events(&mut self) -> Vec<ToolEvent> {
        std::mem::take(&mut self.events)
    }

    fn append(&mut self, shard: Shard, op: Op) {
        let seq = self.state.applied(shard).map_or(Seq::new(1), Seq::next);
        let entry = Entry {
            seq,
            attachment: SERVER,
            epoch: Epoch::default(),
            origin: None,
            op,
        };
        let bytes = stored::encode_entry(&entry);
        let chain = self.chains.entry(shard).or_default();
        *chain = chain.extend(&bytes);
        let record = SharedRecord::new(Record {
            shard,
            entry,
            bytes,
            chain: *chain,
        });
        let moves_roles = super::events::moves_roles(&record.entry.op, &self.state);
        let effect = self.state.apply(shard, &record.entry).unwrap();
        let event = ToolEvent::new(&record, (&effect, &self.state), moves_roles);
        self.events.push(event);
        self.records.push(record);
    }

    fn create(&mut self, shard: Shard, op: Op) {
        self.append(Shard::Meta, Op::Meta(MetaOp::ShardNew(shard)));
        self.append(shard, op);
    }

    pub(super) fn buffer_op(&mut self, id: u64, op: BufferOp) {
        self.append(Shard::Buffer(BufferId::new(id)), Op::Buffer(op));
    }

    pub(super) fn version(&self, id: u64) -> Version {
        self.state.buffer(BufferId::new(id)).unwrap().version()
    }

    pub(super) fn buffer(&mut self, id: u64, name: &str, text: &str) {
        let (kind, name) = (BufferKind::File, name.into());
        let create = Op::Buffer(BufferOp::Create { kind, name });
        self.create(Shard::Buffer(BufferId::new(id)), create);
        if !text.is_empty() {
            self.buffer_op(id, BufferOp::Load { text: text.into() });
        }
    }

    /// Makes an edit with an undo group of its own.
    pub(super) fn edit(&mut self, id: u64, at: Span, text: &str) {
        let edit = BufferOp::Edit {
            splices: Splice::new(at, text).into(),
            group: Some(GroupId::new(self.version(id).raw() + 1)),
            dot: None,
        };
        self.buffer_op(id, edit);
    }

    pub(super) fn rename(&mut self, id: u64, name: &str) {
        let (name, group) = (name.into(), None);
        self.buffer_op(id, BufferOp::Name { name, group });
    }

    pub(super) fn save(&mut self, id: u64, cause: SaveCause, digest: [u8; 32]) {
        let buffer = self.state.buffer(BufferId::new(id)).unwrap();
        let saved = Saved {
            version: buffer.version(),
            content: buffer.content(),
            digest,
            path: buffer.name().into(),
            cause,
        };
        self.buffer_op(id, BufferOp::Saved(saved));
    }

    pub(super) fn window(&mut self, id: u64, buffer: u64) {
        let (window, tag) = (WindowId::new(id), BufferId::new(id + 1000));
        let body = Body::Buffer(BufferId::new(buffer));
        let create = Op::Window(WindowOp::Create { tag, body });
        self.create(Shard::Window(window), create);
        self.buffer_op(buffer, BufferOp::ViewAdd(ViewId::Body(window)));
    }

    /// Makes the layout, and focuses a window's body.
    pub(super) fn focus(&mut self, window: u64) {
        let top = BufferId::new(1);
        self.create(Shard::Layout, Op::Layout(LayoutOp::Create { top }));
        let focus = LayoutOp::Focus(Some(ViewId::Body(WindowId::new(window))));
        self.append(Shard::Layout, Op::Layout(focus));
    }
}
