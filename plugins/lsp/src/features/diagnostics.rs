//! `Diagnostics`: the problems that a project's servers have reported.

use std::cmp::Reverse;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::{Result, Severity};
use futures::future::join_all;
use serde::Deserialize;

use super::context::{Context, report};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, present};
use crate::document::Document;
use crate::markup::one_line;
use crate::protocol::types::RelatedPlace;
use crate::protocol::{message, uri};
use crate::server::diagnostics::Item;
use crate::server::{Server, Status};
use crate::tasks;

/// How long a script waits for pushed diagnostics. A server need not send unchanged ones.
const PUSH_WAIT: Duration = Duration::from_secs(2);
/// How long the first report on a file may be about its syntax alone, as TypeScript's is.
const FIRST_REPORT_WAIT: Duration = Duration::from_secs(2);
/// How long a server that is silent about clean files may take to find a problem in a new one.
const SILENCE_WAIT: Duration = Duration::from_secs(10);
/// A failed overload in C++ can have hundreds of related places.
const RELATED_COUNT_MAX: usize = 8;

pub async fn run(context: &Context, all_servers: &[Rc<Server>]) -> Result {
    // Other languages' servers that are down have said so, and may be of no interest here.
    let mut servers = all_servers.to_vec();
    servers.retain(|server| {
        let is_own = context.servers.iter().any(|own| Rc::ptr_eq(own, server));
        let is_down = matches!(server.status(), Status::Down(_));
        is_own || !is_down
    });

    let mut failure = None;
    if !context.call.is_interactive() {
        let results = join_all(servers.iter().map(|server| refresh(server, context))).await;
        failure = results.into_iter().find_map(Result::err);
    }
    let gap = failure.or_else(|| {
        servers
            .iter()
            .find_map(|server| check_complete(server).err())
    });
    let gap = gap.map(|error| error.message);

    let (mut found, mut total) = (Vec::new(), 0);
    for server in &servers {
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
        let message = gap.map_or("no diagnostics".into(), |gap| {
            format!("no diagnostics yet: {gap}")
        });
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
        gap,
        form: Form::Lines,
    };
    present(&context.call, context.project(), async { Ok(places) }).await
}

/// Fails with the reason why a server may know of further problems.
fn check_complete(server: &Server) -> Result {
    server.check_ready()?;

    let progress = server.progress.borrow();
    if let Some(failure) = progress.failure() {
        return Err(server.error(failure));
    }
    if let Some(job) = progress.summary() {
        return Err(server.error(&format!("busy ({job}); try again when it has finished")));
    }

    let Some(document) = unreported(server).pop() else {
        return Ok(());
    };
    let path = &document.file.path;
    let path = uri::relative(path, &server.project).unwrap_or(path);
    let remedy = match server.config.silent_if_clean {
        true => "try again",
        false => "try again, or set `silent-if-clean` if it sends none",
    };
    Err(server.error(&format!("no report on {path}; {remedy}")))
}

/// Returns the open files on which a server has yet to report for the first time.
fn unreported(server: &Server) -> Vec<Rc<Document>> {
    let reports = server.diagnostics.borrow();
    let libraries = server.libraries.borrow();
    let mut documents = server.documents();
    documents.retain(|document| {
        // Many servers leave libraries alone.
        !libraries.contains(&document.file.path)
            && reports.first_report_at(document).is_none()
            && !patience(server, document).is_zero()
    });
    documents
}

/// Returns how much longer a server's first report on a file is expected.
fn patience(server: &Server, document: &Document) -> Duration {
    if !server.config.silent_if_clean {
        return server.timeout();
    }
    let waited = server.opened_at(document).map(|time| time.elapsed());
    let limit = SILENCE_WAIT.min(server.timeout());
    limit.saturating_sub(waited.unwrap_or_default())
}

/// Waits for the diagnostics of the current text, since a script may just have changed it.
async fn refresh(server: &Server, context: &Context) -> Result {
    server.ready().await?;
    let is_idle = || server.progress.borrow().is_idle();
    let was_idle = is_idle();
    if pull(server, context).await? && was_idle && is_idle() {
        return Ok(());
    }

    let is_current = || {
        let own = server.document(&context.document.file.path);
        own.is_none_or(|document| server.diagnostics.borrow().is_current(&document))
    };
    tasks::timeout(PUSH_WAIT, server.changed.wait_until(is_current)).await;
    let is_down = || matches!(server.status(), Status::Down(_));
    let is_done = || is_down() || is_idle() && unreported(server).is_empty();
    let started = Instant::now();
    while !is_done() {
        let remaining = server.timeout().saturating_sub(started.elapsed());
        if remaining.is_zero() {
            return check_complete(server);
        }
        // No event marks the moment at which silence becomes an answer.
        let waits = unreported(server)
            .into_iter()
            .map(|open| patience(server, &open));
        let wait = waits.fold(remaining, Duration::min);
        tasks::timeout(wait, server.changed.wait_until(is_done)).await;
    }

    if !pull(server, context).await? {
        await_second_report(server, &context.document).await;
    }
    Ok(())
}

/// Returns false if the server only pushes diagnostics.
async fn pull(server: &Server, context: &Context) -> Result<bool> {
    let mut is_pulled = true;
    for document in server.documents() {
        let is_own = document.buffer == context.document.buffer;
        if is_own || !server.diagnostics.borrow().is_current(&document) {
            is_pulled &= server.pull_diagnostics(&document).await?;
        }
    }
    Ok(is_pulled)
}

async fn await_second_report(server: &Server, document: &Document) {
    let Some(first_at) = server.diagnostics.borrow().first_report_at(document) else {
        return;
    };
    let has_problems = || {
        let reports = server.diagnostics.borrow();
        let mut own = reports.of(&document.file.path);
        own.any(|report| report.total > 0)
    };
    let wait = FIRST_REPORT_WAIT.saturating_sub(first_at.elapsed());
    tasks::timeout(wait, server.changed.wait_until(has_problems)).await;
}

/// Returns the places that help to explain a diagnostic, each with its message.
pub fn related_places(item: &Item, locator: &mut Locator<'_>) -> Vec<Place> {
    #[derive(Default, Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Fields {
        related_information: Vec<RelatedPlace>,
    }

    let fields: Fields = message::parse(&item.original).unwrap_or_default();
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
