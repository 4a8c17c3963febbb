//! Input for the programs that run in terminal windows.

pub(super) mod attention;
pub(super) mod copy;
mod echo;
pub(super) mod mouse;
pub(super) mod outer;
pub(super) mod project;
pub(super) mod views;
pub(super) mod win;

use apex_commands::exec::Invocation;
use apex_replica::ids::{TermId, ViewId};
use apex_replica::model::records::UNRECORDED;
use apex_replica::model::term::{Term, mode};
use apex_replica::text::Span;

use self::echo::Echo;
use super::failure::{Result, fail, miss};
use super::intent::Intent;
use super::workspace::{NO_FOCUS, Workspace};
use crate::input::key::{Code, Key};
use crate::input::{Button, Edit, Mouse, MouseKind, MouseReport, encode};
use crate::layout::Target;

/// Arrow keys sent per wheel step to a full-screen program without mouse support.
const WHEEL_KEYS_COUNT: usize = 3;

#[derive(Debug, Default)]
pub(super) struct TerminalInput {
    pub(super) echo: Echo,
    /// The view whose program receives the mouse until the button is released.
    grab: Option<(ViewId, Button)>,
    /// The original of the mouse event that is being routed, unless that had to wait.
    pub(super) reported: Option<MouseReport>,
    last_used: Option<TermId>,
}

impl TerminalInput {
    /// Returns the terminal that has received input since the last call.
    pub(super) const fn take_used(&mut self) -> Option<TermId> {
        self.last_used.take()
    }

    /// Sends a key to the focused program.
    pub(super) fn key(&mut self, ws: &mut Workspace, key: Key) -> Result {
        let view = ws.command_view();
        let Some((id, term)) = program(ws, view) else {
            return Ok(());
        };
        let bytes = key.encode(term.modes);
        let has_resumed = !bytes.is_empty() && key.is_ctrl('g') && ws.session.delivery.resume(id);
        if bytes.is_empty() || has_resumed {
            return Ok(());
        }
        let written = self.write(ws, view, id, &bytes);
        if written.is_ok() && !ws.session.is_offline() {
            self.predict(ws, id, key);
        } else {
            self.echo.end();
        }
        written
    }

    fn predict(&mut self, ws: &Workspace, id: TermId, key: Key) {
        let edit = match key.code {
            _ if key.ctrl || key.alt || !echo::is_enabled(ws.state().meta()) => None,
            Code::Char(c) => Some(echo::Edit::Insert(c)),
            Code::Backspace => Some(echo::Edit::Back),
            Code::Delete => Some(echo::Edit::Delete),
            Code::Left => Some(echo::Edit::Left),
            Code::Right => Some(echo::Edit::Right),
            _ => None,
        };
        match edit.zip(ws.state().term(id)) {
            Some((edit, term)) => self.echo.press((id, term), edit, ws.now),
            None => self.echo.end(),
        }
    }

    /// Compares the predicted echo with the program's output.
    pub(super) fn check_echo(&mut self, ws: &Workspace) {
        let term = self.echo.term().and_then(|id| ws.state().term(id));
        match term.filter(|term| term.is_running()) {
            Some(term) => self.echo.follow(term, ws.now),
            None => self.echo.forget(),
        }
    }

    /// Handles an edit in a terminal or at a password prompt. Returns what is left for the editor.
    pub(super) fn filter(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: Edit,
        clipboard: &str,
    ) -> Result<Option<Edit>> {
        let text = if matches!(edit, Edit::Paste { .. }) {
            Some(clipboard)
        } else {
            edit.text()
        };
        if win::is_input_hidden(ws, view)
            && let Some(text) = text.or_else(|| win::erase_key(&edit))
        {
            win::send(ws, view, text)?;
            return Ok(None);
        }
        if edit.changes_text() {
            win::admit_edit(ws, view)?;
        }
        let Some((id, term)) = ws.terminal(view).filter(|_| edit.changes_text()) else {
            return Ok(Some(edit));
        };
        match text {
            Some(text) if term.is_running() => {
                self.send(ws, view, id, &encode::paste(text, term.modes))?;
            }
            Some(_) if term.is_shell() => {
                return fail("the shell has exited; Enter starts a new one");
            }
            Some(_) => return fail("the program has exited; choose `Del`"),
            None if edit == Edit::Cut => return Ok(Some(Edit::Copy)),
            None => ws.require_writable(view)?,
        }
        Ok(None)
    }

