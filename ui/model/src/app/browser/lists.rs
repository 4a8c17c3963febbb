//! A tool's panel, as a list or a tree of elements.

use std::borrow::Cow;

use apex_config::actions::Place as Listed;
use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::Kind;
use apex_replica::model::panel::{self, COLUMN_SEPARATOR, Check, Dock, Expander, ICON_STYLE};
use apex_replica::model::records::LIST_BUTTON;
use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::sort::Sort;
use apex_replica::text::Span;

use super::buttons::Offers;
use super::transfer;
use crate::app::screen::regions;
use crate::app::screen::sheet::{Sheet, wanted_rows};
use crate::app::table;
use crate::app::tools::rows::{self, list_name};
use crate::app::workspace::Workspace;
use crate::app::workspace::hierarchy::Hierarchy;
use crate::browser::parts::{Abilities, List, Part, Row, Table};
use crate::input::control::{Control, Place};
use crate::layout::WindowArea;
use crate::layout::wrap::spelled;

/// The most code points of a row that are shown.
const ROW_COUNT_MAX: u64 = 512;

/// The state that all rows of a panel share.
struct Panel<'a> {
    offers: Offers<'a>,
    window: WindowId,
    id: BufferId,
    buffer: &'a Buffer,
    dock: Dock<'a>,
    hierarchy: &'a Hierarchy,
    current: Option<u64>,
    marked: Vec<u64>,
    lists_files: bool,
    /// The rows of the table that may be buttons.
    commands: Vec<&'a table::Row>,
}

pub(super) fn describe(offers: Offers<'_>, sheet: &mut Sheet<'_>, window: &WindowArea) {
    let (ws, view) = (offers.ws, ViewId::Body(window.id));
    let found = ws.text(view).zip(ws.state().dock_of(view));
    let Some((((id, buffer, shown), dock), hierarchy)) = found.zip(ws.hierarchy(view)) else {
        return;
    };
    let text = buffer.text();
    // The lists of apex itself all have the same owner.
    let is_own = |row: &&table::Row| {
        let is_button = || LIST_BUTTON.get(buffer) == Some(row.name());
        row.tool == dock.tool && (!dock.tool.is_empty() || is_button())
    };
    let panel = Panel {
        offers,
        window: window.id,
        id,
        buffer,
        dock,
        marked: ws.marked_rows.rows(ws.node(), view),
        hierarchy: &hierarchy,
        current: panel::row_at(text, shown.dot.q0),
        lists_files: transfer::in_row(ws, view, 0).is_some(),
        commands: offers
            .listed_in(Listed::RowButtons)
            .filter(is_own)
            .collect(),
    };
    let index = |row: u64| usize::try_from(row).unwrap_or(usize::MAX);
    let (count, current) = (index(panel::row_count(text)), panel.current.map(index));
    let name = list_name(window.id);
    let wanted = wanted_rows(ws, &name, count, current).into_iter().flatten();
    let list = List {
        rows: wanted.filter_map(|index| panel.row(sheet, index)).collect(),
        name,
        label: spelled(&regions::label(ws, window.id)),
        is_tree: hierarchy.has_branches || !panel.commands.is_empty(),
        has_menu: true,
        abilities: Abilities {
            selects_several: dock.selects_several,
            can_drag: rows::can_drag(ws, view),
        },
        count,
        current,
        reveal: (panel.current.and_then(|row| rows::label(ws, view, row)))
            .map_or_else(String::new, |label| text.slice(label)),
    };
    let (place, is_focused) = (Place::Window(window.id), ws.focus == Some(view));
    let part = Part::Panel {
        area: window.area.lowered(window.tag.height).into(),
        control: Control::Place(place).into(),
        is_focused,
        is_stale: !dock.tool.is_empty() && !ws.state().meta().has_tool(dock.tool),
        list,
        hints: if is_focused {
            offers.hints(Some(place))
        } else {
            Vec::new()
        },
    };
    sheet.add(format!("panel-{}", window.id), part);
}

