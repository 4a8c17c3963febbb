//! Drives the command engine.

pub(super) mod call;
pub(super) mod calls;
pub(super) mod help;
pub(super) mod interaction;
pub(super) mod key_help;
pub(super) mod obstacles;
pub(super) mod running;

use apex_commands::exec::{Effect, Engine, Env, Kind};
use apex_replica::ids::WindowId;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::request::CommandRequest;

use super::events;
use super::windows::scroll::{Reveal, reveal};
use super::windows::uncover_rows;
use super::workspace::Workspace;

/// The least height of a window with new output.
const OUTPUT_ROWS_MIN: u16 = 6;

#[derive(Debug, Default)]
pub(super) struct Commands {
    pub(super) engine: Engine,
    pub(super) is_remote: bool,
    /// Whether the front end runs jobs on other threads. Otherwise they run inline.
    pub(super) has_workers: bool,
    /// The windows that commands have printed to, until the panel has been told.
    pub(super) printed: Vec<WindowId>,
}

impl Commands {
    pub(super) fn call(
        &mut self,
        ws: &mut Workspace,
        call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<Effect>,
    ) -> Vec<Effect> {
        ws.placement.is_paused |= self.engine.is_busy_with(Kind::Layout);
        let asks_first = !ws.session.is_acme();
        let mut env = Env::client(&mut ws.session.client, ws.now);
        env.asks_first = asks_first;
        env.cursors = Some(&ws.pending.views);
        env.causes = Some(&mut ws.causes);
        env.focus = ws.focus;
        env.selected = ws.selected;
        env.last_window = ws.last_window;
        env.views = Some(ws.pending.views.local());
        env.is_remote = self.is_remote;
        env.last_column_width = ws
            .geometry
            .visible
            .columns
            .last()
            .map_or(u16::MAX, |column| column.area.width);
        let save_count = self.engine.saving().count();
        let effects = call(&mut self.engine, env);
        // Exiting waits for a save, but not for the rest of its command.
        if self.engine.saving().count() < save_count {
            for effect in &effects {
                if let Effect::Message { text, is_error } = effect
                    && *is_error
                {
                    ws.own_error = Some(text.clone());
                }
            }
        }
        ws.pending.views.update(ws.session.node());
        ws.pending.set_busy(self.engine.computing());
        effects
    }

    /// Carries out an effect, or returns it if it belongs to another part.
    pub(super) fn apply(&mut self, ws: &mut Workspace, effect: Effect) -> Option<Effect> {
        match effect {
            Effect::Send(message) => {
                ws.session.client.flush(&mut ws.session.outbox);
                ws.session.outbox.push(message);
            }
            Effect::Done { id, report } => ws.session.tell(CommandRequest::Finished(id, report)),
            Effect::Probe { probe, paths } => {
                ws.effects.push(events::Effect::Probe { probe, paths });
            }
            Effect::Job(job) if self.has_workers => {
                ws.effects.push(events::Effect::Job(job));
            }
            Effect::Focus { view, rows } => {
                ws.set_focus(view);
                if let Some(window) = view.window().filter(|_| rows > 0) {
                    uncover_rows(ws, window, rows);
                }
            }
            Effect::Select { view, at } => ws.set_dot(view, at),
            Effect::Reveal { view, at } => {
                ws.selected = Some(view);
                ws.arrange();
                if !(at.q0..at.q1).contains(&ws.text(view)?.2.origin) {
                    reveal(ws, view, at.q0, Reveal::Quarter);
                }
            }
            Effect::Uncover(view)
                if ws.has_panes() && ws.buffer(view)?.kind() == BufferKind::File =>
            {
                super::windows::panes::show_beside(ws, view.window()?);
            }
            Effect::Uncover(view) => {
                self.printed.extend(view.window());
                if !ws.has_panes() {
                    uncover_rows(ws, view.window()?, OUTPUT_ROWS_MIN);
                }
            }
            Effect::RevealEnd(view) => {
                self.printed.extend(view.window());
                ws.arrange();
                reveal(ws, view, ws.dot(view).q1, Reveal::Near);
            }
            Effect::Closed => {
                ws.refresh();
                ws.selected = ws.selected.filter(|view| ws.text(*view).is_some());
            }
            Effect::Message { text, is_error } if is_error => ws.error(&text),
            Effect::Message { text, .. } => ws.info(text),
            other => return Some(other),
        }
        None
    }
}
