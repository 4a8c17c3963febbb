//! The switches of the search bar, which last from one search to the next.

use crate::input::Action;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Switch {
    Regex,
    Case,
    Word,
}

impl Switch {
    pub(super) const ALL: [Self; 3] = [Self::Regex, Self::Case, Self::Word];

    pub(super) fn of(action: Action) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|switch| switch.action() == action)
    }

    pub(super) const fn action(self) -> Action {
        match self {
            Self::Regex => Action::TOGGLE_REGEX,
            Self::Case => Action("toggle-match-case"),
            Self::Word => Action("toggle-whole-word"),
        }
    }

    /// Returns its word in the bar.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Regex => "regex",
            Self::Case => "case",
            Self::Word => "word",
        }
    }

    pub(super) const fn describe(self, is_on: bool) -> &'static str {
        match (self, is_on) {
            (Self::Regex, true) => "searches use regular expressions",
            (Self::Regex, false) => "searches use literal text",
            (Self::Case, true) => "searches match case",
            (Self::Case, false) => "searches ignore case",
            (Self::Word, true) => "searches match only whole words",
            (Self::Word, false) => "searches also match parts of words",
        }
    }
}

/// The switches that are on.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Switches([bool; Switch::ALL.len()]);

impl Switches {
    pub(super) const fn has(self, switch: Switch) -> bool {
        self.0[switch as usize]
    }

    pub(super) const fn toggle(&mut self, switch: Switch) {
        self.0[switch as usize] = !self.has(switch);
    }
}
