//! The argument list, and the commands that run another in many files.

use super::call::{Call, ex, play};
use super::line::{Line, is_among};
use super::panes::opening;
use super::{substitute, windows};
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};
use crate::input::vim::command::{Arrival, Way};

const EMPTY: &str = "the argument list is empty; fill it with :args FILES";

/// Shows the list, or replaces it.
pub(super) fn set(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.files.is_empty() {
        return show(scene);
    }
    scene.memory.buffers.add(&call.files);
    scene.memory.arguments.paths = std::mem::take(&mut call.files);
    visit(scene, 0)
}

/// Adds files after the current argument.
pub(super) fn add(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.files.is_empty() {
        return play([ex("argadd %")]);
    }
    scene.memory.buffers.add(&call.files);
    let list = &mut scene.memory.arguments;
    let current = &mut scene.memory.buffers.pane.argument;
    let at = list.paths.len().min(*current + 1);
    // A pane stays past the end of a list that another has shortened.
    if (1..=*current).contains(&at) {
        *current += call.files.len();
    }
    list.paths.splice(at..at, call.files.drain(..));
    show(scene)
}

fn show(scene: &mut Scene<'_>) -> Result<Next> {
    let current = scene.memory.buffers.pane.argument;
    let paths = scene
        .memory
        .arguments
        .paths
        .iter()
        .map(|it| scene.ws.relative(it));
    let names: Vec<_> = paths
        .enumerate()
        .map(|(index, name)| {
            if index == current {
                format!("[{name}]")
            } else {
                name
            }
        })
        .collect();
    if names.is_empty() {
        return miss(EMPTY);
    }
    scene.ws.info(names.join(" "));
    Ok(Next::Nothing)
}

/// Goes to a later or an earlier argument.
pub(super) fn step(scene: &mut Scene<'_>, call: &mut Call<'_>, way: Way) -> Result<Next> {
    if !call.files.is_empty() {
        return set(scene, call);
    }
    let list = &scene.memory.arguments;
    let distance = isize::try_from(way.signed(call.count.unwrap_or(1))).unwrap_or(isize::MAX);
    match scene
        .memory
        .buffers
        .pane
        .argument
        .checked_add_signed(distance)
    {
        _ if list.paths.len() < 2 => miss(":args has no other file; :bn goes to the next open one"),
        Some(index) if index < list.paths.len() || way == Way::Back => visit(scene, index),
        Some(_) => miss("there is no file so far on in :args"),
        None => miss("there is no file so far back in :args"),
    }
}

/// Runs `:argument`.
pub(super) fn go_to(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let current = scene.memory.buffers.pane.argument;
    match call
        .count
        .map_or(Ok(current), |count| usize::try_from(count - 1))
    {
        Ok(index) if index < scene.memory.arguments.paths.len() => visit(scene, index),
        _ => miss("there is no file so far on in :args"),
    }
}

/// Goes to an argument, or to the last if there are fewer.
pub(super) fn visit(scene: &mut Scene<'_>, index: usize) -> Result<Next> {
    let paths = &scene.memory.arguments.paths;
    let index = index.min(paths.len().checked_sub(1).ok_or(EMPTY)?);
    scene.memory.buffers.pane.argument = index;
    play([opening(paths[index].clone(), Arrival::Edit)])
}

pub(super) fn in_each(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let paths = &scene.memory.arguments.paths;
    let Some(first) = paths.first() else {
        return miss(EMPTY);
    };
    // As in vim, the cursor keeps its column if it is there already.
    let is_there = scene.memory.buffers.pane.argument == 0
        && scene.body().is_some_and(|(_, own)| own.name() == first);
    let start = ex(if is_there { "" } else { "first" });
    let rest = (2..=paths.len()).map(|number| ex(&format!("argument {number}")));
    in_files(call, [start].into_iter().chain(rest))
}

/// Runs a command in the open files.
pub(super) fn in_open_files(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let paths = windows::listed(scene);
    in_files(
        call,
        paths.into_iter().map(|path| opening(path, Arrival::Buffer)),
    )
}

pub(super) fn in_panes(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    in_files(call, windows::each_pane(scene).into_iter())
}

/// A failure ends only that file's steps.
fn in_files(call: &Call<'_>, openings: impl Iterator<Item = Step>) -> Result<Next> {
    let step = repeated(call)?;
    Ok(Next::Play(
        openings
            .flat_map(|open| [open, step.clone(), Step::Barrier])
            .collect(),
    ))
}

/// Returns the command that a call asks to run in many places.
pub(super) fn repeated(call: &Call<'_>) -> Result<Step> {
    let line = Line::parse(call.argument)?;
    if call.argument.is_empty() || call.range.is_some() {
        return Err("name a command with its range, as in :bufdo %s/old/new/".into());
    }
    if is_among(line.name, "s[ubstitute]") && substitute::asks(line.rest) {
        return Err("the flag c works in one file at a time; remove it".into());
    }
    Ok(ex(call.argument))
}