    /// Sends input whose echo cannot be predicted.
    pub(super) fn send(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        term: TermId,
        bytes: &[u8],
    ) -> Result {
        self.echo.end();
        self.write(ws, view, term, bytes)
    }

    fn write(&mut self, ws: &mut Workspace, view: ViewId, term: TermId, bytes: &[u8]) -> Result {
        ws.require_full_ui()?;
        ws.scrolled_back.remove(&view);
        self.last_used = Some(term);
        ws.copying.take_if(|copying| *copying == view);
        forget_old_selection(ws, view);
        ws.session.type_into(term, bytes, ws.now);
        ws.session.delivery.warning(term).map_or(Ok(()), fail)
    }

    /// Runs `Send`: enters the argument, the selection or the clipboard as a line.
    pub(super) fn send_line(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        argument: &str,
        clipboard: &str,
    ) -> Result<Option<Intent>> {
        let Some(body) = ws.window_for(view).map(ViewId::Body) else {
            return fail(NO_FOCUS);
        };
        let selected = selection_to_send(ws, view);
        let Some(text) = [argument, &selected, clipboard]
            .into_iter()
            .find(|text| !text.is_empty())
        else {
            return fail("nothing to send; select or copy some text first");
        };
        if let Some((term, _)) = program(ws, body) {
            self.send(ws, body, term, &line_of(text))?;
            return Ok(None);
        }
        if win::is_input_hidden(ws, body) {
            win::send(ws, body, &format!("{}\n", text.trim_end_matches('\n')))?;
            return Ok(None);
        }
        ws.set_dot(body, Span::at(ws.end_of(body)));
        let line = format!("{}\n", text.strip_suffix('\n').unwrap_or(text));
        Ok(Some(Intent::Edit(body, Edit::Insert(line))))
    }

    /// Offers a mouse event to the program under the pointer. Returns whether it was used.
    pub(super) fn mouse(&mut self, ws: &mut Workspace, mouse: Mouse) -> bool {
        // The acme preset keeps Ctrl and Alt for executing and looking.
        let reported = self.reported.filter(|_| !ws.session.is_acme());
        let report = reported.unwrap_or_else(|| mouse.into());
        if let Some((view, button)) = self.grab {
            self.report_mouse(ws, view, report);
            if report.kind == Some(MouseKind::Up(button)) {
                self.grab = None;
            }
            return true;
        }
        let Target::Text(view) = ws.geometry.visible.target(mouse.x, mouse.y) else {
            return false;
        };
        let is_used = matches!(mouse.kind, MouseKind::Down(_) | MouseKind::Wheel(_))
            && (reported.is_some() || !mouse.is_marked)
            && self.report_mouse(ws, view, report);
        if is_used && let Some(MouseKind::Down(button)) = report.kind {
            ws.set_focus(view);
            self.grab = Some((view, button));
        }
        is_used
    }

    fn report_mouse(&mut self, ws: &mut Workspace, view: ViewId, report: MouseReport) -> bool {
        let Some((id, modes, report)) = mouse::aim(ws, view, report) else {
            return false;
        };
        let wheel_keys = mode::ALTERNATE | mode::WHEEL_KEYS;
        let held = self.grab.map_or(Button::First, |(_, button)| button);
        let bytes = match report.kind {
            _ if modes & mode::MOUSE != 0 => encode::mouse_report(report, held, modes),
            Some(MouseKind::Wheel(rows)) if modes & wheel_keys == wheel_keys => {
                let key = Key::new(if rows < 0 { Code::Up } else { Code::Down });
                Some(key.encode(modes).repeat(WHEEL_KEYS_COUNT))
            }
            _ => return false,
        };
        if let Some(bytes) = bytes
            && let Err(failure) = self.send(ws, view, id, &bytes)
        {
            ws.report(failure);
        }
        true
    }
}

/// Ends a selection that has left the screen, as after Ctrl-L. It is also the place of `NextError`,
/// which would otherwise go through the old output before that of the next command.
fn forget_old_selection(ws: &mut Workspace, view: ViewId) {
    let dot = ws.dot(view);
    let is_old = |(_, term): (_, &Term)| dot.q1 <= term.screen();
    if !dot.is_empty() && ws.terminal(view).is_some_and(is_old) {
        ws.set_dot(view, Span::at(dot.q1));
    }
}

