//! What a call asks for. Effects are performed after the call returns, so one that traps has none.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use apex_replica::ids::{ProposalId, TermId};
use apex_replica::model::access::Access;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::Setting;
use apex_replica::protocol::call::Step;

use super::consoles;
use crate::permissions::follow::Patterns;
use crate::permissions::trust_gate::{Need, Topic};

/// Notices and rules have the tool's own numbers, because the session assigns their ids later.
#[derive(Debug)]
pub(super) enum Effect {
    Propose(ProposalId, Vec<Change>),
    /// A notice's number, its level from 0 (debug) to 3 (error), and its text.
    Notify(u64, u8, String),
    ClearNotice(u64),
    AddRule(u64, MetaOp),
    RemoveRule(u64),
    Set(Setting),
    /// Changes the console with this name.
    Console(String, consoles::Request),
    /// Changes the record of a keymap.
    Bind(Setting),
    /// Takes a step in the UI that ran a command.
    Step(u64, Step),
    /// Adds to the output of a command.
    Print(u64, String),
    Finish(u64, CommandResult),
    /// Attributes the effects that follow to a command.
    Serve(u64),
    /// Notes that the request with this id will lead to callbacks.
    Await(u64),
    /// Sends the popup with this id only to the UI whose command is being served.
    AddressPopup(u64),
    Follow(Patterns),
    /// Starts the timer with this tag, unless the call has cancelled it again.
    StartTimer(u64, Duration),
    Type(TermId, Vec<u8>),
    StartChild(u64),
    /// Notes that the stream with this id will lead to callbacks.
    OpenStream(u64),
    KillChild(u64),
    /// Asks the user whether the tool may run a project's code, or access its files.
    AskTrust(PathBuf, Need),
    AskAccess(Access),
    /// Tells the tool if the user comes to allow something about which it may not ask.
    AwaitTrust(Topic),
    /// The import that queues an action must limit how many there are.
    Run(Action),
    /// Like `Run`, once the tool's earlier proposals are decided.
    Defer(Action),
}

impl Effect {
    /// Returns whether it counts towards the limit of requests in one call.
    pub(super) const fn is_request(&self) -> bool {
        let has_own_limit = matches!(
            self,
            Self::Propose(..)
                | Self::Bind(_)
                | Self::Console(..)
                | Self::Step(..)
                | Self::Print(..)
                | Self::Serve(_)
                | Self::Await(_)
                | Self::AddressPopup(_)
                | Self::Run(_)
                | Self::Defer(_)
        );
        !has_own_limit && !self.is_cancellation()
    }

    /// Returns whether it only ends something that the tool began earlier.
    pub(super) const fn is_cancellation(&self) -> bool {
        matches!(
            self,
            Self::ClearNotice(_) | Self::RemoveRule(_) | Self::Finish(..) | Self::KillChild(_)
        )
    }

    /// Returns whether it is dropped if the grant has been revoked since the import checked it.
    pub(super) const fn needs_grant(&self) -> bool {
        matches!(
            self,
            Self::Propose(..)
                | Self::Step(..)
                | Self::Type(..)
                | Self::Console(..)
                | Self::StartChild(_)
                | Self::Run(_)
                | Self::Defer(_)
        )
    }
}

#[derive(Debug)]
pub(super) struct CommandResult {
    pub(super) error: Option<String>,
    pub(super) warning: Option<String>,
    /// Whether the error says that the tool cannot do this here, although another may.
    pub(super) is_unsupported: bool,
}

impl CommandResult {
    pub(super) const fn new(error: Option<String>) -> Self {
        Self {
            error,
            warning: None,
            is_unsupported: false,
        }
    }
}

/// Work for the tool's actor. It must not block.
pub(super) struct Action(Box<dyn FnOnce() + Send>);

impl Action {
    pub(super) fn new(run: impl FnOnce() + Send + 'static) -> Self {
        Self(Box::new(run))
    }

    pub(super) fn run(self) {
        self.0();
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Action")
    }
}
