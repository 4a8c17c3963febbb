//! A copy of one buffer, which decides at which of its entries the text becomes a version.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};

use apex_replica::ids::Version;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{ApplyLimits, BufferOp, Entry, SaveCause, Saved};
use apex_replica::model::format::charset_of;
use apex_replica::model::records::{BLANK_CONTENT, UNDOES};
use apex_replica::stored::history::UNDONE;
use apex_replica::text::charset::Charset;
use apex_replica::text::edit::{self, Bias, Splice};
use apex_replica::text::lines::BOM;
use apex_replica::text::{Span, Text};

use crate::clock::now_ms;
use crate::model::author::Author;
use crate::names::{canonical, name_of};
use crate::store::version::{Kind, NewVersion, Source, Update};

pub(super) const PAUSE_MS: u64 = 2_000;
/// The longest run of edits without a version.
const RUN_MS_MAX: u64 = 60_000;
/// The most versions between the edits of one run, apart from those that would lose text.
const RUN_VERSION_COUNT_MAX: u32 = 100;
/// The fewest characters whose removal is preceded by a version.
const REMOVED_COUNT_MIN: u64 = 80;
/// After this long, a text is stored again before it is replaced, so that it does not expire early.
const REFRESH_MS: u64 = 3_600_000;
/// The most edits that can overtake the entry of a save that is then recovered from the journal.
const RECENT_COUNT_MAX: usize = 64;
/// A file of this many characters gets no version for merely growing.
const GROWING_COUNT_MIN: u64 = 100_000;
pub(super) const EDITED: &str = "edited";

/// The circumstances of an entry.
pub(super) struct Arrival<'a> {
    pub(super) time_ms: u64,
    pub(super) author: &'a Author,
    /// Whether each undo group is a change of its own, as opposed to a piece of a burst.
    pub(super) is_stepwise: bool,
    pub(super) is_recovery: bool,
    pub(super) limits: &'a ApplyLimits,
}

#[derive(Debug)]
pub(super) struct Follower {
    pub(super) buffer: Buffer,
    /// Who made the present text, and when.
    author: Author,
    changed_ms: u64,
    status: Status,
    /// When the present run of edits started, and how many versions it has had.
    run: Option<(u64, u32)>,
    /// The stretch from the first to the last character that is in no version.
    unstored: Option<Span>,
    /// The unstored text before the newest undo group, which may turn out to discard it.
    displaced: Option<Moment>,
    /// The saved text before an addition at its end, which may turn out to be a reload.
    shorter: Option<Moment>,
    recent: VecDeque<(Version, Moment)>,
    /// The path under which the buffer's versions were stored before it was renamed.
    pub(super) former: Option<PathBuf>,
    /// The last part of the path to which its name led when it was last named, read or written.
    target: String,
    is_new_file: bool,
}

/// Whether the store has the present text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Status {
    StoredAt(u64),
    /// It has not been edited, but the store may lack it.
    Stale,
    Edited,
    /// Undo or Redo has led to it from a stored text.
    Stepped,
}

#[derive(Clone, Debug)]
struct Moment {
    text: Text,
    charset: Charset,
    author: Author,
    time_ms: u64,
}

impl Follower {
    pub(super) fn new(buffer: Buffer) -> Self {
        Self {
            target: file_name(&path_of_buffer(&buffer)),
            author: if buffer.is_modified() {
                Author::Unknown
            } else {
                Author::Disk
            },
            changed_ms: now_ms(),
            status: Status::Stale,
            run: None,
            unstored: None,
            displaced: None,
            shorter: None,
            recent: VecDeque::new(),
            former: None,
            is_new_file: buffer.saved().is_none()
                && (buffer.text().is_empty() || !canonical(buffer.name()).exists()),
            buffer,
        }
    }

