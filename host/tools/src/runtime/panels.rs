//! A tool's panels: the rows that each should show, and those that its versions have shown.
//!
//! 1. Rows change by ordinary proposals, several of which can be undecided. Only the tool edits the
//!    buffer, so the version that each one produces is known in advance.
//! 2. A command names the version that the user saw, which selects the rows to look its row up in.
//! 3. Each version that arrives is compared with its rows. If they differ, all versions are
//!    forgotten. A command then gets no row instead of a wrong one.
//! 4. Whenever no proposal is undecided, a buffer that lacks the latest rows is repaired.

mod past;
mod rows;
mod table;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use apex_replica::ids::{BufferId, ProposalId, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::Layer;
use apex_replica::model::entry::Exec;
use apex_replica::model::panel::{Dock, Docking};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::Codec as _;
use apex_replica::model::state::State;
use apex_replica::protocol::call::SelectionList;

use self::past::Past;
use self::rows::PlacedRow;
pub(super) use self::rows::{Rows, STYLE_LEN_MAX};

/// The most bytes of rows that are kept for the versions that proposals will produce.
const EXPECTED_LEN_MAX: usize = 16 << 20;
const EXPECTED_COUNT_MAX: usize = 512;
/// The most repairs in a row. One waits 5 s for a disconnected UI, which leads for 60 s.
const REPAIR_COUNT_MAX: u32 = 16;
/// The most commands whose rows are remembered.
const COMMAND_COUNT_MAX: usize = 64;

/// The tool's latest request for a panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Goal {
    /// The window is created if it does not exist.
    Open,
    /// The user may close it.
    Keep,
    Close,
}

#[derive(Debug)]
pub(super) struct Panel {
    name: String,
    /// The encoded [`Dock`].
    dock: String,
    goal: Goal,
    rows: Arc<Rows>,
    /// The rows of the buffer's version and of the expected ones, in ascending order.
    versions: VecDeque<(Version, Arc<Rows>)>,
    past: Past,
    /// The buffer and its version at the last comparison.
    checked: Option<(BufferId, Version)>,
    /// Whether the session has the styles of that version's rows.
    is_styled: bool,
    /// With the goal of each.
    undecided: BTreeMap<ProposalId, Goal>,
    repair_count: u32,
}

impl Panel {
    pub(super) fn new(name: String, dock: Dock<'_>) -> Self {
        Self {
            name,
            dock: Dock::encode(dock),
            goal: Goal::Keep,
            rows: Arc::default(),
            versions: VecDeque::new(),
            past: Past::default(),
            checked: None,
            is_styled: false,
            undecided: BTreeMap::new(),
            repair_count: 0,
        }
    }

    /// Returns whether the window exists or is being created, and is not being closed.
    pub(super) fn is_open(&self, state: &State) -> bool {
        self.goal == Goal::Open || self.goal == Goal::Keep && self.buffer(state).is_some()
    }

    /// Returns whether there is nothing more to do for it.
    pub(super) fn is_gone(&self, state: &State) -> bool {
        let has_given_up = self.goal != Goal::Open || self.repair_count >= REPAIR_COUNT_MAX;
        has_given_up && self.undecided.is_empty() && self.buffer(state).is_none()
    }

    /// Makes the next update create the window, if necessary.
    pub(super) fn open(&mut self, dock: Dock<'_>) {
        (self.dock, self.goal) = (Dock::encode(dock), Goal::Open);
    }

    /// Replaces the rows, and returns the changes to propose.
    pub(super) fn update(
        &mut self,
        state: &State,
        rows: Rows,
        current: Option<&str>,
        takes_focus: bool,
    ) -> Vec<Change> {
        let current = current.and_then(|id| rows.index_of(id));
        (self.rows, self.repair_count) = (Arc::new(rows), 0);
        self.observe(state);
        self.changes(state, current, takes_focus)
    }

    /// Returns the changes that close the window. One that does not exist yet is closed later.
    pub(super) fn close(&mut self, state: &State) -> Vec<Change> {
        (self.goal, self.repair_count) = (Goal::Close, 0);
        self.changes(state, None, false)
    }

    pub(super) fn proposed(&mut self, id: ProposalId) {
        self.undecided.insert(id, self.goal);
    }

    /// Notes an outcome. Returns whether the proposal was this panel's.
    pub(super) fn decided(&mut self, state: &State, id: ProposalId, is_accepted: bool) -> bool {
        let Some(goal) = self.undecided.remove(&id) else {
            return false;
        };
        if !is_accepted {
            let reached = self.buffer(state).map(|(_, buffer)| buffer.version());
            self.versions.retain(|(it, _)| Some(*it) <= reached);
        } else if self.undecided.is_empty() && [goal, self.goal] == [Goal::Open; 2] {
            self.goal = Goal::Keep;
        }
        true
    }

