//! Tails: typing that the daemon never accepted, on its way to the new leader.
//!
//! A tail is dropped only when its proposal has been applied. After a refusal it is proposed again,
//! if necessary as text for `+Recovered`, which cannot conflict.
//!
//! Only the leader knows what has changed meanwhile. So an edit that conflicts is halved, and the
//! halves are proposed one after the other, until the conflicts stand alone.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use super::event::ClientEvent;
use super::proposals::{Forks, Proposals};
use super::typed::Typed;
use crate::ids::{BufferId, GroupId, ProposalId, Version};
use crate::limits::{APPEND_LEN_MAX, STEP_LEN_MAX};
use crate::model::proposal::{Atomicity, Change, NO_VERSION, Outcome, Refusal};
use crate::protocol::v2::ClientMessage;
use crate::protocol::v2::change::Joining;
use crate::replica::node::Node;
use crate::replica::node::moves::Overtaken;
use crate::replica::{private, recovered};
use crate::text::edit::{self, Mapping, Splice};

/// The number of times that a tail is proposed again immediately after a `Retry`.
const RETRY_COUNT_MAX: u32 = 8;
/// Bounds the round trips for an edit whose splices all conflict.
const HALVING_COUNT_MAX: u32 = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Copied from the old node. The user can keep typing there, so it may still be replaced.
    Collected,
    /// The owner knows that the state lacks it. It is proposed at the next opportunity.
    Ready,
    Proposed(ProposalId),
}

/// The way in which a tail is restored.
#[derive(Debug)]
enum Remedy {
    Edit(Version, Vec<Splice>),
    Rename,
    ShowInRecovered,
}

#[derive(Debug)]
struct Tail {
    stage: Stage,
    remedy: Remedy,
    buffer: BufferId,
    buffer_name: String,
    is_private: bool,
    /// The typed text, or the new name.
    text: String,
    /// As in [`Typed`].
    without_others: Vec<Splice>,
    /// Whether the edit continues this user's text, and so must stay next to it.
    is_continued: bool,
    /// The line of each splice, as the user saw it.
    lines: Vec<u64>,
    /// The undo group that the halves of an edit share.
    group: Option<GroupId>,
    halving_count: u32,
    retry_count: u32,
}

/// The effect of a proposal's outcome on its tail.
pub(super) enum Resolution {
    /// The tail is restored, as this message tells the user.
    Restored(String),
    ProposeNow,
    /// Proposing again now could loop forever, so the tail waits for the next entries.
    ProposeLater,
}

#[derive(Debug, Default)]
pub(super) struct Tails(VecDeque<Tail>);

impl Tails {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Sets a buffer's collected tail. It replaces an earlier one: since then the user has typed
    /// more, or all of it was accepted.
    pub(super) fn collect(&mut self, node: &Node, buffer: BufferId, typed: Option<Typed>) {
        let is_replaced = |tail: &Tail| tail.stage == Stage::Collected && tail.buffer == buffer;
        self.0.retain(|tail| !is_replaced(tail));
        let Some(Typed {
            edit,
            without_others,
            text,
        }) = typed
        else {
            return;
        };
        if text.is_empty() && edit.as_ref().is_none_or(|(_, splices)| splices.is_empty()) {
            return;
        }
        let is_continued = edit.as_ref().is_some_and(|(base, splices)| {
            let Some(start) = splices.first().map(|first| first.at.q0) else {
                return false;
            };
            // Another retracted change may have come between the user's text and the edit.
            let others = Mapping::new(&without_others);
            (0..without_others.len()).all(|index| others.inserted(index).q1 != start)
                && node.follows_own_text(node.revision(buffer).with_version(*base), start)
        });
        let lines = match (&edit, node.state.buffer(buffer)) {
            (Some((_, splices)), Some(edited)) => recovered::lines(splices, edited.text()),
            _ => Vec::new(),
        };
        self.0.push_back(Tail {
            stage: Stage::Collected,
            is_continued,
            remedy: match edit {
                Some((base, splices)) => Remedy::Edit(base, splices),
                None => Remedy::ShowInRecovered,
            },
            buffer,
            buffer_name: node.state.shown_name(buffer).into(),
            is_private: node.state.is_private(buffer),
            text,
            without_others,
            lines,
            group: None,
            halving_count: 0,
            retry_count: 0,
        });
    }

