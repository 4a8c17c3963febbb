//! Messages added after the first release of protocol 2.
//!
//! They have their own frame kind, which older peers skip, so the released message enums never
//! change. The daemon answers each request with an ordinary [`super::ServerMessage::Reply`].
//! Variants are encoded by index: add new ones at the end only, each with a new [`Feature`].
//!
//! The module `typed` explains how a request is paired with the type of its answer.

pub mod agent;
pub mod call;
pub mod catalogue;
pub mod cause;
pub mod channel;
pub mod comparison;
pub mod exec;
pub mod feed;
pub mod highlight;
pub mod history;
pub mod overlay;
pub mod payload;
pub mod presence;
pub mod shell;
pub mod sudo;
pub mod terminal;
pub mod timeline;
pub mod trust;
pub mod typed;
pub mod versions;

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use self::typed::{Confirmed, Lines, Nested, NoReply, Opened, Piece, Typed, answer_types};
use super::{ClientMessage, ErrorCode, ErrorMessage};
use crate::bytes::Bytes;
use crate::ids::{BufferId, Epoch, RequestId, SessionId, TermId, WindowId};
use crate::model::access::Access;
use crate::model::decoration::Diagnostic;
use crate::protocol::features::Feature;

/// The shell command that replaces the running daemon with the installed one.
pub const UPGRADE_COMMAND: &str = "apex daemon restart";

/// A request to the daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// A request from a newer client that this build cannot decode. It is always refused.
    Unknown,
    /// Lists the trusted and denied projects, one per line. Needs no session.
    ListTrust,
    /// Changes the trust of a project. The answer names its root. Needs no session.
    SetTrust {
        /// The change.
        action: trust::Action,
        /// The absolute path of a directory in the project.
        directory: String,
        /// Whether the user named the directory, which is required for the home directory and `/`.
        is_explicit: bool,
    },
    /// Resolves absolute names on the daemon's machine. Needs no session. The answer has the
    /// canonical path of each name.
    ResolvePaths(Vec<String>),
    /// Waits for the buffer's next failed load or save, and replies with its error. There is no
    /// reply otherwise. A connection waits for one buffer at a time.
    NextFileError(BufferId),
    /// Like [`Self::NextFileError`], but replies at once if the buffer has already failed to load.
    LoadError(BufferId),
    /// Opens the file at an absolute path as a private buffer.
    OpenPrivate(String),
    /// Lists a session's private buffers whose text is in no file. It needs no `Hello`.
    UnsavedPrivate(SessionId),
    /// Subscribes to a window's direct input: `Answer::Done`, then an `Answer::Piece` for each.
    ListenToWindow(WindowId),
    /// Sends input to a window's subscriber without logging it. The UI must share or lead.
    WindowInput {
        /// The window.
        window: WindowId,
        /// The input, which the daemon does not interpret.
        bytes: Bytes,
    },
    /// Runs a command in the leading UI, or in the daemon if there is none, at most once. The reply
    /// is [`exec::Packet::Finished`], or an error if the command was interrupted or never started.
    RunCommand(exec::Submission),
    /// Subscribes a UI to the commands of scripts.
    ServeCommands,
    /// Reports the result of an [`exec::Packet::Run`].
    CommandFinished(u64, exec::Report),
    /// Subscribes a UI to messages from tools.
    OpenChannel,
    /// Sends a message from a subscribed UI to tools. There is a reply only if it is too long.
    ToTool(channel::ToTool),
    /// Reads part of a file for a picker's preview.
    Preview {
        /// An absolute path.
        path: String,
        /// The number of lines to skip.
        skip: u32,
    },
    /// Lists, reverts or merges changes.
    History(history::HistoryRequest),
    /// Accesses a project for an agent.
    Agent(agent::Root, agent::AgentRequest),
    /// A request about environments, projects or builds.
    Shell(shell::ShellRequest),
    /// Loads an existing file without a window, and replies once it is complete.
    /// The buffer is deleted when the client disconnects, unless it was edited or shown.
    LoadFile(String),
    /// Types into a terminal. A UI must share or lead the session.
    TerminalInput(terminal::Input),
    /// Asks for [`crate::model::state::State::to_excerpt`], to paint while the snapshot loads.
    /// It needs no `Hello`. The answer is one `Answer::Piece`, or `Answer::Done` for a small
    /// session.
    Excerpt {
        /// The session.
        session: super::SessionName,
        /// The height of the screen.
        rows: u16,
    },
    /// Lists the diagnostics of all buffers.
    Diagnostics,
    /// Creates the daemon's `settings.toml` unless it exists. Needs no session. The answer is its
    /// path.
    SettingsFile,
    /// Subscribes to the activity of terminals.
    WatchTerminals,
    /// Starts a terminal with the shell, directory and text of one whose shell has exited.
    RestartShell(TermId),
    /// Like [`Self::SetTrust`], for one tool's access to the project's files.
    SetFileAccess {
        /// The tool's name.
        tool: String,
        /// The change.
        action: trust::Action,
        /// The absolute path of a directory in the project.
        directory: String,
        /// Whether the user named the directory.
        is_explicit: bool,
    },
    /// Says, before `Hello`, that this UI shares the session with other UIs instead of taking it
    /// over.
    Share,
    /// Says that the user of a sharing UI has acted, with this buffer focused.
    Active(Option<BufferId>),
    /// Before `Hello`, makes the connection that of a [viewer](crate::replica::viewer) of an
    /// existing session, for good. There is no reply: a failure closes the connection. An older
    /// daemon would carry on unrestricted, so check [`Feature::ReadOnly`] first.
    Restrict(super::SessionName),
    /// Tells the session's other UIs about this one.
    Presence(presence::PresenceRequest),
    /// Succeeds only if this absolute directory is in a trusted project.
    RequireTrust(String),
    /// Controls the order in which a remote UI gets bulk data.
    Feed(feed::FeedRequest),
    /// Like `FilePut`, through `sudo`. The error is `Denied` if a password may help.
    SudoSave(sudo::SudoSave, Epoch),
    /// Opens or closes a comparison.
    Comparison(comparison::ComparisonRequest),
    /// Reads or changes the file history.
    Versions(versions::VersionRequest),
    /// Lists or installs the tools of catalogues.
    Catalogue(catalogue::CatalogueRequest),
    /// Writes the name of a theme to the user's settings file.
    KeepTheme(String),
    /// Uses the timeline of the project that contains an absolute directory.
    Timeline(String, timeline::TimelineRequest),
    /// Decides about one more host or folder for the tool of this name.
    SetAccess(String, Access, trust::Action),
    /// Writes a setting to the file of the project with this root, or else the user's.
    KeepSetting {
        key: String,
        value: String,
        root: Option<String>,
    },
    /// Says that the user waits for this tool, so it is compiled next. There is no reply.
    AwaitTool(String),
}

