//! Accounts for the commits that taking a period back removes from a branch.

use std::collections::BTreeSet;

use super::read::text;
use crate::apply::host::Git;
use crate::error::Result;
use crate::model::repository::{BRANCH_PREFIX, GitState};
use crate::plan::transition::{Transition, objects};

/// A message counts the commits after these.
const NAMED_COUNT_MAX: usize = 5;
/// A plan does so after these.
const PLANNED_COUNT_MAX: usize = 20;
/// The most commits that are listed for one branch.
const LISTED_COUNT_MAX: usize = 1000;

#[derive(Default)]
pub(crate) struct RemovedCommits {
    /// Newest first for each branch.
    removed: Vec<Commit>,
    /// Those of them that another branch keeps, as the new base of a rebase does.
    kept: BTreeSet<String>,
    /// The commits that return in their place.
    restored: Vec<Commit>,
    /// The commits at which the branches are.
    tips: Vec<String>,
    started_s: u64,
}

#[derive(PartialEq)]
struct Commit {
    hash: String,
    authored_s: u64,
    committed_s: u64,
    subject: String,
}

impl RemovedCommits {
    /// `transition` ends at `now`. Its period began at the commit `start`, at `started_ms`.
    pub(crate) fn find(
        git: &dyn Git,
        transition: &Transition,
        now: &GitState,
        start: Option<&str>,
        started_ms: u64,
    ) -> Result<Self> {
        let mut found = Self {
            started_s: started_ms / 1000,
            ..Self::default()
        };

        let branches = transition.refs.iter();
        let branches = branches.filter(|(name, _)| name.starts_with(BRANCH_PREFIX));
        let mut moves = Vec::from_iter(branches.map(|(_, tips)| objects(tips)));

        // A rebase that has stopped is on the commits of its new base, which no branch loses.
        let is_at_base = matches!(transition.stop, Some([None, Some(_)]));
        if let Some([_, head]) = &transition.head
            && !head.starts_with(BRANCH_PREFIX)
            && !is_at_base
        {
            moves.push([None, Some(head)]);
        }

        for tips in moves {
            match tips {
                [Some(old), Some(new)] => {
                    found.add(list(git, new, Some(old))?);
                    found.restored.extend(list(git, old, Some(new))?);
                    found.tips.push(new.into());
                }
                // A new branch may have started at commits that other branches keep.
                [None, Some(new)] => {
                    let mut commits = list(git, new, start)?;
                    commits.retain(|commit| commit.committed_s >= found.started_s);
                    found.add(commits);
                }
                [_, None] => {}
            }
        }
        found.kept = found.on_other_branches(git, transition, now)?;
        Ok(found)
    }

    fn on_other_branches(
        &self,
        git: &dyn Git,
        transition: &Transition,
        now: &GitState,
    ) -> Result<BTreeSet<String>> {
        let mut hashes = BTreeSet::from_iter(self.removed.iter().map(|commit| commit.hash.clone()));
        if hashes.is_empty() {
            return Ok(hashes);
        }

        let mut input = String::from_iter(hashes.iter().map(|hash| format!("{hash}\n")));
        for (name, tip) in &now.refs {
            let stays = transition
                .refs
                .get(name)
                .is_none_or(|[old, new]| old == new);
            if name.starts_with(BRANCH_PREFIX) && stays {
                input += &format!("^{}\n", tip.object);
            }
        }

        let lost = git.run(&["rev-list", "--stdin", "--"], input.as_bytes())?;
        for hash in String::from_utf8_lossy(&lost).lines() {
            hashes.remove(hash);
        }
        Ok(hashes)
    }

    /// Returns the removed commits that no other branch has.
    fn lost(&self) -> impl Iterator<Item = &Commit> {
        let removed = self.removed.iter();
        removed.filter(|commit| !self.kept.contains(&commit.hash))
    }

