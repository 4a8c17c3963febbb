//! Text on its way to `+Recovered`, where it cannot conflict.
//!
//! An entry is proposed until it is stored. Its pieces go one at a time, so they stay in order.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::proposals::Proposals;
use crate::ids::{BufferId, ProposalId};
use crate::limits::STEP_LEN_MAX;
use crate::model::buffer::is_errors_name;
use crate::model::entry::BufferKind;
use crate::model::proposal::{Atomicity, Change, Outcome, Refusal};
use crate::model::state::State;
use crate::protocol::ClientMessage;
use crate::replica::draft::history::Target;
use crate::replica::draft::merge;
use crate::replica::draft::patch::Patch;
use crate::replica::draft::stroke::NO_GROUP;
use crate::replica::node::Node;
use crate::replica::private;
use crate::text::conflict::Conflict;

/// Text that could not go where it was meant to.
#[derive(Debug)]
pub(in crate::replica) struct Recovery {
    /// The buffer that it was meant for, or one beside it.
    pub(in crate::replica) buffer: BufferId,
    /// Describes where it was meant to go.
    pub(in crate::replica) place: String,
    pub(in crate::replica) directory: String,
    pub(in crate::replica) text: String,
    pub(in crate::replica) is_private: bool,
    pub(in crate::replica) kind: RecoveryKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::replica) enum RecoveryKind {
    /// The user has yet to learn where the text is.
    News,
    Announced,
    /// The editor wrote it to an error window that is gone. It goes to a new one of that name.
    Output,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Ready,
    /// The first entry's next piece is on its way.
    Proposed(ProposalId),
    /// Proposing again now could loop forever, so it waits until the session has changed.
    Refused,
}

#[derive(Debug, Default)]
pub(super) struct Recoveries {
    queue: VecDeque<Recovery>,
    stage: Stage,
    /// The bytes of the first entry that are stored.
    stored_len: usize,
    /// The result of the last attempt that the user should hear of, with the text if it failed.
    pub(super) news: Option<Result<(), (String, Refusal)>>,
}

impl Recoveries {
    /// Returns the user's texts.
    pub(super) fn all(&self) -> impl Iterator<Item = &Recovery> {
        self.queue
            .iter()
            .filter(|it| it.kind != RecoveryKind::Output)
    }

    pub(super) fn push(&mut self, recovery: Recovery) {
        if !recovery.text.is_empty() {
            self.queue.push_back(recovery);
        }
    }

    pub(super) fn add_text(&mut self, state: &State, target: &Target, text: String) {
        self.add(state, target, text, RecoveryKind::News);
    }

    fn add(&mut self, state: &State, target: &Target, text: String, kind: RecoveryKind) {
        self.push(Recovery {
            buffer: target.id,
            place: target.name.clone(),
            directory: state.directory_for(&target.name).into(),
            text,
            is_private: target.is_private,
            kind,
        });
    }

    /// Adds text that an earlier client could not place in the buffer `name`.
    pub(super) fn add_inherited(&mut self, state: &State, name: &str, text: String) {
        self.push(Recovery {
            buffer: state.buffer_named(name).unwrap_or_default(),
            place: name.into(),
            directory: state.directory_for(name).into(),
            text,
            is_private: false,
            kind: RecoveryKind::Announced,
        });
    }

    pub(super) fn add_conflicts(&mut self, state: &State, target: &Target, conflicts: &[Conflict]) {
        let describe = |conflict: &Conflict| match target.is_addressable() {
            true => conflict.to_string(),
            false => conflict.yours.clone(),
        };
        let blocks: Vec<String> = conflicts.iter().map(describe).collect();
        self.add_text(state, target, blocks.join("\n"));
    }

    /// Adds edits that cannot be applied at all.
    pub(super) fn add_patch(&mut self, state: &State, target: &Target, patch: &Patch) {
        if target.is_addressable() && target.kind == BufferKind::File && !patch.base.is_empty() {
            self.add_conflicts(state, target, &merge::reject(patch, &target.name));
        } else if is_output(state, target, patch) {
            self.add(state, target, patch.typed(), RecoveryKind::Output);
        } else {
            self.add_text(state, target, patch.typed());
        }
    }

