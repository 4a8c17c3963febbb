//! An instance's open questions.

use apex_daemon::channels::tool_channel::Channel;
use apex_replica::ids::AttachmentId;
use apex_replica::protocol::channel::{ToUi, ToolQuestion};

use super::bindings::{Result, check_limit};
use super::side_event::{BatchItem, SideEvent};

const QUESTION_COUNT_MAX: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Questions {
    open: Vec<ToolQuestion>,
    has_changed: bool,
}

impl Questions {
    pub(super) const fn is_empty(&self) -> bool {
        self.open.is_empty()
    }

    pub(super) fn ask(&mut self, question: ToolQuestion) -> Result {
        check_limit(self.open.len() + 1, QUESTION_COUNT_MAX, "open questions")?;
        self.open.push(question);
        self.has_changed = true;
        Ok(())
    }

    pub(super) fn withdraw(&mut self, id: u64) {
        self.has_changed |= self.open.extract_if(.., |it| it.id == id).count() > 0;
    }

    /// Returns the event for an answer, if it is the first valid one.
    pub(super) fn answer(&mut self, id: u64, choice: usize) -> Option<BatchItem> {
        self.open
            .iter()
            .find(|it| it.id == id)?
            .choices
            .get(choice)?;
        self.withdraw(id);
        let choice = choice.try_into().ok()?;
        Some(
            SideEvent::Answered {
                question: id,
                choice,
            }
            .into(),
        )
    }

    pub(super) fn flush(&mut self, channel: &Channel, tool: AttachmentId) {
        if std::mem::take(&mut self.has_changed) {
            channel.publish(tool, "questions", &ToUi::Questions(tool, self.open.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_valid_answer_counts() {
        let mut questions = Questions::default();
        let question = ToolQuestion {
            id: 7,
            title: "Run?".into(),
            detail: String::new(),
            choices: vec!["yes".into(), "no".into()],
        };
        questions.ask(question).unwrap();
        let counted = [(8, 0), (7, 2), (7, 1), (7, 0)]
            .map(|(id, choice)| questions.answer(id, choice).is_some());
        assert_eq!(counted, [false, false, true, false]);
    }
}
