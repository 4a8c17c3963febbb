//! Carries out operators.

use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::operator::{self, Put, Regions, Side};
use apex_editing::vi::region::Region;
use apex_editing::vi::{lines, motion};
use apex_editing::{Context, PlanError, comment, reflow, typing};
use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

use super::mode::Afterwards;
use super::registers::{self, Cause, UNNAMED};
use super::scene::{Next, Scene};
use super::{insert, marks, surround, targets, window};
use crate::app::failure::{Failure, Result};
use crate::input::vim::command::{Command, Move, Operator, Target, Verb};

pub(super) fn run(
    scene: &mut Scene<'_>,
    (operator, target): (Operator, Target),
    command: &Command,
) -> Result<Next> {
    if operator != Operator::Yank {
        scene.check_writable()?;
    }
    if matches!(
        operator,
        Operator::Delete | Operator::Change | Operator::Yank
    ) {
        registers::check_writable(command.register)?;
    }
    let regions = targets::regions(scene, (operator, target), command)?;
    let mut repeated = command.clone();
    if operator != Operator::Yank && matches!(target, Target::Motion(Move::Searched, _)) {
        scene.memory.repeated_search = Some(scene.search.last());
    }
    if scene.state.visual().is_some() {
        let cx = scene.cx()?;
        let size = targets::size_of(&cx, cx.selections()[0], &regions[0]);
        repeated.verb = Verb::Operate(operator, Target::Size(size));
        scene.leave_visual()?;
    }
    match operator {
        Operator::Yank => yank(scene, &regions, command.register)?,
        Operator::Change | Operator::Open(_) => begin_typing(scene, operator, &regions, repeated)?,
        Operator::Filter => {
            let (first, last) = regions[0].lines().into_inner();
            scene.memory.filter = Some(repeated);
            return Ok(Next::Prompt(format!("{},{}!", first + 1, last + 1)));
        }
        _ => {
            if let Operator::Join { .. } = operator {
                scene.pass_joined(regions[0].lines().into_inner());
            }
            scene.memory.last_change = vec![repeated.into()];
            change_as_step(scene, (operator, target), &regions, command)?;
        }
    }
    Ok(Next::Nothing)
}

pub(super) fn yank(scene: &mut Scene<'_>, regions: &Regions, register: Option<char>) -> Result {
    let cx = scene.cx()?;
    let clip = operator::copy(&cx, regions);
    let starts = regions.starts(&cx);
    let spans = regions[0].spans(&cx);
    let first = spans[0].q0;
    let end = spans[spans.len() - 1].q1;
    let last = lines::before(&cx, end).max(first);
    scene.store(register, clip, Cause::Yank);
    scene.mark(marks::CHANGED, [first, last]);
    scene.go(starts);
    if let count @ 3.. = regions[0].lines().count() {
        scene.ws.info(format!("{count} lines yanked"));
    }
    Ok(())
}

/// Applies a plan that removes the regions, and keeps their text in a register.
pub(super) fn remove(
    scene: &mut Scene<'_>,
    regions: &Regions,
    plan: Plan,
    register: Option<char>,
) -> Result {
    let cx = scene.cx()?;
    let clip = (!regions.iter().all(Region::is_empty)).then(|| operator::copy(&cx, regions));
    scene.apply(regions.starts(&cx), plan)?;
    if let Some(clip) = clip {
        scene.store(register, clip, Cause::Delete);
    }
    Ok(())
}

fn begin_typing(
    scene: &mut Scene<'_>,
    operator: Operator,
    regions: &Regions,
    command: Command,
) -> Result {
    let cx = scene.cx()?;
    let shape = regions[0].shape();
    let mut afterwards = if shape == Shape::Block || shape == Shape::Lines && regions.len() == 1 {
        Afterwards::First
    } else {
        Afterwards::All
    };
    let count = match operator {
        Operator::Open(side) => {
            let plan = open(&cx, regions, side);
            scene.apply(regions.starts(&cx), plan)?;
            if shape == Shape::Block {
                afterwards = insert::return_to(scene, regions[0].start());
            }
            command.count
        }
        _ => {
            let plan = operator::change(&cx, regions);
            remove(scene, regions, plan, command.register)?;
            None
        }
    };
    let has_own_line = operator == Operator::Change && shape == Shape::Lines;
    let insertion = insert::begin(scene, command, count);
    insertion.afterwards = afterwards;
    insertion.has_own_line = has_own_line;
    Ok(())
}

