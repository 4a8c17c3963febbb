//! The private lists of a project's operations and of one operation's files.
//!
//! A row's id is the operation's, followed in a list of files by a tab and the file's path.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::table::TableRow;
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::{ChangedFile, Timeline, TimelineRequest};
use apex_replica::stored::history::Period;
use apex_replica::text::name::{quote, unquote};

use super::panels::close_others;
use super::requests::ask_timeline;
use super::rows::{OPERATION, TIMELINE};
use crate::exec::builtins::comparisons;
use crate::exec::builtins::lists::{self, List};
use crate::exec::context::Context;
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
pub(super) struct Chosen {
    /// With its slash.
    pub(super) root: String,
    pub(super) id: u64,
    pub(super) path: String,
}

pub(super) fn list(cx: &mut Context<'_>) -> Result {
    let directory = cx.task().directory.clone();
    // Otherwise each pause in typing would add a row.
    let is_fresh = !cx.is_refresh();
    let request = TimelineRequest::list(is_fresh);
    ask_timeline(
        cx,
        &directory,
        request,
        |cx, Timeline { root, operations }| {
            if operations.is_empty() && !cx.is_refresh() {
                return Err(Error::hint(
                    "this project has no operations yet; `History mark NAME` starts its timeline",
                ));
            }
            let rows = Vec::from_iter(operations.into_iter().map(|operation| {
                let [id, time, author, summary, files] = operation.cells();
                // The month, the day and the minute leave room for the summary.
                let time = time.get(5..16).unwrap_or(&time).into();
                let author = author.replace(" (apex history)", "");
                TableRow::new(id.clone(), [id, time, author, summary, files])
            }));
            let name = format!("{}/{TIMELINE}", root.trim_end_matches('/'));
            let list = List {
                size: u16::try_from(rows.len()).unwrap_or(ROWS_MAX).min(ROWS_MAX),
                activate: "History -operation",
                follow: "",
                keys: TIMELINE_KEYS,
                button: "History undo",
                source: "History timeline".into(),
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
            if files.is_empty() && !cx.is_refresh() {
                return Err(Error::hint("there are no changed files in this row"));
            }
            let rows = Vec::from_iter(files.into_iter().map(|file| {
                let remark = match file.problem {
                    Some(why) => format!("not stored: {why}"),
                    None if file.reverted => "taken back".into(),
                    None => String::new(),
                };
                TableRow::new(
                    format!("{id}\t{}", file.path),
                    [file.path, file.status, remark],
                )
            }));
            let list = List {
                activate: "History -change enter",
                follow: "History -change",
                keys: OPERATION_KEYS,
                button: "History -undo file",
                source: format!("History -operation {id} {}", quote(&root)),
                current: Some(format!("{id}\t{path}")),
                is_private: true,
                ..List::of_comparisons(format!("{root}{OPERATION}"), rows)
            };
            open(cx, list, |cx, view| compare(cx, view, Mode::Show))
        },
    )
}

pub(super) fn open(
    cx: &mut Context<'_>,
    list: List,
    then: fn(&mut Context<'_>, ViewId) -> Result,
) -> Result {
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
    comparisons::ask(
        cx,
        mode,
        Request::File(FileRequest::Timeline(root, request)),
    )?;
    cx.task().moves_focus |= holds_keys;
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

pub(super) fn chosen(cx: &Context<'_>, view: ViewId) -> Result<Chosen> {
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
