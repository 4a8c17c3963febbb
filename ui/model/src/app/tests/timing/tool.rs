//! A tool and its host, with a command that edits, one that jumps, a menu, a prompt and a picker.

use std::mem::take;

use apex_replica::ids::{AttachmentId, ExecId, ProposalId};
use apex_replica::model::entry::Exec;
use apex_replica::model::keymap::{Binding, Keymap, Scope};
use apex_replica::model::proposal::{Atomicity, Proposal, Refusal};
use apex_replica::model::records::{COMMAND, TOOL_KEYMAP};
use apex_replica::protocol::call::{Origin, Step};
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::overlay::{self, Item, Location, Update};

use super::*;

const CONNECTION: ConnectionId = ConnectionId::new(100);
const KEYS: [(&str, &str); 5] = [
    ("Alt-J", "Stamp"),
    ("F10", "Jump"),
    ("F11", "Menu"),
    ("F12", "Ask"),
    ("Ctrl-P", "Pick"),
];
const EFFECTS: &str = "Jump.effect = 'jump'\nMenu.effect = 'menu'";

pub(super) struct Job {
    exec: Exec,
    origin: Origin,
    /// What the user has entered at the command's prompt.
    answer: Option<String>,
}

#[derive(Default)]
pub(super) struct Tool {
    /// The commands that it has been given.
    pub(super) commands: Vec<String>,
    pub(super) refusals: Vec<Refusal>,
    pub(super) to_ui: Vec<ToUi>,
    id: AttachmentId,
    last_exec: Option<ExecId>,
    last_proposal: ProposalId,
    origins: Vec<Origin>,
    prompts: BTreeMap<u64, Job>,
    ready: Vec<Job>,
}

impl Tool {
    pub(super) fn attach(world: &mut World) -> Self {
        let id = tool_keys::attach(world, CONNECTION, "t");
        let binding = Binding {
            keys: "q".into(),
            command: "Stamp".into(),
            action: String::new(),
            mode: Some(String::new()),
        };
        let mut menu = Keymap::new(Scope::Mode("menu".into()));
        menu.readable = vec!["/t/*".into()];
        menu.bindable = vec!["*.txt".into()];
        menu.bindings = vec![binding];
        world.describe("t", |card| card.keys = KEYS.to_vec());
        world.declare_commands("t", EFFECTS);
        let mut settings = vec![TOOL_KEYMAP.at((id, "menu")).set(menu)];
        settings.extend(KEYS.map(|(_, name)| COMMAND.at(name).set(("t", "helps"))));
        for setting in settings {
            world
                .authority
                .node_mut()
                .append_meta(setting.into())
                .unwrap();
        }
        world.set("tool.t.overlay-commands", "Ask Pick");
        Self {
            id,
            ..Self::default()
        }
    }

    pub(super) fn hear(&mut self, message: ToTool) {
        match message {
            ToTool::Origin(_, origin) => self.origins.push(origin),
            ToTool::Overlay(_, overlay::Event::Submitted(id, text)) => {
                let mut job = self.prompts.remove(&id).unwrap();
                job.answer = Some(text);
                self.ready.push(job);
            }
            _ => {}
        }
    }

    /// Reads what the daemon has sent, and returns the new work.
    pub(super) fn take_jobs(&mut self, world: &mut World) -> Vec<Job> {
        for message in take(&mut world.to_tools) {
            if let ServerMessage::ProposeResult { id, outcome } = message {
                self.refusals.extend(outcome.err());
                self.to_ui.push(ToUi::Decided(self.id, id));
            }
        }
        for exec in &world.authority.node().state().meta().execs {
            if Some(exec.id) > self.last_exec && KEYS.iter().any(|(_, name)| *name == exec.text) {
                self.last_exec = Some(exec.id);
                self.commands.push(exec.text.clone());
                let origin = take(&mut self.origins).pop().unwrap();
                assert!(origin.describes(exec));
                self.ready.push(Job {
                    exec: Exec::clone(exec),
                    origin,
                    answer: None,
                });
            }
        }
        take(&mut self.ready)
    }

    pub(super) fn work(&mut self, world: &mut World, job: Job) {
        let id = job.exec.id.raw();
        let mut after = None;
        world.authority.serve(self.id, Some(job.exec.id));
        match (job.exec.text.as_str(), &job.answer) {
            ("Ask", None) => {
                self.to_ui.push(ToUi::Opens(self.id, job.origin.request));
                self.show(Update::Prompt {
                    id,
                    title: "text".into(),
                    text: String::new(),
                });
                self.prompts.insert(id, job);
                return;
            }
            ("Ask" | "Stamp", answer) => {
                after = Some(self.insert(world, &job, answer.as_deref().unwrap_or("%")));
            }
            ("Jump", _) => {
                let open = Change::Open {
                    path: FILES[1].into(),
                    address: "3:1".into(),
                };
                after = Some(self.propose(world, open));
            }
            ("Menu", _) => self.step(&job, None, Step::Mode("menu".into())),
            _ => {
                self.to_ui.push(ToUi::Opens(self.id, job.origin.request));
                self.list_files(id);
            }
        }
        self.show(Update::CommandFinished(job.exec.text.clone()));
        self.step(&job, after, Step::Finish);
    }

    /// Inserts text at the command's cursor, and puts the cursor after it.
    fn insert(&mut self, world: &mut World, job: &Job, text: &str) -> ProposalId {
        let list = job.origin.selections.clone().unwrap();
        let at = Span::at(list.selections().unwrap().primary().head);
        let edit = Change::Edit {
            buffer: list.buffer,
            base: list.version,
            splices: vec![Splice::new(at, text)],
        };
        let id = self.propose(world, edit);
        self.step(job, Some(id), Step::Select(list));
        id
    }

    fn list_files(&mut self, id: u64) {
        let item = |name: &str| Item {
            label: name.into(),
            detail: String::new(),
            location: Some(Location::default()),
        };
        self.show(Update::Picker(id, overlay::Picker::default()));
        self.show(Update::Items {
            id,
            generation: 0,
            items: FILES.map(item).into(),
            is_done: true,
        });
    }

    fn propose(&mut self, world: &mut World, change: Change) -> ProposalId {
        self.last_proposal = self.last_proposal.next();
        let proposal = Proposal {
            author: self.id,
            id: self.last_proposal,
            atomicity: Atomicity::All,
            changes: vec![change],
        };
        world.receive(CONNECTION, ClientMessage::Propose(proposal));
        self.last_proposal
    }

    fn show(&mut self, update: Update) {
        self.to_ui.push(ToUi::Overlay(self.id, update));
    }

    fn step(&mut self, job: &Job, after: Option<ProposalId>, step: Step) {
        self.to_ui.push(ToUi::Step {
            request: job.origin.request,
            after,
            step,
        });
    }
}
