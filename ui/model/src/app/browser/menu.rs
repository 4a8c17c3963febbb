//! The context menu. The page draws it, and each item names the window or row that it is for.

use apex_commands::exec::Kind;
use apex_config::actions::Place as Listed;
use apex_replica::ids::ViewId;
use apex_replica::model::panel;

use crate::app::bindings::Bindings;
use crate::app::events::Effect;
use crate::app::failure::Result;
use crate::app::screen::hints;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::browser::BrowserEffect;
use crate::browser::parts::Button;
use crate::input::control::{Command, Control, Place};
use crate::input::{Action, Input};

/// A label, its key and what it does.
type Entry = (String, String, Vec<Input>);
type Groups = Vec<Vec<Entry>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// The text or the current row of the focused window.
    Contents,
    /// The window itself, in the row of files.
    Window,
}

/// The input that opened the menu. It decides where the menu appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Opener {
    Pointer,
    Key,
}

pub(crate) fn open(
    ws: &mut Workspace,
    bindings: &Bindings,
    subject: Subject,
    opener: Opener,
) -> Result {
    ws.require_browser()?;
    let view = ws.require_focus()?;
    let place = place_of(ws, view);
    let item = |(label, key, inputs): Entry| {
        let commands = inputs.iter().map(|it| Command::of(&bindings.keymap, it));
        let control = Control::Run(place, commands.collect::<Option<_>>()?);
        Some(Button::new(&label, control).with_key(key))
    };
    let groups = entries(ws, bindings, view, subject).into_iter();
    let groups = groups.filter(|group| !group.is_empty());
    let items = groups.map(|group| group.into_iter().filter_map(item).collect());
    let items = Vec::from_iter(items);
    if !items.is_empty() {
        let menu = BrowserEffect::Menu(items, opener == Opener::Pointer);
        ws.effects.push(Effect::Browser(menu));
    }
    Ok(())
}

/// Returns the place that has the focus. A tag keeps it, so its menu names none.
fn place_of(ws: &Workspace, view: ViewId) -> Option<Place> {
    let ViewId::Body(window) = view else {
        return None;
    };
    let (_, buffer, shown) = ws.text(view)?;
    let text = buffer.text();
    let row = panel::row_at(text, shown.dot.q0).filter(|_| ws.kind(view) == WindowKind::List);
    Some(row.map_or(Place::Window(window), |row| {
        Place::Row(window, buffer.version(), text.line_start(row))
    }))
}

/// Returns the rows that apply: the window's own, apex's for editing, those of tools, the rest.
fn entries(ws: &Workspace, bindings: &Bindings, view: ViewId, subject: Subject) -> Groups {
    let can_edit = !ws.session.is_viewer();
    let place = match subject {
        Subject::Window => Listed::TabMenu,
        Subject::Contents => Listed::ContextMenu,
    };
    let has_tools = can_edit && !ws.state().is_private_view(view);
    let has_own = matches!(ws.kind(view), WindowKind::List | WindowKind::Side);
    let mut own = Vec::new();
    if has_own && can_edit && subject == Subject::Contents {
        own = own_entries(ws, bindings);
    }
    let active = bindings.in_editor(ws);
    let mut groups = vec![Vec::new(); 4];
    for row in bindings.table(ws).listed_in(place) {
        let is_listed = own.iter().flatten().any(|entry| row.is_for(&entry.2[0]));
        let group = match &row.input {
            _ if is_listed || !row.applies(ws) => continue,
            _ if !row.tool.is_empty() && has_tools => 1,
            _ if !row.tool.is_empty() => continue,
            input if input.kind() == Kind::Palette => 3,
            Input::Edit(_) => 0,
            Input::Action(Action("look")) => 2,
            _ if can_edit => 2,
            _ => continue,
        };
        let key = bindings.keys_of(ws, &active, row).into_iter().next();
        groups[group].push((
            row.label().into(),
            key.unwrap_or_default(),
            vec![row.input.clone()],
        ));
    }
    [own, groups].concat()
}

/// Returns what the keys of a list or a comparison do, by their headings.
fn own_entries(ws: &Workspace, bindings: &Bindings) -> Groups {
    let mut groups: Vec<(String, Vec<Entry>)> = Vec::new();
    for offer in hints::offers(ws, bindings) {
        let entry = (offer.label, offer.key, vec![offer.input]);
        match groups
            .iter_mut()
            .find(|(heading, _)| *heading == offer.heading)
        {
            Some((_, entries)) => entries.push(entry),
            None => groups.push((offer.heading, vec![entry])),
        }
    }
    groups.into_iter().map(|(_, entries)| entries).collect()
}
