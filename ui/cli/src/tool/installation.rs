//! Waits while the daemon installs the grammars and programs of a package.

use std::time::Duration;

use apex_replica::protocol::RunState;
use apex_replica::protocol::request::DaemonRequest;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;

const POLL: Duration = Duration::from_millis(100);

/// Prints the steps of a tool's installation until it has ended, if one is going on.
///
/// # Errors
/// The installation has failed or was cancelled.
pub(crate) async fn follow(
    context: &Context,
    name: &str,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let mut shown: Option<String> = None;
    loop {
        let tools = asker
            .ask_typed("the tool list request", DaemonRequest::list_tools())
            .await?;
        let tool = tools.into_iter().find(|tool| tool.name == name);
        let (state, note) =
            tool.map_or((RunState::Denied, String::new()), |it| (it.state, it.note));
        match state {
            RunState::Installing if shown.as_ref() == Some(&note) => {}
            RunState::Installing => {
                if shown.is_none() {
                    let advice = format!("`apex tool revoke {name}` cancels the installation");
                    output.line(context.route.advise(&advice))?;
                }
                output.line(shown.insert(note))?;
                output.flush()?;
            }
            RunState::Incomplete => {
                return Err(CliError::Tool(format!(
                    "{name}: {}",
                    context.route.advise(&note)
                )));
            }
            _ if shown.is_none() => return Ok(()),
            RunState::Denied | RunState::Waiting => {
                return Err(CliError::Tool(format!(
                    "the installation of {name} was cancelled"
                )));
            }
            _ => return output.line(format_args!("{name} is ready")),
        }
        tokio::time::sleep(POLL).await;
    }
}
