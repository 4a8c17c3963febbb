use std::cell::Cell;
use std::rc::Rc;

use apex_sdk::Splice;

use super::*;
use crate::attributes::Attributes;
use crate::file::File;
use crate::repository::Repository;
use crate::staged::{Entry, Staged};
use crate::text::lines::split;

/// Few and similar lines, so that hunks are ambiguous and an edit often restores a line.
const SIMILAR_LINES: [&str; 7] = ["a\n", "aa\n", "aé\n", "  a\n", "\té\n", "}\n", "\n"];
const TYPED: [&str; 8] = ["", "a", "é", "x", " ", "\n", "a\n", "}\n\nx\n"];

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = self.0.wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }
}

/// Plays apex's buffer, and counts the lines that are read.
struct Buffer {
    chars: Vec<char>,
    version: u64,
    read_count: Cell<usize>,
}

impl Buffer {
    fn new(text: &str) -> Self {
        Self {
            chars: text.chars().collect(),
            version: 0,
            read_count: Cell::new(0),
        }
    }

    fn text(&self) -> String {
        self.chars.iter().collect()
    }

    fn replace(&mut self, at: Range<usize>, text: &str) -> Edited {
        self.chars.splice(at.clone(), text.chars());
        self.version += 1;
        Edited {
            buffer: 1,
            before: self.version - 1,
            after: self.version,
            splices: vec![Splice {
                at: at.into(),
                text: text.into(),
            }],
            group: 0,
            undo: false,
            by_proposal: false,
        }
    }
}

impl Source for Buffer {
    fn len(&self) -> usize {
        self.chars.len()
    }

    fn line_count(&self) -> usize {
        split(&self.text()).len()
    }

    fn line_at(&self, position: usize) -> Option<usize> {
        let before = self.chars[..position].iter();
        Some(before.filter(|character| **character == '\n').count())
    }

    fn read_lines(&self, lines: &Range<usize>) -> Option<(Span, String)> {
        self.read_count.set(self.read_count.get() + lines.len());
        let text = self.text();
        let all = split(&text);
        let position = |line: usize| all[..line].concat().chars().count();
        let span = position(lines.start)..position(lines.end);
        Some((span.into(), all[lines.clone()].concat()))
    }
}

fn baseline(committed: &str, staged: &str, attributes: &str) -> Baseline {
    let file = File {
        directory: "/".into(),
        name: "a".into(),
        relative: "a".into(),
        repository: Repository { root: "/".into() },
        path: "a".into(),
        encoding: None,
    };
    let entry = Entry {
        file,
        object: String::new(),
        is_regular: true,
        is_conflicted: false,
        attributes: Attributes::parse(attributes, ""),
    };
    Baseline {
        staged: Rc::new(Staged::new(entry, staged.into(), staged.into())),
        filtered: None,
        staged_hunks: Lines::new(committed, staged).hunks.into(),
    }
}

fn unedited(baseline: &Baseline, staged: &str) -> Painted {
    Painted::new(baseline, staged, 0, Vec::new(), Some(Vec::new())).unwrap()
}

fn numbered_lines(count: usize) -> String {
    (0..count).map(|line| format!("é {line}\n")).collect()
}

fn check_diff(old: &str, new: &str, hunks: &[Ranges]) {
    assert_eq!(Lines::with_hunks(old, new, hunks.into()).apply(), new);
    for pair in hunks.windows(2) {
        let gap = pair[1].old.start - pair[0].old.end;
        assert!(gap > 0 && gap == pair[1].new.start - pair[0].new.end);
    }
}

/// Returns the span of each item, with its kind, style and text. Only `Debug` shows them.
fn looks(layer: &Layer) -> Vec<(Range<usize>, String)> {
    let dump = format!("{layer:?}");
    let mut parts = dump.split("Decoration {");
    let styles = Vec::from_iter(parts.next().unwrap().split('"').skip(1).step_by(2));
    let look = |item: &str| {
        let words = item.split(|character: char| !character.is_alphanumeric());
        let numbers = Vec::from_iter(words.filter_map(|word| word.parse::<usize>().ok()));
        let text = item.split('"').nth(1).unwrap();
        let look = format!("{} {} {text}", numbers[2], styles[numbers[3]]);
        (numbers[0]..numbers[1], look)
    };
    parts.map(look).collect()
}

/// Returns the first line, the last line and the look of each item that starts in a range.
fn items(layer: &Layer, within: &Range<usize>, buffer: &Buffer) -> Vec<(usize, usize, String)> {
    let line = |position: usize| buffer.line_at(position.min(buffer.len())).unwrap();
    let mut items = Vec::new();
    for (at, look) in looks(layer) {
        if within.contains(&at.start) {
            let last = at.end.saturating_sub(1).max(at.start);
            items.push((line(at.start), line(last), look));
        }
    }
    items.sort();
    items
}

