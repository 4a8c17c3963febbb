//! `Fmt`, which formats a buffer without saving it.

use std::ops::Range;

use apex_sdk::proposals::{Change, Replacement};
use apex_sdk::{BufferInfo, Call, Error, ErrorKind, Output, Result, tasks};
use formatting::scope::{self, ALL_LINES};

use crate::run::{Outcome, Run};

pub fn start(call: Call) -> Result {
    let buffer = call.body()?;
    let run = Run::prepare(&buffer, requested_lines(&call, &buffer)?)?;
    let output = run.start().map_err(|error| match error.kind() {
        ErrorKind::NotFound => Error::new(ErrorKind::Unsupported, run.missing()),
        _ => error,
    })?;
    tasks::spawn(async move {
        let result = async { propose(&call, &buffer, &run, output.await?).await };
        finish(&call, result.await);
        Ok(())
    });
    Ok(())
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
async fn propose(call: &Call, buffer: &BufferInfo, run: &Run, output: Output) -> Result {
    let name = match buffer.name.as_str() {
        "" => "untitled",
        name => name,
    };
    match run.outcome(name, output) {
        Outcome::Unchanged => Ok(()),
        Outcome::Formatted(text) => {
            let (buffer, base) = (buffer.id, buffer.version);
            let change = Change::Replace(Replacement { buffer, base, text });
            tasks::propose(&[change]).await.map(drop)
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
