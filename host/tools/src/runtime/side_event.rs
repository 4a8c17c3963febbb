//! The events that travel beside the entries, because the interface's `event` is frozen.
//!
//! Each is a function in `events.wit`.

use std::sync::Arc;

use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::model::access::Access;
use apex_replica::protocol::overlay::HoverRequest;

use super::bindings::Entry;
use super::bindings::exports::trust_events::TrustScope;
use super::bindings::wit::session::EditCause;

/// One element of a batch.
#[derive(Clone, Debug)]
pub(super) enum BatchItem {
    Entry(Arc<Entry>),
    /// An entry with the event `edited`.
    Edit(Arc<Entry>, EditCause),
    Side(Arc<SideEvent>),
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
            Self::Entry(entry) | Self::Edit(entry, _) => Some(entry),
            Self::Side(_) => None,
        }
    }
}

impl From<SideEvent> for BatchItem {
    fn from(event: SideEvent) -> Self {
        Self::Side(Arc::new(event))
    }
}
