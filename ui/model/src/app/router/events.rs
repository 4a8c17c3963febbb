//! Routes the front end's events to the parts.

use apex_replica::ids::{Shard, ViewId};
use apex_replica::protocol::ServerMessage;

use super::Router;
use crate::app::browser::{presses, transfer};
use crate::app::events::Event;
use crate::app::input::gate::CANCEL_KEY;
use crate::app::input::pending::Turn;
use crate::app::screen::hints::Hints;
use crate::app::screen::links::PointedLink;
use crate::app::sync::recovery;
use crate::app::workspace::{Topic, Workspace};
use crate::app::{editor, terminal, windows};
use crate::browser::BrowserEvent;
use crate::input::control::{Control, Press};
use crate::input::{Edit, Input, MouseReport};
use crate::remote::LoginEvent;

/// The most rows of a list that a page can show at once.
const SHOWN_ROW_COUNT_MAX: usize = 1000;

impl Router {
    pub(crate) const fn use_workers(&mut self) {
        self.commands.has_workers = true;
    }

    pub(crate) fn on_spooled(&mut self, ws: &mut Workspace) {
        self.startup.inheritance.release(ws);
    }

    pub(crate) fn ask_before_leaving(&mut self, ws: &mut Workspace) {
        self.overlays.dialogs.switch = None;
        let warning = self.exit_guard.ask(ws, Vec::new());
        ws.error(&warning);
    }

    /// Handles an event that is not about the connection.
    pub(crate) fn handle(&mut self, ws: &mut Workspace, event: Event) {
        match event {
            Event::Input(input) => {
                self.lead.note_input();
                self.link = PointedLink::default();
                let result = self.accept(ws, input);
                self.conclude(ws, result);
            }
            Event::Mouse(report, Some(mouse)) => {
                self.contents.terminal.reported = Some(report);
                self.handle(ws, Event::Input(Input::Mouse(mouse)));
                self.contents.terminal.reported = None;
            }
            Event::SideWheel { x, y, columns } => editor::mouse::side_wheel(ws, x, y, columns),
            Event::Resize(size) => ws.geometry.size = size,
            Event::Foreground(has_focus) => {
                self.terminal_views.is_in_background = !has_focus;
                if has_focus {
                    self.clipboard.request(ws);
                }
            }
            Event::Quit => self.exit_guard.force(ws),
            Event::Surroundings(surroundings) => self.themes.configure(surroundings),
            Event::Keys(file) => self.reload_keys(ws, &file),
            Event::ClipboardProgram(is_present) => self.clipboard.set_program(is_present),
            Event::Clipboard(text) => self.clipboard.receive(text),
            Event::JobDone(result) => {
                let turn = Turn::for_job(ws);
                self.call_engine(ws, |engine, env| engine.job_done(env, result));
                turn.end(ws);
            }
            Event::Probed { probe, found } => {
                self.call_engine(ws, |engine, env| engine.probed(env, probe, found));
            }
            Event::SpoolFailed(error) => ws.report(recovery::spool_error(&error).into()),
            Event::Kept(dump) => self.recovery.report_divergence(ws, dump),
            Event::Browser(BrowserEvent::Pressed(press)) => match self.input_of(press) {
                Some(input) => self.handle(ws, Event::Input(input)),
                None => ws.info(presses::CLOSED),
            },
            // Behind held keys, the text could be meant for another field.
            Event::Browser(BrowserEvent::Composing(text)) if !self.has_earlier_input() => {
                self.overlays.compose(ws, &text);
            }
            Event::Browser(BrowserEvent::Scrolled(list, first, count)) => {
                let rows = first..first.saturating_add(count.min(SHOWN_ROW_COUNT_MAX));
                ws.geometry.shown_rows.insert(list, rows);
            }
            Event::Browser(BrowserEvent::Dropped(x, y, token, serial)) => {
                let control = token.as_ref().map(|token| &*token.0);
                let result = transfer::drop_at(ws, (x, y), control, serial);
                self.gate.conclude(ws, result, false);
            }
            Event::Browser(BrowserEvent::Followed(id, url)) => self.follow_link(ws, &id, url),
            Event::Login(LoginEvent::Question { text, is_echoed }) => {
                let prompt = &mut self.overlays.protected.secret;
                prompt.on_login_question(text, is_echoed);
            }
            Event::Login(LoginEvent::Printed(text)) => {
                self.overlays.protected.secret.on_login_output(text);
            }
            Event::Forwarded(Ok(message)) => ws.info(message),
            Event::Failed(error) | Event::Forwarded(Err(error)) => ws.error(&error),
            Event::Due => {
                self.macros.resume(ws.now);
                if let Some(press) = self.bindings.on_deadline(ws, self.vim.keyboard(ws)) {
                    self.continue_sequence(press);
                }
                self.contents.terminal.echo.expire(ws.now);
                self.pointer.tick(ws);
            }
            _ => {}
        }
    }

