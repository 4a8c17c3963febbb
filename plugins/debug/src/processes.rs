//! The adapters, connections and terminals of a run. The host ends them if the tool crashes.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::program::Program;
use apex_sdk::{ChildEvent, Error, Result, files, process, programs, streams, terminal};

use crate::launch::{Plan, Transport};
use crate::protocol::requests::RunInTerminal;

const LISTEN_DEADLINE_MS: u32 = 60_000;

pub struct Processes {
    pub plan: Plan,
    /// The terminals that have opened. Their windows outlive the run.
    pub terminals: Vec<u64>,
    adapter: Option<u64>,
    running: BTreeSet<u64>,
    /// The processes that are or were in a terminal.
    in_terminals: BTreeSet<u64>,
}

impl Processes {
    pub fn new(plan: Plan) -> Self {
        let idle = plan.terminal.as_ref().map(|it| it.process);
        let opened = idle.and_then(terminal::started);
        let running = BTreeSet::from_iter(idle.filter(|_| opened.is_some()));
        Self {
            terminals: Vec::from_iter(opened.map(|it| it.term)),
            adapter: None,
            in_terminals: running.clone(),
            running,
            plan,
        }
    }

    /// Returns a program or a stream for a new session. debugpy names a port for a subprocess.
    pub fn connect(&mut self, port: Option<u32>) -> Result<u64> {
        let id = match (self.adapter, port, &self.plan.transport) {
            (_, _, Transport::Relay) => self.start_adapter()?,
            (Some(adapter), Some(port), _) => streams::connect(adapter, port, LISTEN_DEADLINE_MS)?,
            (_, _, Transport::Stdio) => self.start_adapter()?,
            (adapter, _, &Transport::Port(port)) => {
                let adapter = adapter.map_or_else(|| self.start_adapter(), Ok)?;
                streams::connect(adapter, port.into(), LISTEN_DEADLINE_MS)?
            }
            (adapter, _, Transport::Socket(socket)) => {
                let relay = socket.relay();
                if adapter.is_none() {
                    self.start_adapter()?;
                }
                relay.start_conversation()?.release()
            }
        };
        self.running.insert(id);
        Ok(id)
    }

    fn start_adapter(&mut self) -> Result<u64> {
        let plan = &self.plan;
        let id = if plan.needs_terminal {
            let id = terminal::open(&plan.command, &plan.directory, &plan.environment, None)?;
            self.in_terminals.insert(id);
            id
        } else {
            let adapter = Program::new(&[], &plan.directory).arguments(&plan.command);
            let adapter = adapter.variables(&plan.environment).start_conversation()?;
            programs::contain(adapter.id())?;
            adapter.release()
        };
        self.running.insert(id);
        Ok(*self.adapter.insert(id))
    }

    pub fn open_terminal(&mut self, mut request: RunInTerminal) -> Result<u64> {
        let mut command = request.args;
        let directory = match request.cwd.as_str() {
            "" => &self.plan.directory,
            inside if files::root(inside) == files::root(&self.plan.directory) => inside,
            // The code is the trusted project's, even if it works in a build directory or in /tmp.
            outside => {
                let change = ["sh", "-c", r#"cd "$0" && exec "$@""#, outside];
                command.splice(..0, change.map(String::from));
                &self.plan.directory
            }
        };

        hide_inspector(&mut request.env);
        let variables = request.env.into_iter();
        let variables = variables.filter_map(|(name, value)| Some((name, value?)));
        let id = terminal::open(&command, directory, &Vec::from_iter(variables), None)
            .map_err(|it| Error::failed(format!("cannot open a terminal: {}", it.message)))?;
        self.running.insert(id);
        self.in_terminals.insert(id);
        Ok(id)
    }

    /// Returns whether the event is about one of these processes.
    pub fn handle(&mut self, id: u64, event: &ChildEvent) -> bool {
        match event {
            _ if !self.running.contains(&id) => return false,
            ChildEvent::Writable => self
                .terminals
                .extend(terminal::started(id).map(|it| it.term)),
            ChildEvent::Exited(_) => drop(self.running.remove(&id)),
            ChildEvent::Stdout(_) | ChildEvent::Stderr(_) => {}
        }
        true
    }

    /// Returns whether a process is an adapter that sessions reach through a socket.
    pub fn is_socket_adapter(&self, id: u64) -> bool {
        self.adapter == Some(id) && matches!(self.plan.transport, Transport::Socket(_))
    }

    pub fn is_idle_terminal(&self, id: u64) -> bool {
        self.plan
            .terminal
            .as_ref()
            .is_some_and(|it| it.process == id)
    }

    /// Returns whether a process is one that the adapter has asked a terminal for.
    pub fn is_program(&self, id: u64) -> bool {
        self.in_terminals.contains(&id) && Some(id) != self.adapter && !self.is_idle_terminal(id)
    }

    /// Has an idle terminal show the program's exit code as its own.
    pub fn report_exit(&mut self, code: i64) {
        let ender = self.plan.terminal.as_ref().map(|it| it.ender.clone());
        // If this fails, the terminal is killed later.
        let started = ender.and_then(|it| it.arguments(&[(code & 255).to_string()]).start().ok());
        self.running.extend(started.map(|it| it.release()));
    }

    pub fn has_open_terminal(&self) -> bool {
        !self.running.is_disjoint(&self.in_terminals)
    }

    pub fn kill(&self) {
        self.running.iter().copied().for_each(process::kill);
    }

    pub fn have_exited(&self) -> bool {
        self.running.is_empty()
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Node's inspector listens on loopback, and runs code for anyone who knows its random path.
/// js-debug has Node tell that path to whoever asks, only to keep it out of the terminal.
fn hide_inspector(variables: &mut BTreeMap<String, Option<String>>) {
    // Without the loader that this variable configures, js-debug has to ask for the path itself.
    let has_loader = matches!(variables.get("VSCODE_INSPECTOR_OPTIONS"), Some(Some(_)));
    if has_loader && let Some(Some(options)) = variables.get_mut("NODE_OPTIONS") {
        *options = options.replace("--inspect-publish-uid=http", "--inspect-publish-uid=stderr");
    }
}
