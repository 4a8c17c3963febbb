//! Passes each verb to the function that carries it out.

use apex_editing::vi::lines;
use apex_editing::vi::region::Region;
use apex_replica::text::Span;

use super::recorder::Recorder;
use super::registers::LAST_LINE;
use super::scene::{Next, Scene};
use super::{ex, insert, moves, operate, selecting, window};
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::sync::awaited;
use crate::app::windows;
use crate::input::Input;
use crate::input::vim::command::{Act, Command, Move, Operator, Target, Verb, Way};
use crate::input::vim::word::Token;

/// Runs a command. A verb that has more steps to play returns them.
pub(super) fn dispatch(
    scene: &mut Scene<'_>,
    recorder: &mut Recorder,
    command: &Command,
) -> Result<Next> {
    let character = command.character.ok_or(Failure::Evident);
    let count = command.count.unwrap_or(1);
    match command.verb {
        Verb::Move(to) => return moves::go(scene, to, command),
        Verb::Operate(operator, target) => return operate::run(scene, (operator, target), command),
        Verb::Ex(ref line) => return scene.leave_visual().and_then(|()| ex::run(scene, line)),
        Verb::Select(object) => moves::select(scene, object, count)?,
        Verb::Act(Act::InInsert(typing)) => return insert::run(scene, typing, command),
        Verb::Act(Act::NextMarkedLine) => return ex::next_marked_line(scene),
        Verb::Capture(ref line, input) => return Ok(Next::Capture(line.clone(), input)),
        Verb::Act(Act::AtLocation) => return Ok(ex::at_location(scene)),
        Verb::Act(Act::FindFile(jump)) => return ex::find_file(scene, jump),
        Verb::Act(Act::ShowFile(jump)) => return ex::show_file(scene, jump),
        Verb::Act(Act::Tab(way)) => return ex::tab_key(way, command.count),
        Verb::Act(Act::ListMatches) => return ex::list_matches(scene),
        Verb::Act(Act::ShowLocation) => return Ok(ex::show_location(scene)),
        Verb::Act(Act::Miss(message)) => return miss(message),
        Verb::Open(ref path, arrival) => return ex::open(scene, path, arrival),
        Verb::Act(Act::Arrive(arrival)) => ex::arrive(scene, arrival)?,
        Verb::Act(Act::AfterRead {
            above,
            below,
            was_empty,
        }) => ex::after_read(scene, above, below, was_empty)?,
        Verb::Act(Act::TakeNames) => ex::take_names(scene),
        Verb::Act(Act::Focus(window)) => match scene.ws.state().window(window) {
            Some(_) => windows::show(scene.ws, window),
            None => return miss("that window has been closed"),
        },
        Verb::Act(Act::RestoreLine) => match scene.memory.changes.take_line(scene.ws, scene.view) {
            Some(plan) => scene.edit(plan)?,
            None => return miss("there is no changed line to restore"),
        },
        Verb::Act(Act::History(way)) => return Ok(step_history(scene, way, count)),
        Verb::Act(Act::Travel(way)) => return ex::travel(scene, way, &count.to_string()),
        Verb::Act(Act::Repeat) => return repeat(scene, command),
        Verb::Act(Act::Play) => return play(scene, recorder, character?, count),
        Verb::Act(Act::CommandLine) => return prompt(scene, command.count),
        Verb::Act(Act::Insert(entrance)) => insert::enter(scene, entrance, command)?,
        Verb::Act(Act::Visual(shape)) => selecting::toggle(scene, shape, count)?,
        Verb::Act(Act::Reselect) => selecting::reselect(scene)?,
        Verb::Act(Act::SwapEnds { keeps_lines }) => selecting::swap_ends(scene, keeps_lines)?,
        Verb::Act(Act::Escape) => selecting::escape(scene)?,
        Verb::Act(Act::Record) => match command.character {
            Some(name) => recorder.start(name)?,
            None => recorder.finish(&mut scene.memory.registers)?,
        },
        Verb::Act(Act::SetMark) => match character? {
            name if name.is_ascii_alphabetic() || "'`[]<>".contains(name) => {
                scene.mark([name], [scene.cursor()?]);
            }
            name => return Err(format!("cannot set the mark {name}; use a letter").into()),
        },
        Verb::Act(Act::Align(edge)) => {
            let q = scene.cursor()?;
            window::align(scene.ws, scene.view, q, edge);
        }
        Verb::Act(Act::StartOfLine(line)) => {
            let start = lines::content(scene.cx()?.text(), line).q0;
            scene.go(Span::at(start).into());
        }
        Verb::Act(Act::Describe) => describe(scene)?,
        Verb::Act(Act::Abort) => awaited::fail(scene.ws),
    }
    Ok(Next::Nothing)
}

