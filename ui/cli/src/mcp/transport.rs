//! One JSON-RPC message per line of standard input and output.
//!
//! rmcp's own transport drops a line that is not JSON, and answers an invalid request without its
//! id. Either leaves the client waiting for ever.

use std::io;
use std::sync::Arc;

use rmcp::model::{ClientJsonRpcMessage, ServerJsonRpcMessage};
use rmcp::transport::Transport;
use rmcp::transport::io::{StdioReader, StdioWriter, stdio_pipes};
use rmcp::{ErrorData, RoleServer};
use serde::Deserialize as _;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Split};
use tokio::sync::Mutex;
use tokio::task::JoinHandle;

pub(super) struct Stdio {
    lines: Split<BufReader<StdioReader>>,
    output: Arc<Mutex<StdioWriter>>,
}

/// A line of input, after parsing.
enum Incoming {
    Message(Box<ClientJsonRpcMessage>),
    /// It is answered with this error, under the request's id or null.
    Refused {
        id: Value,
        error: ErrorData,
    },
    /// It is blank, or an invalid message of a kind that is never answered.
    Ignored,
}

impl Stdio {
    pub(super) fn open() -> Self {
        let (input, output) = stdio_pipes();
        Self {
            lines: BufReader::new(input).split(b'\n'),
            output: Arc::new(Mutex::new(output)),
        }
    }

    /// Writes in a task, because rmcp may drop its future, and half a line would spoil the next.
    fn write(&self, message: &Value) -> JoinHandle<io::Result<()>> {
        let line = format!("{message}\n");
        let output = Arc::clone(&self.output);
        tokio::spawn(async move {
            let mut output = output.lock().await;
            output.write_all(line.as_bytes()).await?;
            output.flush().await
        })
    }
}

impl Transport<RoleServer> for Stdio {
    type Error = io::Error;

    fn send(
        &mut self,
        message: ServerJsonRpcMessage,
    ) -> impl Future<Output = io::Result<()>> + Send + 'static {
        let written = self.write(&json!(message));
        async { written.await? }
    }

    async fn receive(&mut self) -> Option<ClientJsonRpcMessage> {
        loop {
            match Incoming::parse(&self.lines.next_segment().await.ok()??) {
                Incoming::Message(message) => return Some(*message),
                Incoming::Refused { id, error } => {
                    let response = json!({ "jsonrpc": "2.0", "id": id, "error": error });
                    self.write(&response).await.ok()?.ok()?;
                }
                Incoming::Ignored => {}
            }
        }
    }

    /// Does not wait for the output, which a client that has closed the input may no longer read.
    async fn close(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Incoming {
    fn parse(line: &[u8]) -> Self {
        let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line);
        if line.trim_ascii().is_empty() {
            return Self::Ignored;
        }

        match serde_json::from_slice(line) {
            Ok(value) => Self::of_json(&value),
            Err(why) => {
                let message = format!("the line is not JSON: {why}; send one message per line");
                Self::Refused {
                    id: Value::Null,
                    error: ErrorData::parse_error(message, None),
                }
            }
        }
    }

    fn of_json(value: &Value) -> Self {
        let has = |key| value.get(key).is_some();
        let is_notification = value["method"].is_string() && !has("id");
        let is_response = !has("method") && (has("result") || has("error"));
        let expects_answer = !is_notification && !is_response;

        // rmcp takes a request with an invalid id for a notification.
        match ClientJsonRpcMessage::deserialize(value) {
            Ok(message @ ClientJsonRpcMessage::Request(_)) => Self::Message(Box::new(message)),
            _ if expects_answer => {
                let id = Some(&value["id"]).filter(|id| id.is_string() || id.is_number());
                let message = "invalid request; send an object with \"jsonrpc\": \"2.0\", a string \
                               or integer `id`, a string `method` and any `params` as an object";
                Self::Refused {
                    id: id.cloned().unwrap_or_default(),
                    error: ErrorData::invalid_request(message, None),
                }
            }
            Ok(message) => Self::Message(Box::new(message)),
            Err(_) => Self::Ignored,
        }
    }
}
