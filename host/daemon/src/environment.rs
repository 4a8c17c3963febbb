//! Chooses the environment of commands, terminals and tools' programs.
//!
//! Environments hold secrets, so they stay in memory and are never logged.

mod agent;

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, Weak};

use apex_replica::ids::{ConnectionId, SessionId};
use apex_replica::protocol::shell::Login;
use apex_replica::protocol::{Hello, Takeover};
use apex_replica::small_map::SmallMap;
use tokio::process::Command;

use self::agent::AgentLink;
use crate::lock::lock;
use crate::project;
use crate::storage::disk::umask::Umask;
use crate::storage::files::path_of;
use crate::systemd;

/// The most projects per session whose environment is remembered. The oldest is dropped.
const PROJECT_COUNT_MAX: usize = 256;

/// Variables that belong to a login rather than to a project.
const LOGIN_VARIABLES: &[&str] = &[
    "DBUS_SESSION_BUS_ADDRESS",
    "DISPLAY",
    "KRB5CCNAME",
    "SSH_AGENT_PID",
    "SSH_ASKPASS",
    "SSH_AUTH_SOCK",
    "SSH_CLIENT",
    "SSH_CONNECTION",
    "SSH_TTY",
    "TMUX",
    "TMUX_PANE",
    "WAYLAND_DISPLAY",
    "WINDOWID",
    "XAUTHORITY",
    "XDG_SESSION_ID",
    "XDG_SESSION_TYPE",
];

/// Variables that describe only the process that had them.
const PROCESS_VARIABLES: &[&str] = &[
    "%",
    "APEX_LOGIN",
    "APEX_OVER_SSH",
    "COLUMNS",
    "LINES",
    "OLDPWD",
    "PWD",
    "SSH_ORIGINAL_COMMAND",
    "TERM_PROGRAM_VERSION",
    "_",
    "acmeaddr",
    "samfile",
    "winid",
    crate::caller::VARIABLE,
    systemd::NOTIFY_VARIABLE,
];

/// Variables that git sets for its editor. Later git commands would use the wrong index or author.
const GIT_EDITOR_VARIABLES: &[&str] = &[
    "GIT_AUTHOR_DATE",
    "GIT_AUTHOR_EMAIL",
    "GIT_AUTHOR_NAME",
    "GIT_CONFIG_PARAMETERS",
    "GIT_DIR",
    "GIT_INDEX_FILE",
    "GIT_PREFIX",
    "GIT_REFLOG_ACTION",
    "GIT_WORK_TREE",
];

/// The complete environment of a program.
#[derive(Clone)]
pub struct Environment {
    pub variables: BTreeMap<OsString, OsString>,
    /// `None` keeps the daemon's.
    pub(crate) umask: Option<u32>,
}

impl fmt::Debug for Environment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Environment").finish_non_exhaustive()
    }
}

impl From<Login> for Environment {
    fn from(login: Login) -> Self {
        let valid = login.variables.iter().filter(|(name, value)| {
            !name.is_empty() && !name.contains(['=', '\0']) && !value.contains('\0')
        });
        let variables = valid.map(|(name, value)| (path_of(name).into(), path_of(value).into()));
        Self::inherited(variables.collect(), login.umask.map(|mask| mask & 0o777))
    }
}

impl Environment {
    pub fn of_daemon() -> Self {
        Self::inherited(std::env::vars_os().collect(), None)
    }