    /// Describes a pushed commit that was made in the period, such as "1234567 has been pushed to
    /// origin/main". With `includes_tips`, an older one counts if a branch was moved to it.
    pub(crate) fn pushed(&self, git: &dyn Git, includes_tips: bool) -> Result<Option<String>> {
        let is_wanted = |commit: &&Commit| {
            commit.committed_s >= self.started_s
                || includes_tips && self.tips.contains(&commit.hash)
        };
        let wanted = Vec::from_iter(self.removed.iter().filter(is_wanted));
        if wanted.is_empty() {
            return Ok(None);
        }

        let mut arguments = vec!["rev-list"];
        arguments.extend(wanted.iter().map(|commit| commit.hash.as_str()));
        arguments.extend(["--not", "--remotes", "--"]);
        let local = text(git, &arguments)?;
        let Some(commit) = wanted.iter().find(|commit| !local.contains(&commit.hash)) else {
            return Ok(None);
        };

        let filter = format!("--contains={}", commit.hash);
        let format = "--format=%(refname:lstrip=2)";
        let remotes = text(git, &["for-each-ref", format, &filter, "refs/remotes"])?;
        let remote = remotes.lines().find(|name| !name.ends_with("/HEAD"));
        let remote = remote.unwrap_or("a remote");
        Ok(Some(format!(
            "{:.7} has been pushed to {remote}",
            commit.hash
        )))
    }

    /// Returns a line for each of the first commits that leave a branch, and that return to one.
    pub(crate) fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let removed = Vec::from_iter(self.lost());
        for (verb, commits) in [
            ("remove", removed),
            ("bring back", self.restored.iter().collect()),
        ] {
            let (named, rest) = commits.split_at(commits.len().min(PLANNED_COUNT_MAX));
            let line =
                |it: &&Commit| format!("{verb} the commit {:.7} {:.50}", it.hash, it.subject);
            lines.extend(named.iter().map(line));

            match commits.len() {
                ..=PLANNED_COUNT_MAX => {}
                LISTED_COUNT_MAX.. => lines.push(format!("{verb} many more commits")),
                _ => lines.push(format!("{verb} {} more commits", rest.len())),
            }
        }
        lines
    }

    /// Adds the removed commits to a summary, except those that it names or whose originals return.
    pub(crate) fn describe(&self, summary: &str) -> String {
        let is_unnamed = |commit: &&Commit| {
            let is_copy = self.restored.iter().any(|original| {
                original.authored_s == commit.authored_s && original.subject == commit.subject
            });
            !is_copy && !summary.contains(&commit.hash[..7])
        };
        let unnamed = Vec::from_iter(self.lost().filter(is_unnamed));

        let named = unnamed.iter().take(NAMED_COUNT_MAX);
        let named = named.map(|commit| format!("{:.7} {:.50}", commit.hash, commit.subject));
        let named = Vec::from_iter(named).join(", ");
        match unnamed.len() {
            0 => summary.into(),
            1..=NAMED_COUNT_MAX => format!("{summary}; removed {named}"),
            LISTED_COUNT_MAX.. => format!("{summary}; removed {named} and many more"),
            count => {
                let rest = count - NAMED_COUNT_MAX;
                format!("{summary}; removed {named} and {rest} more")
            }
        }
    }

    fn add(&mut self, mut commits: Vec<Commit>) {
        commits.retain(|commit| !self.removed.contains(commit));
        self.removed.extend(commits);
    }
}

/// Lists the commits that lead to `tip` and not to `base`, newest first.
fn list(git: &dyn Git, tip: &str, base: Option<&str>) -> Result<Vec<Commit>> {
    let range = base.map_or(tip.into(), |base| format!("{base}..{tip}"));
    let limit = format!("--max-count={LISTED_COUNT_MAX}");
    let format = "--format=%H %at %ct %s";
    let arguments = ["log", "--no-show-signature", &limit, format, &range, "--"];

    let parse = |line: &str| {
        let mut fields = line.splitn(4, ' ');
        Some(Commit {
            hash: fields.next().filter(|hash| hash.len() >= 7)?.into(),
            authored_s: fields.next()?.parse().ok()?,
            committed_s: fields.next()?.parse().ok()?,
            subject: fields.next()?.replace(char::is_control, " "),
        })
    };
    Ok(text(git, &arguments)?.lines().filter_map(parse).collect())
}
