//! `NextError` and `PrevError`: walk a window's list of locations, or else the diagnostics.
//!
//! The position in a list is the selection in its window, so it survives a change of UI.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::{Buffer, is_errors_name};
use apex_replica::model::decoration::Diagnostic;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::ToolRequest;
use apex_replica::protocol::typed::Typed;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::sam::address::user as address;
use apex_replica::text::{Span, Text};

use super::locate::{self, Found, Reference};
use super::open::{self, Target};
use super::{look, shell};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};
use crate::exec::error_formats::ErrorFormats;
use crate::exec::escapes;
use crate::exec::location::{self, Location};
use crate::exec::output::is_command_terminal;

/// How many locations are sent to the daemon at once.
const BATCH_COUNT: usize = 128;
/// The argument that passes over the lists.
const ONLY_DIAGNOSTICS: &str = "diagnostics";
/// The argument that starts the latest list again.
const RESTART: &str = "restart";
/// The argument that keeps to the current list, and does nothing at its end.
const SAME_LIST: &str = "list";
/// The argument that fails at the end of a list, however often it is repeated.
const NO_WRAP: &str = "nowrap";
/// The argument that returns to the selected location.
const CURRENT: &str = "current";
/// The argument that starts this window's list, and does nothing if it has no location.
const THIS_WINDOW: &str = "here";
/// The start of a first argument that names the window of vim's quickfix list. Vim keys have their
/// own rules for panes and edited lines, so they are given its locations to show.
const QUICKFIX: &str = "quickfix=";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// A list, from its selection.
    List(ViewId),
    /// A list, from its first or last line.
    WholeList(ViewId),
    /// A list, from the start of its selection.
    Selected(ViewId),
    Diagnostics,
    /// Ends the walk without an error.
    Nothing,
}

/// The result of a step at the end of the current list.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AtEnd {
    /// It fails, and the next step tries the other sources.
    FailOnce,
    Fail,
    Succeed,
}

/// One step, which tries each source until one has a location.
struct Step {
    view: ViewId,
    is_forward: bool,
    /// How many locations it has yet to go.
    count: usize,
    /// The last location that it has passed, with its line. It stops there if the list ends.
    passed: Option<(u64, Found)>,
    at_end: AtEnd,
    quickfix: Option<ViewId>,
    sources: VecDeque<Source>,
    /// The first file that was skipped because it does not exist.
    missing: Option<String>,
}

pub(crate) fn next(cx: &mut Context<'_>, call: &Call) -> Result {
    start(cx, call, true)
}

pub(crate) fn previous(cx: &mut Context<'_>, call: &Call) -> Result {
    start(cx, call, false)
}

/// Runs a program for a command of vim keys, and hands its output to the UI. A program that is
/// given a part of the view's text must succeed, and its output says why it has not.
pub(crate) fn collect(
    cx: &mut Context<'_>,
    view: ViewId,
    command: &str,
    input: Option<Span>,
) -> Result {
    let variables = shell::variables(&cx.env, view, false);
    let Some(at) = input else {
        return shell::capture(cx, command, None, variables, |cx, reply| {
            reply.answer?;
            cx.emit(Effect::Captured(reply.text));
            Ok(())
        });
    };
    let (buffer, _) = cx.env.buffer(view)?;
    let anchor = Anchor::new(cx.env.node().revision(buffer), at, Gravity::Outward);
    let command = String::from(command);
    let not_written = |cause: &str| Error::alert(format!("the lines were not written: {cause}"));
    // The daemon reads the log, which can lack what the user has just typed.
    cx.after_edits(buffer, move |cx| {
        let at = anchor.exact(cx.env.node());
        let at = at.ok_or_else(|| not_written("they have changed; try again"))?;
        let input = shell::input(&cx.env, view, at)?;
        shell::capture(
            cx,
            &command,
            Some(input),
            variables,
            move |_, reply| match reply.answer? {
                Answer::Exited(1..) => Err(not_written(reply.text.trim())),
                _ => Ok(()),
            },
        )
    })
}

