//! Shows one question at a time, and takes its answer.
//!
//! An answer can discard text or let a program run as the user, so it must not be given by
//! accident. The same rules hold for every question:
//!
//! 1. Answers are read where input enters the UI. Held keys and macros do not pass there again.
//! 2. Nothing counts until the question has been visible for a moment, so the keys and clicks that
//!    were on their way do nothing.
//! 3. No answer is selected at first, no key that types selects one, and only the end of the text
//!    leads to them.
//! 4. A question takes the keyboard only if the user has caused or opened it. It then stays even if
//!    it ends, so that the keys which were meant for it go nowhere else.

mod painting;

use apex_commands::exec::Kind;
use apex_replica::ids::{AttachmentId, Millis, RequestId};
use apex_replica::model::card::Occasion;
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::overlay::{Choice, Event};
use apex_replica::protocol::trust::Action as Decision;

use super::question::{Outcome, Question, Shortcut, Source};
use super::trust::{Command, Topic};
use super::waiting::Waiting;
use crate::app::failure::{Result, miss};
use crate::app::intent::{self, Intent};
use crate::app::overlay::{Presence, REACTION_MS};
use crate::app::part::Reply;
use crate::app::terminal;
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::input::control::{Control, Gesture};
use crate::input::key::{Code, Key};
use crate::input::{Action, Button, Input, MouseKind};
use crate::view::floating::banner;
use crate::view::floating::question::Page;

const YES: &str = "Alt-Shift-Y";
const NO: &str = "Alt-Shift-N";
/// The menu's key. Its `Y` also says yes, for a terminal that does not send Alt.
const MENU: &str = "Ctrl-K";
/// A pause in input. It is longer than the delay before a key repeats.
const PAUSE_MS: u64 = 1000;

#[derive(Debug, Default)]
pub(crate) struct Asking {
    pub(crate) waiting: Waiting,
    shown: Option<Shown>,
    /// The question that the menu has replaced, and whether no other key has arrived since.
    behind_menu: Option<(Question, bool)>,
    sent: Option<Sent>,
    /// The tool whose command has been sent its answer, until the router has seen that.
    pub(crate) answered: Option<AttachmentId>,
    /// When the current pause in input is long enough for a banner.
    pause_end: Option<Millis>,
    has_banner_due: bool,
}

#[derive(Debug)]
struct Shown {
    question: Question,
    form: Form,
    answerable_at: Millis,
    /// The first visible line.
    top: usize,
    selected: Option<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    /// A box that has the keyboard.
    Box,
    /// Two rows in place of the messages, for a tool that needs trust. Any input but an answer
    /// closes them, and has its usual effect.
    Banner,
}

/// An answer that the daemon has yet to store.
#[derive(Debug)]
struct Sent {
    request: RequestId,
    decision: Decision,
    topic: Topic,
    command: Option<Command>,
}

/// Opening and closing questions.
impl Asking {
    /// Opens a question that the user has caused.
    pub(crate) fn ask(&mut self, ws: &mut Workspace, question: Question) {
        self.cancel(ws);
        self.waiting.note_shown(&question.source);
        self.shown = Some(Shown::new(question, Form::Box, ws.now));
    }

    /// Opens the question that has waited longest. Returns the command with which its tool shows
    /// more about it.
    pub(super) fn open_next(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        let banner = self.shown.take_if(|shown| shown.form == Form::Banner);
        let next = (self.waiting.next_announced(ws))
            .or(banner.map(|shown| shown.question))
            .or_else(|| self.waiting.first_trust(ws));
        let Some(question) = next else {
            return miss("no tool or program is waiting for an answer");
        };

        let mut intent = None;
        if let Source::Announced(tool, asked) = &question.source
            && let tool = tools::name(ws, *tool)
            && let Some(command) = tools::command_on(ws, tool, Occasion::Question)
        {
            intent = Some(Intent::tool(
                ws,
                ws.command_view(),
                tool,
                &format!("{command} {}", asked.id),
            ));
        }
        self.ask(ws, question);
        Ok(intent)
    }

