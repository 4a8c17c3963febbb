//! Drafts as the spool stores them: a series of updates, each of which adds to the one before.
//!
//! A key must not cost the size of its file, so only the blocks of the base around the steps are
//! stored. When the draft is restored, those are looked up in the buffer's history or in its text,
//! which supplies the rest.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::arrival::{Evidence, Tally};
use super::history::{Draft, Edition, Separated, Stage, Step, Target};
use super::locate::locate;
use super::patch::Patch;
use super::{retrace, stroke};
use crate::ids::{AttachmentId, BufferId, GroupId};
use crate::model::buffer::Buffer;
use crate::model::proposal::Joining;
use crate::sort::Sort;
use crate::text::edit::hunks::Hunks;
use crate::text::edit::{self, Bias, Mapping, Splice, Splices};
use crate::text::{Span, Text};

/// The code points of a block.
const BLOCK: u64 = 1024;
/// The blocks on each side of an edit that is made offline, and so may wait for a long time.
const OFFLINE_BLOCK_COUNT: u64 = 256;

/// One addition to a stored draft. Its encoding is part of the spool's format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Update {
    author: AttachmentId,
    target: Target,
    edition: Edition,
    /// Counts from 0. The first update replaces the buffer's stored draft.
    number: u64,
    base_len: u64,
    blocks: Vec<Block>,
    steps: Vec<StoredStep>,
    progress: Progress,
    tally: Option<Tally>,
}

/// A part of the base.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Block {
    start: u64,
    line: u64,
    text: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct StoredStep {
    splices: Splices,
    /// `None` for a step that is not the user's.
    group: Option<GroupId>,
    is_continued: bool,
}

/// Numbers of steps, from the first one that was stored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Progress {
    settled: usize,
    /// These may have reached the daemon.
    sent: usize,
    stored: usize,
}

/// Keeps a spool in step with a client's drafts.
#[derive(Clone, Debug, Default)]
pub struct Writer(BTreeMap<BufferId, Written>);

/// A draft as the spool stores it.
#[derive(Clone, Debug)]
struct Written {
    author: AttachmentId,
    target: Target,
    edition: Edition,
    base: Text,
    /// The draft's steps that were part of its base when it was first stored.
    skipped_count: usize,
    update_count: u64,
    progress: Progress,
    hunks: Hunks,
    blocks: BTreeSet<u64>,
    /// The groups that the stored tally leaves out.
    commands: Vec<GroupId>,
}

impl Writer {
    /// Returns the writer of an empty spool.
    #[must_use]
    pub const fn new() -> Self {
        Self(BTreeMap::new())
    }

    /// Returns the updates that store some drafts, each with its shown buffer, and end all others.
    pub(in crate::replica) fn follow(
        &mut self,
        author: AttachmentId,
        drafts: Vec<(&Draft, Option<&Buffer>)>,
        commands: &[GroupId],
        is_online: bool,
    ) -> Vec<Update> {
        let has_ended =
            |id: &BufferId, _: &mut Written| drafts.iter().all(|(it, _)| it.target.id != *id);
        let ended: Vec<_> = self.0.extract_if(.., has_ended).collect();
        let mut updates = Vec::new();
        for (draft, shown) in drafts {
            let written = self
                .0
                .entry(draft.target.id)
                .or_insert_with(|| Written::new(author, draft));
            let stored_count = written.skipped_count + written.progress.stored;
            if (written.author, written.edition) != (author, draft.edition)
                || stored_count < draft.settled_count
            {
                *written = Written::new(author, draft);
            }
            if let Some(mut update) = written.follow(draft, commands, is_online) {
                update.tally = shown.and_then(|shown| Tally::of(draft, shown, commands));
                updates.push(update);
            }
        }
        // These come last, because their edits may have moved to another buffer's draft.
        for (_, mut written) in ended {
            written.progress.settled = written.progress.stored;
            updates.push(written.update(Vec::new(), Vec::new()));
        }
        updates
    }
}

