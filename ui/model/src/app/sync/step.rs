//! One entry in the queue of pending input, and how positions move across edits.

use apex_core::exec::search::word_at;
use apex_core::exec::{Invocation, Ticket};
use apex_core::exec::{Kind, kind_of};
use apex_core::ids::{BufferId, ProposalId, Version, ViewId};
use apex_core::model::proposal::Change;
use apex_core::replica::client::{private_recovery, recovery};
use apex_core::text::Span;
use apex_core::text::edit::{self, Bias, Splice};
use unicode_segmentation::UnicodeSegmentation as _;

use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase};

#[derive(Debug)]
pub(super) struct Step {
    pub(super) buffer: BufferId,
    pub(super) view: ViewId,
    /// The selection to act at. Steps with the same view and selection form a run, in which each
    /// one starts where the previous one ends.
    pub(super) at: Span,
    pub(super) task: Task,
    pub(super) sent: Option<Sent>,
    /// How often the step was proposed against a version that the leader did not have.
    pub(super) stale_count: u8,
    /// Recorded here because a step can outlive its buffer.
    pub(super) is_private: bool,
}

#[derive(Debug)]
pub(super) enum Task {
    Edit(Edit),
    /// A command that has not started. `base` is the version of the text that was clicked, or
    /// `None` if the command applies to the step's selection.
    Command {
        invocation: Invocation,
        base: Option<Version>,
    },
    /// A running command that needs the buffer's lease.
    Lease(Ticket),
    /// Text that could not be applied and goes to `+Recovered`.
    Recover(String),
}

/// The proposal that carries a step.
#[derive(Debug)]
pub(super) struct Sent {
    pub(super) id: ProposalId,
    pub(super) splice: Splice,
    /// The start of the step's selection when it was proposed.
    pub(super) from: u64,
    /// The selection after `splice`, unless it is a cursor at its end.
    pub(super) selection: Option<Span>,
    pub(super) is_accepted: bool,
}

impl Step {
    pub(super) fn text(&self) -> Option<&str> {
        match &self.task {
            Task::Edit(edit) => edit.text(),
            Task::Recover(text) => Some(text),
            Task::Command { .. } | Task::Lease(_) => None,
        }
    }

    pub(super) const fn edit(&self) -> Option<&Edit> {
        match &self.task {
            Task::Edit(edit) => Some(edit),
            _ => None,
        }
    }

    /// Returns the selection after the leader has applied the step as `splices`.
    pub(super) fn selection_after(&self, splices: &[Splice]) -> Span {
        let Some(applied) = splices.first() else {
            return Span::at(self.at.q0);
        };
        let Some(Sent {
            splice,
            selection: Some(at),
            ..
        }) = &self.sent
        else {
            return Span::at(applied.at.q0 + applied.count());
        };
        let shift = |q: u64| (q + applied.at.q0).saturating_sub(splice.at.q0);
        Span::new(shift(at.q0), shift(at.q1))
    }

    pub(super) fn is_sent_as(&self, id: ProposalId) -> bool {
        self.sent.as_ref().is_some_and(|sent| sent.id == id)
    }

    pub(super) fn is_private(&self, ws: &Workspace) -> bool {
        self.is_private || ws.state().is_private(self.buffer)
    }

    /// Merges a later key into unsent typing. Returns whether it did.
    pub(super) fn merge(&mut self, edit: &Edit) -> bool {
        let (Task::Edit(Edit::Type(text)), None) = (&mut self.task, &self.sent) else {
            return false;
        };
        match (
            edit,
            text.grapheme_indices(true)
                .next_back()
                .map(|(start, _)| start),
        ) {
            (Edit::Type(more), _) => text.push_str(more),
            (Edit::Erase(Erase::Char), Some(last)) => text.truncate(last),
            _ => return false,
        }
        true
    }

    /// Returns the change that adds the step's text to `+Recovered`.
    pub(super) fn recovery(&self, ws: &Workspace) -> Change {
        let name = ws.state().shown_name(self.buffer);
        let change = if self.is_private(ws) {
            private_recovery
        } else {
            recovery
        };
        change(
            ws.state().directory_for(name),
            name,
            self.text().unwrap_or_default(),
        )
    }
}

pub(crate) fn is_command(ws: &Workspace, invocation: &Invocation, kind: Kind) -> bool {
    match invocation {
        Invocation::Command { text, .. } => {
            text.split_whitespace().next().map(kind_of) == Some(kind)
        }
        Invocation::Execute { view, at, .. } => ws.text(*view).is_some_and(|(_, buffer, _)| {
            let text = buffer.text();
            kind_of(&text.slice(word_at(text, at.q0.min(text.len())))) == kind
        }),
        _ => false,
    }
}

/// Returns the view of an invocation that must stay in order with typing. Kill never waits.
pub(super) fn ordered_view(ws: &Workspace, invocation: &Invocation) -> Option<ViewId> {
    match invocation {
        _ if is_command(ws, invocation, Kind::Interrupt) => None,
        Invocation::Command { view, .. }
        | Invocation::Execute { view, .. }
        | Invocation::Look { view, .. }
        | Invocation::LookBack { view, .. }
        | Invocation::Search { view, .. } => Some(*view),
        _ => None,
    }
}

/// Returns the view and span of the text that an invocation points at.
pub(super) const fn target(invocation: &mut Invocation) -> Option<(ViewId, &mut Span)> {
    match invocation {
        Invocation::Execute { view, at, .. }
        | Invocation::Look { view, at }
        | Invocation::LookBack { view, at } => Some((*view, at)),
        _ => None,
    }
}

/// Maps a selection across an edit. `bias` places a cursor relative to text inserted at it; a
/// nonempty selection never grows to include text inserted at its ends.
pub(super) fn map_span(splices: &[Splice], span: Span, bias: Bias) -> Span {
    if span.is_empty() {
        return Span::at(edit::map(splices, span.q0, bias));
    }
    let q0 = edit::map(splices, span.q0, Bias::Right);
    Span::new(q0, edit::map(splices, span.q1, Bias::Left).max(q0))
}

/// Maps a selection from an earlier version of a view's buffer.
pub(super) fn map_since(ws: &Workspace, view: ViewId, base: Version, span: Span) -> Option<Span> {
    let changes = ws.node().changes_since(ws.state().buffer_of(view)?, base)?;
    Some(
        changes
            .iter()
            .fold(span, |span, splices| map_span(splices, span, Bias::Right)),
    )
}
