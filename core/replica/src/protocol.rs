//! The messages between clients and the daemon, and their encoding.
//!
//! Both sides must have the same [`wire::PROTOCOL`], so any type here may change if that number
//! rises. Only the preamble and [`succession`] stay as they are.

pub mod agent;
pub mod call;
pub mod catalogue;
pub mod cause;
pub mod channel;
pub mod comparison;
pub mod event;
pub mod exec;
pub mod feed;
pub mod highlight;
pub mod history;
pub mod overlay;
pub mod payload;
pub mod presence;
pub mod projects;
pub mod request;
pub mod sender;
pub mod shell;
pub mod succession;
pub mod terminal;
pub mod timeline;
pub mod trust;
pub mod typed;
pub mod versions;
pub mod wire;
pub mod wording;

mod answer;
mod argument;
mod figures;
mod message;
#[cfg(test)]
pub(crate) mod schema;

pub use self::answer::{
    Answer, BufferInfo, Entries, ErrorCode, ErrorMessage, Hashes, SessionInfo, SessionSummary,
    ShardHash, WindowInfo,
};
pub use self::argument::{Pipe, PipeInput, PipeOutput, Run, SessionName, ToolOrder};
pub use self::figures::{
    AttachmentFigures, DaemonStatus, Figures, HeldRole, Latencies, QueueFigures, RunState,
    SessionFigures, ToolInfo, ToolLoad,
};
pub use self::message::{
    AckMark, Asking, ClientMessage, HEARTBEAT, Hello, NO_REPLY, Resume, Resumed, ServerMessage,
    Standing, Takeover, Welcome,
};
