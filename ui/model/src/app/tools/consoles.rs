//! Keys in a console. Its field is edited like any text, so only sending is special.

use apex_commands::exec::route::declared;
use apex_replica::ids::ViewId;
use apex_replica::model::card::Occasion;
use apex_replica::model::console;
use apex_replica::plan::Plan;
use apex_replica::small_map::SmallMap;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::rows;
use crate::app::failure::{Failure, Result, fail};
use crate::app::intent::Intent;
use crate::app::windows::scroll::{Reveal, reveal, scroll_page};
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::{Button, Edit, Input, Motion, Mouse, MouseKind};

const HISTORY_COUNT_MAX: usize = 100;
const MESSAGE_LEN_MAX: usize = 1 << 20;

#[derive(Debug, Default)]
pub(crate) struct Consoles {
    /// The messages that this UI has sent from each field, oldest first and without repetitions.
    history: SmallMap<ViewId, Vec<String>>,
}

impl Consoles {
    /// Carries out an edit whose turn has come, if it means something else in a console. Returns
    /// whether it did.
    pub(crate) fn on_edit(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: &Edit,
    ) -> Result<bool> {
        let Some([transcript, field]) = views(ws, view) else {
            return Ok(false);
        };
        if *edit == Edit::Escape && ws.dot(view).is_empty() && ws.selections(view).len() == 1 {
            return rows::leave(ws).map(|()| true);
        }
        if view != field {
            return Ok(false);
        }
        let text = ws.buffer(field).ok_or(Failure::Evident)?.text().clone();
        let start = console::messages(&text).last().map_or(0, |it| it.end);
        let unsent = Span::new(start, text.len());
        // A key does the same whether or not the earlier messages have left the field yet.
        let dot = ws.dot(field);
        if dot.q0 < start {
            ws.set_dot(field, Span::new(start, dot.q1.max(start)));
        }
        match edit {
            Edit::Newline => {
                self.send(ws, field, text.slice(unsent))?;
                let end = ws.end_of(transcript);
                ws.set_dot(transcript, Span::at(end));
                reveal(ws, transcript, end, Reveal::Near);
            }
            Edit::Move(page @ (Motion::PageUp | Motion::PageDown)) => {
                scroll_page(ws, transcript, *page == Motion::PageDown);
            }
            Edit::Move(way @ (Motion::Up | Motion::Down)) if ws.dot(field).q0 == unsent.q1 => {
                match self.neighbour(field, &text.slice(unsent), *way == Motion::Up) {
                    Some(message) => replace_end(ws, field, unsent, message)?,
                    None => return Ok(false),
                }
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    fn send(&mut self, ws: &mut Workspace, field: ViewId, message: String) -> Result {
        if message.trim().is_empty() {
            return Ok(());
        }
        if message.len() > MESSAGE_LEN_MAX {
            return fail("not sent: a message can have at most 1 MiB; shorten it");
        }
        let mark = console::mark(ws.node_mut().new_group());
        let end = Span::at(ws.end_of(field));
        replace_end(ws, field, end, &mark)?;
        self.history.retain(|view, _| ws.buffer(*view).is_some());
        let sent = self.history.get_or_default(field);
        sent.retain(|it| *it != message);
        sent.push(message);
        if sent.len() > HISTORY_COUNT_MAX {
            sent.remove(0);
        }
        Ok(())
    }

    /// Returns the message before or after one in the history. New text is never replaced.
    fn neighbour(&self, field: ViewId, shown: &str, is_older: bool) -> Option<&str> {
        let sent = self.history.get(&field)?;
        let mut all = sent.iter().map(String::as_str).chain([""]);
        let index = all.clone().position(|it| it == shown)?;
        all.nth(if is_older {
            index.checked_sub(1)?
        } else {
            index + 1
        })
    }
}

/// Returns a line break for the variants of Enter.
pub(crate) fn line_break(input: &Input) -> Option<Input> {
    let Input::Key(key) = input else { return None };
    let breaks = key.code == Code::Enter && (key.shift || key.alt) || key.is_ctrl('j');
    breaks.then(|| Input::Edit(Edit::Insert("\n".into())))
}

/// Returns the tool's command for the cursor's line, if the edit is Enter in a transcript.
pub(crate) fn activation(ws: &Workspace, view: ViewId, edit: &Edit) -> Option<Intent> {
    if *edit != Edit::Newline {
        return None;
    }
    let (tool, command) = row_command(ws, view)?;
    Some(Intent::tool(ws, view, &tool, &command))
}

/// Runs that command for a click on an expander at the start of a row.
pub(crate) fn click(ws: &mut Workspace, view: ViewId, mouse: Mouse) -> Option<Intent> {
    let area = ws.geometry.text_area(view)?;
    let is_press = mouse.kind == MouseKind::Down(Button::First) && !mouse.is_marked;
    if !is_press || mouse.x.checked_sub(area.x)? > 1 {
        return None;
    }
    let (tool, command) = row_command(ws, view)?;
    let ((flow, _), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
    let at = (shown.origin, mouse.y.checked_sub(area.y)?);
    let start = flow.read_row(buffer.text(), at, |row| row.start)?;
    if !matches!(buffer.text().char_at(start), Some('▸' | '▾')) {
        return None;
    }
    ws.set_dot(view, Span::at(start));
    Some(Intent::tool(ws, view, &tool, &command))
}

/// Returns the tool of a transcript, and its command for a row.
fn row_command(ws: &Workspace, view: ViewId) -> Option<(String, String)> {
    views(ws, view).filter(|[transcript, _]| view == *transcript)?;
    let tool = ws.state().any_dock_of(view)?.tool;
    let command = declared::on(ws.state().meta(), tool, Occasion::Transcript)?;
    Some((tool.into(), command))
}

/// Moves the focus from a transcript to its field, if an edit writes. Returns the edit's view.
pub(crate) fn aim(ws: &mut Workspace, view: ViewId, edit: &Edit) -> ViewId {
    let writes = matches!(edit, Edit::Type(_) | Edit::Insert(_) | Edit::Paste { .. });
    match views(ws, view) {
        Some([transcript, field]) if writes && view == transcript => {
            ws.set_focus(field);
            field
        }
        _ => view,
    }
}

fn views(ws: &Workspace, view: ViewId) -> Option<[ViewId; 2]> {
    let ViewId::Body(window) = view else {
        return None;
    };
    Some(ws.state().console_windows(window)?.map(ViewId::Body))
}

/// Replaces the end of a field. Unlike [`Workspace::apply`], this can insert a mark.
fn replace_end(ws: &mut Workspace, field: ViewId, at: Span, text: &str) -> Result {
    let end = at.q0 + text.chars().count() as u64;
    let plan = Plan::new(vec![Splice::new(at, text)], Span::at(end).into());
    let group = ws.node_mut().new_group();
    ws.pending
        .apply(&mut ws.session.client, field, plan, group)
        .or_else(fail)
}
