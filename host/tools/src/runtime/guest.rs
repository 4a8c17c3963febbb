//! The state in one instance's store: its view of the session, and the effects of the current call.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_commands::exec::escapes::{Overwriter, Stripper};
use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_port::ToolPort;
use apex_daemon::storage::files::name_of;
use apex_daemon::storage::files::{path_of, paths};
use apex_daemon::trust::TrustStore;
use apex_replica::ids::{AttachmentId, BufferId, ProposalId, ViewId, WindowId};
use apex_replica::limits::MESSAGE_LEN_MAX;
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::proposal::Change;
use apex_replica::model::state::State;
use apex_replica::model::state::secret::source_name;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::call::Step;
use apex_replica::protocol::overlay::Obstacle;
use apex_replica::protocol::request::Request;
use apex_wasi::data::Data;
use apex_wasi::network::{self, Endpoint, Endpoints};
use tokio::time::Instant;
use wasmtime_wasi::WasiCtxBuilder;

use super::askpass::Askpass;
use super::bindings::{Code, Error, Result, check_limit, missing};
use super::calls::Calls;
use super::children::Children;
use super::consoles::ConsoleCalls;
use super::decorator::Decorator;
use super::descriptors::Descriptors;
use super::edit_causes::BatchCauses;
use super::effects::{Action, CommandResult, Effect};
use super::engine::Meter;
use super::exports::Callback;
use super::input::Input;
use super::keymaps::Keymaps;
use super::overlays::Overlays;
use super::panels::Panels;
use super::questions::Questions;
use super::repositories::RepositoryWatches;
use super::requests::{Pending, REQUEST_COUNT_MAX, Requests, Task};
use super::segments::Segments;
use super::services::{Deferred, Directory, Provider};
use super::storage::Storage;
use super::stream::{ChildEvent, Stream};
use super::suspects::Suspects;
use crate::limits;
use crate::log::{Printed, ToolLog, visible};
use crate::packages::owner::Owner;
use crate::packages::roles::Provision;
use crate::packages::supplies::Supplies;
use crate::permissions::calls;
use crate::permissions::capability::Cap;
use crate::permissions::live::{Permissions, check_unreserved};
use crate::permissions::prompt::plain;
use crate::permissions::trust_gate::{self, Cause, Need, Topic, TrustError};

/// The most responses, connections and terminals of one instance.
const STREAM_COUNT_MAX: usize = 32;

/// The longest host or folder that a tool can ask for, in bytes.
const ASKED_LEN_MAX: usize = 400;

/// Hands out the numbers from 1.
#[derive(Debug, Default)]
pub(super) struct Counter(AtomicU64);

impl Counter {
    pub(super) fn next(&self) -> u64 {
        self.0.fetch_add(1, Ordering::Relaxed) + 1
    }
}

/// A tool in one session. All its instances there share this, so numbers are never reused.
#[derive(Clone, Debug)]
pub(super) struct Identity {
    pub(super) tool: Arc<str>,
    pub(super) me: AttachmentId,
    pub(super) permissions: Permissions,
    pub(super) log: Arc<ToolLog>,
    /// `None` in a dry run, which must not depend on this machine's files.
    pub(super) trust: Option<TrustStore>,
    pub(super) link: SessionLink,
    pub(super) port: ToolPort,
    pub(super) counters: Arc<Counters>,
    pub(super) suspects: Arc<Suspects>,
    pub(super) services: Directory,
    /// `None` in a dry run.
    pub(super) owner: Option<Arc<Owner>>,
}

impl Identity {
    /// Returns the roles in the tool's manifest. A dry run has none.
    pub(super) fn roles(&self) -> impl Iterator<Item = (&ToolRole, &Provision)> {
        self.owner.iter().flat_map(|it| &it.package.manifest.roles)
    }

    /// Returns what the granted packages supply. A dry run gets nothing.
    pub(super) fn supplies(&self) -> Supplies {
        self.owner
            .as_ref()
            .map(|it| it.supplies.clone())
            .unwrap_or_default()
    }

    pub(super) fn provides(&self, role: ToolRole) -> bool {
        self.roles().any(|(own, _)| *own == role)
    }

