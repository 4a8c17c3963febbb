//! Runs an agent's calls.

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::limits;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::agent::{self, AgentRequest, Content, File, OnDisk};
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};
use serde_json::{Value, json};

use super::calls::{
    Call, CreateDirectory, Edit, FILE_COUNT_MAX, Failure, FileEdit, ListFiles, Read, Save, Search,
    Show, warn,
};
use super::lsp::Query;
use super::page::{self, PAGE_LEN_MAX, line_and_column};
use super::session::Session;
use super::versions::Snapshot;
use super::{diagnostics, disk, navigation, rename, replace};

const EDIT_COUNT_MAX: usize = 1000;

type Result<T = Value> = std::result::Result<T, Failure>;

pub(super) async fn run(session: &mut Session, call: Call) -> Result {
    let result = match call {
        Call::ListBuffers(_) => list_buffers(session).await,
        Call::Selection(_) => selection(session).await,
        Call::Read(call) => read(session, &call).await,
        Call::Search(call) => search(session, call).await,
        Call::Diagnostics(call) => diagnostics::run(session, &call).await,
        Call::Edit(call) => edit(session, &call).await,
        Call::Show(call) => show(session, &call).await,
        Call::Save(call) => save(session, &call).await,
        Call::ListFiles(call) => list_files(session, call).await,
        Call::CreateDirectory(call) => create_directory(session, call).await,
        Call::Definition(call) => navigation::locate(session, &call, Query::Definition).await,
        Call::References(call) => navigation::locate(session, &call, Query::References).await,
        Call::Symbols(call) => navigation::symbols(session, &call).await,
        Call::Rename(call) => rename::run(session, &call).await,
    };
    if !matches!(result, Err(Failure::Disconnected(_))) {
        session.release().await;
    }
    result
}

async fn list_files(session: &mut Session, call: ListFiles) -> Result {
    let limit = page::result_count(call.limit);
    let request = AgentRequest::list(call.path, call.recursive, limit + 1);
    Ok(findings("paths", session.ask(request).await?, limit))
}

/// Returns the result of a call that has asked for one item more than `limit`.
fn findings(key: &str, mut found: agent::Findings<impl serde::Serialize>, limit: usize) -> Value {
    let is_truncated = found.items.len() > limit;
    found.items.truncate(limit);

    let mut result = json!({ key: found.items, "truncated": is_truncated });
    if !found.is_complete {
        result["incomplete"] = "some files or directories could not be read".into();
    }
    result
}

async fn create_directory(session: &mut Session, call: CreateDirectory) -> Result {
    let path = session
        .ask(AgentRequest::create_directory(call.path))
        .await?;
    Ok(json!({ "path": path }))
}

async fn list_buffers(session: &mut Session) -> Result {
    let mut differences = disk::compare(session, "").await?;
    let mut buffers = Vec::new();
    for (id, path) in session.buffers().await? {
        let mut buffer = json!({ "path": path, "modified": session.buffer(id)?.is_modified() });
        if let Some(label) = disk::label(differences.remove(&id)) {
            buffer["disk"] = label.into();
        }
        buffers.push(buffer);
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
    let mut result = json!({
        "path": path,
        "version": session.versions.keep(snapshot),
        "start": line_and_column(&text, dot.q0),
        "end": line_and_column(&text, dot.q1),
        "text": text.slice(Span::new(dot.q0, dot.q1.min(dot.q0 + PAGE_LEN_MAX))),
        "truncated": dot.len() > PAGE_LEN_MAX,
    });
    // A reload would replace what the user has selected.
    let disk = disk::compare(session, path).await?.remove(&id);
    disk::mark(&mut result, path, disk);
    Ok(result)
}

async fn read(session: &mut Session, call: &Read) -> Result {
    let (file, disk) = disk::file(session, &call.path).await?;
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
        if call.line_numbers {
            next["line_numbers"] = true.into();
        }
        next
    });
    let (line, shown) = (text.line_of(page.q0) + 1, text.slice(page));
    let mut result = json!({
        "path": file.path,
        "version": version,
        "exists": file.content != Content::Missing && disk != Some(OnDisk::Deleted),
        "line": line,
        "text": if call.line_numbers { page::numbered(&shown, line) } else { shown },
        "next": next,
    });
    disk::mark(&mut result, &file.path, disk);
    if file.content == Content::Missing {
        let missing = disk::missing(&file.path);
        warn(
            &mut result,
            format!("{missing}. To create it, `edit` it with an empty old_text"),
        );
    } else if version != current.version {
        let warning = "the file has changed since this version; `read` it without `version`";
        warn(&mut result, warning.into());
    }
    Ok(result)
}

