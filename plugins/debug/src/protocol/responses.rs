//! The bodies of responses.

use runners::lenient::{Lenient, Preserved};
use runners::lenient_types;
use serde::{Deserialize, Serialize};
use serde_json::Value;

lenient_types! {
    pub struct Capabilities {
        pub exception_breakpoint_filters: Option<Vec<ExceptionFilter>>,
        pub supports_completions_request: bool,
        pub supports_conditional_breakpoints: bool,
        pub supports_configuration_done_request: bool,
        pub supports_evaluate_for_hovers: bool,
        pub supports_exception_filter_options: bool,
        pub supports_exception_info_request: bool,
        pub supports_function_breakpoints: bool,
        pub supports_log_points: bool,
        pub supports_set_expression: bool,
        pub supports_set_variable: bool,
        pub supports_terminate_request: bool,
    }

    pub struct ExceptionFilter {
        #[serde(rename = "filter")]
        pub id: String,
        pub label: String,
        pub default: bool,
    }

    pub struct SetBreakpoints {
        /// In the order of the request.
        pub breakpoints: Vec<BreakpointStatus>,
    }

    pub struct BreakpointStatus {
        pub id: Option<i64>,
        pub verified: bool,
        pub line: Line,
        pub message: Option<String>,
    }

    pub struct ThreadList {
        pub threads: Vec<Thread>,
    }

    pub struct Thread {
        pub id: Option<i64>,
        pub name: String,
    }

    /// The response to `continue`, and the event `continued`.
    pub struct Continued {
        pub thread_id: Option<i64>,
        all_threads_continued: Option<bool>,
    }

    pub struct StackTrace {
        pub stack_frames: Vec<StackFrame>,
        pub total_frames: Count,
    }

    pub struct StackFrame {
        pub id: Option<i64>,
        pub name: String,
        pub source: Preserved<Source>,
        pub line: Line,
    }

    pub struct Source {
        pub name: Option<String>,
        pub path: String,
        /// The adapter's handle for the text, or 0.
        pub source_reference: u64,
    }

    pub struct SourceContent {
        pub content: String,
    }

    /// The response to `scopes` or to `variables`.
    pub struct Children {
        pub scopes: Vec<Variable>,
        pub variables: Vec<Variable>,
    }

    /// A variable, a scope or the response to `evaluate`, which share most of their fields.
    pub struct Variable {
        pub name: String,
        pub value: String,
        /// The value of an evaluation.
        pub result: Option<String>,
        pub variables_reference: i64,
        pub indexed_variables: Option<Count>,
        pub named_variables: Option<Count>,
        /// These two describe only a scope.
        pub presentation_hint: String,
        pub expensive: bool,
    }

    pub struct ExceptionInfo {
        pub exception_id: String,
        pub description: String,
        pub details: ExceptionDetails,
    }

    pub struct ExceptionDetails {
        pub type_name: String,
        pub message: String,
        pub stack_trace: String,
        pub inner_exception: Vec<ExceptionDetails>,
    }

    pub struct Completions {
        pub targets: Vec<CompletionItem>,
    }

    pub struct CompletionItem {
        pub label: String,
        pub text: Option<String>,
        #[serde(rename = "type")]
        pub kind: String,
        pub detail: String,
    }
}

/// The response to a reverse request.
#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum ReverseResponse {
    RunInTerminal { process_id: u32 },
    StartDebugging {},
}

/// A number of items, limited so that the sum of two cannot overflow. An invalid one is 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Value")]
pub struct Count(pub usize);

/// A line that counts from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct Line(Count);

impl Capabilities {
    pub fn filters(&self) -> &[ExceptionFilter] {
        self.exception_breakpoint_filters
            .as_deref()
            .unwrap_or_default()
    }
}

impl Continued {
    pub fn is_for_all_threads(&self) -> bool {
        self.all_threads_continued.unwrap_or(true)
    }
}

impl ExceptionDetails {
    pub fn cause(&self) -> Option<&Self> {
        self.inner_exception.first()
    }
}

impl Lenient for Count {}

impl From<Value> for Count {
    fn from(json: Value) -> Self {
        let number = json.as_u64().unwrap_or_default();
        Self(number.min(i32::MAX as u64) as usize)
    }
}

impl Lenient for Line {}

impl Line {
    /// Counts from 0, as the rest of this tool does. Returns none if there is no line.
    pub fn index(self) -> Option<usize> {
        let Self(Count(number)) = self;
        number.checked_sub(1)
    }
}
