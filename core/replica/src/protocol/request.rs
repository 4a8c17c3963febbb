//! Everything that a client or a tool can ask of the daemon, apart from replication.
//!
//! Requests are grouped by the part of the daemon that serves them. They have no encoding:
//! [`super::v2::adapter`] makes them from the messages on the wire, so they can change freely.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::event::Topic;
use super::v2::extension::agent::{AgentRequest, Root};
use super::v2::extension::catalogue::CatalogueRequest;
use super::v2::extension::channel::ToTool;
use super::v2::extension::comparison::ComparisonRequest;
use super::v2::extension::exec::{Report, Submission};
use super::v2::extension::feed::FeedRequest;
use super::v2::extension::history::HistoryRequest;
use super::v2::extension::presence::PresenceRequest;
use super::v2::extension::shell::{Login, Mention, Origin};
use super::v2::extension::timeline::TimelineRequest;
use super::v2::extension::typed::{AnswerCodec, Payload};
use super::v2::extension::versions::VersionRequest;
use super::v2::extension::{terminal, trust};
use super::v2::{ErrorMessage, Pipe, Run, SessionName, ToolOrder};
use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, BufferId, Epoch, ExecId, ProcessId, Seq, Shard, TermId, Version, WindowId,
};
use crate::model::access::Access;
use crate::model::decoration::Diagnostic;
use crate::model::entry::SaveCause;
use crate::stored::history::LineEdit;
use crate::text::Span;

/// A request. Unless a variant says otherwise, it has one reply, which is `Done` or an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Describes the client's environment, before `Hello`. There is no reply.
    Login(Login),
    /// Says, before `Hello`, that the user started this UI in a directory. There is no reply.
    Interactive(String),
    /// Says, before `Hello`, that this UI shares the session. There is no reply.
    Share,
    /// Says that a sharing UI's user has acted, with this buffer focused. There is no reply.
    Active(Option<BufferId>),
    /// Makes the client a viewer of a session, before `Hello`. There is no reply.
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
    /// A request from a newer client. It is always refused.
    Unknown,
    /// For the connection's feed. There is no reply.
    Feed(FeedRequest),
    /// For the session's history service.
    Versions(VersionRequest),
}

/// A request about the daemon or its machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DaemonRequest {
    /// Replies with `Sessions`.
    ListSessions,
    /// Creates a session with this label.
    CreateSession(String),
    /// Changes a session's label from the first to the second.
    RenameSession(String, String),
    /// Deletes the session with this label, and its journal.
    DeleteSession(String),
    /// Imports the export at a path, optionally under another label. Replies with the label.
    ImportSession(String, Option<String>),
    /// Replies with lines that every version of the client can read.
    Status,
    /// Replies with `Figures`.
    Statistics,
    /// Replies with `Tools`.
    ListTools,
    /// Replies with `ToolLoads`.
    ToolUsage,
    /// Replies with the newest lines of the named tool's log.
    ToolLog(String),
    /// Grants, reloads, installs or removes a tool.
    ManageTool(ToolOrder),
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
    /// Replies with a directory's project root, then the label of that project's session.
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
}

/// A read-only request to a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inspection {
    /// Replies with `Session`: the attachments and buffers.
    Summary,
    /// Replies with the bytes of the buffer with this name or id, in pieces.
    Text(String),
    /// Replies with the state hashes that an attachment computes.
    Hashes(AttachmentId),
    /// Replies with one frame of a shard's entries, starting at this one.
    Entries(Shard, Seq),
    /// Replies with the session's export file, in pieces.
    Export,
    /// Replies with the names of the private buffers that have unsaved changes.
    UnsavedPrivate,
    /// Replies with enough state to paint this many rows, or with `Done` if the session is small.
    Excerpt(u16),
}

