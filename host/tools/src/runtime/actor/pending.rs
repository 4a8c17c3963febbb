//! A tool's proposals, notices, rules and settings in the session, which outlive an instance.
//!
//! This only queues messages. The connection sends them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;
use std::sync::Arc;

use apex_commands::exec::is_reserved;
use apex_daemon::channels::reply::Delivery;
use apex_daemon::storage::files::name_of;
use apex_replica::ids::{ExecId, NoticeId, ProposalId, RequestId, RuleId};
use apex_replica::limits::MESSAGE_LEN_MAX;
use apex_replica::model::access::Access;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::meta::Meta;
use apex_replica::model::plumb;
use apex_replica::model::proposal::{Atomicity, Change, Proposal};
use apex_replica::model::records::{self, FilesQuestion, PathDigest, Question, Setting};
use apex_replica::model::state::State;
use apex_replica::model::tool::{Launch, ToolRole};
use apex_replica::protocol::request::{CommandRequest, Request};
use apex_replica::protocol::{ClientMessage, ServerMessage};
use apex_replica::settings::roles::is_bundled;
use apex_replica::text::name::quote;

use super::config::End;
use super::registrations::Registrations;
use super::steps::Steps;
use crate::log::visible;
use crate::packages::manifest::Manifest;
use crate::permissions::trust_gate::{Need, Topic, TrustGate};
use crate::runtime::bindings::exports::commands::Command;
use crate::runtime::bindings::exports::trust_events::TrustScope;
use crate::runtime::changes;
use crate::runtime::consoles::Consoles;
use crate::runtime::effects::Action;
use crate::runtime::guest::Identity;
use crate::runtime::side_event::{BatchItem, SideEvent};

/// The level of a notice that is listed, but not shown in the top row.
const LISTED: u8 = 0;
/// The level of a notice that reports a problem.
const WARNING: u8 = 2;
const COMMAND_LEN_MAX: usize = 64;
const SUMMARY_LEN_MAX: usize = 200;

pub(super) struct PendingRequests {
    pub(super) identity: Arc<Identity>,
    pub(super) outgoing: Vec<ClientMessage>,
    /// The command that new proposals, notices and requests serve.
    pub(super) command: Option<u64>,
    /// The commands that the outgoing messages serve.
    proposed_for: BTreeMap<ProposalId, u64>,
    notified_for: BTreeMap<RequestId, u64>,
    last_request: RequestId,
    /// The command that the session attributes the next message to.
    announced: Option<u64>,
    /// With the kinds of their changes.
    undecided: BTreeMap<ProposalId, Vec<&'static str>>,
    /// In order, each with the newest proposal that was undecided when it was queued, and
    /// with its command.
    deferred: VecDeque<(Option<ProposalId>, Option<u64>, Action)>,
    pub(super) steps: Steps,
    pub(super) consoles: Consoles,
    notices: Registrations<NoticeId>,
    rules: Registrations<RuleId>,
    /// The keys to remove when the tool stops.
    settings: BTreeSet<String>,
    /// The summaries of the general commands that it has registered, even if it has lost them.
    offers: BTreeMap<String, String>,
    /// For each question, the setting that removes it and the number of its notice.
    pub(super) trust: TrustGate<(Setting, u64)>,
}

impl PendingRequests {
    pub(super) fn new(identity: Identity) -> Self {
        Self {
            trust: TrustGate::new(identity.trust.clone(), Arc::clone(&identity.tool)),
            consoles: Consoles::new(Arc::clone(&identity.tool), identity.me),
            identity: Arc::new(identity),
            outgoing: Vec::new(),
            command: None,
            proposed_for: BTreeMap::new(),
            notified_for: BTreeMap::new(),
            last_request: RequestId::default(),
            announced: None,
            undecided: BTreeMap::new(),
            deferred: VecDeque::new(),
            steps: Steps::default(),
            notices: Registrations::default(),
            rules: Registrations::default(),
            settings: BTreeSet::new(),
            offers: BTreeMap::new(),
        }
    }

