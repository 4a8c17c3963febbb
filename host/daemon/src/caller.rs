//! The environment variable that names the command or terminal that started a program.

use apex_replica::ids::{AttachmentId, ExecId, RequestId, SessionId, TermId, WindowId};
use apex_replica::protocol::cause::Cause;
use apex_replica::protocol::shell::Login;

pub(crate) const VARIABLE: &str = "APEX_CAUSE";

/// A client that descends from a program of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    pub(crate) session: SessionId,
    pub(crate) parent: Parent,
    /// The window in which it runs.
    pub(crate) window: Option<WindowId>,
}

/// The reason why a program runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Parent {
    Command(Cause),
    Terminal(TermId),
    /// A tool has started it while serving this command.
    Tool(ExecId),
}

/// Returns the variable for a program that a tool starts while it serves a command.
#[must_use]
pub fn tool_variable(session: SessionId, command: ExecId) -> (&'static str, String) {
    (VARIABLE, Parent::Tool(command).encode(session))
}

impl Parent {
    /// Returns the value of [`VARIABLE`]. Ids mean nothing in another session.
    pub(crate) fn encode(self, SessionId(session): SessionId) -> String {
        match self {
            Self::Command(it) => format!("{session}.{}.{}", it.ui.raw(), it.request.raw()),
            Self::Terminal(term) => format!("{session}.term.{}", term.raw()),
            Self::Tool(command) => format!("{session}.tool.{}", command.raw()),
        }
    }
}

impl Caller {
    /// Reads a client's environment. An invalid value counts as none.
    pub(crate) fn of(login: &Login) -> Option<Self> {
        let variable = |name: &str| {
            let (_, value) = login.variables.iter().find(|(key, _)| key == name)?;
            Some(value.as_str())
        };
        let (session, rest) = variable(VARIABLE)?.split_once('.')?;
        let (owner, number) = rest.split_once('.')?;
        let number = number.parse().ok()?;
        let parent = if owner == "term" {
            Parent::Terminal(TermId::new(number))
        } else if owner == "tool" {
            Parent::Tool(ExecId::new(number))
        } else {
            let ui = AttachmentId::new(owner.parse().ok()?);
            Parent::Command(Cause::new(ui, RequestId::new(number)))
        };
        let window = variable("winid").and_then(|id| id.parse().ok());
        Some(Self {
            session: SessionId(session.parse().ok()?),
            parent,
            window: window.map(WindowId::new),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_daemons_own_values_are_understood() {
        let parse = |value: String| {
            let login = Login {
                variables: vec![(VARIABLE.into(), value)],
                umask: None,
            };
            Caller::of(&login).map(|it| (it.session, it.parent))
        };
        let session = SessionId(uuid::Uuid::from_u128(7));
        let cause = Cause::new(AttachmentId::new(3), RequestId::new(9));
        for parent in [
            Parent::Command(cause),
            Parent::Terminal(TermId::new(4)),
            Parent::Tool(ExecId::new(5)),
        ] {
            assert_eq!(parse(parent.encode(session)), Some((session, parent)));
            assert_eq!(parse(parent.encode(session) + ".1"), None);
        }
        for value in ["", "..", "main.3.9"] {
            assert_eq!(parse(value.into()), None);
        }
    }
}
