//! Keeps the cursor in view. Steps that are played scroll only once, at their end.

use super::scene::Scene;
use crate::app::failure::Result;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::input::vim::command::{Act, Command, Move, Verb};

#[derive(Debug, Default)]
pub(in crate::app) struct Scrolling {
    /// Whether steps that were played have moved the cursor without scrolling to it.
    is_owed: bool,
}

impl Scrolling {
    pub(in crate::app) const fn is_owed(&self) -> bool {
        self.is_owed
    }

    /// Returns whether scrolling was owed. It is now the caller's to do.
    pub(super) const fn take(&mut self) -> bool {
        std::mem::replace(&mut self.is_owed, false)
    }

    /// Catches up before a command whose result depends on which lines are shown, such as `H`.
    pub(super) fn before(&self, scene: &mut Scene<'_>, command: &Command) -> Result {
        if self.is_owed && command.needs_window() {
            reveal_cursor(scene, Reveal::Cursor)?;
        }
        Ok(())
    }

    /// Follows the cursor after a command, or notes that this is owed.
    pub(super) fn after(&mut self, scene: &mut Scene<'_>, command: &Command) -> Result {
        let has_scrolled = matches!(
            command.verb,
            Verb::Move(Move::Scroll(..)) | Verb::Act(Act::Align(_))
        );
        if has_scrolled {
            self.is_owed = false;
            return Ok(());
        }

        if scene.is_playing {
            self.is_owed |= moves_cursor(command);
            return Ok(());
        }

        self.is_owed = false;
        if !moves_cursor(command) {
            return Ok(());
        }

        let how = if command.is_jump() {
            Reveal::Quarter
        } else {
            Reveal::Cursor
        };
        reveal_cursor(scene, how)
    }
}

fn reveal_cursor(scene: &mut Scene<'_>, how: Reveal) -> Result {
    let q = scene.cursor()?;
    reveal(scene.ws, scene.view, q, how);
    Ok(())
}

fn moves_cursor(command: &Command) -> bool {
    !matches!(
        command.verb,
        Verb::Act(Act::CommandLine | Act::Record | Act::Describe | Act::SetMark | Act::History(_))
    )
}
