//! Creates the two windows of a console.

use alloc::format;

use crate::ids::ViewId;
use crate::model::console::FIELD_SUFFIX;
use crate::model::panel::Docking;
use crate::model::proposal::Refusal;
use crate::model::records::{CONSOLE_FIELD, CONSOLE_TRANSCRIPT};
use crate::replica::node::Node;
use crate::replica::node::refusals::refused;
use crate::replica::windows::{self, Placement};

/// Opens whatever is missing of the console whose field a docking names.
pub(in crate::replica) fn open(node: &mut Node, docking: Docking<'_>) -> Result<(), Refusal> {
    let transcript = docking.name.strip_suffix(FIELD_SUFFIX).unwrap_or_default();
    if !node
        .state()
        .is_free_for_console(transcript, docking.dock.tool)
    {
        let why = format!("another window is named {transcript}; close it first");
        return Err(Refusal::Refused(why));
    }
    let mut last = None;
    for (name, record) in [
        (transcript, CONSOLE_TRANSCRIPT),
        (docking.name, CONSOLE_FIELD),
    ] {
        let placement = last.map_or(Placement::LastColumn, Placement::Below);
        let (id, window) = windows::scratch_window(node, name, placement).map_err(refused)?;
        if node.state().console(id).is_none() {
            node.append_buffer(id, record.set(docking.dock).into())
                .map_err(refused)?;
        }
        last = Some(window);
    }
    if docking.takes_focus {
        windows::focus(node, last.map(ViewId::Body)).map_err(refused)?;
    }
    Ok(())
}