fn start(cx: &mut Context<'_>, call: &Call, is_forward: bool) -> Result {
    cx.env.require_lead()?;
    let view = cx.env.body(call.view)?;
    let is_output = cx.env.buffer(view)?.1.kind() == BufferKind::Scratch;
    let output = &cx.runtime.output;
    let current = output.list.as_ref().map(|list| list.view);
    let (quickfix, argument) = split_quickfix(&call.argument).unzip();
    let argument = argument.unwrap_or(&call.argument);
    let mut fresh = output.fresh(&cx.env);
    if quickfix.is_some() {
        // The output of `:!` does not replace that list.
        let is_errors = |(_, buffer): (_, &Buffer)| is_errors_name(buffer.name());
        fresh.retain(|list| !cx.env.buffer(*list).is_ok_and(is_errors));
    }
    let lists = is_output
        .then_some(view)
        .into_iter()
        .chain(fresh)
        .chain(current);
    let mode = argument.trim_end_matches(|c: char| c.is_ascii_digit());
    let count = argument[mode.len()..].parse().unwrap_or(1).max(1);
    let mode = mode.trim_end();
    let sources = match mode {
        ONLY_DIAGNOSTICS => [Source::Diagnostics].into(),
        RESTART => lists.map(Source::WholeList).collect(),
        SAME_LIST => current.into_iter().map(Source::List).collect(),
        CURRENT => lists.map(Source::Selected).collect(),
        THIS_WINDOW => [Source::WholeList(view), Source::Nothing].into(),
        _ => lists
            .map(Source::List)
            .chain([Source::Diagnostics])
            .chain(current.map(Source::WholeList))
            .chain([Source::List(view)])
            .collect(),
    };
    Step {
        view,
        is_forward,
        count,
        passed: None,
        at_end: match mode {
            SAME_LIST => AtEnd::Succeed,
            NO_WRAP => AtEnd::Fail,
            _ => AtEnd::FailOnce,
        },
        quickfix,
        sources,
        missing: None,
    }
    .try_next_source(cx)
}

fn split_quickfix(argument: &str) -> Option<(ViewId, &str)> {
    let (window, rest) = argument.strip_prefix(QUICKFIX)?.split_once(' ')?;
    Some((ViewId::Body(WindowId::new(window.parse().ok()?)), rest))
}

impl Step {
    fn try_next_source(mut self, cx: &mut Context<'_>) -> Result {
        let Some(source) = self.sources.pop_front() else {
            return Err(Error::hint(match self.missing {
                Some(path) => format!("no such file: {path}"),
                None => "no errors or other locations; run `Build` to get some".into(),
            }));
        };
        self.sources.retain(|other| *other != source);
        let list = match source {
            Source::List(list) | Source::WholeList(list) | Source::Selected(list) => list,
            Source::Diagnostics => return self.try_diagnostics(cx),
            Source::Nothing => {
                cx.runtime.output.choose(&cx.env, None);
                return Ok(());
            }
        };
        let Ok((id, buffer)) = cx.env.buffer(list) else {
            return self.try_next_source(cx);
        };
        let (text, dot) = (buffer.text(), cx.env.dot(list));
        let screen = match is_command_terminal(&cx.env, id) {
            true => Some(0),
            false => cx.env.terminal(list).map(|(_, term)| term.screen()),
        };
        let first = text.line_of(screen.unwrap_or_else(|| cx.runtime.output.start(buffer)));
        let (line, end) = (text.line_of(dot.q0), text.line_of(text.len()) + 1);
        let is_unvisited = dot.is_empty() && (dot.q0 == text.len() || screen.is_some());
        let lines = if is_unvisited || source == Source::WholeList(list) {
            first..end
        } else if source == Source::Selected(list) {
            line..end
        } else if self.is_forward {
            line + u64::from(!dot.is_empty())..end
        } else {
            0..line
        };
        self.try_lines(cx, list, lines)
    }

