//! Viewers: clients that may only look at one session.
//!
//! A viewer is not an attachment. The authority and the journal never learn of it, so it has no
//! rights to keep, resume or recover. It follows a redacted copy of the logs:
//!
//! 1. An entry that it may not see is replaced by one without an effect, which keeps the numbering.
//! 2. A private buffer is a placeholder, and its entries are left out.
//! 3. When a buffer becomes private, a new snapshot replaces it with its placeholder.
//! 4. It gets no hashes, because they cover the withheld entries. It never compares any, either.

mod admission;
mod settings;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

pub use self::admission::{READ_ONLY, ViewerRequest, admit};
pub use self::settings::is_shown;
use super::private::is_private_name;
use crate::bytes::Bytes;
use crate::ids::{AttachmentId, BufferId, Epoch, Incarnation, SERVER, Secret, Shard, ViewId};
use crate::log::{Record, SharedRecord};
use crate::model::entry::{BufferOp, ChainHash, Entry, MetaOp, Op, TermOp, WindowOp};
use crate::model::records::{SECRET_BUFFER, Scope, Setting};
use crate::model::reserved::is_reserved;
use crate::model::state::State;
use crate::model::state::snapshot::Snapshot;
use crate::model::term::without_arguments;
use crate::protocol::Welcome;
use crate::stored::{self, Mark};

/// Makes the snapshots and entries for all of a session's viewers.
///
/// The state that its methods take may be ahead of the records. A viewer skips the entries that its
/// snapshot already has.
#[derive(Debug, Default)]
pub struct Redactor {
    /// The buffers that viewers have as placeholders. One stays here until it is closed.
    withheld: BTreeSet<BufferId>,
}

impl Redactor {
    /// Returns the buffers of which viewers may learn nothing.
    #[must_use]
    pub const fn withheld(&self) -> &BTreeSet<BufferId> {
        &self.withheld
    }

    /// Finds the buffers to withhold. Returns whether there are new ones, in which case every
    /// viewer needs a snapshot. [`Self::welcome`] does this too, but without saying so.
    pub fn scan(&mut self, state: &State) -> bool {
        self.withheld.retain(|id| state.buffer(*id).is_some());
        let (count, all) = (self.withheld.len(), state.buffers().map(|(id, _)| id));
        self.withheld
            .extend(all.filter(|id| is_withheld(state, *id)));
        self.withheld.len() > count
    }

    /// Returns a viewer's `Welcome`, and the snapshot that follows it.
    pub fn welcome(&mut self, state: &State, viewer: AttachmentId) -> (Welcome, Snapshot) {
        self.scan(state);
        let public = state.for_viewers(&self.withheld, is_shown);
        let chain = ChainHash::default();
        let marks = public
            .marks()
            .map(|(shard, seq)| Mark { shard, seq, chain });
        let (marks, snapshot) = (marks.collect(), Snapshot::new(public));
        let (meta, nil) = (state.meta(), uuid::Uuid::nil());
        let welcome = Welcome {
            attachment: viewer,
            secret: Secret(nil),
            incarnation: Incarnation(nil),
            session: meta.session.unwrap_or(crate::ids::SessionId(nil)),
            label: meta.label.clone(),
            counter_floor: 1,
            marks,
            snapshot_len: snapshot.left(),
        };
        (welcome, snapshot)
    }

    /// Returns the entries that viewers get for new records, or `None` if they need a snapshot.
    pub fn entries(
        &mut self,
        state: &State,
        records: &[SharedRecord],
    ) -> Option<Vec<(Shard, Bytes)>> {
        if records.iter().any(|it| self.needs_snapshot(state, it)) {
            self.scan(state);
            return None;
        }
        // It is too late to tell whether a closed buffer was private, and its deletion follows.
        let is_public = |record: &&SharedRecord| match record.shard {
            Shard::Buffer(id) => state.buffer(id).is_some() && !self.withheld.contains(&id),
            Shard::Meta | Shard::Layout | Shard::Window(_) | Shard::Term(_) => true,
        };
        let public = records.iter().filter(is_public);
        Some(public.map(|it| (it.shard, redact(it))).collect())
    }

    fn needs_snapshot(&self, state: &State, record: &Record) -> bool {
        let buffer = match record.shard {
            Shard::Buffer(id) => Some(id),
            Shard::Window(id) => state.buffer_of(ViewId::Tag(id)),
            Shard::Meta => match &record.entry.op {
                Op::Meta(MetaOp::Setting { key, .. }) => SECRET_BUFFER.parameter(key),
                _ => None,
            },
            Shard::Layout | Shard::Term(_) => None,
        };
        buffer.is_some_and(|id| !self.withheld.contains(&id) && is_withheld(state, id))
    }
}

