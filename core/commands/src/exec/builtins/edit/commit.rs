//! Applies a script's staged changes to their buffers, rebased over the edits made meanwhile.
//!
//! Every buffer is checked before any text changes, so a conflict that this node can see applies
//! nothing. The changes are then appended where that is possible and proposed elsewhere, all in one
//! undo group. If a proposal is refused, the appended changes stay, and the error says so.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{BufferId, GroupId, Shard, Version, ViewId};
use apex_replica::limits::PROPOSAL_LEN_MAX;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::Dot;
use apex_replica::model::proposal::{Change, Landed, Refusal};
use apex_replica::replica::rewriting::{self, Rewrite};

use super::script::Script;
use crate::exec::context::{Applied, Context};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// An upper bound on the encoded size of a splice without its text.
const SPLICE_LEN: usize = 16;

/// The result of a commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Committed {
    /// The buffers have every change, so the script can go on.
    Applied,
    /// Some changes await the decision on a proposal.
    Proposed,
}

/// One buffer's share of a commit.
struct Part {
    /// The buffer's place in the script.
    index: usize,
    view: ViewId,
    /// Its `dot` is `None` if the selection must stay where the user has it.
    rewrite: Rewrite,
    /// The buffer's present version.
    version: Version,
    /// Whether the buffer has changed since the script read it, even if `rewrite` has caught up.
    was_stale: bool,
}

/// The parts that change text, by the way in which they reach their buffers.
#[derive(Default)]
struct Batch {
    /// The places in the script of all of them, in order.
    indices: Vec<usize>,
    appended: Vec<Rewrite>,
    proposed: Vec<Rewrite>,
}

/// The effect on the script if a leader has to rebase a proposed change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OnRebase {
    /// Only the selection is lost.
    Continue,
    /// A pipe is waiting, and its positions would be wrong.
    Stop,
}

/// What a conflict leaves of the command's changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Remains {
    Nothing,
    /// Those of earlier steps, or in other buffers. Running the command again would repeat them.
    OtherChanges,
}

/// Returns the lease to wait for, so that the user's next keys act at the script's selection.
pub(super) fn missing_lease(cx: &mut Context<'_>, script: &Script) -> Option<Shard> {
    let shard = Shard::Buffer(script.staged[script.current?].buffer);
    (cx.is_awaited() && cx.env.awaits_lead(&[shard])).then_some(shard)
}

/// Returns false if a script would move the cursor of someone who is typing.
pub(super) fn may_select(cx: &mut Context<'_>, view: ViewId) -> bool {
    let right = cx.task().right;
    cx.task().script.is_none() || cx.env.focus != Some(view) || cx.env.allows(right) == Ok(true)
}

/// Commits the staged changes and selections.
pub(super) fn commit(cx: &mut Context<'_>, script: &mut Script) -> Result<Committed> {
    let mut batch = Batch::default();
    let mut reveal = None;
    let remains = match cx.task().applied {
        Applied::Nothing => Remains::Nothing,
        Applied::Group(..) | Applied::Irreversible => Remains::OtherChanges,
    };
    for index in 0..script.staged.len() {
        let Some(part) = Part::take(cx, script, index)? else {
            continue;
        };

        if script.current == Some(index) {
            reveal = part.reveal();
        }

        if part.rewrite.splices.is_empty() {
            part.select(cx)?;
        } else {
            part.check(&cx.env, script, remains)?;
            script.is_rebased |= part.was_stale;
            batch.add(&cx.env, part);
        }
    }

    let committed = batch.apply(cx, script, remains)?;
    if committed == Committed::Applied {
        cx.effects.extend(reveal);
        script.refresh(cx);
    }
    Ok(committed)
}

impl Part {
    /// Takes one buffer's changes out of the script. Returns `None` if it has none.
    fn take(cx: &mut Context<'_>, script: &mut Script, index: usize) -> Result<Option<Self>> {
        let at = script.files[index].dot;
        let staged = &mut script.staged[index];
        if staged.splices.is_empty() && at == staged.dot {
            return Ok(None);
        }

        let view = staged.view;
        let version = cx.env.buffer(view)?.1.version();
        let was_stale = version != staged.base;
        staged.dot = at;
        let mut rewrite = Rewrite {
            buffer: staged.buffer,
            base: staged.base,
            splices: mem::take(&mut staged.splices),
            dot: may_select(cx, view).then_some(Dot { view, at }),
        };

        // The remaining commands would start from the user's selection.
        if rewrite.dot.is_none() && !script.commands.is_empty() {
            cx.fail_script("Edit stopped");
            return Err(Error::hint("stopped, because it needs your selection"));
        }

        // Rebasing normally drops the selection, but the user's next keys are waiting for this one.
        if was_stale && cx.is_awaited() && can_append(&cx.env, rewrite.buffer) {
            // A conflict is reported later, together with those of the other buffers.
            let carried = rewriting::with_carried_dot(cx.env.node(), rewrite.clone());
            rewrite = carried.unwrap_or(rewrite);
        }

        Ok(Some(Self {
            index,
            view,
            rewrite,
            version,
            was_stale,
        }))
    }

