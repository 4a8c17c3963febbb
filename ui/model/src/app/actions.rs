//! What each key action means for the focused view.

use apex_core::exec::Invocation;
use apex_core::exec::{Kind, kind_of};
use apex_core::ids::ViewId;

use super::events::Effect;
use super::intent::{Edit, Intent};
use super::sync::connection;
use super::windows;
use super::workspace::Workspace;
use crate::input::Action;

/// Carries out an action that needs only the workspace, or translates it to an intent.
pub(super) fn perform(ws: &mut Workspace, action: Action) -> Option<Intent> {
    match action {
        Action::Focus(direction) => windows::focus_towards(ws, direction),
        Action::TagOrBody => windows::tag_or_body(ws),
        Action::ColumnTag => windows::focus_column_tag(ws),
        Action::TopRow => ws.set_focus(ViewId::Top),
        Action::Grow(button) => windows::grow_focused(ws, button),
        Action::MoveWindow(direction) => windows::move_focused(ws, direction),
        Action::TakeOver => connection::take_over(ws),
        Action::Redraw => ws.effects.push(Effect::Redraw),
        Action::Command(name) => return command(ws, name),
        _ => {
            let view = ws.require_focus()?;
            if action == Action::Insert('\t')
                && matches!(view, ViewId::Body(_))
                && !ws.session.is_acme()
            {
                return Some(Intent::Edit(view, Edit::Tab));
            }
            return edit(action)
                .map(|edit| Intent::Edit(view, edit))
                .or_else(|| invocation(ws, view, action).map(Intent::Run));
        }
    }
    None
}

/// Unlike the commands of the same name, the clipboard keys act on the focused view only. With the
/// acme preset, Cut and Snarf fall back on the command if nothing is selected there.
fn command(ws: &mut Workspace, name: &str) -> Option<Intent> {
    let (view, is_acme) = (ws.command_view(), ws.session.is_acme());
    let kind = kind_of(name);
    let edit = match kind {
        Kind::Cut => Edit::Cut,
        Kind::Copy => Edit::Copy,
        Kind::Paste => Edit::Paste { selects: is_acme },
        _ => return Some(Intent::command(view, name)),
    };
    let lacks_selection = kind != Kind::Paste && ws.dot(view).is_empty();
    if is_acme && (lacks_selection || kind == Kind::Paste && ws.focus.is_none()) {
        return Some(Intent::command(view, name));
    }
    if lacks_selection {
        // The edit is still passed on, because queued keys may yet make a selection.
        ws.info("nothing is selected");
    }
    Some(Intent::Edit(ws.require_focus()?, edit))
}

fn edit(action: Action) -> Option<Edit> {
    Some(match action {
        Action::Insert('\n') => Edit::Newline,
        Action::Insert(c) => Edit::Type(c.into()),
        Action::Erase(what) => Edit::Erase(what),
        Action::Move(motion) => Edit::Move(motion),
        Action::Extend(motion) => Edit::Extend(motion),
        Action::Escape => Edit::Escape,
        Action::SelectAll => Edit::SelectAll,
        _ => return None,
    })
}

fn invocation(ws: &Workspace, view: ViewId, action: Action) -> Option<Invocation> {
    let at = ws.aligned_dot(view);
    Some(match action {
        Action::Execute => Invocation::Execute {
            view,
            at,
            argument: None,
        },
        Action::ExecuteWithArgument => Invocation::Execute {
            view,
            at,
            argument: Some(ws.last_selection()),
        },
        Action::Look => Invocation::Look { view, at },
        Action::LookBack => Invocation::LookBack { view, at },
        _ => return None,
    })
}
