//! The keys that insert and erase text.

use alloc::string::String;

use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::settings::indent::Indent;
use apex_replica::text::edit::{self, Composition};
use apex_replica::text::reader::Reader;
use apex_replica::text::{Span, cluster};
use ecow::EcoString;

use super::cells::{self, Ruler, margin, skip_blanks};
use super::context::Context;
use super::delimiters::is_closer;
use super::lines;
use super::motion::{self, Target};
use super::pairs::{self, AutoPairs};
use super::planning::{self, Builder};
use super::prefix::Prefixes;
use super::prefix::nesting::Direction;
use super::reindent::Indenter;

/// The text that [`erase`] removes beside a cursor. A selection is removed whole instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// No text, so that only selections are removed, as by Cut.
    Selection,
    /// The previous character, combining mark or emoji, a soft tab, or both halves of an empty
    /// automatic pair.
    Previous,
    /// The next grapheme cluster.
    Next,
    /// The text back to the start of the previous word, which may be on an earlier line.
    PreviousWord,
    /// The text up to the end of the next word, within the line. At the end of a line, the line
    /// break and the next line's indentation.
    NextWord,
    /// The text back to the start of the line. At the start, the line break before it, as in acme.
    LineStart,
}

/// Types characters one after another, with automatic pairs and indentation.
#[must_use]
pub fn type_text(cx: &Context<'_>, typed: &str) -> Plan {
    if let Ok(only) = typed.parse() {
        return type_char(cx, only);
    }
    let (mut cx, mut whole) = (cx.clone(), Composition::default());
    for c in typed.chars() {
        let plan = type_char(&cx, c);
        edit::apply(&mut cx.text, &plan.splices);
        whole.push(plan.splices);
        cx.selections = plan.selections;
    }
    Plan::new(whole.finish(), cx.selections)
}

fn type_char(cx: &Context<'_>, typed: char) -> Plan {
    if typed == '\n' {
        return newline(cx);
    }
    let mut pairs = AutoPairs::new(cx, typed);
    let indenter = cx.has_auto_indent().then(|| Indenter::new(cx));
    let prefixes = (typed == '/').then(|| Prefixes::for_typing(cx)).flatten();
    let text = EcoString::from(typed);
    planning::at_each(&cx.selections, |out, selection| {
        if let Some(after) = prefixes.as_ref().and_then(|it| it.close(out, selection)) {
            return after;
        }

        // A closer that is stepped over moves its line, like one that is inserted.
        let is_at_closer = selection.closers() > 0
            && selection.is_empty()
            && is_closer(typed)
            && cx.text.char_at(selection.head) == Some(typed);
        if is_at_closer && let Some(indenter) = &indenter {
            indenter.align(out, selection.span(), typed);
        }
        if let Some(after) = pairs.as_mut().and_then(|it| it.type_over(out, selection)) {
            return after;
        }
        if !is_at_closer && let Some(indenter) = &indenter {
            indenter.align(out, selection.span(), typed);
        }
        if let Some(after) = pairs.as_mut().and_then(|it| it.open(out, selection)) {
            return after;
        }
        out.insert(
            selection,
            cx.text.strip_extra_bom(selection.span().q0, &text),
        )
    })
}

/// Breaks the line. With automatic indentation, the new one is indented and continues a comment or
/// a list, and an empty line of either loses its marker instead.
#[must_use]
pub fn newline(cx: &Context<'_>) -> Plan {
    break_lines(cx, true)
}

/// Like [`newline`], but it also continues an empty line of a comment or a list, as vim does.
#[must_use]
pub fn continued_line(cx: &Context<'_>) -> Plan {
    break_lines(cx, false)
}

fn break_lines(cx: &Context<'_>, ends_lists: bool) -> Plan {
    let reader = Reader::new(&cx.text);
    let indenter = cx.has_auto_indent().then(|| Indenter::new(cx));
    let prefixes = Prefixes::for_typing(cx);
    planning::at_each(&cx.selections, |out, selection| {
        if let Some(prefixes) = &prefixes {
            let ended = ends_lists.then(|| prefixes.end(out, selection)).flatten();
            if let Some(after) = ended.or_else(|| prefixes.break_line(out, selection)) {
                return after;
            }
        }
        if let Some(indenter) = &indenter {
            indenter.break_line(out, selection)
        } else {
            out.insert(
                selection,
                cx.ending_in(&reader, selection.span().q0).as_str(),
            )
        }
    })
}

/// Starts a new line below the line of each cursor.
#[must_use]
pub fn open_below(cx: &Context<'_>) -> Plan {
    let row = |at: &Selection| cx.row(cx.text.line_of(at.head));
    let end = |at| Selection::cursor(lines::content(&cx.text, &row(&at)).q1);
    let ends = cx.clone().with_selections(cx.selections.transform(end));
    let rows = ends.selections.iter().map(row).zip(0..);
    continued_line(&ends).keeping(rows.map(|(row, added)| (row.clone(), row.start + added)))
}