    /// Returns whether its positions are those of the buffer's present text.
    fn is_up_to_date(&self) -> bool {
        self.rewrite.base == self.version
    }

    /// Returns the effect that scrolls to its selection, if that will be set.
    fn reveal(&self) -> Option<Effect> {
        let Dot { at, .. } = self.rewrite.dot?;
        let view = self.view;
        self.is_up_to_date().then_some(Effect::Reveal { view, at })
    }

    /// Sets the selection of a part that changes no text.
    fn select(&self, cx: &mut Context<'_>) -> Result {
        let Some(dot) = self.rewrite.dot else {
            let warning = "nothing was selected, because the user is typing";
            cx.task().report.warnings.push(warning.into());
            return Ok(());
        };

        // A leader whose text has changed keeps the newer selection.
        if self.is_up_to_date() || !cx.env.leads(self.rewrite.buffer) {
            cx.select(self.view, dot.at)?;
        }
        Ok(())
    }

    /// Refuses changes whose positions cannot be carried to the present text.
    fn check(&self, env: &Env<'_>, script: &Script, remains: Remains) -> Result {
        let buffer = self.rewrite.buffer;

        // The positions of a pending pipe cannot be rebased across the script's own changes.
        let has_pipe = script.outcome.is_some() || !script.tool_commands.is_empty();
        let is_pipe_stale = self.was_stale && has_pipe;
        let is_base_gone = || script.staged[self.index].is_retracted(env.node());
        if is_pipe_stale || env.is_loading(buffer) || is_base_gone() {
            return Err(conflict(env, buffer, remains));
        }
        Ok(())
    }
}

impl Batch {
    fn add(&mut self, env: &Env<'_>, part: Part) {
        self.indices.push(part.index);
        if can_append(env, part.rewrite.buffer) {
            self.appended.push(part.rewrite);
        } else {
            self.proposed.push(part.rewrite);
        }
    }

    fn apply(
        self,
        cx: &mut Context<'_>,
        script: &mut Script,
        remains: Remains,
    ) -> Result<Committed> {
        let Some(&first) = self.indices.first() else {
            return Ok(Committed::Applied);
        };

        let (committed, group) = if self.proposed.is_empty() {
            (Committed::Applied, undo_group(cx, script))
        } else {
            // A proposal cannot be taken back, so the other changes must be known to fit.
            check_all_fit(&cx.env, &self.appended, remains)?;
            let on_rebase = match script.outcome {
                Some(_) => OnRebase::Stop,
                None => OnRebase::Continue,
            };
            let remains = if self.appended.is_empty() {
                remains
            } else {
                Remains::OtherChanges
            };
            (
                Committed::Proposed,
                propose(cx, self.proposed, on_rebase, remains)?,
            )
        };

        let buffers = self.appended.iter().map(|rewrite| rewrite.buffer);
        script.changed.extend(buffers);
        let rewritten = rewriting::rewrite(cx.env.node_mut(), self.appended, group);
        rewritten.map_err(|refusal| refused(&cx.env, &refusal, remains))?;

        // If the script fails later, its changes can be undone only if they are all in one group.
        cx.task().applied = match cx.task().applied {
            Applied::Nothing if committed == Committed::Applied => {
                Applied::Group(script.staged[first].view, group)
            }
            same @ Applied::Group(_, earlier) if earlier == group => same,
            Applied::Nothing | Applied::Group(..) | Applied::Irreversible => Applied::Irreversible,
        };

        advance_bases(&cx.env, script, self.indices)?;
        Ok(committed)
    }
}

/// An edit underneath typing that is still on its way is proposed even by the leader. It would be
/// in no draft, so nothing would deliver it again after a takeover.
fn can_append(env: &Env<'_>, buffer: BufferId) -> bool {
    env.leads(buffer) && !env.node().has_draft(buffer)
}

fn check_all_fit(env: &Env<'_>, rewrites: &[Rewrite], remains: Remains) -> Result {
    for rewrite in rewrites {
        let rebased = rewriting::carried_part(env.node(), rewrite.clone());
        rebased.map_err(|refusal| refused(env, &refusal, remains))?;
    }
    Ok(())
}

