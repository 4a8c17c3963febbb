//! Keeps a conversation's mode, which an agent forgets when it starts again.

use std::cell::RefCell;

use apex_sdk::{Error, Result};

use crate::connection::{Connection, request};
use crate::session::{LAST_MODE, Session};
use crate::settings::{MODE, Setting};
use crate::transcript::{Transcript, Voice};

/// Returns the id of the agent's mode, if it has reported one.
pub fn current(agent: &RefCell<Connection>) -> Option<String> {
    let settings = &agent.borrow().updates.settings;
    settings.find(MODE).map(|mode| mode.current.clone())
}

/// Puts a session that has just been opened in the stored mode. After a failure it must get no
/// message, because its own mode may allow more.
pub async fn restore(
    agent: &RefCell<Connection>,
    session: &Session,
    root: &str,
    out: &Transcript,
) -> Result {
    let Some(wanted) = LAST_MODE.get(root) else {
        return Ok(());
    };
    if current(agent).as_ref() == Some(&wanted) {
        return Ok(());
    }

    let failed = |why: &str| {
        Error::failed(format!(
            "Cannot return to the mode {wanted}: {why}\n`Agent new` starts in the agent's own mode."
        ))
    };
    // An agent need not list its modes when it loads a session.
    let listed = agent.borrow().updates.settings.find(MODE).cloned();
    let mut mode = listed.unwrap_or_else(|| Setting::of_category(MODE, &wanted, &[]));
    let response = request(agent, &mode.request(&session.id, &wanted)).await;
    let response = response.map_err(|error| failed(&error.message))?;

    if current(agent).as_ref() == Some(&wanted) {
        return Ok(());
    }
    if response.config_options.is_some() {
        return Err(failed("the agent has kept another one."));
    }

    // The older method answers with nothing.
    agent.borrow_mut().updates.settings.set(MODE, &wanted);
    mode.current = wanted;
    out.line(Voice::Action, &mode.describe());
    Ok(())
}
