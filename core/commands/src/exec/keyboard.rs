//! Decides who may take the keyboard, by moving the focus or the focused cursor.
//!
//! 1. A built-in command of the user's may, because later keys wait for it.
//! 2. Whatever the user's latest input has caused may.
//! 3. A tool's answer to an earlier input may not, and neither may another UI's command.
//! 4. Anything else may only if it arrives in a pause of the input.

use alloc::collections::BTreeSet;

use apex_replica::ids::{Millis, RequestId};
use apex_replica::protocol::cause::Cause;

/// The shortest time without input that is not a part of typing.
const PAUSE_MS: u64 = 1000;
/// The most requests that are remembered for one input, which may play a macro.
const REQUEST_COUNT_MAX: usize = 256;

/// A task's right to the keyboard. The numbers count the user's inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Right {
    /// This input has run a built-in command.
    Direct(u64),
    /// It lasts until the input after this one.
    Asked(u64),
    /// It begins at this time, unless there is input after this one.
    InPause(u64, Millis),
    /// The user has moved on.
    Expired,
    /// The command is another UI's.
    Foreign,
    /// The task shows a place, and leaves the keyboard where it is.
    Waived,
}

/// The user's latest input.
#[derive(Debug, Default)]
pub struct Keyboard {
    count: u64,
    pause_at: Millis,
    /// The requests of the commands that it has run.
    requests: BTreeSet<RequestId>,
    /// Whether it was Enter in a terminal, and so may have run any program.
    has_run_program: bool,
    /// Whether it has answered a tool's dialog, and so continues an earlier command.
    has_answered: bool,
    /// Whether later input is waiting for its turn.
    pub has_queue: bool,
}

impl Keyboard {
    /// Notes that an input of the user's is about to take effect.
    pub fn note_input(&mut self, now: Millis, runs_program: bool) {
        self.count += 1;
        self.pause_at = now.after(PAUSE_MS);
        self.requests.clear();
        self.has_run_program = runs_program;
        self.has_answered = false;
    }

    /// Notes that the latest input has answered a tool's dialog.
    pub const fn note_answer(&mut self) {
        self.has_answered = true;
    }

    /// Passes a task's right on to what its request will cause.
    pub(super) fn note_request(&mut self, right: Right, request: RequestId) {
        if matches!(right, Right::Direct(input) | Right::Asked(input) if input == self.count) {
            self.requests.insert(request);
        }
        if self.requests.len() > REQUEST_COUNT_MAX {
            self.requests.pop_first();
        }
    }

    pub(super) const fn direct(&self) -> Right {
        Right::Direct(self.count)
    }

    /// Returns the right of something that arrives now, for one of this UI's commands or for none.
    pub(super) fn right_of(&self, cause: Option<Cause>) -> Right {
        let is_latest = |cause: Cause| {
            self.requests.contains(&cause.request)
                || self.has_answered
                || self.has_run_program && !cause.is_answer
        };
        if cause.is_some_and(is_latest) {
            Right::Asked(self.count)
        } else if cause.is_some_and(|it| it.is_answer) {
            Right::Expired
        } else {
            Right::InPause(self.count, self.pause_at)
        }
    }

    /// Returns whether a right allows taking the keyboard, or else when that will be known.
    pub(super) fn allows(&self, right: Right, now: Millis) -> Result<bool, Millis> {
        match right {
            Right::Direct(_) => Ok(true),
            Right::Asked(input) => Ok(input == self.count),
            Right::InPause(input, _) if input != self.count || self.has_queue => Ok(false),
            Right::InPause(_, start) if now < start => Err(start),
            Right::InPause(..) => Ok(true),
            Right::Expired | Right::Foreign | Right::Waived => Ok(false),
        }
    }
}

impl Default for Right {
    fn default() -> Self {
        Self::Direct(0)
    }
}

impl Right {
    /// Returns whether the user expects the focus to move, so that later keys wait for that.
    pub(super) const fn is_expected(self) -> bool {
        matches!(self, Self::Direct(_) | Self::Asked(_))
    }
}