    /// Returns whether an event is typing in a body, or terminal output. These are painted before
    /// tags and layout are updated.
    pub(crate) fn is_typing(&self, ws: &Workspace, event: &Event) -> bool {
        self.wait(ws, None).is_none()
            && !self.gate.is_refusing()
            && !self.overlays.has_keyboard()
            && match event {
                Event::Input(input) => match self.peek(ws, input.clone()) {
                    Some(Input::Key(_)) => self.has_program(ws),
                    Some(Input::Edit(
                        Edit::Type(_) | Edit::Newline | Edit::Tab | Edit::Erase(_),
                    )) => {
                        matches!(ws.focus, Some(ViewId::Body(_)))
                    }
                    _ => false,
                },
                Event::Message(ServerMessage::Entries(records)) => records
                    .iter()
                    .all(|(shard, _)| matches!(shard, Shard::Term(_))),
                _ => false,
            }
    }

    /// Makes typing visible. Returns whether all other work can wait until it has been painted.
    pub(crate) fn show_typing(&mut self, ws: &mut Workspace) -> bool {
        if !ws.pending.is_shown() {
            self.run_pending(ws);
        }
        self.terminal_views.follow_output(ws);
        ws.pending.is_shown() && self.gate.is_empty()
    }

    /// Does what no event may leave undone, because typing is painted before the parts settle.
    pub(crate) fn after_event(&mut self, ws: &mut Workspace, is_input: bool) {
        // The error of an input goes once the UI is online again.
        if is_input && ws.session.is_offline() && ws.unseen_error().is_some() {
            ws.topic = Some(Topic::Offline);
        }
        self.gate
            .observe(ws, self.wait(ws, None).map(|wait| wait.manner));
        self.overdue.update(ws, &self.commands.engine);
        ws.follow_decorations();
        self.comparison.link.update(ws);
    }

    /// Opens a preview's link as a click, which keeps its place among the user's keys.
    fn follow_link(&mut self, ws: &mut Workspace, id: &str, url: String) {
        let mut visible = ws.geometry.visible_windows();
        let window = visible.find(|window| window.raw().to_string() == id);
        drop(visible);

        match window {
            Some(window) => self.handle(ws, Event::Input(Control::Link(window, url).click())),
            None => ws.info(presses::CLOSED),
        }
    }

    /// Follows the pointer while no button is down. Returns whether the screen has changed.
    pub(crate) fn hover(&mut self, ws: &mut Workspace, report: MouseReport) -> bool {
        if !ws.session.is_attached() || self.overlays.has_keyboard() {
            return false;
        }

        let revision = ws.geometry.revision();
        terminal::mouse::hover(ws, report);
        windows::point_at(ws, report.x, report.y);
        let has_closed = self.overlays.hover.point_at(ws, (report.x, report.y));
        let has_other_link = self.link.point_at(ws, (report.x, report.y));
        has_closed || has_other_link || ws.geometry.revision() != revision
    }

    /// Returns the input for a press. An answer becomes its key or its action at once, unless it
    /// could then reach something other than the overlay that offered it.
    fn input_of(&self, press: Press) -> Option<Input> {
        let Control::Answer(command) = &*press.0.0 else {
            return Some(Input::Control(press));
        };
        let input = command.input(&self.bindings.keymap)?;
        let is_first = self.gate.is_empty() || self.overlays.protected.secret.is_open();
        let is_meant = self.overlays.is_any_shown() && (is_first || input.is_key("Esc"));
        (is_meant || input.is_key(CANCEL_KEY)).then_some(input)
    }

    /// Drops whatever shows the bindings from before they were read again.
    pub(super) fn follow_new_keys(&mut self, ws: &Workspace, was_in_sequence: bool) {
        if was_in_sequence {
            self.overlays.pop();
        }
        self.hints = Hints::default();
        self.overlays.start.outdate();
        self.bindings.load_tools(ws);
    }

    fn reload_keys(&mut self, ws: &mut Workspace, file: &str) {
        let was_in_sequence = self.bindings.is_in_sequence();
        let chosen = self.bindings.keymap.has_vim_keys();
        self.bindings.reload(file);
        if self.bindings.keymap.has_vim_keys() != chosen {
            ws.own_vim_keys = self.bindings.keymap.has_vim_keys();
        }
        self.follow_new_keys(ws, was_in_sequence);
        match self.bindings.first_problem() {
            Some(problem) if !self.bindings.problems.is_empty() => ws.error(&problem),
            _ => ws.info("keys.toml was reloaded"),
        }
    }
}
