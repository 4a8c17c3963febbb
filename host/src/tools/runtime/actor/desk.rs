//! What a tool has under way with its session: proposals, requests, notices, settings, commands.
//!
//! It makes the messages; the actor sends them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use apex_core::ids::{AttachmentId, ExecId, NoticeId, ProposalId, RequestId, RuleId, ViewId};
use apex_core::model::buffer::{Buffer, errors_name};
use apex_core::model::entry::{AttachmentKind, Exec, MetaOp};
use apex_core::model::meta::Rule;
use apex_core::model::plumb;
use apex_core::model::proposal::{Atomicity, Change, Proposal};
use apex_core::model::records::{self, Setting};
use apex_core::model::state::State;
use apex_core::protocol::v2::ClientMessage;
use tokio::time::Instant;

use crate::seam::tools::{CommandEvent, ToolRequest};
use crate::tools::log::visible;
use crate::tools::permissions::follow::Patterns;
use crate::tools::runtime::bindings::exports::commands::Command;
use crate::tools::runtime::bindings::wit::types::Error;
use crate::tools::runtime::changes::deeds;
use crate::tools::runtime::children::Children;
use crate::tools::runtime::deferred::{Action, Deferred};
use crate::tools::runtime::events::Told;
use crate::tools::runtime::guest::{Identity, Wish};
use crate::tools::runtime::imports::directory;
use crate::tools::runtime::trust_gate::TrustGate;

/// Level of a notice that something went wrong, as the core counts.
const WARNING: u8 = 2;

/// Longest word of a command, in bytes.
const COMMAND_LEN_MAX: usize = 64;
/// Longest text that is told of a command, in bytes.
const SUMMARY_LEN_MAX: usize = 200;

/// The clock ends somewhere; a year is as good as never.
const YEAR_MS: u64 = 365 * 24 * 3600 * 1000;

/// What is under way.
#[derive(Debug, Default)]
pub(super) struct Desk {
    outgoing: Vec<ClientMessage>,
    last_request: RequestId,
    /// Undecided proposals with the deeds in them.
    undecided: BTreeMap<ProposalId, Vec<&'static str>>,
    notices: Numbered<NoticeId>,
    /// Plumb rules.
    rules: Numbered<RuleId>,
    /// Settings that the tool set; they go when it goes.
    settings: BTreeSet<String>,
    /// Commands still at work.
    running: BTreeMap<u64, RunningCommand>,
    deferred: Deferred,
    pub(super) trust: TrustGate,
}

#[derive(Debug)]
struct RunningCommand {
    /// The directory of the +Errors window for its output and errors.
    directory: String,
    /// The output so far, if a script ran it.
    script_output: Option<String>,
    warning: Option<String>,
}

/// Which notice or rule of the tool is which of the session. Both come in the same order: the
/// session's numbers as entries, its consent as replies.
#[derive(Debug)]
struct Numbered<Id> {
    asked: BTreeMap<RequestId, u64>,
    accepted: VecDeque<u64>,
    entered: VecDeque<Id>,
    known: BTreeMap<u64, Id>,
    /// To be taken back as soon as it is known.
    cleared: BTreeSet<u64>,
}

impl<Id> Default for Numbered<Id> {
    fn default() -> Self {
        Self {
            asked: BTreeMap::new(),
            accepted: VecDeque::new(),
            entered: VecDeque::new(),
            known: BTreeMap::new(),
            cleared: BTreeSet::new(),
        }
    }
}

impl<Id> Numbered<Id> {
    /// Wants one taken back. Numbers that mean nothing do not pile up.
    fn clear(&mut self, number: u64) {
        self.cleared.insert(number);
        if self.cleared.len() > apex_core::limits::NOTICE_COUNT_MAX {
            self.cleared.pop_first();
        }
    }

    /// Wants all taken back.
    fn clear_all(&mut self) {
        let coming = self.asked.values().chain(&self.accepted);
        self.cleared.extend(coming.chain(self.known.keys()));
    }

    /// Takes note of the answer to a request, if it was one for this.
    fn replied(&mut self, request: RequestId, is_accepted: bool) {
        if let Some(number) = self.asked.remove(&request)
            && is_accepted
        {
            self.accepted.push_back(number);
        }
    }

