//! The controls of the windows: titles, hints, scroll bars, dividers and targets for drops.

use apex_commands::exec;
use apex_config::actions::Place as Listed;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::keymap::Scope;
use apex_replica::replica::tag_text::{split_tag, tag_name};
use apex_replica::text::Span;

use super::buttons::Offers;
use super::{bars, lists};
use crate::app::comparison::labels;
use crate::app::dragging;
use crate::app::screen::hints;
use crate::app::screen::sheet::Sheet;
use crate::app::table::capitalized;
use crate::app::windows::panes::edge_at;
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::terminal_project;
use crate::app::workspace::kind::WindowKind;
use crate::browser::parts::{self, Button, Part, WHOLE};
use crate::input::control::{Command, Control, Place};
use crate::layout::differences::{AFTER, SIDES};
use crate::layout::{Rect, WindowArea};
use crate::theme::{Role, Surface};
use crate::view::Frame;
use crate::view::changes::{SIGNS, STYLES};
use crate::view::metrics::CLOSE_WIDTH;

/// The commands of a tag that have another control, or that need a selection or an argument.
const UNBUTTONED: [&str; 6] = ["Del", "Put", "Snarf", "Look", "Send", "Edit"];
/// How much of a tag is read, in code points.
const TAG_COUNT_MAX: u64 = 8192;

pub(crate) fn describe(offers: Offers<'_>, sheet: &mut Sheet<'_>, frame: &Frame) {
    let ws = offers.ws;
    let has_controls = ws.geometry.options.has_controls;
    for window in ws.geometry.visible.windows() {
        let is_list = ws.kind(ViewId::Body(window.id)) == WindowKind::List;
        if has_controls {
            title(offers, sheet, window);
            dividers(ws, sheet, window);
        }
        if is_list {
            lists::describe(offers, sheet, window);
        } else if has_controls {
            scroll_bar(ws, sheet, frame, window);
        }
        if offers.can_act && dragging::takes_drops(ws, window.id) {
            let zone = Part::DropZone {
                area: window.area.into(),
                control: Control::Place(Place::Window(window.id)).into(),
            };
            sheet.add(format!("drop-{}", window.id), zone);
        }
    }
    if let Some(area) = hints::area(ws).filter(|_| ws.kind(ws.command_view()) != WindowKind::List) {
        sheet.add_bar("hints", Some(area), "Comparison", offers.hints(None));
    }
}

fn title(offers: Offers<'_>, sheet: &mut Sheet<'_>, window: &WindowArea) {
    let (ws, id) = (offers.ws, window.id);
    let sides = Sides::of(ws).filter(|sides| sides.views.contains(&ViewId::Body(id)));
    let title = ws.geometry.options.title(ViewId::Tag(id));
    let is_covered = title.is_some() || sides.is_some() && ws.focus != Some(ViewId::Tag(id));
    if !is_covered {
        // The only pane has its tab's button.
        let shown = &ws.geometry.panes.shown;
        if shown.panes() != [id]
            && !ws.state().is_field(ViewId::Body(id))
            && !ws.geometry.is_phone()
        {
            let tag = window.tag.first_rows(1);
            let area = tag.indented(tag.width.saturating_sub(CLOSE_WIDTH));
            let buttons = Vec::from_iter(close_button(offers, id));
            sheet.add_bar(format!("close-{id}"), Some(area), "Pane", buttons);
        }
        return;
    }
    let tabs = title
        .iter()
        .filter(|_| sides.is_none())
        .flat_map(|it| &it.tabs);
    let mut buttons = Vec::new();
    if offers.can_act {
        buttons = tool_buttons(offers, id);
        let in_tag = tag_buttons(offers, id);
        let is_new = |new: &Button| buttons.iter().all(|known| known.text != new.text);
        buttons.extend(Vec::from_iter(in_tag.into_iter().filter(is_new)));
        if terminal_project(ws.state(), id).is_some() {
            let another = Control::run_in(id, Command::action("new-terminal"));
            buttons.push(Button::new("New terminal", another).only_icon("add"));
        }
    }
    // A comparison has one button for both sides, at its right end.
    if labels::area(ws).is_none_or(|area| sides.is_none() || area.right() == window.area.right()) {
        buttons.extend(close_button(offers, id));
    }
    let part = Part::Title {
        area: window.area.first_rows(window.body.y - window.area.y).into(),
        control: Control::Place(Place::Window(id)).into(),
        is_focused: ws.focused_window() == Some(id),
        tabs: tabs.filter_map(bars::tab).collect(),
        note: sides.map_or_else(Vec::new, |sides| side_labels(ws, sheet, sides, id)),
        buttons,
    };
    sheet.add(format!("title-{id}"), part);
}

fn close_button(offers: Offers<'_>, window: WindowId) -> Option<Button> {
    let control = match offers.ws.has_panes() {
        true => Control::run_in(window, Command::action("close-pane")),
        false => Control::Close(window),
    };
    (offers.can_act).then(|| Button::new("Close", control).only_icon("close"))
}

