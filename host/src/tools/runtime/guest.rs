//! The state in one instance's store: its view of the session, and the effects of the current call.
//!
//! Effects are performed only after the call returns, so a call that traps has none.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_core::ids::{AttachmentId, BufferId, ProposalId, TermId, Version};
use apex_core::model::meta::Rule;
use apex_core::model::proposal::Change;
use apex_core::model::records::Setting;
use apex_core::model::state::State;
use apex_wasi::data::Data;
use wasmtime_wasi::WasiCtxBuilder;

use super::bindings::wit::types::Error;
use super::bindings::{code, error};
use super::children::Input;
use super::decorator::Decorator;
use super::deferred::Action;
use super::engine::{Budget, Meter, Metered};
use super::overlays::Overlays;
use super::repositories::RepositoryWatches;
use super::requests::Requests;
use crate::channels::tool_port::ToolPort;
use crate::environment::{Environment, Environments};
use crate::tools::interface;
use crate::tools::log::{Printed, ToolLog};
use crate::tools::permissions::follow::Patterns;
use crate::tools::permissions::live::Permissions;
use crate::tools::permissions::programs::Program;
use crate::tools::permissions::trust_gate::{self, TrustError};
use crate::trust::TrustStore;

/// A request that is performed after the call returns. Notices and rules have numbers of the
/// tool's own, because the session assigns their ids later.
#[derive(Debug)]
pub(super) enum Effect {
    Propose {
        id: ProposalId,
        changes: Vec<Change>,
    },
    /// Shows a notice, with a level from 0 (debug) to 3 (error).
    Notify {
        number: u64,
        level: u8,
        text: String,
    },
    /// Removes a notice.
    Clear(u64),
    AddRule {
        number: u64,
        rule: Rule,
    },
    RemoveRule(u64),
    Set(Setting),
    /// Finishes a command.
    Done {
        call: u64,
        outcome: Result<(), Error>,
    },
    Follow(Patterns),
    Timer {
        tag: u64,
        after_ms: u64,
    },
    /// Cancels a timer.
    Cancel(u64),
    Type {
        term: TermId,
        bytes: Vec<u8>,
    },
    Start {
        id: u64,
        program: Program,
        environment: Environment,
        input: Arc<Input>,
        /// The project that must stay trusted while it runs.
        trusted_root: Option<PathBuf>,
    },
    /// Asks the user whether a program may run a project's code.
    AskTrust {
        root: PathBuf,
        program: String,
    },
    Kill(u64),
    /// Runs an action. The import that queues it must limit how many there are.
    Run(Action),
    /// Like `Run`, once the tool's earlier proposals are decided.
    Defer(Action),
    /// Adds to the output of a command.
    Print(u64, String),
    /// Adds a warning to the result of a command.
    Warn(u64, String),
}

impl Effect {
    /// Returns whether it counts towards the limit of requests in one call.
    pub(super) const fn is_request(&self) -> bool {
        !self.is_end()
            && !matches!(
                self,
                Self::Propose { .. }
                    | Self::Run(_)
                    | Self::Defer(_)
                    | Self::Print(..)
                    | Self::Warn(..)
            )
    }

    /// Returns whether it ends something and asks for nothing.
    pub(super) const fn is_end(&self) -> bool {
        matches!(
            self,
            Self::Clear(_)
                | Self::RemoveRule(_)
                | Self::Done { .. }
                | Self::Cancel(_)
                | Self::Kill(_)
        )
    }
}

/// Numbers that go on over the restarts of a tool in one session.
#[derive(Debug, Default)]
pub(super) struct Counters {
    proposals: AtomicU64,
    notices: AtomicU64,
    rules: AtomicU64,
    programs: AtomicU64,
}

impl Counters {
    pub(super) fn next_proposal(&self) -> ProposalId {
        ProposalId::new(self.proposals.fetch_add(1, Ordering::Relaxed) + 1)
    }

    pub(super) fn next_program(&self) -> u64 {
        self.programs.fetch_add(1, Ordering::Relaxed) + 1
    }

    pub(super) fn next_rule(&self) -> u64 {
        self.rules.fetch_add(1, Ordering::Relaxed) + 1
    }

    pub(super) fn next_notice(&self) -> u64 {
        self.notices.fetch_add(1, Ordering::Relaxed) + 1
    }
}

