//! The environment of a login, for `apex proxy`. ssh runs a command without the login scripts.
//!
//! The user's shell runs them, and then becomes an apex that prints what it has inherited.
//! If a script starts a second shell, that one reads a command from its input instead.

mod guarded;

use std::io::{self, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{ExitCode, Stdio};
use std::time::Duration;
use std::{env, ffi};

use apex_client::link::login;
use apex_replica::protocol::shell::Login;
use apex_replica::timeouts::Deadline;
use apex_sys::process::Process;
use rustix::process::{Pid, Signal, getppid, kill_process_group};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::time::{Instant, timeout_at};

/// How long the login scripts may take.
const SCRIPTS_MS: u64 = 10_000;
/// Holds the path of apex while the scripts run. They can test it to skip slow parts.
const VARIABLE: &str = "APEX_LOGIN";
const AGENT: &str = "SSH_AUTH_SOCK";
const START_FLAG: &str = "--start-login";
const CONTINUE_FLAG: &str = "--continue-login";
const PRINT_FLAG: &str = "--print-login";
/// It means the same in every shell.
const COMMAND: &str = r#"exec /bin/sh -c 'exec "$APEX_LOGIN" --print-login'"#;
/// The input for a shell without a command, which must stay the parent of that apex.
const SECOND_COMMAND: &str = r#"/bin/sh -c 'exec "$APEX_LOGIN" --continue-login'; exit"#;
/// Comes before the command in a shell's input, so that a script's questions get empty answers.
const EMPTY_ANSWERS: &str = "\n\n\n\n\n\n\n\n";
/// The line that shows that a shell has read the command from its input.
const SECOND_MARK: &[u8] = b"apex-second-shell\n";
/// Starts the line that has the environment.
const MARK: &[u8] = b"apex-login:";
/// Starts that line instead if the scripts of a second shell have not finished.
const PARTIAL_MARK: &[u8] = b"apex-partial-login:";
/// More than an environment can take as JSON.
const LINE_LEN_MAX: u64 = 16 << 20;

/// The environment that a shell has printed.
struct Found {
    login: Login,
    is_complete: bool,
    is_from_second_shell: bool,
}

/// Becomes the login shell or prints its environment, if this process was started for that.
pub(super) fn run_if_invoked() -> Option<ExitCode> {
    let mut arguments = env::args_os().skip(1);
    let result = match arguments.next()?.to_str()? {
        START_FLAG => Err(start(&arguments.next()?, arguments)),
        CONTINUE_FLAG => continue_login(),
        PRINT_FLAG => print(MARK),
        _ => return None,
    };
    Some(result.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS))
}

fn print(mark: &[u8]) -> io::Result<()> {
    let json = serde_json::to_vec(&login::of_process())?;
    io::stdout().write_all(&[b"\n", mark, &json, b"\n"].concat())
}

/// Without a terminal, the parent has skipped its interactive scripts, such as `.zshrc`. This runs
/// it again with them.
#[expect(clippy::disallowed_methods, reason = "there is no runtime yet")]
fn continue_login() -> io::Result<()> {
    io::stdout().write_all(&[b"\n", SECOND_MARK].concat())?;

    if let Some(shell) = getppid().and_then(|parent| Process::from(parent).program()) {
        if is_csh(shell.as_ref()) {
            return print(MARK);
        }
        let mut command = std::process::Command::new(shell);
        command.args(["-i", "-c", COMMAND]).stdin(Stdio::null());
        command.status().ok();
    }

    // Only the first such line counts.
    print(PARTIAL_MARK)
}

