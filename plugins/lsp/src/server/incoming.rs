//! Handles the requests and notifications that a server sends.

use std::rc::Rc;
use std::time::Duration;

use lsp_types::notification::{
    Cancel, LogMessage, Notification as _, Progress, PublishDiagnostics, ShowMessage,
};
use lsp_types::request::{
    ApplyWorkspaceEdit, CodeLensRefresh, InlayHintRefreshRequest, RegisterCapability, Request as _,
    ShowDocument, ShowMessageRequest, UnregisterCapability, WorkDoneProgressCreate,
    WorkspaceConfiguration, WorkspaceDiagnosticRefresh, WorkspaceFoldersRequest,
};
use lsp_types::{MessageType, RegistrationParams, ShowMessageParams, UnregistrationParams};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::activity::Failure;
use super::diagnostics::Delivery;
use super::questions::{self, Question};
use super::{Forwarded, Server, Status, settings};
use crate::edit::Transaction;
use crate::protocol::message::{
    INVALID_PARAMS, List, METHOD_NOT_FOUND, Message, ResponseError, parse,
};
use crate::protocol::types::{NamedVersion, WorkspaceEdit};
use crate::protocol::uri;
use crate::tasks;

#[derive(Deserialize)]
struct Published<'a> {
    uri: String,
    #[serde(default)]
    version: NamedVersion,
    #[serde(borrow)]
    diagnostics: Option<List<&'a RawValue>>,
}

#[derive(Deserialize)]
struct ApplyEdit {
    edit: WorkspaceEdit,
}

pub fn handle(server: &Rc<Server>, message: Message) {
    let Some(method) = &message.method else {
        return server.connection.receive(message);
    };
    if matches!(server.status(), Status::Down(_)) {
        return;
    }
    let result = match &message.id {
        Some(id) => request(server, id, method, &message.params),
        None => notification(server, method, &message.params),
    };
    if let Err(error) = result {
        server.warn("protocol", &format!("sent an invalid {method}: {error}"));
        if let Some(id) = &message.id {
            let error = ResponseError {
                code: INVALID_PARAMS,
                message: error.to_string(),
            };
            server.connection.respond(id, Err(error));
        }
    }
}

fn notification(server: &Rc<Server>, method: &str, params: &RawValue) -> serde_json::Result<()> {
    match method {
        PublishDiagnostics::METHOD => {
            let published: Published<'_> = serde_json::from_str(params.get())?;
            if let Some(path) = uri::to_path(&published.uri) {
                let list = published.diagnostics.unwrap_or_default();
                server.set_diagnostics(&path, Delivery::Push, published.version.known(), &list);
            }
        }
        Progress::METHOD => {
            let change = server.progress.borrow_mut().update(&parse(params)?);
            match change {
                Some(Failure::Began(text)) => server.warn(&text, &text),
                Some(Failure::Ended(text)) => server.log.borrow_mut().withdraw(&text),
                None => {}
            }
        }
        LogMessage::METHOD | ShowMessage::METHOD | ShowMessageRequest::METHOD => {
            let ShowMessageParams { typ, message } = parse(params)?;
            let is_problem = matches!(typ, MessageType::ERROR | MessageType::WARNING);
            if is_problem && method != LogMessage::METHOD {
                server.warn(&message, &message);
            } else {
                server.log.borrow_mut().add(&message);
            }
        }
        Cancel::METHOD => {
            let params: Value = parse(params)?;
            let question = server
                .questions
                .borrow()
                .iter()
                .find(|it| it.id == params["id"])
                .cloned();
            if let Some(question) = question {
                tasks::logged(server.answer(&question, Value::Null));
            }
        }
        "tsserver/request" => {
            let requests = parse::<Vec<Value>>(params)?.into_iter();
            server
                .forwarded
                .borrow_mut()
                .extend(requests.map(Forwarded::TypeScript));
        }
        "experimental/serverStatus" => {
            let status: Value = parse(params)?;
            server.progress.borrow_mut().is_quiescent = status["quiescent"].as_bool();
            match status["message"].as_str() {
                Some(message) if status["health"] == "error" => server.warn("health", message),
                message => server.log.borrow_mut().add(message.unwrap_or_default()),
            }
            server.schedule_pull(None);
        }
        _ => {}
    }
    Ok(())
}

