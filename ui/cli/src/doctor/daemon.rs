//! Checks that the daemon responds and is the one that belongs to this installation.

use apex_client::link::start::Launch;
use apex_replica::protocol::ToolInfo;
use apex_replica::protocol::request::DaemonRequest;
use apex_sys::process::Process;

use super::report::Finding;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;

/// How to restart the daemon, and what that costs.
pub(super) const RESTART: &str =
    "run `apex daemon restart`; buffers and terminals are kept, other running commands are not";

/// What a running daemon reports about itself.
pub(super) struct Daemon {
    process: u32,
    socket: String,
    damage: Vec<String>,
    pub(super) tools: Vec<ToolInfo>,
}

impl Daemon {
    pub(super) async fn query(context: &Context) -> Result<Self, CliError> {
        let what = "the request for the list of tools";
        let mut connection = Asker::connect(context, Missing::Start).await?;
        let status = connection.status().await?;
        let tools = connection
            .ask_typed(what, DaemonRequest::list_tools())
            .await?;
        Ok(Self {
            process: status.process,
            socket: status.socket,
            damage: status.warnings,
            tools,
        })
    }

    pub(super) fn check(&self) -> Finding {
        let Self {
            process, socket, ..
        } = self;
        let installed = match Launch::of_process() {
            Ok(launch) => launch.program,
            Err(error) => {
                let text = "a daemon is running, but apex cannot find apexd to start another";
                return Finding::warning(text, error.hint());
            }
        };
        if Process::from(*process).runs_other_than(&installed) {
            let installed = installed.display();
            let text = format!("process {process} is not running the current {installed}");
            return Finding::warning(text, RESTART);
        }
        Finding::ok(format!("process {process} is listening on {socket}"))
    }

    pub(super) fn check_journals(&self) -> impl Iterator<Item = Finding> {
        let fix = "look in those files for text that you miss, then move or delete them";
        self.damage
            .iter()
            .map(move |warning| Finding::warning(warning, fix))
    }
}

/// Reports a daemon that cannot be started or does not respond.
pub(super) fn unreachable(error: &CliError) -> Finding {
    let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| {
        error.source()
    });
    let causes: Vec<String> = causes.map(ToString::to_string).collect();
    let fix = match error {
        CliError::Link(error) => error.hint(),
        _ => None,
    };
    let fix = fix.unwrap_or_else(|| "look for the cause in `apex daemon logs`".into());
    Finding::error(causes.join(": "), fix)
}
