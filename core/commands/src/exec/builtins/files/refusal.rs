//! Offers the next step after the daemon has refused a save.

use alloc::format;
use alloc::string::String;
use alloc::vec;

use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::SaveCause;
use apex_replica::model::records::LATEST_MERGE;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::versions::VersionRequest;
use apex_replica::replica::windows;
use apex_replica::text::name::quote;

use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};
use crate::exec::invocation::Invocation;
use crate::exec::obstacle;
use crate::exec::question::Step;
use crate::exec::resolution::Saving;
use crate::exec::save::Save;

const NOT_SAVED: &str = "Nothing was saved.";

/// Ends the save with its error, or with a question if forcing it is the remedy.
pub(super) fn report(cx: &mut Context<'_>, save: Save, mut error: Error) -> Result {
    if error.code == ErrorCode::NotFound && had_target(cx, &save) {
        return Err(report_gone(cx, &save, error));
    }
    if save.cause == SaveCause::Tool || !obstacle::can_ask(cx) {
        return Err(error);
    }

    let is_conflict = error.code == ErrorCode::ChangedOnDisk;
    let is_new_name = save.target() != cx.env.name(save.buffer) || save.former_name.is_some();
    if is_conflict && !is_new_name {
        // The comparison shows the difference, and the user may go on typing in it.
        if has_plain_conflict(cx, &save) {
            let warning = match cx.env.state().is_secret(save.buffer) {
                true => "; no copy of a secret file is kept",
                false => "",
            };
            error = Error::logged(format!(
                "{} changed on disk and was not written{warning}; choose `Merge`, `Put!` or `Get`",
                save.name
            ));
        }
        return Err(error);
    }

    if is_conflict {
        // The daemon advises `Put!`, which would write the window's own file.
        let target = save.target();
        error.message =
            format!("{target} already exists, so nothing was saved; try again to overwrite it");
    }

    // A question would take the keys of someone who has typed on.
    if save.cause != SaveCause::Put || save.is_forced || !cx.is_awaited() {
        return Err(error);
    }
    match error.code {
        ErrorCode::ChangedOnDisk => offer_to_overwrite(cx, save, error),
        ErrorCode::System => offer_missing_folder(cx, save, error),
        _ => Err(error),
    }
}

/// Returns whether a buffer was last read from, or written to, the file that the save is for.
fn had_target(cx: &Context<'_>, save: &Save) -> bool {
    let saved = cx.env.state().buffer(save.buffer).and_then(Buffer::saved);
    saved.is_some_and(|saved| saved.path == save.target())
}

/// Asks whether to bring back the name of a file that another program has renamed or deleted.
fn report_gone(cx: &mut Context<'_>, save: &Save, mut error: Error) -> Error {
    // To a script it is a refusal like that of any other change on disk.
    error.code = ErrorCode::ChangedOnDisk;
    if save.cause == SaveCause::Tool || !obstacle::can_ask(cx) || !cx.is_awaited() {
        return error;
    }

    let title = format!("{} was renamed or deleted on disk", save.target());
    let detail = "It was not saved. If it has a new name, cancel and use Save as with that name.";
    let question = offer_to_force(cx, save, title, detail, "Create it again");
    if save.cause == SaveCause::PutAll {
        // The question about another file may replace this one, so the error stays on record.
        return error;
    }
    question.unwrap_or(error)
}

/// Returns whether a buffer was read from the file that it conflicts with, and not merged since.
fn has_plain_conflict(cx: &Context<'_>, save: &Save) -> bool {
    cx.env.state().buffer(save.buffer).is_some_and(|buffer| {
        let is_read = buffer.saved().is_some_and(|saved| saved.path == save.name);
        is_read && LATEST_MERGE.get(buffer).is_none()
    })
}

/// The question says so if the history would keep no copy of the file, as of a secret one.
fn offer_to_overwrite(cx: &mut Context<'_>, save: Save, error: Error) -> Result {
    let request = Request::Versions(VersionRequest::list(save.target().into()).request);
    cx.ask(Purpose::Other, request, move |cx, reply| {
        if !cx.is_awaited() {
            return Err(error);
        }

        let refusal = reply.answer.err().filter(|it| it.code == ErrorCode::Denied);
        let detail = match refusal {
            Some(refusal) => format!("{NOT_SAVED}\nNo copy is kept: {}.", refusal.message),
            None => NOT_SAVED.into(),
        };
        let title = format!("{} already exists", save.target());
        Err(offer_to_force(cx, &save, title, &detail, "Overwrite it").unwrap_or(error))
    })
}

fn offer_missing_folder(cx: &mut Context<'_>, save: Save, error: Error) -> Result {
    let Some((folder, _)) = save.target().rsplit_once('/') else {
        return Err(error);
    };
    if folder.is_empty() || cx.env.is_offline() {
        return Err(error);
    }

    let title = format!("{folder}/ does not exist");
    cx.probe(vec![folder.into()], move |cx, found| {
        if !found.is_empty() || !cx.is_awaited() {
            return Err(error);
        }
        let label = "Create the folder and save";
        Err(offer_to_force(cx, &save, title, NOT_SAVED, label).unwrap_or(error))
    })
}

/// Returns none if the buffer has no window to repeat the save in.
fn offer_to_force(
    cx: &mut Context<'_>,
    save: &Save,
    title: String,
    detail: &str,
    label: &str,
) -> Option<Error> {
    let view = ViewId::Body(windows::window_of_buffer(cx.env.node(), save.buffer)?);
    let step = match (cx.task().resolution.clone(), &save.former_name, &save.path) {
        (Some(mut answer), ..) => {
            // Saving all before quitting lists only the files that need a name.
            let is_refused = |own: &Saving| cx.env.state().buffer_of(own.view) == Some(save.buffer);
            match answer.saves.iter().position(is_refused) {
                Some(index) => answer.saves[index].is_forced = true,
                None => answer.saves.push(Saving {
                    is_forced: true,
                    ..Saving::of(view)
                }),
            }
            Step::new(label, Invocation::Resolve(answer))
        }
        (None, Some(_), _) => {
            let (path, is_forced) = (save.target().into(), true);
            Step::new(
                label,
                Invocation::SaveAs {
                    view,
                    path,
                    is_forced,
                },
            )
        }
        (None, None, Some(path)) => Step::command(label, view, format!("Put! {}", quote(path))),
        (None, None, None) => Step::command(label, view, "Put!"),
    };
    Some(obstacle::ask(cx, title, detail.into(), vec![step]))
}
