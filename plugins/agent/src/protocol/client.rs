//! The methods that an agent calls: their parameters, and then their responses.

use runners::lenient_types;
use serde::Serialize;
use serde_json::Value;

use super::updates::CallUpdate;

pub const UPDATE: &str = "session/update";
pub const REQUEST_PERMISSION: &str = "session/request_permission";
pub const READ_FILE: &str = "fs/read_text_file";
pub const WRITE_FILE: &str = "fs/write_text_file";

lenient_types! {
    pub struct RequestPermission {
        pub tool_call: CallUpdate,
        pub options: Vec<PermissionOption>,
    }

    pub struct PermissionOption {
        /// It returns to the agent as it is.
        pub option_id: Value,
        pub name: String,
    }

    pub struct ReadFile {
        pub path: String,
        /// From 1.
        pub line: Option<u64>,
        pub limit: Option<u64>,
    }

    pub struct WriteFile {
        pub path: String,
        pub content: Option<String>,
    }
}

#[derive(Serialize)]
pub struct PermissionResponse {
    pub outcome: Outcome,
}

#[derive(Serialize)]
#[serde(tag = "outcome")]
#[serde(rename_all = "snake_case", rename_all_fields = "camelCase")]
pub enum Outcome {
    Selected { option_id: Value },
    Cancelled,
}

#[derive(Serialize)]
#[serde(untagged)]
pub enum FileResponse {
    Read { content: String },
    Written {},
}
