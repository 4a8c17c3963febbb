//! The user's directory, in which windows without a file name work.

use alloc::vec::Vec;

use super::State;
use crate::ids::ViewId;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::records;

impl State {
    /// Returns the directory part of an absolute name, and the user's directory for any other
    /// name. It ends in a slash.
    #[must_use]
    pub fn directory_for<'a>(&'a self, name: &'a str) -> &'a str {
        parent(name).unwrap_or_else(|| self.user_directory())
    }

    /// Returns the top row's buffer, which stores what belongs to the user and to no one file.
    #[must_use]
    pub fn top_row(&self) -> Option<&Buffer> {
        self.buffer(self.buffer_of(ViewId::Top)?)
    }

    /// Returns the root of the session's project, if it has one, and then the added folders.
    #[must_use]
    pub fn project_folders(&self) -> Vec<&str> {
        let top = self.top_row();
        let project = top.and_then(|top| records::USER_PROJECT.get(top));
        project.into_iter().chain(self.added_folders()).collect()
    }

    /// Returns the folders that the user has added to the project, each ending in a slash.
    #[must_use]
    pub fn added_folders(&self) -> Vec<&str> {
        let top = self.top_row();
        let folders = top.and_then(|top| records::ADDED_FOLDERS.get(top));
        folders.unwrap_or_default()
    }

    /// Returns the directory in which the user last started a UI, ending in a slash.
    #[must_use]
    pub fn user_directory(&self) -> &str {
        let top = self.top_row();
        // A session of an earlier release does not have the setting.
        let first_of = |kind| {
            let buffers = self.buffers().filter(|(_, buffer)| buffer.kind() == kind);
            buffers.map(|(_, buffer)| buffer.name()).find_map(parent)
        };
        top.and_then(|top| records::USER_DIRECTORY.get(top))
            .or_else(|| first_of(BufferKind::Directory))
            .or_else(|| first_of(BufferKind::File))
            .unwrap_or("/")
    }
}

fn parent(name: &str) -> Option<&str> {
    let slash = name.rfind('/').filter(|_| name.starts_with('/'))?;
    Some(&name[..=slash])
}
