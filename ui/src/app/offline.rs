//! The connection to the daemon is gone: what this UI leads, the user edits on, and it arrives once
//! there is another one. What only the daemon can do is refused in words; nothing is lost by that.

use std::collections::BTreeSet;

use apex_core::buffer::Buffer;
use apex_core::edit::{self, Bias, Splice};
use apex_core::entry::Origin;
use apex_core::ids::{BufferId, Seq, Shard, Version, ViewId};
use apex_core::message::{ClientMessage, ErrorCode, ServerMessage};
use apex_core::proposal::Proposal;
use apex_core::text::Span;

use super::files::{Pending, directory_of};
use super::held::Held;
use super::motion::Reveal;
use super::printing::Printing;
use super::{App, Effect};
use crate::spool::Typed;
use crate::view::Status;

/// What the user is told who asks for something that only the daemon can do.
pub(super) const NOT_NOW: &str = "offline: this needs apexd; try again after reconnecting";

/// Most characters that are shown of what waits for the daemon.
const TAIL_COUNT: usize = 24;

/// How the daemon can be reached.
#[derive(Debug)]
pub(super) enum Contact {
    /// There is a connection.
    Here,
    /// There is none; why.
    Gone(String),
    /// There is one again, on which the daemon has not let this UI go on yet; why there was none.
    Back(String),
}

/// A view of a buffer, at a version, and what is selected there.
pub(super) type Place = (ViewId, BufferId, Version, Span);

impl App {
    /// The connection ended, or another one did not come about.
    pub(super) fn lose(&mut self, why: String) {
        if !self.is_welcome {
            return self.end(&format!(
                "disconnected before the session was loaded: {why}"
            ));
        }
        if matches!(self.contact, Contact::Here) {
            // The last words of a daemon that ends would hide that there is none.
            self.note = Status::default();
        }
        self.client.lose_connection();
        self.contact = Contact::Gone(why);
        self.drop_unheard();
        for pending in std::mem::take(&mut self.pending).into_values() {
            self.tell_unanswered(pending);
        }
    }

    /// The session cannot be shown any more; the user hears why in his shell, and what of his
    /// typing is nowhere else.
    pub(super) fn end(&mut self, why: &str) {
        let owed = self.is_welcome.then(|| self.owed()).flatten();
        let words: Vec<String> = [Some(why.to_owned()), owed].into_iter().flatten().collect();
        self.effects.push(Effect::End(words.join("\n")));
    }

    /// Returns the first message of another connection.
    pub fn rejoin(&mut self) -> ClientMessage {
        self.drop_unheard();
        if let Contact::Gone(why) = &mut self.contact {
            self.contact = Contact::Back(std::mem::take(why));
        }
        self.client.rejoin()
    }

    /// Forgets what there is nobody to hear: the client says again what has to arrive.
    pub(super) fn drop_unheard(&mut self) {
        if matches!(self.contact, Contact::Gone(_)) {
            self.outbox.clear();
            self.extensions.clear();
        }
    }

    /// Returns whether the daemon does not let this UI go on.
    pub(super) fn is_turned_back(&mut self, message: &ServerMessage) -> bool {
        if matches!(self.contact, Contact::Here) {
            self.sole_copies.observe(message);
        }
        let ServerMessage::Error { error, shards } = message else {
            return false;
        };
        if !matches!(self.contact, Contact::Back(_)) || !shards.is_empty() {
            return false;
        }
        match error.code {
            ErrorCode::NotFound => {
                self.sole_copies.keep_all(&self.node().state().clone());
                let label = &self.node().state().meta().label;
                let words = format!(
                    "session {label} no longer exists: it was deleted or damaged\n`apex` starts \
                     another one"
                );
                self.end(&words);
            }
            ErrorCode::Denied | ErrorCode::Protocol => self.end(&error.message),
            _ => self.effects.push(Effect::HangUp(error.clone())),
        }
        true
    }

    /// The daemon lets this UI go on. What waits for the lead of a text asks for it again.
    pub(super) fn come_back(&mut self) {
        self.contact = Contact::Here;
        let is_asking = |(buffer, held): &&(BufferId, Held)| {
            !matches!(held, Held::Afar { .. }) && !self.node().leads(Shard::Buffer(*buffer))
        };
        let asked = self.held.iter().filter(is_asking);
        let asked: BTreeSet<Shard> = asked.map(|(buffer, _)| Shard::Buffer(*buffer)).collect();
        if !asked.is_empty() && self.client.is_leading() {
            self.outbox.push(ClientMessage::LeaseRequest {
                shards: asked.into_iter().collect(),
                steal: false,
            });
        }
    }

    /// Keeps where the user looks and types, before a fresh state comes in place of the one that he
    /// edited without a connection.
    pub(super) fn note_places(&mut self, message: &ServerMessage) {
        let is_fresh = matches!(
            message,
            ServerMessage::Welcome(_) | ServerMessage::Snapshot(_)
        );
        let Some(node) = self.client.node() else {
            return;
        };
        if is_fresh && matches!(self.contact, Contact::Back(_)) {
            for (id, buffer) in node.state().buffers() {
                if node.leads(Shard::Buffer(id)) {
                    self.local.extend(buffer.views());
                }
            }
        }
    }

