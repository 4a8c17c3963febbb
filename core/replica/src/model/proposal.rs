//! Proposals: changes that a follower asks a leader to make, and their outcomes.
//!
//! An edit names the version that it was computed on, and is rebased over later edits. Follow-up
//! work (put, open, look) is requested from the daemon after the edits have been applied.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Deserializer, Serialize};

use crate::ids::{
    AttachmentId, BufferId, ColumnId, GroupId, ProposalId, TermId, Version, ViewId, WindowId,
};
use crate::model::comparison::{Comparing, Mode};
use crate::model::dock_order::DockOrder;
use crate::model::entry::{Annotation, Origin, Saved};
use crate::model::panel::Docking;
use crate::model::records::Setting;
use crate::text::Span;
use crate::text::edit::Splice;

/// Whether a proposal may be applied in part.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Atomicity {
    /// All or nothing. The proposal is refused if its shards have different leaders.
    #[default]
    All,
    /// Each buffer's leader decides on its changes separately, and changes without a buffer are
    /// separate too. Each item of the outcome carries the refusal of its part, if any.
    Each,
}

/// A request to the leaders of buffers and windows to change them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// The attachment that sent it.
    pub author: AttachmentId,
    /// Increases with each proposal of an author. A repeated id is not applied twice.
    pub id: ProposalId,
    /// Whether it may be applied in part.
    pub atomicity: Atomicity,
    /// In order. The positions of an edit refer to the text after the earlier edits.
    pub changes: Vec<Change>,
}

impl Proposal {
    /// Returns the origin that marks this proposal's entries.
    #[must_use]
    pub const fn origin(&self) -> Origin {
        Origin {
            author: self.author,
            id: self.id,
        }
    }

    /// Returns the buffer and the group that its edit reacts to, if it is a reaction.
    #[must_use]
    pub fn reaction(&self) -> Option<(BufferId, GroupId)> {
        match self.changes.as_slice() {
            [Change::Edit { buffer, .. }, Change::ReactTo(id, group)] if buffer == id => {
                Some((*id, *group))
            }
            _ => None,
        }
    }

    /// Returns a proposal with only the changes at these ascending indexes.
    #[must_use]
    pub fn part(&self, at: &[usize]) -> Self {
        Self {
            author: self.author,
            id: self.id,
            atomicity: self.atomicity,
            changes: at.iter().map(|i| self.changes[*i].clone()).collect(),
        }
    }
}

