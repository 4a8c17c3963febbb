//! `Diagnostics`: the problems that a project's servers have reported.

use std::cmp::Reverse;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{Result, Severity};
use serde::Deserialize;

use super::context::{Context, report};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, present};
use crate::markup::one_line;
use crate::protocol::types::RelatedPlace;
use crate::protocol::uri;
use crate::server::diagnostics::Item;
use crate::server::{Server, Status};
use crate::tasks;

/// How long a script waits for pushed diagnostics. A server need not send unchanged ones.
const PUSH_WAIT: Duration = Duration::from_secs(2);
/// A failed overload in C++ can have hundreds of related places.
const RELATED_COUNT_MAX: usize = 8;

pub async fn run(context: &Context, all_servers: &[Rc<Server>]) -> Result {
    if !context.call.is_interactive() {
        refresh(context).await?;
    }
    let (mut found, mut total) = (Vec::new(), 0);
    for server in all_servers
        .iter()
        .filter(|server| server.project == context.project())
    {
        let mut locator = Locator::new(server);
        for (path, report) in server.diagnostics.borrow().all() {
            total += report.total;
            for item in &report.items {
                let text = one_line(&describe(item));
                let place = Place {
                    text,
                    ..locator.place(path, item.range.start)
                };
                // A script gets one line for each problem.
                let mut related = Vec::new();
                if context.call.is_interactive() {
                    related = related_places(item, &mut locator);
                }
                found.push((Reverse(item.severity), place, related));
            }
        }
    }
    if found.is_empty() && context.call.is_interactive() {
        context.servers[0].check_ready()?;
        let has_reported = |it: &Rc<Server>| it.diagnostics.borrow().is_current(&context.document);
        let message = match context.servers.iter().find_map(|it| work_of(it)) {
            Some(work) => format!("no diagnostics yet: {work}"),
            None if !context.servers.iter().any(has_reported) => {
                "no diagnostics yet: the server has not reported on this file".into()
            }
            None => "no diagnostics".into(),
        };
        return report(&context.call, &message);
    }
    found.sort();
    found.truncate(PLACE_COUNT_MAX);
    let omitted = total - found.len();
    found.dedup();

    let mut items = Vec::new();
    for (_, place, related) in found {
        items.push(place);
        items.extend(related.into_iter().map(|place| Place {
            text: format!("related: {}", place.text),
            ..place
        }));
    }
    let places = Places {
        project: context.project().into(),
        items,
        omitted,
        form: Form::Lines,
    };
    present(&context.call, context.project(), async { Ok(places) }).await
}

/// Describes the unfinished work from which a server may still report problems.
fn work_of(server: &Server) -> Option<String> {
    let progress = server.progress.borrow();
    let state = match (server.status(), progress.summary()) {
        (Status::Starting, _) => "starting".into(),
        (Status::Running, Some(job)) => format!("busy ({job})"),
        (Status::Running | Status::Down(_), _) => return None,
    };
    Some(format!("{} is {state}", server.config.name))
}

/// Waits for the diagnostics of the current text, since a script may just have changed it.
async fn refresh(context: &Context) -> Result {
    let document = &context.document;
    let is_down = |server: &Rc<Server>| matches!(server.status(), Status::Down(_));
    for server in &context.servers {
        // A broken server has been reported, and must not hide what the others have found.
        match server.ready().await {
            Err(_) if is_down(server) && !context.servers.iter().all(is_down) => continue,
            result => result?,
        }
        let is_indexed = || !server.progress.borrow().is_indexing();
        let was_indexed = is_indexed();
        if server.pull_diagnostics(document).await? && was_indexed && is_indexed() {
            continue;
        }
        let is_current = || server.diagnostics.borrow().is_current(document);
        tasks::timeout(PUSH_WAIT, server.changed.wait_until(is_current)).await;
        if tasks::timeout(server.timeout(), server.changed.wait_until(is_indexed))
            .await
            .is_none()
        {
            return Err(server.error("still indexing; try again when it has finished"));
        }
        server.pull_diagnostics(document).await?;
    }
    Ok(())
}

/// Returns the places that help to explain a diagnostic, each with its message.
pub fn related_places(item: &Item, locator: &mut Locator<'_>) -> Vec<Place> {
    #[derive(Default, Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Fields {
        related_information: Vec<RelatedPlace>,
    }

    let fields: Fields = serde_json::from_str(item.original.get()).unwrap_or_default();
    let places = fields
        .related_information
        .into_iter()
        .filter_map(|related| {
            let path = uri::to_path(&related.location.uri)?;
            Some(Place {
                text: one_line(&related.message),
                ..locator.place(&path, related.location.range.start)
            })
        });
    places.take(RELATED_COUNT_MAX).collect()
}

pub fn describe(item: &Item) -> String {
    let severity = match item.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Information => "information",
        Severity::Hint => "hint",
    };
    format!("{severity}: {}", item.message)
}
