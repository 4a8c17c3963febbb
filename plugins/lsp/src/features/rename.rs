//! `Rename`.

use apex_sdk::{Error, OverlayEvent, Result, overlays};
use lsp_types::request::{Rename, Request as _};

use super::context::{Context, Need, position_params, report};
use crate::edit::Transaction;
use crate::protocol::types::WorkspaceEdit;
use crate::tasks::{Events, Source};
use crate::text;

pub async fn run(context: &Context) -> Result {
    let Some(name) = new_name(context).await? else {
        return Ok(());
    };
    let server = context.server(Rename::METHOD).await?;
    let reply = context.ask(server, Rename::METHOD, Need::AllResults, |at| {
        let mut params = position_params(server, &context.document, at.q0);
        params["newName"] = name.as_str().into();
        params
    });
    let reply = reply.await?;
    let Some(edit) = server.parse::<Option<WorkspaceEdit>>(&reply.json)? else {
        return context.nothing("there is nothing to rename here");
    };
    let mut transaction = Transaction::new(reply.snapshot);
    transaction.new_name = Some(name);
    report(
        &context.call,
        &transaction.apply(edit.into_changes()).await?,
    )
}

/// Returns the argument, or asks for it. `None` means that the user cancelled.
async fn new_name(context: &Context) -> Result<Option<String>> {
    let (call, text) = (&context.call, context.base.text());
    if !call.arguments().is_empty() {
        return Ok(Some(call.arguments().into()));
    }
    if !call.is_interactive() {
        return Err(Error::failed("the new name is missing; use `Rename NEW`"));
    }
    let old = text
        .slice(text::word_at(text, call.body_selection.q0).range())
        .to_string();
    let prompt = overlays::prompt(call.call, "Rename to", &old)?;
    Ok(
        match Events::of(Source::Overlay(prompt)).next_overlay().await {
            OverlayEvent::Submitted(name) if !["", &old].contains(&name.trim()) => {
                Some(name.trim().into())
            }
            _ => None,
        },
    )
}
