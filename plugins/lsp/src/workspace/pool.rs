//! The servers that have been started, and the watches of their projects.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{Error, RequestEvent, Result, files};

use super::disk::Disk;
use super::ignored::IgnoredFiles;
use crate::config::ServerConfig;
use crate::root;
use crate::server::{Server, Status, lifecycle};
use crate::tasks::logged;

/// Beyond this, a new server replaces one that has no open files.
const WARM_COUNT_MAX: usize = 8;
/// The host's limit on the programs of one tool.
const LIVE_COUNT_MAX: usize = 16;

#[derive(Default)]
pub struct Pool {
    servers: Vec<Rc<Server>>,
    watches: BTreeMap<String, ProjectWatch>,
}

#[derive(Default)]
struct ProjectWatch {
    /// That of `files.watch`, until it fails.
    request: Option<u64>,
    ignored: IgnoredFiles,
}

/// The server that a file needs.
pub struct Wanted<'a> {
    pub config: Rc<ServerConfig>,
    pub root: &'a str,
    pub project: &'a str,
}

impl Pool {
    pub fn servers(&self) -> &[Rc<Server>] {
        &self.servers
    }

    pub fn has_project(&self, project: &str) -> bool {
        self.servers.iter().any(|server| server.project == project)
    }

    /// Stops and forgets servers.
    pub fn remove(&mut self, is_chosen: impl Fn(&Rc<Server>) -> bool) {
        for server in self.servers.extract_if(.., |server| is_chosen(server)) {
            lifecycle::stop(&server);
        }
    }

    /// Returns whether the server for a root may turn out to be one that is still starting.
    pub fn is_undecided(&self, wanted: &Wanted<'_>) -> bool {
        let is_starting = |server: &Rc<Server>| server.status() == Status::Starting;
        self.find(wanted).is_none() && self.siblings(wanted).any(is_starting)
    }

    /// Returns the server of a root. It is added to a running server if possible.
    pub fn find_or_start(&mut self, wanted: Wanted<'_>) -> Result<Rc<Server>> {
        if let Some(server) = self.find(&wanted) {
            return Ok(Rc::clone(server));
        }
        if let Some(server) = self.siblings(&wanted).find(|it| it.accepts_folders()) {
            server.add_folder(wanted.root);
            return Ok(Rc::clone(server));
        }
        self.make_room(&wanted)?;
        self.watch(wanted.project);
        let server = Server::new(wanted.config, wanted.root.into(), wanted.project.into());
        let server = Rc::new(server);
        lifecycle::start(&server);
        self.servers.push(Rc::clone(&server));
        Ok(server)
    }

    /// Handles an event if it belongs to the watch of a project. Fails if that has ended.
    pub fn watched(&mut self, request: u64, event: &RequestEvent) -> Result {
        for (project, watch) in &mut self.watches {
            if watch.request != Some(request) {
                watch.ignored.handle(request, event)?;
                continue;
            }
            match event {
                RequestEvent::Changed(changes) => {
                    let servers = self.servers.iter().filter(|it| it.project == *project);
                    servers.for_each(|server| server.files_changed(changes));
                    watch.ignored.exclude(changes);
                }
                RequestEvent::Finished(Err(error)) => {
                    watch.request = None;
                    return Err(error.clone());
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Extends the watches of ignored files to the servers' new watchers and documents.
    pub fn update_watches(&mut self) {
        for server in &self.servers {
            if server.has_new_interests.take()
                && server.has_watchers()
                && let Some(watch) = self.watches.get_mut(&server.project)
            {
                watch.ignored.serve(server);
            }
        }
    }

    fn find(&self, wanted: &Wanted<'_>) -> Option<&Rc<Server>> {
        let mut all = self.servers.iter();
        all.find(|server| server.has_folder(wanted.root) && server.config == wanted.config)
    }

    /// Returns the servers that differ only in their root. Trust is per project, so they are of the
    /// same one. A package with its own copy of the program may need that version.
    fn siblings<'a>(&'a self, wanted: &Wanted<'_>) -> impl Iterator<Item = &'a Rc<Server>> {
        let copy =
            |root: &str| root::own_copy(&Disk, wanted.config.program(), wanted.project, root);
        self.servers.iter().filter(move |server| {
            server.project == wanted.project
                && server.config == wanted.config
                && copy(&server.root) == copy(wanted.root)
        })
    }

    /// Stops idle servers: those of other projects first, and then the least recently used.
    fn make_room(&mut self, wanted: &Wanted<'_>) -> Result {
        let is_live = |server: &Server| !matches!(server.status(), Status::Down(_));
        let is_near = |server: &Server| server.project == wanted.project;
        if self.servers.len() >= WARM_COUNT_MAX {
            self.remove(|server| server.is_idle() && !is_live(server) && !is_near(server));
        }
        loop {
            let live = self.servers.iter().filter(|server| is_live(server));
            let count = live.clone().count();
            let idle = live.filter(|server| server.is_idle() && count >= WARM_COUNT_MAX);
            let oldest = idle.min_by_key(|server| (is_near(server), server.touched_at.get()));
            match oldest.cloned() {
                Some(oldest) => self.remove(|server| Rc::ptr_eq(server, &oldest)),
                None if count < LIVE_COUNT_MAX => return Ok(()),
                None => {
                    return Err(Error::failed(format!(
                        "cannot start {}: {count} servers have open files; close the files of one",
                        wanted.config.name
                    )));
                }
            }
        }
    }

    /// Watches a project, and no longer those without a server.
    fn watch(&mut self, project: &str) {
        self.watches.retain(|other, watch| {
            let is_used = other == project || self.servers.iter().any(|it| it.project == *other);
            if !is_used {
                watch.request.into_iter().for_each(files::cancel);
            }
            is_used
        });

        let watch = self.watches.entry(project.into()).or_default();
        if watch.request.is_none() {
            logged(files::watch(project).map(|request| watch.request = Some(request)));
        }
    }
}
