//! Merges a buffer with its file.

use apex_core::model::buffer::Buffer;
use apex_core::text::Text;
use apex_core::text::lines::{BOM, LineEnding};
use similar::{DiffOp, TextMerge};

use crate::diff;
use crate::session::services::files::{merge_mark, steps};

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