/// Returns the plan that puts cursors beside the regions. Lines get one each.
fn open(cx: &Context<'_>, regions: &Regions, side: Side) -> Plan {
    let text = cx.text();
    let end = |line| lines::content(text, line).q1;
    let cursors = |region: &Region| match (region.shape(), side) {
        (Shape::Lines, Side::Before) => region
            .lines()
            .map(|it| lines::indent_end(text, it))
            .collect(),
        (Shape::Lines, _) => region.lines().map(end).collect(),
        (_, Side::Before) => vec![region.start()],
        _ => vec![region.spans(cx)[0].q1.min(end(*region.lines().end()))],
    };
    match &regions[..] {
        [block] if block.shape() == Shape::Block => operator::open_block(cx, block, side),
        _ => {
            let all = Selections::new(regions.iter().flat_map(cursors).map(Selection::cursor), 0);
            all.unwrap_or_else(|| cx.selections().clone()).into()
        }
    }
}

/// Carries out a change, which is an undo step even if it leaves the text as it is.
fn change_as_step(
    scene: &mut Scene<'_>,
    (operator, target): (Operator, Target),
    regions: &Regions,
    command: &Command,
) -> Result {
    let version = |scene: &Scene<'_>| scene.ws.text(scene.view).map(|it| it.1.version());
    let before = version(scene);
    let result = change(scene, (operator, target), regions, command);
    if result.is_err() && target == Target::Selection {
        scene.go(regions.starts(&scene.cx()?));
    }
    // These are vim's exceptions.
    let is_step = match (operator, target) {
        (Operator::Add { .. }, _) => true,
        (Operator::Delete, Target::Motion(Move::Text(motion), _)) => motion != motion::LINE_END,
        _ => result.is_ok(),
    };
    if is_step && version(scene) == before && !scene.is_playing {
        scene.memory.empty_steps.record(scene.ws, scene.view);
    }
    result
}

fn change(
    scene: &mut Scene<'_>,
    (operator, target): (Operator, Target),
    regions: &Regions,
    command: &Command,
) -> Result {
    let cx = scene.cx()?;
    let count = command.count.unwrap_or(1);
    let is_selection = matches!(target, Target::Selection | Target::Size(_));
    let advances = target == Target::Characters;
    let plan = match operator {
        Operator::Shift(way) => operator::shift(
            &cx,
            regions,
            way.signed(if is_selection { count } else { 1 }),
        ),
        Operator::Reindent => reindent(&cx, regions)
            .ok_or("these lines are not code in one known language; indent them with > and <")?,
        Operator::Surround { has_own_lines } => {
            surround::add(scene, regions, (target, has_own_lines), command)?
        }
        Operator::Unsurround | Operator::Resurround => surround::replace(scene, command)?,
        Operator::PutIndented(side) => {
            let clip = scene.register(command.register.unwrap_or(UNNAMED))?;
            operator::put(&cx, &indented(&cx, &clip), Put::new(side, count, false))?
        }
        Operator::Case(case) => operator::convert(&cx, regions, case, advances),
        Operator::Join { is_spaced } => match operator::join(&cx, regions, is_spaced) {
            Some(plan) => plan,
            // A larger count joins as many lines as there are, even if that is one.
            None if count > 2 && !is_selection => motion::LINE_START.apply(&cx, false).into(),
            None => return Err(Failure::Evident),
        },
        Operator::Overwrite => match command.character.ok_or(Failure::Evident)? {
            '\n' => typing::newline(&cx.clone().with_selections(regions.selections(&cx))),
            new => operator::overwrite(&cx, regions, new, advances),
        },
        Operator::Add { way, is_series } => {
            let amount = i128::from(way.signed(count));
            let plan = operator::add(&cx, regions, amount, if is_series { amount } else { 0 });
            plan.ok_or(Failure::Evident)?
        }
        Operator::Comment => on_lines(&cx, regions, comment::toggle, &regions.starts(&cx))?,
        Operator::Reflow { advances: false } => {
            on_lines(&cx, regions, reflow::reflow, cx.selections())?
        }
        Operator::Reflow { advances: true } => return reflow_and_advance(scene, regions),
        Operator::Put { side, advances } => {
            let clip = scene.register(command.register.unwrap_or(UNNAMED))?;
            let how = Put::new(side, count, advances);
            match (is_selection, side) {
                (false, Side::After) if clip.shape() == Shape::Lines => {
                    operator::put(&window::below_folds(scene.ws, scene.view, &cx), &clip, how)?
                }
                (false, _) => operator::put(&cx, &clip, how)?,
                (true, Side::Before) => operator::put_over(&cx, regions, &clip, how)?,
                (true, _) => {
                    let plan = operator::put_over(&cx, regions, &clip, how)?;
                    return remove(scene, regions, plan, None);
                }
            }
        }
        _ => {
            let plan = operator::delete(&cx, regions);
            return remove(scene, regions, plan, command.register);
        }
    };
    scene.apply(regions.starts(&cx), plan)
}

