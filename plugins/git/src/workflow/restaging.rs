//! Stages again what was staged before a rebase. Git applies its own stash without the index.

use std::collections::BTreeSet;

use apex_sdk::Result;

use crate::flags;
use crate::path::Path;
use crate::repository::Repository;
use crate::state::{INTENDED, State};

pub const LIST_DIFFERENCES: &str = "diff-tree -r -z --no-renames --ignore-submodules=none";

/// Leaves out the files that the rebase has changed.
pub async fn run(at: &Repository, before: &State) -> Result {
    if before.staged.is_empty() {
        return Ok(());
    }
    let after = State::read(&at.root).await?;
    if after.operation.is_some() {
        return Ok(());
    }

    let empty_tree = at.empty_tree().await?;
    let trees = [before, &after].map(|state| state.commit.as_deref().unwrap_or(&empty_tree));
    let output = at.git(LIST_DIFFERENCES).arguments(&trees).read().await?;
    // Each path follows a field with its modes and objects.
    let changed = BTreeSet::from_iter(output.split(|byte| *byte == 0).skip(1).step_by(2));

    let mut entries = Vec::new();
    for (name, [_, staged]) in &before.staged {
        let path = Path::parse(name);
        if !changed.contains(path.0.as_slice()) {
            entries.push((path, staged));
        }
    }
    if entries.is_empty() {
        return Ok(());
    }

    // The removals come first, because a file can have taken the place of a directory.
    let record = |stage: &str, path: &Path| [stage.as_bytes(), b"\t", &path.0, b"\0"].concat();
    let removal = format!("0 {}", "0".repeat(empty_tree.len()));
    let mut input = Vec::from_iter(entries.iter().flat_map(|(path, _)| record(&removal, path)));
    for (path, stages) in &entries {
        for stage in stages.iter().filter(|stage| *stage != INTENDED) {
            input.extend(record(stage, path));
        }
    }

    let names = Vec::from_iter(entries.iter().filter_map(|(path, _)| path.as_str()));
    let git = at.git("update-index -z --index-info").input(&input);
    flags::keep(&at.root, &names, git).await
}
