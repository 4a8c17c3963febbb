//! The name of another machine, as ssh takes it.

use std::fmt;
use std::str::FromStr;

/// `[USER@]HOST`, or whatever else ssh takes for one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination(pub(super) String);

impl FromStr for Destination {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // ssh would take it for an option, and there are options that run programs.
        if text.is_empty() || text.starts_with('-') {
            return Err("expected [USER@]HOST, which cannot start with `-`");
        }
        Ok(Self(text.to_owned()))
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
