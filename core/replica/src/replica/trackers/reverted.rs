//! Finds the user's changes, other than edits, that a snapshot has taken back.
//!
//! A stalled UI goes on closing windows and changing settings under leases that it has lost. Edits
//! are merged afterwards. These changes are only reported, because others have used the windows
//! and buffers since.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;

use crate::ids::{AttachmentId, Seq, Shard, ViewId, WindowId};
use crate::log::{Log, Record};
use crate::model::entry::{BufferKind, BufferOp, LayoutOp, Op, WindowOp};
use crate::model::records::{self, Owner, Scope, Store as _};
use crate::model::state::State;
use crate::sort::Gather;

/// The description of each change, and the window that it had added.
pub(crate) type Changes = BTreeMap<String, Option<WindowId>>;

/// Describes each change that `author` has made to `old` and that `new` lacks.
pub(in crate::replica) fn find(
    author: AttachmentId,
    log: &Log,
    old: &State,
    new: &State,
) -> Changes {
    // A mirror retains its own entries until the daemon has stored them.
    let retained = log.shards().flat_map(|it| log.after(it, Seq::default()));
    let own = retained.filter(|it| it.entry.attachment == author && it.entry.origin.is_none());
    let added = |record: &Record| match record.entry.op {
        Op::Layout(LayoutOp::WindowAdd { window, .. }) => Some(window),
        _ => None,
    };
    own.filter_map(|it| Some((describe(it, old, new)?, added(it))))
        .gather()
}

fn describe(record: &Record, old: &State, new: &State) -> Option<String> {
    match (&record.entry.op, record.shard) {
        (Op::Layout(LayoutOp::WindowDel(window)), _) if old.window(*window).is_none() => {
            Some(format!("closing {}", name_of(new, *window)?))
        }
        (Op::Layout(LayoutOp::WindowAdd { window, .. }), _) if new.window(*window).is_none() => {
            // The editor opens output windows by itself.
            let body = old.buffer(old.buffer_of(ViewId::Body(*window))?)?;
            let name = name_of(old, *window)?;
            (body.kind() != BufferKind::Scratch).then(|| format!("opening a window on {name}"))
        }
        (
            Op::Layout(
                LayoutOp::ColumnAdd { .. }
                | LayoutOp::ColumnDel(_)
                | LayoutOp::ColumnMove { .. }
                | LayoutOp::WindowMove { .. }
                | LayoutOp::Sort { .. },
            ),
            _,
        ) if old.layout()?.columns != new.layout()?.columns => Some("arranging the windows".into()),
        (Op::Buffer(BufferOp::Setting { key, .. }), Shard::Buffer(id))
            if is_chosen(Scope::Buffer, key)
                && old.buffer(id)?.setting(key) != new.buffer(id)?.setting(key) =>
        {
            Some(format!("setting {key} in {}", old.shown_name(id)))
        }
        (Op::Window(WindowOp::Setting { key, .. }), Shard::Window(id))
            if is_chosen(Scope::Window, key)
                && old.window(id)?.stored().get(key) != new.window(id)?.stored().get(key) =>
        {
            Some(format!("setting {key} in {}", name_of(old, id)?))
        }
        _ => None,
    }
}

/// Returns whether a setting is the user's choice, and not the editor's bookkeeping.
fn is_chosen(scope: Scope, key: &str) -> bool {
    records::find(scope, key).is_none_or(|it| it.owner == Owner::User)
        || key == records::PRIVATE.clear().key
}

fn name_of(state: &State, window: WindowId) -> Option<&str> {
    Some(state.shown_name(state.buffer_of(ViewId::Body(window))?))
}
