//! The presence service: connects the session's [`Roster`] to the UIs that have joined it.
//!
//! It also tells tools where users are typing. A UI types at its cursors from its first edit of a
//! file until it saves or runs a tool's command, so it never holds back its own formatting.

use apex_replica::ids::{AttachmentId, BufferId, ConnectionId, Millis, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{AttachmentKind, BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::state::State;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::presence::{Participant, PresenceRequest, TypedPresenceRequest};
use apex_replica::protocol::typed::AnswerCodec;
use apex_replica::replica::presence::Roster;
use apex_replica::small_map::SmallMap;

use crate::channels::reply::{Peer, Reply};
use crate::channels::typing::Typing;
use crate::session::context::Context;

/// A UI gets an update only while fewer bytes than this wait for it.
const QUEUED_LEN_MAX: u64 = 64 << 10;

#[derive(Debug, Default)]
pub(in crate::session) struct Presence {
    roster: Roster,
    members: SmallMap<AttachmentId, Member>,
    /// The file in which each UI is typing.
    typists: SmallMap<AttachmentId, BufferId>,
    typing: Typing,
}

/// A UI that has joined.
#[derive(Debug)]
struct Member {
    reply: Reply,
    codec: AnswerCodec<Vec<Participant>>,
    /// The name that it asked for.
    name: String,
}

impl Presence {
    pub(in crate::session) fn new(typing: Typing) -> Self {
        Self {
            typing,
            ..Self::default()
        }
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: PresenceRequest,
    ) {
        let id = reply.attachment;
        match request.into_typed() {
            TypedPresenceRequest::Join(name, codec) => {
                let attached = ctx.state().meta().attachments.get(&id);
                let ui = attached.filter(|it| it.kind == AttachmentKind::Ui);
                if ui.is_none() && !id.is_viewer() {
                    return ctx.refuse(&reply, ErrorCode::Denied, "only a UI has a presence");
                }
                let earlier = self.members.remove(&id).map(|member| member.name);
                let name = name.or(earlier).or_else(|| ui.map(|it| it.name.clone()));
                let name = name.unwrap_or_default();
                self.roster.join(id, &name);
                self.members.insert(id, Member { reply, codec, name });
            }
            TypedPresenceRequest::Move(to, _) => self.roster.report(ctx.authority.node(), id, to),
        }
        self.share_typing(ctx.state());
    }

    pub(in crate::session) fn disconnect(&mut self, ctx: &Context, connection: ConnectionId) {
        let is_gone =
            |_: &AttachmentId, member: &mut Member| member.reply.connection() == Some(connection);
        for (id, _) in self.members.remove_if(is_gone) {
            self.roster.leave(id);
            self.typists.remove(&id);
        }
        self.share_typing(ctx.state());
    }

    pub(in crate::session) fn published(&mut self, ctx: &Context, records: &[SharedRecord]) {
        self.roster.advance(ctx.authority.node());
        for record in records {
            self.update_typists(ctx.state(), record);
        }
        self.share_typing(ctx.state());
    }

    pub(in crate::session) fn end_typing(&mut self, ctx: &Context, ui: AttachmentId) {
        self.typists.remove(&ui);
        self.share_typing(ctx.state());
    }

    pub(in crate::session) fn next_deadline(&self) -> Option<Millis> {
        self.roster.next_deadline()
    }

    /// Sends the updates that are due, and returns whether there were any.
    pub(in crate::session) fn send(&mut self, ctx: &Context) -> bool {
        if self.next_deadline().is_none() {
            return false;
        }
        let reply = |id| self.members.get(&id).map(|member| &member.reply);
        let is_ready = |id| {
            let queue = reply(id).and_then(Reply::peer).and_then(Peer::socket);
            queue.is_none_or(|queue| queue.figures().len < QUEUED_LEN_MAX)
        };
        let updates = self.roster.take_updates(ctx.now(), ctx.state(), is_ready);
        for (id, participants) in &updates {
            if let Some(member) = self.members.get(id) {
                member.reply.send(member.codec.encode(participants));
            }
        }
        !updates.is_empty()
    }

    fn update_typists(&mut self, state: &State, record: &SharedRecord) {
        let entry = &record.entry;
        let author = entry.origin.map_or(entry.attachment, |it| it.author);
        let is_file = |id| {
            state
                .buffer(id)
                .is_some_and(|it| it.kind() == BufferKind::File)
        };
        match (&entry.op, record.shard) {
            (Op::Buffer(BufferOp::Edit { .. }), Shard::Buffer(id))
                if self.members.contains_key(&author) && is_file(id) =>
            {
                self.typists.insert(author, id);
            }
            (Op::Meta(MetaOp::Exec(exec)), _) => {
                self.typists.remove(&exec.asked_by);
            }
            _ => {}
        }
    }

    fn share_typing(&self, state: &State) {
        let mut lines = Vec::new();
        for (&ui, &id) in self.typists.iter() {
            let Some(buffer) = state.buffer(id) else {
                continue;
            };
            let text = buffer.text();
            let line_at = |q: u64| (id, text.line_of(q.min(text.len())));
            if self.members.len() == 1 {
                // A UI that is alone reports no position, but the log has its cursor.
                lines.extend(buffer.views().map(|(_, view)| line_at(view.dot.q1)));
            } else if let Some(list) = self.roster.selections_of(ui).filter(|it| it.buffer == id)
                && let Some(selections) = list.selections()
            {
                lines.extend(selections.iter().map(|it| line_at(it.head)));
            }
        }
        self.typing.set(lines);
    }
}
