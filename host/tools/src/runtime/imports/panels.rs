//! The `panels` interface.

use std::collections::BTreeSet;
use std::sync::Arc;

use apex_daemon::channels::decorations;
use apex_replica::ids::WindowId;
use apex_replica::model::buffer::{Buffer, is_errors_name, is_recovered_name};
use apex_replica::model::decoration::LayerId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel::{Dock, Side};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::GUTTER_CLICK;

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::panels::{self, Row, Table, TableRow};
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::check_name;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::panels::{Panel, Rows};

const PANEL_COUNT_MAX: usize = 8;
/// The name of the layer with the styles of the rows.
const LAYER: &str = "panel";

impl panels::Host for Guest {
    fn show(
        &mut self,
        options: panels::Panel,
        rows: Vec<Row>,
        current: Option<String>,
        focus: Option<u64>,
    ) -> Result {
        let table = Table {
            panel: options,
            on_check: String::new(),
            on_drop: String::new(),
            multiple: false,
        };
        show(self, &table, Rows::new(rows), current.as_deref(), focus)
    }

    fn show_table(
        &mut self,
        options: Table,
        rows: Vec<TableRow>,
        current: Option<String>,
        focus: Option<u64>,
    ) -> Result {
        let rows = Rows::of_table(rows);
        show(self, &options, rows, current.as_deref(), focus)
    }

    fn update(&mut self, name: String, rows: Vec<Row>, current: Option<String>) -> Result {
        update(self, &name, Rows::new(rows), current.as_deref())
    }

    fn update_table(
        &mut self,
        name: String,
        rows: Vec<TableRow>,
        current: Option<String>,
    ) -> Result {
        update(self, &name, Rows::of_table(rows), current.as_deref())
    }

    fn close(&mut self, name: String) -> Result {
        check_access(self, "panel", &name)?;
        self.check_proposal()?;
        let state = Arc::clone(&self.state);
        if let Some(changes) = open_panel(self, &name).map(|panel| panel.close(&state)) {
            submit(self, &name, changes);
        }
        Ok(())
    }

    fn window_of(&mut self, name: String) -> Option<u64> {
        check_access(self, "panel", &name).ok()?;
        let id = self.state.buffer_named(&name)?;
        let is_open = match self.panels.by_name.get(&name) {
            Some(panel) => panel.is_open(&self.state),
            None => self.state.dock(id)?.tool == &*self.identity.tool,
        };
        let window = self.state.windows_of(id).next();
        window.filter(|_| is_open).map(WindowId::raw)
    }

    fn row_of(&mut self, call: u64) -> Option<String> {
        self.requests.output_lens.get(&call)?;
        self.panels.row_of(call).map(String::from)
    }

    fn selected_rows(&mut self, call: u64) -> Vec<String> {
        if !self.requests.output_lens.contains_key(&call) {
            return Vec::new();
        }
        self.panels.selected_rows(call).unwrap_or_default()
    }

    fn on_gutter_click(&mut self, command: String) -> Result {
        self.require("panels.on-gutter-click")?;
        check_command(&command)?;
        let granted = self.identity.permissions.granted(Cap::Follow);
        let scopes = granted.iter().map(|it| it.scope.as_str());
        let scopes = scopes.filter(|scope| !scope.contains('\n')).collect();
        let value = (!command.is_empty()).then_some((command.as_str(), scopes));
        let setting = GUTTER_CLICK.at(&self.identity.tool).replace(value);
        self.request(Effect::Set(setting))
    }
}

/// A missing permission is reported before a fault in the rows.
fn show(
    guest: &mut Guest,
    options: &Table,
    rows: Result<Rows>,
    current: Option<&str>,
    focus: Option<u64>,
) -> Result {
    let (name, tool) = (&options.panel.name, Arc::clone(&guest.identity.tool));
    check_access(guest, "panel", name)?;
    check_free(guest, name)?;
    let dock = dock(&tool, options)?;
    check_focus(guest, focus)?;
    guest.check_proposal()?;
    let rows = rows?;

    let new = || Panel::new(name.clone(), dock);
    let panel = guest.panels.by_name.entry(name.clone()).or_insert_with(new);
    panel.open(dock);
    let changes = panel.update(&guest.state, rows, current, focus.is_some());

    if let Some(call) = focus {
        guest.serve(call);
    }
    submit(guest, name, changes);
    Ok(())
}

fn update(guest: &mut Guest, name: &str, rows: Result<Rows>, current: Option<&str>) -> Result {
    check_access(guest, "panel", name)?;
    guest.check_proposal()?;
    let (rows, state) = (rows?, Arc::clone(&guest.state));

    let closed = || Code::NotFound.error(format!("the panel {name} is not open"));
    let panel = open_panel(guest, name).ok_or_else(closed)?;
    let changes = panel.update(&state, rows, current, false);
    submit(guest, name, changes);
    Ok(())
}

