//! Compares the merge of offline edits with `git merge-file`.

use std::collections::BTreeSet;
use std::process::Command;

use super::merging::{Return, returns};
use super::*;
use crate::app::tests::random::Dice;

const LINE_COUNT: usize = 30;
const SEED_COUNT: u64 = 240;

/// Returns a line that no other number gives.
fn line(number: usize) -> String {
    let word = ["let", "  return", "größe", "}"][number % 4];
    format!("{word} v{number} = f({}, x);\n", number % 3)
}

impl Room {
    /// Changes some lines in one UI, from the last to the first. Returns the text that it shows.
    fn change_lines(&mut self, ui: usize, changes: &[(usize, usize)]) -> String {
        for &(index, how) in changes {
            let text = self.ws(ui).text(self.view).unwrap().1.text();
            let [start, end, after] = [0, 1, 2].map(|it| text.line_start((index + it) as u64));
            let new = line(100 * (how + 1) + index);
            let (at, typed) = match how {
                0 => (Span::new(start, end), String::new()),
                1 => (Span::new(start, after), String::new()),
                2 => (Span::at(start), new),
                3 => (Span::at(end - 1), format!("\n{}", new.trim_end())),
                4 => (Span::new(start, end), new),
                5 => (Span::at(end - 1), " // note".into()),
                6 => (Span::at(start), "// ".into()),
                _ => (Span::new(end - 4, end - 3), "other".into()),
            };
            self.select(ui, at);
            if typed.is_empty() {
                self.press(ui, "Delete");
            } else {
                self.input(ui, Input::Edit(Edit::Insert(typed)));
            }
        }
        self.ws(ui).text(self.view).unwrap().1.text().to_string()
    }
}

/// Returns git's result, unless it has conflicts.
#[expect(clippy::disallowed_methods, reason = "git is the reference")]
fn merge_file(texts: [&str; 3]) -> Option<String> {
    let directory = std::env::temp_dir().join(format!("apex-merge-{}", uuid::Uuid::new_v4()));
    std::fs::create_dir(&directory).unwrap();
    let paths = ["ours", "base", "theirs"].map(|name| directory.join(name));
    for (path, text) in paths.iter().zip(texts) {
        std::fs::write(path, text).unwrap();
    }
    let output = Command::new("git")
        .args(["merge-file", "-p"])
        .args(paths)
        .output()
        .unwrap();
    std::fs::remove_dir_all(directory).unwrap();
    output
        .status
        .success()
        .then(|| String::from_utf8(output.stdout).unwrap())
}

#[test]
fn wherever_git_merges_cleanly_the_text_is_the_same() {
    let base: String = (0..LINE_COUNT).map(line).collect();
    let mut clean_count = 0;
    for (seed, (away, way)) in (0..SEED_COUNT).zip(returns().cycle()) {
        let mut random = Dice(seed);
        let mut change = || (random.below(LINE_COUNT), random.below(8));
        // Both make this one.
        let common = change();
        let [ours, theirs] = [(); 2].map(|()| {
            let mut changes = vec![common, change(), change(), change()];
            changes.sort_by_key(|it| std::cmp::Reverse(it.0));
            changes.dedup_by_key(|it| it.0);
            changes
        });
        let mut room = Room::new(&format!("|{base}"), &[0, 0]);
        room.world.cut(away);
        let ours = room.change_lines(away, &ours);
        let theirs = room.change_lines(1 - away, &theirs);
        room.return_after(away, "", way);
        if let Some(expected) = merge_file([&ours, &base, &theirs]) {
            assert_eq!(
                (room.text(), room.recovered()),
                (expected, None),
                "seed {seed}: {away} {way:?}"
            );
            clean_count += 1;
        }
    }
    assert!(clean_count > SEED_COUNT / 6, "{clean_count}");
}

