//! The tools of a test, in the test's own daemon.

use std::path::{Path, PathBuf};

use apex_client::path::name_of;
use apex_replica::protocol::request::{DaemonRequest, Request};
use apex_replica::protocol::trust::Action;
use apex_replica::protocol::{Answer, RunState, ToolLoad, ToolOrder};

use super::script::Options;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;

const WHAT: &str = "a request to the test's daemon";

pub(super) struct Tools {
    asker: Asker,
    /// The tool under test comes first.
    names: Vec<String>,
}

impl Tools {
    /// Starts the daemon and the session, and installs and grants the tools.
    pub(super) async fn install(
        context: &Context,
        files: &[PathBuf],
        options: &Options,
    ) -> Result<Self, CliError> {
        let mut asker = Asker::connect(context, Missing::Start).await?;
        if options.is_trusted {
            let trust = Request::Daemon(DaemonRequest::SetTrust {
                action: Action::Trust,
                directory: name_of(&context.directory),
                is_explicit: true,
            });
            asker.ask(WHAT, trust).await?;
        }
        let label = context.session.clone();
        let create = DaemonRequest::CreateSession(label);
        asker.order(WHAT, create).await?;
        let names = files.iter().map(|file| name(file)).collect();
        let mut tools = Self { asker, names };
        // The tool under test may call the others as it starts.
        for file in files.iter().rev() {
            tools.order(ToolOrder::Install(name_of(file))).await?;
            let grant = match options.grants_optional {
                true => ToolOrder::Grant(name(file)),
                false => ToolOrder::GrantNeeded(name(file)),
            };
            // A filter may need no grant, and `are_ready` explains any other refusal.
            tools.order(grant).await.ok();
        }
        Ok(tools)
    }

    async fn order(&mut self, order: ToolOrder) -> Result<Vec<String>, CliError> {
        let message = DaemonRequest::ManageTool(order);
        self.asker.order(WHAT, message).await
    }

    /// Returns whether all tools have started. Fails if one has crashed or cannot run.
    pub(super) async fn are_ready(&mut self) -> Result<bool, CliError> {
        let loads = self
            .asker
            .ask_typed(WHAT, DaemonRequest::tool_usage())
            .await?;
        let Some(failed) = loads.iter().find(|tool| has_failed(tool)) else {
            return Ok(loads.len() >= self.names.len() && loads.iter().all(is_ready));
        };
        let tools = self
            .asker
            .ask_typed(WHAT, DaemonRequest::list_tools())
            .await?;
        let (name, mut tools) = (&failed.name, tools.into_iter());
        let why = tools.find(|tool| tool.name == *name).map(|tool| tool.note);
        let why = why.unwrap_or_default();
        Err(CliError::Tool(format!("{name} has failed: {why}")))
    }

    /// Returns each tool's name and the newest lines of its log.
    pub(super) async fn logs(&mut self) -> Result<Vec<(String, Vec<String>)>, CliError> {
        let mut logs = Vec::new();
        for name in &self.names {
            let query = DaemonRequest::ToolLog(name.clone());
            let Answer::Lines(lines) = self.asker.ask(WHAT, query).await? else {
                return Err(CliError::Unexpected(WHAT));
            };
            logs.push((name.clone(), lines));
        }
        Ok(logs)
    }
}

fn name(file: &Path) -> String {
    name_of(file.file_stem().unwrap_or_default())
}

fn has_failed(tool: &ToolLoad) -> bool {
    tool.restarts > 0 || tool.state.has_crashed() || tool.state.is_disabled()
}

/// Returns whether a tool has started in the session, waits for a file in its language, or is a
/// filter.
const fn is_ready(tool: &ToolLoad) -> bool {
    match tool.state {
        RunState::Filter | RunState::Idle | RunState::Ready => true,
        RunState::Running | RunState::Asleep => tool.calls > 0,
        _ => false,
    }
}
