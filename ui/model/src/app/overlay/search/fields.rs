//! The two fields of the search bar.

use crate::app::overlay::Context;
use crate::app::overlay::field::Field;
use crate::app::overlay::recall::Recall;
use crate::input::Input;
use crate::input::control::Control;

#[derive(Debug)]
pub(super) struct SearchFields {
    pub(super) query: Field,
    pub(super) replacement: Field,
    pub(super) focus: SearchField,
    recall: Recall,
}

/// The discriminant is the field's index in the bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchField {
    Query,
    Replacement,
}

impl SearchFields {
    /// Starts with a query that typing replaces.
    pub(super) fn new(suggestion: &str, history: &[String]) -> Self {
        let mut query = Field::new(suggestion);
        query.select_all();
        Self {
            query,
            replacement: Field::default(),
            focus: SearchField::Query,
            recall: Recall::new(history),
        }
    }

    pub(super) const fn focused(&mut self) -> &mut Field {
        match self.focus {
            SearchField::Query => &mut self.query,
            SearchField::Replacement => &mut self.replacement,
        }
    }

    /// Gives a field the keyboard, with its text selected.
    pub(super) fn enter(&mut self, field: SearchField) {
        self.focus = field;
        self.focused().select_all();
    }

    pub(super) fn enter_other(&mut self) {
        self.enter(match self.focus {
            SearchField::Query => SearchField::Replacement,
            SearchField::Replacement => SearchField::Query,
        });
    }

    /// Gives the keyboard to the field that an input clicks on, if any.
    pub(super) fn follow_click(&mut self, input: &Input) {
        let fields = [
            (SearchField::Query, &self.query),
            (SearchField::Replacement, &self.replacement),
        ];
        let control = input.control().map(|(control, _)| control);
        for (name, field) in fields {
            if field.is_pressed(input) || control == Some(&Control::Field(name as usize)) {
                self.focus = name;
            }
        }
    }

    /// Returns whether the focused field has a use for an input.
    pub(super) fn handle(&mut self, cx: &mut Context<'_>, input: &Input) -> bool {
        self.focused().handle(cx, input)
            || self.focus == SearchField::Query && self.recall.handle(&mut self.query, input)
    }
}