    /// Follows the session, and returns the changes that repair the panel, if it needs any.
    pub(super) fn follow(&mut self, state: &State) -> Vec<Change> {
        self.observe(state);
        let latest = self.versions.back();
        let latest = latest.filter(|(_, rows)| Arc::ptr_eq(rows, &self.rows));
        let is_current = self
            .checked
            .is_some_and(|(_, reached)| latest.is_some_and(|(version, _)| *version == reached));
        if !self.undecided.is_empty() {
            Vec::new()
        } else if is_current && self.goal == Goal::Keep {
            self.repair_count = 0;
            Vec::new()
        } else if self.repair_count < REPAIR_COUNT_MAX {
            self.repair_count += 1;
            self.changes(state, None, false)
        } else {
            Vec::new()
        }
    }

    /// Passes the styles of the buffer's version to `send`, until that has succeeded.
    pub(super) fn style(&mut self, send: impl FnOnce(BufferId, Layer) -> bool) {
        if let Some((buffer, version)) = self.checked.filter(|_| !self.is_styled)
            && let Some(layer) = self.rows_at(version).map(|rows| rows.layer(version))
        {
            self.is_styled = send(buffer, layer);
        }
    }

    /// Returns the id of the row that was current when the user ran a command in this panel.
    pub(super) fn row_of(&mut self, state: &State, exec: &Exec) -> Option<&str> {
        self.observe(state);
        let (id, buffer) = self.buffer(state)?;
        let (version, at) = if exec.buffer == id {
            (exec.version, exec.at)
        } else {
            let body = ViewId::Body(exec.view.window()?);
            (buffer.version(), buffer.view(body)?.dot)
        };
        self.row_at(version, at.q0).map(|row| row.id)
    }

    /// Returns the ids of the rows that a UI reports as selected together. It selects the first
    /// character of each, where a cursor never is.
    fn selected(&self, list: &SelectionList) -> Option<BTreeSet<String>> {
        let version = list.version;
        if self.rows_at(version).is_none() && self.past.rows_at(version).is_none() {
            return None;
        }
        let selections = list.selections()?;

        let marks = selections.spans().filter(|at| at.len() == 1);
        let starting_at = |q| self.row_at(version, q).filter(|row| row.start == q);
        let rows = marks.filter_map(|at| starting_at(at.q0));
        Some(rows.map(|row| row.id.into()).collect())
    }

    pub(super) fn has_row(&self, id: &str) -> bool {
        self.rows.index_of(id).is_some()
    }

    fn buffer<'a>(&self, state: &'a State) -> Option<(BufferId, &'a Buffer)> {
        let id = state.buffer_named(&self.name)?;
        Some((id, state.buffer(id)?))
    }

    fn rows_at(&self, version: Version) -> Option<&Rows> {
        let found = self.versions.iter().find(|(it, _)| *it == version);
        found.map(|(_, rows)| &**rows)
    }

    fn row_at(&self, version: Version, q: u64) -> Option<PlacedRow<'_>> {
        match self.rows_at(version) {
            Some(rows) => rows.row_at(q),
            None => self.past.rows_at(version)?.row_at(q),
        }
    }

    /// Moves the versions before the buffer's to the past, or forgets the others if the buffer
    /// lacks the text that was expected for its version.
    fn observe(&mut self, state: &State) {
        let found = self.buffer(state);
        let now = found.map(|(id, buffer)| (id, buffer.version()));
        let before = std::mem::replace(&mut self.checked, now);
        if before == now {
            return;
        }
        self.is_styled = false;
        let is_expected = found.is_some_and(|(id, buffer)| {
            let (version, oldest) = (buffer.version(), self.versions.front());
            let rows = self.rows_at(version);
            before.is_none_or(|(old, _)| old == id)
                && (rows.is_some_and(|rows| rows.has_text(buffer.text()))
                    || oldest.is_some_and(|(oldest, _)| version < *oldest))
        });
        if !is_expected {
            // A window that was closed while a proposal was undecided comes back with other version
            // numbers. A repair waits for the outcomes, but the user's next command does not.
            let shown = found.and_then(|(_, buffer)| {
                let expected = self.versions.iter().map(|(_, rows)| rows);
                let mut known = expected.chain([&self.rows]);
                let rows = known.rfind(|rows| rows.has_text(buffer.text()))?;
                Some((buffer.version(), Arc::clone(rows)))
            });
            self.forget_versions();
            return self.versions.extend(shown);
        }

        let reached = now.map(|(_, version)| version);
        let is_passed = |(version, _): &mut (Version, _)| Some(*version) < reached;
        while let Some((version, rows)) = self.versions.pop_front_if(is_passed) {
            self.past.push(version, &rows);
        }
    }

    fn forget_versions(&mut self) {
        self.versions.clear();
        self.past = Past::default();
    }

    fn changes(&mut self, state: &State, current: Option<usize>, takes_focus: bool) -> Vec<Change> {
        let found = self.buffer(state);
        let mut changes = match (self.goal, found) {
            (Goal::Close, Some((id, _))) => {
                return state.windows_of(id).map(Change::Close).collect();
            }
            (Goal::Close | Goal::Keep, None) => return Vec::new(),
            (Goal::Open, None) => vec![self.create()],
            (Goal::Open | Goal::Keep, Some((id, buffer))) => Vec::from_iter(self.edit(id, buffer)),
        };
        let (dock, stored) = (
            Dock::decode(&self.dock),
            found.and_then(|(id, _)| state.dock(id)),
        );
        if let Some((dock, top)) = dock.zip(state.buffer_of(ViewId::Top))
            && (stored != Some(dock) || current.is_some() || takes_focus)
        {
            let mut docking = Docking::new(&self.name, dock);
            (docking.current, docking.takes_focus) = (current.map(|it| it as u64), takes_focus);
            changes.push(Change::Dock(top, docking.into()));
        }
        if changes.is_empty() && self.undecided.is_empty() {
            self.goal = Goal::Keep;
        }
        changes
    }

    fn create(&mut self) -> Change {
        if self.undecided.is_empty() {
            self.forget_versions();
        }
        let last = self.versions.back();
        let (base, old) = last.map_or((Version::default(), ""), |(it, rows)| (*it, rows.text()));
        let is_changed = old != self.rows.text();
        self.expect(if is_changed { base.next() } else { base });
        Change::Board {
            name: self.name.clone(),
            text: self.rows.text().into(),
            column: None,
        }
    }

    fn edit(&mut self, id: BufferId, buffer: &Buffer) -> Option<Change> {
        let reached = buffer.version();
        if self.undecided.is_empty() {
            self.versions.retain(|(version, _)| *version <= reached);
        }
        let last = self.versions.back().filter(|(it, _)| *it >= reached);
        let unknown = || (reached, Arc::new(Rows::without_ids(buffer.text())));
        let (base, old) = last.cloned().unwrap_or_else(unknown);
        let dot = buffer.views().next().map_or(0, |(_, view)| view.dot.q0);
        let current = match self.row_at(reached, dot) {
            Some(row) => old.index_of(row.id),
            None => old.index_at(dot),
        };
        let splices = old.splices_to(&self.rows, current);
        self.expect(if splices.is_empty() {
            base
        } else {
            base.next()
        });
        (!splices.is_empty()).then_some(Change::Edit {
            buffer: id,
            base,
            splices,
        })
    }

    /// Notes the version that will have the latest rows.
    fn expect(&mut self, version: Version) {
        self.versions.retain(|(older, _)| *older < version);
        self.versions.push_back((version, Arc::clone(&self.rows)));
        self.is_styled &= self.checked.is_none_or(|(_, reached)| reached != version);
        let mut len: usize = self.versions.iter().map(|(_, rows)| rows.size()).sum();
        while self.versions.len() > EXPECTED_COUNT_MAX
            || len > EXPECTED_LEN_MAX && self.versions.len() > 2
        {
            len -= self.versions.pop_front().map_or(0, |(_, rows)| rows.size());
        }
    }
}