    /// Pairs what was accepted with what was entered; returns what is to be taken back.
    fn settle(&mut self) -> Vec<Id> {
        while !self.accepted.is_empty()
            && let Some(id) = self.entered.pop_front()
        {
            let number = self.accepted.pop_front();
            self.known.extend(number.map(|number| (number, id)));
        }
        if self.known.len() > apex_core::limits::NOTICE_COUNT_MAX {
            self.known.pop_first();
        }
        let known = self.known.keys().copied();
        let ready: Vec<u64> = known
            .filter(|number| self.cleared.contains(number))
            .collect();
        let taken = ready.iter().filter_map(|number| {
            self.cleared.remove(number);
            self.known.remove(number)
        });
        taken.collect()
    }
}

impl Desk {
    pub(super) fn new(identity: &Identity) -> Self {
        Self {
            trust: TrustGate::new(identity.trust.as_ref()),
            ..Self::default()
        }
    }

    /// Takes the wishes of a call; returns the patterns that it wants to follow from now on.
    pub(super) fn take(
        &mut self,
        wishes: impl Iterator<Item = Wish>,
        identity: &Identity,
        timers: &mut BTreeMap<u64, Instant>,
        children: &Children,
    ) -> Option<Patterns> {
        let mut patterns = None;
        for wish in wishes {
            match wish {
                Wish::Propose { id, changes } => self.propose(id, changes, identity),
                Wish::Notify {
                    number,
                    level,
                    text,
                } => self.notify(identity, number, level, text),
                Wish::Clear(number) => {
                    self.notices.clear(number);
                    self.settle();
                }
                Wish::AddRule { number, rule } => self.add_rule(number, rule),
                Wish::RemoveRule(number) => {
                    self.rules.clear(number);
                    self.settle();
                }
                Wish::Set(setting) => self.set(setting),
                Wish::Warn(call, text) => self.warn(call, text),
                Wish::Done { call, outcome } => self.done(identity, call, outcome),
                Wish::Follow(wanted) => patterns = Some(wanted),
                Wish::Timer { tag, after_ms } => {
                    let after = Duration::from_millis(after_ms.min(YEAR_MS));
                    timers.insert(tag, Instant::now() + after);
                }
                Wish::Cancel(tag) => drop(timers.remove(&tag)),
                Wish::Type { .. } if identity.rights.is_revoked() => {}
                Wish::Type { term, bytes } => {
                    let bytes = bytes.into();
                    self.outgoing.push(ClientMessage::TermInput { term, bytes });
                }
                // The grant may have been taken back since the call: it is looked at again.
                Wish::Start { .. } if identity.rights.is_revoked() => {}
                Wish::Start {
                    id,
                    environment,
                    program,
                    input,
                    trusted_root,
                } => {
                    self.trust.started(id, trusted_root);
                    identity.log.push_host(&format!("runs {program}"));
                    children.start(id, &program, &environment, input);
                }
                Wish::AskTrust { root, program } => {
                    let requests = self.trust.ask(root, &program, identity);
                    self.take(requests.into_iter(), identity, timers, children);
                }
                Wish::Kill(id) => children.kill(id),
                Wish::Run(_) | Wish::Defer(_) if identity.rights.is_revoked() => {}
                Wish::Run(action) => action.run(),
                Wish::Defer(action) => self.defer(action),
                Wish::Print(call, text) => self.print(identity, call, text),
            }
        }
        patterns
    }

    /// Queues an action until the proposals made so far are decided.
    pub(super) fn defer(&mut self, action: Action) {
        self.deferred
            .push(self.undecided.keys().next_back().copied(), action);
    }

    pub(super) fn run_deferred(&mut self) {
        self.deferred
            .run_ready(self.undecided.keys().next().copied());
    }

    fn print(&mut self, identity: &Identity, call: u64, text: String) {
        let Some(command) = self.running.get_mut(&call) else {
            return;
        };
        if let Some(output) = &mut command.script_output {
            return output.push_str(&text);
        }
        let name = errors_name(&command.directory);
        let id = identity.counters.next_proposal();
        self.send_proposal(id, vec![Change::Append { name, text }], identity);
    }

    fn warn(&mut self, call: u64, text: String) {
        if let Some(command) = self.running.get_mut(&call) {
            command.warning = Some(text);
        }
    }

