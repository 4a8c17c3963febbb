//! Runs an agent's calls.

use std::num::NonZeroUsize;

use apex_core::decoration::Diagnostic;
use apex_core::edit::Splice;
use apex_core::ids::{BufferId, ViewId};
use apex_core::limits;
use apex_core::message::extension::agent::{self, AgentRequest, Content, Match};
use apex_core::message::extension::{Request, payload};
use apex_core::proposal::Change;
use apex_core::text::Span;
use serde_json::{Value, json};

use super::calls::{Call, Diagnostics, Edit, Failure, FileEdit, Read, Save, Search, Show};
use super::page::{self, PAGE_LEN_MAX, line_and_column};
use super::replace;
use super::session::Session;
use super::versions::Snapshot;

const MATCH_COUNT_DEFAULT: usize = 100;
const MATCH_COUNT_MAX: usize = 1000;
const DIAGNOSTIC_COUNT_MAX: usize = 200;
const FILE_COUNT_MAX: usize = 100;
const EDIT_COUNT_MAX: usize = 1000;

type Result<T = Value> = std::result::Result<T, Failure>;

pub(super) async fn run(session: &mut Session, call: Call) -> Result {
    match call {
        Call::ListBuffers(_) => list_buffers(session).await,
        Call::Selection(_) => selection(session).await,
        Call::Read(call) => read(session, &call).await,
        Call::Search(call) => search(session, call).await,
        Call::Diagnostics(call) => diagnostics(session, &call).await,
        Call::Edit(call) => edit(session, &call).await,
        Call::Show(call) => show(session, &call).await,
        Call::Save(call) => save(session, &call).await,
    }
}

async fn list_buffers(session: &mut Session) -> Result {
    let mut buffers = Vec::new();
    for (id, path) in session.buffers().await? {
        buffers.push(json!({ "path": path, "modified": session.buffer(id)?.is_modified() }));
    }
    Ok(json!({ "root": session.root, "buffers": buffers }))
}

async fn selection(session: &mut Session) -> Result {
    let buffers = session.buffers().await?;
    let state = session.following.node().state();
    let of = |view: ViewId| {
        let view = ViewId::Body(view.window()?);
        let id = state.buffer_of(view)?;
        Some((id, buffers.get(&id)?, state.buffer(id)?.view(view)?.dot))
    };
    // The user talks to an agent in a terminal window about the file that was focused before.
    let mut views = state
        .layout()
        .and_then(|layout| layout.focus)
        .into_iter()
        .chain(session.last_file);
    let Some((id, path, dot)) = views.find_map(of) else {
        return Ok(json!({ "path": null }));
    };
    let snapshot = session.snapshot(path, id)?;
    let text = snapshot.text.clone();
    Ok(json!({
        "path": path,
        "version": session.versions.keep(snapshot),
        "start": line_and_column(&text, dot.q0),
        "end": line_and_column(&text, dot.q1),
        "text": text.slice(Span::new(dot.q0, dot.q1.min(dot.q0 + PAGE_LEN_MAX))),
        "truncated": dot.len() > PAGE_LEN_MAX,
    }))
}

async fn read(session: &mut Session, call: &Read) -> Result {
    let file = session.file(&call.path).await?;
    let current = session.current(&file).await?;
    let snapshot = seen(
        session,
        &current,
        call.version.as_ref().unwrap_or(&current.version),
    )?;
    let text = snapshot.text.clone();
    let version = session.versions.keep(snapshot);
    let page = page::span(&text, call)?;
    let next = (page.q1 < text.len()).then(|| {
        let mut next = line_and_column(&text, page.q1);
        next["path"] = json!(file.path);
        next["version"] = json!(version);
        next
    });
    Ok(json!({
        "path": file.path,
        "version": version,
        "exists": file.content != Content::Missing,
        "line": text.line_of(page.q0) + 1,
        "text": text.slice(page),
        "next": next,
    }))
}

fn seen(session: &Session, current: &Snapshot, version: &str) -> Result<Snapshot> {
    let found = session.versions.find(current, version);
    found.ok_or_else(|| Failure::conflict(&current.path))
}

async fn search(session: &mut Session, call: Search) -> Result {
    let limit = call
        .limit
        .map_or(MATCH_COUNT_DEFAULT, NonZeroUsize::get)
        .min(MATCH_COUNT_MAX);
    let search = agent::Search {
        pattern: call.pattern,
        is_regex: call.regex,
        path: call.path,
        limit: limit + 1,
    };
    let mut matches: Vec<Match> = session.ask(AgentRequest::Search(search)).await?;
    let is_truncated = matches.len() > limit;
    matches.truncate(limit);
    Ok(json!({ "matches": matches, "truncated": is_truncated }))
}

