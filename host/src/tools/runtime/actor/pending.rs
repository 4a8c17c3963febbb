//! A tool's pending proposals, notices, rules, settings and commands, which outlive an instance.
//!
//! This turns effects into messages, and the connection sends them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use apex_core::ids::{
    AttachmentId, ExecId, NoticeId, ProposalId, RequestId, RuleId, SERVER, ViewId,
};
use apex_core::model::buffer::{Buffer, errors_name};
use apex_core::model::entry::{AttachmentKind, Exec, MetaOp};
use apex_core::model::meta::Rule;
use apex_core::model::plumb;
use apex_core::model::proposal::{Atomicity, Change, Proposal};
use apex_core::model::records::{self, PathDigest, Question, Setting};
use apex_core::model::state::State;
use apex_core::protocol::request::{CommandRequest, Request};
use apex_core::protocol::v2::extension::exec::Report;
use apex_core::protocol::v2::{ClientMessage, ServerMessage};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use tokio::time::Instant;

use super::config::End;
use super::registry::Mail;
use crate::storage::files::name_of;
use crate::tools::log::visible;
use crate::tools::permissions::follow::Patterns;
use crate::tools::permissions::trust_gate::TrustGate;
use crate::tools::runtime::bindings::Entry;
use crate::tools::runtime::bindings::exports::commands::Command;
use crate::tools::runtime::bindings::wit::types::{Error, Event, Other};
use crate::tools::runtime::changes::deeds;
use crate::tools::runtime::children::Children;
use crate::tools::runtime::deferred::{Action, Deferred};
use crate::tools::runtime::events::Told;
use crate::tools::runtime::guest::{Effect, Identity};
use crate::tools::runtime::imports::directory;

/// Level of a notice that something went wrong, as the core counts.
const WARNING: u8 = 2;

/// Longest word of a command, in bytes.
const COMMAND_LEN_MAX: usize = 64;
/// Longest text that is told of a command, in bytes.
const SUMMARY_LEN_MAX: usize = 200;

/// The clock ends somewhere; a year is as good as never.
const YEAR_MS: u64 = 365 * 24 * 3600 * 1000;

pub(super) struct PendingRequests {
    pub(super) identity: Identity,
    outgoing: Vec<ClientMessage>,
    last_request: RequestId,
    /// Undecided proposals with the kinds of their changes.
    undecided: BTreeMap<ProposalId, Vec<&'static str>>,
    notices: Numbered<NoticeId>,
    /// Plumb rules.
    rules: Numbered<RuleId>,
    /// Settings that the tool set; they go when it goes.
    settings: BTreeSet<String>,
    /// Commands still at work.
    running: BTreeMap<u64, RunningCommand>,
    deferred: Deferred,
    pub(super) trust: TrustGate<Withdrawal>,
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

/// Removes a question about trust: its setting, and the number of its notice.
type Withdrawal = (Setting, u64);

impl PendingRequests {
    pub(super) fn new(identity: Identity) -> Self {
        Self {
            trust: TrustGate::new(identity.trust.clone()),
            identity,
            outgoing: Vec::new(),
            last_request: RequestId::default(),
            undecided: BTreeMap::new(),
            notices: Numbered::default(),
            rules: Numbered::default(),
            settings: BTreeSet::new(),
            running: BTreeMap::new(),
            deferred: Deferred::default(),
        }
    }

    /// Performs a call's effects. Returns the patterns to follow, if it changed them.
    pub(super) fn take(
        &mut self,
        effects: impl Iterator<Item = Effect>,
        timers: &mut BTreeMap<u64, Instant>,
        children: &Children,
    ) -> Option<Patterns> {
        let mut patterns = None;
        for effect in effects {
            match effect {
                Effect::Propose { id, changes } => self.propose(id, changes),
                Effect::Notify {
                    number,
                    level,
                    text,
                } => self.notify(number, level, text),
                Effect::Clear(number) => {
                    self.notices.clear(number);
                    self.settle();
                }
                Effect::AddRule { number, rule } => self.add_rule(number, rule),
                Effect::RemoveRule(number) => {
                    self.rules.clear(number);
                    self.settle();
                }
                Effect::Set(setting) => self.set(setting),
                Effect::Warn(call, text) => self.warn(call, text),
                Effect::Done { call, outcome } => self.done(call, outcome),
                Effect::Follow(wanted) => patterns = Some(wanted),
                Effect::Timer { tag, after_ms } => {
                    let after = Duration::from_millis(after_ms.min(YEAR_MS));
                    timers.insert(tag, Instant::now() + after);
                }
                Effect::Cancel(tag) => drop(timers.remove(&tag)),
                Effect::Type { .. } if self.identity.permissions.is_revoked() => {}
                Effect::Type { term, bytes } => {
                    let bytes = bytes.into();
                    self.outgoing.push(ClientMessage::TermInput { term, bytes });
                }
                // The grant may have been revoked since the call.
                Effect::Start { .. } if self.identity.permissions.is_revoked() => {}
                Effect::Start {
                    id,
                    environment,
                    program,
                    input,
                    trusted_root,
                } => {
                    self.trust.started(id, trusted_root);
                    self.identity.log.push_host(&format!("runs {program}"));
                    children.start(id, &program, &environment, input);
                }
                Effect::AskTrust { root, program } => self.ask_trust(root, &program),
                Effect::Kill(id) => children.kill(id),
                Effect::Run(_) | Effect::Defer(_) if self.identity.permissions.is_revoked() => {}
                Effect::Run(action) => action.run(),
                Effect::Defer(action) => self.defer(action),
                Effect::Print(call, text) => self.print(call, text),
            }
        }
        patterns
    }

