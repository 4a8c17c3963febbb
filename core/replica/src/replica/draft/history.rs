//! The data of a draft: its base, and its steps with their states.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::patch::Patch;
use super::stroke::{NO_GROUP, Stroke};
use crate::ids::{BufferId, ProposalId, Seq};
use crate::model::entry::BufferKind;
use crate::model::proposal::Joining;
use crate::model::state::State;
use crate::text::edit::swap::swap;
use crate::text::edit::{self, Splice, Splices};
use crate::text::{Span, Text, diff};

/// How far a step has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::replica) enum Stage {
    /// Only this client has it.
    Unsent,
    /// It is on its way to the buffer's leader.
    Proposed(ProposalId),
    /// Its proposal's entries are in the log, but a crash can still remove them.
    Arrived(ProposalId),
    /// This client has appended it as the leader. A takeover or a crash can still remove it.
    Appended(Seq, Source),
    /// It was found in the log after its author's attachment had ended, and may not be synced.
    Found,
    /// It is not this client's to deliver: the daemon has stored it, or someone else made it.
    Settled,
}

/// The maker of an edit that this client has appended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::replica) enum Source {
    User,
    /// Output of this client, which is not worth keeping beyond its exit.
    Editor,
    /// The daemon proposes its edit again, unless it has restarted.
    Daemon,
}

/// One change of the shown text.
#[derive(Clone, Debug)]
pub(in crate::replica) struct Step {
    pub(in crate::replica) splices: Splices,
    pub(in crate::replica) joining: Joining,
    pub(in crate::replica) stage: Stage,
}

/// Identifies a draft's buffer, which the draft can outlive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::replica) struct Target {
    pub(in crate::replica) id: BufferId,
    /// For a tag, the name of its window's body.
    pub(in crate::replica) name: String,
    pub(in crate::replica) kind: BufferKind,
    pub(in crate::replica) is_private: bool,
}

/// Changes whenever a draft changes other than by new or settled steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Edition {
    draft: u64,
    rewrite_count: u64,
}

#[derive(Clone, Debug)]
pub(in crate::replica) struct Draft {
    pub(in crate::replica) target: Target,
    pub(super) base: Text,
    pub(in crate::replica) steps: VecDeque<Step>,
    pub(super) edition: Edition,
    /// How many steps have become part of the base.
    pub(super) settled_count: usize,
    /// How many of the first steps must settle before an interruption is made good.
    late_count: usize,
    /// Whether the connection has been down since it last followed its log.
    pub(in crate::replica) was_offline: bool,
}

/// The unlogged steps of a draft, separated from the others.
pub(in crate::replica) struct Separated {
    /// It has a stroke for each step, and leads to the shown text.
    pub(in crate::replica) patch: Patch,
    /// Leads from the draft's base to the patch's.
    pub(super) others: Vec<Splice>,
    /// The text of those steps that others have deleted.
    pub(in crate::replica) erased: String,
}

impl Stage {
    /// Returns whether this client's log lacks the step.
    pub(in crate::replica) const fn is_unlogged(self) -> bool {
        matches!(self, Self::Unsent | Self::Proposed(_))
    }

    /// Returns whether the step is the user's, and not confirmed.
    pub(in crate::replica) const fn is_owed(self) -> bool {
        !matches!(
            self,
            Self::Settled | Self::Appended(_, Source::Editor | Source::Daemon)
        )
    }
}

impl Step {
    pub(in crate::replica) const fn settled(splices: Splices) -> Self {
        let joining = Joining {
            group: NO_GROUP,
            is_continued: false,
        };
        Self {
            splices,
            joining,
            stage: Stage::Settled,
        }
    }

    pub(in crate::replica) fn unsent(stroke: &Stroke) -> Self {
        Self {
            splices: stroke.splices.clone().into(),
            joining: stroke.joining,
            stage: Stage::Unsent,
        }
    }
}

impl Target {
    pub(in crate::replica) fn of(state: &State, id: BufferId) -> Option<Self> {
        Some(Self {
            id,
            name: state.shown_name(id).into(),
            kind: state.buffer(id)?.kind(),
            is_private: state.is_private(id),
        })
    }

    /// Returns whether its name leads to it.
    pub(in crate::replica) fn is_addressable(&self) -> bool {
        self.kind != BufferKind::Tag && !self.name.is_empty()
    }

    /// Returns the buffer that can take the edits: this one, or the same file if it was opened
    /// again. The entry that made a buffer private can be lost, and private text must not follow.
    pub(in crate::replica) fn find(&self, state: &State) -> Option<BufferId> {
        let id = match state.buffer(self.id) {
            Some(_) => self.id,
            None if self.kind != BufferKind::File || self.name.is_empty() => return None,
            None => state.buffer_named(&self.name)?,
        };
        (state.is_private(id) || !self.is_private).then_some(id)
    }
}

