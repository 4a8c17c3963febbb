//! Tracks the selections that have yet to move across an edit that is already on the screen.
//!
//! When this UI applies its own proposal, selections move only once the daemon confirms it. One
//! that the user makes in between already accounts for the edit, and must not move again.

use std::collections::BTreeMap;

use apex_core::ids::{BufferId, ProposalId, ViewId};
use apex_core::text::Span;

#[derive(Debug, Default)]
pub(super) struct Unmoved(BTreeMap<ProposalId, (BufferId, Vec<(ViewId, Span)>)>);

impl Unmoved {
    /// Records the selections that exist when a proposal is applied.
    pub(super) fn record(&mut self, id: ProposalId, buffer: BufferId, spans: Vec<(ViewId, Span)>) {
        self.0.insert(id, (buffer, spans));
    }

    /// Maps the recorded selections across another edit.
    pub(super) fn map(&mut self, buffer: BufferId, dot: impl Fn(ViewId, Span) -> Span) {
        let records = self.0.values_mut().filter(|(of, _)| *of == buffer);
        for (view, span) in records.flat_map(|(_, spans)| spans) {
            *span = dot(*view, *span);
        }
    }

    /// Drops a proposal's record, and limits `dot` to its selections if there was one.
    pub(super) fn restrict<F: Fn(ViewId, Span) -> Span>(
        &mut self,
        id: Option<ProposalId>,
        dot: F,
    ) -> impl Fn(ViewId, Span) -> Span + use<F> {
        let record = id.and_then(|id| self.0.remove(&id));
        move |view, span| match &record {
            Some((_, spans)) if !spans.contains(&(view, span)) => span,
            _ => dot(view, span),
        }
    }

    pub(super) fn forget(&mut self, id: ProposalId) {
        self.0.remove(&id);
    }
}