    /// Returns whether the user has allowed what the tool may ask for.
    pub(super) fn is_allowed(&self, access: Access) -> bool {
        self.permissions.may_ask(access.kind)
            && matches!(self.lack(&Topic::Access(access)), Ok(None))
    }

    /// Returns whether what the tool reads can leave the machine.
    pub(super) fn is_outbound(&self) -> bool {
        self.permissions.may_connect() || self.provides(ToolRole::Agent)
    }

    /// Checks that the user has allowed the tool a secret file.
    pub(super) fn check_secret(&self, name: &str) -> Result {
        let (store, canonical) = (self.trust.as_ref(), paths::canonical(name));
        trust_gate::check_secret(store, &self.tool, &canonical, &path_of(name))
            .map_err(|refusal| Code::Refused.error(refusal))
    }

    /// Checks that the tool may see the buffer of a secret file.
    pub(super) fn check_secret_buffer(&self, name: &str) -> Result {
        match self.is_outbound() {
            true => self.check_secret(source_name(name)),
            false => Ok(()),
        }
    }

    fn lack(&self, topic: &Topic) -> std::result::Result<Option<Cause>, TrustError> {
        trust_gate::lack(self.trust.as_ref(), &self.tool, topic)
    }

    /// Returns a function that lists the granted hosts, and those that the user has allowed since.
    pub(super) fn endpoints(self: &Arc<Self>) -> Endpoints {
        let identity = Arc::clone(self);
        Arc::new(move || {
            let mut endpoints = identity.permissions.endpoints();
            if identity.permissions.may_ask(AccessKind::Connect)
                && let Some(store) = &identity.trust
                && let Ok(answers) = store.access(&identity.tool)
            {
                endpoints.extend(answers.hosts().filter_map(|host| Endpoint::parse(&host)));
            }
            endpoints
        })
    }
}

#[derive(Debug, Default)]
pub(super) struct Counters {
    pub(super) proposals: Counter,
    pub(super) notices: Counter,
    pub(super) rules: Counter,
    pub(super) questions: Counter,
    pub(super) children: Counter,
}

/// The host's side of one instance. It implements the imports.
#[derive(Debug)]
pub struct Guest {
    pub(super) identity: Arc<Identity>,
    /// Whether another part of the batch follows the current call.
    pub(super) batch_continues: bool,
    pub(super) edit_causes: BatchCauses,
    pub(super) meter: Meter,
    /// The state that the current call sees.
    pub(super) state: Arc<State>,
    pub(super) effects: Vec<Effect>,
    /// The last warning logged in this call, for the command that the call finishes next.
    pub(super) warning: Option<String>,
    /// The first failed check of trust in this call, for a command that fails because of it.
    lack_of_trust: Option<Obstacle>,
    /// The number of undecided proposals, including those of this call.
    pub(super) undecided: usize,
    /// Deadlines by tag. A timer has none until the call that set it has returned.
    pub(super) timers: BTreeMap<u64, Option<Instant>>,
    pub(super) calls: Calls,
    pub(super) keymaps: Keymaps,
    pub(super) input: Input,
    pub(super) children: Children,
    pub(super) provider: Arc<Provider>,
    pub(super) deferred: Deferred,
    pub(super) storage: Storage,
    pub(super) secrets: Storage,
    pub(super) requests: Requests,
    pub(super) decorator: Decorator,
    pub(super) panels: Panels,
    pub(super) consoles: ConsoleCalls,
    pub(super) questions: Questions,
    pub(super) repositories: RepositoryWatches,
    pub(super) overlays: Overlays,
    pub(super) askpass: Askpass,
    pub(super) segments: Segments,
    pub(super) descriptors: Descriptors,
    pub(super) stderr: Printed,
    /// The buffers whose edits and selections the instance does not want.
    pub(super) skipped: BTreeSet<BufferId>,
}

