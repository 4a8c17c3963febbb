//! Gives a repository the state that it had before a transition. No remote is ever changed.
//!
//! Whatever adds or moves comes before the files, and is reversed if it fails. Whatever discards
//! comes after them, because a stash may have the only copy of a file that has not come back.

use apex_replica::stored::history::Remark;
use apex_replica::text::encode;

use super::read::{self, IndexList, STOP_FILES};
use crate::apply::host::Git;
use crate::error::{HistoryError, Result};
use crate::model::repository::{BRANCH_PREFIX, GitState, IndexEntry, IndexStage, Stash};
use crate::plan::transition::{Transition, objects};

/// The option that sets each flag of the index, and the tags of the entries that have it. Git drops
/// the flags of a replaced entry, so the next `git commit -a` would take the changes that they hid.
const FLAGS: [(&str, &[u8]); 2] = [("--assume-unchanged", b"hs"), ("--skip-worktree", b"Ss")];

/// A transition that ends at the present, and that git has all the objects to undo.
pub(crate) struct Restoration<'a> {
    git: &'a dyn Git,
    pub(crate) transition: Transition,
    index: IndexList,
    stashes: Vec<Stash>,
}

impl<'a> Restoration<'a> {
    /// Fails if something is in the way. Changes nothing.
    pub(crate) fn prepare(
        git: &'a dyn Git,
        mut transition: Transition,
        now: &GitState,
        is_forced: bool,
    ) -> Result<Self> {
        let mut index = IndexList::default();
        if !transition.index.is_empty() {
            index = read::index(git, "--stage")?;
        }
        transition.adjust(now, &index.entries, is_forced)?;

        let restoration = Self {
            git,
            transition,
            index,
            stashes: now.stashes.clone(),
        };
        restoration.check_objects()?;
        Ok(restoration)
    }

    /// Git would put an object that it has pruned into the index, and then refuse to commit.
    fn check_objects(&self) -> Result<()> {
        let mut wanted = Vec::new();
        for (path, [old, _]) in &self.transition.index {
            for stage in old.stages().iter().filter(|stage| !stage.is_submodule()) {
                wanted.push((&stage.object, format!("the staged version of {path}")));
            }
        }
        for stash in self.transition.dropped_stashes() {
            wanted.push((&stash.hash, format!("the stash \"{}\"", stash.subject)));
        }
        for (name, [old, _]) in &self.transition.refs {
            wanted.extend(
                old.iter()
                    .map(|tip| (&tip.object, format!("the old tip of {name}"))),
            );
        }
        if wanted.is_empty() {
            return Ok(());
        }

        let names = Vec::from_iter(wanted.iter().map(|(object, _)| object));
        let found = read::resolve(self.git, &names)?;
        match wanted.iter().zip(found).find(|(_, found)| found.is_none()) {
            Some(((_, what), _)) => Err(HistoryError::Failed(format!("git has pruned {what}"))),
            None => Ok(()),
        }
    }

    /// Does the part before the files. If that fails, the refs and the index are as they were.
    pub(crate) fn begin(&self) -> Result<()> {
        let steps = [
            Self::write_index,
            Self::write_refs,
            Self::write_head,
            Self::write_stop,
            Self::store_stashes,
        ];
        for (count, step) in steps.iter().enumerate() {
            let Err(error) = step(self, &self.transition) else {
                continue;
            };

            let reversed = self.transition.reversed();
            for done in steps[..count].iter().rev() {
                done(self, &reversed).map_err(|failure| {
                    HistoryError::Failed(format!("{error}; and returning failed too: {failure}"))
                })?;
            }
            return Err(error);
        }
        Ok(())
    }

    /// Does the part after the files, of which those in `problems` have not come back. Returns the
    /// things that it has left in place.
    pub(crate) fn finish(&self, problems: &[Remark]) -> Result<Vec<Remark>> {
        let mut kept = Vec::new();
        for stash in self.transition.new_stashes() {
            if self.has_copy(&stash.hash, problems)? {
                kept.push(Remark::new("the stash", "it has a copy"));
            } else {
                self.drop_stash(stash)?;
            }
        }

        if let Some([before, Some(after)]) = &self.transition.stop
            && let Some(hash) = &after.autostash
            && before
                .as_ref()
                .is_none_or(|stop| stop.autostash != after.autostash)
            && self.has_copy(hash, problems)?
        {
            self.run(&["stash", "store", "--message=autostash", hash], b"")?;
            kept.push(Remark::new("the stash", "it has a copy"));
        }

        for (path, pair) in &self.transition.index {
            let is_submodule =
                |entry: &IndexEntry| entry.stages().iter().any(IndexStage::is_submodule);
            if pair.iter().all(is_submodule) {
                let why = "a submodule has its own HEAD; run `git submodule update`";
                kept.push(Remark::new(path, why));
            }
        }

        self.restore_upstreams();
        self.tidy_index();
        Ok(kept)
    }

    fn write_index(&self, transition: &Transition) -> Result<()> {
        if transition.index.is_empty() {
            return Ok(());
        }

        // The removals come first, because a file can have taken the place of a directory.
        let nothing = "0".repeat(read::tree_of(self.git, None)?.len());
        let mut input = String::new();
        for path in transition.index.keys() {
            input += &format!("0 {nothing}\t{path}\0");
        }
        for (path, [old, _]) in &transition.index {
            for stage in old.stages() {
                let mode = stage.mode.unwrap_or_default();
                input += &format!("{mode:o} {} {}\t{path}\0", stage.object, stage.number);
            }
        }
        self.run(&["update-index", "-z", "--index-info"], &encode(&input))?;

        for (option, tags) in FLAGS {
            let paths = paths_where(transition, |path, old| {
                let is_merged = !old.stages().is_empty() && !old.has_conflict();
                is_merged
                    && self
                        .index
                        .tags
                        .get(path)
                        .is_some_and(|tag| tags.contains(tag))
            });
            if !paths.is_empty() {
                self.run(&["update-index", option, "-z", "--stdin"], &paths)?;
            }
        }
        Ok(())
    }

