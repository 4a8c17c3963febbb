//! The released request path, in which the authority passed requests to its host as outputs.

use alloc::vec::Vec;

use crate::bytes::Bytes;
use crate::ids::{AttachmentId, BufferId, ConnectionId, Millis, RequestId, SERVER, Secret};
use crate::limits;
use crate::protocol::request::{
    DaemonRequest, FileRequest, ProcessRequest, Request, Save, TerminalRequest,
};
use crate::protocol::v2::extension::ClientFrame;
use crate::protocol::v2::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, Query, ServerMessage, adapter,
};
use crate::replica::authority::{Asker, Authority, HostRequest, Output};

#[doc(hidden)]
impl Authority {
    pub fn receive(
        &mut self,
        now: Millis,
        sender @ (connection, _): (ConnectionId, Secret),
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        match (message, self.attachment_of(connection)) {
            (ClientMessage::Query { request, query, .. }, _) => {
                self.query(connection, request, query, out);
            }
            (message, Some(from)) => match decode(message) {
                Ok((id, request)) => admit(self, (connection, from), id, request, out),
                Err(message) => return self.replicate(now, sender, message, out),
            },
            (message, None) => return self.replicate(now, sender, message, out),
        }
        self.settle(now, out);
    }

    pub fn request_as_server(
        &mut self,
        connection: ConnectionId,
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        match decode(message) {
            Ok((id, request)) => out.push(to_host((connection, SERVER), id, request)),
            Err(message) => self.replicate_as_server(connection, message, out),
        }
    }

    pub fn query(
        &mut self,
        connection: ConnectionId,
        request: RequestId,
        query: Query,
        out: &mut Vec<Output>,
    ) {
        let answers = match query {
            Query::Session => Ok(Vec::from([self.summary()])),
            Query::Text(name) => self.buffer_called(&name).map(|id| pieces(self, id)),
            Query::Entries { shard, from } => self.entries(shard, from).map(|it| Vec::from([it])),
            Query::Hash(of) => {
                return self.request_hashes(connection, request, of.unwrap_or(SERVER), out);
            }
            query => {
                let sender = (connection, self.attachment_of(connection).unwrap_or(SERVER));
                return out.push(to_host(sender, request, HostRequest::Query(query)));
            }
        };
        match answers {
            Ok(answers) => {
                for answer in answers {
                    self.reply(connection, request, Ok(answer), out);
                }
            }
            Err(error) => self.reply(connection, request, Err(error), out),
        }
    }
}

/// Like [`adapter::decode`], for the released request type. Queries are returned as messages.
#[expect(clippy::result_large_err, reason = "the message is moved, not boxed")]
fn decode(message: ClientMessage) -> Result<(RequestId, HostRequest), ClientMessage> {
    if matches!(message, ClientMessage::Query { .. }) {
        return Err(message);
    }
    if let ClientMessage::SessionNew { request, .. }
    | ClientMessage::SessionRename { request, .. }
    | ClientMessage::SessionDelete { request, .. }
    | ClientMessage::SessionImport { request, .. } = message
    {
        return Ok((request, HostRequest::Registry(message)));
    }
    let (id, request) = adapter::decode(ClientFrame::Message(message))?;
    let request = match request {
        Request::File(FileRequest::Save(save)) => from_save(save),
        Request::File(FileRequest::Reload(buffer)) => HostRequest::Get(buffer),
        Request::File(FileRequest::Open { directory, path }) => {
            HostRequest::Open { directory, path }
        }
        Request::File(FileRequest::Read { directory, path }) => {
            HostRequest::Read { directory, path }
        }
        Request::Process(ProcessRequest::Run(run)) => HostRequest::Run(run),
        Request::Process(ProcessRequest::Pipe(pipe)) => HostRequest::Pipe(pipe),
        Request::Process(ProcessRequest::Kill(process)) => HostRequest::Kill(process),
        Request::Terminal(TerminalRequest::Open(run, size)) => HostRequest::TermNew(run, size),
        Request::Terminal(TerminalRequest::Type(id, bytes)) => HostRequest::TermInput(id, bytes),
        Request::Terminal(TerminalRequest::Resize(id, size)) => HostRequest::TermResize(id, size),
        Request::Daemon(DaemonRequest::ManageTool(order)) => HostRequest::Tool(order),
        other => unreachable!("no released message decodes to {other:?}"),
    };
    Ok((id, request))
}

fn from_save(save: Save) -> HostRequest {
    let (buffer, version, epoch) = (save.buffer, save.version, save.epoch);
    match (save.part, save.path) {
        (Some(at), Some(path)) => HostRequest::Write {
            buffer,
            version,
            epoch,
            at,
            path,
        },
        (_, path) => HostRequest::Put {
            buffer,
            version,
            epoch,
            path,
            is_forced: save.is_forced,
            cause: save.cause,
        },
    }
}

