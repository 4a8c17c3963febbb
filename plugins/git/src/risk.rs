//! Finds the contents that a command would destroy, and that git could not give back.

use std::collections::BTreeSet;

use apex_sdk::{Result, files};

use crate::path::Path;
use crate::recording::{Reach, Risk};
use crate::refs::Commit;
use crate::repository::Repository;
use crate::status::{Item, Section, Status};

/// Results of [`files::kind`].
const MISSING: u32 = 0;
const DIRECTORY: u32 = 2;
/// The most commits of a rebase that are searched.
const COMMIT_COUNT_MAX: usize = 1000;

/// Returns the risk of checking out or merging some commits. Git overwrites the ignored files that
/// are in their way, and for a reset also the untracked ones.
pub async fn of_commits(at: &Repository, revisions: &[&str]) -> Result<Risk> {
    let mut paths = BTreeSet::new();
    let has_commit = !revisions.is_empty() && Commit::find(&at.root, "HEAD").await.is_ok();
    for revision in revisions.iter().filter(|_| has_commit) {
        let git = at.git("diff-tree -r -z --name-only --diff-filter=A HEAD");
        let added = git.arguments(&[revision, "--"]).read().await?;
        let names = added
            .split(|byte| *byte == 0)
            .filter_map(|it| str::from_utf8(it).ok());
        paths.extend(
            names
                .filter(|it| !it.is_empty())
                .filter_map(|it| obstacle(at, it)),
        );
    }
    Ok(Risk {
        paths: paths.into_iter().collect(),
        reach: Reach::WorkTree,
    })
}

/// The same for a rebase, which passes through every commit of a range.
pub async fn of_replay(at: &Repository, onto: &str, range: &str) -> Result<Risk> {
    let commits = Commit::list(&at.root, range, COMMIT_COUNT_MAX).await?;
    let revisions = commits.iter().map(|it| it.hash.as_str()).chain([onto]);
    of_commits(at, &Vec::from_iter(revisions)).await
}

/// Adds the tracked files that have changed.
pub fn with_changes(mut risk: Risk, status: &Status) -> Risk {
    let tracked = status
        .items
        .iter()
        .filter(|it| it.section != Section::Untracked);
    let changed = of_files(tracked.flat_map(Item::paths));
    risk.paths.extend(changed.paths);
    risk
}

/// Returns the risk of a command that changes only some files.
pub fn of_files<'a>(paths: impl IntoIterator<Item = &'a Path>) -> Risk {
    Risk {
        paths: Vec::from_iter(BTreeSet::from_iter(paths).into_iter().cloned()),
        reach: Reach::Paths,
    }
}

/// Returns whatever is where a new file would go, or where its directory would.
fn obstacle(at: &Repository, name: &str) -> Option<Path> {
    let ends = name.match_indices('/').map(|it| it.0).chain([name.len()]);
    for end in ends {
        match files::kind(&format!("{}/{}", at.root, &name[..end])) {
            Ok(MISSING) => return None,
            Ok(DIRECTORY) if end < name.len() => {}
            _ => return Some(name[..end].into()),
        }
    }
    None
}
