//! Everything that a client or a tool can ask of the daemon, apart from replication.
//!
//! Requests are grouped by the part of the daemon that serves them. Each enum is followed by the
//! types of its answers, and [`super::sender`] says who may send what.
//!
//! The variants marked `#[serde(skip)]` have no encoding, so only hosted tools and the daemon can
//! make them. They must come last: serde does not count them when it decodes.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::agent::{AgentRequest, Root};
use super::answer::{Entries, ErrorMessage, Hashes, SessionInfo, SessionSummary, WindowInfo};
use super::argument::{Pipe, Run, SessionName, ToolOrder};
use super::catalogue::CatalogueRequest;
use super::channel::ToTool;
use super::comparison::ComparisonRequest;
use super::event::Topic;
use super::exec::{Packet, Report, Submission};
use super::feed::FeedRequest;
use super::figures::{DaemonStatus, Figures, ToolInfo, ToolLoad};
use super::history::HistoryRequest;
use super::presence::PresenceRequest;
use super::projects::{ChosenSession, SessionQuery};
use super::shell::{Login, Mention, Origin, Project};
use super::timeline::TimelineRequest;
use super::typed::{
    Confirmed, Lines, Nested, NoReply, Opened, Payload, Piece, Started, Streamed, Typed,
    answer_types,
};
use super::versions::VersionRequest;
use super::{terminal, trust};
use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, BufferId, Epoch, ExecId, ProcessId, Seq, Shard, TermId, Version, WindowId,
};
use crate::model::access::Access;
use crate::model::card::PermissionRequest;
use crate::model::decoration::Diagnostic;
use crate::model::entry::SaveCause;
use crate::stored::history::LineEdit;
use crate::text::Span;

/// A request. Unless a variant says otherwise, it has one reply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Describes the client's environment, before `Hello`. There is no reply.
    Login(Login),
    /// Says, before `Hello`, that the user started this UI in a directory. There is no reply.
    Interactive(String),
    /// Says that a sharing UI's user has acted, with this buffer focused. There is no reply.
    Active(Option<BufferId>),
    /// Before `Hello`, makes the client a [viewer](crate::replica::viewer) of an existing session,
    /// for good. There is no reply: a failure closes the connection.
    Restrict(SessionName),
    /// Needs no session.
    Daemon(DaemonRequest),
    /// Reads the named session, or else the client's own. It needs no `Hello`.
    Inspect(Option<SessionName>, Inspection),
    /// Asks for a topic's events, which arrive as replies.
    Subscribe(Topic),
    /// For the session's file service.
    File(FileRequest),
    /// For the session's process service.
    Process(ProcessRequest),
    /// For the session's terminal service.
    Terminal(TerminalRequest),
    /// For the session's command service.
    Command(CommandRequest),
    /// For the session's tool service.
    Tool(ToolRequest),
    /// For the session's presence service.
    Presence(PresenceRequest),
    /// For the connection's feed. There is no reply.
    Feed(FeedRequest),
    /// For the session's history service.
    Versions(VersionRequest),
}

/// Lets a service's request stand wherever a [`Request`] is wanted.
macro_rules! wrapped {
    ($($inner:ty => $wrap:expr,)*) => {$(
        impl From<$inner> for Request {
            fn from(request: $inner) -> Self {
                $wrap(request)
            }
        }
    )*};
}

wrapped! {
    DaemonRequest => Self::Daemon,
    CatalogueRequest => |it| Self::Daemon(DaemonRequest::Catalogue(it)),
    Inspection => |it| Self::Inspect(None, it),
    Topic => Self::Subscribe,
    FileRequest => Self::File,
    ComparisonRequest => |it| Self::File(FileRequest::Comparison(it)),
    HistoryRequest => |it| Self::File(FileRequest::History(it)),
    ProcessRequest => Self::Process,
    TerminalRequest => Self::Terminal,
    CommandRequest => Self::Command,
    ToolRequest => Self::Tool,
    ToTool => |it| Self::Tool(ToolRequest::Message(it)),
    PresenceRequest => Self::Presence,
    FeedRequest => Self::Feed,
    VersionRequest => Self::Versions,
}

