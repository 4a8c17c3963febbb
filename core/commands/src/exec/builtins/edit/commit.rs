//! Applies a script's drafts to their buffers, rebased over the edits made meanwhile.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{BufferId, GroupId, Shard, ViewId};
use apex_replica::limits::PROPOSAL_LEN_MAX;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::Dot;
use apex_replica::model::proposal::{Change, Refusal};
use apex_replica::replica::rewriting::{self, Rewrite};

use super::script::{Draft, Script};
use crate::exec::context::{Applied, Context};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// An upper bound on the encoded size of a splice without its text.
const SPLICE_LEN: usize = 16;

/// Returns the lease to wait for, so that the user's next keys act at the script's selection.
pub(super) fn missing_lease(cx: &mut Context<'_>, script: &Script) -> Option<Shard> {
    let shard = Shard::Buffer(script.drafts[script.current?].buffer);
    (cx.is_awaited() && cx.env.awaits_lead(&[shard])).then_some(shard)
}

/// Returns false if a script would move the cursor of someone who is typing.
pub(super) fn may_select(cx: &mut Context<'_>, view: ViewId) -> bool {
    let right = cx.task().right;
    cx.task().script.is_none() || cx.env.focus != Some(view) || cx.env.allows(right) == Ok(true)
}

/// Commits the drafts. Returns whether some were proposed to other leaders and await a decision.
pub(super) fn commit(cx: &mut Context<'_>, script: &mut Script) -> Result<bool> {
    let (mut local, mut remote) = (Vec::new(), Vec::new());
    let mut edited = Vec::new();
    let mut reveal = None;
    for (index, (file, draft)) in script.files.iter().zip(&mut script.drafts).enumerate() {
        if draft.splices.is_empty() && file.dot == draft.dot {
            continue;
        }
        let Draft { buffer, view, .. } = *draft;
        let version = cx.env.buffer(view)?.1.version();
        let is_stale = version != draft.base;
        draft.dot = file.dot;
        let mut part = Rewrite {
            buffer,
            base: draft.base,
            splices: mem::take(&mut draft.splices),
            dot: may_select(cx, view).then_some(Dot { view, at: file.dot }),
        };
        // The remaining commands would start from the user's selection.
        if part.dot.is_none() && !script.commands.is_empty() {
            cx.fail_script("Edit stopped");
            return Err(Error::hint("stopped, because it needs your selection"));
        }
        if is_stale && cx.is_awaited() && can_append(&cx.env, buffer) {
            let carried = rewriting::with_carried_dot(cx.env.node(), part.clone());
            // A conflict is reported below, together with those of the other buffers.
            part = carried.unwrap_or(part);
        }
        let at = part.dot.map_or(file.dot, |dot| dot.at);
        if script.current == Some(index) && part.base == version && part.dot.is_some() {
            reveal = Some(Effect::Reveal { view, at });
        }
        if part.splices.is_empty() {
            if part.dot.is_none() {
                let warning = "nothing was selected, because the user is typing";
                cx.task().report.warnings.push(warning.into());
            } else if part.base == version || !cx.env.leads(buffer) {
                cx.select(view, at)?;
            }
            continue;
        }
        // The positions of a pending pipe cannot be rebased across the script's own changes.
        if is_stale && (script.outcome.is_some() || !script.tool_commands.is_empty())
            || cx.env.is_loading(buffer)
            || draft.is_retracted(cx.env.node())
        {
            return Err(conflict(&cx.env, buffer));
        }
        script.is_rebased |= is_stale;
        edited.push(index);
        if can_append(&cx.env, buffer) {
            local.push(part);
        } else {
            remote.push(part);
        }
    }
    let is_proposed = !remote.is_empty();
    if let Some(first) = edited.first() {
        let group = if is_proposed {
            propose(cx, &local, remote, script.outcome.is_some())?
        } else {
            undo_group(cx, script)
        };
        script.changed.extend(local.iter().map(|part| part.buffer));
        let rewritten = rewriting::rewrite(cx.env.node_mut(), local, group);
        rewritten.map_err(|refusal| refused(&cx.env, &refusal))?;
        cx.task().applied = match cx.task().applied {
            Applied::Nothing if !is_proposed => Applied::Group(script.drafts[*first].view, group),
            same @ Applied::Group(_, earlier) if earlier == group => same,
            _ => Applied::Irreversible,
        };
    }
    advance_bases(&cx.env, script, edited)?;
    if !is_proposed {
        cx.effects.extend(reveal);
        script.refresh(cx);
    }
    Ok(is_proposed)
}

