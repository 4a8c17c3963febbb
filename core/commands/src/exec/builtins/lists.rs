//! Built-in lists: panels that belong to no tool. A list's buffer holds the ids of its rows, so any
//! UI can run its commands.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::model::entry::{BufferKind, BufferOp};
use apex_replica::model::panel::{self, COLUMN_SEPARATOR, Check, Dock, Side};
use apex_replica::model::records::{
    DOCK, LIST_BUTTON, LIST_FOLLOW, LIST_KEYS, LIST_ROWS, LIST_SOURCE,
};
use apex_replica::model::table::{self, TableRow};
use apex_replica::replica::buffers;
use apex_replica::replica::windows::{self, Placement, sides};
use apex_replica::text::Span;

use crate::exec::context::{Context, Then, ThenWith};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// The command line that shows the comparison of the current row.
pub(super) const FOLLOW_COMPARISON: &str = "Compare -row";
/// The height of a long list of comparisons.
pub(super) const ROWS_MAX: u16 = 8;
/// The spaces before a column's tab, which takes one more cell.
const COLUMN_GAP: usize = 1;
/// The id of the row which says that the other rows may be wrong.
const OUTDATED: &str = "-outdated";

#[derive(Default)]
pub(crate) struct List {
    pub(crate) name: String,
    pub(crate) rows: Vec<TableRow>,
    /// By default, the bottom.
    pub(crate) side: Option<Side>,
    /// As in [`Dock`].
    pub(crate) size: u16,
    /// The command line for Enter or a click.
    pub(crate) activate: &'static str,
    /// The command line that runs when the user moves to another row.
    pub(crate) follow: &'static str,
    /// The command line for a row's check box, if the rows have any.
    pub(crate) on_check: &'static str,
    /// Keys and their command lines.
    pub(crate) keys: &'static [(&'static str, &'static str)],
    /// The command line for the button in each row. It must act on the current row alone.
    pub(crate) button: &'static str,
    /// The command line that makes the list again when its subject has changed.
    pub(crate) source: String,
    pub(crate) is_private: bool,
    /// The id of the row that becomes the current one. By default, the current row stays.
    pub(crate) current: Option<String>,
}

impl List {
    /// Returns a list whose rows `Compare` shows, starting at the first.
    pub(super) fn of_comparisons(name: String, rows: Vec<TableRow>) -> Self {
        Self {
            name,
            size: u16::try_from(rows.len()).unwrap_or(ROWS_MAX).min(ROWS_MAX),
            current: rows.first().map(|row| row.id.clone()),
            rows,
            activate: "Compare",
            follow: FOLLOW_COMPARISON,
            ..Self::default()
        }
    }
}

/// A row of an open list.
#[derive(PartialEq, Eq)]
pub(super) struct ShownRow {
    pub(super) id: String,
    pub(super) check: Option<Check>,
    /// Without its line break.
    line: String,
}

impl ShownRow {
    pub(super) fn is_checked(&self) -> bool {
        self.check == Some(Check::On)
    }

    /// Does nothing to a row without a check box.
    fn toggle(&mut self) {
        if let Some(old) = self.check {
            let new = if self.is_checked() {
                Check::Off
            } else {
                Check::On
            };
            self.line = self.line.replacen(old.mark(), new.mark(), 1);
            self.check = Some(new);
        }
    }
}

fn lay_out(rows: &[TableRow]) -> Vec<ShownRow> {
    let laid = table::lay_out(rows.into(), COLUMN_GAP)
        .into_iter()
        .zip(rows);
    laid.map(|(laid, row)| ShownRow {
        line: laid.text().trim_end().into(),
        id: laid.id,
        check: row.check,
    })
    .collect()
}

/// Gives a script the rows as plain text.
pub(super) fn capture(cx: &mut Context<'_>, rows: &[TableRow]) {
    for row in lay_out(rows) {
        let text = row.line.strip_prefix(' ').unwrap_or(&row.line);
        cx.capture(&text.replace(COLUMN_SEPARATOR, " "));
    }
}

/// Opens a list or replaces its rows, and continues with its body. The focus stays where it is.
pub(crate) fn open(cx: &mut Context<'_>, list: List, then: impl ThenWith<ViewId>) -> Result {
    if cx.is_refresh() {
        return update(cx, list);
    }

    let old = cx.env.state().buffer_named(&list.name);
    cx.with_lead(Vec::from_iter(old.map(Shard::Buffer)), move |cx| {
        cx.env.require_lead()?;
        let view = fill(cx, list)?;
        then(cx, view)
    })
}

