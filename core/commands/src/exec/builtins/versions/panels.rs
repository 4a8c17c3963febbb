//! The private lists of a file's versions and of a project's changes, and their commands.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::table::TableRow;
use apex_replica::protocol::comparison::{ComparisonRequest, Content, Show};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::versions::{Since, VersionRequest};
use apex_replica::text::name;

use super::requests::ask;
use super::restore::{self, Options, Target};
use super::rows::{self, SUFFIX, Subject};
use crate::exec::builtins::comparisons;
use crate::exec::builtins::lists::{self, List};
use crate::exec::context::Context;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

type Keys = &'static [(&'static str, &'static str)];

pub(super) const SELECT: &str = "History select";
const FILE_KEYS: Keys = &[("r", "History restore")];
const PROJECT_KEYS: Keys = &[
    ("r", "History restore"),
    ("Space", SELECT),
    ("Shift-R", "History restore all"),
];
const MOMENTS: &str = "+Since";

/// The rows of a project's list that are restored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Rows {
    Current,
    /// Or the current one, if none is.
    Checked,
    All,
}

pub(super) fn list_versions(cx: &mut Context<'_>, path: String) -> Result {
    let request = VersionRequest::list(path.clone());
    ask(cx, request, move |cx, versions| {
        if versions.is_empty() {
            return Err(Error::hint(format!(
                "{} has no versions yet",
                name::one_line(&path)
            )));
        }
        let rows = rows::of_versions(&versions);
        let mut list = new_list(format!("{path}{SUFFIX}"), &name::quote(&path), rows);
        let first_different = versions.iter().position(|it| !it.current).unwrap_or(0);
        list.current = Some(list.rows[first_different].id.clone());
        open(cx, list)
    })
}

pub(super) fn list_moments(cx: &mut Context<'_>) -> Result {
    let directory = cx.task().directory.clone();
    let name = format!("{directory}{MOMENTS}");
    ask(cx, VersionRequest::marks(directory), |cx, marks| {
        if !cx.is_refresh() {
            cx.status("Enter lists the files that have changed since then");
        }
        let list = List {
            activate: "History -moment",
            follow: "",
            keys: &[],
            button: "",
            ..new_list(name, "since", rows::of_moments(marks))
        };
        open(cx, list)
    })
}

pub(super) fn choose_moment(cx: &mut Context<'_>, view: ViewId) -> Result {
    let (_, moment) = lists::current(&cx.env, view).ok_or_else(no_row)?;
    list_changes(cx, moment)
}

pub(super) fn list_changes(cx: &mut Context<'_>, since: String) -> Result {
    let directory = cx.task().directory.clone();
    let argument = format!("since {}", name::quote(&since));
    let request = VersionRequest::changes(directory, since);
    ask(cx, request, move |cx, answer| {
        let Since {
            changes, problems, ..
        } = answer;
        if changes.files.is_empty() && problems.is_empty() && !cx.is_refresh() {
            return Err(Error::hint(format!(
                "no file has changed since {}",
                changes.since
            )));
        }
        let root = format!("{}/", changes.root.trim_end_matches('/'));
        let mut all = rows::of_changes(&changes, &root);
        all.extend(rows::of_problems(&problems, &root));
        open(cx, new_list(format!("{root}{SUFFIX}"), &argument, all))
    })
}

/// `History` makes it with this argument.
fn new_list(name: String, argument: &str, rows: Vec<TableRow>) -> List {
    List {
        source: format!("History {argument}"),
        button: match is_of_project(&name) {
            true => "History -restore row",
            false => "History restore",
        },
        activate: "History -enter",
        follow: "History -row",
        on_check: if is_of_project(&name) { SELECT } else { "" },
        keys: keys(&name),
        is_private: true,
        ..List::of_comparisons(name, rows)
    }
}

fn is_of_project(list: &str) -> bool {
    list.strip_suffix(SUFFIX)
        .is_some_and(|it| it.ends_with('/'))
}

fn keys(list: &str) -> Keys {
    if is_of_project(list) {
        PROJECT_KEYS
    } else {
        FILE_KEYS
    }
}

fn open(cx: &mut Context<'_>, list: List) -> Result {
    lists::capture(cx, &list.rows);
    if !cx.env.has_ui() {
        return Ok(());
    }
    let name = list.name.clone();
    let first = list
        .current
        .as_ref()
        .and_then(|row| Subject::parse(&name, row));
    lists::open(cx, list, |cx, view| {
        cx.focus(view, lists::ROWS_MAX)?;
        close_others(cx, &name)?;
        first.map_or(Ok(()), |it| compare(cx, name, it, Mode::Show))
    })
}

