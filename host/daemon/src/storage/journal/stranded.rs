//! Extracts text from journal items that can be read but not replayed into the session.
//!
//! Each buffer has its own log, so a gap in the journal affects only the buffers that had entries
//! in it. The others are rebuilt exactly. After a gap positions are meaningless, and only the
//! inserted text is collected.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, Seq, Shard};
use apex_replica::journal::Item;
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::state::State;
use apex_replica::text::Text;

/// Text that the restored session lacks.
#[derive(Debug)]
pub(super) struct StrandedText {
    /// The buffer's name; empty if it is unknown.
    pub(super) name: String,
    pub(super) text: Text,
    /// Whether `text` is a version of the whole buffer, and not only inserted fragments.
    pub(super) is_whole: bool,
}

/// Returns the unsaved text that `items` add to the restored state.
pub(super) fn extract(restored: &State, items: &[Item]) -> Vec<StrandedText> {
    let mut rebuilds: BTreeMap<BufferId, Rebuild> = BTreeMap::new();
    for record in items.iter().flat_map(Item::records) {
        match (record.shard, &record.entry.op) {
            (Shard::Buffer(id), Op::Buffer(op)) => {
                let rebuild = rebuilds.entry(id);
                let rebuild = rebuild.or_insert_with(|| Rebuild::new(restored, id));
                rebuild.push(record.entry.seq, op);
            }
            (_, Op::Meta(MetaOp::ShardDel(Shard::Buffer(id)))) => drop(rebuilds.remove(id)),
            _ => {}
        }
    }
    let finish = |(id, rebuild): (BufferId, Rebuild)| rebuild.finish(restored.buffer(id));
    rebuilds.into_iter().flat_map(finish).collect()
}

/// Returns the label that `items` last give to the session.
pub(super) fn label(items: &[Item]) -> Option<String> {
    items
        .iter()
        .flat_map(Item::records)
        .rev()
        .find_map(|record| match &record.entry.op {
            Op::Meta(MetaOp::Label(label)) => Some(label.clone()),
            _ => None,
        })
}

const LIMITS: ApplyLimits = ApplyLimits {
    undo_len: limits::UNDO_LEN_DEFAULT,
    annotation_count: limits::ANNOTATION_COUNT_MAX as u64,
    scrollback_count: limits::SCROLLBACK_COUNT_DEFAULT,
};

/// One buffer, rebuilt up to its first gap.
struct Rebuild {
    buffer: Option<Buffer>,
    applied: Seq,
    /// The text inserted after the gap, with a line break between separate places.
    fragments: String,
    /// The position after the last insertion.
    cursor: Option<u64>,
}

impl Rebuild {
    fn new(restored: &State, id: BufferId) -> Self {
        Self {
            buffer: restored.buffer(id).cloned(),
            applied: restored.applied(Shard::Buffer(id)).unwrap_or_default(),
            fragments: String::new(),
            cursor: None,
        }
    }

    fn push(&mut self, seq: Seq, op: &BufferOp) {
        if seq == self.applied.next() && self.apply(op) {
            self.applied = seq;
        } else if let BufferOp::Edit {
            splices,
            group: Some(_),
            ..
        } = op
        {
            for splice in splices.iter().filter(|splice| !splice.text.is_empty()) {
                if self.cursor.is_some_and(|cursor| cursor != splice.at.q0) {
                    self.fragments.push('\n');
                }
                self.fragments.push_str(&splice.text);
                self.cursor = Some(splice.at.q0 + splice.text.chars().count() as u64);
            }
        }
    }

    fn apply(&mut self, op: &BufferOp) -> bool {
        if let BufferOp::Create { kind, name } = op {
            self.buffer = Some(Buffer::new(*kind, name.clone()));
            return true;
        }
        let buffer = self.buffer.as_mut();
        buffer.is_some_and(|buffer| buffer.apply(op, None, &LIMITS).is_ok())
    }

    fn finish(self, restored: Option<&Buffer>) -> Vec<StrandedText> {
        let buffer = self.buffer.as_ref();
        let stranded = |text, is_whole| StrandedText {
            name: buffer.map_or("", Buffer::name).to_owned(),
            text,
            is_whole,
        };
        let mut texts = Vec::new();
        if let Some(buffer) = buffer.filter(|buffer| buffer.is_unsaved())
            && restored.map(Buffer::text) != Some(buffer.text())
        {
            texts.push(stranded(buffer.text().clone(), true));
        }
        if !self.fragments.is_empty() && buffer.map(Buffer::kind) != Some(BufferKind::Tag) {
            texts.push(stranded(Text::from(self.fragments.as_str()), false));
        }
        texts
    }
}
