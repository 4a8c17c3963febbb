//! Takes an agent's updates. Unknown kinds and fields are ignored.

use crate::protocol::state::StateChange;
use crate::protocol::updates::{PlanEntry, Status, Update};
use crate::settings::{MODE, Setting, Settings};
use crate::text::one_line;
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
    pub fn note(&mut self, change: &StateChange, out: &Transcript) {
        let mode = |it: &Settings| it.find(MODE).map(Setting::describe);
        let old = mode(&self.settings);
        self.settings.receive(change);
        if let Some(new) = mode(&self.settings).filter(|it| Some(it) != old.as_ref()) {
            out.line(Voice::Action, &new);
        }

        if let Some(commands) = &change.available_commands {
            self.commands = commands
                .iter()
                .take(COMMAND_COUNT_MAX)
                .map(|command| (one_line(&command.name), one_line(&command.description)))
                .collect();
        }
    }

    /// Takes the updates that are part of the conversation.
    pub fn show(&mut self, update: Update, is_replayed: bool, out: &Transcript) {
        match update {
            Update::UserMessage(chunk) if is_replayed => {
                out.end_message();
                out.line(Voice::User, &format!("\n> {}", chunk.content.to_text()));
            }
            Update::AgentMessage(chunk) => out.stream(Voice::Agent, &chunk.content.to_text()),
            Update::AgentThought(chunk) => out.stream(Voice::Thought, &chunk.content.to_text()),
            Update::Plan(plan) => out.stream(Voice::Action, &self.plan(&plan.entries)),
            Update::ToolCall(call) => drop(out.update_call(&call)),
            Update::UserMessage(_) | Update::Other => {}
        }
    }

    /// Shows a new plan whole, and after that only the steps whose status changes.
    fn plan(&mut self, entries: &[PlanEntry]) -> String {
        let step = |entry: &PlanEntry| {
            let mark = match entry.status {
                Status::Completed => "x",
                Status::InProgress => ">",
                Status::Pending | Status::Failed | Status::Cancelled => " ",
            };
            (mark, one_line(&entry.content))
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
    use runners::lenient::read;
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_news_of_a_plan_is_shown() {
        let plan = |status| {
            [
                json!({"content": "a", "status": status}),
                json!({"content": "b"}),
            ]
            .map(|entry| read(&entry))
        };
        let mut updates = Updates::default();
        assert_eq!(updates.plan(&plan("pending")), "Plan:\n[ ] a\n[ ] b\n");
        assert_eq!(updates.plan(&plan("completed")), "[x] a\n");
    }
}
