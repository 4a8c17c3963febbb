//! A request for permission, which waits for the user.

use apex_sdk::ask::Question;
use apex_sdk::comparisons::{self, Comparison, Content, Side};
use apex_sdk::{Call, Result};
use serde_json::Value;

use crate::calls::{Change, ToolCall};
use crate::files;
use crate::protocol::client::{Outcome, PermissionOption, PermissionResponse};
use crate::protocol::rpc::Outgoing;
use crate::text::one_line;

pub const SUFFIX: &str = "/+Request";

pub struct Permission {
    pub question: Question,
    request: Value,
    options: Vec<PermissionOption>,
    change: Option<Change>,
    /// The name of its comparison, once that is open.
    shown: Option<String>,
}

impl Permission {
    pub fn ask(
        agent: &str,
        request: &Value,
        call: ToolCall,
        options: Vec<PermissionOption>,
    ) -> Result<Self> {
        let names = Vec::from_iter(options.iter().map(|option| option.name.as_str()));
        let title = format!("{agent}: {}", call.title);
        let whole_title = if one_line(&title) == title {
            ""
        } else {
            &call.title
        };
        // The input of an edit would repeat its whole text.
        let input = if call.change.is_some() {
            ""
        } else {
            &call.input
        };
        // The agent's own description has only the new lines.
        let whole = call.change.as_ref().filter(|it| it.is_whole_file());
        let warning = match whole.and_then(|it| files::current_text(&it.path).ok()) {
            Some(old) if !old.is_empty() => "This replaces all that the file has now.\n",
            _ => "",
        };
        let detail = format!("{warning}{whole_title}\n{}\n{input}", call.content);
        Ok(Self {
            question: Question::ask(&one_line(&title), detail.trim(), &names)?,
            request: request.clone(),
            options,
            change: call.change,
            shown: None,
        })
    }

    /// Returns the response for one of the options, and that option's name.
    pub fn answer(&self, choice: usize) -> (Outgoing, String) {
        let option = self.options.get(choice).cloned().unwrap_or_default();
        let outcome = Outcome::Selected {
            option_id: option.option_id,
        };

        let response = Outgoing::success(&self.request, PermissionResponse { outcome });
        (response, one_line(&option.name))
    }

    pub fn dismissal(&self) -> Outgoing {
        dismissal(&self.request)
    }

    /// Opens the comparison, if it is a request to edit.
    pub fn compare(&mut self, root: &str, call: &Call) -> Result {
        let Some(change) = &self.change else {
            return Ok(());
        };
        // Some agents send only the parts that change.
        let whole = files::current_text(&change.path).ok();
        let applied = whole.and_then(|it| change.applied_to(it));
        let label = if applied.is_some() { "now" } else { "replaced" };
        let [before, after] = applied.unwrap_or_else(|| change.excerpts());
        let side = |label: &str, text| Side {
            label: label.into(),
            content: Content::Text(text),
        };
        let options = Comparison {
            name: format!("{root}{SUFFIX}"),
            path: change.path.clone(),
            before: side(label, before),
            after: side("requested", after),
            line: 0,
            panel: String::new(),
            commands: Vec::new(),
        };
        comparisons::show(call.call, &options, false)?;
        self.shown = Some(options.name);
        Ok(())
    }
}

impl Drop for Permission {
    fn drop(&mut self) {
        if let Some(name) = &self.shown {
            apex_sdk::tasks::logged(comparisons::close(name));
        }
    }
}

pub fn dismissal(request: &Value) -> Outgoing {
    let outcome = Outcome::Cancelled;
    Outgoing::success(request, PermissionResponse { outcome })
}