    pub(crate) fn open_request(&mut self, ws: &mut Workspace) {
        match self.waiting.next_request(ws) {
            Some(question) => self.ask(ws, question),
            None => ws.info("no tool is waiting for permissions"),
        }
    }

    /// Shows a question about trust again. This action has the keys of the answers, which would
    /// otherwise edit the file when they come too late.
    pub(crate) fn reopen_trust(&mut self, ws: &mut Workspace) -> Result {
        let Some(question) = self.waiting.first_trust(ws) else {
            return miss("no tool is asking for trust");
        };

        self.ask(ws, question);
        if let Some(shown) = &mut self.shown {
            shown.outlast_repeat(ws.now);
        }
        Ok(())
    }

    /// Shows or hides the banner. With `is_busy`, an overlay has the keyboard or input is held.
    pub(crate) fn advance(&mut self, ws: &Workspace, is_busy: bool) {
        // The acme preset has a window for these.
        if self.is_open() || !ws.session.is_attached() || ws.session.is_acme() {
            return;
        }

        let has_ended = |shown: &mut Shown| self.waiting.has_ended(ws, &shown.question.source);
        self.shown.take_if(has_ended);
        let due = self.waiting.next_unseen(ws);
        self.has_banner_due = due.is_some();

        let is_welcome = || {
            let may_answer =
                ws.session.is_leading() || self.shown.is_some() && ws.session.has_company();
            !is_busy
                && may_answer
                && !ws.session.is_offline()
                && self.pause_end.is_none_or(|end| end <= ws.now)
                && ws.unseen_error().is_none()
                && !terminal::has_focus(ws)
        };
        if self.shown.is_none() && due.is_none() || !is_welcome() {
            self.shown = None;
            return;
        }

        match &self.shown {
            Some(shown) if shown.is_answerable(ws.now) => {
                self.waiting.note_shown(&shown.question.source);
            }
            Some(_) => {}
            None => {
                self.shown =
                    due.map(|due| Shown::new(Question::of_trust(due), Form::Banner, ws.now));
            }
        }
    }

    /// Closes the question without an answer.
    pub(super) fn cancel(&mut self, ws: &mut Workspace) {
        if let Some(shown) = self.shown.take() {
            tell_cancelled(ws, &shown.question.source);
        }
    }

    /// Notes an input that is not for a question. It closes the banner, and drops a command that
    /// waits for a stored answer, because the user has moved on.
    pub(super) fn pass(&mut self, ws: &Workspace, input: &Input) {
        if input.is_pointer_motion() {
            return;
        }

        self.shown.take_if(|shown| shown.form == Form::Banner);
        self.pause_end = Some(ws.now.after(PAUSE_MS));
        if let Some(sent) = &mut self.sent {
            sent.command = None;
        }
    }

    /// Cancels a command's question for a user who types a command instead, or who quits. Returns
    /// whether the input, given after the key bindings, is such a one.
    pub(super) fn give_way(&mut self, ws: &mut Workspace, bound: Option<&Input>) -> bool {
        let leaves = |input: &Input| {
            let is_ex = ws.has_vim_keys() && *input == Input::typed(':');
            let quits = input.kind() == Kind::Exit || *input == Input::action("abort-wait");
            is_ex || quits || *input == Input::Action(Action::COMMAND_LINE)
        };
        let gives_way = self.source().is_some_and(Source::is_fleeting) && bound.is_some_and(leaves);
        if gives_way {
            self.cancel(ws);
        }
        gives_way
    }

