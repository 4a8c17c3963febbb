//! One item of pending input, and the stages that it goes through.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, ProposalId, Seq, Shard, ViewId};
use crate::model::proposal::Change;
use crate::replica::anchor::Anchor;
use crate::replica::client::{private_recovery, recovery};
use crate::replica::node::Node;
use crate::replica::recovered::{Part, parts};
use crate::replica::views::Run;
use crate::text::Span;

/// An input of the user's, as far as the queue needs to understand it.
pub trait Task {
    /// Returns how the task is ordered and delivered.
    fn role(&self) -> Role;

    /// Returns the text that would be lost if the task were dropped.
    fn text(&self) -> Option<&str>;

    /// Returns whether it must stay in order with other uses of the clipboard, in any buffer.
    fn uses_clipboard(&self) -> bool;

    /// Absorbs the next task at the same selections, if one step can do both. Returns whether it
    /// did.
    fn merge(&mut self, next: &Self) -> bool;
}

/// The kinds of task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Role {
    /// Changes the text at the view's selections.
    Edit,
    /// Only reads or moves the view's selections.
    Motion,
    /// Waits for earlier edits to all buffers, so that no save overtakes a key.
    Command,
    /// Waits until this UI leads the buffer.
    Lease,
}

#[derive(Debug)]
pub(super) struct Step<T> {
    pub(super) buffer: BufferId,
    pub(super) view: ViewId,
    pub(super) run: Run,
    pub(super) stage: Stage<T>,
    /// Recorded here because a step can outlive its buffer.
    pub(super) is_private: bool,
}

#[derive(Debug)]
pub(super) enum Stage<T> {
    /// The task has not had its turn.
    Queued(T),
    /// Tasks have made the edits of the buffer's draft.
    Drafted(Box<Drafted>, Delivery),
    /// The text could not be applied, and this change adds it to `+Recovered`.
    Recovering(String, Change, Delivery),
}

/// The progress of the proposal that carries a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    Unsent,
    Sent(ProposalId),
    /// The daemon has stored it, but this replica may not have its entry yet.
    Accepted(ProposalId),
    /// It cannot be delivered, and its draft is about to be discarded.
    Refused,
}

/// The delivery of a draft, whose edits the node keeps.
#[derive(Debug)]
pub(super) struct Drafted {
    /// The text to recover if the edits never reach the log.
    pub(super) text: String,
    /// How many strokes, and how many bytes of `text`, the last proposal carried.
    pub(super) sent_count: usize,
    pub(super) sent_len: usize,
    /// How often the leader did not have the version that they were proposed on.
    pub(super) stale_count: u8,
    /// Places of the draft in a text that a snapshot has replaced, and where they are now.
    pub(super) landmarks: Option<(Vec<Span>, Anchor<Vec<Span>>)>,
}

impl<T: Task> Step<T> {
    /// Returns `None` for a step that no longer acts on its buffer.
    pub(super) fn role(&self) -> Option<Role> {
        match &self.stage {
            Stage::Queued(task) => Some(task.role()),
            Stage::Drafted(..) => Some(Role::Edit),
            Stage::Recovering(..) => None,
        }
    }

    pub(super) fn acts_at_selections(&self) -> bool {
        matches!(self.task().map(Task::role), Some(Role::Edit | Role::Motion))
    }

    pub(super) const fn is_draft(&self) -> bool {
        matches!(self.stage, Stage::Drafted(..))
    }

    /// Returns how many strokes of its draft are on their way to the leader.
    pub(super) fn sent_count(&self) -> usize {
        match &self.stage {
            Stage::Drafted(drafted, _) if self.proposal().is_some() => drafted.sent_count,
            _ => 0,
        }
    }

    pub(super) const fn task(&self) -> Option<&T> {
        match &self.stage {
            Stage::Queued(task) => Some(task),
            Stage::Drafted(..) | Stage::Recovering(..) => None,
        }
    }

    pub(super) fn text(&self) -> &str {
        match &self.stage {
            Stage::Queued(task) => task.text().unwrap_or_default(),
            Stage::Drafted(drafted, _) => &drafted.text,
            Stage::Recovering(text, ..) => text,
        }
    }

    pub(super) const fn proposal(&self) -> Option<ProposalId> {
        match self.stage {
            Stage::Drafted(_, Delivery::Sent(id) | Delivery::Accepted(id))
            | Stage::Recovering(_, _, Delivery::Sent(id)) => Some(id),
            _ => None,
        }
    }

    pub(super) fn is_private(&self, node: &Node) -> bool {
        self.is_private || node.state().is_private(self.buffer)
    }

    /// Returns the steps that add text, which was meant for the same buffer, to `+Recovered`.
    pub(super) fn recoveries(&self, node: &Node, text: &str) -> Vec<Self> {
        let name = node.state().shown_name(self.buffer);
        let is_private = self.is_private(node);
        let stages = Stage::recoveries(node.state().directory_for(name), name, text, is_private);
        let step = |stage| Self {
            stage,
            is_private,
            ..*self
        };
        stages.into_iter().map(step).collect()
    }

    /// Returns whether the step's entry is in the buffer, where no takeover can remove it.
    pub(super) fn has_arrived(&self, node: &Node) -> bool {
        match self.stage {
            Stage::Drafted(_, Delivery::Sent(id)) => {
                // If this UI was the leader, the daemon may yet reject the entry.
                let log = node.log().after(Shard::Buffer(self.buffer), Seq::default());
                let mut own = log.filter(|record| record.entry.attachment == node.attachment());
                let buffer = node.state().buffer(self.buffer);
                buffer.is_some_and(|buffer| buffer.accepted(node.attachment()) == Some(id))
                    && !own.any(|record| record.entry.origin.is_some_and(|it| it.id == id))
            }
            Stage::Drafted(_, Delivery::Accepted(_)) => !self.is_missing(node),
            _ => false,
        }
    }

    /// Returns whether the buffer lacks the step's entry, and could still get it.
    pub(super) fn is_missing(&self, node: &Node) -> bool {
        let (author, buffer) = (node.attachment(), node.state().buffer(self.buffer));
        self.proposal().zip(buffer).is_some_and(|(id, buffer)| {
            AttachmentId::issuer_of(id.raw()) == author && buffer.accepted(author) < Some(id)
        })
    }
}

impl<T> Stage<T> {
    /// Returns the stages that add `text`, typed for `target`, to a directory's `+Recovered`.
    pub(super) fn recoveries(
        directory: &str,
        target: &str,
        text: &str,
        is_private: bool,
    ) -> Vec<Self> {
        let stage = |Part { target, text }| {
            let change = if is_private {
                private_recovery(directory, &target, text)
            } else {
                recovery(directory, &target, text)
            };
            Self::Recovering(text.into(), change, Delivery::Unsent)
        };
        parts(target, text).into_iter().map(stage).collect()
    }
}

impl Drafted {
    pub(super) const fn new(text: String) -> Self {
        Self {
            text,
            sent_count: 0,
            sent_len: 0,
            stale_count: 0,
            landmarks: None,
        }
    }
}