impl super::bindings::resources::Host for Guest {
    fn skip_edits(&mut self, buffer: u64, is_skipped: bool) {
        let buffer = BufferId::new(buffer);
        if !is_skipped {
            self.skipped.remove(&buffer);
            return;
        }

        // Closed buffers are dropped only now and then, because a tool may skip each of thousands.
        let exists = |id: &BufferId| self.state.buffer(*id).is_some();
        if exists(&buffer) && self.skipped.insert(buffer) && self.skipped.len().is_power_of_two() {
            self.skipped.retain(exists);
        }
    }
}

impl Guest {
    pub(super) fn new(identity: Arc<Identity>, state: Arc<State>, meter: Meter) -> Self {
        Self {
            batch_continues: false,
            edit_causes: BatchCauses::default(),
            meter,
            state,
            effects: Vec::new(),
            skipped: BTreeSet::new(),
            warning: None,
            lack_of_trust: None,
            undecided: 0,
            timers: BTreeMap::new(),
            calls: Calls::default(),
            keymaps: Keymaps::default(),
            input: Input::default(),
            children: Children::new(),
            provider: Arc::default(),
            deferred: Deferred::default(),
            storage: Storage::new(identity.owner.clone()),
            secrets: Storage::for_secrets(identity.owner.clone()),
            requests: Requests::new(identity.port.clone()),
            decorator: Decorator::new(identity.me, identity.link.channel.decorations()),
            panels: Panels::default(),
            consoles: ConsoleCalls::default(),
            questions: Questions::default(),
            repositories: RepositoryWatches::default(),
            overlays: Overlays::default(),
            askpass: Askpass::default(),
            segments: Segments::default(),
            descriptors: Descriptors::default(),
            stderr: Printed::new(Arc::clone(&identity.log)),
            identity,
        }
    }

    /// Adds the parts of WASI that the tool's permissions allow. What it prints goes to its log.
    /// Fails if a required directory cannot be opened.
    pub(super) fn into_store_data(self) -> std::result::Result<Data, String> {
        let identity = &self.identity;
        let mut wasi = WasiCtxBuilder::new();
        wasi.stdout(Printed::new(Arc::clone(&identity.log)))
            .stderr(self.stderr.clone());

        // A plain program gets its directories and variables in its own process.
        let is_driver = identity
            .owner
            .as_ref()
            .is_some_and(|owner| owner.package.manifest.program.is_some());
        if !identity.port.is_live() {
            identity.permissions.read_only().admit(&mut wasi, false)?;
        } else if !is_driver {
            identity.permissions.admit(&mut wasi, false)?;
        }

        let endpoints = identity.endpoints();
        if identity.permissions.may_ask(AccessKind::Connect) {
            network::admit(&mut wasi, Arc::clone(&endpoints));
        }
        Ok(Data::new(wasi.build(), endpoints, self))
    }

    pub(super) fn begin_call(&mut self) {
        self.effects.clear();
        self.requests.open_edits = None;
        self.consoles.count = 0;
        self.consoles.len = 0;
        self.warning = None;
        self.lack_of_trust = None;
        self.stderr.forget_tail();
        self.identity.log.begin_call();
        self.identity.suspects.examine(None);
    }

    pub(super) fn check(&self, cap: Cap, subject: &str) -> Result {
        Ok(self.identity.permissions.check(cap, subject)?)
    }

    /// Checks a permission for the buffer with this name.
    pub(super) fn check_buffer(&self, cap: Cap, name: &str) -> Result {
        self.check(cap, &format!("buffer:{name}"))?;
        if self.state.is_secret_name(name) {
            self.identity.check_secret_buffer(name)?;
        }
        Ok(())
    }

    /// Checks that the tool has what a function needs, with any scope.
    pub(super) fn require(&self, function: &str) -> Result {
        let needs = calls::needs_of(function).expect("every function has a row");
        needs.iter().try_for_each(|alternatives| {
            if alternatives.iter().any(|cap| self.check_any(*cap).is_ok()) {
                return Ok(());
            }
            match alternatives[0] {
                // This denial also says whether the user may still grant it.
                cap if cap.check_scope("").is_ok() => self.check(cap, ""),
                cap => self.check_any(cap),
            }
        })
    }

