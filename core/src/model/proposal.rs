//! Changes asked for by somebody who does not lead: accepted whole or refused whole.
//!
//! Edits name the version they were computed on and are carried forward through the edits since.
//! What follows edits (put, open, look) is asked of the daemon after they landed.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Deserializer, Serialize};

use crate::ids::{
    AttachmentId, BufferId, ColumnId, GroupId, ProposalId, Version, ViewId, WindowId,
};
use crate::model::entry::{Annotation, Origin, Saved};
use crate::text::Span;
use crate::text::edit::Splice;

/// What several leaders do with one proposal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Atomicity {
    /// All or nothing; refused when more than one party leads what it changes.
    #[default]
    All,
    /// Each buffer is decided on for itself, by whoever leads it, and so is what is about no
    /// buffer. An item of the outcome has the refusal of its part.
    Each,
}

/// A change to buffers and windows, asked of whoever leads them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// Who asks.
    pub author: AttachmentId,
    /// Increasing per author: a repeated id is not applied twice.
    pub id: ProposalId,
    /// What several leaders do with it.
    pub atomicity: Atomicity,
    /// In order; later edits of a buffer are in positions after the earlier ones.
    pub changes: Vec<Change>,
}

impl Proposal {
    /// Returns what the entries of this proposal carry.
    #[must_use]
    pub const fn origin(&self) -> Origin {
        Origin {
            author: self.author,
            id: self.id,
        }
    }

    /// Returns the proposal of some of its changes, named by their places, which are in order.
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
        /// Which.
        buffer: BufferId,
        /// The version that the positions are of; for a second edit of the same buffer in one
        /// proposal: the same version, the positions being those after the first edit.
        base: Version,
        /// Ordered and disjoint.
        splices: Vec<Splice>,
    },
    /// Sets a selection, in positions of the newest version.
    Select {
        /// Of which view.
        view: ViewId,
        /// Where; clamped to the text.
        at: Span,
    },
    /// Shows a buffer in a window, made if it has none, at an address.
    Show {
        /// Which.
        buffer: BufferId,
        /// A line number, `#n` or nothing.
        address: String,
    },
    /// Replaces a layer of the author's annotations.
    Annotate {
        /// Of which buffer.
        buffer: BufferId,
        /// The version that the positions are of.
        base: Version,
        /// Which layer.
        layer: String,
        /// Its spans; none clears it.
        spans: Vec<Annotation>,
    },
    /// Sets the text of a scratch window, found by name or made.
    Board {
        /// Its name.
        name: String,
        /// Its whole text.
        text: String,
        /// Where it is made; the last column if none.
        column: Option<ColumnId>,
    },
    /// Appends to a scratch window (`DIR/+Errors`, `+Recovered`), found by name or made.
    Append {
        /// Its name.
        name: String,
        /// What is appended.
        text: String,
    },
    /// A named segment of a window's tag; an empty text removes it.
    TagSegment {
        /// Which window.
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
    /// Puts a buffer, unless others edited it since `version`.
    Put {
        /// Which.
        buffer: BufferId,
        /// The version that the author saw, before this proposal's own edits.
        version: Version,
    },
    /// Reads a buffer's file again, if the buffer is clean.
    GetIfClean(BufferId),
    /// Closes a window whose buffer is clean or shown elsewhere.
    Close(WindowId),
    /// Looks a text up in a window, as B3 does.
    Look {
        /// Where.
        window: WindowId,
        /// What.
        text: String,
    },
    /// The daemon wrote or read a file: what the leader's `Saved` entry says.
    Saved {
        /// Which buffer.
        buffer: BufferId,
        /// What is on disk.
        saved: Saved,
    },
    /// Renames a buffer.
    Name {
        /// Which.
        buffer: BufferId,
        /// Its new name.
        name: String,
    },
    /// Undoes a group, which must be the latest of the buffer: an Undo over several buffers comes
    /// to a buffer that another party leads.
    Undo {
        /// Which buffer.
        buffer: BufferId,
        /// Which group.
        group: GroupId,
    },
    /// Redoes a group, which must be the one undone last in the buffer.
    Redo {
        /// Which buffer.
        buffer: BufferId,
        /// Which group.
        group: GroupId,
    },
}

/// The base of what was computed on a version that the log does not have: whoever leads refuses it
/// as stale, if it did not land before.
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

    /// Returns the buffer whose leader decides; none when the leader of the layout does.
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
            | Self::Redo { buffer, .. } => Some(*buffer),
            Self::Select { .. }
            | Self::Show { .. }
            | Self::Board { .. }
            | Self::Append { .. }
            | Self::TagSegment { .. }
            | Self::Open { .. }
            | Self::Close(_)
            | Self::Look { .. } => None,
        }
    }

    /// Returns whether it is done outside the logs, after the edits landed.
    #[must_use]
    pub const fn is_follow_up(&self) -> bool {
        matches!(
            self,
            Self::Put { .. } | Self::GetIfClean(_) | Self::Open { .. } | Self::Look { .. }
        )
    }
}

