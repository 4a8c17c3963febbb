//! Turns an agent's updates into text. Unknown kinds and fields are ignored.

use std::collections::VecDeque;

use serde_json::Value;

use crate::transcript::{Voice, clip, one_line};

const CALL_COUNT_MAX: usize = 256;
const DETAIL_LEN_MAX: usize = 28_000;
/// How much of the output of a failed call is shown.
const OUTPUT_LEN_MAX: usize = 500;

/// The state that later updates refer to.
#[derive(Default)]
pub struct Updates {
    calls: VecDeque<ToolCall>,
    plan: Vec<(&'static str, String)>,
}

#[derive(Clone, Default)]
pub struct ToolCall {
    id: String,
    pub title: String,
    status: String,
    pub input: String,
    pub content: String,
}

impl Updates {
    pub fn render(&mut self, update: &Value) -> Option<(Voice, String)> {
        Some(match text(&update["sessionUpdate"]) {
            "agent_message_chunk" => (Voice::Agent, block(&update["content"])),
            "agent_thought_chunk" => (Voice::Thought, block(&update["content"])),
            "plan" => (Voice::Action, self.plan(items(&update["entries"]))),
            "current_mode_update" => (
                Voice::Action,
                format!("Mode: {}\n", one_line(text(&update["currentModeId"]))),
            ),
            "tool_call" | "tool_call_update" => {
                let (old, new) = self.merge(update);
                let title = one_line(&new.title);
                let line = match new.status.as_str() {
                    "completed" if old.status != new.status => format!("✓ {title}"),
                    "failed" if old.status != new.status => {
                        format!("✗ {title}\n{}", clip(&new.content, OUTPUT_LEN_MAX))
                    }
                    _ if old.title != new.title => format!("• {title}"),
                    _ => return None,
                };
                (Voice::Action, format!("{}\n", line.trim_end()))
            }
            _ => return None,
        })
    }

    /// Returns a call before and after an update, which has only the fields that change.
    pub fn merge(&mut self, update: &Value) -> (ToolCall, ToolCall) {
        let id = one_line(text(&update["toolCallId"]));
        let index = self.calls.iter().position(|it| it.id == id);
        let old = index
            .and_then(|it| self.calls.remove(it))
            .unwrap_or_default();
        let field = |key: &str, old: &str, show: fn(&Value) -> String| match &update[key] {
            Value::Null => old.to_owned(),
            value => clip(&show(value), DETAIL_LEN_MAX),
        };
        let new = ToolCall {
            id,
            title: field("title", &old.title, |it| text(it).into()),
            status: field("status", &old.status, |it| text(it).into()),
            input: field("rawInput", &old.input, |it| format!("{it:#}")),
            content: field("content", &old.content, |it| {
                items(it).iter().map(content).collect()
            }),
        };
        self.calls.truncate(CALL_COUNT_MAX);
        self.calls.push_front(new.clone());
        (old, new)
    }

    /// Shows a new plan whole, and after that only the steps whose status changes.
    fn plan(&mut self, entries: &[Value]) -> String {
        let step = |entry: &Value| {
            let mark = match text(&entry["status"]) {
                "completed" => "x",
                "in_progress" => ">",
                _ => " ",
            };
            (mark, one_line(text(&entry["content"])))
        };
        let old = std::mem::replace(&mut self.plan, entries.iter().map(step).collect());
        let is_new = !old
            .iter()
            .map(|it| &it.1)
            .eq(self.plan.iter().map(|it| &it.1));
        let mut lines = String::from(if is_new && !entries.is_empty() {
            "Plan:\n"
        } else {
            ""
        });
        for (index, (mark, step)) in self.plan.iter().enumerate() {
            if is_new || old[index].0 != *mark {
                lines += &format!("[{mark}] {step}\n");
            }
        }
        lines
    }
}

fn content(item: &Value) -> String {
    if item["type"] != "diff" {
        return block(&item["content"]) + "\n";
    }
    let [old, new] = ["oldText", "newText"].map(|it| Vec::from_iter(text(&item[it]).lines()));
    let start = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
    let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
    let end = ends.take_while(|(a, b)| a == b).count();
    let mut diff = one_line(text(&item["path"])) + "\n";
    for (sign, lines) in [('-', old), ('+', new)] {
        diff.extend(
            lines[start..lines.len() - end]
                .iter()
                .map(|it| format!("{sign}{it}\n")),
        );
    }
    diff
}

fn block(block: &Value) -> String {
    match text(&block["type"]) {
        "text" | "" => text(&block["text"]).into(),
        "resource_link" => text(&block["uri"]).into(),
        "resource" => text(&block["resource"]["uri"]).into(),
        other => format!("[{other}]"),
    }
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_news_is_shown() {
        let plan = |status| {
            let entries = json!([{"content": "a", "status": status}, {"content": "b"}]);
            json!({"sessionUpdate": "plan", "entries": entries})
        };
        let call = |key: &str, value: Value| json!({"sessionUpdate": "tool_call", key: value});
        let diff = json!([{"type": "diff", "path": "f", "oldText": "1\n2\n1", "newText": "1\n1"}]);
        let mut updates = Updates::default();
        for (update, expected) in [
            (plan("pending"), "Plan:\n[ ] a\n[ ] b\n"),
            (plan("completed"), "[x] a\n"),
            (call("title", json!("Edit\nf")), "• Edit␊f\n"),
            (call("content", diff), ""),
            (call("status", json!("failed")), "✗ Edit␊f\nf\n-2\n"),
            (call("status", json!("failed")), ""),
            (json!({"sessionUpdate": "later"}), ""),
            (json!(7), ""),
        ] {
            let shown = updates.render(&update).map(|it| it.1);
            assert_eq!(shown.unwrap_or_default(), expected);
        }
    }
}