impl Written {
    fn new(author: AttachmentId, draft: &Draft) -> Self {
        Self {
            author,
            target: draft.target.clone(),
            edition: draft.edition,
            base: draft.base.clone(),
            skipped_count: draft.settled_count,
            update_count: 0,
            progress: Progress::default(),
            hunks: Hunks::default(),
            blocks: BTreeSet::new(),
            commands: Vec::new(),
        }
    }

    fn follow(&mut self, draft: &Draft, commands: &[GroupId], is_online: bool) -> Option<Update> {
        let settled = draft.settled_count - self.skipped_count;
        let stored = settled + draft.steps.len();
        let sent = if is_online {
            stored
        } else {
            self.progress.sent
        };
        let progress = Progress {
            settled,
            sent,
            stored,
        };
        if progress == self.progress && commands.iter().all(|it| self.commands.contains(it)) {
            return None;
        }
        self.commands = commands.to_vec();
        let mut steps = Vec::new();
        for step in draft.steps.range(self.progress.stored - settled..) {
            self.hunks.add(&step.splices, false);
            steps.push(StoredStep {
                splices: step.splices.clone(),
                group: step.stage.is_owed().then_some(step.joining.group),
                is_continued: step.joining.is_continued,
            });
        }
        self.progress = progress;
        self.target.clone_from(&draft.target);
        let blocks = self.new_blocks(if is_online { 1 } else { OFFLINE_BLOCK_COUNT });
        Some(self.update(blocks, steps))
    }

    /// Returns the blocks within `reach` of a hunk that are not stored yet.
    fn new_blocks(&mut self, reach: u64) -> Vec<Block> {
        let mut blocks = Vec::new();
        let mut next = 0;
        for at in self.hunks.spans() {
            let first = (at.q0 / BLOCK).saturating_sub(reach).max(next);
            next = (at.q1 / BLOCK + reach).min(self.base.len() / BLOCK) + 1;
            for start in (first..next).map(|index| index * BLOCK) {
                if self.blocks.insert(start) {
                    blocks.push(Block {
                        start,
                        line: self.base.line_of(start),
                        text: self.base.slice(Span::new(start, start + BLOCK)),
                    });
                }
            }
        }
        blocks
    }

    fn update(&mut self, blocks: Vec<Block>, steps: Vec<StoredStep>) -> Update {
        self.update_count += 1;
        Update {
            author: self.author,
            target: self.target.clone(),
            edition: self.edition,
            number: self.update_count - 1,
            base_len: self.base.len(),
            blocks,
            steps,
            progress: self.progress,
            tally: None,
        }
    }
}

/// A draft that has been read from a spool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stored {
    /// The updates up to the first that is missing, as one.
    whole: Update,
    /// The text of later updates, whose places are unknown.
    unplaced: String,
}

/// A stored draft, prepared for merging into a text.
pub(in crate::replica) struct Unpacked {
    /// The hunks whose surroundings were found. The text supplies the rest of the base.
    pub(in crate::replica) found: Patch,
    pub(in crate::replica) evidence: Evidence,
    /// The other hunks. Blank lines stand for the rest of the base.
    pub(in crate::replica) missing: Patch,
    /// Text that has no place.
    pub(in crate::replica) unplaced: String,
}

/// A part of the base that was not stored.
#[derive(Clone, Copy)]
struct Hole {
    at: Span,
    line_count: u64,
}

impl Stored {
    /// Returns the drafts that still have edits after a spool's updates.
    #[must_use]
    pub fn collect(updates: Vec<Update>) -> Vec<Self> {
        let mut drafts = BTreeMap::new();
        for update in updates {
            if update.number == 0 {
                drafts.remove(&update.target.id);
            }
            let entry = drafts.entry(update.target.id);
            entry.or_insert_with(|| Self::before(&update)).add(update);
        }
        let has_edits = |it: &Self| it.owed().next().is_some() || !it.unplaced.is_empty();
        drafts.into_values().filter(has_edits).collect()
    }

