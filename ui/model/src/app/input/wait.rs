//! A reason why input cannot take effect yet.

use crate::app::target::Target;
use crate::app::workspace::Workspace;
use crate::input::Input;

/// A wait for some part of `T`. It has no state, so it cannot outlast what it waits for.
#[derive(Debug)]
pub(crate) struct Wait<T> {
    /// Completes "keys wait for".
    pub(crate) reason: fn(&T) -> &str,
    /// Returns whether the wait is in force, given the next typed input.
    pub(crate) holds: fn(&T, &Workspace, Option<&Input>) -> bool,
    /// Returns where the keys are meant to go, unless that is the focused window.
    pub(crate) target: fn(&T, &Workspace) -> Option<Target>,
    /// Gives up what is awaited, if anything, so that it cannot take effect later.
    pub(crate) cancel: fn(&mut T, &mut Workspace),
    /// Returns the index of a held input that need not wait. It makes those before it void.
    pub(crate) overtaker: fn(&T, &Workspace) -> Option<usize>,
    pub(crate) manner: Manner,
}

/// The effect of clicks, Esc and changes of focus during a wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Manner {
    Plain,
    /// The keys are for the focused window, and are refused if it loses the focus.
    InPlace,
    /// A click leaves the work running in the background.
    Detachable,
    /// It is detachable, shows its own progress, and Esc or Ctrl-C stops it.
    Computing,
}

impl<T> Wait<T> {
    /// The defaults of a row.
    pub(crate) const PLAIN: Self = Self {
        reason: |_| "the window",
        holds: |_, _, _| false,
        target: |_, _| None,
        cancel: |_, _| {},
        overtaker: |_, _| None,
        manner: Manner::Plain,
    };
}