    fn try_lines(mut self, cx: &mut Context<'_>, list: ViewId, mut lines: Range<u64>) -> Result {
        if lines.is_empty() {
            if let Some((start, found)) = self.passed.take() {
                return self.visit(cx, list, start, found);
            }
            if let Some(current) = &mut cx.runtime.output.list
                && current.view == list
                && (!current.is_exhausted || self.at_end != AtEnd::FailOnce)
                && !cx.env.dot(list).is_empty()
            {
                current.is_exhausted = true;
                if self.at_end == AtEnd::Succeed {
                    return Ok(());
                }
                return Err(Error::hint(self.noted("no more locations in this list")));
            }
            return self.try_next_source(cx);
        }
        let is_forward = self.is_forward;
        let all = lines.clone();
        let commands = cx.runtime.output.commands(&cx.env, list);
        let formats = ErrorFormats::of(cx.env.state());
        let read = move |buffer: &Buffer| {
            let batch = read_batch(&formats, buffer.text(), &mut lines, is_forward);
            let (starts, locations): (Vec<u64>, Vec<Location>) = batch.into_iter().unzip();
            let origins = commands.origins(&formats, buffer.text(), &starts);
            let references: Vec<Reference> = locations.into_iter().zip(origins).collect();
            (starts, references, lines)
        };
        cx.scan(list, read, move |cx, (starts, references, rest)| {
            let directory = cx.env.directory(list);
            let path = |(location, origin): &Reference| {
                let name = location.file_name()?;
                Some(locate::expected_path(&directory, name, origin))
            };
            let paths: Vec<Option<String>> = references.iter().map(path).collect();
            locate::first(cx, list, references, move |cx, found| {
                let start = found.as_ref().map(|found| starts[found.index]);
                let mut skipped = starts
                    .iter()
                    .zip(paths)
                    .take_while(|(q, _)| Some(**q) != start);
                self.missing = self.missing.or(skipped.find_map(|(_, path)| path));
                match found.zip(start) {
                    Some((found, start)) if self.count > 1 => {
                        let line = cx.env.buffer(list)?.1.text().line_of(start);
                        self.count -= 1;
                        self.passed = Some((start, found));
                        let rest = if is_forward {
                            line + 1..all.end
                        } else {
                            all.start..line
                        };
                        self.try_lines(cx, list, rest)
                    }
                    Some((found, start)) => self.visit(cx, list, start, found),
                    None => self.try_lines(cx, list, rest),
                }
            })
        })
    }

