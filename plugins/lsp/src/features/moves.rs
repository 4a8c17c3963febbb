//! The services `will-rename` and `did-rename`, which update imports when a tool moves a file.
//!
//! Servers compute their edits before the move, but these are applied after it. A move that fails
//! therefore changes nothing, and a caller that cannot move files cannot cause an edit. The answers
//! name no file, as the caller may not be allowed to see it.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::{Error, ErrorKind, Level, Result, ServiceCall, files, services};
use futures::future::join_all;
use lsp_types::request::{Request as _, WillRenameFiles};
use serde::Deserialize;

use super::context::{Context, Need, notice};
use crate::document::parent;
use crate::edit::{Snapshot, Transaction};
use crate::protocol::renames::Move;
use crate::protocol::types::{DocumentChange, FileOperation, WorkspaceEdit};
use crate::protocol::uri;
use crate::server::{Server, Status};
use crate::tasks::{self, logged};
use crate::workspace::Workspace;

const BEFORE: &str = "will-rename";
const AFTER: &str = "did-rename";
/// A caller cannot wait longer than a minute for one answer. After this, it may ask again.
const WAIT_MAX: Duration = Duration::from_secs(55);
/// The edits for a move that has not been reported by then are dropped.
const EXPIRY: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_millis(100);
/// Results of [`files::kind`].
const MISSING: u32 = 0;
const DIRECTORY: u32 = 2;
/// The extensions of files that other files import by their path.
const IMPORTED: &str = "cjs cts dart h hh hpp hs java js jsx lua mjs mts py pyi rb rs svelte \
    ts tsx vue zig";
/// The files that make a directory importable.
const PACKAGE_FILES: [&str; 4] = ["__init__.py", "index.js", "index.ts", "mod.rs"];

#[derive(Default)]
pub struct Moves {
    deferred: BTreeMap<u64, (bool, Request)>,
    plans: Rc<RefCell<BTreeMap<Request, Plan>>>,
}

#[derive(Clone, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
struct Request {
    from: String,
    to: String,
}

struct Plan {
    made_at: Instant,
    moved: Move,
    answers: Vec<(Rc<Server>, Edits)>,
    /// Why imports may be broken if no server has edits.
    gap: Option<&'static str>,
}

/// A server's edits, with the paths that the files have after the move.
type Edits = Option<(Snapshot, Vec<DocumentChange>)>;

impl Moves {
    pub fn provide() -> Result {
        [BEFORE, AFTER].into_iter().try_for_each(services::provide)
    }

