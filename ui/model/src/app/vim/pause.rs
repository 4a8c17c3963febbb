//! Ctrl-O, which leaves Insert mode for one command.

use apex_editing::clip::Shape;
use apex_editing::vi::lines;

use super::scene::{Next, Scene};
use crate::app::failure::Result;
use crate::app::input::queue::Step;
use crate::input::vim::command::{Act, Command, Operator, Typing, Verb};

/// The place where typing was interrupted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pause {
    /// The cursor's line, if the cursor was at its end. Normal mode has no such position.
    line_end: Option<u64>,
}

impl Pause {
    pub(super) fn at_cursor(scene: &Scene<'_>) -> Result<Self> {
        let q = scene.ws.dot(scene.view).q0;
        let cx = scene.cx()?;
        let is_at_end = lines::around(cx.text(), q).q1 == q;
        Ok(Self {
            line_end: is_at_end.then(|| lines::number(cx.text(), q)),
        })
    }

    /// Returns the command that goes back to Insert mode.
    pub(super) fn resumption(self) -> Command {
        Act::InInsert(Typing::Resume(self.line_end)).into()
    }

    /// Returns the remaining steps of the one command, and then the way back to Insert mode.
    /// An error is dropped, because it would stop the steps.
    pub(super) fn resume_after(self, result: Result<Next>) -> Next {
        let mut steps = match result {
            Ok(Next::Play(steps)) => steps,
            _ => Vec::new(),
        };

        // Typing goes on even if one of those steps fails.
        steps.extend([Step::Barrier, Step::from(self.resumption())]);
        Next::Play(steps)
    }
}

/// Returns a put of characters as it acts after Ctrl-O, where typing goes on after them.
pub(super) fn put_and_advance(scene: &Scene<'_>, command: &Command) -> Option<Command> {
    let Verb::Operate(Operator::Put { side, .. }, target) = command.verb else {
        return None;
    };
    let clip = scene.register(command.source()?).ok()?;
    let put = Operator::Put {
        side,
        advances: true,
    };
    (clip.shape() == Shape::Characters).then(|| Command {
        verb: Verb::Operate(put, target),
        ..command.clone()
    })
}
