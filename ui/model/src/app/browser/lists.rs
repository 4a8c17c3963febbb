//! A tool's panel, as a list or a tree of elements.

use apex_config::actions::Place as Listed;
use apex_core::ids::{BufferId, ViewId, WindowId};
use apex_core::model::buffer::Buffer;
use apex_core::model::decoration::Kind;
use apex_core::model::panel::{self, Expander};
use apex_core::protocol::v2::extension::highlight::StyledSpan;
use apex_core::sort::Sort;
use apex_core::text::Span;

use super::buttons::Offers;
use super::transfer;
use crate::app::screen::regions;
use crate::app::screen::sheet::{Sheet, wanted_rows};
use crate::app::table;
use crate::app::tools::rows::{list_name, own_text};
use crate::app::workspace::Workspace;
use crate::app::workspace::hierarchy::Hierarchy;
use crate::browser::parts::{List, Part, Row};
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
    hierarchy: &'a Hierarchy,
    current: Option<u64>,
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
        let is_bound = || {
            ws.state()
                .list_keys(id)
                .iter()
                .any(|(_, line)| *line == row.name())
        };
        row.tool == dock.tool && (!dock.tool.is_empty() || is_bound())
    };
    let panel = Panel {
        offers,
        window: window.id,
        id,
        buffer,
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
        count,
        current,
        reveal: panel
            .current
            .map_or_else(String::new, |row| text.slice(own_text(text, row))),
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
        let role = sheet.role(match (self.current == Some(row), ws.focus == Some(view)) {
            (false, _) => &["ui.popup"],
            (true, false) => &["ui.popup", "ui.selection"],
            (true, true) => &["ui.popup", "ui.popup.selected"],
        });
        let own = own_text(text, row);
        let own = Span::new(own.q0, own.q1.min(own.q0 + ROW_COUNT_MAX));
        let expander = panel::outline(text, row).0;
        let applying = self.commands.iter();
        let applying = applying.filter(|command| command.applies_in(ws, view, Some(row)));
        Some(Row {
            index,
            control: Control::Place(place).into(),
            style: sheet.style(role),
            icon: if self.lists_files && expander == Expander::Leaf {
                "file"
            } else {
                ""
            },
            text: sheet.spans(&text.slice(own), role, &[], &styles(ws, self.id, own)),
            detail: Vec::new(),
            place: Some([node.level, node.position, self.hierarchy.set_size(node)]),
            is_expanded: (expander != Expander::Leaf).then_some(expander == Expander::Expanded),
            buttons: applying
                .filter_map(|it| self.offers.button(it, Some(place)))
                .collect(),
        })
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