/// Returns the selected text for a `Send` that runs in a view.
pub(super) fn selection_to_send(ws: &Workspace, view: ViewId) -> String {
    let body = ws.window_for(view).map_or(view, ViewId::Body);
    let selected = ws.selection_text(body);
    // A selection in the command's own view is the word `Send`.
    if selected.is_empty() && ws.selected != Some(view) {
        return ws.last_selection();
    }
    selected
}

/// Returns what Enter does in the focused view, if that shows a shell that has exited.
pub(super) fn restart(ws: &Workspace) -> Option<Intent> {
    let view = ws.focus?;
    let (_, term) = ws.terminal(view)?;
    (term.is_shell() && !term.is_running())
        .then_some(Intent::Run(Invocation::RestartShell { view }))
}

/// Returns the status of a terminal: its title, or how its program exited.
pub(super) fn status(ws: &Workspace, term: &Term) -> String {
    let exit = match term.exit {
        // The file row has the title.
        None if ws.has_panes() => return String::new(),
        None => return term.title.clone(),
        Some(0) => "has exited".into(),
        Some(code @ 129..=192) => format!("was killed by signal {}", code - 128),
        Some(code) => format!("has exited with status {code}"),
    };
    match term.exit {
        _ if term.is_shell() => format!("Enter starts a new shell; the program {exit}"),
        Some(0) => format!("the program {exit}; choose `Del`"),
        _ => format!("the program {exit}"),
    }
}

/// Says why the commands of the focused terminal do not reach the timeline, if they do not.
pub(super) fn unrecorded(ws: &Workspace) -> Option<String> {
    let (term, _) = program(ws, ws.focus?)?;
    let why = UNRECORDED.at(term.text()).get(ws.state().meta())?;
    Some(format!("not recorded: {why}"))
}

/// Returns a view's terminal while its program is running.
fn program(ws: &Workspace, view: ViewId) -> Option<(TermId, &Term)> {
    ws.terminal(view).filter(|(_, term)| term.is_running())
}

/// Returns whether keys go to a program in a terminal window.
pub(super) fn has_focus(ws: &Workspace) -> bool {
    ws.session.is_attached()
        && ws.focus.is_some_and(|view| program(ws, view).is_some())
        && !copy::is_active(ws)
        && ws.session.client.can_lead()
}

/// Returns the selection in the terminal whose program has the keys, unless it is empty.
pub(super) fn selection(ws: &Workspace) -> Option<(ViewId, Span)> {
    if !has_focus(ws) {
        return None;
    }
    let view = ws.focus?;
    let dot = ws.dot(view);
    (!dot.is_empty()).then_some((view, dot))
}

/// Lets the next Ctrl-C copy, if the mouse has changed the [`selection`] from `before`.
pub(super) fn note_selection(ws: &mut Workspace, before: Option<(ViewId, Span)>) {
    let now = selection(ws);
    if now != before && !ws.session.is_acme() {
        ws.just_selected = now.map(|(view, _)| view);
    }
}

/// Returns whether Ctrl-C copies instead of going to the program. Only the user's inputs decide
/// that, so output that removes the selection cannot turn a copy into an interrupt.
pub(super) fn copies_on_ctrl_c(ws: &Workspace) -> bool {
    has_focus(ws) && ws.just_selected == ws.focus
}

/// Scrolls to the next or previous shell prompt.
pub(super) fn go_to_prompt(ws: &mut Workspace, view: ViewId, is_down: bool) -> Result {
    let Some((_, term)) = ws.terminal(view) else {
        return Ok(());
    };
    let origin = ws.text(view).map_or(0, |(_, _, shown)| shown.origin);
    let screen = ws.live_origin(view, term);
    let prompts = term.prompts.iter();
    let mut prompts = prompts.filter_map(|line| term.start_of_line(*line));
    let found = if is_down {
        prompts.find(|start| *start > origin)
    } else {
        prompts.take_while(|start| *start < origin).last()
    };
    match found {
        Some(start) => ws.set_origin(view, start.min(screen)),
        None if is_down => ws.set_origin(view, screen),
        None => {
            return miss("no earlier prompt found; the shell must mark its prompts with OSC 133");
        }
    }
    Ok(())
}

/// Returns the keys that type a text and press Enter.
fn line_of(text: &str) -> Vec<u8> {
    let text = text.replace("\r\n", "\n");
    let line = text.trim_end_matches('\n').replace('\n', "\r") + "\r";
    line.into_bytes()
}
