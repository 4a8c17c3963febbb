//! The expanded directories of a tree, and the rows that show them.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::directories::{DirectoryEntry, Listing};
use apex_sdk::panels::{Row, TableRow};
use apex_sdk::{Error, Result};

use crate::paths;
use crate::status::Marks;

const ROW_COUNT_MAX: usize = 10_000;
/// The most directories that apex watches at once.
const EXPANDED_COUNT_MAX: usize = 1024;
const DIRECTORY: u32 = 2;
const DIM: &str = "ui.virtual";

pub struct Outline {
    root: String,
    /// Sorted listings by path. The parent of each, up to the root, is here too.
    expanded: BTreeMap<String, Listing>,
    /// Why an expanded directory could not be read again, so that its listing may be wrong.
    failures: BTreeMap<String, String>,
}

impl Outline {
    pub fn new(root: String, listing: Listing) -> Self {
        let expanded = BTreeMap::from([(root.clone(), sorted(listing))]);
        Self {
            root,
            expanded,
            failures: BTreeMap::new(),
        }
    }

    pub fn root(&self) -> &str {
        &self.root
    }

    /// Returns the expanded directories, each before those inside it.
    pub fn expanded(&self) -> Vec<String> {
        self.expanded.keys().cloned().collect()
    }

    pub fn is_expanded(&self, path: &str) -> bool {
        self.expanded.contains_key(path)
    }

    /// Returns whether a path is the root, or a directory in an expanded one.
    pub fn is_directory(&self, path: &str) -> bool {
        let (parent, name) = paths::split(path);
        let mut entries = self
            .expanded
            .get(parent)
            .into_iter()
            .flat_map(|it| &it.entries);
        path == self.root || entries.any(|entry| entry.name == name && entry.kind == DIRECTORY)
    }

    /// Returns the paths that a directory's listing adds. That is the directory itself, unless it
    /// is already expanded.
    pub fn additions(&self, path: &str, listing: &Listing) -> Vec<String> {
        let Some(old) = self.expanded.get(path) else {
            return vec![path.into()];
        };

        let known = BTreeSet::from_iter(old.entries.iter().map(|entry| (&entry.name, entry.kind)));
        let is_new = |entry: &&DirectoryEntry| !known.contains(&(&entry.name, entry.kind));
        let added = listing.entries.iter().filter(is_new);
        added
            .map(|entry| format!("{path}/{}", entry.name))
            .collect()
    }

    /// Expands a directory, or replaces its entries. Those that are gone are collapsed.
    pub fn expand(&mut self, path: &str, listing: Listing) -> Result {
        if !self.is_expanded(path) && self.expanded.len() >= EXPANDED_COUNT_MAX {
            return Err(Error::failed(format!(
                "{EXPANDED_COUNT_MAX} directories are expanded; collapse some first"
            )));
        }
        self.expanded.insert(path.into(), sorted(listing));
        self.failures.remove(path);
        let is_gone = |it: &&String| paths::split(it).0 == path && !self.is_directory(it);
        let gone: Vec<String> = self.expanded.keys().filter(is_gone).cloned().collect();
        gone.iter().for_each(|path| self.collapse(path));
        Ok(())
    }

    /// Notes why a directory cannot be read, if it is expanded.
    pub fn fail(&mut self, path: &str, why: String) {
        if self.is_expanded(path) {
            self.failures.insert(path.into(), why);
        }
    }

    /// Collapses a directory and all that it contains. The root itself stays expanded.
    pub fn collapse(&mut self, path: &str) {
        let keeps = |other: &String| *other == self.root || !paths::is_within(other, path);
        self.expanded.retain(|other, _| keeps(other));
        self.failures.retain(|other, _| keeps(other));
    }

    pub fn rows(&self, marks: &Marks) -> Vec<TableRow> {
        let root = Row::new(&self.root, 0).branch(true);
        let mut rows = vec![root.text(paths::split(&self.root).1, "markup.bold").into()];
        self.add_rows(&mut rows, &self.root, 1, marks);
        rows
    }

    fn add_rows(&self, rows: &mut Vec<TableRow>, directory: &str, depth: u32, marks: &Marks) {
        let Some(listing) = self.expanded.get(directory) else {
            return;
        };
        if let Some(why) = self.failures.get(directory) {
            let failure = Row::new(format!("failure in {directory}"), depth);
            rows.push(
                failure
                    .text(format!("not up to date: {why}"), "error")
                    .into(),
            );
        }

        // Leaving half of the room lets the rows after a huge directory appear.
        let room = ROW_COUNT_MAX.saturating_sub(rows.len()) / 2;
        let mut shown_count = 0;
        for entry in listing.entries.iter().take(room) {
            if rows.len() >= ROW_COUNT_MAX {
                break;
            }
            let path = format!("{directory}/{}", entry.name);
            let row = TableRow::from(self.row(entry, &path, depth, marks));
            rows.push(match entry.kind {
                DIRECTORY => row,
                _ => row.file_icon(&entry.name),
            });
            self.add_rows(rows, &path, depth + 1, marks);
            shown_count += 1;
        }
        if listing.truncated || shown_count < listing.entries.len() {
            let more = Row::new(format!("more in {directory}"), depth);
            rows.push(more.text("… more; use Open file", DIM).into());
        }
    }

