//! The requests to an adapter, and the reverse requests from it.

use std::collections::BTreeMap;

use runners::lenient::Preserved;
use runners::lenient_types;
use serde::Serialize;
use serde_json::Value;

/// A variant with empty braces is sent with empty arguments, and not without any.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "command", content = "arguments")]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Request {
    Initialize(Initialize),
    /// Each adapter defines the arguments of these two.
    Launch(Value),
    Attach(Value),
    SetBreakpoints {
        source: SourceFile,
        breakpoints: Vec<SourceBreakpoint>,
    },
    SetFunctionBreakpoints {
        breakpoints: Vec<FunctionBreakpoint>,
    },
    SetExceptionBreakpoints {
        filters: Vec<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        filter_options: Option<Vec<FilterOptions>>,
    },
    ConfigurationDone {},
    Threads {},
    Pause {
        thread_id: i64,
    },
    Continue {
        thread_id: i64,
    },
    Next {
        thread_id: i64,
    },
    StepIn {
        thread_id: i64,
    },
    StepOut {
        thread_id: i64,
    },
    ExceptionInfo {
        thread_id: i64,
    },
    StackTrace {
        thread_id: i64,
        start_frame: usize,
        levels: usize,
    },
    Source {
        /// As the adapter has sent it.
        source: Value,
        source_reference: u64,
    },
    Scopes {
        frame_id: i64,
    },
    Variables {
        variables_reference: i64,
        #[serde(skip_serializing_if = "Option::is_none")]
        filter: Option<VariableFilter>,
        #[serde(flatten)]
        page: Option<Page>,
    },
    Evaluate {
        expression: String,
        context: Context,
        #[serde(skip_serializing_if = "Option::is_none")]
        frame_id: Option<i64>,
    },
    SetVariable {
        variables_reference: i64,
        name: String,
        value: String,
    },
    SetExpression {
        expression: String,
        value: String,
        frame_id: i64,
    },
    Completions {
        text: String,
        /// In UTF-16 code units, from 1.
        column: usize,
        frame_id: i64,
    },
    Terminate {},
    Disconnect {
        terminate_debuggee: bool,
    },
}

/// A way to let a thread run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Resume {
    Continue,
    Next,
    StepIn,
    StepOut,
}

impl Resume {
    pub fn is_step(self) -> bool {
        self != Self::Continue
    }

    pub fn request(self, thread_id: i64) -> Request {
        match self {
            Self::Continue => Request::Continue { thread_id },
            Self::Next => Request::Next { thread_id },
            Self::StepIn => Request::StepIn { thread_id },
            Self::StepOut => Request::StepOut { thread_id },
        }
    }
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Initialize {
    #[serde(rename = "clientID")]
    pub client_id: &'static str,
    pub client_name: &'static str,
    #[serde(rename = "adapterID")]
    pub adapter_id: String,
    pub path_format: &'static str,
    pub lines_start_at_1: bool,
    pub columns_start_at_1: bool,
    pub supports_variable_paging: bool,
    pub supports_invalidated_event: bool,
    pub supports_run_in_terminal_request: bool,
    pub supports_start_debugging_request: bool,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct SourceFile {
    pub path: String,
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SourceBreakpoint {
    /// From 1.
    pub line: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub condition: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_message: Option<String>,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct FunctionBreakpoint {
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub condition: Option<String>,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct FilterOptions {
    pub filter_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub condition: Option<String>,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum VariableFilter {
    Named,
    Indexed,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Page {
    pub start: usize,
    pub count: usize,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Context {
    Hover,
    Repl,
    Watch,
}

lenient_types! {
    pub enum ReverseCommand {
        #[serde(rename = "runInTerminal")]
        RunInTerminal,
        #[serde(rename = "startDebugging")]
        StartDebugging,
        #[default]
        Other,
    }

    pub struct RunInTerminal {
        pub args: Vec<String>,
        pub cwd: String,
        pub env: BTreeMap<String, Option<String>>,
    }

    pub struct StartDebugging {
        pub request: StartKind,
        pub configuration: Preserved<SessionConfiguration>,
    }

    pub enum StartKind {
        #[default]
        Launch,
        Attach,
    }

    pub struct SessionConfiguration {
        pub name: Option<String>,
        /// debugpy names a port for a subprocess.
        pub connect: Endpoint,
    }

    pub struct Endpoint {
        pub port: Option<u32>,
    }
}
