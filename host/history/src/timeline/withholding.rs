//! Decides which files a snapshot leaves unread, although they are not ignored.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use crate::apply::git;
use crate::apply::host::Host;
use crate::error::Result;
use crate::model::paths::{PathSet, Paths};
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Gap, Kind, Source};
use crate::plan::differences::{is_identical, is_same};
use crate::secrets::Secrets;
use crate::service::Timeline;

/// A file that has to be read.
pub(super) struct Candidate<'a> {
    pub(super) name: String,
    pub(super) entry: &'a mut Entry,
}

/// Which of the files that git does not track are copied, apart from those that have a copy.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Untracked {
    All,
    Named,
    /// The named ones, and those that are not as in the previous snapshot.
    Changed,
}

pub(super) struct Withholding<'a> {
    pub(super) untracked: Untracked,
    pub(super) timeline: &'a Timeline,
    pub(super) host: &'a dyn Host,
    pub(super) paths: &'a Paths,
    pub(super) previous: &'a Snapshot,
    pub(super) secrets: &'a Secrets,
}

impl Withholding<'_> {
    /// Gives each such file its reason and removes it from the list. The store refuses a renamed
    /// file that was private, secret or excluded, once it has been told of the rename here.
    pub(super) fn sort_out(&self, files: &mut Vec<Candidate<'_>>) -> Result<()> {
        if files.is_empty() {
            return Ok(());
        }

        let renames = self.renames_of_unstored(files);
        if !renames.is_empty() {
            self.timeline.follow_renames(&renames)?;
        }

        let tracked = OnceCell::new();
        files.retain_mut(|file| {
            let Some(gap) = self.reason(file, &tracked) else {
                return true;
            };
            file.entry.kind = Kind::File(Source::Nowhere(gap));
            false
        });
        Ok(())
    }

    fn renames_of_unstored(&self, files: &[Candidate<'_>]) -> Vec<[String; 2]> {
        let by_inode = BTreeMap::from_iter(files.iter().map(|file| (file.entry.stamp.inode, file)));

        let mut renames = Vec::new();
        self.previous.disk.visit("", &mut |directory, name, old| {
            if old.gap().is_some()
                && let Some(file) = by_inode.get(&old.stamp.inode)
                && is_identical(old, file.entry)
            {
                let old_name = format!("{directory}{name}");
                if old_name != file.name {
                    renames.push([old_name, file.name.clone()]);
                }
            }
        });
        renames
    }

    fn reason(&self, file: &Candidate<'_>, tracked: &OnceCell<Option<PathSet>>) -> Option<Gap> {
        let Candidate { name, entry } = file;
        if self.secrets.covers_name(&self.timeline.path(name)) {
            return Some(Gap::Secret);
        }
        if self.paths.at_risk.covers(name) {
            return None;
        }

        let old = self.previous.entry(name);
        let is_untracked = || self.host.staged_object(name).is_none();

        let has_copy = old.is_some_and(|old| old.hash().is_some() && is_same(old, entry));
        let is_unneeded = match self.untracked {
            Untracked::All => false,
            Untracked::Named => true,
            Untracked::Changed => old.is_some_and(|old| is_same(old, entry)),
        };
        // Only git knows every kind of index. A file in a submodule counts as tracked.
        let is_safe = || {
            let tracked = tracked.get_or_init(|| git::read::tracked(self.host.git()?).ok());
            tracked.as_ref().is_some_and(|all| !all.covers(name))
        };
        if is_unneeded && !has_copy && !self.paths.named.covers(name) && is_untracked() && is_safe()
        {
            return Some(Gap::Untracked);
        }
        None
    }
}
