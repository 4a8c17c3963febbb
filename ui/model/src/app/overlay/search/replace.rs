//! Replaces matches one at a time, as one undo step.
//!
//! The matches are found once, at the start, so that a replacement is never matched itself. They
//! follow other edits, and one whose text someone has changed is skipped.

use apex_replica::ids::{GroupId, ViewId};
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::replica::rewriting::{self, Rewrite};
use apex_replica::replica::sharing;
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text};

use super::pattern::Pattern;
use crate::app::editor::splices;
use crate::app::workspace::Workspace;
use crate::input::{Action, Edit, Input};
use crate::progress::Cancelled;

pub(crate) const MATCH_COUNT_MAX: usize = 1_000_000;

#[derive(Debug, thiserror::Error)]
pub(super) enum ReplaceError {
    #[error("over {MATCH_COUNT_MAX} matches; select fewer lines or use Edit")]
    TooMany,
    #[error("replace stopped: the buffer was reloaded or closed; start it again")]
    Changed,
    #[error("cannot replace: the buffer is read-only, loading or led by another client")]
    NotLeading,
    #[error("cannot replace: {0}")]
    Refused(String),
    #[error("replace cancelled; the remaining matches were not replaced")]
    Cancelled(#[from] Cancelled),
}

/// An answer to the question about a match.
#[derive(Clone, Copy, Debug)]
pub(super) enum Confirmation {
    Yes,
    No,
    All,
    /// Yes, and then quit.
    Last,
    Quit,
}

impl Confirmation {
    pub(super) fn of(ws: &Workspace, input: &Input) -> Option<Self> {
        Some(match input {
            Input::Edit(Edit::Newline) => Self::Yes,
            Input::Action(Action::NEXT_MATCH) => Self::No,
            Input::Action(Action::REPLACE_ALL) => Self::All,
            Input::Edit(Edit::Copy) if ws.has_vim_keys() => Self::Quit,
            Input::Edit(Edit::Type(letter)) => match letter.to_ascii_lowercase().as_str() {
                "y" => Self::Yes,
                "n" => Self::No,
                "a" => Self::All,
                "l" => Self::Last,
                "q" => Self::Quit,
                _ => return None,
            },
            _ => return None,
        })
    }

    /// Returns the count for [`Replace::decide`], unless the answer decides nothing.
    pub(super) const fn replaced_count(self) -> Option<usize> {
        match self {
            Self::Yes | Self::Last => Some(1),
            Self::No => Some(0),
            Self::All => Some(usize::MAX),
            Self::Quit => None,
        }
    }
}

#[derive(Debug)]
pub(super) struct Replace {
    view: ViewId,
    template: String,
    original: Text,
    revision: Revision,
    /// The undecided matches in `original`, in the order of the questions.
    queue: Vec<Span>,
    /// Where each of them is now.
    places: Anchor<Vec<Span>>,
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
        let (id, buffer, shown) = ws.text(view).ok_or(ReplaceError::Changed)?;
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
            revision: ws.node().revision(id),
            total: matches.len(),
            places: Anchor::new(ws.node().revision(id), matches.clone(), Gravity::Inward),
            queue: matches,
            group,
            replaced: 0,
        })
    }

    pub(super) fn current(&self, ws: &Workspace) -> Option<Span> {
        self.places.get(ws.node()).first().copied()
    }

    pub(super) fn question(&self) -> String {
        let number = self.total + 1 - self.queue.len();
        format!("Replace {number} of {}? ", self.total)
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
        let base = shown.version();
        let mut places = self.places.exact(ws.node()).ok_or(ReplaceError::Changed)?;
        let is_own = ws.leads_text(self.view) && !ws.is_local(self.view);
        let is_shared = ws.session.client.can_lead()
            && matches!(self.view, ViewId::Body(_))
            && sharing::shares(ws.state(), ws.session.leader_of(buffer));
        if !is_own && !is_shared {
            return Err(ReplaceError::NotLeading);
        }
        let is_unedited = self.revision == ws.node().revision(buffer);
        let is_intact = |old: Span, new: Span| {
            is_unedited || self.original.slice(old) == shown.text().slice(new)
        };
        let matches = || self.queue.iter().copied().zip(places.iter().copied());
        let splice = |(old, new)| {
            let text = pattern.expand(&self.original, old, &self.template);
            splices::replacement(ws, self.view, new, &text)
        };
        let mut chosen: Vec<_> = matches()
            .take(count)
            .filter(|(old, new)| is_intact(*old, *new))
            .collect();
        // Empty matches meet when someone deletes the text between them.
        chosen.order_by_key(|(_, new)| *new);
        chosen.dedup_by_key(|(_, new)| *new);
        let splices = chosen.into_iter().map(splice);
        let mut splices = ws.session.progress.prepare("replacing", splices)?;
        self.replaced += splices.len();
        splices.retain(|splice| !splices::is_noop(splice));
        let mut later = matches().enumerate().skip(count.max(1));
        let next = later.find(|(_, (old, new))| is_intact(*old, *new));
        let next = next.map_or(places.len(), |(index, _)| index);
        self.queue.drain(..next);
        places.drain(..next);
        self.places = Anchor::new(ws.node().revision(buffer), places, Gravity::Inward);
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
        self.places.update(ws.node());
        Ok(())
    }
}
