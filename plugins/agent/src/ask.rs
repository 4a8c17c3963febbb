//! Questions to the user, which typing cannot answer.

use apex_sdk::{Event, Result, questions, tasks};
use serde_json::Value;

use crate::transcript::{clip, one_line};

/// An open question. Dropping it withdraws it.
pub struct Question(u64);

impl Question {
    pub fn ask(title: &str, detail: &str, choices: &[&str]) -> Result<Self> {
        let question = questions::Question {
            title: one_line(title),
            detail: clip(detail, 60_000),
            choices: choices.iter().map(|it| clip(it, 200)).collect(),
        };
        questions::ask(&question).map(Self)
    }

    /// Returns the index of the choice, if the event is the answer.
    pub fn choice_in(&self, event: &Event) -> Option<usize> {
        let body = body_of(event, "question-answered").filter(|it| it["id"] == self.0)?;
        body["choice"].as_u64()?.try_into().ok()
    }

    pub async fn answer(self) -> usize {
        tasks::until(|event| self.choice_in(event)).await
    }
}

impl Drop for Question {
    fn drop(&mut self) {
        questions::withdraw(self.0);
    }
}

pub fn body_of(event: &Event, kind: &str) -> Option<Value> {
    match event {
        Event::Other(other) if other.kind == kind => serde_json::from_str(&other.body).ok(),
        _ => None,
    }
}
