//! Replaces matches one at a time, as one undo step.
//!
//! The matches are found once, at the start, so that a replacement is never matched itself.

use std::collections::VecDeque;

use apex_core::editing::Plan;
use apex_core::ids::{GroupId, Version, ViewId};
use apex_core::replica::rewriting::{self, Rewrite};
use apex_core::replica::sharing;
use apex_core::text::edit::Splice;
use apex_core::text::{Span, Text};

use super::pattern::Pattern;
use crate::app::editor::splices;
use crate::app::workspace::Workspace;

pub(crate) const MATCH_COUNT_MAX: usize = 1_000_000;

#[derive(Debug, thiserror::Error)]
pub(super) enum ReplaceError {
    #[error("over {MATCH_COUNT_MAX} matches; select fewer lines or use Edit")]
    TooMany,
    #[error("replace stopped: the buffer was changed or closed; start it again")]
    Changed,
    #[error("cannot replace: the buffer is read-only, loading or led by another client")]
    NotLeading,
    #[error("cannot replace: {0}")]
    Refused(String),
}

#[derive(Debug)]
pub(super) struct Replace {
    view: ViewId,
    template: String,
    original: Text,
    /// Undecided matches in `original`: those from `start` on, then those before it.
    queue: VecDeque<Span>,
    start: u64,
    /// The buffer's length when the matches before `start` were reached.
    len_at_wrap: Option<u64>,
    /// The buffer's version and text after the last answer.
    last: (Version, Text),
    group: GroupId,
    total: usize,
    replaced: usize,
}

impl Replace {
    /// Starts at the view's selection.
    pub(super) fn new(
        ws: &mut Workspace,
        view: ViewId,
        mut matches: Vec<Span>,
        template: String,
    ) -> Result<Self, ReplaceError> {
        let group = ws.node_mut().new_group();
        let (_, buffer, shown) = ws.text(view).ok_or(ReplaceError::Changed)?;
        let text = buffer.text();
        if matches.len() > MATCH_COUNT_MAX {
            return Err(ReplaceError::TooMany);
        }
        let first = matches.partition_point(|at| at.q0 < shown.dot.q0);
        matches.rotate_left(first);
        Ok(Self {
            view,
            template,
            original: text.clone(),
            total: matches.len(),
            start: matches.first().map_or(0, |at| at.q0),
            queue: matches.into(),
            len_at_wrap: None,
            last: (buffer.version(), text.clone()),
            group,
            replaced: 0,
        })
    }

    /// Maps an undecided match to the current text, which has `len` characters.
    fn locate(&self, at: Span, len: u64) -> Span {
        let base = if at.q0 >= self.start {
            self.original.len()
        } else {
            self.len_at_wrap.unwrap_or(len)
        };
        Span::new(at.q0 + len - base, at.q1 + len - base)
    }

    pub(super) fn current(&self, ws: &Workspace) -> Option<Span> {
        Some(self.locate(*self.queue.front()?, ws.end_of(self.view)))
    }

    pub(super) fn question(&self) -> String {
        let number = self.total + 1 - self.queue.len();
        format!(
            "Replace {number} of {}? y: yes  n: no  a: all  q: quit ",
            self.total
        )
    }

    pub(super) fn summary(&self) -> String {
        format!("replaced {} of {}", self.replaced, self.total)
    }

    /// Replaces up to `count` matches, or skips one if `count` is zero.
    pub(super) fn decide(
        &mut self,
        ws: &mut Workspace,
        pattern: &Pattern,
        count: usize,
    ) -> Result<(), ReplaceError> {
        let (buffer, shown, _) = ws.text(self.view).ok_or(ReplaceError::Changed)?;
        // A draft gets another version when its leader accepts it.
        let base = shown.version();
        if base != self.last.0 && *shown.text() != self.last.1 {
            return Err(ReplaceError::Changed);
        }
        let is_own = ws.leads_text(self.view) && !ws.is_local(self.view);
        let is_shared = ws.session.client.is_sharing()
            && matches!(self.view, ViewId::Body(_))
            && sharing::shares(ws.state(), ws.session.leader_of(buffer));
        if !is_own && !is_shared {
            return Err(ReplaceError::NotLeading);
        }
        let splice = |at: &Span| {
            let text = pattern.expand(&self.original, *at, &self.template);
            splices::replacement(ws, self.view, self.locate(*at, ws.end_of(self.view)), &text)
        };
        let mut splices: Vec<Splice> = self.queue.iter().take(count).map(splice).collect();
        let count = splices.len();
        splices.retain(|splice| !splices::is_noop(splice));
        splices.sort_by_key(|splice| splice.at);
        if !splices.is_empty() && !is_own {
            let plan = Plan::following(splices, &ws.selections(self.view));
            let applied = (ws.pending).apply(&mut ws.session.client, self.view, plan, self.group);
            applied.map_err(|refusal| ReplaceError::Refused(refusal.to_string()))?;
        } else if !splices.is_empty() {
            let rewrite = Rewrite {
                buffer,
                base,
                splices,
                dot: None,
            };
            rewriting::rewrite(ws.node_mut(), vec![rewrite], self.group)
                .map_err(|refusal| ReplaceError::Refused(refusal.to_string()))?;
        }
        let (_, shown, _) = ws.text(self.view).ok_or(ReplaceError::Changed)?;
        self.last = (shown.version(), shown.text().clone());
        self.replaced += count;
        self.queue.drain(..count.max(1).min(self.queue.len()));
        if self.queue.front().is_some_and(|at| at.q0 < self.start) {
            self.len_at_wrap.get_or_insert(ws.end_of(self.view));
        }
        Ok(())
    }
}
