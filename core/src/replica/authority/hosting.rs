//! What only the host can do: files, commands, tools, sessions. The authority checks who asks.

use alloc::vec::Vec;

use super::{Asker, Authority, HostRequest, Output, refuse};
use crate::ids::{AttachmentId, ConnectionId, RequestId};
use crate::protocol::request::{FileRequest, Save};
use crate::protocol::v2::{ClientMessage, ErrorCode, ErrorMessage};

impl Authority {
    /// Hands over what only the host can do.
    pub(super) fn host_request(
        &mut self,
        connection: ConnectionId,
        from: AttachmentId,
        message: ClientMessage,
        out: &mut Vec<Output>,
    ) {
        let Some((request, wish)) = wish_of(message) else {
            let words = "unexpected message";
            return refuse(connection, ErrorCode::Protocol, words, out);
        };
        if let HostRequest::Put { buffer, epoch, .. } | HostRequest::Write { buffer, epoch, .. } =
            &wish
            && let Err(error) = self.may_put(from, *buffer, *epoch)
        {
            return self.reply(connection, request, Err(error), out);
        }
        if self.is_watcher(from) {
            let words = "a watching UI cannot make changes; take over first";
            let error = ErrorMessage::new(ErrorCode::Denied, words);
            return self.reply(connection, request, Err(error), out);
        }
        let is_of_term = matches!(
            wish,
            HostRequest::TermInput(..) | HostRequest::TermResize(..)
        );
        if is_of_term && self.is_displaced(from) {
            let words = "another UI leads the session: take over first, then type";
            return refuse(connection, ErrorCode::NotLeader, words, out);
        }
        let asker = Asker {
            connection: Some(connection),
            attachment: from,
            request,
        };
        out.push(Output::Host(asker, wish));
    }
}

impl Authority {
    /// Returns whether an attachment is a UI that does not lead the session.
    fn is_displaced(&self, id: AttachmentId) -> bool {
        self.attachments.is_ui(id) && self.leading_ui() != Some(id)
    }
}

impl HostRequest {
    /// Returns the request for what a proposal asked of the daemon, as the buffer's leader.
    #[must_use]
    pub fn into_file_request(self) -> Option<FileRequest> {
        Some(match self {
            Self::Put {
                buffer,
                version,
                epoch,
                cause,
                ..
            } => FileRequest::Save(Save::new(buffer, version, epoch, cause)),
            Self::Get(buffer) => FileRequest::Reload(buffer),
            Self::OpenAndShow { path, address } => FileRequest::Show(path, address),
            _ => return None,
        })
    }
}

/// Returns what a message wants of the host, and the request to answer.
pub(super) fn wish_of(message: ClientMessage) -> Option<(RequestId, HostRequest)> {
    Some(match message {
        ClientMessage::FilePut {
            request,
            buffer,
            version,
            epoch,
            path,
            is_forced,
            cause,
        } => {
            let wish = HostRequest::Put {
                buffer,
                version,
                epoch,
                path,
                is_forced,
                cause,
            };
            (request, wish)
        }
        ClientMessage::FileWrite {
            request,
            buffer,
            version,
            epoch,
            at,
            path,
        } => {
            let wish = HostRequest::Write {
                buffer,
                version,
                epoch,
                at,
                path,
            };
            (request, wish)
        }
        ClientMessage::FileGet { request, buffer } => (request, HostRequest::Get(buffer)),
        ClientMessage::FileOpen {
            request,
            directory,
            path,
        } => (request, HostRequest::Open { directory, path }),
        ClientMessage::FileRead {
            request,
            directory,
            path,
        } => (request, HostRequest::Read { directory, path }),
        ClientMessage::Run { request, run } => (request, HostRequest::Run(run)),
        ClientMessage::Pipe { request, pipe } => (request, HostRequest::Pipe(pipe)),
        ClientMessage::Kill { request, process } => (request, HostRequest::Kill(process)),
        ClientMessage::Tool { request, order } => (request, HostRequest::Tool(order)),
        ClientMessage::SessionNew { request, .. }
        | ClientMessage::SessionRename { request, .. }
        | ClientMessage::SessionDelete { request, .. }
        | ClientMessage::SessionImport { request, .. } => (request, HostRequest::Registry(message)),
        message => return wish_of_terminal(message),
    })
}

/// As [`wish_of`], for terminals.
fn wish_of_terminal(message: ClientMessage) -> Option<(RequestId, HostRequest)> {
    Some(match message {
        ClientMessage::TermNew {
            request,
            run,
            columns,
            rows,
        } => (request, HostRequest::TermNew(run, (columns, rows))),
        ClientMessage::TermInput { term, bytes } => {
            (RequestId::new(0), HostRequest::TermInput(term, bytes))
        }
        ClientMessage::TermResize {
            term,
            columns,
            rows,
        } => {
            let wish = HostRequest::TermResize(term, (columns, rows));
            (RequestId::new(0), wish)
        }
        _ => return None,
    })
}
