//! The private lists of a project's operations and of one operation's files, and taking them back.
//!
//! A row's id is the operation's, followed in a list of files by a tab and the file's path.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::protocol::features::Feature;
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::extension::comparison::{Content, Show};
use apex_replica::protocol::v2::extension::timeline::{
    ChangedFile, OnConflict, Operation, Period, Remark, Reversal, TakenBack, Timeline,
    TimelineRequest, UnclearChanges,
};
use apex_replica::text::name::{quote, unquote};

use super::panels::close_others;
use super::requests::{ask_timeline, counted};
use super::rows::{OPERATION, TIMELINE};
use crate::exec::builtins::lists::{self, List, aligned};
use crate::exec::builtins::{comparisons, tools};
use crate::exec::context::Context;
use crate::exec::effect::{Effect, Step};
use crate::exec::error::{Error, Result};

const TIMELINE_KEYS: &[(&str, &str)] = &[("u", "History undo"), ("b", "History back")];
const OPERATION_KEYS: &[(&str, &str)] = &[
    ("r", "History -undo file"),
    ("u", "History undo"),
    ("t", "History timeline"),
];
/// The height of a long timeline.
const ROWS_MAX: u16 = 12;

/// The operation that a row stands for.
struct Chosen {
    /// With its slash.
    root: String,
    id: u64,
    path: String,
}

pub(super) fn list(cx: &mut Context<'_>) -> Result {
    let directory = cx.task().directory.clone();
    let is_fresh = true;
    let request = TimelineRequest::list(is_fresh);
    ask_timeline(
        cx,
        &directory,
        request,
        |cx, Timeline { root, operations }| {
            if operations.is_empty() {
                return Err(Error::hint(
                    "this project has no operations yet; `History mark NAME` starts its timeline",
                ));
            }
            let rows = aligned(operations, |it| {
                let [id, time, author, summary, files] = it.cells();
                // The month, the day and the minute leave room for the summary.
                let time = time.get(5..16).unwrap_or(&time).into();
                (
                    id.clone(),
                    [
                        id,
                        time,
                        author.replace(" (apex history)", ""),
                        summary,
                        files,
                    ],
                )
            });
            let name = format!("{}/{TIMELINE}", root.trim_end_matches('/'));
            let list = List {
                size: u16::try_from(rows.len()).unwrap_or(ROWS_MAX).min(ROWS_MAX),
                activate: "History -operation",
                follow: "",
                keys: TIMELINE_KEYS,
                is_private: true,
                ..List::of_comparisons(name, rows)
            };
            open(cx, list, |_, _| Ok(()))
        },
    )
}

pub(super) fn list_files(cx: &mut Context<'_>, view: ViewId) -> Result {
    let operation = chosen(cx, view)?;
    list_files_of(cx, operation)
}

/// Lists the files of the operation in `ID ROOT`.
pub(super) fn list_named(cx: &mut Context<'_>, argument: &str) -> Result {
    list_files_of(cx, named(argument)?)
}

fn list_files_of(cx: &mut Context<'_>, Chosen { root, id, path }: Chosen) -> Result {
    let request = TimelineRequest::changes(Period::Operations(vec![id]));
    ask_timeline(
        cx,
        &root.clone(),
        request,
        move |cx, files: Vec<ChangedFile>| {
            if files.is_empty() {
                return Err(Error::hint("there are no changed files in this row"));
            }
            let rows = aligned(files, |it| {
                let remark = match it.problem {
                    Some(why) => format!("not stored: {why}"),
                    None if it.reverted => "taken back".into(),
                    None => String::new(),
                };
                (format!("{id}\t{}", it.path), [it.path, it.status, remark])
            });
            let list = List {
                activate: "History -change enter",
                follow: "History -change",
                keys: OPERATION_KEYS,
                current: Some(format!("{id}\t{path}")),
                is_private: true,
                ..List::of_comparisons(format!("{root}{OPERATION}"), rows)
            };
            open(cx, list, |cx, view| compare(cx, view, Mode::Show))
        },
    )
}

fn open(cx: &mut Context<'_>, list: List, then: fn(&mut Context<'_>, ViewId) -> Result) -> Result {
    lists::capture(cx, &list.rows);
    if !cx.env.has_ui() {
        return Ok(());
    }
    let (name, size) = (list.name.clone(), list.size);
    lists::open(cx, list, move |cx, view| {
        cx.focus(view, size)?;
        close_others(cx, &name)?;
        then(cx, view)
    })
}

pub(super) fn compare(cx: &mut Context<'_>, view: ViewId, mode: Mode) -> Result {
    let Chosen { root, id, path } = chosen(cx, view)?;
    let list = format!("{root}{OPERATION}");
    let show = Show {
        description: Description {
            name: format!("{list}+Diff"),
            path: format!("{root}{path}"),
            labels: ["before", "after"].map(String::from),
            commands: OPERATION_KEYS
                .iter()
                .map(|(_, line)| (*line).into())
                .collect(),
            panel: list,
            ..Description::default()
        },
        sides: [String::new(), String::new()].map(Content::Text),
        is_private: true,
        mode,
    };
    let request = TimelineRequest::Compare(Period::Operations(vec![id]), path, Box::new(show));
    cx.task().is_private = true;
    // Keys that wait for a new list also wait for its first comparison.
    let holds_keys = cx.task().moves_focus;
    comparisons::ask(cx, mode, Request::Timeline(root, request))?;
    cx.task().moves_focus |= holds_keys;
    Ok(())
}

