//! Opens and closes comparisons for any service, in the UI that caused the request.

use apex_replica::ids::{AttachmentId, BufferId, SERVER, Shard, ViewId};
use apex_replica::model::comparison::Mode;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::replica::windows::comparisons;

use super::context::{Context, Then};
use crate::channels::reply::Reply;

/// Loads the fixed texts, and answers when the leader has shown them. No side may be `Disk`.
pub(super) fn show(ctx: &mut Context, reply: Reply, show: Show) {
    watch_buffers(ctx, &show);
    if ctx.authority.is_watcher(reply.attachment) {
        let message = "a watching UI cannot open a comparison; take over first";
        return ctx.refuse(&reply, ErrorCode::Denied, message);
    }
    let ui = asking_ui(ctx, &reply);
    // An undecided request may yet delete the texts that are shown now.
    let may_reuse = ctx.undecided_comparisons().next().is_none();
    let comparing = match comparisons::prepare(ctx.authority.node_mut(), show, ui, may_reuse) {
        Ok(comparing) => comparing,
        Err(error) => {
            return ctx.refuse(&reply, ErrorCode::BadOp, format!("cannot compare: {error}"));
        }
    };
    for id in comparing.buffers {
        if ctx.state().is_fixed(id) {
            ctx.authority.grant_to_leading_ui(Shard::Buffer(id));
        }
    }
    ctx.compared.extend(comparing.buffers);
    ctx.settle();
    let change = Change::Compare(top(ctx), Box::new(comparing.clone()));
    ctx.propose_for(
        ctx.cause_of(&reply),
        change,
        Then::Compare(reply, comparing.buffers.into()),
    );
    // This comes second, or it could delete a buffer that both comparisons show.
    if comparing.mode != Mode::Update {
        close_abandoned(ctx, &comparing.description.name);
    }
}

pub(super) fn close(ctx: &mut Context, reply: Reply, name: &str) {
    let ui = asking_ui(ctx, &reply);
    let has_own = ctx
        .state()
        .comparisons()
        .any(|it| it.ui == ui && it.description.name == name);
    let change = Change::EndComparison(top(ctx), if has_own { ui } else { SERVER }, name.into());
    ctx.propose_for(
        ctx.cause_of(&reply),
        change,
        Then::Compare(reply, Vec::new()),
    );
}

/// Closes the comparisons with a name whose UI is still attached but has no connection, as after
/// it was killed. The leader cannot tell those from the ones that are in use.
fn close_abandoned(ctx: &mut Context, name: &str) {
    let state = ctx.state().clone();
    for old in state.comparisons().filter(|it| it.description.name == name) {
        let is_attached = old.ui != SERVER && state.meta().attachments.contains_key(&old.ui);
        if is_attached && ctx.authority.connection_of(old.ui).is_none() {
            let change = Change::EndComparison(top(ctx), old.ui, name.into());
            ctx.propose_then(vec![change], Then::Log("closing a comparison"));
        }
    }
}

/// Has a request's buffers unloaded once they have no window, also if the request fails.
pub(super) fn watch_buffers(ctx: &mut Context, show: &Show) {
    for side in &show.sides {
        if let Content::Buffer(id) = side {
            ctx.compared.insert(*id);
        }
    }
}

/// Returns the compared buffers that have no window and are not about to get one.
pub(super) fn take_unused(ctx: &mut Context) -> Vec<BufferId> {
    let mut compared = std::mem::take(&mut ctx.compared);
    let is_unused =
        |id: &BufferId| ctx.state().windows_of(*id).next().is_none() && !is_awaited(ctx, *id);
    let unused = compared.extract_if(.., is_unused).collect();
    ctx.compared = compared;
    unused
}

/// Returns whether a comparison is about to show a buffer.
pub(super) fn is_awaited(ctx: &Context, id: BufferId) -> bool {
    ctx.undecided_comparisons()
        .any(|buffers| buffers.contains(&id))
}

fn asking_ui(ctx: &Context, reply: &Reply) -> AttachmentId {
    ctx.cause_of(reply).map_or(SERVER, |cause| cause.ui)
}

fn top(ctx: &Context) -> BufferId {
    ctx.state()
        .buffer_of(ViewId::Top)
        .expect("a session has a layout")
}
