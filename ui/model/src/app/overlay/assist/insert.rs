//! Applies an accepted completion and its extra edits as one undo step.

use apex_replica::ids::{GroupId, Version, ViewId};
use apex_replica::plan::Plan;
use apex_replica::replica::rewriting::{self, Rewrite};
use apex_replica::selection::Selections;
use apex_replica::settings::language::Property;
use apex_replica::settings::{BufferSettings, indent};
use apex_replica::sort::Sort;
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::lines::LineEnding;
use apex_replica::text::{Span, Text};

use super::snippet::{Field, Snippet};
use crate::app::editor::complete::split_path;
use crate::app::editor::splices::adapt;
use crate::app::input::choice::Insertion;
use crate::app::workspace::Workspace;

impl Insertion {
    fn replaced(&self, text: &Text, at: Span) -> Span {
        let len = |part: &str| part.chars().count() as u64;
        let before = Span::new(at.q0.saturating_sub(len(&self.typed)), at.q0);
        let after = Span::new(at.q1, at.q1 + len(&self.overhang)).clamped(text.len());
        let has = |span, part: &str| text.slice(span) == part;
        text.align_span(Span::new(
            if has(before, &self.typed) {
                before.q0
            } else {
                at.q0
            },
            if has(after, &self.overhang) {
                after.q1
            } else {
                at.q1
            },
        ))
    }
}

/// Returns the plan that makes an insertion at every selection together with `extra` edits, and the
/// fields of each tab stop after it. Returns `None` if the edits conflict.
pub(super) fn plan(
    ws: &Workspace,
    settings: &BufferSettings<'_>,
    selections: &Selections,
    insertion: &Insertion,
    extra: Vec<Splice>,
) -> Option<(Plan, Vec<Vec<Field>>)> {
    let buffer = settings.buffer();
    let unit = indent::unit(settings).text();
    let mut parts: Vec<_> = extra
        .into_iter()
        .map(|splice| (splice, Vec::new()))
        .collect();
    let mut end = 0;
    let mut is_empty_call = false;
    for selected in selections.aligned(buffer.text()).spans() {
        // Neighbouring cursors can be inside the same word.
        let at = insertion.replaced(buffer.text(), selected);
        let at = Span::new(at.q0.max(end), at.q1.max(end));
        let snippet = expand(settings, at.q0, insertion, &unit);
        is_empty_call = snippet.is_empty_call();
        parts.push((Splice::new(at, snippet.text), snippet.stops));
        end = at.q1;
    }
    parts.order_by_key(|(splice, _)| splice.at);
    let (splices, own_stops): (Vec<_>, Vec<_>) = parts.into_iter().unzip();
    edit::check(&splices, buffer.text().len()).ok()?;
    let mut stops = Vec::<Vec<Field>>::new();
    let mut added = 0;
    let mut removed = 0;
    for (splice, own) in splices.iter().zip(own_stops) {
        let start = splice.at.q0 + added - removed;
        stops.resize_with(stops.len().max(own.len()), Vec::new);
        for (all, fields) in stops.iter_mut().zip(own) {
            all.extend(fields.into_iter().map(|it| Field {
                at: Span::new(start + it.at.q0, start + it.at.q1),
                ..it
            }));
        }
        added += splice.count();
        removed += splice.at.len();
    }
    let mut selections = select(stops.first()?, selections)?;

    // The parentheses act as if the user had typed them, so Tab can complete the arguments.
    if is_empty_call && !ws.session.is_acme() {
        stops.truncate(1);
        selections = selections.transform(|at| at.with_closers(at.closers().saturating_add(1)));
    }
    Some((Plan::new(splices, selections), stops))
}

/// Selects the fields of a tab stop. The primary stays in the same copy of the snippet.
pub(super) fn select(fields: &[Field], before: &Selections) -> Option<Selections> {
    let primary = before.primary_index() * fields.len() / before.len();
    // A completion inside an automatic pair leaves its closer to be typed over.
    let old = before.primary().with_goal(None);
    Selections::new(fields.iter().map(|it| old.with_span(it.at)), primary)
}

/// Applies extra edits that arrived after their item was accepted in undo step `group`.
pub(super) fn late(
    ws: &mut Workspace,
    view: ViewId,
    base: Version,
    extra: Vec<Splice>,
    group: GroupId,
) -> Option<()> {
    let splices = carry(ws, view, base, extra)?;
    let (id, buffer, _) = ws.text(view).filter(|_| ws.leads_text(view))?;
    let rewrite = Rewrite {
        buffer: id,
        base: buffer.version(),
        splices,
        dot: None,
    };
    let group = if buffer.undo_group() == Some(group) {
        group
    } else {
        ws.node_mut().new_group()
    };
    rewriting::rewrite(ws.node_mut(), vec![rewrite], group).ok()
}

/// Moves extra edits from version `base` to the current text.
pub(super) fn carry(
    ws: &Workspace,
    view: ViewId,
    base: Version,
    mut extra: Vec<Splice>,
) -> Option<Vec<Splice>> {
    let (id, buffer, _) = ws.text(view)?;
    // Their positions are in the logged text.
    if extra.is_empty() || ws.node().has_draft(id) {
        return extra.is_empty().then_some(extra);
    }
    extra.order_by_key(|splice| splice.at);
    let carried = ws.node().carry(id, base, extra).ok()?;
    let aligned = |splice: &Splice| {
        let at = buffer.text().align_span(splice.at);
        Splice::new(at, adapt(buffer, at.q0, &splice.text))
    };
    let splices: Vec<_> = carried.iter().map(aligned).collect();
    edit::check(&splices, buffer.text().len())
        .ok()
        .map(|()| splices)
}

/// Returns an insertion's text in the indentation and line endings used at `q`. `unit` is one
/// level of indentation.
fn expand(settings: &BufferSettings<'_>, q: u64, insertion: &Insertion, unit: &str) -> Snippet {
    let buffer = settings.buffer();
    if !insertion.is_snippet {
        return Snippet::literal(adapt(buffer, q, &insertion.text));
    }
    let text = buffer.text();
    let line = text.chars_from(text.line_content(q).q0);
    let margin: String = line.take_while(|c| matches!(c, ' ' | '\t')).collect();
    let source = LineEnding::Lf.convert(&insertion.text).replace('\t', unit);
    let (directory, file) = split_path(buffer.name());
    let variable = |name: &str| {
        Some(match name {
            "TM_FILEPATH" => buffer.name().into(),
            "TM_DIRECTORY" => directory.trim_end_matches('/').into(),
            "TM_FILENAME" => file.into(),
            "TM_FILENAME_BASE" => file.rsplit_once('.').map_or(file, |(base, _)| base).into(),
            "TM_LINE_INDEX" => text.line_of(q).to_string(),
            "TM_LINE_NUMBER" => (text.line_of(q) + 1).to_string(),
            "LINE_COMMENT" => settings.property(Property::Comment)?.into(),
            _ => return name.starts_with("TM_").then(String::new),
        })
    };
    let indented = source.replace('\n', &format!("\n{margin}"));
    Snippet::parse(&adapt(buffer, q, &indented), &variable)
}