    /// Handles mail that needs no call, or that arrives while no instance runs.
    pub(super) fn receive(&mut self, mail: Mail) -> Result<(), End> {
        match mail {
            Mail::Closed(why) => {
                return Err(End::Failed(format!(
                    "the session closed its connection: {why}"
                )));
            }
            Mail::Message(ServerMessage::ProposeResult { id, .. }) => drop(self.decided(id)),
            Mail::Message(ServerMessage::Reply { request, answer }) => {
                self.replied(request, answer.is_ok());
            }
            Mail::Message(_) => {}
        }
        Ok(())
    }

    /// Publishes a new question. The notice reaches clients without a `+Trust` window.
    fn ask_trust(&mut self, root: PathBuf, program: &str) {
        if self.trust.is_asking(&root) {
            return;
        }
        let (name, tool) = (name_of(&root), Arc::clone(&self.identity.tool));
        let reason = format!("{tool} wants to run {program}");
        let record = records::TRUST_QUESTION.at((PathDigest::of(&name), &tool));
        self.set(record.set(Question {
            root: &name,
            reason: &reason,
        }));
        let notice = self.identity.counters.next_notice();
        let detail = visible(
            &format!("{reason} in {name}"),
            apex_core::limits::MESSAGE_LEN_MAX / 2,
        );
        // The top row of an 80-column screen shows 36 characters of the first line.
        self.notify(
            notice,
            WARNING,
            format!("untrusted project: run `apex trust`\n{detail}"),
        );
        if let Some(oldest) = self.trust.asked(root, (record.clear(), notice)) {
            self.withdraw(oldest);
        }
    }

    fn withdraw(&mut self, (removal, notice): Withdrawal) {
        self.set(removal);
        self.notices.clear(notice);
        self.settle();
    }

