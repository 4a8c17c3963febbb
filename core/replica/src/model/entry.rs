//! Log entries and their operations, with one enum for each kind of shard.
//!
//! Postcard encodes variants by index and fields by position, so the only compatible change is a
//! new variant at the end of an enum. A released operation never changes its meaning.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};
use siphasher::sip128::SipHasher13;

use crate::ids::{
    AttachmentId, BufferId, ColumnId, Epoch, ExecId, GroupId, NoticeId, ProcessId, ProposalId,
    RuleId, Seq, SessionId, Shard, TermId, Version, ViewId, WindowId,
};
use crate::limits;
use crate::text::Span;
use crate::text::edit::Splices;

/// The version of `apply`. It is part of every state hash and is sent in the first frame.
pub const APPLY_VERSION: u32 = 5;

/// The oldest released version. Stored states of this and all later versions must stay readable.
pub(crate) const APPLY_VERSION_MIN: u32 = 5;

/// One entry of a shard's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The position in the log, counted from 1 without gaps.
    pub seq: Seq,
    /// The leader that appended it.
    pub attachment: AttachmentId,
    /// The epoch of that leader's lease.
    pub epoch: Epoch,
    /// The proposal that it belongs to, if any.
    pub origin: Option<Origin>,
    /// The change to the state.
    pub op: Op,
}

/// Identifies the proposal that produced an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Origin {
    /// The attachment that sent the proposal.
    pub author: AttachmentId,
    /// The id that its author gave it.
    pub id: ProposalId,
}

/// A hash of an entry and all earlier ones, so that logs can be compared in constant time.
///
/// It misses an accidental difference with probability 2^-128. It need not resist deliberate
/// collisions, because an attacker who can append to a log already controls its contents.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ChainHash(pub [u8; 32]);

impl ChainHash {
    /// Returns the hash after one more entry: 16 bytes of SipHash-1-3 and 16 zeros. Logs from
    /// protocol 1 use all 32 bytes, and remain readable.
    #[must_use]
    pub fn extend(self, entry_bytes: &[u8]) -> Self {
        // The previous hash is the key, because hashing it as input would double the cost.
        let mut key = [0; 16];
        key.copy_from_slice(&self.0[..16]);
        let hash = SipHasher13::new_with_key(&key).hash(entry_bytes);
        let mut chain = [0; 32];
        chain[..16].copy_from_slice(&hash.as_bytes());
        Self(chain)
    }
}

impl fmt::Display for ChainHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for ChainHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0[..4]
            .iter()
            .try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// An operation on one shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// On the metalog.
    Meta(MetaOp),
    /// On the layout.
    Layout(LayoutOp),
    /// On a buffer.
    Buffer(BufferOp),
    /// On a window.
    Window(WindowOp),
    /// On a terminal.
    Term(TermOp),
}

impl Op {
    /// Returns whether the operation belongs on a shard of this kind.
    #[must_use]
    pub const fn fits(&self, shard: Shard) -> bool {
        matches!(
            (self, shard),
            (Self::Meta(_), Shard::Meta)
                | (Self::Layout(_), Shard::Layout)
                | (Self::Buffer(_), Shard::Buffer(_))
                | (Self::Window(_), Shard::Window(_))
                | (Self::Term(_), Shard::Term(_))
        )
    }

    /// Returns the description and byte limit of a string that is too long for a new entry. These
    /// limits do not apply to entries that are already in a log.
    #[must_use]
    pub fn too_long(&self) -> Option<(&'static str, usize)> {
        let name = |name: &String| (name.len(), "the name", limits::NAME_LEN_MAX);
        let key = |key: &String| (key.len(), "the name of the setting", limits::NAME_LEN_MAX);
        let (len, what, most) = match self {
            Self::Buffer(
                BufferOp::Create { name: text, .. } | BufferOp::Name { name: text, .. },
            ) => name(text),
            Self::Buffer(BufferOp::Annotate { layer, .. }) => name(layer),
            Self::Buffer(BufferOp::Load { text }) => {
                (text.len(), "the text to load", limits::PIECE_LEN_MAX)
            }
            Self::Buffer(BufferOp::Setting { key: text, .. })
            | Self::Window(WindowOp::Setting { key: text, .. })
            | Self::Meta(MetaOp::Setting { key: text, .. }) => key(text),
            Self::Meta(MetaOp::Label(text) | MetaOp::Attach { name: text, .. }) => name(text),
            Self::Meta(MetaOp::Notify { text, .. }) => {
                (text.len(), "the notice", limits::MESSAGE_LEN_MAX)
            }
            _ => return None,
        };
        (len > most).then_some((what, most))
    }
}