    fn row(&self, entry: &DirectoryEntry, path: &str, depth: u32, marks: &Marks) -> Row {
        let mark = marks.of(path);
        let mut row = Row::new(path, depth).text(&entry.name, mark.map_or("", |it| it.style()));
        if entry.kind == DIRECTORY {
            row = row.branch(self.is_expanded(path));
        }
        if entry.is_link {
            row = row.text("@", DIM);
        }
        match mark.and_then(|mark| Some((mark.letter()?, mark.style()))) {
            Some((_, style)) if entry.kind == DIRECTORY => row.text(" •", style),
            Some((letter, style)) => row.text(format!(" {letter}"), style),
            None => row,
        }
    }
}

/// Puts directories first, ignores case, and orders numbers by their value.
fn sorted(mut listing: Listing) -> Listing {
    let key = |it: &DirectoryEntry| (it.kind != DIRECTORY, sort_key(&it.name), it.name.clone());
    listing.entries.sort_by_cached_key(key);
    listing
}

/// Writes the length of each number before it, so that longer numbers sort later.
fn sort_key(name: &str) -> Vec<u8> {
    let name = name.to_lowercase();
    let mut key = Vec::new();
    for run in (name.as_bytes()).chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
        if run[0].is_ascii_digit() {
            let digits = &run[run.iter().take_while(|digit| **digit == b'0').count()..];
            key.extend([b'0', digits.len() as u8]);
            key.extend(digits);
        } else {
            key.extend(run);
        }
    }
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A name that ends in a slash is a directory.
    fn listing(names: &str) -> Listing {
        let entry = |name: &str| DirectoryEntry {
            name: name.trim_end_matches('/').into(),
            kind: 1 + u32::from(name.ends_with('/')),
            is_link: false,
        };
        Listing {
            entries: names.split_whitespace().map(entry).collect(),
            truncated: false,
        }
    }

    fn lines(outline: &Outline, status: &str) -> Vec<String> {
        let rows = outline.rows(&Marks::parse("/p", status.as_bytes()));
        let line = |TableRow { row, .. }| {
            let text: String = row.segments.into_iter().map(|it| it.text).collect();
            " ".repeat(row.depth as usize) + &text
        };
        rows.into_iter().map(line).collect()
    }

    #[test]
    fn directories_come_first_and_numbers_sort_by_value() {
        let outline = Outline::new("/p".into(), listing("b10 B9 z/ a b09 .x"));
        let expected = ["p", " z", " .x", " a", " B9", " b09", " b10"];
        assert_eq!(lines(&outline, ""), expected);
    }

    #[test]
    fn rows_have_the_marks_of_git() {
        let mut outline = Outline::new("/p".into(), listing("src/ new/ out/ a"));
        outline.expand("/p/src", listing("b c")).unwrap();
        outline.expand("/p/new", listing("d")).unwrap();
        let expected = [
            "p", " new •", "  d U", " out", " src •", "  b M", "  c", " a",
        ];
        assert_eq!(lines(&outline, " M src/b\0?? new/\0!! out/\0"), expected);
    }

    #[test]
    fn a_directory_that_is_gone_is_collapsed_with_its_contents() {
        let mut outline = Outline::new("/p".into(), listing("a/ ab/"));
        for path in ["/p/a", "/p/a/b", "/p/ab"] {
            outline.expand(path, listing("b/")).unwrap();
        }
        outline.expand("/p", listing("a ab/")).unwrap();
        assert_eq!(outline.expanded(), ["/p", "/p/ab"]);
        outline.collapse("/p");
        assert_eq!(outline.expanded(), ["/p"]);
    }

    #[test]
    fn a_directory_that_cannot_be_read_again_says_so_until_it_can() {
        let mut outline = Outline::new("/p".into(), listing("a/"));
        outline.expand("/p/a", listing("")).unwrap();
        outline.fail("/p/a", "denied".into());
        assert_eq!(lines(&outline, ""), ["p", " a", "  not up to date: denied"]);

        outline.expand("/p/a", listing("b")).unwrap();
        assert_eq!(lines(&outline, ""), ["p", " a", "  b"]);
    }

    #[test]
    fn a_huge_directory_leaves_room_for_the_rest() {
        let mut outline = Outline::new("/p".into(), listing("huge/ last"));
        let names: String = (0..20_000).map(|number| format!("{number} ")).collect();
        outline.expand("/p/huge", listing(&names)).unwrap();
        let lines = lines(&outline, "");
        assert!(lines.len() <= ROW_COUNT_MAX);
        assert_eq!(
            lines[lines.len() - 2..],
            ["  … more; use Open file", " last"]
        );
    }
}
