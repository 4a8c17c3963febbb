//! The arguments of a command, with its addresses resolved.

use std::ops::RangeInclusive;

use apex_commands::exec::Invocation;
use apex_editing::Context;
use apex_editing::vi::lines;
use apex_editing::vi::operator::Regions;
use apex_editing::vi::region::Region;
use apex_replica::text::Span;

use super::line::{self, Address, Base};
use crate::app::failure::{Failure, Result};
use crate::app::input::queue::Step;
use crate::app::vim::quickfix::ListKind;
use crate::app::vim::scene::{Next, Scene, context};
use crate::app::vim::window;
use crate::input::Input;
use crate::input::vim::command::{Command, Verb, Way};

#[derive(Debug)]
pub(super) struct Call<'a> {
    /// The numbers, from 1, of the range's first and last lines. 0 is before the first line.
    pub(super) range: Option<(u64, u64)>,
    /// How many addresses were written. A count is one more.
    pub(super) address_count: usize,
    /// The lines to act on, from 0 and in order. The default is the cursor's.
    pub(super) lines: Vec<RangeInclusive<u64>>,
    /// The number of a command that takes one in place of a range.
    pub(super) count: Option<u64>,
    pub(super) is_forced: bool,
    pub(super) is_vertical: bool,
    /// The list that a command on locations uses.
    pub(super) list_kind: ListKind,
    pub(super) argument: &'a str,
    /// The absolute paths that the argument names.
    pub(super) files: Vec<String>,
    /// The `+COMMAND` to run in the file that is opened.
    pub(super) start: Option<Step>,
}

impl Call<'_> {
    pub(super) fn regions(&self, cx: &Context<'_>) -> Regions {
        let regions = self
            .lines
            .iter()
            .map(|lines| Region::of_lines(cx, lines.clone()));
        Regions::new(regions.collect(), self.lines.len().saturating_sub(1))
    }

    /// Returns the first and last of the lines.
    pub(super) fn ends(&self) -> (u64, u64) {
        let first = self.lines.first().map_or(0, |it| *it.start());
        (first, self.lines.last().map_or(first, |it| *it.end()))
    }

    /// Returns the lines with their endings.
    pub(super) fn span(&self, cx: &Context<'_>) -> Span {
        let (first, last) = self.ends();
        lines::span(cx.text(), first, last)
    }

    /// Returns the lines without the last one's ending.
    pub(super) fn content(&self, cx: &Context<'_>) -> Span {
        let text = cx.text();
        let (first, last) = self.ends();
        Span::new(
            lines::content(text, first).q0,
            lines::content(text, last).q1,
        )
    }

    /// Makes the whole text the default range.
    pub(super) fn or_whole(&mut self, cx: &Context<'_>) {
        if self.range.is_none() {
            self.lines = vec![0..=lines::last(cx.text())];
        }
    }

    /// Reads a count, which replaces the lines by that many from the last one on.
    pub(super) fn take_count(&mut self, cx: &Context<'_>, text: &str) -> Result {
        match line::number(text.trim()) {
            (None, "") => {}
            (Some(count @ 1..), "") => {
                self.address_count += 1;
                let first = self.ends().1;
                self.lines =
                    vec![first..=first.saturating_add(count - 1).min(lines::last(cx.text()))];
            }
            _ => return Err(format!("unexpected text: {}", text.trim()).into()),
        }
        Ok(())
    }
}

/// Returns the numbers, from 1, of the last two addresses. They may be past the end.
pub(super) fn resolve(scene: &mut Scene<'_>, range: &[Address]) -> Result<Option<(u64, u64)>> {
    let cx = context(scene.ws, scene.view, scene.state)?;
    let text = cx.text();
    let mut current = lines::number(text, cx.selections().primary().head) + 1;
    let mut found: Option<(u64, u64)> = None;
    for address in range {
        let mut base = match &address.base {
            Base::Current => current,
            Base::Last => lines::last(text) + 1,
            Base::Number(number) => *number,
            Base::Mark(name) => lines::number(text, scene.marked(*name)?) + 1,
            Base::Search(way, query) => {
                let pattern = scene.search.use_query(scene.ws, query, None)?;
                let line = lines::content(text, current.saturating_sub(1));
                let found = match (current, way) {
                    (0, Way::Forward) => pattern.first(text, Span::new(0, text.len())),
                    _ => {
                        pattern.beside(text, Span::new(line.q0, line.q1 + 1), *way == Way::Forward)
                    }
                };
                let found = found?
                    .ok_or_else(|| Failure::Miss(format!("no match for {}", pattern.query)))?;
                lines::number(text, found.q0) + 1
            }
        };
        // The offset of a range's end counts from the end of a closed fold.
        if found.is_some() && address.offset != 0 && (1..=lines::last(text)).contains(&base) {
            base = window::fold_end(scene.ws, scene.view, &cx, base - 1) + 1;
        }
        let number = base
            .checked_add_signed(address.offset)
            .ok_or("the range is outside the text")?;
        current = if address.is_origin { number } else { current };
        found = Some((found.map_or(number, |(_, previous)| previous), number));
    }
    Ok(found)
}

/// Returns the work of playing inputs.
#[expect(
    clippy::unnecessary_wraps,
    reason = "it ends the functions of commands"
)]
pub(super) fn play<const N: usize>(steps: [Step; N]) -> Result<Next> {
    Ok(Next::Play(steps.into()))
}

/// Returns the step that runs an apex command.
pub(super) fn apex(line: impl Into<String>) -> Step {
    Step::Input(Input::command(line.into().trim().to_owned()))
}

/// Returns the step that runs a command line of vim keys.
pub(super) fn ex(line: &str) -> Step {
    Command::from(Verb::Ex(line.into())).into()
}

/// Shows a listing in the output panel.
pub(super) fn print(scene: &mut Scene<'_>, text: String, if_empty: &str) -> Result<Next> {
    if text.is_empty() {
        scene.ws.info(if_empty);
        return Ok(Next::Nothing);
    }
    let directory = scene.ws.directory(scene.view);
    play([Step::Run(Invocation::Print { directory, text })])
}
