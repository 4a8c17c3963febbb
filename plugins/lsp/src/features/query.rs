//! `Lsp query JSON`: answers a question of `apex mcp` in JSON.
//!
//! A query uses only servers that have been started, and changes nothing. The client decides what
//! its agent may see, so a file is read only after the client has checked it, and no message of a
//! server is passed on.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::types::Version;
use apex_sdk::{BufferId, Call, Error, ErrorKind, Progress, session};
use lsp_types::Position;
use lsp_types::request::{
    DocumentSymbolRequest, GotoDefinition, References, Rename, Request as _, WorkspaceSymbolRequest,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::context::{Need, Reply, ask, position_params};
use super::rename;
use crate::document::{Document, SourceFile};
use crate::edit::Transaction;
use crate::markup::one_line;
use crate::protocol::message::List;
use crate::protocol::types::{DocumentChange, Location, Symbol, WorkspaceEdit};
use crate::protocol::uri;
use crate::server::{Server, Status};
use crate::tasks;
use crate::text::Encoding;
use crate::workspace::Workspace;

const TOTAL_WAIT: Duration = Duration::from_secs(20);
const PLACE_COUNT_MAX: usize = 4000;
/// Just below the host's limit for a command's output.
const ANSWER_LEN_MAX: usize = 2_000_000;

type Result<T> = std::result::Result<T, Problem>;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Query {
    Definition(At),
    References(At),
    Outline(BufferId),
    Symbols {
        root: String,
        name: String,
    },
    Rename {
        at: At,
        name: String,
        /// The files that the client allows it to change.
        checked: BTreeSet<String>,
    },
}

#[derive(Clone, Copy, Deserialize)]
struct At {
    buffer: BufferId,
    version: Version,
    offset: u64,
}

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum Answer {
    Places {
        places: Vec<Place>,
        is_truncated: bool,
    },
    /// A rename needs these files, and not all of them have been checked.
    Unchecked(BTreeSet<String>),
    Edits(Vec<Edit>),
    Problem(Problem),
}

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum Problem {
    NoServer,
    Unsupported,
    Busy,
    Changed,
    Refused,
    Failed,
    NotLocal,
    MovesFiles,
    Inapplicable,
    TooLarge,
}

#[derive(Serialize)]
struct Place {
    path: String,
    #[serde(flatten)]
    position: Position,
    /// The size of the unit in which `character` counts.
    unit_bits: u8,
    symbol: Option<Name>,
}

#[derive(Serialize)]
struct Name {
    name: String,
    kind: String,
    container: Option<String>,
}

#[derive(Serialize)]
struct Edit {
    buffer: BufferId,
    base: Version,
    splices: Vec<(u64, u64, String)>,
}

/// A file and its servers. If it has no window, they have it only for as long as this exists.
struct Target {
    document: Rc<Document>,
    servers: Vec<Rc<Server>>,
    is_temporary: bool,
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        match error.kind() {
            ErrorKind::Conflict | ErrorKind::Stale => Self::Changed,
            ErrorKind::Refused => Self::Refused,
            _ => Self::Failed,
        }
    }
}

pub fn run(call: Call, json: &str, workspace: &Workspace) -> apex_sdk::Result<Progress> {
    let query = serde_json::from_str(json)
        .map_err(|error| Error::failed(format!("invalid query: {error}; it is for `apex mcp`")))?;
    let target = match &query {
        Query::Definition(at) | Query::References(at) | Query::Rename { at, .. } => {
            Target::new(workspace, at.buffer)
        }
        Query::Outline(buffer) => Target::new(workspace, *buffer),
        Query::Symbols { .. } => Err(Problem::NoServer),
    };
    let servers = workspace.servers().to_vec();
    tasks::spawn(async move {
        let work = async {
            match query {
                Query::Definition(at) => target?.locate(GotoDefinition::METHOD, at).await,
                Query::References(at) => target?.locate(References::METHOD, at).await,
                Query::Outline(_) => target?.outline().await,
                Query::Symbols { root, name } => search(servers, &root, &name).await,
                Query::Rename { at, name, checked } => target?.rename(at, name, &checked).await,
            }
        };
        let result = tasks::timeout(TOTAL_WAIT, work).await;
        let answer = result.unwrap_or(Err(Problem::Busy));
        let text = json!(answer.unwrap_or_else(Answer::Problem)).to_string();
        let too_large = || json!(Answer::Problem(Problem::TooLarge)).to_string();
        let text = Some(text).filter(|text| text.len() <= ANSWER_LEN_MAX);
        call.finish(call.print(&text.unwrap_or_else(too_large)));
        Ok(())
    });
    Ok(Progress::Pending)
}

