//! A client's drafts, which its node carries and reports every entry to.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::revision::Revision;
use super::splices::Recent;
use super::trail::{Projection, Trail};
use crate::ids::{AttachmentId, BufferId, SERVER, Seq, Shard};
use crate::log::Log;
use crate::model::buffer::Effect;
use crate::model::entry::{BufferKind, BufferOp, Entry, Op};
use crate::model::proposal::Joining;
use crate::model::state::State;
use crate::replica::draft::history::{Draft, Source, Stage, Step, Target};
use crate::replica::draft::stroke::{self, NO_GROUP};
use crate::replica::tag_text;
use crate::text::edit::{self, Splice, Splices};
use crate::text::{self, Span, Text};

#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Drafts {
    /// The attachment whose entries become steps. Only a client's node has one.
    pub(in crate::replica) author: Option<AttachmentId>,
    pub(in crate::replica) all: BTreeMap<BufferId, Draft>,
    pub(in crate::replica) trails: BTreeMap<BufferId, Trail>,
    /// The end of the last edit of each draft that has come back from a spool.
    pub(in crate::replica) restored: Vec<(Revision, u64)>,
    begun_count: u64,
}

impl Drafts {
    pub(in crate::replica) fn projection(&self, id: BufferId) -> Option<&Projection> {
        self.trails.get(&id)?.projection.as_ref()
    }

    pub(in crate::replica) fn projection_mut(&mut self, id: BufferId) -> Option<&mut Projection> {
        self.trails.get_mut(&id)?.projection.as_mut()
    }

    /// Returns the buffers that show more than their logs have.
    pub(in crate::replica) fn projections(&self) -> impl Iterator<Item = (BufferId, &Projection)> {
        self.all
            .keys()
            .filter_map(|id| Some((*id, self.projection(*id)?)))
    }

    /// Returns the drafts that have edits of the user's, except private ones. The logged edits of a
    /// closed buffer were discarded with it.
    pub(in crate::replica) fn public(&self, state: &State) -> Vec<&Draft> {
        let is_wanted = |draft: &&Draft| match state.buffer(draft.target.id) {
            _ if draft.target.is_private || state.is_private(draft.target.id) => false,
            Some(_) => draft.has(Stage::is_owed),
            None => draft.has(Stage::is_unlogged),
        };
        self.all.values().filter(is_wanted).collect()
    }

    /// Gives a buffer a draft of its logged text, unless it has one.
    pub(in crate::replica) fn begin(&mut self, state: &State, id: BufferId) {
        if !self.all.contains_key(&id)
            && let Some((target, buffer)) = Target::of(state, id).zip(state.buffer(id))
        {
            self.begun_count += 1;
            let draft = Draft::new(target, buffer.text().clone(), self.begun_count);
            self.all.insert(id, draft);
        }
    }

    /// Moves the first `count` steps of one stage to another.
    pub(in crate::replica) fn promote(
        &mut self,
        id: BufferId,
        from: Stage,
        to: Stage,
        count: usize,
    ) {
        if let Some(draft) = self.all.get_mut(&id) {
            draft.promote(from, to, count);
        }
    }

    /// Ends a draft, so that its buffer shows the logged text again.
    pub(in crate::replica) fn remove(&mut self, id: BufferId) -> Option<Draft> {
        if let Some(trail) = self.trails.get_mut(&id)
            && let Some(projection) = trail.projection.take()
        {
            trail.extend(projection.retractions());
        }
        self.all.remove(&id)
    }

    /// Notes that the projections have stopped following their logs.
    pub(in crate::replica) fn interrupt(&mut self) {
        for projection in self.trails.values_mut().flat_map(|it| &mut it.projection) {
            projection.seq = None;
        }
    }

    /// Notes that the drafts were made without seeing what others did meanwhile.
    pub(in crate::replica) fn mark_offline(&mut self) {
        for draft in self.all.values_mut() {
            draft.was_offline = true;
        }
    }

    /// Forgets the steps that are synced, and the logged ones of closed buffers.
    pub(in crate::replica) fn trim(&mut self, state: &State, log: &Log) {
        self.all.retain(|id, draft| {
            let Some(mut target) = Target::of(state, *id) else {
                return draft.has(Stage::is_unlogged);
            };
            target.is_private |= draft.target.is_private;
            // A tag loses its name just before it is closed.
            if !target.name.is_empty() || target.is_private {
                draft.target = target;
            }
            draft.trim(log.floor(Shard::Buffer(*id)).unwrap_or(Seq::new(0)));
            !draft.steps.is_empty()
                || self
                    .trails
                    .get(id)
                    .is_some_and(|it| it.projection.is_some())
        });
    }

