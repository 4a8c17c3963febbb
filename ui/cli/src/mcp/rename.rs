//! The `rename` call. The language server plans the edits, and the agent proposes them as its own.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::BufferId;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::agent::Content;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use serde_json::{Value, json};

use super::calls::{FILE_COUNT_MAX, Failure, Rename};
use super::disk::{self, Differences};
use super::lsp::{self, Answer, At, Edit, Problem, Query};
use super::navigation::symbol_at;
use super::session::Session;

const NAME_LEN_MAX: usize = 256;
/// The first answer only names the files. Later ones can be outdated by typing.
const QUERY_COUNT_MAX: usize = 5;

type Result<T = Value> = std::result::Result<T, Failure>;
/// The buffers that a rename may change, with their paths from the root.
type Allowed = BTreeMap<BufferId, String>;

pub(super) async fn run(session: &mut Session, call: &Rename) -> Result {
    let name = call.new_name.as_str();
    if name.trim().is_empty() || name.len() > NAME_LEN_MAX || name.contains(char::is_control) {
        return Err(Failure::Invalid(format!(
            "`new_name` must be one line of 1 to {NAME_LEN_MAX} bytes"
        )));
    }
    let (file, _) = disk::existing_file(session, &call.path).await?;
    let differences = disk::refresh(session, "").await?;
    let buffer = session.borrow(&file).await?;
    let conflict = || Failure::conflict(&file.path);
    let current = session.snapshot(&file.path, buffer)?;
    let seen = session.versions.find(&current, &call.version);
    let seen = seen.ok_or_else(conflict)?;
    let span = symbol_at(&seen.text, call.line, call.column, call.symbol.as_deref())?;
    let (_, base) = (seen.base.filter(|(id, _)| *id == buffer)).ok_or_else(conflict)?;
    let (mut checked, mut allowed) = (BTreeSet::new(), Allowed::new());
    for _ in 0..QUERY_COUNT_MAX {
        let symbol = vec![Splice::new(span, name)];
        let moved = session.following.node().carry(buffer, base, symbol).ok();
        let offset = moved.and_then(|it| Some(it.first()?.at.q0));
        let at = At {
            buffer,
            version: session.buffer(buffer)?.version(),
            offset: offset.ok_or_else(conflict)?,
        };
        let query = Query::Rename {
            at,
            name,
            checked: &checked,
        };
        let answer = lsp::ask(session, &query).await?;
        match answer {
            Answer::Edits(edits) => return apply(session, edits, &allowed, &differences).await,
            Answer::Unchecked(paths) => (allowed, checked) = (check(session, &paths).await?, paths),
            Answer::Problem(Problem::Changed) => {}
            answer => return Err(answer.into_failure()),
        }
    }
    Err(Problem::Changed.into())
}

/// Loads the files that a server wants to edit. An error names none that is inaccessible.
async fn check(session: &mut Session, paths: &BTreeSet<String>) -> Result<Allowed> {
    if paths.len() > FILE_COUNT_MAX {
        return Err(Failure::Failed(format!(
            "nothing was changed, because the rename would touch more than {FILE_COUNT_MAX} \
             files; ask the user to rename it"
        )));
    }
    let mut allowed = Allowed::new();
    for path in paths {
        let file = session.file(path).await.map_err(|failure| match failure {
            Failure::Disconnected(_) => failure,
            _ => Problem::NotLocal.into(),
        })?;
        if file.content == Content::Missing {
            return Err(Problem::Inapplicable.into());
        }
        allowed.insert(session.borrow(&file).await?, file.path);
    }
    Ok(allowed)
}

async fn apply(
    session: &mut Session,
    mut edits: Vec<Edit>,
    allowed: &Allowed,
    differences: &Differences,
) -> Result {
    // Symbolic links can give one buffer several paths.
    edits.sort_by_key(|edit| edit.buffer);
    edits.dedup();
    if edits.is_empty() {
        let message = "there is nothing to rename there; check the position and the new name";
        return Err(Failure::Invalid(message.into()));
    }
    if edits
        .windows(2)
        .any(|pair| pair[0].buffer == pair[1].buffer)
    {
        return Err(Problem::Inapplicable.into());
    }
    let is_allowed = |id| allowed.contains_key(&id) && session.buffer(id).is_ok();
    if !edits.iter().all(|edit| is_allowed(edit.buffer)) {
        return Err(Problem::NotLocal.into());
    }
    let change = |edit: &Edit| Change::Edit {
        buffer: edit.buffer,
        base: edit.base,
        splices: (edit.splices.iter())
            .map(|(q0, q1, text)| Splice::new(Span::new(*q0, *q1), text.as_str()))
            .collect(),
    };
    session
        .following
        .propose(edits.iter().map(change).collect())
        .await?;
    let files = edits.iter().map(|edit| {
        let disk = differences.get(&edit.buffer).copied();
        disk::edited(session, &allowed[&edit.buffer], edit.buffer, disk)
    });
    Ok(json!({ "files": files.collect::<Value>() }))
}
