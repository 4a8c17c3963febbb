//! Undo, Redo, and discarding a UI's edits.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{GroupId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::proposal::{Change, Refusal};
use apex_replica::replica::undo::discarding::{self, Discarded, OwnEdits};
use apex_replica::replica::undo::{self, Direction, Stepped};

use super::files;
use crate::exec::call::Call;
use crate::exec::context::Context;
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};

pub(crate) fn undo(cx: &mut Context<'_>, call: &Call) -> Result {
    step(cx, cx.env.body(call.view)?, Direction::Back, 1)
}

pub(crate) fn redo(cx: &mut Context<'_>, call: &Call) -> Result {
    step(cx, cx.env.body(call.view)?, Direction::Forth, 1)
}

/// Undoes or redoes up to `count` groups. Fails if there is none.
pub(super) fn step(cx: &mut Context<'_>, view: ViewId, direction: Direction, count: u64) -> Result {
    cx.with_lease(view, move |cx| {
        let (buffer, _) = cx.env.buffer(view)?;
        for done in 0..count {
            if done > 0 && undo::next_group(cx.env.node(), buffer, direction).is_none() {
                break;
            }
            step_once(cx, view, direction)?;
        }
        Ok(())
    })
}

fn step_once(cx: &mut Context<'_>, view: ViewId, direction: Direction) -> Result {
    let is_undo = direction == Direction::Back;
    let (undone, inverse) = match undo::try_step(cx.env.node_mut(), view, direction)? {
        Stepped::Done { undone, inverse } => (undone, inverse),
        Stepped::OnlyOthers => return Err(Error::hint("nothing to undo but other UIs' edits")),
        Stepped::Blocked { name, line, .. } => {
            let verb = if is_undo { "undo" } else { "redo" };
            return Err(Error::alert(format!(
                "cannot {verb}: another UI has since edited the same text, at {name}:{line}"
            )));
        }
    };
    let Some(group) = undone.group else {
        return Err(Error::hint(if is_undo {
            "nothing to undo"
        } else {
            "nothing to redo"
        }));
    };
    cx.emit(Effect::Stepped {
        view,
        // The selections that were recorded for the group do not fit the text after an inverse.
        group: inverse.unwrap_or(group),
        is_undo,
    });
    for buffer in undone.elsewhere {
        let id = cx.propose(vec![if is_undo {
            Change::Undo { buffer, group }
        } else {
            Change::Redo { buffer, group }
        }]);
        cx.on_decision(id, move |cx, outcome| {
            let reason = match outcome {
                Ok(_) => return Ok(()),
                Err(Refusal::Diverged { .. }) => "changed since".into(),
                Err(other) => other.to_string(),
            };
            let buffer = cx.env.state().buffer(buffer);
            let name = buffer.map_or("a closed buffer", Buffer::name);
            cx.warn(Error::alert(format!("skipped {name} ({reason})")));
            Ok(())
        });
    }
    if !undone.diverged.is_empty() {
        let names: Vec<String> = undone.diverged.iter().map(ToString::to_string).collect();
        cx.warn(Error::alert(format!("skipped {}", names.join(", "))));
    }
    Ok(())
}

/// Takes back a UI's unsaved edits in some bodies, as one undo step.
pub(crate) fn discard(cx: &mut Context<'_>, views: Vec<ViewId>, own: &OwnEdits) {
    // The Exit that follows must wait for the result.
    cx.task().moves_focus = true;
    // In a macro's undo step, this would cancel out with the macro's edits.
    cx.env.node_mut().share_group(None);
    let group = cx.env.node_mut().new_group();
    for view in views {
        let own = own.clone();
        cx.attempt(|cx| cx.with_lease(view, move |cx| discard_in(cx, view, &own, group)));
    }
}

fn discard_in(cx: &mut Context<'_>, view: ViewId, own: &OwnEdits, group: GroupId) -> Result {
    let (id, _) = cx.env.buffer(view)?;
    match discarding::discard(cx.env.node_mut(), id, own, group)? {
        Discarded::Done => Ok(()),
        Discarded::NeedsReload => files::reload(cx, id),
        Discarded::Blocked(at) => {
            let text = cx.env.buffer(view)?.1.text();
            let line = text.line_of(at.min(text.len())) + 1;
            Err(Error::alert(format!(
                "cannot discard: someone else has since edited the same text, at {}:{line}; \
                 :qa keeps it",
                cx.env.name(id)
            )))
        }
    }
}
