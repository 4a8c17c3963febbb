//! Describes a session to clients, which need not be attached.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::marks::hashes_answer;
use super::{Authority, Output};
use crate::ids::{AttachmentId, BufferId, ConnectionId, RequestId, SERVER, Seq, Shard, ViewId};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::records::USER_PROJECT;
use crate::protocol::{
    Answer, BufferInfo, Entries, ErrorCode, ErrorMessage, ServerMessage, SessionInfo,
    SessionSummary, WindowInfo,
};
use crate::replica::client::hashes_of;
use crate::replica::tag_text;

impl Authority {
    /// Returns the session's entry in `apex ls`.
    #[must_use]
    pub fn info(&self) -> SessionInfo {
        let (state, leader) = (self.node.state(), self.holder(Shard::Layout));
        let attachments = state.meta().attachments.iter();
        let attachments =
            attachments.map(|(id, it)| (*id, it.kind, it.name.clone(), *id == leader));
        let unsaved = state.buffers().filter(|(_, buffer)| buffer.is_unsaved());
        let top = state.top_row();
        SessionInfo {
            id: self.session(),
            label: state.meta().label.clone(),
            attachments: attachments.collect(),
            windows: state.windows().count() as u64,
            modified: unsaved.map(|(_, buffer)| buffer.name().into()).collect(),
            project: top.and_then(|top| USER_PROJECT.get(top)).map(Into::into),
            recency: 0,
        }
    }

    /// Returns the windows, column by column.
    #[must_use]
    pub fn windows(&self) -> Vec<WindowInfo> {
        let state = self.node.state();
        let columns = state
            .layout()
            .into_iter()
            .flat_map(|layout| &layout.columns);
        let mut windows = Vec::new();
        for (column, slots) in columns.enumerate() {
            for (index, slot) in slots.windows.iter().enumerate() {
                let view = ViewId::Body(slot.window);
                let body = state.buffer_of(view);
                let Some((id, buffer)) = body.and_then(|id| Some((id, state.buffer(id)?))) else {
                    continue;
                };
                windows.push(WindowInfo {
                    id: slot.window,
                    column,
                    index,
                    name: buffer.name().into(),
                    tag: tag_text::of(state, slot.window).unwrap_or_default(),
                    buffer: id,
                    len: buffer.text().len(),
                    is_modified: buffer.is_unsaved(),
                    is_terminal: state.term(id.term()).is_some(),
                    selection: buffer.view(view).map(|view| view.dot).unwrap_or_default(),
                });
            }
        }
        windows
    }

    /// Returns the attachments and buffers, as `apex ls` shows them.
    #[must_use]
    pub fn summary(&self) -> Answer {
        let describe = |(id, buffer): (BufferId, &Buffer)| BufferInfo {
            id,
            name: buffer.name().to_string(),
            version: buffer.version(),
            len: buffer.text().len(),
            is_modified: buffer.is_unsaved(),
            leader: self.holder(Shard::Buffer(id)),
        };
        Answer::Session(SessionSummary {
            info: self.info(),
            buffers: self.node.state().texts().map(describe).collect(),
        })
    }

    /// Finds a buffer by its name, its id, or the last components of its path if they are unique.
    ///
    /// # Errors
    /// There is no such buffer.
    pub fn buffer_called(&self, name: &str) -> Result<BufferId, ErrorMessage> {
        let state = self.node.state();
        let by_id = || {
            let id = BufferId::new(name.parse().ok()?);
            state.buffer(id).map(|_| id)
        };
        let by_suffix = || {
            let suffix = alloc::format!("/{name}");
            let bodies = state.texts().filter(|(_, it)| it.kind() != BufferKind::Tag);
            let mut found = bodies.filter(|(_, it)| it.name().ends_with(&suffix));
            let (id, _) = found.next()?;
            found.next().is_none().then_some(id)
        };
        let found = state.buffer_named(name).or_else(by_id).or_else(by_suffix);
        found.ok_or_else(|| {
            let message = alloc::format!("no buffer {name}; `apex ls --buffers` lists them");
            ErrorMessage::new(ErrorCode::NotFound, message)
        })
    }

    /// Returns one frame of a shard's entries.
    ///
    /// # Errors
    /// There is no such shard.
    pub fn entries(&self, shard: Shard, from: Seq) -> Result<Answer, ErrorMessage> {
        let log = self.node.log();
        let Some((mark, floor)) = log.mark(shard).zip(log.floor(shard)) else {
            let message = alloc::format!("no shard {shard} in this session");
            return Err(ErrorMessage::new(ErrorCode::NotFound, message));
        };
        let mut len = 0;
        let records = log.after(shard, Seq::new(from.raw().saturating_sub(1)));
        let frame = records.take_while(|record| {
            let is_first = len == 0;
            len += record.bytes.len() + 8;
            is_first || len <= limits::APPEND_LEN_MAX
        });
        Ok(Answer::Entries(Entries {
            entries: frame.map(|record| record.bytes.clone()).collect(),
            floor,
            head: mark.seq,
        }))
    }

    /// Replies with an attachment's state hashes, once it has computed them.
    pub fn request_hashes(
        &mut self,
        connection: ConnectionId,
        request: RequestId,
        of: AttachmentId,
        out: &mut Vec<Output>,
    ) {
        let answer = if of == SERVER {
            Ok(hashes_answer(SERVER, hashes_of(&self.node)))
        } else if let Some(replica) = self.connection_of(of) {
            let id = self.hash_queries.begin(of, (connection, request));
            return out.push(Output::Send(replica, ServerMessage::HashQuery(id)));
        } else {
            let message =
                alloc::format!("client {of} is not connected; `apex ls` lists the clients");
            Err(ErrorMessage::new(ErrorCode::NotFound, message))
        };
        self.reply(connection, request, answer, out);
    }

    fn holder(&self, shard: Shard) -> AttachmentId {
        self.node.log().lease(shard).map_or(SERVER, |it| it.holder)
    }
}