    /// Ends the questions of tools that have stopped.
    pub(crate) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId) -> bool) {
        self.waiting.withdraw(&is_gone);
        self.withdraw_offer(|tool, _| is_gone(tool));
    }

    /// Ends a command's question, if `is_gone` holds for its tool and its id.
    pub(crate) fn withdraw_offer(&mut self, is_gone: impl Fn(AttachmentId, u64) -> bool) {
        if let Some(shown) = &mut self.shown
            && let Source::Offer {
                tool,
                id,
                is_withdrawn,
            } = &mut shown.question.source
        {
            *is_withdrawn |= is_gone(*tool, *id);
        }
    }

    pub(super) fn presence(&self) -> Presence {
        match self.shown.as_ref().map(|shown| shown.form) {
            Some(Form::Box) => Presence::Focused,
            Some(Form::Banner) => Presence::Passive,
            None => Presence::Hidden,
        }
    }

    pub(crate) fn is_shown(&self) -> bool {
        self.shown.is_some()
    }

    /// Returns whether a question has the keyboard.
    pub(crate) fn is_open(&self) -> bool {
        self.presence() == Presence::Focused
    }

    /// Returns whether a command of the user's runs again if the answer is yes.
    pub(crate) fn has_command(&self) -> bool {
        matches!(self.source(), Some(Source::Trust(request)) if request.command.is_some())
    }

    fn source(&self) -> Option<&Source> {
        Some(&self.shown.as_ref()?.question.source)
    }

    pub(super) fn deadline(&self, now: Millis) -> Option<Millis> {
        let due = match &self.shown {
            Some(shown) => Some(shown.answerable_at),
            None => self.pause_end.filter(|_| self.has_banner_due),
        };
        due.filter(|at| now < *at)
    }
}

/// Taking answers.
impl Asking {
    /// Sees each input as it arrives from the front end.
    pub(super) fn on_arrival(
        &mut self,
        ws: &mut Workspace,
        input: Input,
    ) -> Result<intent::Outcome<Input>> {
        let behind_menu = self.behind_menu.take().filter(|(_, is_new)| *is_new);
        self.behind_menu = behind_menu.map(|(question, _)| (question, false));

        let opens_menu =
            |shown: &mut Shown| input.is_key(MENU) && shown.choice_on(Shortcut::Yes, ws).is_some();
        if let Some(shown) = self.shown.take_if(opens_menu) {
            self.behind_menu = Some((shown.question, true));
        }

        let shortcut = match input {
            Input::Key(key) => shortcut_of(key),
            _ => None,
        };
        let used = match (self.shown.as_ref().map(|shown| shown.form), shortcut) {
            (Some(_), Some(shortcut)) => self.take_shortcut(ws, shortcut),
            (Some(Form::Box), None) => {
                ws.clear_message();
                self.take_in_box(ws, &input)
            }
            (Some(Form::Banner), None) if self.take_in_banner(ws, &input) => Ok(None),
            (Some(Form::Banner), None) | (None, _) => {
                self.pass(ws, &input);
                return Ok(intent::Outcome::Left(input));
            }
        };
        used.map(intent::Outcome::Used)
    }

    fn take_shortcut(&mut self, ws: &mut Workspace, shortcut: Shortcut) -> Result<Option<Intent>> {
        let Some(shown) = &mut self.shown else {
            return Ok(None);
        };
        if !shown.is_answerable(ws.now) {
            shown.outlast_repeat(ws.now);
            return Ok(None);
        }

        // In a question that has only a yes, a no is the way out.
        let is_way_out = shortcut == Shortcut::No && shown.choice_on(Shortcut::Yes, ws).is_some();
        let way_out = is_way_out.then(|| shown.question.answers.len() - 1);
        shown.selected = shown.choice_on(shortcut, ws).or(way_out);
        self.answer(ws)
    }

    /// Returns whether the input is used up.
    fn take_in_banner(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        let is_click_on_it = matches!(input, Input::Mouse(mouse) if mouse.is_press()
            && !ws.geometry.is_browser
            && banner::covers(ws.geometry.size, ws.geometry.options.has_status_row, mouse.y));
        let Some(shown) = self
            .shown
            .take_if(|_| is_click_on_it || input.is_key("Esc"))
        else {
            return false;
        };

        self.waiting.note_shown(&shown.question.source);
        self.pass(ws, input);
        if is_click_on_it {
            self.ask(ws, shown.question);
        }
        true
    }