/// The purpose of a buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BufferKind {
    /// A file, or text that may become one.
    File,
    /// A directory listing; its name ends in a slash.
    Directory,
    /// Text that never counts as modified and is not saved: `+Errors`, guides and tool output.
    Scratch,
    /// A tag of a window, a column or the top row.
    Tag,
}

/// The reason why a file was written or read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SaveCause {
    /// The user's Put.
    Put,
    /// A save that a tool proposed.
    Tool,
    /// The user's Putall.
    PutAll,
    /// The text was read from the file.
    Load,
}

/// The state of a buffer's file when it was last written or read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Saved {
    /// The version that was written or read.
    pub version: Version,
    /// Identifies that version's content by the version in which it first appeared.
    pub content: Version,
    /// The BLAKE3 hash of the file's bytes.
    pub digest: [u8; 32],
    /// The file's absolute path.
    pub path: String,
    /// The action that wrote or read the file.
    pub cause: SaveCause,
}

/// A selection that an operation sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dot {
    /// The view whose selection is set.
    pub view: ViewId,
    /// The selection, in positions after the operation.
    pub at: Span,
}

/// One annotated span of a layer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Annotation {
    /// The annotated text. Edits move it as they move selections.
    pub at: Span,
    /// A style name of the theme; empty for none.
    pub style: String,
    /// 0 style only, 1 hint, 2 information, 3 warning, 4 error.
    pub severity: u8,
    /// The message for the user, which may be empty.
    pub message: String,
}

/// Operations on a buffer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BufferOp {
    /// First entry of the shard.
    Create {
        /// Its purpose.
        kind: BufferKind,
        /// Its name: an absolute path, or empty.
        name: String,
    },
    /// Appends text read from the file. It is not undoable, moves no view and keeps the buffer
    /// clean.
    Load {
        /// At most [`limits::PIECE_LEN_MAX`] bytes.
        text: String,
    },
    /// Changes the text, as part of an undo group.
    Edit {
        /// Ordered and disjoint, in positions before the edit.
        splices: Splices,
        /// The undo group, or `None` if the edit cannot be undone, as in tags and `+Errors`.
        group: Option<GroupId>,
        /// The new selection of the view in which the edit was made, if any.
        dot: Option<Dot>,
    },
    /// Undoes the latest group, which must be `group`.
    Undo {
        /// The group on top of the history.
        group: GroupId,
        /// The view that selects the last change.
        view: Option<ViewId>,
    },
    /// Redoes the group undone last, which must be `group`.
    Redo {
        /// The group on top of the redo history.
        group: GroupId,
        /// The view that selects the last change.
        view: Option<ViewId>,
    },
    /// Sets a view's selection.
    Select(Dot),
    /// Sets the position at which a view's first visible line begins.
    Origin {
        /// The view to scroll.
        view: ViewId,
        /// Its first visible character.
        at: u64,
    },
    /// Adds a view with an empty selection at the start.
    ViewAdd(ViewId),
    /// Removes a view.
    ViewDel(ViewId),
    /// Renames the buffer.
    Name {
        /// The new name.
        name: String,
        /// The undo group, or `None` if the rename cannot be undone.
        group: Option<GroupId>,
    },
    /// Records which version the file on disk holds.
    Saved(Saved),
    /// Replaces one owner's layer of annotations; an empty list removes it.
    Annotate {
        /// The layer is removed when this attachment detaches.
        owner: AttachmentId,
        /// The layer's name, unique for its owner.
        layer: String,
        /// Sorted by `q0`.
        spans: Vec<Annotation>,
    },
    /// Sets or, with `None`, removes a setting of the buffer (`tab`, `indent`, `read-only`).
    Setting {
        /// Its key.
        key: String,
        /// Its value.
        value: Option<String>,
    },
    /// Removes a departed attachment's annotations and proposal ids. `Detach` cannot do that,
    /// because entries of different shards have no common order.
    Forget(AttachmentId),
}

