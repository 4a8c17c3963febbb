//! Asks for the passwords that ssh, `sudo`, tools and their programs need.
//!
//! 1. A question takes the keyboard only if the user is waiting for it. Any other is announced in
//!    the top row until the user opens it.
//! 2. The prompt stays open between a program's questions, and after one has ended, so a
//!    password that is typed early or late does not land in a file.

use std::collections::VecDeque;

use apex_commands::exec::Invocation;
use apex_commands::exec::SudoSave;
use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::overlay::{Event, SecretQuestion};
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use super::hidden::{Ending, HiddenLine};
use crate::app::events::Effect;
use crate::app::intent::Intent;
use crate::app::overlay::canvas::Canvas;
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::remote::{LoginEffect, UNKNOWN_HOST};
use crate::view::floating::banner;
use crate::view::floating::secret::Contents;

const ANSWERS: &[(&str, &str)] = &[("Enter", "answer"), ("Esc", "cancel")];

#[derive(Debug, Default)]
pub(crate) struct SecretPrompt {
    open: Option<Prompt>,
    /// At most one for each tool and each of its programs, oldest first.
    announced: VecDeque<(AttachmentId, SecretQuestion)>,
    /// The server on which the user must log in before the UI can reconnect, and the reason.
    denial: Option<(String, String)>,
    /// The tool whose own question has been answered, until the router has seen that.
    pub(crate) answered: Option<AttachmentId>,
}

#[derive(Debug)]
struct Prompt {
    requester: Requester,
    stage: Stage,
    line: HiddenLine,
}

#[derive(Debug)]
enum Requester {
    Tool(AttachmentId, SecretQuestion),
    /// A save, with the result of its last attempt.
    Sudo(SudoSave, String),
    Login(Login),
}

/// The ssh that reconnects this UI.
#[derive(Debug, Default)]
struct Login {
    server: String,
    printed: String,
    /// Its last question, or why it failed.
    text: String,
    is_echoed: bool,
    is_repeated: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Asking,
    /// The program has its answer, and may ask again.
    Answered,
    /// The user has also entered the next answer.
    AnsweredAhead,
    Withdrawn,
}

impl SecretPrompt {
    pub(crate) const fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(super) fn is_login(&self) -> bool {
        (self.open.as_ref()).is_some_and(|it| matches!(it.requester, Requester::Login(_)))
    }

    pub(crate) const fn awaits_login(&self) -> bool {
        self.denial.is_some() && !self.is_open()
    }

    fn show(&mut self, requester: Requester, stage: Stage) {
        let line = HiddenLine::default();
        self.open = Some(Prompt {
            requester,
            stage,
            line,
        });
    }

    pub(super) fn announcement(&self, ws: &Workspace) -> Option<String> {
        if let Some((server, why)) = &self.denial {
            return Some(if why.contains(UNKNOWN_HOST) {
                format!("check the host key of {server}")
            } else {
                format!("{server} needs your password or key")
            });
        }
        let (tool, question) = self.announced.front()?;
        Some(format!("{} has a question", name(ws, *tool, question)))
    }

    /// Returns whether there was a question to open.
    pub(super) fn open_announced(&mut self, ws: &mut Workspace) -> bool {
        if let Some((server, _)) = self.denial.clone() {
            let login = Login {
                server,
                ..Login::default()
            };
            self.show(Requester::Login(login), Stage::Answered);
            ws.effects.push(Effect::Login(LoginEffect::Start));
        } else if let Some((tool, question)) = self.announced.pop_front() {
            self.show(Requester::Tool(tool, question), Stage::Asking);
        }
        self.is_open()
    }

    pub(crate) fn ask(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        question: SecretQuestion,
        is_awaited: bool,
    ) {
        if let Some(open) = &mut self.open
            && let Requester::Tool(_, last) = &mut open.requester
            && last.id == question.id
        {
            *last = question;
            let was_answered =
                std::mem::replace(&mut open.stage, Stage::Asking) == Stage::AnsweredAhead;
            if last.is_echoed {
                // Early keys may be a password, and must not accept a host that was not shown.
                open.line = HiddenLine::default();
            } else if was_answered {
                self.submit(ws);
            }
            return;
        }
        if question.program.is_none() {
            self.announced
                .retain(|(of, earlier)| *of != tool || earlier.program.is_some());
        }
        if is_awaited && !self.is_open() {
            self.show(Requester::Tool(tool, question), Stage::Asking);
        } else {
            self.announced.push_back((tool, question));
        }
    }