/// csh takes no other option with `-l`, and reads all of its scripts even without a terminal.
fn is_csh(shell: &ffi::OsStr) -> bool {
    shell.as_encoded_bytes().ends_with(b"csh")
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

/// Returns the environment after the login scripts, and a warning if some of them are left out.
pub(super) async fn read() -> (Login, Option<String>) {
    let shell = env::var_os("SHELL").filter(|shell| !shell.is_empty());
    let shell = shell.unwrap_or_else(|| "/bin/sh".into());
    let warning = |problem| format!("login scripts {problem}; see {VARIABLE} in `Help remote`");

    match run_scripts(&shell).await {
        Ok(found) => {
            let omission = omission(&found, &shell);
            let problem = omission.map(|what| format!("{what}, so PATH may be incomplete"));
            (with_own_variables(found.login), problem.map(warning))
        }
        Err(problem) => (login::of_process(), Some(warning(problem))),
    }
}

/// Says how the scripts have fallen short of a plain login, if they have.
fn omission(found: &Found, shell: &ffi::OsStr) -> Option<String> {
    if !found.is_complete {
        return Some("did not finish".into());
    }
    if found.is_from_second_shell {
        return None;
    }

    let home = env::var_os("HOME")?;
    let missed = guarded::find(Path::new(&home), Path::new(shell))?;
    Some(format!("start {missed} only in a terminal"))
}

async fn run_scripts(shell: &ffi::OsStr) -> Result<Found, String> {
    let limit = Duration::from_millis(Deadline::Answer.scale(SCRIPTS_MS));
    let deadline = Instant::now() + limit;

    let is_csh = is_csh(shell);
    if !is_csh && let Some(found) = run_shell(shell, true, deadline).await? {
        return Ok(found);
    }

    // Scripts start tmux only in an interactive shell, but may also set variables only there.
    let mut found = run_shell(shell, false, deadline)
        .await?
        .ok_or("exited early")?;
    found.is_complete &= is_csh;
    Ok(found)
}

/// Returns `None` if the shell exits without an environment.
async fn run_shell(
    shell: &ffi::OsStr,
    is_interactive: bool,
    deadline: Instant,
) -> Result<Option<Found>, String> {
    let spawned = spawn(shell, is_interactive);
    let mut child = spawned.map_err(|error| format!("cannot run ({error})"))?;
    let input = if is_interactive || is_csh(shell) {
        SECOND_COMMAND
    } else {
        COMMAND
    };

    let found = timeout_at(deadline, find_login(&mut child, input)).await;
    found.map_err(|_| {
        if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.cast_signed())) {
            kill_process_group(group, Signal::KILL).ok();
        }
        "timed out".into()
    })
}

fn spawn(shell: &ffi::OsStr, is_interactive: bool) -> io::Result<Child> {
    let apex = apex_sys::program::path()?;
    let mut command = Command::new(&apex);
    command.arg(START_FLAG).arg(shell).arg("-l");
    if is_interactive {
        command.args(["-i", "-c", COMMAND]);
    }
    command.env(VARIABLE, &apex).stdin(Stdio::piped());
    command.stdout(Stdio::piped()).stderr(Stdio::null());
    command.spawn()
}

/// Does not wait for the end of the output, which a script's background job may hold open.
async fn find_login(shell: &mut Child, input: &str) -> Option<Found> {
    if let Some(mut stdin) = shell.stdin.take() {
        // A shell that needs no input may have finished already.
        let input = format!("{EMPTY_ANSWERS}{input}\n");
        stdin.write_all(input.as_bytes()).await.ok();
    }

    let mut output = BufReader::new(shell.stdout.take()?);
    let mut line = Vec::new();
    let mut is_from_second_shell = false;
    loop {
        line.clear();
        let mut rest = (&mut output).take(LINE_LEN_MAX);
        let len = rest.read_until(b'\n', &mut line).await;
        len.ok().filter(|len| *len > 0)?;

        is_from_second_shell |= line == SECOND_MARK;
        if let Some(json) = line.strip_prefix(MARK).or(line.strip_prefix(PARTIAL_MARK)) {
            return Some(Found {
                login: serde_json::from_slice(json).ok()?,
                is_complete: line.starts_with(MARK),
                is_from_second_shell,
            });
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
