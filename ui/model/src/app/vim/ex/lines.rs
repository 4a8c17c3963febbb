//! The commands that edit whole lines.

use apex_editing::Context;
use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::lines;
use apex_editing::vi::operator::{self, Put, Regions, Side};
use apex_editing::vi::region::Region;
use apex_replica::plan::Plan;
use apex_replica::selection::Selections;
use apex_replica::sort::Sort;
use apex_replica::text::Span;

use super::call::{self, Call};
use super::line;
use crate::app::failure::{Failure, Result};
use crate::app::vim::quickfix::LineMove;
use crate::app::vim::registers::{self, Cause, UNNAMED};
use crate::app::vim::scene::{Next, Scene};
use crate::app::vim::{marks, operate};
use crate::input::vim::command::Way;

/// Runs a line that has only a range.
pub(super) fn go(scene: &mut Scene<'_>, line: u64) -> Result<Next> {
    scene.mark_jump()?;
    stay(scene, line)
}

/// Ends a command with the cursor on a line's text.
pub(super) fn stay(scene: &mut Scene<'_>, line: u64) -> Result<Next> {
    let to = lines::first_non_blank(&scene.cx()?, line);
    scene.go(Span::at(to).into());
    Ok(Next::Nothing)
}

/// Goes to a line without leaving the column, as the `;` of a range does.
pub(super) fn go_in_column(scene: &mut Scene<'_>, line: u64) -> Result {
    let cx = scene.cx()?;
    let cursor = scene.cursor()?;
    let content = lines::content(cx.text(), line);
    let to = content.q0 + cursor - lines::around(cx.text(), cursor).q0;
    scene.go(Span::at(to.min(content.q1)).into());
    Ok(())
}

/// Reads the arguments `[register] [count]`.
fn register(scene: &Scene<'_>, call: &mut Call<'_>) -> Result<Option<char>> {
    let name = call.argument.chars().next().filter(|c| !c.is_ascii_digit());
    registers::check_writable(name)?;
    call.take_count(
        &scene.cx()?,
        &call.argument[name.map_or(0, char::len_utf8)..],
    )?;
    Ok(name)
}

/// Keeps only the primary cursor of a plan.
fn single(plan: Plan) -> Plan {
    let cursor = plan.selections.primary().into();
    Plan::new(plan.splices, cursor)
}

pub(super) fn delete(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let register = register(scene, call)?;
    if scene.cx()?.text().is_empty() {
        return Ok(Next::Nothing);
    }
    scene.mark_jump()?;
    let cx = scene.cx()?;
    let regions = call.regions(&cx);
    let plan = single(operator::delete(&cx, &regions));
    operate::remove(scene, &regions, plan, register).map(|()| Next::Nothing)
}

/// Deletes lines in one edit, but fills the registers as if they were deleted one by one.
pub(super) fn delete_each(
    scene: &mut Scene<'_>,
    call: &mut Call<'_>,
    register: Option<char>,
) -> Result<Next> {
    let cx = scene.cx()?;
    let last = call.lines.iter().cloned().flatten().rev().take(9);
    let copy = |line| {
        operator::copy(
            &cx,
            &Regions::new(vec![Region::of_lines(&cx, line..=line)], 0),
        )
    };
    let clips: Vec<Clip> = last.map(copy).collect();
    call.argument = "_";
    delete(scene, call)?;
    let deleted = call.lines.iter().cloned().flatten().zip(0..);
    let numbers = deleted.map(|(line, count)| line - count);
    move_locations(
        scene,
        numbers.map(|to| LineMove::Shift { from: to + 1, to }),
    );
    for clip in clips.into_iter().rev() {
        scene.store(register, clip, Cause::Delete);
    }
    Ok(Next::Nothing)
}

pub(super) fn yank(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let register = register(scene, call)?;
    let cx = scene.cx()?;
    let regions = call.regions(&cx);
    let cursors = cx.selections().clone();
    operate::yank(scene, &regions, register)?;
    scene.go(cursors);
    Ok(Next::Nothing)
}

pub(super) fn put(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let mut argument = call.argument.chars();
    let clip = scene.register(argument.next().unwrap_or(UNNAMED))?;
    if !argument.as_str().is_empty() {
        return Err(format!("unexpected text: {}", argument.as_str().trim()).into());
    }
    let ending = if clip.shape() == Shape::Lines {
        ""
    } else {
        "\n"
    };
    let after = call.range.map_or(call.ends().1 + 1, |range| range.1);
    insert(
        scene,
        after.saturating_sub(call.is_forced.into()),
        [clip.text(), ending].concat(),
    )
}

/// Inserts lines after the line with a number from 1, and goes to the last of them.
fn insert(scene: &mut Scene<'_>, after: u64, text: String) -> Result<Next> {
    let cx = scene.cx()?;
    let count = text.matches('\n').count() as u64;
    scene.edit(insertion(&cx, after, text)?)?;
    stay(scene, after + count - 1)
}

fn insertion(cx: &Context<'_>, after: u64, text: String) -> Result<Plan> {
    let at: Selections = Span::at(lines::content(cx.text(), after.saturating_sub(1)).q0).into();
    let side = if after == 0 {
        Side::Before
    } else {
        Side::After
    };
    let how = Put::new(side, 1, false);
    let cx = cx.clone().with_selections(at);
    Ok(operator::put(&cx, &Clip::new(text, Shape::Lines), how)?)
}