    /// Returns the buffer's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.whole.target.name
    }

    /// Returns the inserted text, with a line for each place.
    #[must_use]
    pub fn typed(&self) -> String {
        let unpacked = self.unpack(None);
        unpacked.missing.typed() + &unpacked.unplaced
    }

    pub(in crate::replica) const fn author(&self) -> AttachmentId {
        self.whole.author
    }

    pub(in crate::replica) const fn target(&self) -> &Target {
        &self.whole.target
    }

    fn before(first: &Update) -> Self {
        let whole = Update {
            target: first.target.clone(),
            number: 0,
            blocks: Vec::new(),
            steps: Vec::new(),
            progress: Progress::default(),
            tally: None,
            ..*first
        };
        Self {
            whole,
            unplaced: String::new(),
        }
    }

    fn add(&mut self, update: Update) {
        let whole = &mut self.whole;
        if (update.edition, update.number) != (whole.edition, whole.number) {
            return self
                .unplaced
                .extend(update.steps.iter().flat_map(StoredStep::texts));
        }
        whole.number += 1;
        whole.target = update.target;
        whole.tally = update.tally;
        whole.progress = update.progress;
        whole.blocks.extend(update.blocks);
        whole.steps.extend(update.steps);
    }

    /// Returns the user's unconfirmed steps, with their indexes.
    fn owed(&self) -> impl Iterator<Item = (usize, &StoredStep)> {
        let steps = self.whole.steps.iter().enumerate();
        let unsettled = steps.skip(self.whole.progress.settled);
        unsettled.filter(|(_, step)| step.group.is_some())
    }

    /// Finds the draft's places in its buffer, if there is one.
    pub(in crate::replica) fn unpack(&self, buffer: Option<&Buffer>) -> Unpacked {
        self.try_unpack(buffer).unwrap_or_else(|| {
            let typed: String = self.owed().flat_map(|(_, step)| step.texts()).collect();
            Unpacked {
                found: Patch::default(),
                evidence: Evidence::default(),
                missing: Patch::default(),
                unplaced: typed + &self.unplaced,
            }
        })
    }

    /// Returns `None` if the updates contradict each other.
    fn try_unpack(&self, buffer: Option<&Buffer>) -> Option<Unpacked> {
        let (base, mut holes) = match buffer.and_then(|it| self.retraced_base(it)) {
            Some(base) => (base, Vec::new()),
            None => self.base()?,
        };
        let draft = self.draft(base)?;
        let Separated {
            patch,
            others,
            erased,
        } = draft.separate();
        let mapping = Mapping::new(&others);
        for Hole { at, .. } in &mut holes {
            *at = Span::new(
                mapping.map(at.q0, Bias::Left),
                mapping.map(at.q1, Bias::Left),
            );
        }
        let (located, filling) = buffer
            .map(|it| fill(&patch.base, &holes, it.text()))
            .unwrap_or_default();
        let is_located = |at: Span| located.iter().any(|it| it.q0 <= at.q0 && at.q1 <= it.q1);
        let is_found: Vec<bool> = stroke::hunks(&patch.strokes)
            .spans()
            .map(is_located)
            .collect();
        let is_missing: Vec<bool> = is_found.iter().map(|it| !it).collect();
        let shrink = |it: &Hole| Splice::new(Span::new(it.at.q0 + it.line_count, it.at.q1), "");
        let blank_lines: Vec<Splice> = holes.iter().map(shrink).collect();
        edit::check_spans(&blank_lines, patch.base.len()).ok()?;
        let is_sent = |(index, _): &(usize, _)| *index < self.whole.progress.sent;
        let sent_count = self.owed().take_while(is_sent).count();
        Some(Unpacked {
            found: patch.with_hunks(&is_found).rebased(&filling)?,
            evidence: Evidence::new(&draft, sent_count, self.whole.tally.clone()),
            missing: patch.with_hunks(&is_missing).rebased(&blank_lines)?,
            unplaced: erased + &self.unplaced,
        })
    }

    /// Returns the whole base, if a buffer's history has it.
    fn retraced_base(&self, buffer: &Buffer) -> Option<Text> {
        let has_blocks = |text: &Text| self.whole.blocks.iter().all(|it| it.is_in(text));
        retrace::find(buffer, self.whole.base_len, has_blocks).map(|(base, _)| base)
    }

    /// Returns the base with newlines in its holes, which take no memory.
    fn base(&self) -> Option<(Text, Vec<Hole>)> {
        let mut blocks: Vec<&Block> = self.whole.blocks.iter().collect();
        blocks.order_by_key(|block| block.start);
        let end = Block {
            start: u32::try_from(self.whole.base_len).ok()?.into(),
            line: 0,
            text: String::new(),
        };
        let mut base = Text::new();
        let mut holes = Vec::new();
        let mut line = 0;
        for block in blocks.into_iter().chain([&end]) {
            let at = Span::new(base.len(), block.start);
            if !at.fits(end.start) {
                return None;
            }
            if !at.is_empty() {
                let line_count = block.line.saturating_sub(line).min(at.len());
                holes.push(Hole { at, line_count });
                base.append_newlines(at.len());
            }
            base.replace(Span::at(block.start), &block.text);
            line = block
                .line
                .saturating_add(block.text.matches('\n').count() as u64);
        }
        Some((base, holes))
    }

    fn draft(&self, base: Text) -> Option<Draft> {
        let mut len = base.len();
        let mut draft = Draft::new(self.target().clone(), base, 0);
        for StoredStep { splices, .. } in &self.whole.steps {
            edit::check_spans(splices, len).ok()?;
            len = edit::len_after(len, splices);
            draft.steps.push_back(Step::settled(splices.clone()));
        }
        for (index, stored) in self.owed() {
            draft.steps[index].stage = Stage::Unsent;
            draft.steps[index].joining = Joining {
                group: stored.group?,
                is_continued: stored.is_continued,
            };
        }
        Some(draft)
    }
}