fn request(
    server: &Rc<Server>,
    id: &Value,
    method: &str,
    params: &RawValue,
) -> serde_json::Result<()> {
    let mut result = Ok(Value::Null);
    match method {
        ApplyWorkspaceEdit::METHOD => {
            apply_edit(
                Rc::clone(server),
                id.clone(),
                parse::<ApplyEdit>(params)?.edit,
            );
            return Ok(());
        }
        WorkspaceConfiguration::METHOD => {
            let params: Value = parse(params)?;
            let items = params["items"].as_array().into_iter().flatten();
            result = Ok(items.map(|item| settings::answer(server, item)).collect());
        }
        RegisterCapability::METHOD => {
            for registration in parse::<RegistrationParams>(params)?.registrations {
                server
                    .capabilities
                    .borrow_mut()
                    .register(registration, &server.project);
            }
            // The workspace has had its turn in this call.
            server.has_new_interests.set(true);
            tasks::call_after(Duration::ZERO);
            server.schedule_pull(None);
        }
        UnregisterCapability::METHOD => {
            for removed in parse::<UnregistrationParams>(params)?.unregisterations {
                server
                    .capabilities
                    .borrow_mut()
                    .unregister(&removed.id, &removed.method);
            }
        }
        WorkspaceFoldersRequest::METHOD => result = Ok(server.folders.borrow().describe()),
        WorkspaceDiagnosticRefresh::METHOD => server.schedule_pull(None),
        InlayHintRefreshRequest::METHOD | CodeLensRefresh::METHOD => {
            server.hint_refresh_count.update(|count| count + 1);
        }
        ShowMessageRequest::METHOD => {
            if server.questions.borrow().len() < questions::COUNT_MAX {
                let question = Question::new(&server.config.name, id, &parse(params)?);
                if let Some(question) = question {
                    server.questions.borrow_mut().push(Rc::new(question));
                    return Ok(());
                }
            }
            notification(server, method, params)?;
        }
        ShowDocument::METHOD => {
            let request = Forwarded::ShowDocument {
                id: id.clone(),
                params: parse(params)?,
            };
            server.forwarded.borrow_mut().push(request);
            return Ok(());
        }
        WorkDoneProgressCreate::METHOD => {}
        // Some servers send these without being invited, and exit if they get an error.
        _ if method.starts_with("workspace/") && method.ends_with("/refresh") => {}
        // An offer to rename what was just extracted. Refusing it would fail the refactoring.
        "_typescript.rename" => {}
        "eslint/noLibrary" => server.warn(
            method,
            "eslint is not installed in the project; run `npm install`",
        ),
        "eslint/noConfig" | "eslint/probeFailed" => server.log.borrow_mut().add(method),
        "eslint/openDoc" => {
            let params = json!({"uri": parse::<Value>(params)?["url"]});
            server.forwarded.borrow_mut().push(Forwarded::ShowDocument {
                id: id.clone(),
                params,
            });
            return Ok(());
        }
        _ => {
            let message = format!("{method} is not supported");
            server.log.borrow_mut().add(&message);
            result = Err(ResponseError {
                code: METHOD_NOT_FOUND,
                message,
            });
        }
    }
    server.connection.respond(id, result);
    Ok(())
}

fn apply_edit(server: Rc<Server>, id: Value, edit: WorkspaceEdit) {
    let command = server.running_command.borrow().upgrade();
    // A command's later edits build on its first one.
    let snapshot = command.as_ref().and_then(|command| command.snapshot.take());
    let transaction = Transaction::new(snapshot.unwrap_or_else(|| server.snapshot()));
    tasks::spawn(async move {
        let outcome = transaction.apply(edit.into_changes()).await;
        let result = match &outcome {
            Ok(_) => json!({"applied": true}),
            Err(error) => json!({"applied": false, "failureReason": error.message}),
        };
        server.connection.respond(&id, Ok(result));
        match (command, outcome) {
            (Some(command), outcome) if Rc::strong_count(&command) > 1 => {
                command
                    .outcome
                    .replace_with(|earlier| earlier.clone().and(outcome))
                    .ok();
            }
            (_, Ok(summary)) => server.log.borrow_mut().add(&summary),
            (_, Err(error)) => server.warn(&error.message, &error.message),
        }
        Ok(())
    });
}
