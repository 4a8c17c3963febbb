//! Applies an inverse to the present contents of a file and its buffer.
//!
//! If nothing has happened since, both become what they were. Otherwise a modified buffer is edited
//! and stays unsaved, and any other file is written and then reloaded.

use super::archive::FileBytes;
use super::inverse::{Inverse, Layers, Patch};
use crate::error::{Conflict, HistoryError};
use crate::model::hash::hash;
use crate::model::tree::{Entry, Gap};

/// A file and its buffer as they are now.
pub(crate) struct Present {
    pub(crate) layers: Layers,
    pub(crate) buffer: BufferStatus,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum BufferStatus {
    Closed,
    /// The file is as the buffer has last read or written it.
    Current,
    Outdated,
}

impl Present {
    pub(crate) fn is_reverted(&self, inverse: &Inverse) -> bool {
        self.revert(inverse, false).as_ref() == Some(&self.layers)
    }

    /// Returns the state to give the file and its buffer. With `is_forced`, the old contents win a
    /// conflict.
    pub(crate) fn goal(&self, inverse: &Inverse, is_forced: bool) -> Result<Layers, Conflict> {
        let goal = self.revert(inverse, is_forced).ok_or(Conflict::SameLines)?;
        if goal != self.layers && inverse.is_entangled && !is_forced {
            return Err(Conflict::Entangled);
        }
        Ok(goal)
    }

    /// Fails if a goal would destroy contents of which no snapshot has a copy. The entries are the
    /// file's in the newest snapshot and at the end of the period.
    pub(crate) fn check_preserved(
        &self,
        goal: &Layers,
        newest: Option<&Entry>,
        at_end: Option<&Entry>,
    ) -> Result<(), HistoryError> {
        let Some(bytes) = &self.layers.disk else {
            return Ok(());
        };
        let is_copy = |entry: &Entry| entry.hash() == Some(hash(bytes));
        if goal.disk == self.layers.disk
            || newest.is_some_and(is_copy)
            || at_end.is_some_and(is_copy)
        {
            return Ok(());
        }

        match newest.and_then(Entry::gap) {
            Some(gap) => Err(HistoryError::Failed(cannot_keep(gap))),
            None => Err(HistoryError::ChangedAgain),
        }
    }

    /// Returns none for a conflict.
    fn revert(&self, inverse: &Inverse, is_forced: bool) -> Option<Layers> {
        let [old, new] = &inverse.ends;
        let is_untouched = self.layers.disk == new.disk && self.layers.unsaved == new.unsaved;
        // Without a buffer, a draft that the operation has saved has to stay in the file.
        let has_place = self.buffer != BufferStatus::Closed
            || old.unsaved.is_none()
            || inverse.text.to != old.unsaved;

        let mut goal = if is_untouched && has_place && !inverse.has_users_steps {
            self.restore(old)
        } else {
            self.merge(inverse, is_forced)?
        };

        if goal.disk.is_none() {
            goal.mode = None;
        } else if goal.mode.is_none() || goal.mode == new.mode {
            goal.mode = old.mode.or(goal.mode);
        }
        Some(goal)
    }

    fn restore(&self, old: &Layers) -> Layers {
        let unsaved = if old.unsaved.is_some() && self.buffer != BufferStatus::Closed {
            old.unsaved.clone()
        } else if self.layers.unsaved.is_some() {
            Some(old.disk.clone().unwrap_or_default())
        } else {
            None
        };

        Layers {
            disk: old.disk.clone(),
            mode: self.layers.mode,
            unsaved,
        }
    }

    fn merge(&self, inverse: &Inverse, is_forced: bool) -> Option<Layers> {
        let apply = |patch: &Patch, contents: FileBytes| {
            let forced = || is_forced.then(|| patch.to.clone());
            patch.apply(contents).or_else(forced)
        };
        let apply_both = |contents: FileBytes| {
            let result = apply(&inverse.text, contents.clone())?;
            let is_simply_restored = contents == inverse.text.from || result == inverse.text.to;
            match &inverse.beneath {
                // Get or Merge may have brought in the file.
                Some(beneath) if !is_simply_restored => apply(beneath, result),
                _ => Some(result),
            }
        };

        let mut goal = self.layers.clone();
        let Some(draft) = goal.unsaved.take() else {
            goal.disk = match &inverse.beneath {
                // The unsaved text of that time has been discarded.
                Some(beneath) if beneath.from == goal.disk => beneath.to.clone(),
                _ => apply_both(goal.disk)?,
            };
            return Some(goal);
        };

        // An empty buffer is all that remains of a new file.
        let mut text = (!draft.is_empty() || inverse.text.to.is_some()).then_some(draft);
        let on_disk = inverse.beneath.as_ref().unwrap_or(&inverse.text);
        if self.buffer == BufferStatus::Current {
            text = apply_both(text)?;
            goal.disk = match text {
                Some(_) => on_disk.apply(goal.disk.clone()).unwrap_or(goal.disk),
                None => None,
            };
        } else {
            // A buffer outlives its deleted file.
            if inverse.text.from.is_some() {
                text = apply(&inverse.text, text)?;
            }
            goal.disk = apply(on_disk, goal.disk)?;
        }

        goal.unsaved = Some(text.unwrap_or_default());
        Some(goal)
    }
}

pub(super) fn cannot_keep(gap: &Gap) -> String {
    format!("its present contents cannot be kept, because {gap}")
}
