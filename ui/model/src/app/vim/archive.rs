//! Stores registers, marks and histories in the session, for the next UI to start with.
//!
//! Each item is a record of its own, and a UI writes only those that it has changed. Several UIs
//! thus keep each other's items.

use std::collections::{BTreeMap, BTreeSet};

use apex_editing::clip::{Clip, Shape};
use apex_replica::ids::{Millis, Shard, ViewId};
use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::model::records::VIM_MEMORY;
use apex_replica::sort::Gather;
use serde::{Deserialize, Serialize};

use super::marks::FileMark;
use super::scene::Memory;
use crate::app::overlay::prompt::History;
use crate::app::overlay::search::{Search, vim};
use crate::app::part::Part;
use crate::app::workspace::Workspace;

/// Items are written after this pause in the input, and on exit.
const PAUSE_MS: u64 = 1000;
const REGISTER_LEN_MAX: usize = 64 << 10;
const MARK_COUNT_MAX: usize = 500;
const LINE_COUNT_MAX: usize = 100;
const LINE_LEN_MAX: usize = 1000;
const SHAPES: [(char, Shape); 3] = [
    ('c', Shape::Characters),
    ('l', Shape::Lines),
    ('b', Shape::Block),
];

/// The value of a record, as JSON. This is a stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Item {
    Register {
        name: char,
        shape: char,
        text: String,
        /// The files that the text is from, in case one becomes private under a later UI.
        #[serde(default)]
        files: BTreeSet<String>,
    },
    Mark {
        name: char,
        path: String,
        position: u64,
    },
    Commands(Vec<String>),
    Searches(Vec<String>),
}

