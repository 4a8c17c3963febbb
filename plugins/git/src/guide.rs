//! Finds the step to offer in a file whose conflicts the user is resolving.
//!
//! The steps are: go to the next conflict, stage the file, go to the next file, and continue. The
//! offer is a button where the last marker was removed, because the user is looking there. It
//! follows from the text and from git's status alone, so it does not matter whether a button, a key
//! or typing has resolved a conflict, and Undo withdraws it.

use std::rc::Rc;

use apex_sdk::types::Edited;
use apex_sdk::{BufferInfo, Event, Result};

use crate::conflict::{self, Conflict};
use crate::file::File;
use crate::index::Baseline;
use crate::operation::{Operation, OperationKind};
use crate::status::Section;
use crate::tasks::Task;

#[derive(Clone, Copy)]
pub enum NextStep {
    Conflict,
    SaveAndStage,
    Stage,
    File,
    Continue(OperationKind),
}

#[derive(Default)]
pub struct Guide {
    reading: Task<Result<Progress>>,
    /// Present from when git has the file as a conflict until the operation moves on.
    progress: Option<Progress>,
    /// The markers in the text when it was last painted.
    marker_count: usize,
    last_edit: Option<u64>,
    /// Where the last marker was removed.
    place: Option<u64>,
}

/// The part of git's status that decides the step.
struct Progress {
    operation: Option<Operation>,
    /// Whether git has the file as a conflict of the kind that has markers.
    is_conflicted: bool,
    has_unstaged_changes: bool,
    has_other_conflicts: bool,
}

impl Guide {
    /// Returns whether the step depends on the whole text.
    pub fn is_active(&self) -> bool {
        self.progress.is_some() || self.is_reading()
    }

    pub fn is_reading(&self) -> bool {
        self.reading.is_running()
    }

    pub fn operation(&self) -> Option<&Operation> {
        self.progress.as_ref()?.operation.as_ref()
    }

    /// Takes each new baseline. Git runs only for a file that has a conflict, or has just had one.
    pub fn refresh(&mut self, baseline: Option<&Baseline>) {
        match baseline.map(|baseline| &baseline.staged.entry) {
            Some(entry) if entry.is_conflicted || self.is_active() => {
                if let Some(result) = self.reading.start(Progress::read(entry.file.clone())) {
                    self.receive(result);
                }
            }
            Some(_) => {}
            None => {
                self.reading = Task::default();
                self.progress = None;
            }
        }
    }

    /// Returns whether the file has to be painted again.
    pub fn handle(&mut self, event: &Rc<Event>) -> bool {
        let Some(result) = self.reading.handle(event) else {
            return false;
        };
        self.receive(result);
        true
    }

    pub fn edited(&mut self, edit: &Edited) {
        self.last_edit = edit.splices.first().map(|splice| splice.at.q0);
        let Some(place) = &mut self.place else {
            return;
        };
        for splice in edit.splices.iter().rev() {
            if splice.at.q0 < *place {
                let distance = place.saturating_sub(splice.at.q1);
                *place = splice.at.q0 + splice.text.chars().count() as u64 + distance;
            }
        }
    }

    /// Takes the text that is about to be painted. Returns the step, and where to offer it.
    pub fn offer(
        &mut self,
        buffer: &BufferInfo,
        text: &str,
        conflicts: &[Conflict],
        baseline: Option<&Baseline>,
    ) -> Option<(NextStep, u64)> {
        if conflicts.is_empty() && !self.is_active() {
            self.marker_count = 0;
            self.place = None;
            return None;
        }
        self.follow_markers(conflict::marker_count(text.as_bytes()));

        if !conflicts.is_empty() {
            let place = self.place?;
            let has_place =
                |conflict: &Conflict| conflict.whole().range().contains(&(place as usize));
            return (!conflicts.iter().any(has_place)).then_some((NextStep::Conflict, place));
        }
        if self.marker_count > conflict::marker_count(&baseline?.staged.blob) {
            return None;
        }
        let step = self.progress.as_ref()?.next_step(buffer.is_modified())?;
        Some((step, self.place.unwrap_or(0).min(buffer.length)))
    }

    fn follow_markers(&mut self, count: usize) {
        if count < self.marker_count {
            self.place = self.last_edit;
        } else if count > self.marker_count {
            self.place = None;
        }
        self.marker_count = count;
    }

    fn receive(&mut self, result: Result<Progress>) {
        let old = self.progress.take();
        let Ok(new) = result else {
            return;
        };

        let has_moved_on = old.is_some_and(|old| old.operation != new.operation);
        if has_moved_on {
            self.place = None;
        }
        let has_more_steps = new.operation.is_some() || new.has_other_conflicts;
        if new.is_conflicted || has_more_steps && !has_moved_on {
            self.progress = Some(new);
        }
    }
}

impl Progress {
    async fn read(file: File) -> Result<Self> {
        let status = file.repository.status().await?;
        let has = |section| status.find(section, &file.path).is_some();
        let has_markers = status.conflict_label(&file.path).is_none();
        Ok(Self {
            is_conflicted: has(Section::Conflicts) && has_markers,
            has_unstaged_changes: has(Section::Conflicts) || has(Section::Changed),
            has_other_conflicts: status.unmerged.keys().any(|path| *path != file.path),
            operation: status.operation.clone(),
        })
    }

    /// Returns the step for a text without markers.
    fn next_step(&self, is_modified: bool) -> Option<NextStep> {
        if self.is_conflicted && is_modified {
            Some(NextStep::SaveAndStage)
        } else if self.is_conflicted {
            Some(NextStep::Stage)
        } else if is_modified || self.has_unstaged_changes {
            // Git would continue with another text than the one that the user sees.
            None
        } else if self.has_other_conflicts {
            Some(NextStep::File)
        } else {
            Some(NextStep::Continue(self.operation.as_ref()?.kind))
        }
    }
}