    /// Selects the line at `q` in a list, and shows the location that it names.
    fn visit(&self, cx: &mut Context<'_>, list: ViewId, q: u64, found: Found) -> Result {
        let text = cx.env.buffer(list)?.1.text();
        let line = text.line_content(q.min(text.len()));
        let message = message(&ErrorFormats::of(cx.env.state()), text, line);
        cx.runtime.output.choose(&cx.env, Some(list));
        cx.select(list, line)?;
        self.report(cx, &message);
        let reveal_line = move |cx: &mut Context<'_>| {
            cx.emit(Effect::Uncover(list));
            cx.emit(Effect::Reveal {
                view: list,
                at: Span::at(line.q0),
            });
        };
        let path = found.path(&cx.env.directory(list));
        let path = path.inspect_err(|_| reveal_line(cx))?;
        if self.quickfix == Some(list) {
            reveal_line(cx);
            // Other keys may go on with this list, and need to know the text that it refers to.
            let state = cx.env.state();
            let window = state
                .buffer_named(&path)
                .and_then(|id| state.windows_of(id).next());
            if let Some(view) = window.map(ViewId::Body)
                && cx.env.require_text(view).is_ok()
            {
                position(cx, view, &found.address)?;
            }
            cx.emit(Effect::Captured(format!("{path}\0{}", found.address)));
            return Ok(());
        }
        let target = Target {
            awaits_load: true,
            ..Target::default()
        };
        let shown = look::show(cx, &path, target);
        cx.join(move |cx| {
            let task = cx.task();
            let (Some(view), None) = (task.focused, &task.report.error) else {
                return Ok(());
            };
            reveal_line(cx);
            let at = position(cx, view, &found.address)?;
            open::reveal(cx, view, Span::at(at))
        });
        shown
    }

    /// Shows the message of a location. A script receives it only if a file was skipped.
    fn report(&self, cx: &mut Context<'_>, message: &str) {
        match self.missing {
            Some(_) => cx.warn(Error::hint(self.noted(message))),
            None => cx.status(message),
        }
    }

    fn noted(&self, message: &str) -> String {
        match &self.missing {
            Some(path) => format!("no such file: {path} (skipped); {message}"),
            None => message.into(),
        }
    }

    fn try_diagnostics(self, cx: &mut Context<'_>) -> Result {
        let Typed { request, codec } = ToolRequest::diagnostics();
        cx.ask(Purpose::Open, request, move |cx, reply| {
            let all = reply.answer.and_then(|answer| codec.decode(&answer));
            let all = all.unwrap_or_default();
            let here = (cx.env.buffer(self.view)?.1.name(), cx.env.dot(self.view).q0);
            let order = |found: &&Diagnostic| (found.name.as_str(), found.at.q0).cmp(&here);
            let found = if self.is_forward {
                let later = all.iter().filter(|it| order(it).is_gt());
                later.take(self.count).last().or(all.first())
            } else {
                let earlier = all.iter().rev().filter(|it| order(it).is_lt());
                earlier.take(self.count).last().or(all.last())
            };
            let Some(found) = found else {
                return self.try_next_source(cx);
            };
            cx.runtime.output.choose(&cx.env, None);
            let summary = found.message.lines().next().unwrap_or_default();
            self.report(cx, &format!("{}: {summary}", found.severity.name()));
            look::show(cx, &found.name, Target::at(format!("#{}", found.at.q0)))
        })
    }
}

/// Consumes lines until it has a batch of locations, each with the start of its line.
fn read_batch(
    formats: &ErrorFormats,
    text: &Text,
    lines: &mut Range<u64>,
    is_forward: bool,
) -> Vec<(u64, Location)> {
    let mut batch = Vec::new();
    while batch.len() < BATCH_COUNT
        && let Some(line) = if is_forward {
            lines.next()
        } else {
            lines.next_back()
        }
    {
        let start = text.line_start(line);
        let locations = location::listed(formats, text, start).into_iter();
        batch.extend(locations.map(|found| (start, found)));
    }
    batch
}

/// Returns the text that explains a location. Some programs print it on the line above.
fn message(formats: &ErrorFormats, text: &Text, line: Span) -> String {
    const COUNT_MAX: u64 = 200;
    let read = |line: Span| {
        let head = text.slice(line.clamped(line.q0 + COUNT_MAX));
        String::from(escapes::strip(&head).trim())
    };
    match read(line) {
        own if formats.message_above.matches(&own) => {
            read(text.line_content(line.q0.saturating_sub(1)))
        }
        own => own,
    }
}

/// Resolves an address, allowing for the edits made since the list first led to this file.
fn position(cx: &mut Context<'_>, view: ViewId, address: &str) -> Result<u64> {
    let (id, buffer) = cx.env.buffer(view)?;
    let now = (cx.env.node().revision(id), buffer.text().clone());
    let resolve = |(revision, text): &(Revision, Text)| {
        let found = address::resolve(text, Span::at(0), address, cx.env.dialect());
        let q = found.map_or(text.len(), |at| text.align(at.q0));
        Anchor::new(*revision, q, Gravity::Right)
    };
    let list = cx.runtime.output.list.as_mut();
    let original = list.map(|list| list.files.entry(id).or_insert_with(|| now.clone()));
    let moved = original.and_then(|original| resolve(original).exact(cx.env.node()));
    Ok(moved.unwrap_or_else(|| resolve(&now).get(cx.env.node())))
}