    pub fn defer(&mut self, call: &ServiceCall) -> Result<String> {
        let usage = |_| Error::failed(r#"the request must be {"from": PATH, "to": PATH}"#);
        let request = serde_json::from_str(&call.request).map_err(usage)?;
        let deferred = (call.name == BEFORE, request);
        self.deferred.insert(services::defer()?, deferred);
        Ok(String::new())
    }

    pub fn start(&mut self, id: u64, workspace: &Workspace) {
        let Some((is_before, request)) = self.deferred.remove(&id) else {
            return;
        };
        let plans = Rc::clone(&self.plans);
        (plans.borrow_mut()).retain(|_, plan| plan.made_at.elapsed() < EXPIRY);
        let earlier = plans.borrow_mut().remove(&request);
        let resolved = resolve(&request, workspace);
        let mut servers = workspace.servers().to_vec();
        servers.retain(|server| {
            uri::relative(&resolved.from, &server.project).is_some()
                && !matches!(server.status(), Status::Down(_))
        });
        tasks::spawn(async move {
            if !is_before {
                let answer = match earlier {
                    Some(plan) => plan.finish().await,
                    None => Ok(String::new()),
                };
                // The caller need not wait for this answer.
                services::reply(id, answer.as_deref()).ok();
                return Ok(());
            }
            let plan = match Plan::new(resolved, servers).await {
                Ok(plan) => plan,
                Err(error) => return services::reply(id, Err(&error)),
            };
            // If the caller has given up, the file may have moved while the servers were at work.
            services::reply(id, Ok(""))?;
            plans.borrow_mut().extend(plan.map(|plan| (request, plan)));
            Ok(())
        });
    }
}

/// Adds the text edits to a rename that only moves files. rust-analyzer leaves them out for a
/// client that supports `willRenameFiles`, because it expects that request to follow.
pub async fn add_imports(
    context: &Context,
    server: &Server,
    snapshot: Snapshot,
    changes: Vec<DocumentChange>,
) -> Result<(Snapshot, Vec<DocumentChange>)> {
    let method = WillRenameFiles::METHOD;
    let mut moves = moves_in(&changes, &server.project);
    moves.retain(|moved| server.follows_move(method, moved));
    if moves.is_empty() || changes.iter().any(|change| change.path().is_some()) {
        return Ok((snapshot, changes));
    }
    let params = |_| Move::params(&moves);
    let reply = context
        .ask(server, method, Need::AllResults, params)
        .await?;
    let edit: Option<WorkspaceEdit> = server.parse(&reply.json)?;
    let mut all = edit.unwrap_or_default().into_changes();
    all.retain(|change| change.path().is_some());
    all.extend(changes);
    Ok((reply.snapshot, all))
}

/// Returns the moves within a project that some changes will make.
pub fn moves_in(changes: &[DocumentChange], project: &str) -> Vec<Move> {
    let moves = changes.iter().filter_map(|change| {
        let DocumentChange::File {
            operation: FileOperation::Rename { old_uri, new_uri },
            ..
        } = change
        else {
            return None;
        };
        let (from, to) = (uri::to_path(old_uri)?, uri::to_path(new_uri)?);
        uri::relative(&from, project)?;
        let is_directory = files::kind(&from).ok()? == DIRECTORY;
        Some(Move {
            from,
            to,
            is_directory,
        })
    });
    moves.collect()
}

/// Returns the paths as servers know them, if a file was opened through a linked directory.
fn resolve(request: &Request, workspace: &Workspace) -> Request {
    let mut files = workspace.served().values().map(|it| &it.document.file);
    let Some(file) = files.find(|file| file.name == request.from) else {
        return request.clone();
    };
    let (mut linked, mut real) = (file.name.as_str(), file.path.as_str());
    while let Some(((linked_parent, a), (real_parent, b))) =
        linked.rsplit_once('/').zip(real.rsplit_once('/'))
        && a == b
    {
        (linked, real) = (linked_parent, real_parent);
    }
    // If the file itself is the link, nothing that the server knows is moved.
    match uri::relative(&request.to, linked).filter(|_| linked != file.name) {
        Some(rest) if linked != real => Request {
            from: file.path.clone(),
            to: format!("{real}/{rest}"),
        },
        _ => request.clone(),
    }
}

impl Plan {
    /// Fails unless every server has answered, so that the caller can leave the file where it is.
    async fn new(Request { from, to }: Request, servers: Vec<Rc<Server>>) -> Result<Option<Self>> {
        // Looking at a file of another project would ask for trust.
        let kind = match servers[..] {
            [] => None,
            _ => match files::kind(&from) {
                Ok(MISSING) | Err(_) => return Ok(None),
                Ok(kind) => Some(kind),
            },
        };
        let moved = Move {
            from,
            to,
            is_directory: kind == Some(DIRECTORY),
        };
        let asked = servers.iter().map(|server| async {
            let limit = server.timeout().min(WAIT_MAX);
            let late = || {
                let problem = server.error(&format!("no answer within {} s", limit.as_secs()));
                Error::new(ErrorKind::Retry, problem.message)
            };
            let edits = tasks::timeout(limit, ask(server, &moved)).await;
            edits.unwrap_or_else(|| Err(late()))
        });
        let answers = Result::<Vec<_>>::from_iter(join_all(asked).await)?;
        Ok(Some(Self {
            made_at: Instant::now(),
            gap: gap(&moved, &servers),
            moved,
            answers: servers.into_iter().zip(answers).collect(),
        }))
    }

