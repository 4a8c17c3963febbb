//! Who may send which request. No match here has a wildcard where a new request could fall in, so
//! one does not compile until it is listed.
//!
//! This is the coarse rule. A service may ask for more, such as the lease of a buffer.

use super::channel::ToTool;
use super::event::Topic;
use super::presence::PresenceRequest;
use super::request::{
    CommandRequest, FileRequest, ProcessRequest, Request, TerminalRequest, ToolRequest,
};
use super::timeline::TimelineRequest;
use super::versions::VersionRequest;

/// A kind of client. Each may send whatever the ones before it may.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sender {
    /// Someone else, on a read-only connection.
    Viewer,
    /// The user, in a UI that only watches.
    Watcher,
    /// The user, in any other UI or in a script.
    Editor,
    /// A tool in the daemon. Its own requests have no encoding.
    HostedTool,
}

impl Request {
    /// Returns the first kind of client that may send it.
    #[must_use]
    pub const fn sender(&self) -> Sender {
        match self {
            Self::Presence(PresenceRequest::Join(_) | PresenceRequest::Move(_)) => Sender::Viewer,
            Self::Login(_)
            | Self::Interactive(_)
            | Self::Active(_)
            | Self::Restrict(_)
            | Self::Daemon(_)
            | Self::Inspect(..)
            | Self::Feed(_) => Sender::Watcher,
            Self::Subscribe(topic) => of_topic(topic),
            Self::File(request) => of_file(request),
            Self::Process(
                ProcessRequest::Run(_)
                | ProcessRequest::Pipe(_)
                | ProcessRequest::Build(_)
                | ProcessRequest::Kill(_)
                | ProcessRequest::SetVariables(..)
                | ProcessRequest::ResetVariables,
            ) => Sender::Editor,
            Self::Terminal(request) => of_terminal(request),
            Self::Command(request) => of_command(request),
            Self::Tool(request) => of_tool(request),
            Self::Versions(request) => of_versions(request),
        }
    }
}

const fn of_topic(topic: &Topic) -> Sender {
    match topic {
        // A viewer gets only the decorations.
        Topic::ToolChannel => Sender::Viewer,
        Topic::Sessions
        | Topic::FileError { .. }
        | Topic::WindowInput(_)
        | Topic::Commands
        | Topic::Terminals
        | Topic::OtherSessions => Sender::Watcher,
        Topic::Saves { .. } => Sender::HostedTool,
    }
}

const fn of_file(request: &FileRequest) -> Sender {
    use FileRequest as R;
    match request {
        R::OpenPrivate(_)
        | R::Load(_)
        | R::Preview(..)
        | R::History(_)
        | R::Agent(..)
        | R::Locate(..)
        | R::Comparison(_) => Sender::Watcher,
        R::Open { .. } | R::Read { .. } | R::Reload(_) | R::Save(_) => Sender::Editor,
        R::Timeline(_, request) => of_timeline(request),
        R::Show(..)
        | R::Unload(_)
        | R::Create(..)
        | R::Rename(..)
        | R::Delete(_)
        | R::CreateDirectory(_)
        | R::Trash(_)
        | R::ContinueSave(_)
        | R::Copy(..)
        | R::EditLines(_) => Sender::HostedTool,
    }
}

const fn of_timeline(request: &TimelineRequest) -> Sender {
    use TimelineRequest as R;
    match request {
        R::Begin(..)
        | R::End { .. }
        | R::Cancel(..)
        | R::Record(..)
        | R::Names
        | R::List { .. }
        | R::Note(..)
        | R::Changes(..)
        | R::Texts(..)
        | R::Compare(..)
        | R::Since(..) => Sender::Watcher,
        R::TakeBack(_) | R::Recreate(..) | R::Mark(_) => Sender::Editor,
    }
}

const fn of_versions(request: &VersionRequest) -> Sender {
    use VersionRequest as R;
    match request {
        R::List { .. }
        | R::Read { .. }
        | R::Changes { .. }
        | R::Marks { .. }
        | R::Store { .. }
        | R::StoreContents { .. }
        | R::Compare { .. }
        | R::ForgetSecrets => Sender::Watcher,
        R::Forget { .. } | R::Mark { .. } => Sender::Editor,
    }
}

const fn of_terminal(request: &TerminalRequest) -> Sender {
    use TerminalRequest as R;
    match request {
        // The service takes these only from a UI that shares or leads.
        R::Input(_) | R::Type(..) | R::Resize(..) | R::WindowInput(..) => Sender::Watcher,
        R::Open(..) | R::RestartShell(_) => Sender::Editor,
        R::OpenForTool(_) | R::Terminate(_) => Sender::HostedTool,
    }
}

const fn of_command(request: &CommandRequest) -> Sender {
    use CommandRequest as R;
    match request {
        R::Finished(..) => Sender::Watcher,
        R::Run(_) => Sender::Editor,
        R::ToolFinished(..) | R::ToolInterrupted(_) | R::ToolServes(_) => Sender::HostedTool,
    }
}

const fn of_tool(request: &ToolRequest) -> Sender {
    use ToolRequest as R;
    match request {
        R::Message(ToTool::Viewports(_)) => Sender::Viewer,
        R::Message(
            ToTool::Disconnected
            | ToTool::Overlay(..)
            | ToTool::Origin(..)
            | ToTool::Secret(..)
            | ToTool::Choice(..)
            | ToTool::Key(..)
            | ToTool::Mode(..),
        )
        | R::Diagnostics
        | R::Await(_) => Sender::Watcher,
        R::Set(..) | R::AcquireLease(..) | R::ReleaseLease(_) | R::Reset | R::DiagnosticsOf(_) => {
            Sender::HostedTool
        }
    }
}
