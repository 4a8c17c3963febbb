//! Opens a file that already has a buffer.
//!
//! A tool or an agent may have loaded it without a window long ago. The user cannot see that, and
//! expects the text that is on disk now.

use apex_core::ids::BufferId;
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;

use super::Opener;
use crate::session::Session;
use crate::storage::files::{self, Known};

#[derive(Debug)]
pub(in crate::session) struct Reopen {
    pub(super) opener: Opener,
    pub(super) buffer: BufferId,
    pub(super) name: String,
}

pub(super) fn start(session: &mut Session, request: Reopen) {
    let Some(buffer) = unseen(session, request.buffer) else {
        return finish(session, request);
    };
    let path = files::path_of(buffer.name());
    let known = buffer.saved().map(|saved| Known {
        digest: saved.digest,
        stamp: None,
    });
    let known = session.known.get(request.buffer, buffer.name()).or(known);
    session.background.run(
        move || files::guard(&path, known.as_ref()).is_err(),
        move |session, has_changed| match unseen(session, request.buffer).map(Buffer::version) {
            Some(version) if has_changed => session.get_for_open(request.buffer, version, request),
            _ => finish(session, request),
        },
    );
}

/// Answers with the buffer, or opens the file again if the buffer was closed meanwhile.
pub(in crate::session) fn finish(session: &mut Session, request: Reopen) {
    match session.authority.node().state().buffer(request.buffer) {
        Some(_) => session.join_open(request.opener, request.buffer),
        None => session.open(request.opener, "/", &request.name),
    }
}

/// Returns a loaded file's buffer if it has neither a window nor unsaved changes.
fn unseen(session: &Session, id: BufferId) -> Option<&Buffer> {
    let node = session.authority.node();
    node.state().buffer(id).filter(|buffer| {
        buffer.kind() == BufferKind::File
            && !buffer.is_modified()
            && !session.opens.is_loading(id)
            && node.window_of_buffer(id).is_none()
    })
}
