//! Reloads a file that another program has changed, unless that would lose text.
//!
//! If the buffer has unsaved changes, or the file is gone, the tag says so and offers the commands
//! that resolve it. Undo reverses a reload.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::proposals::{self, Change};
use apex_sdk::{BufferId, ErrorKind, Event, Result, Tool, session};

/// The name of the tool's segment of a tag.
const SEGMENT: &str = "disk";

/// How a file differs from its buffer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Flag {
    Newer,
    Gone,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Proposal {
    Reload(BufferId),
    Tags(BufferId),
}

#[derive(Default)]
struct Watch {
    flags: BTreeMap<BufferId, Flag>,
    /// Buffers whose tags may still show a flag from an earlier instance.
    inherited: BTreeSet<BufferId>,
    undecided: BTreeMap<u64, Proposal>,
}

apex_sdk::export_tool!(Watch);

impl Tool for Watch {
    const FOLLOW: &[&str] = &["buffer:*"];

    fn start(&mut self) -> Result {
        self.inherited = session::buffers().iter().map(|info| info.id).collect();
        Ok(())
    }

    fn wants_edits(&self, _buffer: BufferId) -> bool {
        false
    }

    fn event(&mut self, event: Event) -> Result {
        match event {
            Event::FileChanged(file) if file.exists => self.reload(file.buffer),
            Event::FileChanged(file) => self.set_flag(file.buffer, Some(Flag::Gone)),
            Event::FileRestored(buffer) => self.set_flag(buffer, None),
            Event::Saved(saved) => self.set_flag(saved.buffer, None),
            Event::Window(window) if window.is_open && self.flags.contains_key(&window.buffer) => {
                self.update_tags(window.buffer)
            }
            Event::Decided(id, outcome) => match (self.undecided.remove(&id), outcome) {
                // A reload that failed for another reason is retried when apex repeats its report.
                (Some(proposal), Err(error)) if error.kind() == ErrorKind::Retry => {
                    self.retry(proposal)
                }
                _ => Ok(()),
            },
            _ => Ok(()),
        }
    }
}

impl Watch {
    /// Reloads a buffer, or flags it if it has unsaved changes.
    fn reload(&mut self, buffer: BufferId) -> Result {
        // It may have been closed since.
        let Ok(info) = session::buffer(buffer) else {
            return Ok(());
        };
        self.set_flag(buffer, info.is_modified().then_some(Flag::Newer))?;
        let reload = Proposal::Reload(buffer);
        if info.is_modified() || self.undecided.values().any(|other| *other == reload) {
            return Ok(());
        }
        let id = proposals::propose(&[Change::GetIfClean((buffer, info.version))])?;
        self.undecided.insert(id, reload);
        Ok(())
    }

    fn retry(&mut self, proposal: Proposal) -> Result {
        match proposal {
            Proposal::Reload(buffer) if self.flags.get(&buffer) == Some(&Flag::Gone) => Ok(()),
            Proposal::Reload(buffer) => self.reload(buffer),
            Proposal::Tags(buffer) => self.update_tags(buffer),
        }
    }

    fn set_flag(&mut self, buffer: BufferId, flag: Option<Flag>) -> Result {
        let previous = match flag {
            Some(flag) => self.flags.insert(buffer, flag),
            None => self.flags.remove(&buffer),
        };
        if self.inherited.remove(&buffer) || previous != flag {
            self.update_tags(buffer)?;
        }
        Ok(())
    }

    /// Shows a buffer's flag in the tags of all its windows.
    fn update_tags(&mut self, buffer: BufferId) -> Result {
        let text = match self.flags.get(&buffer) {
            Some(Flag::Newer) => "newer-on-disk Get Merge",
            Some(Flag::Gone) => "gone-from-disk Put!",
            None => "",
        };
        // One proposal for all would fail if one has closed, as a comparison does for `Merge`.
        for window in session::windows_of(buffer) {
            let change = Change::TagSegment((window, SEGMENT.into(), text.into()));
            let id = proposals::propose(&[change])?;
            self.undecided.insert(id, Proposal::Tags(buffer));
        }
        Ok(())
    }
}