fn current(env: &Env<'_>, view: ViewId) -> Result<(String, Subject)> {
    let (list, row) = lists::current(env, view).ok_or_else(no_row)?;
    if row.starts_with(rows::PROBLEM) {
        return Err(Error::hint("this row has no version; choose another"));
    }
    let subject = Subject::parse(&list, &row).ok_or_else(no_row)?;
    Ok((list, subject))
}

pub(super) fn current_file(env: &Env<'_>, view: ViewId) -> Option<String> {
    current(env, view).ok().map(|(_, subject)| subject.path)
}

fn no_row() -> Error {
    Error::alert("no version is chosen; select one in a history first")
}

pub(super) fn compare_row(cx: &mut Context<'_>, view: ViewId, mode: Mode) -> Result {
    let (list, subject) = current(&cx.env, view)?;
    cx.task().moves_focus = mode == Mode::Focus;
    compare(cx, list, subject, mode)
}

fn compare(cx: &mut Context<'_>, list: String, subject: Subject, mode: Mode) -> Result {
    let Subject { id, label, path } = subject;
    let description = Description {
        name: format!("{list}+Diff"),
        path: path.clone(),
        labels: [label, "now".into()],
        commands: keys(&list).iter().map(|(_, line)| (*line).into()).collect(),
        panel: list,
        ..Description::default()
    };
    restore::with_buffer(cx, &path, move |cx, buffer| {
        let show = Show {
            description,
            sides: [Content::Text(String::new()), Content::Buffer(buffer)],
            is_private: true,
            mode,
        };
        let show = Box::new(show);
        let request = match id {
            Some(id) => Request::Versions(VersionRequest::Compare { id, show }),
            None => Request::File(FileRequest::Comparison(ComparisonRequest::Show(show))),
        };
        cx.task().is_private = true;
        // Keys that wait for a new list also wait for its first comparison.
        let holds_keys = cx.task().moves_focus;
        comparisons::ask(cx, mode, request)?;
        cx.task().moves_focus = holds_keys;
        Ok(())
    })
}

pub(super) fn restore_rows(cx: &mut Context<'_>, view: ViewId, wanted: Rows) -> Result {
    let takes_all = wanted == Rows::All;
    let (list, current) = current(&cx.env, view)?;
    let mut subjects = Vec::new();
    let mut missed = Vec::new();
    if is_of_project(&list) && wanted != Rows::Current {
        for row in lists::rows(&cx.env, view).ok_or_else(no_row)? {
            missed.extend(
                row.id
                    .strip_prefix(rows::PROBLEM)
                    .filter(|_| takes_all)
                    .map(String::from),
            );
            let is_selected = row.is_checked();
            let is_wanted = |it: &Subject| is_selected || takes_all && it.label != rows::TRANSIENT;
            subjects.extend(Subject::parse(&list, &row.id).filter(is_wanted));
        }
    }
    if subjects.is_empty() {
        subjects.push(current);
    }
    let new_count = subjects.iter().filter(|it| it.id.is_none()).count();
    if new_count == subjects.len() {
        return Err(Error::alert(
            "a new file has no earlier version; restoring never deletes files",
        ));
    }
    let target = |it: Subject| {
        Some(Target {
            id: it.id?,
            path: it.path,
        })
    };
    let targets = subjects.into_iter().filter_map(target).collect();
    restore::files(
        cx,
        targets,
        Options {
            list,
            new_count,
            missed,
            saves: false,
        },
    )
}

/// Closes the lists that a new one replaces: all that no other UI is using.
pub(super) fn close_others(cx: &mut Context<'_>, new: &str) -> Result {
    let own = cx.env.node().attachment();
    let state = cx.env.state();
    let foreign = state
        .comparisons()
        .filter(|it| it.ui != own && state.meta().attachments.contains_key(&it.ui));
    let mut kept: Vec<String> = foreign.map(|it| it.description.panel).collect();
    kept.push(new.into());
    close_except(cx, &kept)
}

pub(super) fn close_except(cx: &mut Context<'_>, kept: &[String]) -> Result {
    let buffers = cx.env.state().private_buffers();
    let mut names: Vec<String> = buffers.map(|(_, it)| it.name().into()).collect();
    names.retain(|it| {
        [SUFFIX, MOMENTS, rows::TIMELINE, rows::OPERATION, rows::PLAN]
            .iter()
            .any(|end| it.ends_with(end))
            && !kept.contains(it)
    });
    names
        .iter()
        .try_for_each(|name| lists::close(cx, name, |_| Ok(())))
}