/// One change of a proposal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Edits a buffer.
    Edit {
        /// The buffer to edit.
        buffer: BufferId,
        /// The version that the positions refer to. Later edits of the buffer in the same proposal
        /// repeat this version, but use positions after the earlier edits.
        base: Version,
        /// Ordered and disjoint.
        splices: Vec<Splice>,
    },
    /// Sets a selection, in positions of the newest version.
    Select {
        /// The view whose selection is set.
        view: ViewId,
        /// The selection, which is clamped to the text.
        at: Span,
    },
    /// Shows a buffer at an address, in a new window if it has none.
    Show {
        /// The buffer to show.
        buffer: BufferId,
        /// A line number, `#n` or nothing.
        address: String,
    },
    /// Replaces a layer of the author's annotations.
    Annotate {
        /// The buffer to annotate.
        buffer: BufferId,
        /// The version that the positions refer to.
        base: Version,
        /// The layer's name.
        layer: String,
        /// The new annotations. An empty list removes the layer.
        spans: Vec<Annotation>,
    },
    /// Sets the text of a scratch window, creating it if needed.
    Board {
        /// Its name.
        name: String,
        /// Its whole text.
        text: String,
        /// The column for a new window; by default the last one.
        column: Option<ColumnId>,
    },
    /// Appends to a scratch window such as `DIR/+Errors`, creating it if needed.
    Append {
        /// Its name.
        name: String,
        /// The text to append.
        text: String,
    },
    /// Sets a named segment of a window's tag. An empty text removes it.
    TagSegment {
        /// The window whose tag shows it.
        window: WindowId,
        /// The segment's name.
        name: String,
        /// Its text.
        text: String,
    },
    /// Opens a file or directory and shows it.
    Open {
        /// An absolute path.
        path: String,
        /// A line number, `#n` or nothing.
        address: String,
    },
    /// Like `Open`, beside the panel, console or terminal that has the keyboard, which keeps it.
    OpenBeside { path: String, address: String },
    /// Saves a buffer, unless others have edited it since `version`.
    Put {
        /// The buffer to save.
        buffer: BufferId,
        /// The version that the author saw, before this proposal's own edits.
        version: Version,
    },
    /// Reads a buffer's file again, if the buffer is clean.
    GetIfClean(BufferId),
    /// Closes a window whose buffer is clean or shown elsewhere.
    Close(WindowId),
    /// Runs Look in a window, as B3 does.
    Look {
        /// The window to start in.
        window: WindowId,
        /// The text to look for.
        text: String,
    },
    /// Asks the leader to record that the daemon has written or read a file.
    Saved {
        /// The file's buffer.
        buffer: BufferId,
        /// The state of the file.
        saved: Saved,
    },
    /// Renames a buffer.
    Name {
        /// The buffer to rename.
        buffer: BufferId,
        /// Its new name.
        name: String,
    },
    /// Undoes a buffer's latest group. An Undo that spans several buffers sends this for each one
    /// that has another leader.
    Undo {
        /// The buffer to change.
        buffer: BufferId,
        /// The group to undo.
        group: GroupId,
    },
    /// Redoes a group, which must be the one undone last in the buffer.
    Redo {
        /// The buffer to change.
        buffer: BufferId,
        /// The group to redo.
        group: GroupId,
    },
    /// Follows an edit of this buffer, and puts it into an undo group of its author.
    JoinGroup(BufferId, Joining),
    /// Docks a scratch buffer, which an earlier change of the same proposal may create.
    Dock(TopRow, DockOrder),
    /// Opens the console whose field the order names.
    OpenConsole(TopRow, DockOrder),
    /// From the daemon: sets or removes a buffer's setting.
    Set(BufferId, Setting),
    /// From the daemon: deletes a buffer unless it is shown or modified. Propose it alone.
    Unload(BufferId),
    /// From the daemon: opens a comparison. Propose it alone.
    Compare(TopRow, Box<Comparing>),
    /// From the daemon: closes a UI's comparison of this name, or for `SERVER` all of them.
    EndComparison(TopRow, AttachmentId, String),
    /// From the daemon: gives a terminal a window, without moving the focus.
    AddTerminal(TopRow, TermId),
    /// From the daemon: closes a window that another session has taken over with its text at this
    /// version, unless that text has been edited since.
    Surrender(WindowId, Version),
    /// Follows an edit of this buffer that reacts to the edits of a group, and puts it into their
    /// undo step.
    ReactTo(BufferId, GroupId),
}

/// The buffer of the top row. A change to the layout names it to go to that buffer's leader.
pub type TopRow = BufferId;

/// The place of a proposed edit among its author's earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Joining {
    pub(crate) group: GroupId,
    /// Whether it continues its author's text, and so stays before other insertions there.
    pub(crate) is_continued: bool,
}

/// The base of a change that was computed on a version that is not in the log. The leader refuses
/// it as stale, unless it has already been applied.
pub const NO_VERSION: Version = Version::new(u64::MAX);

impl Change {
    /// Returns the buffer and the version on which the change was computed, if there is one.
    pub const fn base_mut(&mut self) -> Option<(BufferId, &mut Version)> {
        match self {
            Self::Edit { buffer, base, .. } | Self::Annotate { buffer, base, .. } => {
                Some((*buffer, base))
            }
            Self::Put { buffer, version } => Some((*buffer, version)),
            _ => None,
        }
    }

    /// Returns the buffer whose leader decides, or `None` if the change alone does not determine
    /// one.
    #[must_use]
    pub const fn buffer(&self) -> Option<BufferId> {
        match self {
            Self::Edit { buffer, .. }
            | Self::Annotate { buffer, .. }
            | Self::Put { buffer, .. }
            | Self::GetIfClean(buffer)
            | Self::Saved { buffer, .. }
            | Self::Name { buffer, .. }
            | Self::Undo { buffer, .. }
            | Self::Redo { buffer, .. }
            | Self::JoinGroup(buffer, _)
            | Self::ReactTo(buffer, _)
            | Self::Dock(buffer, _)
            | Self::OpenConsole(buffer, _)
            | Self::Set(buffer, _)
            | Self::Unload(buffer)
            | Self::Compare(buffer, _)
            | Self::EndComparison(buffer, ..)
            | Self::AddTerminal(buffer, _) => Some(*buffer),
            Self::Select { .. }
            | Self::Show { .. }
            | Self::Board { .. }
            | Self::Append { .. }
            | Self::TagSegment { .. }
            | Self::Open { .. }
            | Self::OpenBeside { .. }
            | Self::Close(_)
            | Self::Surrender(..)
            | Self::Look { .. } => None,
        }
    }