    /// Handles a message that needs no call, or that arrives while no instance runs.
    pub(super) fn receive(&mut self, delivery: Delivery) -> Result<(), End> {
        match delivery {
            Delivery::Closed(why) => {
                let why = format!("the session closed its connection: {}", why.message);
                return Err(End::Failed(why));
            }
            Delivery::Message(ServerMessage::ProposeResult { id, outcome }) => {
                self.decided(id);
                if let Some(warning) = self.consoles.decided(id, &outcome) {
                    self.warn(format!("{}: {warning}", self.identity.tool));
                }
            }
            Delivery::Message(ServerMessage::Reply { request, answer }) => {
                self.steps.keymap_requests.remove(&request);
                self.notices.replied(request, answer.is_ok());
                self.rules.replied(request, answer.is_ok());
                self.send_removals();
            }
            Delivery::Message(_) => {}
        }
        Ok(())
    }

    /// Learns the ids of the tool's notices and rules. Each entry must be passed only once.
    pub(super) fn observe(&mut self, op: &MetaOp, state: &State) {
        let me = self.identity.me;
        match *op {
            MetaOp::Notify { notice, owner, .. } if owner == me => self.notices.assigned(notice),
            MetaOp::RuleAdd { rule, owner, .. } if owner == me => self.rules.assigned(rule),
            MetaOp::Setting { ref key, .. } => return self.settle_commands(key, state.meta()),
            _ => return,
        }
        self.send_removals();
    }

    /// Keeps a command with the user's tool, whichever started first, and gives it back to a
    /// tool that has lost it when its holder stops. `key` is a setting that has changed.
    fn settle_commands(&mut self, key: &str, meta: &Meta) {
        let names: Vec<String> = if let Some(name) = records::COMMAND.parameter(key) {
            Vec::from_iter(self.offers.contains_key(name).then(|| name.into()))
        } else if let Some(tool) = records::TOOL_CARD.parameter(key) {
            let names = self.offers.keys();
            names
                .filter(|it| holder(meta, it) == Some(tool))
                .cloned()
                .collect()
        } else {
            return;
        };
        let me = Arc::clone(&self.identity.tool);
        for name in names {
            let setting = records::COMMAND.at(&name).set((&me, &self.offers[&name]));
            // A tool that has stopped has removed all of its settings.
            let wants_back = is_bundled(meta, &me) || !self.settings.is_empty();
            match holder(meta, &name) {
                None if wants_back => self.set(setting),
                None => {}
                Some(other) if outranks(meta, &me, other) => self.set(setting),
                Some(other) if other == &*me => {
                    self.settings.insert(setting.key);
                }
                Some(_) => {
                    self.settings.remove(&setting.key);
                }
            }
        }
    }

    pub(super) fn propose(&mut self, id: ProposalId, changes: Vec<Change>) {
        self.undecided.insert(id, changes::kinds(&changes));
        self.send_proposal(id, changes);
    }

