//! Access to the primary screen while the alternate screen is shown.

use alacritty_terminal::grid::Grid;
use alacritty_terminal::term::cell::Cell;
use alacritty_terminal::term::{Term, TermMode};
use vte::ansi::{Handler, KeyboardModes, KeyboardModesApplyBehavior};

use super::events::Said;

/// The state of the alternate screen that the emulator discards when it switches screens.
pub(super) struct Alternate {
    grid: Grid<Cell>,
    keyboard: KeyboardModes,
}

impl Alternate {
    /// Switches from the alternate screen to the primary one.
    pub(super) fn hide(term: &mut Term<Said>) -> Self {
        let (grid, keyboard) = (term.grid().clone(), keyboard(*term.mode()));
        term.swap_alt();
        Self { grid, keyboard }
    }

    /// Switches back.
    pub(super) fn show(self, term: &mut Term<Said>) {
        term.swap_alt();
        *term.grid_mut() = self.grid;
        Handler::set_keyboard_mode(term, self.keyboard, KeyboardModesApplyBehavior::Replace);
    }
}

/// Returns the flags of kitty's keyboard protocol that are set.
pub(super) fn keyboard(modes: TermMode) -> KeyboardModes {
    let flags = KeyboardModes::all().iter();
    flags
        .filter(|flag| modes.contains(TermMode::from(*flag)))
        .collect()
}
