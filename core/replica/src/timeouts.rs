//! Lets tests lengthen the deadlines that change behaviour, which a busy machine misses.
//!
//! A program installs its [`Timeouts`] once, before it does anything else. Otherwise every deadline
//! has its real length.

use alloc::format;
use alloc::string::String;
use core::fmt;
use core::num::NonZeroU8;
use core::str::FromStr;
use core::sync::atomic::{AtomicU8, Ordering};
use core::time::Duration;

/// The environment variable that holds a program's [`Timeouts`].
pub const VARIABLE: &str = "APEX_TEST_TIMEOUTS";

/// A group of deadlines that depend on each other, and are therefore scaled together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deadline {
    /// For a tool to claim a command or a lookup.
    Claim,
    /// For a leader to release a lease, decide on a proposal or run a script's command.
    Leader,
    /// For the command that later keys are waiting for.
    Keys,
    /// For the tools that hold up a save.
    SaveHook,
    /// For a call into a tool, and for a tool to stop.
    ToolCall,
    /// For the first messages of a connection.
    Handshake,
    /// For the answer of a daemon, a session, a replica or a helper program.
    Answer,
    /// For the daemon to confirm the work of a UI that is exiting.
    Exit,
}

const NAMES: [(Deadline, &str); 8] = [
    (Deadline::Claim, "claim"),
    (Deadline::Leader, "leader"),
    (Deadline::Keys, "keys"),
    (Deadline::SaveHook, "save-hook"),
    (Deadline::ToolCall, "tool-call"),
    (Deadline::Handshake, "handshake"),
    (Deadline::Answer, "answer"),
    (Deadline::Exit, "exit"),
];

static INSTALLED: [AtomicU8; NAMES.len()] = [const { AtomicU8::new(1) }; NAMES.len()];

impl Deadline {
    /// Returns the length that a deadline of this group has in this process, in the same unit.
    #[must_use]
    pub fn scale(self, real: u64) -> u64 {
        real.saturating_mul(self.factor().into())
    }

    /// Like [`Self::scale`], for a duration.
    #[must_use]
    pub fn scale_duration(self, real: Duration) -> Duration {
        real.saturating_mul(self.factor().into())
    }

    fn factor(self) -> u8 {
        INSTALLED[self as usize].load(Ordering::Relaxed)
    }
}

/// A factor for each [`Deadline`]. The text `20,claim=1` scales all but one by 20.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timeouts([u8; NAMES.len()]);

impl Timeouts {
    /// The deadlines that users get.
    pub const REAL: Self = Self::scaled(1);

    /// Returns the same factor for every deadline.
    #[must_use]
    pub const fn scaled(factor: u8) -> Self {
        Self([factor; NAMES.len()])
    }

    /// Changes the factor of one deadline.
    #[must_use]
    pub const fn with(mut self, deadline: Deadline, factor: u8) -> Self {
        self.0[deadline as usize] = factor;
        self
    }

    /// Applies the factors to the whole process.
    pub fn install(self) {
        for (installed, factor) in INSTALLED.iter().zip(self.0) {
            installed.store(factor, Ordering::Relaxed);
        }
    }

    fn with_item(self, item: &str) -> Option<Self> {
        let parse = |factor: &str| factor.parse().ok().map(NonZeroU8::get);
        let Some((name, factor)) = item.split_once('=') else {
            return parse(item).map(Self::scaled);
        };
        let (deadline, _) = NAMES.into_iter().find(|(_, known)| *known == name)?;
        Some(self.with(deadline, parse(factor)?))
    }
}

impl FromStr for Timeouts {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut items = text.split_terminator(',');
        items.try_fold(Self::REAL, Self::with_item).ok_or_else(|| {
            let names = NAMES.map(|(_, name)| name).join(", ");
            format!(
                "{VARIABLE} has the invalid value {text:?}; unset it, or give factors from 1 to \
                 255 as in `20,claim=1` (the names are {names})"
            )
        })
    }
}

impl fmt::Display for Timeouts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let items = NAMES.map(|(deadline, name)| format!("{name}={}", self.0[deadline as usize]));
        f.write_str(&items.join(","))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_deadline_can_have_its_own_factor() {
        assert_eq!("".parse(), Ok(Timeouts::REAL));
        for (deadline, name) in NAMES {
            let timeouts = Timeouts::scaled(20).with(deadline, 1);
            assert_eq!(format!("20,{name}=1").parse(), Ok(timeouts));
            assert_eq!(format!("{timeouts}").parse(), Ok(timeouts));
        }
    }

    #[test]
    fn an_invalid_value_is_named_in_the_error() {
        for text in ["0", "256", "1.5", "claim", "claim=0", "20,other=1", ",20"] {
            let error = text.parse::<Timeouts>().unwrap_err();
            assert!(error.starts_with(&format!("{VARIABLE} has the invalid value {text:?}")));
        }
    }
}