impl Item {
    fn key(&self) -> String {
        match self {
            Self::Register { name, .. } => format!("register.{name}"),
            Self::Mark { name, .. } if name.is_ascii_uppercase() => format!("mark.{name}"),
            Self::Mark { name, path, .. } => format!("mark.{name}.{path}"),
            Self::Commands(_) => "commands".into(),
            Self::Searches(_) => "searches".into(),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Archive {
    /// The items as this UI last read or wrote them. `None` until it has read them.
    known: Option<BTreeMap<String, Item>>,
    /// The histories from before a private buffer first had the focus. Any later line may quote it.
    public_histories: Option<[Item; 2]>,
    due: Option<Millis>,
    /// Whether the UI is exiting, and needs the lead to write its items first.
    pub(crate) delays_exit: bool,
}

impl Archive {
    pub(super) fn update(
        &mut self,
        ws: &mut Workspace,
        memory: &mut Memory,
        commands: &mut History,
        search: &mut Search,
    ) {
        let is_exiting = std::mem::take(&mut self.delays_exit) || ws.exit.is_some();
        let mut is_due = self.due.take_if(|due| *due <= ws.now).is_some() || is_exiting;
        if self.known.is_none() && ws.has_vim_keys() {
            self.known = load(ws, memory, commands, search);
        }
        if ws.has_vim_keys() && !ws.session.is_offline() {
            announce(ws);
        }
        is_due |= memory.registers.follow_privacy(ws.state());
        let histories = || {
            [
                Item::Commands(latest(commands)),
                Item::Searches(latest(&search.history)),
            ]
        };
        if ws
            .focus
            .is_some_and(|it| ws.state().is_confidential_view(it))
        {
            self.public_histories.get_or_insert_with(histories);
        }
        if is_due
            && !ws.session.is_offline()
            && let Some(known) = &mut self.known
        {
            let histories = self.public_histories.clone().unwrap_or_else(histories);
            let items = items(ws, memory).chain(histories);
            let new: BTreeMap<_, _> = items.map(|it| (it.key(), it)).gather();
            if !ws.leads_text(ViewId::Top) {
                let session = &mut ws.session;
                self.delays_exit = is_exiting && new != *known && session.client.awaits_lead(&[]);
                if self.delays_exit {
                    session
                        .outbox
                        .extend(session.client.request_leases(&[Shard::Layout]));
                }
                return;
            }
            let old = std::mem::replace(known, new);
            for key in old.keys().filter(|it| !known.contains_key(*it)) {
                ws.store(ViewId::Top, VIM_MEMORY.at(key).clear());
            }
            for (key, item) in known.iter().filter(|(key, it)| old.get(*key) != Some(it)) {
                let value = serde_json::to_string(item).ok();
                ws.store(ViewId::Top, VIM_MEMORY.at(key).replace(value.as_deref()));
            }
        }
    }
}

impl Part for Archive {
    fn before_input(&mut self, ws: &Workspace) {
        self.due = self.known.is_some().then(|| ws.now.after(PAUSE_MS));
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.due
    }
}

/// Stores a first item. It tells the daemon to keep a version of each change, as `g-` needs.
fn announce(ws: &mut Workspace) {
    let top = ws
        .buffer(ViewId::Top)
        .filter(|_| ws.leads_text(ViewId::Top));
    if top.is_some_and(|it| VIM_MEMORY.members(it).next().is_none()) {
        let item = Item::Commands(Vec::new());
        let value = serde_json::to_string(&item).ok();
        ws.store(
            ViewId::Top,
            VIM_MEMORY.at(&item.key()).replace(value.as_deref()),
        );
    }
}

fn load(
    ws: &Workspace,
    memory: &mut Memory,
    commands: &mut History,
    search: &mut Search,
) -> Option<BTreeMap<String, Item>> {
    let stored = VIM_MEMORY
        .members(ws.buffer(ViewId::Top)?)
        .flat_map(|(_, value)| serde_json::from_str(value));
    let items = [Item::Commands(Vec::new()), Item::Searches(Vec::new())]
        .into_iter()
        .chain(stored);
    let known: BTreeMap<String, Item> = items.map(|it| (it.key(), it)).gather();
    memory.registers.is_transient = false;
    memory.registers.source = None;
    for item in known.values().cloned() {
        match item {
            Item::Register {
                name,
                shape,
                text,
                files,
            } => {
                let shape = SHAPES.iter().find(|it| it.0 == shape).map(|it| it.1);
                let clip = Clip::new(text, shape.unwrap_or_default());
                memory.registers.restore(name, clip, files);
            }
            Item::Mark {
                name,
                path,
                position,
            } => memory.marks.dormant.push(FileMark {
                name,
                path,
                position,
                is_private: false,
            }),
            Item::Commands(lines) => {
                for line in lines {
                    commands.add(&line);
                    memory.registers.set(':', Clip::from(line).into());
                }
            }
            Item::Searches(lines) => {
                for line in &lines {
                    search.history.add(line);
                }
                if let Some(last) = lines.last().filter(|_| search.query().is_none()) {
                    drop(search.use_query(ws, &vim::split(last, '/', true).0, None));
                }
            }
        }
    }
    Some(known)
}

fn items(ws: &Workspace, memory: &Memory) -> impl Iterator<Item = Item> {
    let registers = memory.registers.lasting().filter(|(_, clip, files)| {
        let names_len: usize = files.iter().map(String::len).sum();
        clip.text().len().max(names_len) <= REGISTER_LEN_MAX
    });
    let registers = registers.map(|(name, clip, files)| Item::Register {
        name,
        shape: SHAPES
            .iter()
            .find(|it| it.1 == clip.shape())
            .map_or('c', |it| it.0),
        text: clip.text().into(),
        files: files.clone(),
    });
    let marks = memory
        .marks
        .letters(ws)
        .filter(|it| !it.is_private && (1..NAME_LEN_MAX / 2).contains(&it.path.len()));
    let marks = marks.map(|it| Item::Mark {
        name: it.name,
        path: it.path.clone(),
        position: it.position,
    });
    registers.chain(marks.take(MARK_COUNT_MAX))
}

/// Returns the lines to store. Those that set variables can hold tokens.
fn latest(history: &History) -> Vec<String> {
    let lines = history.lines();
    let recent = lines[lines.len().saturating_sub(LINE_COUNT_MAX)..].iter();
    recent
        .filter(|it| it.len() <= LINE_LEN_MAX && !apex_commands::exec::sets_variables(it))
        .cloned()
        .collect()
}