/// Lets the panels follow the session. The effects must be committed afterwards.
pub(in crate::runtime) fn follow(guest: &mut Guest) {
    let names: Vec<_> = guest.panels.by_name.keys().cloned().collect();
    for name in names {
        let is_allowed = check_access(guest, "panel", &name).is_ok();
        let panel = guest.panels.by_name.get_mut(&name);
        match panel.filter(|panel| is_allowed && !panel.is_gone(&guest.state)) {
            Some(panel) => {
                let changes = panel.follow(&guest.state);
                submit(guest, &name, changes);
            }
            None => drop(guest.panels.by_name.remove(&name)),
        }
    }
}

/// Queues a panel's changes, and the styles that are due.
fn submit(guest: &mut Guest, name: &str, changes: Vec<Change>) {
    let id = (!changes.is_empty()).then(|| guest.queue_proposal(changes));
    let Some(panel) = guest.panels.by_name.get_mut(name) else {
        return;
    };
    if let Some(id) = id {
        panel.proposed(id);
    }
    panel.style(|buffer, layer| {
        let (tool, name) = (guest.identity.me, LAYER.into());
        let change = decorations::Change {
            id: LayerId { buffer, tool, name },
            within: None,
            ui: None,
            layer: Some(layer),
        };
        match guest.decorator.admit(&guest.state, change) {
            Ok(action) => guest.effects.push(Effect::Run(action)),
            Err(error) if error.retry => return false,
            Err(error) => {
                let line = format!("a panel is shown without styles: {}", error.message);
                guest.identity.log.push_host(&line);
            }
        }
        true
    });
}

/// Returns an open panel. One that an earlier instance has opened is taken over.
fn open_panel<'a>(guest: &'a mut Guest, name: &str) -> Option<&'a mut Panel> {
    let (state, panels) = (&guest.state, &mut guest.panels.by_name);
    if !panels.contains_key(name) {
        let dock = state.dock(state.buffer_named(name)?);
        let dock = dock.filter(|dock| dock.tool == &*guest.identity.tool)?;
        panels.insert(name.into(), Panel::new(name.into(), dock));
    }
    panels.get_mut(name).filter(|panel| panel.is_open(state))
}

pub(super) fn check_access(guest: &Guest, kind: &str, name: &str) -> Result {
    check_name(&format!("a {kind}'s name"), name)?;
    guest.check_buffer(Cap::Propose, name)?;
    guest.check_buffer(Cap::Follow, name)
}

pub(super) fn check_focus(guest: &Guest, focus: Option<u64>) -> Result {
    if let Some(call) = focus.filter(|call| !guest.requests.output_lens.contains_key(call)) {
        return Err(Code::NotFound.error(format!("command {call} is not running")));
    }
    Ok(())
}

pub(super) fn check_output_name(kind: &str, name: &str) -> Result {
    let last = name.rsplit('/').next().unwrap_or_default();
    if !last.starts_with('+') || is_errors_name(name) || is_recovered_name(name) {
        let message = format!(
            "the last part of a {kind}'s name must start with `+`, and must not be +Errors or \
             +Recovered"
        );
        return Err(Code::OutOfRange.error(message));
    }
    Ok(())
}

/// Checks that the tool may have a panel with this name.
fn check_free(guest: &Guest, name: &str) -> Result {
    check_output_name("panel", name)?;
    let (state, tool) = (&guest.state, &*guest.identity.tool);
    let is_taken = state.buffer_named(name).is_some_and(|id| {
        state.buffer(id).map(Buffer::kind) != Some(BufferKind::Scratch)
            || state.dock(id).is_some_and(|dock| dock.tool != tool)
            || state.console(id).is_some()
    });
    if is_taken {
        let message = format!("{name} is a file or another tool's panel; choose another name");
        return Err(Code::Refused.error(message));
    }
    // Panels of earlier instances count too.
    let is_own = |id| state.dock(id).is_some_and(|dock| dock.tool == tool);
    let shown = state.buffers().filter(|(id, _)| is_own(*id));
    let mut names: BTreeSet<_> = shown.map(|(_, buffer)| buffer.name()).collect();
    names.extend(guest.panels.by_name.keys().map(String::as_str));
    names.insert(name);
    check_limit(names.len(), PANEL_COUNT_MAX, "panels of one tool")
}

fn dock<'a>(tool: &'a str, options: &'a Table) -> Result<Dock<'a>> {
    let mut dock = placed(tool, options.panel.side, options.panel.size)?;
    dock.activate = &options.panel.activate;
    dock.toggle = &options.panel.toggle;
    dock.on_check = &options.on_check;
    dock.on_drop = &options.on_drop;
    dock.selects_several = options.multiple;

    for line in [dock.activate, dock.toggle, dock.on_check, dock.on_drop] {
        check_command(line)?;
    }
    Ok(dock)
}

pub(super) fn placed(tool: &str, side: u32, size: u32) -> Result<Dock<'_>> {
    let unknown = || Code::Unsupported.error(format!("unknown side {side}"));
    let mut dock = Dock::new(tool, *Side::ALL.get(side as usize).ok_or_else(unknown)?);
    dock.size = u16::try_from(size).unwrap_or(u16::MAX);
    Ok(dock)
}

pub(super) fn check_command(line: &str) -> Result {
    if line.is_empty() {
        return Ok(());
    }
    check_name("a command line", line)
}
