//! Sharing UIs: they report activity, and queue each command until they have the lead.

use apex_core::ids::{ConnectionId, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{AttachmentKind, BufferKind};
use apex_core::protocol::request::Request;
use apex_core::protocol::wire::encode_client;
use apex_core::protocol::{ClientMessage, Takeover};
use apex_core::replica::sharing;

use super::World;
use super::users::{choose, windows_of};
use crate::plan::Kind;
use crate::process::{Input, Process};
use crate::random::Random;

impl World {
    /// Does what a user has decided to, and reports that as activity.
    pub(super) fn act_and_report(
        &mut self,
        process: &mut Process,
        kind: Kind,
        random: &mut Random,
    ) -> bool {
        let is_done = match kind {
            Kind::Type | Kind::Erase | Kind::Cut | Kind::Paste | Kind::Key
                if self.plan.is_merging() =>
            {
                let edited = self.edit_section(process, kind, random);
                self.oracles.take(edited.clone().map(drop));
                edited == Ok(true)
            }
            Kind::Key => self.press_key(process, random),
            _ if kind.is_command() && process.client.can_lead() => {
                self.queue_command(process, kind, random)
            }
            _ => self.act(process, kind, random),
        };
        if let Some(node) = process.client.node()
            && process.client.can_lead()
            && !process.client.is_disconnected()
            && sharing::uis(node.state()).nth(1).is_some()
        {
            let buffer = process.focus.and_then(|view| node.state().buffer_of(view));
            self.send_request(process, Request::Active(buffer));
        }
        is_done
    }

    /// Types one character in the first file, where the other users type too.
    fn press_key(&mut self, process: &mut Process, random: &mut Random) -> bool {
        let windows = windows_of(process);
        let kind_of = |id| Some(Buffer::kind(process.client.node()?.state().buffer(id)?));
        let mut files = windows
            .iter()
            .filter(|it| kind_of(it.1) == Some(BufferKind::File));
        let Some(&(window, buffer)) = files.next().or(windows.first()) else {
            return false;
        };
        self.leave_tag(process);
        let view = ViewId::Body(window);
        let text = self.oracles.typed.text(process.id, random, 1);
        self.type_text(process, (view, buffer), &text)
    }

    fn queue_command(&mut self, process: &mut Process, kind: Kind, random: &mut Random) -> bool {
        let Some((window, _)) = choose(process, random) else {
            return self.act(process, kind, random);
        };
        let (view, command) = (ViewId::Body(window), Input::Command(kind, random.next()));
        self.leave_tag(process);
        process.focus = Some(view);
        process.last_typed.clear();
        if !process.pending.must_wait(&process.client, view, &command) {
            return self.act(process, kind, random);
        }
        process.pending.push(&process.client, view, command);
        self.run_pending(process);
        true
    }

    fn send_request(&mut self, process: &Process, request: Request) {
        let frame = ClientMessage::tell(request);
        self.send_up(process, &encode_client(&frame), &frame);
    }

    /// Tells the oracle what the daemon has made of a message, before its entries are published.
    pub(super) fn note_turns(&mut self, connection: ConnectionId, message: &ClientMessage) {
        let Some((from, link)) = self
            .authority
            .attachment_of(connection)
            .zip(self.links.get(&connection))
        else {
            return;
        };
        let turns = &mut self.oracles.turns;
        turns.hear(from);
        match message {
            ClientMessage::Propose(proposal) => turns.propose(proposal),
            _ if link.kind != AttachmentKind::Ui => {}
            ClientMessage::Hello(hello) => {
                let is_new = hello.resume.as_ref().is_none_or(|it| it.attachment != from);
                let joins = is_new && hello.takeover != Takeover::Watch;
                turns.greet(from, joins);
            }
            ClientMessage::LeaseRequest { shards, .. } if shards.is_empty() => {
                turns.set_taker(Some(from));
            }
            ClientMessage::LeaseRequest { shards, .. } => turns.request(from, shards),
            _ => {}
        }
    }

    /// Checks that nobody has waited too long, unless the daemon itself is held up.
    pub(super) fn check_waits(&mut self) {
        let now = self.clock.at(self.now_us);
        if self.daemon_frozen_us >= self.now_us || !self.storage.is_serving() {
            self.oracles.turns.excuse(now);
        }
        let found = self.oracles.turns.check_waits(now);
        self.oracles.take(found);
    }
}
