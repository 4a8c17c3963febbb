//! The rows of tools' panels: keys and clicks on them, and keeping the current one in view.
//!
//! Moving and selecting are local. Everything else runs one of the tool's commands.

use std::collections::BTreeMap;

use apex_replica::ids::{Version, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::panel::{self, Check, Expander, INDENT_WIDTH};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::text::{Span, Text};

use super::row_focus::RowFocus;
use super::row_marks;
use crate::app::failure::{Result, miss};
use crate::app::intent::{Intent, Outcome};
use crate::app::part::Part;
use crate::app::windows::panes;
use crate::app::windows::scroll::{Reveal, reveal, scroll_page};
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::app::workspace::kind::WindowKind;
use crate::input::{Button, Edit, Motion, Mouse, MouseKind};
use crate::layout::Target;

const GONE: &str = "the row that you clicked is gone";

#[derive(Debug, Default)]
pub(crate) struct Rows {
    /// The click that acts when its button is released.
    pressed: Option<Click>,
    pub(crate) focus: RowFocus,
    /// The visible panels at the last update.
    shown: BTreeMap<ViewId, Shown>,
    /// The panel whose follow command has yet to run for its current row.
    pub(crate) moved: Option<ViewId>,
    /// The panel that the user steps through, and the start of its current row.
    followed: Option<(ViewId, Anchor<u64>)>,
}

/// A press on a row. It may be held while the rows change, so its target is found on arrival.
#[derive(Debug)]
pub(crate) struct Click {
    /// The row of the screen.
    y: u16,
    view: ViewId,
    /// The row's first character, which exists as long as the row does.
    row: Anchor<Span>,
    aim: Aim,
}

/// The purpose of a click on a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aim {
    Activate,
    /// It is on the expander.
    Toggle,
    /// It is on the check box.
    Check,
    /// It adds the row to the selected ones, or takes it out.
    Mark,
    /// It selects all rows up to this one.
    Extend,
}

#[derive(Debug)]
struct Shown {
    version: Version,
    /// The dot if it has followed its row. Anywhere else, the tool or a search has moved it.
    dot: Anchor<u64>,
    is_current_visible: bool,
}

impl Rows {
    /// Notes whether the user has gone to another row, in a panel or from its comparison.
    fn watch_row(&mut self, ws: &Workspace) {
        let last = self.followed.take();
        let focus = ws.command_view();
        let open = ws
            .comparisons
            .shown()
            .filter(|it| it.views().contains(&focus));
        let view = open
            .and_then(|it| it.list(ws.state()))
            .map_or(focus, ViewId::Body);
        self.moved.take_if(|it| *it != view);
        let Some((text, row)) = follow_command(ws, view).and_then(|_| current(ws, view)) else {
            return;
        };
        // A click changes the row together with the focus.
        let last = last
            .as_ref()
            .filter(|it| it.0 == view)
            .map(|it| &it.1)
            .or(self.shown.get(&view).map(|it| &it.dot));
        if last.is_some_and(|at| panel::row_at(text, at.get(ws.node())) != Some(row)) {
            self.moved = Some(view);
        }
        self.followed = ws
            .anchor(view, panel::cursor(text, row), Gravity::Left)
            .map(|at| (view, at));
    }

    pub(crate) fn take_follow_command(&mut self, ws: &Workspace) -> Option<Intent> {
        let view = self.moved.take_if(|_| !ws.session.is_offline())?;
        let line = follow_command(ws, view).filter(|_| ws.session.client.can_lead())?;
        Some(Intent::tool(ws, view, ws.state().dock_of(view)?.tool, line))
    }

