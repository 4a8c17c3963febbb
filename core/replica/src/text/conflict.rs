//! An edit that could not be merged, as a block of text in `+Recovered`.
//!
//! ```text
//! /src/main.rs:12
//! <<<<<<< current
//! let x = 2;
//! =======
//! let y = 1;
//! >>>>>>> yours (Reapply puts it into the file)
//! ```
//!
//! The location has a line of its own, so that Look finds a name with any number of spaces.

pub mod block;

use alloc::collections::BTreeSet;
use alloc::string::String;
use core::fmt;

use super::name;
use crate::sort::Gather;

const MARKER_LEN_MIN: usize = 7;

/// Two versions of the same lines. Each lacks its last `\n`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conflict {
    /// The name of the buffer.
    pub name: String,
    /// Where `current` starts, from 1.
    pub line: u64,
    /// The lines in the buffer.
    pub current: String,
    /// The lines as the user had them.
    pub yours: String,
}

impl Conflict {
    /// Returns the shortest length at which no line of either text looks like a marker.
    fn marker_len(&self) -> usize {
        let lines = self.current.lines().chain(self.yours.lines());
        let taken: BTreeSet<_> = lines.filter_map(marker).map(|(_, len)| len).gather();
        let mut len = MARKER_LEN_MIN;
        while taken.contains(&len) {
            len += 1;
        }
        len
    }
}

impl fmt::Display for Conflict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let len = self.marker_len();
        let [start, middle, end] = ["<", "=", ">"].map(|sign| sign.repeat(len));
        writeln!(f, "{}:{}", name::one_line(&self.name), self.line)?;
        writeln!(f, "{start} current\n{}", self.current)?;
        writeln!(f, "{middle}\n{}", self.yours)?;
        write!(f, "{end} yours (Reapply puts it into the file)")
    }
}

/// Returns the sign and the length of the marker with which a line starts.
fn marker(line: &str) -> Option<(char, usize)> {
    let sign = line.chars().next().filter(|sign| "<=>".contains(*sign))?;
    let len = line.len() - line.trim_start_matches(sign).len();
    (len >= MARKER_LEN_MIN).then_some((sign, len))
}
