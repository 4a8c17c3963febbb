//! Decides which servers handle each buffer, and starts them.

mod choice;
mod definitions;
mod disk;
mod library;
mod listings;
mod warnings;

mod ignored;

mod pool;

mod search;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::types::{Edited, Saved};
use apex_sdk::{
    BufferId, BufferInfo, Error, ErrorKind, Level, RequestEvent, Result, SaveCause, session,
};

use self::choice::Choice;
pub use self::definitions::Definitions;
use self::library::Owner;
use self::pool::Pool;
use self::search::Search;
use self::warnings::Warnings;
use crate::document::{Document, SourceFile};
use crate::protocol::uri;
use crate::server::{Server, Status};
use crate::tasks::{self, logged};

/// Opening a buffer can make several host requests, and one call may make only 32.
const OPEN_COUNT_MAX: usize = 4;

/// A document and its servers, in order of precedence. There is at least one.
#[derive(Clone)]
pub struct Served {
    pub document: Rc<Document>,
    pub servers: Vec<Rc<Server>>,
}

#[derive(Default)]
pub struct Workspace {
    definitions: Definitions,
    pool: Pool,
    served: BTreeMap<BufferId, Served>,
    /// Buffers whose servers must be determined again.
    queued: BTreeSet<BufferId>,
    /// Buffers that wait to learn whether they can share a server that is starting.
    waiting: BTreeSet<BufferId>,
    warnings: Warnings,
}

impl Workspace {
    pub fn servers(&self) -> &[Rc<Server>] {
        self.pool.servers()
    }

    pub fn served(&self) -> &BTreeMap<BufferId, Served> {
        &self.served
    }

    pub fn warnings(&self) -> impl Iterator<Item = &String> {
        self.warnings.all()
    }

    /// Reads the configuration, and replaces the servers whose definition changed.
    pub fn configure(&mut self) -> Result {
        self.warnings.clear();
        let changed = self.definitions.reload();
        let changed = changed.inspect_err(|it| self.warnings.add(Level::Warning, &it.message))?;
        // An alternative that has failed gets another chance.
        let is_passed_over = |server: &Server| server.has_failed_to_start.get() && server.is_idle();
        self.restart(|server| changed.contains(&server.config.name) || is_passed_over(server));
        Ok(())
    }

    /// Applies the servers of packages, if those have changed.
    fn follow_packages(&mut self) {
        if let Some(mistakes) = self.definitions.read_packages() {
            logged(self.configure());
            for mistake in mistakes {
                self.warnings.add(Level::Warning, &mistake);
            }
        }
    }

    /// Stops and forgets servers. Those that an open buffer needs start again.
    pub fn restart(&mut self, is_chosen: impl Fn(&Rc<Server>) -> bool) {
        self.pool.remove(is_chosen);
        self.queue_all();
    }

    /// Tries again to serve the buffers whose project was not trusted.
    pub fn retry_untrusted(&mut self) {
        self.restart(|server| server.lacks_trust.get());
    }

    pub fn queue(&mut self, buffer: BufferId) {
        self.queued.insert(buffer);
    }

    fn queue_all(&mut self) {
        self.queued
            .extend(session::buffers().iter().map(|buffer| buffer.id));
    }

    /// Opens some queued buffers, and brings the servers up to date.
    pub fn flush(&mut self) {
        self.queue_after_starts();
        for _ in 0..OPEN_COUNT_MAX {
            let Some(buffer) = self.queued.pop_first() else {
                break;
            };
            // Many buffers have no server. A command reports why.
            self.refresh(buffer, true).ok();
        }
        if !self.queued.is_empty() {
            tasks::call_after(Duration::ZERO);
        }
        for server in self.servers() {
            server.flush();
        }
        self.pool.update_watches();
    }

