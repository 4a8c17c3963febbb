//! A process of a party: a screen or a tool, with the real client in it.

use std::collections::{BTreeMap, VecDeque};

use apex_core::ids::{
    BufferId, ConnectionId, GroupId, Incarnation, ProposalId, RequestId, Version, ViewId,
};
use apex_core::model::entry::{AttachmentKind, MetaOp};
use apex_core::model::proposal::{Change, NO_VERSION, Proposal};
use apex_core::protocol::{Hello, PipeInput, SessionName, Takeover};
use apex_core::replica::client::Client;
use apex_core::replica::draft::stored::{Update, Writer};
use apex_core::replica::pending::{Pending, Role, Task};

use crate::clock::Clock;
use crate::plan::Kind;

/// The input that a simulated user has waiting.
#[derive(Debug)]
pub(crate) enum Input {
    Keys(String),
    /// A command of a sharing UI, with the seed of its choices.
    Command(Kind, u64),
}

impl Task for Input {
    fn role(&self) -> Role {
        match self {
            Self::Keys(_) => Role::Edit,
            Self::Command(..) => Role::Command,
        }
    }

    fn text(&self) -> Option<&str> {
        match self {
            Self::Keys(text) => Some(text),
            Self::Command(..) => None,
        }
    }

    fn uses_clipboard(&self) -> bool {
        false
    }

    fn merge(&mut self, _: &Self) -> bool {
        false
    }
}

/// What an answer is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Request {
    /// Something that ends with its answer.
    Plain,
    /// A file that is to be shown.
    Open,
    /// What a command makes of a part of a text.
    Pipe(ViewId, PipeInput),
    /// An entry of the metalog.
    Meta(MetaOp),
}

/// A proposal that its author waits for.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) proposal: Proposal,
    /// How often it was said.
    pub(crate) said_count: u32,
    /// Whether it is to be said again.
    pub(crate) is_due: bool,
    /// Whether it landed before, and is said again nevertheless.
    pub(crate) is_repeat: bool,
}

/// One running process.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Process {
    pub(crate) id: u64,
    pub(crate) slot: usize,
    pub(crate) kind: AttachmentKind,
    pub(crate) is_watcher: bool,
    pub(crate) client: Client,
    pub(crate) link: ConnectionId,
    pub(crate) frozen_us: u64,
    pub(crate) clock: Clock,
    pub(crate) is_flushing: bool,
    /// Whether it is on another connection, and has not heard yet whether it goes on as it was.
    pub(crate) is_back: bool,
    /// Where the user is.
    pub(crate) focus: Option<ViewId>,
    /// The step of undo that typing goes on with: its view, and where.
    pub(crate) typing: Option<(ViewId, GroupId, u64)>,
    pub(crate) pending: Pending<Input>,
    pub(crate) spool: Vec<Update>,
    pub(crate) writer: Writer,
    /// Whether its client was given the spool of the process before it.
    pub(crate) is_heir: bool,
    /// The last character that was typed in each view, unless the cursor has been moved since.
    pub(crate) last_typed: BTreeMap<ViewId, char>,
    pub(crate) requests: BTreeMap<RequestId, Request>,
    /// How many windows it has named.
    pub(crate) named: u64,
    /// The run of the daemon whose versions it knows.
    pub(crate) run: Option<Incarnation>,
    /// Proposals that were not decided for good: a tool's own, and what scripts do elsewhere.
    pub(crate) asked: BTreeMap<ProposalId, Asked>,
    /// Some that landed.
    pub(crate) landed: Vec<Proposal>,
    /// Texts that a tool saw, to propose on later.
    pub(crate) seen: VecDeque<(BufferId, Version, String)>,
}

impl Process {
    pub(crate) fn new(
        (id, slot, clock): (u64, usize, Clock),
        link: ConnectionId,
        kind: AttachmentKind,
        takeover: Takeover,
    ) -> Self {
        let hello = Hello {
            session: SessionName::Label("main".into()),
            kind,
            name: format!("process {id}"),
            takeover,
            is_follower: true,
            resume: None,
        };
        Self {
            id,
            slot,
            kind,
            is_watcher: takeover == Takeover::Watch,
            client: Client::new(hello),
            link,
            frozen_us: 0,
            clock,
            is_flushing: false,
            is_back: false,
            focus: None,
            typing: None,
            pending: Pending::default(),
            spool: Vec::new(),
            writer: Writer::new(),
            is_heir: false,
            last_typed: BTreeMap::new(),
            requests: BTreeMap::new(),
            named: 0,
            run: None,
            asked: BTreeMap::new(),
            landed: Vec::new(),
            seen: VecDeque::new(),
        }
    }

    /// It stands on a fresh snapshot. Another run of the daemon may have lost entries, and versions
    /// of these numbers may be other texts by now: what a tool computed before is of no version.
    pub(crate) fn stand_anew(&mut self) {
        let run = self.client.welcome().map(|welcome| welcome.incarnation);
        if core::mem::replace(&mut self.run, run) == run {
            return;
        }
        self.seen.clear();
        let asked = self.asked.values_mut().map(|asked| &mut asked.proposal);
        for proposal in asked.chain(&mut self.landed) {
            let bases = proposal.changes.iter_mut().filter_map(Change::base_mut);
            bases.for_each(|(_, base)| *base = NO_VERSION);
        }
    }

    /// Returns whether it may end without losing anything that its user did.
    pub(crate) fn owes_nothing(&self) -> bool {
        self.pending.is_empty()
            && !self.client.is_recovering()
            && self.client.unsynced_count() == 0
            && self.requests.is_empty()
            && self.asked.is_empty()
    }
}
