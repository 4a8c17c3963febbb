//! Copy mode: keys move a cursor through a terminal's output instead of going to its program.

use apex_replica::ids::ViewId;
use apex_replica::text::Span;

use crate::app::editor::clipboard::Clipboard;
use crate::app::failure::{Result, miss};
use crate::app::overlay::canvas::Canvas;
use crate::app::overlay::{Context, Overlay, Presence, Response};
use crate::app::terminal::copy::{conclude, is_active, leave};
use crate::app::workspace::Workspace;
use crate::input::vim::table;
use crate::input::{Action, Edit, Input, Motion, ViFunction};

#[derive(Debug, Default)]
pub(crate) struct CopyMode {
    /// Whether motions extend the selection.
    is_selecting: bool,
    /// Whether it stands for vim's Normal mode, which goes on after Esc and after a yank.
    pub(crate) is_lasting: bool,
}

impl CopyMode {
    /// Starts on the row of the program's cursor, or at the top of a view that is scrolled back.
    pub(crate) fn enter(&mut self, ws: &mut Workspace) -> Result {
        let view = ws
            .window_for(ws.command_view())
            .map_or(ViewId::Top, ViewId::Body);
        let Some(((_, term), (_, _, shown))) = ws.terminal(view).zip(ws.text(view)) else {
            return miss("copy mode works only in a terminal");
        };
        let line = term.first_line + term.scrollback.len() as u64 + u64::from(term.cursor.0);
        let start = match term.start_of_line(line) {
            Some(start) if !ws.scrolled_back.contains(&view) => start,
            _ => shown.origin,
        };
        ws.set_focus(view);
        ws.set_dot(view, Span::at(start));
        ws.copying = Some(view);
        *self = Self::default();
        Ok(())
    }

    /// Handles an input in copy mode. Returns what is left for the editor.
    fn filter(
        &mut self,
        ws: &mut Workspace,
        clipboard: &mut Clipboard,
        edit: Edit,
    ) -> Option<Input> {
        let view = ws.command_view();
        let typed = match &edit {
            Edit::Type(text) => text.chars().next(),
            Edit::Tab => Some('\t'),
            _ => None,
        };
        match (&edit, typed) {
            (Edit::Copy | Edit::Newline, _) | (_, Some('y')) => {
                if !ws.dot(view).is_empty() {
                    clipboard.copy(ws.selection_text(view), &mut ws.effects);
                    conclude(ws, view, clipboard.text());
                }
                Some(leave(ws, view))
            }
            (Edit::Escape, _) | (_, Some('q')) => Some(leave(ws, view)),
            (_, Some('v' | ' ')) => {
                self.is_selecting = !self.is_selecting;
                None
            }
            (_, Some('/' | '?')) => Some(Input::Action(Action::FIND)),
            (_, Some('n')) => Some(Input::Action(Action::PREVIOUS_MATCH)),
            (_, Some('N')) => Some(Input::Action(Action::NEXT_MATCH)),
            // These go to an end of a selected match first.
            (_, Some('h')) if !self.is_selecting => Some(Input::Edit(Edit::Move(Motion::Left))),
            (_, Some('l')) if !self.is_selecting => Some(Input::Edit(Edit::Move(Motion::Right))),
            (_, Some(c)) => {
                let function = if self.is_selecting {
                    ViFunction::Extend
                } else {
                    ViFunction::Move
                };
                Some(Input::Edit(function(table::motion_of(c)?).into()))
            }
            (Edit::Move(motion), _) if self.is_selecting => {
                Some(Input::Edit(Edit::Extend(*motion)))
            }
            _ => Some(Input::Edit(edit)),
        }
    }
}

impl Overlay for CopyMode {
    /// The window shows the cursor and the selection.
    fn presence(&self) -> Presence {
        Presence::Hidden
    }

    fn handle(&mut self, cx: &mut Context<'_>, _raw: &Input, bound: Option<&Input>) -> Response {
        match bound {
            // Vim keys have their own way to do all of this.
            Some(Input::Edit(edit)) if is_active(cx.ws) && !cx.ws.has_vim_keys() => self
                .filter(cx.ws, cx.clipboard, edit.clone())
                .map_or(Response::Keep(None), Response::Replace),
            _ => Response::Pass,
        }
    }

    fn paint(&self, _ws: &Workspace, _canvas: &mut Canvas<'_, '_>) {}
}
