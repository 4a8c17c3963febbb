//! Moves an item of a list one level in or out.

use alloc::format;
use alloc::string::String;

use apex_replica::selection::Selection;
use apex_replica::text::{self, Span};

use super::{Kind, Prefixes, next_bullet, split_blanks, split_item};
use crate::cells::skip_blanks;
use crate::planning::Builder;

/// How many lines above an item are searched for its siblings and its parent.
const LINE_COUNT_MAX: usize = 256;
/// The indentation from which Markdown takes a line for code.
const CODE_INDENT: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    In,
    Out,
}

struct Item {
    margin: String,
    bullet: String,
    /// The width of the bullet and the blanks after it.
    width: usize,
}

impl Item {
    /// Returns the margin and the bullet of the item after this one.
    fn successor(&self) -> Option<String> {
        Some(format!("{}{}", self.margin, next_bullet(&self.bullet)?))
    }

    /// Returns the margin and the bullet of a first item inside `parent`.
    fn first_in(&self, parent: &Self) -> String {
        let mark = self.bullet.trim_start_matches(|c: char| c.is_ascii_digit());
        let number = if mark == self.bullet { "" } else { "1" };
        format!(
            "{}{}{number}{mark}",
            parent.margin,
            " ".repeat(parent.width)
        )
    }
}

impl Prefixes<'_> {
    /// Moves the item in whose prefix a cursor is, and gives it the bullet that is due there.
    pub(crate) fn nest(
        &self,
        out: &mut Builder,
        cursor: Selection,
        direction: Direction,
    ) -> Option<Selection> {
        let (old, new) = self
            .nested(cursor, direction)
            .filter(|it| !out.has_passed(it.0.q0))?;
        let new = out.replace(old, new);
        let head = (new.q1 + cursor.head).saturating_sub(old.q1);
        Some(Selection::cursor(head.max(new.q0)))
    }

    /// Returns the margin and the bullet at a cursor, and their replacement.
    pub(crate) fn nested(&self, cursor: Selection, direction: Direction) -> Option<(Span, String)> {
        let line = self.reader.line_content(cursor.head);
        let prefix = self.read(line).filter(|_| cursor.is_empty())?;
        let is_in_prefix = cursor.head <= line.q0 + text::count(&prefix.own);
        let own = self.item(line).filter(|_| is_in_prefix)?;
        let depth = own.margin.len();
        let mut above = self.items_above(line);
        let new = if direction == Direction::Out {
            above.find(|it| it.margin.len() < depth)?.successor()?
        } else {
            let mut last_child: Option<Item> = None;
            let sibling = above.find_map(|item| {
                if item.margin.len() <= depth {
                    return Some(item);
                }
                last_child.take_if(|it| item.margin.len() < it.margin.len());
                last_child.get_or_insert(item);
                None
            });
            match (sibling.filter(|it| it.margin.len() == depth), last_child) {
                (Some(_), Some(child)) => child.successor()?,
                (Some(sibling), None) => own.first_in(&sibling),
                (None, _) if depth == 0 && own.width < CODE_INDENT => own.first_in(&own),
                // With no item to go into, it would stop being an item.
                (None, _) => format!("{}{}", own.margin, own.bullet),
            }
        };
        let old = text::count(&own.margin) + text::count(&own.bullet);
        Some((Span::new(line.q0, line.q0 + old), new))
    }

    fn item(&self, line: Span) -> Option<Item> {
        let prefix = self.read(line).filter(|it| it.kind == Kind::Item)?;
        let (margin, bullet, after) = split_item(&prefix.own);
        Some(Item {
            margin: margin.into(),
            bullet: bullet.into(),
            width: bullet.len() + split_blanks(after).0.len(),
        })
    }

    /// Returns the items above a line, nearest first, as far as the start of its list.
    fn items_above(&self, line: Span) -> impl Iterator<Item = Item> {
        let text = &self.cx.text;
        let previous = |line: &Span| {
            (line.q0 > text.content_start())
                .then(|| self.reader.line_content(text.align(line.q0 - 1)))
        };
        let lines = core::iter::successors(Some(line), previous)
            .skip(1)
            .take(LINE_COUNT_MAX);
        let is_in_list = |it: &Span| {
            it.is_empty() || skip_blanks(text, it.q0) > it.q0 || self.read(*it).is_some()
        };
        lines.take_while(is_in_list).filter_map(|it| self.item(it))
    }
}