impl Block {
    fn is_in(&self, text: &Text) -> bool {
        self.start <= text.len()
            && text.slice(Span::new(self.start, self.start + BLOCK)) == self.text
    }
}

impl StoredStep {
    /// Returns the text that the user has inserted.
    fn texts(&self) -> impl Iterator<Item = &str> {
        let splices = self.group.iter().flat_map(|_| &self.splices);
        splices.map(|splice| splice.text.as_str())
    }
}

/// Looks up the stretches between the holes of `base` in `now`. Returns those that were found, and
/// the edit that replaces everything else by the text between them in `now`.
fn fill(base: &Text, holes: &[Hole], now: &Text) -> (Vec<Span>, Vec<Splice>) {
    let starts = [0].into_iter().chain(holes.iter().map(|it| it.at.q1));
    let ends = holes.iter().map(|it| it.at.q0).chain([base.len()]);
    let stretches = starts.zip(ends).map(|(start, end)| Span::new(start, end));
    let mut located = Vec::new();
    let mut filling = Vec::new();
    let mut old_end = 0;
    let mut new_end = 0;
    for at in stretches.filter(|it| !it.is_empty() || holes.is_empty()) {
        let Some(found) = locate(base, at, now).filter(|it| it.q1 >= new_end) else {
            continue;
        };
        let between = now.piece(Span::new(new_end, found.q0.max(new_end)));
        filling.push(Splice::new(Span::new(old_end, at.q0), between));
        located.push(at);
        old_end = at.q1;
        new_end = found.q1;
    }
    let rest = now.piece(Span::new(new_end, now.len()));
    filling.push(Splice::new(Span::new(old_end, base.len()), rest));
    filling.retain(|it| !it.at.is_empty());
    (located, filling)
}
