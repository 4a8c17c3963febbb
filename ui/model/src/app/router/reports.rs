//! Reports the state of the parts for frames and for exiting.

use std::rc::Rc;
use std::sync::Arc;

use apex_editing::clip::Shape;
use apex_replica::model::records::{FILE_PROGRESS, UNWRITABLE};

use super::Router;
use crate::app::browser::{Offers, bars, panes};
use crate::app::comparison::labels;
use crate::app::events::Opening;
use crate::app::input::gate::CANCEL_KEY;
use crate::app::input::wait::Manner;
use crate::app::presence;
use crate::app::screen::advice::Advisor;
use crate::app::screen::file_row;
use crate::app::screen::hotspots::{self, Hotspot};
use crate::app::screen::render::Layers;
use crate::app::screen::sheet::Sheet;
use crate::app::screen::status;
use crate::app::sync::awaited;
use crate::app::sync::exit::Unconfirmed;
use crate::app::terminal::attention;
use crate::app::windows::media::Embed;
use crate::app::windows::placeholders;
use crate::app::workspace::Workspace;
use crate::app::workspace::binary;
use crate::app::{terminal, tools};
use crate::browser::parts::Button;
use crate::input::control::{Command, Control};
use crate::shutdown::Switch;
use crate::theme::scheme::Scheme;
use crate::view::floating::message;
use crate::view::grid::Grid;
use crate::view::{Frame, Status};

impl Router {
    /// Returns the text for the row of messages. `offline` describes a lost connection.
    pub(crate) fn status(&self, ws: &Workspace, offline: Option<String>) -> Status {
        self.advised_status(ws, &mut Advisor::new(ws, &self.bindings), offline)
    }

    fn advised_status(
        &self,
        ws: &Workspace,
        advisor: &mut Advisor<'_>,
        offline: Option<String>,
    ) -> Status {
        if let Some(reason) = self.gate.refusal() {
            let text = advisor.refusing(&reason);
            let parts = Vec::from_iter([text].into_iter().chain(offline));
            return Status {
                text: parts.join(" | "),
                is_alarm: true,
            };
        }
        let overdue = self.overdue.warning(ws, &self.commands.engine);
        let is_alarm = overdue.is_some();
        let command = self.running.call().map(|call| &call.label);
        let wait = self.wait(ws, None);
        let shown =
            wait.filter(|wait| wait.manner != Manner::Computing && self.gate.is_announced(ws.now));
        let text = match (overdue, shown, command) {
            (Some(overdue), Some(_), _) => Some(advisor.waiting(&overdue)),
            (Some(overdue), None, _) => Some(overdue),
            (None, Some(wait), _) => {
                let reason = (wait.reason)(self);
                Some(advisor.waiting(&format!("keys wait for {reason}")))
            }
            (None, None, Some(name)) if self.gate.is_noticeable(ws.now) => {
                Some(format!("waiting for {name}…"))
            }
            (None, None, _) => None,
        };
        if !ws.message.is_alarm
            && let Some(mut text) = text
        {
            // The tool may be reporting its progress.
            if command.is_some()
                && let Some(notice) = self.notices.status(ws, &self.bindings, advisor)
            {
                text = format!("{text} | {}", notice.text);
            }
            return Status { text, is_alarm };
        }
        self.status_line(ws, advisor, offline)
    }

    pub(crate) fn login_announcement(&self, ws: &Workspace) -> Option<String> {
        let protected = &self.overlays.protected;
        (protected.secret.awaits_login()).then(|| protected.announcement(ws))?
    }