    /// Tells the servers of the move and applies their edits. Returns the answer for the caller.
    async fn finish(self) -> Result<String> {
        if !self.answers.is_empty() && files::kind(&self.moved.from)? != MISSING {
            return Err(Error::failed("the file has not been moved"));
        }
        let (mut edited, mut answer) = (BTreeSet::new(), Ok(String::new()));
        for (server, edits) in self.answers {
            server.report_move(&self.moved);
            let Some((snapshot, changes)) = edits else {
                continue;
            };

            // Two servers for one language would make the same edits.
            let paths = BTreeSet::from_iter(changes.iter().filter_map(|change| change.path()));
            if !edited.is_disjoint(&paths) {
                continue;
            }
            edited.extend(paths);

            match Transaction::new(snapshot).apply(changes).await {
                Ok(summary) => {
                    logged(notice(Level::Info, &format!("imports: {summary}")));
                    answer = answer.map(|_| "updated imports; choose `Putall`".into());
                }
                Err(error) => {
                    let message = format!("imports were not updated: {}", error.message);
                    server.log.borrow_mut().add(&message);
                    logged(notice(Level::Warning, &message));
                    answer = Err(Error::failed("imports were not updated; see `Lsp log`"));
                }
            }
        }
        if let Some(gap) = self.gap
            && edited.is_empty()
            && answer.is_ok()
        {
            let message = format!("imports were not updated: {gap}");
            logged(notice(Level::Info, &message));
            return Err(Error::failed(message));
        }
        answer
    }
}

/// Returns why no server will update the imports of a source file or a package.
fn gap(moved: &Move, servers: &[Rc<Server>]) -> Option<&'static str> {
    let follows = |server: &Rc<Server>| server.follows_move(WillRenameFiles::METHOD, moved);
    let leaves_directory = parent(&moved.from) != parent(&moved.to);
    if servers.iter().any(follows) {
        let is_unsupported = moved.from.ends_with(".rs") && leaves_directory;
        return is_unsupported.then_some("the module has moved to another directory");
    }
    let is_imported = |path: &str| match path.rsplit('.').next() {
        Some("go") => leaves_directory || moved.is_directory,
        extension => IMPORTED.split(' ').any(|it| Some(it) == extension),
    };
    let is_source = if moved.is_directory {
        let has = |name| matches!(files::kind(&format!("{}/{name}", moved.from)), Ok(1..));
        let mut open = servers.iter().flat_map(|server| server.documents());
        PACKAGE_FILES.into_iter().any(has)
            || open.any(|it| {
                uri::relative(&it.file.path, &moved.from).is_some() && is_imported(&it.file.path)
            })
    } else {
        is_imported(&moved.from)
    };
    is_source.then_some(match servers {
        [] => "no language server is running",
        _ => "no running server supports that",
    })
}

async fn ask(server: &Server, moved: &Move) -> Result<Edits> {
    let has_started = || server.status() != Status::Starting;
    server.changed.wait_until(has_started).await;
    if !server.follows_move(WillRenameFiles::METHOD, moved) {
        return Ok(None);
    }
    let is_indexed = || !server.progress.borrow().is_indexing();
    let (snapshot, reply) = loop {
        server.changed.wait_until(is_indexed).await;
        let snapshot = server.snapshot();
        match server
            .request(WillRenameFiles::METHOD, Move::params([moved]))
            .await
        {
            Err(error) if error.retry => tasks::sleep(RETRY_DELAY).await,
            _ if !is_indexed() => {}
            reply => break (snapshot, reply?),
        }
    };
    let edit: Option<WorkspaceEdit> = server.parse(&reply)?;
    let changes = moved.follow(edit.unwrap_or_default().into_changes());
    let documents = snapshot.documents.into_iter();
    let snapshot = Snapshot {
        documents: documents
            .map(|(path, it)| (moved.path(&path), it))
            .collect(),
        ..snapshot
    };
    Ok((!changes.is_empty()).then_some((snapshot, changes)))
}
