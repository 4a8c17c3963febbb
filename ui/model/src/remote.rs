//! What a UI over ssh knows about its server, its ports, and logging in there again.

use std::num::NonZeroU16;
use std::str::FromStr;

use apex_replica::bytes::Bytes;
use apex_replica::protocol::wording::advice::{self, Piece};

/// The subcommands that `--ssh` refuses, because they concern the machine that they run on.
const LOCAL_COMMANDS: [&str; 7] = [
    "daemon",
    "doctor",
    "language",
    "tool index",
    "tool install --bundled",
    "tool pack",
    "tool search",
];

/// The denial that no password helps with.
pub(crate) const UNKNOWN_HOST: &str = "Host key verification failed";

/// The machine of the session. Both fields are words for a shell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    pub name: String,
    /// Runs apex there in a command of ssh.
    pub program: String,
}

/// A port of the UI's machine, and the port of the server that it leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PortPair {
    pub local: NonZeroU16,
    pub remote: NonZeroU16,
}

impl FromStr for PortPair {
    type Err = &'static str;

    /// Reads `PORT` or `LOCAL:REMOTE`.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (local, remote) = text.split_once(':').unwrap_or((text, text));
        match (local.parse(), remote.parse()) {
            (Ok(local), Ok(remote)) => Ok(Self { local, remote }),
            _ => Err("nothing was forwarded; type a port from 1 to 65535, or LOCAL:REMOTE"),
        }
    }
}

/// A step of a login behind the screen.
#[derive(Debug, PartialEq, Eq)]
pub enum LoginEvent {
    /// ssh failed for this reason, and only the user can start the next attempt.
    Needed(String),
    /// These are the last lines that ssh has printed, such as a server's instructions.
    Printed(String),
    /// ssh asks this.
    Question { text: String, is_echoed: bool },
}

/// The user's response to a [`LoginEvent`].
#[derive(Debug, PartialEq, Eq)]
pub enum LoginEffect {
    Start,
    Answer(Bytes),
    Cancel,
}

/// Recognizes the lines in which ssh says that it cannot log in without the user.
#[must_use]
pub fn is_denial(line: &str) -> bool {
    const DENIALS: [&str; 3] = [
        "Permission denied (",
        "Too many authentication failures",
        UNKNOWN_HOST,
    ];
    // The server's apex reports a file that it may not open in nearly the same words.
    DENIALS.iter().any(|it| line.contains(it)) && !line.contains("(os error")
}

impl Server {
    /// Makes the commands that a message quotes name the server. Typed as the daemon and tools give
    /// them, they would act on the user's own machine.
    #[must_use]
    pub fn advise(&self, message: &str) -> String {
        let mut advised = String::new();
        for piece in advice::pieces(message) {
            match piece {
                Piece::Text(text) => advised += text,
                Piece::Quoted { text, is_to_run } => advised += &self.quote(text, is_to_run),
            }
        }
        advised
    }

    fn quote(&self, command: &str, is_to_run: bool) -> String {
        let Self { name, program } = self;
        let (first, rest) = command.split_once(' ').unwrap_or((command, ""));
        let is_apex = first == "apex";
        // Commands of the editor start with a capital.
        let is_program = is_to_run && first.starts_with(char::is_lowercase);
        if first == "ssh" || rest.contains("--ssh") || rest.ends_with("--help") {
            format!("`{command}`")
        } else if is_apex && LOCAL_COMMANDS.iter().any(|it| rest.starts_with(it)) {
            format!("`ssh {name} {program} {rest}`")
        } else if is_apex && !rest.starts_with("trust") {
            format!("`apex --ssh {name}{}`", &command[first.len()..])
        } else if is_apex || is_program {
            // These depend on the working directory, which `--ssh` does not have.
            format!("`{command}` on {name}")
        } else {
            format!("`{command}`")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_denial_is_told_from_other_failures() {
        assert!(is_denial("me@box: Permission denied (publickey,password)."));
        assert!(!is_denial("connect to host box port 22: Permission denied"));
        assert!(!is_denial(
            "box: cannot lock: Permission denied (os error 13)"
        ));
    }

    #[test]
    fn only_one_port_or_two_can_be_forwarded() {
        let parse = |text: &str| {
            let ports = text.parse::<PortPair>().ok()?;
            Some((ports.local.get(), ports.remote.get()))
        };
        assert_eq!(parse("3000"), Some((3000, 3000)));
        assert_eq!(parse("8080:80"), Some((8080, 80)));
        for text in ["", "0", "65536", "80:", "*:80", "1:host:2", "-R80"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }

    #[test]
    fn suggested_commands_name_the_server() {
        let server = Server {
            name: "me@box".into(),
            program: ".local/bin/apex".into(),
        };
        for (message, advice) in [
            ("`apex` starts one", "`apex --ssh me@box` starts one"),
            (
                "`apex ls`, or `apex --session a`",
                "`apex --ssh me@box ls`, or `apex --ssh me@box --session a`",
            ),
            (
                "run `apex daemon start`",
                "run `ssh me@box .local/bin/apex daemon start`",
            ),
            ("run `apex trust` in /p", "run `apex trust` on me@box in /p"),
            ("run `npm install`", "run `npm install` on me@box"),
        ] {
            assert_eq!(server.advise(message), advice);
        }
        for message in [
            "run `Lsp restart`",
            "run `ssh box apex ...`, or `apex --ssh box`",
            "run `apex --help`",
            "cannot find `apexd` in `apex",
        ] {
            assert_eq!(server.advise(message), message);
        }
    }
}
