//! Finds the regions that an operator acts on.

use apex_editing::Context;
use apex_editing::clip::Shape;
use apex_editing::vi::lines;
use apex_editing::vi::motion::{self, Purpose, Request};
use apex_editing::vi::operator::Regions;
use apex_editing::vi::region::{END_OF_LINE, Reach, Region};
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

use super::scene::Scene;
use super::{moves, window};
use crate::app::failure::{Failure, Result};
use crate::input::vim::command::{Command, Move, Operator, Size, Target, Way};

/// A region, or else the place where a failed motion has left its cursor.
type Found = std::result::Result<Region, u64>;

/// Returns the regions of the cursors that have one. Fails if none has.
pub(super) fn regions(
    scene: &mut Scene<'_>,
    (operator, target): (Operator, Target),
    command: &Command,
) -> Result<Regions> {
    let found = find(scene, (operator, target), command)?;
    let cx = scene.cx()?;
    let primary = cx.selections().primary_index();
    let is_widened = operator == Operator::Delete
        && matches!(target, Target::Motion(_, None) | Target::Object(_));
    let complete = |region: Region| {
        let region = if is_widened {
            region.without_blank_remainder(&cx)
        } else {
            region
        };
        match (operator, target) {
            (Operator::Join { .. }, Target::Lines) => region,
            _ => window::with_fold(scene.ws, scene.view, &cx, region),
        }
    };
    let list: Vec<_> = found.iter().flatten().copied().map(complete).collect();
    if !list.is_empty() {
        return Ok(Regions::new(
            list,
            found[..primary].iter().flatten().count(),
        ));
    }
    let stops = found
        .iter()
        .filter_map(|it| it.err())
        .map(|q| lines::on_character(&cx, q));
    let stops = Selections::new(stops.map(Selection::cursor), primary).ok_or(Failure::Evident)?;
    if !stops.spans().eq(cx.selections().spans()) {
        scene.go(stops);
    }
    Err(Failure::Evident)
}

fn find(
    scene: &mut Scene<'_>,
    (operator, target): (Operator, Target),
    command: &Command,
) -> Result<Vec<Found>> {
    let count = command.count.unwrap_or(1);
    if let Target::Motion(to, shape) = target {
        // Backspace deletes the line ending before the cursor.
        let is_erasing = target == Target::Motion(Move::Text(motion::BACK), None)
            && matches!(operator, Operator::Change | Operator::Delete);
        let purpose = if is_erasing {
            Purpose::Select
        } else if operator == Operator::Change {
            Purpose::Change
        } else {
            Purpose::Operate
        };
        let landings = moves::land(scene, to, command, purpose)?;
        let cx = scene.cx()?;
        let found = cx
            .selections()
            .iter()
            .zip(landings)
            .map(|(from, to)| match to.has_failed {
                true => Err(to.at),
                false if is_erasing => Ok(Region::of_characters(&cx, Span::new(to.at, from.head))),
                false => Ok(passed(
                    &cx,
                    Selection::new(from.head, to.at),
                    to.reach,
                    shape,
                )),
            });
        return Ok(found.collect());
    }
    let cx = scene.cx()?;
    if let Target::Object(object) = target {
        let found =
            moves::extents(scene, object, count)?
                .into_iter()
                .map(|it| match it.has_failed {
                    true => Err(it.ends.head),
                    false => Ok(Region::between(&cx, it.ends, it.reach)),
                });
        return Ok(found.collect());
    }
    let shape = scene.state.shape().unwrap_or(Shape::Characters);
    let region = |from: &Selection| match target {
        Target::Lines => whole_lines(scene, &cx, *from, operator, count),
        Target::Characters => characters(&cx, from.head, count, operator == Operator::Overwrite),
        Target::Selection => Some(Region::selected(&cx, *from, shape)),
        Target::SelectedLines if shape != Shape::Block => {
            Some(Region::selected(&cx, *from, Shape::Lines))
        }
        Target::SelectedLines if operator == Operator::Yank => {
            Some(Region::selected(&cx, *from, shape))
        }
        Target::SelectedLines => Some(Region::selected(
            &cx,
            from.with_goal(Some(END_OF_LINE)),
            shape,
        )),
        Target::Size(size) => Some(sized(&cx, from.head, size)),
        _ => Some(Region::of_characters(&cx, Span::at(from.head))),
    };
    Ok(cx
        .selections()
        .iter()
        .map(|from| region(from).ok_or(from.head))
        .collect())
}