    /// Takes a press in a terminal.
    pub(crate) fn click(
        &mut self,
        ws: &mut Workspace,
        click: Click,
        mouse: Mouse,
    ) -> Result<Option<Intent>> {
        self.pressed = None;
        let (view, aim) = (click.view, click.aim);
        let Some(row) = click.row(ws) else {
            ws.info(GONE);
            return Ok(None);
        };

        let is_other_button = mouse.kind != MouseKind::Down(Button::First);
        let may_begin_drag = aim == Aim::Activate
            && can_drag(ws, view)
            && row_marks::is_among_several(ws, view, row);
        if is_other_button || may_begin_drag {
            select(ws, view, row);
            return Ok(None);
        }

        if aim == Aim::Activate {
            ws.double_clicks.claim(Receiver::Row);
        }

        // If a press expanded a branch or showed a file, it would change the targets of a drag.
        let may_expand = matches!(aim, Aim::Activate | Aim::Toggle) && is_branch(ws, view, row);
        let may_show = aim == Aim::Activate && !ws.session.is_acme();
        if (may_expand || may_show) && can_drag(ws, view) {
            self.pressed = Some(click);
            row_marks::clear(ws);
            select(ws, view, row);
            return Ok(None);
        }
        self.act(ws, view, row, aim)
    }

    /// Takes a release of the first button, which completes a click unless it has left its row.
    pub(crate) fn release(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<Option<Intent>> {
        let pointed = ws.geometry.target(mouse.x, mouse.y);
        match self.pressed.take() {
            Some(click) if click.y == mouse.y && pointed == Target::Text(click.view) => {
                match click.row(ws) {
                    Some(row) => self.act(ws, click.view, row, click.aim),
                    None => miss(GONE),
                }
            }
            _ => Ok(None),
        }
    }

    /// Does what a click on a row asks for.
    pub(crate) fn act(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        row: u64,
        aim: Aim,
    ) -> Result<Option<Intent>> {
        let selects_several = row_marks::is_supported(ws, view);
        match aim {
            Aim::Mark if selects_several => {
                let current = row_marks::toggle(ws, view, row)?;
                select(ws, view, current);
                return Ok(None);
            }
            Aim::Extend if selects_several => {
                row_marks::extend_to(ws, view, row)?;
                select(ws, view, row);
                return Ok(None);
            }
            _ => {}
        }

        row_marks::clear(ws);
        select(ws, view, row);
        if ws.session.is_viewer() {
            return Ok(None);
        }
        self.focus.on_click(ws, view);
        Ok(run(ws, view, aim))
    }

    /// Acts on a row that was dropped on a pane, which then gets the file that it shows.
    pub(crate) fn open_in_pane(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        row: u64,
        pane: WindowId,
    ) -> Option<Intent> {
        ws.set_focus(ViewId::Body(pane));
        ws.arrange();

        row_marks::clear(ws);
        select(ws, view, row);
        self.focus.on_drop(pane);
        run(ws, view, Aim::Activate)
    }
}

impl Part for Rows {
    /// Scrolls the visible panels after their rows, current row or size have changed.
    fn settle(&mut self, ws: &mut Workspace) {
        row_marks::settle(ws);
        self.focus.settle(ws);
        self.watch_row(ws);
        let views = ws.geometry.visible_bodies();
        let panels = views.filter(|view| ws.kind(*view) == WindowKind::List);
        // Scrolling would stop a watcher from following the leader.
        let own = panels.filter(|view| ws.leads_text(*view) || ws.is_local(*view));
        let views: Vec<_> = own.collect();
        let before = std::mem::take(&mut self.shown);
        for view in views {
            let shown = follow(ws, view, before.get(&view));
            self.shown.extend(shown.map(|shown| (view, shown)));
        }
    }
}

impl Click {
    pub(crate) fn at(ws: &Workspace, mouse: Mouse) -> Option<Self> {
        let Mouse { x, y, .. } = mouse;
        let Target::Text(view) = ws.geometry.target(x, y) else {
            return None;
        };
        let dock = ws.state().dock_of(view)?;
        let ((_, buffer, shown), area) = ws.text(view).zip(ws.geometry.text_area(view))?;
        let text = buffer.text();
        let row = text.line_of(shown.origin) + u64::from(y.checked_sub(area.y)?);
        let start = (row < panel::row_count(text)).then(|| text.line_start(row))?;
        let column = ws.flow(view)?.0.left + u64::from(x.saturating_sub(area.x));
        let (expander, end) = panel::outline(text, row);

        let expander_cells = end.saturating_sub(INDENT_WIDTH)..end;
        let box_cells = end..end + Check::WIDTH - 1;
        let aim = if mouse.is_marked && dock.selects_several {
            Aim::Mark
        } else if mouse.is_shifted && dock.selects_several {
            Aim::Extend
        } else if expander != Expander::Leaf && expander_cells.contains(&column) {
            Aim::Toggle
        } else if Check::of(dock, text, row).is_some() && box_cells.contains(&column) {
            Aim::Check
        } else {
            Aim::Activate
        };

        Some(Self {
            y,
            view,
            row: ws.anchor(view, Span::new(start, start + 1), Gravity::Inward)?,
            aim,
        })
    }

