//! The bars around the windows: the tabs, the toolbar, the launcher and the status.

use apex_config::actions::Place;
use apex_config::icons;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::bundled_tools;
use apex_replica::model::decoration::Severity;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::roles;
use apex_replica::sort::Sort;

use super::buttons::Offers;
use crate::app::screen::hotspots::{self, Hotspot};
use crate::app::screen::sheet::Sheet;
use crate::app::table::Row;
use crate::app::tools::segments;
use crate::app::windows::media;
use crate::app::windows::panel::running_commands;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::geometry::names;
use crate::app::workspace::kind::WindowKind;
use crate::browser::parts::{Button, Part};
use crate::input::Action;
use crate::input::control::{Command, Control};
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};
use crate::view::file_row::{self, Segment, UNSAVED};
use crate::view::{Frame, Status};

/// The message of the status bar.
#[derive(Debug)]
pub(crate) struct Message<'a> {
    pub(crate) status: &'a Status,
    /// Whether it may cover the windows to be shown in full.
    pub(crate) is_whole: bool,
    /// The steps that it suggests.
    pub(crate) buttons: Vec<Button>,
}

pub(crate) fn describe(
    offers: Offers<'_>,
    sheet: &mut Sheet<'_>,
    frame: &Frame,
    message: Message<'_>,
) {
    let ws = offers.ws;
    // Most sessions have bars, so the page keeps their room until it knows.
    let has_bars = ws.geometry.options.has_status_row || !ws.session.is_attached();
    let colours = colours(sheet);
    let has_launcher = has_bars && !(ws.session.is_attached() && ws.session.is_viewer());
    sheet.add(
        "frame",
        Part::Frame {
            colours,
            has_bars,
            has_launcher,
        },
    );
    if !has_bars {
        return;
    }
    if !frame.file_row.is_empty() {
        top(offers, sheet, &frame.file_row);
    }
    sheet.add_bar("launcher", None, "Views", launcher(offers));
    status(offers, sheet, &frame.status_row, message);
}

fn colours(sheet: &mut Sheet<'_>) -> Vec<(&'static str, usize)> {
    let tag = Role::plain(Surface::Tag);
    let over = |role, name| sheet.grid.looks.over(role, name);
    let roles = [
        ("bar", tag),
        ("accent", Role::plain(Surface::Status)),
        ("alarm", Role::plain(Surface::Alarm)),
        ("error", over(tag, Severity::Error.name())),
        ("warning", over(tag, Severity::Warning.name())),
        ("popup", sheet.role(&["ui.popup"])),
        ("dim", sheet.role(&["ui.popup", "ui.popup.dim"])),
        ("selected", sheet.role(&["ui.popup", "ui.popup.selected"])),
        ("question", sheet.role(&["ui.question"])),
    ];
    roles.map(|(name, role)| (name, sheet.style(role))).into()
}

fn top(offers: Offers<'_>, sheet: &mut Sheet<'_>, row: &[Segment]) {
    let ws = offers.ws;
    let action = |label: &str, name| match offers.can_act {
        true => Button::new(label, Control::run(Command::action(name))),
        false => Button::plain(label),
    };
    let mut start = Vec::new();
    if offers.can_act {
        let key = offers.bindings.menu_key(ws).unwrap_or_default();
        start.push(
            action("Menu", Action::MENU.0)
                .only_icon("menu")
                .with_key(key),
        );
    }
    let (mut tabs, mut toolbar) = (Vec::new(), Vec::new());
    for segment in row {
        match segment.part {
            file_row::Part::Project => {
                let name = segment.text.trim();
                start.push(action(&format!("Project {name}"), "projects").with_text(name));
            }
            file_row::Part::More if toolbar.is_empty() => {
                let all = Control::run(Command::Line("Windows".into()));
                toolbar.push(Button::new("All open files", all).only_icon("ellipsis"));
            }
            _ => tabs.extend(file_tab(offers, segment)),
        }
    }
    tabs.extend(covered_panels(ws));
    if offers.can_act && media::has_markdown(ws) {
        let preview = Control::run(Command::Line("Preview".into()));
        toolbar.push(Button::new("Preview", preview).only_icon("open-preview"));
    }
    let rows = offers
        .listed_in(Place::Toolbar)
        .filter(|row| row.applies(ws));
    toolbar.extend(rows.filter_map(|row| offers.button_with_key(row)));
    // A viewer has no menu.
    if ws.session.is_viewer() {
        let log_out = Control::run(Command::action("log-out"));
        toolbar.push(Button::new("Log out…", log_out).only_icon("sign-out"));
    }
    sheet.add_bar("project", None, "Project", start);
    let bar = Part::Bar {
        area: None,
        label: "Open files",
        are_tabs: true,
        buttons: tabs,
    };
    sheet.add("tabs", bar);
    sheet.add_bar("toolbar", None, "Commands", toolbar);
}

/// Returns the tab for a window in the top row or in a title.
pub(super) fn tab(segment: &Segment) -> Option<Button> {
    let file_row::Part::Window {
        window, is_focused, ..
    } = segment.part
    else {
        return None;
    };
    let text = segment.text.trim();
    let unsaved = text.strip_suffix(UNSAVED);
    Some(Button {
        is_current: is_focused,
        is_modified: unsaved.is_some(),
        ..Button::new(unsaved.unwrap_or(text), Control::Tab(window))
    })
}