#[test]
fn added_and_deleted_lines_conflict_exactly_where_they_do_in_git() {
    let base: String = (0..LINE_COUNT).map(line).collect();
    let mut conflict_count = 0;
    for (seed, (away, way)) in (0..SEED_COUNT / 3).zip(returns().cycle()) {
        let mut random = Dice(seed);
        let of_lines = (random.below(REACH), random.below(4));
        let of_any_kind = (random.below(REACH), random.below(8));
        let mut changes = [of_lines, of_any_kind];
        changes.rotate_left(random.below(2));

        let mut room = Room::new(&format!("|{base}"), &[0, 0]);
        room.world.cut(away);
        let ours = room.change_lines(away, &changes[..1]);
        let theirs = room.change_lines(1 - away, &changes[1..]);
        room.return_after(away, "", way);

        let expected = merge_file([&ours, &base, &theirs]);
        conflict_count += u64::from(expected.is_none());
        assert_eq!(
            room.recovered().is_some(),
            expected.is_none(),
            "seed {seed}"
        );
        assert_eq!(room.text(), expected.unwrap_or(theirs), "seed {seed}");
    }
    assert!(conflict_count > SEED_COUNT / 18, "{conflict_count}");
}

const SOURCES: [&str; 4] = [
    include_str!("../../../../../../tests/data/templates/probe.c"),
    include_str!("../../../../../../tests/data/templates/probe.go"),
    include_str!("../../../../../../tests/data/templates/probe.py"),
    include_str!("../../../../../../tests/data/templates/probe.ts"),
];
/// Both sides edit within this many lines, so that they often meet.
const REACH: usize = 5;

fn words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|c: char| !c.is_alphanumeric() && c != '_');
    parts.filter(|it| !it.is_empty())
}

/// Returns each word with every later one on its line.
fn pairs(text: &str) -> BTreeSet<[&str; 2]> {
    let mut pairs = BTreeSet::new();
    for line in text.lines() {
        let words = Vec::from_iter(words(line));
        for (index, first) in words.iter().enumerate() {
            pairs.extend(words[index + 1..].iter().map(|second| [*first, *second]));
        }
    }
    pairs
}

impl Room {
    /// Makes a few edits as a programmer would, near a line. Each new word contains `author`.
    fn work_near(&mut self, ui: usize, line: usize, author: &str, random: &mut Dice) -> String {
        let text = |room: &Self| room.ws(ui).text(room.view).unwrap().1.text().clone();
        for step in 0..=random.below(3) {
            let text = text(self);
            let number = (line + random.below(REACH)) as u64;
            let [start, end] = [0, 1].map(|it| text.line_start(number + it));
            let inside = start + random.below(usize::try_from(end - start).unwrap()) as u64;
            let new = format!("{author}{step}");
            let (at, typed) = match random.below(8) {
                0 => (Span::new(start, end), String::new()),
                1 => (Span::new(start, end), format!("    {new}(0);\n")),
                2 => (Span::at(start), format!("    {new}(1);\n")),
                3 => (Span::new(end - 1, end), " ".into()),
                4 => (Span::at(end - 1), format!(" // {new}")),
                5 => (Span::at(start), "    ".into()),
                6 => (Span::new(inside, (end - 1).min(inside + 1)), new),
                _ => (Span::new(inside, (end - 1).min(inside + 2)), String::new()),
            };
            self.select(ui, at);
            if !typed.is_empty() {
                self.input(ui, Input::Edit(Edit::Insert(typed)));
            } else if !at.is_empty() {
                self.press(ui, "Delete");
            }
        }
        text(self).to_string()
    }
}

