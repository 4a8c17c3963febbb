//! Gives keys to a tool's command, takes back those that it declines, and completes its motion.

use apex_commands::exec::Invocation;
use apex_editing::vi::region;
use apex_replica::ids::{RequestId, ViewId};
use apex_replica::protocol::call::{Destination, Reach, Step};
use apex_replica::text::Span;

use super::Calls;
use crate::app::bindings::Keyboard;
use crate::app::bindings::tool_keymaps::Offer;
use crate::app::commands::call::{IfHung, label};
use crate::app::commands::interaction::{Interaction, Outcome, locate};
use crate::app::commands::running::Interest;
use crate::app::failure::{Result, fail};
use crate::app::input::pending;
use crate::app::input::queue;
use crate::app::tools::{self, ToolCommand};
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Code, Key};
use crate::input::vim::command::Move;
use crate::input::vim::word::{Mode, Token, Word};

/// The start of an interaction.
impl Calls<'_> {
    pub(crate) fn begin_interaction(&mut self, ws: &Workspace, invocation: &Invocation) {
        let Some(command) = ToolCommand::of(ws, invocation) else {
            return;
        };
        self.keys.bindings.tools.reading = None;
        self.running.interaction = Some(Interaction {
            is_motion: command.is_motion(ws) || self.keys.vim.incomplete.operator().is_some(),
            command,
            request: None,
            focus: ws.focus,
            offer: self.keys.bindings.offer.take(),
            has_read: false,
            outcome: Outcome::Used,
        });
    }

    pub(crate) fn interaction_of(&mut self, request: RequestId) -> Option<&mut Interaction> {
        self.running
            .interaction
            .as_mut()
            .filter(|latest| latest.request == Some(request))
    }
}

/// Steps and keys.
impl Calls<'_> {
    /// Takes a step of the command in a row of the table, if it concerns the user's keys.
    pub(crate) fn interact(&mut self, ws: &mut Workspace, index: usize, step: &Step) -> Result {
        let row = &mut self.running.calls[index];
        let call = &mut row.command;
        let own = self.running.interaction.as_mut();
        let Some(latest) = own.filter(|latest| latest.request == Some(call.request)) else {
            return Ok(());
        };
        match step {
            Step::Fail => latest.outcome = Outcome::Failed,
            Step::Missed => latest.outcome = Outcome::Interrupted,
            Step::PassKey => latest.outcome = Outcome::Passed,
            Step::Finish | Step::Background => self.keys.bindings.tools.reading = None,
            Step::ReadKey(_, mode) => {
                latest.has_read = true;
                latest.outcome = Outcome::Used;
                latest.offer = None;
                call.if_hung = IfHung::Hold;
                row.interest = Interest::Released;
                self.keys.bindings.tools.reading = Some((call.tool, mode.clone()));
                self.keys.bindings.expects_menu_key = false;
            }
            Step::Move(_) if !latest.is_motion => {
                let name = latest.command.name();
                return fail(format!(
                    "{name} can move only once, and needs effect = \"motion\""
                ));
            }
            Step::Move(to) => {
                let place = match call.body {
                    Some((view, _)) if ws.focus == latest.focus => {
                        Some(view).zip(locate(ws, view, to))
                    }
                    _ => None,
                };
                let Some((view, q)) = place else {
                    let name = latest.command.name();
                    return fail(format!("the target of {name} has changed; try again"));
                };
                latest.is_motion = false;
                latest.offer = None;
                return self.move_to(ws, view, q, to);
            }
            _ => {}
        }
        Ok(())
    }

    fn move_to(&mut self, ws: &mut Workspace, view: ViewId, q: u64, to: &Destination) -> Result {
        let is_vim_motion = matches!(
            self.keys.vim.keyboard(ws),
            Some(Keyboard::Vim(Mode::Normal | Mode::Visual | Mode::Operator))
        );
        if is_vim_motion && ws.focus == Some(view) {
            let reach = match to.reach {
                Reach::Exclusive => region::Reach::Exclusive,
                Reach::Inclusive => region::Reach::Inclusive,
                Reach::Lines => region::Reach::Lines,
            };
            self.keys.vim.set_destination(ws, view, q, reach);
            return self.keys.route(ws, Token::Word(Word::Move(Move::ByTool)));
        }
        self.keys.editor.reset();
        ws.set_selections(view, Span::at(q).into());
        reveal(ws, view, q, Reveal::Cursor);
        Ok(())
    }

    /// Gives an input to the command that waits for a key, if it is for that. Any other input
    /// outside a dialog ends the interaction.
    pub(crate) fn give_key(&mut self, ws: &mut Workspace, input: &Input) -> Option<()> {
        let latest = self.running.interaction.as_mut()?;
        if self.keys.overlays.dialogs.is_open() {
            latest.offer = None;
            return None;
        }
        let reading = self
            .keys
            .bindings
            .tools
            .reading
            .as_ref()
            .map(|reading| reading.0);
        match (reading, input) {
            (Some(_), Input::Key(key)) if key.code == Code::Esc => {
                self.keys
                    .macros
                    .append(ws, queue::Step::Input(input.clone()));
                self.running.move_on(false);
                self.abandon_interaction(ws);
                Some(())
            }
            (Some(tool), &Input::Key(key)) if !self.keys.bindings.keymap.is_reserved(key) => {
                ws.clear_message();
                self.keys
                    .macros
                    .append(ws, queue::Step::Input(input.clone()));
                latest.offer = Some(Offer {
                    keys: vec![key],
                    tools: Vec::new(),
                    is_typing: false,
                });
                self.running
                    .readers
                    .answer(ws, Some(key), |of| Some(of) == latest.request);
                self.keys.bindings.tools.reading = None;
                self.running.on_answered(tool, ws.now);
                ws.causes.keyboard.note_answer();
                Some(())
            }
            _ => {
                if let Some(offer) = latest.offer.as_ref().filter(|offer| offer.is_typing) {
                    ws.error(&unanswered(&latest.command, offer));
                }
                self.abandon_interaction(ws);
                None
            }
        }
    }
}

