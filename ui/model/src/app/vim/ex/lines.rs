//! The commands that edit whole lines.

use apex_core::editing::clip::{Clip, Shape};
use apex_core::editing::vi::lines;
use apex_core::editing::vi::operator::{self, Put, Side};
use apex_core::editing::{Context, Plan, Selections};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::call::{self, Call};
use super::line;
use crate::app::failure::{Failure, Result};
use crate::app::vim::registers::{self, UNNAMED};
use crate::app::vim::scene::{Next, Scene};
use crate::app::vim::{marks, operate};
use crate::input::vim::command::Way;

/// Runs a line that has only a range.
pub(super) fn go(scene: &mut Scene<'_>, line: u64) -> Result<Next> {
    scene.mark([marks::PREVIOUS], [scene.cursor()?]);
    stay(scene, line)
}

/// Ends a command with the cursor on a line's text.
pub(super) fn stay(scene: &mut Scene<'_>, line: u64) -> Result<Next> {
    let to = lines::first_non_blank(&scene.cx()?, line);
    scene.go(Span::at(to).into());
    Ok(Next::Nothing)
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
    let cx = scene.cx()?;
    let regions = call.regions(&cx);
    let plan = single(operator::delete(&cx, &regions));
    operate::remove(scene, &regions, plan, register).map(|()| Next::Nothing)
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
    let clip = scene.register(call.argument.chars().next().unwrap_or(UNNAMED))?;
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
    insert(scene, after, text)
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
    plan.splices.sort_by_key(|splice| splice.at);
    plan.kept_lines.push((first..last + 1, top));
    let carried = marks_in(scene, call.content(&cx));
    scene.edit(plan)?;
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
    if first == last && call.address_count > 1 {
        return stay(scene, first);
    }
    let plan = operator::join(&cx, &call.regions(&cx), !call.is_forced).ok_or(Failure::Evident)?;
    scene.edit(plan)?;
    stay(scene, first)
}

pub(super) fn shift(scene: &mut Scene<'_>, call: &mut Call<'_>, way: Way) -> Result<Next> {
    let cx = scene.cx()?;
    let rest = call.argument.trim_start_matches(['<', '>']);
    let levels = 1 + (call.argument.len() - rest.len()) as u64;
    call.take_count(&cx, rest)?;
    let plan = single(operator::shift(&cx, &call.regions(&cx), way.signed(levels)));
    scene.edit(plan)?;
    stay(scene, call.ends().1)
}

/// Sorts by the characters' codes. The flags ignore case, use the first number, and drop repeats.
pub(super) fn sort(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let cx = scene.cx()?;
    let flags = call.argument;
    if flags.contains(|c| !"inu ".contains(c)) {
        return Err(format!("sort {flags}: only the flags i, n and u are supported").into());
    }
    call.or_whole(&cx);
    let text = cx.text();
    let (first, last) = call.ends();
    let at = call.content(&cx);
    let mut all: Vec<String> = (first..=last)
        .map(|it| text.slice(lines::content(text, it)))
        .collect();
    let folded = |line: &String| {
        if flags.contains('i') {
            line.to_lowercase()
        } else {
            line.clone()
        }
    };
    match flags.contains('n') {
        true => all.sort_by_cached_key(|line| first_number(line)),
        false => all.sort_by_cached_key(folded),
    }
    if call.is_forced {
        all.reverse();
    }
    all.dedup_by(|a, b| flags.contains('u') && folded(a) == folded(b));
    let sorted = all.join(text.line_ending_at(at.q0).map_or("\n", |it| it.as_str()));
    // With one splice, marks keep their line numbers, as in vim.
    let splices = (sorted != text.slice(at)).then(|| Splice::new(at, sorted));
    scene.edit(Plan::new(Vec::from_iter(splices), Span::at(at.q0).into()))?;
    stay(scene, first)
}

fn first_number(line: &str) -> Option<i128> {
    let start = line.find(|c: char| c.is_ascii_digit())?;
    let number = i128::from(line::number(&line[start..]).0?);
    Some(if line[..start].ends_with('-') {
        -number
    } else {
        number
    })
}