/// Returns the buttons that a tool lists for its panels, or those for its keys in another window.
fn tool_buttons(offers: Offers<'_>, window: WindowId) -> Vec<Button> {
    let (ws, view) = (offers.ws, ViewId::Body(window));
    let button = |row| offers.button(row, Some(Place::Window(window)));
    if let Some(dock) = ws.state().dock_of(view) {
        let rows = offers.listed_in(Listed::Title);
        let rows = rows.filter(|row| row.tool == dock.tool && row.applies_in(ws, view, None));
        return rows.filter_map(button).collect();
    }
    // A comparison has these among its hints.
    let keymaps = offers.bindings.tools.at(ws, view).into_iter();
    let keymaps = keymaps.filter(|_| !ws.state().is_side(window));
    let bound = keymaps
        .filter(|keymap| matches!(keymap.scope(), Scope::Output(_)))
        .flat_map(|keymap| keymap.keys_in(ws, view).iter())
        .filter_map(|binding| binding.target.inputs.first());
    let rows = bound.filter_map(|input| offers.bindings.table(ws).row_for(ws, input));
    let mut buttons: Vec<Button> = Vec::new();
    for row in rows.filter(|row| !row.listing.hint.is_empty()) {
        let new = button(row).filter(|new| buttons.iter().all(|it| it.label != new.label));
        buttons.extend(new.map(|it| it.with_text(&capitalized(&row.listing.hint))));
    }
    buttons
}

/// Returns the commands in a tag that a title covers, and a way to whatever else it has.
fn tag_buttons(offers: Offers<'_>, window: WindowId) -> Vec<Button> {
    let ws = offers.ws;
    let Some(text) = ws.buffer(ViewId::Tag(window)).map(Buffer::text) else {
        return Vec::new();
    };
    let tag = text.slice(Span::new(0, text.len().min(TAG_COUNT_MAX)));
    let (left, users) = split_tag(&tag).unwrap_or((&tag, ""));
    let words = left
        .get(tag_name(&tag).len()..)
        .unwrap_or_default()
        .split_whitespace()
        // Marks such as `[private]` are not for a title.
        .filter(|word| !word.starts_with('['));
    let is_command =
        |word: &str| exec::find(word).is_some() || exec::is_tool_command(ws.state(), word);
    let is_list = ws.kind(ViewId::Body(window)) == WindowKind::List;
    let (mut buttons, mut others) = (Vec::<Button>::new(), Vec::new());
    for word in words.chain(users.split_whitespace()) {
        let is_known = UNBUTTONED.contains(&word) || buttons.iter().any(|it| it.text == word);
        if is_known || is_list && matches!(word, "Undo" | "Redo") {
            continue;
        }
        // After another word, it may be an argument.
        if others.is_empty() && is_command(word) {
            let run = Control::run_in(window, Command::Line(word.into()));
            buttons.push(Button::new(word, run));
        } else {
            others.push(word);
        }
    }
    if !others.is_empty() {
        let show = Control::run_in(window, Command::action("focus-tag"));
        let text = others.join(" ");
        buttons.push(Button::new(&format!("Edit the tag: {text}"), show).with_text(&text));
    }
    buttons
}

/// Names the sides that a window of a comparison shows, and counts the changes after the last.
fn side_labels(
    ws: &Workspace,
    sheet: &mut Sheet<'_>,
    sides: Sides<'_>,
    window: WindowId,
) -> Vec<parts::Span> {
    let is_here =
        |side: &usize| sides.views[*side] == ViewId::Body(window) || !sides.is_visible(*side);
    let plain = Role::plain(Surface::Tag);
    let mut spans = Vec::new();
    for side in SIDES.into_iter().filter(is_here) {
        let label = ws.relative(&sides.open.record.description.labels[side]);
        let role = sheet.grid.looks.over(plain, STYLES[side]);
        spans.extend(sheet.spans(&format!("{} {label}  ", SIGNS[side]), role, &[], &[]));
    }
    if is_here(&AFTER) {
        spans.extend(sheet.spans(&labels::summary(sides), plain, &[], &[]));
    }
    spans
}

fn scroll_bar(ws: &Workspace, sheet: &mut Sheet<'_>, frame: &Frame, window: &WindowArea) {
    let shown = frame.viewports().find(|it| it.window == window.id);
    let len = ws
        .buffer(ViewId::Body(window.id))
        .map_or(0, |it| it.text().len());
    let Some(Span { q0, q1 }) = shown.map(|it| it.at).filter(|at| at.len() < len) else {
        return;
    };
    let part = |q: u64| u16::try_from(q * u64::from(WHOLE) / len).unwrap_or(WHOLE);
    let area = Rect {
        x: window.area.right().saturating_sub(1),
        width: 1,
        ..window.body
    };
    let bar = Part::ScrollBar {
        area: area.into(),
        control: Control::ScrollBar(window.id).into(),
        thumb: [q0, q1].map(part),
    };
    sheet.add(format!("scroll-{}", window.id), bar);
}

fn dividers(ws: &Workspace, sheet: &mut Sheet<'_>, window: &WindowArea) {
    let (id, area) = (window.id, window.area);
    let shown = &ws.geometry.panes.shown;
    let is_pane = ws.has_panes() && shown.pair.is_none() && shown.in_pane(id);
    let is_below = ws.has_panes() && shown.strip().contains(&id);
    let left = is_pane || edge_at(ws, area.x).is_some();
    let edges = [
        ("left", area.x > 0, left.then_some(Control::LeftEdge(id))),
        (
            "top",
            area.y > 1,
            (is_pane || is_below).then_some(Control::TopEdge(id)),
        ),
    ];
    for (edge, _, control) in edges.into_iter().filter(|(_, exists, _)| *exists) {
        let divider = Part::Divider {
            area: area.into(),
            is_vertical: edge == "left",
            control: control.map(Into::into),
        };
        sheet.add(format!("{edge}-{id}"), divider);
    }
}