    /// Forgets a decided proposal, and returns the kinds of its changes.
    pub(super) fn decided(&mut self, id: ProposalId) -> Option<Vec<&'static str>> {
        self.undecided.remove(&id)
    }

    pub(super) fn undecided_count(&self) -> usize {
        self.undecided.len()
    }

    /// Appends to a window. The host makes this proposal, so it needs no permission.
    pub(super) fn append(&mut self, name: String, text: String) {
        let id = ProposalId::new(self.identity.counters.proposals.next());
        self.send_proposal(id, vec![Change::Append { name, text }]);
    }

    /// Appends a tool's error to a window as one line, and returns that line.
    pub(super) fn show_error(&mut self, window: String, message: &str) -> String {
        let line = self.error_line(message);
        self.append(window, format!("{line}\n"));
        line
    }

    /// Returns a tool's message in a form that is safe to print, after the tool's name.
    pub(super) fn error_line(&self, message: &str) -> String {
        let message = visible(message, MESSAGE_LEN_MAX / 2);
        format!("{}: {message}", self.identity.tool)
    }

    /// Queues an action until the proposals made so far are decided.
    pub(super) fn defer(&mut self, action: Action) {
        let newest = self.undecided.keys().next_back().copied();
        self.deferred.push_back((newest, self.command, action));
    }

    /// Splits messages into runs that each serve one command, or none.
    pub(super) fn by_command(
        &mut self,
        messages: Vec<ClientMessage>,
    ) -> Vec<(Option<u64>, Vec<ClientMessage>)> {
        let mut runs: Vec<(_, Vec<_>)> = Vec::new();
        for message in messages {
            let command = match &message {
                ClientMessage::Propose(proposal) => self.proposed_for.remove(&proposal.id),
                ClientMessage::MetaRequest { request, .. } => self.notified_for.remove(request),
                _ => None,
            };
            match runs.last_mut() {
                Some((last, run)) if *last == command => run.push(message),
                _ => runs.push((command, vec![message])),
            }
        }
        runs
    }

    /// Tells the session which command the next messages serve.
    pub(super) fn announce(&mut self, command: Option<u64>) {
        if self.announced != command && self.identity.port.is_live() {
            self.announced = command;
            let serves = CommandRequest::ToolServes(command.map(ExecId::new));
            self.identity.port.notify(Request::Command(serves));
        }
    }

    pub(super) fn run_deferred(&mut self) {
        let oldest = self.undecided.keys().next().copied();
        let is_ready = |newest| oldest.is_none() || newest < oldest;
        while let Some((_, command, action)) = self.deferred.pop_front_if(|it| is_ready(it.0)) {
            self.announce(command);
            action.run();
        }
        self.send_steps();
    }

    pub(super) fn send_steps(&mut self) {
        let (channel, me) = (&self.identity.link.channel, self.identity.me);
        let has_deferred = !self.deferred.is_empty();
        self.steps.send(channel, me, &self.undecided, has_deferred);
    }

    pub(super) fn notify_script(&mut self, request: CommandRequest) {
        let port = self.identity.port.clone();
        self.defer(Action::new(move || port.notify(Request::Command(request))));
    }

    /// Stops scripts from waiting for the commands in `state`, which the tool may have missed.
    pub(super) fn interrupt_commands(&mut self, state: &State) {
        if let Some(last) = state.meta().execs.back() {
            self.notify_script(CommandRequest::ToolInterrupted(last.id));
        }
    }

    pub(super) fn register_commands(
        &mut self,
        commands: &[Command],
        manifest: &Manifest,
        state: &State,
    ) {
        // Elsewhere, such a command stays with the general tool.
        let is_local = |name: &str| {
            let provision = ToolRole::of_command(name).and_then(|role| manifest.roles.get(&role));
            !manifest.languages.is_empty()
                || provision.is_some_and(|it| !it.coverage().is_general())
        };

        let mut words = Vec::new();
        for Command { name, summary } in commands {
            let is_word = (1..=COMMAND_LEN_MAX).contains(&name.len())
                && !name.contains(|c: char| c.is_whitespace() || c.is_control());
            if is_reserved(name) {
                let line = format!("ignored command {name}: apex has one of that name; rename it");
                self.identity.log.push_host(&line);
            } else if is_word && is_local(name) {
                words.push(name.as_str());
            } else if is_word {
                // Its role can give it a command that another tool has taken.
                words.extend((!manifest.roles.is_empty()).then_some(name.as_str()));

                let (record, tool) = (records::COMMAND.at(name), &self.identity.tool);
                let summary = visible(summary, SUMMARY_LEN_MAX);
                let setting = record.set((tool, &summary));
                let is_new = self.offers.insert(name.clone(), summary).is_none();
                let meta = state.meta();
                // A new instance does not take a command back from a tool that has replaced it.
                if holder(meta, name).is_none_or(|other| is_new && !outranks(meta, other, tool)) {
                    self.set(setting);
                }
            } else {
                let line = format!("ignored command {name:?}: the name must be one short word");
                self.identity.log.push_host(&line);
            }
        }
        if !words.is_empty() {
            let record = records::LANGUAGE_COMMANDS.at(&self.identity.tool);
            self.set(record.set(words));
        }
    }

    /// Tells the session that this version has no commands but those that it has registered.
    pub(super) fn mark_started(&mut self, launch: Launch) {
        let setting = records::TOOL_STARTED.at(&self.identity.tool).set(launch);
        if !self.settings.contains(&setting.key) {
            self.set(setting);
        }
    }

    /// Returns whether the session expects nothing of the tool but to run its commands.
    pub(super) fn offers_only_commands(&self) -> bool {
        let is_for_commands = |key: &String| {
            records::COMMAND.parameter(key).is_some()
                || records::ANSWERS_OFFERS.parameter(key).is_some()
                || records::TOOL_STARTED.parameter(key).is_some()
                || records::GUTTER_CLICK.parameter(key).is_some()
                || records::TOOL_KEYMAP.parameter(key).is_some()
                || records::TOOL_TERMINALS.parameter(key).is_some()
                || records::DIALOG_COMMANDS.parameter(key).is_some()
                || records::LANGUAGE_COMMANDS.parameter(key).is_some()
                || records::TOOL_LANGUAGES.parameter(key).is_some()
        };
        self.undecided.is_empty()
            && self.rules.is_empty()
            && self.settings.iter().all(is_for_commands)
    }

    /// Takes over the buffers of some languages from the general tools.
    pub(super) fn claim_languages(&mut self, languages: &[String]) {
        if !languages.is_empty() {
            let record = records::TOOL_LANGUAGES.at(&self.identity.tool);
            self.set(record.set(languages.iter().map(String::as_str).collect()));
        }
    }

    /// Undoes [`Self::claim_languages`].
    pub(super) fn release_languages(&mut self) {
        let is_claim = |key: &String| records::TOOL_LANGUAGES.parameter(key).is_some();
        let claim = self.settings.extract_if(.., is_claim).next();
        if let Some(key) = claim {
            self.request(MetaOp::Setting { key, value: None });
        }
    }

    /// Answers a lookup.
    pub(super) fn claim(&mut self, exec: ExecId, is_handled: bool) {
        let by = self.identity.me;
        let ms = if is_handled { 1 } else { plumb::DECLINED_MS };
        self.request(MetaOp::Claim { exec, by, ms });
        // The same call may have stopped intercepting, after which an answer would not count.
        if let Some(index) = self.outgoing.iter().position(may_end_offers) {
            self.outgoing[index..].rotate_right(1);
        }
    }

    /// Tells UIs that the tool's silence is not a refusal, and which attachment runs its commands.
    fn promise_answers(&mut self) {
        let setting = records::ANSWERS_OFFERS.at(self.identity.me).set("");
        if !self.settings.contains(&setting.key) {
            self.set(setting);
        }
    }

    pub(super) fn set(&mut self, setting: Setting) {
        if records::CLAIM.parameter(&setting.key).is_some()
            || records::COMMAND.parameter(&setting.key).is_some()
            || records::LANGUAGE_COMMANDS.parameter(&setting.key).is_some()
        {
            self.promise_answers();
        }
        match setting.value {
            Some(_) => self.settings.insert(setting.key.clone()),
            None => self.settings.remove(&setting.key),
        };
        self.request(setting.into());
    }

    /// Writes a record that stays when the tool stops.
    pub(super) fn set_lasting(&mut self, setting: Setting) {
        self.request(setting.into());
    }

    pub(super) fn set_keymap(&mut self, setting: Setting) {
        self.set(setting);
        self.steps.keymap_requests.insert(self.last_request);
    }

    /// Removes the previous instance's keymaps and commands for rows, and any that a killed daemon
    /// has left behind.
    pub(super) fn remove_keymaps(&mut self, state: &State) {
        let owner = |key: &str| {
            let keymap = records::TOOL_KEYMAP.parameter(key);
            let named = keymap.or_else(|| records::FOLLOW_ROWS.parameter(key));
            named
                .map(|it| it.0)
                .or_else(|| records::TOOL_TERMINALS.parameter(key))
        };
        let own = self.settings.extract_if(.., |key| owner(key).is_some());
        let is_gone = |tool| !state.meta().attachments.contains_key(&tool);
        let stored = state.meta().settings.keys();
        let left = stored
            .filter(|key| owner(key).is_some_and(is_gone))
            .cloned();
        for key in own.chain(left).collect::<Vec<_>>() {
            self.request(MetaOp::Setting { key, value: None });
        }
    }

    pub(super) fn remove_settings(&mut self) {
        // The records go one by one. Meanwhile a command must wait for the successor, whether or
        // not it is still registered, so the tool counts as outdated until the last is gone.
        let outdated = records::TOOL_STARTED
            .at(&self.identity.tool)
            .set(Launch::NONE);
        if self.settings.contains(&outdated.key) {
            self.set(outdated);
        }

        let mut keys = Vec::from_iter(std::mem::take(&mut self.settings));
        keys.sort_by_key(|key| records::TOOL_STARTED.parameter(key).is_some());
        for key in keys {
            self.request(MetaOp::Setting { key, value: None });
        }
    }

    pub(super) fn notify(&mut self, number: u64, level: u8, text: String) {
        let request = self.request(MetaOp::Notify {
            notice: NoticeId::default(),
            owner: self.identity.me,
            level,
            text,
        });
        self.notified_for
            .extend(self.command.map(|call| (request, call)));
        self.notices.requested(request, number);
    }

    /// Shows a notice from the host, and returns its number.
    pub(super) fn warn(&mut self, text: String) -> u64 {
        let number = self.identity.counters.notices.next();
        self.notify(number, WARNING, text);
        number
    }

    pub(super) fn clear_notice(&mut self, number: u64) {
        self.notices.remove(number);
        self.send_removals();
    }

    pub(super) fn add_rule(&mut self, number: u64, op: MetaOp) {
        self.promise_answers();
        let request = self.request(op);
        self.rules.requested(request, number);
    }

    pub(super) fn remove_rule(&mut self, number: u64) {
        self.rules.remove(number);
        self.send_removals();
    }

    /// Removes the previous instance's rules. The next one adds its own.
    pub(super) fn remove_all_rules(&mut self) {
        self.rules.remove_all();
        self.send_removals();
    }

    /// Publishes a new question. The notice is for clients that do not show questions.
    pub(super) fn ask_trust(&mut self, root: &Path, need: &Need) {
        let topic = need.topic(root);
        let root = &name_of(root);
        let tool = Arc::clone(&self.identity.tool);
        let key = (PathDigest::of(root), &*tool);
        let reason = &need.reason(&tool);

        let (setting, advice) = match *need {
            Need::Program(_) => (
                records::TRUST_QUESTION
                    .at(key)
                    .set(Question { root, reason }),
                "untrusted project: run `apex trust`".into(),
            ),
            Need::Files { may_change } => (
                records::FILES_QUESTION
                    .at(key)
                    .set(FilesQuestion::new(root, may_change)),
                format!(
                    "to allow file access, run `apex trust --files {}`",
                    quote(&tool)
                ),
            ),
        };
        self.raise(topic, setting, &advice, &format!("{reason} in {root}"));
    }

    pub(super) fn ask_access(&mut self, access: Access) {
        let tool = &*self.identity.tool;
        let advice = format!("to allow it, run `apex trust {}`", access.arguments(tool));
        let detail = format!("{tool} wants to {}", access.phrase());
        let record = records::ACCESS_QUESTION.at((PathDigest::of(&access.to_string()), tool));
        let setting = record.set(access.clone());
        self.raise(Topic::Access(access), setting, &advice, &detail);
    }

    /// Publishes a question, and lists a notice for the UIs that do not show it.
    fn raise(&mut self, topic: Topic, setting: Setting, advice: &str, detail: &str) {
        if self.trust.is_asking(&topic) {
            return;
        }

        let removal = Setting::new(&setting.key, None);
        self.set(setting);
        let detail = visible(detail, MESSAGE_LEN_MAX / 2);
        let notice = self.identity.counters.notices.next();
        self.notify(notice, LISTED, format!("{advice}\n{detail}"));
        if let Some(oldest) = self.trust.asked(topic, (removal, notice)) {
            self.withdraw(oldest);
        }
    }

    /// Withdraws the questions that the user has answered. Returns an event for each, and for each
    /// refusal that the user has taken back.
    pub(super) fn take_trust_answers(&mut self) -> Vec<BatchItem> {
        let reconsidered = self.trust.take_reconsidered().into_iter();
        let mut answers: BTreeMap<_, _> = reconsidered.map(|topic| (topic, true)).collect();
        for (topic, is_trusted, question) in self.trust.take_answered() {
            self.withdraw(question);
            answers.insert(topic, is_trusted);
        }
        let events = answers.into_iter().map(|(topic, is_yes)| {
            let trust = |root: &Path, scope| SideEvent::TrustDecided {
                root: name_of(root),
                scope,
                is_trusted: is_yes,
            };
            let event = match topic {
                Topic::Code(root) => trust(&root, TrustScope::Code),
                Topic::Files(root) => trust(&root, TrustScope::Files),
                Topic::Access(access) => SideEvent::AccessDecided {
                    access,
                    is_allowed: is_yes,
                },
            };
            event.into()
        });
        events.collect()
    }

    fn withdraw(&mut self, (removal, notice): (Setting, u64)) {
        self.set(removal);
        self.clear_notice(notice);
    }

    pub(super) fn send_proposal(&mut self, id: ProposalId, changes: Vec<Change>) {
        self.proposed_for
            .extend(self.command.map(|call| (id, call)));
        self.outgoing.push(ClientMessage::Propose(Proposal {
            author: self.identity.me,
            id,
            atomicity: Atomicity::All,
            changes,
        }));
    }

    fn request(&mut self, op: MetaOp) -> RequestId {
        self.last_request = self.last_request.next();
        let request = self.last_request;
        let message = ClientMessage::MetaRequest { request, op };
        self.outgoing.push(message);
        request
    }

    fn send_removals(&mut self) {
        for notice in self.notices.take_removals() {
            self.request(MetaOp::NotifyClear(notice));
        }
        for rule in self.rules.take_removals() {
            self.request(MetaOp::RuleDel(rule));
        }
    }
}

