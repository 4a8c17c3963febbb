//! The comparison view. Its sides are ordinary windows, which these modules keep in step.

pub(super) mod actions;
pub(super) mod colours;
pub(super) mod labels;
pub(super) mod link;

use apex_replica::ids::ViewId;

use self::colours::Colours;
use self::link::Link;
use super::editor::Editor;
use super::failure::Result;
use super::input::pending;
use super::workspace::Workspace;
use super::workspace::task::{Take, Task};

#[derive(Debug, Default)]
pub(super) struct Comparison {
    pub(super) link: Link,
    pub(super) colours: Colours,
}

impl Comparison {
    pub(super) fn step_to_change(&mut self, ws: &mut Workspace, is_forward: bool) -> Result {
        self.link.enters_at_end = actions::step(ws, is_forward)? && !is_forward;
        Ok(())
    }
}

pub(super) fn take_changes(
    ws: &mut Workspace,
    editor: &mut Editor,
    which: actions::Taking,
) -> Result {
    let (view, take) = actions::begin_take(ws, which)?;
    if pending::admit(ws, view, Task::Take(take))?.is_some() {
        apply_take(ws, editor, view, take)?;
    }
    Ok(())
}

pub(super) fn apply_take(
    ws: &mut Workspace,
    editor: &mut Editor,
    view: ViewId,
    take: Take,
) -> Result {
    let plan = actions::plan_take(ws, view, take)?;
    editor.reset();
    editor.commit(ws, view, ws.selections(view), plan)?;
    actions::end_take(ws, view);
    Ok(())
}