    /// Finishes a command and reports its result.
    pub(super) fn done(&mut self, identity: &Identity, call: u64, outcome: Result<(), Error>) {
        let Some(command) = self.running.remove(&call) else {
            return;
        };
        if let Err(error) = &outcome {
            self.report(identity, &command.directory, error);
        }
        if let Some(output) = command.script_output {
            let error = outcome.err().map(|error| {
                let message = visible(&error.message, apex_core::limits::MESSAGE_LEN_MAX / 2);
                format!("{}: {message}", identity.tool)
            });
            let warning = command.warning.map(|it| format!("{}: {it}", identity.tool));
            self.notify_script(
                identity,
                ExecId::new(call),
                CommandEvent::Finished {
                    output,
                    warning,
                    error,
                },
            );
        }
    }

    pub(super) fn notify_script(&mut self, identity: &Identity, id: ExecId, event: CommandEvent) {
        let port = identity.port.clone();
        self.defer(Action::new(move || {
            port.notify(ToolRequest::Command(id, event));
        }));
    }

    /// Stops scripts from waiting for the commands in `state`, which the tool may have missed.
    pub(super) fn interrupt_commands(&mut self, identity: &Identity, state: &State) {
        if let Some(last) = state.meta().execs.back() {
            self.notify_script(identity, last.id, CommandEvent::Interrupted);
        }
    }

    /// Forgets the commands of an instance that has crashed.
    pub(super) fn abandon_commands(&mut self, identity: &Identity, state: &State) {
        self.running.clear();
        self.interrupt_commands(identity, state);
    }

    fn add_rule(&mut self, number: u64, wanted: Rule) {
        let Rule {
            owner,
            window,
            pattern,
            port,
        } = wanted;
        // The session gives its own number.
        let rule = RuleId::default();
        let request = self.request(MetaOp::RuleAdd {
            rule,
            owner,
            window,
            pattern,
            port,
        });
        self.rules.asked.insert(request, number);
    }

    /// Offers the tool's commands to the user. They go when the tool goes.
    pub(super) fn offer(&mut self, commands: &[Command], identity: &Identity) {
        for Command { name, summary } in commands {
            let is_word = name.len() <= COMMAND_LEN_MAX
                && !name.is_empty()
                && !name.contains(|c: char| c.is_whitespace() || c.is_control());
            if !is_word {
                let words = format!("ignored command {name:?}: the name must be one short word");
                identity.log.push_host(&words);
                continue;
            }
            let summary = visible(summary, SUMMARY_LEN_MAX);
            self.set(records::COMMAND.at(name).set((&identity.tool, &summary)));
        }
    }

    fn set(&mut self, setting: Setting) {
        self.settings.insert(setting.key.clone());
        self.request(setting.into());
    }

    /// Returns the messages to send, in order.
    pub(super) fn messages(&mut self) -> Vec<ClientMessage> {
        std::mem::take(&mut self.outgoing)
    }

    /// Returns the messages that take back what the tool set.
    pub(super) fn farewell(&mut self) -> Vec<ClientMessage> {
        for key in std::mem::take(&mut self.settings) {
            self.request(MetaOp::Setting { key, value: None });
        }
        self.messages()
    }

    /// Returns how many proposals are undecided.
    pub(super) fn undecided(&self) -> usize {
        self.undecided.len()
    }

    /// Returns whether commands go on after their calls.
    pub(super) fn has_running(&self) -> bool {
        !self.running.is_empty()
    }

