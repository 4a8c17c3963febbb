//! The events from an adapter.

use runners::lenient::{Preserved, read};
use runners::lenient_types;
use serde_json::Value;

use super::responses::{BreakpointStatus, Capabilities, Continued};

pub enum AdapterEvent {
    Initialized,
    Capabilities(CapabilitiesChange),
    Output(Output),
    Breakpoint(BreakpointChange),
    Stopped(Stopped),
    Continued(Continued),
    Thread(ThreadChange),
    Invalidated(Invalidated),
    Exited(Exited),
    Terminated,
    Other,
}

impl AdapterEvent {
    pub fn new(name: &str, body: &Value) -> Self {
        match name {
            "initialized" => Self::Initialized,
            "capabilities" => Self::Capabilities(read(body)),
            "output" => Self::Output(read(body)),
            "breakpoint" => Self::Breakpoint(read(body)),
            "stopped" => Self::Stopped(read(body)),
            "continued" => Self::Continued(read(body)),
            "thread" => Self::Thread(read(body)),
            "invalidated" => Self::Invalidated(read(body)),
            "exited" => Self::Exited(read(body)),
            "terminated" => Self::Terminated,
            _ => Self::Other,
        }
    }
}

lenient_types! {
    pub struct CapabilitiesChange {
        /// Only those that have changed.
        pub capabilities: Preserved<Capabilities>,
    }

    pub struct Output {
        pub category: Category,
        pub output: String,
    }

    pub enum Category {
        Stderr,
        Telemetry,
        #[default]
        Other,
    }

    pub struct BreakpointChange {
        pub reason: ChangeReason,
        pub breakpoint: BreakpointStatus,
    }

    pub struct ThreadChange {
        pub reason: ChangeReason,
        pub thread_id: Option<i64>,
    }

    pub enum ChangeReason {
        Changed,
        Exited,
        #[default]
        Other,
    }

    pub struct Stopped {
        pub reason: StopReason,
        pub thread_id: Option<i64>,
        pub all_threads_stopped: bool,
        pub preserve_focus_hint: bool,
        pub text: String,
        pub description: String,
    }

    pub enum StopReason {
        Attach,
        Exception,
        Signal,
        #[default]
        Other,
    }

    pub struct Invalidated {
        pub areas: Vec<Area>,
    }

    pub enum Area {
        Variables,
        #[default]
        Other,
    }

    pub struct Exited {
        pub exit_code: Option<i64>,
    }
}
