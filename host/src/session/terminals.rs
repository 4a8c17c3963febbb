//! The terminals of a session: their screens are entries that SERVER appends, and they end with the
//! last window that shows them.

pub(super) mod handover;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use apex_core::ids::{ConnectionId, Millis, Place, ProcessId, Shard, TermId};
use apex_core::model::entry::{AttachmentKind, MetaOp, TermOp};
use apex_core::protocol::v2::extension::terminal::Input;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage, Run, ServerMessage};
use apex_core::replica::authority::{Asker, Output};
use apex_core::replica::private::COMMAND_PLACEHOLDER;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

use super::{Session, private};
use crate::config::PROCESS_COUNT_MAX;
use crate::seam::{SessionInput, TaskReport};
use crate::terminal::{
    Control, Keys, Launch, Report, Route, Shared, Terminal, TerminalError, TerminalEvent,
};

/// The terminals whose programs run.
#[derive(Debug, Default)]
pub(super) struct Terminals {
    running: BTreeMap<TermId, Running>,
    tasks: JoinSet<()>,
    shared: Shared,
    /// Exited terminals whose holders stay until the journal has been written this far.
    exits: Vec<(Place, oneshot::Sender<()>)>,
}

#[derive(Debug)]
struct Running {
    keys: Arc<Keys>,
    route: Option<Route>,
    controls: mpsc::UnboundedSender<Control>,
    /// Whether a window has shown it; none did at first.
    was_seen: bool,
    since: Millis,
    /// Whether its program has ended, before a window showed it.
    is_over: bool,
}

impl Terminals {
    pub(super) fn count(&self) -> usize {
        let running = self.running.values();
        running.filter(|running| !running.is_over).count()
    }

    /// Releases the holders whose exit statuses are now in the journal.
    pub(super) fn note_written(&mut self, written: Place) {
        for (_, permit) in self.exits.extract_if(.., |(place, _)| *place <= written) {
            let _ = permit.send(());
        }
    }

    /// Gives one another size.
    pub(super) fn resize(&self, term: TermId, size: (u16, u16)) {
        self.tell(term, Control::Resize(size));
    }

    /// Ends what has the keyboard in one. Returns whether something runs there.
    pub(super) fn kill(&self, process: ProcessId) -> bool {
        self.tell(TermId::new(process.raw()), Control::Kill)
    }

    /// Returns whether there is somebody to hear it.
    fn tell(&self, term: TermId, control: Control) -> bool {
        let running = self.running.get(&term);
        running.is_some_and(|running| running.controls.send(control).is_ok())
    }
}

impl Session {
    /// Runs a program in a terminal. Who asked makes a window for it.
    pub(super) fn new_terminal(&mut self, asker: Asker, run: &Run, size: (u16, u16)) {
        let started = self.start_terminal(asker, run, size);
        let started = started.map(|term| Answer::Opened {
            buffer: term.text(),
            is_new: false,
        });
        self.answer(asker, started);
    }

    fn start_terminal(
        &mut self,
        asker: Asker,
        run: &Run,
        size: (u16, u16),
    ) -> Result<TermId, ErrorMessage> {
        let refused = |code, words: String| ErrorMessage::new(code, words);
        if self.commands.count() + self.terminals.count() >= PROCESS_COUNT_MAX {
            let words = format!(
                "the limit of {PROCESS_COUNT_MAX} running commands has been reached; stop some \
                 with Kill"
            );
            return Err(refused(ErrorCode::Limit, words));
        }
        let failed = |error: TerminalError| refused(ErrorCode::System, error.to_string());
        let environment = self.environment(&run.directory);
        let mut launch = Launch::new(run, environment.variables, size.0, size.1).map_err(failed)?;
        launch.umask = environment.umask;
        let state = self.authority.node().state();
        if !run.command.is_empty() && private::is_from_private_window(state, &run.environment) {
            launch.name = COMMAND_PLACEHOLDER.into();
        }
        let command = launch.name.clone();
        let node = self.authority.node_mut();
        let made = node.new_term(size, command.clone(), run.directory.clone());
        let (term, process) = made.map_err(|error| refused(ErrorCode::BadOp, error.to_string()))?;
        // After a failure, the terminal is deleted like any other that has no window.
        let terminal = handover::start(self, term, &launch).map_err(failed)?;
        let keys = terminal.keys();
        let owner = asker.attachment;
        self.append_meta(MetaOp::ProcStart {
            process,
            owner,
            command,
        });
        self.attend(term, terminal);
        self.settle();
        keys.put(run.input.as_bytes()).map_err(failed)?;
        Ok(term)
    }

