//! Dispatches the extension requests of attached clients.

use apex_core::ids::RequestId;
use apex_core::protocol::v2::Answer;
use apex_core::protocol::v2::extension::{self, Request};
use apex_core::replica::authority::Asker;

use super::open::Opener;
use super::services::loads;
use super::{Session, agent, channel, exec, history, preview, private};
use crate::extensions::SessionRequest;
use crate::seam;

impl Session {
    pub(super) fn take_extension(&mut self, queued: SessionRequest) {
        self.handle_extension(queued.client, queued.id, queued.request);
        // Any earlier, and keys that the connection writes directly could overtake this request.
        let _ = queued.taken.send(());
    }

    fn handle_extension(&mut self, client: seam::Asker, id: RequestId, request: Request) {
        if let Request::UnsavedPrivate(_) = request {
            let names = private::unsaved(self.authority.node().state());
            return client.reply(id, Ok(Answer::Lines(names)));
        }
        if let Request::Excerpt { rows, .. } = request {
            let bytes = self.authority.node().state().to_excerpt(rows);
            let answer = bytes.map_or(Answer::Done, |bytes| Answer::Piece {
                bytes: bytes.into(),
                is_last: true,
            });
            return client.reply(id, Ok(answer));
        }
        let Some(attachment) = self.authority.attachment_of(client.connection) else {
            return;
        };
        self.heard_at = self.now();
        let asker = Asker {
            connection: Some(client.connection),
            attachment,
            request: id,
        };
        match request {
            Request::OpenPrivate(path) => self.open(Opener::Private(asker), "/", &path),
            Request::ListenToWindow(window) => {
                let result = self.relay.listen(&self.authority, window, asker);
                self.answer(asker, result.map(|()| Answer::Done));
            }
            Request::WindowInput { window, bytes } => {
                let listener = self.relay.route(&self.authority, window, asker);
                if let Ok(listener) = listener {
                    let is_last = false;
                    self.answer(listener, Ok(Answer::Piece { bytes, is_last }));
                }
                self.answer(asker, listener.map(|_| Answer::Done));
            }
            Request::RunCommand(submission) => exec::submit(self, asker, submission),
            Request::OpenChannel => channel::subscribe(self, asker, client.peer),
            Request::ToTool(message) => channel::receive(self, asker, &message),
            Request::Preview { path, skip } => preview::request(self, asker, path, skip),
            Request::History(request) => history::request(self, asker, request),
            Request::Agent(root, request) => agent::handle(self, asker, root, request),
            Request::Shell(request) => super::shell::handle(self, asker, request),
            Request::LoadFile(name) => loads::load(self, asker, name),
            Request::TerminalInput(input) => self.receive_input(asker, &input),
            Request::Diagnostics => {
                let answer = self.decorations.diagnostics(self.authority.node());
                self.answer(asker, answer);
            }
            Request::ServeCommands => exec::subscribe(self, asker),
            Request::CommandFinished(id, report) => exec::finish(self, asker, id, report),
            Request::NextFileError(buffer) => self.file_errors.subscribe(asker, buffer),
            Request::LoadError(buffer) => self.file_errors.subscribe_to_load(asker, buffer),
            _ => self.answer(asker, Err(extension::unsupported())),
        }
    }
}
