//! `Def`, `Decl`, `Type`, `Impl` and `Refs`.

use apex_sdk::Result;
use lsp_types::request::{GotoImplementation, References, Request as _};
use serde_json::json;

use super::context::{Context, Need, position_params};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Places, present};
use super::several::ask_in_turn;
use super::sources;
use crate::protocol::message::{Json, List};
use crate::protocol::types::Location;
use crate::protocol::uri;
use crate::server::Server;

/// Jumps to the only result of a request, or lists the results.
pub async fn find(context: &Context, method: &str, noun: &str) -> Result {
    let is_references = method == References::METHOD;
    let need = if is_references || method == GotoImplementation::METHOD {
        Need::AllResults
    } else {
        Need::AnyResult
    };
    let answer = ask_in_turn(context, method, need, |server, at| {
        let mut params = position_params(server, &context.document, at.q0);
        if is_references {
            params["context"] = json!({"includeDeclaration": true});
        }
        params
    });
    let (server, reply) = answer.await?;
    show(context, server, &reply.json, noun, !is_references).await
}

/// Lists a server's locations. With `may_jump`, it goes to the only one instead.
pub(super) async fn show(
    context: &Context,
    server: &Server,
    locations: &Json,
    noun: &str,
    may_jump: bool,
) -> Result {
    let list = List::<Location>::parse(locations).map_err(|error| server.invalid(&error))?;
    let found = list.items.iter().take(PLACE_COUNT_MAX);
    let found = found.filter_map(|found| Some((uri::to_path(&found.uri)?, found.range.start)));
    let mut found = Vec::from_iter(found);
    let omitted = list.total - found.len();
    found.sort();
    found.dedup();
    let mut locator = Locator::new(server);
    let items = Vec::from_iter(found.iter().map(|(path, at)| locator.place(path, *at)));
    match &items[..] {
        [] if omitted > 0 => return sources::visit(context, server, &list.items).await,
        [] => return context.nothing(&format!("no {noun} found")),
        [only] if may_jump && context.call.is_interactive() => return only.open().await,
        _ => {}
    }
    let places = Places {
        project: context.project().into(),
        items,
        omitted,
        gap: None,
        form: Form::Lines,
    };
    present(&context.call, context.project(), async { Ok(places) }).await
}
