//! The difference that a period has made to a repository's HEAD, refs, stashes and index.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::Obstacle;
use crate::model::repository::{
    BRANCH_PREFIX, GitState, GitStop, IndexEntry, IndexPairs, Stash, Tip, object_of, short_name,
};

const HEAD: &str = "HEAD";
const FILE_MODE: u32 = 0o100_644;

/// Each pair has the values before and after. Where they are equal, they must not have changed
/// since, because the rest builds on them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Transition {
    pub(crate) head: Option<[String; 2]>,
    pub(crate) refs: BTreeMap<String, [Option<Tip>; 2]>,
    pub(crate) index: IndexPairs,
    pub(crate) stashes: Option<[Vec<Stash>; 2]>,
    pub(crate) stop: Option<[Option<GitStop>; 2]>,
}

impl Transition {
    /// `committed` has the files that differ between the two commits.
    pub(crate) fn between([before, after]: [&GitState; 2], committed: IndexPairs) -> Self {
        let has_moved = before.head != after.head || before.commit != after.commit;
        let mut transition = Self {
            index: committed,
            ..Self::default()
        };

        if has_moved {
            transition.head = Some([before.head.clone(), after.head.clone()]);
        }
        if has_moved || !GitStop::is_same(before.stop.as_ref(), after.stop.as_ref()) {
            transition.stop = Some([before.stop.clone(), after.stop.clone()]);
        }
        if before.stashes != after.stashes {
            transition.stashes = Some([before.stashes.clone(), after.stashes.clone()]);
        }

        for name in before.refs.keys().chain(after.refs.keys()) {
            let tips = [before, after].map(|state| state.refs.get(name).cloned());
            let is_current = has_moved && [&before.head, &after.head].contains(&name);
            // Work trees share their branches, but this one has not moved another's.
            let is_elsewhere = tips[1].as_ref().is_some_and(|tip| tip.is_elsewhere);
            if is_current || is_moved(&tips) && !is_elsewhere {
                transition.refs.insert(name.clone(), tips);
            }
        }

        for (end, state) in [before, after].into_iter().enumerate() {
            for (path, [committed, staged]) in &state.staged {
                let pair = transition.index.entry(path.clone());
                pair.or_insert_with(|| [committed.clone(), committed.clone()])[end] =
                    staged.clone();
            }
        }
        transition.index.retain(|_, [old, new]| old != new);
        transition
    }

    /// Appends a later one. If `is_strict`, nothing else may have moved a ref in between.
    pub(crate) fn then(&mut self, later: Self, is_strict: bool) -> Result<(), Obstacle> {
        if is_strict
            && let (Some([_, left]), Some([found, _])) = (&self.head, &later.head)
            && left != found
        {
            return Err(Obstacle::MovedOn(HEAD.into()));
        }
        join(&mut self.head, later.head);
        join(&mut self.stop, later.stop);

        for (name, [found, left]) in later.refs {
            let own = self.refs.entry(name.clone());
            let own = own.or_insert_with(|| [found.clone(), found.clone()]);
            if is_strict && object_of(own[1].as_ref()) != object_of(found.as_ref()) {
                return Err(Obstacle::MovedOn(short_name(&name).into()));
            }
            own[1] = left;
        }

        for (path, [found, left]) in later.index {
            let own = self.index.entry(path);
            own.or_insert([found, IndexEntry::Absent])[1] = left;
        }

        match (&mut self.stashes, later.stashes) {
            // Other stashes may have come and gone in between.
            (Some([_, own]), Some([found, left])) => {
                own.retain(|stash| left.contains(stash) || !found.contains(stash));
                own.splice(..0, left.into_iter().filter(|stash| !found.contains(stash)));
            }
            (Some(_), None) => {}
            (None, later) => self.stashes = later,
        }
        Ok(())
    }

    /// Removes the part that others have made meanwhile. Returns the names of what has changed
    /// both in their time and outside it, which stays in.
    pub(crate) fn remove(&mut self, others: &Self) -> Vec<String> {
        let mut shared = Vec::new();

        for (name, theirs) in others.refs.iter().filter(|(_, tips)| is_moved(tips)) {
            match self.refs.get(name) {
                Some(own) if objects(own) == objects(theirs) => drop(self.refs.remove(name)),
                Some(_) => shared.push(short_name(name).to_owned()),
                None => {}
            }
        }

        for (path, theirs) in &others.index {
            match self.index.get(path) {
                Some(own) if has_same_objects(own, theirs) => drop(self.index.remove(path)),
                Some(_) => shared.push(path.clone()),
                None => {}
            }
        }

        if let Some([before, after]) = &mut self.stashes {
            after.retain(|stash| !others.new_stashes().any(|new| new == stash));
            before.retain(|stash| !others.dropped_stashes().any(|old| old == stash));
        }
        self.stashes.take_if(|[before, after]| before == after);

        if let (Some(own), Some(theirs)) = (&self.head, &others.head) {
            let keeps_branch = self.refs.get(&own[1]).is_some_and(is_moved);
            if own == theirs && !keeps_branch {
                self.head = None;
                self.refs.retain(|_, tips| is_moved(tips));
            } else if theirs[0] != theirs[1] {
                shared.push(HEAD.into());
            }
        }

        if let (Some(own), Some(theirs)) = (&self.stop, &others.stop) {
            let is_theirs = (0..2).all(|end| is_same_stop(&own[end], &theirs[end]));
            if is_theirs && self.head.is_none() {
                self.stop = None;
            }
        }
        shared
    }

