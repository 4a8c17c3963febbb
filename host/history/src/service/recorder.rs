//! Follows a session's entries: its files, their authors and the settings.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use apex_config::settings::{KEYS, VIM_KEYS};
use apex_replica::ids::{AttachmentId, BufferId, Place, SERVER, Seq, Shard};
use apex_replica::journal::Item;
use apex_replica::log::{Record, SharedRecord};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp, Entry, MetaOp, Op};
use apex_replica::model::records::{PRIVATE, SECRET_BUFFER, VIM_MEMORY};
use apex_replica::model::state::{Bookmark, State};

use super::follower::{Arrival, Follower, file_name};
use crate::model::author::Author;
use crate::names::canonical;
use crate::store::policy::Policy;
use crate::store::version::Update;

const AUTHOR_COUNT_MAX: usize = 8192;

#[derive(Debug)]
pub(super) struct Recorder {
    files: BTreeMap<BufferId, OpenFile>,
    /// The buffers of secret files. They may have been opened by the name of a link.
    secrets: BTreeSet<BufferId>,
    authors: BTreeMap<AttachmentId, Author>,
    /// The last state that was adopted under the current policy.
    adopted: Bookmark,
    limits: ApplyLimits,
    has_vim_keys: bool,
    pub(super) is_recovering: bool,
}

#[derive(Debug, Default)]
struct OpenFile {
    name: String,
    applied: Seq,
    is_private: bool,
    /// Absent if the buffer is private or too large, or if history is off.
    follower: Option<Follower>,
}

/// Returns the entries that a recorder needs.
pub(super) fn relevant(items: &[(Place, Item)]) -> Vec<(Place, SharedRecord)> {
    let is_relevant = |record: &&SharedRecord| match &record.entry.op {
        Op::Buffer(BufferOp::Select(_) | BufferOp::Origin { .. } | BufferOp::Annotate { .. }) => {
            false
        }
        Op::Buffer(_) | Op::Meta(MetaOp::Attach { .. } | MetaOp::ShardDel(_)) => true,
        Op::Meta(MetaOp::Setting { key, .. }) => {
            key == KEYS || Policy::reads(key) || SECRET_BUFFER.parameter(key).is_some()
        }
        _ => false,
    };
    let mut found = Vec::new();
    for (place, item) in items {
        if let Item::Entries(records) = item {
            found.extend(
                records
                    .iter()
                    .filter(is_relevant)
                    .map(|it| (*place, it.clone())),
            );
        }
    }
    found
}

/// Returns whether [`Recorder::adopt`] should follow a relevant entry.
pub(super) const fn needs_state(record: &Record) -> bool {
    matches!(
        record.entry.op,
        Op::Meta(MetaOp::Setting { .. }) | Op::Buffer(BufferOp::Saved(_))
    )
}

impl Recorder {
    pub(super) fn new() -> Self {
        Self {
            files: BTreeMap::new(),
            secrets: BTreeSet::new(),
            authors: BTreeMap::new(),
            adopted: Bookmark::default(),
            limits: State::new().meta().limits,
            has_vim_keys: false,
            is_recovering: false,
        }
    }

    /// Starts and stops following buffers as the policy demands. Copies that are up to date are
    /// replaced, to share their memory with the session again.
    pub(super) fn adopt(&mut self, state: &State, policy: &Policy) {
        let meta = state.meta();
        self.limits = meta.limits;
        self.has_vim_keys = meta.settings.get(KEYS).is_some_and(|it| it == VIM_KEYS);
        // A UI can have vim keys without the setting.
        let top = state.top_row();
        self.has_vim_keys |= top.is_some_and(|it| VIM_MEMORY.members(it).next().is_some());
        let secrets = SECRET_BUFFER.members(meta).map(|(id, _)| id);
        self.secrets
            .extend(secrets.filter(|id| state.buffer(*id).is_some()));
        for (id, it) in &meta.attachments {
            self.authors
                .insert(*id, Author::of_attachment(it.kind, &it.name));
        }
        let changed = state.changed_buffers(&mut self.adopted, []).into_iter();
        for (id, buffer) in changed
            .filter_map(|id| Some((id, state.buffer(id)?)))
            .filter(|(_, it)| it.kind() == BufferKind::File)
        {
            let file = self.files.entry(id).or_default();
            let applied = state.applied(Shard::Buffer(id)).unwrap_or_default();
            if !is_followed(buffer, policy, self.is_recovering) {
                file.follower = None;
                file.name = buffer.name().into();
            } else if file.follower.is_none() {
                file.follower = Some(Follower::new(buffer.clone()));
                file.name = buffer.name().into();
                file.applied = applied;
            } else if let Some(follower) = &mut file.follower
                && file.applied == applied
            {
                follower.buffer = buffer.clone();
            }
        }
    }

