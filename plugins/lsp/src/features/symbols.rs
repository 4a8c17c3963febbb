//! `Symbols` and `AllSymbols`: the definitions in a file or a project.

use std::rc::Rc;
use std::time::Duration;

use apex_sdk::overlays::{self, Picker};
use apex_sdk::{Call, OverlayEvent, Result, ask};
use lsp_types::SymbolKind;
use lsp_types::request::{DocumentSymbolRequest, Request as _, WorkspaceSymbolRequest};
use serde_json::{Value, json};

use super::context::{Context, Need};
use super::outline::{self, Entry};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, fill, picker, present};
use super::several::ask_in_turn;
use crate::markup::one_line;
use crate::protocol::message::List;
use crate::protocol::types::Symbol;
use crate::protocol::uri;
use crate::server::Server;
use crate::tasks::{self, Slot};

const QUERY_DELAY: Duration = Duration::from_millis(40);

/// Returns whether a command searches the project's symbols, for which any window will do.
pub fn is_search(call: &Call) -> bool {
    call.name() == "AllSymbols" || call.name() == "Symbols" && !call.arguments().is_empty()
}

pub async fn run(context: &Rc<Context>) -> Result {
    let call = &context.call;
    if !is_search(call) {
        return list_file(context).await;
    }
    let mut query = call.arguments().to_owned();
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

/// Shows the file's outline, or prints it for a script.
async fn list_file(context: &Context) -> Result {
    let outline = async {
        let params = json!({"textDocument": context.document.identifier()});
        let (server, list) = ask(
            context,
            DocumentSymbolRequest::METHOD,
            Need::AnyResult,
            params,
        )
        .await?;
        let unread_count = list.total - list.items.len();
        let mut entries = outline::entries(list.items);
        let omitted = unread_count + entries.len().saturating_sub(PLACE_COUNT_MAX);
        entries.truncate(PLACE_COUNT_MAX);

        let mut locator = Locator::new(server);
        let (mut items, mut rows) = (Vec::new(), Vec::new());
        for entry in &entries {
            let path = &context.document.file.path;
            let place = locator.place_of_name(path, entry.name_range, &entry.name);
            rows.push((entry.label(), format!("{}: {}", place.line, place.text)));
            let text = describe(&entry.name, entry.kind, entry.owner.as_deref());
            items.push(Place { text, ..place });
        }

        let selection = context.call.body_selection;
        let cursor = server
            .encoding()
            .position(context.base.text(), selection.q0);
        let has_cursor = |entry: &&Entry| (entry.whole.start..entry.whole.end).contains(&cursor);
        let around = entries.iter().rfind(has_cursor);
        let status = around.map(|entry| format!("the cursor is in {}", entry.label().trim_start()));
        Ok(Places {
            project: context.project().into(),
            items,
            omitted,
            gap: None,
            form: Form::Rows { rows, status },
        })
    };
    present(&context.call, context.project(), outline).await
}

async fn search(context: &Context, query: &str) -> Result<Places> {
    let params = json!({"query": query});
    // The user can work with the first results, but a script would take them for all.
    let is_interactive = context.call.is_interactive();
    let need = if is_interactive {
        Need::AnyResult
    } else {
        Need::AllResults
    };
    let indexing = || {
        context
            .servers
            .iter()
            .find(|server| server.progress.borrow().is_indexing())
    };
    let was_indexing = indexing();
    let (server, list) = ask(context, WorkspaceSymbolRequest::METHOD, need, params).await?;
    let busy = was_indexing.or_else(indexing).filter(|_| is_interactive);

    let mut locator = Locator::new(server);
    let located = list.items.into_iter().filter_map(|symbol| {
        let location = symbol.location?;
        let container = symbol.container_name.filter(|name| !name.is_empty());
        Some(Place {
            text: describe(&symbol.name, symbol.kind, container.as_deref()),
            ..locator.place_of_name(&uri::to_path(&location.uri)?, location.range, &symbol.name)
        })
    });
    let items = Vec::from_iter(located.take(PLACE_COUNT_MAX));
    Ok(Places {
        project: context.project().into(),
        omitted: list.total - items.len(),
        items,
        gap: busy.map(|server| server.error("still indexing").message),
        form: Form::Names,
    })
}

async fn ask<'a>(
    context: &'a Context,
    method: &str,
    need: Need,
    params: Value,
) -> Result<(&'a Server, List<Symbol>)> {
    let answer = ask_in_turn(context, method, need, |_, _| params.clone());
    let (server, reply) = answer.await?;
    let list = List::parse(&reply.json).map_err(|error| server.invalid(&error))?;
    Ok((server, list))
}

fn describe(name: &str, kind: SymbolKind, container: Option<&str>) -> String {
    one_line(&match container {
        Some(container) => format!("{name} (in {container})"),
        None => format!("{name} ({})", format!("{kind:?}").to_lowercase()),
    })
}
