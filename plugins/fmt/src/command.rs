//! `Fmt`, which formats a buffer without saving it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use apex_sdk::proposals::{self, Change, Replacement};
use apex_sdk::{BufferInfo, Call, Error, ErrorKind, Event, Jobs, Output, Result};
use formatting::scope::{self, ALL_LINES};

use crate::formatters::describe;
use crate::run::{Outcome, Run};

/// A command, and its buffer as the formatter got it.
struct Request {
    call: Call,
    buffer: BufferInfo,
}

#[derive(Default)]
pub struct Commands {
    running: Jobs<(Request, Rc<Run>)>,
    proposed: BTreeMap<u64, Call>,
}

impl Commands {
    pub fn start(&mut self, call: Call) -> Result {
        let buffer = call.body()?;
        let run = Run::prepare(&buffer, requested_lines(&call, &buffer)?)?;
        let (name, install) = (&run.argv[0], describe(&run.argv[0], "install"));
        let missing = format!("{name} is not installed ({})", install.unwrap_or_default());
        run.start(&mut self.running, Request { call, buffer })
            .map_err(|error| match error.kind() {
                ErrorKind::NotFound => Error::new(ErrorKind::Unsupported, missing),
                _ => error,
            })
    }

    pub fn handle(&mut self, event: &Event) {
        if let Some(((request, run), output)) = self.running.handle(event) {
            match output.and_then(|output| propose(&request, &run, output)) {
                Ok(Some(id)) => drop(self.proposed.insert(id, request.call)),
                result => finish(&request.call, result.map(drop)),
            }
        }
        if let Event::Decided(id, outcome) = event
            && let Some(call) = self.proposed.remove(id)
        {
            finish(&call, outcome.clone().map(drop));
        }
    }
}

fn requested_lines(call: &Call, buffer: &BufferInfo) -> Result<Range<usize>> {
    match call.arguments() {
        "" | "selection" if scope::means_selection(call) => {
            scope::lines_at(buffer.id, call.body_selection)
        }
        "" | "file" => Ok(ALL_LINES),
        range => parse_lines(range).ok_or_else(|| {
            Error::failed("Fmt takes `file`, `selection` or a range of lines such as `3,8`")
        }),
    }
}

fn parse_lines(range: &str) -> Option<Range<usize>> {
    let (first, last) = range.split_once(',')?;
    let start = first.parse::<usize>().ok()?.checked_sub(1)?;
    Some(start..last.parse().ok()?).filter(|lines| !lines.is_empty())
}

/// Proposes the formatted text, unless it is unchanged.
fn propose(Request { call, buffer }: &Request, run: &Run, output: Output) -> Result<Option<u64>> {
    match run.outcome(&buffer.name, output) {
        Outcome::Unchanged => Ok(None),
        Outcome::Formatted(text) => {
            let (buffer, base) = (buffer.id, buffer.version);
            proposals::propose(&[Change::Replace(Replacement { buffer, base, text })]).map(Some)
        }
        Outcome::Rejected(errors) => {
            call.print(&errors)?;
            Err(Error::failed(format!("{} changed nothing", run.argv[0])))
        }
        Outcome::Missing(problem) => Err(Error::new(ErrorKind::Unsupported, problem)),
        Outcome::Unusable(problem) => Err(Error::failed(problem)),
    }
}

fn finish(call: &Call, result: Result) {
    call.finish(result.map_err(|error| {
        if error.is_outdated() {
            return Error::failed("the text changed meanwhile; try again");
        }
        error
    }));
}