    fn attend(&mut self, term: TermId, mut terminal: Terminal) {
        terminal.share(&self.terminals.shared);
        self.terminals
            .shared
            .palette
            .update(self.authority.node().state().meta());
        let (controls, told) = mpsc::unbounded_channel();
        let running = Running {
            keys: terminal.keys(),
            route: None,
            controls,
            was_seen: false,
            since: self.now(),
            is_over: false,
        };
        self.terminals.running.insert(term, running);
        let tasks = &mut self.terminals.tasks;
        while tasks.try_join_next().is_some() {}
        tasks.spawn(terminal.attend(told, reports(term, self.inputs.clone())));
    }

    /// Accepts numbered input. Later input from the leading UI bypasses the session.
    pub(super) fn receive_input(&mut self, asker: Asker, input: &Input) {
        let leader = self
            .leading_peer()
            .filter(|peer| Some(*peer) == asker.connection);
        let sender = self
            .authority
            .node()
            .state()
            .meta()
            .attachments
            .get(&asker.attachment);
        let may_type = leader.is_some() || sender.is_some_and(|it| it.kind != AttachmentKind::Ui);
        let refuse = |code, message: &str| Some(Err(ErrorMessage::new(code, message)));
        let running = self.terminals.running.get_mut(&input.term);
        let reply = match running.filter(|running| !running.is_over) {
            None => refuse(ErrorCode::NotFound, "the terminal's program has exited"),
            Some(running) if may_type || running.keys.has_received(input) => {
                if let Some(leader) = leader.filter(|_| running.route.is_none()) {
                    let routes = &self.config.desk.routes;
                    running.route = Some(routes.open(leader, input.term, running.keys.clone()));
                }
                running.keys.receive(input)
            }
            Some(_) => refuse(ErrorCode::NotLeader, "another UI took over"),
        };
        if let Some(reply) = reply {
            self.answer(asker, reply);
        }
    }

    fn record_exit(&mut self, term: TermId, code: i32) {
        let process = ProcessId::new(term.raw());
        self.append_meta(MetaOp::ProcExit { process, code });
        if let Err(error) = self
            .authority
            .node_mut()
            .append_term(term, TermOp::Exit { code })
        {
            // Its last window was closed.
            tracing::debug!("cannot record that a terminal exited: {error}");
        }
    }

    /// Types into a terminal.
    pub(super) fn type_into(&mut self, asker: Asker, term: TermId, bytes: &[u8]) {
        let running = self.terminals.running.get(&term);
        let typed = running.map(|running| running.keys.put(bytes));
        if let Some(Err(error)) = typed {
            let error = ErrorMessage::new(ErrorCode::Limit, error.to_string());
            let told = asker.connection.map(|connection| {
                let shards = Vec::new();
                Output::Send(connection, ServerMessage::Error { error, shards })
            });
            self.out.extend(told);
        }
    }

    pub(super) fn terminal_event(
        &mut self,
        term: TermId,
        event: TerminalEvent,
        permit: oneshot::Sender<()>,
    ) {
        match event {
            TerminalEvent::Frame(frame) => {
                if let Err(error) = self.authority.node_mut().show_frame(term, &frame) {
                    tracing::warn!("cannot record a terminal's screen update: {error}");
                }
            }
            TerminalEvent::Copied(text) => return self.tell_copied(term, text),
            TerminalEvent::Exited(code) => {
                if let Some(running) = self.terminals.running.get_mut(&term) {
                    running.is_over = true;
                }
                self.record_exit(term, code);
                self.settle();
                self.keep();
                return self.terminals.exits.push((self.keeping.last, permit));
            }
        }
        self.settle();
        self.release_when_seen(permit);
    }

