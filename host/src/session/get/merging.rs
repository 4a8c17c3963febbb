//! Three-way merges of a buffer with its file, and the saved texts that they start from.

use std::collections::BTreeMap;

use apex_core::ids::{BufferId, Shard};
use apex_core::log::SharedRecord;
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferOp, MetaOp, Op};
use apex_core::model::state::State;
use apex_core::text::Text;
use apex_core::text::lines::{BOM, LineEnding};
use similar::{DiffOp, TextMerge};

use crate::diff::{self, TEXT_LEN_MAX};
use crate::session::history::steps;
use crate::session::merge_mark;

/// The text that each buffer last read or wrote. It shares memory with the buffer.
#[derive(Debug, Default)]
pub(in crate::session) struct Bases(BTreeMap<BufferId, Text>);

impl Bases {
    pub(in crate::session) fn insert(&mut self, id: BufferId, text: &Text) {
        self.0.remove(&id);
        if text.len_bytes() <= TEXT_LEN_MAX {
            self.0.insert(id, text.clone());
        }
    }

    pub(in crate::session) fn note(&mut self, records: &[SharedRecord], state: &State) {
        for record in records {
            match (&record.entry.op, record.shard) {
                (Op::Buffer(BufferOp::Saved(_)), Shard::Buffer(id)) => {
                    if let Some(buffer) = state.buffer(id).filter(|it| !it.is_modified()) {
                        self.insert(id, buffer.text());
                    }
                }
                (Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))), _) => drop(self.0.remove(id)),
                _ => {}
            }
        }
    }

    pub(super) fn get(&self, id: BufferId) -> Option<Text> {
        self.0.get(&id).cloned()
    }
}

/// Returns the merged text and its number of conflicts.
pub(super) fn merge(buffer: &Buffer, base: Option<Text>, disk: &Text) -> (String, usize) {
    let saved = buffer.saved().filter(|saved| saved.path == buffer.name());
    // With the last merge as the base, undoing it would count as deleting its changes.
    let saved = saved.filter(|_| !merge_mark::is_undone(buffer));
    // After a restart, only the undo history can have the base.
    let base = saved.and_then(|saved| {
        let is_saved = |step: &steps::Step| step.content == saved.content;
        base.or_else(|| (!buffer.is_modified()).then(|| buffer.text().clone()))
            .or_else(|| Some(steps::of(buffer).find(is_saved)?.before))
    });
    // A conflict marker must not come before the byte order mark.
    let content = |text: &Text| text.chars_from(text.content_start()).collect::<String>();
    let (ours, theirs) = (content(buffer.text()), content(disk));
    let (mut merged, conflicts) = match &base {
        Some(base) => three_way(&content(base), &ours, &theirs),
        None => two_way(&ours, &theirs),
    };
    // Conflict markers end in LF.
    let both = [ours, theirs].concat();
    if both.contains('\n') && LineEnding::Crlf.convert(&both) == both {
        merged = LineEnding::Crlf.convert(&merged).into_owned();
    }
    let has_changed_bom = base.is_some_and(|base| base.content_start() != disk.content_start());
    let bom_source = if has_changed_bom { disk } else { buffer.text() };
    if bom_source.content_start() > 0 {
        merged.insert(0, BOM);
    }
    (merged, conflicts)
}

fn three_way(base: &str, ours: &str, theirs: &str) -> (String, usize) {
    let mut merge = TextMerge::from_lines(base, ours, theirs);
    merge.labels("saved", "buffer", "disk");
    (merge.to_string(), merge.conflict_count())
}

/// Without a base, every difference is a conflict.
fn two_way(ours: &str, theirs: &str) -> (String, usize) {
    let diff = diff::config().diff_lines(ours, theirs);
    let old: Vec<&str> = diff.iter_old_slices().collect();
    let new: Vec<&str> = diff.iter_new_slices().collect();
    let (mut merged, mut conflicts) = (String::new(), 0);
    for op in diff.ops() {
        let (ours, theirs) = (old[op.old_range()].concat(), new[op.new_range()].concat());
        if matches!(op, DiffOp::Equal { .. }) {
            merged.push_str(&ours);
            continue;
        }
        conflicts += 1;
        for part in ["<<<<<<< buffer", &ours, "=======", &theirs, ">>>>>>> disk"] {
            merged.push_str(part);
            if !merged.ends_with('\n') {
                merged.push('\n');
            }
        }
    }
    (merged, conflicts)
}