    /// Adds the names that the user gave to buffers, unless the node has them already.
    pub(super) fn add_names(
        &mut self,
        node: &Node,
        names: impl IntoIterator<Item = (BufferId, String)>,
    ) {
        self.0
            .extend(names.into_iter().filter_map(|(buffer, name)| {
                let current = node.state.buffer(buffer)?.name();
                (current != name).then(|| Tail {
                    stage: Stage::Ready,
                    remedy: Remedy::Rename,
                    buffer,
                    buffer_name: current.into(),
                    is_private: false,
                    text: name,
                    without_others: Vec::new(),
                    is_continued: false,
                    lines: Vec::new(),
                    group: None,
                    halving_count: 0,
                    retry_count: 0,
                })
            }));
    }

    /// Returns a buffer's collected edit.
    pub(super) fn collected(&self, buffer: BufferId) -> Option<Overtaken<'_>> {
        let is_wanted = |tail: &&Tail| tail.stage == Stage::Collected && tail.buffer == buffer;
        let tail = self.0.iter().find(is_wanted)?;
        let Remedy::Edit(base, typed) = &tail.remedy else {
            return None;
        };
        Some(Overtaken {
            base: *base,
            typed,
            without_others: &tail.without_others,
        })
    }

    /// Reports the collected edits, which the new snapshot lacks, and makes them ready.
    pub(super) fn announce(&mut self, events: &mut Vec<ClientEvent>) {
        for tail in self.0.iter_mut().filter(|t| t.stage == Stage::Collected) {
            tail.stage = Stage::Ready;
            if let Remedy::Edit(_, splices) = &tail.remedy {
                let (buffer, splices) = (tail.buffer, splices.clone());
                events.push(ClientEvent::Overtaken { buffer, splices });
            }
        }
    }

    pub(super) fn propose(
        &mut self,
        node: &mut Node,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        self.0 = self.0.drain(..).flat_map(Tail::into_proposable).collect();
        // A buffer recognizes only its author's latest proposal, so halves go one at a time.
        let mut busy = BTreeSet::new();
        for tail in &mut self.0 {
            let must_wait = tail.is_part() && !busy.insert(tail.buffer);
            if must_wait || tail.stage != Stage::Ready {
                continue;
            }
            let mut changes = vec![tail.change()];
            if let Remedy::Edit(base, _) = &tail.remedy
                && (tail.is_continued || tail.group.is_some())
            {
                let joining = Joining {
                    group: tail.group.unwrap_or_else(|| GroupId::new(node.alloc())),
                    is_continued: tail.is_continued,
                };
                changes.push(Change::join_group(tail.buffer, *base, joining));
            }
            let (id, message) = proposals.submit(node, Atomicity::All, changes);
            tail.stage = Stage::Proposed(id);
            out.push(message);
        }
    }

    pub(super) fn is_proposed(&self, id: ProposalId) -> bool {
        self.0.iter().any(|tail| tail.stage == Stage::Proposed(id))
    }

    /// Handles a proposal's outcome. Returns `None` if the proposal is not a tail's.
    pub(super) fn resolve(
        &mut self,
        node: &mut Node,
        id: ProposalId,
        outcome: &Outcome,
    ) -> Option<Resolution> {
        let index = self.0.iter().position(|t| t.stage == Stage::Proposed(id))?;
        let mut tail = self.0.remove(index)?;
        if matches!(outcome, Err(Refusal::Conflict { .. }))
            && let Some([first, second]) = tail.halves(node)
        {
            self.0.insert(index, second);
            self.0.insert(index, first);
            return Some(Resolution::ProposeNow);
        }
        let mut is_stuck = tail.retry_count >= RETRY_COUNT_MAX;
        match outcome {
            Ok(_) => return Some(Resolution::Restored(tail.describe())),
            Err(Refusal::Retry(_)) => tail.retry_count += 1,
            Err(_) => {
                is_stuck |= matches!(tail.remedy, Remedy::ShowInRecovered);
                tail.remedy = Remedy::ShowInRecovered;
            }
        }
        tail.stage = Stage::Ready;
        self.0
            .insert(if tail.is_part() { index } else { self.0.len() }, tail);
        Some(if is_stuck {
            Resolution::ProposeLater
        } else {
            Resolution::ProposeNow
        })
    }

    /// Gives up on the halves whose base the daemon has lost. Its number now means another text.
    pub(super) fn clear_forked_bases(&mut self, forks: &Forks) {
        for tail in self.0.iter_mut().filter(|it| it.is_part()) {
            if let Remedy::Edit(base, _) = &mut tail.remedy
                && forks.get(&tail.buffer).is_some_and(|fork| *base > *fork)
            {
                *base = NO_VERSION;
            }
        }
    }

    /// Gives up on the proposals of an expired attachment. They may have been applied, so their
    /// text goes to `+Recovered` and not into the buffer a second time.
    pub(super) fn abandon(&mut self, proposals: &mut Proposals) {
        for tail in &mut self.0 {
            tail.group = None;
            if let Stage::Proposed(id) = tail.stage {
                proposals.remove(id);
                (tail.stage, tail.remedy) = (Stage::Ready, Remedy::ShowInRecovered);
            }
        }
    }
}