impl Target {
    fn new(workspace: &Workspace, id: BufferId) -> Result<Self> {
        let (document, mut servers, is_temporary) = match workspace.served().get(&id) {
            Some(served) => (Rc::clone(&served.document), served.servers.clone(), false),
            None => {
                let buffer = session::buffer(id)?;
                let file = SourceFile::new(&buffer, &buffer.settings()?)?;
                let servers = workspace.started_for(&file);
                (Rc::new(Document::load(&buffer, file)?), servers, true)
            }
        };
        servers.retain(|server| !is_down(server));
        for server in servers.iter().filter(|_| is_temporary) {
            if server.document(&document.file.path).is_none() {
                server.open(&document);
            }
        }
        Ok(Self {
            document,
            servers,
            is_temporary,
        })
    }

    async fn locate(self, method: &str, at: At) -> Result<Answer> {
        let is_references = method == References::METHOD;
        let (need, rest) = if is_references {
            let rest = json!({"context": {"includeDeclaration": true}});
            (Need::AllResults, rest)
        } else {
            (Need::AnyResult, json!({}))
        };
        let (server, reply) = self.ask(method, need, Some(at), rest).await?;
        let list = List::<Location>::parse(&reply.json).map_err(|_| Problem::Failed)?;
        let found = list.items.into_iter();
        let found = found.filter_map(|it| Some((uri::to_path(&it.uri)?, it.range.start)));
        let places = BTreeSet::from_iter(found).into_iter();
        Ok(listing(places.map(|(path, at)| place(server, path, at))))
    }

    async fn outline(self) -> Result<Answer> {
        let params = json!({"textDocument": self.document.identifier()});
        let method = DocumentSymbolRequest::METHOD;
        let (server, reply) = self.ask(method, Need::AnyResult, None, params).await?;
        let mut places = symbols(server, &reply, Some(&self.document.file.path))?;
        places.sort_by_key(|place| place.position);
        Ok(listing(places.into_iter()))
    }

    async fn rename(self, at: At, name: String, checked: &BTreeSet<String>) -> Result<Answer> {
        let rest = json!({"newName": name});
        let reply = self.ask(Rename::METHOD, Need::AllResults, Some(at), rest);
        let (server, reply) = reply.await?;
        let edit = server.parse::<Option<WorkspaceEdit>>(&reply.json)?;
        let changes = edit.unwrap_or_default().into_changes();
        let path_of = |change: &DocumentChange| match change {
            DocumentChange::Edit { text_document, .. } => {
                uri::to_path(&text_document.uri).ok_or(Problem::NotLocal)
            }
            DocumentChange::File { .. } => Err(Problem::MovesFiles),
        };
        let paths: BTreeSet<_> = changes.iter().map(path_of).collect::<Result<_>>()?;
        if !paths.is_subset(checked) {
            return Ok(Answer::Unchecked(paths));
        }
        let renaming = rename::describe(server, &self.document, &reply.snapshot, at.offset, &name);
        let renaming = renaming.await?;
        let mut transaction = Transaction::new(reply.snapshot);
        transaction.renaming = Some(renaming);
        let edits = match transaction.plan(changes).await.map_err(Problem::from) {
            Err(Problem::Changed) => return Err(Problem::Changed),
            edits => edits.map_err(|_| Problem::Inapplicable)?,
        };
        let edits = edits.into_iter().map(|edit| Edit {
            buffer: edit.buffer,
            base: edit.base,
            splices: Vec::from_iter(
                edit.splices
                    .into_iter()
                    .map(|it| (it.at.q0, it.at.q1, it.text)),
            ),
        });
        Ok(Answer::Edits(edits.collect()))
    }