/// A request about the daemon or its machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DaemonRequest {
    /// Lists the sessions.
    ListSessions,
    /// Creates a session with this label.
    CreateSession(String),
    /// Changes a session's label from the first to the second.
    RenameSession(String, String),
    /// Deletes the session with this label, and its journal.
    DeleteSession(String),
    /// Imports the export at a path, optionally under another label. Replies with the label.
    ImportSession(String, Option<String>),
    /// Describes the daemon, even if a session is stuck.
    Status,
    /// Measures the daemon, its sessions and its tools.
    Statistics,
    /// Lists the tools and their states.
    ListTools,
    /// Measures what the tools use right now.
    ToolUsage,
    /// Replies with the newest lines of the named tool's log.
    ToolLog(String),
    /// Grants, reloads, installs or removes a tool.
    ManageTool(ToolOrder),
    /// Replies with what the named tool asks for, even if the user has answered before.
    DescribeTool(String),
    /// Replies with one line for each trusted or denied project.
    ListTrust,
    /// Changes the trust of a project, and replies with a line that names its root.
    SetTrust {
        /// The decision to record.
        action: trust::Action,
        /// The absolute path of a directory in the project.
        directory: String,
        /// Whether the user named the directory, which is required for the home directory and `/`.
        is_explicit: bool,
    },
    /// Like [`Self::SetTrust`], for one tool's access to the project's files.
    SetFileAccess {
        /// The tool's name.
        tool: String,
        /// The decision to record.
        action: trust::Action,
        /// The absolute path of a directory in the project.
        directory: String,
        /// Whether the user named the directory.
        is_explicit: bool,
    },
    /// Replies with those of these absolute paths that exist.
    ExistingFiles(Vec<String>),
    /// Replies with the canonical form of each absolute path.
    ResolvePaths(Vec<String>),
    /// Finds the project that a directory is in.
    FindProject(String),
    /// Creates the settings file unless it exists, and replies with a line that is its path.
    SettingsFile,
    /// Fails unless this absolute directory is in a trusted project.
    RequireTrust(String),
    /// Lists or installs the tools of catalogues.
    Catalogue(CatalogueRequest),
    /// Writes a setting to the file of the project with this root, or else the user's.
    KeepSetting {
        key: String,
        value: String,
        root: Option<String>,
    },
    /// Decides about one more host or folder for the tool of this name.
    SetAccess(String, Access, trust::Action),
    /// Finds the session of a path's project, and creates it if the query allows that.
    ChooseSession(SessionQuery),
    /// Gives each of the projects that share `main` its own session, and replies with a report.
    SeparateProjects,
}

answer_types! {
    DaemonRequest => TypedDaemonRequest;
    list_sessions: ListSessions -> Vec<SessionInfo>;
    create_session: CreateSession(label: String) -> ();
    rename_session: RenameSession(label: String, new_label: String) -> ();
    delete_session: DeleteSession(label: String) -> ();
    import_session: ImportSession(path: String, label: Option<String>) -> Lines;
    status: Status -> DaemonStatus;
    statistics: Statistics -> Figures;
    list_tools: ListTools -> Vec<ToolInfo>;
    tool_usage: ToolUsage -> Vec<ToolLoad>;
    tool_log: ToolLog(tool: String) -> Lines;
    manage_tool: ManageTool(order: ToolOrder) -> Lines;
    describe_tool: DescribeTool(tool: String) -> PermissionRequest;
    list_trust: ListTrust -> Lines;
    set_project_trust:
        SetTrust { action: trust::Action, directory: String, is_explicit: bool } -> Lines;
    set_file_access:
        SetFileAccess { tool: String, action: trust::Action, directory: String, is_explicit: bool }
        -> Lines;
    existing_files: ExistingFiles(paths: Vec<String>) -> Lines;
    resolve_paths: ResolvePaths(names: Vec<String>) -> Lines;
    find_project: FindProject(directory: String) -> Project;
    settings_file: SettingsFile -> Lines;
    require_trust: RequireTrust(directory: String) -> Confirmed;
    catalogue: Catalogue(request: CatalogueRequest) -> Nested;
    keep_setting: KeepSetting { key: String, value: String, root: Option<String> } -> ();
    set_access: SetAccess(tool: String, access: Access, action: trust::Action) -> Lines;
    choose_session: ChooseSession(query: SessionQuery) -> ChosenSession;
    separate_projects: SeparateProjects -> String;
}

impl Payload for DaemonStatus {}
impl Payload for Figures {}
impl Payload for Project {}

