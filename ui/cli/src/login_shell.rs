//! The environment of a login, for `apex proxy`. ssh runs a command without the login scripts.
//!
//! The user's shell runs them, and then becomes an apex that prints what it has inherited.

use std::io::{self, Write as _};
use std::os::unix::process::CommandExt as _;
use std::process::{ExitCode, Stdio};
use std::time::Duration;
use std::{env, ffi};

use apex_client::link::login;
use apex_core::protocol::v2::extension::shell::Login;
use apex_core::timeouts::Deadline;
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::time::{Instant, timeout_at};

/// How long the login scripts may take.
const SCRIPTS_MS: u64 = 10_000;
/// Holds the path of apex while the scripts run. They can test it to skip slow parts.
const VARIABLE: &str = "APEX_LOGIN";
const AGENT: &str = "SSH_AUTH_SOCK";
const START_FLAG: &str = "--start-login";
const PRINT_FLAG: &str = "--print-login";
/// It means the same in every shell.
const COMMAND: &str = r#"exec /bin/sh -c 'exec "$APEX_LOGIN" --print-login'"#;
/// Starts the line that has the environment.
const MARK: &[u8] = b"apex-login:";
/// More than an environment can take as JSON.
const LINE_LEN_MAX: u64 = 16 << 20;

/// Becomes the login shell or prints its environment, if this process was started for that.
pub(super) fn run_if_invoked() -> Option<ExitCode> {
    let mut arguments = env::args_os().skip(1);
    let result = match arguments.next()?.to_str()? {
        START_FLAG => Err(start(&arguments.next()?, arguments)),
        PRINT_FLAG => {
            let json = serde_json::to_vec(&login::of_process()).ok()?;
            io::stdout().write_all(&[b"\n", MARK, &json, b"\n"].concat())
        }
        _ => return None,
    };
    Some(result.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS))
}

/// An interactive shell would take the terminal, if a substitute for ssh has left one. Only the
/// new process can leave that behind, and between fork and exec there is no safe code.
#[expect(clippy::disallowed_methods, reason = "it replaces this process")]
fn start(shell: &ffi::OsStr, arguments: impl Iterator<Item = ffi::OsString>) -> io::Error {
    rustix::process::setsid().ok();
    std::process::Command::new(shell).args(arguments).exec()
}

/// Returns whether the client has asked for it through ssh, or a forced command stands in.
pub(super) fn is_wanted() -> bool {
    match env::var_os("APEX_OVER_SSH") {
        Some(value) => value != "brief",
        None => env::var_os("SSH_ORIGINAL_COMMAND").is_some(),
    }
}

/// Returns the environment after the login scripts, or a warning.
pub(super) async fn read() -> Result<Login, String> {
    let shell = env::var_os("SHELL").filter(|it| !it.is_empty());
    let shell = shell.unwrap_or_else(|| "/bin/sh".into());
    let limit = Duration::from_millis(Deadline::Answer.scale(SCRIPTS_MS));
    let deadline = Instant::now() + limit;
    let mut problem = "exited early".to_owned();
    // The second way suits csh, and scripts that start tmux or another shell.
    for is_interactive in [true, false] {
        let mut child = match spawn(&shell, is_interactive) {
            Ok(child) => child,
            Err(error) => {
                problem = format!("cannot run ({error})");
                break;
            }
        };
        match timeout_at(deadline, find_login(&mut child)).await {
            Ok(Some(login)) => return Ok(with_own_variables(login)),
            Ok(None) => {}
            Err(_) => {
                if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.cast_signed())) {
                    kill_process_group(group, Signal::KILL).ok();
                }
                problem = "timed out".into();
                break;
            }
        }
    }
    Err(format!(
        "login scripts {problem}; see {VARIABLE} in `Help remote`"
    ))
}

fn spawn(shell: &ffi::OsStr, is_interactive: bool) -> io::Result<Child> {
    let apex = apex_sys::program::path()?;
    let mut command = Command::new(&apex);
    command
        .arg(START_FLAG)
        .arg(shell)
        .arg("-l")
        .stdin(Stdio::piped());
    if is_interactive {
        command.args(["-i", "-c", COMMAND]).stdin(Stdio::null());
    }
    command.env(VARIABLE, &apex);
    command.stdout(Stdio::piped()).stderr(Stdio::null());
    command.spawn()
}

/// Does not wait for the end of the output, which a script's background job may hold open.
async fn find_login(shell: &mut Child) -> Option<Login> {
    if let Some(mut input) = shell.stdin.take() {
        let line = format!("{COMMAND}\n");
        input.write_all(line.as_bytes()).await.ok()?;
    }
    let (mut output, mut line) = (BufReader::new(shell.stdout.take()?), Vec::new());
    loop {
        line.clear();
        let mut rest = (&mut output).take(LINE_LEN_MAX);
        let len = rest.read_until(b'\n', &mut line).await;
        len.ok().filter(|len| *len > 0)?;
        if let Some(json) = line.strip_prefix(MARK) {
            return serde_json::from_slice(json).ok();
        }
    }
}

/// Keeps a forwarded agent, and the directories that `/etc/profile` has dropped from the `PATH`.
fn with_own_variables(mut login: Login) -> Login {
    if let Ok(agent) = env::var(AGENT) {
        login.variables.retain(|it| it.0 != AGENT);
        login.variables.push((AGENT.into(), agent));
    }
    let own = env::var("PATH").unwrap_or_default();
    if let Some((_, path)) = login.variables.iter_mut().find(|it| it.0 == "PATH") {
        for directory in own.split(':').filter(|it| !it.is_empty()) {
            if !path.split(':').any(|it| it == directory) {
                *path += &format!(":{directory}");
            }
        }
    }
    login
}
