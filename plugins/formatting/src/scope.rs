//! Confines a formatter's changes to the lines that were asked for, and in which nobody is typing.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use apex_sdk::{BufferId, Call, Error, Result, Settings, Span, positions};

use crate::blocks::{Block, blocks, tokens};

/// The range for a whole file. Lines count from 0.
pub const ALL_LINES: Range<usize> = 0..usize::MAX;

/// The lines that may change.
pub struct Scope {
    lines: Range<usize>,
    typing: BTreeSet<usize>,
    is_indentation_syntax: bool,
}

impl Scope {
    pub fn new(settings: &Settings, lines: Range<usize>) -> Self {
        let value = |key| settings.get(key).map_or("", String::as_str);
        Self {
            lines,
            typing: typing_lines(settings),
            is_indentation_syntax: value("language.statements") == "offside"
                || matches!(value("language"), "haskell" | "yaml"),
        }
    }

    /// Returns a text with those changes of its formatted version that are in the scope.
    pub fn confine(&self, old: &str, formatted: String) -> Result<String> {
        let line_count = old.lines().count();
        if self.lines.start == 0 && self.lines.end >= line_count && self.typing.is_empty() {
            return Ok(formatted);
        }
        let blocks = blocks(old, &formatted);
        let is_inside = |block: &Block| self.covers(&block.lines);
        let is_tangled = is_tangled(&blocks, is_inside);
        let is_taken = |block: &Block| {
            is_inside(block) && (!is_tangled || tokens(block.old).eq(tokens(block.new)))
        };
        if self.is_indentation_syntax && splits_indentation(&blocks, is_taken) {
            return Err(Error::failed(
                "indenting part of a block would change its meaning; format the whole block",
            ));
        }
        let texts = blocks
            .iter()
            .map(|it| if is_taken(it) { it.new } else { it.old });
        Ok(texts.collect())
    }

    /// An insertion needs the lines on both of its sides.
    fn covers(&self, lines: &Range<usize>) -> bool {
        let margin = usize::from(lines.is_empty());
        let mut lines = lines.start.saturating_sub(margin)..lines.end + margin;
        lines.all(|line| self.lines.contains(&line) && !self.typing.contains(&line))
    }
}

/// Returns the lines in which someone is typing who has not asked to format or save the buffer.
pub fn typing_lines(settings: &Settings) -> BTreeSet<usize> {
    let lines = settings.get("typing-lines").map_or("", String::as_str);
    lines
        .split(' ')
        .filter_map(|line| line.parse().ok())
        .collect()
}

/// Returns whether a command to format means only its selection.
pub fn means_selection(call: &Call) -> bool {
    match call.arguments() {
        "selection" => true,
        "file" => false,
        // A script gets the whole file, whatever an earlier command left selected.
        _ => call.is_interactive() && !call.body_selection.is_empty(),
    }
}

/// Returns the lines that a span touches.
pub fn lines_at(buffer: BufferId, at: Span) -> Result<Range<usize>> {
    let line = |q| positions::to_line_column(buffer, q, 0).map(|it| it.line as usize);
    Ok(line(at.q0)?..line(at.q1 - u64::from(!at.is_empty()))? + 1)
}

/// Returns whether the changes inside depend on those outside: a word has moved across, as when
/// imports are sorted, or only one half of a pair is inside.
fn is_tangled(blocks: &[Block], is_inside: impl Fn(&Block) -> bool) -> bool {
    let mut gains: BTreeMap<&str, [i64; 2]> = BTreeMap::new();
    for block in blocks.iter().filter(|it| it.old != it.new) {
        let side = usize::from(is_inside(block));
        let removed = tokens(block.old).map(|token| (token, -1));
        for (token, gain) in removed.chain(tokens(block.new).map(|token| (token, 1))) {
            match token {
                "(" | "[" | "{" => gains.entry("(").or_default()[side] += gain,
                ")" | "]" | "}" => gains.entry("(").or_default()[side] -= gain,
                _ => gains.entry(token).or_default()[side] += gain,
            }
        }
    }
    gains
        .into_iter()
        .any(|(token, [outside, inside])| match token {
            "," | ";" => false,
            "\"" | "'" | "`" => inside % 2 != 0,
            _ => inside * outside < 0,
        })
}

/// Returns whether only some lines of a top-level statement would get their new indentation.
fn splits_indentation(blocks: &[Block], is_taken: impl Fn(&Block) -> bool) -> bool {
    let code: Vec<_> = blocks
        .iter()
        .filter(|it| !it.old.trim().is_empty() && !it.new.is_empty())
        .collect();
    let is_nested = |it: &Block| it.new.starts_with([' ', '\t', '#']) || is_reindented(it);
    code.split(|it| !is_nested(it)).any(|body| {
        let mut moved = body.iter().filter(|it| is_reindented(it));
        moved.clone().any(|it| is_taken(it)) && moved.any(|it| !is_taken(it))
    })
}

fn is_reindented(block: &Block) -> bool {
    let width = |text: &str| text.len() - text.trim_start().len();
    width(block.old) != width(block.new)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Confines the changes to the second line. `/` stands for a line break.
    fn second_line(language: &str, old: &str, new: &str) -> Result<String> {
        let scope = Scope::new(&[("language".into(), language.into())].into(), 1..2);
        let text = scope.confine(&old.replace('/', "\r\n"), new.replace('/', "\r\n"))?;
        Ok(text.replace("\r\n", "/"))
    }

    #[test]
    fn only_the_range_changes_although_its_neighbours_would() {
        for (old, new, expected) in [
            ("é=1/b=2/c=3", "é = 1/b = 2/c = 3/", "é=1/b = 2/c=3"),
            ("a/f(b,c)/d/", "a;/f(/ b,/ c,/);/d;/", "a/f(/ b,/ c,/);/d/"),
            ("'a'/'b'///c/", "\"a\";/\"b\";//c/", "'a'/\"b\";///c/"),
            ("a/ b/c/", "a//b//c/", "a/b/c/"),
            (" a/ a/ a/", "a/a/a/", " a/a/ a/"),
        ] {
            assert_eq!(second_line("c", old, new).unwrap(), expected);
        }
    }

    #[test]
    fn a_change_that_crosses_the_edge_of_the_range_is_left_out() {
        for (old, new) in [
            ("f(/a/)/", "f(a)/"),
            ("use b/use a/", "use a/use b/"),
            ("x/use c/use a/use b/", "x/use a/use b/use c/"),
            ("x/if (a)/ b;/c;/", "x/if (a) {/ b;/}/c;/"),
            ("x/'''a/b'''/", "x/\"\"\"a/b\"\"\"/"),
        ] {
            assert_eq!(second_line("c", old, new).unwrap(), old);
        }
    }

    #[test]
    fn indentation_that_has_a_meaning_changes_for_a_whole_block_or_not_at_all() {
        assert!(second_line("yaml", "a:/ b:/ c:/", "a:/  b:/  c:/").is_err());
        let text = second_line("yaml", "a:/ b:/c:/ d:/", "a:/  b:/c:/  d:/");
        assert_eq!(text.unwrap(), "a:/  b:/c:/ d:/");
    }

    #[test]
    fn lines_in_which_someone_is_typing_stay() {
        let scope = Scope::new(&[("typing-lines".into(), "1 3".into())].into(), ALL_LINES);
        let text = scope.confine("a \nb \nc \n  \nd ", "a\nb\nc\nd\n".into());
        assert_eq!(text.unwrap(), "a\nb \nc\n  \nd\n");
    }
}
