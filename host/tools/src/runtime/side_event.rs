//! The events that travel beside the entries, because the interface's `event` is frozen.
//!
//! Each is a function in `events.wit`. Those from before 1.5 are also entries with a JSON body,
//! even for a tool that exports the function: its SDK may be newer than its own code.

use std::sync::Arc;

use apex_replica::ids::{AttachmentId, BufferId, SERVER, Seq, Shard};
use apex_replica::model::access::Access;
use apex_replica::protocol::v2::extension::overlay::HoverRequest;
use serde_json::{Value, json};

use super::bindings::exports::trust_events::TrustScope;
use super::bindings::wit::types::Other;
use super::bindings::{Entry, Event};

/// One element of a batch.
#[derive(Clone, Debug)]
pub(super) enum BatchItem {
    Entry(Arc<Entry>),
    Side(Arc<SideEntry>),
}

#[derive(Debug)]
pub(super) struct SideEntry {
    pub(super) event: SideEvent,
    /// The same as an `other` entry.
    pub(super) untyped: Option<Arc<Entry>>,
}

#[derive(Debug)]
pub(super) enum SideEvent {
    Attached {
        client: AttachmentId,
        name: String,
    },
    Detached(AttachmentId),
    SessionRenamed(String),
    SettingChanged {
        buffer: BufferId,
        key: String,
    },
    FileRestored(BufferId),
    RepositoryChanged(BufferId),
    ViewportsChanged,
    DiagnosticsChanged,
    TrustDecided {
        root: String,
        scope: TrustScope,
        is_trusted: bool,
    },
    AccessDecided {
        access: Access,
        is_allowed: bool,
    },
    KeyRead {
        call: u64,
        key: Option<String>,
    },
    ModeEnded {
        mode: String,
        ui: AttachmentId,
    },
    MessageSent {
        console: String,
        text: String,
    },
    Answered {
        question: u64,
        choice: u32,
    },
    CompletionAccepted {
        request: u64,
        index: u32,
    },
    HoverRequested(HoverRequest),
    Deferred(u64),
    MemoryRequested,
}

impl BatchItem {
    pub(super) fn as_entry(&self) -> Option<&Entry> {
        match self {
            Self::Entry(entry) => Some(entry),
            Self::Side(_) => None,
        }
    }
}

impl SideEvent {
    /// Returns the item for an event that is not in any log.
    pub(super) fn unlogged(self) -> BatchItem {
        self.logged(Seq::default(), SERVER)
    }

    pub(super) fn logged(self, seq: Seq, author: AttachmentId) -> BatchItem {
        let untyped = self.to_json().map(|(kind, body)| {
            let other = Other {
                kind: kind.into(),
                schema: 1,
                body: body.to_string(),
            };
            Entry::new(
                self.shard().to_string().into(),
                seq,
                author,
                Event::Other(other),
            )
        });
        BatchItem::Side(Arc::new(SideEntry {
            event: self,
            untyped,
        }))
    }

    const fn shard(&self) -> Shard {
        match *self {
            Self::SettingChanged { buffer, .. }
            | Self::FileRestored(buffer)
            | Self::RepositoryChanged(buffer) => Shard::Buffer(buffer),
            _ => Shard::Meta,
        }
    }

    /// Returns the released kind and body. A new event has none.
    fn to_json(&self) -> Option<(&'static str, Value)> {
        Some(match self {
            Self::Attached { client, name } => {
                ("attach", json!({ "id": client.raw(), "name": name }))
            }
            Self::Detached(client) => ("detach", json!({ "id": client.raw() })),
            Self::SessionRenamed(label) => ("label", json!({ "label": label })),
            Self::SettingChanged { buffer, key } => (
                "buffer-setting",
                json!({ "buffer": buffer.raw(), "key": key }),
            ),
            Self::FileRestored(_) => ("file-restored", json!({})),
            Self::RepositoryChanged(_) => ("repository", json!({})),
            Self::ViewportsChanged => ("viewports", json!({})),
            Self::DiagnosticsChanged => ("diagnostics", json!({})),
            Self::TrustDecided {
                root,
                scope,
                is_trusted,
            } => {
                let mut body = json!({ "root": root, "trusted": is_trusted });
                if *scope == TrustScope::Files {
                    body["files"] = true.into();
                }
                ("trust", body)
            }
            Self::KeyRead { call, key } => ("key", json!({ "call": call, "key": key })),
            Self::ModeEnded { mode, ui } => ("mode-ended", json!({ "mode": mode, "ui": ui.raw() })),
            Self::MessageSent { console, text } => {
                ("console-input", json!({ "name": console, "text": text }))
            }
            Self::Answered { question, choice } => (
                "question-answered",
                json!({ "id": question, "choice": choice }),
            ),
            Self::CompletionAccepted { request, index } => (
                "completion-accepted",
                json!({ "request": request, "index": index }),
            ),
            Self::Deferred(id) => ("deferred", json!({ "id": id })),
            Self::MemoryRequested => ("release-memory", json!({})),
            Self::AccessDecided { .. } | Self::HoverRequested(_) => return None,
        })
    }
}
