//! What a tool needs to be trusted with beyond its grant: a project's code, its files, a host or a
//! folder. The daemon stores these answers.

use apex_commands::exec::Invocation;
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::records::{ACCESS_QUESTION, FILES_QUESTION, TRUST_QUESTION};
use apex_replica::protocol::request::{DaemonRequest, Request};
use apex_replica::protocol::trust::Action;
use apex_replica::text::name::{one_line, quote};

use crate::app::tools::questions;
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(crate) struct TrustRequest {
    /// The root of the project, or the host or folder.
    pub(crate) subject: String,
    pub(crate) need: Need,
    pub(crate) command: Option<Command>,
}

#[derive(Debug)]
pub(crate) enum Need {
    /// Trust in the project's code. The text names the tool and its program.
    Code(String),
    Files {
        tool: String,
        may_change: bool,
    },
    /// One more host or folder for a running tool.
    Access {
        tool: String,
        kind: AccessKind,
    },
}

/// A command of the user's, to run again if the answer is yes.
#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) name: String,
    pub(crate) invocation: Invocation,
}

/// The subject of a stored answer.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    Code { root: String },
    Files { tool: String, root: String },
    Access { tool: String, access: Access },
}

impl Topic {
    pub(super) fn request(&self, action: Action) -> Request {
        match self {
            Self::Code { root } => DaemonRequest::set_trust(None, action, root.clone(), true)
                .request
                .into(),
            Self::Files { tool, root } => {
                DaemonRequest::set_trust(Some(tool.clone()), action, root.clone(), true)
                    .request
                    .into()
            }
            Self::Access { tool, access } => Request::Daemon(DaemonRequest::SetAccess(
                tool.clone(),
                access.clone(),
                action,
            )),
        }
    }

    pub(super) fn confirmation(&self, is_yes: bool) -> String {
        let refusal = |arguments| format!("not allowed; run Trust {arguments} to change that");
        match self {
            Self::Code { root } if is_yes => format!("trusted {}", one_line(root)),
            Self::Code { .. } => "not trusted; `Trust` changes that".into(),
            Self::Files { tool, root } if is_yes => {
                format!("allowed {tool} to access the files in {}", one_line(root))
            }
            Self::Files { tool, .. } => refusal(format!("--files {}", quote(tool))),
            Self::Access { tool, access } if is_yes => {
                format!("allowed {tool} to {}", access.phrase())
            }
            Self::Access { tool, access } => refusal(access.arguments(tool)),
        }
    }
}

impl TrustRequest {
    /// Returns those that tools have published.
    pub(super) fn all(ws: &Workspace) -> impl Iterator<Item = Self> {
        let meta = ws.state().meta();
        let code = TRUST_QUESTION.members(meta);
        let code = code.map(|(_, asked)| (asked.root.into(), Need::Code(asked.reason.into())));
        let files = FILES_QUESTION.members(meta).map(|((_, tool), asked)| {
            let tool = tool.into();
            let may_change = asked.may_change;
            (asked.root.into(), Need::Files { tool, may_change })
        });
        let access = ACCESS_QUESTION
            .members(meta)
            .map(|((_, tool), Access { kind, target })| {
                let tool = tool.into();
                (target, Need::Access { tool, kind })
            });

        code.chain(files).chain(access).map(|(subject, need)| Self {
            subject,
            need,
            command: None,
        })
    }

    /// Looking at a library is no reason to trust it. A command that needs that still asks.
    pub(super) fn is_relevant(&self, ws: &Workspace) -> bool {
        matches!(self.need, Need::Access { .. }) || !questions::is_library(ws, &self.subject)
    }

    pub(super) fn topic(&self) -> Topic {
        let subject = self.subject.clone();
        match &self.need {
            Need::Code(_) => Topic::Code { root: subject },
            Need::Files { tool, .. } => Topic::Files {
                tool: tool.clone(),
                root: subject,
            },
            Need::Access { tool, kind } => Topic::Access {
                tool: tool.clone(),
                access: Access {
                    kind: *kind,
                    target: subject,
                },
            },
        }
    }

    /// Returns the question, and who wants what.
    pub(super) fn wording(&self) -> (&'static str, String) {
        const READ: &str = "Allow this tool to read files?";
        const CHANGE: &str = "Allow this tool to change files?";

        let (title, tool, action) = match &self.need {
            Need::Code(reason) => {
                let reason = format!("{reason}, which can run the project's code as you");
                return ("Do you trust this project?", reason);
            }
            Need::Files {
                tool,
                may_change: true,
            } => (CHANGE, tool, "change files in this project"),
            Need::Files {
                tool,
                may_change: false,
            } => (READ, tool, "read files in this project"),
            Need::Access { tool, kind } => match kind {
                AccessKind::Connect => {
                    ("Allow this tool to connect?", tool, "connect to this host")
                }
                AccessKind::Read => (READ, tool, "read everything in this folder"),
                AccessKind::Change => (CHANGE, tool, "change anything in this folder"),
                AccessKind::Secret => ("Allow this tool to use a secret?", tool, "use this file"),
            },
        };
        (title, format!("{tool} wants to {action}"))
    }
}