    pub(super) fn propose(
        &mut self,
        node: &mut Node,
        proposals: &mut Proposals,
        out: &mut Vec<ClientMessage>,
    ) {
        if self.stage == Stage::Ready
            && let Some((name, text)) = self.next_piece()
        {
            let changes = [Change::Append { name, text }].into();
            let (id, message) = proposals.submit(node, Atomicity::All, changes);
            self.stage = Stage::Proposed(id);
            out.push(message);
        }
    }

    pub(super) fn is_proposed(&self, id: ProposalId) -> bool {
        self.stage == Stage::Proposed(id)
    }

    /// Handles the outcome of the piece that was proposed. Returns a message for the user.
    pub(super) fn resolve(&mut self, outcome: Outcome) -> Option<String> {
        self.stage = Stage::Ready;
        match outcome {
            Ok(_) => {
                let Recovery { place, .. } =
                    self.advance().filter(|it| it.kind == RecoveryKind::News)?;
                self.news = Some(Ok(()));
                Some(format!(
                    "text typed in {place} arrived late and is in +Recovered"
                ))
            }
            Err(Refusal::Retry(_)) => None,
            Err(refusal) => {
                // The other entries may be for windows that can take them.
                let refused = self.queue.pop_front()?;
                self.stored_len = 0;
                if refused.kind != RecoveryKind::Output {
                    self.news = Some(Err((refused.text.clone(), refusal)));
                    self.queue.push_back(refused);
                    self.stage = Stage::Refused;
                }
                None
            }
        }
    }

    /// Tries again after a refusal.
    pub(super) fn wake(&mut self) {
        if self.stage == Stage::Refused {
            self.stage = Stage::Ready;
        }
    }

    /// Looks for the piece that an expired attachment has proposed, which gets no outcome.
    pub(super) fn abandon(&mut self, state: &State, proposals: &mut Proposals) {
        if let Stage::Proposed(id) = core::mem::take(&mut self.stage)
            && let Some((name, text)) = self.next_piece()
        {
            proposals.remove(id);
            let window = state.buffer_named(&name).and_then(|id| state.buffer(id));
            if window.is_some_and(|it| it.text().find(&text, 0).is_some()) {
                self.advance();
            }
        }
    }

    /// Returns the name of the first entry's window, and the next text to append there.
    fn next_piece(&self) -> Option<(String, String)> {
        let first = self.queue.front()?;
        let change = match first.kind {
            RecoveryKind::Output => Change::Append {
                name: first.place.clone(),
                text: first.text.clone(),
            },
            _ if first.is_private => private_recovery(&first.directory, &first.place, &first.text),
            _ => recovery(&first.directory, &first.place, &first.text),
        };
        let Change::Append { name, text } = change else {
            return None;
        };
        let rest = &text[self.stored_len..];
        let piece = &rest[..rest.floor_char_boundary(STEP_LEN_MAX)];
        (!piece.is_empty()).then(|| (name, piece.into()))
    }

    /// Passes a piece. Returns its entry if that was the last.
    fn advance(&mut self) -> Option<Recovery> {
        self.stored_len += self.next_piece()?.1.len();
        if self.next_piece().is_some() {
            return None;
        }
        self.stored_len = 0;
        self.queue.pop_front()
    }
}

/// Returns whether a patch has only the editor's own lines, which are in no undo group.
fn is_output(state: &State, target: &Target, patch: &Patch) -> bool {
    target.kind == BufferKind::Scratch
        && (!target.is_private || private::is_private_name(state, &target.name))
        && is_errors_name(&target.name)
        && patch.strokes.iter().all(|it| it.joining.group == NO_GROUP)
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
fn private_recovery(directory: &str, name: &str, text: &str) -> Change {
    Change::Append {
        name: private::recovered_name(directory),
        text: format!("typed in {name} but not applied:\n{text}\n"),
    }
}