    pub(super) fn apply(
        &mut self,
        record: &Record,
        time_ms: u64,
        policy: &mut Policy,
        out: &mut Vec<Update>,
    ) {
        match (&record.entry.op, record.shard) {
            (Op::Meta(MetaOp::Attach { id, kind, name }), _) => {
                self.authors.insert(*id, Author::of_attachment(*kind, name));
                while self.authors.len() > AUTHOR_COUNT_MAX {
                    self.authors.pop_first();
                }
            }
            (Op::Meta(MetaOp::Setting { key, value }), _) if Policy::reads(key) => {
                policy.set(key, value.as_deref());
                self.adopted = Bookmark::default();
                self.followers().for_each(Follower::mark_stale);
            }
            (Op::Meta(MetaOp::Setting { key, value }), _) if value.is_some() => {
                self.secrets.extend(SECRET_BUFFER.parameter(key));
            }
            (Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))), _) => {
                let is_secret = self.secrets.remove(id);
                let follower = self.files.remove(id).and_then(|it| it.follower);
                if let Some(mut follower) = follower.filter(|_| !is_secret) {
                    follower.flush("before closing", out);
                    if follower.buffer.is_modified() {
                        out.push(Update::Discard(follower.path()));
                    }
                }
            }
            (
                Op::Buffer(BufferOp::Create {
                    kind: BufferKind::File,
                    name,
                }),
                Shard::Buffer(id),
            ) => {
                self.files.entry(id).or_insert_with(|| OpenFile {
                    name: name.clone(),
                    follower: Some(Follower::new(Buffer::new(BufferKind::File, name.clone()))),
                    ..OpenFile::default()
                });
            }
            (Op::Buffer(BufferOp::Setting { key, .. }), _)
                if VIM_MEMORY.parameter(key).is_some() =>
            {
                self.has_vim_keys = true;
            }
            (Op::Buffer(op), Shard::Buffer(id)) => {
                let entry = &record.entry;
                let author = match entry.origin {
                    Some(origin) if origin.author == SERVER => Author::Command,
                    origin => self.author(origin.map_or(entry.attachment, |it| it.author)),
                };
                // Vim's `g-` goes back by one command, even if a tool has carried it out.
                let is_stepwise = self.has_vim_keys
                    || match author {
                        Author::Tool(_) => false,
                        Author::User => entry.attachment == SERVER,
                        _ => true,
                    };
                let arrival = Arrival {
                    time_ms,
                    author: &author,
                    is_stepwise,
                    is_recovery: self.is_recovering,
                    limits: &self.limits,
                };
                if let Some(file) = self.files.get_mut(&id).filter(|it| it.applied < entry.seq) {
                    file.apply(entry, op, &arrival, out);
                    file.follower
                        .take_if(|it| !is_followed(&it.buffer, policy, self.is_recovering));
                }
            }
            _ => {}
        }
    }

    /// Only a UI lives long enough to drop out of the table, and the daemon acts for the user.
    pub(super) fn author(&self, id: AttachmentId) -> Author {
        self.authors.get(&id).cloned().unwrap_or(Author::User)
    }

    pub(super) fn follower(&mut self, id: BufferId) -> Option<&mut Follower> {
        self.files.get_mut(&id)?.follower.as_mut()
    }

    pub(super) fn followers(&mut self) -> impl Iterator<Item = &mut Follower> {
        self.files
            .values_mut()
            .filter_map(|it| it.follower.as_mut())
    }

    /// Returns the followers of some files, by path. It may return a few others too.
    pub(super) fn followers_at<'a>(
        &self,
        paths: impl IntoIterator<Item = &'a Path>,
    ) -> BTreeMap<PathBuf, &Follower> {
        let names = BTreeSet::from_iter(paths.into_iter().map(file_name));
        let is_namesake = |follower: &&Follower| {
            let [own, target] = follower.file_names();
            names.contains(own) || names.contains(target)
        };

        // Of two buffers on one file, the first counts.
        let files = self.files.values().rev();
        let followers = files.filter_map(|file| file.follower.as_ref());
        let mut found = BTreeMap::new();
        for follower in followers.filter(is_namesake) {
            found.insert(follower.path(), follower);
        }
        found
    }

    pub(super) fn follower_at(&self, path: &Path) -> Option<&Follower> {
        self.followers_at([path]).remove(path)
    }

    pub(super) fn is_open_privately(&self, path: &Path) -> bool {
        self.files
            .values()
            .any(|it| it.is_private && canonical(&it.name) == path)
    }

    pub(super) fn is_open_as_secret(&self, path: &Path) -> bool {
        let mut files = self.secrets.iter().filter_map(|id| self.files.get(id));
        files.any(|it| canonical(&it.name) == path)
    }

    pub(super) fn is_open(&self, path: &Path) -> bool {
        self.files.values().any(|it| canonical(&it.name) == path)
    }
}

impl OpenFile {
    fn apply(&mut self, entry: &Entry, op: &BufferOp, at: &Arrival<'_>, out: &mut Vec<Update>) {
        self.applied = entry.seq;
        if matches!(op, BufferOp::Setting { key, value: Some(_) } if key == PRIVATE.key()) {
            self.is_private = true;
            let former = self.follower.take().and_then(|it| it.former);
            let own = self.name.starts_with('/').then(|| canonical(&self.name));
            for path in own.into_iter().chain(former).filter(|it| !it.is_dir()) {
                out.extend([Update::Hide(path.clone()), Update::Erase(path)]);
            }
        } else if let Some(follower) = &mut self.follower {
            if follower.apply(entry, op, at, out) {
                follower.buffer.name().clone_into(&mut self.name);
            } else {
                self.follower = None;
            }
        } else if let BufferOp::Name { name, .. } = op {
            self.name.clone_from(name);
        }
    }
}

/// Recovery has no later state from which to adopt buffers when history is switched on.
fn is_followed(buffer: &Buffer, policy: &Policy, is_recovering: bool) -> bool {
    (policy.is_on() || is_recovering)
        && !buffer.is_private()
        && buffer.text().len() <= policy.file_len_max()
}