    /// Applies the buffer's next entry. Returns false if it does not fit.
    pub(super) fn apply(
        &mut self,
        entry: &Entry,
        op: &BufferOp,
        at: &Arrival<'_>,
        out: &mut Vec<Update>,
    ) -> bool {
        self.tick(at.time_ms, out);
        let is_reaction = self.is_reaction(op, at);
        let status = self.prepare(op, at, out);
        let name = self.buffer.name().to_owned();
        let digest = self.buffer.saved().map(|saved| saved.digest);
        if self.buffer.apply(op, entry.origin, at.limits).is_err() {
            return false;
        }
        if let Some(status) = status {
            self.status = status;
            self.changed_ms = at.time_ms;
            if !is_reaction {
                at.author.clone_into(&mut self.author);
            }
            self.run.get_or_insert((at.time_ms, 0));
            self.unstored = match op {
                BufferOp::Edit { splices, .. } => with_insertions(self.unstored, splices),
                _ => Some(Span::new(0, self.buffer.text().len())),
            };
        }
        if matches!(op, BufferOp::Name { .. } | BufferOp::Saved(_)) {
            self.target = file_name(&self.path());
        }
        if name != self.buffer.name() {
            self.is_new_file = !self.path().exists();
            if self.former.is_none() && name.starts_with('/') {
                self.former = Some(canonical(&name));
            }
        }
        match op {
            BufferOp::Load { text } => self.is_new_file &= text.chars().eq([BOM]),
            BufferOp::Saved(saved) if saved.cause == SaveCause::Load => {
                self.loaded(saved, digest, out);
            }
            BufferOp::Saved(saved) if at.is_recovery => self.recover_save(saved, out),
            BufferOp::Setting { key, .. } if key == BLANK_CONTENT.key() => self.keep_displaced(out),
            _ if self.completes_inverse(op) => self.keep_displaced(out),
            _ => {}
        }
        true
    }

    /// Returns whether an applied operation makes an edit known as an Undo beside another author.
    /// A record says so, which precedes the edit, but follows it in stored journals.
    fn completes_inverse(&self, op: &BufferOp) -> bool {
        let group = match op {
            BufferOp::Edit { group, .. } => *group,
            BufferOp::Setting { key, .. } => UNDOES.parameter(key),
            _ => None,
        };
        group.is_some_and(|group| {
            self.buffer.undo_group() == Some(group) && UNDOES.at(group).get(&self.buffer).is_some()
        })
    }

    /// Returns whether an operation is a tool's reaction in the user's undo step. It counts as the
    /// user's, or each key would make two versions.
    fn is_reaction(&self, op: &BufferOp, at: &Arrival<'_>) -> bool {
        let is_in_last_group = matches!(op, BufferOp::Edit { group: Some(group), .. }
            if self.buffer.undo_group() == Some(*group));
        is_in_last_group && !at.author.is_agent() && !self.author.is_agent()
    }

    /// Keeps the text that an operation replaces. Returns the next text's status, if there is one.
    fn prepare(
        &mut self,
        op: &BufferOp,
        at: &Arrival<'_>,
        out: &mut Vec<Update>,
    ) -> Option<Status> {
        let next = match op {
            BufferOp::Edit { .. } => Status::Edited,
            BufferOp::Undo { .. } | BufferOp::Redo { .. } => Status::Stepped,
            BufferOp::Name { .. } => {
                self.flush(EDITED, out);
                return None;
            }
            _ => return None,
        };
        if at.is_recovery {
            self.recent.truncate(RECENT_COUNT_MAX);
            self.recent
                .push_front((self.buffer.version(), self.moment()));
        }
        self.keep_shorter(out);
        match (self.status, op) {
            (Status::StoredAt(_) | Status::Stale, _) if self.is_growth(op) => {
                self.shorter = Some(self.moment());
            }
            (Status::StoredAt(_) | Status::Stale, _) => self.flush(EDITED, out),
            (_, BufferOp::Edit { splices, group, .. }) => {
                let is_new_group = group.is_some() && *group != self.buffer.undo_group();
                if is_new_group {
                    self.displaced = Some(self.moment());
                }
                let removed: u64 = splices.iter().map(|splice| splice.at.len()).sum();
                let is_large = removed >= self.buffer.text().len().clamp(2, REMOVED_COUNT_MIN);
                // A macro can remove a line at every turn, and the store has those lines already.
                let continues_group = group.is_some() && !is_new_group;
                let is_loss = is_large && (!continues_group || self.removes_unstored(splices));
                let is_new_author = *at.author != self.author && !self.is_reaction(op, at);
                let is_due = is_loss || is_new_author || (is_new_group && at.is_stepwise);
                let (_, count) = self.run.get_or_insert((at.time_ms, 0));
                // Taking back an agent's work relies on versions that never mix it with others'.
                let is_handover = at.author.is_agent() != self.author.is_agent();
                if is_handover || (is_due && *count < RUN_VERSION_COUNT_MAX) {
                    *count += 1;
                    out.push(Update::Add(self.interim_version()));
                    self.mark_stored();
                }
            }
            (Status::Edited, _) => self.flush("before undo", out),
            (Status::Stepped, _) => {}
        }
        Some(next)
    }

