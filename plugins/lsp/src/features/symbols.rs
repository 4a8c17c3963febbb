//! `Symbols` and `AllSymbols`: the definitions in a file or a project.

use std::rc::Rc;
use std::time::Duration;

use apex_sdk::overlays::{self, Picker};
use apex_sdk::{OverlayEvent, Result, ask};
use lsp_types::request::{DocumentSymbolRequest, Request as _, WorkspaceSymbolRequest};
use serde_json::{Value, json};

use super::context::{Context, Need};
use super::places::{Locator, PLACE_COUNT_MAX, Place, Places, fill, picker, present};
use super::several::ask_in_turn;
use crate::markup::one_line;
use crate::protocol::message::List;
use crate::protocol::types::Symbol;
use crate::protocol::uri;
use crate::tasks::{self, Slot};

const QUERY_DELAY: Duration = Duration::from_millis(40);

pub async fn run(context: &Rc<Context>) -> Result {
    let call = &context.call;
    let arguments = call.arguments();
    if arguments.is_empty() && call.name() == "Symbols" {
        let params = json!({"textDocument": context.document.identifier()});
        let in_file_order = async {
            let mut places = fetch(context, DocumentSymbolRequest::METHOD, params).await?;
            places.items.sort();
            Ok(places)
        };
        return present(call, context.project(), in_file_order).await;
    }
    let mut query = arguments.to_owned();
    if !call.is_interactive() {
        return present(call, context.project(), search(context, &query)).await;
    }
    let options = Picker {
        live: true,
        query: query.clone(),
        ..picker(call, context.project())
    };
    let id = overlays::pick(call.call, &options)?;
    let latest = Slot::default();
    let mut generation = 0;
    loop {
        let context = Rc::clone(context);
        latest.start(async move {
            tasks::sleep(QUERY_DELAY).await;
            fill(id, generation, &search(&context, &query).await)
        });
        (generation, query) = match ask::event(id).await {
            OverlayEvent::QueryChanged { generation, query } => (generation, query),
            _ => return Ok(()),
        };
    }
}

async fn search(context: &Context, query: &str) -> Result<Places> {
    fetch(
        context,
        WorkspaceSymbolRequest::METHOD,
        json!({"query": query}),
    )
    .await
}

async fn fetch(context: &Context, method: &str, params: Value) -> Result<Places> {
    let answer = ask_in_turn(context, method, Need::AnyResult, |_, _| params.clone());
    let (server, reply) = answer.await?;
    let list = List::<Symbol>::parse(&reply.json).map_err(|error| server.invalid(&error))?;
    let (mut items, mut omitted) = (Vec::new(), list.total - list.items.len());
    let mut pending = Vec::from_iter(list.items.into_iter().rev());
    let mut locator = Locator::new(server);
    while let Some(symbol) = pending.pop() {
        let children = symbol.children.into_iter().flatten().rev();
        let parent = Some(one_line(&symbol.name));
        pending.extend(children.map(|child| Symbol {
            container_name: parent.clone(),
            ..child
        }));
        let target = match symbol.location {
            Some(location) => uri::to_path(&location.uri).zip(Some(location.range)),
            None => Some(context.document.file.path.clone()).zip(symbol.selection_range),
        };
        let Some((path, range)) = target.filter(|_| items.len() < PLACE_COUNT_MAX) else {
            omitted += 1;
            continue;
        };
        let (name, kind) = (symbol.name, format!("{:?}", symbol.kind).to_lowercase());
        let text = one_line(
            &match symbol.container_name.filter(|name| !name.is_empty()) {
                Some(container) => format!("{name} (in {container})"),
                None => format!("{name} ({kind})"),
            },
        );
        items.push(Place {
            text,
            ..locator.place(&path, range.start)
        });
    }
    Ok(Places {
        project: context.project().into(),
        items,
        omitted,
        is_named: true,
    })
}
