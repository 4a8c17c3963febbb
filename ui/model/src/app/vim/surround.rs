//! Adds, changes and deletes the delimiters around text, as the surround plugin does.

use apex_editing::Context;
use apex_editing::clip::Shape;
use apex_editing::vi::lines;
use apex_editing::vi::object::{self, Object, Request};
use apex_editing::vi::operator::Regions;
use apex_editing::vi::region::Region;
use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::settings::{BufferSettings, indent};
use apex_replica::sort::Sort;
use apex_replica::text::edit::{Bias, Splice};
use apex_replica::text::{Span, Text};

use super::delimiters;
use super::scene::Scene;
use crate::app::editor::splices;
use crate::app::failure::{Failure, Result, miss};
use crate::input::vim::command::{Command, Target};

/// Returns the plan that puts the command's delimiters around the regions.
pub(super) fn add(
    scene: &Scene<'_>,
    regions: &Regions,
    (target, has_own_lines): (Target, bool),
    command: &Command,
) -> Result<Plan> {
    let cx = scene.cx()?;
    let text = cx.text();
    let [open, close] = command.delimiters.as_deref().ok_or(Failure::Evident)?;
    let open = with_attributes(open, "");
    let is_selection = matches!(target, Target::Selection | Target::Size(_));
    let mut starts = Vec::new();
    let mut edits = Vec::new();
    for region in regions.iter() {
        let is_spread = has_own_lines || region.shape() == Shape::Lines && target != Target::Lines;
        let mut spans = region.spans(&cx);
        spans.retain(|it| !it.is_empty() || region.shape() != Shape::Block);
        for span in &mut spans {
            *span = match is_selection && !is_spread {
                true => trimmed(text, *span, |c| matches!(c, '\r' | '\n')),
                false => trimmed(text, *span, char::is_whitespace),
            };
            if is_spread {
                edits.extend(spread(scene, *span, [open.trim_end(), close.trim_start()])?);
            } else {
                edits.push((Span::at(span.q0), open.clone()));
                edits.push((Span::at(span.q1), close.clone()));
            }
        }
        starts.extend(spans.first().map(|it| it.q0));
    }
    plan(scene, edits, starts)
}

/// Returns the edits that put delimiters on their own lines. They indent code between them.
fn spread(scene: &Scene<'_>, span: Span, [open, close]: [&str; 2]) -> Result<Vec<(Span, String)>> {
    let buffer = scene.ws.buffer(scene.view).ok_or(Failure::Evident)?;
    let text = buffer.text();
    let settings = BufferSettings::new(scene.ws.state(), buffer);
    let is_block = settings.language().is_some() && open != close;
    let level = if is_block {
        indent::unit(&settings).text()
    } else {
        String::new()
    };
    let first = lines::number(text, span.q0);
    let margin = text.slice(Span::new(
        lines::content(text, first).q0,
        lines::indent_end(text, first),
    ));
    let mut edits = vec![(Span::at(span.q0), format!("{open}\n{margin}{level}"))];
    let others = (first + 1..=lines::number(text, span.q1)).map(|it| lines::content(text, it));
    edits.extend(
        others
            .filter(|it| !it.is_empty())
            .map(|it| (Span::at(it.q0), level.clone())),
    );
    edits.push((Span::at(span.q1), format!("\n{margin}{close}")));
    Ok(edits)
}

/// Returns the plan that replaces the delimiters around each cursor by the command's, if any.
pub(super) fn replace(scene: &Scene<'_>, command: &Command) -> Result<Plan> {
    let cx = scene.cx()?;
    let key = command.character.ok_or(Failure::Evident)?;
    let count = command.count.unwrap_or(1);
    let [open, close] = command.delimiters.as_deref().cloned().unwrap_or_default();
    let found = cx
        .selections()
        .iter()
        .filter_map(|it| find(&cx, *it, key, count));
    let found: Vec<_> = found.collect();
    if found.is_empty() {
        return miss(format!("there is no {key} around the cursor"));
    }
    let mut edits = Vec::new();
    for [first, last] in &found {
        edits.push((*first, with_attributes(&open, &cx.text().slice(*first))));
        edits.push((*last, close.clone()));
    }
    // Several cursors can be in one pair.
    edits.order_by_key(|it| it.0);
    edits.dedup_by(|next, last| next.0.q0 < last.0.q1);
    plan(scene, edits, found.iter().map(|it| it[0].q0).collect())
}

/// Completes a tag that lacks its `>` with the attributes of the delimiter that it replaces.
fn with_attributes(new: &str, old: &str) -> String {
    if !new.starts_with('<') || new.trim_end() == "<" || new.contains('>') {
        return new.into();
    }
    let start = old.find(char::is_whitespace).filter(|_| old.ends_with('>'));
    format!("{new}{}", start.map_or(">", |it| &old[it..]))
}

/// Returns the two delimiters that a key names. An opening bracket takes the blanks inside too.
fn find(cx: &Context<'_>, cursor: Selection, key: char, count: u64) -> Option<[Span; 2]> {
    let text = cx.text();
    let select = |object: Object, is_around| {
        let found = object.select(cx, cursor, Request::new(count, is_around, None));
        (!found.has_failed).then_some(found)
    };
    let (whole, inner) = match (key, delimiters::brackets(key)) {
        ('t', _) => (
            select(object::TAG, true)?.ends.span(),
            select(object::TAG, false)?.ends.span(),
        ),
        ('w' | 'W', _) => {
            let found = select(
                if key == 'w' {
                    object::WORD
                } else {
                    object::BIG_WORD
                },
                false,
            )?;
            let word = Region::between(cx, found.ends, found.reach).spans(cx)[0];
            (word, word)
        }
        (_, Some(([open, ..], object))) => {
            let Span { q0, q1 } = select(object, true)?.ends.span();
            let inner = Span::new(q0 + 1, q1);
            let mut bare = trimmed(text, inner, |c| c == ' ');
            if bare.q1 == lines::around(text, q1).q0 {
                // That is the indentation of the closing bracket.
                bare.q1 = q1;
            }
            (
                Span::new(q0, q1 + 1),
                if key == open { bare } else { inner },
            )
        }
        _ if key.is_alphanumeric() => return None,
        _ => {
            let inner = object::between(text, cursor.head, key)?;
            (Span::new(inner.q0 - 1, inner.q1 + 1), inner)
        }
    };
    Some([Span::new(whole.q0, inner.q0), Span::new(inner.q1, whole.q1)])
}

fn trimmed(text: &Text, span: Span, is_dropped: fn(char) -> bool) -> Span {
    let mut backwards = (span.q0..span.q1).rev().zip(text.chars_before(span.q1));
    let end = backwards
        .find(|(_, c)| !is_dropped(*c))
        .map_or(span.q0, |(q, _)| q + 1);
    let mut forwards = (span.q0..end).zip(text.chars_from(span.q0));
    Span::new(
        forwards
            .find(|(_, c)| !is_dropped(*c))
            .map_or(end, |(q, _)| q),
        end,
    )
}

fn plan(scene: &Scene<'_>, edits: Vec<(Span, String)>, starts: Vec<u64>) -> Result<Plan> {
    let splice = |(at, new): (Span, String)| splices::replacement(scene.ws, scene.view, at, &new);
    let all: Vec<Splice> = edits
        .into_iter()
        .map(splice)
        .filter(|it| !splices::is_noop(it))
        .collect();
    let cursors = Selections::new(starts.into_iter().map(Selection::cursor), 0);
    let cursors = cursors.ok_or(Failure::Evident)?.map(&all, Bias::Left);
    Ok(Plan::new(all, cursors))
}