/// Returns the number, from 1, of the line that `:move` or `:copy` puts lines after.
fn destination(scene: &mut Scene<'_>, argument: &str) -> Result<u64> {
    let (range, rest) = line::range(argument)?;
    let found = call::resolve(scene, &range)?.filter(|_| rest.trim().is_empty());
    let (_, number) = found.ok_or("name the line to put the text after, as in 0, $ or +1")?;
    let is_inside = number <= lines::last(scene.cx()?.text()) + 1;
    is_inside
        .then_some(number)
        .ok_or_else(|| Failure::Miss("the destination is outside the text".into()))
}

pub(super) fn copy(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let after = destination(scene, call.argument)?;
    let cx = scene.cx()?;
    let text = operator::copy(&cx, &call.regions(&cx)).text().to_owned();
    let next = insert(scene, after, text)?;
    let (first, last) = call.ends();
    scene.mark_lines(marks::CHANGED, [after, after + last - first])?;
    Ok(next)
}

pub(super) fn relocate(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let after = destination(scene, call.argument)?;
    let (first, last) = call.ends();
    if (first + 1..=last).contains(&after) {
        return Err("cannot move lines into themselves".into());
    }
    if after == first || after == last + 1 {
        return stay(scene, last);
    }
    let cx = scene.cx()?;
    let regions = call.regions(&cx);
    let count = last - first + 1;
    let text = operator::copy(&cx, &regions).text().to_owned();
    let top = if after > last { after - count } else { after };
    // Only in a single edit can other UIs recognize the lines as moved.
    let mut plan = operator::delete(&cx, &regions);
    plan.splices
        .extend(insertion(&cx.clone().with_folds(&[]), after, text)?.splices);
    plan.splices.order_by_key(|splice| splice.at);
    plan.kept_lines.push((first..last + 1, top));
    let carried = marks_in(scene, call.content(&cx));
    scene.edit(plan)?;
    let lines = first..last + 1;
    move_locations(scene, [LineMove::Block { lines, to: top }]);
    let bottom = top + count - 1;
    let cx = scene.cx()?;
    let [start, end] = [top, bottom].map(|line| lines::content(cx.text(), line).q0);
    // A cursor inside a closed fold would open it.
    let fold = scene.ws.decor(scene.view).fold_over(end);
    let row = fold.map_or(bottom, |it| cx.text().line_of(it.q0));
    scene.mark(marks::CHANGED, [start, end]);
    scene.mark([marks::LAST_CHANGE], [start]);
    for (name, offset) in carried {
        scene.mark([name], [start + offset]);
    }
    stay(scene, row)
}

fn move_locations(scene: &mut Scene<'_>, moves: impl IntoIterator<Item = LineMove>) {
    let Some(id) = scene.ws.state().buffer_of(scene.view) else {
        return;
    };
    let moves = Vec::from_iter(moves);
    for list in scene.memory.lists() {
        list.on_edit(scene.ws, id, moves.clone());
    }
}

/// Returns the marks in a span or at its end, with their distances from its start.
fn marks_in(scene: &Scene<'_>, span: Span) -> Vec<(char, u64)> {
    let marks = &scene.memory.marks;
    let names = marks
        .names(scene.ws, scene.view)
        .filter(|name| name.is_ascii_alphabetic() || marks::SELECTED.contains(name));
    let found = names.filter_map(|name| {
        let q = marks.get(scene.ws, scene.view, name).ok()?;
        (span.q0..=span.q1)
            .contains(&q)
            .then(|| (name, q - span.q0))
    });
    found.collect()
}

pub(super) fn join(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let cx = scene.cx()?;
    call.take_count(&cx, call.argument)?;
    let (first, last) = call.ends();
    // On the last line, vim only beeps. That ends a macro, but not the command line.
    let is_at_end = first == lines::last(cx.text()) && !scene.memory.is_in_macro;
    if first == last && (call.address_count > 1 || is_at_end) {
        return go_in_column(scene, first).map(|()| Next::Nothing);
    }
    let plan = operator::join(&cx, &call.regions(&cx), !call.is_forced).ok_or(Failure::Evident)?;
    scene.pass_joined((first, last));
    scene.edit(plan)?;
    stay(scene, first)
}

pub(super) fn shift(scene: &mut Scene<'_>, call: &mut Call<'_>, way: Way) -> Result<Next> {
    let cx = scene.cx()?;
    let rest = call
        .argument
        .trim_start_matches(if way == Way::Forward { '>' } else { '<' });
    let levels = 1 + (call.argument.len() - rest.len()) as u64;
    call.take_count(&cx, rest)?;
    let plan = single(operator::shift(&cx, &call.regions(&cx), way.signed(levels)));
    scene.mark_jump()?;
    scene.edit(plan)?;
    stay(scene, call.ends().1)
}

pub(super) fn mark(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let name = call.argument.parse().ok().filter(char::is_ascii_alphabetic);
    let q = lines::first_non_blank(&scene.cx()?, call.ends().1);
    scene.mark([name.ok_or("name the mark with one letter")?], [q]);
    Ok(Next::Nothing)
}

pub(super) fn unmark(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let names = match call.argument {
        "" if call.is_forced => "a-z",
        "" => return Err("name the marks to delete, as in a b or a-z".into()),
        names => names,
    };
    let names: Vec<char> = names.chars().collect();
    let ranges = names
        .windows(3)
        .filter(|it| it[1] == '-')
        .flat_map(|it| it[0]..it[2]);
    for name in ranges.chain(names.iter().copied()) {
        scene.memory.marks.remove(scene.ws, scene.view, name);
    }
    Ok(Next::Nothing)
}
