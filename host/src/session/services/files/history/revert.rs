//! Computes the edits that take back one change and keep all later ones.

use std::collections::VecDeque;

use apex_core::ids::GroupId;
use apex_core::model::buffer::Buffer;
use apex_core::model::buffer::history::Standing;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::history::{ChangeId, Reversal};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::text::Text;
use apex_core::text::edit::{self, Composition, Splice};
use similar::TextMerge;

use crate::diff::differences;
use crate::session::services::files::steps::{self, Step};

pub(in crate::session) fn plan(state: &State, id: ChangeId) -> Result<Vec<Reversal>, ErrorMessage> {
    let fail = |code, why: &str| ErrorMessage::new(code, format!("cannot revert {id}: {why}"));
    let mut reversals = Vec::new();
    for (buffer, found) in state.buffers() {
        let (name, base) = (found.name(), found.version());
        match found.undo_standing(id.0) {
            Standing::Apart => continue,
            Standing::Next | Standing::Changed if steps::is_tracked(found) => {}
            _ => {
                let why = format!("its part in {name} is too old, too large or private");
                return Err(fail(ErrorCode::Denied, &why));
            }
        }
        let splices = reverse(found, id.0).map_err(|line| {
            let why = format!("it conflicts with a later edit at {name}:{line}; revert that first");
            fail(ErrorCode::Denied, &why)
        })?;
        reversals.push(Reversal {
            buffer,
            base,
            splices,
        });
    }
    if reversals.is_empty() {
        return Err(fail(
            ErrorCode::NotFound,
            "no open file has that change; run Changes",
        ));
    }
    reversals.retain(|reversal| !reversal.splices.is_empty());
    if reversals.is_empty() {
        return Err(fail(ErrorCode::Denied, "it is already reverted"));
    }
    Ok(reversals)
}

/// Reverts every step of a group: typing has several if others edited in between. The error is
/// the line of a conflict.
fn reverse(buffer: &Buffer, group: GroupId) -> Result<Vec<Splice>, usize> {
    let depths = buffer
        .undo_groups()
        .zip(1..)
        .filter(|(it, _)| it.id() == group);
    let depth = depths.last().map_or(0, |(_, depth)| depth);
    let (mut text, mut result) = (buffer.text().clone(), Composition::default());
    // The edits from the current step to `text`.
    let mut later = VecDeque::new();
    for step in steps::of(buffer).take(depth) {
        if step.group == group {
            let splices = reverse_step(&step, &later, &text)?;
            edit::apply(&mut text, &splices);
            result.push(splices.clone());
            later.push_back(splices);
        }
        later.push_front(step.redo);
    }
    Ok(result.finish())
}

/// Rebases the step's undo over the later edits. Where they overlap, as a reload's one large splice
/// always does, the lines may still merge.
fn reverse_step(
    step: &Step,
    later: &VecDeque<Vec<Splice>>,
    text: &Text,
) -> Result<Vec<Splice>, usize> {
    let [after, current, before] = [&step.after, text, &step.before].map(Text::to_string);
    let merge = TextMerge::from_lines(after.as_str(), current.as_str(), before.as_str());
    let merged = match merge.conflicts().next() {
        Some(conflict) => Err(conflict.ours_range().start + 1),
        None => Ok(merge.to_string()),
    };
    if merged.as_ref() == Ok(&current) {
        return Ok(Vec::new());
    }
    let rebased = later.iter().try_fold(step.undo.clone(), |undo, edit| {
        // A later edit that equals the undo has reverted the step.
        if undo == *edit {
            Err(())
        } else {
            edit::carry(undo, edit).map_err(drop)
        }
    });
    rebased.or_else(|()| Ok(differences(&current, &merged?)))
}
