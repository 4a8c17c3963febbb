//! Publishes which projects have the files that tools' roles ask for, such as `.hg`.
//!
//! Replicas cannot look at the disk, and yet must agree on which tool serves a window. Without a
//! role for certain projects, nothing is read or published.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op, TermOp};
use apex_replica::model::records::{PROJECT_MARKERS, PathDigest, TOOL_PROFILE, USER_DIRECTORY};
use apex_replica::model::state::State;
use tokio::task::JoinSet;

use crate::mailbox::Mailbox;
use crate::project;
use crate::project::file_watch::FileWatch;
use crate::session::context::Context;
use crate::storage::files::{name_of, path_of};

const PROJECT_COUNT_MAX: usize = 256;
/// Beyond this many directories, only the roots of projects are watched.
const WATCHED_COUNT_MAX: usize = 256;

#[derive(Debug)]
pub(super) struct Markers {
    /// Is told when a marker may have appeared or gone.
    mailbox: Mailbox<()>,
    wanted: BTreeSet<String>,
    /// The directories of buffers whose projects are known.
    seen: BTreeSet<String>,
    /// The canonical root of each project, by the name that buffers use for it.
    roots: BTreeMap<String, PathBuf>,
    watched: BTreeSet<PathBuf>,
    watches: JoinSet<()>,
    /// The names of buffers that have yet to be looked at.
    new_names: Vec<String>,
    /// Whether everything has to be read again.
    is_stale: bool,
}

impl Markers {
    pub(super) fn new(mailbox: Mailbox<()>) -> Self {
        Self {
            mailbox,
            wanted: BTreeSet::new(),
            seen: BTreeSet::new(),
            roots: BTreeMap::new(),
            watched: BTreeSet::new(),
            watches: JoinSet::new(),
            new_names: Vec::new(),
            is_stale: true,
        }
    }

    pub(super) const fn outdate(&mut self) {
        self.is_stale = true;
    }

    pub(super) fn published(&mut self, records: &[SharedRecord]) {
        for record in records.iter().filter(|_| !self.wanted.is_empty()) {
            match &record.entry.op {
                Op::Buffer(BufferOp::Create { name, .. } | BufferOp::Name { name, .. }) => {
                    self.new_names.push(name.clone());
                }
                Op::Buffer(BufferOp::Setting { key, value }) if key == USER_DIRECTORY.key() => {
                    self.new_names.extend(value.clone());
                }
                Op::Term(TermOp::Cwd(path)) => self.new_names.push(format!("{path}/")),
                _ => {}
            }
        }
    }

    pub(super) fn advance(&mut self, ctx: &mut Context) {
        let state = ctx.state();
        // Starting afresh forgets the projects that have been closed.
        let is_full = self.roots.len() >= PROJECT_COUNT_MAX && !self.new_names.is_empty();
        let mut has_changed = self.is_stale || is_full;
        if has_changed {
            self.reset(state);
        }
        for name in std::mem::take(&mut self.new_names) {
            has_changed |= self.add(state.directory_for(&name));
        }
        if !has_changed {
            return;
        }

        let records = self.roots.iter().map(|(name, root)| {
            let present = self.wanted.iter().filter(|it| root.join(it).exists());
            PROJECT_MARKERS
                .at(PathDigest::of(name))
                .entry(present.map(String::as_str).collect())
        });
        for change in PROJECT_MARKERS.mirror(state.meta(), &records.collect()) {
            ctx.append_meta(MetaOp::from(change));
        }
        ctx.settle();
    }

    fn reset(&mut self, state: &State) {
        let roles = TOOL_PROFILE
            .members(state.meta())
            .flat_map(|(_, profile)| profile.roles);
        let markers = roles.flat_map(|(_, coverage)| coverage.projects);
        *self = Self {
            wanted: markers.map(String::from).collect(),
            is_stale: false,
            ..Self::new(self.mailbox.clone())
        };

        if !self.wanted.is_empty() {
            let bodies = state
                .buffers()
                .filter(|(_, it)| it.kind() != BufferKind::Tag);
            self.new_names.push(state.user_directory().into());
            self.new_names
                .extend(state.terms().map(|(_, it)| it.text().name().into()));
            self.new_names
                .extend(bodies.map(|(_, it)| it.name().into()));
        }
    }

    /// Notes the directory of a buffer. Returns whether its project is new.
    fn add(&mut self, directory: &str) -> bool {
        if self.roots.len() >= PROJECT_COUNT_MAX || !self.seen.insert(directory.into()) {
            return false;
        }
        let named = path_of(directory.trim_end_matches('/'));
        let real = project::resolve(&named);

        // A new repository can make any of these the root. The watches come first, so that one
        // which appears meanwhile is either found or reported.
        for directory in real.ancestors() {
            if self.watched.len() < WATCHED_COUNT_MAX && project::root(directory).is_some() {
                self.watch(directory);
            }
        }
        let Some(root) = project::root(&real).filter(|root| root.is_absolute()) else {
            return false;
        };

        // A link may lead into the middle of a project, whose root then has no name above it.
        let alias = named.ancestors().find(|it| project::resolve(it) == root);
        let name = name_of(alias.unwrap_or(&named));
        let is_new = self
            .roots
            .insert(name.trim_end_matches('/').into(), root.into())
            .is_none();
        self.watch(root);
        is_new
    }

    fn watch(&mut self, directory: &Path) {
        if !self.watched.insert(directory.into()) {
            return;
        }
        for marker in &self.wanted {
            let path = directory.join(marker);
            let mut watch = FileWatch::new(path.clone());
            let existed = path.exists();
            let mailbox = self.mailbox.clone();
            self.watches.spawn(async move {
                while path.exists() == existed {
                    watch.change().await;
                }
                mailbox.post(());
            });
        }
    }
}
