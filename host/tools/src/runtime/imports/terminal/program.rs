//! Runs a tool's program in a terminal, and turns the session's replies into a stream's events.

use std::ffi::OsString;
use std::path::Path;

use apex_daemon::channels::reply::Response;
use apex_daemon::channels::tool_port::ToolPort;
use apex_daemon::storage::files::name_of;
use apex_replica::protocol::request::{
    Request, TerminalRequest, ToolTerminal, ToolTerminalReply, TypedTerminalRequest,
};
use apex_replica::protocol::{Answer, Run};
use rustix::process::Pid;
use tokio::sync::mpsc;

use crate::permissions::prompt::plain;
use crate::runtime::bindings::{Code, Result};
use crate::runtime::children::{Launch, NOT_STARTED};
use crate::runtime::guest::Guest;
use crate::runtime::reaper;
use crate::runtime::requests::Pending;
use crate::runtime::stream::{ChildEvent, Flow, Source, Stream};

const NAME_LEN_MAX: usize = 100;
/// The start, the window and the exit.
const REPLY_COUNT_MAX: usize = 3;

pub(super) fn start(guest: &mut Guest, launch: Launch, takes_focus: bool) -> Result<u64> {
    guest.check_stream()?;
    let request = TerminalRequest::OpenForTool(Box::new(describe(&launch, takes_focus)?));
    let (sender, replies) = mpsc::channel(REPLY_COUNT_MAX);
    guest.ask(Pending::Terminal(sender), Request::Terminal(request))?;
    guest
        .identity
        .log
        .push_host(&format!("runs {:#} in a terminal", launch.program));
    let port = guest.identity.port.clone();
    guest.start_stream(launch.trusted_root, |stream| async move {
        stream.close_input();
        ChildEvent::Exited(follow(&stream, &port, replies).await, 0)
    })
}

fn describe(launch: &Launch, takes_focus: bool) -> Result<ToolTerminal> {
    let program = &launch.program;
    let file = program.file(launch.environment.path());
    let file = file.ok_or_else(|| Code::NotFound.error("the program has been removed"))?;
    let mut argv = reaper::words(&file);
    argv.extend_from_slice(&program.words[1..]);
    let text = |it: &OsString| name_of(Path::new(it));
    let variables = launch.environment.variables.iter();
    let run = Run {
        directory: name_of(&program.directory),
        // The name is journaled, so it lacks the arguments, which may hold a secret.
        command: plain(
            program.words[0].rsplit('/').next().unwrap_or_default(),
            NAME_LEN_MAX,
        ),
        input: String::new(),
        environment: program.environment.clone(),
    };
    let inherited = variables
        .map(|(name, value)| (text(name), text(value)))
        .collect();
    Ok(ToolTerminal {
        run,
        argv,
        inherited,
        takes_focus,
    })
}

/// Returns the exit code. A quick program exits before its window has been decided on.
async fn follow(stream: &Stream, port: &ToolPort, mut replies: mpsc::Receiver<Response>) -> i32 {
    let mut unkilled = None;
    let mut code = None;
    let mut is_decided = false;
    while !is_decided || code.is_none() && stream.source.get().is_some() {
        let reply = tokio::select! {
            reply = replies.recv() => reply,
            () = stream.ended(), if unkilled.is_some() => {
                port.notify(Request::Terminal(TerminalRequest::Terminate(unkilled.take())));
                continue;
            }
        };
        match reply {
            None => break,
            Some(Ok(Answer::Done)) => {
                is_decided = true;
                stream.send(ChildEvent::Writable).await;
            }
            Some(Err(error)) => {
                is_decided = true;
                stream.set_flow(Flow::Ended);
                let message = format!("cannot open a terminal: {}", error.message);
                stream.send(ChildEvent::Output(2, message.into())).await;
            }
            Some(Ok(answer)) => match TypedTerminalRequest::open_for_tool().decode(&answer) {
                Ok(ToolTerminalReply::Started(term, pid)) => {
                    let pid = Pid::from_raw(pid).expect("the session has started it");
                    let program = reaper::program_of(pid).await;
                    stream
                        .source
                        .get_or_init(|| Source::Terminal(term, pid, program));
                    unkilled = Some(term);
                }
                Ok(ToolTerminalReply::Exited(exit)) => code = Some(exit),
                Err(_) => break,
            },
        }
    }
    code.unwrap_or(NOT_STARTED)
}
