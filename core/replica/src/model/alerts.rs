//! The events with which a terminal asks for the user's attention.
//!
//! They are counted, so comparing the counts with those that the user last saw also reveals what
//! happened while no UI was attached.

/// A reason to look at a terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// The program rang the bell or sent a notification.
    Bell,
    /// A command in the shell has finished, or the terminal's own program has exited.
    Finished,
}

/// How often each alert has occurred in a terminal. The default is that of a new terminal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Alerts {
    pub(crate) bells: u64,
    pub(crate) finished: u16,
}

impl Alerts {
    /// Returns the most urgent alert that has occurred after `seen`.
    #[must_use]
    pub const fn since(self, seen: Self) -> Option<Alert> {
        if self.bells != seen.bells {
            Some(Alert::Bell)
        } else if self.finished != seen.finished {
            Some(Alert::Finished)
        } else {
            None
        }
    }
}