    /// Returns the window that it closes.
    pub(crate) const fn closed_window(&self) -> Option<WindowId> {
        match self {
            Self::Close(window) | Self::Surrender(window, _) => Some(*window),
            _ => None,
        }
    }

    /// Returns the panel or console that it docks.
    #[must_use]
    pub fn docking(&self) -> Option<Docking<'_>> {
        match self {
            Self::Dock(_, order) | Self::OpenConsole(_, order) => order.docking(),
            _ => None,
        }
    }

    /// Returns whether it opens a panel or a comparison that takes the keyboard.
    #[must_use]
    pub fn takes_focus(&self) -> bool {
        match self {
            Self::Compare(_, comparing) => comparing.mode == Mode::Focus,
            _ => self.docking().is_some_and(|it| it.takes_focus),
        }
    }

    /// Returns whether only the daemon may propose it.
    pub(crate) const fn is_daemons(&self) -> bool {
        matches!(
            self,
            Self::Set(..)
                | Self::Unload(_)
                | Self::Compare(..)
                | Self::EndComparison(..)
                | Self::AddTerminal(..)
                | Self::Surrender(..)
        )
    }

    /// Returns whether it is carried out outside the logs, after the edits have been applied.
    #[must_use]
    pub(crate) const fn is_follow_up(&self) -> bool {
        matches!(
            self,
            Self::Put { .. }
                | Self::GetIfClean(_)
                | Self::Open { .. }
                | Self::OpenBeside { .. }
                | Self::Look { .. }
        )
    }
}

/// The result of one change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Landed {
    /// The buffer that it affected or created.
    pub buffer: Option<BufferId>,
    /// That buffer's version afterwards.
    pub version: Version,
    /// The window that it affected or created.
    pub window: Option<WindowId>,
    /// The reason why this follow-up, or this part of an [`Atomicity::Each`] proposal, was refused.
    pub refusal: Option<Refusal>,
}

/// The reason why a proposal or one of its changes was refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// An edit overlaps a change that was made after its base.
    #[error(
        "the edit of #{},#{} overlaps a later change of buffer {buffer} (now version {version}); \
         compute it again", .at.q0, .at.q1
    )]
    Conflict {
        /// The buffer with the conflict.
        buffer: BufferId,
        /// Its current version.
        version: Version,
        /// The span of the edit.
        at: Span,
    },
    /// The base version is no longer retained, or does not exist yet.
    #[error(
        "computed on a version of buffer {buffer} that is not kept (now version {version}); read \
         it again"
    )]
    Stale {
        /// The buffer to read again.
        buffer: BufferId,
        /// Its current version.
        version: Version,
    },
    /// No such buffer, window or view.
    #[error("{0} does not exist")]
    NotFound(String),
    /// A span is outside its text, or out of order.
    #[error("out of range: {0}")]
    OutOfRange(String),
    /// The affected shards have different leaders.
    #[error(
        "the proposal changes shards that have different leaders; send a separate proposal for each"
    )]
    SplitLeadership,
    /// The leader is disconnected or changing. The same proposal may be sent again.
    #[error("{0}; try again")]
    Retry(String),
    /// The author lacks a permission.
    #[error("not granted: {0}")]
    NotGranted(String),
    /// Any other reason, as a message for the user.
    #[error("{0}")]
    Refused(String),
    /// The group is not the next to undo or redo, because the buffer has changed since.
    #[error("buffer {buffer} has changed in the meantime (now version {version})")]
    Diverged {
        /// The changed buffer.
        buffer: BufferId,
        /// Its current version.
        version: Version,
    },
    /// The refusals of several buffers or leaders. For edits, it lists every buffer whose edit must
    /// be computed again, with its current version.
    #[error("{}", Vec::from_iter(.0.iter().map(ToString::to_string)).join("; also "))]
    Several(#[serde(deserialize_with = "not_nested")] Vec<Self>),
}

