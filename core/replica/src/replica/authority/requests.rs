//! Checks and answers the requests of clients. The daemon's services carry them out, except for
//! those that append to the metalog.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::{Asker, Authority, Output};
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, ConnectionId, Epoch, ExecId, RequestId, SERVER, Shard};
use crate::limits;
use crate::model::entry::{Exec, MetaOp};
use crate::model::meta::Meta;
use crate::model::plumb;
use crate::model::records::{CONSOLE_CLOSED, CONSOLE_DELIVERED, FROM_FILE, RETURNED_AS, WIN_INPUT};
use crate::protocol::request::{FileRequest, ProcessRequest, Request};
use crate::protocol::sender::Sender;
use crate::protocol::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, NO_REPLY, Pipe, ServerMessage,
};
use crate::replica::node::Node;

impl Authority {
    /// Checks a request before the daemon serves it.
    ///
    /// # Errors
    /// It is a save under a lease that has ended, a pipe of text that the daemon does not have, or
    /// it comes from a UI that only watches.
    pub fn check_request(&self, from: AttachmentId, request: &Request) -> Result<(), ErrorMessage> {
        match request {
            Request::File(FileRequest::Save(save)) => {
                if save.sudo.is_some() && (from == SERVER || self.is_tool(from)) {
                    return deny("only a person at a UI can save through sudo");
                }
                self.may_put(from, save.buffer, save.epoch)?;
            }
            Request::Process(ProcessRequest::Pipe(Pipe {
                input: Some(input), ..
            })) if self.mirrors.has_forked_in(from, input.buffer) => return Err(forked()),
            _ => {}
        }

        if self.is_watcher(from) && request.sender() > Sender::Watcher {
            return deny("a watching UI cannot make changes or run commands; take over first");
        }
        Ok(())
    }

    /// Checks that an attachment may write a buffer's file: it holds the lease, in this epoch.
    ///
    /// # Errors
    /// The buffer is closed, or its lease has moved.
    pub fn may_put(
        &self,
        writer: AttachmentId,
        buffer: BufferId,
        epoch: Epoch,
    ) -> Result<(), ErrorMessage> {
        let Some(lease) = self.node.log().lease(Shard::Buffer(buffer)) else {
            let message = alloc::format!("no buffer {buffer}");
            return Err(ErrorMessage::new(ErrorCode::NotFound, message));
        };
        if (lease.holder, lease.epoch) == (writer, epoch) || canary::is_on(Canary::PutUnfenced) {
            return Ok(());
        }
        let message = alloc::format!(
            "not written: client {} now leads the buffer (epoch {}, but the Put has epoch {epoch})",
            lease.holder,
            lease.epoch
        );
        Err(ErrorMessage::new(ErrorCode::Fenced, message))
    }

    /// Checks a save again just before it is written. It has passed [`Self::may_put`], so it stays
    /// valid when the lease has merely moved on to another sharing UI.
    ///
    /// # Errors
    /// The buffer is closed, or the writer only watches.
    pub fn may_finish_put(
        &self,
        writer: AttachmentId,
        buffer: BufferId,
        epoch: Epoch,
    ) -> Result<(), ErrorMessage> {
        let lease = self.node.log().lease(Shard::Buffer(buffer));
        if lease.is_some_and(|lease| self.shares(lease.holder)) && self.shares(writer) {
            return Ok(());
        }
        self.may_put(writer, buffer, epoch)
    }

    /// Answers a request, unless its id is 0, which asks for no answer.
    pub fn reply(
        &self,
        connection: ConnectionId,
        request: RequestId,
        answer: Result<Answer, ErrorMessage>,
        out: &mut Vec<Output>,
    ) {
        if request != NO_REPLY {
            out.push(Output::Send(
                connection,
                ServerMessage::Reply { request, answer },
            ));
        }
    }

    /// Sends a reply once everything appended so far has been synced to the journal.
    pub fn reply_when_durable(
        &mut self,
        asker: Asker,
        answer: Result<Answer, ErrorMessage>,
        out: &mut Vec<Output>,
    ) {
        self.publish(out);
        let mut reply = Vec::new();
        if let Some(connection) = asker.connection {
            self.reply(connection, asker.request, answer, &mut reply);
        }
        self.durability.send_when_synced(reply, out);
    }

    /// Lets the daemon continue, and fails the subcommands that wait for the journal.
    pub fn note_journal_failure(&mut self, error: &ErrorMessage, out: &mut Vec<Output>) {
        self.durability.release_own_outcomes(out);
        self.durability.stall(&self.attachments, out);
        self.retry_welcomes(out);
        let meta = self.node.state().meta();
        // `apex win` would take its shell down with it, and its user sees the notice.
        let runs_shell = |id| WIN_INPUT.members(meta).any(|(_, input)| input.owner == id);
        let can_fail = |id| self.node.is_command(id) && !runs_shell(id);
        for connection in self.durability.waiting() {
            if self.attachment_of(connection).is_some_and(can_fail) {
                let message = ServerMessage::Error {
                    error: error.clone(),
                    shards: Vec::new(),
                };
                out.push(Output::Send(connection, message));
            }
        }
    }

    /// Like [`Self::replicate`], for the daemon's own command engine. That leads through the
    /// authority's node, so it only sends `MetaRequest`. The reply goes to `connection`.
    pub fn replicate_as_server(
        &mut self,
        connection: ConnectionId,
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        if let ClientMessage::MetaRequest { request, op } = message {
            let answer = self.meta_request(SERVER, request, op, out);
            self.reply(connection, request, answer, out);
        }
    }

    /// Appends to the metalog for a client.
    pub(super) fn meta_request(
        &mut self,
        from: AttachmentId,
        request: RequestId,
        mut op: MetaOp,
        out: &mut Vec<Output>,
    ) -> Result<Answer, ErrorMessage> {
        let is_tool = self.is_tool(from);
        admit(&mut self.node, from, is_tool, &mut op)?;
        // The tool would act at positions of a text that only this UI has.
        if let MetaOp::Exec(exec) = &op
            && !exec.is_look
            && self.mirrors.has_forked_in(from, exec.buffer)
        {
            return Err(forked());
        }
        if let Err(error) = self.node.append_meta(op.clone()) {
            return Err(ErrorMessage::new(ErrorCode::BadOp, error.to_string()));
        }
        self.attribute_entry(from, request, &op, out);
        if let MetaOp::Setting { key, value } = op {
            // The setting no longer follows the file, even if its value is the same.
            let mark = FROM_FILE.at(&key);
            if mark.get(self.node.state().meta()).is_some() {
                let cleared = self.node.append_meta(mark.clear().into());
                debug_assert!(cleared.is_ok(), "a setting can always be removed");
            }
            // A tool's settings leave with it, but those of a UI or a script are the user's, and
            // a console's stay with it. The entry names no owner, so the attachment remembers them.
            let console = CONSOLE_CLOSED
                .parameter(&key)
                .or(CONSOLE_DELIVERED.parameter(&key));
            let is_owned = is_tool && console.is_none() && !self.node.is_command(from)
                || RETURNED_AS.parameter(&key).is_some();
            let owner = value.filter(|_| is_owned).map(|value| (from, value));
            for changed in self.attachments.set_owner(key, owner) {
                self.journal_attachment(changed);
            }
        }
        Ok(Answer::Done)
    }
}

fn forked() -> ErrorMessage {
    let message = "the command did not run, because your latest edits have not reached the \
        daemon; run it again";
    ErrorMessage::new(ErrorCode::Fenced, message)
}

/// Denies an operation, or fills in its ids and owner, so that a client cannot forge them.
fn admit(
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
