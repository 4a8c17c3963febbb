//! The earlier lines of the command line and the search bar, which Up and Down recall.

use super::field::Field;
use crate::input::{Edit, Input, Motion};

/// A position among earlier lines.
#[derive(Debug, Default)]
pub(super) struct Recall {
    /// The lines in each direction, nearest last.
    older: Vec<String>,
    newer: Vec<String>,
    /// Whether only the lines that start with the typed text are recalled, as in vim.
    pub(super) needs_prefix: bool,
}

impl Recall {
    /// Starts after the last of these lines.
    pub(super) fn new(lines: &[String]) -> Self {
        Self {
            older: lines.to_vec(),
            ..Self::default()
        }
    }

    /// Returns whether an input is Up or Down, and then puts the next line into the field.
    pub(super) fn handle(&mut self, field: &mut Field, input: &Input) -> bool {
        let mut line = field.text().to_owned();
        let typed = self.newer.first().unwrap_or(&line).clone();
        let (from, to) = match input {
            Input::Edit(Edit::Move(Motion::Up)) => (&mut self.older, &mut self.newer),
            Input::Edit(Edit::Move(Motion::Down)) => (&mut self.newer, &mut self.older),
            _ => return false,
        };

        let is_wanted =
            |other: &String| *other != line && (!self.needs_prefix || other.starts_with(&typed));
        if let Some(found) = from.iter().rposition(is_wanted) {
            for next in from.drain(found..).rev() {
                to.push(std::mem::replace(&mut line, next));
            }
            field.replace(0..field.text().len(), &line);
        }
        true
    }
}
