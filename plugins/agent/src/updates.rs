//! Takes an agent's updates. Unknown kinds and fields are ignored.

use serde_json::Value;

use crate::json::{block, items, one_line, text};
use crate::settings::{MODE, Setting, Settings};
use crate::transcript::{Transcript, Voice};

const COMMAND_COUNT_MAX: usize = 1000;

/// The session's state, as the agent has reported it.
#[derive(Default)]
pub struct Updates {
    pub settings: Settings,
    /// The name and the description of each command.
    pub commands: Vec<(String, String)>,
    plan: Vec<(&'static str, String)>,
}

impl Updates {
    /// Takes the updates that are about the session's state. A new mode is announced.
    pub fn note(&mut self, update: &Value, out: &Transcript) {
        let mode = |it: &Settings| it.find(MODE).map(Setting::describe);
        let old = mode(&self.settings);
        self.settings.receive(update);
        if let Some(new) = mode(&self.settings).filter(|it| Some(it) != old.as_ref()) {
            out.line(Voice::Action, &new);
        }
        if let Some(all) = update["availableCommands"].as_array() {
            let command = |it: &Value| ["name", "description"].map(|key| one_line(text(&it[key])));
            let all = all.iter().take(COMMAND_COUNT_MAX);
            self.commands = all.map(|it| command(it).into()).collect();
        }
    }

    /// Takes the updates that are part of the conversation.
    pub fn show(&mut self, update: &Value, is_replayed: bool, out: &Transcript) {
        let content = || block(&update["content"]);
        match text(&update["sessionUpdate"]) {
            "user_message_chunk" if is_replayed => {
                out.end_message();
                out.line(Voice::User, &format!("\n> {}", content()));
            }
            "agent_message_chunk" => out.stream(Voice::Agent, &content()),
            "agent_thought_chunk" => out.stream(Voice::Thought, &content()),
            "plan" => out.stream(Voice::Action, &self.plan(items(&update["entries"]))),
            "tool_call" | "tool_call_update" => drop(out.update_call(update)),
            _ => {}
        }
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_news_of_a_plan_is_shown() {
        let plan = |status| {
            [
                json!({"content": "a", "status": status}),
                json!({"content": "b"}),
            ]
        };
        let mut updates = Updates::default();
        assert_eq!(updates.plan(&plan("pending")), "Plan:\n[ ] a\n[ ] b\n");
        assert_eq!(updates.plan(&plan("completed")), "[x] a\n");
    }
}