    /// Kills programs that lost their trust, and returns an event for each answered question.
    pub(super) fn review_trust(&mut self, children: &Children) -> Vec<Arc<Entry>> {
        for id in self.trust.take_untrusted() {
            children.kill(id);
        }
        let mut events = Vec::new();
        for (root, is_trusted, question) in self.trust.take_answered() {
            self.withdraw(question);
            let body = serde_json::json!({ "root": name_of(&root), "trusted": is_trusted });
            let event = Event::Other(Other {
                kind: "trust".into(),
                schema: 1,
                body: body.to_string(),
            });
            events.push(Arc::new(Entry {
                shard: "meta".into(),
                seq: 0,
                author: SERVER.raw(),
                event,
            }));
        }
        events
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

    fn print(&mut self, call: u64, text: String) {
        let Some(command) = self.running.get_mut(&call) else {
            return;
        };
        if let Some(output) = &mut command.script_output {
            return output.push_str(&text);
        }
        let name = errors_name(&command.directory);
        let id = self.identity.counters.next_proposal();
        self.send_proposal(id, vec![Change::Append { name, text }]);
    }

    fn warn(&mut self, call: u64, text: String) {
        if let Some(command) = self.running.get_mut(&call) {
            command.warning = Some(text);
        }
    }

    /// Finishes a command and reports its result.
    pub(super) fn done(&mut self, call: u64, outcome: Result<(), Error>) {
        let Some(command) = self.running.remove(&call) else {
            return;
        };
        if let Err(error) = &outcome {
            self.report(&command.directory, error);
        }
        if let Some(output) = command.script_output {
            let error = outcome.err().map(|error| {
                let message = visible(&error.message, apex_core::limits::MESSAGE_LEN_MAX / 2);
                format!("{}: {message}", self.identity.tool)
            });
            let warning = command
                .warning
                .map(|it| format!("{}: {it}", self.identity.tool));
            let mut report = Report::default();
            (report.output, report.warnings) = (output, warning.into_iter().collect());
            report.error = error.map(|message| ErrorMessage::new(ErrorCode::BadOp, message));
            self.notify_script(CommandRequest::ToolFinished(ExecId::new(call), report));
        }
    }

    pub(super) fn notify_script(&mut self, request: CommandRequest) {
        let port = self.identity.port.clone();
        self.defer(Action::new(move || {
            port.notify(Request::Command(request));
        }));
    }

    /// Stops scripts from waiting for the commands in `state`, which the tool may have missed.
    pub(super) fn interrupt_commands(&mut self, state: &State) {
        if let Some(last) = state.meta().execs.back() {
            self.notify_script(CommandRequest::ToolInterrupted(last.id));
        }
    }

    /// Forgets the commands of an instance that has crashed.
    pub(super) fn abandon_commands(&mut self, state: &State) {
        self.running.clear();
        self.interrupt_commands(state);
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
    pub(super) fn offer(&mut self, commands: &[Command]) {
        for Command { name, summary } in commands {
            let is_word = name.len() <= COMMAND_LEN_MAX
                && !name.is_empty()
                && !name.contains(|c: char| c.is_whitespace() || c.is_control());
            if !is_word {
                let words = format!("ignored command {name:?}: the name must be one short word");
                self.identity.log.push_host(&words);
                continue;
            }
            let summary = visible(summary, SUMMARY_LEN_MAX);
            self.set(
                records::COMMAND
                    .at(name)
                    .set((&self.identity.tool, &summary)),
            );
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
    pub(super) fn remove_settings(&mut self) -> Vec<ClientMessage> {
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

    /// Forgets a decided proposal, and returns the kinds of its changes.
    pub(super) fn decided(&mut self, id: ProposalId) -> Option<Vec<&'static str>> {
        self.undecided.remove(&id)
    }

    /// Takes note of an entry, the first time that it is told.
    pub(super) fn note(&mut self, told: &Told) {
        if let Some((owner, notice)) = told.notice()
            && owner == self.identity.me
        {
            self.notices.entered.push_back(notice);
            self.settle();
        }
        if let Some((owner, rule)) = told.rule()
            && owner == self.identity.me
        {
            self.rules.entered.push_back(rule);
            self.settle();
        }
    }

    /// Takes note of the answer to a request.
    fn replied(&mut self, request: RequestId, is_accepted: bool) {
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
    pub(super) fn notify_user(&mut self, message: &str) {
        let number = self.identity.counters.next_notice();
        self.notify(
            number,
            WARNING,
            format!("{}: {message}", self.identity.tool),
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
    pub(super) fn command_failed(&mut self, exec: &Exec, state: &State, error: &Error) {
        self.report(&working_directory(exec, state), error);
    }

    fn report(&mut self, directory: &str, error: &Error) {
        let message = visible(&error.message, apex_core::limits::MESSAGE_LEN_MAX / 2);
        let name = errors_name(directory);
        let text = format!("{}: {message}\n", self.identity.tool);
        // The host makes this proposal, so it needs no permission.
        let id = self.identity.counters.next_proposal();
        self.send_proposal(id, vec![Change::Append { name, text }]);
    }

    fn propose(&mut self, id: ProposalId, changes: Vec<Change>) {
        // The grant may have been revoked since the call.
        if self.identity.permissions.is_revoked() {
            return;
        }
        self.undecided.insert(id, deeds(&changes));
        self.send_proposal(id, changes);
    }

    fn send_proposal(&mut self, id: ProposalId, changes: Vec<Change>) {
        let author = self.identity.me;
        let atomicity = Atomicity::All;
        self.outgoing.push(ClientMessage::Propose(Proposal {
            author,
            id,
            atomicity,
            changes,
        }));
    }

    fn notify(&mut self, number: u64, level: u8, text: String) {
        // The session gives its own number.
        let notice = NoticeId::default();
        let request = self.request(MetaOp::Notify {
            notice,
            owner: self.identity.me,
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
    use tokio::sync::mpsc;

    use super::*;
    use crate::channels::session::ConnectionIds;
    use crate::channels::session_link::SessionLink;
    use crate::channels::tool_port::ToolPort;
    use crate::tools::log::ToolLog;
    use crate::tools::permissions::live::Permissions;

    #[test]
    fn proposals_are_decided_once_and_in_any_order() {
        let (link, _) = SessionLink::new(
            mpsc::channel(1).0,
            mpsc::unbounded_channel().0,
            ConnectionIds::default(),
        );
        let mut pending = PendingRequests::new(Identity {
            tool: "t".into(),
            me: SERVER,
            permissions: Permissions::none(),
            log: Arc::new(ToolLog::new()),
            counters: Arc::default(),
            trust: None,
            environments: link.environments.clone(),
            port: ToolPort::new(&link, apex_core::ids::ConnectionId::new(1)),
        });
        for number in 1..=3 {
            let deeds = vec!["put"; usize::try_from(number).unwrap()];
            pending.undecided.insert(ProposalId::new(number), deeds);
        }
        let mut decided = |number| {
            pending
                .decided(ProposalId::new(number))
                .map(|deeds| deeds.len())
        };
        assert_eq!(
            [2, 2, 1, 3, 3].map(&mut decided),
            [Some(2), None, Some(1), Some(3), None]
        );
        assert_eq!(pending.undecided(), 0);
    }
}