    fn inherited(mut variables: BTreeMap<OsString, OsString>, umask: Option<u32>) -> Self {
        let is_under_git = variables.contains_key(OsStr::new("GIT_EXEC_PATH"));
        let from_git = GIT_EDITOR_VARIABLES.iter().filter(|_| is_under_git);
        for name in PROCESS_VARIABLES.iter().chain(from_git) {
            variables.remove(OsStr::new(name));
        }
        Self { variables, umask }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&OsStr> {
        self.variables
            .get(OsStr::new(name))
            .map(OsString::as_os_str)
    }

    pub fn set(&mut self, name: &str, value: impl AsRef<OsStr>) {
        self.variables.insert(name.into(), value.as_ref().into());
    }

    fn set_or_remove(&mut self, name: &str, value: Option<&OsStr>) {
        match value {
            Some(value) => self.set(name, value),
            None => drop(self.variables.remove(OsStr::new(name))),
        }
    }

    pub fn path(&self) -> &OsStr {
        self.get("PATH").unwrap_or_default()
    }

    /// Adds a directory to the end of `PATH`, unless it is already listed.
    pub fn extend_path(&mut self, directory: &Path) {
        let mut path = self.path().to_owned();
        if std::env::split_paths(&path).all(|listed| listed != directory) {
            if !path.is_empty() {
                path.push(":");
            }
            path.push(directory);
            self.set("PATH", path);
        }
    }

    /// Returns a command that runs a shell script in this environment.
    pub(crate) fn shell(&self, script: impl AsRef<OsStr>) -> Command {
        let umask = self.umask.map(|mask| format!("umask {mask:03o}; "));
        let mut line = OsString::from(umask.unwrap_or_default());
        line.push(script);
        let mut command = Command::new("/bin/sh");
        command
            .arg0("sh")
            .arg("-c")
            .arg(line)
            .env_clear()
            .envs(&self.variables);
        command
    }

    /// Like [`Self::shell`], for a script in the language of the user's own shell.
    pub(crate) fn user_shell(&self, script: impl AsRef<OsStr>) -> Command {
        let mut command = self.shell(r#"exec "${SHELL:-/bin/sh}" -c "$1""#);
        command.arg("sh").arg(script);
        command
    }

    /// Returns a command that runs a program in this environment. Its arguments are not expanded.
    pub fn program(&self, file: &Path) -> Command {
        // Setting the child's umask without a shell would need unsafe code.
        let mut command = self.shell(r#"exec "$0" "$@""#);
        command.arg(file);
        command
    }
}

/// The information that a connection sends about itself before `Hello`.
#[derive(Debug, Default)]
pub(crate) struct Origin {
    pub(crate) environment: Option<Environment>,
    /// The canonical working directory of an interactive UI.
    pub(crate) directory: Option<PathBuf>,
}

/// The environments of one session. Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct Environments(Arc<Mutex<Sources>>);

#[derive(Debug, Default)]
struct Sources {
    /// Project roots, oldest first.
    projects: Vec<(PathBuf, Arc<Environment>)>,
    uis: SmallMap<ConnectionId, Arc<Environment>>,
    /// The project that each of those UIs was started in.
    roots: SmallMap<ConnectionId, PathBuf>,
    leader: Option<ConnectionId>,
    creator: Option<Arc<Environment>>,
    /// Whether the session is new and no client has attached yet.
    awaits_creator: bool,
    /// The source of the login variables.
    login: Option<Arc<Environment>>,
    agent: Option<AgentLink>,
    runtime_dir: PathBuf,
    /// The changes made by `Local`. `None` removes a variable.
    overrides: BTreeMap<String, Option<OsString>>,
}

impl Sources {
    fn set_login(&mut self, login: Arc<Environment>) {
        if let Some(agent) = &mut self.agent {
            agent.point_to(login.get(agent::VARIABLE));
        }
        self.login = Some(login);
    }
}

impl Environments {
    /// Returns the private directory for the sockets that programs are given.
    pub fn runtime_dir(&self) -> PathBuf {
        lock(&self.0).runtime_dir.clone()
    }

    /// Returns the environment for a program that runs in `directory`. Accesses the disk.
    pub fn lookup(&self, directory: &Path) -> Environment {
        self.lookup_for(None, directory)
    }

    /// Like [`Self::lookup`], for a program that a UI runs. That UI's own environment applies,
    /// except in a project that another UI was started in.
    pub(crate) fn lookup_for(&self, ui: Option<ConnectionId>, directory: &Path) -> Environment {
        let project = self.of_project(&project::resolve(directory));
        let sources = lock(&self.0);
        let leader = sources.leader.and_then(|id| sources.uis.get(&id));
        let own = ui.and_then(|id| sources.uis.get(&id));
        let own_root = ui.and_then(|id| sources.roots.get(&id));
        let project = project.filter(|(root, _)| Some(root) != own_root);
        let project = project.as_ref().map(|(_, environment)| environment);
        let chosen = project.or(own).or(leader).or(sources.creator.as_ref());
        let mut environment =
            chosen.map_or_else(Environment::of_daemon, |found| Environment::clone(found));
        if let Some(login) = own.or(sources.login.as_ref()) {
            for name in LOGIN_VARIABLES {
                environment.set_or_remove(name, login.get(name));
            }
        }
        if let Some(link) = sources.agent.as_ref().and_then(AgentLink::path) {
            environment.set(agent::VARIABLE, link);
        }
        for (name, value) in &sources.overrides {
            environment.set_or_remove(name, value.as_deref());
        }
        environment
    }

    /// A repository covers its submodules, but a plain directory does not cover projects below it.
    fn of_project(&self, directory: &Path) -> Option<(PathBuf, Arc<Environment>)> {
        let mut projects = lock(&self.0).projects.clone();
        projects.retain(|(root, _)| {
            directory.starts_with(root)
                && (project::is_marked(root)
                    || !project::root(directory).is_some_and(project::is_marked))
        });
        projects
            .into_iter()
            .max_by_key(|(root, _)| root.as_os_str().len())
    }

    pub(crate) fn attach(&self, connection: ConnectionId, origin: Origin, hello: &Hello) {
        let root = origin.directory.as_deref().and_then(project::root);
        let mut sources = lock(&self.0);
        let is_creator = std::mem::take(&mut sources.awaits_creator);
        let Some(environment) = origin.environment.map(Arc::new) else {
            return;
        };
        if is_creator {
            sources.creator = Some(Arc::clone(&environment));
            sources.set_login(Arc::clone(&environment));
        }
        if origin.directory.is_none() {
            return;
        }
        sources.uis.insert(connection, Arc::clone(&environment));
        sources.roots.extend(root.map(|it| (connection, it.into())));
        // A watching or reconnecting UI provides its login once it leads.
        let is_starting = hello.resume.is_none();
        if hello.takeover == Takeover::Watch {
            return;
        }
        if is_starting {
            sources.set_login(Arc::clone(&environment));
        }
        let projects = &mut sources.projects;
        if let Some(root) = root
            && (is_starting || projects.iter().all(|(known, _)| known != root))
        {
            projects.retain(|(known, _)| known != root);
            projects.push((root.to_owned(), environment));
            if projects.len() > PROJECT_COUNT_MAX {
                projects.remove(0);
            }
        }
    }

    pub(crate) fn detach(&self, connection: ConnectionId) {
        let mut sources = lock(&self.0);
        sources.uis.remove(&connection);
        sources.roots.remove(&connection);
    }

    pub(crate) fn set_leader(&self, leader: Option<ConnectionId>) {
        let mut sources = lock(&self.0);
        if std::mem::replace(&mut sources.leader, leader) != leader
            && let Some(login) = leader.and_then(|id| sources.uis.get(&id)).cloned()
        {
            sources.set_login(login);
        }
    }

    pub(crate) fn set_override(&self, name: String, value: Option<OsString>) {
        lock(&self.0).overrides.insert(name, value);
    }

    pub(crate) fn clear_overrides(&self) {
        lock(&self.0).overrides.clear();
    }
}

/// Finds the umask for what a client creates. It is the one that the client's commands would get.
#[derive(Clone, Debug)]
pub(crate) struct Umasks {
    pub(crate) environments: Environments,
    pub(crate) ui: Option<ConnectionId>,
}

impl Umasks {
    /// Returns the umask for a new file or directory. Accesses the disk.
    pub(crate) fn for_entry(&self, path: &Path) -> Umask {
        let directory = path.parent().unwrap_or(path);
        Umask(self.environments.lookup_for(self.ui, directory).umask)
    }
}

/// Lets connections find the environments of running sessions. Clones share their state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registry(Arc<Mutex<BTreeMap<SessionId, Weak<Mutex<Sources>>>>>);

impl Registry {
    /// Returns the environments of a session that is starting.
    pub(crate) fn open(
        &self,
        session: SessionId,
        runtime_dir: &Path,
        is_new: bool,
    ) -> Environments {
        let sources = Arc::new(Mutex::new(Sources {
            awaits_creator: is_new,
            runtime_dir: runtime_dir.into(),
            agent: Some(AgentLink::new(runtime_dir, session)),
            ..Sources::default()
        }));
        let mut sessions = lock(&self.0);
        sessions.retain(|_, sources| sources.strong_count() > 0);
        sessions.insert(session, Arc::downgrade(&sources));
        Environments(sources)
    }

    pub(crate) fn get(&self, session: SessionId) -> Option<Environments> {
        lock(&self.0).get(&session)?.upgrade().map(Environments)
    }
}
