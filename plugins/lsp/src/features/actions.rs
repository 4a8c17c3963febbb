//! `Actions`: the fixes and refactorings for the selection.

use std::rc::Rc;

use apex_sdk::{Error, Level, Result, Span, ask};
use futures::future::join_all;
use lsp_types::request::{
    CodeActionRequest, CodeActionResolveRequest, ExecuteCommand, Request as _,
};
use lsp_types::{CodeActionKind, CodeActionTriggerKind};
use serde_json::value::to_raw_value;
use serde_json::{Value, json};

use super::context::{Context, Need, notice, report};
use super::rename;
use crate::document::Document;
use crate::edit::{Snapshot, Transaction};
use crate::markup::one_line;
use crate::protocol::types::WorkspaceEdit;
use crate::server::{RunningCommand, Server};

const METHOD: &str = CodeActionRequest::METHOD;
const ACTION_COUNT_MAX: usize = 500;

struct Action<'a> {
    server: &'a Server,
    snapshot: Rc<Snapshot>,
    title: String,
    /// A `CodeAction` or a `Command`. It goes back to the server with any fields unknown here.
    body: Value,
}

pub async fn run(context: &Context) -> Result {
    context.server(METHOD).await?;
    let (mut actions, mut failure) = (Vec::new(), None);
    for result in join_all(context.servers.iter().map(|server| fetch(context, server))).await {
        match result {
            Ok(found) => actions.extend(found),
            Err(error) => failure = Some(error),
        }
    }
    if actions.is_empty() {
        return failure.map_or_else(|| context.nothing("no quick fix or refactoring here"), Err);
    }
    actions.sort_by_key(|action| rank(&action.body));

    let is_interactive = context.call.is_interactive();
    let gap = failure.map(|error| format!("incomplete: {}", error.message));
    if let Some(gap) = gap.as_ref().filter(|_| is_interactive) {
        notice(Level::Warning, gap)?;
    }
    match (choose(context, &actions).await?, gap) {
        (Some(action), _) => {
            let before = context.document.current();
            report(&context.call, &apply(context, action).await?)?;

            let kind = action.body["kind"].as_str().unwrap_or_default();
            if is_interactive && kind.starts_with(CodeActionKind::REFACTOR_EXTRACT.as_str()) {
                rename::offer_for_new_name(context, before.text()).await?;
            }
            Ok(())
        }
        (None, Some(gap)) if !is_interactive => Err(Error::failed(gap)),
        (None, _) => Ok(()),
    }
}

async fn fetch<'a>(context: &Context, server: &'a Server) -> Result<Vec<Action<'a>>> {
    let document = &context.document;
    if server.options(METHOD, document).is_none() {
        return Ok(Vec::new());
    }
    let params = |at: Span| {
        let range = server.encoding().range(document.current().text(), at);
        let diagnostics = server.diagnostics.borrow();
        let nearby = diagnostics
            .of(&document.file.path)
            .flat_map(|report| &report.items)
            .filter(|item| item.range.start.line <= range.end.line)
            .filter(|item| item.range.end.line >= range.start.line)
            .filter_map(|item| server.parse::<Value>(&item.original).ok());
        let nearby = Vec::from_iter(nearby);
        json!({
            "textDocument": document.identifier(),
            "range": range,
            "context": {"diagnostics": nearby, "triggerKind": CodeActionTriggerKind::INVOKED},
        })
    };
    let reply = context.ask(server, METHOD, Need::AnyResult, params).await?;
    let bodies: Option<Vec<Value>> = server.parse(&reply.json)?;
    let snapshot = Rc::new(reply.snapshot);
    let enabled = bodies
        .into_iter()
        .flatten()
        .filter(|body| body["disabled"].is_null());
    let actions = enabled.take(ACTION_COUNT_MAX).filter_map(|body| {
        let title = one_line(body["title"].as_str()?);
        Some(Action {
            server,
            snapshot: Rc::clone(&snapshot),
            title,
            body: with_edit(body),
        })
    });
    Ok(actions.collect())
}

/// Turns a command that is meant for the server's extension for VS Code into the edit in it.
fn with_edit(mut action: Value) -> Value {
    let is_bare = action["command"].is_string();
    let command = if is_bare { &action } else { &action["command"] };
    let arguments = &command["arguments"];
    let edit = match command["command"].as_str() {
        Some("_css.applyCodeAction") => json!({"documentChanges": [{
            "textDocument": {"uri": arguments[0], "version": arguments[1]},
            "edits": arguments[2],
        }]}),
        Some("java.apply.workspaceEdit") => arguments[0].clone(),
        _ => return action,
    };

    action["edit"] = edit;
    action["command"] = Value::Null;
    action
}

/// Finds the action that the argument names. Without one, asks the user or prints the list.
async fn choose<'a>(
    context: &Context,
    actions: &'a [Action<'a>],
) -> Result<Option<&'a Action<'a>>> {
    let (call, mut numbered) = (&context.call, actions.iter().zip(1_usize..));
    let wanted = call.arguments();
    if !wanted.is_empty() {
        let found = numbered.find(|(action, n)| action.title == wanted || wanted.parse() == Ok(*n));
        let unknown = || Error::failed(format!("no action {wanted:?} here; `Actions` lists them"));
        return Ok(Some(found.ok_or_else(unknown)?.0));
    }
    if !call.is_interactive() {
        let lines = numbered.map(|(action, number)| format!("{number}\t{}\n", action.title));
        return call.print(&String::from_iter(lines)).map(|()| None);
    }
    let items = actions.iter().map(|action| {
        let kind = action.body["kind"].as_str().unwrap_or_default();
        ask::item(&action.title, kind_in_words(kind))
    });
    let index = ask::pick(call, "Quick fix", &Vec::from_iter(items)).await?;
    Ok(index.map(|index| &actions[index]))
}

