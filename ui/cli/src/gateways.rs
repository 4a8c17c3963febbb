//! Starts gateways, finds them, and sends them requests.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, ErrorKind};
use std::os::unix::net::UnixStream as StdStream;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use apex_client::keep::state_dir;
use apex_client::link::remote::Destination;
use apex_gateway_control::{
    Answer, Config, Directory, Logins, PROGRAM, Reply, Request, Status, encode,
};
use apex_sys::private;
use apex_sys::process::Process;
use apex_sys::socket::with_short_path;
use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWriteExt as _, BufReader};
use tokio::net::UnixStream;
use tokio::process::Command;
use tokio::time::timeout;

use crate::error::CliError;
use crate::output::complain;

/// The command of `apex` that controls gateways.
pub(crate) const COMMAND: &str = "web";
/// The time that a gateway has to start or to answer.
const ANSWER_TIME: Duration = Duration::from_secs(30);

/// Returns the directory of every gateway that has ever run.
pub(crate) fn directories() -> Result<Vec<Directory>, CliError> {
    let entries = match std::fs::read_dir(parent()?) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(CliError::System)?,
    };
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.retain(|path| path.is_dir());
    paths.sort();
    Ok(paths.into_iter().map(Directory).collect())
}

/// Returns the gateway's program, which is beside this one.
pub(crate) fn program() -> Result<PathBuf, CliError> {
    let program = apex_sys::program::path()
        .map_err(CliError::System)?
        .with_file_name(PROGRAM);
    if !program.is_file() {
        return Err(CliError::Tool(format!(
            "cannot find {}; install apex again, or in a checkout use `cargo xtask run web start`",
            program.display()
        )));
    }
    Ok(program)
}

/// Waits until no other command is starting this gateway. The next one waits for the result's drop.
pub(crate) fn lock_for_start(directory: &Directory) -> Result<File, CliError> {
    let lock = || {
        private::create_dir(&directory.0)?;
        let file = private::options()
            .create(true)
            .append(true)
            .open(directory.0.join("starting"))?;
        file.lock().map(|()| file)
    };
    lock().map_err(|error| CliError::File {
        doing: "lock",
        path: directory.0.clone(),
        source: error.into(),
    })
}

/// Starts a gateway, waits until it listens, and returns its warnings.
pub(crate) async fn launch(config: &Config) -> Result<Vec<String>, CliError> {
    let program = program()?;
    let start = async {
        let mut child = Command::new(&program)
            // It must not keep a mount busy.
            .current_dir("/")
            .envs(absolute_variables())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let mut input = child.stdin.take().expect("its input is a pipe");
        input.write_all(&encode(config)?).await?;
        drop(input);
        read_reply(child.stdout.take().expect("its output is a pipe")).await
    };
    match start.await {
        Ok(Ok(Answer::Started(warnings))) => Ok(warnings),
        Ok(reply) => Err(reply.map_or_else(CliError::Tool, |_| unexpected())),
        Err(error) => Err(CliError::File {
            doing: "start",
            path: program,
            source: error.into(),
        }),
    }
}

/// Returns the state of a gateway, or `None` if it is not running.
pub(crate) async fn status(directory: &Directory) -> Result<Option<Status>, CliError> {
    match ask(directory, &Request::Status).await? {
        Some(Answer::Status(status)) => Ok(Some(status)),
        Some(_) => Err(unexpected()),
        None => Ok(None),
    }
}

/// Returns a gateway's answer, or `None` if it is not running.
pub(crate) async fn ask(
    directory: &Directory,
    request: &Request,
) -> Result<Option<Answer>, CliError> {
    let path = directory.socket();
    let exchange = async {
        let stream = with_short_path(&path, StdStream::connect)?;
        stream.set_nonblocking(true)?;
        let mut stream = UnixStream::from_std(stream)?;
        stream.write_all(&encode(request)?).await?;
        read_reply(stream).await
    };
    match exchange.await {
        Ok(reply) => reply.map(Some).map_err(CliError::Tool),
        Err(error)
            if matches!(
                error.kind(),
                ErrorKind::NotFound | ErrorKind::ConnectionRefused
            ) =>
        {
            Ok(None)
        }
        Err(error) => Err(CliError::File {
            doing: "reach the gateway at",
            path,
            source: error.into(),
        }),
    }
}

pub(crate) fn unexpected() -> CliError {
    CliError::Tool("the gateway stopped or sent an unexpected reply; try again".into())
}

pub(crate) fn parent() -> Result<PathBuf, CliError> {
    state_dir("web").map_err(CliError::System)
}

/// Returns the variables that name relative paths, with those paths made absolute.
fn absolute_variables() -> impl Iterator<Item = (&'static str, OsString)> {
    let names = [
        "APEX_WEB_ASSETS",
        "APEX_RUNTIME_DIR",
        "APEX_PLUGINS",
        "APEXD",
    ];
    names.into_iter().filter_map(|name| {
        let value = std::env::var_os(name)?;
        let paths = std::env::split_paths(&value).flat_map(std::path::absolute);
        Some((name, std::env::join_paths(paths).ok()?))
    })
}

async fn read_reply(input: impl AsyncRead + Unpin) -> io::Result<Reply> {
    let mut line = String::new();
    if timeout(ANSWER_TIME, BufReader::new(input).read_line(&mut line)).await?? == 0 {
        return Err(io::Error::other("the gateway exited"));
    }
    Ok(serde_json::from_str(&line)?)
}

/// Renews the gateways to this machine's daemon, or to that of a server. A failure is a warning.
///
/// It takes another process, because this one may be the proxy of a gateway, which ends with it.
pub(crate) async fn renew(server: Option<&Destination>) {
    if outdated(server.map(ToString::to_string))
        .await
        .is_ok_and(|all| all.is_empty())
    {
        return;
    }
    let renewing = async {
        Command::new(apex_sys::program::path()?)
            .args(server.map(|it| format!("--ssh={it}")))
            .args([COMMAND, "renew"])
            .process_group(0)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status()
            .await
    };
    if !renewing.await.is_ok_and(|status| status.success()) {
        complain("apex: a gateway was not upgraded; run `apex web stop`, then `apex web start`\n");
    }
}

pub(crate) async fn outdated(server: Option<String>) -> Result<Vec<(Directory, Status)>, CliError> {
    let mut all = Vec::new();
    for directory in directories()? {
        if let Some(running) = status(&directory).await?
            && running.target.ssh == server
            && is_outdated(&running)?
        {
            all.push((directory, running));
        }
    }
    Ok(all)
}

pub(crate) fn is_outdated(running: &Status) -> Result<bool, CliError> {
    Ok(Process::from(running.pid).runs_other_than(&program()?))
}

/// Returns the gateway's logins once it has exited. Its port stays reserved for the next one.
pub(crate) async fn stop(directory: &Directory) -> Result<Option<Logins>, CliError> {
    let answer = ask(directory, &Request::Stop).await?;
    let lock = File::open(directory.lock()).and_then(|file| file.lock_shared());
    lock.map_err(CliError::System)?;

    Ok(match answer {
        Some(Answer::Stopped(logins)) => Some(logins),
        _ => None,
    })
}
