//! Accounts for the commits that `Git undo` takes off a branch.

use std::collections::BTreeMap;

use apex_sdk::Result;

use super::context::{Context, Outcome, fail};
use super::rewrite::{self, LATER_COUNT_MAX};
use super::step::{self, Step};
use crate::ask;
use crate::recording::Record;
use crate::refs::Commit;
use crate::state::State;

/// A message counts the commits after these.
const NAMED_COUNT_MAX: usize = 5;

#[derive(Default)]
pub struct Removal {
    /// Newest first for each branch.
    removed: Vec<Commit>,
    /// The commits that return in their place.
    restored: Vec<Commit>,
}

impl Removal {
    /// `step` combines `records`, and has been adjusted to the present.
    pub async fn find(root: &str, step: &Step, records: &[Record]) -> Result<Self> {
        let Some([start, _]) = states(records).next() else {
            return Ok(Self::default());
        };

        let branches = step.branches.values();
        let mut moves = Vec::from_iter(branches.map(|tips| tips.each_ref().map(step::commit)));
        // A rebase that has stopped is on the commits of its new base, which no branch loses.
        let is_at_base = matches!(step.operation, Some([None, Some(_)]));
        if let Some([_, head]) = &step.head
            && !is_branch(head)
            && !is_at_base
        {
            moves.push([None, Some(head)]);
        }

        let mut removal = Self::default();
        for tips in moves {
            match tips {
                [Some(old), Some(new)] => removal.add(root, Some(old), new).await?,
                [None, Some(new)] if is_result(records, new) => {
                    removal.add(root, start.commit.as_deref(), new).await?;
                }
                _ => {}
            }
        }
        Ok(removal)
    }

    /// Asks about the commits that are pushed, and those that another program has made at a stop of
    /// a rebase. A script only gets warnings.
    pub async fn confirm(&self, ctx: Context<'_>, records: &[Record], now: &State) -> Outcome<()> {
        let root = &ctx.at.root;
        let mut warnings = Vec::new();
        for commit in &self.removed {
            if is_result(records, &commit.hash)
                && let Some(warning) = rewrite::describe_if_pushed(ctx, commit).await?
            {
                warnings.push((warning, "the remote keeps it"));
                break;
            }
        }

        let foreign = made_at_stops(root, records).await?;
        if !foreign.is_empty() {
            let warning = format!("this also removes {}", names(&Vec::from_iter(&foreign)));
            warnings.push((warning, "with the commits made outside the git tool"));
        }

        for (warning, detail) in &warnings {
            ctx.caution(warning, ask::item("Undo anyway", detail))
                .await?;
        }
        if !warnings.is_empty() && State::read(root).await? != *now {
            return fail("the repository changed meanwhile, so nothing was undone; try again");
        }
        Ok(())
    }

    /// Adds the removed commits to a summary, except those that it names or whose originals return.
    pub fn describe(&self, summary: &str) -> String {
        let is_unnamed = |commit: &&Commit| {
            let is_copy = self.restored.iter().any(|original| {
                original.date == commit.date && original.subject() == commit.subject()
            });
            !is_copy && !summary.contains(&commit.hash[..7])
        };

        let unnamed = Vec::from_iter(self.removed.iter().filter(is_unnamed));
        if unnamed.is_empty() {
            return summary.into();
        }
        format!("{summary}; removed {}", names(&unnamed))
    }

    /// Returns the commit whose changes are staged again, if the last record has only made that.
    pub fn uncommitted(&self, records: &[Record]) -> Option<&Commit> {
        let [before, after] = states(records).last()?;
        let was_staged = before
            .staged
            .keys()
            .any(|path| !after.staged.contains_key(path));

        match &self.removed[..] {
            [commit] if was_staged && commit.parents == before.commit.as_slice() => Some(commit),
            _ => None,
        }
    }

    async fn add(&mut self, root: &str, old: Option<&str>, new: &str) -> Result {
        let range = old.map_or(new.into(), |old| format!("{old}..{new}"));
        let mut removed = Commit::list(root, &range, LATER_COUNT_MAX).await?;
        removed.retain(|commit| !self.removed.contains(commit));
        self.removed.extend(removed);

        if let Some(old) = old {
            let restored = Commit::list(root, &format!("{new}..{old}"), LATER_COUNT_MAX).await?;
            self.restored.extend(restored);
        }
        Ok(())
    }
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

/// Returns the commits that appeared between two recorded steps of a rebase, newest first.
async fn made_at_stops(root: &str, records: &[Record]) -> Result<Vec<Commit>> {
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
    Ok(commits)
}

/// Returns whether an operation has moved to a commit, other than by switching branches.
fn is_result(records: &[Record], hash: &str) -> bool {
    states(records).any(|[before, after]| {
        let is_switch = before.head != after.head && is_branch(&after.head) && !is_rebasing(before);
        !is_switch && after.commit.as_deref() == Some(hash)
    })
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

fn names(commits: &[&Commit]) -> String {
    let named = commits.iter().take(NAMED_COUNT_MAX);
    let named = named.map(|commit| format!("{:.7} {:.50}", commit.hash, commit.subject()));
    let named = Vec::from_iter(named).join(", ");

    match commits.len() {
        ..=NAMED_COUNT_MAX => named,
        LATER_COUNT_MAX.. => format!("{named} and many more"),
        count => format!("{named} and {} more", count - NAMED_COUNT_MAX),
    }
}