    /// The refs change in one transaction, and only if they are still where they were.
    fn write_refs(&self, transition: &Transition) -> Result<()> {
        let mut input = String::new();
        for (name, tips) in &transition.refs {
            input += &match objects(tips) {
                [Some(old), Some(new)] => format!("update {name} {old} {new}\n"),
                [Some(old), None] => format!("create {name} {old}\n"),
                [None, new] => format!("delete {name} {}\n", new.unwrap_or_default()),
            };
        }

        if input.is_empty() {
            return Ok(());
        }
        self.run(&["update-ref", "-m", "undo", "--stdin"], &encode(&input))
    }

    fn write_head(&self, transition: &Transition) -> Result<()> {
        match &transition.head {
            None => Ok(()),
            Some([head, _]) if head.starts_with("refs/") => {
                self.run(&["symbolic-ref", "-m", "undo", "HEAD", head], b"")
            }
            Some([head, _]) => self.run(
                &["update-ref", "-m", "undo", "--no-deref", "HEAD", head],
                b"",
            ),
        }
    }

    fn write_stop(&self, transition: &Transition) -> Result<()> {
        let Some([old, new]) = transition.stop.clone() else {
            return Ok(());
        };
        let old = old.unwrap_or_default();

        for name in new.unwrap_or_default().refs.keys() {
            self.run(&["update-ref", "--no-deref", "-d", name], b"")?;
        }
        for (name, object) in &old.refs {
            self.run(&["update-ref", "--no-deref", name, object], b"")?;
        }
        Ok(self
            .git
            .replace_files(&STOP_FILES, &old.files.unwrap_or_default())?)
    }

    fn store_stashes(&self, transition: &Transition) -> Result<()> {
        for stash in transition.stashes_to_store(&self.stashes) {
            let message = format!("--message={}", stash.subject);
            self.run(&["stash", "store", &message, &stash.hash], b"")?;
            if self.stashes.contains(&stash) {
                self.drop_stash(&stash)?;
            }
        }
        Ok(())
    }

    /// Drops the oldest entry of a stash, if it has one.
    fn drop_stash(&self, stash: &Stash) -> Result<()> {
        let all = read::stashes(self.git)?;
        match all.iter().rposition(|other| other == stash) {
            Some(index) => self.run(&["stash", "drop", &format!("refs/stash@{{{index}}}")], b""),
            None => Ok(()),
        }
    }

    /// Returns whether a stash has one of some files. Its third parent holds the untracked ones.
    fn has_copy(&self, stash: &str, files: &[Remark]) -> Result<bool> {
        // Such a name cannot be asked for.
        if files.iter().any(|file| file.path.contains('\n')) {
            return Ok(true);
        }

        let mut names = Vec::new();
        for Remark { path, .. } in files {
            names.extend([format!("{stash}:{path}"), format!("{stash}^3:{path}")]);
        }
        Ok(read::resolve(self.git, &names)?.iter().any(Option::is_some))
    }

    /// A branch works without its upstream, which may be gone, so failures are ignored.
    fn restore_upstreams(&self) {
        for (name, tips) in &self.transition.refs {
            let Some(branch) = name.strip_prefix(BRANCH_PREFIX) else {
                continue;
            };
            match tips {
                [Some(old), None] if !old.upstream.is_empty() => {
                    let option = format!("--set-upstream-to={}", old.upstream);
                    self.run(&["branch", &option, "--", branch], b"").ok();
                }
                [None, Some(new)] if !new.upstream.is_empty() => {
                    let section = format!("branch.{branch}");
                    self.run(&["config", "--remove-section", &section], b"")
                        .ok();
                }
                _ => {}
            }
        }
    }

    /// None of this changes what the next commit has, so failures are ignored.
    fn tidy_index(&self) {
        if self.transition.index.is_empty() {
            return;
        }

        let intended = paths_where(&self.transition, |_, old| *old == IndexEntry::Intended);
        if !intended.is_empty() {
            let arguments = [
                "--literal-pathspecs",
                "add",
                "--force",
                "--intent-to-add",
                "--pathspec-from-file=-",
                "--pathspec-file-nul",
            ];
            self.run(&arguments, &intended).ok();
        }

        self.run(&["update-index", "-q", "--unmerged", "--refresh"], b"")
            .ok();

        // An entry that has returned outside a sparse checkout would look like a deleted file.
        let sparse = read::text(self.git, &["config", "--bool", "core.sparseCheckout"]);
        if sparse.is_ok_and(|value| value == "true") {
            self.run(&["sparse-checkout", "reapply"], b"").ok();
        }
    }

    fn run(&self, arguments: &[&str], input: &[u8]) -> Result<()> {
        if !self.git.is_trusted() {
            return Err(HistoryError::Untrusted);
        }
        self.git.run(arguments, input)?;
        Ok(())
    }
}

/// Lists the paths whose old entries meet a condition, each followed by a NUL.
fn paths_where(transition: &Transition, is_wanted: impl Fn(&str, &IndexEntry) -> bool) -> Vec<u8> {
    let pairs = transition.index.iter();
    let wanted = pairs.filter(|(path, [old, _])| is_wanted(path, old));
    encode(&String::from_iter(
        wanted.map(|(path, _)| format!("{path}\0")),
    ))
}
