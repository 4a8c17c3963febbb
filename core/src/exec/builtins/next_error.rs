//! `NextError` and `PrevError`: walk a window's list of locations, or else the diagnostics.
//!
//! The position in a list is the selection in its window, so it survives a change of UI.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::locate::{self, Found};
use super::look;
use super::open::{self, Target};
use crate::address::user as address;
use crate::decoration::Diagnostic;
use crate::edit::{self, Bias};
use crate::entry::BufferKind;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};
use crate::exec::location::{self, Location};
use crate::ids::ViewId;
use crate::message::extension::{Request, payload};
use crate::text::{Span, Text};

/// How many locations are sent to the daemon at once.
const BATCH_COUNT: usize = 128;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// A list, from its selection.
    List(ViewId),
    /// A list, from its first or last line.
    WholeList(ViewId),
    Diagnostics,
}

/// One step, which tries each source until one has a location.
struct Step {
    view: ViewId,
    is_forward: bool,
    sources: VecDeque<Source>,
}

pub(crate) fn next(cx: &mut Context<'_>, call: &Call) -> Result {
    start(cx, call.view, true)
}

pub(crate) fn previous(cx: &mut Context<'_>, call: &Call) -> Result {
    start(cx, call.view, false)
}

fn start(cx: &mut Context<'_>, view: ViewId, is_forward: bool) -> Result {
    cx.env.require_lead()?;
    let view = cx.env.body(view)?;
    let is_output = cx.env.buffer(view)?.1.kind() == BufferKind::Scratch;
    let output = &cx.runtime.output;
    let current = output.list.as_ref().map(|list| list.view);
    let lists = is_output
        .then_some(view)
        .into_iter()
        .chain(output.fresh(&cx.env))
        .chain(current);
    let mut sources: VecDeque<Source> = lists.map(Source::List).collect();
    sources.push_back(Source::Diagnostics);
    sources.extend(current.map(Source::WholeList));
    sources.push_back(Source::List(view));
    Step {
        view,
        is_forward,
        sources,
    }
    .try_next_source(cx)
}

impl Step {
    fn try_next_source(mut self, cx: &mut Context<'_>) -> Result {
        let Some(source) = self.sources.pop_front() else {
            return Err(Error::hint(
                "no errors or other locations; run Build to get some",
            ));
        };
        self.sources.retain(|other| *other != source);
        let (Source::List(list) | Source::WholeList(list)) = source else {
            return self.try_diagnostics(cx);
        };
        let Ok((_, buffer)) = cx.env.buffer(list) else {
            return self.try_next_source(cx);
        };
        let (text, dot) = (buffer.text(), cx.env.dot(list));
        let screen = cx.env.terminal(list).map(|(_, term)| term.screen());
        let first = text.line_of(screen.unwrap_or_else(|| cx.runtime.output.start(buffer)));
        let (line, end) = (text.line_of(dot.q0), text.line_of(text.len()) + 1);
        let is_unvisited = dot.is_empty() && (dot.q0 == text.len() || screen.is_some());
        let lines = if is_unvisited || source == Source::WholeList(list) {
            first..end
        } else if self.is_forward {
            line + u64::from(!dot.is_empty())..end
        } else {
            0..line
        };
        self.try_lines(cx, list, lines)
    }

    fn try_lines(self, cx: &mut Context<'_>, list: ViewId, mut lines: Range<u64>) -> Result {
        if lines.is_empty() {
            let current = cx
                .runtime
                .output
                .list
                .as_mut()
                .filter(|current| current.view == list);
            if let Some(current) =
                current.filter(|current| !current.is_exhausted && !cx.env.dot(list).is_empty())
            {
                current.is_exhausted = true;
                return Err(Error::hint("no more locations in this list"));
            }
            return self.try_next_source(cx);
        }
        let is_forward = self.is_forward;
        cx.scan(
            list,
            move |buffer| (read_batch(buffer.text(), &mut lines, is_forward), lines),
            move |cx, (batch, rest)| {
                let (starts, locations): (Vec<u64>, _) = batch.into_iter().unzip();
                locate::first(cx, list, locations, move |cx, found| match found {
                    Some(found) => visit(cx, list, starts[found.index], found),
                    None => self.try_lines(cx, list, rest),
                })
            },
        )
    }