/// Unlike [`Authority::check_request`], this makes the checks that are now in the services, too.
fn admit(
    authority: &Authority,
    sender @ (connection, from): (ConnectionId, AttachmentId),
    id: RequestId,
    request: HostRequest,
    out: &mut Vec<Output>,
) {
    if let HostRequest::Put { buffer, epoch, .. } | HostRequest::Write { buffer, epoch, .. } =
        request
        && let Err(error) = authority.may_put(from, buffer, epoch)
    {
        return authority.reply(connection, id, Err(error), out);
    }
    if authority.is_watcher(from) {
        let message = "a watching UI cannot make changes; take over first";
        let error = ErrorMessage::new(ErrorCode::Denied, message);
        return authority.reply(connection, id, Err(error), out);
    }
    let is_displaced = !authority.is_tool(from) && authority.leading_ui() != Some(from);
    if is_displaced
        && matches!(
            request,
            HostRequest::TermInput(..) | HostRequest::TermResize(..)
        )
    {
        let message = "another UI leads the session: take over first, then type";
        let (error, shards) = (ErrorMessage::new(ErrorCode::NotLeader, message), Vec::new());
        return out.push(Output::Send(
            connection,
            ServerMessage::Error { error, shards },
        ));
    }
    out.push(to_host(sender, id, request));
}

const fn to_host(
    (connection, attachment): (ConnectionId, AttachmentId),
    id: RequestId,
    request: HostRequest,
) -> Output {
    let asker = Asker {
        connection: Some(connection),
        attachment,
        request: id,
    };
    Output::Host(asker, request)
}

fn pieces(authority: &Authority, id: BufferId) -> Vec<Answer> {
    let to_answer = |bytes: Vec<u8>, is_last| Answer::Piece {
        bytes: Bytes::from(bytes),
        is_last,
    };
    let (mut answers, mut piece) = (Vec::new(), Vec::new());
    let text = authority
        .node()
        .state()
        .buffer(id)
        .map(|it| it.text().clone());
    for bytes in text.unwrap_or_default().byte_pieces() {
        if piece.len() + bytes.len() > limits::PIECE_LEN_MAX {
            answers.push(to_answer(core::mem::take(&mut piece), false));
        }
        piece.extend(bytes);
    }
    answers.push(to_answer(piece, true));
    answers
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;
    use crate::ids::{Epoch, Incarnation, SessionId, TermId, Version};
    use crate::model::entry::{ApplyLimits, SaveCause};
    use crate::protocol::v2::{SessionName, Takeover};
    use crate::replica::authority::Genesis;
    use crate::replica::client::ui_hello;

    #[test]
    fn requests_are_checked_and_then_answered_or_passed_to_the_host() {
        let nil = uuid::Uuid::nil();
        let mut authority = Authority::new(Genesis {
            session: SessionId(nil),
            incarnation: Incarnation(nil),
            label: "main".into(),
            limits: ApplyLimits::default(),
        });
        authority.node_mut().init_session("/d/", "abc").unwrap();
        let buffer = authority.buffer_called("/d/").unwrap();
        let mut send = |from, message| {
            let (sender, mut out) = ((ConnectionId::new(from), Secret(nil)), Vec::new());
            authority.receive(Millis::new(1), sender, message, &mut out);
            format!("{out:?}")
        };
        let (displaced, leader, watcher, stranger) = (1, 2, 3, 4);
        for (from, takeover) in (1..).zip([Takeover::Steal, Takeover::Steal, Takeover::Watch]) {
            let hello = ui_hello(SessionName::Label("main".into()), "ui".into(), takeover);
            send(from, ClientMessage::Hello(hello));
        }
        let request = RequestId::new(1);
        let get = || ClientMessage::FileGet { request, buffer };
        let query = |query| ClientMessage::Query {
            request,
            session: None,
            query,
        };
        let input = || ClientMessage::TermInput {
            term: TermId::new(1),
            bytes: Bytes::from(Vec::new()),
        };
        let stale_put = ClientMessage::FilePut {
            request,
            buffer,
            version: Version::default(),
            epoch: Epoch::default(),
            path: None,
            is_forced: false,
            cause: SaveCause::Put,
        };
        let label = "other".into();
        for (from, message, expected) in [
            (leader, get(), "Get("),
            (watcher, get(), "Denied"),
            (stranger, get(), "Protocol"),
            (leader, stale_put, "Fenced"),
            (leader, input(), "TermInput("),
            (displaced, input(), "NotLeader"),
            (
                leader,
                ClientMessage::SessionNew { request, label },
                "Registry(",
            ),
            (stranger, query(Query::Text("/d/".into())), "is_last: true"),
            (stranger, query(Query::Hash(None)), "Hashes"),
            (stranger, query(Query::Status), "Query(Status)"),
        ] {
            let outputs = send(from, message);
            assert!(outputs.contains(expected), "{expected}: {outputs}");
        }
        let mut out = Vec::new();
        authority.request_as_server(ConnectionId::new(9), get(), &mut out);
        assert!(matches!(out[..], [Output::Host(asker, _)] if asker.attachment == SERVER));
    }
}