impl Tail {
    const fn is_part(&self) -> bool {
        self.halving_count > 0
    }

    fn halves(&self, node: &mut Node) -> Option<[Self; 2]> {
        let Remedy::Edit(base, splices) = &self.remedy else {
            return None;
        };
        if splices.len() < 2 || self.halving_count == HALVING_COUNT_MAX {
            return None;
        }
        let group = self.group.unwrap_or_else(|| GroupId::new(node.alloc()));
        let middle = splices.len() / 2;
        Some([0..middle, middle..splices.len()].map(|range| {
            let splices = splices[range.clone()].to_vec();
            let lines = self.lines[range.clone()].to_vec();
            let text = recovered::list(&self.buffer_name, &splices, &lines);
            Self {
                remedy: Remedy::Edit(*base, splices),
                is_continued: self.is_continued && range.start == 0,
                lines,
                group: Some(group),
                halving_count: self.halving_count + 1,
                ..self.for_recovered(self.buffer_name.clone(), text)
            }
        }))
    }

    /// Replaces a ready tail that is too large for a proposal by parts for `+Recovered`.
    fn into_proposable(self) -> Vec<Self> {
        let is_too_large = match &self.remedy {
            Remedy::Edit(_, splices) => {
                let weights = splices.iter().map(|it| edit::weight(&it.text));
                weights.sum::<usize>() > APPEND_LEN_MAX
            }
            Remedy::Rename => false,
            Remedy::ShowInRecovered => self.text.len() > STEP_LEN_MAX,
        };
        if self.stage != Stage::Ready || !is_too_large {
            return vec![self];
        }
        recovered::parts(&self.buffer_name, &self.text)
            .into_iter()
            .map(|part| self.for_recovered(part.target, part.text.into()))
            .collect()
    }

    const fn for_recovered(&self, buffer_name: String, text: String) -> Self {
        Self {
            stage: Stage::Ready,
            remedy: Remedy::ShowInRecovered,
            buffer: self.buffer,
            buffer_name,
            is_private: self.is_private,
            text,
            without_others: Vec::new(),
            is_continued: false,
            lines: Vec::new(),
            group: None,
            halving_count: 0,
            retry_count: 0,
        }
    }

    fn change(&self) -> Change {
        let (buffer, name, text) = (self.buffer, &self.buffer_name, &self.text);
        let directory = name.rfind('/').map_or("", |at| &name[..=at]);
        match &self.remedy {
            Remedy::Edit(base, splices) => Change::Edit {
                buffer,
                base: *base,
                splices: splices.clone(),
            },
            Remedy::Rename => Change::Name {
                buffer,
                name: text.clone(),
            },
            Remedy::ShowInRecovered if self.is_private => private_recovery(directory, name, text),
            Remedy::ShowInRecovered => recovery(directory, name, text),
        }
    }

    fn describe(&self) -> String {
        let (name, text) = (&self.buffer_name, &self.text);
        if self.is_part() {
            return format!("some late edits conflicted and are in +Recovered: {name}");
        }
        let place = match self.remedy {
            Remedy::Edit(..) => "the buffer",
            Remedy::ShowInRecovered => "+Recovered",
            Remedy::Rename => {
                return format!("the rename of {name} to {text} arrived late and has been applied");
            }
        };
        format!("text typed in {name} arrived late and is in {place}")
    }
}

/// Returns the change that appends text typed in the buffer `name` to the `+Recovered` window of a
/// directory, which ends in a slash.
#[must_use]
pub fn recovery(directory: &str, name: &str, text: &str) -> Change {
    let place = if name.is_empty() {
        "a tag or an unnamed buffer"
    } else {
        name
    };
    Change::Append {
        name: format!("{directory}+Recovered"),
        text: format!("typed in {place} and overtaken:\n{text}\n"),
    }
}

/// Like [`recovery`], for text that was typed in a private buffer.
#[must_use]
pub fn private_recovery(directory: &str, name: &str, text: &str) -> Change {
    Change::Append {
        name: private::recovered_name(directory),
        text: format!("typed in {name} but not applied:\n{text}\n"),
    }
}
