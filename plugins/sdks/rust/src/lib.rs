//! Write tools for the apex editor in Rust.
//!
//! Implement [`Tool`], name the type in [`export_tool!`], and build a `cdylib` for `wasm32-wasip2`.
//! Each interface that a tool can call is a module here, such as [`session`] and [`proposals`].
//! The crate also compiles natively for unit tests, where calling apex panics.
//!
//! ```
//! use apex_sdk::{Call, Progress, Result, Tool};
//!
//! #[derive(Default)]
//! struct Upper;
//!
//! impl Tool for Upper {
//!     const COMMANDS: &[(&str, &str)] = &[("Upper", "converts the selection to upper case")];
//!
//!     fn command(&mut self, call: Call) -> Result<Progress> {
//!         let buffer = call.body()?;
//!         let text = buffer.read(call.body_selection)?;
//!         buffer.replace(call.body_selection, text.to_uppercase())?;
//!         Ok(Progress::Done)
//!     }
//! }
//!
//! apex_sdk::export_tool!(Upper);
//! ```

/// The bindings generated from `wit/1.4/`.
pub mod bindings {
    wit_bindgen::generate!({
        path: "wit",
        world: "full-tool",
        additional_derives: [PartialEq, Eq],
        pub_export_macro: true,
    });
}

#[doc(hidden)]
pub mod ask;
mod buffer;
mod call;
mod child;
mod error;
mod event;
#[doc(hidden)]
pub mod formats;
#[doc(hidden)]
pub mod frame;
#[doc(hidden)]
pub mod identity;
mod layer;
mod mirror;
mod panel;
mod plan;
#[doc(hidden)]
pub mod program;
#[doc(hidden)]
pub mod requests;
#[doc(hidden)]
pub mod runtime;
mod save;
#[doc(hidden)]
pub mod tasks;
mod thrift;
mod tool;

pub use bindings::apex::tool::types::{BufferId, BufferInfo, Error, Span, Splice, WindowId};
pub use bindings::apex::tool::*;
pub use bindings::exports::apex::tool::highlighter::StyledSpan;
pub use bindings::exports::apex::tool::http_responses::HttpResponse;
pub use bindings::exports::apex::tool::outcomes::Landed;
pub use bindings::exports::apex::tool::overlay_events::{Choice, CompletionRequest};
pub use bindings::exports::apex::tool::responses::{FileChange, LineMatch, Response};
pub use bindings::exports::apex::tool::service_provider::ServiceCall;
pub use buffer::{Settings, show_output};
pub use call::{Call, Selector};
pub use child::{Child, Jobs, Output};
pub use error::{ErrorKind, Level, Result, log};
pub use event::{ChildEvent, Event, ExitStatus, OverlayEvent, RequestEvent, SaveCause};
pub use layer::{Layer, Severity};
pub use mirror::Mirror;
pub use ropey::{self, Rope};
pub use save::{Save, SaveHook};
pub use tool::{Progress, Tool};