    fn take_in_box(&mut self, ws: &mut Workspace, input: &Input) -> Result<Option<Intent>> {
        let Some(shown) = &mut self.shown else {
            return Ok(None);
        };
        let page = shown.page(ws);
        let height = page.height().cast_signed();

        let mut clicked = None;
        match input {
            Input::Key(key) => match key.code {
                Code::Esc => self.cancel(ws),
                Code::Enter => return self.answer(ws),
                Code::Down if !shown.is_answerable(ws.now) => {}
                Code::Down => shown.step(&page, 1),
                Code::Up => shown.step(&page, -1),
                Code::PageDown => shown.scroll(&page, height),
                Code::PageUp => shown.scroll(&page, -height),
                Code::End => shown.scroll(&page, isize::MAX),
                Code::Home => shown.scroll(&page, isize::MIN),
                _ => {
                    shown.selected = None;
                    return miss("typing does not answer a question; use Down and Enter, or Esc");
                }
            },
            Input::Mouse(_) if ws.geometry.is_browser => {}
            Input::Mouse(mouse) => match mouse.kind {
                MouseKind::Wheel(rows) => shown.scroll(&page, rows.into()),
                MouseKind::Down(Button::First) => {
                    clicked = page.choice_at(shown.top, mouse.x, mouse.y);
                }
                _ => {}
            },
            _ => match input.control() {
                // The label shows that the button was one of this question's.
                Some((Control::Item(index, label), Gesture::Click))
                    if shown
                        .question
                        .answers
                        .get(*index)
                        .is_some_and(|answer| answer.label == *label) =>
                {
                    clicked = Some(*index);
                }
                _ => shown.selected = None,
            },
        }

        match (clicked, &mut self.shown) {
            (Some(choice), Some(shown)) if shown.is_answerable(ws.now) => {
                shown.selected = Some(choice);
                // A second click must not reach what the question has covered.
                ws.double_clicks.claim(Receiver::Button);
                self.answer(ws)
            }
            _ => Ok(None),
        }
    }

    /// Says yes to the question that the user has opened the menu on.
    pub(super) fn answer_from_menu(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        let Some((question, _)) = self.behind_menu.take() else {
            return miss("there is no question to answer; you can still choose `Trust`");
        };

        let mut shown = Shown::new(question, Form::Box, ws.now);
        shown.selected = shown.question.answer_on(Shortcut::Yes);
        self.shown = Some(shown);
        self.answer(ws)
    }

    /// Closes the question with the selected answer, unless that cannot be given now.
    fn answer(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        let Some(shown) = &self.shown else {
            return Ok(None);
        };
        if self.waiting.has_ended(ws, &shown.question.source) {
            self.shown = None;
            return miss("that question was answered elsewhere or withdrawn");
        }
        let Some(choice) = shown.selected else {
            return miss("choose an answer with Down, or close the question with Esc");
        };

        // A command says for itself what it needs, and one must be able to quit while offline.
        match shown.question.answers[choice].outcome {
            Outcome::TellTool => ws
                .require_connection()
                .and_then(|()| ws.require_full_ui())?,
            Outcome::Store(_) => ws.require_connection()?,
            Outcome::Run(_) | Outcome::EditBinary(_) | Outcome::Leave => {}
        }

        ws.clear_message();
        let question = self.shown.take().map(|shown| shown.question);
        Ok(question.and_then(|question| self.carry_out(ws, question, choice)))
    }