    /// Keeps the text before an entry that may begin a draft.
    pub(super) fn before_entry(&mut self, state: &State, id: BufferId, entry: &Entry) {
        // A buffer that was closed offline can come back, with its entries from the start.
        if matches!(entry.op, Op::Buffer(BufferOp::Create { .. }))
            && self
                .following(id)
                .is_some_and(|it| !it.has(Stage::is_unlogged))
        {
            self.all.remove(&id);
        }
        if self.source(entry).is_some() {
            self.begin(state, id);
        }
    }

    /// Adds the steps of an entry. A projection adds them later, when it follows the log.
    pub(super) fn after_entry(
        &mut self,
        state: &State,
        id: BufferId,
        entry: &Entry,
        effect: &Effect,
        recent: Option<&Recent>,
    ) {
        let source = self.source(entry);
        let Some((draft, buffer)) = self.following(id).zip(state.buffer(id)) else {
            return;
        };
        let is_tag = buffer.kind() == BufferKind::Tag;
        for splices in changes(entry, effect, buffer.text()) {
            // The next leader rewrites the editor's part of a tag, and a rename travels separately.
            let is_ours = |source: &Source| {
                !is_tag || *source == Source::User && !is_left_of_bar(state, id, &splices)
            };
            let Some(source) = source.filter(is_ours) else {
                draft.steps.push_back(Step::settled(splices));
                continue;
            };
            let earlier = recent
                .into_iter()
                .flat_map(|it| it.authorship(it.version()));
            let joining = Joining {
                group: match entry.op {
                    Op::Buffer(BufferOp::Edit {
                        group: Some(group), ..
                    }) => group,
                    _ => NO_GROUP,
                },
                is_continued: stroke::is_continued(&splices, earlier),
            };
            let stage = Stage::Appended(entry.seq, source);
            draft.steps.push_back(Step {
                splices,
                joining,
                stage,
            });
        }
    }

    /// Forgets the last change of a buffer, which was rolled back.
    pub(super) fn take_back(&mut self, id: BufferId) {
        if let Some(draft) = self.following(id) {
            draft.steps.pop_back();
        }
    }

    /// Returns a draft that ends in the logged text.
    fn following(&mut self, id: BufferId) -> Option<&mut Draft> {
        match self.projection(id) {
            Some(_) => None,
            None => self.all.get_mut(&id),
        }
    }

    /// Returns the maker of an edit that nobody else would deliver if its entry were lost.
    fn source(&self, entry: &Entry) -> Option<Source> {
        let Op::Buffer(op) = &entry.op else {
            return None;
        };
        if Some(entry.attachment) != self.author {
            return None;
        }
        let source = match op {
            BufferOp::Edit {
                group: None,
                dot: None,
                ..
            }
            | BufferOp::Load { .. } => Source::Editor,
            BufferOp::Edit { .. } | BufferOp::Undo { .. } | BufferOp::Redo { .. } => Source::User,
            _ => return None,
        };
        match entry.origin {
            None => Some(source),
            Some(origin) => (origin.author == SERVER).then_some(Source::Daemon),
        }
    }
}

/// Returns an edit for each version that an entry has made. `after` is the last of them.
fn changes(entry: &Entry, effect: &Effect, after: &Text) -> Vec<Splices> {
    match (effect, &entry.op) {
        (Effect::Edited, Op::Buffer(BufferOp::Edit { splices, .. })) => [splices.clone()].into(),
        (Effect::Loaded(count), _) => {
            let at = Span::new(after.len() - count, after.len());
            [Splice::new(Span::at(at.q0), after.piece(at)).into()].into()
        }
        (Effect::Steps(steps), _) => steps.iter().map(|it| it.clone().into()).collect(),
        _ => Vec::new(),
    }
}

/// Returns whether the edit that a window's tag has just had is left of its `|`.
fn is_left_of_bar(state: &State, tag: BufferId, splices: &[Splice]) -> bool {
    let text = state
        .windows_with(tag)
        .find_map(|window| tag_text::of(state, window));
    let Some((left, _)) = text.as_deref().and_then(tag_text::split_tag) else {
        return false;
    };
    let bar = edit::map_back(splices, text::count(left));
    splices.iter().all(|splice| splice.at.q0 <= bar)
}