/// Returns the tool that has a general command. A killed daemon leaves records without a tool.
fn holder<'a>(meta: &'a Meta, name: &str) -> Option<&'a str> {
    let (tool, _) = records::COMMAND.at(name).get(meta)?;
    meta.has_tool(tool).then_some(tool)
}

fn outranks(meta: &Meta, tool: &str, other: &str) -> bool {
    !is_bundled(meta, tool) && is_bundled(meta, other)
}

fn may_end_offers(message: &ClientMessage) -> bool {
    let ClientMessage::MetaRequest { op, .. } = message else {
        return false;
    };
    match op {
        MetaOp::Setting { key, .. } => records::CLAIM.parameter(key).is_some(),
        op => matches!(op, MetaOp::RuleDel(_)),
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{ConnectionId, SERVER};

    use super::*;
    use crate::permissions::live::Permissions;
    use crate::runtime::services::Directory;
    use apex_daemon::channels::session_link::SessionLink;
    use apex_daemon::channels::tool_port::ToolPort;

    fn pending() -> PendingRequests {
        let (link, _) = SessionLink::detached();
        PendingRequests::new(Identity {
            tool: "t".into(),
            me: SERVER,
            permissions: Permissions::none(),
            log: Arc::default(),
            trust: None,
            port: ToolPort::new(&link, ConnectionId::new(1)),
            link,
            counters: Arc::default(),
            suspects: Arc::default(),
            services: Directory::default(),
            owner: None,
        })
    }

    #[test]
    fn a_stopping_tool_is_outdated_for_as_long_as_it_has_commands() {
        let started = records::TOOL_STARTED.at("t");
        let command = records::COMMAND.at("Try");
        let mut stopping = pending();
        stopping.set(command.set(("t", "")));
        stopping.mark_started(Launch(1));
        stopping.remove_settings();

        let mut expected = pending();
        let answers = records::ANSWERS_OFFERS.at(stopping.identity.me);
        for setting in [
            answers.set(""),
            command.set(("t", "")),
            started.set(Launch(1)),
            started.set(Launch::NONE),
            answers.clear(),
            command.clear(),
            started.clear(),
        ] {
            expected.request(MetaOp::Setting {
                key: setting.key,
                value: setting.value,
            });
        }
        assert_eq!(stopping.outgoing, expected.outgoing);
    }

    #[test]
    fn proposals_are_decided_once_and_in_any_order() {
        let mut pending = pending();
        for (id, count) in (1..=3).zip(1..) {
            let change = Change::Close(apex_replica::ids::WindowId::new(1));
            pending.propose(ProposalId::new(id), vec![change; count]);
        }
        let mut decide = |id| Some(pending.decided(ProposalId::new(id))?.len());
        let expected = [Some(2), None, Some(1), Some(3), None];
        assert_eq!([2, 2, 1, 3, 3].map(&mut decide), expected);
        assert_eq!(pending.undecided_count(), 0);
    }
}