    /// Lets it end at the present, unless a later change is in the way. `index` has the present
    /// entries of its paths. With `is_forced`, later changes to those are overwritten.
    pub(crate) fn adjust(
        &mut self,
        now: &GitState,
        index: &BTreeMap<String, IndexEntry>,
        is_forced: bool,
    ) -> Result<(), Obstacle> {
        self.adjust_stop(now)?;
        self.adjust_refs(now)?;
        self.adjust_index(now, index, is_forced)?;

        if let Some([before, after]) = &mut self.stashes {
            // Leave out those that have returned or gone already.
            let all_before = before.clone();
            after.retain(|stash| all_before.contains(stash) || now.stashes.contains(stash));
            let returned = all_before
                .into_iter()
                .filter(|stash| !after.contains(stash) && now.stashes.contains(stash));
            after.extend(Vec::from_iter(returned));
        }
        if self.new_stashes().next().is_none() && self.dropped_stashes().next().is_none() {
            self.stashes = None;
        }

        self.index.retain(|_, [old, new]| old != new);
        self.refs.retain(|_, tips| is_moved(tips));
        self.head.take_if(|[old, new]| old == new);
        self.stop.take_if(|[old, new]| is_same_stop(old, new));
        Ok(())
    }

    fn adjust_stop(&mut self, now: &GitState) -> Result<(), Obstacle> {
        let Some([before, after]) = &mut self.stop else {
            return Ok(());
        };

        if !is_same_stop(&now.stop, before) {
            let is_as_left = is_same_stop(&now.stop, after);
            if !is_as_left && let Some(stop) = &now.stop {
                return Err(Obstacle::InProgress(stop.command.clone()));
            }
            if let Some(stop) = before
                && (!is_as_left || stop.files.is_none())
            {
                return Err(Obstacle::CannotResume(stop.command.clone()));
            }
        }
        after.clone_from(&now.stop);
        Ok(())
    }

    fn adjust_refs(&mut self, now: &GitState) -> Result<(), Obstacle> {
        if let Some([before, after]) = &mut self.head {
            if now.head != *after && now.head != *before {
                return Err(Obstacle::MovedOn(HEAD.into()));
            }
            after.clone_from(&now.head);
        }

        for (name, [before, after]) in &mut self.refs {
            let tip = now.refs.get(name);
            let is_changed = object_of(tip) != object_of(before.as_ref());
            let is_target = self.head.as_ref().is_some_and(|[head, _]| head == name);
            let short = short_name(name).to_owned();

            if is_changed && object_of(tip) != object_of(after.as_ref()) {
                return Err(Obstacle::MovedOn(short));
            }
            if (is_changed || is_target) && tip.is_some_and(|tip| tip.is_elsewhere) {
                return Err(Obstacle::CheckedOutElsewhere(short));
            }
            if is_changed && now.head == *name && self.head.is_none() {
                return Err(Obstacle::CheckedOut(short));
            }
            *after = tip.cloned();
        }
        Ok(())
    }

    fn adjust_index(
        &mut self,
        now: &GitState,
        index: &BTreeMap<String, IndexEntry>,
        is_forced: bool,
    ) -> Result<(), Obstacle> {
        for (path, pair) in &mut self.index {
            let mut present = index.get(path).cloned().unwrap_or_default();
            let mode = present.stages().first().and_then(|stage| stage.mode);
            for entry in pair.iter_mut() {
                if let IndexEntry::Stages(stages) = entry {
                    for stage in stages {
                        stage.mode = stage.mode.or(mode).or(Some(FILE_MODE));
                    }
                }
            }

            // A list of the index shows such a file as empty.
            if let Some([_, IndexEntry::Intended]) = now.staged.get(path) {
                present = IndexEntry::Intended;
            }

            // Any program may have resolved a conflict.
            let may_differ = is_forced || pair[1].has_conflict();
            if !pair.contains(&present) && !may_differ {
                return Err(Obstacle::Staged(path.clone()));
            }
            pair[1] = present;
        }
        Ok(())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.names().is_empty()
    }

