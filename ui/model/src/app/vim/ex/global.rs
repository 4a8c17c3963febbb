//! `:global` marks lines, and runs a command on each one that still exists. `:normal` goes by
//! line numbers instead, as in vim.

use std::ops::RangeInclusive;

use apex_editing::vi::lines;
use apex_replica::text::Span;

use super::call::{Call, play};
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::overlay::search::vim::split;
use crate::app::vim::marked::{Line, MarkedLines};
use crate::app::vim::scene::{Marked, Next, Scene};
use crate::input::vim::command::{Act, Command};
use crate::input::vim::notation;
use crate::input::vim::word::{Token, Word};

/// The most lines that steps are played on.
const LINE_COUNT_MAX: usize = 100_000;

/// Returns the pattern and the command in the argument of `:global`.
pub(super) fn read(argument: &str) -> Option<(String, &str)> {
    let mut chars = argument.chars();
    let delimiter = chars.next().filter(char::is_ascii_punctuation)?;
    let (query, command) = split(chars.as_str(), delimiter, true);
    Some((query, command.unwrap_or_default()))
}

/// Returns the lines that `:global` selects, and its command. Within another `:global`, it tests
/// only the current line.
pub(super) fn select<'a>(
    scene: &mut Scene<'_>,
    call: &mut Call<'a>,
    is_inverted: bool,
) -> Result<(Vec<RangeInclusive<u64>>, &'a str)> {
    let (query, command) =
        read(call.argument).ok_or("write a pattern and a command, as in g/old/d")?;
    let pattern = scene.search.use_query(scene.ws, &query, None)?;
    if let Some(last) = &mut scene.memory.substitution {
        last.query.clone_from(&pattern.query);
    }
    let cx = scene.cx()?;
    call.or_whole(&cx);
    let is_nested = scene.memory.marked.is_some();
    if is_nested {
        if call.ends() != (0, lines::last(cx.text())) {
            return Err("a :global within another takes no range; remove it".into());
        }
        let current = lines::number(cx.text(), cx.selections().primary().head);
        call.lines = vec![current..=current];
    }
    let text = cx.text();
    let (first, last) = call.ends();
    let found = pattern.starting_in(text, call.content(&cx), usize::MAX)?;
    let mut found = found.iter().map(|it| text.line_of(it.q0)).peekable();
    let mut selected: Vec<RangeInclusive<u64>> = Vec::new();
    for line in first..=last {
        let has_match = std::iter::from_fn(|| found.next_if_eq(&line)).count() > 0;
        if has_match != is_inverted {
            let above = selected.pop_if(|above| above.end() + 1 == line);
            selected.push(above.map_or(line, |above| *above.start())..=line);
        }
    }
    match selected.is_empty() && !is_nested {
        true => miss(format!("no line is selected by {}", pattern.query)),
        false => Ok((selected, command)),
    }
}

/// Marks lines, and begins to play a step on each.
pub(super) fn begin(
    scene: &mut Scene<'_>,
    lines: &[RangeInclusive<u64>],
    step: Step,
) -> Result<Next> {
    if scene.memory.marked.is_some() {
        return play([step]);
    }
    scene.mark_jump()?;
    let cx = scene.cx()?;
    let spans: Vec<Span> = numbers(lines)?
        .map(|line| lines::span(cx.text(), line, line))
        .collect();
    let buffer = scene
        .ws
        .state()
        .buffer_of(scene.view)
        .ok_or(Failure::Evident)?;
    let marked = Marked {
        view: scene.view,
        lines: MarkedLines::new(scene.ws.node().revision(buffer), spans),
        step,
    };
    scene.memory.marked = Some(marked);
    next(scene)
}

/// Goes to the next marked line, and plays the step there. Keys that fail end only that line's.
pub(crate) fn next(scene: &mut Scene<'_>) -> Result<Next> {
    let Some(mut marked) = scene
        .memory
        .marked
        .take()
        .filter(|it| it.view == scene.view)
    else {
        return Ok(Next::Nothing);
    };
    marked.lines.update(scene.ws.node());
    let cx = scene.cx()?;
    let line_start = |q| lines::around(cx.text(), q).q0;
    // A line that has been deleted, or joined to the one before, has no start any more.
    let exists = |&Line { span, start }: &Line| {
        let starts = [span.q0, start];
        (!span.is_empty() || cx.text().is_empty()) && starts.contains(&line_start(span.q0))
    };
    let Some(line) = std::iter::from_fn(|| marked.lines.next_if(|_| true)).find(exists) else {
        return Ok(Next::Nothing);
    };
    scene.go(Span::at(line_start(line.span.q0)).into());
    let step = marked.step.clone();
    scene.memory.marked = Some(marked);
    play([
        step,
        Step::Barrier,
        Command::from(Act::NextMarkedLine).into(),
    ])
}

pub(super) fn normal(_: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let is_mapped = !call.is_forced;
    let keys = call.argument.chars().map(notation::of_character);
    let keys = keys.map(|key| Step::NormalKey { key, is_mapped });
    // An incomplete command is cancelled, and typing is ended.
    let end = [Step::Barrier, Step::Input(Token::Word(Word::Reset).into())];
    let all = Step::Repeat(keys.chain(end).collect(), 1);
    if call.range.is_none() {
        return play([all]);
    }
    let on_line = |line| [Command::from(Act::StartOfLine(line)).into(), all.clone()];
    Ok(Next::Play(
        numbers(&call.lines)?.flat_map(on_line).collect(),
    ))
}

fn numbers(lines: &[RangeInclusive<u64>]) -> Result<impl Iterator<Item = u64>> {
    let all = lines.iter().cloned().flatten();
    if all.clone().count() > LINE_COUNT_MAX {
        return Err(format!("over {LINE_COUNT_MAX} lines; name fewer, or use :s or Edit").into());
    }
    Ok(all)
}
