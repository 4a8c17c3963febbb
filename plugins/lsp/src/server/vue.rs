//! Vue's server leaves scripts to TypeScript's. That one needs a plugin from Vue's package, and
//! the client must carry requests from one to the other.

use std::path::Path;
use std::rc::Rc;

use apex_sdk::program::Program;
use apex_sdk::{files, programs};
use lsp_types::notification::Notification;
use lsp_types::request::{ExecuteCommand, Request as _};
use serde_json::{Value, json};

use super::Server;
use crate::config::{TYPESCRIPT, VUE};

const PLUGIN: &str = "@vue/typescript-plugin";

enum Response {}

impl Notification for Response {
    type Params = Value;
    const METHOD: &str = "tsserver/response";
}

/// Adds the plugin to the options of TypeScript's server, if Vue's is installed.
pub(super) async fn add_plugin(server: &Server, options: &mut Value) {
    let mut plugins = options["plugins"].as_array().cloned().unwrap_or_default();
    let is_wanted = server.config.program() == TYPESCRIPT
        && options.is_object()
        && plugins.iter().all(|it| it["name"] != PLUGIN);
    if !is_wanted {
        return;
    }
    if let Some(location) = locate(server).await {
        plugins.push(json!({"name": PLUGIN, "location": location, "languages": ["vue"]}));
        options["plugins"] = plugins.into();
    }
}

/// Returns a real path in the package of Vue's server, from which the plugin can be resolved.
async fn locate(server: &Server) -> Option<String> {
    let root = &server.root;
    if !programs::is_installed(&[VUE.into(), "--stdio".into()], root).ok()? {
        return None;
    }
    let directories = Path::new(root)
        .ancestors()
        .take_while(|it| it.starts_with(&server.project));
    let mut packages =
        directories.map(|it| format!("{}/node_modules/@vue/language-server", it.display()));
    let path = match packages.find(|it| matches!(files::kind(it), Ok(1..))) {
        Some(own) => own,
        None => output(&["which", VUE], root).await?,
    };
    output(&["realpath", &path], root).await
}

async fn output(command: &[&str], directory: &str) -> Option<String> {
    Program::new(command, directory).text().await.ok()
}

/// Answers `[id, command, arguments]`, with null after a failure, because Vue would wait for ever.
pub async fn relay(vue: &Server, servers: &[Rc<Server>], request: &Value) {
    let file = request[2]["file"]
        .as_str()
        .or(request[2][0].as_str())
        .unwrap_or_default();
    let peers = servers
        .iter()
        .filter(|it| it.config.program() == TYPESCRIPT && it.project == vue.project);
    let reply = async {
        let peer = peers.max_by_key(|it| it.document(file).is_some())?;
        peer.ready().await.ok()?;
        let arguments = [&request[1], &request[2]];
        let params = json!({"command": "typescript.tsserverRequest", "arguments": arguments});
        let json = peer.request(ExecuteCommand::METHOD, params).await.ok()?;
        peer.parse::<Value>(&json).ok()
    };
    let reply = reply.await.unwrap_or_default();
    vue.connection
        .notify::<Response>(json!([[request[0], reply["body"]]]));
}