    /// Names the parts that differ, for the user.
    pub(crate) fn names(&self) -> Vec<String> {
        let mut names = Vec::new();
        if self.head.as_ref().is_some_and(|[old, new]| old != new) {
            names.push(HEAD.into());
        }

        let moved = self.refs.iter().filter(|(_, tips)| is_moved(tips));
        names.extend(moved.map(|(name, _)| short_name(name).to_owned()));

        if self.stashes.is_some() {
            names.push("the stashes".into());
        }
        if self.index.values().any(|[old, new]| old != new) {
            names.push("the index".into());
        }
        if let Some([old, new]) = &self.stop
            && !is_same_stop(old, new)
            && let Some(stop) = new.as_ref().or(old.as_ref())
        {
            names.push(format!("the {} in progress", stop.command));
        }
        names
    }

    /// Says what taking it back does, in a line for each part.
    pub(crate) fn undoing(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some([old, _]) = self.head.as_ref().filter(|[old, new]| old != new) {
            lines.push(match old.strip_prefix(BRANCH_PREFIX) {
                Some(branch) => format!("switch to {branch}"),
                None => format!("detach HEAD at {old:.7}"),
            });
        }

        for (name, tips) in self.refs.iter().filter(|(_, tips)| is_moved(tips)) {
            let name = short_name(name);
            lines.extend(match objects(tips) {
                [Some(old), Some(new)] => Some(format!("move {name} from {new:.7} to {old:.7}")),
                [Some(old), None] => Some(format!("bring back {name} at {old:.7}")),
                [None, new] => new.map(|new| format!("delete {name}, which is at {new:.7}")),
            });
        }

        let stash = |verb: &str, stash: &Stash| format!("{verb} the stash \"{}\"", stash.subject);
        lines.extend(self.new_stashes().map(|new| stash("drop", new)));
        lines.extend(self.dropped_stashes().map(|old| stash("bring back", old)));

        match self.index.values().filter(|[old, new]| old != new).count() {
            0 => {}
            1 => lines.push("restore 1 entry of the index".into()),
            count => lines.push(format!("restore {count} entries of the index")),
        }
        match self
            .stop
            .as_ref()
            .filter(|[old, new]| !is_same_stop(old, new))
        {
            Some([Some(old), _]) => {
                lines.push(format!("return to the {} in progress", old.command));
            }
            Some([None, Some(new)]) => lines.push(format!("end the {} in progress", new.command)),
            Some([None, None]) | None => {}
        }
        lines
    }

    /// Describes the parts that differ, as they were before (0) or after (1).
    pub(crate) fn describe(&self, end: usize) -> String {
        let mut lines = Vec::new();
        lines.extend(self.head.iter().map(|pair| format!("HEAD {}", pair[end])));
        for (name, tips) in &self.refs {
            lines.extend(tips[end].iter().map(|tip| format!("{name} {}", tip.object)));
        }
        for stash in self.stashes.iter().flat_map(|pair| &pair[end]) {
            lines.push(format!("stash {} {}", stash.hash, stash.subject));
        }
        for stop in self.stop.iter().flat_map(|pair| &pair[end]) {
            lines.push(format!("{} in progress", stop.command));
        }

        for (path, pair) in &self.index {
            if pair[end] == IndexEntry::Intended {
                lines.push(format!("index {path} intended"));
            }
            for stage in pair[end].stages() {
                lines.push(format!("index {path} {} {}", stage.object, stage.number));
            }
        }
        lines.into_iter().map(|line| line + "\n").collect()
    }

    pub(crate) fn new_stashes(&self) -> impl Iterator<Item = &Stash> {
        let lists = self.stashes.iter();
        lists.flat_map(|[before, after]| after.iter().filter(|stash| !before.contains(stash)))
    }

    pub(crate) fn dropped_stashes(&self) -> impl Iterator<Item = &Stash> {
        let lists = self.stashes.iter();
        lists.flat_map(|[before, after]| before.iter().filter(|stash| !after.contains(stash)))
    }

    /// Returns the stashes to store, in order, so that dropped ones get their old places among the
    /// present ones. A present one that is stored again has to be dropped from its own place.
    pub(crate) fn stashes_to_store(&self, now: &[Stash]) -> Vec<Stash> {
        let Some([before, after]) = &self.stashes else {
            return Vec::new();
        };

        let mut wanted = now.to_vec();
        let mut count = 0;
        for (index, stash) in before.iter().enumerate() {
            if after.contains(stash) || now.contains(stash) {
                continue;
            }
            let older = BTreeSet::from_iter(before[index + 1..].iter().map(|older| &older.hash));
            let place = wanted.iter().position(|other| older.contains(&other.hash));
            let place = place.unwrap_or(wanted.len());
            wanted.insert(place, stash.clone());
            count = place + 1;
        }

        wanted.truncate(count);
        wanted.reverse();
        wanted
    }

