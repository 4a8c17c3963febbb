//! Finds the tests in a text.
//!
//! A runner's expressions find where each starts, and indentation tells where it ends. Unlike a
//! grammar, that is data which users can write, and it works in a file that does not parse.

use std::ops::Range;

use crate::names::{ANY, Test};
use crate::runner::{Naming, Pattern, Runner};

/// Deeper nesting than this is not a test suite's.
const DEPTH_MAX: usize = 32;

/// The definition of a test or a group.
#[derive(Clone, Debug)]
pub struct Item {
    pub test: Test,
    /// The line with its name.
    pub line: usize,
    /// With the decorators, attributes and comments before it.
    pub lines: Range<usize>,
}

struct Line<'a> {
    offset: usize,
    indent: usize,
    /// Empty if the line starts in a comment or a string.
    code: &'a str,
    is_ignored: bool,
}

impl Line<'_> {
    /// Returns whether it starts a statement at this indentation or outside it.
    fn starts_at(&self, indent: usize) -> bool {
        self.indent <= indent
            && !self.code.starts_with([')', ']', '}', '{'])
            && !matches!(self.code, "" | "end" | "where")
    }
}

/// Returns the parts of a runner that decide on which lines [`scan`] finds items.
pub fn rules(runner: &Runner) -> (Naming, [Option<&str>; 3]) {
    let patterns = [&runner.find_test, &runner.find_group, &runner.find_ignore];
    let texts = patterns.map(|pattern| Some(pattern.as_ref()?.0.as_str()));
    (runner.naming, texts)
}

/// Returns the items in the order of the text. `file` has the names that they all start with.
pub fn scan(runner: &Runner, file: &Test, text: &str) -> Vec<Item> {
    let mut matches = Vec::new();
    for (pattern, is_group) in [(&runner.find_group, true), (&runner.find_test, false)] {
        for captures in pattern.iter().flat_map(|it| it.0.captures_iter(text)) {
            let mut groups = captures.iter().flatten();
            let whole = groups.next().expect("group 0 is the match");
            matches.push((whole, groups.next(), is_group));
        }
    }
    // Finding the comments and strings is most of the work.
    if matches.is_empty() {
        return Vec::new();
    }

    let ignored = runner
        .find_ignore
        .iter()
        .flat_map(|it| it.0.find_iter(text));
    let lines = lines(text, ignored.map(|it| it.range()));
    let line_of = |offset| lines.partition_point(|it| it.offset <= offset) - 1;

    let mut found = Vec::new();
    for (whole, name, is_group) in matches {
        let first = line_of(whole.start());
        if !lines[first].code.is_empty() {
            let line = line_of(name.unwrap_or(whole).start());
            found.push((line, first, name, is_group));
        }
    }
    found.sort_by_key(|it| it.0);
    found.dedup_by_key(|it| it.0);

    let mut items = Vec::new();
    let mut open: Vec<Item> = Vec::new();
    for (line, first, name, is_group) in found {
        open.retain(|it| it.lines.contains(&line));
        let parent = open.last().map_or(file, |it| &it.test);
        let is_addressable = match runner.naming {
            // A subtest in a helper function has no known parent.
            Naming::Go => !open.is_empty() || lines[first].indent == 0,
            Naming::Titles | Naming::Pytest | Naming::Cargo | Naming::Java => parent.is_group,
        };
        if !is_addressable || open.len() == DEPTH_MAX {
            continue;
        }
        let mut test = Test {
            is_group,
            ..parent.clone()
        };
        let name = name.map_or(ANY.into(), |it| evaluate(runner, it.as_str()));
        match runner.naming {
            Naming::Go => test.names.extend(
                name.split('/')
                    .map(|it| it.replace(char::is_whitespace, "_")),
            ),
            Naming::Titles | Naming::Pytest | Naming::Cargo | Naming::Java => test.names.push(name),
        }
        let item = Item {
            test,
            line,
            lines: extent(&lines, first, line),
        };
        open.push(item.clone());
        items.push(item);
    }
    items
}

fn lines(text: &str, ignored: impl Iterator<Item = Range<usize>>) -> Vec<Line<'_>> {
    let mut ignored = ignored.peekable();
    let mut lines = Vec::new();
    let mut offset = 0;
    for line in text.split('\n') {
        let indent = line.len() - line.trim_start().len();
        while ignored.next_if(|it| it.end <= offset + indent).is_some() {}
        let is_ignored = ignored.peek().is_some_and(|it| it.start <= offset + indent);
        let code = if is_ignored { "" } else { line.trim() };
        lines.push(Line {
            offset,
            indent,
            code,
            is_ignored,
        });
        offset += line.len() + 1;
    }
    lines
}

fn extent(lines: &[Line], first: usize, named: usize) -> Range<usize> {
    let indent = lines[first].indent;
    let above = (0..first).rev().filter(|it| lines[*it].starts_at(indent));
    let decorators = above.take_while(|it| {
        let code = lines[*it].code;
        (code.starts_with('@') || code.starts_with("#[")) && !code.ends_with('}')
    });
    let end = (named + 1..lines.len()).find(|it| lines[*it].starts_at(indent));
    let start = decorators.last().unwrap_or(first);
    let comments = lines[..start]
        .iter()
        .rev()
        .take_while(|it| it.is_ignored && it.indent == indent);
    start - comments.count()..end.unwrap_or(lines.len())
}

/// Returns the value of an identifier or a string literal, as far as the text tells it.
fn evaluate(runner: &Runner, source: &str) -> String {
    let quotes = ['"', '\'', '`'];
    let Some(inner) = source
        .strip_prefix(quotes)
        .and_then(|it| it.strip_suffix(quotes))
    else {
        return source.into();
    };
    let inner = match &runner.find_variable {
        Some(Pattern(variable)) => variable.replace_all(inner, ANY.to_string()),
        None => inner.into(),
    };
    let mut rest = inner.chars();
    let unescaped = std::iter::from_fn(|| match rest.next()? {
        '\\' => rest.next(),
        c => Some(c),
    });
    unescaped.collect()
}
