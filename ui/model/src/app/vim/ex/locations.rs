//! `:grep`, and the commands that run another at each location of the latest list.

use std::collections::BTreeSet;

use apex_core::exec::{Invocation, path};
use apex_core::ids::ViewId;
use apex_core::replica::private::is_private_name;
use apex_core::replica::rewriting::set_scratch_text;
use apex_core::replica::windows::{Placement, scratch_window};
use apex_core::text::name;

use super::call::{Call, apex, play};
use super::{arguments, files};
use crate::app::editor::search::vim::split;
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene, Tour};
use crate::input::vim::command::{Act, Command};

const WINDOW: &str = "+Matches";
const GREP: &str = "grep -rnHI --exclude-dir=.git";
/// This leaves out the files that git ignores.
const GIT_GREP: &str = "git -c core.quotePath=false grep --untracked --no-color --no-full-name -nI";
const FIRST: &str = "NextError restart";

pub(super) fn grep(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let words = call.argument;
    let is_one_phrase =
        words.starts_with('"') && words[1..].find('"') == words.len().checked_sub(2);
    let line = match name::split(words)
        .filter(|it| !matches!(it.as_str(), "-i" | "-w" | "-E" | "-F"))
        .count()
    {
        0 => return Err("name a pattern, as in :grep -w word src".into()),
        2.. if !is_one_phrase => format!("{GREP} {words}"),
        _ => format!(
            "if git rev-parse 2>/dev/null; then {GIT_GREP} {words}; else {GREP} {words}; fi"
        ),
    };
    search(scene, &line)
}

/// Runs grep, for a pattern that means the same there.
pub(super) fn vimgrep(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let (pattern, names) = match call.argument.strip_prefix('/') {
        Some(rest) => {
            let (pattern, rest) = split(rest, '/', true);
            (pattern, rest.map(|it| it.trim_start_matches(['g', 'j'])))
        }
        None => split(call.argument, ' ', true),
    };
    let pattern = Some(pattern.as_str())
        .filter(|it| !it.is_empty())
        .or(scene.search.query());
    let (pattern, names) = pattern
        .zip(names)
        .ok_or("name a pattern and files, as in :vim /word/ *.c")?;
    let mut escapes = pattern
        .split('\\')
        .skip(1)
        .filter_map(|it| it.chars().next());
    if let Some(c) = escapes.find(|c| !"<>()|+?.*[]^$/sSwW".contains(*c)) {
        return Err(format!(r"\{c} is not supported in :vimgrep; use :grep -E").into());
    }
    let pattern = pattern.replace(r"\/", "/").replace('%', r"\%");
    search(
        scene,
        &format!("grep -nHI -d skip -e {} {names}", name::quote(&pattern)),
    )
}

fn search(scene: &Scene<'_>, line: &str) -> Result<Next> {
    // This orders the files, and hides the exit status of a search without matches.
    let line = format!("{line} | sort -s -t: -k1,1");
    play([
        files::capture(scene, &line)?,
        Command::from(Act::ListMatches).into(),
    ])
}

/// Shows the output of grep, apart from private files, and goes to its first match.
pub(crate) fn list_matches(scene: &mut Scene<'_>) -> Result<Next> {
    let ws = &mut *scene.ws;
    ws.require_lead()?;
    let directory = ws.start_directory();
    let output = std::mem::take(&mut scene.memory.captured);
    // A colon follows the name in a match, and a dash in a line of context.
    let is_public = |line: &&str| {
        let mut ends = line
            .match_indices([':', '-'])
            .map(|it| it.0)
            .filter(|it| line[it + 1..].starts_with(|c: char| c.is_ascii_digit()));
        !ends.any(|end| is_private_name(ws.state(), &path::join(&directory, &line[..end])))
    };
    let text: String = output.split_inclusive('\n').filter(is_public).collect();
    let name = path::join(&directory, WINDOW);
    // Without matches, the window must not keep those of an earlier search for `:cdo`.
    let (buffer, window) = scratch_window(ws.node_mut(), &name, Placement::LastColumn)?;
    set_scratch_text(ws.node_mut(), buffer, &text)?;
    if text.is_empty() {
        return miss("grep found no match");
    }
    play([Step::Run(Invocation::Command {
        view: ViewId::Body(window),
        text: FIRST.into(),
    })])
}

pub(super) fn at_each(scene: &mut Scene<'_>, call: &Call<'_>, is_per_file: bool) -> Result<Next> {
    if scene.memory.tour.is_some() {
        return Err(":cdo cannot run within another; remove one".into());
    }
    scene.memory.tour = Some(Tour {
        step: arguments::repeated(call)?,
        files: is_per_file.then(BTreeSet::new),
    });
    play([apex(FIRST), Command::from(Act::AtLocation).into()])
}

/// Plays the step at this location, and goes on to the next. A failure ends only this one's.
pub(crate) fn at_location(scene: &mut Scene<'_>) -> Next {
    let buffer = scene.ws.state().buffer_of(scene.view);
    let Some((tour, buffer)) = scene.memory.tour.as_mut().zip(buffer) else {
        return Next::Nothing;
    };
    let is_due = tour.files.as_mut().is_none_or(|it| it.insert(buffer));
    let mut steps = Vec::from_iter(is_due.then(|| tour.step.clone()));
    steps.extend([
        Step::Barrier,
        apex("NextError list"),
        Command::from(Act::AtLocation).into(),
    ]);
    Next::Play(steps)
}
