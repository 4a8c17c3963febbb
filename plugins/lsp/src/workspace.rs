//! Decides which servers handle each buffer, and starts them.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::types::{Edited, Saved};
use apex_sdk::{
    BufferId, Error, ErrorKind, Level, RequestEvent, Result, SaveCause, desk, files, programs,
    session,
};

use crate::config::{self, ServerConfig};
use crate::document::{Document, SourceFile, parent};
use crate::root;
use crate::server::{Server, lifecycle};
use crate::tasks::{self, logged};

/// Opening a buffer can make several host requests, and one call may make only 32.
const OPEN_COUNT_MAX: usize = 4;
/// Beyond this, a new server replaces one of another project that has no open files.
const WARM_COUNT_MAX: usize = 8;

/// A document and its servers, in order of precedence. There is at least one.
#[derive(Clone)]
pub struct Served {
    pub document: Rc<Document>,
    pub servers: Vec<Rc<Server>>,
}

#[derive(Default)]
pub struct Workspace {
    configs: Vec<Rc<ServerConfig>>,
    config_path: String,
    config_error: Option<Error>,
    servers: Vec<Rc<Server>>,
    served: BTreeMap<BufferId, Served>,
    /// Buffers whose servers must be determined again.
    queued: BTreeSet<BufferId>,
    /// The `files.watch` request of each project.
    watches: BTreeMap<String, u64>,
    /// The notice of each problem, so that it is shown once.
    warnings: BTreeMap<String, Option<u64>>,
}

impl Workspace {
    pub fn servers(&self) -> &[Rc<Server>] {
        &self.servers
    }

    pub fn served(&self) -> &BTreeMap<BufferId, Served> {
        &self.served
    }

    pub fn warnings(&self) -> impl Iterator<Item = &String> {
        self.warnings.keys()
    }

    /// Reads the configuration, and replaces the servers whose definition changed. An invalid file
    /// changes nothing: the defaults might start a server that it disables.
    pub fn configure(&mut self) -> Result {
        take(&mut self.warnings)
            .into_values()
            .flatten()
            .for_each(desk::clear);
        let configs = apex_sdk::config::read().and_then(|file| {
            self.config_path = file.path;
            let invalid = |problem| Error::failed(format!("tools/lsp.toml: {problem}"));
            config::parse(&file.text).map_err(invalid)
        });
        self.config_error = configs.as_ref().err().cloned();
        let configs = configs.inspect_err(|error| self.warn(&error.message))?;
        self.restart(|server| !configs.contains(&server.config));
        self.configs = configs;
        Ok(())
    }

    /// Stops and forgets servers. Those that an open buffer needs start again.
    pub fn restart(&mut self, is_chosen: impl Fn(&Rc<Server>) -> bool) {
        for server in self.servers.extract_if(.., |server| is_chosen(server)) {
            lifecycle::stop(&server);
        }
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
        for _ in 0..OPEN_COUNT_MAX {
            let Some(buffer) = self.queued.pop_first() else {
                break;
            };
            // Many buffers have no server. A command reports why.
            self.refresh(buffer).ok();
        }
        if !self.queued.is_empty() {
            tasks::call_after(Duration::ZERO);
        }
        for server in &self.servers {
            server.flush();
        }
    }

    /// Returns a buffer's servers, or why it has none.
    pub fn require(&mut self, buffer: BufferId) -> Result<Served> {
        if self.servers.iter().any(|server| server.lacks_trust.get()) {
            self.retry_untrusted();
        }
        match self.served.get(&buffer) {
            Some(served) if !self.queued.contains(&buffer) => Ok(served.clone()),
            _ => self.refresh(buffer),
        }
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
        if saved.path == self.config_path {
            logged(self.configure());
        }
    }

    /// Handles an event if it belongs to the watch of a project.
    pub fn watched(&mut self, request: u64, event: &RequestEvent) {
        let Some((project, _)) = self.watches.iter().find(|(_, id)| **id == request) else {
            return;
        };
        match event {
            RequestEvent::Changed(changes) => {
                let servers = self
                    .servers
                    .iter()
                    .filter(|server| server.project == *project);
                servers.for_each(|server| server.files_changed(changes));
            }
            RequestEvent::Finished(Err(error)) => {
                self.watches.retain(|_, id| *id != request);
                self.warn(&format!(
                    "servers will miss changes on disk: {}",
                    error.message
                ));
            }
            _ => {}
        }
    }

