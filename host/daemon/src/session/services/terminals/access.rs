//! Which clients may type into programs.

use apex_replica::ids::AttachmentId;
use apex_replica::model::entry::AttachmentKind;

use crate::session::context::Context;

/// Everybody may type, except a UI that only watches.
pub(super) fn may_type(ctx: &Context, sender: AttachmentId) -> bool {
    ctx.authority.shares(sender) || !is_ui(ctx, sender)
}

pub(super) fn is_ui(ctx: &Context, id: AttachmentId) -> bool {
    let attachment = ctx.state().meta().attachments.get(&id);
    attachment.is_some_and(|it| it.kind == AttachmentKind::Ui)
}