/// Records the version that each edited buffer has, or will have once its proposal is accepted.
fn advance_bases(env: &Env<'_>, script: &mut Script, indices: Vec<usize>) -> Result {
    for index in indices {
        let staged = &mut script.staged[index];
        staged.base = if can_append(env, staged.buffer) {
            env.buffer(staged.view)?.1.version()
        } else {
            staged.base.next()
        };
    }
    Ok(())
}

/// Proposes changes to other leaders. Returns the undo group that they will have.
fn propose(
    cx: &mut Context<'_>,
    rewrites: Vec<Rewrite>,
    on_rebase: OnRebase,
    remains: Remains,
) -> Result<GroupId> {
    let splices = rewrites.iter().flat_map(|rewrite| &rewrite.splices);
    let len: usize = splices.map(|splice| splice.text.len() + SPLICE_LEN).sum();
    if len > PROPOSAL_LEN_MAX {
        return Err(Error::logged(
            "the change is too large to send to the leader; edit in parts",
        ));
    }

    // A proposed edit carries no selection, so each is set after the decision.
    let mut selections = Vec::new();
    let mut changes = Vec::new();
    for rewrite in rewrites {
        selections.push((rewrite.base, rewrite.dot));
        changes.push(Change::Edit {
            buffer: rewrite.buffer,
            base: rewrite.base,
            splices: rewrite.splices,
        });
    }

    let id = cx.propose(changes);
    cx.on_decision(id, move |cx, outcome| {
        let title = cx.task().title.clone();
        let all = outcome.map_err(|refusal| refused(&cx.env, &refusal, remains).titled(&title))?;
        let has_landed = all.iter().any(|landed| landed.refusal.is_none());
        let remains = if has_landed {
            Remains::OtherChanges
        } else {
            remains
        };

        for (landed, (base, dot)) in all.into_iter().zip(selections) {
            cx.attempt(
                |cx| match verify(&cx.env, &landed, base, on_rebase, remains) {
                    Ok(Fit::Exact) => select_if_allowed(cx, dot),
                    Ok(Fit::Rebased) => Ok(()),
                    Err(error) => Err(error.titled(&title)),
                },
            );
        }
        Ok(())
    });
    Ok(GroupId::new(id.raw()))
}

/// The way in which a leader has applied a proposed change.
enum Fit {
    /// The text is the one that the script computed, so its selection is right too.
    Exact,
    Rebased,
}

fn verify(
    env: &Env<'_>,
    landed: &Landed,
    base: Version,
    on_rebase: OnRebase,
    remains: Remains,
) -> Result<Fit> {
    if let Some(refusal) = &landed.refusal {
        return Err(refused(env, refusal, remains));
    }
    if landed.version == base.next() {
        return Ok(Fit::Exact);
    }

    match on_rebase {
        OnRebase::Continue => Ok(Fit::Rebased),
        OnRebase::Stop => Err(Error::logged(
            "stopped before the pipe, because the buffer changed",
        )),
    }
}

/// The user may have begun to type while the proposal was on its way.
fn select_if_allowed(cx: &mut Context<'_>, dot: Option<Dot>) -> Result {
    match dot {
        Some(dot) if may_select(cx, dot.view) => cx.select(dot.view, dot.at),
        Some(_) | None => Ok(()),
    }
}

/// Returns the script's undo group, or a new one if somebody else has edited since.
pub(super) fn undo_group(cx: &mut Context<'_>, script: &mut Script) -> GroupId {
    let latest = |id: &BufferId| cx.env.state().buffer(*id).and_then(Buffer::undo_group);
    if script.changed.iter().any(|id| latest(id) != script.group) {
        script.group = None;
        script.changed.clear();
    }

    *script
        .group
        .get_or_insert_with(|| cx.env.node_mut().new_group())
}

fn conflict(env: &Env<'_>, buffer: BufferId, remains: Remains) -> Error {
    let name = match env.name(buffer) {
        "" => "the buffer",
        name => name,
    };
    let advice = match remains {
        Remains::Nothing => "nothing was applied, so try again",
        Remains::OtherChanges => {
            "only a part was applied, so check the result before you try again"
        }
    };
    let message = format!("{name} changed while the command ran; {advice}");
    Error {
        is_conflict: true,
        ..Error::logged(message)
    }
}

fn refused(env: &Env<'_>, refusal: &Refusal, remains: Remains) -> Error {
    match refusal {
        Refusal::Conflict { buffer, .. } | Refusal::Stale { buffer, .. } => {
            conflict(env, *buffer, remains)
        }
        Refusal::Several(all) => {
            let errors = Vec::from_iter(all.iter().map(|one| refused(env, one, remains)));
            let messages = Vec::from_iter(errors.iter().map(|error| error.message.as_str()));
            Error {
                is_conflict: errors.iter().any(|error| error.is_conflict),
                ..Error::logged(messages.join("; "))
            }
        }
        other => Error::logged(other.to_string()),
    }
}
