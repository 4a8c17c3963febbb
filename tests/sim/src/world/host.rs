//! What only the host can do, on files in memory. It decides nothing about the session.

use apex_core::ids::{AttachmentId, BufferId, ConnectionId, ProposalId, RequestId, Shard, Version};
use apex_core::model::entry::{BufferKind, BufferOp, SaveCause, Saved};
use apex_core::model::proposal::{Change, Outcome};
use apex_core::protocol::request::{FileRequest, ProcessRequest, Request};
use apex_core::protocol::{Answer, ErrorCode, ErrorMessage, PipeInput};
use apex_core::replica::authority::Asker;
use apex_core::text::edit::{self, Splice};
use apex_core::text::{Span, Text};

use super::jobs::{Job, Opener, Purpose, Put};
use super::{Event, World};
use crate::oracle::hold;
use crate::plan::Kind;
use crate::random::Random;

/// How often a put looks again for the version that it names.
const PUT_TRIES_MAX: u32 = 60;
const FENCED: &str = "a file is written under a current fence (16)";
/// Bytes of a file that are read at a time.
const PIECE_LEN: usize = 900;

impl World {
    fn begin_job(&mut self, job: Job) {
        let after_us = if self.plan.is_on(Kind::SlowDisk) && !self.is_calm {
            self.fire(Kind::SlowDisk);
            let long = self.host.random.percent(10);
            let most = if long { 4_000_000 } else { 40_000 };
            self.host.random.below(most)
        } else {
            300
        };
        self.host.last_job += 1;
        self.host.jobs.insert(self.host.last_job, job);
        self.push(self.now_us + after_us, Event::Job(self.host.last_job));
    }

    /// Serves a client's request if its attachment may make it, as a session does.
    pub(super) fn admit(&mut self, connection: ConnectionId, id: RequestId, request: Request) {
        let Some(attachment) = self.authority.attachment_of(connection) else {
            return;
        };
        let asker = Asker {
            connection: Some(connection),
            attachment,
            request: id,
        };
        match self.authority.check_request(attachment, &request) {
            Ok(()) => self.serve(asker, request),
            Err(error) => self.answer(asker, Err(error)),
        }
    }

    pub(super) fn serve(&mut self, asker: Asker, request: Request) {
        match request {
            Request::Active(buffer) => {
                let (now, ui, mut out) = (self.clock.at(self.now_us), asker.attachment, Vec::new());
                self.oracles.turns.hear(ui);
                self.oracles.turns.act(now, ui, buffer);
                self.authority.note_activity(now, ui, buffer, &mut out);
                self.deliver(out);
            }
            Request::File(FileRequest::Save(save)) => self.begin_job(Job::Put(Put {
                asker,
                buffer: save.buffer,
                version: save.version,
                epoch: save.epoch,
                cause: save.cause,
                tries: 0,
            })),
            Request::File(FileRequest::Reload(buffer)) => self.begin_job(Job::Get(asker, buffer)),
            Request::File(FileRequest::Open { directory, path }) => {
                let name = if path.starts_with('/') {
                    path
                } else {
                    directory + &path
                };
                self.open(Opener::Asker(asker), name);
            }
            Request::File(FileRequest::Show(path, _)) => self.open(Opener::Show, path),
            Request::Process(ProcessRequest::Run(run)) => {
                self.begin_job(Job::Output(run.command));
                self.answer(asker, Ok(Answer::Done));
            }
            Request::Process(ProcessRequest::Pipe(pipe)) => {
                match pipe.input.and_then(|input| self.part(input)) {
                    Some(part) => self.begin_job(Job::Piped(asker, format!("<{part}>"))),
                    None => {
                        let error = ErrorMessage::new(ErrorCode::Retry, "changed; do it again");
                        self.answer(asker, Err(error));
                    }
                }
            }
            _ => {
                let error = ErrorMessage::new(ErrorCode::NotFound, "not in this world");
                self.answer(asker, Err(error));
            }
        }
    }

    /// Returns a part of a text, where it stands by now; none when it was changed.
    fn part(&self, input: PipeInput) -> Option<String> {
        let node = self.authority.node();
        let (id, splice) = (input.buffer, Splice::new(input.at, ""));
        let carried = node.carry(id, input.version, vec![splice]).ok()?;
        let at = carried.first().map_or(Span::at(0), |splice| splice.at);
        Some(node.state().buffer(id)?.text().slice(at))
    }