    /// Checks that the tool has a capability, with any scope.
    pub(super) fn check_any(&self, cap: Cap) -> Result {
        if self.identity.permissions.granted(cap).is_empty() {
            let message = format!("this call requires a {} permission", cap.name());
            return Err(Code::NotGranted.error(message));
        }
        Ok(())
    }

    /// Checks that a permission covers every buffer.
    pub(super) fn check_all(&self, cap: Cap) -> Result {
        // The scope `buffer:?` matches the first name, but only `*` also matches the empty one.
        self.check_buffer(cap, "*")?;
        self.check_buffer(cap, "")
    }

    /// Refuses work that would outlast the answer to another tool's call, and with it the check of
    /// that tool's permissions.
    pub(super) fn check_not_answering(&self) -> Result {
        if self.identity.permissions.has_caller() {
            let message =
                "a service cannot use timers, programs, keymaps, requests or other services";
            return Err(Code::NotGranted.error(message));
        }
        Ok(())
    }

    /// Returns a buffer that exists and may be read. Terminals need a different permission.
    pub(super) fn readable(&self, raw: u64) -> Result<&Buffer> {
        let id = BufferId::new(raw);
        let is_buffer = self.state.term(id.term()).is_none();
        let buffer = self.state.buffer(id).filter(|_| is_buffer);
        let buffer = buffer.ok_or_else(|| missing("buffer", raw))?;
        let permissions = &self.identity.permissions;
        permissions.check_buffer(Cap::Follow, id, buffer.name())?;
        // A tag has no name of its own.
        let name = self.state.shown_name(id);
        check_unreserved(name)?;
        if self.state.is_secret(id) || self.state.is_secret_name(name) {
            self.identity.check_secret_buffer(name)?;
        }
        Ok(buffer)
    }

    pub(super) fn body_of(&self, window: u64) -> Result<BufferId> {
        let body = self.state.buffer_of(ViewId::Body(WindowId::new(window)));
        body.ok_or_else(|| missing("window", window))
    }

    /// Checks that a program may run the code of the project that contains `dir`.
    pub(super) fn check_trust(&mut self, dir: &Path, given: &Path, name: &str) -> Result<PathBuf> {
        self.check_consent(Need::program(name), dir, given)
    }

    /// Like [`trust_gate::check`]. If the user has not decided, queues a question.
    pub(super) fn check_consent(
        &mut self,
        need: Need,
        dir: &Path,
        given: &Path,
    ) -> Result<PathBuf> {
        let (store, tool) = (self.identity.trust.as_ref(), &*self.identity.tool);
        let (message, project, cause) = match trust_gate::check(store, (tool, &need), dir, given) {
            Ok(root) => return Ok(root),
            Err(TrustError::Untrusted {
                message,
                root,
                cause,
            }) => (message, root, cause),
            Err(why) => return Err(Code::Failed.error(why.to_string())),
        };
        let root = name_of(&project);
        let obstacle = match (&need, cause) {
            (Need::Program(_), Cause::Denied) => Some(Obstacle::Distrusted),
            (Need::Program(_), _) => Some(Obstacle::Undecided {
                root,
                reason: need.reason(tool),
            }),
            // The error itself says how to change the answer.
            (Need::Files { .. }, Cause::Denied) => None,
            (&Need::Files { may_change }, _) => Some(Obstacle::FilesUndecided {
                root,
                tool: tool.into(),
                may_change,
            }),
        };
        self.lack_of_trust = self.lack_of_trust.take().or(obstacle);
        let (code, effect) = match cause {
            Cause::Undecided => (Code::PendingGrant, Effect::AskTrust(project, need)),
            Cause::Unasked | Cause::Denied => {
                (Code::NotGranted, Effect::AwaitTrust(need.topic(&project)))
            }
        };
        // At the limit the tool gets the same error, and asks when it retries.
        drop(self.request(effect));
        Err(code.error(message))
    }

