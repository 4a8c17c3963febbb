//! Reports the state of the parts for frames and for exiting.

use std::rc::Rc;
use std::sync::Arc;

use apex_core::editing::clip::Shape;
use apex_core::exec::Engine;
use apex_core::model::buffer::Buffer;
use apex_core::model::records::UNWRITABLE;

use super::Router;
use crate::app::events::Opening;
use crate::app::input::gate::CANCEL_KEY;
use crate::app::input::wait::Manner;
use crate::app::presence;
use crate::app::screen::render::Layers;
use crate::app::screen::status;
use crate::app::sync::excerpt::Excerpt;
use crate::app::sync::{awaited, exit};
use crate::app::terminal::attention;
use crate::app::windows::media::Embed;
use crate::app::windows::placeholders;
use crate::app::workspace::Workspace;
use crate::app::workspace::binary;
use crate::app::{terminal, tools};
use crate::theme::scheme::Scheme;
use crate::view::floating::message;
use crate::view::grid::Grid;
use crate::view::{Frame, Status};

impl Router {
    /// Returns the text for the top row. `offline` describes a lost connection.
    pub(crate) fn status(&self, ws: &Workspace, offline: Option<String>) -> Status {
        if let Some(text) = self.gate.refusal() {
            let parts = Vec::from_iter([text].into_iter().chain(offline));
            return Status {
                text: parts.join(" | "),
                is_alarm: true,
            };
        }
        let overdue = self.overdue.warning(ws, &self.commands.engine);
        let is_alarm = overdue.is_some();
        let command = self.running.call().map(|call| call.command.name());
        let held = match self.wait(ws, None) {
            Some(wait) if wait.manner != Manner::Computing && self.gate.is_announced(ws.now) => {
                Some(format!(
                    "keys wait for {}; {CANCEL_KEY} cancels",
                    (wait.reason)(self)
                ))
            }
            _ => None,
        };
        let text = match (overdue, held) {
            (Some(overdue), Some(_)) => Some(format!("{overdue}; {CANCEL_KEY} cancels")),
            (overdue, held) => overdue.or(held),
        };
        let slow = command.filter(|_| self.gate.is_noticeable(ws.now));
        let text = text.or(slow.map(|name| format!("waiting for {name}…")));
        if let Some(mut text) = text.filter(|_| !ws.message.is_alarm) {
            // The tool may be reporting its progress.
            if let Some(notice) = command.and_then(|_| self.notices.status(ws, &self.bindings)) {
                text = format!("{text} | {}", notice.text);
            }
            return Status { text, is_alarm };
        }
        self.status_line(ws, offline).status
    }

    pub(super) fn status_line(
        &self,
        ws: &Workspace,
        offline: Option<String>,
    ) -> status::StatusLine {
        let question = self.overlays.protected.announcement(ws);
        let warning = offline.or_else(|| self.recovery.warning()).or(question);
        let progress = self.commands.engine.progress(ws.now);
        // It offers Esc, which is still taken for a key that was typed ahead.
        let is_early =
            || self.awaits_edit() && !self.overlays.is_modal() && !self.gate.is_announced(ws.now);
        let progress = progress.filter(|_| !is_early());
        let hung = self.bindings.tools.hung.first();
        let hung = hung.map(|tool| format!("{} is hung", tools::name(ws, *tool)));
        let is_block = self.vim.selected_shape() == Some(Shape::Block);
        let hint = awaited::hint(ws, &self.bindings);
        let notice = self.notices.status(ws, &self.bindings);
        // A tool that reads keys must not crowd out the name of its mode.
        let notice = notice.filter(|_| self.bindings.tools.reading.is_none());
        let mut line = status::line(ws, notice, warning, progress, hint, is_block);
        let file = ws.focused_body().and_then(|view| ws.buffer(view));
        let is_fixed = ws.focus.is_some_and(|it| {
            ws.comparisons.side_of(it).is_some() && ws.require_writable(it).is_err()
        });
        let is_read_only = ws.session.is_viewer()
            || is_fixed
            || file.is_some_and(|it| UNWRITABLE.get(it).is_some());
        let marked = attention::summary(ws);
        let mode = self.bindings.mode(ws);
        for state in mode
            .as_deref()
            .into_iter()
            .chain(self.macros.state(ws.now))
            .chain(self.vim.recording().as_deref())
            .chain(marked.as_deref())
            .chain(hung.as_deref())
            .chain(presence::summary(ws, ws.message.text.is_empty()).as_deref())
            .chain(is_read_only.then_some("read-only"))
            .chain(file.is_some_and(binary::is_binary).then_some("binary"))
        {
            line.status.text = format!("{} [{state}]", line.status.text)
                .trim_start()
                .into();
        }
        if line.status.text.is_empty() && !ws.segments.is_empty() && !ws.has_panes() {
            line.status.text = tools::segments::as_status(ws);
        }
        line
    }

