//! The argument list, and the commands that run another in many files.

use apex_core::exec::{Invocation, path};
use apex_core::ids::ViewId;
use apex_core::model::entry::BufferKind;
use apex_core::text::name;

use super::call::{Call, play};
use super::line::{Line, is_among};
use super::{files, substitute};
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};
use crate::input::Input;
use crate::input::vim::command::{Act, Command, Way};

const EMPTY: &str = "the argument list is empty; fill it with :args FILES";

/// Shows the list, or has the shell expand the names for it.
pub(super) fn set(scene: &mut Scene<'_>, call: &Call<'_>, is_adding: bool) -> Result<Next> {
    let names = match call.argument {
        "" if is_adding => "%",
        "" => return show(scene),
        names => names,
    };
    if names.contains(['*', '?', '[', '`', '$', '\\']) {
        let take = Command::from(Act::TakeArguments { is_adding });
        return play([
            files::capture(scene, &format!("ls -dp -- {names} 2>/dev/null || true"))?,
            take.into(),
        ]);
    }
    let paths = name::split(names)
        .map(|it| files::file(scene, &it))
        .collect::<Result<_>>()?;
    replace(scene, paths, is_adding)
}

/// Takes the files that the shell has listed.
pub(crate) fn take(scene: &mut Scene<'_>, is_adding: bool) -> Result<Next> {
    let listing = std::mem::take(&mut scene.memory.captured);
    let directory = scene.ws.start_directory();
    let names = listing.lines().filter(|it| !it.ends_with('/'));
    replace(
        scene,
        names.map(|it| path::join(&directory, it)).collect(),
        is_adding,
    )
}

fn replace(scene: &mut Scene<'_>, paths: Vec<String>, is_adding: bool) -> Result<Next> {
    if paths.is_empty() {
        return miss("no file has such a name");
    }
    let list = &mut scene.memory.arguments.paths;
    if is_adding {
        list.retain(|it| !paths.contains(it));
        list.extend(paths);
        return show(scene);
    }
    *list = paths;
    visit(scene, 0)
}

fn show(scene: &mut Scene<'_>) -> Result<Next> {
    let current = current(scene);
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

/// Returns the index of the focused file, or else of the argument that was visited last.
fn current(scene: &Scene<'_>) -> usize {
    let list = &scene.memory.arguments;
    let name = scene.ws.buffer(scene.view).map_or("", |it| it.name());
    let mut indices = [list.index].into_iter().chain(0..list.paths.len());
    indices
        .find(|it| list.paths.get(*it).is_some_and(|it| it == name))
        .unwrap_or(list.index)
}

/// Goes to the next or the previous argument. Without several, any open file counts.
pub(super) fn step(scene: &mut Scene<'_>, call: &Call<'_>, way: Way) -> Result<Next> {
    let count = scene.memory.arguments.paths.len();
    match (way, current(scene)) {
        (Way::Forward, _) if !call.argument.is_empty() => set(scene, call, false),
        (Way::Forward, _) if count < 2 => play([Step::Input(Input::action("next-window"))]),
        (Way::Back, _) if count < 2 => play([Step::Input(Input::action("previous-window"))]),
        (Way::Forward, index) if index + 1 >= count => miss("this is the last file of :args"),
        (Way::Back, 0) => miss("this is the first file of :args"),
        (Way::Forward, index) => visit(scene, index + 1),
        (Way::Back, index) => visit(scene, index - 1),
    }
}

/// Goes to an argument, or to the last if there are fewer.
pub(super) fn visit(scene: &mut Scene<'_>, index: usize) -> Result<Next> {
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
    let list = &scene.memory.arguments;
    if list.paths.is_empty() {
        return miss(EMPTY);
    }
    in_files(call, list.paths.iter().map(|it| open(it, list.is_private)))
}

/// Runs a command in the open files of this UI's project.
pub(super) fn in_open_files(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let ws = &*scene.ws;
    let mut paths = Vec::new();
    for (window, _) in ws.state().windows() {
        if let Some(file) = ws.buffer(ViewId::Body(window))
            && file.kind() == BufferKind::File
            && file.name().starts_with('/')
            && !ws.is_elsewhere(window)
            && !paths.contains(&file.name())
        {
            paths.push(file.name());
        }
    }
    in_files(call, paths.into_iter().map(|it| open(it, false)))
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
    Ok(files::ex(call.argument))
}
