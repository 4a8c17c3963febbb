//! A language server that tests control through files in the home directory.
//!
//! Its argument is its position encoding. It appends every message to `received.jsonl`. For the
//! method `a/b` it reads the script `a.b.json`:
//!
//! | Key | Value |
//! |---|---|
//! | `only` | The position encoding of the one server that obeys the script |
//! | `wait` | A file that must exist before the server continues |
//! | `send` | Requests and notifications to send first; it waits for the responses |
//! | `raw` | Text to write instead of a reply |
//! | `exit` | An exit code |
//! | `silent` | True for no reply |
//! | `split` | True to write the reply one byte at a time |
//! | `fill` | The length of a string to reply with |
//! | `flood` | A number of diagnostics to publish |
//! | `result` | The reply |
//!
//! Without a script, hover returns the server's copy of the document as a JSON string.
#![expect(clippy::disallowed_methods, reason = "the server can be made slow")]

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::path::PathBuf;
use std::time::Duration;
use std::{env, process, thread};

use serde_json::{Value, json};

const FEATURES: &str =
    "hover definition references rename documentFormatting documentSymbol workspaceSymbol";

struct Server {
    home: PathBuf,
    encoding: String,
    /// The open documents, by URI.
    documents: BTreeMap<String, Document>,
}

struct Document {
    version: i64,
    text: String,
}

fn main() {
    let variable = env::var("PROJECT_VARIABLE").unwrap_or_else(|_| "None".into());
    eprintln!("variable: {variable}");
    let mut server = Server {
        home: env::home_dir().unwrap(),
        encoding: env::args().nth(1).unwrap(),
        documents: BTreeMap::new(),
    };
    loop {
        let message = server.receive();
        server.handle(&message);
    }
}

impl Server {
    fn receive(&self) -> Value {
        let mut header = String::new();
        if io::stdin().read_line(&mut header).unwrap() == 0 {
            process::exit(0);
        }
        io::stdin().read_line(&mut String::new()).unwrap();
        let (_, len) = header.split_once(':').unwrap();
        let mut body = vec![0; len.trim().parse().unwrap()];
        io::stdin().read_exact(&mut body).unwrap();
        body.push(b'\n');
        let path = self.home.join("received.jsonl");
        let log = OpenOptions::new().create(true).append(true).open(path);
        log.unwrap().write_all(&body).unwrap();
        serde_json::from_slice(&body).unwrap()
    }

    fn handle(&mut self, message: &Value) {
        let method = message["method"].as_str().unwrap();
        let params = &message["params"];
        self.synchronize(method, params);
        let script = self.script(method);
        if let Some(gate) = script["wait"].as_str() {
            while self.home.exists() && !self.home.join(gate).exists() {
                thread::sleep(Duration::from_millis(10));
            }
        }
        for outgoing in script["send"].as_array().into_iter().flatten() {
            write(&frame(outgoing.clone()));
            if outgoing.get("id").is_some() {
                self.wait_response();
            }
        }
        if let Some(count) = script["flood"].as_u64() {
            flood(&params["textDocument"]["uri"], count);
        }
        if script.get("exit").is_some() || method == "exit" {
            process::exit(script["exit"].as_i64().unwrap_or(0).try_into().unwrap());
        }
        if let Some(raw) = script["raw"].as_str() {
            write(raw.as_bytes());
        } else if message.get("id").is_some() && script["silent"] != true {
            let result = self.result(method, params, &script);
            let reply = frame(json!({"id": message["id"], "result": result}));
            if script["split"] == true {
                write_slowly(&reply);
            } else {
                write(&reply);
            }
        }
    }

    fn wait_response(&mut self) {
        loop {
            let incoming = self.receive();
            if incoming.get("method").is_none() {
                return;
            }
            self.handle(&incoming);
        }
    }

    /// Returns null if this server has no script for the method.
    fn script(&self, method: &str) -> Value {
        let Ok(bytes) = fs::read(self.home.join(method.replace('/', ".") + ".json")) else {
            return Value::Null;
        };
        let script: Value = serde_json::from_slice(&bytes).unwrap();
        match script["only"].as_str() {
            Some(only) if only != self.encoding => Value::Null,
            _ => script,
        }
    }

