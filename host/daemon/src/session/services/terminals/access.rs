//! Which clients may type into programs.

use apex_replica::ids::AttachmentId;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::request::TerminalRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use crate::session::context::Context;

/// Everybody may type, except a UI that only watches.
pub(super) fn may_type(ctx: &Context, sender: AttachmentId) -> bool {
    ctx.authority.shares(sender) || !is_ui(ctx, sender)
}

pub(super) fn is_ui(ctx: &Context, id: AttachmentId) -> bool {
    let attachment = ctx.state().meta().attachments.get(&id);
    attachment.is_some_and(|it| it.kind == AttachmentKind::Ui)
}

/// How a client learns that it may not make a request.
pub(super) enum Refusal {
    Answer(ErrorMessage),
    /// The request has no answer, so the error is a message of its own.
    Report(ErrorMessage),
}

/// Decides whether a client may make a request. Every kind of request has to be listed here.
pub(super) fn refusal(
    ctx: &Context,
    sender: AttachmentId,
    request: &TerminalRequest,
) -> Option<Refusal> {
    let needs_keyboard = match request {
        // These may repeat keys that were accepted before the sender lost the keyboard. Only their
        // handlers can tell, so they ask `may_type` themselves.
        TerminalRequest::Input(_) | TerminalRequest::WindowInput(..) => return None,
        TerminalRequest::Type(..) | TerminalRequest::Resize(..) => true,
        TerminalRequest::Open(..)
        | TerminalRequest::OpenForTool(_)
        | TerminalRequest::RestartShell(_)
        | TerminalRequest::Terminate(_) => false,
    };

    if ctx.authority.is_watcher(sender) {
        let message = "a watching UI cannot make changes; take over first";
        return Some(Refusal::Answer(ErrorMessage::new(
            ErrorCode::Denied,
            message,
        )));
    }
    if needs_keyboard && !may_type(ctx, sender) {
        let message = "another UI leads the session: take over first, then type";
        return Some(Refusal::Report(ErrorMessage::new(
            ErrorCode::NotLeader,
            message,
        )));
    }
    None
}
