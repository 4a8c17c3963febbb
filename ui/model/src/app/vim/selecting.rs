//! Entering, reshaping and leaving Visual mode.

use apex_editing::clip::Shape;
use apex_editing::vi::lines;
use apex_editing::vi::motion::{self, Purpose, Request};
use apex_replica::selection::Selection;
use apex_replica::text::Span;

use super::marks;
use super::scene::Scene;
use crate::app::failure::{Failure, Result};

/// Selects `count` characters or lines, changes the selection's shape, or leaves the mode.
pub(super) fn toggle(scene: &mut Scene<'_>, shape: Shape, count: u64) -> Result {
    let cx = scene.cx()?;
    let old = scene.state.shape();
    if old == Some(shape) {
        return scene.leave_visual();
    }
    let motion = if shape == Shape::Lines {
        motion::DOWN
    } else {
        motion::RIGHT
    };
    let ends = cx.selections().transform(|it| match count {
        2.. if old.is_none() => {
            let to = motion.land(&cx, it, Request::new(Some(count - 1), Purpose::Select));
            Selection::new(it.anchor, to.at).with_goal(to.goal)
        }
        _ => it,
    });
    scene.select(shape, &ends);
    Ok(())
}

pub(super) fn reselect(scene: &mut Scene<'_>) -> Result {
    let last = scene.memory.last_visual.filter(|it| it.view == scene.view);
    let last =
        last.ok_or_else(|| Failure::Miss("nothing has been selected in this window".into()))?;
    let [start, end] = marks::SELECTED.map(|name| scene.marked(name));
    let mut ends = [start?, end?];
    scene.leave_visual()?;
    if last.shape == Shape::Block {
        let cx = scene.cx()?;
        for (q, column) in ends.iter_mut().zip(last.columns) {
            *q = lines::at_column(&cx, lines::number(cx.text(), *q), column);
        }
    }
    let [start, end] = ends;
    let span = Span::new(start.min(end), start.max(end));
    scene.select(
        last.shape,
        &last.model.with_span(span).with_goal(last.model.goal).into(),
    );
    Ok(())
}

/// Swaps the ends of each selection, or in a block only their columns if `keeps_lines`.
pub(super) fn swap_ends(scene: &mut Scene<'_>, keeps_lines: bool) -> Result {
    let cx = scene.cx()?;
    let visual = scene.state.visual().ok_or(Failure::Evident)?;
    let with_column_of =
        |q, other| lines::at_column(&cx, lines::number(cx.text(), q), lines::column(&cx, other));
    let ends = cx
        .selections()
        .transform(|it| match keeps_lines && visual.shape == Shape::Block {
            true => Selection::new(
                with_column_of(it.anchor, it.head),
                with_column_of(it.head, it.anchor),
            ),
            false => Selection::new(it.head, it.anchor),
        });
    scene.go(ends);
    Ok(())
}

/// Leaves Visual mode, or else keeps only the primary cursor.
pub(super) fn escape(scene: &mut Scene<'_>) -> Result {
    if scene.state.visual().is_some() {
        return scene.leave_visual();
    }
    let primary = scene.cx()?.selections().primary();
    scene.go(primary.into());
    Ok(())
}