    fn synchronize(&mut self, method: &str, params: &Value) {
        let item = &params["textDocument"];
        let uri = item["uri"].as_str().unwrap_or_default();
        let version = || item["version"].as_i64().unwrap();
        match method {
            "textDocument/didOpen" => {
                let document = Document {
                    version: version(),
                    text: item["text"].as_str().unwrap().into(),
                };
                assert!(self.documents.insert(uri.into(), document).is_none());
            }
            "textDocument/didClose" => assert!(self.documents.remove(uri).is_some()),
            "textDocument/didChange" => {
                let document = self.documents.get_mut(uri).unwrap();
                assert!(version() > document.version);
                document.version = version();
                for change in params["contentChanges"].as_array().unwrap() {
                    document.apply(change, &self.encoding);
                }
            }
            _ => {}
        }
    }

    fn result(&self, method: &str, params: &Value, script: &Value) -> Value {
        if let Some(len) = script["fill"].as_u64() {
            return "x".repeat(len.try_into().unwrap()).into();
        }
        if let Some(result) = script.get("result") {
            return result.clone();
        }
        match method {
            "initialize" => json!({"capabilities": self.capabilities()}),
            "textDocument/hover" => {
                let document = &self.documents[params["textDocument"]["uri"].as_str().unwrap()];
                json!({"contents": {"kind": "plaintext", "value": quote(&document.text)}})
            }
            _ => Value::Null,
        }
    }

    fn capabilities(&self) -> Value {
        let mut capabilities = json!({
            "positionEncoding": self.encoding,
            "textDocumentSync": {"openClose": true, "change": 2, "save": true},
            "codeActionProvider": {"resolveProvider": true},
            "completionProvider": {"triggerCharacters": ["."], "resolveProvider": true},
            "signatureHelpProvider": {"triggerCharacters": ["("]},
        });
        for feature in FEATURES.split(' ') {
            capabilities[format!("{feature}Provider")] = true.into();
        }
        capabilities
    }
}

impl Document {
    fn apply(&mut self, change: &Value, encoding: &str) {
        let replaced = match change.get("range") {
            Some(range) => {
                self.offset(&range["start"], encoding)..self.offset(&range["end"], encoding)
            }
            None => 0..self.text.len(),
        };
        let text = change["text"].as_str().unwrap();
        self.text.replace_range(replaced, text);
    }

    /// Converts a position to bytes. It must not be inside a character or after the last line.
    fn offset(&self, position: &Value, encoding: &str) -> usize {
        let mut offset = 0;
        for _ in 0..position["line"].as_u64().unwrap() {
            offset += self.text[offset..].find(['\r', '\n']).unwrap();
            offset += 1 + usize::from(self.text[offset..].starts_with("\r\n"));
        }
        let line = self.text[offset..].split(['\r', '\n']).next().unwrap();
        let mut units = usize::try_from(position["character"].as_u64().unwrap()).unwrap();
        for c in line.chars() {
            if units == 0 {
                break;
            }
            let width = match encoding {
                "utf-8" => c.len_utf8(),
                "utf-16" => c.len_utf16(),
                _ => 1,
            };
            units = units.checked_sub(width).unwrap();
            offset += c.len_utf8();
        }
        offset
    }
}

/// Returns a JSON string in printable ASCII, which the editor shows unchanged.
fn quote(text: &str) -> String {
    let json = Value::from(text).to_string();
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    json.encode_utf16().map(escape).collect()
}

/// Publishes warnings, and an error after them.
fn flood(uri: &Value, count: u64) {
    let at = json!({"start": {"line": 0, "character": 0}, "end": {"line": 0, "character": 1}});
    let diagnostic = |number| {
        let severity = if number + 1 == count { 1 } else { 2 };
        json!({"range": at, "severity": severity, "message": format!("number {number}")})
    };
    let mut message = json!({"method": "textDocument/publishDiagnostics", "params": {"uri": uri}});
    message["params"]["diagnostics"] = (0..count).map(diagnostic).collect();
    write(&frame(message));
}

fn frame(mut message: Value) -> Vec<u8> {
    message["jsonrpc"] = "2.0".into();
    let body = message.to_string();
    format!("Content-Length: {}\r\n\r\n{body}", body.len()).into_bytes()
}

fn write(bytes: &[u8]) {
    let mut output = io::stdout();
    output.write_all(bytes).unwrap();
    output.flush().unwrap();
}

fn write_slowly(bytes: &[u8]) {
    for byte in bytes.chunks(1) {
        write(byte);
        thread::sleep(Duration::from_millis(1));
    }
}
