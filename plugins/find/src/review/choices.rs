//! Carries the user's ticks from one search to the next.
//!
//! Each plan in which the user has changed a tick is kept, because a narrower search can hide a
//! match that a later one finds again. The newest plan that knows a match decides. A match that
//! might be one that was left out is left out too.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use apex_sdk::LineMatch;

use super::plan::{Plan, Reader};
use crate::outline::{Origin, Outline};

#[derive(Default)]
pub struct Choices {
    /// Oldest first.
    earlier: Vec<Plan>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Chosen,
    LeftOut,
    Doubtful,
}

/// How many matching lines of each file have a text, by path and text.
type Census<'a> = BTreeMap<(&'a str, &'a str), usize>;

impl Choices {
    /// Takes a plan that a new search replaces.
    pub fn remember(&mut self, plan: Plan) {
        if plan.has_own_ticks {
            self.earlier.push(plan);
        }
    }

    /// Leaves out of a new plan what the user has left out before, or may have.
    pub fn carry_to(&self, plan: &mut Plan, read: Reader<'_>) {
        let mut verdicts = vec![None; plan.changes.len()];
        for earlier in self.earlier.iter().rev() {
            for file in plan.files() {
                judge_file(earlier, plan, file, read, &mut verdicts);
            }
            doubt_arrivals(earlier, plan, read, &mut verdicts);
        }

        for (change, verdict) in plan.changes.iter_mut().zip(verdicts) {
            change.is_chosen = matches!(verdict, None | Some(Verdict::Chosen));
            change.is_doubtful = verdict == Some(Verdict::Doubtful);
        }
        plan.keep_outlines(read);
    }
}

/// Decides the undecided changes of a file by what the earlier plan has for the same path.
fn judge_file(
    earlier: &Plan,
    plan: &Plan,
    file: Range<usize>,
    read: Reader<'_>,
    verdicts: &mut [Option<Verdict>],
) {
    let path = &plan.line_of(file.start).path;
    let old_file = earlier.file_at(path);
    if old_file.is_empty() {
        return;
    }
    if earlier.chosen_count(old_file.clone()) == 0 {
        for verdict in &mut verdicts[file] {
            verdict.get_or_insert(Verdict::LeftOut);
        }
        return;
    }

    let trace = match earlier.guard(old_file.clone()) {
        Some(guard) => {
            let text = read(path);
            guard.trace(&Outline::of_matches(plan.lines_at(path), text.as_deref()))
        }
        None => Outline::of_matches(earlier.lines_at(path), None).trace(
            &Outline::of_matches(plan.lines_at(path), None),
            &BTreeSet::new(),
        ),
    };

    for index in file {
        let verdict = match trace.origin(plan.line_of(index).line) {
            Origin::Line(line) => {
                let on_line = earlier.changes_on(old_file.clone(), line).iter();
                let same = on_line.filter(|old| overlap(&old.at, &plan.changes[index].at));
                let is_chosen = same.map(|old| old.is_chosen).reduce(|a, b| a && b);
                is_chosen.map(Verdict::of_tick)
            }
            Origin::Doubtful => Some(Verdict::Doubtful),
            Origin::Other => None,
        };
        verdicts[index] = verdicts[index].or(verdict);
    }
}

/// Doubts the undecided changes on lines that may have come from another file, as by a rename.
fn doubt_arrivals(earlier: &Plan, plan: &Plan, read: Reader<'_>, verdicts: &mut [Option<Verdict>]) {
    let left_out = (0..earlier.changes.len()).filter(|&index| !earlier.changes[index].is_chosen);
    let left_out = Vec::from_iter(left_out.map(|index| earlier.line_of(index)));
    let texts = BTreeSet::from_iter(left_out.iter().map(|found| found.text.trim()));

    let before = census(earlier.lines());
    let mut arrivals = census(plan.lines());
    arrivals.retain(|line, count| before.get(line).is_none_or(|old| old < count));
    if arrivals.is_empty() {
        return;
    }

    // If a file was renamed and then edited, the text of a line does not give it away.
    let arrived = BTreeSet::from_iter(arrivals.iter().map(|((_, text), count)| (*text, *count)));
    let has_arrived = |found: &LineMatch| {
        let count = before[&(&*found.path, &*found.text)];
        arrived.contains(&(&*found.text, count))
    };
    let missing = left_out.iter().filter(|found| !has_arrived(found));
    let paths = BTreeSet::from_iter(missing.map(|found| &*found.path));
    let is_gone = |path: &str| plan.lines_at(path).is_empty() && read(path).is_none();
    let has_vanished = paths.into_iter().any(is_gone);

    for (index, verdict) in verdicts.iter_mut().enumerate() {
        let found = plan.line_of(index);
        let is_new = arrivals.contains_key(&(&*found.path, &*found.text));
        if is_new && (has_vanished || texts.contains(found.text.trim())) {
            verdict.get_or_insert(Verdict::Doubtful);
        }
    }
}

impl Verdict {
    const fn of_tick(is_chosen: bool) -> Self {
        if is_chosen {
            Self::Chosen
        } else {
            Self::LeftOut
        }
    }
}

