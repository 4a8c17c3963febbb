//! Computes the edits that take back one change and keep all later ones.

use apex_replica::ids::{BufferId, GroupId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::buffer::history::Standing;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::state::State;
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::protocol::history::{ChangeId, Reversal};
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Text, diff};

use crate::session::services::files::{line_merge, steps};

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

/// Compares a buffer with what reverting a change would leave. If later edits are in the way, it
/// compares the texts before and after the change instead.
pub(in crate::session) fn preview(
    state: &State,
    id: ChangeId,
    buffer: BufferId,
    mut description: Description,
    mode: Mode,
) -> Result<Show, ErrorMessage> {
    let gone = || {
        ErrorMessage::new(
            ErrorCode::NotFound,
            "no open file has that change; run Changes",
        )
    };
    let found = state
        .buffer(buffer)
        .filter(|it| steps::is_tracked(it))
        .ok_or_else(gone)?;
    let step = steps::of(found)
        .find(|step| step.group == id.0)
        .ok_or_else(gone)?;
    let fixed = |text: &Text| Content::Text(text.to_string());
    let (labels, sides) = match reverse(found, id.0) {
        Ok(splices) if !splices.is_empty() => {
            let mut without = found.text().clone();
            edit::apply(&mut without, &splices);
            let line = found.text().line_of(splices[0].at.q0) + 1;
            description.line = u32::try_from(line).unwrap_or(0);
            (
                [format!("without {id}"), "now".into()],
                [fixed(&without), Content::Buffer(buffer)],
            )
        }
        _ => (
            [format!("before {id}"), format!("after {id}")],
            [&step.before, &step.after].map(fixed),
        ),
    };
    description.labels = labels;
    description.path = found.name().into();
    Ok(Show {
        description,
        sides,
        is_private: false,
        mode,
    })
}

/// Rebases the group's undo over the later edits. Where they overlap, the lines may still merge.
/// The error is the line of a conflict.
fn reverse(buffer: &Buffer, group: GroupId) -> Result<Vec<Splice>, usize> {
    let current = buffer.text().to_string();
    let merged = merge_lines(buffer, group, current.clone());
    if merged.as_ref() == Ok(&current) {
        return Ok(Vec::new());
    }
    match buffer.reversal(group) {
        Some(splices) => Ok(splices),
        None => Ok(diff::splices(buffer.text(), &merged?.as_str().into())),
    }
}

/// Takes every step of a group out of `text`. Typing has several if others edited in between.
fn merge_lines(buffer: &Buffer, group: GroupId, text: String) -> Result<String, usize> {
    let count = buffer.undo_groups().filter(|it| it.id() == group).count();
    let steps = steps::of(buffer).filter(|step| step.group == group);
    steps.take(count).try_fold(text, |text, step| {
        let [after, before] = [&step.after, &step.before].map(Text::to_string);
        let merged = line_merge::three_way(&after, &text, &before);
        match merged.conflicts.first() {
            Some(offset) => Err(text[..*offset].split('\n').count()),
            None => Ok(merged.text),
        }
    })
}