/// The contents of a window, below its tag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Body {
    /// A buffer.
    Buffer(BufferId),
    /// A terminal.
    Term(TermId),
}

impl Body {
    /// Returns the buffer that holds its text.
    #[must_use]
    pub const fn text(self) -> BufferId {
        match self {
            Self::Buffer(buffer) => buffer,
            Self::Term(term) => term.text(),
        }
    }
}

/// Operations on a window.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WindowOp {
    /// First entry of the shard.
    Create {
        /// The buffer of its tag.
        tag: BufferId,
        /// Its contents.
        body: Body,
    },
    /// Replaces the window's body.
    Body(Body),
    /// Sets or, with `None`, removes a setting of the window (`owner`, `scroll`).
    Setting {
        /// Its key.
        key: String,
        /// Its value.
        value: Option<String>,
    },
}

/// Operations on the layout. Weights are relative heights or widths; only their ratios count.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LayoutOp {
    /// First entry of the shard.
    Create {
        /// The buffer of the top row.
        top: BufferId,
    },
    /// Adds a column.
    ColumnAdd {
        /// Its id.
        column: ColumnId,
        /// The buffer of its tag.
        tag: BufferId,
        /// Its index, from 0. An index past the end appends it.
        index: u32,
        /// Its width.
        weight: u32,
    },
    /// Removes a column that has no windows.
    ColumnDel(ColumnId),
    /// Moves a column to an index.
    ColumnMove {
        /// The column to move.
        column: ColumnId,
        /// Its index afterwards.
        index: u32,
    },
    /// Puts a window into a column.
    WindowAdd {
        /// A window that is not in any column yet.
        window: WindowId,
        /// The destination.
        column: ColumnId,
        /// Its index, from 0. An index past the end appends it.
        index: u32,
        /// Its height.
        weight: u32,
    },
    /// Takes a window out of its column.
    WindowDel(WindowId),
    /// Moves a window to an index of a column.
    WindowMove {
        /// The window to move.
        window: WindowId,
        /// The destination.
        column: ColumnId,
        /// Its index afterwards.
        index: u32,
        /// Its height.
        weight: u32,
    },
    /// Sets widths of columns.
    ColumnWeights(Vec<(ColumnId, u32)>),
    /// Sets heights of windows; 0 shows the tag alone.
    WindowWeights(Vec<(WindowId, u32)>),
    /// Reorders the windows of a column.
    Sort {
        /// The column to sort.
        column: ColumnId,
        /// Each of its windows once, in the new order.
        windows: Vec<WindowId>,
    },
    /// Sets the keyboard focus.
    Focus(Option<ViewId>),
}

/// Adjacent cells of a terminal line that have the same style.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TermRun {
    /// Its text; wide characters take two cells.
    pub text: String,
    /// Foreground, background and attributes, packed as [`crate::model::term::Style`] does.
    pub style: u64,
}

/// One line of a terminal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TermLine {
    /// Its runs, left to right.
    pub runs: Vec<TermRun>,
    /// Whether it continues on the next line.
    pub is_wrapped: bool,
}

/// Operations on a terminal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TermOp {
    /// First entry of the shard.
    Create {
        /// The width in cells.
        columns: u16,
        /// The height in cells.
        rows: u16,
        /// The command it runs.
        command: String,
    },
    /// Sets its size.
    Resize {
        /// The width in cells.
        columns: u16,
        /// The height in cells.
        rows: u16,
    },
    /// Replaces rows of the screen.
    Rows {
        /// The first row to replace, from 0.
        first: u16,
        /// The new lines.
        lines: Vec<TermLine>,
    },
    /// Adds lines to the scrollback, oldest first.
    Scrolled(Vec<TermLine>),
    /// Moves, shows or hides the cursor.
    Cursor {
        /// Row, from 0.
        row: u16,
        /// Column, from 0.
        column: u16,
        /// Whether the cursor is drawn.
        is_visible: bool,
    },
    /// Sets the mode bits, see [`crate::model::term::mode`].
    Modes(u64),
    /// Sets the title.
    Title(String),
    /// Sets the working directory.
    Cwd(String),
    /// Marks a prompt at an absolute line.
    Prompt(u64),
    /// Rings the bell.
    Bell,
    /// Records that the process has exited.
    Exit {
        /// Its exit code, or 128 plus the signal.
        code: i32,
    },
    /// Moves this many rows from the top of the screen to the scrollback, and adds blank rows
    /// below.
    Rolled(u16),
    /// Removes this many of the newest scrollback lines, because they will be rewrapped or the
    /// program has cleared them.
    Recalled(u64),
}

