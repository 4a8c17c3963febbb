//! Which clients may type into programs.

use apex_replica::ids::AttachmentId;
use apex_replica::model::entry::AttachmentKind;

use crate::session::context::Context;

/// Scripts and tools may always type, but a UI only while it leads, or shares the session with the
/// one that does.
pub(super) fn may_type(ctx: &Context, sender: AttachmentId) -> bool {
    let leader = ctx.authority.leading_ui();
    leader == Some(sender)
        || ctx.authority.shares(sender) && leader.is_none_or(|ui| ctx.authority.shares(ui))
        || !is_ui(ctx, sender)
}

pub(super) fn is_ui(ctx: &Context, id: AttachmentId) -> bool {
    let attachment = ctx.state().meta().attachments.get(&id);
    attachment.is_some_and(|it| it.kind == AttachmentKind::Ui)
}
