//! `DebugSet`: which variable a command means, and the request that changes it.

use apex_sdk::{Call, Error, Result, panels};

use crate::link::Answer;
use crate::protocol::requests::Request;
use crate::protocol::responses::{Capabilities, Variable};
use crate::run::Run;
use crate::text::brief;
use crate::variables::{Node, Variables};

/// A variable of the selected frame.
#[derive(PartialEq, Eq)]
pub struct Assignee {
    pub name: String,
    /// Empty if it has not been read.
    pub value: String,
    /// The adapter's handle for the list that has it. Without one, the name is an expression.
    container: Option<i64>,
    frame_id: i64,
}

impl Assignee {
    /// Returns the variable in the panel's current row, or else the one at the cursor.
    pub fn of(call: &Call, run: &Run, variables: &Variables) -> Result<Self> {
        let Some(frame) = run.stack.as_ref().and_then(|stack| stack.frame()) else {
            return Err(Error::failed(
                "the program is running; choose `Pause` first",
            ));
        };
        let of_node = |node: &Node| Self {
            name: node.name.clone(),
            value: node.value.clone(),
            container: node.container,
            frame_id: frame.id,
        };

        let in_row = || {
            let id = panels::row_of(call.call)?.parse().ok()?;
            let member = variables.find(id).filter(|node| node.container.is_some());
            member.or(variables.watch(id)).map(of_node)
        };
        let at_cursor = || {
            let file = call.current_body().ok()?;
            let cursor = call.body_selection.q0;
            let places = [cursor, cursor.saturating_sub(1)];
            let mention = places.into_iter().find_map(|q| run.mention_at(&file, q))?;
            let unread = || Self {
                name: mention.text.clone(),
                value: String::new(),
                container: None,
                frame_id: frame.id,
            };
            Some(
                variables
                    .find_mentioned(&mention)
                    .map_or_else(unread, of_node),
            )
        };
        in_row().or_else(at_cursor).ok_or_else(|| {
            Error::failed("there is no variable here; go to one in the code or in `DebugPanel`")
        })
    }

    /// Returns the request that gives it a value, which is written in the program's language.
    pub fn request(&self, value: String, capabilities: &Capabilities) -> Result<Request> {
        match self.container {
            Some(container) if capabilities.supports_set_variable => Ok(Request::SetVariable {
                variables_reference: container,
                name: self.name.clone(),
                value,
            }),
            None if capabilities.supports_set_expression => Ok(Request::SetExpression {
                expression: self.name.clone(),
                value,
                frame_id: self.frame_id,
            }),
            None if capabilities.supports_set_variable => Err(Error::failed(
                "this debugger changes only the variables that it lists; find it in `DebugPanel`",
            )),
            _ => Err(Error::failed(
                "this debugger cannot change a variable; try an assignment in `DebugConsole`",
            )),
        }
    }
}

/// Returns why a variable still has its `old` value, if it has.
pub fn failure(old: &str, answer: Answer<Variable>) -> Option<String> {
    match answer {
        Err(why) => Some(why),
        // debugpy answers so if it cannot evaluate the new value.
        Ok(now) if !old.is_empty() && now.value == old => Some(format!(
            "the value is still {}; write the new one as in the program's code",
            brief(old, 80)
        )),
        Ok(_) => None,
    }
}
