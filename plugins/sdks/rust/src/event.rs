//! Everything that can happen to a tool, as one enum.

use std::str::FromStr;

use crate::types::{self, Edited, FileChanged, Named, Opened, Other, Saved, Selection, TermOutput};
use crate::{
    BufferId, Call, Choice, CompletionRequest, FileChange, HttpResponse, Landed, LineMatch,
    Response, Result, WindowId,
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
    /// An event that this crate has no variant for.
    Other(Other),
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
    /// Internal: the user has sent a message in the console with this name.
    #[doc(hidden)]
    ConsoleInput { name: String, text: String },
    /// Internal: the user has answered the [`crate::questions::ask`] with this id.
    #[doc(hidden)]
    Answered { question: u64, choice: usize },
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
        types::Event::Other(other) => match (other.kind.as_str(), buffer_of(&entry.shard)) {
            ("viewports", _) => Event::Viewports,
            ("trust", _) => Event::Trust,
            ("completion-accepted", _) => Event::CompletionAccepted {
                request: number(&other, "request"),
                index: number(&other, "index"),
            },
            ("key", _) => Event::Key {
                call: number(&other, "call"),
                key: string(&other, "key"),
            },
            ("mode-ended", _) => Event::ModeEnded {
                mode: string(&other, "mode").unwrap_or_default(),
                ui: number(&other, "ui"),
            },
            ("deferred", _) => Event::Deferred(number(&other, "id")),
            ("buffer-setting", Some(buffer)) => Event::BufferSetting(buffer),
            ("repository", Some(buffer)) => Event::Repository(buffer),
            // Older tools look for the untyped forms of these three.
            ("file-restored", Some(buffer)) => {
                emit(Event::Other(other));
                Event::FileRestored(buffer)
            }
            ("console-input", _) => {
                emit(Event::Other(other.clone()));
                Event::ConsoleInput {
                    name: string(&other, "name").unwrap_or_default(),
                    text: string(&other, "text").unwrap_or_default(),
                }
            }
            ("question-answered", _) => {
                emit(Event::Other(other.clone()));
                Event::Answered {
                    question: number(&other, "id"),
                    choice: number(&other, "choice"),
                }
            }
            _ => Event::Other(other),
        },
    };
    emit(event);
}

fn buffer_of(shard: &str) -> Option<BufferId> {
    shard.strip_prefix("buffer/")?.parse().ok()
}

/// Returns a flat body from the value of a field on, which spares every tool a JSON parser.
fn value<'a>(event: &'a Other, field: &str) -> Option<&'a str> {
    Some(
        event
            .body
            .split_once(&format!("\"{field}\":"))?
            .1
            .trim_start(),
    )
}

fn number<T: FromStr + Default>(event: &Other, field: &str) -> T {
    let digits = value(event, field).and_then(|it| it.split(|c: char| !c.is_ascii_digit()).next());
    digits.and_then(|it| it.parse().ok()).unwrap_or_default()
}

/// Reads a string. The daemon uses `\u` only for control characters, so no surrogates occur.
fn string(event: &Other, field: &str) -> Option<String> {
    let mut rest = value(event, field)?.strip_prefix('"')?.chars();
    let text = std::iter::from_fn(|| match rest.next()? {
        '"' => None,
        '\\' => match rest.next()? {
            'b' => Some('\x08'),
            'f' => Some('\x0c'),
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            'u' => {
                let digits = String::from_iter(rest.by_ref().take(4));
                char::from_u32(u32::from_str_radix(&digits, 16).ok()?)
            }
            escaped => Some(escaped),
        },
        plain => Some(plain),
    });
    Some(text.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_keeps_every_character_even_if_it_looks_like_a_field() {
        let other = Other {
            kind: "console-input".into(),
            schema: 1,
            body: r#"{"name":"/\"text\":\"x/+a","text":"é\n\t\\n\u001b\b\f\r\""}"#.into(),
        };
        assert_eq!(string(&other, "name").unwrap(), "/\"text\":\"x/+a");
        assert_eq!(string(&other, "text").unwrap(), "é\n\t\\n\x1b\x08\x0c\r\"");
    }
}
