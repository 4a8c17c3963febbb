//! The requests to start a command, which wait for a snapshot so that it can be taken back.

use std::path::PathBuf;

use apex_replica::protocol::request::{ProcessRequest, Request, TerminalRequest};

use crate::channels::reply::Reply;
use crate::terminal::is_interactive_shell;

/// A request whose project has its snapshot ready.
pub(super) struct Prepared {
    pub(super) reply: Reply,
    pub(super) request: Request,
    pub(super) root: PathBuf,
}

/// Returns the directory of the command that a request starts, if that is to be an operation.
pub(super) fn directory(request: &Request) -> Option<&str> {
    match request {
        Request::Process(ProcessRequest::Run(run) | ProcessRequest::Build(run)) => {
            Some(&run.directory)
        }
        // A filter is about its text, which an edit during the wait would take from it.
        Request::Process(ProcessRequest::Pipe(pipe)) if pipe.input.is_none() => {
            Some(&pipe.directory)
        }
        // A shell's snapshot is taken while it waits for its first line.
        Request::Terminal(TerminalRequest::Open(run, _)) if !is_interactive_shell(&run.command) => {
            Some(&run.directory)
        }
        _ => None,
    }
}