/// Edits a text at random. Checks that the hunks stay a correct diff, and that each patch has the
/// items of a whole painting. Returns the hunks at each pause, and those of a whole comparison.
fn check_random_edits(random: &mut Random, staged: &str) -> Vec<[Vec<Ranges>; 2]> {
    let committed = split(staged)
        .into_iter()
        .map(|line| match random.below(20) {
            0 => String::new(),
            1 => format!("{line}gone\n"),
            _ => line.to_owned(),
        });
    let baseline = baseline(&String::from_iter(committed), staged, "");
    let annotations = Annotations::of_commits(staged, 3);
    let mut painted = unedited(&baseline, staged);
    let mut buffer = Buffer::new(staged);

    let mut cursor = 0;
    let mut pauses = Vec::new();
    for _ in 0..30 {
        for _ in 0..=random.below(3) {
            match random.below(12) {
                0 => cursor = buffer.len(),
                1 | 2 => cursor = random.below(buffer.len() + 1),
                _ => {}
            }
            let removed_count = [0, 0, 1, 1, 2, 40][random.below(6)];
            let start = cursor.saturating_sub(removed_count);
            let typed = TYPED[random.below(TYPED.len())];
            painted = painted
                .edited(&buffer.replace(start..cursor, typed))
                .unwrap();
            cursor = start + typed.chars().count();
        }
        let patches = painted.repaint(&buffer, buffer.version, true, Some(&annotations));
        let patches = patches.unwrap();

        let text = buffer.text();
        let hunks = painted.hunks(buffer.version, &baseline).unwrap();
        check_diff(staged, &text, hunks);
        pauses.push([hunks.into(), Lines::new(staged, &text).hunks]);

        let texts = Texts::plain(staged, &text);
        let comparison = Comparison::with_hunks(&texts, hunks.into());
        let unblamed = painted.unblamed.as_ref().unwrap().all();
        let labels = annotations.labels_after(0..split(staged).len(), unblamed);
        for (patch, whole) in [
            (
                patches.signs,
                paint::signs(&comparison, &baseline.staged_hunks),
            ),
            (patches.inline_diff, paint::inline_diff(&comparison)),
            (patches.blame, paint::blame(&text, 0, 0, &labels)),
        ] {
            let (span, layer) = patch.unwrap();
            let mut within = span.range();
            within.end += usize::from(within.end == buffer.len());
            assert_eq!(
                items(&layer, &within, &buffer),
                items(&whole, &within, &buffer)
            );
        }
    }
    pauses
}

#[test]
fn random_edits_of_distinct_lines_give_the_hunks_and_marks_of_a_whole_comparison() {
    for seed in 0..16 {
        let mut random = Random(seed);
        let staged = numbered_lines(random.below(300));
        for [known, whole] in check_random_edits(&mut random, &staged) {
            assert_eq!(known, whole, "seed {seed}");
        }
    }
}

#[test]
fn random_edits_of_similar_lines_give_a_correct_and_short_diff_and_its_marks() {
    let size = |hunks: Vec<Ranges>| -> usize {
        hunks
            .iter()
            .map(|hunk| hunk.old.len() + hunk.new.len())
            .sum()
    };
    for seed in 0..16 {
        let mut random = Random(seed);
        let line_count = random.below(400);
        let lines = (0..line_count).map(|_| SIMILAR_LINES[random.below(SIMILAR_LINES.len())]);
        let staged = String::from_iter(lines);
        for pause in check_random_edits(&mut random, &staged) {
            let [known, whole] = pause.map(size);
            assert!(
                known <= whole + whole / 10,
                "seed {seed}: {known} > {whole}"
            );
        }
    }
}

#[test]
fn a_key_reads_as_much_in_a_long_file_and_sends_nothing_within_a_changed_line() {
    let [short, long] = [200, 6000].map(|line_count| {
        let staged = numbered_lines(line_count);
        let baseline = baseline(&staged, &staged, "");
        let mut painted = unedited(&baseline, &staged);
        let mut buffer = Buffer::new(&staged);

        let mut sent = String::new();
        for (at, key) in (numbered_lines(100).chars().count() - 1..).zip("ab\ncd".chars()) {
            let edit = buffer.replace(at..at, &key.to_string());
            painted = painted.edited(&edit).unwrap();
            let patches = painted.repaint(&buffer, buffer.version, false, None);
            sent.extend(patches.unwrap().signs.map(|_| key));
        }
        assert_eq!(sent, "a\n");
        buffer.read_count.get()
    });
    assert_eq!(short, long);
}

#[test]
fn a_duplicated_block_is_marked_where_a_whole_comparison_marks_it() {
    let staged = numbered_lines(400);
    let baseline = baseline(&staged, &staged, "");
    let block = split(&staged)[100..180].concat();
    let at = numbered_lines(100).chars().count();

    let mut buffer = Buffer::new(&staged);
    let edit = buffer.replace(at..at, &block);
    let mut painted = unedited(&baseline, &staged).edited(&edit).unwrap();
    painted.repaint(&buffer, 1, false, None).unwrap();
    assert_eq!(
        painted.hunks.all(),
        Lines::new(&staged, &buffer.text()).hunks
    );
}

#[test]
fn a_conflict_a_conversion_or_a_missed_edit_needs_the_whole_file() {
    let staged = numbered_lines(100);
    for (attributes, typed) in [("", "<<<<<<< ours\n"), ("a\0text\0auto\0", "x\r\n")] {
        let mut buffer = Buffer::new(&staged);
        let painted = unedited(&baseline(&staged, &staged, attributes), &staged);
        let mut painted = painted.edited(&buffer.replace(0..0, typed)).unwrap();
        assert!(painted.repaint(&buffer, 1, false, None).is_none());
    }

    let mut buffer = Buffer::new(&staged);
    buffer.replace(0..0, "a");
    let painted = unedited(&baseline(&staged, &staged, ""), &staged);
    assert!(painted.edited(&buffer.replace(0..0, "b")).is_none());
}
