//! Queries for the buffers of secret files.
//!
//! Such a buffer is journaled and has tools, unlike a private one, but its text must not leave the
//! user's screen. Only the daemon can tell which files are secret, so it keeps a record for each.

use super::State;
use crate::ids::{BufferId, ViewId};
use crate::model::records::SECRET_BUFFER;

/// These follow a file's name in the names of the windows that quote it.
const QUOTING_SUFFIXES: [&str; 3] = ["+Diff", "+Preview", "+Recovered"];

/// Returns the name of the file whose text a buffer of this name has.
#[must_use]
pub fn source_name(name: &str) -> &str {
    let source = QUOTING_SUFFIXES.iter().find_map(|it| name.strip_suffix(it));
    source.unwrap_or(name)
}

impl State {
    /// Returns whether a buffer has the text of a secret file, or quotes one that is open.
    #[must_use]
    pub fn is_secret(&self, id: BufferId) -> bool {
        let is_marked = |id| SECRET_BUFFER.find(&id, self.meta()).is_some();
        let source = || {
            let name = self.buffer(id)?.name();
            let source = Some(source_name(name)).filter(|source| source.len() < name.len());
            self.buffer_named(source?)
        };
        is_marked(id) || source().is_some_and(is_marked)
    }

    /// Returns whether the buffer of this name, or the file that the name derives from, is secret.
    #[must_use]
    pub fn is_secret_name(&self, name: &str) -> bool {
        let mut buffers = [name, source_name(name)].into_iter();
        buffers.any(|name| self.buffer_named(name).is_some_and(|id| self.is_secret(id)))
    }

    /// Returns whether a buffer is private or secret, so that its text must not be copied.
    #[must_use]
    pub fn is_confidential(&self, id: BufferId) -> bool {
        self.is_private(id) || self.is_secret(id)
    }

    /// The same for the buffer of a view.
    #[must_use]
    pub fn is_confidential_view(&self, view: ViewId) -> bool {
        let body = view.window().map_or(view, ViewId::Body);
        self.is_private_view(view) || self.buffer_of(body).is_some_and(|id| self.is_secret(id))
    }

    #[must_use]
    pub fn has_secrets(&self) -> bool {
        SECRET_BUFFER.members(self.meta()).next().is_some()
    }

    /// Returns a copy in which the secret buffers and their tags are placeholders, as private ones
    /// are in a checkpoint.
    #[must_use]
    pub fn without_secrets(&self) -> Self {
        let bodies = self.buffers().filter(|(id, _)| self.is_secret(*id));
        let secrets = bodies.flat_map(|(body, _)| {
            let windows = self.windows_of(body);
            let tags = windows.filter_map(|window| self.buffer_of(ViewId::Tag(window)));
            tags.chain([body])
        });

        let mut copy = self.clone();
        for (id, buffer) in secrets.filter_map(|id| Some((id, self.buffer(id)?))) {
            copy.add_buffer(id, buffer.redacted());
        }
        copy
    }
}
