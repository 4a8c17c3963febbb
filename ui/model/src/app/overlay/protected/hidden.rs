//! A line of input that may be a password.
//!
//! Its owner reads input where that enters the UI, so no macro or register sees it.

use std::fmt;

use apex_replica::bytes::Bytes;

use crate::app::overlay::field::Field;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::{Edit, Input};
use crate::view::floating::field::FieldView;

/// It does not reveal the length.
const MASK: &str = "****";

#[derive(Default)]
pub(super) struct HiddenLine(Field);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    Entered,
    Cancelled,
}

impl Ending {
    pub(crate) const fn of(input: &Input) -> Option<Self> {
        let Input::Key(key) = input else { return None };
        match key.code {
            Code::Enter => Some(Self::Entered),
            Code::Esc => Some(Self::Cancelled),
            Code::Char('c' | 'q') if key.ctrl => Some(Self::Cancelled),
            _ => None,
        }
    }
}

impl HiddenLine {
    /// Applies a bound input. Nothing is ever copied from the line.
    pub(super) fn edit(&mut self, ws: &mut Workspace, input: &Input, is_echoed: bool) {
        // Behind the mask, a moved cursor could not be seen.
        let moves_cursor = input.is_pointer() || matches!(input, Input::Edit(Edit::Move(_)));
        if is_echoed || !moves_cursor {
            self.0.edit(ws, input);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.text().is_empty()
    }

    pub(super) fn shown(&self, is_echoed: bool) -> FieldView<'_> {
        if is_echoed || self.is_empty() {
            return self.0.view();
        }
        let mut masked = FieldView::fixed(MASK, MASK.len());
        if !self.0.selected().is_empty() {
            masked.anchor = 0;
        }
        masked
    }

    pub(super) fn take(&mut self) -> Bytes {
        std::mem::take(&mut self.0)
            .text()
            .as_bytes()
            .to_vec()
            .into()
    }
}

impl fmt::Debug for HiddenLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HiddenLine")
    }
}
