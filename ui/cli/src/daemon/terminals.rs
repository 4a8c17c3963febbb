//! Terminals that a stopped daemon has left running, or would end.

use crate::ask::{Context, Missing};
use crate::error::CliError;
use crate::incumbent::terminal_count;
use crate::output::{self, complain};

/// Returns whether to start a missing daemon: only it can reach the terminals of a killed one.
pub(crate) fn start_for_terminals(context: &Context) -> Missing {
    if !context.route.is_remote() && terminal_count() > 0 {
        Missing::Start
    } else {
        Missing::Fail
    }
}

pub(super) fn warn_too_old() -> Result<(), CliError> {
    complain(
        "warning: the running apexd is too old to hand over its terminals; restarting it ends the \
         programs in them\n",
    );
    confirm()
}

/// On a terminal, asks whether to stop the daemon.
pub(super) fn confirm() -> Result<(), CliError> {
    let answer = output::confirm("stop anyway?")?;
    if answer == Some(false) {
        return Err(CliError::Usage("the daemon was not stopped".into()));
    }
    Ok(())
}
