//! The output of `git status`. This module does not call apex.

use std::collections::BTreeMap;
use std::fmt;

use crate::operation::Operation;
use crate::path::Path;

/// The git command that prints the status. It takes no lock, so it never disturbs another git.
pub const LIST_STATUS: &str = "--no-optional-locks status --porcelain=v2 -z --branch --renames";
pub const ALL_UNTRACKED: &str = "--untracked-files=all";
pub const IGNORED: &str = "--ignored=matching";
/// Git compares each pathspec with each file of the index, so more cost as much as a whole status.
pub const PATHSPEC_COUNT_MAX: usize = 32;
/// As a path for [`pathspecs`], this leaves only the lines about the branch.
pub const GIT_DIRECTORY: &str = ".git";

/// Returns the last arguments for a status of some paths, or without any of everything.
pub fn pathspecs(paths: &[&str]) -> Vec<String> {
    let literals = paths.iter().map(|path| format!(":(literal){path}"));
    std::iter::once("--".into()).chain(literals).collect()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    Conflicts,
    Staged,
    Changed,
    Untracked,
}

impl Section {
    pub const ALL: [Self; 4] = [
        Self::Conflicts,
        Self::Staged,
        Self::Changed,
        Self::Untracked,
    ];

    pub fn title(self) -> &'static str {
        match self {
            Self::Conflicts => "Conflicts",
            Self::Staged => "Staged",
            Self::Changed => "Changed",
            Self::Untracked => "Untracked",
        }
    }
}

/// A file in one section. A partly staged file has two items.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    pub section: Section,
    pub path: Path,
    /// Git's letter for the change, such as `M`.
    pub letter: char,
    /// The earlier path of a renamed file.
    pub origin: Option<Path>,
    /// The file's objects in the last commit and in the index. For a conflict, they are our side
    /// and theirs.
    pub objects: [String; 2],
    /// The modes of those, and of the file on disk.
    pub modes: [String; 3],
}

impl Item {
    /// Returns the paths that the change affects.
    pub fn paths(&self) -> impl Iterator<Item = &Path> {
        std::iter::once(&self.path).chain(&self.origin)
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.letter, self.path)?;
        let mut origins = self.origin.iter();
        origins.try_for_each(|origin| write!(f, " ← {origin}"))
    }
}

/// Names one file, or counts several.
pub fn describe(items: &[&Item]) -> String {
    match items {
        [only] => only.path.to_string(),
        _ => format!("{} files", items.len()),
    }
}

/// The mode of a side that has no file.
pub const NO_FILE: &str = "000000";

/// The details of a conflict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unmerged {
    /// The file's mode on our side and on theirs.
    pub modes: [String; 2],
    /// The kind of conflict, unless git can mark it in the text.
    pub label: Option<&'static str>,
}

