//! The lines that a failure mentions, in the texts that were tested.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::session;
use runners::{Package, disk};

const PLACE_COUNT_MAX: usize = 16;
/// Bounds the file lookups that one failure can cause.
const MENTION_COUNT_MAX: usize = 100;
/// After this many bytes of paths and texts, failures in other files have no line.
const SNAPSHOT_LEN_MAX: usize = 32 << 20;
/// Larger files are not searched for tests.
pub const FILE_LEN_MAX: u64 = 2 << 20;

#[derive(Debug)]
pub struct Tested {
    pub path: String,
    pub text: String,
}

#[derive(Debug)]
pub struct Place {
    pub file: Rc<Tested>,
    pub line: usize,
}

/// The files of one run by their paths, or none for a path that is not a file of the project.
#[derive(Default)]
pub struct Snapshot {
    files: BTreeMap<String, Option<Rc<Tested>>>,
    len: usize,
}

impl Snapshot {
    /// Reads the open files now, because the user can edit and save them during the run.
    pub fn take(package: &Package) -> Self {
        let mut snapshot = Self::default();
        for buffer in session::buffers() {
            if buffer.length <= FILE_LEN_MAX && package.runner.is_for(&buffer.name) {
                snapshot.file(buffer.name);
            }
        }
        snapshot
    }

    pub fn places(&mut self, directory: &str, text: &str) -> Vec<Place> {
        let places = mentions(text)
            .take(MENTION_COUNT_MAX)
            .filter_map(|(before, line)| {
                // The path can have spaces and brackets, and cargo's start at the workspace.
                let starts = before
                    .rmatch_indices([' ', '\t', '('])
                    .map(|it| it.0 + 1)
                    .chain([0]);
                let names = starts
                    .take(4)
                    .map(|it| before[it..].trim_start_matches("file://"));
                let mut paths = names
                    .flat_map(|name| disk::ancestors(directory).map(|it| disk::join(it, name)));
                Some(Place {
                    file: paths.find_map(|it| self.file(it))?,
                    line,
                })
            });
        places.take(PLACE_COUNT_MAX).collect()
    }

    pub fn files(&self) -> impl Iterator<Item = &Rc<Tested>> {
        self.files.values().flatten()
    }

    fn file(&mut self, path: String) -> Option<Rc<Tested>> {
        if self.len < SNAPSHOT_LEN_MAX && !self.files.contains_key(&path) {
            let text = disk::read(&path);
            self.len += path.len() + text.as_ref().map_or(0, String::len);
            let file = text.map(|text| {
                Rc::new(Tested {
                    path: path.clone(),
                    text,
                })
            });
            self.files.insert(path.clone(), file);
        }
        self.files.get(&path)?.clone()
    }
}

/// Returns the first `FILE.EXTENSION:NUMBER` of each line: the text before the colon, and the line.
pub fn mentions(text: &str) -> impl Iterator<Item = (&str, usize)> {
    let is_own = |line: &&str| !line.contains("node_modules/") && !line.contains("-packages/");
    text.lines().filter(is_own).filter_map(|line| {
        line.match_indices(':').take(8).find_map(|(at, _)| {
            // Maven writes `FILE:[LINE,COLUMN]`.
            let rest = line[at + 1..].trim_start_matches('[');
            let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
            let number = digits.parse::<u32>().ok()?.checked_sub(1)?;
            let (_, extension) = line[..at].rsplit_once('.')?;
            extension
                .chars()
                .all(char::is_alphabetic)
                .then_some((&line[..at], number as usize))
        })
    })
}

/// Removes the tracebacks of the exceptions that led to the one with this message. Python prints
/// them first, but their lines have not raised it.
pub fn without_causes<'a>(detail: &'a str, message: &str) -> &'a str {
    const LINKS: [&str; 2] = [
        "During handling of the above exception, another exception occurred:",
        "The above exception was the direct cause of the following exception:",
    ];

    let first_line = message.lines().next().unwrap_or_default();
    let before = &detail[..detail.find(first_line).unwrap_or_default()];
    let last_link = LINKS.iter().filter_map(|link| before.rfind(link)).max();
    &detail[last_link.unwrap_or_default()..]
}

/// Removes a `FILE:LINE:` from the start of a message, which is shown at that line.
pub fn without_place(message: &str) -> &str {
    match message.trim_start().split_once(char::is_whitespace) {
        Some((word, rest)) if mentions(word).next().is_some() => rest,
        _ => message,
    }
}
