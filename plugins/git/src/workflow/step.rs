//! The difference that some operations have made to the refs, the stashes and the index.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::{Error, Result};

use crate::path::Path;
use crate::recording::SAME_MODE;
use crate::refs::short_name;
use crate::state::{self, Entries, Entry, INTENDED, Stash, State, Tip};

pub const LIST_DIFFERENCES: &str = "diff-tree -r -z --no-renames --ignore-submodules=none";

/// Each pair has the values before and after. Where they are equal, they must not have changed.
#[derive(Clone, Debug, Default)]
pub struct Step {
    pub head: Option<[String; 2]>,
    pub branches: BTreeMap<String, [Option<Tip>; 2]>,
    pub index: Entries,
    pub stashes: Option<[Vec<Stash>; 2]>,
    pub operation: Option<[Option<(String, String)>; 2]>,
}

impl Step {
    /// `committed` has the files that differ between the two commits.
    pub fn between([before, after]: &[State; 2], committed: Entries) -> Self {
        let has_moved = (&before.head, &before.commit) != (&after.head, &after.commit);
        let mut step = Self {
            head: has_moved.then(|| [before.head.clone(), after.head.clone()]),
            index: committed,
            stashes: (before.stashes != after.stashes)
                .then(|| [before.stashes.clone(), after.stashes.clone()]),
            operation: Some([before.operation.clone(), after.operation.clone()]),
            ..Self::default()
        };
        for name in before.branches.keys().chain(after.branches.keys()) {
            let tips = [before, after].map(|it| it.branches.get(name).cloned());
            let is_current = has_moved && [&before.head, &after.head].contains(&name);
            if is_current || commit(&tips[0]) != commit(&tips[1]) {
                step.branches.insert(name.clone(), tips);
            }
        }
        for (end, state) in [before, after].into_iter().enumerate() {
            for (path, [committed, staged]) in &state.staged {
                let both = || [committed.clone(), committed.clone()];
                step.index.entry(path.clone()).or_insert_with(both)[end] = staged.clone();
            }
        }
        step.index.retain(|_, [old, new]| old != new);
        step
    }

    /// Appends a later step. If `is_strict`, nothing else may have moved a branch in between.
    pub fn then(&mut self, later: Self, is_strict: bool) -> Result {
        fn join<T>(own: &mut Option<[T; 2]>, later: Option<[T; 2]>) {
            if let Some([old, new]) = later {
                *own = Some([own.take().map_or(old, |[first, _]| first), new]);
            }
        }
        if is_strict
            && self
                .head
                .iter()
                .zip(&later.head)
                .any(|(own, later)| own[1] != later[0])
        {
            return Err(moved_on("HEAD"));
        }
        for (name, [old, new]) in later.branches {
            let own = self
                .branches
                .entry(name.clone())
                .or_insert([old.clone(), old.clone()]);
            if is_strict && commit(&own[1]) != commit(&old) {
                return Err(moved_on(&name));
            }
            own[1] = new;
        }
        for (path, [old, new]) in later.index {
            self.index.entry(path).or_insert([old, Entry::new()])[1] = new;
        }
        join(&mut self.head, later.head);
        join(&mut self.operation, later.operation);
        let stashes = later.stashes.map(|[old, new]| match &self.stashes {
            // Others may have come and gone in between.
            Some([_, own]) => {
                let kept = own
                    .iter()
                    .filter(|it| new.contains(it) || !old.contains(it));
                let added = new.iter().filter(|it| !old.contains(it));
                [Vec::new(), added.chain(kept).cloned().collect()]
            }
            None => [old, new],
        });
        join(&mut self.stashes, stashes);
        Ok(())
    }

