//! `Diagnostics`: the problems that a project's servers have reported.

use std::cmp::Reverse;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::{BufferInfo, Call, Error, Progress, Result, Severity};
use futures::future::join_all;
use serde::Deserialize;

use super::context::{NONE_RUNNING, nothing};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, present};
use crate::document::Document;
use crate::markup::one_line;
use crate::protocol::types::RelatedPlace;
use crate::protocol::{message, uri};
use crate::server::diagnostics::Item;
use crate::server::{Server, Status};
use crate::tasks;
use crate::workspace::{Served, Workspace};

/// How long a script waits for pushed diagnostics. A server need not send unchanged ones.
const PUSH_WAIT: Duration = Duration::from_secs(2);
/// How long the first report on a file may be about its syntax alone, as TypeScript's is.
const FIRST_REPORT_WAIT: Duration = Duration::from_secs(2);
/// How long a server that is silent about clean files may take to find a problem in a new one.
const SILENCE_WAIT: Duration = Duration::from_secs(10);
/// A failed overload in C++ can have hundreds of related places.
const RELATED_COUNT_MAX: usize = 8;

/// Runs the command, in any window. A source file's own servers are started if need be.
pub fn start(call: Call, workspace: &mut Workspace) -> Result<Progress> {
    let file = call.current_body().ok().filter(BufferInfo::is_file);
    let (own, absence) = match file.map(|file| workspace.require(file.id)) {
        None => (None, None),
        Some(Ok(served)) => (Some(served), None),
        // A script would take the problems of other files for the whole answer.
        Some(Err(error)) if !call.is_interactive() || error.is_not_allowed() => return Err(error),
        Some(Err(error)) => (None, Some(error)),
    };

    let mut servers = workspace.servers().to_vec();
    if let Some(own) = &own {
        // Other languages' servers that are down have said so, and may be of no interest here.
        servers.retain(|server| {
            let is_own = own.servers.iter().any(|own| Rc::ptr_eq(own, server));
            is_own || !matches!(server.status(), Status::Down(_))
        });
    }
    Ok(call.spawn(async move |call| run(call, own, &servers, absence).await))
}

/// `absence` says why the command's file has no server.
async fn run(
    call: &Call,
    own: Option<Served>,
    servers: &[Rc<Server>],
    absence: Option<Error>,
) -> Result {
    let own_server = own.as_ref().map(|own| &own.servers[0]);
    let Some(first) = own_server.or(servers.first()) else {
        return absence.map_or_else(|| nothing(call, NONE_RUNNING), Err);
    };

    let mut failure = None;
    if !call.is_interactive() {
        let document = own.as_ref().map(|own| &own.document);
        let results = join_all(servers.iter().map(|server| refresh(server, document))).await;
        failure = results.into_iter().find_map(Result::err);
    }
    let gap = failure.or_else(|| {
        servers
            .iter()
            .find_map(|server| check_complete(server).err())
    });
    let gap = gap.map(|error| error.message);

    let places = list(servers, &first.project, call.is_interactive());
    if places.items.is_empty() && call.is_interactive() {
        absence.map_or_else(|| first.check_ready(), Err)?;
        let message = gap.map_or("no problems found by the language servers".into(), |gap| {
            format!("no problems found yet: {gap}")
        });
        return nothing(call, &message);
    }
    present(call, &first.project, async { Ok(Places { gap, ..places }) }).await
}

/// Returns the problems, the most severe first. A script gets one line for each, and so no
/// related places.
fn list(servers: &[Rc<Server>], project: &str, has_related: bool) -> Places {
    let (mut found, mut total) = (Vec::new(), 0);
    for server in servers {
        let mut locator = Locator::new(server);
        for (path, report) in server.diagnostics.borrow().all() {
            total += report.total;
            for item in &report.items {
                let place = Place {
                    text: one_line(&item.message),
                    ..locator.place(path, item.range.start)
                };
                let mut related = Vec::new();
                if has_related {
                    related = related_places(item, &mut locator);
                }
                found.push((Reverse(item.severity), place, related));
            }
        }
    }
    found.sort();
    found.truncate(PLACE_COUNT_MAX);
    let omitted = total - found.len();
    found.dedup();

    let (mut items, mut rows) = (Vec::new(), Vec::new());
    let mut add = |sign: &str, kind: &str, place: Place| {
        // The message needs the room. The preview's title has the whole path.
        let name = place.path.rsplit('/').next().unwrap_or_default();
        let label = format!("{sign} {name}:{}: {}", place.line, place.text);
        rows.push((label, String::new()));

        let text = format!("{kind}: {}", place.text);
        items.push(Place { text, ..place });
    };
    for (Reverse(severity), place, related) in found {
        add(sign(severity), name(severity), place);
        for place in related {
            add("  └", "related", place);
        }
    }
    Places {
        project: project.into(),
        items,
        omitted,
        gap: None,
        form: Form::Rows { rows, status: None },
    }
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
/// Without a file of its `own`, the command is about all that are open.
async fn refresh(server: &Server, own: Option<&Rc<Document>>) -> Result {
    server.ready().await?;
    let is_idle = || server.progress.borrow().is_idle();
    let was_idle = is_idle();
    if pull(server, own).await? && was_idle && is_idle() {
        return Ok(());
    }

    let awaited = own.map_or_else(|| server.documents(), |own| vec![Rc::clone(own)]);
    let is_current = || {
        let mut open = (awaited.iter()).filter_map(|document| server.document(&document.file.path));
        open.all(|document| server.diagnostics.borrow().is_current(&document))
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

    if !pull(server, own).await? {
        for document in &awaited {
            await_second_report(server, document).await;
        }
    }
    Ok(())
}

/// Returns false if the server only pushes diagnostics.
async fn pull(server: &Server, own: Option<&Rc<Document>>) -> Result<bool> {
    let mut is_pulled = true;
    for document in server.documents() {
        let is_own = own.is_none_or(|own| own.buffer == document.buffer);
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
    format!("{}: {}", name(item.severity), item.message)
}

/// These are the signs of the status row.
const fn sign(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "●",
        Severity::Warning => "▲",
        Severity::Information | Severity::Hint => "·",
    }
}

const fn name(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Information => "information",
        Severity::Hint => "hint",
    }
}