    /// Takes note that a proposal was decided; returns the deeds in it, or none if it is unknown.
    pub(super) fn decided(&mut self, id: ProposalId) -> Option<Vec<&'static str>> {
        self.undecided.remove(&id)
    }

    /// Takes note of an entry, the first time that it is told.
    pub(super) fn note(&mut self, told: &Told, identity: &Identity) {
        if let Some((owner, notice)) = told.notice()
            && owner == identity.me
        {
            self.notices.entered.push_back(notice);
            self.settle();
        }
        if let Some((owner, rule)) = told.rule()
            && owner == identity.me
        {
            self.rules.entered.push_back(rule);
            self.settle();
        }
    }

    /// Takes note of the answer to a request.
    pub(super) fn replied(&mut self, request: RequestId, is_accepted: bool) {
        self.notices.replied(request, is_accepted);
        self.rules.replied(request, is_accepted);
        self.settle();
    }

    /// Takes the rules of an instance back that is no more: the next one sets its own.
    pub(super) fn forget_rules(&mut self) {
        self.rules.clear_all();
        self.settle();
    }

    /// Says whether the tool takes a look.
    pub(super) fn claim(&mut self, exec: ExecId, by: AttachmentId, is_taken: bool) {
        let ms = if is_taken { 1 } else { plumb::DECLINED_MS };
        self.request(MetaOp::Claim { exec, by, ms });
    }

    /// Tells the user that the tool could not do its work.
    pub(super) fn tell_user(&mut self, identity: &Identity, message: &str) {
        let number = identity.counters.next_notice();
        self.notify(
            identity,
            number,
            WARNING,
            format!("{}: {message}", identity.tool),
        );
    }

    /// Notes a command that is about to run.
    pub(super) fn begin_command(&mut self, call: u64, exec: &Exec, state: &State) {
        /// Commands that never end are forgotten, oldest first.
        const RUNNING_COUNT_MAX: usize = 1024;
        if self.running.len() >= RUNNING_COUNT_MAX {
            self.running.pop_first();
        }
        let caller = state.meta().attachments.get(&exec.asked_by);
        let is_script = caller.is_some_and(|caller| caller.kind != AttachmentKind::Ui);
        let command = RunningCommand {
            directory: working_directory(exec, state),
            script_output: is_script.then(String::new),
            warning: None,
        };
        self.running.insert(call, command);
    }

    /// Tells of a command that failed where it was executed.
    pub(super) fn command_failed(
        &mut self,
        identity: &Identity,
        exec: &Exec,
        state: &State,
        error: &Error,
    ) {
        self.report(identity, &working_directory(exec, state), error);
    }

    fn report(&mut self, identity: &Identity, directory: &str, error: &Error) {
        let message = visible(&error.message, apex_core::limits::MESSAGE_LEN_MAX / 2);
        let name = errors_name(directory);
        let text = format!("{}: {message}\n", identity.tool);
        // Not the tool's own wish, so that no right of the tool is needed.
        let id = identity.counters.next_proposal();
        self.send_proposal(id, vec![Change::Append { name, text }], identity);
    }

    fn propose(&mut self, id: ProposalId, changes: Vec<Change>, identity: &Identity) {
        // The grant may have been taken back since the call: it is looked at again.
        if identity.rights.is_revoked() {
            return;
        }
        self.undecided.insert(id, deeds(&changes));
        self.send_proposal(id, changes, identity);
    }

    fn send_proposal(&mut self, id: ProposalId, changes: Vec<Change>, identity: &Identity) {
        let author = identity.me;
        let atomicity = Atomicity::All;
        self.outgoing.push(ClientMessage::Propose(Proposal {
            author,
            id,
            atomicity,
            changes,
        }));
    }

    fn notify(&mut self, identity: &Identity, number: u64, level: u8, text: String) {
        // The session gives its own number.
        let notice = NoticeId::default();
        let request = self.request(MetaOp::Notify {
            notice,
            owner: identity.me,
            level,
            text,
        });
        self.notices.asked.insert(request, number);
    }

    fn request(&mut self, op: MetaOp) -> RequestId {
        self.last_request = self.last_request.next();
        let request = self.last_request;
        self.outgoing
            .push(ClientMessage::MetaRequest { request, op });
        request
    }

    /// Takes back what is known by now.
    fn settle(&mut self) {
        for notice in self.notices.settle() {
            self.request(MetaOp::NotifyClear(notice));
        }
        for rule in self.rules.settle() {
            self.request(MetaOp::RuleDel(rule));
        }
    }
}

/// Returns where a command was executed: a tag belongs to the text below it.
fn working_directory(exec: &Exec, state: &State) -> String {
    let body = exec.view.window().map(ViewId::Body);
    let body = body.and_then(|view| state.buffer_of(view));
    let buffer = state.buffer(body.unwrap_or(exec.buffer));
    directory(state.directory_for(buffer.map_or("", Buffer::name))).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proposals_are_decided_once_and_in_any_order() {
        let mut desk = Desk::default();
        for number in 1..=3 {
            let deeds = vec!["put"; usize::try_from(number).unwrap()];
            desk.undecided.insert(ProposalId::new(number), deeds);
        }
        let mut decided = |number| {
            desk.decided(ProposalId::new(number))
                .map(|deeds| deeds.len())
        };
        assert_eq!(
            [2, 2, 1, 3, 3].map(&mut decided),
            [Some(2), None, Some(1), Some(3), None]
        );
        assert_eq!(desk.undecided(), 0);
    }
}