    /// Fails unless it can be taken back, and lets it end at the present. `index` has the present
    /// entries of its paths. With `is_forced`, later changes to those are overwritten.
    pub fn adjust(
        &mut self,
        now: &State,
        index: &BTreeMap<String, Entry>,
        is_forced: bool,
    ) -> Result {
        if let Some([before, after]) = &mut self.operation {
            match (&now.operation, &*before) {
                (now, before) if now == before => {}
                (Some((name, _)), _) if now.operation != *after => {
                    return Err(Error::failed(format!(
                        "git {name} is in progress; run `Git continue` or `Git abort` first"
                    )));
                }
                (_, Some((name, _))) => {
                    return Err(Error::failed(format!(
                        "git cannot return to the middle of a {name}; the timeline has its files"
                    )));
                }
                _ => {}
            }
            after.clone_from(&now.operation);
        }
        if let Some([before, after]) = &mut self.head {
            if now.head != *after && now.head != *before {
                return Err(moved_on("HEAD"));
            }
            after.clone_from(&now.head);
        }
        for (name, [before, after]) in &mut self.branches {
            let tip = now.branches.get(name).cloned();
            let is_target = self.head.as_ref().is_some_and(|[head, _]| head == name);
            let is_changed = commit(&tip) != commit(before);
            if is_changed && commit(&tip) != commit(after) {
                return Err(moved_on(name));
            } else if (is_changed || is_target) && tip.as_ref().is_some_and(|it| it.is_elsewhere) {
                return Err(Error::failed(format!(
                    "{} is checked out in another work tree",
                    short_name(name)
                )));
            } else if is_changed && now.head == *name && self.head.is_none() {
                return Err(Error::failed(format!(
                    "{} is checked out now; switch to another branch first",
                    short_name(name)
                )));
            }
            *after = tip;
        }
        for (path, [before, after]) in &mut self.index {
            let is_intended = now
                .staged
                .get(path)
                .is_some_and(|[_, it]| *it == [INTENDED]);
            let entry = index.get(path).cloned().unwrap_or_default();
            let mode = entry
                .first()
                .and_then(|it| it.split(' ').next())
                .unwrap_or("100644");
            for stage in before.iter_mut().chain(&mut *after) {
                *stage = stage.replacen(SAME_MODE, mode, 1);
            }
            let entry = if is_intended {
                vec![INTENDED.into()]
            } else {
                entry
            };
            // Any program may have resolved a conflict.
            let was_unmerged = after.iter().any(|it| !it.ends_with(" 0") && it != INTENDED);
            if entry != *after && entry != *before && !is_forced && !was_unmerged {
                return Err(Error::failed(format!(
                    "{path} has been staged or unstaged since; take that back first"
                )));
            }
            *after = entry;
        }
        self.index.retain(|_, [old, new]| old != new);
        self.branches
            .retain(|_, [old, new]| commit(old) != commit(new));
        self.head.take_if(|[old, new]| old == new);
        Ok(())
    }

    pub fn is_empty(&self) -> bool {
        let is_same = |[old, new]: &[_; 2]| old == new;
        self.head.is_none()
            && self.branches.is_empty()
            && self.index.is_empty()
            && self.stashes.is_none()
            && self.operation.as_ref().is_none_or(is_same)
    }

    pub fn new_stashes(&self) -> impl Iterator<Item = &Stash> {
        let lists = self.stashes.iter();
        lists.flat_map(|[before, after]| after.iter().filter(|it| !before.contains(it)))
    }

    /// Returns the paths that had been added with `--intent-to-add`.
    pub fn intended(&self) -> impl Iterator<Item = &String> {
        let entries = self.index.iter();
        entries
            .filter(|(_, [old, _])| *old == [INTENDED])
            .map(|it| it.0)
    }

    /// Returns the paths with the objects that the index had for them, apart from submodules.
    pub fn old_objects(&self) -> impl Iterator<Item = (&str, &str)> {
        self.index.iter().flat_map(|(path, [old, _])| {
            let files = old.iter().filter(|it| !it.starts_with("160000 "));
            files.filter_map(|it| Some((path.as_str(), it.split(' ').nth(1)?)))
        })
    }

    pub fn reversed(&self) -> Self {
        let mut step = self.clone();
        step.head.iter_mut().for_each(|it| it.reverse());
        step.branches.values_mut().for_each(|it| it.reverse());
        step.index.values_mut().for_each(|it| it.reverse());
        step
    }

    /// Returns the input with which `git update-index --index-info` restores the entries. The
    /// removals come first, because a file can have taken the place of a directory.
    pub fn index_info(&self, hash_len: usize) -> Vec<u8> {
        let removal = format!("0 {:0>hash_len$}", "");
        let removals = self.index.keys().map(|path| (&removal, path));
        let stages = self
            .index
            .iter()
            .flat_map(|(path, [old, _])| old.iter().map(move |it| (it, path)));
        let record = |(stage, path): (&String, &String)| {
            [stage.as_bytes(), b"\t", &Path::parse(path).0, b"\0"].concat()
        };
        removals
            .chain(stages.filter(|it| it.0 != INTENDED))
            .flat_map(record)
            .collect()
    }
}

