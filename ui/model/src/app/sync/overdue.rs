//! Reports a save or another command that has waited unusually long for the daemon.

use apex_commands::exec::Engine;
use apex_replica::ids::Millis;

use crate::app::input::pending;
use crate::app::part::Part;
use crate::app::workspace::Workspace;

/// How long a wait goes unreported. It is longer than the time that save hooks may take.
const QUIET_MS: u64 = 2000;

#[derive(Debug, Default)]
pub(crate) struct Overdue {
    /// The start of the current wait.
    since: Option<Millis>,
}

impl Overdue {
    pub(crate) fn update(&mut self, ws: &Workspace, engine: &Engine) {
        // The program of `:!` may take as long as it likes.
        let is_opening = engine.is_opening() && !engine.has_foreground();
        let is_waiting =
            engine.saving().next().is_some() || is_opening || pending::has_commands(ws);
        // The offline status already explains a wait.
        self.since = (is_waiting && !ws.session.is_offline()).then(|| self.since.unwrap_or(ws.now));
    }

    pub(crate) fn warning(&self, ws: &Workspace, engine: &Engine) -> Option<String> {
        let since = self.since.filter(|at| at.after(QUIET_MS) <= ws.now)?;
        let seconds = (ws.now.raw() - since.raw()) / 1000;
        let saving: Vec<_> = engine.saving().collect();
        let what = match saving[..] {
            [(buffer, _)] => {
                let name = ws.state().shown_name(buffer).rsplit('/').next();
                let name = name.filter(|name| !name.is_empty()).unwrap_or("the file");
                format!("not saved yet: {name}")
            }
            [_, ..] => format!("not saved yet: {} files", saving.len()),
            [] => "a command has not finished".into(),
        };
        Some(format!("{what}; waiting {seconds} s for apexd"))
    }
}

impl Part for Overdue {
    /// Returns when the report appears or its count of seconds changes.
    fn deadline(&self, now: Millis) -> Option<Millis> {
        let since = self.since?;
        let next_second = (now.raw().saturating_sub(since.raw()) / 1000 + 1) * 1000;
        Some(since.after(next_second.max(QUIET_MS)))
    }
}