    pub(crate) fn on_login_needed(&mut self, server: String, why: String) {
        self.denial = Some((server, why.clone()));
        if let Some(open) = &mut self.open
            && let Requester::Login(login) = &mut open.requester
        {
            (login.text, open.stage) = (why, Stage::Withdrawn);
            login.printed = login.printed.replace(&login.text, "").trim_end().into();
            open.line = HiddenLine::default();
        }
    }

    pub(crate) fn on_login_output(&mut self, text: String) {
        if let Some(open) = &mut self.open
            && let Requester::Login(login) = &mut open.requester
        {
            login.printed = text;
        }
    }

    pub(crate) fn on_login_question(&mut self, text: String, is_echoed: bool) {
        if let Some(open) = &mut self.open
            && let Requester::Login(login) = &mut open.requester
        {
            // An answer that was entered ahead could go to another host than it was meant for.
            if is_echoed || open.stage == Stage::AnsweredAhead {
                open.line = HiddenLine::default();
            }
            (login.is_repeated, open.stage) = (login.text == text, Stage::Asking);
            (login.text, login.is_echoed) = (text, is_echoed);
        }
    }

    pub(crate) fn on_connected(&mut self) {
        self.denial = None;
        if let Some(open) = &mut self.open
            && let Requester::Login(login) = &mut open.requester
        {
            // If ssh has asked nothing, the user may be about to type a password.
            let is_done = !login.text.is_empty() && open.line.is_empty();
            (login.text, open.stage) = ("You are logged in.".into(), Stage::Withdrawn);
            self.open.take_if(|_| is_done);
        }
    }

    /// Takes the keyboard for a save that the user has agreed to.
    pub(super) fn on_sudo_started(&mut self, save: SudoSave) {
        self.show(Requester::Sudo(save, String::new()), Stage::Answered);
    }

    pub(crate) fn on_sudo_ended(&mut self, buffer: BufferId, error: Option<ErrorMessage>) {
        if let Some(open) = &mut self.open
            && let Requester::Sudo(save, result) = &mut open.requester
            && save.buffer == buffer
        {
            open.stage = match &error {
                Some(error) if error.code == ErrorCode::Denied => Stage::Asking,
                None if open.line.is_empty() => return self.open = None,
                _ => Stage::Withdrawn,
            };
            *result = error.map_or_else(
                || "saved; your keys were discarded".into(),
                |error| error.message,
            );
        }
    }

    /// Takes an input from the front end, and what it is bound to. Returns a save's next attempt.
    pub(crate) fn on_arrival(
        &mut self,
        ws: &mut Workspace,
        input: &Input,
        bound: Option<&Input>,
    ) -> Option<Intent> {
        let open = self.open.as_mut()?;
        match (Ending::of(input), open.stage) {
            (Some(Ending::Entered), Stage::Asking) => return self.submit(ws),
            (Some(Ending::Cancelled), _) if matches!(open.requester, Requester::Login(_)) => {
                self.open = None;
                ws.effects.push(Effect::Login(LoginEffect::Cancel));
            }
            (Some(Ending::Cancelled), Stage::Asking) => {
                if let Requester::Tool(tool, question) = self.open.take()?.requester {
                    tools::send(ws, tool, Event::Cancelled(question.id));
                }
            }
            (Some(Ending::Cancelled), _) | (Some(_), Stage::Withdrawn) => self.open = None,
            (Some(_), _) if !open.line.is_empty() => open.stage = Stage::AnsweredAhead,
            (Some(_), _) | (None, Stage::AnsweredAhead) => {}
            (None, _) => open.line.edit(ws, bound?, open.is_echoed()),
        }
        None
    }

    fn submit(&mut self, ws: &mut Workspace) -> Option<Intent> {
        let open = self.open.as_mut()?;
        let answer = open.line.take();
        open.stage = Stage::Answered;
        match &mut open.requester {
            Requester::Sudo(save, result) => {
                result.clear();
                let mut attempt = save.clone();
                attempt.password = answer;
                Some(Intent::Run(Invocation::SudoSave(attempt)))
            }
            Requester::Login(_) => {
                ws.effects.push(Effect::Login(LoginEffect::Answer(answer)));
                None
            }
            Requester::Tool(tool, question) => {
                channel::send(&mut ws.session, ToTool::Secret(*tool, question.id, answer));
                if question.program.is_none() {
                    self.answered = Some(*tool);
                    self.open = None;
                }
                None
            }
        }
    }

