//! `Edit` over several texts, and parts of texts that go through a command of the shell, landing as
//! the screen program lets them land: here as one step of undo, elsewhere by a proposal.

use apex_core::ids::{BufferId, GroupId, Shard, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::Dot;
use apex_core::model::proposal::Change;
use apex_core::protocol::request::ProcessRequest;
use apex_core::protocol::{ClientMessage, Pipe, PipeInput, PipeOutput};
use apex_core::replica::node::Node;
use apex_core::replica::rewriting;
use apex_core::replica::rewriting::Rewrite;
use apex_core::replica::windows::tags;
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::World;
use super::tooling::SAID_COUNT_MAX;
use super::users::{text_of, windows_of};
use crate::oracle::hold;
use crate::process::{Asked, Process, Request};
use crate::random::Random;

const MODEL: &str = "a script does what it says, in all its texts or none (8)";
/// How many texts a script changes at most.
const TEXT_COUNT_MAX: usize = 4;

/// A change of one text, and the characters that it adds: the first, and the one behind the last.
struct Part {
    rewrite: Rewrite,
    added: (usize, usize),
}

impl World {
    /// Changes several texts by one command.
    pub(super) fn script(&mut self, process: &mut Process, random: &mut Random) -> bool {
        if process.is_watcher {
            return false;
        }
        let mut parts: Vec<Part> = Vec::new();
        for (window, buffer) in windows_of(process) {
            let is_new = parts.iter().all(|part| part.rewrite.buffer != buffer);
            let found = process.client.node().and_then(|n| n.state().buffer(buffer));
            let Some(found) = found.filter(|_| is_new && random.percent(60)) else {
                continue;
            };
            let (base, text) = (found.version(), found.text().to_string());
            let from = self.oracles.typed.count();
            let splices = self.splices_of(process.id, &text, random);
            let (view, at) = (ViewId::Body(window), Span::at(0));
            let rewrite = Rewrite {
                buffer,
                base,
                splices,
                dot: Some(Dot { view, at }),
            };
            let added = (from, self.oracles.typed.count());
            parts.push(Part { rewrite, added });
            if parts.len() == TEXT_COUNT_MAX {
                break;
            }
        }
        !parts.is_empty() && self.land(process, parts)
    }

    /// Asks for what a command makes of a part of a text.
    pub(super) fn pipe(
        &mut self,
        process: &mut Process,
        (view, id): (ViewId, BufferId),
        random: &mut Random,
    ) -> bool {
        let buffer = process.client.node().and_then(|n| n.state().buffer(id));
        let Some(buffer) = buffer.filter(|_| !process.is_watcher) else {
            return false;
        };
        let len = buffer.text().len();
        let at = random.below(len + 1);
        let input = PipeInput {
            buffer: id,
            version: buffer.version(),
            at: Span::new(at, (at + random.below(9)).min(len)),
        };
        let mut out = Vec::new();
        process.client.flush(&mut out);
        let request = process.client.next_request();
        process.requests.insert(request, Request::Pipe(view, input));
        self.oracles.told.ask(process.id, request);
        let pipe = Pipe {
            directory: "/w/".into(),
            command: "quote".into(),
            environment: Vec::new(),
            input: Some(input),
            output: PipeOutput::Answer,
        };
        out.push(ClientMessage::request(request, ProcessRequest::Pipe(pipe)));
        self.say(process, out);
        true
    }

    /// The command has ended: what it said replaces what it read.
    pub(super) fn take_output(
        &mut self,
        process: &mut Process,
        (view, input): (ViewId, PipeInput),
        output: &str,
    ) {
        // All that it read comes again, in its place, and nothing of it may be lost.
        self.oracles.typed.put_again(output);
        let end = input.at.q0 + output.chars().count() as u64;
        let at = Span::new(input.at.q0, end);
        let rewrite = Rewrite {
            buffer: input.buffer,
            base: input.version,
            splices: vec![Splice::new(input.at, output)],
            dot: Some(Dot { view, at }),
        };
        let count = self.oracles.typed.count();
        let added = (count, count);
        self.land(process, vec![Part { rewrite, added }]);
    }

    /// Lands changes: here where this screen leads the texts, as one step of undo or not at all;
    /// elsewhere as a proposal of the same step.
    fn land(&mut self, process: &mut Process, parts: Vec<Part>) -> bool {
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        let leads = |part: &Part| node.leads(Shard::Buffer(part.rewrite.buffer));
        let (here, elsewhere): (Vec<Part>, Vec<Part>) = parts.into_iter().partition(leads);
        let mut group = node.new_group();
        let mut proposed = None;
        if !elsewhere.is_empty() {
            let changes = elsewhere.iter().map(|part| change_of(&part.rewrite));
            proposed = process.client.propose_each(changes.collect());
            let Some((id, _)) = &proposed else {
                return false;
            };
            group = GroupId::new(id.raw());
        }
        let is_done = here.is_empty() || self.land_here(process, here, group);
        let mut out = Vec::new();
        process.client.flush(&mut out);
        if let Some((id, message)) = proposed {
            let added = |(index, part): (usize, &Part)| (index, part.added.0, part.added.1);
            let added = elsewhere.iter().enumerate().map(added).collect();
            let author = process.client.node().map(Node::attachment);
            let key = (author.unwrap_or_default(), id);
            self.oracles.typed.propose(key, added);
            match message {
                ClientMessage::Propose(proposal) if is_done => {
                    let asked = Asked {
                        proposal: proposal.clone(),
                        // Its user does it again, or not.
                        said_count: SAID_COUNT_MAX,
                        is_due: false,
                        is_repeat: false,
                    };
                    process.asked.insert(id, asked);
                    out.push(ClientMessage::Propose(proposal));
                }
                _ => {
                    process.client.cancel_proposal(id);
                    self.oracles.typed.hear(key, |_| false);
                }
            }
        }
        self.say(process, out);
        is_done
    }

    /// Changes the texts that this screen leads, and checks them against plain lists.
    fn land_here(&mut self, process: &mut Process, parts: Vec<Part>, group: GroupId) -> bool {
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        let mut models = Vec::new();
        let mut is_newest = true;
        for Part { rewrite, added } in &parts {
            // The next key does not follow the last, because the command moves the cursor.
            if let Some(dot) = &rewrite.dot {
                process.last_typed.remove(&dot.view);
            }
            let id = rewrite.buffer;
            let is_same = node.state().buffer(id).map(Buffer::version) == Some(rewrite.base);
            is_newest &= is_same;
            let mut model: Vec<char> = text_of(node, id).chars().collect();
            let before = model.clone();
            for splice in rewrite.splices.iter().rev() {
                let span = [splice.at.q0, splice.at.q1].map(|q| usize::try_from(q).ok());
                if let ([Some(q0), Some(q1)], true) = (span, is_same) {
                    model.splice(q0..q1, splice.text.chars());
                }
            }
            models.push((id, is_same, before, model, *added));
        }
        let rewrites = parts.into_iter().map(|part| part.rewrite);
        let done = rewriting::rewrite(node, rewrites.collect(), group);
        for (id, is_same, before, model, (from, to)) in models {
            let text = text_of(node, id);
            let is_model = match &done {
                Ok(()) => !is_same || text.chars().eq(model),
                Err(_) => !is_newest && text.chars().eq(before),
            };
            self.oracles.take(hold(is_model, MODEL, || {
                format!("buffer {id}: {done:?}, {text:?}")
            }));
            self.oracles
                .typed
                .land((from, to), done.is_ok().then_some(group));
        }
        process.typing = None;
        let _ = tags::refresh(node).is_ok();
        done.is_ok()
    }
}

fn change_of(rewrite: &Rewrite) -> Change {
    Change::Edit {
        buffer: rewrite.buffer,
        base: rewrite.base,
        splices: rewrite.splices.clone(),
    }
}
