//! The questions of a server that the user has yet to answer.

use apex_sdk::{Level, desk};
use serde_json::Value;

use crate::markup::one_line;

pub const COUNT_MAX: usize = 8;

/// A `window/showMessageRequest`. It has a notice for as long as it exists.
pub struct Question {
    pub id: Value,
    pub text: String,
    /// Each has a title, and goes back to the server unchanged.
    pub choices: Vec<Value>,
    notice: Option<u64>,
}

impl Question {
    /// Returns `None` for a message without choices.
    pub fn new(server: &str, id: &Value, params: &Value) -> Option<Self> {
        let choices = params["actions"].as_array().filter(|it| !it.is_empty())?;
        let message = one_line(params["message"].as_str()?);
        // A narrow screen cuts off the end.
        let notice = format!("run Answer: {message} [{server}]");
        Some(Self {
            id: id.clone(),
            text: format!("{server}: {message}"),
            choices: choices.iter().take(100).cloned().collect(),
            notice: desk::notify(Level::Warning as u32, &notice).ok(),
        })
    }
}

impl Drop for Question {
    fn drop(&mut self) {
        self.notice.into_iter().for_each(desk::clear);
    }
}