/// A request that reads or writes files. Paths are relative to `directory`, or else absolute.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// Opens a path in a window and selects an address, while the daemon leads. There is no reply.
    Show(String, String),
    /// Loads an existing file without a window, and replies with `Opened` once it is complete.
    /// The buffer is deleted when its requester leaves, unless it was edited or shown.
    Load(String),
    /// Releases a buffer from `Load`. There is no reply.
    Unload(BufferId),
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
    /// Creates the file at a path with this text. For tools.
    Create(String, String),
    /// Renames the first path to the second, and renames its buffers. For tools.
    Rename(String, String),
    /// Deletes a path. For tools.
    Delete(String),
    /// Creates a directory. For tools.
    CreateDirectory(String),
    /// Moves a path to the user's trash. For tools.
    Trash(String),
    /// Lets a save continue that [`super::event::Event::SavePending`] announced. There is no reply.
    ContinueSave(u64),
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
    /// Copies the first path to the second. For tools.
    Copy(String, String),
    /// Changes lines of files that are not open, as one job. For tools.
    EditLines(Vec<(String, Vec<LineEdit>)>),
}

impl FileRequest {
    /// The errors of the files that were not changed, by their index.
    pub const EDIT_LINES_CODEC: AnswerCodec<BTreeMap<usize, ErrorMessage>> = AnswerCodec::new();
}

/// The text to write, and the lease that allows writing it.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// Writes through `sudo` with this password, which may be empty.
    pub sudo: Option<Bytes>,
}

impl Save {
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
#[derive(Clone, Debug, PartialEq, Eq)]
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

/// A request about terminals. Sizes are columns, then rows.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    OpenForTool(Box<ToolTerminal>),
    /// Kills the programs in one or all of the sending tool's terminals, without a reply.
    Terminate(Option<TermId>),
}

impl TerminalRequest {
    /// The answers to [`Self::OpenForTool`].
    pub const OPEN_FOR_TOOL_CODEC: AnswerCodec<ToolTerminalReply> = AnswerCodec::new();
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
#[derive(Clone, Copy, Debug, serde::Serialize, serde::Deserialize)]
pub enum ToolTerminalReply {
    /// The terminal, and the id of its first process.
    Started(TermId, i32),
    /// The exit code, once no process is left.
    Exited(i32),
}

impl Payload for ToolTerminalReply {}

/// A request about the editor commands of scripts and tools.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandRequest {
    /// Runs a command in the leading UI, or else in the daemon, at most once. The reply is
    /// [`super::event::Event::CommandFinished`], or an error if it was interrupted.
    Run(Submission),
    /// From the leading UI: the result of the command with this id. There is no reply.
    Finished(u64, Report),
    /// From a hosted tool: the result of one of its commands. There is no reply.
    ToolFinished(ExecId, Report),
    /// From a hosted tool: this command and all earlier ones will not be reported.
    ToolInterrupted(ExecId),
    /// From a hosted tool, the command that its next messages serve. There is no reply.
    ToolServes(Option<ExecId>),
}

/// A request to tools, or from a hosted tool about its own resources.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ToolRequest {
    /// Passes a UI's message to tools. There is a reply only if it is too long.
    Message(ToTool),
    /// Replies with the diagnostics of all buffers.
    Diagnostics,
    /// Proposes a buffer setting's new value, or its removal.
    Set(BufferId, String, Option<String>),
    /// Asks to lead a buffer for this many milliseconds. A second reply ends the lease.
    AcquireLease(BufferId, u64),
    /// Ends a lease early. There is no reply.
    ReleaseLease(BufferId),
    /// Releases the leases, loaded buffers and subscriptions of an instance that has stopped.
    Reset,
    /// Replies with the diagnostics of the buffers that still have these names, each with
    /// its buffer's version.
    DiagnosticsOf(BTreeMap<BufferId, String>),
    /// Has this tool compiled before the others. There is no reply.
    Await(String),
}

impl ToolRequest {
    /// The answer to [`Self::DiagnosticsOf`].
    pub const DIAGNOSTICS_OF_CODEC: AnswerCodec<Vec<(Diagnostic, Version)>> = AnswerCodec::new();
}
