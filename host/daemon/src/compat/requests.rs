//! Turns a request back into its released message, for a session that the caller implements.

use apex_replica::ids::SERVER;
use apex_replica::protocol::request::{
    FileRequest, Inspection, ProcessRequest, Request, Save, TerminalRequest,
};
use apex_replica::protocol::v2::{ClientMessage, Query, extension};

use crate::channels::reply::Reply;

/// Refuses a request that has no such message.
pub(super) fn encode(reply: &Reply, request: Request) -> Option<ClientMessage> {
    let message = message_of(reply, request);
    if message.is_none() {
        reply.send(Err(extension::unsupported()));
    }
    message
}

#[rustfmt::skip]
fn message_of(reply: &Reply, asked: Request) -> Option<ClientMessage> {
    use ClientMessage as M;
    let request = reply.id;
    Some(match asked {
        Request::Inspect(session, inspection) => {
            M::Query { request, session, query: query_of(inspection)? }
        }
        Request::File(FileRequest::Open { directory, path }) => {
            M::FileOpen { request, directory, path }
        }
        Request::File(FileRequest::Read { directory, path }) => {
            M::FileRead { request, directory, path }
        }
        Request::File(FileRequest::Reload(buffer)) => M::FileGet { request, buffer },
        Request::File(FileRequest::Save(save)) => {
            let Save { buffer, version, epoch, path, part, is_forced, cause, .. } = save;
            match part {
                Some(at) => M::FileWrite { request, buffer, version, epoch, at, path: path? },
                None => M::FilePut { request, buffer, version, epoch, path, is_forced, cause },
            }
        }
        Request::Process(ProcessRequest::Run(run)) => M::Run { request, run },
        Request::Process(ProcessRequest::Pipe(pipe)) => M::Pipe { request, pipe },
        Request::Process(ProcessRequest::Kill(process)) => M::Kill { request, process },
        Request::Terminal(TerminalRequest::Open(run, (columns, rows))) => {
            M::TermNew { request, run, columns, rows }
        }
        Request::Terminal(TerminalRequest::Type(term, bytes)) => M::TermInput { term, bytes },
        Request::Terminal(TerminalRequest::Resize(term, (columns, rows))) => {
            M::TermResize { term, columns, rows }
        }
        _ => return None,
    })
}

fn query_of(inspection: Inspection) -> Option<Query> {
    Some(match inspection {
        Inspection::Summary => Query::Session,
        Inspection::Text(name) => Query::Text(name),
        Inspection::Hashes(of) => Query::Hash(Some(of).filter(|of| *of != SERVER)),
        Inspection::Entries(shard, from) => Query::Entries { shard, from },
        Inspection::Export => Query::Export,
        _ => return None,
    })
}
