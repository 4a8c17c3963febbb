//! The argument list, and the commands that run another in many files.

use apex_core::exec::Invocation;

use super::call::{Call, ex, play};
use super::line::{Line, is_among};
use super::{substitute, windows};
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};
use crate::input::vim::command::Way;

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
    let at = list.paths.len().min(list.index + 1);
    list.paths.splice(at..at, call.files.drain(..));
    show(scene)
}

fn show(scene: &mut Scene<'_>) -> Result<Next> {
    let current = scene.memory.arguments.index;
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
    match list.index.checked_add_signed(distance) {
        _ if list.paths.len() < 2 => miss(":args has no other file; :bn goes to the next open one"),
        Some(index) if index < list.paths.len() => visit(scene, index),
        Some(_) => miss("there is no file so far on in :args"),
        None => miss("there is no file so far back in :args"),
    }
}

/// Goes to an argument, or to the last if there are fewer.
pub(super) fn visit(scene: &mut Scene<'_>, index: usize) -> Result<Next> {
    scene.memory.buffers.is_opening = true;
    let list = &mut scene.memory.arguments;
    list.index = index.min(list.paths.len().checked_sub(1).ok_or(EMPTY)?);
    play([open(&list.paths[list.index], list.is_private)])
}

fn open(path: &str, is_private: bool) -> Step {
    Step::Run(Invocation::Open {
        path: path.into(),
        address: String::new(),
        placement: None,
        is_private,
    })
}

pub(super) fn in_each(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let list = &mut scene.memory.arguments;
    let Some(last) = list.paths.len().checked_sub(1) else {
        return miss(EMPTY);
    };
    let next = in_files(call, list.paths.iter().map(|it| open(it, list.is_private)))?;
    list.index = last;
    Ok(next)
}

/// Runs a command in the open files of this UI's project.
pub(super) fn in_open_files(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let paths = windows::listed(scene);
    in_files(call, paths.iter().map(|it| open(it, false)))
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