/// Returns the text that a motion has passed. Forcing characters swaps inclusive and exclusive.
fn passed(cx: &Context<'_>, mut ends: Selection, reach: Reach, forced: Option<Shape>) -> Region {
    let reach = match (forced, reach) {
        (None, _) => reach,
        (Some(Shape::Block), _) => return Region::selected(cx, ends, Shape::Block),
        (Some(Shape::Lines), _) => Reach::Lines,
        (_, Reach::Exclusive) => Reach::Inclusive,
        _ => {
            ends.head = lines::on_character(cx, ends.head);
            Reach::Exclusive
        }
    };
    Region::between(cx, ends, reach)
}

fn whole_lines(
    scene: &Scene<'_>,
    cx: &Context<'_>,
    from: Selection,
    operator: Operator,
    count: u64,
) -> Option<Region> {
    let line = lines::number(cx.text(), from.head);
    let below = match operator {
        Operator::Join { .. } => count - 1,
        _ => window::lines_in_steps((scene.ws, scene.view), cx, line, (Way::Forward, count - 1)),
    };
    if count > 2 && matches!(operator, Operator::Join { .. }) {
        return Some(Region::of_lines(cx, line..=line + below));
    }
    let to = motion::LINE.land(cx, from, Request::new(Some(below + 1), Purpose::Operate));
    // Yanking lines leaves the cursor where it is.
    let end = if operator == Operator::Yank {
        to.at.max(from.head)
    } else {
        to.at
    };
    (!to.has_failed).then(|| Region::between(cx, Selection::new(from.head, end), Reach::Lines))
}

/// Returns `count` characters of the line, or unless `is_exact` as many as it has.
fn characters(cx: &Context<'_>, from: u64, count: u64, is_exact: bool) -> Option<Region> {
    let end = |count| match count {
        0 => from,
        _ => {
            let request = Request::new(Some(count), Purpose::Operate);
            motion::RIGHT.land(cx, Selection::cursor(from), request).at
        }
    };
    let span = Span::new(from, end(count));
    (span.q1 > if is_exact { end(count - 1) } else { from })
        .then(|| Region::of_characters(cx, span))
}

/// Returns the size of a selection, for `.` to act on as much text.
pub(super) fn size_of(cx: &Context<'_>, ends: Selection, region: &Region) -> Size {
    let span = ends.span();
    let height = region.lines().count() as u64 - 1;
    let width = match region.shape() {
        Shape::Block => region.width(),
        _ if ends.goal == Some(END_OF_LINE) => END_OF_LINE,
        _ if height > 0 => lines::column(cx, span.q1),
        _ => lines::column(cx, span.q1) - lines::column(cx, span.q0) + 1,
    };
    Size {
        shape: region.shape(),
        height,
        width,
    }
}

fn sized(cx: &Context<'_>, from: u64, size: Size) -> Region {
    let line = lines::number(cx.text(), from);
    let left = lines::column(cx, from);
    if size.shape == Shape::Block {
        return Region::block(cx, line..=line + size.height, left, size.width);
    }
    let column = match size.width {
        width if size.height > 0 || width == END_OF_LINE => width,
        width => left + width - 1,
    };
    let to = lines::at_column(cx, line + size.height, column);
    match size.shape {
        Shape::Lines => Region::between(cx, Selection::new(from, to.max(from)), Reach::Lines),
        shape => Region::selected(cx, Selection::new(from, to), shape),
    }
}