impl Unmerged {
    fn new(letters: &[u8], modes: [String; 2]) -> Self {
        let label = match letters {
            b"DD" => Some("deleted by both"),
            b"DU" => Some("deleted by us"),
            b"UD" => Some("deleted by them"),
            b"AU" => Some("added by us"),
            b"UA" => Some("added by them"),
            _ if modes.iter().any(|it| it == "160000") => Some("submodule"),
            _ if modes.iter().any(|it| it == "120000") => Some("link"),
            _ => None,
        };
        Self { modes, label }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Status {
    /// The branch and its distance from its upstream, in words.
    pub branch: String,
    /// Sorted by section and path.
    pub items: Vec<Item>,
    pub unmerged: BTreeMap<Path, Unmerged>,
    /// False if the user has configured git to leave out untracked files.
    pub has_all_untracked: bool,
    /// Sorted. None unless git was asked for them.
    pub ignored: Option<Vec<Path>>,
    pub operation: Option<Operation>,
    /// The branch or commit from which a bisection has started.
    pub bisection: Option<String>,
}

impl Status {
    /// Parses the output of [`LIST_STATUS`].
    pub fn parse(output: &[u8]) -> Self {
        let (mut headers, mut items) = (Vec::new(), Vec::new());
        let mut unmerged = BTreeMap::new();
        let mut ignored: Option<Vec<Path>> = None;
        let mut records = output.split(|byte| *byte == 0);
        while let Some(record) = records.next() {
            let field_count = match record.first() {
                Some(b'#') => 3,
                Some(b'1') => 9,
                Some(b'2') => 10,
                Some(b'u') => 11,
                Some(b'?' | b'!') => 2,
                _ => continue,
            };
            let mut fields: Vec<_> = record.splitn(field_count, |byte| *byte == b' ').collect();
            let Some(last) = fields.pop().filter(|_| fields.len() + 1 == field_count) else {
                continue;
            };
            let field = |index: usize| String::from_utf8_lossy(fields[index]).into_owned();
            let modes = match record[0] {
                b'#' | b'?' | b'!' => Default::default(),
                b'u' => [4, 5, 6].map(field),
                _ => [3, 4, 5].map(field),
            };
            let item = |section, letter, objects| Item {
                section,
                path: Path(last.into()),
                letter,
                origin: None,
                objects,
                modes: modes.clone(),
            };
            match record[0] {
                b'#' => headers.push((field(1), String::from_utf8_lossy(last).into_owned())),
                b'?' => items.push(item(Section::Untracked, '?', Default::default())),
                b'!' => ignored.get_or_insert_default().push(Path(last.into())),
                b'u' => {
                    items.push(item(Section::Conflicts, 'U', [field(8), field(9)]));
                    let details = Unmerged::new(fields[1], [field(4), field(5)]);
                    unmerged.insert(Path(last.into()), details);
                }
                kind => {
                    let origin = (kind == b'2').then(|| records.next()).flatten();
                    let sections = [Section::Staged, Section::Changed].into_iter();
                    let changes = sections.zip(fields[1]).filter(|(_, it)| **it != b'.');
                    items.extend(changes.map(|(section, &letter)| Item {
                        origin: origin.filter(|_| letter == b'R').map(|it| Path(it.into())),
                        ..item(section, letter.into(), [field(6), field(7)])
                    }));
                }
            }
        }

        let mut status = Self {
            branch: describe_branch(&headers),
            items,
            unmerged,
            ignored,
            ..Self::default()
        };
        status.sort();
        status
    }

    pub fn sort(&mut self) {
        self.items
            .sort_by(|a, b| (a.section, &a.path).cmp(&(b.section, &b.path)));
        if let Some(ignored) = &mut self.ignored {
            ignored.sort();
        }
    }

    /// Returns whether a path has a line of its own, as a file or as a directory.
    pub fn lists(&self, name: &str) -> bool {
        let paths = self.items.iter().map(|item| &item.path);
        let mut paths = paths.chain(self.ignored.iter().flatten());
        paths.any(|Path(path)| path.strip_suffix(b"/").unwrap_or(path) == name.as_bytes())
    }

    /// Labels the conflicts that their diff shows to be binary.
    pub fn label_binary(&mut self, diff: &str) {
        for file in format!("\n{diff}").split("\ndiff --cc ").skip(1) {
            let path = Path::parse(file.lines().next().unwrap_or_default());
            if file.contains("\nBinary files ")
                && let Some(conflict) = self.unmerged.get_mut(&path)
            {
                conflict.label = Some("binary");
            }
        }
    }

    /// Returns the kind of a file's conflict, if it has one without markers.
    pub fn conflict_label(&self, path: &Path) -> Option<&'static str> {
        self.unmerged.get(path)?.label
    }

    pub fn section(&self, section: Section) -> &[Item] {
        let start = self.items.partition_point(|item| item.section < section);
        &self.items[start..self.items.partition_point(|item| item.section <= section)]
    }

    pub fn find(&self, section: Section, path: &Path) -> Option<&Item> {
        let items = self.section(section);
        items.get(items.binary_search_by(|item| item.path.cmp(path)).ok()?)
    }
}

/// Shows the branch, and each section that has files.
impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.branch)?;
        if let Some(operation) = &self.operation {
            writeln!(f, "{} in progress", operation.title())?;
            writeln!(f, "  {}", operation.details().join("\n  "))?;
        }
        if let Some(start) = &self.bisection {
            writeln!(f, "bisect in progress\n  started from {start}")?;
        }
        for items in self.items.chunk_by(|a, b| a.section == b.section) {
            writeln!(f, "{}", items[0].section.title())?;
            for item in items {
                match self.conflict_label(&item.path) {
                    Some(label) => writeln!(f, "  {item} ({label})")?,
                    None => writeln!(f, "  {item}")?,
                }
            }
        }
        Ok(())
    }
}

fn describe_branch(headers: &[(String, String)]) -> String {
    let header = |name| {
        let found = headers.iter().find(|(key, _)| key == name);
        found.map_or("", |(_, value)| value)
    };
    let mut text = match (header("branch.head"), header("branch.oid")) {
        (branch, "(initial)") => format!("{branch}, no commits yet"),
        ("(detached)", commit) => format!("detached at {commit:.7}"),
        (branch, _) => branch.into(),
    };
    for (count, direction) in header("branch.ab").split(' ').zip(["ahead", "behind"]) {
        if let Some(count) = count.get(1..).filter(|count| *count != "0") {
            text += &format!(", {count} {direction}");
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_record_lands_in_its_section() {
        let records = [
            "# branch.oid 0123456789",
            "# branch.head topic",
            "# branch.ab +2 -0",
            "2 RM N... 100644 100644 100644 aa bb R90 new name",
            "? old",
            "1 .D N... 100644 100644 000000 cc cc gone",
            "u UU N... 100644 100644 100644 100644 aa bb cc both",
            "? -line\nbreak",
            "1 short",
        ];
        let status = Status::parse(records.join("\0").as_bytes());
        let expected = "topic, 2 ahead\nConflicts\n  U both\nStaged\n  R new name ← ? old\n\
                        Changed\n  D gone\n  M new name\nUntracked\n  ? \"-line\\nbreak\"\n";
        assert_eq!(status.to_string(), expected);
        let renamed = status.find(Section::Staged, &"new name".into()).unwrap();
        assert_eq!(renamed.objects, ["aa", "bb"]);
        assert_eq!(status.find(Section::Staged, &"gone".into()), None);
    }

    #[test]
    fn a_missing_branch_or_commit_is_described() {
        for (commit, head, expected) in [
            ("(initial)", "main", "main, no commits yet"),
            ("0123456789", "(detached)", "detached at 0123456"),
        ] {
            let output = format!("# branch.oid {commit}\0# branch.head {head}\0");
            assert_eq!(Status::parse(output.as_bytes()).branch, expected);
        }
    }
}
