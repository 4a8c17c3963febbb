//! `History`: browses and restores the versions that the daemon keeps of files.

mod diffs;
mod panels;
mod requests;
mod restore;
mod rows;
mod take_back;
mod timeline;
mod travel;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::comparison::Mode;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::versions::VersionRequest;
use apex_replica::replica::undo::Direction;
use apex_replica::text::name;

use self::panels::Rows;
use self::requests::{ask, counted, send};
use self::restore::{Options, Target};
use crate::exec::call::Call;
use crate::exec::context::{Context, Then};
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};
use crate::exec::invocation::Invocation;
use crate::exec::path::resolve;
use crate::exec::question::{Question, Step};

pub(crate) fn history(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let view = call.view;
    let argument = call.argument.clone();
    let path = file(cx, view, &argument).unwrap_or_default();
    after_first_version(cx, &path, move |cx| dispatch(cx, view, &argument))
}

/// Continues once an open file has been read to its end, which is when the history stores it.
fn after_first_version(cx: &mut Context<'_>, path: &str, then: impl Then) -> Result {
    let open = cx.env.state().buffer_named(path);
    match open.filter(|buffer| cx.env.is_loading(*buffer)) {
        Some(buffer) => cx.after_load(buffer, then),
        None => then(cx),
    }
}

pub(super) fn dispatch(cx: &mut Context<'_>, view: ViewId, argument: &str) -> Result {
    let (verb, rest) = argument.split_once(' ').unwrap_or((argument, ""));
    match (verb, rest.trim()) {
        ("since", "") => panels::list_moments(cx),
        ("since", moment) => panels::list_changes(cx, name::unquote(moment).into()),
        // A file may have this name.
        ("timeline", "") if cx.is_refresh() || !is_open(cx, verb) => timeline::list(cx),
        ("undo" | "undo!" | "back" | "finish", id) if !id.is_empty() || !is_open(cx, verb) => {
            take_back::begin(cx, view, verb, id)
        }
        ("-operation", "") => timeline::list_files(cx, view),
        ("-operation", named) => timeline::list_named(cx, named),
        ("-approve", "") => take_back::approve_checked(cx, view),
        ("-approve", order) => take_back::approve(cx, view, order),
        ("-plan", order) => take_back::list_plan(cx, order),
        ("-change", "") => timeline::compare(cx, view, Mode::Show),
        ("-change", "enter") => timeline::compare(cx, view, Mode::Focus),
        ("-undo", "file") => take_back::begin_with_file(cx, view),
        ("mark", label) => mark(cx, name::unquote(label).into()),
        ("forget", file) => offer_to_forget(cx, view, file),
        ("earlier", distance) => travel::go(cx, view, Direction::Back, distance),
        ("later", distance) => travel::go(cx, view, Direction::Forth, distance),
        ("select", "") => super::lists::toggle(cx, view),
        ("restore", "") => panels::restore_rows(cx, view, Rows::Checked),
        ("-restore", "row") => panels::restore_rows(cx, view, Rows::Current),
        ("restore", "all") => panels::restore_rows(cx, view, Rows::All),
        ("restore", pairs) => restore_named(cx, pairs, false),
        ("-save", pairs) => restore_named(cx, pairs, true),
        ("-row", "") => panels::compare_row(cx, view, Mode::Show),
        ("-enter", "") => panels::compare_row(cx, view, Mode::Focus),
        ("-moment", "") => panels::choose_moment(cx, view),
        _ => {
            let path = file(cx, view, argument)?;
            panels::list_versions(cx, path)
        }
    }
}

fn is_open(cx: &mut Context<'_>, name: &str) -> bool {
    let path = absolute(cx, name);
    cx.env.state().buffer_named(&path).is_some()
}

/// Runs `Changes FILE`. A script gets diffs, and the user the list of versions.
pub(super) fn changes_of(cx: &mut Context<'_>, path: String) -> Result {
    after_first_version(cx, &path.clone(), |cx| match cx.task().script {
        Some(_) => diffs::print(cx, path),
        None => panels::list_versions(cx, path),
    })
}

/// Returns the named file, or else the one that a view is about.
fn file(cx: &mut Context<'_>, view: ViewId, argument: &str) -> Result<String> {
    if !argument.is_empty() {
        return Ok(absolute(cx, &name::unquote(argument)));
    }
    match panels::current_file(&cx.env, view) {
        Some(path) => Ok(path),
        None => requests::path_of(&cx.env, super::files::disk::file_body(&cx.env, view)?),
    }
}

fn absolute(cx: &mut Context<'_>, name: &str) -> String {
    let directory = cx.task().directory.clone();
    resolve(cx.env.state(), &directory, name)
}

/// Restores the versions in `ID FILE ID FILE...`.
fn restore_named(cx: &mut Context<'_>, pairs: &str, saves: bool) -> Result {
    let mut words = name::split(pairs);
    let mut targets = Vec::new();
    while let Some(id) = words.next() {
        let (Ok(id), Some(path)) = (id.parse(), words.next()) else {
            return Err(Error::alert(
                "History restore takes `all`, or a version's id and its file",
            ));
        };
        let path = absolute(cx, &path);
        targets.push(Target { id, path });
    }
    restore::files(
        cx,
        targets,
        Options {
            saves,
            ..Options::default()
        },
    )
}

fn mark(cx: &mut Context<'_>, name: String) -> Result {
    if name.is_empty() {
        return Err(Error::alert(
            "the mark needs a name, as in `History mark tests pass`",
        ));
    }
    let message = format!("marked; `History since {name}` will list the changes");
    let directory = cx.task().directory.clone();

    let request = Request::Versions(VersionRequest::Mark { directory, name });
    send(cx, request, move |cx, _| {
        cx.say(&message);
        Ok(())
    })
}

fn offer_to_forget(cx: &mut Context<'_>, view: ViewId, argument: &str) -> Result {
    if cx.task().script.is_some() {
        return Err(Error::alert(
            "this asks a question; use `apex history forget` in a script",
        ));
    }
    let path = match argument {
        "--secrets" => None,
        _ => Some(file(cx, view, argument)?),
    };

    let subject = name::one_line(path.as_deref().unwrap_or("Each secret file"));
    let detail = format!("{subject} will lose all earlier versions.");
    let erase = Step::new("Erase", Invocation::Forget(path));
    cx.emit(Effect::Ask(Question::yes_or_no(
        "Erase this history for good?",
        detail,
        erase,
    )));
    Err(Error::hint("nothing has been forgotten"))
}

/// Erases the versions of a file, of a directory, or else of all secret files. The user has agreed.
pub(crate) fn forget(cx: &mut Context<'_>, path: Option<String>) -> Result {
    cx.task().moves_focus = true;
    let request = path.map_or_else(VersionRequest::forget_secrets, VersionRequest::forget);
    ask(cx, request, |cx, count| {
        let count = usize::try_from(count).unwrap_or(usize::MAX);
        cx.say(&format!("forgot {}", counted(count, "version")));
        // Their comparisons may show the forgotten text.
        panels::close_except(cx, &[])
    })
}
