//! Which comments suit some lines of a text that can mix languages, and whether any do.

use alloc::vec::Vec;

use apex_replica::settings::language::Property;
use apex_replica::text::{Span, Text};

use crate::code::Code;
use crate::context::Context;
use crate::planning::PlanError;
use crate::syntax::{JSX_MARKS, LOOKBEHIND_COUNT, Marks, Syntax, Template};
use crate::tags;

/// The marks for HTML that contains PHP, which would still run inside `<!-- -->`.
pub(super) const PHP_MARKS: Marks<'static> = ["<?php /*", "*/ ?>"];

/// Blocks of lines, and the language in which they start.
pub(super) struct Place<'a> {
    pub(super) blocks: &'a [Vec<Span>],
    pub(super) syntax: Syntax<'a>,
    usual_marks: Marks<'a>,
    cuts_section: bool,
    cuts_tag: bool,
}

impl<'a> Place<'a> {
    /// There must be a block, and each must have a line.
    pub(super) fn new(cx: &'a Context<'a>, blocks: &'a [Vec<Span>]) -> Result<Self, PlanError> {
        let first = blocks[0][0];
        let last_block = &blocks[blocks.len() - 1];
        let last = last_block[last_block.len() - 1];

        let syntax = Syntax::of_line(cx, first).ok_or(PlanError::NoCommentSyntax)?;
        let Some(usual_marks) = syntax.comment_marks() else {
            let is_template_tag = syntax.is_section() && !syntax.is_embedded;
            return Err(if is_template_tag {
                PlanError::InsideTag
            } else {
                PlanError::NoCommentSyntax
            });
        };

        // A tag's first line can be commented alone, like any other line that opens something.
        let is_in_tag = |q| is_in_tag(&cx.text, syntax, q);
        let ends_in_tag = || first != last && is_in_tag(last.q0) && is_in_tag(last.q1);
        Ok(Self {
            blocks,
            syntax,
            usual_marks,
            cuts_section: cuts_section(cx, syntax, first, last),
            cuts_tag: is_in_tag(first.q0) || ends_in_tag(),
        })
    }

    /// Returns whether one reading of the text finds the strings and comments of both.
    pub(super) fn has_same_syntax(&self, other: &Self) -> bool {
        self.syntax.is_same(other.syntax) && self.usual_marks == other.usual_marks
    }

    /// Returns the marks for the lines of one of its blocks.
    pub(super) fn marks(&self, text: &Text, code: &Code, lines: &[Span]) -> Marks<'a> {
        let is_child = |at| tags::is_jsx_child(code, at);
        if self.syntax.has(Property::Jsx) && code.index(lines[0].q0).is_some_and(is_child) {
            return JSX_MARKS;
        }

        let has_php = |line: &Span| text.slice(*line).contains("<?");
        let is_php_markup = self.syntax.php_markup() == Some(Template::Php);
        if is_php_markup && (self.cuts_tag || lines.iter().any(has_php)) {
            return PHP_MARKS;
        }
        self.usual_marks
    }

    /// Refuses new comments that would not be comments on every line.
    pub(super) fn check(&self, marks: Marks<'_>) -> Result<(), PlanError> {
        if self.cuts_section {
            return Err(PlanError::MixedLanguages);
        }

        // A template's own comments are gone before its tags are read.
        let is_part_of_markup = marks[0] == "<!--" || marks == JSX_MARKS;
        if self.cuts_tag && is_part_of_markup {
            return Err(PlanError::InsideTag);
        }
        Ok(())
    }
}

/// Returns whether the lines from `first`, which has this syntax, to `last` leave the section that
/// they start in or stop in one that they enter.
fn cuts_section(cx: &Context<'_>, syntax: Syntax<'_>, first: Span, last: Span) -> bool {
    if syntax.is_section() {
        let continues = |end: Syntax<'_>| end.continues(syntax, first.q0);
        return first != last && !Syntax::of_line(cx, last).is_some_and(continues);
    }

    // Once it is commented out, a closing line such as `</script>` would be in its section.
    if Syntax::between_lines(cx, first.q0).is_some_and(|above| above.is_embedded) {
        return true;
    }

    // The end of the text also ends a section, as it usually does in PHP.
    let is_at_end = cx.text.chars_from(last.q1).all(char::is_whitespace);
    first != last
        && !is_at_end
        && Syntax::of_line(cx, last).is_some_and(Syntax::is_section)
        && Syntax::between_lines(cx, last.q1).is_some_and(Syntax::is_section)
}

/// Returns whether a position is among the attributes of a tag.
fn is_in_tag(text: &Text, syntax: Syntax<'_>, q: u64) -> bool {
    let is_markdown = syntax.has(Property::Fences) && !syntax.is_embedded;
    if !is_markdown && !syntax.has(Property::Tags) {
        return false;
    }

    let from = q.saturating_sub(LOOKBEHIND_COUNT).max(syntax.start);
    let mut before = text.slice(Span::new(from.min(q), q));
    before.make_ascii_lowercase();
    if !is_markdown {
        return tags::ends_in_tag(before.as_bytes());
    }

    // In Markdown, `<` is usually text unless it starts a paragraph.
    let lines = before.split_inclusive('\n').rev();
    let paragraph = lines.take_while(|line| !line.trim().is_empty());
    let len: usize = paragraph.map(str::len).sum();
    let paragraph = before[before.len() - len..].trim_start();
    paragraph.starts_with('<') && tags::ends_in_tag(paragraph.as_bytes())
}