    /// Withdraws questions, given their tools and ids.
    pub(crate) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId, u64) -> bool) {
        self.announced
            .retain(|(tool, question)| !is_gone(*tool, question.id));
        if let Some(open) = &mut self.open
            && let Requester::Tool(tool, question) = &open.requester
            && is_gone(*tool, question.id)
        {
            match open.stage {
                Stage::Answered if open.line.is_empty() => self.open = None,
                _ => open.stage = Stage::Withdrawn,
            }
        }
    }

    pub(super) fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let Some(open) = &self.open else { return };
        match &open.requester {
            Requester::Tool(tool, question) => open.paint_for_tool(ws, canvas, *tool, question),
            Requester::Sudo(save, result) => open.paint_for_sudo(ws, canvas, save, result),
            Requester::Login(login) => open.paint_for_login(canvas, login),
        }
    }
}

impl Prompt {
    fn is_echoed(&self) -> bool {
        let is_public = match &self.requester {
            Requester::Tool(_, question) => question.is_echoed,
            Requester::Login(login) => login.is_echoed,
            Requester::Sudo(..) => false,
        };
        is_public && self.stage == Stage::Asking
    }

    fn paint_for_tool(
        &self,
        ws: &Workspace,
        canvas: &mut Canvas<'_, '_>,
        tool: AttachmentId,
        question: &SecretQuestion,
    ) {
        let (text, answers): (_, &[_]) = match self.stage {
            Stage::Asking => (&*question.text, ANSWERS),
            Stage::Answered | Stage::AnsweredAhead => {
                ("Working…", &[("Esc", "continue in the background")])
            }
            Stage::Withdrawn => (
                "No answer is expected any more. Keys typed here are discarded.",
                &[("Enter", "close")],
            ),
        };
        let contents = Contents {
            title: name(ws, tool, question),
            origin: &tools::badge(ws, tools::name(ws, tool)),
            text,
            answer: self.line.shown(self.is_echoed()),
            answers,
        };
        canvas.secret(&contents);
    }

    fn paint_for_login(&self, canvas: &mut Canvas<'_, '_>, login: &Login) {
        let asked = &login.text;
        let (text, answers): (_, &[_]) = match self.stage {
            Stage::Asking if login.is_repeated => (
                format!("The last answer was wrong, or this is for the next host.\n{asked}"),
                ANSWERS,
            ),
            Stage::Asking => (asked.clone(), ANSWERS),
            Stage::Answered | Stage::AnsweredAhead => ("Connecting…".into(), &[("Esc", "cancel")]),
            Stage::Withdrawn => (
                format!("{asked}\nKeys typed here are discarded."),
                &[("Enter", "close")],
            ),
        };
        let text = format!("{}\n{text}", login.printed);
        let contents = Contents {
            title: &format!("Log in to {}", login.server),
            origin: "",
            text: text.trim_start(),
            answer: self.line.shown(self.is_echoed()),
            answers,
        };
        canvas.secret(&contents);
    }

    /// Paints in the top row, where no tool can imitate it.
    fn paint_for_sudo(
        &self,
        ws: &Workspace,
        canvas: &mut Canvas<'_, '_>,
        save: &SudoSave,
        result: &str,
    ) {
        let (title, answers): (_, &[_]) = match self.stage {
            Stage::Answered | Stage::AnsweredAhead => {
                ("Saving with sudo", &[("Esc", "stop waiting")])
            }
            Stage::Asking if self.line.is_empty() => ("Password for sudo:", &[("Esc", "cancel")]),
            Stage::Asking => (
                "Password for sudo: ****",
                &[("Enter", "save"), ("Esc", "cancel")],
            ),
            Stage::Withdrawn => ("Result of sudo", &[("Enter", "close")]),
        };
        let contents = banner::Contents {
            title,
            answers,
            subject: &ws.relative(&save.path),
            detail: &ws.relative(result),
            detail_width_min: ws.geometry.size.width / 2,
        };
        canvas.banner(&contents);
        if let Canvas::Cells(grid) = canvas {
            grid.cursor = None;
        }
    }
}

fn name<'a>(ws: &'a Workspace, tool: AttachmentId, question: &'a SecretQuestion) -> &'a str {
    question
        .program
        .as_deref()
        .unwrap_or_else(|| tools::name(ws, tool))
}
