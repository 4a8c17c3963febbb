//! Runs a program briefly, to see whether it works.

use std::io;
use std::process::Stdio;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, ChildStderr, Command};
use tokio::time::{Instant, timeout, timeout_at};

use super::adviser::Adviser;
use super::checks::Trial;

const DEFAULT_SECONDS: u64 = 20;
const SECONDS_MAX: u64 = 120;
/// The most output that a reader gets, which is the limit for any request to a service.
const OUTPUT_LEN_MAX: u64 = 1 << 20;
const ERRORS_LEN_MAX: u64 = 4096;
const ERRORS_WAIT: Duration = Duration::from_secs(1);
const CAUSE_CHAR_COUNT_MAX: usize = 200;

enum Failure {
    /// The program has exited too soon or with an error. Has the cause, in case it printed none.
    Exited(String),
    TimedOut,
    Other(String),
}

/// Returns why a program does not work, as a phrase that follows its name. The program and its
/// children are killed afterwards.
pub(super) async fn run(mut command: Command, trial: &Trial, tool: &Adviser) -> Result<(), String> {
    let output = match trial.reader {
        Some(_) => Stdio::piped(),
        None => Stdio::null(),
    };
    command.stdin(Stdio::piped()).stdout(output);
    command.stderr(Stdio::piped()).process_group(0);
    let spawned = command.kill_on_drop(true).spawn();
    let mut child = spawned.map_err(|error| format!("does not run: {error}"))?;
    let group = child.id().and_then(|id| Pid::from_raw(id.cast_signed()));
    let errors = tokio::spawn(first_error(child.stderr.take().expect("it is piped")));

    let seconds = trial.seconds.unwrap_or(DEFAULT_SECONDS).min(SECONDS_MAX);
    let deadline = Instant::now() + Duration::from_secs(seconds);
    let outcome = match &trial.reader {
        Some(service) => converse(&mut child, &trial.input, (tool, service), deadline).await,
        None => timeout_at(deadline, await_success(&mut child, &trial.input))
            .await
            .unwrap_or(Err(Failure::TimedOut)),
    };
    if let Some(group) = group {
        kill_process_group(group, Signal::KILL).ok();
    }

    match outcome {
        Ok(()) => Ok(()),
        Err(Failure::Exited(fallback)) => match timeout(ERRORS_WAIT, errors).await {
            Ok(Ok(Ok(printed))) if !printed.is_empty() => Err(format!("does not run: {printed}")),
            _ => Err(format!("does not run: {fallback}")),
        },
        Err(Failure::TimedOut) => Err(format!("does not respond within {seconds} s")),
        Err(Failure::Other(problem)) => Err(problem),
    }
}

async fn await_success(child: &mut Child, input: &str) -> Result<(), Failure> {
    // A program that no longer reads has exited, which its status shows.
    let mut stdin = child.stdin.take().expect("it is piped");
    stdin.write_all(input.as_bytes()).await.ok();
    drop(stdin);

    match child.wait().await {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(Failure::Exited(status.to_string())),
        Err(error) => Err(Failure::Exited(error.to_string())),
    }
}

/// Passes the output to a tool's service, and its replies to the program, until it has decided.
async fn converse(
    child: &mut Child,
    first_input: &str,
    (tool, service): (&Adviser, &str),
    deadline: Instant,
) -> Result<(), Failure> {
    let mut stdin = child.stdin.take().expect("it is piped");
    let stdout = child.stdout.take().expect("it is piped");
    let mut stdout = stdout.take(OUTPUT_LEN_MAX);
    let (mut unsent, mut replied_len) = (first_input.to_owned(), 0);
    let mut output = Vec::new();

    loop {
        // The deadline must not cover the tool's call: an abandoned call ruins the instance.
        let exchange = async {
            // A program that no longer reads has exited, which its output shows.
            stdin.write_all(unsent.as_bytes()).await.ok();
            stdout.read_buf(&mut output).await
        };
        let read = timeout_at(deadline, exchange).await;
        match read.map_err(|_| Failure::TimedOut)? {
            Ok(0) if stdout.limit() == 0 => {
                return Err(Failure::Other("prints over 1 MiB without an answer".into()));
            }
            Ok(0) => return Err(Failure::Exited("it exited without an answer".into())),
            Ok(_) => {}
            Err(error) => return Err(Failure::Exited(error.to_string())),
        }

        let reading = tool.read(service, &complete_text(&output)).await;
        let reading = reading.map_err(|why| {
            let tool = &tool.identity.tool;
            Failure::Other(format!("was not checked, because {tool} has failed: {why}"))
        })?;
        if let Some(problem) = reading.problem {
            return Err(Failure::Other(problem));
        }
        if reading.works {
            return Ok(());
        }

        unsent = reading.input.get(replied_len..).unwrap_or_default().into();
        replied_len += unsent.len();
    }
}

/// Leaves out a last character that has not arrived in full. Its replacement would have another
/// length, and so mislead a reader that counts bytes.
fn complete_text(bytes: &[u8]) -> String {
    let last = bytes.utf8_chunks().last();
    let partial_len = last.map_or(0, |chunk| chunk.invalid().len());
    String::from_utf8_lossy(&bytes[..bytes.len() - partial_len]).into_owned()
}

/// Returns the start of the first line that a program prints as an error.
async fn first_error(mut errors: ChildStderr) -> io::Result<String> {
    let mut bytes = Vec::new();
    let mut start = (&mut errors).take(ERRORS_LEN_MAX);
    start.read_to_end(&mut bytes).await?;
    // A full pipe would block the program.
    tokio::io::copy(&mut errors, &mut tokio::io::sink()).await?;

    let text = String::from_utf8_lossy(&bytes);
    let line = text.trim_start().lines().next().unwrap_or_default();
    let printable = line.chars().filter(|c| !c.is_control());
    Ok(printable.take(CAUSE_CHAR_COUNT_MAX).collect())
}
