//! `Compare`: a buffer with its file, two files, two directories, or the subject of a row.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::buffer::is_recovered_name;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::comparison::{
    ComparisonRequest, Content, NO_FILE, Pairing, Show, name_for, subject,
};
use apex_replica::text::name;

use super::lists::{self, List};
use super::{changes, comparisons, files, reapply};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, ThenWith};
use crate::exec::error::{Error, Result};
use crate::exec::path::resolve;

const USAGE: &str = "Compare takes one file, two files or two directories";

pub(crate) fn compare(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    if call.argument == "-row" {
        return show_row(cx, call.view, Mode::Show);
    }
    let directory = cx.env.directory(call.view);
    let paths = name::split(&call.argument).map(|it| resolve(cx.env.state(), &directory, &it));
    let paths: Vec<String> = paths.collect();
    match &paths[..] {
        [] => compare_window(cx, call),
        [other] => compare_with(cx, call.view, other.clone()),
        [before, after] => compare_paths(cx, [before.clone(), after.clone()]),
        _ => Err(Error::alert(format!("{USAGE}; quote a name with spaces"))),
    }
}

fn compare_window(cx: &mut Context<'_>, call: &Call) -> Result {
    let (id, buffer) = cx.env.buffer(cx.env.body(call.view)?)?;
    if cx.env.state().follow_command(id) == Some(lists::FOLLOW_COMPARISON) {
        show_row(cx, call.view, Mode::Focus)
    } else if is_recovered_name(buffer.name()) {
        reapply::compare(cx, call)
    } else if buffer.kind() == BufferKind::File && !buffer.name().is_empty() {
        let show = files::disk::comparison(&cx.env, id);
        comparisons::show(cx, show)
    } else {
        Err(Error::alert(format!("this window has no file; {USAGE}")))
    }
}

/// Compares a file with the text of a window, which need not have been saved.
fn compare_with(cx: &mut Context<'_>, view: ViewId, other: String) -> Result {
    let body = cx.env.body(view)?;
    let (id, buffer) = cx.env.buffer(body)?;
    let own = String::from(buffer.name());
    if buffer.kind() == BufferKind::Directory {
        return compare_paths(cx, [other, own]);
    }
    if cx.env.terminal(body).is_some() || cx.env.state().dock(id).is_some() {
        return Err(Error::alert(
            "this window has no text to compare; name two files",
        ));
    }
    if own == other {
        let show = files::disk::comparison(&cx.env, id);
        return comparisons::show(cx, show);
    }
    let description = describe(name_for(&own, &other), &other, &own);
    pair(cx, [other.clone(), NO_FILE.into()], move |cx, _| {
        with_content(cx, &other, move |cx, before| {
            show(cx, description, [before, Content::Buffer(id)], Mode::Focus)
        })
    })
}

fn compare_paths(cx: &mut Context<'_>, paths: [String; 2]) -> Result {
    let name = name_for(&paths[0], &paths[1]);
    let source = format!(
        "Compare {} {}",
        name::quote(&paths[0]),
        name::quote(&paths[1])
    );
    pair(cx, paths, |cx, pairing| match pairing {
        Pairing::Directories(rows) => {
            let rows = List::of_comparisons(name, rows);
            list(cx, List { source, ..rows })
        }
        Pairing::Files(_) if cx.is_refresh() => Ok(()),
        Pairing::Files([before, after]) => {
            let description = describe(name, &before, &after);
            with_content(cx, &before, move |cx, before| {
                with_content(cx, &after, |cx, after| {
                    show(cx, description, [before, after], Mode::Focus)
                })
            })
        }
    })
}

/// Continues if the paths can be compared.
fn pair(cx: &mut Context<'_>, paths: [String; 2], then: impl ThenWith<Pairing>) -> Result {
    let request = ComparisonRequest::pair(paths);
    cx.ask_typed(Purpose::Query, request, then)
}

/// Compares the two directories that an open list was made from.
pub(super) fn list_again(cx: &mut Context<'_>, paths: &str) -> Result {
    let paths = Vec::from_iter(name::split(paths)).try_into();
    paths.map_or(Ok(()), |paths| compare_paths(cx, paths))
}

fn list(cx: &mut Context<'_>, list: List) -> Result {
    if list.rows.is_empty() && !cx.is_refresh() {
        cx.say("the directories have the same files");
        return Ok(());
    }
    lists::open(cx, list, |cx, view| {
        cx.focus(view, lists::ROWS_MAX)?;
        show_row(cx, view, Mode::Show)
    })
}

fn show_row(cx: &mut Context<'_>, view: ViewId, mode: Mode) -> Result {
    cx.task().moves_focus = mode == Mode::Focus;
    let none = || Error::alert("no row to compare here; choose `Changes`, or compare two folders");
    let (list, id) = lists::current(&cx.env, view).ok_or_else(none)?;
    if list == changes::LIST {
        return changes::show_row(cx, view, mode);
    }
    let paths: Vec<String> = name::split(&id).collect();
    let [before, after]: [String; 2] = paths.try_into().map_err(|_| none())?;
    let mut description = describe(format!("{list}+Diff"), &before, &after);
    description.panel = list;
    with_content(cx, &after, move |cx, after| {
        show(cx, description, [Content::Disk(before), after], mode)
    })
}

fn with_content(cx: &mut Context<'_>, path: &str, then: impl ThenWith<Content>) -> Result {
    if path == NO_FILE {
        return then(cx, Content::Text(String::new()));
    }
    comparisons::with_file(cx, path, |cx, id| then(cx, Content::Buffer(id)))
}

fn show(cx: &mut Context<'_>, description: Description, sides: [Content; 2], mode: Mode) -> Result {
    let is_private = false;
    comparisons::show(
        cx,
        Show {
            description,
            sides,
            is_private,
            mode,
        },
    )
}

fn describe(name: String, before: &str, after: &str) -> Description {
    Description {
        name,
        path: subject(before, after).into(),
        labels: [label(before, after), label(after, before)],
        ..Description::default()
    }
}

/// Returns the shortest end of a path that tells it from another.
fn label(path: &str, other: &str) -> String {
    let mut ends = path.rmatch_indices('/').map(|(slash, _)| &path[slash..]);
    let end = ends.find(|end| !other.ends_with(end));
    match path {
        NO_FILE => "no file".into(),
        "" => "unnamed".into(),
        _ => name::one_line(end.map_or(path, |end| &end[1..])).into(),
    }
}
