//! Finds the servers of one file, and starts those that are not running.

use std::rc::Rc;

use apex_sdk::{Error, ErrorKind, Level, Result, desk, files, programs};

use super::choice::Choice;
use super::definitions::Definitions;
use super::disk::Disk;
use super::library::Owner;
use super::pool::{Pool, Wanted};
use super::warnings::Warnings;
use crate::config::{ServerConfig, TYPESCRIPT, VUE};
use crate::document::{SourceFile, parent};
use crate::protocol::uri;
use crate::root;
use crate::server::Server;

pub struct Search<'a> {
    pub file: &'a SourceFile,
    /// Whether to fail with [`ErrorKind::Retry`] while a server that it may share is starting.
    pub is_patient: bool,
    pub definitions: &'a Definitions,
    pub pool: &'a mut Pool,
    pub warnings: &'a mut Warnings,
}

impl Search<'_> {
    /// Returns the server that led to the file, if that is a library. Treating it as a project
    /// would ask for trust and start a second instance.
    pub fn library_server(&mut self, recorded: Option<&Owner>) -> Result<Option<Rc<Server>>> {
        let file = self.file;
        if !root::is_dependency(&file.path) && self.pool.has_project(&file.project) {
            return Ok(None);
        }
        let Some(owner) = recorded else {
            let all = self.pool.servers().iter();
            let leaders = all.filter(|it| it.libraries.borrow().contains(&file.path));
            let suitable = leaders.filter(|server| self.suits(server));
            return Ok(suitable.max_by_key(|it| it.touched_at.get()).cloned());
        };
        let mut newest_first = self.pool.servers().iter().rev();
        let is_owner =
            |it: &&Rc<Server>| it.config.name == owner.name && it.has_folder(&owner.root);
        if let Some(server) = newest_first.find(is_owner) {
            return Ok(Some(Rc::clone(server)));
        }
        let Ok(project) = files::root(&owner.root) else {
            return Ok(None);
        };
        let configs = self.definitions.of(&project)?;
        match configs
            .iter()
            .find(|it| it.name == owner.name && it.enabled)
        {
            Some(config) if is_installed(config, &owner.root)? => {
                let wanted = wanted(config, &project, &owner.root, &owner.root);
                self.serve(wanted).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// Returns the servers of a file in its own project, in order of precedence.
    pub fn servers(&mut self) -> Result<Vec<Rc<Server>>> {
        let configs = self.definitions.of(&self.file.project);
        let configs = configs.inspect_err(|it| self.warnings.add(Level::Warning, &it.message))?;
        let mut choice = Choice::new(&configs, self.file);
        // TypeScript's server reads such a file only with the plugin that comes with Vue's.
        if self.file.language == "vue"
            && let Some(vue) = configs.iter().find(|it| it.name == VUE)
            && self.file.server_names().flatten().any(|name| name == VUE)
        {
            let is_chosen = choice
                .alternatives
                .iter()
                .flatten()
                .any(|it| it.name == VUE);
            if !is_chosen || !is_installed(vue, parent(&self.file.path))? {
                choice
                    .alternatives
                    .retain(|list| list[0].name != TYPESCRIPT);
            }
        }
        let path = &self.definitions.path;
        let mut failure = self.definitions.error.clone();
        for name in &choice.unknown {
            let message = format!("unknown server {name} in the settings; define it in {path}");
            self.warnings.add(Level::Warning, &message);
            failure = failure.or(Some(Error::failed(message)));
        }
        let own = choice.own.iter().map(|it| (std::slice::from_ref(it), true));
        let named = choice.alternatives.iter().map(|list| (&list[..], false));
        let mut found: Vec<(Rc<Server>, bool)> = Vec::new();
        for (list, is_own) in named.chain(own) {
            match self.first_usable(list) {
                Ok(server) if found.iter().any(|(it, _)| Rc::ptr_eq(it, &server)) => {}
                Ok(server) => {
                    let precedes =
                        |(it, is_own): &&(Rc<Server>, bool)| *is_own || it.config.is_original();
                    let ahead = found.iter().take_while(|it| !is_own || precedes(it));
                    found.insert(ahead.count(), (server, is_own));
                }
                Err(error) if error.kind() == ErrorKind::Retry || error.is_not_allowed() => {
                    return Err(error);
                }
                Err(error) if is_own => failure = Some(error),
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        if found.is_empty() {
            let none = || Error::failed(format!("no language server for this file; see {path}"));
            return Err(failure.unwrap_or_else(none));
        }
        Ok(found.into_iter().map(|(server, _)| server).collect())
    }

    /// Returns the first of some alternatives that is installed and starts. If none starts, returns
    /// the first that has failed, which tells a command why.
    fn first_usable(&mut self, alternatives: &[Rc<ServerConfig>]) -> Result<Rc<Server>> {
        let (file, mut failed) = (self.file, Vec::<Rc<Server>>::new());
        let directory = parent(&file.path);
        let mut unsuited = None;
        for config in alternatives {
            // This comes first, so that the user is not asked to trust a program that is missing.
            if !programs::is_installed(&config.command, &file.project)?
                && !is_installed(config, directory)?
            {
                continue;
            }
            if let Some(first) = config.requires.first()
                && !root::has_any(&Disk, &config.requires, &file.project, directory)
            {
                unsuited = Some(format!("{} needs a file such as {first}", config.name));
                continue;
            }
            let root = root::find(&Disk, &config.roots, &file.project, directory);
            let server = self.serve(wanted(config, &file.project, root, directory))?;
            if !server.has_failed_to_start.get() {
                failed
                    .iter()
                    .for_each(|it| it.log.borrow_mut().clear_warnings());
                self.warnings.withdraw(&not_installed(alternatives));
                return Ok(server);
            }
            failed.push(server);
        }
        if let Some(server) = failed.into_iter().find(|it| !it.config.tentative) {
            return Ok(server);
        }
        if let Some(message) = unsuited {
            return Err(Error::failed(message));
        }
        let config = &alternatives[0];
        let message = not_installed(alternatives);
        // Few users want a server for every kind of file. A command that needs one reports this.
        if config.is_original() || config.is_customized {
            self.warnings.add(Level::Debug, &message);
        }
        Err(Error::failed(message))
    }

    fn serve(&mut self, wanted: Wanted<'_>) -> Result<Rc<Server>> {
        if self.is_patient && self.pool.is_undecided(&wanted) {
            return Err(Error::new(ErrorKind::Retry, "a server is starting"));
        }
        let server = self.pool.find_or_start(wanted);
        server.inspect_err(|error| self.warnings.add(Level::Debug, &error.message))
    }

    /// Returns whether a server handles the file's language. It may point to files of another one.
    fn suits(&self, server: &Server) -> bool {
        let (file, documents) = (self.file, server.documents());
        let configs = self.definitions.of(&server.project).unwrap_or_default();
        let has_language = |other: &SourceFile| {
            !file.language.is_empty()
                && other.language == file.language
                && uri::relative(&other.path, &server.project).is_some()
        };
        Choice::new(&configs, file).includes(&server.config.name)
            || documents.iter().any(|it| has_language(&it.file))
    }
}

/// Says that none of some alternatives is installed, and how to get the first.
fn not_installed(alternatives: &[Rc<ServerConfig>]) -> String {
    let has_package = |config: &Rc<ServerConfig>| {
        desk::setting(&format!("package.with.{}", config.program())).is_some()
    };
    let offer = if alternatives.iter().any(has_package) {
        "use `Tools -offer`, or "
    } else {
        ""
    };

    let first = &alternatives[0];
    format!("{} is not installed; {offer}{}", first.name, first.remedy())
}

/// Describes the server for the files of a directory, with the virtual environment that they use.
fn wanted<'a>(
    config: &Rc<ServerConfig>,
    project: &'a str,
    root: &'a str,
    directory: &str,
) -> Wanted<'a> {
    let find = || root::interpreter(&Disk, project, directory);
    let config = match (!config.interpreter.is_empty()).then(find).flatten() {
        Some(path) => Rc::new(config.with_interpreter(&path)),
        None => Rc::clone(config),
    };
    Wanted {
        config,
        root,
        project,
    }
}

fn is_installed(config: &ServerConfig, directory: &str) -> Result<bool> {
    match programs::is_installed(&config.command, directory) {
        // The directory of a new file may not exist yet.
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        result => result,
    }
}
