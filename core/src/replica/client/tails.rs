//! Tails: typing that the daemon never accepted, on its way to the new leader.
//!
//! A tail is dropped only when its proposal has been applied. After a refusal it is proposed again,
//! if necessary as text for `+Recovered`, which cannot conflict.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use super::event::ClientEvent;
use super::proposals::Proposals;
use super::typed::Typed;
use crate::ids::{BufferId, GroupId, ProposalId, Version};
use crate::model::proposal::{Atomicity, Change, Outcome, Refusal};
use crate::protocol::v2::ClientMessage;
use crate::protocol::v2::change::Joining;
use crate::replica::node::Node;
use crate::replica::node::moves::Overtaken;
use crate::replica::private;
use crate::text::edit::{Mapping, Splice};

/// The number of times that a tail is proposed again immediately after a `Retry`.
const RETRY_COUNT_MAX: u32 = 8;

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
        for tail in self.0.iter_mut().filter(|t| t.stage == Stage::Ready) {
            let mut changes = vec![tail.change()];
            if let (Remedy::Edit(base, _), true) = (&tail.remedy, tail.is_continued) {
                let joining = Joining {
                    group: GroupId::new(node.alloc()),
                    is_continued: true,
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
    pub(super) fn resolve(&mut self, id: ProposalId, outcome: &Outcome) -> Option<Resolution> {
        let index = self.0.iter().position(|t| t.stage == Stage::Proposed(id))?;
        let mut tail = self.0.remove(index)?;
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
        self.0.push_back(tail);
        Some(if is_stuck {
            Resolution::ProposeLater
        } else {
            Resolution::ProposeNow
        })
    }

    /// Gives up on the proposals of an expired attachment. They may have been applied, so their
    /// text goes to `+Recovered` and not into the buffer a second time.
    pub(super) fn abandon(&mut self, proposals: &mut Proposals) {
        for tail in &mut self.0 {
            if let Stage::Proposed(id) = tail.stage {
                proposals.remove(id);
                (tail.stage, tail.remedy) = (Stage::Ready, Remedy::ShowInRecovered);
            }
        }
    }
}

impl Tail {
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