impl Panel<'_> {
    fn row(&self, sheet: &mut Sheet<'_>, index: usize) -> Option<Row> {
        let (ws, view) = (self.offers.ws, ViewId::Body(self.window));
        let (text, row) = (self.buffer.text(), index as u64);
        let node = self.hierarchy.row(row)?;
        let place = Place::Row(self.window, self.buffer.version(), text.line_start(row));
        let (is_current, is_marked) = (self.current == Some(row), self.marked.contains(&row));
        let role = sheet.role(if is_current && ws.focus == Some(view) {
            &["ui.popup", "ui.popup.selected"]
        } else if is_current || is_marked {
            &["ui.popup", "ui.selection"]
        } else {
            &["ui.popup"]
        });

        let (cells, widths) = self.cells(row)?;
        let spans = |at: Span| sheet.spans(&text.slice(at), role, &[], &styles(ws, self.id, at));
        let mut columns = Vec::from_iter(cells.into_iter().map(spans));
        let first = columns.remove(0);
        let table = Table {
            check: Check::of(self.dock, text, row).map(|check| match check {
                Check::Off => "false",
                Check::On => "true",
                Check::Mixed => "mixed",
            }),
            is_marked,
            columns,
            widths,
        };

        let expander = panel::outline(text, row).0;
        let applying = self.commands.iter();
        let applying = applying.filter(|command| command.applies_in(ws, view, Some(row)));
        Some(Row {
            index,
            control: Control::Place(place).into(),
            style: sheet.style(role),
            icon: self.icon(row, expander),
            text: first,
            table,
            detail: Vec::new(),
            place: Some([node.level, node.position, self.hierarchy.set_size(node)]),
            is_expanded: (expander != Expander::Leaf).then_some(expander == Expander::Expanded),
            buttons: applying
                .filter_map(|it| self.offers.button(it, Some(place)))
                .collect(),
        })
    }

    /// Returns a row's columns without their padding, and the widths of all but the last.
    fn cells(&self, row: u64) -> Option<(Vec<Span>, Vec<usize>)> {
        let text = self.buffer.text();
        let label = rows::label(self.offers.ws, ViewId::Body(self.window), row)?;
        let shown = text.slice(Span::new(label.q0, label.q1.min(label.q0 + ROW_COUNT_MAX)));

        let (mut cells, mut widths) = (Vec::new(), Vec::new());
        let mut start = label.q0;
        for cell in shown.split(COLUMN_SEPARATOR) {
            let count = |text: &str| text.chars().count() as u64;
            cells.push(Span::new(start, start + count(cell.trim_end_matches(' '))));
            widths.push(panel::width(cell));
            start += count(cell) + 1;
        }

        widths[0] += usize::try_from(label.q0 - text.line_start(row)).ok()?;
        widths.pop();
        Some((cells, widths))
    }

    fn icon(&self, row: u64, expander: Expander) -> Cow<'static, str> {
        let start = self.buffer.text().line_start(row);
        let first = styles(self.offers.ws, self.id, Span::new(start, start + 1));

        let mut names = first
            .iter()
            .filter_map(|(_, it)| it.strip_prefix(ICON_STYLE));
        match names.next() {
            Some(name) => Cow::Owned(name.into()),
            None if self.lists_files && expander == Expander::Leaf => "file".into(),
            None => "".into(),
        }
    }
}

/// Returns the styles within a part of a panel, from its start.
fn styles(ws: &Workspace, buffer: BufferId, within: Span) -> Vec<StyledSpan> {
    let mut styles = Vec::new();
    for layer in ws.decorations.layers_with(buffer, &[Kind::Style]) {
        for item in layer.touching(within).filter(|it| it.kind == Kind::Style) {
            let [q0, q1] = [item.at.q0, item.at.q1].map(|q| q.saturating_sub(within.q0));
            let name = layer.styles().get(item.style);
            styles.extend(name.map(|name| (Span::new(q0, q1), name.clone())));
        }
    }
    styles.order_by_key(|(at, _)| at.q0);
    styles
}