/// Decodes every [`Refusal`] but `Several`. Input must not nest refusals, because each level would
/// use the decoder's stack.
#[derive(Deserialize)]
#[serde(remote = "Refusal")]
enum Plain {
    Conflict {
        buffer: BufferId,
        version: Version,
        at: Span,
    },
    Stale {
        buffer: BufferId,
        version: Version,
    },
    NotFound(String),
    OutOfRange(String),
    SplitLeadership,
    Retry(String),
    NotGranted(String),
    Refused(String),
    Diverged {
        buffer: BufferId,
        version: Version,
    },
}

fn not_nested<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Refusal>, D::Error> {
    #[derive(Deserialize)]
    struct Item(#[serde(with = "Plain")] Refusal);

    let items = Vec::<Item>::deserialize(deserializer)?;
    Ok(items.into_iter().map(|Item(refusal)| refusal).collect())
}

impl Refusal {
    /// Combines refusals into one, without duplicates. Returns `None` if there are none.
    #[must_use]
    pub fn of_all(refusals: impl IntoIterator<Item = Self>) -> Option<Self> {
        let mut all: Vec<Self> = Vec::new();
        let flat = refusals.into_iter().flat_map(|refusal| match refusal {
            Self::Several(inside) => inside,
            refusal => vec![refusal],
        });
        for refusal in flat {
            if !all.contains(&refusal) {
                all.push(refusal);
            }
        }
        if all.len() > 1 {
            return Some(Self::Several(all));
        }
        all.pop()
    }
}

/// A proposal's result: one item for each change, in order, or the reason why none was applied.
pub type Outcome = Result<Vec<Landed>, Refusal>;

/// Returns whether any part was refused only temporarily, so that the author may retry.
#[must_use]
pub fn is_put_off(outcome: &Outcome) -> bool {
    let is_retry = |refusal: &Refusal| match refusal {
        Refusal::Retry(_) => true,
        Refusal::Several(all) => all.iter().any(|one| matches!(one, Refusal::Retry(_))),
        _ => false,
    };
    match outcome {
        Ok(items) => items.iter().flat_map(|it| &it.refusal).any(is_retry),
        Err(refusal) => is_retry(refusal),
    }
}

/// Collects the outcomes of a proposal's parts.
#[derive(Clone, Debug)]
pub struct Parts {
    /// Indexed like the changes of the whole proposal.
    items: Vec<Option<Landed>>,
    refusals: Vec<Refusal>,
    has_landed: bool,
}

impl Parts {
    /// Returns an empty collection for a proposal of `count` changes.
    #[must_use]
    pub fn new(count: usize) -> Self {
        Self {
            items: vec![None; count],
            refusals: Vec::new(),
            has_landed: false,
        }
    }

    /// Records the outcome of the changes at the indexes `at`. `places` supplies the current buffer
    /// and version for each change that has no item in the outcome.
    pub fn note(&mut self, at: &[usize], places: Vec<Landed>, outcome: Outcome) {
        let (landed, refusal) = match outcome {
            Ok(landed) => (landed, None),
            Err(refusal) => (Vec::new(), Some(refusal)),
        };
        self.has_landed |= refusal.is_none();
        // Another leader may return fewer items than it was sent changes.
        let missing = places.into_iter().skip(landed.len()).map(|mut place| {
            place.refusal = refusal.as_ref().map(|refusal| about(refusal, place.buffer));
            place
        });
        let landed: Vec<Landed> = landed.into_iter().chain(missing).collect();
        for (i, landed) in at.iter().zip(landed) {
            self.items[*i] = Some(landed);
        }
        self.refusals.extend(refusal);
    }

    /// Returns whether every change has an outcome.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.items.iter().all(Option::is_some)
    }

    /// Returns one item for each change. The items of refused parts carry their refusals.
    ///
    /// # Errors
    /// The combined refusals, if no part was applied.
    pub fn outcome(self) -> Outcome {
        let items = self.items.into_iter().map(Option::unwrap_or_default);
        match Refusal::of_all(self.refusals) {
            Some(refusal) if !self.has_landed => Err(refusal),
            _ => Ok(items.collect()),
        }
    }
}

