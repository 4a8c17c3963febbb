//! A minimal MCP client for `apex mcp`.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Child, ChildStdout, Command, Stdio};

use serde_json::{Value, json};

/// A running `apex mcp` after the handshake. Its client is named `tester`.
#[derive(Debug)]
pub struct Agent {
    child: Child,
    replies: BufReader<ChildStdout>,
    last_id: u64,
}

impl Agent {
    /// Starts the server.
    pub fn start(command: &mut Command) -> Self {
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child.expect("apex starts");
        let replies = BufReader::new(child.stdout.take().expect("its output is a pipe"));
        let mut agent = Self {
            child,
            replies,
            last_id: 0,
        };
        let hello = json!({
            "protocolVersion": "2025-06-18",
            "capabilities": {},
            "clientInfo": { "name": "tester", "version": "1" },
        });
        agent.request("initialize", &hello);
        agent.send(&json!({ "jsonrpc": "2.0", "method": "notifications/initialized" }));
        agent
    }

    fn send(&mut self, message: &Value) {
        let input = self.child.stdin.as_mut().expect("its input is a pipe");
        writeln!(input, "{message}").expect("the server reads");
    }

    /// Sends a request and returns the whole response.
    pub fn request(&mut self, method: &str, params: &Value) -> Value {
        self.last_id += 1;
        let id = self.last_id;
        self.send(&json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params }));
        self.reply()
    }

    /// Sends any bytes as a line, and returns the next response.
    pub fn exchange(&mut self, line: &[u8]) -> Value {
        let input = self.child.stdin.as_mut().expect("its input is a pipe");
        let line = [line, b"\n"].concat();
        input.write_all(&line).expect("the server reads");
        self.reply()
    }

    fn reply(&mut self) -> Value {
        let mut line = String::new();
        self.replies
            .read_line(&mut line)
            .expect("the server writes");
        serde_json::from_str(&line).expect("the server answers with JSON")
    }

    /// Calls a tool and returns its structured result or failure.
    pub fn call(&mut self, name: &str, arguments: &Value) -> Value {
        let call = json!({ "name": name, "arguments": arguments });
        self.request("tools/call", &call)["result"]["structuredContent"].take()
    }

    /// Reads the first page of a file.
    pub fn read(&mut self, path: &str) -> Value {
        self.call("read", &json!({ "path": path }))
    }

    /// Reads a file and returns its part of an `edit` call.
    pub fn prepare(&mut self, path: &str, old: &str, new: &str) -> Value {
        let edits = [json!({ "old_text": old, "new_text": new })];
        json!({ "path": path, "version": self.read(path)["version"], "edits": edits })
    }

    /// Applies prepared edits.
    pub fn edit(&mut self, files: &[Value]) -> Value {
        self.call("edit", &json!({ "files": files }))
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        drop(self.child.wait());
    }
}