    /// Returns whether an edit may remove text that is in no version.
    fn removes_unstored(&self, splices: &[Splice]) -> bool {
        let Some(unstored) = self.unstored else {
            return false;
        };
        let overlaps = |at: Span| at.q0 < unstored.q1 && unstored.q0 < at.q1;
        splices.iter().any(|splice| overlaps(splice.at))
    }

    /// Returns the present text, which has been edited, as a version in the middle of a run.
    fn interim_version(&self) -> NewVersion {
        let is_undone = self.status == Status::Stepped;
        NewVersion {
            is_interim: true,
            ..self.unsaved(if is_undone { UNDONE } else { EDITED })
        }
    }

    /// Returns whether an operation only adds to the end of a long file that is as on disk.
    fn is_growth(&self, op: &BufferOp) -> bool {
        let len = self.buffer.text().len();
        matches!(op, BufferOp::Edit { splices, .. } if splices.iter().all(|it| it.at.q0 == len))
            && len >= GROWING_COUNT_MIN
            && self.buffer.saved().is_some()
            && !self.buffer.is_modified()
    }

    fn keep_shorter(&mut self, out: &mut Vec<Update>) {
        if let Some(moment) = self.shorter.take() {
            out.push(Update::Add(self.version(moment, Kind::Saved, "opened")));
        }
    }

    /// Handles the end of a load, a reload, a discard or a file's move.
    fn loaded(&mut self, saved: &Saved, old_digest: Option<[u8; 32]>, out: &mut Vec<Update>) {
        self.keep_displaced(out);
        if old_digest == Some(saved.digest) {
            self.follow_rename(out);
        }
        self.former = None;
        self.is_new_file = false;
        if !self.buffer.is_modified() {
            self.author = Author::Disk;
            self.changed_ms = now_ms();
            if self.shorter.take().is_some() {
                // The text is stored before anything but more growth replaces it.
                self.status = Status::Stale;
                self.run = None;
                return;
            }
            let reason = old_digest.map_or("opened", |_| "reloaded");
            out.push(Update::Add(self.version(
                self.moment(),
                Kind::Saved,
                reason,
            )));
            self.mark_stored();
        }
    }

    /// Completes the version that a save of this buffer has written.
    pub(super) fn saved(&mut self, written: Version, new: &mut NewVersion, out: &mut Vec<Update>) {
        self.keep_shorter(out);
        if self.author != Author::Disk {
            new.author.clone_from(&self.author);
        }
        if new.path != self.path() {
            return;
        }
        new.is_new_file = std::mem::take(&mut self.is_new_file) || self.former.is_some();
        self.follow_rename(out);
        if written == self.buffer.version() {
            self.mark_stored();
        } else {
            // The present text must follow the saved one.
            self.status = Status::Edited;
            self.run.get_or_insert((new.time_ms, 0));
        }
    }

    fn recover_save(&mut self, saved: &Saved, out: &mut Vec<Update>) {
        let present = (self.buffer.version(), self.moment());
        let known = self.recent.iter().chain([&present]);
        let found = known.rev().find(|(version, _)| *version == saved.version);
        if let Some((_, moment)) = found {
            let mut new = self.version(moment.clone(), Kind::Saved, "saved");
            new.source = Source::Precaution;
            self.saved(saved.version, &mut new, out);
            out.push(Update::Add(new));
        }
    }

    /// If the former file still exists, the new one is a copy, and each has its own history.
    fn follow_rename(&mut self, out: &mut Vec<Update>) {
        if let Some(former) = self.former.take().filter(|it| !it.exists()) {
            out.push(Update::Move(former, self.path()));
        }
    }

    fn keep_displaced(&mut self, out: &mut Vec<Update>) {
        if let Some(moment) = self.displaced.take() {
            out.push(Update::Add(self.version(moment, Kind::Unsaved, EDITED)));
        }
    }

