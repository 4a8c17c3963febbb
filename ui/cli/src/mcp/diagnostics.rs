//! The `diagnostics` call: waits for the language servers, and says what they have not confirmed.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, Version};
use apex_replica::protocol::agent::Content;
use apex_replica::protocol::request::ToolRequest;
use apex_replica::replica::windows;
use serde_json::{Value, json};

use super::calls::{Diagnostics, Failure, warn};
use super::session::Session;
use super::{disk, lsp};

const DIAGNOSTIC_COUNT_MAX: usize = 200;
const WHAT: &str = "the diagnostics request";

type Buffers = BTreeMap<BufferId, String>;

pub(super) async fn run(session: &mut Session, call: &Diagnostics) -> Result<Value, Failure> {
    let wanted = match &call.path {
        Some(path) => Some(open_buffer(session, path).await?),
        None => None,
    };
    // A change to any open file can affect the diagnostics of another.
    let differences = disk::refresh(session, "").await?;
    let mut buffers = session.buffers().await?;
    buffers.retain(|id, _| {
        wanted.is_none_or(|wanted| wanted == *id)
            && windows::window_of_buffer(session.following.node(), *id).is_some()
            && !disk::is_gone(session, *id, differences.get(id).copied())
    });
    let before = versions(session, &buffers);
    let states = wait(session, &buffers).await?;
    let answer = session
        .following
        .ask_typed(WHAT, ToolRequest::diagnostics());
    let mut all = answer.await?;
    let after = versions(session, &buffers);
    buffers.retain(|id, _| after.contains_key(id));
    all.retain(|it| buffers.contains_key(&it.buffer));

    let doubt = |id: &BufferId| match states.get(&id.to_string()).map(String::as_str) {
        Some("current") if before.get(id) != after.get(id) => Some(reason("outdated")),
        Some("current") => None,
        state => Some(reason(state.unwrap_or_default())),
    };
    let shown = all.iter().take(DIAGNOSTIC_COUNT_MAX).map(|it| {
        json!({
            "path": buffers[&it.buffer],
            "line": it.line,
            "column": it.column,
            "severity": it.severity.name(),
            "message": it.message,
            "current": doubt(&it.buffer).is_none(),
        })
    });
    let mut result = json!({ "diagnostics": shown.collect::<Value>(), "total": all.len() });
    let unconfirmed = buffers
        .iter()
        .filter_map(|(id, path)| Some(json!({ "path": path, "reason": doubt(id)? })));
    let unconfirmed = Vec::from_iter(unconfirmed.take(DIAGNOSTIC_COUNT_MAX));
    result["current"] = unconfirmed.is_empty().into();
    if !unconfirmed.is_empty() {
        result["unconfirmed"] = unconfirmed.into();
        let warning = "the diagnostics of the files in `unconfirmed` may be missing or out of date";
        warn(&mut result, warning.into());
    }
    if buffers.is_empty() {
        let warning = "no file is open, and only open files have diagnostics";
        warn(&mut result, warning.into());
    }
    for (id, path) in &buffers {
        disk::warn_about(&mut result, path, differences.get(id).copied());
    }
    Ok(result)
}

async fn open_buffer(session: &mut Session, path: &str) -> Result<BufferId, Failure> {
    match disk::existing_file(session, path).await?.0.content {
        Content::Open(id) if windows::window_of_buffer(session.following.node(), id).is_some() => {
            Ok(id)
        }
        _ => Err(Failure::Invalid(format!(
            "{path} is not open, and only open files have diagnostics; open it with `show` if you \
             have that call, or ask the user to"
        ))),
    }
}

fn versions(session: &Session, buffers: &Buffers) -> BTreeMap<BufferId, Version> {
    let version = |id: &BufferId| Some((*id, session.buffer(*id).ok()?.version()));
    buffers.keys().filter_map(version).collect()
}

/// Runs `Diagnostics --wait`, and returns the state that it prints for each buffer id.
async fn wait(
    session: &mut Session,
    buffers: &Buffers,
) -> Result<BTreeMap<String, String>, Failure> {
    let mut by_tool: BTreeMap<Option<String>, Vec<BufferId>> = BTreeMap::new();
    for &id in buffers.keys() {
        let tool = lsp::provider(session.following.node().state(), id);
        by_tool.entry(tool.map(String::from)).or_default().push(id);
    }

    let mut states = BTreeMap::new();
    for served in by_tool.values() {
        let node = session.following.node();
        let ids = served.iter().map(BufferId::to_string);
        let window = served
            .iter()
            .find_map(|id| windows::window_of_buffer(node, *id));
        let Some(window) = window.filter(|it| lsp::provides(session, *it, "Diagnostics")) else {
            states.extend(ids.map(|id| (id, "none".into())));
            continue;
        };

        let text = format!("Diagnostics --wait {}", Vec::from_iter(ids).join(" "));
        let output = lsp::run(session, window, text).await?;
        let lines = output.lines().filter_map(|line| line.split_once(' '));
        states.extend(lines.map(|(id, state)| (id.into(), state.into())));
    }
    Ok(states)
}

fn reason(state: &str) -> &'static str {
    match state {
        "starting" => "its language server is starting; call `diagnostics` again",
        "busy" => "its language server is busy; call `diagnostics` again",
        "outdated" => {
            "its language server has not reported on the current text; call `diagnostics` once \
             more. Some servers report only changes, or only after `save`"
        }
        "failed" => "its language server has stopped or failed; ask the user to restart it",
        "none" => "no language server checks this file; only the user can set one up",
        _ => "its language server could not be asked; call `diagnostics` once more",
    }
}