fn census(lines: &[LineMatch]) -> Census<'_> {
    let mut counts = Census::new();
    for found in lines {
        *counts.entry((&found.path, &found.text)).or_default() += 1;
    }
    counts
}

/// An empty match has no byte to share, so its place counts.
const fn overlap(a: &Range<usize>, b: &Range<usize>) -> bool {
    a.start == b.start || (a.start < b.end && b.start < a.end)
}

#[cfg(test)]
mod tests {
    use apex_sdk::Span;

    use super::*;
    use crate::filters::Filters;
    use crate::pattern::Pattern;

    /// Files are written as `PATH=LINE,LINE PATH=LINE`.
    fn read(files: &str, path: &str) -> Option<String> {
        let mut all = files.split(' ').filter_map(|file| file.split_once('='));
        let (_, lines) = all.find(|(name, _)| *name == path)?;
        Some(lines.replace(',', "\n"))
    }

    fn search(files: &str, word: &str) -> Plan {
        let mut lines = Vec::new();
        for (path, text) in files.split(' ').filter_map(|file| file.split_once('=')) {
            let numbered = (0..).zip(text.split(','));
            let matching = numbered.filter(|(_, text)| text.contains(word));
            lines.extend(matching.map(|(line, text)| LineMatch {
                path: path.into(),
                line,
                at: Span::from(0..0),
                text: text.into(),
                partial: false,
            }));
        }

        let pattern = Pattern::plain(word, Filters::default()).unwrap();
        Plan::new(lines, &pattern, Some(&pattern.template("NEW").unwrap()))
    }

    fn toggle(plan: &mut Plan, files: &str, index: usize) {
        let change = index..index + 1;
        plan.toggle(&[change], &|path| read(files, path));
    }

    fn search_again(choices: &mut Choices, old: Plan, files: &str, word: &str) -> Plan {
        let mut plan = search(files, word);
        choices.remember(old);
        choices.carry_to(&mut plan, &|path| read(files, path));
        plan
    }

    fn ticks(plan: &Plan) -> String {
        let marks = plan.changes.iter().map(|change| match change.is_chosen {
            true => 'x',
            false => '-',
        });
        marks.collect()
    }

    #[test]
    fn a_match_stays_left_out_whatever_happens_to_its_file() {
        for (before, left_out, after, expected) in [
            ("f=a,z,z,b", 0, "f=a,z,z,b", "-x"),
            ("f=a,z,z,b", 0, "f=,a,z,z,b", "-x"),
            ("f=a,z,z,b", 1, "f=a,new,z,z,b", "x-"),
            ("f=a,z,z,b", 0, "f=a,z,z,z,b", "---"),
            ("f=a,z,z,b", 1, "f=a,z,b", "-"),
            ("f=1z,2z", 0, "f=2z,1z", "x-"),
            ("f=1z,2z", 0, "f=edited1z,2z", "-x"),
            ("f=1z,2z", 0, "f=1z,edited2z,3z", "-xx"),
            ("f=1zz,2z", 1, "f=a,1zz,2z", "x-x"),
            ("f=1zz,2z", 1, "f=z1zz,2z", "---x"),
            ("f=a,z,b,z,c", 1, "f=a,b,z,c,z", "-x"),
            ("f=a,z,},b,z,}", 0, "f=b,z,},a,z,}", "--"),
            ("f=a,z,b,z,c", 0, "f=a,z,b,edited-z,c", "-x"),
            ("f=1z,2z g=3z", 0, "g=3z h=1z,2z", "x-x"),
            ("f=1z,2z g=3z", 0, "g=3z h=edited1z,2z", "x--"),
            ("f=1z,2z g=3z", 0, "f=2z g=3z,\t1z", "xx-"),
            ("f=1z g=1z", 0, "f=1z,2z g=1z", "--x"),
        ] {
            let mut plan = search(before, "z");
            toggle(&mut plan, before, left_out);

            let plan = search_again(&mut Choices::default(), plan, after, "z");
            assert_eq!(ticks(&plan), expected, "{before} became {after}");
        }
    }

    #[test]
    fn a_match_stays_left_out_through_searches_that_do_not_find_it() {
        let files = "f=za,zb,zb2";
        let mut choices = Choices::default();
        let mut plan = search(files, "z");
        toggle(&mut plan, files, 0);

        let mut plan = search_again(&mut choices, plan, files, "zb");
        toggle(&mut plan, files, 1);
        let plan = search_again(&mut choices, plan, "f=zb,zb2", "z");
        let mut plan = search_again(&mut choices, plan, files, "z");
        assert_eq!(ticks(&plan), "-x-");

        toggle(&mut plan, files, 0);
        assert_eq!(ticks(&search_again(&mut choices, plan, files, "z")), "xx-");
    }

    #[test]
    fn a_line_that_has_moved_to_the_place_of_a_chosen_one_is_not_replaced() {
        let before = "f=a,z,z,b";
        let after = "f=,a,z,z,b";
        for when_left_out in [before, after] {
            let mut plan = search(before, "z");
            toggle(&mut plan, when_left_out, 0);

            let preview = |files| plan.preview(0..2, &read(files, "f").unwrap()).text;
            assert_eq!(preview(before), "a\nz\nNEW\nb");
            assert_eq!(preview(after), "\na\nz\nz\nb");
        }
    }
}