    /// Returns when the present run of edits ends, unless there are more.
    pub(super) fn run_end(&self) -> Option<u64> {
        let (start_ms, _) = self.run?;
        Some((self.changed_ms + PAUSE_MS).min(start_ms + RUN_MS_MAX))
    }

    /// Lets the present run have its full number of versions from here on.
    pub(super) const fn renew_run(&mut self) {
        if let Some((_, count)) = &mut self.run {
            *count = 0;
        }
    }

    /// Ends a run of edits that has paused, or has lasted too long.
    pub(super) fn tick(&mut self, now_ms: u64, out: &mut Vec<Update>) {
        let Some((start_ms, _)) = self.run else {
            return;
        };
        if now_ms.abs_diff(self.changed_ms) >= PAUSE_MS || now_ms.abs_diff(start_ms) >= RUN_MS_MAX {
            self.run = None;
            self.flush(EDITED, out);
        }
    }

    /// Returns whether [`Self::flush`] has nothing to do.
    pub(super) fn is_flushed(&self) -> bool {
        let is_recent = |at: u64| at.abs_diff(now_ms()) < REFRESH_MS;
        self.shorter.is_none() && matches!(self.status, Status::StoredAt(at) if is_recent(at))
    }

    /// Makes the present text a version, unless it has recently become one.
    pub(super) fn flush(&mut self, reason: &str, out: &mut Vec<Update>) {
        self.keep_shorter(out);
        if self.is_flushed() {
            return;
        }

        let version = match self.status {
            Status::StoredAt(_) | Status::Stale if !self.buffer.is_modified() => {
                if self.buffer.saved().is_none() {
                    return;
                }
                self.version(self.moment(), Kind::Saved, "opened")
            }
            Status::Stepped => self.unsaved(UNDONE),
            _ => self.unsaved(reason),
        };
        out.push(Update::Add(version));
        self.mark_stored();
    }

    pub(super) fn mark_stored(&mut self) {
        self.status = Status::StoredAt(now_ms());
        self.unstored = None;
        self.displaced = None;
    }

    /// Stops assuming that the store has accepted the present text.
    pub(super) const fn mark_stale(&mut self) {
        if let Status::StoredAt(_) = self.status {
            self.status = Status::Stale;
        }
    }

    pub(super) fn unsaved(&self, reason: &str) -> NewVersion {
        self.version(self.moment(), Kind::Unsaved, reason)
    }

    /// Resolves the links in its name, which is too slow to do for every buffer.
    pub(super) fn path(&self) -> PathBuf {
        path_of_buffer(&self.buffer)
    }

    /// Returns the last parts that its path can have, without a look at the disk.
    pub(super) fn file_names(&self) -> [&str; 2] {
        let own = self.buffer.name().rsplit('/').next().unwrap_or_default();
        [own, &self.target]
    }

    fn moment(&self) -> Moment {
        Moment {
            text: self.buffer.text().clone(),
            charset: charset_of(&self.buffer),
            author: self.author.clone(),
            time_ms: self.changed_ms,
        }
    }

    fn version(&self, moment: Moment, kind: Kind, reason: &str) -> NewVersion {
        NewVersion {
            kind,
            time_ms: moment.time_ms,
            author: moment.author,
            is_new_file: self.is_new_file,
            ..NewVersion::of_text(&self.path(), &moment.text, moment.charset, reason)
        }
    }
}

fn path_of_buffer(buffer: &Buffer) -> PathBuf {
    match buffer.name() {
        name if name.starts_with('/') => canonical(name),
        _ => PathBuf::new(),
    }
}

pub(super) fn file_name(path: &Path) -> String {
    name_of(Path::new(path.file_name().unwrap_or_default()))
}

/// Returns a stretch as it is after an edit, widened to include all that the edit inserts.
fn with_insertions(stretch: Option<Span>, splices: &[Splice]) -> Option<Span> {
    let insertions = splices.iter().filter(|splice| !splice.text.is_empty());
    let parts = insertions.map(|splice| splice.at).chain(stretch);
    let whole = parts.reduce(|a, b| Span::new(a.q0.min(b.q0), a.q1.max(b.q1)))?;
    Some(Span::new(
        edit::map(splices, whole.q0, Bias::Left),
        edit::map(splices, whole.q1, Bias::Right),
    ))
}