async fn diagnostics(session: &mut Session, call: &Diagnostics) -> Result {
    let what = "the diagnostics request";
    let answer = session
        .following
        .ask_extension(what, Request::Diagnostics)
        .await?;
    let mut all: Vec<Diagnostic> = payload::decode(&answer)?;
    let mut buffers = session.buffers().await?;
    if let Some(path) = &call.path {
        let file = session.file(path).await?;
        buffers.retain(|_, path| *path == file.path);
        if buffers.is_empty() {
            let message = format!("{path} is not open; only open files have diagnostics");
            return Err(Failure::Invalid(message));
        }
    }
    all.retain(|it| buffers.contains_key(&it.buffer));
    let shown = all.iter().take(DIAGNOSTIC_COUNT_MAX).map(|it| {
        json!({
            "path": buffers[&it.buffer],
            "line": it.line,
            "column": it.column,
            "severity": it.severity.name(),
            "message": it.message,
        })
    });
    Ok(json!({ "diagnostics": shown.collect::<Value>(), "total": all.len() }))
}

/// One file's part of an `edit` call.
struct Planned {
    buffer: BufferId,
    snapshot: Snapshot,
    splices: Vec<Splice>,
    change: Change,
}

async fn edit(session: &mut Session, call: &Edit) -> Result {
    let edits = || call.files.iter().flat_map(|file| &file.edits);
    let len: usize = edits().map(|edit| edit.new_text.len()).sum();
    let is_count_valid = (1..=EDIT_COUNT_MAX).contains(&edits().count());
    if !is_count_valid || call.files.len() > FILE_COUNT_MAX || len > limits::PIECE_LEN_MAX {
        return Err(Failure::Invalid(format!(
            "a call takes 1 to {EDIT_COUNT_MAX} edits in up to {FILE_COUNT_MAX} files, with up to \
             1 MiB of new text"
        )));
    }
    let mut plans: Vec<Planned> = Vec::new();
    for file in &call.files {
        let plan = plan(session, file).await?;
        if plans.iter().any(|other| other.buffer == plan.buffer) {
            let message = format!("{} is listed twice; combine its edits", file.path);
            return Err(Failure::Invalid(message));
        }
        plans.push(plan);
    }
    let changes = plans.iter().map(|plan| plan.change.clone()).collect();
    session.following.propose(changes).await?;
    let mut files = Vec::new();
    for plan in plans {
        let path = plan.snapshot.path.clone();
        session.versions.keep_edited(plan.snapshot, &plan.splices);
        // The edit has been applied, so a buffer that was closed since is not an error.
        let current = session.snapshot(&path, plan.buffer).ok();
        let version = current.map(|current| session.versions.keep(current));
        files.push(json!({ "path": path, "version": version }));
    }
    Ok(json!({ "files": files }))
}

async fn plan(session: &mut Session, edit: &FileEdit) -> Result<Planned> {
    let file = session.file(&edit.path).await?;
    let buffer = session.open(&file).await?;
    let snapshot = seen(
        session,
        &session.snapshot(&file.path, buffer)?,
        &edit.version,
    )?;
    let splices = replace::splices(&snapshot.text, edit)?;
    let node = session.following.node();
    let (_, base) = snapshot
        .base
        .filter(|(id, _)| *id == buffer && !snapshot.is_repeat(&splices))
        .filter(|(_, base)| node.carry(buffer, *base, splices.clone()).is_ok())
        .ok_or_else(|| Failure::conflict(&file.path))?;
    let change = Change::Edit {
        buffer,
        base,
        splices: replace::trimmed(&snapshot.text, &splices),
    };
    Ok(Planned {
        buffer,
        snapshot,
        splices,
        change,
    })
}

async fn show(session: &mut Session, call: &Show) -> Result {
    let file = session.file(&call.path).await?;
    if file.content == Content::Missing {
        return Err(Failure::Invalid(format!("{} does not exist", file.path)));
    }
    let buffer = session.open(&file).await?;
    // The next keys would go to the wrong place. For the same reason, nothing is selected.
    if !session.await_pause().await {
        return Err(Failure::Conflict(
            "the user is typing; try again later".into(),
        ));
    }
    let at = page::position(session.buffer(buffer)?.text(), call.line, call.column)?;
    let address = call.line.map_or_else(String::new, |_| format!("#{at}"));
    session
        .following
        .propose(vec![Change::Show { buffer, address }])
        .await?;
    Ok(json!({ "path": file.path }))
}

async fn save(session: &mut Session, call: &Save) -> Result {
    let file = session.file(&call.path).await?;
    let Content::Open(id) = file.content else {
        return Err(Failure::Invalid(format!(
            "{} is not open; edit it first",
            file.path
        )));
    };
    let current = session.snapshot(&file.path, id)?;
    if call
        .version
        .as_ref()
        .is_some_and(|version| *version != current.version)
    {
        return Err(Failure::conflict(&file.path));
    }
    let buffer = session.buffer(id)?;
    if buffer.is_modified() {
        let (name, version) = (buffer.name().to_owned(), buffer.version());
        session.following.put(id, version, &name).await?;
    }
    Ok(json!({ "path": file.path, "version": session.versions.keep(current) }))
}