    fn try_diagnostics(self, cx: &mut Context<'_>) -> Result {
        cx.ask_extension(Purpose::Open, Request::Diagnostics, move |cx, reply| {
            let all: Vec<Diagnostic> = reply
                .answer
                .and_then(|answer| payload::decode(&answer))
                .unwrap_or_default();
            let here = (cx.env.buffer(self.view)?.1.name(), cx.env.dot(self.view).q0);
            let order = |found: &&Diagnostic| (found.name.as_str(), found.at.q0).cmp(&here);
            let found = if self.is_forward {
                all.iter()
                    .find(|found| order(found).is_gt())
                    .or(all.first())
            } else {
                all.iter()
                    .rfind(|found| order(found).is_lt())
                    .or(all.last())
            };
            let Some(found) = found else {
                return self.try_next_source(cx);
            };
            cx.runtime.output.choose(&cx.env, None);
            cx.status(format!(
                "{}: {}",
                found.severity.name(),
                found.message.lines().next().unwrap_or_default()
            ));
            look::show(
                cx,
                &found.name,
                Target {
                    address: format!("#{}", found.at.q0),
                    ..Target::default()
                },
            )
        })
    }
}

/// Consumes lines until it has a batch of locations, each with the start of its line.
fn read_batch(text: &Text, lines: &mut Range<u64>, is_forward: bool) -> Vec<(u64, Location)> {
    let mut batch = Vec::new();
    while batch.len() < BATCH_COUNT
        && let Some(line) = if is_forward {
            lines.next()
        } else {
            lines.next_back()
        }
    {
        let start = text.line_start(line);
        batch.extend(
            location::listed(text, start)
                .into_iter()
                .map(|found| (start, found)),
        );
    }
    batch
}

/// Selects the line at `q` in a list, and shows the location that it names.
fn visit(cx: &mut Context<'_>, list: ViewId, q: u64, found: Found) -> Result {
    let text = cx.env.buffer(list)?.1.text();
    let line = text.line_content(q.min(text.len()));
    let message = message(text, line);
    cx.runtime.output.choose(&cx.env, Some(list));
    cx.select(list, line)?;
    cx.status(message);
    let path = found.path(cx, list, q)?;
    let shown = look::show(
        cx,
        &path,
        Target {
            awaits_load: true,
            ..Target::default()
        },
    );
    cx.join(move |cx| {
        let Some(view) = cx.env.focus.filter(|_| cx.task().report.error.is_none()) else {
            return Ok(());
        };
        cx.emit(Effect::Uncover(list));
        cx.emit(Effect::Reveal {
            view: list,
            at: Span::at(line.q0),
        });
        let at = position(cx, view, &found.address)?;
        open::reveal(cx, view, Span::at(at))
    });
    shown
}

/// Returns the text that explains a location. rustc prints it on the line above.
fn message(text: &Text, line: Span) -> String {
    const COUNT_MAX: u64 = 200;
    let read = |line: Span| String::from(text.slice(line.clamped(line.q0 + COUNT_MAX)).trim());
    match read(line) {
        own if own.starts_with("--> ") => read(text.line_content(line.q0.saturating_sub(1))),
        own => own,
    }
}

/// Resolves an address, allowing for the edits made since the list first led to this file.
fn position(cx: &mut Context<'_>, view: ViewId, address: &str) -> Result<u64> {
    let (id, buffer) = cx.env.buffer(view)?;
    let original = cx.runtime.output.list.as_mut().and_then(|list| {
        let (version, text) = list
            .files
            .entry(id)
            .or_insert_with(|| (buffer.version(), buffer.text().clone()));
        Some((&*text, cx.env.node().changes_since(id, *version)?))
    });
    let (text, changes) = original.unwrap_or((buffer.text(), Vec::new()));
    let found = address::resolve(text, Span::at(0), address, cx.env.dialect());
    let q = found.map_or(text.len(), |at| text.align(at.q0));
    Ok(changes
        .iter()
        .fold(q, |q, splices| edit::map(splices, q, Bias::Right)))
}