/// Runs `History undo`, `History undo!` or `History back`, for an id or for the current row.
pub(super) fn take_back(cx: &mut Context<'_>, view: ViewId, verb: &str, id: &str) -> Result {
    let (root, id) = match id {
        "" => chosen(cx, view).map(|it| (it.root, it.id))?,
        id => {
            let invalid = |_| {
                Error::alert(format!(
                    "History {verb} takes an id from `History timeline`"
                ))
            };
            (cx.task().directory.clone(), id.parse().map_err(invalid)?)
        }
    };
    let mut reversal = Reversal::of(match verb {
        "back" => Period::Since(id),
        _ => Period::Operations(vec![id]),
    });
    if verb == "undo!" {
        reversal.on_conflict = OnConflict::Overwrite;
    } else if can_ask(cx) {
        reversal.on_conflict = OnConflict::Ask;
    }
    request(cx, view, &root, reversal)
}

/// Takes back the operation in `ID ROOT`, with the changes that the user was asked about.
pub(super) fn take_back_unclear(cx: &mut Context<'_>, view: ViewId, argument: &str) -> Result {
    let Chosen { root, id, .. } = named(argument)?;
    let reversal = Reversal {
        on_conflict: OnConflict::Confirmed,
        ..Reversal::of(Period::Operations(vec![id]))
    };
    request(cx, view, &root, reversal)
}

fn can_ask(cx: &mut Context<'_>) -> bool {
    let features = cx.env.node().daemon_features();
    features.has(Feature::UnclearChanges) && cx.env.has_ui() && cx.task().script.is_none()
}

/// Shows the changes that may not be an operation's own, and asks whether to take them back.
fn ask_about(cx: &mut Context<'_>, changes: &UnclearChanges) {
    let root = format!("{}/", changes.root.trim_end_matches('/'));
    let operation = format!("{} {}", changes.operation, quote(&root));
    let view = cx.env.focus.unwrap_or(ViewId::Top);
    cx.emit(Effect::Choose {
        title: UnclearChanges::QUESTION.into(),
        detail: changes.list(),
        steps: vec![
            Step::built_in(
                "Take back all",
                view,
                format!("History -confirm {operation}"),
            ),
            Step::built_in(
                "Choose single files",
                view,
                format!("History -operation {operation}"),
            ),
        ],
    });
}

pub(super) fn take_back_file(cx: &mut Context<'_>, view: ViewId) -> Result {
    let Chosen { root, id, path } = chosen(cx, view)?;
    let reversal = Reversal {
        paths: vec![path],
        ..Reversal::of(Period::Operations(vec![id]))
    };
    request(cx, view, &root, reversal)
}

fn request(cx: &mut Context<'_>, view: ViewId, root: &str, reversal: Reversal) -> Result {
    let is_of_file = !reversal.paths.is_empty();
    ask_timeline(
        cx,
        root,
        TimelineRequest::take_back(reversal),
        move |cx, answer| {
            let done = match answer {
                TakenBack::Done(operation) => operation,
                TakenBack::Nothing => return Err(Error::hint("nothing is left to take back")),
                TakenBack::Unclear(changes) => {
                    ask_about(cx, &changes);
                    return Err(Error::hint("nothing has been taken back"));
                }
                // The script would not learn of the result.
                TakenBack::Tool(tool, _) if cx.task().script.is_some() => {
                    let message =
                        format!("{tool} takes this back; use `apex history undo` in a script");
                    return Err(Error::alert(message));
                }
                TakenBack::Tool(tool, line) => {
                    // The lists would not show the result.
                    close_others(cx, "")?;
                    return tools::run_own(cx, &tool, ViewId::Top, None, line);
                }
            };
            cx.join(move |cx| report(cx, &done));
            match lists::current(&cx.env, view) {
                Some((name, _)) if is_of_file && name.ends_with(OPERATION) => list_files(cx, view),
                Some((name, _)) if name.ends_with(TIMELINE) || name.ends_with(OPERATION) => {
                    list(cx)
                }
                _ => Ok(()),
            }
        },
    )
}

fn report(cx: &mut Context<'_>, done: &Operation) -> Result {
    let count = counted(
        usize::try_from(done.file_count).unwrap_or(usize::MAX),
        "file",
    );
    let mut parts = Remark::lines(&done.problems, "was not restored");
    parts.push(format!("{} ({count})", done.summary));
    parts.extend(Remark::lines(&done.kept, "was kept"));
    if !done.problems.is_empty() {
        return Err(Error::alert(parts.join("; ")));
    }
    cx.say(&parts.join("; "));
    Ok(())
}

/// Parses `ID ROOT`.
fn named(argument: &str) -> Result<Chosen> {
    let parse = |(id, root): (&str, &str)| {
        Some(Chosen {
            root: unquote(root).into(),
            id: id.parse().ok()?,
            path: String::new(),
        })
    };
    let found = argument.split_once(' ').and_then(parse);
    found.ok_or_else(|| Error::alert("this takes an operation's id and its project's root"))
}

fn chosen(cx: &Context<'_>, view: ViewId) -> Result<Chosen> {
    let parse = |(list, row): (String, String)| {
        let root = list
            .strip_suffix(TIMELINE)
            .or(list.strip_suffix(OPERATION))?;
        let (id, path) = row.split_once('\t').unwrap_or((&row, ""));
        Some(Chosen {
            root: root.into(),
            id: id.parse().ok()?,
            path: path.into(),
        })
    };
    let found = lists::current(&cx.env, view).and_then(parse);
    found.ok_or_else(|| Error::alert("no operation is chosen; run `History timeline` first"))
}