fn seen(session: &Session, current: &Snapshot, version: &str) -> Result<Snapshot> {
    let found = session.versions.find(current, version);
    found.ok_or_else(|| Failure::conflict(&current.path))
}

async fn search(session: &mut Session, call: Search) -> Result {
    let limit = page::result_count(call.limit);
    let search = agent::Search {
        pattern: call.pattern,
        is_regex: call.regex,
        path: call.path.clone(),
        limit: limit + 1,
    };
    let mut result = findings(
        "matches",
        session.ask(AgentRequest::search(search)).await?,
        limit,
    );
    let differences = disk::compare(session, &call.path).await?;
    disk::warn_about_all(session, &mut result, differences).await?;
    Ok(result)
}

/// One file's part of an `edit` call.
struct Planned {
    buffer: BufferId,
    snapshot: Snapshot,
    splices: Vec<Splice>,
    change: Change,
    disk: Option<OnDisk>,
}

async fn edit(session: &mut Session, call: &Edit) -> Result {
    let edits = || call.files.iter().flat_map(|file| &file.edits);
    let len: usize = edits().map(|edit| edit.new_text.len()).sum();
    let is_count_valid = (1..=EDIT_COUNT_MAX).contains(&edits().count());
    if !is_count_valid || call.files.len() > FILE_COUNT_MAX || len > limits::PIECE_LEN_MAX {
        return Err(Failure::Invalid(format!(
            "a call takes 1 to {EDIT_COUNT_MAX} edits in up to {FILE_COUNT_MAX} files, with up to \
             1 MiB of new text; split a larger change into several calls"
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
        files.push(disk::edited(session, &path, plan.buffer, plan.disk));
    }
    Ok(json!({ "files": files }))
}

async fn plan(session: &mut Session, edit: &FileEdit) -> Result<Planned> {
    let (file, disk) = disk::file(session, &edit.path).await?;
    if file.content == Content::Missing {
        return plan_creation(session, &file, edit).await;
    }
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
        disk,
    })
}

/// Plans the edit of a missing file. It replaces any text that a window still has of a deleted one.
async fn plan_creation(session: &mut Session, file: &File, edit: &FileEdit) -> Result<Planned> {
    let mut snapshot = Snapshot::new(file.path.clone(), Text::new(), None);
    if edit.version != snapshot.version {
        return Err(Failure::Conflict(disk::missing(&file.path)));
    }
    if edit.edits.iter().any(|it| !it.old_text.is_empty()) {
        return Err(Failure::Invalid(disk::missing(&file.path)));
    }
    let splices = replace::splices(&snapshot.text, edit)?;
    let buffer = session.open(file).await?;
    // The file may have been created or typed in meanwhile.
    let is_missing = disk::file(session, &file.path).await?.0.content == Content::Missing;
    let old = session.buffer(buffer)?;
    if !is_missing && !old.text().is_empty() {
        return Err(Failure::conflict(&file.path));
    }
    snapshot.base = Some((buffer, old.version()));
    let text: String = splices.iter().map(|it| it.text.as_str()).collect();
    let change = Change::Edit {
        buffer,
        base: old.version(),
        splices: vec![Splice::new(Span::new(0, old.text().len()), text)],
    };
    if let Some(version) = old.saved().map(|saved| saved.version) {
        session.recreated.insert(buffer, version);
    }
    Ok(Planned {
        buffer,
        snapshot,
        splices,
        change,
        disk: None,
    })
}

async fn show(session: &mut Session, call: &Show) -> Result {
    let (file, disk) = disk::existing_file(session, &call.path).await?;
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
    session.following.await_keyboard().await;
    let mut result = json!({ "path": file.path });
    disk::mark(&mut result, &file.path, disk);
    Ok(result)
}

async fn save(session: &mut Session, call: &Save) -> Result {
    let (file, disk) = disk::existing_file(session, &call.path).await?;
    let Content::Open(id) = file.content else {
        return Err(Failure::Invalid(format!(
            "{} is not open, so it has nothing to save; `edit` it first",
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
    if disk == Some(OnDisk::Changed) {
        return Err(Failure::changed_on_disk(&file.path));
    }
    let buffer = session.buffer(id)?;
    if buffer.is_modified() {
        let version = buffer.version();
        let is_created_anew = buffer
            .saved()
            .is_some_and(|saved| session.recreated.get(&id) == Some(&saved.version));
        if call.recreate || is_created_anew {
            session.request(AgentRequest::Recreate(id, version)).await?;
        }

        let saved = session.following.put(id, version).await;
        saved.map_err(|error| match session.following.file_error() {
            Some(error) => Failure::unsaved(&file.path, error),
            None => error.into(),
        })?;
    }
    Ok(json!({ "path": file.path, "version": session.versions.keep(current) }))
}
