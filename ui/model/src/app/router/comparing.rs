//! Routes what a comparison and a list need from other parts: edits, clicks and commands.

use apex_core::ids::ViewId;

use super::Router;
use crate::app::commands::running::{Goal, Interest, Row};
use crate::app::comparison::actions;
use crate::app::comparison::sides::Sides;
use crate::app::failure::Result;
use crate::app::input::intent::Intent;
use crate::app::input::task::{Take, Task};
use crate::app::sync::pending;
use crate::app::workspace::Workspace;
use crate::input::{Input, Mouse};

impl Router {
    /// Aligns the sides of a comparison after each event, because typing is painted unsettled.
    pub(crate) fn link_sides(&mut self, ws: &mut Workspace) {
        self.link.update(ws);
    }

    pub(crate) fn step_to_change(&mut self, ws: &mut Workspace, is_forward: bool) -> Result {
        self.link.enters_at_end = actions::step(ws, is_forward)? && !is_forward;
        Ok(())
    }

    pub(crate) fn take_changes(&mut self, ws: &mut Workspace, which: actions::Taking) -> Result {
        let (view, take) = actions::begin_take(ws, which)?;
        if pending::admit(ws, view, Task::Take(take))?.is_some() {
            self.apply_take(ws, view, take)?;
        }
        Ok(())
    }

    pub(super) fn apply_take(&mut self, ws: &mut Workspace, view: ViewId, take: Take) -> Result {
        let plan = actions::plan_take(ws, view, take)?;
        self.editor.reset();
        self.editor.commit(ws, view, ws.selections(view), plan)?;
        actions::end_take(ws, view);
        Ok(())
    }

    /// Sees a press before the windows do. Returns whether it was on a comparison's bars.
    pub(super) fn click_in_comparison(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<bool> {
        let sides = Sides::of(ws).filter(|_| mouse.is_press() && self.pointer.is_idle());
        let Some(view) = sides.map(|it| it.views[it.side]) else {
            return Ok(false);
        };
        let intent = match self.bars.click(ws, mouse) {
            Some(Some(Input::Tool { tool, line })) => Some(Intent::tool(ws, view, &tool, &line)),
            Some(input) => input.map(Intent::Input),
            None => {
                actions::aim(ws, mouse);
                return Ok(false);
            }
        };
        self.route(ws, intent).map(|()| true)
    }

    /// Runs the command of the panel whose row has changed, once the earlier commands have ended.
    /// Returns whether it did.
    pub(super) fn follow_row(&mut self, ws: &mut Workspace) -> bool {
        if self.running.is_following() || self.running.wait(&self.commands.engine).is_some() {
            return false;
        }
        let Some(Intent::Run(invocation)) = self.contents.rows.take_follow_command(ws) else {
            return false;
        };
        let mut row = Row::new((self.commands.engine.watch_next(), Goal::Unknown), false);
        row.interest = Interest::Following;
        self.running.tasks.push(row);
        self.call_engine(ws, |engine, env| engine.start(env, invocation));
        true
    }
}
