//! Waits for the user to trust a project.

use apex_sdk::{Error, ErrorKind, Event, Result, programs, tasks};

/// A later answer must not save files and start a program that the user has forgotten about.
const DEADLINE_MS: u64 = 120_000;

/// Fails unless programs may run in a directory. If that is undecided, apex asks the user.
pub fn check_trust(directory: &str) -> Result {
    programs::is_installed(&["sh".into()], directory).map(drop)
}

/// Returns whether a check has failed only because the user has yet to answer.
pub fn is_undecided(result: &Result) -> bool {
    matches!(result, Err(error) if error.kind() == ErrorKind::PendingGrant)
}

/// Repeats a check whenever trust changes, until it is decided.
pub async fn await_trust(check: impl Fn() -> Result) -> Result {
    let deadline = tasks::timer(DEADLINE_MS)?;
    let late = || Error::failed("the project is not trusted; trust it and try again");
    tasks::until(|event| match event {
        Event::Trust => Some(check()).filter(|it| !is_undecided(it)),
        _ => (*event == deadline).then(|| Err(late())),
    })
    .await
}
