//! Merges two versions of a text by whole lines, and puts markers around the conflicts.

use apex_replica::text::diff::three_way::{Resolution, chunks};
use apex_replica::text::diff::{ChangedLines, changed_lines};

#[derive(Debug, Default)]
pub(super) struct Merged {
    /// The text, with markers around each conflict.
    pub(super) text: String,
    /// The byte offset of each conflict in our version.
    pub(super) conflicts: Vec<usize>,
}

impl Merged {
    fn push_conflict(&mut self, offset: usize, ours: &str, theirs: &str) {
        self.conflicts.push(offset);
        for part in ["<<<<<<< buffer", ours, "=======", theirs, ">>>>>>> disk"] {
            self.text.push_str(part);
            if !self.text.ends_with('\n') {
                self.text.push('\n');
            }
        }
    }
}

pub(super) fn three_way(base: &str, ours: &str, theirs: &str) -> Merged {
    let mut merged = Merged::default();
    let mut end = 0;
    for chunk in chunks(base, ours, theirs) {
        merged.text.push_str(&base[end..chunk.base.start]);
        end = chunk.base.end;

        match chunk.resolution {
            Resolution::Ours | Resolution::Same => merged.text.push_str(&ours[chunk.ours]),
            Resolution::Theirs => merged.text.push_str(&theirs[chunk.theirs]),
            Resolution::Conflict => {
                merged.push_conflict(chunk.ours.start, &ours[chunk.ours], &theirs[chunk.theirs]);
            }
        }
    }
    merged.text.push_str(&base[end..]);
    merged
}

/// Without a base, every difference is a conflict.
pub(super) fn two_way(ours: &str, theirs: &str) -> Merged {
    let mut merged = Merged::default();
    let mut end = 0;
    for ChangedLines { old, new } in changed_lines(ours, theirs) {
        merged.text.push_str(&ours[end..old.start]);
        end = old.end;
        merged.push_conflict(old.start, &ours[old], &theirs[new]);
    }
    merged.text.push_str(&ours[end..]);
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a version of three lines. Each digit of `choice`, in base 5, says what one becomes.
    fn version(choice: usize, author: &str) -> String {
        let line = |number| match choice / 5_usize.pow(number) % 5 {
            0 => format!("é{number}\n"),
            1 => String::new(),
            2 => format!("both {number}\n"),
            3 => format!("{author} {number}\n"),
            _ => format!("é{number}\n{author} {number}\n"),
        };
        (0..3).map(line).collect()
    }

    #[test]
    fn line_added_to_a_block_that_the_other_side_indented_conflicts_across_blank_lines() {
        let base = "def f():\n    a()\n\n\ndef g():\n    pass\n";
        let indented = base.replace("    a()", "    with lock:\n        a()");
        let added = base.replace("a()\n\n", "a()\n\n    b()\n");
        assert_eq!(three_way(base, &indented, &added).conflicts.len(), 1);
        assert_eq!(three_way(base, &added, &indented).conflicts.len(), 1);

        let outside = base.replace("a()\n\n", "a()\n\nb = 1\n");
        let merged = three_way(base, &indented, &outside);
        assert_eq!(merged.text, indented.replace("a()\n\n", "a()\n\nb = 1\n"));
    }

    #[test]
    fn line_added_below_a_string_in_a_block_that_the_other_side_indented_conflicts() {
        let base = "def é():\n  a('''\n      text''')\nend()\n";
        let indented = base.replace("  a(", "  with lock:\n    a(");
        let added = base.replace("end", "  b()\nend");
        assert_eq!(three_way(base, &indented, &added).conflicts, [10]);
        assert_eq!(three_way(base, &added, &indented).conflicts, [10]);
    }

    #[test]
    fn both_ends_of_a_move_that_conflicts_are_marked() {
        let base = "f(1)\na\nb\nc\nd\n";
        let moved = "a\nb\nc\nd\nf(1)\n";
        let expected = "<<<<<<< buffer\n=======\nf(2)\n>>>>>>> disk\na\nb\nc\nd\n\
            <<<<<<< buffer\nf(1)\n=======\n>>>>>>> disk\n";
        assert_eq!(
            three_way(base, moved, &base.replace('1', "2")).text,
            expected
        );

        let elsewhere = "a\nb\nf(1)\nc\nd\n";
        assert_eq!(three_way(base, moved, elsewhere).conflicts.len(), 2);
    }

    #[test]
    fn every_pair_of_small_changes_merges_as_in_another_implementation() {
        let base = version(0, "");
        for choice in 0..125 * 125 {
            let ours = version(choice / 125, "ours");
            let theirs = version(choice % 125, "theirs");
            let mut expected = similar::TextMerge::from_lines(base.as_str(), &ours, &theirs);
            expected.labels("saved", "buffer", "disk");
            let merged = three_way(&base, &ours, &theirs);
            assert_eq!(merged.text, expected.to_string(), "{ours:?} {theirs:?}");
            assert_eq!(merged.conflicts.len(), expected.conflict_count());
        }
    }
}