/// As in vim, a text without a language is indented like C, but only if it has a block.
fn reindent(cx: &Context<'_>, regions: &Regions) -> Option<Plan> {
    operator::reindent(cx, regions).or_else(|| {
        ["{\n", "{\r\n"]
            .iter()
            .find_map(|it| cx.text().find(it, 0))?;
        operator::reindent(&cx.clone().or_c(), regions)
    })
}

/// Shifts the lines of a clip so that the first has the indentation of the cursor's line.
fn indented(cx: &Context<'_>, clip: &Clip) -> Clip {
    if clip.shape() != Shape::Lines {
        return clip.clone();
    }
    let text = cx.text();
    let line = lines::number(text, cx.selections().primary().head);
    let margin = text.slice(Span::new(
        lines::content(text, line).q0,
        lines::indent_end(text, line),
    ));
    let depth = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let first = clip
        .text()
        .lines()
        .find(|it| !it.is_empty())
        .map_or(0, depth);
    let shifted = clip.text().split_inclusive('\n').flat_map(|line| {
        let removed = depth(line).min(first);
        match line.starts_with(['\r', '\n']) {
            true => ["", line],
            false => [
                &margin[..margin.len().saturating_sub(first - removed)],
                &line[removed..],
            ],
        }
    });
    Clip::new(shifted.collect(), Shape::Lines)
}

/// Reflows, and leaves the cursors on the last lines.
fn reflow_and_advance(scene: &mut Scene<'_>, regions: &Regions) -> Result {
    let cx = scene.cx()?;
    let end = |it: &Region| Selection::cursor(lines::content(cx.text(), *it.lines().end()).q1);
    let ends = Selections::new(regions.iter().map(end), 0).ok_or(Failure::Evident)?;
    let plan = on_lines(&cx, regions, reflow::reflow, &ends)?;
    scene.apply(regions.starts(&cx), plan)?;
    scene.go(motion::FIRST_NON_BLANK.apply(&scene.cx()?, false));
    Ok(())
}

/// Runs one of apex's own functions on the lines of the regions. `cursors` follow their text.
fn on_lines(
    cx: &Context<'_>,
    regions: &Regions,
    function: fn(&Context<'_>) -> std::result::Result<Plan, PlanError>,
    cursors: &Selections,
) -> Result<Plan> {
    let plan = function(&cx.clone().with_selections(whole_lines(cx, regions)))?;
    Ok(Plan::following(plan.splices, cursors))
}

fn whole_lines(cx: &Context<'_>, regions: &Regions) -> Selections {
    let whole = regions.iter().map(|it| Region::of_lines(cx, it.lines()));
    Regions::new(whole.collect(), 0).selections(cx)
}
