//! `Rename`, and the offer to rename what a refactoring has extracted.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{Call, Error, ErrorKind, Result, Span, ask};
use lsp_types::PrepareRenameResponse;
use lsp_types::request::{PrepareRenameRequest, Rename, Request as _};
use ropey::Rope;

use super::context::{Context, Need, position_params, report};
use super::moves;
use crate::document::Document;
use crate::edit::{Renaming, Snapshot, Transaction};
use crate::protocol::types::WorkspaceEdit;
use crate::server::Server;
use crate::tasks;
use crate::text;
use crate::workspace::Served;

const NOTHING: &str = "there is nothing to rename here";
/// Keys wait for the prompt, so it opens without the answer of a slower server.
const PREPARE_WAIT: Duration = Duration::from_secs(3);

pub async fn run(context: &Context) -> Result {
    let Some(name) = new_name(context).await? else {
        return Ok(());
    };
    let server = context.server(Rename::METHOD).await?;
    let cursor = Cell::new(0);
    let reply = context.ask(server, Rename::METHOD, Need::AllResults, |at| {
        cursor.set(at.q0);
        let mut params = position_params(server, &context.document, at.q0);
        params["newName"] = name.as_str().into();
        params
    });
    let reply = reply.await?;
    let Some(edit) = server.parse::<Option<WorkspaceEdit>>(&reply.json)? else {
        return context.nothing(NOTHING);
    };
    let renaming = describe(
        server,
        &context.document,
        &reply.snapshot,
        cursor.get(),
        &name,
    )
    .await?;
    let completed = moves::add_imports(context, server, reply.snapshot, edit.into_changes());
    let (snapshot, changes) = completed.await?;
    let moved = moves::moves_in(&changes, &server.project);
    let mut transaction = Transaction::new(snapshot);
    transaction.renaming = Some(renaming);
    let summary = transaction.apply(changes).await?;
    moved.iter().for_each(|moved| server.report_move(moved));
    report(&context.call, &summary)
}

/// Asks for a better name than the one that a server has made up since the text was `before`.
pub(super) async fn offer_for_new_name(context: &Context, before: &Rope) -> Result {
    let Some(at) = text::new_name(before, context.document.current().text()) else {
        return Ok(());
    };
    if context.server(Rename::METHOD).await.is_err() {
        return Ok(());
    }

    let call = Call {
        text: "Rename".into(),
        argument: String::new(),
        body_selection: at,
        ..context.call.clone()
    };
    let served = Served {
        document: Rc::clone(&context.document),
        servers: context.servers.clone(),
    };
    run(&Context::new(call, served)).await
}

/// Finds out which name was at the cursor, so that the server's edits can be checked.
pub(super) async fn describe(
    server: &Server,
    document: &Document,
    snapshot: &Snapshot,
    cursor: u64,
    new_name: &str,
) -> Result<Renaming> {
    let path = &document.file.path;
    let closed = || Error::failed("nothing was changed: the file was closed meanwhile");
    let (_, base) = snapshot.documents.get(path).ok_or_else(closed)?;
    let text = base.text();

    // The name may have several words, or follow a keyword at the cursor.
    let options = server.options(Rename::METHOD, document).unwrap_or_default();
    let mut answer = None;
    if options["prepareProvider"] == true && document.version() == base.version() {
        let params = position_params(server, document, cursor);
        let reply = server.request(PrepareRenameRequest::METHOD, params).await;
        answer = reply.and_then(|json| server.parse(&json)).unwrap_or(None);
    }

    let name_at = |range| {
        text.slice(server.encoding().span(text, range).range())
            .to_string()
    };
    let offered = match answer {
        Some(PrepareRenameResponse::Range(range)) => vec![name_at(range)],
        Some(PrepareRenameResponse::RangeWithPlaceholder { range, placeholder }) => {
            vec![placeholder, name_at(range)]
        }
        Some(PrepareRenameResponse::DefaultBehavior { .. }) | None => Vec::new(),
    };
    Ok(Renaming::new(new_name, &offered, path, text, cursor))
}

/// Returns the argument, or asks for it. `None` means that the user cancelled.
async fn new_name(context: &Context) -> Result<Option<String>> {
    let call = &context.call;
    if !call.arguments().is_empty() {
        return Ok(Some(call.arguments().into()));
    }
    if !call.is_interactive() {
        return Err(Error::failed("the new name is missing; use `Rename NEW`"));
    }
    let old = match tasks::timeout(PREPARE_WAIT, prepare(context))
        .await
        .flatten()
    {
        Some(Ok(old)) => old,
        Some(Err(refusal)) => return context.nothing(&refusal.message).map(|()| None),
        None => slice(
            context,
            text::word_at(context.base.text(), call.body_selection.q0),
        ),
    };
    let name = ask::text(call, "Rename to", &old).await?;
    Ok(name.filter(|name| !name.is_empty() && *name != old))
}

/// Returns the name to offer or why there is none, or `None` if the server has no opinion.
async fn prepare(context: &Context) -> Option<Result<String>> {
    let (server, document) = (
        context.server(Rename::METHOD).await.ok()?,
        &context.document,
    );
    let is_indexing = || server.progress.borrow().is_indexing();
    if server.options(Rename::METHOD, document)?["prepareProvider"] != true
        || document.version() != context.base.version()
        || is_indexing()
    {
        return None;
    }
    let params = position_params(server, document, context.call.body_selection.q0);
    let answer = match server.request(PrepareRenameRequest::METHOD, params).await {
        _ if is_indexing() => return None,
        Err(error) => return (error.kind() == ErrorKind::Refused).then_some(Err(error)),
        Ok(json) => server.parse(&json).ok()?,
    };
    Some(match answer {
        Some(PrepareRenameResponse::RangeWithPlaceholder { placeholder, .. }) => Ok(placeholder),
        Some(PrepareRenameResponse::Range(range)) => Ok(slice(
            context,
            server.encoding().span(context.base.text(), range),
        )),
        Some(PrepareRenameResponse::DefaultBehavior {
            default_behavior: true,
        }) => return None,
        _ => Err(Error::failed(NOTHING)),
    })
}

fn slice(context: &Context, at: Span) -> String {
    context.base.text().slice(at.range()).to_string()
}