    /// Checks the user's answer about a host or folder, and queues the question if there is none.
    /// Returns `None` if the tool cannot ask for it. An error calls it `label`.
    pub(super) fn ask_for(&mut self, access: Access, label: &str) -> Option<Result> {
        let is_legible = plain(&access.target, ASKED_LEN_MAX) == access.target;
        if !is_legible || !self.identity.permissions.may_ask(access.kind) {
            return None;
        }

        let tool = self.identity.tool.to_string();
        let labelled = Access {
            kind: access.kind,
            target: label.into(),
        };
        let action = labelled.phrase();
        let advice = format!("run `apex trust {}` to allow it", labelled.arguments(&tool));

        let topic = Topic::Access(access.clone());
        let (error, effect) = match self.identity.lack(&topic) {
            Ok(None) => return Some(Ok(())),
            Err(why) => return Some(Err(Code::Failed.error(why.to_string()))),
            Ok(Some(Cause::Undecided)) => {
                let effect = Effect::AskAccess(access.clone());
                self.lack_of_trust
                    .get_or_insert(Obstacle::AccessUndecided { tool, access });
                (
                    Code::PendingGrant.error(format!("it wants to {action}; {advice}")),
                    effect,
                )
            }
            Ok(Some(Cause::Denied | Cause::Unasked)) => {
                let error = Code::NotGranted.error(format!("it may not {action}; {advice}"));
                (error, Effect::AwaitTrust(topic))
            }
        };
        // At the limit the tool gets the same error, and asks when it retries.
        drop(self.request(effect));
        Some(Err(error))
    }

    /// Tells a command's UI that it has finished. The result lacks an error that the UI deals with.
    pub(super) fn end_command(&mut self, call: u64, error: Option<Error>) -> CommandResult {
        let is_unsupported = error.as_ref().is_some_and(|it| it.is(Code::Unsupported));
        let error = error.and_then(|error| {
            // It may quote a program, such as a hook of git.
            let message = Overwriter::default().apply(&Stripper::default().strip(&error.message));
            let message = self.identity.log.mask(&message);
            let message = visible(&message.replace('\r', ""), MESSAGE_LEN_MAX);
            let obstacle = if error.is(Code::NotGranted) || error.is(Code::PendingGrant) {
                self.lack_of_trust.clone()
            } else {
                error.is(Code::Unsupported).then_some(Obstacle::Unsupported)
            };
            let is_passed = obstacle.is_some_and(|it| self.overlays.block(call, &message, it));
            (!is_passed).then_some(message)
        });
        self.overlays.end_command(call);
        self.calls.end(call);
        self.input.readers.remove(&call);
        self.askpass.end_command(call);
        CommandResult {
            is_unsupported,
            ..CommandResult::new(error)
        }
    }

    /// Attributes the next effects of this call to a command.
    pub(super) fn serve(&mut self, call: u64) {
        self.effects.pop_if(|it| matches!(it, Effect::Serve(_)));
        self.effects.push(Effect::Serve(call));
    }

    /// Queues a step for the UI that ran an unfinished command.
    pub(super) fn take_step(&mut self, call: u64, step: Step) -> Result {
        self.calls.count_step(call)?;
        self.effects.push(Effect::Step(call, step));
        Ok(())
    }

    pub(super) fn count_effects(&self, is_counted: impl Fn(&Effect) -> bool) -> usize {
        self.effects.iter().filter(|it| is_counted(it)).count()
    }

    /// Checks that this call may make another proposal.
    pub(super) fn check_proposal(&self) -> Result {
        let most = limits::PROPOSALS_PER_CALL_MAX;
        if self.count_effects(|it| matches!(it, Effect::Propose(..))) >= most {
            return Err(Code::Limit.error(format!("at most {most} proposals in one call")));
        }
        let most = limits::UNDECIDED_COUNT_MAX;
        if self.undecided >= most {
            let message = format!("{most} proposals are undecided; wait for outcomes");
            return Err(Code::Limit.error(message).retryable());
        }
        Ok(())
    }

    pub(super) fn queue_proposal(&mut self, changes: Vec<Change>) -> ProposalId {
        let id = ProposalId::new(self.identity.counters.proposals.next());
        self.undecided += 1;
        self.effects.push(Effect::Propose(id, changes));
        id
    }

