//! The order in which the parts do their work.

use apex_commands::exec::{Engine, Kind};
use apex_replica::ids::Millis;

use super::Router;
use crate::app::commands::running::{Awaited, Goal};
use crate::app::overlay::protected::question::Question;
use crate::app::part::Part;
use crate::app::sync::exit;
use crate::app::windows::{home, panes, placement};
use crate::app::workspace::Workspace;

/// The one list of parts, as shared or mutable references.
macro_rules! parts {
    ($($router:tt)+) => {
        [
            // These hold input or await replies, and do not depend on each other.
            $($router)+.startup,
            $($router)+.gate,
            $($router)+.running,
            $($router)+.overdue,
            $($router)+.macros,
            $($router)+.bindings,
            $($router)+.clipboard,
            $($router)+.pointer,
            $($router)+.overlays,
            $($router)+.completer,
            $($router)+.vim.archive,
            // A notice can write to a window in the panel.
            $($router)+.notices,
            $($router)+.panel,
            // It notes the file that the user has chosen, before following moves the focus.
            $($router)+.recent_files,
            // It can show another window, and the rest work on the visible ones.
            $($router)+.follow,
            $($router)+.comparison.link,
            $($router)+.auto_scroll,
            // A tool's panel has its own rule for scrolling, which overrides the general one.
            $($router)+.contents.rows,
            // These tell the front end and programs about the final layout.
            $($router)+.comparison.colours,
            $($router)+.media,
            $($router)+.terminal_views,
        ]
    };
}

impl Router {
    pub(super) fn parts(&mut self) -> impl Iterator<Item = &mut dyn Part> {
        let parts: [&mut dyn Part; _] = parts!(&mut self);
        parts.into_iter()
    }

    /// Returns when there is work to do without any input.
    pub(crate) fn deadline(&self, ws: &Workspace) -> Option<Millis> {
        let parts: [&dyn Part; _] = parts!(&self);
        let others = [
            self.commands.engine.deadline(),
            self.contents.terminal.echo.deadline(),
            ws.session.delivery.deadline(),
        ];
        let deadlines = parts.into_iter().map(|part| part.deadline(ws.now));
        deadlines.chain(others).flatten().min()
    }

    /// Catches up with the session, and again after each queued input.
    pub(crate) fn settle(&mut self, ws: &mut Workspace) {
        loop {
            self.finish_work(ws);
            self.place_windows(ws);
            self.parts().for_each(|part| part.settle(ws));
            exit::warn_of_unsaved_elsewhere(ws);
            let are_notices_covered =
                self.overlays.protected.asking.is_shown() || !ws.message.text.is_empty();
            self.notices.count_time(ws.now, are_notices_covered);
            self.help.update(ws, &self.bindings);
            self.vim.update_archive(ws, &mut self.overlays);
            if self.startup.is_finished() {
                self.observe_jumps(ws);
            }
            let has_advanced = self.return_to_list(ws) || self.follow_row(ws) || self.advance(ws);
            if !has_advanced {
                return;
            }
        }
    }

    /// Gives a clicked row's list the focus back, and then closes the last preview, before any
    /// later key. Returns whether it has done either.
    fn return_to_list(&mut self, ws: &mut Workspace) -> bool {
        if let Some(closing) = self.contents.rows.focus.take_closing(ws) {
            self.route_late(ws, Some(closing));
            return true;
        }

        let has_ended = self.contents.rows.focus.is_clicked() && self.wait(ws, None).is_none();
        has_ended && self.contents.rows.focus.restore(ws)
    }

    /// Goes on with whatever can change texts or open windows.
    fn finish_work(&mut self, ws: &mut Workspace) {
        // All that follows asks whether this UI leads.
        self.lead.update(ws, self.startup.needs_lead());
        home::store(ws);
        self.resume_paste(ws);
        self.recovery.restore(ws);
        for open in self.startup.advance(ws) {
            if let Some(awaited) = &mut self.awaited {
                awaited.previous = ws.focus;
            }
            self.start(ws, Goal::Argument, open);
        }
        self.advance_floating(ws);
        // A command can wait for pending edits, and later edits for that command.
        self.run_pending(ws);
        self.calls().expect_move(ws);
        self.call_engine(ws, Engine::poll);
        self.run_pending(ws);
        ws.refresh();
        let was_starting = !self.startup.is_finished();
        self.startup.try_finish(ws, &mut self.gate);
        if was_starting && self.startup.is_finished() {
            self.vim.on_started(ws);
        }
    }

    fn place_windows(&mut self, ws: &mut Workspace) {
        if self.startup.is_finished() {
            if let Some(awaited) = &mut self.awaited {
                awaited.update(ws, self.startup.error());
            }
            if let Some(question) = self.earlier_edits.next_question(ws) {
                self.overlays.protected.asking.ask(ws, question);
            }
        }

        self.update_theme(ws);
        // Windows do not move under a pressed button.
        if self.pointer.is_idle() {
            placement::update(ws, self.commands.engine.is_busy_with(Kind::Layout));
        }
        let printed = std::mem::take(&mut self.commands.printed);
        self.auto_scroll.resume(&printed);
        self.panel
            .update(ws, &printed, self.overlays.dialogs.awaits_tool());
        panes::update(ws);
        self.hints.update(ws, &mut self.bindings);
        if self.startup.is_finished() {
            let awaits_tool = self.running.wait(&self.commands.engine) == Some(Awaited::Tool);
            self.overlays.start.update(ws, &self.bindings, awaits_tool);
        } else {
            self.overlays.start.coming = self.startup.coming_first_screen(ws);
        }
        self.overlays.hover.advance(ws);
        if !self.overlays.has_keyboard() {
            self.vim.update(ws, &mut self.editor);
        }
    }

    pub(crate) fn update_theme(&mut self, ws: &mut Workspace) {
        self.themes.update(ws);
        let selected = self.overlays.dialogs.selected_theme();
        self.themes.preview(ws, selected);
    }

    fn advance_floating(&mut self, ws: &mut Workspace) {
        let intent = self.overlays.dialogs.advance(ws, &self.gate.queue);
        let result = intent.and_then(|intent| self.route(ws, intent));
        self.conclude(ws, result);
        if let Some(intent) = self.overlays.assist.dismissal.take() {
            let result = self.route(ws, Some(intent));
            self.conclude(ws, result);
        }
        if self.overlays.assist.advance(ws) {
            let result = self.completer.complete_at_cursor(ws);
            self.gate.conclude(ws, result, false);
        }
        if let Some(id) = ws.binaries.refused.take() {
            let question = Question::before_editing(ws, id);
            self.overlays.protected.asking.ask(ws, question);
        }
        let is_busy = self.overlays.has_keyboard() || !self.gate.is_empty();
        self.overlays.protected.asking.advance(ws, is_busy);
    }
}
