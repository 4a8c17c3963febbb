//! The rows of `+Stack`: threads, frames, breakpoints and kinds of exception.

use apex_sdk::panels::{Row, TableRow};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::console::{NOTE, PROBLEM};
use crate::marks::{CURRENT, appearance};
use crate::run::{Run, Workspace};
use crate::sources::{Place, Sources};
use crate::stack::Stack;
use crate::text::brief;

/// The meaning of a row. Its JSON is the row's id.
#[derive(Serialize, Deserialize)]
pub enum Item {
    Thread { session: u64, thread: i64 },
    Frame(usize),
    Breakpoint(u64),
    Filter(usize),
}

impl Item {
    pub fn id(&self) -> String {
        json!(self).to_string()
    }
}

pub fn rows(run: Option<&Run>, workspace: &Workspace) -> Vec<TableRow> {
    let mut rows = run.map(threads).unwrap_or_default();
    rows.push(Row::new("breakpoints", 0).text("Breakpoints", "keyword"));
    for (path, point) in workspace.breakpoints.all() {
        let (sign, style, note) = appearance(point);
        let place = Place {
            path: path.clone(),
            line: point.line(),
        };
        let row = Row::new(Item::Breakpoint(point.id).id(), 1).text(sign, style);
        rows.push(
            row.text(format!(" {} ", place.label()), "")
                .text(note, NOTE),
        );
    }

    let mut rows = Vec::from_iter(rows.into_iter().map(TableRow::from));
    for (index, filter) in workspace.filters.iter().enumerate() {
        let row = Row::new(Item::Filter(index).id(), 1).text(brief(&filter.label, 80), "");
        rows.push(TableRow::from(row).check(workspace.preferences.stops_on(filter)));
    }
    rows
}

fn threads(run: &Run) -> Vec<Row> {
    let mut rows = Vec::new();
    for (&id, session) in &run.sessions {
        if session.threads.any_stopped().is_none() {
            let row = Row::new(id.to_string(), 0).text(&session.name, "");
            rows.push(row.text(" running", NOTE));
            continue;
        }
        let stack = run.stack.as_ref().filter(|it| it.session == id);
        let mut threads = session.threads.names.clone();
        let last = session.threads.last;
        // The thread that has stopped comes first, as there may be thousands.
        let listed = threads.iter().position(|it| it.0 == last);
        let unlisted = || (session.threads.is_stopped(last)).then(|| (last, "Thread".into()));
        let first = listed.map(|it| threads.remove(it)).or_else(unlisted);
        threads.splice(..0, first);
        for (thread, name) in threads {
            let stack = stack.filter(|it| it.thread == thread);
            let row = Row::new(
                Item::Thread {
                    session: id,
                    thread,
                }
                .id(),
                0,
            );
            let mut row = match session.threads.is_stopped(thread) {
                true => row.branch(stack.is_some()).text(&name, "keyword"),
                false => row.text(&name, "").text(" running", NOTE),
            };
            if run.sessions.len() > 1 && name != session.name {
                row = row.text(format!(" {}", session.name), NOTE);
            }
            rows.push(row);
            rows.extend(
                stack
                    .into_iter()
                    .flat_map(|it| frames(it, &session.sources)),
            );
        }
    }
    rows
}

fn frames(stack: &Stack, sources: &Sources) -> impl Iterator<Item = Row> {
    let mut to_editor = sources.to_editor();
    let row = |index| Row::new(Item::Frame(index).id(), 1);
    let known = stack.frames.iter().enumerate().map(move |(index, frame)| {
        let place = frame.source_label();
        let place = place.or_else(|| Some(to_editor(frame.place.as_ref()?).label()));
        let style = if stack.selected == Some(index) {
            CURRENT
        } else {
            ""
        };
        let row = row(index).text(format!("{} ", frame.name), style);
        row.text(brief(&place.unwrap_or_default(), 40), NOTE)
    });
    // It has the id of the frame that will replace it, so that the user keeps their place.
    let more = row(stack.frames.len()).text("… more frames", NOTE);
    known
        .chain(stack.has_more.then_some(more))
        .chain(gap_row(stack, 1))
}

/// Returns the row that says why frames are missing.
pub fn gap_row(stack: &Stack, depth: u32) -> Option<Row> {
    let gap = stack.gap.as_ref()?;
    Some(Row::new("gap", depth).text(brief(gap, 200), PROBLEM))
}
