//! The released way to start a command.

use std::ffi::OsStr;

use crate::environment::Environment;
use crate::process::{Job, ProcessError, Running, start_in};
use crate::storage::files::name_of;

/// Starts a command with `sh -c`, in the daemon's environment with these variables added.
///
/// # Errors
/// Its directory is missing, or a system call fails.
pub fn start(job: &Job, environment: &[(&str, &OsStr)]) -> Result<Running, ProcessError> {
    let mut job = job.clone();
    let added = environment
        .iter()
        .map(|(name, value)| ((*name).to_owned(), name_of(value.as_ref())));
    job.environment.splice(..0, added);
    start_in(&job, &Environment::of_daemon())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process::Event;

    #[tokio::test]
    async fn the_variables_of_the_job_override_the_added_ones() {
        let job = Job {
            directory: "/".into(),
            command: "exit $A$B".into(),
            environment: vec![("B".into(), "2".into())],
            input: None,
            is_answered: false,
        };
        let mut running = start(&job, &[("A", "1".as_ref()), ("B", "1".as_ref())]).unwrap();
        assert_eq!(running.next().await, Some(Event::Exited(12)));
    }
}