impl DaemonRequest {
    /// Returns the request that decides about a project's code, or with a tool about its files.
    #[must_use]
    pub fn set_trust(
        tool: Option<String>,
        action: trust::Action,
        directory: String,
        is_explicit: bool,
    ) -> Typed<Self, Lines> {
        match tool {
            Some(tool) => Self::set_file_access(tool, action, directory, is_explicit),
            None => Self::set_project_trust(action, directory, is_explicit),
        }
    }
}

/// A read-only request to a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inspection {
    /// Replies with the attachments and buffers.
    Summary,
    /// Replies with the bytes of the buffer with this name or id, in pieces.
    Text(String),
    /// Replies with the state hashes that an attachment computes.
    Hashes(AttachmentId),
    /// Replies with one frame of a shard's entries, starting at this one.
    Entries(Shard, Seq),
    /// Replies with the session's export file, in pieces.
    Export,
    /// Replies with enough state to paint this many rows, or with `Done` if the session is small.
    Excerpt(u16),
    /// Replies with the windows, column by column.
    Windows,
}

answer_types! {
    Inspection => TypedInspection;
    summary: Summary -> SessionSummary;
    text: Text(buffer: String) -> Option<Piece>;
    hashes: Hashes(of: AttachmentId) -> Hashes;
    entries: Entries(shard: Shard, from: Seq) -> Entries;
    export: Export -> Option<Piece>;
    excerpt: Excerpt(rows: u16) -> Option<Piece>;
    windows: Windows -> Vec<WindowInfo>;
}

/// A request that reads or writes files. Paths are relative to `directory`, or else absolute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileRequest {
    /// Finds or loads the buffer of a file or directory, and replies with `Opened`.
    Open {
        /// Where a relative path starts.
        directory: String,
        /// The file or directory.
        path: String,
    },
    /// Like `Open`, for a buffer that is never journaled.
    OpenPrivate(String),
    /// Loads an existing file without a window, and replies with `Opened` once it is complete.
    /// The buffer is deleted when its requester leaves, unless it was edited or shown.
    Load(String),
    /// Replies with a file's text in pieces, then `Done`, without making a buffer.
    Read {
        /// Where a relative path starts.
        directory: String,
        /// The file.
        path: String,
    },
    /// Replies with some lines of a file, after skipping this many.
    Preview(String, u32),
    /// Reads a buffer's file again, and proposes the differences.
    Reload(BufferId),
    /// Writes a buffer to disk.
    Save(Save),
    /// Lists, reverts or merges a buffer's changes.
    History(HistoryRequest),
    /// Accesses a project for an agent.
    Agent(Root, AgentRequest),
    /// Finds the first mention that names a file, for a window in this directory. Replies with
    /// its index and then the matching paths, or with no lines.
    Locate(String, Vec<(Mention, Origin)>),
    /// Opens or closes a comparison.
    Comparison(ComparisonRequest),
    /// Uses the timeline of a directory. For a client, that of its project.
    Timeline(String, TimelineRequest),
    /// Opens a path in a window and selects an address, while the daemon leads. There is no reply.
    #[serde(skip)]
    Show(String, String),
    /// Releases a buffer from `Load`. There is no reply.
    #[serde(skip)]
    Unload(BufferId),
    /// Creates the file at a path with this text.
    #[serde(skip)]
    Create(String, String),
    /// Renames the first path to the second, and renames its buffers.
    #[serde(skip)]
    Rename(String, String),
    /// Deletes a path.
    #[serde(skip)]
    Delete(String),
    /// Creates a directory.
    #[serde(skip)]
    CreateDirectory(String),
    /// Moves a path to the user's trash.
    #[serde(skip)]
    Trash(String),
    /// Lets a save continue that [`super::event::Event::SavePending`] announced. There is no reply.
    #[serde(skip)]
    ContinueSave(u64),
    /// Copies the first path to the second.
    #[serde(skip)]
    Copy(String, String),
    /// Changes lines of files that are not open, as one job. Replies with the errors of the files
    /// that were not changed, by their index.
    #[serde(skip)]
    EditLines(Vec<(String, Vec<LineEdit>)>),
}

