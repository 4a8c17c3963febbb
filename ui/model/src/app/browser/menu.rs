//! The context menu. The page draws it, and a choice is routed like the inputs of a key binding.

use apex_config::actions::Place;
use apex_core::exec::Kind;
use apex_core::ids::ViewId;

use super::transfer;
use crate::app::bindings::Bindings;
use crate::app::events::Effect;
use crate::app::failure::{Result, fail};
use crate::app::workspace::Workspace;
use crate::browser::{BrowserEffect, MenuItem};
use crate::input::{Action, Input};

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
        let active = bindings.in_editor(ws);
        let mut item = |(label, inputs): Entry| {
            let row = match &inputs[..] {
                [input] => bindings.table(ws).row_for(ws, input),
                _ => None,
            };
            let keys = row.map(|row| bindings.keys_of(ws, &active, row));
            let id = self.first_id + self.choices.len();
            self.choices.push(inputs);
            MenuItem {
                id,
                label,
                key: keys.into_iter().flatten().next(),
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

/// Returns the rows that apply: apex's own for editing, those of tools, then the rest.
fn entries(ws: &Workspace, bindings: &Bindings, view: ViewId, subject: Subject) -> Groups {
    let can_edit = !ws.session.is_viewer();
    let place = match subject {
        Subject::Unsaved => {
            return closing_entries(can_edit && transfer::file_of(ws, view).is_some());
        }
        Subject::Window => Place::TabMenu,
        Subject::Contents => Place::ContextMenu,
    };
    let has_tools = can_edit && !ws.state().is_private_view(view);
    let mut groups = vec![Vec::new(); 4];
    for row in bindings.table(ws).listed_in(place) {
        let group = match &row.input {
            _ if !row.applies(ws) => continue,
            _ if !row.tool.is_empty() && has_tools => 1,
            _ if !row.tool.is_empty() => continue,
            input if input.kind() == Kind::Palette => 3,
            Input::Edit(_) => 0,
            Input::Action(Action("look")) => 2,
            _ if can_edit => 2,
            _ => continue,
        };
        groups[group].push((row.label().into(), vec![row.input.clone()]));
    }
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
