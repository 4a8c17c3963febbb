//! Columns and windows as plain lists, made of the entries that were published.

use std::collections::BTreeSet;

use apex_core::ids::{BufferId, ColumnId, Shard, WindowId};
use apex_core::model::entry::{BufferKind, BufferOp, LayoutOp, Op};
use apex_core::model::state::State;
use apex_core::stored;

use super::failure::{Failure, hold};
use super::logs::Logs;
use super::typed::Typed;

const PLACED: &str = "windows stand where the log says (3, 4)";
const SEEN: &str = "what was typed is in sight (8)";

/// A column with its windows.
type Place = (ColumnId, Vec<WindowId>);

/// Checks where the windows of a session are, that each tag is of something, and that each text
/// has a window in which a user typed what is in no file.
pub(crate) fn end(
    state: &State,
    (logs, typed): (&Logs, &Typed),
    files: &BTreeSet<char>,
) -> Result<(), Failure> {
    let Some(layout) = state.layout() else {
        return Ok(());
    };
    let mut model: Vec<Place> = Vec::new();
    for bytes in logs.entries(Shard::Layout) {
        if let Ok(Op::Layout(op)) = stored::decode_entry(bytes).map(|entry| entry.op) {
            place(&mut model, &op);
        }
    }
    let columns = layout.columns.iter();
    let windows = |column: &apex_core::model::layout::Column| {
        let windows = column.windows.iter().map(|slot| slot.window);
        (column.id, windows.collect())
    };
    let found: Vec<Place> = columns.map(windows).collect();
    hold(found == model, PLACED, || {
        format!("{found:?}, and the entries say {model:?}")
    })?;
    let mut tags = BTreeSet::from([layout.top]);
    tags.extend(layout.columns.iter().map(|column| column.tag));
    tags.extend(state.windows().map(|(_, window)| window.tag));
    let missing = tags.iter().find(|id| state.buffer(**id).is_none());
    hold(missing.is_none(), PLACED, || format!("no tag {missing:?}"))?;
    for (id, buffer) in state.buffers() {
        if buffer.kind() == BufferKind::Tag {
            hold(tags.contains(&id), PLACED, || {
                format!("the tag {id} is of nothing")
            })?;
            continue;
        }
        let text = buffer.text().to_string();
        let mut unsaved = text.chars().filter(|c| !files.contains(c));
        // What was only read was in a file then.
        if unsaved.any(|c| typed.is_of_user(c)) && is_edited(logs, id) {
            hold(state.windows_of(id).next().is_some(), SEEN, || {
                format!("buffer {id}, {}, has no window", buffer.name())
            })?;
        }
    }
    Ok(())
}

/// Returns the text of all edits that replaced something. A position in what they replaced has no
/// defined place among their characters.
pub(crate) fn replacing_text(state: &State, logs: &Logs) -> String {
    let entries = state
        .buffers()
        .flat_map(|(id, _)| logs.entries(Shard::Buffer(id)));
    let mut text = String::new();
    for entry in entries.filter_map(|bytes| stored::decode_entry(bytes).ok()) {
        if let Op::Buffer(BufferOp::Edit {
            splices, dot: None, ..
        }) = entry.op
        {
            let replacing = splices.iter().filter(|splice| !splice.at.is_empty());
            text.extend(replacing.map(|splice| splice.text.as_str()));
        }
    }
    text
}

fn is_edited(logs: &Logs, id: BufferId) -> bool {
    let mut ops = logs
        .entries(Shard::Buffer(id))
        .filter_map(|bytes| stored::decode_entry(bytes).ok());
    ops.any(|entry| matches!(entry.op, Op::Buffer(BufferOp::Edit { .. })))
}

fn place(model: &mut Vec<Place>, op: &LayoutOp) {
    match op {
        LayoutOp::ColumnAdd { column, index, .. } => {
            let at = bounded(*index, model.len());
            model.insert(at, (*column, Vec::new()));
        }
        LayoutOp::ColumnDel(column) => model.retain(|(id, _)| id != column),
        LayoutOp::ColumnMove { column, index } => {
            if let Some(from) = model.iter().position(|(id, _)| id == column) {
                let moved = model.remove(from);
                let at = bounded(*index, model.len());
                model.insert(at, moved);
            }
        }
        LayoutOp::WindowAdd {
            window,
            column,
            index,
            ..
        }
        | LayoutOp::WindowMove {
            window,
            column,
            index,
            ..
        } => {
            take(model, *window);
            if let Some((_, windows)) = model.iter_mut().find(|(id, _)| id == column) {
                windows.insert(bounded(*index, windows.len()), *window);
            }
        }
        LayoutOp::WindowDel(window) => take(model, *window),
        LayoutOp::Sort { column, windows } => {
            if let Some((_, old)) = model.iter_mut().find(|(id, _)| id == column) {
                old.clone_from(windows);
            }
        }
        LayoutOp::Create { .. }
        | LayoutOp::ColumnWeights(_)
        | LayoutOp::WindowWeights(_)
        | LayoutOp::Focus(_) => {}
    }
}

fn take(model: &mut [Place], window: WindowId) {
    for (_, windows) in model {
        windows.retain(|id| *id != window);
    }
}

fn bounded(index: u32, len: usize) -> usize {
    usize::try_from(index).map_or(len, |index| index.min(len))
}
