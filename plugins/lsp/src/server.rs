//! One language server for one or more root directories. It outlives restarts of its process.

mod activity;
mod connection;
pub mod diagnostics;
mod documents;
mod folders;
mod incoming;
pub mod lifecycle;
pub mod questions;
mod settings;
pub mod vue;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::{Rc, Weak};
use std::time::{Duration, Instant, SystemTime};

use apex_sdk::types::{Edited, Version};
use apex_sdk::{Error, ErrorKind, FileChange, Result, programs};
use futures::future::join_all;
use lsp_types::FileChangeType;
use lsp_types::notification::{
    DidChangeWatchedFiles, DidChangeWorkspaceFolders, DidRenameFiles, DidSaveTextDocument,
    Notification as _,
};
use lsp_types::request::{DocumentDiagnosticRequest, Formatting, RangeFormatting, Request as _};
use ropey::Rope;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use self::activity::{Log, Progress};
use self::connection::Connection;
use self::diagnostics::{Delivery, Diagnostics};
use self::documents::Documents;
use self::folders::Folders;
use self::questions::Question;
use crate::config::{ServerConfig, TYPESCRIPT};
use crate::document::{Document, SourceFile};
use crate::edit::Snapshot;
use crate::protocol::capabilities::Capabilities;
use crate::protocol::message::{self, Json, List};
use crate::protocol::renames::Move;
use crate::protocol::uri;
use crate::tasks::{self, Signal, Slot, logged};
use crate::text::Encoding;

/// The pause in typing after which diagnostics are pulled.
const PULL_DELAY: Duration = Duration::from_millis(250);
/// The further pause before the files that were not edited.
const PULL_OTHERS_DELAY: Duration = Duration::from_secs(1);
/// How often a pull is tried that the server abandons.
const PULL_COUNT_MAX: u32 = 5;

#[derive(Clone, PartialEq, Eq)]
pub enum Status {
    Starting,
    Running,
    /// Not running, with the reason and the remedy.
    Down(String),
}

/// A `workspace/executeCommand` request in progress. Its edits arrive as separate requests.
pub struct RunningCommand {
    pub snapshot: RefCell<Option<Snapshot>>,
    pub outcome: RefCell<Result<String>>,
}

/// A message from a server that takes more than that server to handle.
pub enum Forwarded {
    ShowDocument {
        id: Value,
        params: Value,
    },
    /// A request from Vue's server to TypeScript's.
    TypeScript(Value),
}

pub struct Server {
    pub config: Rc<ServerConfig>,
    /// The directory of its process, which is also its first workspace folder.
    pub root: String,
    /// The trusted project that contains the root. Edits must stay inside it.
    pub project: String,
    pub diagnostics: RefCell<Diagnostics>,
    pub log: RefCell<Log>,
    pub progress: RefCell<Progress>,
    /// Library files that this server has pointed to. It also serves those.
    pub libraries: RefCell<BTreeSet<String>>,
    /// The URIs of the sources that it has supplied, by the names of their windows.
    pub sources: RefCell<BTreeMap<String, String>>,
    /// Oldest first.
    pub questions: RefCell<Vec<Rc<Question>>>,
    pub forwarded: RefCell<Vec<Forwarded>>,
    pub running_command: RefCell<Weak<RunningCommand>>,
    /// Notified after every event of the process, and after a pulled report.
    pub changed: Signal,
    /// When something last happened that can change its diagnostics.
    pub touched_at: Cell<Instant>,
    /// Whether it is down because the user has withdrawn the project's trust.
    pub lacks_trust: Cell<bool>,
    /// How often it has asked for its inlay hints or code lenses to be fetched again.
    pub hint_refresh_count: Cell<u64>,
    /// How often it has been asked for completions.
    pub listing_count: Cell<u64>,
    /// Whether it is down because its process did not answer `initialize`.
    pub has_failed_to_start: Cell<bool>,
    /// Set when it has started or failed to, until the workspace has reacted.
    pub is_start_unseen: Cell<bool>,
    /// Set when it has registered something or opened a file, until the watches have followed.
    pub has_new_interests: Cell<bool>,
    folders: RefCell<Folders>,
    status: RefCell<Status>,
    connection: Connection,
    capabilities: RefCell<Capabilities>,
    documents: RefCell<Documents>,
    process: Slot,
    pull: Slot,
}

