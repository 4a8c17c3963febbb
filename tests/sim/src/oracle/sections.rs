//! A file with a section for each user, whose edits therefore overlap nobody else's.
//!
//! Whatever happens, a section is exactly what its user made of it: on their screen at every key,
//! and in the buffer at the end. Its text is a few words that repeat, so nothing can be placed by
//! being unique. Everybody also edits one common section, which gives conflicts.

use std::ops::Range;

use super::failure::{Failure, hold};

const MERGED: &str = "an edit that overlaps no other is in its place, once (8)";
pub(crate) const FILE: &str = "/w/sections";
/// The sections are those of four users, this one, and the one that only reloads change.
pub(crate) const COMMON: usize = 4;
pub(crate) const RELOADED: usize = 5;
const START: &str = "let a = 1;\n\nlet b = a;\n";

/// The lines on each side of the common section. With fewer, a diff such as git's gains by pairing
/// its blank lines with a neighbour's, and its conflicts then rightly cover that neighbour.
const DIVIDER_COUNT: usize = 4;

/// What each user has made of their section.
#[derive(Debug)]
pub(crate) struct Sections([String; COMMON]);

impl Default for Sections {
    fn default() -> Self {
        Self([START; COMMON].map(String::from))
    }
}

impl Sections {
    pub(crate) fn edit(&mut self, user: usize, bytes: Range<usize>, text: &str) {
        self.0[user].replace_range(bytes, text);
    }

    pub(crate) fn check(&self, user: usize, file: &str) -> Result<(), Failure> {
        let found = &file[find(user, file)?];
        hold(found == self.0[user], MERGED, || {
            format!(
                "section {user} is\n{found:.999}\nand not\n{:.999}",
                self.0[user]
            )
        })
    }
}

/// Returns the file as it begins, with `filler_count` more lines after each section.
pub(crate) fn initial(filler_count: usize) -> String {
    let section = |index| {
        let filler = (0..filler_count).map(move |line| format!("filler {line} after {index}\n"));
        let [head, foot] = frame(index);
        let mut lines = vec![head, spell(index, START), foot];
        if index == COMMON {
            lines.insert(0, divider("above"));
            lines.push(divider("below"));
        }
        lines.into_iter().chain(filler)
    };
    [RELOADED, 0, COMMON, 1, 2, 3]
        .into_iter()
        .flat_map(section)
        .collect()
}

/// Returns a text as it is typed in a section. The common one has characters of its own, because
/// text that seems to have moved there from another section would share its conflicts.
pub(crate) fn spell(index: usize, text: &str) -> String {
    if index != COMMON {
        return text.into();
    }
    let respell = |c| match c {
        '=' => ':',
        '1' => '2',
        ';' => '.',
        '}' => ']',
        other => other,
    };
    text.to_uppercase().chars().map(respell).collect()
}

/// Returns the bytes of a section.
pub(crate) fn find(index: usize, file: &str) -> Result<Range<usize>, Failure> {
    let [head, foot] = frame(index).map(|it| it.trim().to_owned());
    let start = file.find(&head).map(|at| at + head.len() + 1);
    let found = start
        .zip(file.find(&foot))
        .map(|(start, end)| start..end - 1);
    hold(found.is_some(), MERGED, || {
        format!("no section {index} in\n{file:.999}")
    })?;
    Ok(found.unwrap_or_default())
}

fn divider(side: &str) -> String {
    let lines = (0..DIVIDER_COUNT).map(|line| format!("divider {line} {side}\n"));
    Vec::from_iter(lines).concat()
}

fn frame(index: usize) -> [String; 2] {
    [format!("BEGIN{index}\n"), format!("\nEND{index}\n")]
}