fn file_tab(offers: Offers<'_>, segment: &Segment) -> Option<Button> {
    let file_row::Part::Window {
        window, is_visible, ..
    } = segment.part
    else {
        return None;
    };
    let ws = offers.ws;
    let icon = match ws.kind(ViewId::Body(window)) {
        _ if ws.state().is_side(window) => "diff",
        WindowKind::Terminal => "terminal",
        _ => match ws.buffer(ViewId::Body(window)) {
            Some(file) if file.kind() == BufferKind::File => icons::of_file(file.name()),
            _ => "",
        },
    };
    let tab = tab(segment)?.with_icon(icon);
    // While a panel has the focus, the file that it acts on stays in front.
    let is_in_panel = ws
        .focused_window()
        .is_none_or(|focus| !ws.geometry.panes.shown.in_pane(focus) && !ws.state().is_side(focus));
    Some(Button {
        is_current: tab.is_current || is_in_panel && is_visible,
        can_close: offers.can_act,
        ..tab
    })
}

/// Returns a tab for each panel that a phone would show beside the focused window, if it had room.
fn covered_panels(ws: &Workspace) -> Vec<Button> {
    let shown = &ws.geometry.panes.shown;
    let docked = shown.docks.panels.iter().map(|docked| docked.window);
    let windows = docked.chain(shown.panel).filter(|_| ws.geometry.is_phone());
    let tab = |window: WindowId| {
        let name = || Some(last_component(ws.buffer(ViewId::Body(window))?.name()).into());
        let is_group = shown
            .docks
            .side_of(window)
            .is_some_and(|side| shown.docks.at(side).count() > 1);
        let own = names::own_title(ws.state(), window).filter(|_| is_group);
        let title = own
            .or_else(|| names::title(ws.state(), window))
            .or_else(name)?;
        Some(Button {
            is_current: ws.geometry.visible.window(window).is_some(),
            ..Button::new(&title, Control::Tab(window))
        })
    };
    windows.filter_map(tab).collect()
}

fn launcher(offers: Offers<'_>) -> Vec<Button> {
    let ws = offers.ws;
    let applies = |row: &Row| row.applies(ws);
    let has_use = |row: &&Row| match row.path() {
        Some(path) if row.name().is_empty() => offers
            .bindings
            .table(ws)
            .menu(path, &applies)
            .next()
            .is_some(),
        _ => applies(row),
    };
    let mut rows = Vec::from_iter(offers.listed_in(Place::Launcher).filter(has_use));
    // The views of roles come first. The others follow in the order of the table.
    rows.order_by_cached_key(|row| {
        let of_tool = || {
            let roles = roles::profile(ws.state().meta(), &row.tool).roles;
            roles.into_iter().map(|(role, _)| role).min()
        };
        let of_name = || Some(bundled_tools::named(&row.tool)?.roles[0]);
        let role = ToolRole::of_command(row.name())
            .or_else(of_tool)
            .or_else(of_name);
        (role.is_none(), role)
    });
    let is_shown = |tool: &str| {
        let docks = ws.geometry.visible_bodies();
        let mut docks = docks.filter_map(|view| ws.state().any_dock_of(view));
        !tool.is_empty() && docks.any(|dock| dock.tool == tool)
    };
    let button = |row: &Row| {
        // Files are chosen in a picker, so a panel of the same tool belongs to another button.
        let is_picker = ToolRole::of_command(row.name()) == Some(ToolRole::Files);
        Some(Button {
            is_current: is_shown(&row.tool) && !is_picker,
            ..offers.button_with_key(row)?
        })
    };
    rows.into_iter().filter_map(button).collect()
}

fn status(offers: Offers<'_>, sheet: &mut Sheet<'_>, row: &[Segment], message: Message<'_>) {
    let is_message = |segment: &Segment| matches!(segment.part, file_row::Part::Message { .. });
    let (before, after) = row.split_at(row.iter().position(is_message).unwrap_or(0));
    let items = |segments: &[Segment]| {
        Vec::from_iter(segments.iter().filter_map(|it| status_item(offers, it)))
    };
    sheet.add_bar("states", None, "States", items(before));
    let text = Part::Message {
        text: spelled(&message.status.text),
        is_alarm: message.status.is_alarm,
        is_whole: message.is_whole,
    };
    sheet.add("status-message", text);
    sheet.add_bar("steps", None, "Next steps", message.buttons);

    let running = if offers.can_act {
        running_commands(offers.ws)
    } else {
        String::new()
    };
    let stops = running.split_whitespace().map(last_component).map(|name| {
        let kill = Control::run(Command::Line(format!("Kill {name}")));
        Button::new(&format!("Stop {name}"), kill).only_icon("debug-stop")
    });
    let end = stops.chain(items(after));
    sheet.add_bar("position", None, "Status", end.collect());
}

fn status_item(offers: Offers<'_>, segment: &Segment) -> Option<Button> {
    let (ws, text) = (offers.ws, segment.text.trim());
    let item = match segment.part {
        file_row::Part::Tool(tool) => Button::plain(&segments::nearest(ws, tool)?.text),
        file_row::Part::Count(severity) => {
            let count = text.trim_start_matches(|c: char| !c.is_ascii_digit());
            let label = format!("{}s: {count}", severity.name());
            Button::plain(&label)
                .with_text(count)
                .with_icon(severity.name())
        }
        file_row::Part::MenuKey if !offers.can_act || ws.geometry.is_phone() => return None,
        file_row::Part::Message { .. } => return None,
        _ if text.is_empty() => return None,
        _ => Button::plain(text),
    };
    let command = match hotspots::of_part(ws, segment.part) {
        Hotspot::Input(input) => Command::of(&offers.bindings.keymap, &input),
        Hotspot::Tool { tool, line, .. } => Some(Command::Tool(tool, line)),
        _ => None,
    };
    let control = command.filter(|_| offers.can_act).map(Control::run);
    Some(Button {
        control: control.map(Into::into),
        is_current: segment.part == file_row::Part::Mode,
        ..item
    })
}