/// Parses the output of [`LIST_DIFFERENCES`].
pub fn parse_differences(output: &[u8]) -> Entries {
    let records = Vec::from_iter(output.split(|byte| *byte == 0));
    let parse = |pair: &[&[u8]]| {
        let header = str::from_utf8(pair[0]).ok()?.strip_prefix(':')?;
        let [old_mode, mode, old, new, _] = Vec::from_iter(header.split(' '))[..] else {
            return None;
        };
        let entries = [state::entry(old_mode, old, 0), state::entry(mode, new, 0)];
        Some((Path(pair[1].into()).to_string(), entries))
    };
    records.chunks_exact(2).filter_map(parse).collect()
}

/// Returns the stashes to store, in order, so that dropped ones get their old places among the
/// present ones. Those that are present already have to be dropped from their own places then.
pub fn stashes_to_store([before, after]: &[Vec<Stash>; 2], now: &[Stash]) -> Vec<Stash> {
    let mut wanted = now.to_vec();
    let mut lowest = None;
    for (index, stash) in before
        .iter()
        .enumerate()
        .filter(|(_, it)| !after.contains(it) && !now.contains(it))
    {
        let older = BTreeSet::from_iter(before[index + 1..].iter().map(|it| &it.hash));
        let place = wanted
            .iter()
            .position(|it| older.contains(&it.hash))
            .unwrap_or(wanted.len());
        wanted.insert(place, stash.clone());
        lowest = Some(place);
    }
    wanted.truncate(lowest.map_or(0, |it| it + 1));
    wanted.reverse();
    wanted
}

pub fn commit(tip: &Option<Tip>) -> Option<&str> {
    tip.as_ref().map(|it| it.commit.as_str())
}

fn moved_on(name: &str) -> Error {
    let name = short_name(name);
    Error::failed(format!(
        "{name} has moved on since, so nothing was undone; take back the later changes first"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAIN: &str = "refs/heads/main";

    fn at(commit: &str, staged: &[(&str, &str, &str)]) -> State {
        let tip = Tip {
            commit: commit.into(),
            ..Tip::default()
        };
        let entries = |&(path, old, new): &(&str, &str, &str)| {
            (path.into(), [old, new].map(|it| vec![it.to_owned()]))
        };
        State {
            head: MAIN.into(),
            commit: Some(commit.into()),
            branches: [(MAIN.into(), tip)].into(),
            staged: staged.iter().map(entries).collect(),
            ..State::default()
        }
    }

    fn committed() -> Step {
        let changed = at("", &[("a", "old", "new")]).staged;
        Step::between(&[at("1", &[("a", "old", "new")]), at("2", &[])], changed)
    }

    #[test]
    fn a_commit_moves_its_branch_and_leaves_the_index() {
        let mut step = committed();
        step.adjust(&at("2", &[("b", "x", "later")]), &BTreeMap::new(), false)
            .unwrap();
        assert!(step.index.is_empty() && step.head.is_none());
        assert_eq!(
            step.branches[MAIN].each_ref().map(commit),
            [Some("1"), Some("2")]
        );
    }

    #[test]
    fn a_branch_that_has_moved_or_is_left_is_refused_even_by_force() {
        let elsewhere = State {
            head: "refs/heads/other".into(),
            ..at("2", &[])
        };
        for now in [at("3", &[]), elsewhere] {
            let error = committed()
                .adjust(&now, &BTreeMap::new(), true)
                .unwrap_err();
            assert!(error.message.contains("moved on"), "{}", error.message);
        }
        let later = Step::between(&[at("3", &[]), at("4", &[])], Entries::new());
        assert!(committed().then(later, true).is_err());
    }

    #[test]
    fn a_dropped_stash_returns_to_its_place() {
        let list = |names: &str| {
            Vec::from_iter(names.chars().map(|it| Stash {
                hash: it.into(),
                subject: String::new(),
            }))
        };
        for (before, after, now, stored) in [
            ("abc", "bc", "bc", "a"),
            ("abc", "ac", "nac", "ban"),
            ("ab", "b", "ab", ""),
        ] {
            assert_eq!(
                stashes_to_store(&[list(before), list(after)], &list(now)),
                list(stored)
            );
        }
    }
}