/// Where one change ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Landed {
    /// The buffer it was about or made.
    pub buffer: Option<BufferId>,
    /// That buffer's version afterwards.
    pub version: Version,
    /// The window it was about or made.
    pub window: Option<WindowId>,
    /// Why a change that follows the edits was not carried out; why this part of a proposal was
    /// refused that is decided on for each buffer.
    pub refusal: Option<Refusal>,
}

/// Why a proposal, or one change after its edits, was refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// An edit overlaps what was changed since its base.
    #[error(
        "the edit of #{},#{} overlaps a later change of buffer {buffer} (now version {version}); \
         compute it again", .at.q0, .at.q1
    )]
    Conflict {
        /// In which buffer.
        buffer: BufferId,
        /// Its version now.
        version: Version,
        /// The span of the edit.
        at: Span,
    },
    /// The base is older than what is kept, or newer than what there is.
    #[error(
        "computed on a version of buffer {buffer} that is not kept (now version {version}); read \
         it again"
    )]
    Stale {
        /// Of which buffer.
        buffer: BufferId,
        /// Its version now.
        version: Version,
    },
    /// No such buffer, window or view.
    #[error("{0} does not exist")]
    NotFound(String),
    /// A span is outside its text, or out of order.
    #[error("out of range: {0}")]
    OutOfRange(String),
    /// More than one party leads what it changes.
    #[error(
        "the proposal changes shards that have different leaders; send a separate proposal for each"
    )]
    SplitLeadership,
    /// The leader is away or changing; the same proposal may be sent again.
    #[error("{0}; try again")]
    Retry(String),
    /// Not allowed to the author.
    #[error("not granted: {0}")]
    NotGranted(String),
    /// Something else, in words for the user.
    #[error("{0}")]
    Refused(String),
    /// The group is not next in the buffer: it was changed since.
    #[error("buffer {buffer} has changed in the meantime (now version {version})")]
    Diverged {
        /// Which buffer.
        buffer: BufferId,
        /// Its version now.
        version: Version,
    },
    /// More than one buffer, or leader, refuses: what each of them says. For edits: each buffer
    /// whose edit must be computed again, with its version now.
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
    /// Returns what several refusals are together; none of none. What is said twice counts once.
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

/// How a proposal ended: one item a change, in order, or why nothing happened.
pub type Outcome = Result<Vec<Landed>, Refusal>;

/// Returns whether an author may ask again for something that was put off.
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

/// The outcomes of a proposal's parts, as they come.
#[derive(Clone, Debug)]
pub struct Parts {
    /// By place in the whole proposal.
    items: Vec<Option<Landed>>,
    refusals: Vec<Refusal>,
    has_landed: bool,
}

impl Parts {
    /// Returns the parts of a proposal of `count` changes, none of them decided on.
    #[must_use]
    pub fn new(count: usize) -> Self {
        Self {
            items: vec![None; count],
            refusals: Vec::new(),
            has_landed: false,
        }
    }

    /// Notes how one part ended: the changes at `at`, about `places` as they are now.
    pub fn note(&mut self, at: &[usize], places: Vec<Landed>, outcome: Outcome) {
        let (landed, refusal) = match outcome {
            Ok(landed) => (landed, None),
            Err(refusal) => (Vec::new(), Some(refusal)),
        };
        self.has_landed |= refusal.is_none();
        // Another party's outcome may be shorter than what it was asked.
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

    /// Returns whether every change is decided on.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.items.iter().all(Option::is_some)
    }

    /// Returns how the proposal ended: one item a change, those of refused parts with the refusal;
    /// a refusal when no part landed.
    ///
    /// # Errors
    /// What all parts were refused for.
    pub fn outcome(self) -> Outcome {
        let items = self.items.into_iter().map(Option::unwrap_or_default);
        match Refusal::of_all(self.refusals) {
            Some(refusal) if !self.has_landed => Err(refusal),
            _ => Ok(items.collect()),
        }
    }
}

/// Returns what a refusal of several buffers says of one of them; all of it, if nothing.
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
        let bytes = postcard::to_allocvec(&one).unwrap();
        assert_eq!(postcard::from_bytes::<Refusal>(&bytes), Ok(one.clone()));
        let two = Refusal::Several(vec![one.clone()]);
        let bytes = postcard::to_allocvec(&two).unwrap();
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
