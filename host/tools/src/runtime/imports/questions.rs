//! The `questions` interface.

use apex_replica::protocol::channel::ToolQuestion;

use crate::runtime::bindings::wit::questions::{self, Question};
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::guest::Guest;

const TITLE_LEN_MAX: usize = 1024;
const DETAIL_LEN_MAX: usize = 64 << 10;
const CHOICE_COUNT_MAX: usize = 16;
const CHOICE_LEN_MAX: usize = 256;

impl questions::Host for Guest {
    fn ask(&mut self, question: Question) -> Result<u64> {
        self.require("questions.ask")?;
        self.check_not_answering()?;
        let question = checked(question)?;

        let id = self.identity.counters.questions.next();
        self.questions.ask(ToolQuestion { id, ..question })?;
        Ok(id)
    }

    fn withdraw(&mut self, id: u64) {
        self.questions.withdraw(id);
    }

    fn offer(&mut self, call: u64, question: Question) -> Result<u64> {
        self.overlays.offer(call, checked(question)?)
    }
}

/// Returns the question as it is sent, but without its id.
fn checked(question: Question) -> Result<ToolQuestion> {
    let Question {
        title,
        detail,
        choices,
    } = question;

    // Cutting a text would have the user agree to something unseen.
    check_limit(title.len(), TITLE_LEN_MAX, "bytes in a question's title")?;
    check_limit(detail.len(), DETAIL_LEN_MAX, "bytes in a question's detail")?;
    check_limit(choices.len(), CHOICE_COUNT_MAX, "choices")?;
    for choice in &choices {
        check_limit(choice.len(), CHOICE_LEN_MAX, "bytes in a choice")?;
    }

    let has_blank = choices
        .iter()
        .chain([&title])
        .any(|text| text.trim().is_empty());
    if choices.is_empty() || has_blank {
        let message = "a question needs a title and choices, and none may be blank";
        return Err(Code::OutOfRange.error(message));
    }
    Ok(ToolQuestion {
        id: 0,
        title,
        detail,
        choices,
    })
}
