//! The value of the variable under the pointer, or at the cursor for `Hover`.

use apex_sdk::{HoverRequest, Result, hovers, session};

use crate::mention::Mention;
use crate::protocol::requests::{Context, Request};
use crate::run::Run;
use crate::session::Purpose;
use crate::variables::Variables;

/// Answers from the variables that are known, or else asks the adapter.
pub fn request(request: HoverRequest, run: &mut Run, variables: &Variables) -> Option<()> {
    let buffer = session::buffer(request.buffer).ok()?;
    if buffer.version != request.version {
        return None;
    }
    let mention = run.mention_at(&buffer, request.position)?;
    if let Some(node) = variables.find_mentioned(&mention) {
        return answer(request.id, &mention, &node.value).ok();
    }

    let frame_id = run.stack.as_ref()?.frame()?.id;
    let expression = mention.for_reading(&run.processes.plan.adapter_id);
    let session = run.session()?;
    if session.capabilities.supports_evaluate_for_hovers {
        let evaluation = Request::Evaluate {
            expression,
            context: Context::Hover,
            frame_id: Some(frame_id),
        };
        session
            .link
            .request(evaluation, Purpose::Hover(request.id, mention));
    }
    Some(())
}

/// Fails if the pointer has moved on.
pub fn answer(request: u64, mention: &Mention, value: &str) -> Result {
    // A constant such as `true` is its own value.
    if value.is_empty() || value == mention.text {
        return Ok(());
    }
    hovers::answer(
        request,
        mention.at,
        &format!("{} = {value}", mention.text),
        &[],
    )
}
