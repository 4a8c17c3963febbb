//! The command engine: built-in commands, Look, Edit and shell commands, without any I/O.
//!
//! A driver (a UI, or the daemon while it leads the layout) passes an [`Invocation`] to an
//! [`Engine`], carries out the [`Effect`]s that it returns, and passes the replies back.
//! To add a command, write one function in `builtins` and one row in `table`.

mod builtins;
mod call;
mod candidate;
pub mod causes;
mod consent;
mod context;
mod dispatch;
mod effect;
mod engine;
mod env;
mod error;
mod error_formats;
pub mod escapes;
mod focus;
mod freshness;
mod invocation;
mod job;
pub mod keyboard;
mod kind;
mod location;
mod lookup;
mod obstacle;
mod origin;
mod output;
pub mod path;
mod question;
pub mod readiness;
mod remote;
mod resolution;
mod restoration;
pub mod route;
mod save;
pub mod search;
mod table;
#[cfg(test)]
mod tests;
mod walk;

pub use self::builtins::permissions::{ON_SAVE_TOOLS, TRUST_WINDOW, files_answer};
pub use self::builtins::settings::is_indented;
pub use self::builtins::tool_requests::question_about;
pub use self::dispatch::commit_rename;
pub use self::effect::{Effect, Ticket, UiCommand};
pub use self::engine::Engine;
pub use self::env::is_being_read;
pub use self::env::{Env, directory};
pub use self::error::OFFLINE;
pub use self::invocation::{Invocation, Permit};
pub use self::job::{Job, JobResult};
pub use self::kind::{Kind, ToolAccess};
pub use self::location::link_at;
pub use self::location::pasted::PastedLocation;
pub use self::question::{Question, Step};
pub use self::resolution::{Resolution, Saving, Sequel};
pub use self::save::SudoSave;
pub use self::table::{
    Command, Completion, commands, completions, directs_keys, find, help, is_reserved,
    is_tool_command, kind_of, sets_variables,
};
