//! Refuses typing that is meant as text, in a window that would take its letters for commands.
//!
//! 1. A click on a row shows a file, and the user starts to type in it, but the list has the focus.
//!    So after any click, a list's letters are off until the user moves through its rows by key, or
//!    goes to a list by key. No key that a sentence can contain switches them on, and neither do
//!    Left, Right, Home and End, which people press while they type.
//! 2. With vim keys, a read-only side of a comparison stays in Normal mode after `i` or `A`. Typing
//!    is off there until the Esc that would have ended the insertion.

use crate::input::{Edit, Input, Motion};

const IN_LIST: &str = "not typed: Esc goes to the text, and Up or Down enables the list's keys";
const IN_SIDE: &str = "this side of the comparison is read-only; Esc ends the insertion";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum TypingGuard {
    #[default]
    Off,
    /// No key has acted since a click. It covers any list, because a command may yet show one.
    Clicked {
        /// Whether typing has been refused. Until then, Enter is not a part of a text.
        has_refused: bool,
    },
    /// A key such as Ctrl-S has acted in the list since. It lasts as long as this focus epoch.
    List(u64),
    /// An insertion has been refused in this focus epoch.
    Insertion(u64),
}

/// The focused window.
#[derive(Clone, Copy, Debug)]
pub(crate) struct GuardedFocus {
    pub(super) epoch: u64,
    pub(super) is_list: bool,
}

impl TypingGuard {
    pub(crate) const CLICKED: Self = Self::Clicked { has_refused: false };

    /// Returns whether the focus is in a list that has not been used by key.
    pub(crate) const fn covers_list(self, focus: GuardedFocus) -> bool {
        match self {
            Self::Clicked { .. } => focus.is_list,
            Self::List(epoch) => epoch == focus.epoch,
            Self::Off | Self::Insertion(_) => false,
        }
    }

    /// Sees a key that types or erases in the focused window. Returns why it must not act.
    pub(crate) fn on_typing(
        &mut self,
        focus: GuardedFocus,
        is_enter: bool,
    ) -> Option<&'static str> {
        if *self == Self::Insertion(focus.epoch) {
            return Some(IN_SIDE);
        }
        if !self.covers_list(focus) {
            *self = Self::Off;
            return None;
        }

        if *self == Self::CLICKED {
            // The guard stays as it is, in case Enter leads to another list.
            if is_enter {
                return None;
            }
            *self = Self::Clicked { has_refused: true };
        }
        Some(IN_LIST)
    }

    /// Sees any other key. `in_window` is its usual meaning, unless a menu or an overlay gets it.
    /// Returns whether it may act.
    pub(crate) fn on_other_key(&mut self, focus: GuardedFocus, in_window: Option<&Input>) -> bool {
        if *self == Self::Insertion(focus.epoch) {
            // This Esc only ends the insertion. Otherwise it would also leave the comparison.
            let is_cancel = in_window.is_some_and(Input::is_cancel);
            if is_cancel {
                *self = Self::Off;
            }
            return !is_cancel;
        }

        let changes_row = matches!(
            in_window,
            Some(Input::Edit(Edit::Move(motion) | Edit::Extend(motion)))
                if matches!(motion, Motion::Up | Motion::Down | Motion::PageUp | Motion::PageDown)
        );
        *self = if self.covers_list(focus) && !changes_row {
            Self::List(focus.epoch)
        } else {
            Self::Off
        };
        true
    }
}
