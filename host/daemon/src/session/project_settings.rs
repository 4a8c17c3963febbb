//! Publishes the settings of each project that has an open file, as far as it may set them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use apex_config::settings_file::{PROJECT_PATH, SettingsFile};
use apex_replica::ids::{BufferId, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{BufferOp, MetaOp, Op};
use apex_replica::model::records::{PROJECT_ID, PROJECT_SETTING, PathDigest};
use apex_replica::model::state::Bookmark;
use apex_replica::small_map::SmallMap;
use apex_replica::stored::warning::Warning;
use tokio::task::JoinHandle;

use super::context::Context;
use crate::mailbox::Mailbox;
use crate::project;
use crate::project::file_watch::FileWatch;
use crate::storage::files::{name_of, path_of};
use crate::tasks;
use crate::trust::{TrustStatus, TrustStore};

const PROJECT_COUNT_MAX: usize = 64;
const WARNING_COUNT_MAX: usize = 20;

#[derive(Debug)]
pub(super) struct ProjectSettings {
    trust: Option<TrustStore>,
    /// Receives the projects whose file or trust may have changed.
    mailbox: Mailbox<PathDigest>,
    projects: SmallMap<PathDigest, Project>,
    /// Whether a buffer was created or deleted since the projects were last listed.
    is_stale: bool,
    bookmark: Bookmark,
    project_of: BTreeMap<BufferId, PathDigest>,
    /// The buffers of each project that has any.
    members: BTreeMap<PathDigest, BTreeSet<BufferId>>,
}

#[derive(Debug)]
struct Project {
    root: PathBuf,
    values: BTreeMap<String, String>,
    mistakes: Vec<String>,
    watch: JoinHandle<()>,
}

impl ProjectSettings {
    pub(super) fn new(trust: Option<TrustStore>, mailbox: Mailbox<PathDigest>) -> Self {
        Self {
            trust,
            mailbox,
            projects: SmallMap::new(),
            is_stale: true,
            bookmark: Bookmark::default(),
            project_of: BTreeMap::new(),
            members: BTreeMap::new(),
        }
    }

    pub(super) fn published(&mut self, records: &[SharedRecord]) {
        self.is_stale |= records.iter().any(|record| match &record.entry.op {
            Op::Meta(MetaOp::ShardDel(Shard::Buffer(_))) => true,
            Op::Buffer(BufferOp::Create { .. }) => true,
            Op::Buffer(BufferOp::Setting { key, .. }) => key == PROJECT_ID.key(),
            _ => false,
        });
    }

    /// Reads the projects that have just been opened, and forgets those that were closed.
    pub(super) fn advance(&mut self, ctx: &mut Context) {
        if !std::mem::take(&mut self.is_stale) {
            return;
        }
        let state = ctx.state();
        for buffer in state.changed_buffers(&mut self.bookmark, self.project_of.keys().copied()) {
            if let Some(old) = self.project_of.remove(&buffer) {
                self.members.entry(old).or_default().remove(&buffer);
            }
            if let Some(new) = state.buffer(buffer).and_then(|it| PROJECT_ID.get(it)) {
                self.project_of.insert(buffer, new);
                self.members.entry(new).or_default().insert(buffer);
            }
        }
        self.members.retain(|_, buffers| !buffers.is_empty());
        self.projects.retain(|id, _| self.members.contains_key(id));
        for (&id, buffers) in &self.members {
            if let Some(buffer) = buffers.first().and_then(|it| state.buffer(*it))
                && !self.projects.contains_key(&id)
                && self.projects.len() < PROJECT_COUNT_MAX
            {
                let file = project::resolve(&path_of(buffer.name()));
                let root = file
                    .ancestors()
                    .find(|it| PathDigest::of(&name_of(it)) == id);
                self.projects
                    .extend(root.map(|root| (id, self.open(id, root))));
            }
        }
        self.publish(ctx);
    }

    pub(super) fn reload(&mut self, ctx: &mut Context, id: PathDigest) {
        if let Some(project) = self.projects.get_mut(&id) {
            project.read(self.trust.as_ref());
            self.publish(ctx);
        }
    }

    fn open(&self, id: PathDigest, root: &Path) -> Project {
        let mut file = FileWatch::new(root.join(PROJECT_PATH));
        let mut trust = self.trust.as_ref().map(TrustStore::subscribe);
        let mailbox = self.mailbox.clone();
        let watch = tasks::spawn(async move {
            loop {
                tokio::select! {
                    () = file.change() => {}
                    Some(()) = async { trust.as_mut()?.changed().await.ok() } => {}
                }
                mailbox.post(id);
            }
        });
        let mut project = Project {
            root: root.to_owned(),
            values: BTreeMap::new(),
            mistakes: Vec::new(),
            watch,
        };
        project.read(self.trust.as_ref());
        project
    }

    fn publish(&self, ctx: &mut Context) {
        let mut wanted = BTreeMap::new();
        for (id, project) in self.projects.iter() {
            let values = project.values.iter();
            wanted.extend(values.map(|(key, it)| PROJECT_SETTING.at((*id, key)).entry(it)));
        }
        for change in PROJECT_SETTING.mirror(ctx.state().meta(), &wanted) {
            ctx.append_meta(change.into());
        }
        let mistakes = self.projects.values().flat_map(|it| &it.mistakes);
        let warning = |mistake| Warning::ProjectSettings.text(&format!("{mistake:.1000}"));
        let mut warnings: Vec<_> = mistakes.take(WARNING_COUNT_MAX).map(warning).collect();
        // A UI shows the newest notice, which should be the first mistake.
        warnings.reverse();
        ctx.replace_warnings(Warning::ProjectSettings, warnings);
        ctx.settle();
    }
}

impl Project {
    fn read(&mut self, trust: Option<&TrustStore>) {
        let is_trusted =
            |it: &TrustStore| matches!(it.status(&self.root), Ok(TrustStatus::Trusted));
        (self.values, self.mistakes) = match project::read_inside(&self.root, PROJECT_PATH) {
            Ok(None) => Default::default(),
            Ok(Some(text)) => {
                let file = SettingsFile::parse_for_project(&text, trust.is_some_and(is_trusted));
                let mistakes = file.mistakes();
                (file.values, mistakes)
            }
            Err(error) => (BTreeMap::new(), vec![error.to_string()]),
        };
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        self.watch.abort();
    }
}