answer_types! {
    Request => TypedRequest;
    unknown: Unknown -> NoReply;
    list_trust: ListTrust -> Lines;
    set_project_trust:
        SetTrust { action: trust::Action, directory: String, is_explicit: bool } -> Lines;
    resolve_paths: ResolvePaths(names: Vec<String>) -> Lines;
    next_file_error: NextFileError(buffer: BufferId) -> NoReply;
    load_error: LoadError(buffer: BufferId) -> NoReply;
    open_private: OpenPrivate(path: String) -> Opened;
    unsaved_private: UnsavedPrivate(session: SessionId) -> Lines;
    listen_to_window: ListenToWindow(window: WindowId) -> Option<Piece>;
    window_input: WindowInput { window: WindowId, bytes: Bytes } -> ();
    run_command: RunCommand(submission: exec::Submission) -> exec::Packet;
    serve_commands: ServeCommands -> exec::Packet;
    command_finished: CommandFinished(id: u64, report: exec::Report) -> NoReply;
    open_channel: OpenChannel -> channel::ToUi;
    tell_tool: ToTool(message: channel::ToTool) -> NoReply;
    preview: Preview { path: String, skip: u32 } -> Lines;
    history: History(request: history::HistoryRequest) -> Nested;
    agent: Agent(root: agent::Root, request: agent::AgentRequest) -> Nested;
    shell: Shell(request: shell::ShellRequest) -> Nested;
    load_file: LoadFile(path: String) -> Opened;
    terminal_input: TerminalInput(input: terminal::Input) -> ();
    excerpt: Excerpt { session: super::SessionName, rows: u16 } -> Option<Piece>;
    diagnostics: Diagnostics -> Vec<Diagnostic>;
    settings_file: SettingsFile -> Lines;
    watch_terminals: WatchTerminals -> (TermId, terminal::Activity);
    restart_shell: RestartShell(term: TermId) -> Opened;
    set_file_access:
        SetFileAccess { tool: String, action: trust::Action, directory: String, is_explicit: bool }
        -> Lines;
    share: Share -> NoReply;
    active: Active(buffer: Option<BufferId>) -> NoReply;
    restrict: Restrict(session: super::SessionName) -> NoReply;
    presence: Presence(request: presence::PresenceRequest) -> Nested;
    require_trust: RequireTrust(directory: String) -> Confirmed;
    feed: Feed(request: feed::FeedRequest) -> NoReply;
    sudo_save: SudoSave(save: sudo::SudoSave, epoch: Epoch) -> ();
    comparison: Comparison(request: comparison::ComparisonRequest) -> Nested;
    versions: Versions(request: versions::VersionRequest) -> Nested;
    catalogue: Catalogue(request: catalogue::CatalogueRequest) -> Nested;
    keep_theme: KeepTheme(name: String) -> ();
    timeline: Timeline(directory: String, request: timeline::TimelineRequest) -> Nested;
    set_access: SetAccess(tool: String, access: Access, action: trust::Action) -> Lines;
    keep_setting: KeepSetting { key: String, value: String, root: Option<String> } -> ();
    await_tool: AwaitTool(name: String) -> NoReply;
}

