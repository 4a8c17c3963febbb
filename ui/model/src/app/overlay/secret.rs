//! Asks for the passwords that tools and their programs need.
//!
//! 1. A question takes the keyboard only if the user is waiting for it. Any other is announced in
//!    the top row until the user opens it.
//! 2. The prompt stays open between a program's questions, and after one is withdrawn, so a
//!    password that is typed early or late does not land in a file.

use std::collections::VecDeque;

use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::extension::channel::ToTool;
use apex_core::protocol::v2::extension::overlay::{Event, SecretQuestion};

use super::hidden::{Ending, HiddenLine};
use super::{Context, Overlay, Presence, Response};
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::secret::{self, Contents};
use crate::view::grid::Grid;

/// Access tokens can be far longer than passwords.
const ANSWER_LEN_MAX: usize = 8192;

#[derive(Debug, Default)]
pub(crate) struct SecretPrompt {
    open: Option<Prompt>,
    /// At most one for each tool and each of its programs, oldest first.
    announced: VecDeque<Prompt>,
}

#[derive(Debug)]
struct Prompt {
    tool: AttachmentId,
    question: SecretQuestion,
    stage: Stage,
    line: HiddenLine<ANSWER_LEN_MAX>,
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

    pub(crate) fn announcement(&self, ws: &Workspace) -> Option<String> {
        let asker = self.announced.front()?.asker(ws);
        Some(format!("{asker} has a question"))
    }

    /// Returns whether there was a question to open.
    pub(crate) fn open_announced(&mut self) -> bool {
        self.open = self.announced.pop_front();
        self.is_open()
    }

    pub(crate) fn ask(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        question: SecretQuestion,
        is_awaited: bool,
    ) {
        if let Some(open) = self
            .open
            .as_mut()
            .filter(|it| it.question.id == question.id)
        {
            return open.ask_next(ws, question);
        }
        if question.program.is_none() {
            self.announced
                .retain(|it| it.tool != tool || it.question.program.is_some());
        }
        let prompt = Prompt {
            tool,
            question,
            stage: Stage::Asking,
            line: HiddenLine::default(),
        };
        if is_awaited && !self.is_open() {
            self.open = Some(prompt);
        } else {
            self.announced.push_back(prompt);
        }
    }

    /// Takes an input from the front end. Returns the tool whose own question that has answered.
    pub(crate) fn on_arrival(&mut self, ws: &mut Workspace, input: &Input) -> Option<AttachmentId> {
        let open = self.open.as_mut()?;
        match (Ending::of(input), open.stage) {
            (Some(Ending::Entered), Stage::Asking) => {
                open.submit(ws);
                return self
                    .open
                    .take_if(|it| it.question.program.is_none())
                    .map(|it| it.tool);
            }
            (Some(Ending::Cancelled), Stage::Asking) => {
                tools::send(ws, open.tool, Event::Cancelled(open.question.id));
                self.open = None;
            }
            (Some(Ending::Cancelled), _) | (Some(_), Stage::Withdrawn) => self.open = None,
            (Some(_), _) if !open.line.is_empty() => open.stage = Stage::AnsweredAhead,
            (Some(_), _) | (None, Stage::AnsweredAhead) => {}
            (None, _) => open.line.edit(input),
        }
        None
    }

    /// Withdraws questions, given their tools and ids.
    pub(crate) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId, u64) -> bool) {
        self.announced
            .retain(|it| !is_gone(it.tool, it.question.id));
        match self
            .open
            .as_mut()
            .filter(|it| is_gone(it.tool, it.question.id))
        {
            Some(open) if open.stage == Stage::Answered && open.line.is_empty() => self.open = None,
            Some(open) => open.stage = Stage::Withdrawn,
            None => {}
        }
    }
}

impl Prompt {
    fn asker<'a>(&'a self, ws: &'a Workspace) -> &'a str {
        self.question
            .program
            .as_deref()
            .unwrap_or_else(|| tools::name(ws, self.tool))
    }

    fn ask_next(&mut self, ws: &mut Workspace, question: SecretQuestion) {
        self.question = question;
        if self.question.is_echoed {
            // Early keys may be a password, and must not accept a host that the user has not seen.
            self.line = HiddenLine::default();
        } else if self.stage == Stage::AnsweredAhead {
            return self.submit(ws);
        }
        self.stage = Stage::Asking;
    }

    fn submit(&mut self, ws: &mut Workspace) {
        let answer = ToTool::Secret(self.tool, self.question.id, self.line.take());
        channel::send(&mut ws.session, answer);
        self.stage = Stage::Answered;
    }
}

impl Overlay for SecretPrompt {
    fn presence(&self) -> Presence {
        Presence::Focused.when(self.is_open())
    }

    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, _bound: Option<&Input>) -> Response {
        if self.is_open() {
            Response::Keep(None)
        } else {
            Response::Pass
        }
    }

    fn paint(&self, ws: &Workspace, grid: &mut Grid) {
        let Some(open) = &self.open else { return };
        let (text, keys) = match open.stage {
            Stage::Asking => (&*open.question.text, "Enter: answer  Esc: cancel"),
            Stage::Answered | Stage::AnsweredAhead => {
                ("Working…", "Esc: continue in the background")
            }
            Stage::Withdrawn => (
                "No answer is expected any more. Keys typed here are discarded.",
                "Enter: close",
            ),
        };
        let contents = Contents {
            title: open.asker(ws),
            origin: &tools::badge(ws, tools::name(ws, open.tool)),
            text,
            answer: open
                .line
                .shown(open.question.is_echoed && open.stage == Stage::Asking),
            keys,
        };
        secret::paint(grid, &contents);
    }
}
