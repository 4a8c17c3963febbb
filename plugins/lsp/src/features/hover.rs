//! The type and documentation at the cursor, for `Hover`, and under the mouse pointer.

use apex_sdk::{HoverRequest as PointerRequest, Result, Span, hovers};
use futures::future::join_all;
use lsp_types::Hover;
use lsp_types::request::{HoverRequest, Request as _};
use serde_json::Value;

use super::context::{Context, position_params};
use super::diagnostics::{describe, related_places};
use super::places::Locator;
use super::several::ask_all;
use crate::markup::{self, Prose};
use crate::protocol::uri;
use crate::server::Server;
use crate::server::diagnostics::Item;
use crate::tasks::Slot;
use crate::workspace::Served;

/// Answers for the pointer. The user has not asked, so it never waits for a server that is
/// starting, and never reports a failure. apex adds the diagnostics.
#[derive(Default)]
pub struct PointerHovers {
    request: Slot,
}

impl PointerHovers {
    pub fn request(&self, request: PointerRequest, served: Served) {
        self.request.start(async move {
            describe_pointed(request, &served).await;
            Ok(())
        });
    }
}

async fn describe_pointed(request: PointerRequest, served: &Served) -> Option<()> {
    let document = &served.document;
    let base = document.current();
    if base.version() != request.version {
        return None;
    }

    let able = served
        .servers
        .iter()
        .filter(|server| server.options(HoverRequest::METHOD, document).is_some());
    let answers = able.map(async |server| {
        let params = position_params(server, document, request.position);
        let reply = server.request(HoverRequest::METHOD, params).await.ok()?;
        let hover = server.parse::<Option<Hover>>(&reply).ok()??;
        let to_span = |range| server.encoding().span(base.text(), range);
        Some((hover.range.map(to_span), markup::hover(hover.contents)))
    });
    let answers = join_all(answers).await.into_iter().flatten();
    let (spans, parts): (Vec<Option<Span>>, Vec<Prose>) = answers.unzip();

    let prose = markup::paragraphs(parts);
    if prose.text.is_empty() {
        return None;
    }

    let at = spans.into_iter().flatten().next();
    let at = at.unwrap_or((0..0).into());
    hovers::answer(request.id, at, &prose.text, &prose.blocks()).ok()
}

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
        parts.extend(here.take(5).map(|item| explain(item, server)));
    }
    for (server, reply) in answers? {
        let hover: Option<Hover> = server.parse(&reply.json)?;
        parts.extend(hover.map(|hover| markup::hover(hover.contents)));
    }
    match markup::paragraphs(parts) {
        prose if prose.text.is_empty() => context.nothing("no documentation here"),
        prose => context.show_prose(&prose),
    }
}

/// Returns a diagnostic with its related places and the address of its rule's documentation.
fn explain(item: &Item, server: &Server) -> Prose {
    let mut lines = vec![describe(item)];
    for place in related_places(item, &mut Locator::new(server)) {
        let path = uri::relative(&place.path, &server.project).unwrap_or(&place.path);
        lines.push(format!(
            "{path}:{}:{}: {}",
            place.line, place.column, place.text
        ));
    }

    let original: Value = serde_json::from_str(item.original.get()).unwrap_or_default();
    let link = original["codeDescription"]["href"].as_str();
    lines.extend(link.map(markup::one_line));
    Prose::from(lines.join("\n"))
}
