//! Changes the indentation of YAML, where columns are the structure.
//!
//! Multiplying each margin would not do. The keys of a list's item have to stay below its first
//! one, and the lines of a block scalar have to keep their distances from each other.

use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::settings::language::Property;

use crate::syntax::Syntax;

/// A line, by indices into its text.
struct Line {
    range: Range<usize>,
    margin: usize,
    role: Role,
}

enum Role {
    /// It has the columns at which its nested parts start, after each `- `.
    Entry(Vec<usize>),
    /// A blank line or a comment.
    Aside,
    /// A part of a block scalar.
    Scalar,
}

/// A column at which entries start, and the one that it becomes.
#[derive(Clone, Copy, Default)]
struct Level {
    old: usize,
    new: usize,
}

pub(super) fn is_language(syntax: Syntax<'_>) -> bool {
    syntax.get(Property::Statements) == "entries"
}

/// Returns the block scalars, each from the line feed of its header.
pub(super) fn block_scalars(text: &[u8]) -> Vec<Range<usize>> {
    let mut scalars: Vec<Range<usize>> = Vec::new();
    for line in lines(text).filter(|line| matches!(line.role, Role::Scalar)) {
        match scalars.last_mut() {
            Some(last) if last.end == line.range.start => last.end = line.range.end,
            _ => scalars.push(line.range.start - 1..line.range.end),
        }
    }
    scalars
}

/// Returns each margin, and the number of spaces that it has with levels of `width`.
pub(super) fn margins(text: &[u8], width: usize) -> Vec<(Range<usize>, usize)> {
    let mut levels: Vec<Level> = Vec::new();
    let mut header = Level::default();

    let mut margins = Vec::new();
    for line in lines(text) {
        let old = line.margin;
        let outer_count = levels.partition_point(|level| level.old <= old);
        let outer = levels[..outer_count].last().copied().unwrap_or_default();
        let nested = outer.new + if outer.old == old { 0 } else { width };

        let new = match line.role {
            Role::Scalar if old == 0 => 0,
            Role::Scalar => (old + header.new).saturating_sub(header.old),
            Role::Aside => nested,
            Role::Entry(columns) => {
                header = Level { old, new: nested };
                levels.truncate(outer_count);
                levels.extend((outer.old != old).then_some(header));
                levels.extend(columns.into_iter().map(|column| Level {
                    old: column,
                    new: column - old + nested,
                }));
                nested
            }
        };
        margins.push((line.range.start..line.range.start + old, new));
    }
    margins
}

fn lines(text: &[u8]) -> impl Iterator<Item = Line> {
    let mut end = 0;
    // The lines of the open block scalar are indented further than this.
    let mut parent: Option<usize> = None;

    text.split_inclusive(|byte| *byte == b'\n')
        .map(move |line| {
            let range = end..end + line.len();
            end = range.end;
            let margin = space_count(line);
            let content = line.trim_ascii();

            let role = if parent.is_some_and(|parent| margin > parent || content.is_empty()) {
                Role::Scalar
            } else if content.is_empty() || content.starts_with(b"#") {
                parent = None;
                Role::Aside
            } else {
                let columns = nested_columns(line, margin);
                parent = scalar_parent(line, margin, &columns);
                Role::Entry(columns)
            };
            Line {
                range,
                margin,
                role,
            }
        })
}

fn nested_columns(line: &[u8], margin: usize) -> Vec<usize> {
    let after_mark = |&column: &usize| match &line[column..] {
        [b'-' | b'?' | b':', b' ', rest @ ..] if !rest.trim_ascii().is_empty() => {
            Some(column + 2 + space_count(rest))
        }
        _ => None,
    };
    core::iter::successors(after_mark(&margin), after_mark).collect()
}

/// Returns the column of the key or dash that owns a block scalar, if the line starts one.
fn scalar_parent(line: &[u8], margin: usize, columns: &[usize]) -> Option<usize> {
    let start = columns.last().copied().unwrap_or(margin);
    let words = line[start..].split(u8::is_ascii_whitespace);
    let words = words.filter(|word| !word.is_empty());
    let words = Vec::from_iter(words.take_while(|word| !word.starts_with(b"#")));

    let [before @ .., [b'|' | b'>', indicators @ ..]] = &words[..] else {
        return None;
    };
    if !indicators
        .iter()
        .all(|byte| matches!(byte, b'+' | b'-' | b'1'..=b'9'))
    {
        return None;
    }

    let has_key = before.iter().any(|word| word.ends_with(b":"));
    let dash = columns.iter().rev().nth(1).copied().unwrap_or(margin);
    Some(if has_key { start } else { dash })
}

fn space_count(bytes: &[u8]) -> usize {
    bytes.iter().take_while(|byte| **byte == b' ').count()
}
