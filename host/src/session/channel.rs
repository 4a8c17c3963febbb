//! Admits UIs and their messages to the session's channel.

use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::v2::extension::channel::ToTool;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;

use super::Session;
use crate::channel::UI_MESSAGE_LEN_MAX;
use crate::seam::Peer;

pub(super) fn subscribe(session: &mut Session, ui: Asker, peer: Peer) {
    let attachments = &session.authority.node().state().meta().attachments;
    let kind = attachments
        .get(&ui.attachment)
        .map(|attached| attached.kind);
    let (Some(AttachmentKind::Ui), Peer::Socket(outlet)) = (kind, peer) else {
        let error = ErrorMessage::new(ErrorCode::Denied, "only a UI can open the tool channel");
        return session.answer(ui, Err(error));
    };
    session
        .feed
        .channel()
        .subscribe(ui.attachment, outlet, ui.request);
    session
        .decorations
        .replay(session.authority.node(), ui.attachment);
}

pub(super) fn receive(session: &mut Session, ui: Asker, message: &ToTool) {
    if message.encoded_len() > UI_MESSAGE_LEN_MAX {
        let error = ErrorMessage::new(ErrorCode::Limit, "a message to a tool exceeds 64 KiB");
        return session.answer(ui, Err(error));
    }
    let channel = session.feed.channel();
    if channel.is_subscribed(ui.attachment) {
        let (node, decorations) = (session.authority.node(), &session.decorations);
        match message {
            ToTool::Viewports(shown) => decorations.set_viewports(node, ui.attachment, shown),
            _ => channel.send_to_tools(ui.attachment, message),
        }
    }
}
