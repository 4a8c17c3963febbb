//! Finds the destinations of motions and the extents of objects, at every cursor.

use apex_editing::Context;
use apex_editing::clip::Shape;
use apex_editing::vi::lines;
use apex_editing::vi::motion::{self, Landing, Motion, Purpose, Request};
use apex_editing::vi::object::{self, Extent};
use apex_editing::vi::region::{Reach, Region};
use apex_replica::selection::{Selection, Selections};
use apex_replica::sort::Sort;
use apex_replica::text::Span;

use super::scene::{Next, Scene, context};
use super::{marks, window};
use crate::app::editor;
use crate::app::failure::{Failure, Result};
use crate::app::input::queue::Step;
use crate::app::intent::opening;
use crate::input;
use crate::input::vim::command::{Command, Move, Textual, Way};

/// Moves the cursors, or the heads of the selections.
pub(super) fn go(scene: &mut Scene<'_>, to: Move, command: &Command) -> Result<Next> {
    if let (Move::ToMark(_), Some(name)) = (to, command.character)
        && let Some((path, q)) = scene.memory.marks.elsewhere(scene.ws, scene.view, name)
    {
        return Ok(Next::Play(vec![Step::Run(opening(path, format!("#{q}")))]));
    }
    if let Move::SearchWord { way, .. } = to
        && let Some(visual) = scene.state.visual()
    {
        let cx = scene.cx()?;
        let span = Region::selected(&cx, cx.selections().primary(), visual.shape).spans(&cx)[0];
        let text = cx.text().slice(span);
        scene.search.take_text(scene.ws, &text, way)?;
        scene.leave_visual()?;
        scene.go(Span::at(span.q0).into());
        return go(scene, Move::SearchAgain(Way::Forward), command);
    }
    let is_visual = scene.state.visual().is_some();
    let from = scene.cx()?.selections().clone();
    let purpose = if is_visual {
        Purpose::Select
    } else {
        Purpose::Move
    };
    let landings = land(scene, to, command, purpose)?;
    let has_failed = landings.iter().all(|it| it.has_failed);
    if to.is_jump() && !has_failed {
        scene.mark([marks::PREVIOUS], [from.primary().head]);
    }
    let mut landings = landings.into_iter();
    scene.go(from.transform(|old| {
        let Some(new) = landings.next() else {
            return old;
        };
        Selection::new(if is_visual { old.anchor } else { new.at }, new.at).with_goal(new.goal)
    }));
    if has_failed {
        Err(Failure::Evident)
    } else {
        Ok(Next::Nothing)
    }
}

/// Returns the destination of each cursor.
pub(super) fn land(
    scene: &mut Scene<'_>,
    to: Move,
    command: &Command,
    purpose: Purpose,
) -> Result<Vec<Landing>> {
    let mut request = Request::new(command.count, purpose);
    let count = command.count.unwrap_or(1);
    match to {
        Move::Text(motion) => {
            request.character = command.character;
            if let Some(character) = command.character {
                scene.memory.last_find = Some((motion, character));
            }
            by_motion(scene, motion, request)
        }
        Move::FindAgain(way) => {
            let (motion, character) = scene.memory.last_find.ok_or(Failure::Evident)?;
            request.character = Some(character);
            request.is_repeat = true;
            let reversed = motion.reversed_find().filter(|_| way == Way::Back);
            by_motion(scene, reversed.unwrap_or(motion), request)
        }
        Move::ToMark(shape) => {
            let name = command.character.unwrap_or(marks::PREVIOUS);
            Ok(to_position(
                &scene.cx()?,
                scene.marked(name)?,
                shape,
                purpose,
            ))
        }
        Move::NextMark(way, shape) => {
            let q = next_mark(scene, (way, count), shape)?;
            Ok(to_position(&scene.cx()?, q, shape, purpose))
        }
        Move::Change(way) => {
            let q = scene
                .memory
                .changes
                .step(scene.ws, scene.view, way.signed(count))?;
            Ok(to_position(&scene.cx()?, q, Shape::Characters, purpose))
        }
        Move::Searched => search(scene, (Way::Forward, count), None, purpose),
        Move::SearchAgain(way) => {
            scene.search.follow_case_setting(scene.ws)?;
            search(scene, (way, count), None, purpose)
        }
        Move::SearchWord { way, is_whole } => {
            let cx = context(scene.ws, scene.view, scene.state)?;
            let start = scene.search.take_word(scene.ws, &cx, way, is_whole)?;
            search(scene, (Way::Forward, count), Some(start), purpose)
        }
        Move::ByTool => by_tool(scene, purpose),
        Move::Row(way) => by_rows(scene, way, count, purpose),
        Move::InRow(motion) => in_own_row(scene, motion, purpose),
        Move::Window(edge) => {
            let line = window::line_at(scene.ws, scene.view, edge, count);
            Ok(to_line(&scene.cx()?, line.ok_or(Failure::Evident)?))
        }
        Move::Scroll(way, distance) => {
            let from = scene.cursor()?;
            let q = window::scroll(scene.ws, scene.view, from, (way, distance, command.count));
            let q = q.ok_or(Failure::Evident)?;
            let cx = scene.cx()?;
            let stay = |it: &Selection| with_goal(it.head, it.goal, Reach::Lines);
            Ok(match q == from || cx.selections().len() > 1 {
                true => cx.selections().iter().map(stay).collect(),
                false => vec![Landing::new(in_row(&cx, q), Reach::Lines)],
            })
        }
    }
}