    /// Tells the UI that leads what a program wants on the clipboard of its user.
    fn tell_copied(&mut self, term: TermId, text: String) {
        if let Some(peer) = self.leading_peer() {
            let copied = ServerMessage::Copied { term, text };
            self.out.push(Output::Send(peer, copied));
        }
    }

    /// Returns the connection of the UI that leads.
    pub(super) fn leading_peer(&self) -> Option<ConnectionId> {
        let chief = self.authority.leading_ui()?;
        let mut followers = self.authority.followers();
        followers.find(|peer| self.authority.attachment_of(*peer) == Some(chief))
    }

    /// Lets the next frame come when the UI that leads has room for it: who is slow sees fewer.
    fn release_when_seen(&self, permit: oneshot::Sender<()>) {
        let peer = self.leading_peer().and_then(|peer| self.peers.get(&peer));
        match peer.filter(|peer| !peer.asker.has_room()) {
            Some(peer) => {
                let asker = peer.asker.clone();
                tokio::spawn(async move {
                    let wait = Duration::from_millis(SLOW_MS);
                    // Others may be faster than it.
                    drop(tokio::time::timeout(wait, asker.room()).await);
                    let _ = permit.send(());
                });
            }
            // A task that has ended needs none.
            None => {
                let _ = permit.send(());
            }
        }
    }

    /// Ends the terminals that no window shows any more, and forgets those that have ended.
    pub(super) fn end_unseen_terminals(&mut self) {
        if self.authority.node().state().terms().next().is_none() {
            return;
        }
        let (now, unseen) = (self.now(), self.authority.node().unseen_terms());
        self.terminals
            .shared
            .palette
            .update(self.authority.node().state().meta());
        let leader = self.leading_peer();
        let running = &mut self.terminals.running;
        for (term, running) in running.iter_mut() {
            running
                .route
                .take_if(|route| Some(route.connection) != leader);
            running.was_seen |= !unseen.contains(term);
        }
        running.retain(|_, running| !running.is_over || !running.was_seen);
        let mut is_gone = false;
        for term in unseen {
            let running = self.terminals.running.get(&term);
            // Whoever asked for it is about to make its window.
            let is_awaited =
                |running: &Running| !running.was_seen && now < running.since.after(UNSEEN_MS);
            if running.is_some_and(is_awaited) {
                continue;
            }
            // Dropped, it ends all that runs in it.
            let ended = self.terminals.running.remove(&term);
            if ended.is_some_and(|running| !running.is_over) {
                let (process, code) = (ProcessId::new(term.raw()), HUNG_UP_CODE);
                self.append_meta(MetaOp::ProcExit { process, code });
            }
            let shard = Shard::Term(term);
            is_gone |= self.authority.node_mut().delete_shard(shard).is_ok();
        }
        if is_gone {
            self.settle();
        }
    }
}

/// How long a terminal may be without its first window, in milliseconds.
const UNSEEN_MS: u64 = 60_000;
/// How long the UI that leads may keep the next frame waiting, in milliseconds.
const SLOW_MS: u64 = 1_000;
/// The exit code of a program whose terminal was closed: 128 plus SIGHUP.
const HUNG_UP_CODE: i32 = 128 + 1;

/// Returns how a terminal's task tells its session what happens.
fn reports(term: TermId, inputs: mpsc::Sender<SessionInput>) -> Report {
    Box::new(move |event, permit| {
        let inputs = inputs.clone();
        Box::pin(async move {
            let report = TaskReport::Terminal {
                term,
                event,
                permit,
            };
            inputs.send(SessionInput::Task(report)).await.is_ok()
        })
    })
}