    fn refresh(&mut self, buffer: BufferId) -> Result<Served> {
        self.assign(buffer).inspect_err(|_| self.close(buffer))
    }

    fn assign(&mut self, id: BufferId) -> Result<Served> {
        let buffer = session::buffer(id)?;
        if !session::windows().iter().any(|window| window.body == id) {
            return Err(Error::failed("the buffer has no window"));
        }
        let file = SourceFile::of(&buffer)?;
        if self
            .served
            .get(&id)
            .is_some_and(|served| served.document.file != file)
        {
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
        let servers = self.servers_for(&file)?;
        let document = match self.served.remove(&id) {
            Some(old) => {
                let is_kept = |old: &Rc<Server>| servers.iter().any(|new| Rc::ptr_eq(new, old));
                let dropped = old.servers.iter().filter(|server| !is_kept(server));
                dropped.for_each(|server| server.close(&old.document));
                old.document
            }
            None => Rc::new(Document::load(&buffer, file)?),
        };
        for server in &servers {
            if server.document(&document.file.path).is_none() {
                server.open(&document);
            }
        }
        let served = Served { document, servers };
        self.served.insert(id, served.clone());
        Ok(served)
    }

    fn servers_for(&mut self, file: &SourceFile) -> Result<Vec<Rc<Server>>> {
        let mut configs = self.configs.clone();
        configs.retain(|config| config.language_id(&file.path, &file.language).is_some());
        let owner = self.servers.iter().find(|server| {
            server.libraries.borrow().contains(&file.path) && configs.contains(&server.config)
        });
        if let Some(owner) = owner
            && !self.watches.contains_key(&file.project)
        {
            return Ok(vec![Rc::clone(owner)]);
        }
        let (mut servers, mut failure) = (Vec::new(), self.config_error.clone());
        for config in configs {
            match self.find_or_start(config, file) {
                Ok(server) => servers.push(server),
                Err(error) => failure = Some(error),
            }
        }
        if servers.is_empty() {
            let path = &self.config_path;
            let none = || Error::failed(format!("no language server for this file; see {path}"));
            return Err(failure.unwrap_or_else(none));
        }
        Ok(servers)
    }

    fn find_or_start(&mut self, config: Rc<ServerConfig>, file: &SourceFile) -> Result<Rc<Server>> {
        // This comes first, so that the user is not asked to trust a program that is missing.
        let is_installed = |directory| programs::is_installed(&config.command, directory);
        let is_beside_file = || match is_installed(parent(&file.path)) {
            // The directory of a new file may not exist yet.
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
            result => result,
        };
        if !is_installed(&file.project)? && !is_beside_file()? {
            let message = format!("{} is not installed; {}", config.name, config.remedy());
            // Not everyone wants a server. A command that needs it reports this too.
            self.note(Level::Debug, &message);
            return Err(Error::failed(message));
        }
        let root = root::find(&Disk, &config.roots, &file.project, parent(&file.path));
        let mut known = self.servers.iter();
        if let Some(server) = known.find(|server| server.config == config && server.root == root) {
            return Ok(Rc::clone(server));
        }
        if !self.watches.contains_key(&file.project) {
            let watch = files::watch(&file.project);
            logged(watch.map(|request| self.watches.insert(file.project.clone(), request)));
        }
        if self.servers.len() >= WARM_COUNT_MAX
            && let Some(idle) = self
                .servers
                .iter()
                .position(|server| server.project != file.project && server.documents().is_empty())
        {
            lifecycle::stop(&self.servers.remove(idle));
        }
        self.watches.retain(|project, request| {
            let is_used = *project == file.project
                || self.servers.iter().any(|server| server.project == *project);
            if !is_used {
                files::cancel(*request);
            }
            is_used
        });
        let server = Rc::new(Server::new(config, root.into(), file.project.clone()));
        lifecycle::start(&server);
        self.servers.push(Rc::clone(&server));
        Ok(server)
    }

    fn warn(&mut self, text: &str) {
        self.note(Level::Warning, text);
    }

    fn note(&mut self, level: Level, text: &str) {
        let notify = || desk::notify(level as u32, text).ok();
        self.warnings.entry(text.into()).or_insert_with(notify);
    }
}

struct Disk;

impl root::Files for Disk {
    fn exists(&self, path: &Path) -> bool {
        matches!(files::kind(&path.to_string_lossy()), Ok(1..))
    }

    fn read(&self, path: &Path) -> Option<String> {
        files::read(path.to_str()?).ok()
    }
}