    /// Queues the buffers that depend on how a server's start has ended.
    fn queue_after_starts(&mut self) {
        for server in self.pool.servers() {
            if !server.is_start_unseen.take() {
                continue;
            }
            self.queued.append(&mut self.waiting);
            if server.has_failed_to_start.get() {
                let documents = server.documents();
                self.queued.extend(documents.iter().map(|it| it.buffer));
            }
        }
    }

    /// Returns a buffer's servers, or why it has none.
    pub fn require(&mut self, buffer: BufferId) -> Result<Served> {
        self.queue_after_starts();
        if self.servers().iter().any(|server| server.lacks_trust.get()) {
            self.retry_untrusted();
        }
        let is_due = self.queued.contains(&buffer) || self.waiting.contains(&buffer);
        match self.served.get(&buffer) {
            Some(served) if !is_due => Ok(served.clone()),
            _ => self.refresh(buffer, false),
        }
    }

    /// Returns the servers of all open files, for a request about the project. The one that was
    /// used last comes first, with one of its files.
    pub fn any_served(&self) -> Option<Served> {
        let mut servers = self.servers().to_vec();
        servers.retain(|server| !server.is_idle());
        servers.sort_by_key(|server| Reverse(server.touched_at.get()));

        let document = servers.first()?.documents().pop()?;
        Some(Served { document, servers })
    }

    /// Returns the server that has supplied a buffer's text, and so need not be sent it.
    pub fn supplier(&self, buffer: &BufferInfo) -> Option<Served> {
        self.servers().iter().find_map(|server| {
            let file = SourceFile {
                path: server.sources.borrow().get(&buffer.name)?.clone(),
                name: buffer.name.clone(),
                language: buffer
                    .settings()
                    .ok()?
                    .remove("language")
                    .unwrap_or_default(),
                ..SourceFile::default()
            };
            Some(Served {
                document: Rc::new(Document::load(buffer, file).ok()?),
                servers: vec![Rc::clone(server)],
            })
        })
    }

    /// Returns the servers that have been started and suit a file. It starts none.
    pub fn started_for(&self, file: &SourceFile) -> Vec<Rc<Server>> {
        let configs = self.definitions.of(&file.project).unwrap_or_default();
        let choice = Choice::new(&configs, file);
        let mut servers = self.servers().to_vec();
        servers.retain(|it| it.project == file.project && choice.includes(&it.config.name));
        // A server with a nearer root around the file comes first.
        servers.sort_by_key(|server| {
            let rest = |root: &String| uri::relative(&file.path, root).map(str::len);
            server
                .folders()
                .iter()
                .filter_map(rest)
                .min()
                .unwrap_or(usize::MAX)
        });
        servers
    }

    pub fn close(&mut self, buffer: BufferId) {
        if let Some(served) = self.served.remove(&buffer) {
            served
                .servers
                .iter()
                .for_each(|server| server.close(&served.document));
        }
    }

    pub fn reload(&mut self, buffer: BufferId) {
        self.close(buffer);
        self.queue(buffer);
    }

    pub fn edited(&mut self, edit: &Edited) {
        let Some(Served { document, servers }) = self.served.get(&edit.buffer) else {
            return;
        };
        match document.apply(edit) {
            Ok(old) => servers
                .iter()
                .for_each(|server| server.edited(document, edit, old.as_ref())),
            Err(_) => self.reload(edit.buffer),
        }
    }

    pub fn saved(&mut self, saved: &Saved) {
        self.queue(saved.buffer);
        if saved.cause() == SaveCause::Load {
            return;
        }
        if let Some(Served { document, servers }) = self.served.get(&saved.buffer) {
            servers
                .iter()
                .for_each(|server| server.saved(document, saved.version));
        }
        if saved.path == self.definitions.path {
            logged(self.configure());
        }
    }

    /// Handles an event if it belongs to the watch of a project.
    pub fn watched(&mut self, request: u64, event: &RequestEvent) {
        if let Err(error) = self.pool.watched(request, event) {
            let message = format!("servers will miss changes on disk: {}", error.message);
            self.warnings.add(Level::Warning, &message);
        }
    }

