//! Tells `apex doctor` how to start each server, and judges the answer to `initialize`.

use apex_sdk::frame::{self, Decoder, Frame};
use apex_sdk::{Error, Result};
use lsp_types::request::{Initialize, Request as _};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::config::ServerConfig;
use crate::protocol::{capabilities, uri};
use crate::workspace::Definitions;

pub const SERVICE: &str = "doctor";
pub const READER: &str = "doctor-output";

const REQUEST_ID: u32 = 1;
/// The key under which the project's tables are applied. There is only one project.
const PROJECT: &str = "";

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Request {
    empty_directory: String,
    project_servers: String,
}

#[derive(Deserialize)]
struct Printed {
    output: String,
}

/// Answers [`SERVICE`].
pub fn checks(request: &str) -> Result<String> {
    let request: Request = parse(request)?;
    let mut definitions = Definitions::default();
    definitions.read_packages();
    definitions.update(PROJECT, &request.project_servers);

    let answer = match definitions.reload().and_then(|_| definitions.of(PROJECT)) {
        Ok(servers) => {
            let enabled = servers.iter().filter(|server| server.enabled);
            let checks = enabled.map(|server| check(server, &request.empty_directory));
            json!({"checks": Vec::from_iter(checks)})
        }
        Err(error) => json!({"mistake": error.message}),
    };
    Ok(answer.to_string())
}

/// Answers [`READER`].
pub fn read(request: &str) -> Result<String> {
    let Printed { output } = parse(request)?;
    Ok(judge(&output).to_string())
}

fn check(server: &ServerConfig, workspace: &str) -> Value {
    let seconds = server.timeout_seconds;
    let own_test = server.check.split_first().map(|(program, arguments)| {
        json!({"program": program, "arguments": arguments, "seconds": seconds})
    });
    let handshake = json!({
        "arguments": server.command[1..],
        "seconds": seconds,
        "input": initialize(server, workspace),
        "reader": READER,
    });

    let need = if server.is_original() || server.is_customized {
        "expected"
    } else if server.tentative {
        "tentative"
    } else {
        "optional"
    };
    json!({
        "name": server.name,
        "programs": [server.command[0]],
        "install": server.install,
        "need": need,
        "trials": Vec::from_iter(own_test.into_iter().chain([handshake])),
    })
}

fn initialize(server: &ServerConfig, workspace: &str) -> String {
    let uri = uri::from_path(workspace);
    let mut params = json!({
        "processId": null,
        "rootUri": uri,
        "workspaceFolders": [{"uri": uri, "name": "doctor"}],
        "capabilities": serde_json::from_str::<Value>(capabilities::CLIENT).ok(),
    });
    if !server.initialization_options.is_null() {
        params["initializationOptions"] = server.initialization_options.clone();
    }
    encode(json!({"id": REQUEST_ID, "method": Initialize::METHOD, "params": params}))
}

/// Returns the verdict if the output has the server's answer, and else the replies to its requests.
fn judge(output: &str) -> Value {
    let (mut decoder, mut rest) = (Decoder::default(), output.as_bytes());
    let mut replies = String::new();
    while let Some(frame) = decoder.next(&mut rest) {
        let message = match frame {
            Frame::Message(body) => serde_json::from_slice::<Value>(&body).ok(),
            Frame::TooLarge(_) | Frame::BadHeader(_) => None,
        };
        let Some(message) = message else {
            let problem = "does not run: its output is not the language server protocol";
            return json!({"problem": problem});
        };

        match (message.get("method"), message.get("id")) {
            (None, Some(id)) if *id == REQUEST_ID => return verdict(&message),
            (Some(_), Some(id)) => replies += &encode(json!({"id": id, "result": null})),
            _ => {}
        }
    }
    json!({"input": replies})
}

fn verdict(answer: &Value) -> Value {
    if answer["result"]["capabilities"].is_object() {
        return json!({"works": true});
    }

    let message = answer["error"]["message"].as_str().unwrap_or_default();
    let cause = message.trim_start().lines().next();
    json!({"problem": format!("refuses to start: {}", cause.unwrap_or("its answer is invalid"))})
}

fn encode(mut message: Value) -> String {
    message["jsonrpc"] = "2.0".into();
    String::from_utf8_lossy(&frame::encode(&message.to_string())).into_owned()
}

fn parse<T: DeserializeOwned>(request: &str) -> Result<T> {
    let invalid = |error| Error::failed(format!("the request is invalid: {error}"));
    serde_json::from_str(request).map_err(invalid)
}
