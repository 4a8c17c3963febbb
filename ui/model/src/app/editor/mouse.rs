//! acme's mouse gestures: selections, sweeps, chords, scroll bars and layout boxes.

use apex_commands::exec::Invocation;
use apex_commands::exec::search::{swept, word_at};
use apex_editing::cursors::{self, Corner};
use apex_editing::enclosed::double_click;
use apex_editing::lines;
use apex_replica::ids::{ColumnId, Millis, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::Kind;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel::Side;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

use super::clipboard;
use crate::app::failure::{Failure, Result, miss};
use crate::app::intent::{self, Intent};
use crate::app::workspace::double_clicks::DOUBLE_CLICK_MS;
use crate::app::workspace::kind::WindowKind;

use crate::app::part::Part;
use crate::app::tools::{definition_command, route};
use crate::app::windows::scroll::{
    Reveal, is_below, reveal, scroll_rows, scroll_to_part, sideways,
};
use crate::app::windows::{self, columns, panes};
use crate::app::workspace::Workspace;
use crate::input::{Button, Edit, Mouse, MouseKind};
use crate::layout::Target;
use crate::layout::wrap::Wrap;
use crate::theme::Mark;
use crate::view::Sweep;

/// The delay and interval of scrolling while a button is held, as in acme.
const REPEAT_DELAY_MS: u64 = 200;
const REPEAT_INTERVAL_MS: u64 = 80;
/// The columns that a drag at the side of a view scrolls at a time.
const DRAG_COLUMNS: i64 = 4;

#[derive(Debug, Default)]
pub(crate) struct Pointer {
    /// The button that started the current gesture, and the gesture.
    held: Option<(Button, Gesture)>,
    repeat: Option<(Millis, Repeat)>,
    last_click: Option<Click>,
    last_look: Option<Look>,
    /// The screen row of the press, until the pointer has left it.
    first_row: Option<u16>,
    /// Whether the latest gesture began as a Ctrl-click that does not execute.
    is_ctrl_click: bool,
    /// Whether the third button stands for the first with Alt.
    is_alt_click: bool,
}

#[derive(Debug)]
enum Gesture {
    Select {
        view: ViewId,
        anchor: Span,
        takes_lines: bool,
        chord: Chord,
    },
    Sweep {
        view: ViewId,
        from: u64,
        to: u64,
        argument: Option<String>,
    },
    /// Ctrl and Alt were held. A click adds a cursor, and dragging selects a block.
    Block {
        view: ViewId,
        anchor: Corner,
    },
    DragThumb(ViewId),
    DragWindow {
        window: WindowId,
        from: (u16, u16),
    },
    DragColumn {
        column: ColumnId,
        from: u16,
    },
    /// The edge of the panels at a side. It is a scroll bar too, which a plain click scrolls.
    DragEdge {
        side: Side,
        scroll: Option<(ViewId, i64)>,
    },
    /// Dragging and releasing do nothing.
    Inert,
}

#[derive(Clone, Copy, Debug)]
enum Chord {
    None,
    Cut,
    Pasted,
    Finished,
}

#[derive(Clone, Copy, Debug)]
enum Repeat {
    Drag(u16, u16),
    Scroll(ViewId, i64),
}

#[derive(Debug)]
struct Click {
    view: ViewId,
    cell: (u16, u16),
    at: u64,
    time: Millis,
    /// 2 for a double click, and 3 for a triple one.
    count: u8,
    selected: Span,
}

/// A lookup in a body. acme moves the pointer to the match, so that another click finds the next.
/// A terminal cannot, so a click in the same cell continues from the match instead.
#[derive(Debug)]
struct Look {
    view: ViewId,
    cell: (u16, u16),
    text: String,
    /// The selection that the search started from.
    from: Span,
}

impl Pointer {
    pub(crate) const fn is_idle(&self) -> bool {
        self.held.is_none()
    }

    /// Returns the B2 or B3 sweep to highlight.
    pub(crate) fn sweep(&self) -> Option<Sweep> {
        let Some((button, Gesture::Sweep { view, from, to, .. })) = self.held else {
            return None;
        };
        let mark = if button == Button::Third {
            Mark::Looking
        } else {
            Mark::Executing
        };
        Some(Sweep {
            view,
            at: Span::new(from.min(to), from.max(to)),
            mark,
        })
    }

    /// Forgets the last lookup after a command, which may have changed what its text names.
    pub(crate) fn on_command(&mut self, invocation: &Invocation) {
        if matches!(
            invocation,
            Invocation::Command { .. } | Invocation::Execute { .. }
        ) {
            self.last_look = None;
        }
    }

    /// Continues scrolling while a button is held.
    pub(crate) fn tick(&mut self, ws: &mut Workspace) {
        match self.repeat.take_if(|(due, _)| *due <= ws.now) {
            Some((_, Repeat::Drag(x, y))) => self.drag(ws, x, y),
            Some((_, repeat @ Repeat::Scroll(view, rows))) => {
                scroll_rows(ws, view, rows);
                self.repeat = Some((ws.now.after(REPEAT_INTERVAL_MS), repeat));
            }
            None => {}
        }
    }

    /// Front ends report Ctrl-click as the second button. In the standard preset, this turns it
    /// back into the first, in a body and on the row of files.
    pub(crate) fn resolve_ctrl_click(&mut self, ws: &Workspace, mouse: Mouse) -> Mouse {
        if mouse.is_press() && (self.is_idle() || self.is_ctrl_click) {
            let target = ws.geometry.target(mouse.x, mouse.y);
            let is_on_files = mouse.y == 0 && ws.geometry.top_view().is_none();
            self.held = None;
            self.is_ctrl_click = mouse.kind == MouseKind::Down(Button::Second)
                && mouse.is_marked
                && !ws.session.is_acme()
                && (is_on_files || matches!(target, Target::Text(ViewId::Body(_))));
        }
        let kind = match mouse.kind {
            MouseKind::Down(Button::Second) if self.is_ctrl_click => {
                self.last_click = None;
                MouseKind::Down(Button::First)
            }
            MouseKind::Up(Button::Second) if self.is_ctrl_click => MouseKind::Up(Button::First),
            _ => return mouse,
        };
        Mouse {
            kind,
            is_marked: false,
            ..mouse
        }
    }

    /// Makes Alt-click in a file add a cursor, except with the acme preset. As Look, it would
    /// select another occurrence of the word, for the next key to replace.
    pub(crate) fn resolve_alt_click(&mut self, ws: &Workspace, mouse: Mouse) -> Mouse {
        if mouse.is_press() {
            let is_in_file = match ws.geometry.target(mouse.x, mouse.y) {
                Target::Text(view) => ws.buffer(view).map(Buffer::kind) == Some(BufferKind::File),
                _ => false,
            };
            self.is_alt_click = mouse.kind == MouseKind::Down(Button::Third)
                && mouse.is_marked
                && is_in_file
                && self.is_idle()
                && !ws.session.is_acme();
        }
        let kind = match mouse.kind {
            MouseKind::Down(Button::Third) if self.is_alt_click => MouseKind::Down(Button::First),
            MouseKind::Up(Button::Third) if self.is_alt_click => MouseKind::Up(Button::First),
            kind => kind,
        };
        Mouse { kind, ..mouse }
    }

    pub(crate) fn handle(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<Option<Intent>> {
        let result = self.step(ws, mouse);
        ws.outlines.sweep = self.sweep().map(|it| (it.view, it.at));
        result
    }

    fn step(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<Option<Intent>> {
        let Mouse { x, y, kind, .. } = mouse;
        let held = self.held.as_ref().map(|(button, _)| *button);
        self.repeat = None;
        if matches!(kind, MouseKind::Wheel(_) | MouseKind::Down(Button::First)) {
            self.last_look = None;
        }
        match kind {
            MouseKind::Wheel(rows) => {
                self.last_click = None;
                wheel(ws, mouse, rows);
            }
            MouseKind::Drag => self.drag(ws, x, y),
            MouseKind::Up(button) if held == Some(button) => return self.release(ws, mouse),
            MouseKind::Up(_) => {}
            // A second press of the held button means that its release was not reported.
            MouseKind::Down(button) if held.is_none_or(|held| held == button) => {
                self.first_row = Some(y);
                self.held = Some((button, self.press(ws, button, mouse)));
            }
            MouseKind::Down(button) => return Ok(self.chord(ws, button)),
        }
        Ok(None)
    }

    fn press(&mut self, ws: &mut Workspace, button: Button, mouse: Mouse) -> Gesture {
        let Mouse { x, y, .. } = mouse;
        match (ws.geometry.target(x, y), button) {
            (Target::Text(view), Button::First) if mouse.is_marked && !ws.session.is_acme() => {
                toggle_cursor(ws, view, position(ws, view, x, y));
                corner(ws, view, x, y)
                    .map_or(Gesture::Inert, |anchor| Gesture::Block { view, anchor })
            }
            (Target::Text(view), Button::First) if !mouse.is_marked => {
                let at = position(ws, view, x, y);
                // In a terminal, Shift only keeps the click from the program.
                if mouse.is_shifted && ws.kind(view) != WindowKind::Terminal {
                    extend(ws, view, at)
                } else {
                    self.select(ws, view, at, (x, y))
                }
            }
            // With the acme preset, Ctrl-Alt-click executes like the second button.
            (Target::Text(view), _) => {
                let at = position(ws, view, x, y);
                Gesture::Sweep {
                    view,
                    from: at,
                    to: at,
                    argument: None,
                }
            }
            (Target::Scroll(window), Button::Second) => {
                drag_thumb(ws, ViewId::Body(window), y);
                Gesture::DragThumb(ViewId::Body(window))
            }
            (Target::Scroll(window), _) => {
                let view = ViewId::Body(window);
                let top = ws.geometry.text_area(view).map_or(y, |area| area.y);
                let rows = i64::from(y.saturating_sub(top)).max(1);
                let rows = if button == Button::First { -rows } else { rows };
                if let Some(side) = panes::edge_at(ws, x).filter(|_| button == Button::First) {
                    let scroll = Some((view, rows));
                    return Gesture::DragEdge { side, scroll };
                }
                scroll_rows(ws, view, rows);
                self.repeat = Some((ws.now.after(REPEAT_DELAY_MS), Repeat::Scroll(view, rows)));
                Gesture::Inert
            }
            (Target::WindowBox(window), _) => Gesture::DragWindow {
                window,
                from: (x, y),
            },
            (Target::ColumnBox(column), Button::First) => Gesture::DragColumn { column, from: x },
            (Target::ColumnBox(_) | Target::Nothing, _) => Gesture::Inert,
        }
    }

    fn select(&mut self, ws: &mut Workspace, view: ViewId, at: u64, cell: (u16, u16)) -> Gesture {
        // The first click may have revealed concealed text, which moves the rest of the line.
        let may_have_moved = has_concealed(ws, view);
        let is_repeated = |last: &Click| {
            (last.view, last.selected) == (view, ws.dot(view))
                && (last.at == at || may_have_moved && last.cell == cell)
                && ws.now < last.time.after(DOUBLE_CLICK_MS)
        };
        let last = self.last_click.take().filter(is_repeated);
        let (at, count) = last.map_or((at, 1), |it| (it.at, it.count % 3 + 1));
        ws.set_focus(view);
        ws.selected = Some(view);
        let anchor = match (count, ws.buffer(view)) {
            (2, Some(buffer)) => double_click(buffer.text(), at),
            (3, _) => whole_line(ws, view, at),
            _ => Span::at(at),
        };
        ws.set_dot(view, anchor);
        self.last_click = Some(Click {
            view,
            cell,
            at,
            time: ws.now,
            count,
            selected: ws.dot(view),
        });
        Gesture::Select {
            view,
            anchor,
            takes_lines: count == 3,
            chord: Chord::None,
        }
    }

    fn drag(&mut self, ws: &mut Workspace, x: u16, y: u16) {
        let Some((_, gesture)) = &mut self.held else {
            return;
        };
        let again = (ws.now.after(REPEAT_INTERVAL_MS), Repeat::Drag(x, y));
        self.first_row.take_if(|row| *row != y);
        let has_left_row = self.first_row.is_none();
        match gesture {
            Gesture::Select {
                view,
                anchor,
                takes_lines,
                chord: Chord::None,
            } => {
                self.repeat = scroll_at_edge(ws, *view, x, y, has_left_row).then_some(again);
                let at = position(ws, *view, x, y);
                let to = if *takes_lines {
                    whole_line(ws, *view, at)
                } else {
                    Span::at(at)
                };
                let selection = if to.q0 < anchor.q0 {
                    Selection::new(anchor.q1, to.q0)
                } else {
                    Selection::new(anchor.q0, anchor.q1.max(to.q1))
                };
                ws.set_selections(*view, selection.into());
            }
            Gesture::Block { view, anchor } => {
                self.repeat = scroll_at_edge(ws, *view, x, y, has_left_row).then_some(again);
                let ends = ws.editing(*view).zip(corner(ws, *view, x, y));
                match ends.map(|(cx, head)| cursors::block(&cx, *anchor, head)) {
                    Some(Ok(block)) => ws.set_selections(*view, block),
                    Some(Err(error)) => ws.error(&error),
                    None => {}
                }
            }
            Gesture::Sweep { view, to, .. } => *to = position(ws, *view, x, y),
            Gesture::DragThumb(view) => drag_thumb(ws, *view, y),
            Gesture::DragEdge { side, scroll } if panes::edge_at(ws, x) != Some(*side) => {
                *scroll = None;
                panes::drag_edge(ws, *side, x);
            }
            _ => {}
        }
    }

    /// Returns whether the button ends a double click in a directory listing, without a drag.
    fn opens_entry(&self, ws: &Workspace, view: ViewId) -> bool {
        let is_double = |click: &Click| click.count == 2 && click.selected == ws.dot(view);
        !ws.session.is_acme()
            && intent::is_listing(ws, view)
            && self.last_click.as_ref().is_some_and(is_double)
    }

    fn release(&mut self, ws: &mut Workspace, mouse: Mouse) -> Result<Option<Intent>> {
        let Mouse { x, y, .. } = mouse;
        let (button, gesture) = self.held.take().ok_or(Failure::Evident)?;
        match gesture {
            Gesture::Select {
                view,
                chord: Chord::None,
                ..
            } if self.opens_entry(ws, view) => {
                self.last_click = None;
                return Ok(Some(intent::open_entry(ws, view)));
            }
            Gesture::Sweep {
                view,
                from,
                to,
                argument,
            } => {
                let at = Span::new(from.min(to), from.max(to));
                return Ok(Some(Intent::Run(match button {
                    Button::First | Button::Second => Invocation::Execute { view, at, argument },
                    Button::Third => self.look(ws, view, at, mouse),
                })));
            }
            Gesture::DragWindow { window, from } if from == (x, y) => {
                windows::grow(ws, window, button)?;
            }
            Gesture::DragWindow { window, .. } => windows::drop_window(ws, window, x, y)?,
            Gesture::DragColumn { column, from } if from != x => {
                columns::drop_column(ws, column, x)?;
            }
            Gesture::DragEdge {
                scroll: Some((view, rows)),
                ..
            } => scroll_rows(ws, view, rows),
            Gesture::Select { view, .. } if self.is_ctrl_click && ws.dot(view).is_empty() => {
                return follow(ws, view);
            }
            Gesture::Select { view, .. } => {
                // Revealed text may have pushed the cursor out of view.
                if has_concealed(ws, view) && ws.dot(view).is_empty() {
                    let q = ws.dot(view).q0;
                    reveal(ws, view, q, Reveal::Near);
                }
                clipboard::set_primary(ws, view);
            }
            _ => {}
        }
        Ok(None)
    }

    fn look(&mut self, ws: &Workspace, view: ViewId, at: Span, mouse: Mouse) -> Invocation {
        let cell = (mouse.x, mouse.y);
        let dot = ws.dot(view);
        let found = self.last_look.take().filter(|last| {
            let has_matched = dot != last.from && ws.selection_text(view) == last.text;
            (last.view, last.cell) == (view, cell) && at.is_empty() && has_matched
        });
        let at = if found.is_some() { dot } else { at };
        if let (ViewId::Body(_), Some(buffer)) = (view, ws.buffer(view)) {
            let from = match swept(at, dot) {
                span if span.is_empty() => word_at(buffer.text(), span.q0),
                span => span,
            };
            let text = buffer.text().slice(from);
            self.last_look = (!from.is_empty()).then_some(Look {
                view,
                cell,
                text,
                from,
            });
        }
        match found {
            _ if mouse.is_shifted => Invocation::LookBack { view, at },
            Some(Look { text, .. }) => Invocation::Search { view, text },
            None => Invocation::Look { view, at },
        }
    }

    /// Handles a press of one button while another is held.
    fn chord(&mut self, ws: &Workspace, button: Button) -> Option<Intent> {
        let (held, gesture) = self.held.as_mut()?;
        match gesture {
            // A finger that slips onto another button must not cut or replace the selection.
            Gesture::Select { .. } if !ws.session.is_acme() => {}
            Gesture::Select { view, chord, .. } => {
                let (next, intent) = match (*chord, button) {
                    (Chord::None, Button::Second) => {
                        (Chord::Cut, Some(Intent::Edit(*view, Edit::Cut)))
                    }
                    (Chord::None, _) => {
                        (Chord::Pasted, Some(Intent::Edit(*view, Edit::ACME_PASTE)))
                    }
                    // In a tag, Undo would act on the body.
                    (Chord::Cut, Button::Third) if !matches!(view, ViewId::Body(_)) => {
                        (Chord::Finished, Some(Intent::Edit(*view, Edit::ACME_PASTE)))
                    }
                    (Chord::Cut, Button::Third) | (Chord::Pasted, Button::Second)
                        if matches!(view, ViewId::Body(_)) =>
                    {
                        (Chord::Finished, Some(Intent::command(*view, "Undo")))
                    }
                    _ => (Chord::Finished, None),
                };
                *chord = next;
                return intent;
            }
            Gesture::Sweep { argument, .. }
                if (*held, button) == (Button::Second, Button::First) && argument.is_none() =>
            {
                *argument = Some(ws.last_selection());
            }
            Gesture::Sweep { .. } => *gesture = Gesture::Inert,
            _ => {}
        }
        None
    }
}

impl Part for Pointer {
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.repeat.map(|(due, _)| due)
    }
}

/// Goes to the definition of the word at a file's cursor. Other windows have locations and links.
fn follow(ws: &Workspace, view: ViewId) -> Result<Option<Intent>> {
    let (_, buffer, shown) = ws.text(view).ok_or(Failure::Evident)?;
    if buffer.kind() != BufferKind::File {
        let at = shown.dot;
        return Ok(Some(Intent::Run(Invocation::Look { view, at })));
    }
    let name = definition_command(ws);
    // Waiting for the tool would take the keyboard, and the click may have been a slip.
    if let Some(tool) = route(ws.state(), &name, view).absent_tool() {
        return miss(format!(
            "no definition: {tool} is not running; see `apex tools`"
        ));
    }
    Ok(Some(Intent::command(view, &name)))
}

/// Moves the head of the primary selection.
fn extend(ws: &mut Workspace, view: ViewId, head: u64) -> Gesture {
    let anchor = ws.selections(view).primary().anchor;
    ws.set_focus(view);
    ws.selected = Some(view);
    ws.set_selections(view, Selection::new(anchor, head).into());
    Gesture::Select {
        view,
        anchor: Span::at(anchor),
        takes_lines: false,
        chord: Chord::None,
    }
}

fn whole_line(ws: &Workspace, view: ViewId, q: u64) -> Span {
    let at = Span::at(q);
    let cx = ws.editing(view).map(|cx| cx.with_selections(at.into()));
    cx.map_or(at, |cx| lines::select(&cx).primary().span())
}

/// Adds a cursor, or removes the one that is there. The first click in a view only places it.
fn toggle_cursor(ws: &mut Workspace, view: ViewId, at: u64) {
    let old = ws.selections(view);
    let cursor = Selection::cursor(at);
    let others = old
        .iter()
        .copied()
        .filter(|other| other.span() != cursor.span());
    let new = match Selections::new(others, old.primary_index()) {
        _ if ws.focus != Some(view) => cursor.into(),
        Some(others) if others.len() < old.len() => others,
        _ => old.with(cursor),
    };
    ws.set_focus(view);
    ws.selected = Some(view);
    ws.set_selections(view, new);
}

/// Returns the corner of a block at a screen cell, which may be beyond the end of a line.
fn corner(ws: &Workspace, view: ViewId, x: u16, y: u16) -> Option<Corner> {
    let cx = ws.editing(view)?;
    let q = position(ws, view, x, y);
    let text = cx.text();
    let (flow, _) = ws.flow(view)?;
    let beyond = if flow.wrap != Wrap::Off || q == text.line_content(q).q1 {
        let pointed = flow.left + u64::from(x.saturating_sub(ws.geometry.text_area(view)?.x));
        let row = flow.row_of(text, q);
        let after = row.inlays.iter().filter(|it| it.q == q && !it.leads);
        let inlaid: u64 = after.map(|inlay| u64::from(inlay.width)).sum();
        pointed.saturating_sub(flow.column_of(text, q) + inlaid)
    } else {
        0
    };
    Some(Corner::at(&cx, q, beyond))
}

fn has_concealed(ws: &Workspace, view: ViewId) -> bool {
    ws.decor(view).layers(&[Kind::Conceal]).next().is_some()
}

fn drag_thumb(ws: &mut Workspace, view: ViewId, y: u16) {
    if let Some(area) = ws.geometry.text_area(view) {
        let row = y.saturating_sub(area.y).min(area.height);
        scroll_to_part(ws, view, row.into(), area.height.into());
    }
}

/// Scrolls by rows, or with Shift sideways if the view's lines are cut.
fn wheel(ws: &mut Workspace, mouse: Mouse, rows: i8) {
    let Some(view) = scrolled_at(ws, mouse.x, mouse.y) else {
        return;
    };
    if mouse.is_shifted && sideways::is_possible(ws, view) {
        sideways::scroll(ws, view, 2 * i64::from(rows));
    } else {
        scroll_rows(ws, view, rows.into());
    }
}

/// Handles a turn of the horizontal wheel.
pub(crate) fn side_wheel(ws: &mut Workspace, x: u16, y: u16, columns: i8) {
    if ws.session.is_attached()
        && let Some(view) = scrolled_at(ws, x, y)
    {
        sideways::scroll(ws, view, columns.into());
    }
}

/// Returns the view that a wheel scrolls at a screen cell.
fn scrolled_at(ws: &Workspace, x: u16, y: u16) -> Option<ViewId> {
    match ws.geometry.target(x, y) {
        Target::Text(view) => Some(view.window().map_or(view, ViewId::Body)),
        Target::Scroll(window) | Target::WindowBox(window) => Some(ViewId::Body(window)),
        Target::ColumnBox(_) | Target::Nothing => None,
    }
}

/// Scrolls towards the pointer if it is outside the view. Returns whether to do so again.
fn scroll_at_edge(ws: &mut Workspace, view: ViewId, x: u16, y: u16, has_left_row: bool) -> bool {
    let Some(area) = ws.geometry.text_area(view) else {
        return false;
    };
    // The pointer cannot go below the screen's last row.
    let is_at_bottom = has_left_row
        && y >= ws.geometry.size.height.saturating_sub(1)
        && is_below(ws, view, area, ws.end_of(view));
    let rows = i64::from(y >= area.bottom() || is_at_bottom) - i64::from(y < area.y);
    if rows != 0 {
        scroll_rows(ws, view, rows);
        return true;
    }
    // The last column counts as outside, because it may be the screen's last.
    let side = i64::from(x >= area.right().saturating_sub(1)) - i64::from(x < area.x);
    side != 0 && sideways::scroll(ws, view, side * DRAG_COLUMNS)
}

/// Returns the buffer position nearest to a screen cell.
fn position(ws: &Workspace, view: ViewId, x: u16, y: u16) -> u64 {
    let (Some((_, buffer, old)), Some((flow, height))) = (ws.text(view), ws.flow(view)) else {
        return 0;
    };
    let Some(area) = ws.geometry.text_area(view) else {
        return 0;
    };
    let text = buffer.text();
    let top = flow.top(text, old.origin);
    let Some(index) = y.checked_sub(area.y) else {
        return text.align(top.start);
    };
    let mut passed = 0;
    let mut q = top.start;
    // A virtual line stands for the row of text that it adjoins.
    flow.for_screen_rows(text, top, height.min(index + 1), &mut |row, _| {
        q = match passed == index {
            true => row.position_at(x.saturating_sub(area.x)),
            false if row.is_last => row.position_at(u16::MAX),
            false => row.end,
        };
        passed += 1;
    });
    q
}