    fn status_line(
        &self,
        ws: &Workspace,
        advisor: &mut Advisor<'_>,
        offline: Option<String>,
    ) -> Status {
        let question = self.overlays.protected.announcement(ws);
        let warning = offline.or_else(|| self.recovery.warning()).or(question);
        let mut progress = self.commands.engine.progress(ws.now);
        // It offers Esc, which is still taken for a key that was typed ahead.
        if self.awaits_edit() && !self.overlays.is_modal() && !self.gate.is_announced(ws.now) {
            progress = None;
        }
        let progress = progress.or_else(|| {
            let state = ws.session.client.node()?.state();
            FILE_PROGRESS.get(state.meta()).map(String::from)
        });
        let hung = self.bindings.tools.hung.first();
        let hung = hung.map(|tool| format!("{} is hung", tools::name(ws, *tool)));
        // An open dialog may be the command's answer.
        let delay = match self.running.overdue_call() {
            Some(call) if hung.is_none() && !self.overlays.dialogs.is_open() => {
                Some(format!("{} is still working", call.label))
            }
            _ => hung,
        };
        let is_block = self.vim.selected_shape() == Some(Shape::Block);
        let hint = awaited::hint(ws, &self.bindings, advisor)
            .or_else(|| self.media.hint(ws))
            .or_else(|| self.link.hint(ws))
            .or_else(|| self.panel.hint(ws).map(|hint| advisor.reword(hint)));
        // A tool that reads keys must not crowd out the name of its mode.
        let notice = match self.bindings.tools.reading {
            Some(_) => None,
            None => self.notices.status(ws, &self.bindings, advisor),
        };
        let candidates = status::Candidates {
            notice,
            has_warning_notice: self.notices.has_warning(),
            awaits_tool: self.overlays.dialogs.awaits_tool(),
            warning,
            progress,
            hint,
            is_block,
        };
        let mut line = status::line(ws, &self.bindings, advisor, candidates);
        let file = ws.focused_body().and_then(|view| ws.buffer(view));
        let is_fixed = ws.focus.is_some_and(|view| {
            ws.comparisons.side_of(view).is_some() && ws.require_writable(view).is_err()
        });
        let is_read_only =
            ws.session.is_viewer() || is_fixed || file.is_some_and(|file| UNWRITABLE.exists(file));
        let marked = attention::summary(ws);
        let unrecorded = terminal::unrecorded(ws);
        let mode = self.bindings.mode(ws);
        for state in mode
            .as_deref()
            .into_iter()
            .chain(self.macros.state(ws.now))
            .chain(self.vim.recording().as_deref())
            .chain(self.vim.departure_hint())
            .chain(marked.as_deref())
            .chain(delay.as_deref())
            .chain(unrecorded.as_deref())
            .chain(presence::summary(ws, ws.message.text.is_empty()).as_deref())
            .chain(is_read_only.then_some("read-only"))
            .chain(file.is_some_and(binary::is_binary).then_some("binary"))
        {
            line.text = format!("{} [{state}]", line.text).trim_start().into();
        }
        if line.text.is_empty() && !ws.segments.is_empty() && !ws.has_panes() {
            line.text = tools::segments::as_status(ws);
        }

        // Otherwise the row of files names it.
        let has_top_tag = ws.geometry.top_view().is_some();
        if has_top_tag && let Some(server) = file_row::server(ws) {
            line.text = format!("{} [{server}]", line.text).trim_start().into();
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
        let modal = self.vim.modal(ws, self.bindings.typed());
        // In Insert mode, Space types.
        let has_menu = ws.session.is_attached() && !self.vim.is_inserting();
        paint(&Layers {
            menu_key: has_menu.then(|| self.bindings.menu_key(ws)).flatten(),
            matches: matches.as_ref().map(|(view, spans)| (*view, &spans[..])),
            status,
            sweep: self.pointer.sweep(),
            echo: self.contents.terminal.echo.shown(),
            modal,
            is_in_tool_mode: self.bindings.tools.mode_label(ws).is_some(),
        })
    }

    /// Paints what covers the windows' text, apart from that which a page draws as elements.
    pub(crate) fn paint_over(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        self.media.paint(ws, grid);
        labels::paint(ws, grid);
        placeholders::paint(ws, grid);
        self.link.paint(ws, grid);
        self.clicks.paint_aim(ws, grid);
        if !ws.geometry.is_browser {
            self.hints.paint(ws, grid);
            self.overlays.start.paint_page(ws, grid);
        }
        let has_message_bar = ws.geometry.is_browser && ws.geometry.options.has_status_row;
        if self.has_whole_message(ws) && !has_message_bar {
            let mode = self.vim.modal(ws, self.bindings.typed());
            let taken = mode.map_or(0, |mode| hotspots::width(mode.name) + 2);
            message::paint(Rc::make_mut(grid), &self.status(ws, None), taken);
        }
        if !ws.geometry.is_browser {
            self.overlays.paint(ws, grid);
        }
    }

    /// Returns whether the status has a message that may cover the windows to be shown in full.
    fn has_whole_message(&self, ws: &Workspace) -> bool {
        let has_message = !ws.message.text.is_empty() || self.gate.is_refusing();
        has_message && !ws.session.is_acme() && !self.overlays.has_keyboard()
    }

    /// Describes a page's elements for a frame of `shown`, which is `ws` or else an excerpt.
    pub(crate) fn describe(
        &self,
        [ws, shown]: [&Workspace; 2],
        sheet: &mut Sheet<'_>,
        frame: &Frame,
        status: &Status,
    ) {
        let is_attached = ws.session.is_attached();
        let offers = Offers {
            ws: shown,
            bindings: &self.bindings,
            hints: &self.hints,
            can_act: is_attached && !ws.session.is_viewer(),
        };
        let mut advisor = Advisor::new(ws, &self.bindings);
        self.advised_status(ws, &mut advisor, None);

        let mut buttons = offers.steps(&advisor.steps(&status.text));
        if advisor.is_cancellable {
            let label = if self.gate.is_refusing() {
                "Resume typing"
            } else {
                "Cancel"
            };
            buttons.push(Button::new(label, Control::key(CANCEL_KEY)).with_key(CANCEL_KEY));
        }
        if offers.can_act && self.overlays.protected.announcement(ws).is_some() {
            buttons.push(Button::new(
                "Answer",
                Control::run(Command::action("answer-question")),
            ));
        }
        let message = bars::Message {
            status,
            is_whole: is_attached && self.has_whole_message(ws),
            buttons,
        };
        bars::describe(offers, sheet, frame, message);
        panes::describe(offers, sheet, frame);
        if is_attached {
            self.overlays
                .start
                .describe(ws, &self.bindings.keymap, sheet);
        }
        self.overlays.describe(ws, sheet);
    }

    /// Notes the regions of the frame that is about to be shown.
    pub(crate) fn note_hotspots(&mut self, ws: &Workspace, frame: &Frame, status: &str) {
        let hotspots = &mut self.clicks.hotspots;
        hotspots.begin(ws, frame);
        hotspots.add_status(ws, frame, status, self.overlays.protected.announcement(ws));
        if let Some(area) = labels::area(ws) {
            hotspots.push(area, Hotspot::Blank);
        }
        self.hints.add_hotspots(ws, hotspots);
    }

    pub(crate) fn has_program(&self, ws: &Workspace) -> bool {
        !self.overlays.has_keyboard() && terminal::has_focus(ws)
    }

    pub(crate) const fn unconfirmed<'a>(&'a self, ws: &'a Workspace) -> Unconfirmed<'a> {
        Unconfirmed {
            ws,
            engine: &self.commands.engine,
            gate: &self.gate,
            recovery: &self.recovery,
            guard: &self.exit_guard,
            bindings: &self.bindings,
            is_archiving: self.vim.archive.delays_exit,
        }
    }

    pub(crate) const fn opening(&self) -> &Opening {
        &self.startup.opening
    }

    pub(crate) const fn awaits_clipboard(&self) -> bool {
        self.clipboard.is_awaited()
    }

    pub(crate) fn awaits_motion(&self) -> bool {
        self.running.awaits_motion()
    }

    pub(crate) fn embeds(&self, ws: &Workspace, grid: &Grid) -> Vec<Embed> {
        self.media.embeds(ws, grid)
    }

    pub(crate) fn scheme(&self) -> Option<&Arc<Scheme>> {
        self.themes.scheme()
    }

    pub(crate) fn take_expected(&mut self) -> bool {
        self.contents.terminal.echo.take_changed()
    }

    pub(crate) fn switch(&self) -> Option<&Switch> {
        self.overlays.dialogs.switch.as_ref()
    }
}
