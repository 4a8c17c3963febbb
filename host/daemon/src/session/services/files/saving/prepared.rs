//! A save that has taken its copy of the buffer.

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, SaveCause};
use apex_replica::model::records::Unwritable;
use apex_replica::protocol::request::Save;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use crate::channels::reply::Reply;
use crate::session::context::Context;
use crate::session::services::files::loading::Loader;
use crate::storage::files::paths;

#[derive(Debug)]
pub(in crate::session) struct Prepared {
    pub(super) client: Reply,
    pub(super) request: Save,
    /// The buffer at the version to write.
    pub(super) buffer: Buffer,
    /// The absolute name to write to.
    pub(super) name: String,
    /// Whether the buffer's file was only partly loaded at that version.
    pub(super) is_incomplete: bool,
    /// Whether it may create the file although that was renamed or deleted.
    pub(super) may_recreate: bool,
    /// Whether it passed the fence and then waited for hooks, which must not make it fail.
    pub(super) was_held: bool,
    /// Why the user may not write the file, as found after the write.
    pub(super) obstacle: Option<Unwritable>,
    /// Later requests for the same text, which this write also answers.
    pub(super) merged: Vec<(Reply, SaveCause)>,
}

impl Prepared {
    /// Copies the requested version of the buffer, which must be the current one.
    pub(super) fn new(
        ctx: &Context,
        loader: &Loader,
        client: Reply,
        request: Save,
    ) -> Result<Self, ErrorMessage> {
        let fail = |code, message: String| Err(ErrorMessage::new(code, message));
        let id = request.buffer;
        let Some(buffer) = ctx.state().buffer(id) else {
            return fail(ErrorCode::NotFound, format!("no buffer {id}"));
        };
        let (name, kind) = (buffer.name(), buffer.kind());
        if buffer.version() != request.version {
            let message = format!("not written: {name} was edited during the Put; try again");
            return fail(ErrorCode::Retry, message);
        }
        if kind == BufferKind::Tag || (kind != BufferKind::File && request.path.is_none()) {
            let message = format!("{name} is not a file; `Put NAME` writes it to one");
            return fail(ErrorCode::BadOp, message);
        }
        let directory = ctx.state().directory_for(name.trim_end_matches('/'));
        let path = paths::join(directory, request.path.as_deref().unwrap_or(name))
            .map_err(|error| ErrorMessage::new(ErrorCode::NotFound, error.to_string()))?;
        if loader.is_loading(id) {
            let message = format!("{name} is still being read; save again when it has loaded");
            return fail(ErrorCode::Retry, message);
        }
        if let Some(at) = request.part.filter(|at| !at.fits(buffer.text().len())) {
            let message = format!("not written: #{},#{} is outside the text", at.q0, at.q1);
            return fail(ErrorCode::BadOp, message);
        }
        Ok(Self {
            client,
            request,
            buffer: buffer.clone(),
            name: path,
            is_incomplete: loader.is_incomplete(id),
            may_recreate: false,
            was_held: false,
            obstacle: None,
            merged: Vec::new(),
        })
    }

    /// Checks that the requester has not been taken over.
    pub(super) fn check_fence(&self, ctx: &Context) -> Result<(), ErrorMessage> {
        let Save { buffer, epoch, .. } = self.request;
        ctx.authority
            .may_finish_put(self.client.attachment, buffer, epoch)
    }
}