answer_types! {
    FileRequest => TypedFileRequest;
    open: Open { directory: String, path: String } -> Opened;
    open_private: OpenPrivate(path: String) -> Opened;
    load: Load(path: String) -> Opened;
    read: Read { directory: String, path: String } -> Streamed;
    preview: Preview(path: String, skip: u32) -> Lines;
    reload: Reload(buffer: BufferId) -> ();
    save: Save(save: Save) -> ();
    history: History(request: HistoryRequest) -> Nested;
    agent: Agent(root: Root, request: AgentRequest) -> Nested;
    locate: Locate(directory: String, mentions: Vec<(Mention, Origin)>) -> Lines;
    comparison: Comparison(request: ComparisonRequest) -> Nested;
    timeline: Timeline(directory: String, request: TimelineRequest) -> Nested;
    show: Show(path: String, address: String) -> NoReply;
    unload: Unload(buffer: BufferId) -> NoReply;
    create: Create(path: String, text: String) -> ();
    rename: Rename(from: String, to: String) -> ();
    delete: Delete(path: String) -> ();
    create_directory: CreateDirectory(path: String) -> ();
    trash: Trash(path: String) -> ();
    continue_save: ContinueSave(id: u64) -> NoReply;
    copy: Copy(from: String, to: String) -> ();
    edit_lines: EditLines(files: Vec<(String, Vec<LineEdit>)>) -> BTreeMap<usize, ErrorMessage>;
}

/// The text to write, and the lease that allows writing it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Save {
    /// The buffer that holds the text.
    pub buffer: BufferId,
    /// The daemon waits until it has this version.
    pub version: Version,
    /// The epoch in which the requester leads the buffer.
    pub epoch: Epoch,
    /// A file other than the buffer's own. The buffer then keeps its name and stays modified.
    pub path: Option<String>,
    /// Writes only this part, to a file that must not exist yet.
    pub part: Option<Span>,
    /// Writes even if the file has changed since it was read.
    pub is_forced: bool,
    /// Recorded in the buffer's `Saved` entry.
    pub cause: SaveCause,
    /// Writes through `sudo` with this password, which may be empty. The error is `Denied` if
    /// another password may help.
    pub sudo: Option<Bytes>,
}

impl Save {
    /// The most bytes in a password for `sudo`.
    pub const PASSWORD_LEN_MAX: usize = 1023;

    /// Returns an unforced save of a whole buffer to its own file.
    #[must_use]
    pub const fn new(buffer: BufferId, version: Version, epoch: Epoch, cause: SaveCause) -> Self {
        Self {
            buffer,
            version,
            epoch,
            path: None,
            part: None,
            is_forced: false,
            cause,
            sudo: None,
        }
    }
}

/// A request about shell commands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProcessRequest {
    /// Starts a command whose output goes to `+Errors`, and replies with `Started`.
    Run(Run),
    /// Starts a command on part of a buffer.
    Pipe(Pipe),
    /// Starts a build in a project root, and replies like `Run`. An empty command repeats the last.
    Build(Run),
    /// Kills a command or a terminal's program, with its children.
    Kill(ProcessId),
    /// Evaluates shell assignments to these variables, for the session's later programs.
    SetVariables(Run, Vec<String>),
    /// Undoes every `SetVariables`.
    ResetVariables,
}

answer_types! {
    ProcessRequest => TypedProcessRequest;
    run: Run(run: Run) -> Started;
    pipe: Pipe(pipe: Pipe) -> Streamed;
    build: Build(run: Run) -> Started;
    kill: Kill(process: ProcessId) -> ();
    set_variables: SetVariables(run: Run, names: Vec<String>) -> ();
    reset_variables: ResetVariables -> ();
}

/// A request about terminals. Sizes are columns, then rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TerminalRequest {
    /// Runs a command, or the user's shell, in a new terminal. Replies with `Opened`.
    Open(Run, (u16, u16)),
    /// Types into a terminal, skipping the bytes that it has already received.
    Input(terminal::Input),
    /// Types into a terminal. There is no reply.
    Type(TermId, Bytes),
    /// Changes a terminal's size. There is no reply.
    Resize(TermId, (u16, u16)),
    /// Passes keys to the client that runs a window's program, without logging them.
    WindowInput(WindowId, Bytes),
    /// Starts a terminal that continues one whose shell has exited. Replies with `Opened`.
    RestartShell(TermId),
    /// From a hosted tool. Replies with each [`ToolTerminalReply`], and with `Done` once
    /// the terminal has a window.
    #[serde(skip)]
    OpenForTool(Box<ToolTerminal>),
    /// Kills the programs in one or all of the sending tool's terminals, without a reply.
    #[serde(skip)]
    Terminate(Option<TermId>),
}

