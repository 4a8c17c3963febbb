//! One item of pending input, and the stages that it goes through.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use crate::canary::{self, InputCanary};
use crate::editing::{Plan, Selections};
use crate::ids::{AttachmentId, BufferId, GroupId, ProposalId, Seq, Shard, ViewId};
use crate::model::proposal::Change;
use crate::replica::anchor::{Anchor, Gravity};
use crate::replica::client::{private_recovery, recovery};
use crate::replica::node::Node;
use crate::replica::views::Run;
use crate::text::edit::Splice;
use crate::text::{Span, Text};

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
    /// The task has made a plan for another leader.
    Planned(Box<Planned>, Delivery),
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
}

/// A plan that can be proposed again on later versions, so that its task runs only once.
#[derive(Debug)]
pub(super) struct Planned {
    /// The text that the plan was made for.
    base: Text,
    splices: Vec<Splice>,
    starts: Anchor<Vec<Span>>,
    group: GroupId,
    /// The selections once the splices are applied.
    selections: Anchor<Selections>,
    /// The same, as first anchored.
    planned_selections: Anchor<Selections>,
    /// The text to recover if they never are.
    pub(super) text: String,
    /// How often the leader did not have the version that the plan was proposed on.
    pub(super) stale_count: u8,
}

impl<T: Task> Step<T> {
    /// Returns `None` for a step that no longer acts on its buffer.
    pub(super) fn role(&self) -> Option<Role> {
        match &self.stage {
            Stage::Queued(task) => Some(task.role()),
            Stage::Planned(..) => Some(Role::Edit),
            Stage::Recovering(..) => None,
        }
    }

    pub(super) fn acts_at_selections(&self) -> bool {
        matches!(self.role(), Some(Role::Edit | Role::Motion))
    }

    pub(super) const fn task(&self) -> Option<&T> {
        match &self.stage {
            Stage::Queued(task) => Some(task),
            Stage::Planned(..) | Stage::Recovering(..) => None,
        }
    }

    pub(super) fn text(&self) -> &str {
        match &self.stage {
            Stage::Queued(task) => task.text().unwrap_or_default(),
            Stage::Planned(planned, _) => &planned.text,
            Stage::Recovering(text, ..) => text,
        }
    }

    pub(super) const fn proposal(&self) -> Option<ProposalId> {
        match self.stage {
            Stage::Planned(_, Delivery::Sent(id) | Delivery::Accepted(id))
            | Stage::Recovering(_, _, Delivery::Sent(id)) => Some(id),
            _ => None,
        }
    }

    pub(super) fn is_private(&self, node: &Node) -> bool {
        self.is_private || node.state().is_private(self.buffer)
    }

    /// Returns whether the step's entry is in the buffer, where no takeover can remove it.
    pub(super) fn has_arrived(&self, node: &Node) -> bool {
        match self.stage {
            Stage::Planned(_, Delivery::Sent(id)) => {
                // If this UI was the leader, the daemon may yet reject the entry.
                let log = node.log().after(Shard::Buffer(self.buffer), Seq::default());
                let mut own = log.filter(|record| record.entry.attachment == node.attachment());
                let buffer = node.state().buffer(self.buffer);
                buffer.is_some_and(|buffer| buffer.accepted(node.attachment()) == Some(id))
                    && !own.any(|record| record.entry.origin.is_some_and(|it| it.id == id))
            }
            Stage::Planned(_, Delivery::Accepted(_)) => !self.is_missing(node),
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
    /// Returns the stage that adds `text`, typed for `target`, to a directory's `+Recovered`.
    pub(super) fn recovery(directory: &str, target: &str, text: String, is_private: bool) -> Self {
        let change = if is_private {
            private_recovery(directory, target, &text)
        } else {
            recovery(directory, target, &text)
        };
        Self::Recovering(text, change, Delivery::Unsent)
    }
}

impl Planned {
    pub(super) fn new(node: &Node, buffer: BufferId, plan: Plan, group: GroupId) -> Option<Self> {
        let revision = node.revision(buffer);
        let selections = Anchor::after(revision, &plan.splices, plan.selections);
        let starts = plan.splices.iter().map(|splice| Span::at(splice.at.q0));
        Some(Self {
            base: node.state().buffer(buffer)?.text().clone(),
            starts: Anchor::new(revision, starts.collect(), Gravity::Carried),
            planned_selections: selections.clone(),
            selections,
            text: plan.splices.iter().map(|it| it.text.as_str()).collect(),
            splices: plan.splices,
            group,
            stale_count: 0,
        })
    }

    pub(super) fn update(&mut self, node: &Node) {
        self.starts.update(node);
        self.selections.update(node);
    }

    /// Returns the plan as changes to the current version, unless its place is lost or the text
    /// that it replaces has changed.
    pub(super) fn changes(&mut self, node: &Node) -> Option<Vec<Change>> {
        self.update(node);
        let buffer = self.starts.revision().buffer();
        let current = node.state().buffer(buffer)?;
        let (base, text) = (current.version(), current.text());
        let starts = self.starts.exact(node)?.into_iter();
        let splices = self.splices.iter().zip(starts).map(|(splice, start)| {
            let at = Span::new(start.q0, start.q0 + splice.at.len());
            let is_intact = at.fits(text.len()) && text.slice(at) == self.base.slice(splice.at);
            is_intact.then(|| Splice::new(at, splice.text.clone()))
        });
        let splices: Vec<_> = splices.collect::<Option<_>>()?;
        // An earlier attempt may have been applied here, and then dropped by a snapshot.
        self.selections
            .hide_again(&self.planned_selections, &splices);
        let edit = Change::Edit {
            buffer,
            base,
            splices,
        };
        Some(vec![edit, Change::join_group(buffer, base, self.group)])
    }

    /// Returns the selections after the plan's entry has arrived.
    pub(super) fn selections_after(&self, node: &Node) -> Option<Anchor<Selections>> {
        let mut selections = self.selections.clone();
        selections.stop_waiting(node);
        selections.verify(&self.planned_selections, node);
        (!canary::is_input_on(InputCanary::CursorStays)).then_some(selections)
    }
}