    fn answer(&mut self, asker: Asker, answer: Result<Answer, ErrorMessage>) {
        if let Some(connection) = asker.connection {
            let mut out = Vec::new();
            self.authority
                .reply(connection, asker.request, answer, &mut out);
            self.deliver(out);
        }
    }

    pub(super) fn propose_as_server(&mut self, changes: Vec<Change>, purpose: Purpose) {
        let now = self.clock.at(self.now_us);
        let mut out = Vec::new();
        let id = self.authority.propose_as_server(now, changes, &mut out);
        self.host.purposes.insert(id, purpose);
        self.deliver(out);
    }

    pub(super) fn job(&mut self, id: u64) {
        match self.host.jobs.remove(&id) {
            None => {}
            Some(Job::Put(put)) => self.put(put),
            Some(Job::Get(asker, buffer)) => self.get(asker, buffer),
            Some(Job::Found(openers, name)) => self.found(openers, &name),
            Some(Job::Piped(asker, output)) => self.answer(asker, Ok(Answer::Text(output))),
            Some(Job::Load(buffer, rest)) => self.load(buffer, &rest),
            Some(Job::Output(text)) => {
                let name = String::from("/w/+Errors");
                let change = Change::Append { name, text };
                self.propose_as_server(vec![change], Purpose::Other);
            }
        }
    }

    fn put(&mut self, mut put: Put) {
        let fail = |code, words: &str| Err(ErrorMessage::new(code, words));
        let Some(buffer) = self.authority.node().state().buffer(put.buffer) else {
            return self.answer(put.asker, fail(ErrorCode::NotFound, "no such buffer"));
        };
        let is_late = put.tries >= PUT_TRIES_MAX;
        if buffer.version() < put.version && !is_late {
            put.tries += 1;
            return self.begin_job(Job::Put(put));
        }
        if buffer.version() != put.version || self.host.loading.contains_key(&put.buffer) {
            return self.answer(put.asker, fail(ErrorCode::Retry, "changed; put again"));
        }
        let may = self
            .authority
            .may_put(put.asker.attachment, put.buffer, put.epoch);
        if let Err(error) = may {
            return self.answer(put.asker, Err(error));
        }
        let lease = self.oracles.logs.lease(Shard::Buffer(put.buffer));
        let found = hold(
            lease == Some((put.asker.attachment, put.epoch)),
            FENCED,
            || format!("{put:?}, and the lease is {lease:?}"),
        );
        self.oracles.take(found);
        let (text, path, content) = (
            buffer.text().to_string(),
            buffer.name().to_owned(),
            buffer.content(),
        );
        let digest = *blake3::hash(text.as_bytes()).as_bytes();
        self.host.files.insert(path.clone(), text);
        self.answer(put.asker, Ok(Answer::Done));
        let (buffer, version, cause) = (put.buffer, put.version, put.cause);
        let saved = Saved {
            version,
            content,
            digest,
            path,
            cause,
        };
        self.propose_as_server(vec![Change::Saved { buffer, saved }], Purpose::Other);
    }

    fn get(&mut self, asker: Asker, id: BufferId) {
        let fail = |code, words: &str| Err(ErrorMessage::new(code, words));
        let Some(buffer) = self.authority.node().state().buffer(id) else {
            return self.answer(asker, fail(ErrorCode::NotFound, "no such buffer"));
        };
        let path = buffer.name().to_owned();
        let Some(text) = self.host.files.get(&path).cloned() else {
            return self.answer(asker, fail(ErrorCode::System, "no such file"));
        };
        if self.host.loading.contains_key(&id) {
            return self.answer(asker, fail(ErrorCode::Retry, "still being read"));
        }
        let (old, base) = (buffer.text().clone(), buffer.version());
        let Some(splice) = edit::difference(&old, &Text::from(text.as_str())) else {
            return self.answer(asker, Ok(Answer::Done));
        };
        let old = old.to_string();
        self.oracles.typed.turn(&old, &text);
        // What stood there and comes again with the rest: with a loss of power it may be twice.
        let again = splice.text.chars().filter(|c| old.contains(*c));
        self.oracles.typed.put_again(&again.collect::<String>());
        let splices = vec![splice];
        let change = Change::Edit {
            buffer: id,
            base,
            splices,
        };
        self.propose_as_server(vec![change], Purpose::Got(asker, id, text));
    }