impl Server {
    pub fn new(config: Rc<ServerConfig>, root: String, project: String) -> Self {
        Self {
            diagnostics: Diagnostics::new(&config.name).into(),
            folders: Folders::new(root.clone()).into(),
            config,
            root,
            project,
            log: RefCell::default(),
            progress: RefCell::default(),
            libraries: RefCell::default(),
            sources: RefCell::default(),
            questions: RefCell::default(),
            forwarded: RefCell::default(),
            running_command: RefCell::default(),
            changed: Signal::default(),
            touched_at: Instant::now().into(),
            lacks_trust: Cell::default(),
            hint_refresh_count: Cell::default(),
            listing_count: Cell::default(),
            has_failed_to_start: Cell::default(),
            is_start_unseen: Cell::default(),
            has_new_interests: Cell::default(),
            status: Status::Starting.into(),
            connection: Connection::default(),
            capabilities: RefCell::default(),
            documents: RefCell::default(),
            process: Slot::default(),
            pull: Slot::default(),
        }
    }

    pub fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    pub fn encoding(&self) -> Encoding {
        self.documents.borrow().encoding
    }

    pub fn document(&self, path: &str) -> Option<Rc<Document>> {
        self.documents.borrow().get(path)
    }

    pub fn documents(&self) -> Vec<Rc<Document>> {
        self.documents.borrow().all()
    }

    pub fn opened_at(&self, document: &Document) -> Option<Instant> {
        self.documents.borrow().opened_at(&document.file.path)
    }

    pub fn is_idle(&self) -> bool {
        self.documents().is_empty()
    }

    pub fn folders(&self) -> Vec<String> {
        self.folders.borrow().all().to_vec()
    }

    pub fn has_folder(&self, root: &str) -> bool {
        self.folders.borrow().all().iter().any(|it| it == root)
    }

    /// Returns whether it is running, and can take further roots.
    pub fn accepts_folders(&self) -> bool {
        self.capabilities.borrow().accepts_folders()
    }

    pub fn add_folder(&self, root: &str) {
        let documents = self.documents();
        let open = Vec::from_iter(documents.iter().map(|it| it.file.path.as_str()));
        let event = self.folders.borrow_mut().add(root, &open);
        self.connection
            .notify::<DidChangeWorkspaceFolders>(json!({"event": event}));
    }

    /// Returns the options of a method, if the server is running and supports it for a document.
    pub fn options(&self, method: &str, document: &Document) -> Option<Value> {
        let file = &document.file;
        let (capabilities, language) = (self.capabilities.borrow(), self.config.language_id(file));
        let options = capabilities.options(method, &file.path, language)?;
        let is_formatting = matches!(method, Formatting::METHOD | RangeFormatting::METHOD);
        (!is_formatting || !self.yields_formatting(file)).then_some(options)
    }

    fn yields_formatting(&self, file: &SourceFile) -> bool {
        // It knows only the scripts in such a file.
        if file.language == "vue" && self.config.program() == TYPESCRIPT {
            return true;
        }
        let is_installed = |usual: &String| {
            programs::is_installed(std::slice::from_ref(usual), &self.root).unwrap_or(true)
        };
        self.config.yields_formatting(file, is_installed)
    }

    /// Returns whether the server is running and supports a method that needs no document.
    pub fn supports(&self, method: &str) -> bool {
        self.capabilities.borrow().options(method, "", "").is_some()
    }

    pub fn snapshot(&self) -> Snapshot {
        let documents = self.documents().into_iter().map(|document| {
            let text = document.current();
            (document.file.path.clone(), (document, text))
        });
        Snapshot {
            project: self.project.clone(),
            encoding: self.encoding(),
            documents: documents.collect(),
            taken_at: SystemTime::now(),
        }
    }

    pub fn error(&self, problem: &str) -> Error {
        Error::failed(format!("{}: {problem}", self.config.name))
    }

    pub fn invalid(&self, error: &serde_json::Error) -> Error {
        self.error(&format!(
            "invalid reply: {}",
            crate::markup::one_line(&error.to_string())
        ))
    }

    pub fn parse<T: DeserializeOwned>(&self, json: &RawValue) -> Result<T> {
        message::parse(json).map_err(|error| self.invalid(&error))
    }

    fn warn(&self, topic: &str, problem: &str) {
        self.log
            .borrow_mut()
            .warn(topic, &self.error(problem).message);
    }

    pub fn timeout(&self) -> Duration {
        Duration::from_secs(self.config.timeout_seconds.into())
    }

    /// Waits until the server can take a request.
    pub async fn ready(&self) -> Result {
        let is_settled = || self.flush() || matches!(self.status(), Status::Down(_));
        tasks::timeout(self.timeout(), self.changed.wait_until(is_settled)).await;
        self.check_ready()
    }

    pub fn check_ready(&self) -> Result {
        match self.status() {
            Status::Running if self.flush() => Ok(()),
            Status::Running => Err(self.error("not reading its input; try `Lsp restart`")),
            Status::Starting => Err(self.error("still starting; see `Lsp log`")),
            Status::Down(reason) => Err(self.error(&reason)),
        }
    }

