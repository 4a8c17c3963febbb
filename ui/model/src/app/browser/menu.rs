//! The context menu. The page draws it, and a choice is routed like the inputs of a key binding.

use apex_config::commands;
use apex_core::ids::ViewId;
use apex_core::model::entry::BufferKind;
use apex_core::sort::Sort;

use super::transfer;
use crate::app::bindings::{Bindings, keys_for};
use crate::app::events::Effect;
use crate::app::failure::{Result, fail};
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::browser::{BrowserEffect, MenuItem};
use crate::input::Input;

/// A label and what it does.
type Entry = (String, Vec<Input>);
type Groups = Vec<Vec<Entry>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// The text or the current row of the focused window.
    Contents,
    /// The window itself, in the row of files.
    Window,
    /// Closing it while it has unsaved changes.
    Unsaved,
}

#[derive(Debug, Default)]
pub(crate) struct ContextMenu {
    view: Option<ViewId>,
    choices: Vec<Vec<Input>>,
    /// The id of the first choice. Those of earlier menus are smaller.
    first_id: usize,
}

impl ContextMenu {
    pub(crate) fn open(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        subject: Subject,
        cell: Option<(u16, u16)>,
    ) -> Result {
        ws.require_browser()?;
        let view = ws.require_focus()?;
        self.view = Some(view);
        self.first_id += std::mem::take(&mut self.choices).len();
        // A program in a terminal gets most of the editor's keys.
        let has_keys = ws.kind(view) != WindowKind::Terminal;
        let active = bindings.in_editor(ws);
        let mut item = |(label, inputs): Entry| {
            let keys = match &inputs[..] {
                [Input::Tool { line, .. }] => keys_for(&active, &Input::command(line.clone())),
                [input] if has_keys => keys_for(&active, input),
                _ => Vec::new(),
            };
            let id = self.first_id + self.choices.len();
            self.choices.push(inputs);
            MenuItem {
                id,
                label,
                key: keys.into_iter().next(),
            }
        };
        let groups = entries(ws, bindings, view, subject)
            .into_iter()
            .filter(|it| !it.is_empty());
        let items = groups
            .map(|it| it.into_iter().map(&mut item).collect())
            .collect();
        ws.effects
            .push(Effect::Browser(BrowserEffect::Menu(items, cell)));
        Ok(())
    }

    pub(crate) fn choice(&self, ws: &Workspace, id: usize) -> Result<Vec<Input>> {
        let index = id.checked_sub(self.first_id);
        match index.and_then(|index| self.choices.get(index)) {
            Some(inputs) if ws.focus == self.view => Ok(inputs.clone()),
            _ => fail("nothing was done: the focus has moved; open the menu again"),
        }
    }
}

fn entries(ws: &Workspace, bindings: &Bindings, view: ViewId, subject: Subject) -> Groups {
    let can_edit = !ws.session.is_viewer();
    let has_file = can_edit && transfer::file_of(ws, view).is_some();
    let is_panel = ws.kind(view) == WindowKind::List;
    let is_text = !is_panel && ws.kind(view) != WindowKind::Terminal;
    let actions = |rows: &[(&str, &str, bool)]| -> Vec<Entry> {
        let entry = |(label, name, _): &(&str, &str, bool)| {
            Some((
                (*label).to_owned(),
                vec![bindings.keymap.action(name)?.input.clone()],
            ))
        };
        rows.iter()
            .filter(|(.., applies)| *applies)
            .filter_map(entry)
            .collect()
    };
    let mut groups = match subject {
        Subject::Unsaved => return closing_entries(has_file),
        Subject::Window => vec![actions(&[
            ("Save", "save", has_file),
            ("Close", "close-window", can_edit),
            ("Close others", "close-others", can_edit),
            ("Split right", "split-right", can_edit),
        ])],
        Subject::Contents => vec![
            actions(&[
                ("Cut", "cut", can_edit && is_text),
                ("Copy", "copy", !is_panel),
                ("Paste", "paste", can_edit && !is_panel),
                ("Select all", "select-all", is_text),
            ]),
            tool_entries(ws, view),
            actions(&[("Open or find", "look", !is_panel)]),
        ],
    };
    groups.push(actions(&[
        ("Upload files…", "upload", can_edit),
        ("Download", "download", has_file),
    ]));
    groups.push(actions(&[("All commands…", "palette", true)]));
    groups
}

fn closing_entries(can_save: bool) -> Groups {
    let save = (
        "Save and close".into(),
        vec![Input::command("Put"), Input::command("Del")],
    );
    let discard = (
        "Discard changes and close".into(),
        vec![Input::command("Delete")],
    );
    vec![
        vec![("Keep open".into(), Vec::new())],
        can_save
            .then_some(save)
            .into_iter()
            .chain([discard])
            .collect(),
    ]
}

/// Returns the commands that running tools have declared for files, or for their own panel.
fn tool_entries(ws: &Workspace, view: ViewId) -> Vec<Entry> {
    let state = ws.state();
    if ws.session.is_viewer() || state.is_private_view(view) {
        return Vec::new();
    }
    let is_file = ws
        .buffer(view)
        .is_some_and(|it| it.kind() == BufferKind::File);
    let mut entries = Vec::new();
    for (tool, line, declared) in commands::offered(state.meta()) {
        let label = match state.dock_of(view) {
            Some(dock) => declared.panel_label.filter(|_| dock.tool == tool),
            None => declared.file_label.filter(|_| is_file),
        };
        let tool = tool.to_owned();
        entries.extend(label.map(|label| (label, vec![Input::Tool { tool, line }])));
    }
    entries.order_by(|a, b| a.0.cmp(&b.0));
    entries
}
