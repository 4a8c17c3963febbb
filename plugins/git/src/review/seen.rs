//! The files that the user has marked as seen. A mark names both versions, so it goes when either
//! of them changes, and survives a rebase that leaves the file alone.

use apex_sdk::{Result, files, storage};

use crate::diff::change::Change;
use crate::repository::Repository;

/// The key in the tool's storage, with the format's version. Each line is a mark, the latest last.
const KEY: &str = "seen-1";
const LEN_MAX: usize = 256 << 10;

pub fn load(at: &Repository) -> String {
    let stored = storage::load(Some(&at.root), KEY).ok().flatten();
    String::from_utf8(stored.unwrap_or_default()).unwrap_or_default()
}

/// Sets or removes a file's mark, and returns whether it is set.
pub fn toggle(at: &Repository, change: &Change) -> Result<bool> {
    let (marks, is_set) = toggled(&load(at), &mark(at, change));
    storage::store(Some(&at.root), KEY, Some(marks.as_bytes()))?;
    Ok(is_set)
}

pub fn mark(at: &Repository, change: &Change) -> String {
    line(change, || {
        files::modified(&at.absolute(&change.path).ok()?).ok()
    })
}

/// A version that git has not stored is named by the file's time.
fn line(change: &Change, time: impl Fn() -> Option<u64>) -> String {
    let before = change.before.object.as_deref().unwrap_or("0");
    let after = change.after.object.clone();
    let after = after.unwrap_or_else(|| time().unwrap_or(0).to_string());
    format!("{before:.16} {after:.16} {}", change.path)
}

fn toggled(marks: &str, mark: &str) -> (String, bool) {
    let is_set = !marks.lines().any(|it| it == mark);
    let others = marks.lines().filter(|it| *it != mark);
    let all = others.chain(is_set.then_some(mark));
    let mut marks = String::from_iter(all.flat_map(|it| [it, "\n"]));
    while marks.len() > LEN_MAX {
        marks.drain(..=marks.find('\n').expect("every mark ends its line"));
    }
    (marks, is_set)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_marks_of_format_1_are_recognized() {
        let changes = b":100644 100644 0123456789abcdef01 bb R90\0old\0new name\0\
                        :000000 100644 00 00 A\0line\nbreak\0";
        let mut marks = include_str!("../../fixtures/seen-1").to_owned();
        for change in Change::parse_all(changes) {
            marks = toggled(&marks, &line(&change, || Some(1_700_000_000_000))).0;
        }
        assert_eq!(marks, "");
    }
}
