//! The one stack of overlays. Input goes from the top down, and painting from the bottom up.

use std::rc::Rc;

use apex_replica::ids::{Millis, RequestId};

use super::assist::Assist;
use super::canvas::Canvas;
use super::copy_mode::CopyMode;
use super::dialog::Dialogs;
use super::hover::Hover;
use super::prompt::{History, Prompt};
use super::protected::Protected;
use super::search::Search;
use super::start::Start;
use super::{Context, Overlay, Presence, Response};
use crate::app::failure::Result;
use crate::app::intent::{Intent, Outcome};
use crate::app::part::{Part, Reply};
use crate::app::screen::sheet::Sheet;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::grid::Grid;

/// The layers, from the bottom up. The named ones remember things while they are closed, such as
/// the last query, and so are never removed.
#[derive(Debug, Default)]
pub(crate) struct Overlays {
    pub(crate) start: Start,
    pub(crate) copy_mode: CopyMode,
    pub(crate) assist: Assist,
    pub(crate) hover: Hover,
    pub(crate) search: Search,
    pub(crate) dialogs: Dialogs,
    pushed: Vec<Box<dyn Overlay>>,
    pub(crate) protected: Protected,
    /// The lines that were run from the command line, and from that of vim keys.
    pub(crate) history: History,
    pub(crate) ex_history: History,
}

impl Overlays {
    fn layers(&self) -> impl Iterator<Item = &dyn Overlay> {
        let fixed: [&dyn Overlay; _] = [
            &self.start,
            &self.copy_mode,
            &self.assist,
            &self.hover,
            &self.search,
            &self.dialogs,
        ];
        let pushed = self.pushed.iter().map(|overlay| &**overlay as &dyn Overlay);
        fixed
            .into_iter()
            .chain(pushed)
            .chain([&self.protected as &dyn Overlay])
    }

    pub(crate) fn push(&mut self, overlay: impl Overlay + 'static) {
        self.pushed.push(Box::new(overlay));
    }

    pub(crate) fn open_command_line(&mut self, text: &str) {
        self.push(Prompt::with_text(&self.history, text));
    }

    pub(crate) fn pop(&mut self) {
        self.pushed.pop();
    }

    /// Closes the command line and the search bar.
    pub(crate) fn dismiss(&mut self, ws: &mut Workspace) {
        self.pushed.clear();
        self.search.dismiss(ws);
    }

    pub(crate) fn has_keyboard(&self) -> bool {
        self.layers()
            .any(|layer| layer.presence() == Presence::Focused)
    }

    /// Returns whether the keyboard is with the command line or the search line of vim keys.
    pub(crate) fn has_vim_line(&self) -> bool {
        self.focused().is_some_and(Overlay::is_vim_line)
    }

    /// Returns the overlay that has the keyboard.
    pub(in crate::app) fn focused(&self) -> Option<&dyn Overlay> {
        let is_focused = |layer: &&dyn Overlay| layer.presence() == Presence::Focused;
        self.layers().filter(is_focused).last()
    }

    /// Searches or filters by the text that an input method is still composing.
    pub(crate) fn compose(&mut self, ws: &mut Workspace, text: &str) {
        let is_covered = !self.pushed.is_empty() || self.protected.presence() == Presence::Focused;
        if is_covered {
            return;
        }
        if self.dialogs.is_open() {
            self.dialogs.compose(ws, text);
        } else {
            self.search.compose(ws, text);
        }
    }

    /// Returns whether the keyboard is with an overlay that does not act on the focused window.
    pub(crate) fn is_modal(&self) -> bool {
        !self.pushed.is_empty() || self.dialogs.is_open() || self.protected.asking.is_open()
    }

    /// Returns whether a question, a menu or a dialog is shown.
    pub(crate) fn is_asking(&self) -> bool {
        self.is_modal() || self.protected.presence() != Presence::Hidden
    }

    pub(crate) fn lists_keys(&self) -> bool {
        self.pushed.iter().any(|overlay| overlay.lists_keys())
    }

    pub(crate) fn handle(
        &mut self,
        cx: &mut Context<'_>,
        raw: &Input,
        mut bound: Option<Input>,
    ) -> Result<Outcome<Option<Input>>> {
        match self.protected.handle(cx, raw, bound.as_ref()) {
            Response::Fail(failure) => return Err(failure),
            Response::Keep(intent) => return Ok(Outcome::Used(intent)),
            _ => {}
        }
        let fixed: [&mut dyn Overlay; _] = [
            &mut self.start,
            &mut self.copy_mode,
            &mut self.assist,
            &mut self.hover,
            &mut self.search,
            &mut self.dialogs,
        ];
        for index in (0..fixed.len() + self.pushed.len()).rev() {
            let pushed = index.checked_sub(fixed.len());
            let response = match pushed {
                Some(index) => self.pushed[index].handle(cx, raw, bound.as_ref()),
                None => fixed[index].handle(cx, raw, bound.as_ref()),
            };
            if let (Some(index), Response::Close(_) | Response::Dismiss) = (pushed, &response) {
                self.pushed.remove(index);
            }
            match response {
                Response::Keep(intent) | Response::Close(intent) => {
                    return Ok(Outcome::Used(intent));
                }
                Response::Fail(failure) => return Err(failure),
                Response::Replace(input) => bound = Some(input),
                Response::Dismiss | Response::Pass => {}
            }
        }
        Ok(Outcome::Left(bound))
    }

    pub(crate) fn suggest(&mut self, ws: &Workspace, typed: &str, candidates: &[String]) {
        if self.pushed.is_empty() {
            return self.dialogs.complete_path(ws, typed, candidates);
        }
        let top = self.pushed.last_mut();
        let opened = top.and_then(|top| top.suggest(typed, candidates, ws.geometry.size.width));
        self.pushed.extend(opened);
    }

    fn shown(&self) -> impl Iterator<Item = &dyn Overlay> {
        let has_keyboard = self.has_keyboard();
        self.layers().filter(move |layer| match layer.presence() {
            Presence::Hidden => false,
            Presence::Passive => !has_keyboard,
            Presence::Focused => true,
        })
    }

    pub(crate) fn is_any_shown(&self) -> bool {
        self.shown().next().is_some()
    }

    /// Paints on a frame, which is copied only if an overlay is shown.
    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        for layer in self.shown() {
            layer.paint(ws, &mut Canvas::Cells(Rc::make_mut(grid)));
        }
    }

    pub(crate) fn describe(&self, ws: &Workspace, sheet: &mut Sheet<'_>) {
        for layer in self.shown() {
            layer.paint(ws, &mut Canvas::Page(sheet));
        }
    }
}

impl Part for Overlays {
    fn deadline(&self, now: Millis) -> Option<Millis> {
        self.layers().filter_map(|layer| layer.deadline(now)).min()
    }

    fn on_reply(&mut self, ws: &mut Workspace, id: RequestId, answer: &Reply) -> Option<Intent> {
        self.dialogs.on_reply(ws, id, answer);
        self.start.on_reply(ws, id, answer);
        let listing = self.dialogs.on_chosen(ws, id, answer);
        listing.or_else(|| self.protected.asking.on_reply(ws, id, answer))
    }
}
