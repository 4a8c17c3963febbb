//! Write tools for the apex editor in Rust.
//!
//! Implement [`Tool`], name the type in [`export_tool!`], and build a `cdylib` for `wasm32-wasip2`.
//! Each interface that a tool can call is a module here, such as [`session`] and [`proposals`].
//! The crate also compiles natively for unit tests, where calling apex panics.
//!
//! A command of several steps is an async function: see [`Call::spawn`]. It can [`ask`] the user,
//! run a [`program`], and wait for anything else with [`tasks`].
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

/// The bindings generated from `wit/`.
pub mod bindings {
    wit_bindgen::generate!({
        path: "wit",
        world: "full-tool",
        additional_derives: [PartialEq, Eq],
        // It can hold a floating-point number.
        additional_derives_ignore: ["toml-value"],
        pub_export_macro: true,
    });
}

pub mod ask;
mod buffer;
mod call;
mod child;
mod error;
mod event;
pub mod formats;
pub mod frame;
pub mod identity;
mod layer;
mod mirror;
mod panel;
mod plan;
pub mod program;
pub mod requests;
#[doc(hidden)]
pub mod runtime;
mod save;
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
pub use bindings::exports::apex::tool::trust_events::{AccessKind, TrustScope};
pub use buffer::{Settings, show_output};
pub use call::{Call, Selector};
pub use child::{Child, Jobs, Output};
pub use error::{ErrorKind, Level, Result, log};
pub use event::{
    ChildEvent, Event, ExitStatus, HoverRequest, OverlayEvent, RequestEvent, SaveCause,
};
pub use layer::{Layer, Severity};
pub use mirror::Mirror;
pub use panel::Side;
pub use ropey::{self, Rope};
pub use save::{Save, SaveHook};
pub use tool::{Progress, Tool};
