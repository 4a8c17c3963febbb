//! Asks before the first edit of a binary file.

use apex_core::ids::BufferId;

use super::{Context, Overlay, Response};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::question::{self, Contents};
use crate::view::grid::Grid;

const YES: &str = "Alt-Shift-Y";
const NO: &str = "Esc";

#[derive(Debug)]
pub(crate) struct Question(pub(crate) BufferId);

impl Overlay for Question {
    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, _bound: Option<&Input>) -> Response {
        if raw.is_key(YES) {
            cx.ws.binaries.allow(self.0);
            cx.ws.info("you can now edit this binary file");
        }
        if raw.is_key(YES) || raw.is_key(NO) {
            Response::Close(None)
        } else {
            Response::Dismiss
        }
    }

    fn paint(&self, ws: &Workspace, grid: &mut Grid) {
        let contents = Contents {
            title: "Edit a binary file?",
            answers: &[(YES, "edit"), (NO, "leave it")],
            subject: &ws.relative(ws.state().shown_name(self.0)),
            detail: "is not text, and an edit can damage it",
            detail_width_min: 0,
        };
        question::paint(grid, &contents);
    }
}