    /// Asks the first server that supports a method. `rest` has the parameters besides `at`.
    async fn ask(
        &self,
        method: &str,
        need: Need,
        at: Option<At>,
        rest: Value,
    ) -> Result<(&Server, Reply)> {
        let (document, mut problem) = (&self.document, Problem::NoServer);
        for server in &self.servers {
            if server.ready().await.is_err() {
                problem = Problem::Failed;
            } else if server.options(method, document).is_none() {
                problem = Problem::Unsupported;
            } else {
                let params = || match at {
                    None => Ok(rest.clone()),
                    Some(at) if at.version == document.version() => {
                        let mut params = position_params(server, document, at.offset);
                        for (key, value) in rest.as_object().into_iter().flatten() {
                            params[key] = value.clone();
                        }
                        Ok(params)
                    }
                    Some(_) => Err(Error::new(ErrorKind::Stale, "the text has changed")),
                };
                return Ok((&**server, ask(server, method, need, params).await?));
            }
        }
        Err(problem)
    }
}

impl Drop for Target {
    fn drop(&mut self) {
        for server in self.servers.iter().filter(|_| self.is_temporary) {
            // The user may have opened the file meanwhile.
            let open = server.document(&self.document.file.path);
            if open.is_some_and(|open| Rc::ptr_eq(&open, &self.document)) {
                server.close(&self.document);
            }
        }
    }
}

/// Asks every server whose project is inside or around a directory.
async fn search(mut servers: Vec<Rc<Server>>, root: &str, name: &str) -> Result<Answer> {
    let is_within = |inner: &str, outer: &str| uri::relative(inner, outer).is_some();
    servers.retain(|it| {
        !is_down(it) && (is_within(root, &it.project) || is_within(&it.project, root))
    });
    let (mut found, mut problem) = (None::<Vec<Place>>, Problem::NoServer);
    let mut has_gap = false;
    for server in &servers {
        let answer = async {
            server.ready().await?;
            let (method, params) = (WorkspaceSymbolRequest::METHOD, || {
                Ok(json!({"query": name}))
            });
            if !server.supports(method) {
                return Err(Problem::Unsupported);
            }
            symbols(
                server,
                &ask(server, method, Need::AllResults, params).await?,
                None,
            )
        };
        match answer.await {
            Ok(places) => found.get_or_insert_default().extend(places),
            Err(other) => {
                has_gap |= !matches!(other, Problem::Unsupported);
                problem = other;
            }
        }
    }
    let places = found.ok_or(problem)?.into_iter();
    let mut answer = listing(places.filter(|it| is_within(&it.path, root)));
    if let Answer::Places { is_truncated, .. } = &mut answer {
        *is_truncated |= has_gap;
    }
    Ok(answer)
}

/// Flattens a list or a tree of symbols. `path` is the file of those without a location.
fn symbols(server: &Server, reply: &Reply, path: Option<&str>) -> Result<Vec<Place>> {
    let list = List::<Symbol>::parse(&reply.json).map_err(|_| Problem::Failed)?;
    let (mut pending, mut places) = (Vec::from_iter(list.items.into_iter().rev()), Vec::new());
    while let Some(symbol) = pending.pop() {
        let name = one_line(&symbol.name);
        pending.extend(symbol.children.into_iter().flatten().map(|child| Symbol {
            container_name: Some(name.clone()),
            ..child
        }));
        let target = match symbol.location {
            Some(location) => uri::to_path(&location.uri).zip(Some(location.range)),
            None => path.map(String::from).zip(symbol.selection_range),
        };
        let container = symbol.container_name.filter(|it| !it.is_empty());
        let name = Name {
            name,
            kind: format!("{:?}", symbol.kind).to_lowercase(),
            container: container.as_deref().map(one_line),
        };
        places.extend(target.map(|(path, range)| Place {
            symbol: Some(name),
            ..place(server, path, range.start)
        }));
    }
    Ok(places)
}

fn place(server: &Server, path: String, position: Position) -> Place {
    let unit_bits = match server.encoding() {
        Encoding::Utf8 => 8,
        Encoding::Utf16 => 16,
        Encoding::Utf32 => 32,
    };
    Place {
        path,
        position,
        unit_bits,
        symbol: None,
    }
}

fn listing(mut all: impl Iterator<Item = Place>) -> Answer {
    Answer::Places {
        places: all.by_ref().take(PLACE_COUNT_MAX).collect(),
        is_truncated: all.next().is_some(),
    }
}

fn is_down(server: &Server) -> bool {
    matches!(server.status(), Status::Down(_))
}