impl Request {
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

    /// Returns the feature that a daemon needs to answer it.
    #[must_use]
    pub const fn feature(&self) -> Feature {
        use agent::AgentRequest::{Compare, CreateDirectory, List, Reload, Unload};
        match self {
            Self::OpenPrivate(_) | Self::UnsavedPrivate(_) => Feature::PrivateBuffers,
            Self::TerminalInput(_) => Feature::TerminalInput,
            Self::Shell(shell::ShellRequest::LocateFrom { .. }) => Feature::LocateFrom,
            Self::Agent(_, Compare(_) | Reload(_)) => Feature::AgentDisk,
            Self::Agent(_, List { .. } | CreateDirectory(_) | Unload(_)) => Feature::AgentFiles,
            Self::SettingsFile => Feature::SettingsFile,
            Self::WatchTerminals => Feature::TerminalActivity,
            Self::RestartShell(_) => Feature::RestartShell,
            Self::ToTool(channel::ToTool::Origin(..)) => Feature::CommandSteps,
            Self::ToTool(channel::ToTool::Key(..) | channel::ToTool::Mode(..)) => {
                Feature::ToolInput
            }
            Self::SetFileAccess { .. } => Feature::FileAccess,
            Self::Share | Self::Active(_) => Feature::Sharing,
            Self::Restrict(_) => Feature::ReadOnly,
            Self::Presence(_) => Feature::Presence,
            Self::RequireTrust(_) => Feature::RequireTrust,
            Self::Feed(_) => Feature::Feed,
            Self::SudoSave(..) => Feature::Sudo,
            Self::Comparison(_) => Feature::Comparisons,
            Self::Versions(_) => Feature::Versions,
            Self::Catalogue(_) => Feature::Catalogue,
            Self::KeepTheme(_) => Feature::KeepTheme,
            Self::KeepSetting { .. } => Feature::KeepSetting,
            Self::AwaitTool(_) => Feature::AwaitTool,
            Self::SetAccess(..) => Feature::Access,
            Self::Timeline(..) => Feature::Timeline,
            _ => Feature::Extensions,
        }
    }
}

/// One frame from a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientFrame {
    /// A message that every daemon understands.
    Message(ClientMessage),
    /// An extension request and the id for its reply.
    Extension(RequestId, Request),
}

/// Returns the error for a request that the daemon does not know.
#[must_use]
pub fn unsupported() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Protocol,
        alloc::format!("apexd is too old for this; run `{UPGRADE_COMMAND}`"),
    )
}