    /// Goes on at the kept places, in what this UI leads again.
    pub(super) fn restore_places(&mut self) {
        if !matches!(self.contact, Contact::Back(_)) {
            return;
        }
        for (view, place) in self.local.clone() {
            if self.leads_text(view) {
                self.set_dot(view, place.dot);
                self.set_origin(view, place.origin);
            }
        }
    }

    /// Returns where the user types, if a message may bring back there what he typed before.
    pub(super) fn place_of_return(&self, message: &ServerMessage) -> Option<Place> {
        let ServerMessage::Propose(Proposal { author, id, .. }) = message else {
            return None;
        };
        let (author, id) = (*author, *id);
        if !self.client.is_recovery(Origin { author, id }) {
            return None;
        }
        let view = self.focus?;
        let (buffer, text, shown) = self.text(view)?;
        Some((view, buffer, text.version(), shown.dot))
    }

    /// Goes on behind what has come back.
    pub(super) fn follow_return(&mut self, (view, buffer, base, dot): Place) {
        let changes = self.node().changes_since(buffer, base).unwrap_or_default();
        let behind = |q, splices: &&[Splice]| edit::map(splices, q, Bias::Right);
        let [q0, q1] = [dot.q0, dot.q1].map(|q| changes.iter().fold(q, behind));
        if !changes.is_empty() && self.leads_text(view) {
            self.set_dot(view, Span::new(q0, q1));
            self.reveal(view, q1, Reveal::Near);
        }
    }

    /// Returns what the top row says while there is no connection.
    pub(super) fn offline_words(&self) -> Option<String> {
        let (Contact::Gone(why) | Contact::Back(why)) = &self.contact else {
            return None;
        };
        let why = why.lines().next().unwrap_or_default();
        let waiting = self.held_text();
        // Shown nowhere else: the text is led by another screen.
        let end = waiting.char_indices().rev().nth(TAIL_COUNT - 1);
        match &waiting[end.map_or(0, |(at, _)| at)..] {
            "" => Some(format!("offline, trying again: {why}")),
            tail => Some(format!("offline; you typed {tail:?}, which is queued")),
        }
    }

    /// Refuses what was asked of the daemon while there is none.
    pub(super) fn refuse_offline(&mut self) {
        if !self.client.is_away() || self.pending.is_empty() {
            return;
        }
        for pending in std::mem::take(&mut self.pending).into_values() {
            if let Pending::Script(number) = pending {
                self.forget_script(number);
            }
        }
        self.complain(&NOT_NOW);
    }

    /// Tells the user of a request that was under way: whether it was done, nobody says any more.
    fn tell_unanswered(&mut self, pending: Pending) {
        let name = |buffer| self.node().state().buffer(buffer).map_or("", Buffer::name);
        let (directory, words) = match pending {
            Pending::Put(buffer, ..) => {
                let name = name(buffer);
                let words = format!(
                    "Put again: disconnected before apexd confirmed that {name} was written"
                );
                (directory_of(name).to_owned(), words)
            }
            Pending::Get(buffer) => {
                let name = name(buffer);
                let words = format!("Get again: disconnected before {name} was read");
                (directory_of(name).to_owned(), words)
            }
            Pending::Trust(directory) => {
                let words = "disconnected before apexd answered; check with Trust --list";
                (directory, words.to_owned())
            }
            Pending::Open { directory, .. } => {
                let words = "open it again: disconnected before the file was opened";
                (directory, words.to_owned())
            }
            Pending::Script(number) => {
                let Some((title, directory)) = self.forget_script(number) else {
                    return;
                };
                let words = format!("{title}: disconnected before the command finished");
                (directory, words)
            }
            Pending::Run(directory) | Pending::Print(Printing { directory, .. }) => {
                let words = "check whether it took effect: disconnected before apexd answered \
                             the last command";
                (directory, words.to_owned())
            }
            // The session begins where the daemon laid it out, and who looked looks again.
            Pending::Home(_) | Pending::Probe(_) => return,
        };
        self.report_in(&directory, &words);
    }

    /// Returns what the user typed and the daemon may not have, in words for him.
    pub(super) fn unkept_words(&self) -> Vec<String> {
        let Some(node) = self.client.node() else {
            return Vec::new();
        };
        let mut words = Vec::new();
        for (id, _) in node
            .state()
            .buffers()
            .filter(|(_, buffer)| !buffer.is_private())
        {
            let own = node.log().after(Shard::Buffer(id), Seq::default());
            let own = own.filter(|record| record.entry.attachment == node.attachment());
            let mut typed = Typed::default();
            own.for_each(|record| typed.take(&record.entry.op));
            let typed = typed.finish();
            if !typed.is_empty() {
                let name = match node.state().shown_name(id) {
                    "" => "a tag or an unnamed buffer",
                    name => name,
                };
                words.push(format!("typed in {name}, but not yet journaled:\n{typed}"));
            }
        }
        words
    }
}
