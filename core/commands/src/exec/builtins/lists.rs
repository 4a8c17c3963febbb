//! Built-in lists: panels that belong to no tool. A list's buffer holds the ids of its rows, so any
//! UI can run its commands.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::model::comparison::Row;
use apex_replica::model::entry::{BufferKind, BufferOp};
use apex_replica::model::panel::{self, Check, Dock, Expander, Side};
use apex_replica::model::records::{
    DOCK, LIST_BUTTON, LIST_FOLLOW, LIST_KEYS, LIST_ROWS, LIST_SOURCE,
};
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
/// Ends each column but the last. A page aligns its columns by the tabs.
pub(super) const COLUMN_GAP: &str = " \t";
/// The id of the row which says that the other rows may be wrong.
const OUTDATED: &str = "-outdated";

#[derive(Default)]
pub(crate) struct List {
    pub(crate) name: String,
    pub(crate) rows: Vec<Row>,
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
    pub(super) fn of_comparisons(name: String, rows: Vec<Row>) -> Self {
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

/// Makes rows in columns from the id and the cells of each item.
pub(super) fn aligned<T, const N: usize>(
    items: impl IntoIterator<Item = T>,
    describe: impl Fn(T) -> (String, [String; N]),
) -> Vec<Row> {
    /// One long path must not push the other rows' cells off the screen.
    const WIDTH_MAX: usize = 40;
    let described: Vec<_> = items.into_iter().map(describe).collect();
    let widths: [usize; N] = core::array::from_fn(|column| {
        let widths = described
            .iter()
            .map(|(_, cells)| cells[column].chars().count());
        widths.max().unwrap_or(0).min(WIDTH_MAX)
    });
    let row = |(id, cells): (String, [String; N])| {
        let padded = cells
            .iter()
            .zip(widths)
            .map(|(cell, width)| format!("{cell:width$}{COLUMN_GAP}"));
        let text = padded.collect::<String>().trim_end().into();
        Row { id, text }
    };
    described.into_iter().map(row).collect()
}

/// Gives a script the rows as plain text.
pub(super) fn capture(cx: &mut Context<'_>, rows: &[Row]) {
    for row in rows {
        cx.capture(&row.text.replace(COLUMN_GAP, "  "));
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
pub(super) fn rows(env: &Env<'_>, view: ViewId) -> Option<Vec<Row>> {
    rows_of(env, env.state().list_of(env.window(view).ok()?)?)
}

fn rows_of(env: &Env<'_>, list: BufferId) -> Option<Vec<Row>> {
    let buffer = env.state().buffer(list)?;
    let ids = LIST_ROWS.get(buffer)?.into_iter();
    let row = |(id, line): (&str, &str)| Row {
        id: id.into(),
        text: line.trim_start().into(),
    };
    Some(
        ids.zip(buffer.text().to_string().lines())
            .map(row)
            .collect(),
    )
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
            set_check(row, !is_checked(row));
        }

        let body = ViewId::Body(windows::window_of_buffer(cx.env.node(), list).ok_or_else(no_row)?);
        let dot = cx.env.dot(body);
        let text = String::from_iter(rows.iter().map(line));
        buffers::set_fixed_text(cx.env.node_mut(), list, &text)?;
        cx.select(body, dot)
    })
}

pub(super) fn is_checked(row: &Row) -> bool {
    row.text.starts_with(Check::On.mark())
}

/// Does nothing to a row without a check box.
fn set_check(row: &mut Row, is_on: bool) {
    let marks = [Check::Off.mark(), Check::On.mark()];
    if let Some(rest) = marks.iter().find_map(|mark| row.text.strip_prefix(mark)) {
        row.text = [marks[usize::from(is_on)], rest].concat();
    }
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

    let checked = old.iter().filter(|row| is_checked(row));
    let checked = BTreeSet::from_iter(checked.map(|row| subject(&row.id)));
    for row in &mut list.rows {
        if checked.contains(subject(&row.id)) {
            set_check(row, true);
        }
    }
    let is_same = |(old, new): (&Row, &Row)| old.id == new.id && line(old) == line(new);
    if old.len() == list.rows.len() && old.iter().zip(&list.rows).all(is_same) {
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

    let notice = Row {
        id: OUTDATED.into(),
        text: format!("! not up to date: {why}"),
    };
    if rows.first().map(line) == Some(line(&notice)) {
        return Ok(());
    }

    let current = current_id(&cx.env, id);
    rows.retain(|row| row.id != OUTDATED);
    rows.insert(0, notice);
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
    set_rows(cx, id, &list.rows)?;

    let node = cx.env.node_mut();
    let (_, window) = windows::scratch_window(node, &list.name, Placement::LastColumn)?;
    let view = ViewId::Body(window);
    select_row(cx, view, &list.rows, current.as_deref())?;
    Ok(view)
}

fn set_rows(cx: &mut Context<'_>, list: BufferId, rows: &[Row]) -> Result {
    let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
    let node = cx.env.node_mut();
    node.append_buffer(list, LIST_ROWS.set(ids).into())?;
    buffers::set_fixed_text(node, list, &rows.iter().map(line).collect::<String>())?;
    Ok(())
}

/// Makes the row with an id the current one, or else the first.
fn select_row(cx: &mut Context<'_>, view: ViewId, rows: &[Row], id: Option<&str>) -> Result {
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

fn line(row: &Row) -> String {
    let prefix = panel::prefix(0, Expander::Leaf, false, row.text.chars().next());
    let cells = row.text.split(COLUMN_GAP);
    let cells = Vec::from_iter(cells.map(|cell| cell.replace(char::is_control, "?")));
    format!("{prefix}{}\n", cells.join(COLUMN_GAP))
}