/// Returns the name of a list and the id of its current row, from the list or from its comparison.
pub(crate) fn current(env: &Env<'_>, view: ViewId) -> Option<(String, String)> {
    let list = env.state().list_of(env.window(view).ok()?)?;
    Some((env.name(list).into(), current_id(env, list)?))
}

/// Returns a list's rows, from the list or from its comparison.
pub(super) fn rows(env: &Env<'_>, view: ViewId) -> Option<Vec<ShownRow>> {
    rows_of(env, env.state().list_of(env.window(view).ok()?)?)
}

fn rows_of(env: &Env<'_>, list: BufferId) -> Option<Vec<ShownRow>> {
    let buffer = env.state().buffer(list)?;
    let dock = DOCK.get(buffer)?;
    let text = buffer.text().to_string();

    let rows = LIST_ROWS
        .get(buffer)?
        .into_iter()
        .zip(text.lines())
        .zip(0..);
    let row = |((id, line), index): ((&str, &str), u64)| ShownRow {
        id: id.into(),
        check: Check::of(dock, buffer.text(), index),
        line: line.into(),
    };
    Some(rows.map(row).collect())
}

/// Flips the check boxes of the rows with the current row's id.
pub(super) fn toggle(cx: &mut Context<'_>, view: ViewId) -> Result {
    let no_row = || Error::alert("no row is chosen");
    let list = cx.env.state().list_of(cx.env.window(view)?);
    let list = list.ok_or_else(no_row)?;

    cx.with_lead([Shard::Buffer(list)].into(), move |cx| {
        let found = current_id(&cx.env, list).zip(rows_of(&cx.env, list));
        let (id, mut rows) = found.ok_or_else(no_row)?;
        for row in rows.iter_mut().filter(|row| row.id == id) {
            row.toggle();
        }

        let body = ViewId::Body(windows::window_of_buffer(cx.env.node(), list).ok_or_else(no_row)?);
        let dot = cx.env.dot(body);
        buffers::set_fixed_text(cx.env.node_mut(), list, &text_of(&rows))?;
        cx.select(body, dot)
    })
}

/// Closes a list and its comparison, if it is open.
pub(super) fn close(cx: &mut Context<'_>, name: &str, then: impl Then) -> Result {
    let state = cx.env.state();
    let Some(list) = state.buffer_named(name).filter(|id| state.is_fixed(*id)) else {
        return then(cx);
    };
    cx.with_lead([Shard::Buffer(list)].into(), move |cx| {
        for window in Vec::from_iter(cx.env.state().windows_of(list)) {
            sides::close_with_dependents(cx.env.node_mut(), window)?;
        }
        cx.emit(Effect::Closed);
        then(cx)
    })
}

/// Gives an open list its new rows. The current row and the check marks stay with their subjects.
fn update(cx: &mut Context<'_>, mut list: List) -> Result {
    let Some(id) = cx.task().refreshes else {
        return Ok(());
    };
    let state = cx.env.state();
    let source = state.buffer(id).and_then(|buffer| LIST_SOURCE.get(buffer));
    let is_same_list = state.buffer_named(&list.name) == Some(id) && source == Some(&list.source);
    let Some(old) = rows_of(&cx.env, id).filter(|_| is_same_list && may_write(&cx.env, id)) else {
        return Ok(());
    };

    let checked = old.iter().filter(|row| row.is_checked());
    let checked = BTreeSet::from_iter(checked.map(|row| subject(&row.id)));
    for row in &mut list.rows {
        if row.check.is_some() && checked.contains(subject(&row.id)) {
            row.check = Some(Check::On);
        }
    }
    if old == lay_out(&list.rows) {
        return Ok(());
    }

    // Someone who comes back to the newest row expects what has happened last.
    let window = cx.env.focus.and_then(ViewId::window);
    let is_in_use = window.and_then(|window| state.list_of(window)) == Some(id);
    let mut current = current_id(&cx.env, id);
    current.take_if(|current| !is_in_use && old.first().is_some_and(|row| row.id == *current));

    let current = current.as_deref().map(subject);
    let row = list
        .rows
        .iter()
        .find(|row| Some(subject(&row.id)) == current);
    list.current = row.or(list.rows.first()).map(|row| row.id.clone());
    fill(cx, list).map(drop)
}