    /// A patient caller can wait for a server that is starting, in case the buffer can share it.
    fn refresh(&mut self, buffer: BufferId, is_patient: bool) -> Result<Served> {
        self.follow_packages();
        self.waiting.remove(&buffer);
        self.assign(buffer, is_patient).inspect_err(|error| {
            if error.kind() == ErrorKind::Retry {
                self.waiting.insert(buffer);
            } else {
                self.close(buffer);
            }
        })
    }

    fn assign(&mut self, id: BufferId, is_patient: bool) -> Result<Served> {
        let buffer = session::buffer(id)?;
        if session::windows_of(id).is_empty() {
            return Err(Error::failed("the buffer has no window"));
        }
        let settings = buffer.settings()?;
        let file = SourceFile::new(&buffer, &settings)?;
        let old = self.served.get(&id).cloned();
        let old_file = old.as_ref().map(|old| &old.document.file);
        if old_file.is_some_and(|old| *old != file) {
            self.close(id);
        }
        let mut documents = self.served.values().map(|served| &served.document);
        if let Some(twin) = documents.find(|open| open.buffer != id && open.file.path == file.path)
        {
            let name = &twin.file.name;
            return Err(Error::failed(format!(
                "this file is also open as {name}; use that window"
            )));
        }
        let tables = settings.get("project.servers").map_or("", String::as_str);
        if self.definitions.update(&file.project, tables) {
            self.warnings.clear();
            self.pool
                .remove(|it| it.project == file.project && it.is_idle());
        }
        let is_other = |old: &SourceFile| old.path != file.path || old.language != file.language;
        let mut recorded = Owner::recorded(&settings);
        if old_file.is_some_and(is_other) && recorded.take().is_some() {
            logged(library::record(id, None));
        }
        let servers = self.servers_for(id, &file, recorded, is_patient);
        let served = servers.and_then(|servers| self.connect(&buffer, file, servers));
        if let Some(old) = old {
            self.retire(&old, &served);
        }
        served
    }

    fn servers_for(
        &mut self,
        buffer: BufferId,
        file: &SourceFile,
        recorded: Option<Owner>,
        is_patient: bool,
    ) -> Result<Vec<Rc<Server>>> {
        let mut search = Search {
            file,
            is_patient,
            definitions: &self.definitions,
            pool: &mut self.pool,
            warnings: &mut self.warnings,
        };
        let Some(server) = search.library_server(recorded.as_ref())? else {
            return search.servers();
        };
        if recorded.is_none() {
            logged(library::record(buffer, Some(&Owner::of(&server))));
        }
        Ok(vec![server])
    }

    /// Opens a buffer in its servers, and closes it in those that it no longer has.
    fn connect(
        &mut self,
        buffer: &BufferInfo,
        file: SourceFile,
        servers: Vec<Rc<Server>>,
    ) -> Result<Served> {
        let document = match self.served.remove(&buffer.id) {
            Some(old) => {
                let dropped = old.servers.iter().filter(|it| !contains(&servers, it));
                dropped.for_each(|server| server.close(&old.document));
                old.document
            }
            None => Rc::new(Document::load(buffer, file)?),
        };
        for server in &servers {
            server.open(&document);
        }
        let served = Served { document, servers };
        self.served.insert(buffer.id, served.clone());
        Ok(served)
    }

    /// Stops the servers that the settings have taken from their last buffer. One that is down
    /// stays, so that it is not tried again.
    fn retire(&mut self, old: &Served, new: &Result<Served>) {
        let kept = new.as_ref().map_or(&[][..], |new| &new.servers);
        self.pool.remove(|server| {
            contains(&old.servers, server)
                && !contains(kept, server)
                && server.is_idle()
                && !matches!(server.status(), Status::Down(_))
        });
    }
}

fn contains(servers: &[Rc<Server>], server: &Rc<Server>) -> bool {
    servers.iter().any(|other| Rc::ptr_eq(other, server))
}