/// Returns whether a buffer is private or is the tag of a private one. It need not be marked yet,
/// because the mark is an entry of its own, which only the buffer's leader can append.
///
/// Secret buffers count as private. So do reserved windows, since they list what
/// [`is_public_meta`] withholds.
pub(super) fn is_withheld(state: &State, id: BufferId) -> bool {
    let is_private = |id| {
        let buffer = state.buffer(id);
        buffer.is_some_and(|it| {
            state.is_confidential(id) || is_private_name(state, it.name()) || is_reserved(it.name())
        })
    };
    let bodies = state.windows_with(id).map(ViewId::Body);
    let mut bodies = bodies.filter_map(|view| state.buffer_of(view));
    is_private(id) || bodies.any(|body| body != id && is_private(body))
}

/// Returns the bytes that stand for an entry outside the private buffers.
fn redact(record: &Record) -> Bytes {
    let nothing = || Setting::new(String::new(), None);
    let op = match &record.entry.op {
        Op::Meta(op) => (!is_public_meta(op)).then(|| Op::Meta(nothing().into())),
        Op::Buffer(op) => (!is_public_buffer(op)).then(|| Op::Buffer(nothing().into())),
        Op::Window(op) => (!is_public_window(op)).then(|| Op::Window(nothing().into())),
        Op::Term(op) => redact_term(op).map(Op::Term),
        Op::Layout(_) => None,
    };
    let Some(op) = op else {
        return record.bytes.clone();
    };
    stored::encode_entry(&Entry {
        seq: record.entry.seq,
        attachment: SERVER,
        epoch: Epoch::default(),
        origin: None,
        op,
    })
}

/// Leases carry the hashes of private logs. Notices, processes and commands may quote the names of
/// private files, or the values of variables.
fn is_public_meta(op: &MetaOp) -> bool {
    match op {
        MetaOp::Genesis { .. }
        | MetaOp::Identity(_)
        | MetaOp::Label(_)
        | MetaOp::ShardNew(_)
        | MetaOp::ShardDel(_)
        | MetaOp::Attach { .. }
        | MetaOp::Detach(_) => true,
        MetaOp::Setting { key, .. } => is_shown(Scope::Session, key),
        MetaOp::LeaseGrant { .. }
        | MetaOp::LeaseRequest { .. }
        | MetaOp::LeaseRelease { .. }
        | MetaOp::LeaseReclaim { .. }
        | MetaOp::LeaseRefuse { .. }
        | MetaOp::RuleAdd { .. }
        | MetaOp::RuleDel(_)
        | MetaOp::Notify { .. }
        | MetaOp::NotifyClear(_)
        | MetaOp::ProcStart { .. }
        | MetaOp::ProcExit { .. }
        | MetaOp::Exec(_)
        | MetaOp::Offer(_)
        | MetaOp::Claim { .. }
        | MetaOp::GrantAsked { .. }
        | MetaOp::GrantDecided { .. } => false,
    }
}

fn is_public_buffer(op: &BufferOp) -> bool {
    match op {
        BufferOp::Setting { key, .. } => is_shown(Scope::Buffer, key),
        BufferOp::Create { .. }
        | BufferOp::Load { .. }
        | BufferOp::Edit { .. }
        | BufferOp::Undo { .. }
        | BufferOp::Redo { .. }
        | BufferOp::Select(_)
        | BufferOp::Origin { .. }
        | BufferOp::ViewAdd(_)
        | BufferOp::ViewDel(_)
        | BufferOp::Name { .. }
        | BufferOp::Saved(_)
        | BufferOp::Annotate { .. }
        | BufferOp::Forget(_) => true,
    }
}

fn is_public_window(op: &WindowOp) -> bool {
    match op {
        WindowOp::Setting { key, .. } => is_shown(Scope::Window, key),
        WindowOp::Create { .. } | WindowOp::Body(_) => true,
    }
}

/// Returns the operation that replaces one. The arguments of a terminal's command are on no screen.
fn redact_term(op: &TermOp) -> Option<TermOp> {
    match op {
        TermOp::Create {
            columns,
            rows,
            command,
        } => Some(TermOp::Create {
            columns: *columns,
            rows: *rows,
            command: without_arguments(command).into(),
        }),
        TermOp::Resize { .. }
        | TermOp::Rows { .. }
        | TermOp::Scrolled(_)
        | TermOp::Cursor { .. }
        | TermOp::Modes(_)
        | TermOp::Title(_)
        | TermOp::Cwd(_)
        | TermOp::Prompt(_)
        | TermOp::Bell
        | TermOp::Exit { .. }
        | TermOp::Rolled(_)
        | TermOp::Recalled(_) => None,
    }
}
