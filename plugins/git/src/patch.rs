//! Reads the output of `git diff` and applies one of its hunks. This module does not
//! call apex.
//!
//! Unlike `git apply`, it never moves a hunk to other lines that happen to match.

use std::collections::BTreeSet;

use crate::path::Path;

const FILE_HEADER: &str = "diff --git ";

/// One version of a file in a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Old,
    New,
}

/// The file and the hunk that a line of a diff belongs to.
#[derive(Debug)]
pub struct Place<'a> {
    pub path: Path,
    header: Vec<&'a str>,
    /// The hunk, from its `@@` line. It is empty on a line of the header.
    hunk: Vec<&'a str>,
    /// The index of the line in the hunk.
    pub line: usize,
}

impl<'a> Place<'a> {
    /// Looks up a zero-based line.
    pub fn find(diff: &'a str, line: usize) -> Option<Self> {
        let lines: Vec<&str> = diff.split_inclusive('\n').collect();
        let line = line.min(lines.len().checked_sub(1)?);
        let is_boundary = |it: &str| it.starts_with("@@") || it.starts_with("diff ");
        let block = |start: usize| {
            let len = lines[start + 1..].iter().take_while(|it| !is_boundary(it));
            lines[start..=start + len.count()].to_vec()
        };
        let file = lines[..=line]
            .iter()
            .rposition(|it| it.starts_with("diff "))?;
        let start = lines[..=line].iter().rposition(|it| is_boundary(it))?;
        let header = block(file);
        Some(Self {
            path: path(&header)?,
            header,
            hunk: if start == file {
                Vec::new()
            } else {
                block(start)
            },
            line: line - start,
        })
    }

    /// Returns the start of a version's id, which is all zeros if the file does not exist there. A
    /// change of only the name or the mode has none.
    pub fn object(&self, side: Side) -> Option<&'a str> {
        let objects = field(&self.header, "index ")?.split(' ').next()?;
        objects.split("..").nth(side as usize)
    }

    /// Returns whether a diff compares the same two versions of the file.
    pub fn is_part_of(&self, diff: &str) -> bool {
        diff.contains(&self.header.concat())
    }

    pub fn is_in_hunk(&self) -> bool {
        !self.hunk.is_empty()
    }

    /// Returns whether the change has hunks that can be applied one by one. Those of a new or
    /// deleted file, a symbolic link and a submodule cannot.
    pub fn is_divisible(&self) -> bool {
        let modes = ["new file mode ", "deleted file mode "];
        let mode = field(&self.header, "index ").and_then(|index| index.split(' ').nth(1));
        field(&self.header, "--- ").is_some()
            && modes.iter().all(|name| field(&self.header, name).is_none())
            && mode.is_none_or(|mode| mode.starts_with("100"))
    }

    /// Returns the line of the new version that is nearest to the place, counted from 1.
    pub fn new_line(&self) -> usize {
        let above = self.hunk.iter().take(self.line);
        let count = above.filter(|line| line.starts_with([' ', '+'])).count();
        self.start(Side::New).unwrap_or(0) + count + 1
    }

    /// Turns the hunk's lines in one version of the file into those of the other. Returns none
    /// unless the version has exactly those lines there.
    pub fn apply(&self, from: Side, file: &[u8]) -> Option<Vec<u8>> {
        let [old, new] = ['-', '+'].map(|sign| self.text(sign));
        let (removed, added) = if from == Side::Old {
            (old, new)
        } else {
            (new, old)
        };
        let lines = file.split_inclusive(|byte| *byte == b'\n');
        let offset = lines.take(self.start(from)?).map(<[u8]>::len).sum();
        let (before, rest) = file.split_at(offset);
        let after = rest.strip_prefix(removed.as_bytes())?;
        // That character stands for any bytes that are not UTF-8.
        let is_exact = !added.contains(char::REPLACEMENT_CHARACTER);
        is_exact.then(|| [before, added.as_bytes(), after].concat())
    }

    /// Returns the hunk's first line in a version, counted from 0.
    fn start(&self, side: Side) -> Option<usize> {
        let range = self
            .hunk
            .first()?
            .split(' ')
            .nth(1 + side as usize)?
            .get(1..)?;
        let (start, count) = range.split_once(',').unwrap_or((range, "1"));
        let start: usize = start.parse().ok()?;
        start.checked_sub(usize::from(count != "0"))
    }

    /// Returns the hunk's context with its lines of one sign.
    fn text(&self, sign: char) -> String {
        let (mut text, mut was_taken) = (String::new(), false);
        for line in &self.hunk {
            if was_taken && line.starts_with('\\') {
                text.pop();
            }
            // With `diff.suppressBlankEmpty`, an empty line of context has no space.
            let taken = line
                .strip_prefix([' ', sign])
                .or((*line == "\n").then_some(line));
            text.extend(taken);
            was_taken = taken.is_some();
        }
        text
    }
}