impl Draft {
    /// Returns a draft without steps. `number` tells it from the client's other drafts.
    pub(in crate::replica) const fn new(target: Target, base: Text, number: u64) -> Self {
        let edition = Edition {
            draft: number,
            rewrite_count: 0,
        };
        Self {
            target,
            base,
            steps: VecDeque::new(),
            edition,
            settled_count: 0,
            late_count: 0,
            was_offline: false,
        }
    }

    pub(in crate::replica) fn has(&self, is_wanted: impl Fn(Stage) -> bool) -> bool {
        self.steps.iter().any(|step| is_wanted(step.stage))
    }

    /// Returns whether it has steps that a takeover, a crash or an exit had kept from the daemon.
    pub(in crate::replica) const fn is_late(&self) -> bool {
        self.late_count > 0
    }

    pub(in crate::replica) fn mark_late(&mut self) {
        self.late_count = self.steps.len();
    }

    /// Moves the first `count` steps of one stage to another.
    pub(in crate::replica) fn promote(&mut self, from: Stage, to: Stage, count: usize) {
        let steps = self.steps.iter_mut().filter(|step| step.stage == from);
        steps.take(count).for_each(|step| step.stage = to);
    }

    /// Makes the steps unsent that this client appended after an entry, except the daemon's.
    pub(in crate::replica) fn retract_after(&mut self, accepted: Seq) {
        for step in &mut self.steps {
            if let Stage::Appended(seq, Source::User | Source::Editor) = step.stage
                && seq > accepted
            {
                step.stage = Stage::Unsent;
            }
        }
    }

    /// Makes the settled steps at the front part of the base. Entries before `floor` are synced.
    pub(in crate::replica) fn trim(&mut self, floor: Seq) {
        let is_settled = |step: &&Step| match step.stage {
            Stage::Appended(seq, _) => seq < floor,
            stage => stage == Stage::Settled,
        };
        let count = self.steps.iter().take_while(is_settled).count();
        for step in self.steps.drain(..count) {
            edit::apply(&mut self.base, &step.splices);
        }
        self.settled_count += count;
        self.late_count = self.late_count.saturating_sub(count);
    }

    /// Puts strokes that were found in the log before all other steps.
    pub(in crate::replica) fn prepend_found(&mut self, found: Patch) {
        let bridge = diff::splices(&found.edited(), &self.base);
        self.steps.push_front(Step::settled(bridge.into()));
        for stroke in found.strokes.iter().rev() {
            self.steps.push_front(Step {
                stage: Stage::Found,
                ..Step::unsent(stroke)
            });
        }
        if self.is_late() {
            self.mark_late();
        }
        self.base = found.base;
        self.edition.rewrite_count += 1;
    }

    /// Adds text that was loaded after all the steps' places.
    pub(in crate::replica) fn extend_base(&mut self, loaded: &str) {
        self.base.replace(Span::at(self.base.len()), loaded);
        self.edition.rewrite_count += 1;
    }

    /// Replaces the unlogged steps by a patch, with a step for each stroke.
    pub(in crate::replica) fn rewrite(&mut self, patch: &mut Patch) {
        let logged = self.steps.iter().take_while(|it| !it.stage.is_unlogged());
        let logged_count = logged.count();
        self.steps.truncate(logged_count);
        if self.has(|stage| stage != Stage::Settled) {
            let mut text = self.base.clone();
            for step in &self.steps {
                edit::apply(&mut text, &step.splices);
            }
            let bridge = diff::splices(&text, &patch.base);
            self.steps.push_back(Step::settled(bridge.into()));
        } else {
            self.steps.clear();
            self.base = patch.base.clone();
        }
        for stroke in &mut patch.strokes {
            stroke.step_count = 1;
            self.steps.push_back(Step::unsent(stroke));
        }
        if self.late_count > logged_count {
            self.mark_late();
        }
        self.edition.rewrite_count += 1;
    }

    /// Returns the text that the user's unconfirmed steps insert, with a line for each place.
    pub(in crate::replica) fn typed(&self) -> String {
        let mut copy = self.clone();
        for step in copy.steps.iter_mut().filter(|it| it.stage.is_owed()) {
            step.stage = Stage::Unsent;
        }
        copy.separate().patch.typed()
    }

    /// Moves the unlogged steps after all the others.
    pub(in crate::replica) fn separate(&self) -> Separated {
        let mut others = Vec::new();
        let mut strokes = Vec::new();
        let mut erased = String::new();
        for step in self.steps.iter().rev() {
            if step.stage.is_unlogged() {
                let swapped = swap(&step.splices, &others);
                others = swapped.second;
                strokes.push(Stroke::new(swapped.first, step.joining));
                erased.insert_str(0, &swapped.erased);
            } else {
                others = edit::compose(&step.splices, &others);
            }
        }
        strokes.reverse();
        let mut base = self.base.clone();
        edit::apply(&mut base, &others);
        Separated {
            patch: Patch { base, strokes },
            others,
            erased,
        }
    }
}
