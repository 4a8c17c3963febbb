//! Runs commands of the tool that has the role `code`.
//! `docs/tools/reference/services.md` has the queries.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, Version, ViewId, WindowId};
use apex_replica::model::bundled_tools::LANGUAGE_CLIENT;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::typed::Typed;
use apex_replica::replica::windows;
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Site};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::calls::Failure;
use super::session::Session;
use crate::ask::within;
use crate::join::DECIDE_SECONDS;

const WHAT: &str = "the request to the language server";

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Query<'a> {
    Definition(At),
    References(At),
    Outline(BufferId),
    Symbols {
        root: &'a str,
        name: &'a str,
    },
    Rename {
        at: At,
        name: &'a str,
        checked: &'a BTreeSet<String>,
    },
}

impl Query<'_> {
    const fn buffer(&self) -> Option<BufferId> {
        match self {
            Self::Definition(at) | Self::References(at) | Self::Rename { at, .. } => {
                Some(at.buffer)
            }
            Self::Outline(buffer) => Some(*buffer),
            Self::Symbols { .. } => None,
        }
    }
}

#[derive(Clone, Copy, Serialize)]
pub(super) struct At {
    pub(super) buffer: BufferId,
    pub(super) version: Version,
    pub(super) offset: u64,
}

/// Nothing in it has been checked, so an agent must not see it as it is.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Answer {
    Places {
        places: Vec<Place>,
        is_truncated: bool,
    },
    Unchecked(BTreeSet<String>),
    Edits(Vec<Edit>),
    Problem(Problem),
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Problem {
    NoServer,
    Unsupported,
    Busy,
    Changed,
    Refused,
    Failed,
    NotLocal,
    MovesFiles,
    Inapplicable,
    TooLarge,
}

#[derive(Deserialize)]
pub(super) struct Place {
    pub(super) path: String,
    /// Counted from 0, like `character`.
    pub(super) line: u64,
    pub(super) character: usize,
    /// The size of the unit in which `character` counts.
    pub(super) unit_bits: u8,
    pub(super) symbol: Option<Symbol>,
}

#[derive(Deserialize)]
pub(super) struct Symbol {
    pub(super) name: String,
    pub(super) kind: String,
    pub(super) container: Option<String>,
}

#[derive(Deserialize, PartialEq, Eq)]
pub(super) struct Edit {
    pub(super) buffer: BufferId,
    pub(super) base: Version,
    pub(super) splices: Vec<(u64, u64, String)>,
}

impl Answer {
    /// Returns the failure for an answer that is not the expected one.
    pub(super) fn into_failure(self) -> Failure {
        match self {
            Self::Problem(problem) => problem.into(),
            _ => Problem::Failed.into(),
        }
    }
}

impl From<Problem> for Failure {
    fn from(problem: Problem) -> Self {
        let (kind, message): (fn(String) -> Self, _) = match problem {
            Problem::NoServer => (
                Self::Failed,
                "no language server for this is running, and this call starts none; use `search`, \
                 or ask the user to open such a file",
            ),
            Problem::Unsupported => (
                Self::Failed,
                "the language server does not support this; use `search`",
            ),
            Problem::Busy => (Self::Failed, "the language server is busy; call again"),
            Problem::Changed => (Self::Conflict, "a file changed meanwhile; call again"),
            Problem::Refused => (
                Self::Invalid,
                "the language server refused; check the position, and that any new name is valid",
            ),
            Problem::Failed => (
                Self::Failed,
                "the language server did not answer properly; try once more, then ask the user",
            ),
            Problem::NotLocal => (
                Self::Denied,
                "nothing was changed, because the rename would touch a file that is private, \
                 outside the project or otherwise inaccessible; ask the user to rename it",
            ),
            Problem::MovesFiles => (
                Self::Failed,
                "nothing was changed, because the rename would create, move or delete files; ask \
                 the user to rename it",
            ),
            Problem::Inapplicable => (
                Self::Failed,
                "nothing was changed, because the server's edits do not fit the files; `save` the \
                 modified files and call again",
            ),
            Problem::TooLarge => (Self::Failed, "the result is too large; ask the user"),
        };
        kind(message.into())
    }
}

pub(super) async fn ask(session: &mut Session, query: &Query<'_>) -> Result<Answer, Failure> {
    let buffers = session.buffers().await?;
    let node = session.following.node();
    // A server can outlive the windows of its project.
    let others = node.state().buffers().filter(|(_, it)| !it.is_private());
    let candidates = (query.buffer().into_iter())
        .chain(buffers.into_keys())
        .chain(others.map(|(id, _)| id));
    let wanted = query.buffer().and_then(|id| provider(node.state(), id));
    let window = candidates
        .filter(|id| wanted.is_none() || provider(node.state(), *id) == wanted)
        .filter_map(|id| windows::window_of_buffer(node, id))
        .find(|window| provides(session, *window, "Lsp"));
    let Some(window) = window else {
        return Ok(Answer::Problem(Problem::NoServer));
    };
    let output = run(session, window, format!("Lsp query {}", json!(query))).await?;
    Ok(serde_json::from_str(&output).unwrap_or(Answer::Problem(Problem::Failed)))
}

/// Returns the tool that has the role for a buffer.
pub(super) fn provider(state: &State, buffer: BufferId) -> Option<&str> {
    Site::of_buffer(state, state.buffer(buffer)?).holder(ToolRole::Code)
}

/// Returns whether a command from a window would reach a tool for code intelligence.
pub(super) fn provides(session: &Session, window: WindowId, command: &str) -> bool {
    let state = session.following.node().state();
    claims::command_tool(state, command, ViewId::Body(window)).is_some_and(|tool| {
        tool == LANGUAGE_CLIENT || roles::provides(state.meta(), tool, ToolRole::Code)
    })
}

/// Returns the output of a command, which is empty if it failed.
pub(super) async fn run(
    session: &mut Session,
    window: WindowId,
    text: String,
) -> Result<String, Failure> {
    let (following, mode) = (&mut session.following, Mode::Wait);
    let Typed { request, codec } = CommandRequest::run(Submission { window, text, mode });
    following.begin_request(request)?;
    let reply = async {
        loop {
            match following.take_reply() {
                Some(reply) => return Ok(reply),
                None => following.step().await?,
            }
        }
    };
    let answer = within(DECIDE_SECONDS, WHAT, reply).await?;
    Ok(match answer.and_then(|answer| codec.decode(&answer)) {
        Ok(Packet::Finished(report)) => report.output,
        _ => String::new(),
    })
}