/// The kind of client behind an attachment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AttachmentKind {
    /// A user interface; it may lead.
    Ui,
    /// A tool or a command; it proposes.
    Tool,
}

/// The limits that `apply` enforces. They are fixed when a session is created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplyLimits {
    /// Undo bytes per buffer.
    pub undo_len: u64,
    /// Annotation spans per layer.
    pub annotation_count: u64,
    /// Scrollback lines per terminal.
    pub scrollback_count: u64,
}

/// A command or a Look, and the place where it was invoked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exec {
    /// Its id.
    pub id: ExecId,
    /// The attachment that invoked it.
    pub asked_by: AttachmentId,
    /// The view in which it was invoked.
    pub view: ViewId,
    /// That view's buffer.
    pub buffer: BufferId,
    /// The buffer's version at the time. Readers wait until they have it.
    pub version: Version,
    /// The position of the text in that version.
    pub at: Span,
    /// The command line, or the text to look for.
    pub text: String,
    /// The argument of a chord, or empty.
    pub argument: String,
    /// Whether it is a look (B3), not a command (B2).
    pub is_look: bool,
}

/// Operations on the metalog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MetaOp {
    /// First entry of a session.
    Genesis {
        /// Format of the log.
        format: u32,
        /// The limits that `apply` enforces.
        limits: ApplyLimits,
    },
    /// Second entry of a session.
    Identity(SessionId),
    /// Sets the session's label.
    Label(String),
    /// Creates a shard, led by SERVER at epoch 0 unless a grant follows.
    ShardNew(Shard),
    /// Deletes a shard.
    ShardDel(Shard),
    /// Adds an attachment.
    Attach {
        /// Its id.
        id: AttachmentId,
        /// Whether it is a UI or a tool.
        kind: AttachmentKind,
        /// Its name: a tool's id, or the program and host of a UI.
        name: String,
    },
    /// Removes an attachment and everything that it owns in the metalog.
    Detach(AttachmentId),
    /// Gives a shard a new leader.
    LeaseGrant {
        /// The leased shard.
        shard: Shard,
        /// The new leader.
        to: AttachmentId,
        /// The new epoch.
        epoch: Epoch,
        /// The shard's last entry at the time of the grant.
        head: Seq,
        /// The chain hash at `head`.
        chain: ChainHash,
    },
    /// Asks the holder to release a lease.
    LeaseRequest {
        /// The requested shard.
        shard: Shard,
        /// The requester.
        by: AttachmentId,
    },
    /// Records that the holder has released a lease.
    LeaseRelease {
        /// The released shard.
        shard: Shard,
        /// The shard's last entry under that lease.
        seq: Seq,
    },
    /// Returns a lease to the daemon.
    LeaseReclaim {
        /// The reclaimed shard.
        shard: Shard,
        /// The new epoch, in which SERVER leads.
        epoch: Epoch,
        /// The last accepted entry. Any later entries of the former holder are rejected.
        head: Seq,
        /// The chain hash at `head`.
        chain: ChainHash,
    },
    /// Refuses a request for a lease.
    LeaseRefuse {
        /// The requested shard.
        shard: Shard,
        /// The requester.
        by: AttachmentId,
    },
    /// Adds a plumb rule.
    RuleAdd {
        /// Its id.
        rule: RuleId,
        /// The rule is removed when this attachment detaches.
        owner: AttachmentId,
        /// The window that it applies to, or `None` for all windows.
        window: Option<WindowId>,
        /// The pattern that the plumbed text must match.
        pattern: String,
        /// The port that matches go to.
        port: String,
    },
    /// Removes a plumb rule.
    RuleDel(RuleId),
    /// Sets or, with `None`, removes a setting of the session.
    Setting {
        /// Its key; `tool.NAME.KEY` for a tool.
        key: String,
        /// Its value.
        value: Option<String>,
    },
    /// Shows a notice to the user.
    Notify {
        /// Its id.
        notice: NoticeId,
        /// The notice is removed when this attachment detaches.
        owner: AttachmentId,
        /// 0 debug, 1 information, 2 warning, 3 error.
        level: u8,
        /// The message.
        text: String,
    },
    /// Removes a notice.
    NotifyClear(NoticeId),
    /// Records that a process has started.
    ProcStart {
        /// Its id.
        process: ProcessId,
        /// The attachment that requested it.
        owner: AttachmentId,
        /// The command.
        command: String,
    },
    /// Records that a process has exited.
    ProcExit {
        /// The id from its `ProcStart`.
        process: ProcessId,
        /// Its exit code, or 128 plus the signal.
        code: i32,
    },
    /// Records a command or a Look.
    Exec(Box<Exec>),
    /// Records that a tool has claimed an execution for a limited time.
    Claim {
        /// The claimed execution.
        exec: ExecId,
        /// The tool.
        by: AttachmentId,
        /// The duration of the claim, in milliseconds.
        ms: u32,
    },
    /// A tool's request for permissions. Only stored sessions have it; see a tool's card.
    GrantAsked {
        /// The tool's name.
        tool: String,
        /// The SHA-256 hash of the component.
        sha256: [u8; 32],
        /// The requested permissions, one line each.
        wants: Vec<String>,
    },
    /// The user's answer to such a request.
    GrantDecided {
        /// The tool's name.
        tool: String,
        /// The SHA-256 hash of the component.
        sha256: [u8; 32],
        /// Whether the user granted them.
        is_granted: bool,
    },
    /// Offers a command to the tool that handles its window's commands. It runs as an ordinary
    /// command only if the tool declines.
    Offer(Box<Exec>),
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn the_chain_is_siphash_with_the_hash_before_as_its_key() {
        let chain = ChainHash::default().extend(b"one");
        // These come from another implementation, which matches the SipHash-2-4-128 reference
        // value.
        let zeros = "0".repeat(32);
        let one = String::from("b325b1cbda5d3bac6ec4575e9fdcd634") + &zeros;
        assert_eq!(chain.to_string(), one);
        let two = chain.extend(b"an entry of more than one word");
        let known = String::from("aa1b39ff501486d8c82a86b572abdabb") + &zeros;
        assert_eq!(two.to_string(), known);
        // The second half, which protocol 1 used, is ignored.
        let mut older = chain;
        older.0[16..].fill(7);
        assert_eq!(older.extend(b"an entry of more than one word"), two);
    }

    #[test]
    fn an_op_fits_only_shards_of_its_kind() {
        let shards = [
            Shard::Meta,
            Shard::Layout,
            Shard::Buffer(BufferId::new(1)),
            Shard::Window(WindowId::new(1)),
            Shard::Term(TermId::new(1)),
        ];
        let ops = [
            Op::Meta(MetaOp::NotifyClear(NoticeId::new(1))),
            Op::Layout(LayoutOp::Focus(None)),
            Op::Buffer(BufferOp::ViewAdd(ViewId::Top)),
            Op::Window(WindowOp::Body(Body::Buffer(BufferId::new(1)))),
            Op::Term(TermOp::Bell),
        ];
        for (i, op) in ops.iter().enumerate() {
            for (j, shard) in shards.iter().enumerate() {
                assert_eq!(op.fits(*shard), i == j, "{op:?} on {shard}");
            }
        }
    }

    #[test]
    fn a_chain_depends_on_every_entry_and_their_order() {
        let start = ChainHash::default();
        let ab = start.extend(b"a").extend(b"b");
        assert_ne!(ab, start.extend(b"b").extend(b"a"));
        assert_ne!(ab, start.extend(b"ab"));
    }
}
