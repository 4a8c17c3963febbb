//! Applies an accepted completion and its extra edits as one undo step.

use apex_core::ids::{BufferId, GroupId, Version, ViewId};
use apex_core::protocol::v2::extension::overlay::Completion;
use apex_core::replica::node::rewriting::Rewrite;
use apex_core::text::Span;
use apex_core::text::edit::{self, Splice};
use apex_core::text::lines::LineEnding;

use super::snippet::Snippet;
use crate::app::editor::complete::split_path;
use crate::app::editor::splices::replacement;
use crate::app::workspace::Workspace;

/// Replaces `at` with an item whose extra edits refer to version `base`. Returns its tab stops, or
/// `None`, having changed nothing, if the edits conflict.
pub(super) fn item(
    ws: &mut Workspace,
    view: ViewId,
    at: Span,
    item: &Completion,
    base: Version,
    group: GroupId,
) -> Option<Vec<Vec<Span>>> {
    let (id, buffer, _) = ws.text(view)?;
    let at = buffer.text().align_span(at.clamped(buffer.text().len()));
    let Snippet { text, mut stops } = expand(ws, view, at, item)?;
    let mut splices = carry(ws, view, base, item.extra.clone())?;
    let index = splices.partition_point(|splice| splice.at.q1 <= at.q0);
    let start = splices[..index].iter().fold(at.q0, |start, splice| {
        start + splice.count() - splice.at.len()
    });
    splices.insert(index, Splice::new(at, text));
    apply(ws, id, splices, group)?;
    for span in stops.iter_mut().flatten() {
        *span = Span::new(start + span.q0, start + span.q1);
    }
    Some(stops)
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
    let (id, buffer, _) = ws.text(view)?;
    let group = if buffer.undo_group() == Some(group) {
        group
    } else {
        ws.node_mut().new_group()
    };
    apply(ws, id, splices, group)
}

fn carry(
    ws: &Workspace,
    view: ViewId,
    base: Version,
    mut extra: Vec<Splice>,
) -> Option<Vec<Splice>> {
    let (id, buffer, _) = ws.text(view)?;
    extra.sort_by_key(|splice| splice.at);
    let carried = ws.node().carry(id, base, extra).ok()?;
    let adapt =
        |splice: &Splice| replacement(ws, view, buffer.text().align_span(splice.at), &splice.text);
    let splices: Vec<_> = carried.iter().map(adapt).collect();
    edit::check(&splices, buffer.text().len())
        .ok()
        .map(|()| splices)
}

fn apply(ws: &mut Workspace, buffer: BufferId, splices: Vec<Splice>, group: GroupId) -> Option<()> {
    let base = ws.state().buffer(buffer)?.version();
    ws.node_mut()
        .rewrite(
            vec![Rewrite {
                buffer,
                base,
                splices,
                dot: None,
            }],
            group,
        )
        .ok()
}

/// Returns an item's text in the indentation and line endings of its destination.
fn expand(ws: &Workspace, view: ViewId, at: Span, item: &Completion) -> Option<Snippet> {
    let (_, buffer, _) = ws.text(view)?;
    let adapt = |text: &str| replacement(ws, view, at, text).text.to_string();
    if !item.is_snippet {
        return Some(Snippet::literal(adapt(&item.text)));
    }
    let text = buffer.text();
    let line = text.chars_from(text.line_content(at.q0).q0);
    let margin: String = line.take_while(|c| matches!(c, ' ' | '\t')).collect();
    let source = LineEnding::Lf
        .convert(&item.text)
        .replace('\t', &apex_core::editing::indent::of(buffer).text());
    let (directory, file) = split_path(buffer.name());
    let variable = |name: &str| {
        Some(match name {
            "TM_FILEPATH" => buffer.name().into(),
            "TM_DIRECTORY" => directory.trim_end_matches('/').into(),
            "TM_FILENAME" => file.into(),
            "TM_FILENAME_BASE" => file.rsplit_once('.').map_or(file, |(base, _)| base).into(),
            "TM_LINE_INDEX" => text.line_of(at.q0).to_string(),
            "TM_LINE_NUMBER" => (text.line_of(at.q0) + 1).to_string(),
            _ => return name.starts_with("TM_").then(String::new),
        })
    };
    Some(Snippet::parse(
        &adapt(&source.replace('\n', &format!("\n{margin}"))),
        &variable,
    ))
}
