//! Warns at the first edit of a library's file. `Def` leads into one as into any other file.

use std::collections::BTreeSet;

use apex_sdk::{BufferId, Event, Level, Result, session};

use super::context::notice;
use crate::protocol::uri;
use crate::root;
use crate::workspace::{Served, Workspace};

/// The open files that the user has been warned about.
#[derive(Default)]
pub struct LibraryWarnings(BTreeSet<BufferId>);

impl LibraryWarnings {
    pub fn event(&mut self, event: &Event, workspace: &Workspace) -> Result {
        match event {
            Event::Closed(buffer) => {
                self.0.remove(buffer);
                Ok(())
            }
            Event::Edited(edit) => match workspace.served().get(&edit.buffer) {
                Some(served) if is_library(served) => self.warn(edit.buffer),
                _ => Ok(()),
            },
            _ => Ok(()),
        }
    }

    fn warn(&mut self, id: BufferId) -> Result {
        let buffer = session::buffer(id)?;
        // A reload is an edit too.
        if !buffer.is_modified() || !self.0.insert(id) {
            return Ok(());
        }

        let name = buffer.name.rsplit('/').next().unwrap_or_default();
        let message = format!("{name} belongs to a library; `Undo` takes your edit back");
        notice(Level::Warning, &message)
    }
}

/// A file outside its server's project has that server only because the project uses it.
fn is_library(Served { document, servers }: &Served) -> bool {
    let path = &document.file.path;
    root::is_dependency(path) || uri::relative(path, &servers[0].project).is_none()
}