async fn apply(context: &Context, action: &Action<'_>) -> Result<String> {
    let (server, document) = (action.server, &context.document);
    let (mut body, mut snapshot) = (action.body.clone(), Snapshot::clone(&action.snapshot));
    if body["edit"].is_null() {
        // The server will compute the edit from positions that it stored in the action.
        let listed = snapshot.documents.get(&document.file.path);
        if listed.is_none_or(|(_, text)| text.version() != document.version()) {
            return Err(Error::failed(
                "nothing was changed: the action is out of date; try again",
            ));
        }
        if body["command"].is_string() {
            return execute(server, &body, &action.title).await;
        }
        if server
            .options(METHOD, document)
            .is_some_and(|options| options["resolveProvider"] == true)
        {
            snapshot = server.snapshot();
            body = server.parse(
                &server
                    .request(CodeActionResolveRequest::METHOD, body)
                    .await?,
            )?;
        }
    }
    let edit = edit_of(server, &body)?;
    let has_edit = edit.is_some();
    let summary = Transaction::new(snapshot)
        .apply(edit.unwrap_or_default().into_changes())
        .await?;
    let command = &body["command"];
    let options = server
        .options(ExecuteCommand::METHOD, document)
        .unwrap_or_default();
    let is_known = options["commands"]
        .as_array()
        .is_some_and(|all| all.contains(&command["command"]));
    // An unknown command after an edit is meant for another editor's UI.
    if command.is_null() || (has_edit && !is_known) {
        return Ok(summary);
    }
    execute(
        server,
        command,
        if has_edit { &summary } else { &action.title },
    )
    .await
}

/// Applies and saves a server's action of one kind for a whole file. Returns false if the user has
/// typed meanwhile.
pub(super) async fn apply_on_put(server: &Server, document: &Document, kind: &str) -> Result<bool> {
    let Some(options) = server.options(METHOD, document) else {
        return Ok(true);
    };
    let base = document.current();
    let mut transaction = Transaction::new(server.snapshot());
    transaction.saves = true;
    let all = (0..base.text().len_chars()).into();
    let trigger = CodeActionTriggerKind::AUTOMATIC;
    let params = json!({
        "textDocument": document.identifier(),
        "range": server.encoding().range(base.text(), all),
        "context": {"diagnostics": [], "only": [kind], "triggerKind": trigger},
    });
    let bodies: Option<Vec<Value>> = server.parse(&server.request(METHOD, params).await?)?;
    // Some servers ignore `only`.
    let is_wanted = |body: &Value| {
        let rest = body["kind"].as_str().and_then(|it| it.strip_prefix(kind));
        body["disabled"].is_null() && rest.is_some_and(|it| it.is_empty() || it.starts_with('.'))
    };
    let mut body = bodies
        .into_iter()
        .flatten()
        .find(is_wanted)
        .unwrap_or_default();
    if body.is_object() && body["edit"].is_null() && options["resolveProvider"] == true {
        body = server.parse(
            &server
                .request(CodeActionResolveRequest::METHOD, body)
                .await?,
        )?;
    }
    if document.version() != base.version() {
        return Ok(false);
    }
    let edit = edit_of(server, &body)?;
    if let Some(edit) = edit {
        let changes = edit.into_changes();
        if changes
            .iter()
            .any(|it| it.path().as_ref() != Some(&document.file.path))
        {
            return Err(server.error(&format!("{kind} would change other files")));
        }
        transaction.apply(changes).await?;
    } else if body["command"].is_object() {
        execute(server, &body["command"], "").await?;
    }
    Ok(document.version() <= base.version() + 1)
}

/// Runs a command in the server. Returns the summary of its edits, or else `summary`.
pub(super) async fn execute(server: &Server, command: &Value, summary: &str) -> Result<String> {
    let running = Rc::new(RunningCommand {
        snapshot: Some(server.snapshot()).into(),
        outcome: Ok(summary.to_owned()).into(),
    });
    server.running_command.replace(Rc::downgrade(&running));
    let arguments = command["arguments"].as_array().cloned().unwrap_or_default();
    let params = json!({"command": command["command"], "arguments": arguments});
    let reply = server.request(ExecuteCommand::METHOD, params).await;
    let summary = running.outcome.borrow().clone()?;
    let has_edited = running.snapshot.borrow().is_none();
    match reply {
        Ok(_) => Ok(summary),
        Err(error) if has_edited => {
            Err(Error::failed(format!("{summary}, then {}", error.message)))
        }
        Err(error) => Err(error),
    }
}

fn edit_of(server: &Server, action: &Value) -> Result<Option<WorkspaceEdit>> {
    let json = to_raw_value(&action["edit"]).map_err(|error| server.invalid(&error))?;
    server.parse(&json)
}

/// Orders the preferred actions first, then fixes, refactorings, and actions on the whole source.
fn rank(action: &Value) -> (bool, u8) {
    let kind = action["kind"].as_str().unwrap_or_default();
    let group = match kind.split('.').next() {
        Some("quickfix") => 0,
        Some("refactor" | "") => 1,
        _ => 2,
    };
    (action["isPreferred"] != true, group)
}

fn kind_in_words(kind: &str) -> &'static str {
    match kind.split('.').next() {
        Some("quickfix") => "fix",
        Some("refactor") => "refactoring",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fixes_come_before_refactorings_and_those_before_source_actions() {
        let mut kinds = ["source.assembly", "refactor.extract", "quickfix.import"];
        kinds.sort_by_key(|kind| rank(&json!({"kind": kind})));
        assert_eq!(
            kinds,
            ["quickfix.import", "refactor.extract", "source.assembly"]
        );
    }
}