/// Returns the first character that is not blank at the start of a row.
fn in_row(cx: &Context<'_>, start: u64) -> u64 {
    let text_start = lines::first_non_blank(cx, lines::number(cx.text(), start));
    lines::on_character(cx, start.max(text_start))
}

const fn with_goal(q: u64, goal: Option<u64>, reach: Reach) -> Landing {
    let mut landing = Landing::new(q, reach);
    landing.goal = goal;
    landing
}

/// Returns the nearest position that a motion can end at.
fn placed(cx: &Context<'_>, q: u64, purpose: Purpose) -> u64 {
    match purpose {
        Purpose::Move => lines::on_character(cx, q),
        _ => cx.text().align(q.min(lines::around(cx.text(), q).q1)),
    }
}

fn to_position(cx: &Context<'_>, q: u64, shape: Shape, purpose: Purpose) -> Vec<Landing> {
    match shape {
        Shape::Lines => to_line(cx, lines::number(cx.text(), q)),
        _ => vec![Landing::new(placed(cx, q, purpose), Reach::Exclusive); cx.selections().len()],
    }
}

fn by_tool(scene: &Scene<'_>, purpose: Purpose) -> Result<Vec<Landing>> {
    let destination = scene.memory.destination.as_ref();
    let (at, reach) = destination.ok_or("a tool's motion cannot be repeated; type it again")?;
    let q = at
        .exact(scene.ws.node())
        .ok_or("the text has changed; try again")?;
    let cx = scene.cx()?;
    Ok(vec![
        Landing::new(placed(&cx, q, purpose), *reach);
        cx.selections().len()
    ])
}

/// Returns a later or an earlier mark with a small letter, or the cursor if there is none.
fn next_mark(scene: &Scene<'_>, (way, count): (Way, u64), shape: Shape) -> Result<u64> {
    let cx = scene.cx()?;
    let cursor = scene.cursor()?;
    let rank = |q: &u64| {
        way.signed(if shape == Shape::Lines {
            lines::number(cx.text(), *q)
        } else {
            *q
        })
    };
    let mut ahead: Vec<u64> = ('a'..='z').flat_map(|name| scene.marked(name)).collect();
    ahead.retain(|q| rank(q) > rank(&cursor));
    ahead.order_by_key(rank);
    ahead.dedup_by_key(|q| rank(q));
    Ok((0..count).zip(ahead).last().map_or(cursor, |(_, q)| q))
}

fn in_own_row(scene: &Scene<'_>, motion: Motion, purpose: Purpose) -> Result<Vec<Landing>> {
    let cx = scene.cx()?;
    // Only a selection can take the line ending.
    let purpose = match purpose {
        Purpose::Select => purpose,
        _ => Purpose::Move,
    };
    let (flow, _) = scene.ws.flow(scene.view).ok_or(Failure::Evident)?;
    let land = |from: &Selection| {
        let row = flow.row_of(cx.text(), from.head);
        let to = motion.land(&cx, *from, Request::new(None, purpose));
        Landing::new(
            to.at.min(lines::before(&cx, row.end)).max(row.start),
            to.reach,
        )
    };
    Ok(cx.selections().iter().map(land).collect())
}

fn to_line(cx: &Context<'_>, line: u64) -> Vec<Landing> {
    vec![Landing::new(lines::first_non_blank(cx, line), Reach::Lines); cx.selections().len()]
}

fn by_motion(scene: &Scene<'_>, motion: Motion, request: Request) -> Result<Vec<Landing>> {
    let cx = scene.cx()?;
    let way = match motion {
        _ if motion == motion::DOWN || motion == motion::NEXT_LINE => Some(Way::Forward),
        _ if motion == motion::UP || motion == motion::PREVIOUS_LINE => Some(Way::Back),
        _ => None,
    };
    let land = |from: &Selection| {
        let mut request = request;
        if let Some(way) = way {
            let line = lines::number(cx.text(), from.head);
            let steps = request.count.unwrap_or(1);
            let count = window::lines_in_steps((scene.ws, scene.view), &cx, line, (way, steps));
            if count == 0 {
                let mut landing = with_goal(from.head, from.goal, Reach::Lines);
                landing.has_failed = true;
                return landing;
            }
            request.count = Some(count);
        }
        motion.land(&cx, *from, request)
    };
    Ok(cx.selections().iter().map(land).collect())
}

