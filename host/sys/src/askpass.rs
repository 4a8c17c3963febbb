//! The program through which git and ssh ask for passwords.
//!
//! They run it with the question as its argument, and read the answer from its output. It is a link
//! to the running program in a private directory, beside a socket. It sends the question there, and
//! receives one line, or nothing if there is no answer.

use std::io::{self, Read as _, Write as _};
use std::net::Shutdown;
use std::os::unix::fs::symlink;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

use uuid::Uuid;

use crate::private;
use crate::process::Process;
use crate::socket::with_short_path;

const PROGRAM: &str = "apex-askpass";
const SOCKET: &str = "socket";
/// The most bytes of a question that a listener should read.
pub const QUESTION_LEN_MAX: u64 = 4096;

/// The directory of the link and the socket. Dropping it deletes them.
#[derive(Debug)]
pub struct Askpass(PathBuf);

impl Askpass {
    /// Creates it below `parent`. The listener does not block.
    pub fn create(parent: &Path) -> io::Result<(Self, UnixListener)> {
        let askpass = Self(parent.join(format!("askpass-{}", Uuid::new_v4().simple())));
        private::create_dir(&askpass.0)?;
        let running = Process::from(std::process::id()).executable();
        symlink(running, askpass.program())?;
        let listener = with_short_path(&askpass.0.join(SOCKET), UnixListener::bind)?;
        listener.set_nonblocking(true)?;
        Ok((askpass, listener))
    }

    /// Returns the value for `SSH_ASKPASS`.
    #[must_use]
    pub fn program(&self) -> PathBuf {
        self.0.join(PROGRAM)
    }
}

impl Drop for Askpass {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

/// Acts as the askpass program, if this process was started under its name.
#[must_use]
pub fn run_if_invoked() -> Option<ExitCode> {
    let mut arguments = env::args_os();
    let link = arguments
        .next()
        .map(PathBuf::from)
        .filter(|it| it.ends_with(PROGRAM))?;
    let question = arguments.next().unwrap_or_default();
    let question = question.to_string_lossy();
    let result = match env::var("SSH_ASKPASS_PROMPT").as_deref() {
        // A request to touch a security key has no answer.
        Ok("none") => writeln!(io::stderr(), "{question}"),
        Ok("confirm") => print_answer(&link, &format!("{question} (yes/no)")),
        _ => print_answer(&link, &question),
    };
    Some(result.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS))
}

fn print_answer(link: &Path, question: &str) -> io::Result<()> {
    let mut stream = with_short_path(&link.with_file_name(SOCKET), UnixStream::connect)?;
    stream.write_all(question.as_bytes())?;
    stream.shutdown(Shutdown::Write)?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer)?;
    if !answer.ends_with(b"\n") {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    io::stdout().write_all(&answer)
}

/// Recognizes the questions whose answers are not secret. git and ssh do not translate them.
#[must_use]
pub fn is_echoed(question: &str) -> bool {
    let end = question.trim_end_matches(['?', ':']);
    question.starts_with("Username for ")
        || question.starts_with("Please type 'yes'")
        || end.ends_with("(yes/no)")
        || end.ends_with("(yes/no/[fingerprint])")
}