answer_types! {
    TerminalRequest => TypedTerminalRequest;
    open: Open(run: Run, size: (u16, u16)) -> Opened;
    input: Input(input: terminal::Input) -> ();
    type_bytes: Type(term: TermId, bytes: Bytes) -> NoReply;
    resize: Resize(term: TermId, size: (u16, u16)) -> NoReply;
    window_input: WindowInput(window: WindowId, bytes: Bytes) -> ();
    restart_shell: RestartShell(term: TermId) -> Opened;
    open_for_tool: OpenForTool(terminal: Box<ToolTerminal>) -> ToolTerminalReply;
    terminate: Terminate(term: Option<TermId>) -> NoReply;
}

/// A program that a tool runs in a terminal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ToolTerminal {
    /// Its command is only the terminal's name.
    pub run: Run,
    pub argv: Vec<String>,
    /// The environment, before the variables of a terminal and of `run` are added.
    pub inherited: Vec<(String, String)>,
    pub takes_focus: bool,
}

/// The progress of a [`ToolTerminal`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum ToolTerminalReply {
    /// The terminal, and the id of its first process.
    Started(TermId, i32),
    /// The exit code, once no process is left.
    Exited(i32),
}

impl Payload for ToolTerminalReply {}

/// A request about the editor commands of scripts and tools.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommandRequest {
    /// Runs a command in the leading UI, or else in the daemon, at most once. The reply is
    /// [`super::event::Event::CommandFinished`], or an error if it was interrupted.
    Run(Submission),
    /// From the leading UI: the result of the command with this id. There is no reply.
    Finished(u64, Report),
    /// From a hosted tool: the result of one of its commands. There is no reply.
    #[serde(skip)]
    ToolFinished(ExecId, Report),
    /// From a hosted tool: this command and all earlier ones will not be reported.
    #[serde(skip)]
    ToolInterrupted(ExecId),
    /// From a hosted tool, the command that its next messages serve. There is no reply.
    #[serde(skip)]
    ToolServes(Option<ExecId>),
}

answer_types! {
    CommandRequest => TypedCommandRequest;
    run: Run(submission: Submission) -> Packet;
    finished: Finished(id: u64, report: Report) -> NoReply;
    tool_finished: ToolFinished(id: ExecId, report: Report) -> NoReply;
    tool_interrupted: ToolInterrupted(id: ExecId) -> NoReply;
    tool_serves: ToolServes(id: Option<ExecId>) -> NoReply;
}

/// A request to tools, or from a hosted tool about its own resources.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToolRequest {
    /// Passes a UI's message to tools. There is a reply only if it is too long.
    Message(ToTool),
    /// Replies with the diagnostics of all buffers.
    Diagnostics,
    /// Has this tool compiled before the others. There is no reply.
    Await(String),
    /// Proposes a buffer setting's new value, or its removal.
    #[serde(skip)]
    Set(BufferId, String, Option<String>),
    /// Asks to lead a buffer for this many milliseconds. A second reply ends the lease.
    #[serde(skip)]
    AcquireLease(BufferId, u64),
    /// Ends a lease early. There is no reply.
    #[serde(skip)]
    ReleaseLease(BufferId),
    /// Releases the leases, loaded buffers and subscriptions of an instance that has stopped.
    #[serde(skip)]
    Reset,
    /// Replies with the diagnostics of the buffers that still have these names, each with
    /// its buffer's version.
    #[serde(skip)]
    DiagnosticsOf(BTreeMap<BufferId, String>),
}

answer_types! {
    ToolRequest => TypedToolRequest;
    message: Message(message: ToTool) -> NoReply;
    diagnostics: Diagnostics -> Vec<Diagnostic>;
    await_tool: Await(tool: String) -> NoReply;
    set: Set(buffer: BufferId, key: String, value: Option<String>) -> ();
    acquire_lease: AcquireLease(buffer: BufferId, ms: u64) -> ();
    release_lease: ReleaseLease(buffer: BufferId) -> NoReply;
    reset: Reset -> NoReply;
    diagnostics_of:
        DiagnosticsOf(buffers: BTreeMap<BufferId, String>) -> Vec<(Diagnostic, Version)>;
}