/// Who a tool is in a session; the same for all of its instances there.
#[derive(Clone, Debug)]
pub(super) struct Identity {
    pub(super) tool: Arc<str>,
    /// Its attachment.
    pub(super) me: AttachmentId,
    pub(super) permissions: Permissions,
    pub(super) log: Arc<ToolLog>,
    pub(super) counters: Arc<Counters>,
    /// The trust decisions; `None` in a replay.
    pub(super) trust: Option<TrustStore>,
    pub(super) environments: Environments,
    /// Sends requests to its session.
    pub(super) port: ToolPort,
}

impl Identity {
    /// Like [`trust_gate::check`]. If the user has not decided, adds a question to `effects`.
    pub(super) fn require_trust(
        &self,
        directory: &Path,
        given: &Path,
        program: &str,
        effects: &mut Vec<Effect>,
    ) -> Result<PathBuf, Error> {
        trust_gate::check(self.trust.as_ref(), directory, given, program).map_err(|why| {
            let message = why.to_string();
            match why {
                TrustError::InvalidFile => error(code::FAILED, message),
                TrustError::Untrusted {
                    undecided: Some(root),
                    program,
                    ..
                } => {
                    effects.push(Effect::AskTrust { root, program });
                    Error {
                        retry: true,
                        ..error(code::PENDING_GRANT, message)
                    }
                }
                TrustError::Untrusted { .. } => error(code::NOT_GRANTED, message),
            }
        })
    }
}

/// What is kept of one instance in its store.
pub struct Guest {
    budget: Budget,
    meter: Meter,
    pub(super) identity: Identity,
    /// What the call sees.
    pub(super) state: Arc<State>,
    pub(super) effects: Vec<Effect>,
    /// The last warning that it logged in this call, for the command that the call finishes next.
    pub(super) warning: Option<String>,
    /// Proposals not decided yet, those of this call among them.
    pub(super) undecided: usize,
    /// The tags of timers that run, those of this call among them.
    pub(super) timers: BTreeSet<u64>,
    /// The programs that run, those of this call among them, with what they read.
    pub(super) inputs: BTreeMap<u64, Arc<Input>>,
    /// How the lines of a text end, at which version of it.
    pub(super) line_ends: BTreeMap<BufferId, (Version, u32)>,
    /// Its unfinished requests and commands, and its queue of callbacks.
    pub(super) requests: Requests,
    pub(super) decorator: Decorator,
    /// The version of the interface that it was built for.
    pub(super) interface: interface::Version,
    pub(super) repositories: RepositoryWatches,
    /// Its prompts, pickers and completions.
    pub(super) overlays: Overlays,
}

impl fmt::Debug for Guest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Guest")
            .field("identity", &self.identity)
            .finish_non_exhaustive()
    }
}

impl Guest {
    /// Returns the data of a new instance's store, with the guest in it. Of WASI it has what its
    /// rights give it; what the tool prints goes to its log.
    ///
    /// # Errors
    /// A directory that it asks for cannot be opened.
    pub(super) fn data(
        identity: Identity,
        state: Arc<State>,
        meter: Meter,
    ) -> Result<Data, String> {
        let printed = Printed::new(Arc::clone(&identity.log));
        let mut wasi = WasiCtxBuilder::new();
        wasi.stdout(printed.clone()).stderr(printed);
        identity.permissions.admit(&mut wasi, false)?;
        let endpoints = identity.permissions.live_endpoints();
        let guest = Self {
            budget: Budget::of_ms(0),
            meter,
            decorator: Decorator::new(identity.me),
            requests: Requests::new(identity.port.clone()),
            interface: interface::FIRST,
            repositories: RepositoryWatches::default(),
            overlays: Overlays::default(),
            identity,
            state,
            effects: Vec::new(),
            warning: None,
            undecided: 0,
            timers: BTreeSet::new(),
            inputs: BTreeMap::new(),
            line_ends: BTreeMap::new(),
        };
        Ok(Data::new(wasi.build(), endpoints, guest))
    }

    /// Begins a call that may use this much.
    pub(super) fn begin_call(&mut self, budget: Budget) {
        self.budget = budget;
        self.effects.clear();
        self.warning = None;
        self.identity.log.begin_call();
    }

    /// Returns how often memory was refused, and the cap in bytes.
    pub(super) const fn memory(&self) -> (u64, u64) {
        (self.meter.refused(), self.meter.len_max())
    }
}

impl Metered for Data {
    fn budget(&mut self) -> &mut Budget {
        &mut self.own_mut::<Guest>().budget
    }

    fn meter(&mut self) -> &mut Meter {
        &mut self.own_mut::<Guest>().meter
    }
}
