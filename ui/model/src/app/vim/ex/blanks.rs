//! The commands that change only blanks: `:left`, `:center`, `:right` and `:retab`.

use apex_editing::Context;
use apex_editing::conversion::Literals;
use apex_editing::vi::lines;
use apex_replica::plan::Plan;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::call::{Call, apex, play};
use super::lines::stay;
use crate::app::failure::{Failure, Result};
use crate::app::vim::scene::{Next, Scene};

const WIDTH_DEFAULT: u64 = 80;

pub(super) fn left(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let margin = columns(call)?.unwrap_or(0);
    set_margins(scene, call, |_| Some(margin))
}

/// Indents each line by the width that it leaves free, divided by `divisor`.
pub(super) fn align(scene: &mut Scene<'_>, call: &Call<'_>, divisor: u64) -> Result<Next> {
    let width = columns(call)?
        .filter(|it| *it > 0)
        .or(scene.memory.text_width);
    let width = width.unwrap_or(WIDTH_DEFAULT);
    set_margins(scene, call, |used| {
        (used > 0).then(|| width.saturating_sub(used) / divisor)
    })
}

/// `margin` gets the width of a line's text.
fn set_margins(
    scene: &mut Scene<'_>,
    call: &Call<'_>,
    margin: impl Fn(u64) -> Option<u64>,
) -> Result<Next> {
    let cx = scene.cx()?;
    let text = cx.text();
    let stop = tab_stop(scene)?;
    let splices = call.lines.iter().cloned().flatten().filter_map(|line| {
        let content = lines::content(text, line);
        let old = Span::new(content.q0, lines::indent_end(text, line));
        let new = margin(lines::column(&cx, content.q1) - lines::column(&cx, old.q1))?;
        refill(&cx, old, new, stop)
    });
    let line = lines::number(text, scene.cursor()?);
    scene.edit(Plan::following(splices.collect(), cx.selections()))?;
    stay(scene, line)
}

/// Rewrites the runs of blanks that have a tab, or with `!` all, in the file's style. Those in
/// strings stay.
pub(super) fn retab(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let cx = scene.cx()?;
    let text = cx.text();
    let new_stop = columns(call)?.filter(|it| *it > 0);
    let stop = tab_stop(scene)?.map(|old| new_stop.unwrap_or(old));
    call.or_whole(&cx);
    let span = call.span(&cx);
    let literals = Literals::of(&cx)?;

    let mut start = span.q0;
    let mut splices = Vec::new();
    for run in text.slice(span).split(|c| c != ' ' && c != '\t') {
        let old = Span::new(start, start + run.len() as u64);
        let is_wanted = run.contains('\t') || call.is_forced && run.len() > 1;
        if is_wanted && !literals.contains(old.q0) {
            splices.extend(refill(&cx, old, lines::column(&cx, old.q1), stop));
        }
        start = old.q1 + 1;
    }
    scene.edit(Plan::following(splices, cx.selections()))?;
    new_stop.map_or(Ok(Next::Nothing), |it| play([apex(format!("Tab {it}"))]))
}

fn columns(call: &Call<'_>) -> Result<Option<u64>> {
    match call.argument.parse::<u8>() {
        Ok(count) => Ok(Some(count.into())),
        Err(_) if call.argument.is_empty() => Ok(None),
        Err(_) => Err(format!("{} is not a number of columns up to 255", call.argument).into()),
    }
}

/// Returns the distance between tab stops, if the file is indented with tabs.
fn tab_stop(scene: &Scene<'_>) -> Result<Option<u64>> {
    let buffer = scene.ws.buffer(scene.view).ok_or(Failure::Evident)?;
    let settings = BufferSettings::new(scene.ws.state(), buffer);
    Ok((indent::unit(&settings) == Indent::Tab).then(|| indent::tab_stop(&settings).into()))
}

/// Returns the splice after which some blanks reach the column `to`, unless they do so already.
fn refill(cx: &Context<'_>, old: Span, to: u64, stop: Option<u64>) -> Option<Splice> {
    let from = lines::column(cx, old.q0);
    let (tabs, spaces) = match stop {
        Some(stop) if from / stop < to / stop => (to / stop - from / stop, to % stop),
        _ => (0, to - from),
    };
    let new: String = (0..tabs)
        .map(|_| '\t')
        .chain((0..spaces).map(|_| ' '))
        .collect();
    (new != cx.text().slice(old)).then(|| Splice::new(old, new))
}