    /// Returns the one that undoes its undoing, apart from the stashes.
    pub(crate) fn reversed(&self) -> Self {
        let mut other = self.clone();
        other.stashes = None;
        other.head.iter_mut().for_each(|pair| pair.reverse());
        other.stop.iter_mut().for_each(|pair| pair.reverse());
        other.refs.values_mut().for_each(|pair| pair.reverse());
        other.index.values_mut().for_each(|pair| pair.reverse());
        other
    }
}

pub(crate) fn objects(tips: &[Option<Tip>; 2]) -> [Option<&str>; 2] {
    tips.each_ref().map(|tip| object_of(tip.as_ref()))
}

fn is_moved(tips: &[Option<Tip>; 2]) -> bool {
    let [old, new] = objects(tips);
    old != new
}

#[expect(clippy::ref_option, reason = "the pairs hold options")]
fn is_same_stop(one: &Option<GitStop>, other: &Option<GitStop>) -> bool {
    GitStop::is_same(one.as_ref(), other.as_ref())
}

/// Ignores the modes, which the record of staged lines lacks.
fn has_same_objects(one: &[IndexEntry; 2], other: &[IndexEntry; 2]) -> bool {
    let objects = |entry: &IndexEntry| -> Vec<String> {
        let stages = entry.stages().iter();
        stages.map(|stage| stage.object.clone()).collect()
    };
    one.each_ref().map(objects) == other.each_ref().map(objects)
}

fn join<T>(own: &mut Option<[T; 2]>, later: Option<[T; 2]>) {
    let Some([found, left]) = later else {
        return;
    };
    let first = own.take().map_or(found, |[first, _]| first);
    *own = Some([first, left]);
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAIN: &str = "refs/heads/main";

    fn at(commit: &str, staged: &[(&str, &str, &str)]) -> GitState {
        let tip = Tip {
            object: commit.into(),
            ..Tip::default()
        };
        let pair = |&(path, old, new): &(&str, &str, &str)| {
            let entries = [old, new].map(|object| IndexEntry::merged(FILE_MODE, object));
            (path.into(), entries)
        };
        GitState {
            head: MAIN.into(),
            commit: Some(commit.into()),
            refs: [(MAIN.into(), tip)].into(),
            staged: staged.iter().map(pair).collect(),
            ..GitState::default()
        }
    }

    fn committed() -> Transition {
        let before = at("1", &[("a", "old", "new")]);
        Transition::between([&before, &at("2", &[])], before.staged.clone())
    }

    #[test]
    fn a_commit_moves_its_branch_and_leaves_the_index() {
        let mut transition = committed();
        let now = at("2", &[("b", "x", "later")]);
        transition.adjust(&now, &BTreeMap::new(), false).unwrap();

        assert_eq!(transition.names(), ["main"]);
        assert_eq!(objects(&transition.refs[MAIN]), [Some("1"), Some("2")]);
    }

    #[test]
    fn a_branch_that_has_moved_or_is_left_is_refused_even_by_force() {
        let elsewhere = GitState {
            head: "refs/heads/other".into(),
            ..at("2", &[])
        };
        for (now, name) in [(at("3", &[]), "main"), (elsewhere, "HEAD")] {
            let result = committed().adjust(&now, &BTreeMap::new(), true);
            assert_eq!(result, Err(Obstacle::MovedOn(name.into())));
        }

        let later = Transition::between([&at("3", &[]), &at("4", &[])], IndexPairs::new());
        assert!(committed().then(later, true).is_err());
    }

    #[test]
    fn the_commit_of_another_operation_stays_unless_both_have_committed() {
        let start = at("1", &[("a", "old", "new")]);
        let outer = |end| Transition::between([&start, &end], start.staged.clone());

        let mut staging = outer(at("2", &[("b", "x", "y")]));
        assert!(staging.remove(&committed()).is_empty());
        assert_eq!(staging.names(), ["the index"]);
        assert!(staging.head.is_none() && staging.stop.is_none());

        assert_eq!(outer(at("3", &[])).remove(&committed()), ["main"]);
    }

    #[test]
    fn a_dropped_stash_returns_to_its_place() {
        let list = |names: &str| {
            Vec::from_iter(names.chars().map(|name| Stash {
                hash: name.into(),
                subject: String::new(),
            }))
        };
        for (before, after, now, stored) in [
            ("abc", "bc", "bc", "a"),
            ("abc", "ac", "nac", "ban"),
            ("ab", "b", "ab", ""),
        ] {
            let transition = Transition {
                stashes: Some([list(before), list(after)]),
                ..Transition::default()
            };
            assert_eq!(transition.stashes_to_store(&list(now)), list(stored));
        }
    }
}
