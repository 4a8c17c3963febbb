//! The changes of a comparison that a command is for.

use apex_sdk::comparisons::Place;
use apex_sdk::{Call, Error, Result};

use crate::diff::sides;
use crate::repository::file_changed;
use crate::text::lines::Lines;
use crate::{keys, paint};

pub enum Part {
    File,
    Selection(Place),
    /// The hunk of a button, by its first line in the old side.
    Hunk(usize),
}

impl Part {
    /// Returns the hunk of a command's button, or else its selection.
    pub fn of(call: &Call, before: &str, place: Place) -> Result<Self> {
        if !keys::is_button(call) {
            return Ok(Self::Selection(place));
        }
        let q0 = call.button_span()?.q0;
        let above = paint::lines(before).take_while(|(line, _)| line.q1 <= q0);
        Ok(Self::Hunk(above.count()))
    }

    /// Returns its changes between two texts, of which there is at least one.
    pub fn changes<'a>(&self, before: &'a str, after: &'a str) -> Result<Lines<'a>> {
        let mut all = sides::drawn(before, after)?;
        let part = match self {
            Self::File => all,
            Self::Selection(place) => {
                let first = place.first_line as usize;
                let lines = first..first + place.line_count as usize;
                if place.is_before {
                    all.reversed().select(lines).reversed()
                } else {
                    all.select(lines)
                }
            }
            Self::Hunk(line) => {
                all.hunks.retain(|hunk| hunk.old.start == *line);
                if all.hunks.is_empty() {
                    return Err(file_changed());
                }
                all
            }
        };

        if part.hunks.is_empty() {
            return Err(Error::failed("there is no change here; move to one"));
        }
        Ok(part)
    }
}