#[test]
fn where_git_has_conflicts_no_text_is_invented_or_lost() {
    let mut conflict_count = 0;
    for (seed, (away, way)) in (0..SEED_COUNT).zip(returns().cycle()) {
        let mut random = Dice(seed);
        let base = SOURCES[random.below(SOURCES.len())].replace('|', "/");
        let line = random.below(base.lines().count() - 2 * REACH);
        let mut room = Room::new(&format!("|{base}"), &[0, 0]);
        room.world.cut(away);
        let ours = room.work_near(away, line, "Ours", &mut random);
        let theirs = room.work_near(1 - away, line, "Theirs", &mut random);
        if ours == base {
            continue;
        }
        room.return_after(away, "", way);
        let (merged, recovered) = (room.text(), room.recovered().unwrap_or_default());
        conflict_count += u64::from(merge_file([&ours, &base, &theirs]).is_none());
        let near = |text: &str| Vec::from_iter(text.lines().skip(line).take(REACH + 4)).join("\n");
        let [a, b, c] = [&ours, &theirs, &merged].map(|it| near(it));
        let case = format!("seed {seed}\n{a}\n---\n{b}\n---\n{c}\n---\n{recovered}");

        let written = BTreeSet::from_iter(words(&ours).chain(words(&theirs)));
        assert_eq!(
            words(&merged).find(|it| !written.contains(it)),
            None,
            "{case}"
        );
        // New words of the two sides can meet on a line, but old ones only if a side joined them.
        let old = BTreeSet::from_iter(words(&base));
        let together = [&ours, &theirs, &base].map(|it| pairs(it));
        let is_joined = |pair: &[&str; 2]| {
            pair.iter().all(|it| old.contains(it)) && together.iter().all(|it| !it.contains(pair))
        };
        assert_eq!(pairs(&merged).into_iter().find(is_joined), None, "{case}");
        let kept = BTreeSet::from_iter(words(&merged).chain(words(&recovered)));
        let is_lost = |word: &&str| !old.contains(word) && !kept.contains(word);
        assert_eq!(written.into_iter().find(is_lost), None, "{case}");
    }
    assert!(conflict_count > SEED_COUNT / 3, "{conflict_count}");
}

#[test]
fn edits_that_arrived_are_not_doubled_when_the_file_has_lost_its_undo_history() {
    let mut checked_count = 0;
    let late = returns().filter(|(_, way)| !matches!(way, Return::Soon));
    for (seed, (away, way)) in (0..SEED_COUNT).zip(late.cycle()) {
        let mut random = Dice(seed);
        let base = SOURCES[random.below(SOURCES.len())].replace('|', "/");
        let line = random.below(base.lines().count() - 2 * REACH);
        let mut room = Room::new(&format!("|{base}"), &[0, 0]);

        // The daemon gets the edits, but their author never hears of that.
        let ours = room.work_near(away, line, "Ours", &mut random);
        room.press_unacknowledged(away, "");
        room.world.cut(away);
        room.world.run();
        room.world.pass(2 * GRACE_UI_MS);
        // A follower sends one proposal at a time, so its later edits have not arrived.
        if ours == base || room.text() != ours {
            continue;
        }

        let other = 1 - away;
        let theirs = room.work_near(other, line, "Theirs", &mut random);
        room.world.run();
        for command in ["Put", "Del", &format!("New {FILE}")] {
            let app = &mut room.world.uis[other].app;
            let view = app.ws.command_view();
            app.run(view, command);
            room.world.update(other, Event::Due);
            room.world.run();
        }
        assert_ne!(room.ws(other).focus, Some(room.view));

        room.return_after(away, "", way);

        // An edit that the other UI has taken out again comes back, like one that never arrived.
        // But no word is inserted twice, and no second one is deleted.
        let merged = room.text();
        let [in_ours, in_theirs, in_merged] = [&ours, &theirs, &merged].map(|text| counts(text));
        for word in in_ours.keys().chain(in_merged.keys()) {
            let [a, b, count] = [&in_ours, &in_theirs, &in_merged].map(|all| all.get(word));
            assert!(
                (a.min(b)..=a.max(b)).contains(&count),
                "seed {seed}: {word}"
            );
        }
        checked_count += 1;
    }
    assert!(checked_count > SEED_COUNT / 2);
}

fn counts(text: &str) -> BTreeMap<&str, usize> {
    let mut counts = BTreeMap::new();
    for word in words(text) {
        *counts.entry(word).or_default() += 1;
    }
    counts
}
