//! Translates between protocol 2's messages and the daemon's own [`Request`] and [`Event`].

use alloc::vec::Vec;

use super::extension::exec::Packet;
use super::extension::shell::{Origin, ShellRequest};
use super::extension::typed::Piece;
use super::extension::{self, ClientFrame, TypedRequest};
use super::{Answer, ClientMessage, ErrorMessage, Query, SessionName};
use crate::ids::{RequestId, SERVER};
use crate::model::entry::SaveCause;
use crate::protocol::event::{Event, Topic};
use crate::protocol::request::{
    CommandRequest, DaemonRequest, FileRequest, Inspection, ProcessRequest, Request, Save,
    TerminalRequest, ToolRequest,
};

/// The id of a request that wants no reply.
pub const NO_REPLY: RequestId = RequestId::new(0);

/// Returns the request in a frame, and the id for its replies.
///
/// # Errors
/// Returns the message itself if it belongs to replication, which the authority handles.
#[expect(clippy::result_large_err, reason = "the message is moved, not boxed")]
pub fn decode(frame: ClientFrame) -> Result<(RequestId, Request), ClientMessage> {
    match frame {
        ClientFrame::Extension(id, request) => Ok((id, from_extension(request))),
        ClientFrame::Message(message) => from_message(message),
    }
}

/// Returns the reply that carries an event.
///
/// # Errors
/// The event is a failure, which travels as an error reply.
pub fn encode(event: Event) -> Result<Answer, ErrorMessage> {
    Ok(match event {
        Event::Sessions(registry) => Answer::Registry(registry),
        Event::SessionChanged(entry) => Answer::Registered(entry),
        Event::FileFailed(error) => return Err(error),
        Event::WindowInput(bytes) => {
            let is_last = false;
            TypedRequest::listen_to_window().encode(&Some(Piece { bytes, is_last }))?
        }
        Event::FromTool(bytes) => Answer::Piece {
            bytes,
            is_last: false,
        },
        Event::RunCommand(id, submission) => {
            TypedRequest::serve_commands().encode(&Packet::Run(id, submission))?
        }
        Event::CancelCommand(id) => TypedRequest::serve_commands().encode(&Packet::Cancel(id))?,
        Event::CommandFinished(report) => {
            TypedRequest::run_command().encode(&Packet::Finished(report))?
        }
        Event::SavePending(id, buffer, version) => {
            Topic::SAVES_CODEC.encode(&(id, buffer, version))?
        }
        Event::Terminal(term, activity) => {
            TypedRequest::watch_terminals().encode(&(term, activity))?
        }
    })
}

#[expect(clippy::result_large_err, reason = "the message is moved, not boxed")]
#[rustfmt::skip]
fn from_message(message: ClientMessage) -> Result<(RequestId, Request), ClientMessage> {
    use ClientMessage as M;
    let (daemon, file) = (Request::Daemon, Request::File);
    let (process, terminal) = (Request::Process, Request::Terminal);
    Ok(match message {
        M::Query { request, session, query } => (request, from_query(session, query)),
        M::SessionNew { request, label } => (request, daemon(DaemonRequest::CreateSession(label))),
        M::SessionRename { request, label, new_label } => {
            (request, daemon(DaemonRequest::RenameSession(label, new_label)))
        }
        M::SessionDelete { request, label } => {
            (request, daemon(DaemonRequest::DeleteSession(label)))
        }
        M::SessionImport { request, path, label } => {
            (request, daemon(DaemonRequest::ImportSession(path, label)))
        }
        M::Tool { request, order } => (request, daemon(DaemonRequest::ManageTool(order))),
        M::FileOpen { request, directory, path } => {
            (request, file(FileRequest::Open { directory, path }))
        }
        M::FileRead { request, directory, path } => {
            (request, file(FileRequest::Read { directory, path }))
        }
        M::FileGet { request, buffer } => (request, file(FileRequest::Reload(buffer))),
        M::FilePut { request, buffer, version, epoch, path, is_forced, cause } => {
            let save = Save { path, is_forced, ..Save::new(buffer, version, epoch, cause) };
            (request, file(FileRequest::Save(save)))
        }
        M::FileWrite { request, buffer, version, epoch, at, path } => {
            let (path, part, cause) = (Some(path), Some(at), SaveCause::Put);
            let save = Save { path, part, ..Save::new(buffer, version, epoch, cause) };
            (request, file(FileRequest::Save(save)))
        }
        M::Run { request, run } => (request, process(ProcessRequest::Run(run))),
        M::Pipe { request, pipe } => (request, process(ProcessRequest::Pipe(pipe))),
        M::Kill { request, process: id } => (request, process(ProcessRequest::Kill(id))),
        M::TermNew { request, run, columns, rows } => {
            (request, terminal(TerminalRequest::Open(run, (columns, rows))))
        }
        M::TermInput { term, bytes } => (NO_REPLY, terminal(TerminalRequest::Type(term, bytes))),
        M::TermResize { term, columns, rows } => {
            (NO_REPLY, terminal(TerminalRequest::Resize(term, (columns, rows))))
        }
        replication => return Err(replication),
    })
}

fn from_query(session: Option<SessionName>, query: Query) -> Request {
    let inspect = |inspection| Request::Inspect(session, inspection);
    match query {
        Query::Session => inspect(Inspection::Summary),
        Query::Text(name) => inspect(Inspection::Text(name)),
        Query::Hash(of) => inspect(Inspection::Hashes(of.unwrap_or(SERVER))),
        Query::Entries { shard, from } => inspect(Inspection::Entries(shard, from)),
        Query::Export => inspect(Inspection::Export),
        Query::Registry => Request::Subscribe(Topic::Sessions),
        Query::Sessions => Request::Daemon(DaemonRequest::ListSessions),
        Query::Tools => Request::Daemon(DaemonRequest::ListTools),
        Query::ToolLoads => Request::Daemon(DaemonRequest::ToolUsage),
        Query::ToolLog(tool) => Request::Daemon(DaemonRequest::ToolLog(tool)),
        Query::Status => Request::Daemon(DaemonRequest::Status),
        Query::Figures => Request::Daemon(DaemonRequest::Statistics),
        Query::Files(paths) => Request::Daemon(DaemonRequest::ExistingFiles(paths)),
    }
}

