//! Passes messages from UIs to the tool's instance.

use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::extension::channel::ToTool;

use super::{Actor, End, Life};
use crate::tools::runtime::callbacks::Callback;
use crate::tools::runtime::imports::overlays;

pub(super) async fn receive(
    actor: &mut Actor,
    life: &mut Life,
    ui: AttachmentId,
    message: &ToTool,
) -> Result<(), End> {
    let guest = life.instance.guest();
    guest.state.clone_from(&actor.seen);
    if let Some(event) = overlays::event(guest, ui, message) {
        actor.call_back(life, Callback::Overlay(event)).await?;
    }
    flush(actor, life);
    Ok(())
}

/// Sends the overlay updates of the call that has returned.
pub(super) fn flush(actor: &Actor, life: &mut Life) {
    life.instance
        .guest()
        .overlays
        .flush(&actor.part.link.channel, actor.identity.me);
}
