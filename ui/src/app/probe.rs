//! Questions which files exist: to the system, or to the daemon of another machine.

use apex_core::address;
use apex_core::ids::ViewId;
use apex_core::message::{ClientMessage, Query};
use apex_core::name;
use apex_core::node::windows::Placement;
use apex_core::text::Span;

use super::exec::is_built_in;
use super::files::{Pending, directory_of, join};
use super::look::Sought;
use super::{App, Effect};

/// Built-in commands whose argument is a file.
const FILE_COMMANDS: [&str; 7] = ["Dump", "Get", "Incl", "Load", "New", "Put", "Put!"];

/// What waits for the answer which files exist.
#[derive(Clone, Debug)]
pub(super) enum Probe {
    /// A look.
    Look(Sought),
    /// A command whose argument may be the name of a file.
    Argued(Argued),
    /// An absolute path to open, which ends in an address unless a file has the whole name.
    Place(String, Option<Placement>),
}

/// A command with the text that was selected.
#[derive(Clone, Debug)]
pub(super) struct Argued {
    /// Where it stands.
    view: ViewId,
    at: Span,
    command: String,
    argument: String,
    /// The file that the argument names, if there is one.
    path: String,
}

impl Probe {
    fn paths(&self) -> Vec<String> {
        match self {
            Self::Look(sought) => sought.paths(),
            Self::Place(path, _) => vec![path.clone()],
            Self::Argued(argued) => vec![argued.path.clone()],
        }
    }
}

impl App {
    /// Asks which files exist.
    pub(super) fn probe(&mut self, asked: Probe) {
        let paths = asked.paths();
        if self.opening.is_remote {
            let request = self.send(|request| ClientMessage::Query {
                request,
                session: None,
                query: Query::Files(paths),
            });
            self.pending.insert(request, Pending::Probe(asked));
            return;
        }
        let probe = self.next_probe;
        self.next_probe += 1;
        self.probes.insert(probe, asked);
        self.effects.push(Effect::Probe { probe, paths });
    }

    /// Opens `FILE[:ADDRESS]`. An existing file whose name ends like an address takes precedence.
    pub(super) fn open_place(
        &mut self,
        directory: &str,
        place: &str,
        placement: Option<Placement>,
    ) {
        match address::user::split(place) {
            (name, "") => self.open(directory, name, "", placement),
            (name, address) => {
                let path = format!("{}:{address}", join(directory, name));
                self.probe(Probe::Place(path, placement));
            }
        }
    }

    /// Takes the system's answer which files exist.
    pub(super) fn probed(&mut self, probe: u64, found: &[String]) {
        if let Some(asked) = self.probes.remove(&probe) {
            self.go_on_with(asked, found);
        }
    }

    /// Does what waited for the answer.
    pub(super) fn go_on_with(&mut self, asked: Probe, found: &[String]) {
        match asked {
            Probe::Look(sought) => self.look_on(&sought, found),
            Probe::Place(path, placement) => {
                let (name, address) = if found.contains(&path) {
                    (path.as_str(), "")
                } else {
                    address::user::split(&path)
                };
                self.open(directory_of(name), name, address, placement);
            }
            Probe::Argued(argued) => {
                let is_file = found.contains(&argued.path);
                let word = argued.command.split_whitespace().next().unwrap_or_default();
                let argument = if is_file && is_built_in(word) {
                    name::quote(&argued.path).into_owned()
                } else if is_file {
                    argued.path
                } else {
                    argued.argument
                };
                self.run_command(argued.view, (argued.at, &argued.command), Some(argument));
            }
        }
    }

    /// Runs a command with the text that was selected as its argument. The name of a file becomes
    /// its full name first: the command may run in another directory.
    pub(super) fn run_argued(&mut self, view: ViewId, (at, command): (Span, &str), argument: &str) {
        let word = command.split_whitespace().next().unwrap_or_default();
        let takes_file = !is_built_in(word) || FILE_COMMANDS.contains(&word);
        let is_name = !argument.trim().is_empty() && !argument.contains('\n');
        if !takes_file || !is_name || self.client.is_away() {
            return self.run_command(view, (at, command), Some(argument.to_owned()));
        }
        let directory = self.directory(self.selected.unwrap_or(view));
        self.probe(Probe::Argued(Argued {
            view,
            at,
            command: command.to_owned(),
            argument: argument.to_owned(),
            path: join(&directory, argument),
        }));
    }
}
