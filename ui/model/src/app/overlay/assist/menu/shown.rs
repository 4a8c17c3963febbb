//! The completion menu and its documentation, in cells or in a page.

use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::protocol::overlay::Completion;

use super::Menu;
use crate::app::overlay::canvas::{self, add_dialog};
use crate::app::overlay::fuzzy::Query;
use crate::app::screen::hotspots::width;
use crate::app::screen::sheet::{Sheet, wanted_rows};
use crate::app::tools;
use crate::app::tools::highlighting::{self, TextColours};
use crate::app::workspace::Workspace;
use crate::browser::parts::{Dialog, List, Seat};
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::view::floating::Row;
use crate::view::floating::cursor::Space;
use crate::view::grid::Grid;

const LIST: &str = "completions";

/// Paints the menu and returns its area.
pub(in crate::app::overlay::assist) fn paint(
    menu: &Menu,
    ws: &Workspace,
    grid: &mut Grid,
    space: &mut Space,
    keys: &str,
) -> Rect {
    let typed = menu.caret.word(ws);
    let query = Query::new(&typed);
    let height = space.menu_row_count();
    let first = (menu.row().unwrap_or(0) + 1).saturating_sub(height);
    let shown = (first..menu.rows.len()).take(height);
    let rows = Vec::from_iter(shown.map(|index| row(menu, &query, index)));
    let footer = footer(menu, keys);
    space.menu(grid, &origin(menu, ws), &footer, &typed, &rows)
}

pub(in crate::app::overlay::assist) fn paint_documentation(
    menu: &Menu,
    ws: &Workspace,
    grid: &mut Grid,
    space: &mut Space,
    area: Rect,
    colours: &TextColours,
) {
    if let Some((text, styles)) = documentation(menu, colours) {
        space.documentation(grid, area, &origin(menu, ws), &text, &styles);
    }
}

/// Describes the menu, with its labels under the text that has been typed before a cell.
pub(in crate::app::overlay::assist) fn describe(
    menu: &Menu,
    ws: &Workspace,
    sheet: &mut Sheet<'_>,
    (x, y): (u16, u16),
    colours: &TextColours,
    keys: &str,
) {
    let typed = menu.caret.word(ws);
    let query = Query::new(&typed);
    let (count, current) = (menu.rows.len(), menu.row());
    let wanted = wanted_rows(ws, LIST, count, current).into_iter().flatten();
    let rows = wanted.map(|index| canvas::row(sheet, index, index, &row(menu, &query, index)));
    let list = List {
        name: LIST.into(),
        label: "Completions".into(),
        count,
        current,
        reveal: format!("{current:?} {typed}"),
        rows: rows.collect(),
        ..List::default()
    };
    let (text, styles) = documentation(menu, colours).unwrap_or_default();
    let dialog = Dialog {
        seat: Seat::Below,
        cell: Some((x.saturating_sub(width(&typed)), y)),
        origin: spelled(&origin(menu, ws)),
        text: sheet.spans(&text, sheet.role(&["ui.popup"]), &[], &styles),
        list: Some(list),
        note: footer(menu, keys),
        ..Dialog::default()
    };
    add_dialog(sheet, "completion", dialog);
}

fn row<'a>(menu: &'a Menu, query: &Query, index: usize) -> Row<'a> {
    let Completion { label, kind, .. } = &menu.candidates[menu.rows[index]].item;
    Row {
        label,
        detail: kind,
        matches: query.indices(label),
        is_selected: menu.row() == Some(index),
    }
}

/// `keys` are those for a menu without a selected row.
fn footer(menu: &Menu, keys: &str) -> String {
    match menu.row() {
        Some(row) => format!("{}/{} Enter accepts", row + 1, menu.rows.len()),
        None => keys.into(),
    }
}

fn origin(menu: &Menu, ws: &Workspace) -> String {
    let index = menu.rows.get(menu.row().unwrap_or(0));
    match index.map(|index| &menu.candidates[*index]) {
        Some(it) if let Some(origin) = it.origin => tools::badge(ws, tools::name(ws, origin.tool)),
        Some(candidate) if candidate.is_user_snippet() => "snippets".into(),
        _ => "words".into(),
    }
}

/// Returns the text about the selected row, if there is any, and its styles.
fn documentation(menu: &Menu, colours: &TextColours) -> Option<(String, Vec<StyledSpan>)> {
    let item = &menu.candidates[menu.selected()?].item;
    let text = format!("{}\n\n{}", item.detail, item.documentation);
    let start = item.detail.chars().count() as u64 + 2;
    let trimmed = text.chars().take_while(|c| c.is_whitespace()).count() as u64;
    let shown = |q: u64| (start + q).saturating_sub(trimmed);
    let styles = highlighting::moved(colours.of(&item.documentation), shown);
    (!text.trim().is_empty()).then(|| (text.trim().into(), styles))
}