/// Starts a new line above the line of each cursor.
#[must_use]
pub fn open_above(cx: &Context<'_>) -> Plan {
    // A tag's first line holds the file name.
    if cx.is_tag() {
        return cx.selections.clone().into();
    }
    let (text, is_indented) = (&cx.text, cx.has_auto_indent());
    let starts = motion::go(cx, Target::LineStart, false);
    let prefixes = Prefixes::for_typing(cx);
    planning::at_each(&starts, |out, start| {
        let (margin, mut indentation) = (margin(text, start.head), String::new());
        if let Some(prefix) = prefixes.as_ref().and_then(|it| it.above(start.head)) {
            indentation = prefix;
        } else if is_indented {
            indentation = text.slice(margin);
            if cx.is_source() && matches!(text.char_at(margin.q1), Some(')' | ']' | '}')) {
                indentation += &cx.indent().text();
            }
        }
        let cursor = out.replace(start.span(), indentation).q1;
        out.replace(start.span(), cx.ending(start.head).as_str());
        Selection::cursor(cursor)
    })
}

/// Indents at each cursor, or indents the lines if anything is selected. At the start of an item
/// of a list, it nests the item.
#[must_use]
pub fn tab(cx: &Context<'_>) -> Plan {
    if cx.selections.iter().any(|selection| !selection.is_empty()) {
        return lines::indent(cx);
    }
    if let Some(plan) = nest(cx, Direction::In) {
        return plan;
    }
    let Some(width) = soft_tab_width(cx) else {
        return planning::at_each(&cx.selections, |out, cursor| out.insert(cursor, "\t"));
    };
    let mut ruler = Ruler::new(cx);
    planning::at_each(&cx.selections, |out, cursor| {
        let spaces = ruler.column_of(cursor.head) % width..width;
        out.insert(cursor, spaces.map(|_| ' ').collect::<EcoString>())
    })
}

/// Removes a level of indentation, or of nesting at the start of an item of a list.
#[must_use]
pub fn back_tab(cx: &Context<'_>) -> Plan {
    nest(cx, Direction::Out).unwrap_or_else(|| lines::outdent(cx))
}

/// Returns `None` unless every cursor is at the start of an item that can move.
fn nest(cx: &Context<'_>, direction: Direction) -> Option<Plan> {
    let prefixes = Prefixes::for_typing(cx)?;
    let can_move = |cursor: &Selection| prefixes.nested(*cursor, direction).is_some();
    cx.selections.iter().all(can_move).then(|| {
        planning::at_each(&cx.selections, |out, cursor| {
            let moved = prefixes.nest(out, cursor, direction);
            moved.unwrap_or_else(|| out.insert(cursor, ""))
        })
    })
}

fn soft_tab_width(cx: &Context<'_>) -> Option<u64> {
    match cx.is_source().then(|| cx.indent())? {
        Indent::Spaces(width) => Some(width.into()),
        Indent::Tab => None,
    }
}

/// Erases each selection, and some text beside each cursor.
#[must_use]
pub fn erase(cx: &Context<'_>, extent: Extent) -> Plan {
    let (text, reader) = (&cx.text, Reader::new(&cx.text));
    let target = match extent {
        Extent::Selection | Extent::LineStart => Target::LineStart,
        Extent::Previous => Target::Left,
        Extent::Next => Target::Right,
        Extent::PreviousWord => Target::WordLeft,
        Extent::NextWord => Target::WordRight,
    };
    let mut destinations = motion::destinations(cx, target).into_iter();
    planning::at_each(&cx.selections, |out, from| {
        let (q, to) = (from.head, destinations.next().unwrap_or(from.head));
        let to = match extent {
            _ if !from.is_empty() => from.anchor,
            Extent::Selection => q,
            Extent::Previous if pairs::is_in_empty_pair(text, from) => {
                return remove(out, Span::new(q - 1, q + 1), from.closers() - 1);
            }
            Extent::Previous
                if to + 1 < q && text.char_at(q - 1).is_some_and(cluster::is_erased_alone) =>
            {
                q - 1
            }
            Extent::Previous => soft_tab_start(cx, &reader, q).unwrap_or(to),
            Extent::LineStart if to == q => cells::previous(cx, q),
            Extent::NextWord => match reader.line_content(q).q1 {
                end if end == q => skip_blanks(text, cells::next(cx, q)),
                end => to.min(end),
            },
            Extent::Next | Extent::PreviousWord | Extent::LineStart => to,
        };
        remove(
            out,
            Selection::new(q, to).span(),
            pairs::closers_after(text, from, to),
        )
    })
}

fn remove(out: &mut Builder, span: Span, closers: u8) -> Selection {
    Selection::cursor(out.replace(span, "").q0).with_closers(closers)
}

/// Returns the start of the soft tab before `q`, if only spaces precede `q` on its line.
fn soft_tab_start(cx: &Context<'_>, reader: &Reader<'_>, q: u64) -> Option<u64> {
    let count = reader.chars_before(q).take_while(|c| *c == ' ').count() as u64;
    if count == 0 || reader.line_content(q).q0 + count != q {
        return None;
    }
    Some(q - 1 - (count - 1) % soft_tab_width(cx)?)
}
