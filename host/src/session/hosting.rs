//! What only the host can do: files, commands, terminals, tools, other sessions.

use apex_core::model::entry::SaveCause;
use apex_core::protocol::v2::ClientMessage;
use apex_core::replica::authority::{self, HostRequest};

use super::{Session, open, put};
use crate::desk::Ask;

impl Session {
    /// Does what only the host can do.
    pub(super) fn host(&mut self, asker: authority::Asker, request: HostRequest) {
        if matches!(request, HostRequest::Run(_) | HostRequest::Pipe(_)) {
            self.flush_puts();
        }
        match request {
            HostRequest::Put {
                buffer,
                version,
                epoch,
                path,
                is_forced,
                cause,
            } => {
                let wish = put::Wish {
                    buffer,
                    version,
                    epoch,
                    path,
                    part: None,
                    is_forced,
                    cause,
                };
                self.put(asker, wish);
            }
            HostRequest::Get(buffer) => self.get(asker, buffer),
            HostRequest::Open { directory, path } => {
                self.open(open::Opener::Asker(asker), &directory, &path);
            }
            HostRequest::OpenAndShow { path, address } => {
                self.open(open::Opener::Show(address), "/", &path);
            }
            HostRequest::Run(run) => self.run_command(asker, &run.into(), false),
            HostRequest::Pipe(pipe) => self.pipe(asker, pipe),
            HostRequest::Read { directory, path } => self.read(asker, &directory, &path),
            HostRequest::Write {
                buffer,
                version,
                epoch,
                at,
                path,
            } => {
                let wish = put::Wish {
                    buffer,
                    version,
                    epoch,
                    path: Some(path),
                    part: Some(at),
                    is_forced: false,
                    cause: SaveCause::Put,
                };
                self.put(asker, wish);
            }
            HostRequest::Kill(process) => {
                let answer = self.kill(process);
                self.answer(asker, answer);
            }
            HostRequest::TermNew(run, size) => self.new_terminal(asker, &run, size),
            HostRequest::TermInput(term, bytes) => self.type_into(asker, term, &bytes),
            HostRequest::TermResize(term, size) => self.terminals.resize(term, size),
            HostRequest::Tool(order) => self.ask_desk(asker, Ask::Tool(order)),
            HostRequest::Query(query) => match Ask::from_query(&query) {
                Some(ask) => self.ask_desk(asker, ask),
                None => tracing::error!("the authority did not answer a query"),
            },
            HostRequest::Registry(message) => match ask_of(message) {
                Some(ask) => self.ask_desk(asker, ask),
                None => tracing::error!("the registry received an unexpected message"),
            },
        }
    }

    /// Passes a question on to the daemon, which answers the peer itself.
    pub(super) fn ask_desk(&self, asker: authority::Asker, ask: Ask) {
        let peer = asker
            .connection
            .and_then(|connection| self.peers.get(&connection));
        let Some(peer) = peer else { return };
        let (desk, who) = (self.config.desk.clone(), peer.asker.clone());
        tokio::spawn(async move { desk.ask(who, asker.request, ask).await });
    }
}

/// Returns a registry message as a question to the daemon.
fn ask_of(message: ClientMessage) -> Option<Ask> {
    match message {
        ClientMessage::SessionNew { label, .. } => Some(Ask::SessionNew(label)),
        ClientMessage::SessionRename {
            label, new_label, ..
        } => Some(Ask::SessionRename { label, new_label }),
        ClientMessage::SessionDelete { label, .. } => Some(Ask::SessionDelete(label)),
        ClientMessage::SessionImport { path, label, .. } => {
            Some(Ask::SessionImport { path, label })
        }
        _ => None,
    }
}