    /// Checks that this call may make another request.
    pub(super) fn check_request(&self) -> Result {
        let most = limits::REQUESTS_PER_CALL_MAX;
        if self.count_effects(Effect::is_request) >= most {
            return Err(Code::Limit.error(format!("at most {most} such requests in one call")));
        }
        Ok(())
    }

    /// Queues an effect that counts as a request.
    pub(super) fn request(&mut self, effect: Effect) -> Result {
        self.check_request().map(|()| self.effects.push(effect))
    }

    /// Queues a cancellation. It cannot return an error, so its limit covers everything that a
    /// tool can have open.
    pub(super) fn queue_cancellation(&mut self, effect: Effect) {
        let most = limits::ENDS_PER_CALL_MAX;
        if self.count_effects(Effect::is_cancellation) < most {
            return self.effects.push(effect);
        }
        let line = format!("more than {most} cancellations in one call: {effect:?}");
        self.identity.log.push_host(&visible(&line, 200));
    }

    /// Registers an operation that finishes with a callback, and returns its id.
    pub(super) fn begin(&mut self, pending: Pending) -> Result<u64> {
        self.check_not_answering()?;
        let earlier = self.count_effects(|it| matches!(it, Effect::Run(_) | Effect::Defer(_)));
        check_limit(earlier + 1, REQUEST_COUNT_MAX, "requests in one call")?;
        let id = self.requests.begin(pending)?;
        self.effects.push(Effect::Await(id));
        Ok(id)
    }

    /// Runs `work` after the call, unless the request is cancelled, and reports its result.
    pub(super) fn spawn<T: Send + 'static>(
        &mut self,
        pending: fn(Task) -> Pending,
        work: impl Future<Output = T> + Send + 'static,
        callback: fn(u64, T) -> Callback,
    ) -> Result<u64> {
        let (task, cancelled) = tokio::sync::oneshot::channel();
        let (id, callbacks) = (self.begin(pending(task))?, self.requests.callbacks());
        let run = async move {
            tokio::select! {
                biased;
                _ = cancelled => {}
                result = work => drop(callbacks.send(callback(id, result)).await),
            }
        };
        let start = Action::new(move || drop(tokio::spawn(run)));
        self.effects.push(Effect::Run(start));
        Ok(id)
    }

    /// Checks that this call may open another stream.
    pub(super) fn check_stream(&self) -> Result {
        self.check_not_answering()?;
        self.check_request()?;
        let count = self.children.count() - self.children.program_count();
        check_limit(count + 1, STREAM_COUNT_MAX, "open streams").map_err(Error::retryable)
    }

    /// Opens a stream, whose work starts after the call and returns its exit.
    pub(super) fn start_stream<F: Future<Output = ChildEvent> + Send + 'static>(
        &mut self,
        trusted_root: Option<PathBuf>,
        work: impl FnOnce(Arc<Stream>) -> F,
    ) -> Result<u64> {
        self.check_stream()?;
        let id = self.identity.counters.children.next();
        let stream = self.children.add_stream(id, trusted_root);
        let work = work(Arc::clone(&stream));
        let run = async move { stream.send(work.await).await };
        let start = Action::new(move || drop(tokio::spawn(run)));
        self.effects
            .extend([Effect::OpenStream(id), Effect::Run(start)]);
        Ok(id)
    }

    /// Writes the changed values and secrets to the disk, and returns warnings for the user.
    pub(super) async fn save_values(&mut self) -> Vec<String> {
        let mut warnings = self.storage.save().await;
        warnings.extend(self.secrets.save().await);
        warnings
    }

    /// Sends a request to the session once the tool's earlier proposals are decided.
    pub(super) fn ask(&mut self, pending: Pending, request: Request) -> Result<u64> {
        let (id, port) = (self.begin(pending)?, self.identity.port.clone());
        let send = Action::new(move || port.ask(id, request));
        self.effects.push(Effect::Defer(send));
        Ok(id)
    }

    /// Like [`Self::ask`], for a request without a reply.
    pub(super) fn post(&mut self, request: Request) {
        let port = self.identity.port.clone();
        let send = Action::new(move || port.notify(request));
        self.effects.push(Effect::Defer(send));
    }
}
