//! The functions of the actions that involve several parts.

use apex_core::exec::Invocation;
use apex_core::ids::ViewId;
use apex_core::text::Span;

use super::Router;
use crate::app::commands;
use crate::app::commands::key_help;
use crate::app::failure::Result;
use crate::app::intent::{Intent, built_in};
use crate::app::overlay::prompt::Prompt;
use crate::app::settings;
use crate::app::windows::{self, panes};
use crate::app::workspace::Workspace;
use crate::layout::tree::Axis;

impl Router {
    pub(crate) fn show_keys(&mut self, ws: &mut Workspace) -> Result {
        let (_, config) = self.help();
        let text = key_help::text(ws, config.bindings, &config.problems());
        commands::show_keys(ws, &text)
    }

    pub(crate) fn toggle_help(&mut self, ws: &mut Workspace) -> Result {
        if ws.session.is_acme() {
            return self.show_keys(ws);
        }
        let (help, config) = self.help();
        help.toggle(ws, config)
    }

    pub(crate) fn open_keys(&mut self, ws: &mut Workspace) -> Result {
        let path = self.startup.opening.keys_path.as_deref();
        let open = settings::open_keys(ws, path, self.commands.is_remote)?;
        self.route(ws, open)
    }

    pub(crate) fn open_command_line(&mut self, text: &str) {
        self.overlays.push(Prompt::with_text(&self.history, text));
    }

    pub(crate) fn run_built_in(&mut self, ws: &mut Workspace, line: &str) -> Result {
        self.run(ws, built_in(ws.command_view(), line))
    }

    pub(crate) fn find(&mut self, ws: &mut Workspace) -> Result {
        if ws.session.is_acme() && ws.copying != Some(ws.command_view()) {
            let intent = self.find.start(ws);
            self.route(ws, intent)
        } else {
            self.overlays.search.open(ws, false)
        }
    }

    pub(crate) fn complete(&mut self, ws: &mut Workspace) -> Result {
        if !self.overlays.assist.complete(ws) {
            self.completer.complete_at_cursor(ws)?;
        }
        Ok(())
    }

    pub(crate) fn jump(&mut self, ws: &mut Workspace, is_back: bool) -> Result {
        let open = self.jumps.go(ws, is_back)?;
        self.route(ws, open)
    }

    /// Runs an invocation on the selection of the focused view.
    pub(crate) fn invoke(
        &mut self,
        ws: &mut Workspace,
        on: impl FnOnce(ViewId, Span) -> Invocation,
    ) -> Result {
        let view = ws.require_focus()?;
        self.route(ws, Some(Intent::Run(on(view, ws.aligned_dot(view)))))
    }

    pub(crate) fn execute(&mut self, ws: &mut Workspace, argument: Option<String>) -> Result {
        let source = ws.command_view();
        self.invoke(ws, |view, at| Invocation::Execute { view, at, argument })?;
        windows::leave_tag(ws, source);
        Ok(())
    }

    pub(crate) fn split(&mut self, ws: &mut Workspace, axis: Axis) -> Result {
        let intent = panes::split(ws, axis)?;
        self.route(ws, intent)
    }

    pub(crate) fn close_pane(&mut self, ws: &mut Workspace) -> Result {
        let intent = panes::close(ws)?;
        self.route(ws, intent)
    }

    pub(crate) fn show_recent_files(&mut self, ws: &mut Workspace) -> Result {
        let items = self.recent_files.items(ws);
        self.overlays.dialogs.show_recent_files(ws, items);
        Ok(())
    }
}