    /// Sends a request about the current text of the documents. Dropping the future cancels it.
    pub async fn request(&self, method: &str, params: Value) -> Result<Json> {
        self.check_ready()?;
        match tasks::timeout(self.timeout(), self.connection.request(method, params)).await {
            Some(Ok(result)) => Ok(result),
            Some(Err(error)) => Err(Error::new(error.kind(), self.error(&error.message).message)),
            None => Err(self.error(&format!(
                "no answer within {} s; try again, or run `Lsp restart`",
                self.config.timeout_seconds
            ))),
        }
    }

    pub fn respond(&self, id: &Value, result: Value) {
        self.connection.respond(id, Ok(result));
    }

    /// Answers a question, unless it has been answered or its process has ended.
    pub fn answer(&self, question: &Rc<Question>, choice: Value) -> Result {
        let mut open = self.questions.borrow_mut();
        let index = open.iter().position(|it| Rc::ptr_eq(it, question));
        open.remove(index.ok_or_else(|| self.error("the question is no longer open"))?);
        self.respond(&question.id, choice);
        Ok(())
    }

    /// Sends any text that the server lacks. Returns whether it is up to date.
    pub fn flush(&self) -> bool {
        self.documents.borrow_mut().flush(&self.connection)
    }

    /// Opens a document, unless it is open. It replaces any that a query opened for that file.
    pub fn open(self: &Rc<Self>, document: &Rc<Document>) {
        let file = &document.file;
        match self.document(&file.path) {
            Some(open) if Rc::ptr_eq(&open, document) => return,
            Some(other) => self.close(&other),
            None => {}
        }
        let language = self.config.language_id(file);
        self.documents
            .borrow_mut()
            .add(Rc::clone(document), language.into());
        self.has_new_interests.set(true);
        let (buffer, base) = (document.buffer, document.current());
        let mut diagnostics = self.diagnostics.borrow_mut();
        logged(diagnostics.show(&file.path, Delivery::Push, buffer, base, self.encoding()));
        self.schedule_pull(Some(document));
    }

    pub fn close(self: &Rc<Self>, document: &Document) {
        self.documents
            .borrow_mut()
            .remove(document, &self.connection);
        self.diagnostics.borrow_mut().close(&document.file.path);
        self.schedule_pull(None);
    }

    /// `before` is the result of [`Document::apply`].
    pub fn edited(self: &Rc<Self>, document: &Document, edit: &Edited, before: Option<&Rope>) {
        if let Some(before) = before {
            let mut documents = self.documents.borrow_mut();
            documents.send_edit(&document.file.path, edit, before, &self.connection);
        }
        self.schedule_pull(Some(document));
    }

    pub fn saved(self: &Rc<Self>, document: &Document, version: Version) {
        if let Some(options) = self.options(DidSaveTextDocument::METHOD, document)
            && self.flush()
        {
            let mut params = json!({"textDocument": document.identifier()});
            // Some servers replace their copy with this text, so it must not be an older one.
            if options["includeText"] == true && version == document.version() {
                params["text"] = document.current().text().to_string().into();
            }
            self.connection.notify::<DidSaveTextDocument>(params);
        }
        self.schedule_pull(Some(document));
    }

    pub fn has_watchers(&self) -> bool {
        self.supports(DidChangeWatchedFiles::METHOD)
    }

    pub fn watches_contents(&self, path: &str) -> bool {
        let capabilities = self.capabilities.borrow();
        capabilities.watches(path, FileChangeType::CHANGED)
    }

    pub fn files_changed(self: &Rc<Self>, changes: &[FileChange]) {
        let watched = changes.iter().filter_map(|change| {
            let kind = match change.kind {
                1 => FileChangeType::CREATED,
                2 => FileChangeType::CHANGED,
                _ => FileChangeType::DELETED,
            };
            let is_watched = self.capabilities.borrow().watches(&change.path, kind);
            is_watched.then(|| json!({"uri": uri::from_path(&change.path), "type": kind}))
        });
        let watched = Vec::from_iter(watched);
        if !watched.is_empty() {
            self.connection
                .notify::<DidChangeWatchedFiles>(json!({"changes": watched}));
            self.schedule_pull(None);
        }
    }

    /// Returns whether the server wants a request or notification about a move.
    pub fn follows_move(&self, method: &str, moved: &Move) -> bool {
        let capabilities = self.capabilities.borrow();
        let mut registrations = capabilities.all_options(method);
        registrations.any(|options| moved.is_selected(options, &self.project))
    }

    pub fn report_move(&self, moved: &Move) {
        if self.follows_move(DidRenameFiles::METHOD, moved) && self.check_ready().is_ok() {
            self.connection
                .notify::<DidRenameFiles>(Move::params([moved]));
        }
    }