/// Undoes or redoes `count` commands.
fn step_history(scene: &mut Scene<'_>, way: Way, count: u64) -> Next {
    if count > 1 {
        let one = Command::from(Act::History(way)).into();
        return Next::Play(vec![Step::Repeat([one].into(), count)]);
    }

    // vim counts some commands that changed nothing, which the buffer's history lacks.
    if scene.memory.empty_steps.step(scene.ws, scene.view, way) {
        return Next::Nothing;
    }

    let name = match way {
        Way::Back => "Undo",
        Way::Forward => "Redo",
    };
    Next::Play(vec![Step::Input(Input::command(name))])
}

/// Plays the last change again, with a new count if one is given.
fn repeat(scene: &mut Scene<'_>, command: &Command) -> Result<Next> {
    scene.memory.destination = None;
    let mut steps = scene.memory.last_change.clone();
    let Some(Step::Input(Input::Vim(first))) = steps.first_mut() else {
        return miss("there is no change to repeat");
    };

    if let Token::Command(first) = &mut first.0 {
        // A change that was made in Visual mode has the size of its selection instead of a count.
        let is_sized = matches!(first.verb, Verb::Operate(_, Target::Size(_)));
        if !is_sized && command.count.is_some() {
            first.count = command.count;
        }

        if let Verb::Operate(_, Target::Motion(Move::Searched, _)) = first.verb
            && let Some(search) = scene.memory.repeated_search.clone()
        {
            scene.search.return_to(search);
        }

        // Repeating `"1p` goes through the earlier deletions.
        if let (Verb::Operate(Operator::Put { .. }, _), Some(number @ '1'..='8')) =
            (&first.verb, first.register)
        {
            first.register = (number..).nth(1);
        }
    }
    Ok(Next::Play(steps))
}

/// Plays a register. `@` stands for the one that was played last.
fn play(scene: &mut Scene<'_>, recorder: &mut Recorder, name: char, count: u64) -> Result<Next> {
    let name = match name {
        '@' => recorder
            .last_played
            .ok_or_else(|| Failure::Miss("no macro has been played yet".into()))?,
        name => name.to_ascii_lowercase(),
    };
    let clip = scene.register(name)?;

    recorder.last_played = Some(name);
    scene.memory.is_in_macro = true;
    let steps = match name {
        LAST_LINE => [Command::from(Verb::Ex(clip.text().into())).into()].into(),
        _ => recorder.steps(name, clip.text()),
    };
    Ok(Next::Play(vec![Step::Repeat(steps, count)]))
}

/// Opens the command line, with the range that the selection or the count stands for.
fn prompt(scene: &mut Scene<'_>, count: Option<u64>) -> Result<Next> {
    if let Some(shape) = scene.state.shape() {
        let cx = scene.cx()?;
        let start = Region::selected(&cx, cx.selections().primary(), shape).start();
        scene.leave_visual()?;
        scene.go(Span::at(start).into());
        return Ok(Next::Prompt("'<,'>".into()));
    }

    let range = match count {
        None => String::new(),
        Some(1) => ".".into(),
        Some(count) => format!(".,.+{}", count - 1),
    };
    Ok(Next::Prompt(range))
}

/// Shows the file's name and the cursor's line in the status.
fn describe(scene: &mut Scene<'_>) -> Result {
    let cx = scene.cx()?;
    let (_, buffer, _) = scene.ws.text(scene.view).ok_or(Failure::Evident)?;
    let line = lines::number(cx.text(), cx.selections().primary().head) + 1;
    let name = scene.ws.relative(buffer.name());
    let count = lines::last(cx.text()) + 1;
    let state = if buffer.is_unsaved() { ", unsaved" } else { "" };

    scene
        .ws
        .info(format!("{name}: line {line} of {count}{state}"));
    Ok(())
}