/// The panels of one instance.
#[derive(Debug, Default)]
pub(super) struct Panels {
    pub(super) by_name: BTreeMap<String, Panel>,
    /// The names for which a command follows the current row.
    pub(super) followed: BTreeSet<String>,
    /// The rows of recent commands, by call.
    subjects: BTreeMap<u64, Subject>,
}

/// The rows on which a command was run.
#[derive(Debug)]
struct Subject {
    panel: String,
    current: String,
    selected: BTreeSet<String>,
}

impl Panels {
    /// Notes the rows of a command that starts. `selections` are those that its UI has reported.
    pub(super) fn begin_command(
        &mut self,
        state: &State,
        exec: &Exec,
        selections: Option<&SelectionList>,
    ) {
        for (name, panel) in &mut self.by_name {
            let Some(current) = panel.row_of(state, exec).map(String::from) else {
                continue;
            };

            // If the selected rows are unknown, none is better than a wrong one.
            let selected = match selections.map(|list| panel.selected(list)) {
                Some(None) => BTreeSet::new(),
                Some(Some(ids)) if !ids.is_empty() => ids,
                _ => BTreeSet::from([current.clone()]),
            };
            let subject = Subject {
                panel: name.clone(),
                current,
                selected,
            };
            self.subjects.insert(exec.id.raw(), subject);
        }

        if self.subjects.len() > COMMAND_COUNT_MAX {
            self.subjects.pop_first();
        }
    }

    /// Returns a command's row, if it still exists.
    pub(super) fn row_of(&self, call: u64) -> Option<&str> {
        let Subject { panel, current, .. } = self.subjects.get(&call)?;
        let exists = self.by_name.get(panel)?.has_row(current);
        exists.then_some(current.as_str())
    }

    /// Returns those of a command's selected rows that still exist, in their order.
    pub(super) fn selected_rows(&self, call: u64) -> Option<Vec<String>> {
        let subject = self.subjects.get(&call)?;
        let all = self.by_name.get(&subject.panel)?.rows.ids();

        let selected = all.filter(|id| subject.selected.contains(*id));
        Some(selected.map(String::from).collect())
    }

    /// Notes an outcome. Returns whether the proposal was a panel's.
    pub(super) fn decided(&mut self, state: &State, id: ProposalId, is_accepted: bool) -> bool {
        let mut panels = self.by_name.values_mut();
        panels.any(|panel| panel.decided(state, id, is_accepted))
    }
}