    pub(super) fn host_decided(&mut self, id: ProposalId, outcome: &Outcome) {
        let Some(Purpose::Got(asker, buffer, text)) = self.host.purposes.remove(&id) else {
            return;
        };
        match outcome {
            Err(refusal) => {
                let error = ErrorMessage::new(ErrorCode::Retry, refusal.to_string());
                self.answer(asker, Err(error));
            }
            Ok(landed) => {
                self.answer(asker, Ok(Answer::Done));
                let found = self.authority.node().state().buffer(buffer);
                let Some(found) = found else { return };
                let is_whole = found.text().to_string() == text;
                let version = landed.first().map_or(found.version(), |part| part.version);
                let content = if is_whole {
                    found.content()
                } else {
                    Version::new(u64::MAX)
                };
                let (path, cause) = (found.name().to_owned(), SaveCause::Load);
                let digest = *blake3::hash(text.as_bytes()).as_bytes();
                let saved = Saved {
                    version,
                    content,
                    digest,
                    path,
                    cause,
                };
                let change = Change::Saved { buffer, saved };
                self.propose_as_server(vec![change], Purpose::Other);
            }
        }
    }

    fn open(&mut self, opener: Opener, name: String) {
        if let Some(buffer) = self.authority.node().state().buffer_named(&name) {
            return match self.host.loading.get_mut(&buffer) {
                Some(openers) => openers.push(opener),
                None => self.opened(opener, buffer),
            };
        }
        let looking = self.host.jobs.values_mut().find_map(|job| match job {
            Job::Found(openers, of) if *of == name => Some(openers),
            _ => None,
        });
        match looking {
            Some(openers) => openers.push(opener),
            None => self.begin_job(Job::Found(vec![opener], name)),
        }
    }

    fn opened(&mut self, opener: Opener, buffer: BufferId) {
        match opener {
            Opener::Asker(asker) => {
                let is_new = false;
                self.answer(asker, Ok(Answer::Opened { buffer, is_new }));
            }
            Opener::Show => {
                let address = String::new();
                self.propose_as_server(vec![Change::Show { buffer, address }], Purpose::Other);
            }
        }
    }

    fn found(&mut self, openers: Vec<Opener>, name: &str) {
        if self.authority.node().state().buffer_named(name).is_some() {
            return openers
                .into_iter()
                .for_each(|opener| self.open(opener, name.to_owned()));
        }
        let made = self.authority.node_mut().new_buffer(BufferKind::File, name);
        let Ok(buffer) = made else {
            let error = ErrorMessage::new(ErrorCode::System, "no buffer can be made");
            for opener in openers {
                if let Opener::Asker(asker) = opener {
                    self.answer(asker, Err(error.clone()));
                }
            }
            return;
        };
        match self.host.files.get(name).cloned() {
            Some(text) => {
                self.authority.begin_load(Shard::Buffer(buffer));
                self.oracles.typed.put_again(&text);
                self.host.loading.insert(buffer, openers);
                self.settle();
                self.begin_job(Job::Load(buffer, text));
            }
            None => {
                self.authority.grant_to_leading_ui(Shard::Buffer(buffer));
                self.settle();
                for opener in openers {
                    self.opened(opener, buffer);
                }
            }
        }
    }

    fn load(&mut self, buffer: BufferId, rest: &str) {
        let shard = Shard::Buffer(buffer);
        let mut len = rest.len().min(PIECE_LEN);
        while !rest.is_char_boundary(len) {
            len -= 1;
        }
        let (piece, rest) = rest.split_at(len);
        let node = self.authority.node_mut();
        let text = piece.to_owned();
        let is_there = node.append_buffer(buffer, BufferOp::Load { text }).is_ok();
        if is_there && !rest.is_empty() {
            self.settle();
            return self.begin_job(Job::Load(buffer, rest.to_owned()));
        }
        let openers = self.host.loading.remove(&buffer).unwrap_or_default();
        for opener in openers {
            self.opened(opener, buffer);
        }
        self.authority.end_load(shard);
        self.settle();
    }

    /// Another program writes a file.
    pub(super) fn write_file(&mut self, random: &mut Random) -> bool {
        let name = format!("/w/f{}", random.below(6));
        let lines = random.below(20);
        let text = (0..lines).map(|line| format!("again {line} {}\n", random.below(9)));
        let text = text.collect();
        self.host.files.insert(name, text);
        true
    }

    /// Lets a tool lead texts, or not.
    pub(super) fn allow(&mut self, tool: AttachmentId, ms: Option<u64>) {
        let now = self.clock.at(self.now_us);
        self.oracles.logs.allow(tool, ms.is_some());
        self.authority.allow_leases(now, tool, ms);
        self.settle();
    }
}