/// The end of an interaction.
impl Calls<'_> {
    /// Ends the interaction if later keys no longer depend on it. Returns whether it did.
    pub(crate) fn update_interaction(&mut self, ws: &mut Workspace) -> bool {
        if let Some(latest) = &mut self.running.interaction
            && let Some((tool, _)) = self.keys.bindings.tools.reading
        {
            let mut calls = self.running.calls.iter().map(|row| &row.command);
            let body = calls
                .find(|call| Some(call.request) == latest.request)
                .and_then(|call| call.body);
            let has_keyboard = body.is_some_and(|(view, _)| {
                ws.focus == Some(view) && tools::is_open_to(ws, view, tool)
            });
            if !has_keyboard || self.keys.overlays.has_keyboard() {
                self.keys.bindings.tools.reading = None;
                latest.outcome = Outcome::Interrupted;
            }
        }
        let has_keyboard =
            self.keys.bindings.tools.reading.is_some() || self.keys.overlays.dialogs.is_open();
        let is_over = self.running.interaction.as_ref().is_some_and(|latest| {
            let is_awaited = match latest.request {
                Some(_) => self.running.awaits_tool(),
                None => {
                    pending::may_move_focus(ws) || self.running.wait(self.keys.engine).is_some()
                }
            };
            latest.outcome == Outcome::Interrupted || !has_keyboard && !is_awaited
        });
        let ended = if is_over {
            self.running.interaction.take()
        } else {
            None
        };
        let current = self
            .running
            .interaction
            .as_ref()
            .and_then(|latest| latest.request);
        self.running
            .readers
            .answer(ws, None, |request| Some(request) != current);
        let is_busy = self.running.interaction.is_some() || self.keys.gate.queue.has_steps();
        self.keys.bindings.tools.report_mode(ws, is_busy);
        ended
            .map(|latest| self.end_interaction(ws, latest))
            .is_some()
    }

    fn end_interaction(&mut self, ws: &mut Workspace, latest: Interaction) {
        let name = label(ws, self.keys.bindings, &latest.command);
        match (latest.outcome, latest.offer) {
            (Outcome::Passed, Some(offer)) if ws.focus == latest.focus => {
                // A macro repeats the key's usual meaning, outside the mode.
                self.keys.macros.retract();
                if latest.has_read {
                    self.keys
                        .macros
                        .append(ws, queue::Step::Input(Key::new(Code::Esc).into()));
                    self.keys.drop_command(ws);
                }
                self.keys.gate.queue.pass_on(offer.keys, &offer.tools);
                return;
            }
            (Outcome::Passed, _) => {
                self.keys
                    .gate
                    .conclude(ws, fail(format!("{name} does not apply here")), true);
            }
            // Its usual meaning could come on top of the tool's edit, which may still arrive.
            (Outcome::Interrupted, Some(offer)) if !latest.is_motion && !latest.has_read => {
                let cause = unanswered(&latest.command, &offer);
                if offer.is_typing {
                    self.keys
                        .gate
                        .queue
                        .retype(offer.keys.into_iter().map(Input::Key).collect());
                    self.keys.gate.refuse(ws, ws.target(), &cause);
                } else if !self.keys.gate.is_refusing() {
                    self.keys.gate.conclude(ws, fail(cause), true);
                }
            }
            (Outcome::Used, _) if !latest.is_motion => {}
            // As after any motion that meets the end, typed keys go on.
            (Outcome::Used, _)
                if !latest.has_read && latest.request.is_some() && ws.unseen.is_none() =>
            {
                self.keys.gate.queue.unwind();
            }
            (outcome, _)
                if (latest.is_motion || latest.has_read) && !self.keys.gate.is_refusing() =>
            {
                let cause = ws.unseen_error().cloned().unwrap_or_else(|| match outcome {
                    Outcome::Used => format!("{name} found no target"),
                    Outcome::Failed => format!("{name} failed"),
                    Outcome::Overdue => format!("{name} has not answered"),
                    Outcome::Passed | Outcome::Interrupted => format!("{name} was interrupted"),
                });
                self.keys.gate.refuse(ws, ws.target(), &cause);
            }
            _ => {}
        }
        if latest.is_motion {
            self.keys.drop_command(ws);
        } else if self.keys.vim.keyboard(ws) != Some(Keyboard::Literal) {
            // After its motion, `ys` still waits for the delimiters.
            self.keys.vim.incomplete.cancel();
        }
    }

    /// Ends the interaction because the user has turned to something else.
    pub(crate) fn abandon_interaction(&mut self, ws: &mut Workspace) {
        self.keys.bindings.tools.reading = None;
        if self.running.interaction.take().is_some() {
            self.keys.drop_command(ws);
        }
    }
}

fn unanswered(command: &ToolCommand, offer: &Offer) -> String {
    let keys: Vec<_> = offer.keys.iter().map(|key| key.label()).collect();
    format!("{} did not answer {}", command.tool, keys.join(" "))
}
