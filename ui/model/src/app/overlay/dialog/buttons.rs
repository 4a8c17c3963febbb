//! The lists that reach tools' buttons, status texts and quick fixes by keys.

use apex_commands::exec::Invocation;
use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::protocol::overlay::Item;

use super::list::item;
use super::sources::{Entries, Target};
use super::{Dialogs, Owner};
use crate::app::failure::{Result, miss};
use crate::app::tools::buttons::{self, QUICK_FIX, ToolButton};
use crate::app::tools::{self, ToolCommand, segments};
use crate::app::workspace::Workspace;
use crate::view::floating::dialog::Shape;

impl Dialogs {
    /// Lists everything of tools' that a click could press: the window's buttons, and then the
    /// status texts.
    pub(crate) fn show_buttons(&mut self, ws: &mut Workspace) -> Result {
        ws.follow_decorations();
        let body = ws.window_for(ws.command_view()).map(ViewId::Body);
        let in_text = body.map(|view| buttons::nearest_first(ws, view));
        let in_text = in_text.into_iter().flatten();
        let in_status = ws.segments.keys().filter_map(|tool| of_status(ws, *tool));
        let entries: Entries = in_text
            .map(|button| of_button(ws, button))
            .chain(in_status)
            .collect();
        if entries.is_empty() {
            return miss("no tool has a button in this window or in the status row");
        }

        self.show(ws, "Code lenses and buttons", Shape::List, Owner::Lost)
            .fill(entries);
        Ok(())
    }

    /// Lists the quick fixes that tools have put at the cursor, if a command asks for fixes and
    /// there are any. Returns whether it has.
    ///
    /// The tool that has the command is only asked when the user chooses the last row. Its answer
    /// can take seconds, or need a server or the user's trust, and must not hold up the others.
    pub(crate) fn show_quick_fixes(&mut self, ws: &mut Workspace, invocation: &Invocation) -> bool {
        let asked = match invocation {
            Invocation::Tool { view, text, .. } => Some((*view, text.clone())),
            other => tools::command_line(ws, other),
        };
        let source = asked.filter(|(_, line)| line == QUICK_FIX);
        let Some(window) = source.and_then(|(view, _)| ws.window_for(view)) else {
            return false;
        };

        ws.follow_decorations();
        let fixes = buttons::quick_fixes(ws, ViewId::Body(window));
        if fixes.is_empty() {
            return false;
        }

        let mut entries = Vec::from_iter(fixes.into_iter().map(|fix| of_button(ws, fix)));
        let owner = ToolCommand::of(ws, invocation).filter(|command| command.is_offered(ws));
        entries.extend(owner.map(|command| {
            let row = item("More fixes and refactorings…".into(), command.tool);
            (row, Target::Run(invocation.clone()))
        }));
        self.show(ws, "Quick fix", Shape::List, Owner::Lost)
            .fill(entries);
        true
    }
}

fn of_button(ws: &Workspace, button: ToolButton) -> (Item, Target) {
    let tool = tools::name(ws, button.tool);
    let detail = format!("{tool}, line {}: {}", button.line, button.excerpt);
    (item(button.label.clone(), detail), Target::Button(button))
}

fn of_status(ws: &Workspace, tool: AttachmentId) -> Option<(Item, Target)> {
    let (segment, name) = (segments::nearest(ws, tool)?, tools::name(ws, tool));
    if segment.command.is_empty() || name.is_empty() {
        return None;
    }

    let command = Invocation::Tool {
        view: segments::subject(ws),
        place: None,
        tool: name.into(),
        text: segment.command.clone(),
    };
    let row = item(segment.text.clone(), format!("{name}, status row"));
    Some((row, Target::Run(command)))
}