    /// Returns the command to run, if the answer has one.
    fn carry_out(
        &mut self,
        ws: &mut Workspace,
        mut question: Question,
        choice: usize,
    ) -> Option<Intent> {
        match (
            question.answers.swap_remove(choice).outcome,
            question.source,
        ) {
            (Outcome::Run(invocation), _) => return Some(Intent::Confirmed(invocation)),
            (Outcome::EditBinary(id), _) => {
                ws.binaries.allow(id);
                ws.info("you can now edit this binary file");
            }
            (Outcome::Store(decision), Source::Trust(request)) => {
                let topic = request.topic();
                self.sent = Some(Sent {
                    request: ws.session.ask(topic.request(decision)),
                    decision,
                    topic,
                    command: request.command,
                });
            }
            (Outcome::TellTool, Source::Offer { tool, id, .. }) => {
                let picked = Choice {
                    index: choice.try_into().ok(),
                    ..Choice::default()
                };
                tools::send(ws, tool, Event::Picked(id, picked));
                self.answered = Some(tool);
            }
            (Outcome::TellTool, Source::Announced(tool, asked)) => {
                // If the link loses the answer, the question returns with the next subscription.
                channel::send(&mut ws.session, ToTool::Choice(tool, asked.id, choice));
                self.waiting.note_answered((tool, asked));
            }
            (Outcome::Leave | Outcome::Store(_) | Outcome::TellTool, source) => {
                tell_cancelled(ws, &source);
            }
        }
        None
    }

    /// Returns the waiting command once the daemon has stored a yes.
    pub(crate) fn on_reply(
        &mut self,
        ws: &mut Workspace,
        request: RequestId,
        answer: &Reply,
    ) -> Option<Intent> {
        let sent = self.sent.take_if(|sent| sent.request == request)?;
        if let Err(error) = answer {
            ws.error(&error.message);
            return None;
        }

        let is_yes = sent.decision == Decision::Trust;
        ws.info(sent.topic.confirmation(is_yes));
        is_yes.then_some(Intent::Run(sent.command?.invocation))
    }
}

impl Shown {
    fn new(question: Question, form: Form, now: Millis) -> Self {
        Self {
            question,
            form,
            answerable_at: now.after(REACTION_MS),
            top: 0,
            selected: None,
        }
    }

    fn is_answerable(&self, now: Millis) -> bool {
        self.answerable_at <= now
    }

    /// Keeps a key that is being held down from answering when it repeats.
    fn outlast_repeat(&mut self, now: Millis) {
        self.answerable_at = now.after(PAUSE_MS);
    }

    /// Returns the answer that a shortcut would give now.
    fn choice_on(&self, shortcut: Shortcut, ws: &Workspace) -> Option<usize> {
        let is_read = self.form == Form::Banner || self.page(ws).shows_end(self.top);
        let choice = self.question.answer_on(shortcut)?;
        (is_read && self.is_answerable(ws.now)).then_some(choice)
    }

    fn page(&self, ws: &Workspace) -> Page {
        let Question {
            title,
            detail,
            answers,
            ..
        } = &self.question;
        let labels = answers.iter().map(|answer| answer.label.as_str());
        Page::new(&format!("{title}\n\n{detail}"), labels, ws.geometry.size)
    }

    fn scroll(&mut self, page: &Page, rows: isize) {
        self.top = self.top.saturating_add_signed(rows).min(page.last_top());
        self.selected = None;
    }

    /// Moves among the answers. Down reaches them only at the end of the text.
    fn step(&mut self, page: &Page, rows: isize) {
        let next = match self.selected {
            Some(choice) => choice.checked_add_signed(rows),
            None => (rows > 0 && page.shows_end(self.top)).then_some(0),
        };
        let Some(next) = next else {
            return self.scroll(page, rows);
        };

        let choice = next.min(self.question.answers.len() - 1);
        self.selected = Some(choice);
        self.top = page.top_for(choice);
    }
}

/// Lets a tool's command go on that waits for an answer.
fn tell_cancelled(ws: &mut Workspace, source: &Source) {
    if let Source::Offer {
        tool,
        id,
        is_withdrawn: false,
    } = *source
    {
        tools::send(ws, tool, Event::Cancelled(id));
    }
}

fn shortcut_of(key: Key) -> Option<Shortcut> {
    let mut all = [(YES, Shortcut::Yes), (NO, Shortcut::No)].into_iter();
    let found = all.find(|(name, _)| Key::parse(name) == Ok(key.canonical()));
    found.map(|(_, shortcut)| shortcut)
}