/// Says in the first row of a list why it could not be made again. Its next update removes that.
pub(super) fn mark_outdated(cx: &mut Context<'_>, id: BufferId, why: &str) -> Result {
    if !may_write(&cx.env, id) {
        return Ok(());
    }
    let Some(mut rows) = rows_of(&cx.env, id) else {
        return Ok(());
    };

    let notice = lay_out(&[TableRow::new(
        OUTDATED.into(),
        [format!("! not up to date: {why}")],
    )]);
    if rows.starts_with(&notice) {
        return Ok(());
    }

    let current = current_id(&cx.env, id);
    rows.retain(|row| row.id != OUTDATED);
    rows.splice(..0, notice);
    set_rows(cx, id, &rows)?;

    let window = windows::window_of_buffer(cx.env.node(), id);
    window.map_or(Ok(()), |window| {
        select_row(cx, ViewId::Body(window), &rows, current.as_deref())
    })
}

fn may_write(env: &Env<'_>, list: BufferId) -> bool {
    env.is_leading() && env.node().leads(Shard::Buffer(list))
}

/// Returns the part of a row's id that outlasts a refresh: the path that ends it, or else all.
fn subject(id: &str) -> &str {
    let last = id.rsplit('\t').next().filter(|last| !last.is_empty());
    last.unwrap_or(id)
}

fn current_id(env: &Env<'_>, list: BufferId) -> Option<String> {
    let buffer = env.state().buffer(list)?;
    let body = ViewId::Body(windows::window_of_buffer(env.node(), list)?);
    let row = usize::try_from(panel::row_at(buffer.text(), env.dot(body).q0)?).ok()?;
    LIST_ROWS.get(buffer)?.get(row).copied().map(String::from)
}

fn fill(cx: &mut Context<'_>, list: List) -> Result<ViewId> {
    let id = buffer_for(cx, &list)?;
    let current = list.current.or_else(|| current_id(&cx.env, id));
    let mut dock = Dock::new("", list.side.unwrap_or(Side::Bottom));
    dock.size = list.size;
    dock.activate = list.activate;
    dock.on_check = list.on_check;
    let node = cx.env.node_mut();
    for setting in [
        LIST_FOLLOW.set(list.follow),
        LIST_KEYS.set(list.keys.into()),
        LIST_BUTTON.set(list.button),
        LIST_SOURCE.replace(Some(list.source.as_str()).filter(|line| !line.is_empty())),
        DOCK.set(dock),
    ] {
        node.append_buffer(id, setting.into())?;
    }
    let rows = lay_out(&list.rows);
    set_rows(cx, id, &rows)?;

    let node = cx.env.node_mut();
    let (_, window) = windows::scratch_window(node, &list.name, Placement::LastColumn)?;
    let view = ViewId::Body(window);
    select_row(cx, view, &rows, current.as_deref())?;
    Ok(view)
}

fn set_rows(cx: &mut Context<'_>, list: BufferId, rows: &[ShownRow]) -> Result {
    let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
    let node = cx.env.node_mut();
    node.append_buffer(list, LIST_ROWS.set(ids).into())?;
    buffers::set_fixed_text(node, list, &text_of(rows))?;
    Ok(())
}

/// Makes the row with an id the current one, or else the first.
fn select_row(cx: &mut Context<'_>, view: ViewId, rows: &[ShownRow], id: Option<&str>) -> Result {
    let row = rows.iter().position(|row| Some(row.id.as_str()) == id);
    let at = panel::cursor(cx.env.buffer(view)?.1.text(), row.unwrap_or(0) as u64);
    cx.select(view, Span::at(at))
}

/// Returns a list's buffer. It replaces an output window of that name.
fn buffer_for(cx: &mut Context<'_>, list: &List) -> Result<BufferId> {
    let state = cx.env.state().clone();
    let node = cx.env.node_mut();
    if let Some(old) = state.buffer_named(&list.name) {
        if state.is_fixed(old) && state.is_private(old) >= list.is_private {
            return Ok(old);
        }
        if state
            .buffer(old)
            .is_some_and(|it| it.kind() != BufferKind::Scratch)
        {
            return Err(Error::alert(format!(
                "{} is open as a file; close it first",
                list.name
            )));
        }
        state
            .windows_of(old)
            .try_for_each(|it| windows::close_window(node, it))?;
    }

    let id = buffers::new_fixed(node, &list.name, list.is_private)?;
    // The cells are padded already, so a terminal must give each tab only one cell.
    let narrow_tabs = BufferOp::Setting {
        key: "tab".into(),
        value: Some("1".into()),
    };
    node.append_buffer(id, narrow_tabs)?;
    Ok(id)
}

fn text_of(rows: &[ShownRow]) -> String {
    rows.iter()
        .flat_map(|row| [row.line.as_str(), "\n"])
        .collect()
}