/// Returns the files of a diff.
pub fn paths(diff: &str) -> BTreeSet<Path> {
    let lines: Vec<&str> = diff.split_inclusive('\n').collect();
    let files = lines.chunk_by(|_, next| !next.starts_with(FILE_HEADER));
    files.filter_map(path).collect()
}

/// Returns the lines that one file's diff adds. For a conflict, neither side has them.
pub fn added_lines(diff: &str) -> impl Iterator<Item = &str> {
    let signs = if diff.starts_with("diff --cc ") {
        "++"
    } else {
        "+"
    };
    let hunks = diff.lines().skip_while(|line| !line.starts_with("@@"));
    hunks.filter_map(move |line| line.strip_prefix(signs))
}

fn path(header: &[&str]) -> Option<Path> {
    if let Some(name) = field(header, "rename to ") {
        return Some(Path::parse(name));
    }
    // The line has the same name twice, and the name may contain spaces.
    let names = field(header, FILE_HEADER)?;
    let Path(name) = Path::parse(names.get(names.len() / 2 + 1..)?);
    Some(Path(name.strip_prefix(b"b/")?.into()))
}

fn field<'a>(header: &[&'a str], name: &str) -> Option<&'a str> {
    let value = header.iter().find_map(|line| line.strip_prefix(name))?;
    value.strip_suffix('\n')
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIFF: &str = "diff --git a/x b/y b/x b/y\nindex 11..22 100755\n--- a/x b/y\n+++ b/x b/y\n\
        @@ -1,2 +1,3 @@\n a\r\n+new\n\n\
        @@ -4 +5,2 @@ a\n-z\n\\ No newline at end of file\n\
        +z\n+end\n\\ No newline at end of file\n\
        diff --git \"a/\\303\\251\" \"b/\\303\\251\"\nnew file mode 100644\nindex 00..33\n\
        --- /dev/null\n\
        @@ -0,0 +1 @@\n+x\n\
        diff --git a/from b/to\nrename from from\nrename to to\nindex 44..55 120000\n--- a/from\n\
        @@ -1 +1 @@\n-x\n+\u{fffd}\n";

    fn at(line: usize) -> Place<'static> {
        Place::find(DIFF, line).unwrap()
    }

    #[test]
    fn one_hunk_is_applied_in_either_direction() {
        let (old, new) = ("a\r\n\nb\nz", "a\r\nnew\n\nb\nz\nend");
        for (line, side, from, to) in [
            (4, Side::Old, old, "a\r\nnew\n\nb\nz"),
            (9, Side::Old, old, "a\r\n\nb\nz\nend"),
            (7, Side::New, new, "a\r\n\nb\nz\nend"),
            (13, Side::New, new, "a\r\nnew\n\nb\nz"),
        ] {
            assert_eq!(
                at(line).apply(side, from.as_bytes()).unwrap(),
                to.as_bytes()
            );
        }
    }

    #[test]
    fn a_hunk_is_neither_moved_nor_applied_with_lost_bytes() {
        assert_eq!(at(4).apply(Side::Old, b"first\na\r\n\n"), None);
        assert_eq!(at(99).apply(Side::Old, b"x\n"), None);
    }

    #[test]
    fn only_the_changes_of_modified_regular_files_are_divisible() {
        for (line, path, object, is_divisible, new_line) in [
            (0, "x b/y", "11", true, 1),
            (6, "x b/y", "11", true, 2),
            (12, "x b/y", "11", true, 6),
            (18, "é", "00", false, 1),
            (99, "to", "44", false, 1),
        ] {
            let place = at(line);
            assert_eq!(
                (&place.path, place.object(Side::Old)),
                (&path.into(), Some(object))
            );
            assert_eq!(
                (place.is_divisible(), place.new_line()),
                (is_divisible, new_line)
            );
        }
        assert_eq!(paths(DIFF), ["x b/y", "é", "to"].map(Path::from).into());
    }
}
