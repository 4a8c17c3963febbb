//! The last steps of a UI, and its final message.

use apex_replica::ids::{Millis, TermId};
use apex_replica::model::buffer::Buffer;
use apex_replica::stored::terminal::Position;
use serde::{Deserialize, Serialize};

use crate::input::Input;

/// What a front end must do before it exits: flush the connection, save the sole copies and close
/// the spool. It then shows [`Self::message`].
#[derive(Debug)]
pub struct Shutdown {
    /// Until when to wait for the connection to take the last messages, if there are any.
    pub flush_until: Option<Millis>,
    /// Unsaved buffers that no session holds any more, or whose last edits no spool could keep.
    pub sole_copies: Vec<Buffer>,
    pub sequel: Option<Sequel>,
    /// What went wrong, or is not confirmed.
    pub(crate) problem: Option<String>,
    pub(crate) farewell: String,
}

/// What follows a UI that has shut down.
#[derive(Debug, PartialEq, Eq)]
pub enum Sequel {
    /// The session that the user chose to switch to.
    Session(Switch),
    /// The same UI in the daemon's release, which finds the edits in the spool.
    Restart(Vec<UnsentKeys>),
}

/// The user's choice of another session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Switch {
    pub label: String,
    /// The label of the session that the user has left.
    pub(crate) origin: String,
    /// The keys that were typed after the choice, and so are meant for that session.
    pub keys: Vec<Input>,
}

impl Switch {
    /// Says what is lost if the session is not reached.
    #[must_use]
    pub fn loss(&self) -> Option<String> {
        unapplied_keys(self.keys.len())
    }
}

/// Reports keys that never reached a target. They are only counted, because they may be a password.
pub(crate) fn unapplied_keys(count: usize) -> Option<String> {
    (count > 0).then(|| format!("the last {count} keys were not applied"))
}

/// Input for a terminal that the daemon has not confirmed. Later releases must read its fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsentKeys {
    pub(crate) term: TermId,
    pub(crate) start: Position,
    pub(crate) bytes: Vec<u8>,
}

/// How the steps of a [`Shutdown`] went.
#[derive(Debug, Default)]
pub struct Cleanup {
    /// Whether the connection did not take the last messages in time.
    pub is_stalled: bool,
    /// Where the sole copies were saved, or why they could not be.
    pub rescued: Option<Result<String, String>>,
    /// Where the spool stays, if it is not empty.
    pub spool: Option<String>,
}

impl Shutdown {
    /// Returns the final message, which may be empty.
    ///
    /// # Errors
    /// The UI failed, or some of the user's work is not in the session.
    pub fn message(&self, cleanup: Cleanup) -> Result<String, String> {
        if matches!(self.sequel, Some(Sequel::Restart(_))) {
            return Ok(self.farewell.clone());
        }

        let stalled = cleanup.is_stalled;
        let stalled = stalled.then(|| "the daemon has not accepted the latest changes".into());
        let rescued = cleanup.rescued.map(|rescued| match rescued {
            Ok(place) => format!("your unsaved buffers were written to {place}"),
            Err(error) => format!("cannot write your unsaved buffers anywhere: {error}"),
        });
        let spooled = cleanup.spool.map(|place| {
            format!(
                "edits that apexd has not stored are in {place}; they will appear the next time \
                 you start apex"
            )
        });
        let (before, after) = ([stalled, self.problem.clone()], [rescued, spooled]);
        if before.iter().chain(&after).all(Option::is_none) {
            return Ok(self.farewell.clone());
        }
        let farewell = Some(self.farewell.clone()).filter(|text| !text.is_empty());
        let loss = match &self.sequel {
            Some(Sequel::Session(switch)) => switch.loss(),
            Some(Sequel::Restart(_)) | None => None,
        };
        let lines = before.into_iter().chain([loss, farewell]).chain(after);
        Err(lines.flatten().collect::<Vec<_>>().join("\n"))
    }
}