    /// Pulls the diagnostics of all documents after a pause, since one change can affect them all.
    fn schedule_pull(self: &Rc<Self>, first: Option<&Document>) {
        self.touched_at.set(Instant::now());
        let (server, first) = (Rc::clone(self), first.map(|document| document.buffer));
        self.pull.start(async move {
            tasks::sleep(PULL_DELAY).await;
            let mut documents = server.documents();
            documents.sort_by_key(|document| Some(document.buffer) != first);
            for document in documents {
                logged(server.pull_diagnostics(&document).await);
                if Some(document.buffer) == first {
                    tasks::sleep(PULL_OTHERS_DELAY).await;
                }
            }
            Ok(())
        });
    }

    /// Returns false if the server only pushes diagnostics.
    pub async fn pull_diagnostics(&self, document: &Document) -> Result<bool> {
        #[derive(Deserialize)]
        struct Pulled<'a> {
            #[serde(borrow)]
            items: Option<List<&'a RawValue>>,
        }

        let sources = self.diagnostic_sources(document);
        if sources.is_empty() {
            return Ok(false);
        }
        let (version, replies) = self.pull_sources(document, &sources).await?;

        let mut all: Option<List<&RawValue>> = None;
        for json in &replies {
            let pulled: Option<Pulled<'_>> =
                serde_json::from_str(json.get()).map_err(|error| self.invalid(&error))?;
            if let Some(list) = pulled.and_then(|pulled| pulled.items) {
                let all = all.get_or_insert_default();
                all.items.extend(list.items);
                all.total += list.total;
            }
        }
        // Without items, a reply means that nothing has changed.
        let path = &document.file.path;
        if all.is_some()
            || self
                .diagnostics
                .borrow()
                .version(path, Delivery::Pull)
                .is_none()
        {
            self.set_diagnostics(
                path,
                Delivery::Pull,
                Some(version),
                &all.unwrap_or_default(),
            );
            // Those who wait for a report have seen the reply's event before it was stored.
            self.changed.notify();
        }
        Ok(true)
    }

    /// Returns the identifiers under which the server offers a document's diagnostics.
    fn diagnostic_sources(&self, document: &Document) -> BTreeSet<Option<String>> {
        let (file, capabilities) = (&document.file, self.capabilities.borrow());
        let (method, language) = (
            DocumentDiagnosticRequest::METHOD,
            self.config.language_id(file),
        );
        let registrations = capabilities.options_for(method, &file.path, language);
        let identifier = |options: &Value| options["identifier"].as_str().map(String::from);
        registrations.into_iter().map(identifier).collect()
    }

    /// Returns the reply of each source, and the version that they are all about.
    async fn pull_sources(
        &self,
        document: &Document,
        sources: &BTreeSet<Option<String>>,
    ) -> Result<(Version, Vec<Json>)> {
        let mut attempt = 1;
        loop {
            let version = document.version();
            let requests = sources.iter().map(|identifier| {
                let mut params = json!({"textDocument": document.identifier()});
                if let Some(identifier) = identifier {
                    params["identifier"] = identifier.as_str().into();
                }
                self.request(DocumentDiagnosticRequest::METHOD, params)
            });
            match join_all(requests).await.into_iter().collect::<Result<_>>() {
                Err(error) if error.kind() == ErrorKind::Retry && attempt < PULL_COUNT_MAX => {}
                replies => return Ok((version, replies?)),
            }
            tasks::sleep(PULL_DELAY * attempt).await;
            attempt += 1;
        }
    }

    fn set_diagnostics(
        &self,
        path: &str,
        delivery: Delivery,
        version: Option<Version>,
        list: &List<&RawValue>,
    ) {
        let mut diagnostics = self.diagnostics.borrow_mut();
        let mut target = None;
        if let Some(document) = self.document(path) {
            let version = version.or(self.documents.borrow().sent_version(path));
            let version = version.unwrap_or(document.version());
            let is_superseded = diagnostics.version(path, delivery) > Some(version);
            let base = match document.at_version(version) {
                _ if is_superseded => return,
                Some(base) => base,
                None if list.total == 0 => document.current(),
                None => return,
            };
            target = Some((document.buffer, base));
        }
        let (kept, total) = (diagnostics.set(path, delivery, list), list.total);
        if kept < total {
            self.warn(
                "diagnostics",
                &format!("showing {kept} of {total} diagnostics in {path}"),
            );
        }
        if let Some((buffer, base)) = target {
            diagnostics.confirm(path, delivery);
            logged(diagnostics.show(path, delivery, buffer, base, self.encoding()));
        }
    }
}
