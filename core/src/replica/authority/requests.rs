//! Validates what clients ask to have written to the metalog: settings, notices, plumbing rules and
//! commands. The daemon fills in ids and owners, so that a client cannot forge them.

use crate::ids::{AttachmentId, ExecId, SERVER};
use crate::limits;
use crate::model::entry::{Exec, MetaOp};
use crate::model::meta::Meta;
use crate::model::plumb;
use crate::protocol::v2::{ErrorCode, ErrorMessage};
use crate::replica::node::Node;

/// Completes a requested operation, or denies it.
pub(super) fn admit(
    node: &mut Node,
    from: AttachmentId,
    is_tool: bool,
    op: &mut MetaOp,
) -> Result<(), ErrorMessage> {
    match op {
        MetaOp::Setting { .. } | MetaOp::NotifyClear(_) | MetaOp::RuleDel(_) => {}
        MetaOp::Notify {
            notice,
            owner,
            text,
            ..
        } => {
            text.truncate(text.floor_char_boundary(limits::MESSAGE_LEN_MAX));
            *notice = node.new_notice();
            // A script detaches at once, and its notice must stay.
            *owner = if node.is_command(from) { SERVER } else { from };
        }
        MetaOp::RuleAdd { rule, owner, .. } => (*rule, *owner) = (node.new_rule(), from),
        MetaOp::Exec(exec) | MetaOp::Offer(exec) => {
            // A UI takes the command from the buffer; a script supplies its own.
            if node.state().is_private(exec.buffer) && !node.is_command(from) {
                return deny("tools cannot access a private buffer");
            }
            (exec.id, exec.asked_by) = (node.new_exec(), from);
        }
        MetaOp::Claim { .. } if !is_tool => {
            return deny("only a tool can claim an offered command");
        }
        MetaOp::Claim { exec, by, .. } => {
            check_claim(node.state().meta(), from, *exec)?;
            *by = from;
        }
        _ => return deny("only the daemon can write this entry to the metalog"),
    }
    Ok(())
}

/// Checks that a command was offered to a tool, and that no other tool has claimed it.
fn check_claim(meta: &Meta, tool: AttachmentId, id: ExecId) -> Result<(), ErrorMessage> {
    let is_offered = |exec: &Exec| {
        let mut takers = plumb::takers(meta, exec).into_iter();
        exec.is_look || takers.any(|(taker, _)| taker == tool)
    };
    if !meta
        .execs
        .iter()
        .any(|exec| exec.id == id && is_offered(exec))
    {
        return deny("no command with this id was offered to the tool, or the offer has expired");
    }
    match meta.claims.get(&id) {
        Some((_, ms)) if *ms != plumb::DECLINED_MS => deny("another tool has claimed the command"),
        _ => Ok(()),
    }
}

fn deny(message: &str) -> Result<(), ErrorMessage> {
    Err(ErrorMessage::new(ErrorCode::Denied, message))
}
