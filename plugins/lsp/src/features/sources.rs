//! Shows the documents that a server names, including sources that only the server can supply,
//! such as a class in a jar.

use apex_sdk::proposals::{Board, Change};
use apex_sdk::{BufferId, Level, Result, session};
use lsp_types::Position;
use percent_encoding::percent_decode_str;
use ropey::Rope;
use serde_json::{Value, json};

use super::context::{Context, notice};
use super::places::{Locator, choose, picker};
use crate::markup::{clip, one_line};
use crate::protocol::types::Location;
use crate::protocol::uri;
use crate::server::Server;
use crate::{tasks, text};

const STANDARD: &str = "workspace/textDocumentContent";
const CHOICE_COUNT_MAX: usize = 500;

/// Handles `window/showDocument`. A web address is only shown, as the user has not asked for it.
pub async fn show_document(server: &Server, params: &Value) -> Result {
    let uri = params["uri"].as_str().unwrap_or_default();
    let at = serde_json::from_value::<Position>(params["selection"]["start"].clone()).ok();
    match (uri::to_path(uri), at) {
        (Some(path), Some(at)) => Locator::new(server).place(&path, at).open().await,
        (Some(path), None) => tasks::propose(&[Change::Open(path)]).await.map(drop),
        (None, _) if params["external"] == true || uri.starts_with("http") => {
            server.log.borrow_mut().add(uri);
            notice(
                Level::Warning,
                &format!("see {uri} [{}]", server.config.name),
            )
        }
        (None, _) => open(server, uri, at.unwrap_or_default()).await.map(drop),
    }
}

/// Opens one of some locations that are not in files. A script gets the first.
pub(super) async fn visit(context: &Context, server: &Server, found: &[Location]) -> Result {
    let call = &context.call;
    let mut index = 0;
    if found.len() > 1 && call.is_interactive() {
        let label = |it: &Location| {
            format!(
                "{}:{}",
                file_name(&it.uri),
                u64::from(it.range.start.line) + 1
            )
        };
        let labels = Vec::from_iter(found.iter().take(CHOICE_COUNT_MAX).map(label));
        match choose(call, &picker(call, context.project()).title, &labels).await? {
            Some(chosen) => index = chosen,
            None => return Ok(()),
        }
    }
    let place = open(server, &found[index].uri, found[index].range.start).await?;
    if call.is_interactive() {
        return Ok(());
    }
    call.print(&place)
}

/// Shows a source in a scratch window. Returns the line that describes the place to a script.
async fn open(server: &Server, uri: &str, at: Position) -> Result<String> {
    let text = fetch(server, uri).await?;
    let rope = Rope::from(text.as_str());
    let name = window_name(server, uri);
    server.sources.borrow_mut().insert(name.clone(), uri.into());
    let board = Board {
        name: name.clone(),
        text,
        column: 0,
    };
    tasks::propose(&[Change::Board(board)]).await?;
    let buffer =
        buffer_named(&name).ok_or_else(|| server.error("the source's window was closed"))?;
    let offset = server.encoding().offset(&rope, at);
    tasks::propose(&[Change::Show((buffer, format!("#{offset}")))]).await?;
    let line = rope.char_to_line(offset);
    let column = offset - rope.line_to_char(line);
    let code = text::line(&rope, at.line)
        .map(String::from)
        .unwrap_or_default();
    Ok(format!(
        "{name}:{}:{}: {}\n",
        line + 1,
        column + 1,
        one_line(&code)
    ))
}

/// Most servers predate the standard request, and have their own.
async fn fetch(server: &Server, uri: &str) -> Result<String> {
    let plain = json!({"uri": uri});
    let (method, params) = match uri.split(':').next().unwrap_or_default() {
        _ if server.supports(STANDARD) => (STANDARD, plain),
        "csharp" => ("csharp/metadata", json!({"textDocument": plain})),
        "deno" => ("deno/virtualTextDocument", json!({"textDocument": plain})),
        "jar" | "zipfile" => ("clojure/dependencyContents", plain),
        "jdt" => ("java/classFileContents", plain),
        "kls" => ("kotlin/jarClassContents", plain),
        _ => return Err(server.error("the result is not in a local file")),
    };
    let reply: Value = server.parse(&server.request(method, params).await?)?;
    let text = [&reply, &reply["text"], &reply["source"]]
        .into_iter()
        .find_map(Value::as_str);
    let text = text.filter(|text| !text.is_empty()).map(String::from);
    text.ok_or_else(|| server.error(&format!("has no source for {}", file_name(uri))))
}

/// The name ends like a file's, which gives the window its language.
fn window_name(server: &Server, uri: &str) -> String {
    let sources = server.sources.borrow();
    let file = file_name(uri);
    let mut name = format!("{}/+Source-{file}", server.project);
    let mut number = 1;
    while sources.get(&name).is_some_and(|other| other != uri) {
        number += 1;
        name = format!("{}/+Source{number}-{file}", server.project);
    }
    name
}

fn file_name(uri: &str) -> String {
    let path = percent_decode_str(uri.split(['?', '#']).next().unwrap_or(uri)).decode_utf8_lossy();
    let last = clip(path.rsplit(['/', ':']).next().unwrap_or_default(), 100);
    let name = last.replace(|c: char| !c.is_alphanumeric() && c != '.' && c != '-', "_");
    match name.strip_suffix(".class") {
        Some(class) => format!("{class}.java"),
        None => name,
    }
}

fn buffer_named(name: &str) -> Option<BufferId> {
    session::buffers()
        .into_iter()
        .find(|it| it.name == name)
        .map(|it| it.id)
}
