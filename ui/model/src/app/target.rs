//! The place that keys are meant for, while it has not been reached.

use std::rc::Rc;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    /// A path or a description, for the heading in `+Recovered`.
    pub(crate) name: Rc<str>,
    pub(crate) secrecy: Secrecy,
}

/// How far text may be kept, from the most permissive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Secrecy {
    /// It is spooled, and can go to `+Recovered`.
    Plain,
    /// It can go to a private buffer, but never to a disk.
    Private,
    /// It is for a program or a prompt, and may be a password. It is not even shown.
    Secret,
}

impl Target {
    pub(crate) fn file(name: &str, is_private: bool) -> Self {
        Self {
            name: name.into(),
            secrecy: if is_private {
                Secrecy::Private
            } else {
                Secrecy::Plain
            },
        }
    }

    /// Returns the place that a command line goes to.
    pub(crate) fn after(line: &str, is_private: bool) -> Self {
        Self::file(&format!("the target of {line}"), is_private)
    }

    pub(crate) fn program() -> Self {
        Self {
            name: "a program".into(),
            secrecy: Secrecy::Secret,
        }
    }
}
