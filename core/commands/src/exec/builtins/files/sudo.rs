//! Offers to repeat a failed save through `sudo`, and does so once the user has agreed.

use alloc::format;
use alloc::vec::Vec;

use apex_replica::ids::{Shard, ViewId};
use apex_replica::model::entry::SaveCause;
use apex_replica::model::records::UNWRITABLE;
use apex_replica::model::records::Unwritable;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::request::{self, FileRequest};
use apex_replica::replica::windows;
use apex_replica::text::name::one_line;

use super::exit;
use crate::exec::context::{Context, Purpose};
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result, Severity};
use crate::exec::invocation::Invocation;
use crate::exec::kind::Kind;
use crate::exec::question::{Question, Step};
use crate::exec::save::{Save, SudoSave};

/// Makes the offer if the user's own save lacked permission. Returns the error to report.
pub(super) fn offer(cx: &mut Context<'_>, save: &Save, mut error: Error) -> Error {
    // A save that a tool, a script or an agent has proposed is not a command, and has no kind.
    let is_by_user = cx.task().kind.saves() && cx.is_awaited();
    if is_by_user
        && error.code == ErrorCode::System
        && let Some(buffer) = cx.env.state().buffer(save.buffer)
        && buffer.name() == save.target()
        && let Some(obstacle @ (Unwritable::Mode | Unwritable::Owner)) = UNWRITABLE.get(buffer)
    {
        // The question is the remedy, so no error window has to open.
        if obstacle == Unwritable::Owner && save.cause == SaveCause::Put {
            error.severity = Severity::Alert;
        }
        let retry = Invocation::SudoSave(SudoSave {
            buffer: save.buffer,
            version: buffer.version(),
            path: save.target().into(),
            is_forced: save.is_forced,
            password: Vec::new().into(),
        });
        cx.emit(Effect::Ask(Question::yes_or_no(
            "Save this file as root, with sudo?",
            format!(
                "{} is read-only and was not saved.",
                one_line(save.target())
            ),
            Step::new("Save with sudo", retry),
        )));
    }
    error
}

/// Unlike other saves, it is never deferred or repeated, which would retain the password.
pub(crate) fn write(cx: &mut Context<'_>, save: SudoSave) -> Result {
    let id = save.buffer;
    cx.task().kind = Kind::SaveAll;
    cx.task().is_private = cx.env.state().is_private(id);
    super::report_beside(cx, id);
    cx.join(move |cx| {
        exit::note_save(cx);
        let error = cx.task().report.error.clone();
        cx.emit(Effect::SudoEnded(id, error));
        Ok(())
    });
    let window = windows::window_of_buffer(cx.env.node(), id);
    let window = window.ok_or_else(|| Error::alert("not saved: its window was closed"))?;
    cx.with_lead(Vec::from([Shard::Buffer(id)]), move |cx| {
        cx.with_lease(ViewId::Body(window), |cx| send(cx, save))
    })
}

fn send(cx: &mut Context<'_>, save: SudoSave) -> Result {
    let id = save.buffer;
    let done = format!("saved {} with sudo", save.path);
    let purpose = Purpose::Put(id, save.version);
    let epoch = cx.env.node().log().epoch(Shard::Buffer(id));
    let request = FileRequest::Save(request::Save {
        path: Some(save.path),
        is_forced: save.is_forced,
        sudo: Some(save.password),
        ..request::Save::new(id, save.version, epoch, SaveCause::Put)
    });
    cx.ask(purpose, request, move |cx, reply| {
        if let Err(error) = reply.answer {
            let mut error = Error::from(error);
            if error.code == ErrorCode::Denied {
                error.severity = Severity::Alert;
            }
            return Err(error);
        }
        cx.status(done);
        super::disk::close(cx, id)
    })
}