    pub(crate) fn with_layers(
        &self,
        ws: &Workspace,
        status: Status,
        paint: impl FnOnce(&Layers<'_>) -> Frame,
    ) -> Frame {
        let matches = self.overlays.search.matches(ws);
        paint(&Layers {
            matches: matches.as_ref().map(|(view, spans)| (*view, &spans[..])),
            status,
            sweep: self.pointer.sweep(),
            echo: self.contents.terminal.echo.shown(),
            modal: self.vim.modal(ws, self.bindings.typed()),
            is_in_tool_mode: self.bindings.tools.mode_label(ws).is_some(),
        })
    }

    /// Paints what covers the windows' text.
    pub(crate) fn paint_over(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        self.media.paint(ws, grid);
        self.comparison.bars.paint(ws, grid);
        placeholders::paint(ws, grid);
        let has_message = !ws.message.text.is_empty() || self.gate.is_refusing();
        if has_message && !ws.session.is_acme() && !self.overlays.has_keyboard() {
            message::paint(Rc::make_mut(grid), &self.status(ws, None));
        }
        self.overlays.paint(ws, grid);
    }

    pub(crate) const fn opening(&self) -> &Opening {
        &self.startup.opening
    }

    pub(crate) const fn engine(&self) -> &Engine {
        &self.commands.engine
    }

    pub(crate) const fn awaits_clipboard(&self) -> bool {
        self.clipboard.is_awaited()
    }

    /// Returns whether a tool is choosing a destination, perhaps among the visible text.
    pub(crate) fn awaits_motion(&self) -> bool {
        self.running
            .interaction
            .as_ref()
            .is_some_and(|latest| latest.is_motion)
    }

    pub(crate) fn holds_input(&self) -> bool {
        !self.gate.is_empty()
    }

    pub(crate) fn is_at_risk(&self, ws: &Workspace) -> bool {
        ws.session.is_attached()
            && exit::is_at_risk(ws, &self.commands.engine, &self.gate, &self.recovery)
    }

    pub(crate) fn must_ask_before_leaving(&self, ws: &Workspace) -> bool {
        self.exit_guard.must_ask(ws)
    }

    pub(crate) fn ask_before_leaving(&mut self, ws: &mut Workspace) {
        self.overlays.dialogs.next_session = None;
        let warning = self.exit_guard.ask(ws, Vec::new());
        ws.error(&warning);
    }

    pub(crate) fn embeds(&self, ws: &Workspace, grid: &Grid) -> Vec<Embed> {
        self.media.embeds(ws, grid)
    }

    pub(crate) fn scheme(&self) -> Option<&Arc<Scheme>> {
        self.themes.scheme()
    }

    pub(crate) fn next_session(&self) -> Option<String> {
        self.overlays.dialogs.next_session.clone()
    }

    pub(crate) fn sole_copies(&self) -> Vec<Buffer> {
        self.recovery.sole_copies()
    }

    pub(crate) fn take_expected(&mut self) -> bool {
        self.contents.terminal.echo.take_changed()
    }

    pub(crate) fn has_program(&self, ws: &Workspace) -> bool {
        !self.overlays.has_keyboard() && terminal::has_focus(ws)
    }

    pub(crate) fn is_owing(&self, ws: &Workspace) -> bool {
        self.vim.archive.delays_exit
            || ws.session.is_attached()
                && !ws.session.is_offline()
                && (ws.session.client.is_inheriting()
                    || exit::has_unconfirmed(ws, &self.commands.engine, &self.gate))
    }

    pub(crate) fn owed(&self, ws: &Workspace, excerpt: &Excerpt) -> Option<String> {
        let report = exit::report(ws, &self.commands.engine, &self.gate, &self.recovery)?;
        let typed = excerpt.report(&self.gate, &self.bindings.keymap);
        let lines: Vec<_> = [report].into_iter().chain(typed).collect();
        Some(lines.join("\n"))
    }
}
