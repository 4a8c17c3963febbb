//! A project as one request sees it: its recorded past, and its present.

use crate::apply::host::Host;
use crate::error::Result;
use crate::model::ids::VersionId;
use crate::model::snapshot::Snapshot;
use crate::plan::archive::{Archive, Revision};
use crate::service::Timeline;

/// Both parts must have the same root.
#[derive(Clone, Copy)]
#[expect(missing_debug_implementations, reason = "a host has none")]
pub struct Project<'a> {
    pub timeline: &'a Timeline,
    pub host: &'a dyn Host,
}

impl Archive for Project<'_> {
    fn versions(&self, ids: &[VersionId]) -> Vec<Result<Vec<u8>>> {
        let all = self.timeline.all_contents(ids.into()).into_iter();
        all.map(|contents| Ok(contents?.bytes.to_vec())).collect()
    }

    fn git_objects(&self, objects: &[&[u8]]) -> Vec<Result<Vec<u8>>> {
        let all = self.host.read_objects(objects).into_iter();
        all.map(|bytes| Ok(bytes?)).collect()
    }

    fn revisions(&self, names: [&str; 2], ends: [&Snapshot; 2]) -> Result<Vec<Revision>> {
        self.timeline.revisions(names, ends)
    }

    fn present_name(&self, id: VersionId) -> Option<String> {
        let owner = self.timeline.owner_of(id).ok()?;
        owner.map(|owner| owner.name)
    }
}