#[rustfmt::skip]
fn from_extension(request: extension::Request) -> Request {
    use extension::Request as E;
    let file_error =
        |buffer, includes_past| Request::Subscribe(Topic::FileError { buffer, includes_past });
    match request {
        E::Unknown => Request::Unknown,
        E::RequireTrust(directory) => Request::Daemon(DaemonRequest::RequireTrust(directory)),
        E::ListTrust => Request::Daemon(DaemonRequest::ListTrust),
        E::SetTrust { action, directory, is_explicit } => {
            Request::Daemon(DaemonRequest::SetTrust { action, directory, is_explicit })
        }
        E::SetFileAccess { tool, action, directory, is_explicit } => {
            Request::Daemon(DaemonRequest::SetFileAccess { tool, action, directory, is_explicit })
        }
E::Catalogue(request) => Request::Daemon(DaemonRequest::Catalogue(request)),
        E::KeepTheme(value) => {
            let key = "theme".into();
            Request::Daemon(DaemonRequest::KeepSetting { key, value, root: None })
        }
        E::KeepSetting { key, value, root } => {
            Request::Daemon(DaemonRequest::KeepSetting { key, value, root })
        }
        E::SettingsFile => Request::Daemon(DaemonRequest::SettingsFile),
        E::ResolvePaths(paths) => Request::Daemon(DaemonRequest::ResolvePaths(paths)),
        E::UnsavedPrivate(id) => {
            Request::Inspect(Some(SessionName::Id(id)), Inspection::UnsavedPrivate)
        }
        E::Excerpt { session, rows } => Request::Inspect(Some(session), Inspection::Excerpt(rows)),
        E::NextFileError(buffer) => file_error(buffer, false),
        E::LoadError(buffer) => file_error(buffer, true),
        E::ListenToWindow(window) => Request::Subscribe(Topic::WindowInput(window)),
        E::ServeCommands => Request::Subscribe(Topic::Commands),
        E::OpenChannel => Request::Subscribe(Topic::ToolChannel),
        E::OpenPrivate(path) => Request::File(FileRequest::OpenPrivate(path)),
        E::LoadFile(path) => Request::File(FileRequest::Load(path)),
        E::Preview { path, skip } => Request::File(FileRequest::Preview(path, skip)),
        E::History(request) => Request::File(FileRequest::History(request)),
        E::Agent(root, request) => Request::File(FileRequest::Agent(root, request)),
        E::WindowInput { window, bytes } => {
            Request::Terminal(TerminalRequest::WindowInput(window, bytes))
        }
        E::TerminalInput(input) => Request::Terminal(TerminalRequest::Input(input)),
        E::WatchTerminals => Request::Subscribe(Topic::Terminals),
        E::RestartShell(term) => Request::Terminal(TerminalRequest::RestartShell(term)),
        E::RunCommand(submission) => Request::Command(CommandRequest::Run(submission)),
        E::CommandFinished(id, report) => Request::Command(CommandRequest::Finished(id, report)),
        E::ToTool(message) => Request::Tool(ToolRequest::Message(message)),
        E::Diagnostics => Request::Tool(ToolRequest::Diagnostics),
        E::AwaitTool(name) => Request::Tool(ToolRequest::Await(name)),
        E::Feed(request) => Request::Feed(request),
        E::Comparison(request) => Request::File(FileRequest::Comparison(request)),
        E::SetAccess(tool, access, action) => {
            Request::Daemon(DaemonRequest::SetAccess(tool, access, action))
        }
        E::Versions(request) => Request::Versions(request),
        E::Timeline(directory, request) => Request::File(FileRequest::Timeline(directory, request)),
        E::SudoSave(save, epoch) => Request::File(FileRequest::Save(Save {
            path: Some(save.path),
            is_forced: save.is_forced,
            sudo: Some(save.password),
            ..Save::new(save.buffer, save.version, epoch, SaveCause::Put)
        })),
        E::Share => Request::Share,
        E::Active(buffer) => Request::Active(buffer),
        E::Restrict(session) => Request::Restrict(session),
        E::Presence(request) => Request::Presence(request),
        E::Shell(request) => from_shell(request),
    }
}

fn from_shell(request: ShellRequest) -> Request {
    match request {
        ShellRequest::Login(login) => Request::Login(login),
        ShellRequest::Interactive(directory) => Request::Interactive(directory),
        ShellRequest::Project(directory) => Request::Daemon(DaemonRequest::FindProject(directory)),
        ShellRequest::Locate {
            directory,
            mentions,
        } => {
            let mentions = mentions.into_iter().map(|it| (it, Origin::default()));
            Request::File(FileRequest::Locate(directory, Vec::from_iter(mentions)))
        }
        ShellRequest::LocateFrom {
            directory,
            mentions,
        } => Request::File(FileRequest::Locate(directory, mentions)),
        ShellRequest::Build(run) => Request::Process(ProcessRequest::Build(run)),
        ShellRequest::SetVariables { run, names } => {
            Request::Process(ProcessRequest::SetVariables(run, names))
        }
        ShellRequest::ResetVariables => Request::Process(ProcessRequest::ResetVariables),
    }
}