/// Returns the part of a combined refusal that concerns a buffer, or all of it if no part does.
fn about(refusal: &Refusal, buffer: Option<BufferId>) -> Refusal {
    let Refusal::Several(all) = refusal else {
        return refusal.clone();
    };
    let is_about = |refusal: &&Refusal| match refusal {
        Refusal::Conflict { buffer: of, .. }
        | Refusal::Stale { buffer: of, .. }
        | Refusal::Diverged { buffer: of, .. } => Some(*of) == buffer,
        _ => false,
    };
    let found = Refusal::of_all(all.iter().filter(is_about).cloned());
    found.unwrap_or_else(|| refusal.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_inside_refusals_are_no_refusal() {
        let one = Refusal::Several(vec![Refusal::SplitLeadership]);
        let bytes = postcard::to_vec(&one).unwrap();
        assert_eq!(postcard::from_bytes::<Refusal>(&bytes), Ok(one.clone()));
        let two = Refusal::Several(vec![one.clone()]);
        let bytes = postcard::to_vec(&two).unwrap();
        assert!(postcard::from_bytes::<Refusal>(&bytes).is_err());
        // Ten is the number of the variant, one the length of its list.
        let deep = [10, 1].repeat(4 << 20);
        assert!(postcard::from_bytes::<Refusal>(&deep).is_err());
        let other = Refusal::Retry("later".into());
        let flat = Refusal::of_all([one, Refusal::SplitLeadership, other.clone()]);
        let want = Refusal::Several(vec![Refusal::SplitLeadership, other]);
        assert_eq!(flat, Some(want));
    }

    fn place(buffer: u64, version: u64) -> Landed {
        Landed {
            buffer: Some(BufferId::new(buffer)),
            version: Version::new(version),
            ..Landed::default()
        }
    }

    fn stale(buffer: u64) -> Refusal {
        Refusal::Stale {
            buffer: BufferId::new(buffer),
            version: Version::new(9),
        }
    }

    #[test]
    fn several_refusals_are_one_message() {
        let both = Refusal::Several(vec![Refusal::Retry("a".into()), stale(1)]).to_string();
        assert!(both.starts_with("a; try again; also computed on a version of buffer 1 "));
    }

    #[test]
    fn items_are_in_the_order_of_the_changes_and_name_their_own_refusal() {
        let mut parts = Parts::new(4);
        let both = Refusal::Several(vec![stale(1), stale(2)]);
        parts.note(&[0, 2], vec![place(1, 9), place(2, 9)], Err(both));
        assert!(!parts.is_complete());
        let landed = vec![place(3, 4), place(3, 4)];
        parts.note(&[1, 3], vec![place(3, 3); 2], Ok(landed));
        assert!(parts.is_complete());
        let items = parts.outcome().unwrap();
        let buffers = items.iter().map(|item| item.buffer.unwrap().raw());
        assert!(buffers.eq([1, 3, 2, 3]));
        assert_eq!(items[0].refusal, Some(stale(1)));
        assert_eq!(items[1], place(3, 4));
        assert_eq!(items[2].refusal, Some(stale(2)));
    }

    #[test]
    fn a_proposal_of_which_nothing_landed_is_refused() {
        let mut parts = Parts::new(2);
        parts.note(&[0], vec![place(1, 9)], Err(stale(1)));
        parts.note(&[1], vec![place(2, 9)], Err(stale(2)));
        let both = Refusal::Several(vec![stale(1), stale(2)]);
        assert_eq!(parts.outcome(), Err(both));
    }

    #[test]
    fn an_outcome_that_is_too_short_or_too_long_decides_on_its_own_changes_only() {
        let mut parts = Parts::new(3);
        parts.note(&[0, 1], vec![place(1, 9), place(2, 9)], Ok(Vec::new()));
        parts.note(&[2], vec![place(3, 9)], Ok(vec![place(4, 1); 5]));
        assert!(parts.is_complete());
        let want = vec![place(1, 9), place(2, 9), place(4, 1)];
        assert_eq!(parts.outcome(), Ok(want));
    }
}
