//! Everything that can happen to a tool, as one enum.

use crate::types::{self, Edited, FileChanged, Named, Opened, Saved, Selection, TermOutput};
use crate::{
    AccessKind, BufferId, Call, Choice, CompletionRequest, FileChange, HttpResponse, Landed,
    LineMatch, Response, Result, TrustScope, WindowId,
};

/// An event for [`crate::Tool::event`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// A buffer is new to the tool, or events were skipped. Discard any copy of it.
    Reset(BufferId),
    /// The same for another shard, such as `layout`.
    ShardReset(String),
    /// A buffer's text changed. A long file is loaded by several edits.
    Edited(Edited),
    /// A selection changed without an edit.
    Selected(Selection),
    /// The focus moved.
    Focused(Option<WindowId>),
    /// A buffer was renamed.
    Named(Named),
    /// A buffer was saved or completely loaded; see [`Saved::cause()`].
    Saved(Saved),
    /// A window was opened or closed.
    Window(Opened),
    /// A buffer was deleted.
    Closed(BufferId),
    /// Another program changed an open file.
    FileChanged(FileChanged),
    /// Text was executed or looked up.
    Executed(Call),
    /// A terminal printed lines.
    Terminal(TermOutput),
    /// A session setting changed. The value is empty if it was removed.
    Setting { key: String, value: String },
    /// A buffer's language, indentation or other setting changed.
    BufferSetting(BufferId),
    /// The result of [`crate::viewports::visible`] changed.
    Viewports,
    /// The user answered a question about trust, or took back a refusal. Retry the failed calls.
    Trust,
    /// The proposal with this id was accepted or refused.
    Decided(u64, Result<Vec<Landed>>),
    /// The timer with this tag expired.
    Timer(u64),
    /// An event of the process with this id.
    Child(u64, ChildEvent),
    /// An event of the `files` or `editor` request with this id.
    Request(u64, RequestEvent),
    /// The tool no longer holds this buffer's lease.
    LeaseEnded(BufferId),
    /// An event of the prompt or picker with this id.
    Overlay(u64, OverlayEvent),
    /// The UI wants completions.
    CompletionRequested(CompletionRequest),
    /// The user selected a completion for the first time.
    CompletionSelected { request: u64, index: u32 },
    /// A file that was reported as changed has its old contents again.
    FileRestored(BufferId),
    /// The change that [`crate::repository::watch`] asked for has happened.
    Repository(BufferId),
    /// The result of the [`crate::http::fetch`] with this id.
    Http(u64, Result<HttpResponse>),
    /// The user has inserted a completion.
    CompletionAccepted { request: u64, index: u32 },
    /// The tool can now work on the call for which [`crate::services::defer`] returned this id.
    Deferred(u64),
    /// The answer to [`crate::input::read_key`]. It has no key if the user has left the mode.
    Key { call: u64, key: Option<String> },
    /// A UI has left one of the tool's modes, or has lost its connection in it.
    ModeEnded { mode: String, ui: u64 },
    /// The user has sent a message in the console with this name.
    ConsoleInput { name: String, text: String },
    /// The user has answered the [`crate::questions::ask`] with this id.
    Answered { question: u64, choice: usize },
    /// A client has attached to the session. Follow `meta` for this and the next two.
    Attached { client: u64, name: String },
    /// A client has left the session.
    Detached(u64),
    /// The session has this new name.
    SessionRenamed(String),
    /// A tool has changed its diagnostics; see [`crate::diagnostics::watch`].
    Diagnostics,
    /// The details of the [`Self::Trust`] before it.
    TrustDecided {
        root: String,
        scope: TrustScope,
        is_trusted: bool,
    },
    /// The user has decided about a host or folder that the tool tried to use.
    AccessDecided {
        kind: AccessKind,
        target: String,
        is_allowed: bool,
    },
    /// The tool has grown much and is idle. The memory that it frees now returns to the system.
    MemoryRequested,
    /// The pointer rests on some text; see [`crate::hovers`].
    HoverRequested(HoverRequest),
}

/// The place where the pointer rests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoverRequest {
    /// The id for [`crate::hovers::answer`].
    pub id: u64,
    pub buffer: BufferId,
    /// The version that `position` refers to.
    pub version: u64,
    pub position: u64,
}

/// An event of a child process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChildEvent {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
    /// It accepts more input; call [`crate::Child::flush`].
    Writable,
    /// Its last event.
    Exited(ExitStatus),
}

/// How a process ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExitStatus {
    /// Its exit code; 127 if it could not be started.
    Code(i32),
    /// The signal that killed it.
    Signal(i32),
}

/// An event of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestEvent {
    Listed(Vec<String>),
    Matched(Vec<LineMatch>),
    Changed(Vec<FileChange>),
    /// Its last event.
    Finished(Result<Response>),
}

/// An event of a prompt or picker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OverlayEvent {
    QueryChanged { generation: u64, query: String },
    Picked(Choice),
    Submitted(String),
    Cancelled,
}

/// Why a buffer matches its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SaveCause {
    /// The user ran Put or Putall.
    User,
    /// A tool saved it.
    Tool,
    /// It was read from the file.
    Load,
}

impl Saved {
    /// Returns the meaning of the `cause` field.
    pub fn cause(&self) -> SaveCause {
        match self.cause {
            0 | 2 => SaveCause::User,
            3 => SaveCause::Load,
            _ => SaveCause::Tool,
        }
    }
}

/// Passes the events of a log entry to `emit`.
pub(crate) fn translate(entry: types::Entry, mut emit: impl FnMut(Event)) {
    let event = match entry.event {
        types::Event::Reset(shards) => {
            for shard in shards {
                emit(buffer_of(&shard).map_or(Event::ShardReset(shard), Event::Reset));
            }
            return;
        }
        types::Event::Edited(edited) => Event::Edited(edited),
        types::Event::Selected(selection) => Event::Selected(selection),
        types::Event::Focused(window) => Event::Focused((window != 0).then_some(window)),
        types::Event::Named(named) => Event::Named(named),
        types::Event::Saved(saved) => Event::Saved(saved),
        types::Event::Opened(opened) if opened.window == 0 => Event::Closed(opened.buffer),
        types::Event::Opened(opened) => Event::Window(opened),
        types::Event::File(changed) => Event::FileChanged(changed),
        types::Event::Executed(call) => Event::Executed(call),
        types::Event::Term(output) => Event::Terminal(output),
        types::Event::Setting((key, value)) => Event::Setting { key, value },
        types::Event::Other(_) => return,
    };
    emit(event);
}

fn buffer_of(shard: &str) -> Option<BufferId> {
    shard.strip_prefix("buffer/")?.parse().ok()
}
