//! Starts a language server, and waits for its answer to `initialize`.

use std::io;
use std::process::Stdio;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{ChildStdin, ChildStdout, Command};
use tokio::time::timeout;

/// The most output that is read before the answer.
const OUTPUT_LEN_MAX: u64 = 4 << 20;
const ERRORS_LEN_MAX: u64 = 4096;
const ERRORS_WAIT: Duration = Duration::from_secs(1);
const REQUEST_ID: u32 = 1;

/// Returns why a server does not work. The server and its children are killed afterwards.
pub(super) async fn run(mut server: Command, params: Value, wait: Duration) -> Result<(), String> {
    server.stdin(Stdio::piped()).stdout(Stdio::piped());
    server.stderr(Stdio::piped()).process_group(0);
    let spawned = server.kill_on_drop(true).spawn();
    let mut child = spawned.map_err(|error| format!("does not run: {error}"))?;
    let (Some(mut input), Some(output), Some(mut errors)) =
        (child.stdin.take(), child.stdout.take(), child.stderr.take())
    else {
        return Err("does not run".into());
    };
    let first_errors = tokio::spawn(async move {
        let mut bytes = Vec::new();
        let mut start = (&mut errors).take(ERRORS_LEN_MAX);
        start.read_to_end(&mut bytes).await?;
        // A full pipe would block the server.
        tokio::io::copy(&mut errors, &mut tokio::io::sink()).await?;
        Ok::<_, io::Error>(bytes)
    });
    let answer = timeout(wait, exchange(&mut input, output, params)).await;
    if let Some(group) = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
        kill_process_group(group, Signal::KILL).ok();
    }
    match answer {
        Ok(Ok(answer)) if answer["result"]["capabilities"].is_object() => Ok(()),
        Ok(Ok(answer)) => {
            let cause = answer["error"]["message"].as_str();
            let cause = first_line(cause.unwrap_or("its answer is invalid"));
            Err(format!("refuses to start: {cause}"))
        }
        Ok(Err(error)) => {
            let printed = match timeout(ERRORS_WAIT, first_errors).await {
                Ok(Ok(Ok(bytes))) => first_line(&String::from_utf8_lossy(&bytes)),
                _ => String::new(),
            };
            let cause = Some(printed).filter(|it| !it.is_empty());
            let cause = cause.unwrap_or_else(|| error.to_string());
            Err(format!("does not run: {cause}"))
        }
        Err(_) => Err(format!("does not respond within {} s", wait.as_secs())),
    }
}

/// Returns the start of a program's message, without control characters.
pub(super) fn first_line(text: &str) -> String {
    let line = text.trim_start().lines().next().unwrap_or_default();
    line.chars().filter(|c| !c.is_control()).take(200).collect()
}

async fn exchange(input: &mut ChildStdin, output: ChildStdout, params: Value) -> io::Result<Value> {
    let request = json!({"id": REQUEST_ID, "method": "initialize", "params": params});
    send(input, request).await;
    let mut output = BufReader::new(output).take(OUTPUT_LEN_MAX);
    let mut len = 0;
    loop {
        let mut line = String::new();
        if output.read_line(&mut line).await? == 0 {
            return Err(io::Error::other("it exited without an answer"));
        }
        if let Some((name, value)) = line.split_once(':') {
            if name.eq_ignore_ascii_case("content-length") {
                len = value.trim().parse().unwrap_or(0);
            }
            continue;
        }
        let mut body = Vec::new();
        (&mut output).take(len).read_to_end(&mut body).await?;
        let invalid = |_| io::Error::other("its output is not the language server protocol");
        let message: Value = serde_json::from_slice(&body).map_err(invalid)?;
        match (message.get("method"), message.get("id")) {
            (None, Some(id)) if *id == REQUEST_ID => return Ok(message),
            (Some(_), Some(id)) => send(input, json!({"id": id, "result": null})).await,
            _ => {}
        }
    }
}

/// A server that no longer reads has exited, which its output shows.
async fn send(input: &mut ChildStdin, mut message: Value) {
    message["jsonrpc"] = "2.0".into();
    let body = message.to_string();
    let frame = format!("Content-Length: {}\r\n\r\n{body}", body.len());
    input.write_all(frame.as_bytes()).await.ok();
}