    pub(crate) const fn view(&self) -> ViewId {
        self.view
    }

    /// Returns the present index of its row, if that remains.
    pub(crate) fn row(&self, ws: &Workspace) -> Option<u64> {
        let at = self.row.exact(ws.node()).filter(|at| !at.is_empty())?;
        panel::row_at(text(ws, self.view)?, at.q0)
    }
}

pub(crate) fn is_branch(ws: &Workspace, view: ViewId, row: u64) -> bool {
    text(ws, view).is_some_and(|text| panel::outline(text, row).0 != Expander::Leaf)
}

pub(crate) fn can_drag(ws: &Workspace, view: ViewId) -> bool {
    let dock = ws.state().dock_of(view);
    dock.is_some_and(|dock| !dock.on_drop.is_empty()) && !ws.session.is_viewer()
}

/// Returns the name under which a page reports the rows that it shows of a panel.
pub(crate) fn list_name(window: WindowId) -> String {
    format!("rows-{window}")
}

/// Returns the part of a row after its indentation and its expander.
pub(crate) fn own_text(text: &Text, row: u64) -> Span {
    let line = text.line_content(text.line_start(row));
    let start = (line.q0 + panel::outline(text, row).1).min(line.q1);
    let is_padded = text.char_at(start) == Some('\u{a0}');
    Span::new(start + u64::from(is_padded), line.q1)
}

/// Returns the same without the row's check box.
pub(crate) fn label(ws: &Workspace, view: ViewId, row: u64) -> Option<Span> {
    let (dock, text) = ws.state().dock_of(view).zip(text(ws, view))?;
    let own = own_text(text, row);
    let skipped = Check::of(dock, text, row).map_or(0, |_| Check::WIDTH);
    Some(Span::new(own.q0 + skipped, own.q1))
}

/// Returns the index of the row that started at a position in an earlier version, if it remains.
pub(crate) fn find(ws: &Workspace, view: ViewId, version: Version, start: u64) -> Result<u64> {
    let found = ws.text(view).and_then(|(id, buffer, _)| {
        let revision = ws.node().revision(id).with_version(version);
        let first = Anchor::new(revision, Span::new(start, start + 1), Gravity::Inward);
        let at = first.exact(ws.node()).filter(|at| !at.is_empty())?;
        panel::row_at(buffer.text(), at.q0)
    });
    found.map_or_else(|| miss(GONE), Ok)
}

/// Gives a panel the focus, and makes a row the current one.
pub(crate) fn select(ws: &mut Workspace, view: ViewId, row: u64) {
    ws.set_focus(view);
    go_to(ws, view, row, Reveal::Near);
}

/// Handles an edit in a panel.
pub(crate) fn on_edit(
    ws: &mut Workspace,
    view: ViewId,
    edit: Edit,
) -> Result<Outcome<(ViewId, Edit)>> {
    let expander = current(ws, view).map(|(text, row)| panel::outline(text, row).0);
    let is_branch = expander.is_some_and(|it| it != Expander::Leaf);
    let selects_several = row_marks::is_supported(ws, view);

    Ok(Outcome::Used(match edit {
        Edit::Newline => run(ws, view, Aim::Activate),
        Edit::Type(typed) if typed == " " && has_check(ws, view) => run(ws, view, Aim::Check),
        Edit::Type(typed) if typed == " " && is_branch => run(ws, view, Aim::Toggle),
        Edit::Move(Motion::Right) if expander == Some(Expander::Collapsed) => {
            run(ws, view, Aim::Toggle)
        }
        Edit::Move(Motion::Left) if expander == Some(Expander::Expanded) => {
            run(ws, view, Aim::Toggle)
        }
        Edit::Extend(motion) if selects_several => {
            if let Some(row) = destination(ws, view, motion) {
                row_marks::extend_to(ws, view, row)?;
                step(ws, view, motion);
            }
            None
        }
        Edit::Move(motion) | Edit::Extend(motion) => {
            row_marks::clear(ws);
            step(ws, view, motion);
            None
        }
        Edit::SelectAll if selects_several => {
            let count = text(ws, view).map_or(0, panel::row_count);
            row_marks::set(ws, view, &Vec::from_iter(0..count))?;
            None
        }
        Edit::Escape if row_marks::selected(ws, view).len() > 1 => {
            row_marks::clear(ws);
            None
        }
        Edit::Tab if ws.has_panes() => {
            panes::next_panel(ws)?;
            None
        }
        Edit::Escape => escape(ws)?,
        Edit::Copy | Edit::CopyOrLine { cuts: false } => return Ok(Outcome::Left((view, edit))),
        edit => {
            if edit.changes_text() {
                ws.require_writable(view)?;
            }
            None
        }
    }))
}

fn step(ws: &mut Workspace, view: ViewId, motion: Motion) -> Option<()> {
    let row = destination(ws, view, motion)?;
    if matches!(motion, Motion::PageUp | Motion::PageDown) {
        scroll_page(ws, view, motion == Motion::PageDown);
    }
    go_to(ws, view, row, Reveal::Cursor);
    Some(())
}

fn destination(ws: &Workspace, view: ViewId, motion: Motion) -> Option<u64> {
    let (text, row) = current(ws, view)?;
    let last = panel::row_count(text) - 1;
    let shown = ws.geometry.shown_row_count(&list_name(view.window()?));
    let height = shown.unwrap_or(ws.geometry.text_area(view)?.height);
    let page = u64::from(height.saturating_sub(1).max(1));
    let target = match motion {
        Motion::Up => row.saturating_sub(1),
        Motion::Down => row + 1,
        Motion::PageUp => row.saturating_sub(page),
        Motion::PageDown => row + page,
        Motion::LineStart | Motion::Start => 0,
        Motion::LineEnd | Motion::End => last,
        Motion::Left | Motion::WordLeft => panel::parent(text, row).unwrap_or(row),
        Motion::Right | Motion::WordRight => {
            let is_expanded = panel::outline(text, row).0 == Expander::Expanded;
            row + u64::from(is_expanded && panel::is_deeper(text, row + 1, row))
        }
    };
    Some(target.min(last))
}

/// Goes to the next or previous row that is not a heading, if there is one. A heading has an
/// expander and no check box. The rows that are indented below another row are details of it.
pub(crate) fn step_to_leaf(ws: &mut Workspace, view: ViewId, is_forward: bool) -> Option<()> {
    let (text, row) = current(ws, view)?;
    let dock = ws.state().dock_of(view)?;
    let is_leaf = |row: &u64| {
        panel::outline(text, *row).0 == Expander::Leaf || Check::of(dock, text, *row).is_some()
    };
    let owner = |row: u64| {
        let above = (0..row).rfind(|other| panel::is_deeper(text, row, *other));
        above.filter(is_leaf).unwrap_or(row)
    };
    let row = owner(row);
    let next = if is_forward {
        let is_detail = |other: &u64| is_leaf(&row) && panel::is_deeper(text, *other, row);
        (row + 1..panel::row_count(text))
            .skip_while(is_detail)
            .find(is_leaf)
    } else {
        (0..row).rfind(is_leaf).map(owner)
    };
    go_to(ws, view, next?, Reveal::Cursor);
    Some(())
}

fn follow_command(ws: &Workspace, view: ViewId) -> Option<&str> {
    ws.state().follow_command(ws.state().buffer_of(view)?)
}

fn go_to(ws: &mut Workspace, view: ViewId, row: u64, how: Reveal) {
    if let Some(q) = text(ws, view).map(|text| panel::cursor(text, row)) {
        ws.set_dot(view, Span::at(q));
        reveal(ws, view, q, how);
    }
}

/// Returns the panel's command for the current row. Without one for this aim, another stands in.
fn run(ws: &Workspace, view: ViewId, aim: Aim) -> Option<Intent> {
    let (dock, (text, row)) = ws.state().dock_of(view).zip(current(ws, view))?;
    let is_branch = panel::outline(text, row).0 != Expander::Leaf;
    let toggle = if is_branch { dock.toggle } else { "" };
    let check = if has_check(ws, view) {
        dock.on_check
    } else {
        ""
    };

    let lines = match aim {
        Aim::Check => [check, dock.activate, toggle],
        Aim::Toggle => [toggle, dock.activate, check],
        Aim::Activate | Aim::Mark | Aim::Extend => [dock.activate, toggle, check],
    };
    let line = lines.into_iter().find(|line| !line.is_empty())?;
    Some(Intent::tool(ws, view, dock.tool, line))
}

fn has_check(ws: &Workspace, view: ViewId) -> bool {
    let found = ws.state().dock_of(view).zip(current(ws, view));
    found.is_some_and(|(dock, (text, row))| Check::of(dock, text, row).is_some())
}

/// Returns the focused panel, for an action that needs one.
pub(crate) fn focused_list(ws: &Workspace) -> Result<ViewId> {
    match ws.focused_body() {
        Some(view) if ws.kind(view) == WindowKind::List => Ok(view),
        _ => miss("this is not a list; go to a panel first"),
    }
}

/// Leaves a panel. If no text is open, returns the intent that opens the project's listing, through
/// which the first screen takes the focus.
fn escape(ws: &mut Workspace) -> Result<Option<Intent>> {
    let result = leave(ws);
    let has_first_screen = ws.geometry.options.has_status_row && !ws.session.is_viewer();
    match ws.own_project() {
        Some(root) if result.is_err() && has_first_screen => {
            Ok(Some(Intent::open(root.to_string(), String::new())))
        }
        _ => result.map(|()| None),
    }
}

/// Returns the focus to the text that had it last.
pub(crate) fn leave(ws: &mut Workspace) -> Result {
    let is_text = |window| {
        let view = ViewId::Body(window);
        ws.text(view).is_some() && !ws.kind(view).is_docked()
    };
    let window = if ws.has_panes() {
        let side = ws.comparisons.pair().map(|it| it.windows[it.side]);
        ws.geometry
            .panes
            .active()
            .or(side)
            .or(ws.geometry.panes.shown.panel)
    } else {
        let mut all = ws.geometry.visible_windows();
        ws.recent
            .find(is_text)
            .or_else(|| all.find(|id| is_text(*id)))
    };
    match window {
        Some(window) => ws.set_focus(ViewId::Body(window)),
        None => return miss("no file is open"),
    }
    Ok(())
}

/// Keeps the current row in view unless the user has scrolled away, and the last page full.
fn follow(ws: &mut Workspace, view: ViewId, before: Option<&Shown>) -> Option<Shown> {
    let height = u64::from(ws.geometry.text_area(view)?.height);
    let (_, buffer, shown) = ws.text(view)?;
    let version = buffer.version();
    let (text, row) = current(ws, view)?;
    let must_reveal = before.is_none_or(|before| {
        panel::row_at(text, before.dot.get(ws.node())) != Some(row)
            || before.is_current_visible && before.version != version
    });
    let last_page = panel::row_count(text).saturating_sub(height);
    let mut first = text.line_of(shown.origin).min(last_page);
    if must_reveal && !(first..first + height).contains(&row) {
        let nearest = first.max((row + 1).saturating_sub(height)).min(row);
        let centred = row.saturating_sub(height / 2).min(last_page);
        let is_near = nearest.abs_diff(first) < height / 2;
        first = if is_near { nearest } else { centred };
    }
    let origin = text.line_start(first);
    let dot = panel::cursor(text, row);
    ws.set_origin(view, origin);
    Some(Shown {
        version,
        dot: ws.anchor(view, dot, Gravity::Left)?,
        is_current_visible: (first..first + height).contains(&row),
    })
}

fn text(ws: &Workspace, view: ViewId) -> Option<&Text> {
    ws.buffer(view).map(Buffer::text)
}

fn current(ws: &Workspace, view: ViewId) -> Option<(&Text, u64)> {
    let text = text(ws, view)?;
    Some((text, panel::row_at(text, ws.dot(view).q0)?))
}