fn by_rows(scene: &Scene<'_>, way: Way, count: u64, purpose: Purpose) -> Result<Vec<Landing>> {
    let cx = scene.cx()?;
    let flow = scene.ws.flow(scene.view).ok_or(Failure::Evident)?;
    // An operator stops before the last character of a shorter row.
    let purpose = match purpose {
        Purpose::Select => purpose,
        _ => Purpose::Move,
    };
    let motion = if way == Way::Forward {
        input::Motion::Down
    } else {
        input::Motion::Up
    };
    let land = |from: &Selection| {
        let mut at = Selection::cursor(from.head).with_goal(from.goal);
        for _ in 0..count {
            let next =
                editor::motion::go(&cx.clone().with_selections(at.into()), flow, motion, false);
            let row = |q| flow.0.row_start(cx.text(), placed(&cx, q, purpose));
            if row(next.primary().head) == row(at.head) {
                break;
            }
            at = next.primary();
        }
        let mut landing = with_goal(placed(&cx, at.head, purpose), at.goal, Reach::Exclusive);
        landing.has_failed = at.head == from.head;
        landing
    };
    Ok(cx.selections().iter().map(land).collect())
}

/// Goes to matches of the last search. The primary cursor searches from `start`, if that is given.
fn search(
    scene: &mut Scene<'_>,
    (way, count): (Way, u64),
    start: Option<u64>,
    purpose: Purpose,
) -> Result<Vec<Landing>> {
    let cx = context(scene.ws, scene.view, scene.state)?;
    let primary = cx.selections().primary();
    let mut found = Vec::new();
    for from in cx.selections().iter() {
        let q = start.filter(|_| *from == primary).unwrap_or(from.head);
        found.push(
            scene
                .search
                .destination(scene.ws, &cx, q, (way, count))
                .map_err(Failure::Miss)?,
        );
    }
    let landings = found
        .iter()
        .map(|it| scene.search.offset.apply(&cx, *it))
        .map(|(q, reach)| Landing::new(placed(&cx, q, purpose), reach));
    let landings = landings.collect();
    let own = found[cx.selections().primary_index()];
    if !scene.is_playing {
        scene
            .search
            .report(scene.ws, scene.view, primary.head, own, way);
    }
    Ok(landings)
}

/// Returns the extent of an object at each cursor or selection.
pub(super) fn extents(scene: &Scene<'_>, object: Textual, count: u64) -> Result<Vec<Extent>> {
    let cx = scene.cx()?;
    let reach = |shape| {
        if shape == Shape::Lines {
            Reach::Lines
        } else {
            Reach::Inclusive
        }
    };
    let visual = scene.state.visual().map(|it| reach(it.shape));
    let extent = |from: &Selection| match object {
        Textual::Inner(it) => Ok(it.select(&cx, *from, object::Request::new(count, false, visual))),
        Textual::Around(it) => Ok(it.select(&cx, *from, object::Request::new(count, true, visual))),
        Textual::Match(way) => {
            let way = scene.search.relative(way);
            let here = scene
                .search
                .match_at(&cx, from.head)
                .filter(|_| from.is_empty() && count == 1);
            let found = here.map_or_else(|| scene.search.nth_match(&cx, from.head, way, count), Ok);
            let Span { q0, q1 } = found.map_err(Failure::Miss)?;
            let anchor = if from.is_empty() { q0 } else { from.anchor };
            Ok(Extent::new(
                Selection::new(anchor, lines::before(&cx, q1).max(q0)),
                Reach::Inclusive,
            ))
        }
    };
    cx.selections().iter().map(extent).collect()
}

/// Selects an object in Visual mode.
pub(super) fn select(scene: &mut Scene<'_>, object: Textual, count: u64) -> Result {
    let found = extents(scene, object, count)?;
    let cx = scene.cx()?;
    let index = cx.selections().primary_index();
    let old = scene.state.shape();
    let words = [object::WORD, object::BIG_WORD];
    let is_word = matches!(object, Textual::Inner(it) | Textual::Around(it) if words.contains(&it));
    let shape = match found[index].reach {
        Reach::Lines => Shape::Lines,
        _ if old == Some(Shape::Block) && (is_word || found[index].has_failed) => Shape::Block,
        _ => Shape::Characters,
    };
    let ends = Selections::new(found.iter().map(|it| it.ends), index).ok_or(Failure::Evident)?;
    scene.select(shape, &ends);
    if found.iter().all(|it| it.has_failed) {
        Err(Failure::Evident)
    } else {
        Ok(())
    }
}
