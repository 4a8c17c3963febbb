//! Lenient reading of an agent's messages, in which most fields are optional.

pub use apex_sdk::ask::clip;
use serde_json::Value;

apex_sdk::lenient_json!();

/// Returns the text of a content block, or a name for what it is.
pub fn block(block: &Value) -> String {
    match text(&block["type"]) {
        "text" | "" => text(&block["text"]).into(),
        "resource_link" => text(&block["uri"]).into(),
        "resource" => text(&block["resource"]["uri"]).into(),
        other => format!("[{other}]"),
    }
}

/// Keeps a name from the agent or the disk from posing as several lines.
pub fn one_line(text: &str) -> String {
    clip(&text.replace('\n', "␊"), 400)
}
