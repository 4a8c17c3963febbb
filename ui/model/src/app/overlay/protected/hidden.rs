//! A line of input that may be a password.
//!
//! Its owner reads input where that enters the UI, so no macro or register sees it.

use std::fmt;

use apex_core::bytes::Bytes;

use crate::input::key::Code;
use crate::input::{Edit, Input};

/// Access tokens can be far longer than passwords.
const LEN_MAX: usize = 8192;

#[derive(Default)]
pub(super) struct HiddenLine(String);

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
    pub(super) fn edit(&mut self, input: &Input) {
        match input {
            Input::Edit(Edit::Type(text) | Edit::Insert(text)) => {
                self.0.extend(text.lines().next());
            }
            Input::Key(key) => match key.code {
                Code::Char('u') if key.ctrl => self.0.clear(),
                Code::Backspace => _ = self.0.pop(),
                _ => self.0.extend(key.text()),
            },
            _ => {}
        }
        self.0.truncate(self.0.floor_char_boundary(LEN_MAX));
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the text, or a mask that does not reveal its length.
    pub(super) fn shown(&self, is_echoed: bool) -> &str {
        if is_echoed || self.is_empty() {
            &self.0
        } else {
            "****"
        }
    }

    pub(super) fn take(&mut self) -> Bytes {
        std::mem::take(&mut self.0).into_bytes().into()
    }
}

impl fmt::Debug for HiddenLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HiddenLine")
    }
}
