//! Reads the notes of the steps that `Git undo` takes back together, such as those of a rebase.

use std::collections::BTreeMap;

use apex_sdk::Result;

use super::context::{Outcome, fail};
use super::rewrite::LATER_COUNT_MAX;
use crate::recording::Record;
use crate::refs::Commit;
use crate::state::State;

/// A message counts the commits after these.
const NAMED_COUNT_MAX: usize = 5;

/// Returns the commit whose changes are staged again, if the records have only made that.
pub async fn undone_commit(root: &str, records: &[Record]) -> Option<Commit> {
    let [[before, after]] = Vec::from_iter(states(records))[..] else {
        return None;
    };
    let mut staged = before.staged.keys();
    if staged.all(|path| after.staged.contains_key(path)) || before.commit == after.commit {
        return None;
    }

    let commit = Commit::find(root, after.commit.as_ref()?).await.ok()?;
    (commit.parents == before.commit.as_slice()).then_some(commit)
}

/// Fails unless the records are the steps of a single merge, rebase or the like. Otherwise taking
/// them back together would remove all the commits that were made between them.
pub fn check_one_operation(records: &[Record]) -> Outcome<()> {
    let steps = Vec::from_iter(states(records));
    let Some((name, _)) = steps
        .last()
        .and_then(|[before, _]| before.operation.as_ref())
    else {
        return Ok(());
    };

    let is_interrupted = records
        .iter()
        .any(|record| matches!(record, Record::Begun(_)));
    if is_interrupted || !is_continuous(&steps) {
        return fail(format!(
            "the start of that {name} was not recorded, so nothing was undone; \
             use `Git reset` or `git reflog`"
        ));
    }
    Ok(())
}

fn is_continuous(steps: &[&[State; 2]]) -> bool {
    // A record leaves out most branches, so each is compared with its last known tip.
    let mut tips = BTreeMap::new();
    for pair in steps.windows(2) {
        let [_, earlier] = pair[0];
        let [later, end] = pair[1];
        tips.extend(&earlier.branches);
        let has_moved = later.branches.iter().any(|(name, tip)| {
            tips.get(name)
                .is_some_and(|known| known.commit != tip.commit)
        });

        // A rebase may have been continued in a shell, but it ends on its own branch.
        let is_same = if is_rebasing(earlier) && is_rebasing(later) {
            !is_branch(&end.head) || end.head == steps[0][0].head
        } else {
            earlier.operation == later.operation
                && earlier.head == later.head
                && earlier.commit == later.commit
        };
        if has_moved || !is_same {
            return false;
        }
    }
    true
}

/// Names the commits that appeared between two recorded steps of a rebase, if there are any.
pub async fn made_at_stops(root: &str, records: &[Record]) -> Result<Option<String>> {
    let mut commits = Vec::new();
    for ([_, earlier], [later, _]) in states(records).zip(states(records).skip(1)) {
        if is_rebasing(later)
            && let (Some(old), Some(new)) = (&earlier.commit, &later.commit)
            && old != new
        {
            let made = Commit::list(root, &format!("{old}..{new}"), LATER_COUNT_MAX).await?;
            commits.splice(..0, made);
        }
    }
    Ok((!commits.is_empty()).then(|| names(&commits)))
}

fn states(records: &[Record]) -> impl Iterator<Item = &[State; 2]> {
    records.iter().filter_map(|record| match record {
        Record::States(states) => Some(&**states),
        Record::Begun(_) | Record::Index(_) | Record::Unrecorded => None,
    })
}

fn is_rebasing(state: &State) -> bool {
    matches!(&state.operation, Some((name, _)) if name == "rebase")
}

fn is_branch(head: &str) -> bool {
    head.starts_with("refs/")
}

fn names(commits: &[Commit]) -> String {
    let named = commits.iter().take(NAMED_COUNT_MAX);
    let named = named.map(|commit| format!("{:.7} {:.50}", commit.hash, commit.subject()));
    let named = Vec::from_iter(named).join(", ");

    match commits.len() {
        ..=NAMED_COUNT_MAX => named,
        LATER_COUNT_MAX.. => format!("{named} and many more"),
        count => format!("{named} and {} more", count - NAMED_COUNT_MAX),
    }
}