/// An edit underneath typing that is still on its way is proposed even by the leader. It would be
/// in no draft, so nothing would deliver it again after a takeover.
fn can_append(env: &Env<'_>, buffer: BufferId) -> bool {
    env.leads(buffer) && !env.node().has_draft(buffer)
}

/// Records the version that each edited buffer has, or will have once its proposal is accepted.
fn advance_bases(env: &Env<'_>, script: &mut Script, edited: Vec<usize>) -> Result {
    for index in edited {
        let draft = &mut script.drafts[index];
        draft.base = if can_append(env, draft.buffer) {
            env.buffer(draft.view)?.1.version()
        } else {
            draft.base.next()
        };
    }
    Ok(())
}

/// Proposes changes to other leaders, provided that the `local` ones will apply too. Returns the
/// undo group that all of them share. With `is_exact`, a rebased change stops the script.
fn propose(
    cx: &mut Context<'_>,
    local: &[Rewrite],
    remote: Vec<Rewrite>,
    is_exact: bool,
) -> Result<GroupId> {
    for part in local {
        let rebased = rewriting::carried_part(cx.env.node(), part.clone());
        rebased.map_err(|refusal| refused(&cx.env, &refusal))?;
    }
    let splices = remote.iter().flat_map(|part| &part.splices);
    let len: usize = splices.map(|splice| splice.text.len() + SPLICE_LEN).sum();
    if len > PROPOSAL_LEN_MAX {
        return Err(Error::logged(
            "the change is too large to send to the leader; edit in parts",
        ));
    }
    let dots: Vec<_> = remote.iter().map(|part| (part.base, part.dot)).collect();
    let changes = remote.into_iter().map(|part| Change::Edit {
        buffer: part.buffer,
        base: part.base,
        splices: part.splices,
    });
    let id = cx.propose(changes.collect());
    cx.on_decision(id, move |cx, outcome| {
        let title = cx.task().title.clone();
        let landed = outcome.map_err(|refusal| refused(&cx.env, &refusal).titled(&title))?;
        for (landed, (base, dot)) in landed.into_iter().zip(dots) {
            cx.attempt(|cx| match (landed.refusal, dot) {
                (Some(refusal), _) => Err(refused(&cx.env, &refusal).titled(&title)),
                (None, dot) if landed.version == base.next() => {
                    let dot = dot.filter(|it| may_select(cx, it.view));
                    dot.map_or(Ok(()), |it| cx.select(it.view, it.at))
                }
                _ if is_exact => Err(Error::logged(
                    "stopped before the pipe, because the buffer changed",
                )
                .titled(&title)),
                _ => Ok(()),
            });
        }
        Ok(())
    });
    Ok(GroupId::new(id.raw()))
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

fn conflict(env: &Env<'_>, buffer: BufferId) -> Error {
    let name = match env.name(buffer) {
        "" => "the buffer",
        name => name,
    };
    let message =
        format!("{name} changed while the command ran; nothing was applied, so try again");
    Error {
        is_conflict: true,
        ..Error::logged(message)
    }
}

fn refused(env: &Env<'_>, refusal: &Refusal) -> Error {
    match refusal {
        Refusal::Conflict { buffer, .. } | Refusal::Stale { buffer, .. } => conflict(env, *buffer),
        Refusal::Several(all) => {
            let errors = Vec::from_iter(all.iter().map(|one| refused(env, one)));
            let messages = Vec::from_iter(errors.iter().map(|it| it.message.as_str()));
            Error {
                is_conflict: errors.iter().any(|it| it.is_conflict),
                ..Error::logged(messages.join("; "))
            }
        }
        other => Error::logged(other.to_string()),
    }
}
