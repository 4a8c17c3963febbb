//! `Hover`: the diagnostics, type and documentation at the cursor.

use apex_sdk::Result;
use lsp_types::Hover;
use lsp_types::request::{HoverRequest, Request as _};
use serde_json::Value;

use super::context::{Context, position_params};
use super::diagnostics::describe;
use super::several::ask_all;
use crate::markup::{self, Prose};
use crate::server::diagnostics::Item;

pub async fn run(context: &Context) -> Result {
    let answers = ask_all(context, HoverRequest::METHOD, |server, at| {
        position_params(server, &context.document, at.q0)
    });
    let answers = answers.await;
    let mut parts = Vec::new();
    for server in &context.servers {
        let at = server
            .encoding()
            .position(context.base.text(), context.call.body_selection.q0);
        let diagnostics = server.diagnostics.borrow();
        let items = diagnostics
            .of(&context.document.file.path)
            .flat_map(|report| &report.items);
        let here = items.filter(|item| (item.range.start..=item.range.end).contains(&at));
        parts.extend(here.take(5).map(explain));
    }
    for (server, reply) in answers? {
        let hover: Option<Hover> = server.parse(&reply.json)?;
        parts.extend(hover.map(|hover| markup::hover(hover.contents)));
    }
    match markup::paragraphs(parts) {
        prose if prose.text.is_empty() => context.nothing("no information here"),
        prose => context.show_prose(&prose),
    }
}

/// Returns a diagnostic with the address of its rule's documentation.
fn explain(item: &Item) -> Prose {
    let original: Value = serde_json::from_str(item.original.get()).unwrap_or_default();
    let link = original["codeDescription"]["href"].as_str();
    let link = link.map(|link| format!("\n{}", markup::one_line(link)));
    Prose::from(describe(item) + &link.unwrap_or_default())
}
