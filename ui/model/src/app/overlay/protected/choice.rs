//! The questions that tools ask at any time, and the next steps that commands offer.
//!
//! 1. A tool's question is only announced until the user opens it. A command's steps open at once.
//! 2. No choice is selected at first, and no key that types selects one.
//! 3. A box that a command has opened can be answered only once it has been visible, so keys and
//!    clicks that were on their way do nothing. In a box that the user has opened, a click selects
//!    and only a second one answers, so the rest of a double click is harmless.
//! 4. The box stays when its question ends, so the keys that were meant for it go nowhere else.

use apex_commands::exec::{Invocation, Kind, Step};
use apex_replica::ids::{AttachmentId, Millis, SERVER};
use apex_replica::protocol::channel::{ToTool, ToolQuestion};
use apex_replica::protocol::overlay::{Choice, Event};

use crate::app::failure::{Result, miss};
use crate::app::intent::Intent;
use crate::app::overlay::REACTION_MS;
use crate::app::overlay::canvas::{Canvas, add_dialog, answers};
use crate::app::screen::sheet::Sheet;
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::browser::parts::{self, Dialog};
use crate::input::control::{Control, Gesture};
use crate::input::key::Code;
use crate::input::{Action, Button, Input, MouseKind};
use crate::layout::wrap::spelled;
use crate::view::file_row::shortened;
use crate::view::floating::choice::Page;

/// The last choice among a command's steps.
const CANCEL: &str = "Cancel";

#[derive(Debug, Default)]
pub(crate) struct ChoicePrompt {
    /// Oldest first.
    waiting: Vec<(AttachmentId, ToolQuestion)>,
    /// The questions that this UI has answered, while their tools may still list them.
    sent: Vec<(AttachmentId, ToolQuestion)>,
    open: Option<Open>,
    /// The tool whose command has been sent its answer, until the router has seen that.
    pub(crate) answered: Option<AttachmentId>,
}

#[derive(Debug)]
struct Open {
    asked: (AttachmentId, ToolQuestion),
    origin: Origin,
    /// When it can be answered, if a command has opened it.
    answerable_at: Option<Millis>,
    /// The first visible line.
    top: usize,
    selected: Option<usize>,
}

/// The source of the open question, which decides where its answer goes.
#[derive(Debug)]
enum Origin {
    /// A tool's list of questions.
    Announced,
    /// One of apex's commands, which has ended. Each step runs another.
    BuiltIn(Vec<Invocation>),
    /// A tool's command, which waits for the answer.
    Offer,
    /// The same after the tool has closed it or stopped.
    Withdrawn,
}

impl ChoicePrompt {
    /// Replaces a tool's questions.
    pub(crate) fn set(&mut self, tool: AttachmentId, questions: Vec<ToolQuestion>) {
        let is_current = |asked: &(_, _)| asked.0 != tool || questions.contains(&asked.1);
        self.waiting.retain(is_current);
        self.sent.retain(is_current);

        for asked in questions.into_iter().map(|question| (tool, question)) {
            if !self.waiting.contains(&asked) && !self.sent.contains(&asked) {
                self.waiting.push(asked);
            }
        }
    }

    pub(crate) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId) -> bool) {
        self.waiting.retain(|asked| !is_gone(asked.0));
        self.sent.retain(|asked| !is_gone(asked.0));
        self.withdraw_offer(|tool, _| is_gone(tool));
    }

    /// Ends a command's question, if `is_gone` holds for its tool and its id.
    pub(crate) fn withdraw_offer(&mut self, is_gone: impl Fn(AttachmentId, u64) -> bool) {
        if let Some(open) = &mut self.open
            && matches!(open.origin, Origin::Offer)
            && is_gone(open.asked.0, open.asked.1.id)
        {
            open.origin = Origin::Withdrawn;
        }
    }

    pub(crate) fn announcement(&self, ws: &Workspace) -> Option<String> {
        if self.is_open() {
            return None;
        }
        let (tool, question) = self.waiting.first()?;
        let title = shortened(
            &question.title,
            usize::from(ws.geometry.size.width / 3).max(8),
        );
        let more = match self.waiting.len() - 1 {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        Some(format!("{} asks: {title}{more}", tools::name(ws, *tool)))
    }

    /// Returns the command with which the tool shows more about the question.
    pub(crate) fn open_announced(&mut self, ws: &Workspace) -> Result<Option<Intent>> {
        let Some(asked) = self.waiting.first().cloned() else {
            return miss("no tool or program is waiting for an answer");
        };
        let tool = tools::name(ws, asked.0);
        let command = tools::command_on(ws, tool, "question");
        let line = command.map(|it| format!("{it} {}", asked.1.id));
        let intent = line.map(|it| Intent::tool(ws, ws.command_view(), tool, &it));
        // If the user leaves it for later, the others come first.
        self.waiting.rotate_left(1);
        self.open = Some(Open {
            asked,
            origin: Origin::Announced,
            answerable_at: None,
            top: 0,
            selected: None,
        });
        Ok(intent)
    }

    /// Offers the next steps of one of apex's own commands.
    pub(crate) fn offer(
        &mut self,
        ws: &mut Workspace,
        title: &str,
        detail: &str,
        steps: Vec<Step>,
    ) {
        let question = ToolQuestion {
            id: 0,
            title: ws.relative(title),
            detail: ws.relative(detail),
            choices: steps.iter().map(|step| step.label.clone()).collect(),
        };
        let steps = steps.into_iter().map(|step| step.invocation).collect();
        self.open_steps(ws, (SERVER, question), Origin::BuiltIn(steps));
    }

    /// Offers the next steps of a tool's command.
    pub(crate) fn offer_for(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        steps: ToolQuestion,
    ) {
        self.open_steps(ws, (tool, steps), Origin::Offer);
    }

    fn open_steps(
        &mut self,
        ws: &mut Workspace,
        mut asked: (AttachmentId, ToolQuestion),
        origin: Origin,
    ) {
        self.cancel(ws);

        asked.1.choices.push(CANCEL.into());
        self.open = Some(Open {
            asked,
            origin,
            answerable_at: Some(ws.now.after(REACTION_MS)),
            top: 0,
            selected: None,
        });
    }

    /// Cancels a command's question for a user who types a command instead, or who quits. Returns
    /// whether the input, given after the key bindings, is such a one.
    pub(super) fn give_way(&mut self, ws: &mut Workspace, bound: Option<&Input>) -> bool {
        let leaves = bound.is_some_and(|input| {
            let is_ex = ws.has_vim_keys() && *input == Input::typed(':');
            is_ex || *input == Input::Action(Action::COMMAND_LINE) || input.kind() == Kind::Exit
        });
        let gives_way = leaves && self.open.as_ref().is_some_and(Open::is_of_command);
        if gives_way {
            self.cancel(ws);
        }
        gives_way
    }

    /// Closes the box. A question that was announced stays so.
    pub(super) fn cancel(&mut self, ws: &mut Workspace) {
        if let Some(open) = self.open.take()
            && matches!(open.origin, Origin::Offer)
        {
            let (tool, question) = open.asked;
            tools::send(ws, tool, Event::Cancelled(question.id));
        }
    }

    fn answer(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        let Some(open) = &self.open else {
            return Ok(None);
        };
        if self.has_ended(open) {
            self.open = None;
            return miss("that question was answered elsewhere or withdrawn");
        }
        // A step says for itself what it needs, and one must be able to quit while offline.
        if !matches!(open.origin, Origin::BuiltIn(_)) {
            ws.require_connection()?;
            ws.require_full_ui()?;
        }
        let Some(choice) = open.selected else {
            return miss("choose an answer with Down, or close the question with Esc");
        };

        let is_cancel = open.is_of_command() && choice + 1 == open.asked.1.choices.len();
        if is_cancel {
            self.cancel(ws);
            return Ok(None);
        }
        Ok(self.deliver(ws, choice))
    }

    /// Closes the box with a choice. Returns the step, if apex itself has to take it.
    fn deliver(&mut self, ws: &mut Workspace, choice: usize) -> Option<Intent> {
        let Open { asked, origin, .. } = self.open.take()?;
        let (tool, question) = &asked;
        match origin {
            Origin::BuiltIn(steps) => return steps.into_iter().nth(choice).map(Intent::Confirmed),
            Origin::Offer => {
                let picked = Choice {
                    index: choice.try_into().ok(),
                    ..Choice::default()
                };
                tools::send(ws, *tool, Event::Picked(question.id, picked));
                self.answered = Some(*tool);
            }
            Origin::Announced => {
                // If the link loses the answer, the question returns with the next subscription.
                channel::send(&mut ws.session, ToTool::Choice(*tool, question.id, choice));
                self.waiting.retain(|other| *other != asked);
                self.sent.push(asked);
            }
            Origin::Withdrawn => {}
        }
        None
    }

    fn click(&mut self, ws: &mut Workspace, choice: usize) -> Result<Option<Intent>> {
        let Some(open) = self.open.as_mut().filter(|open| open.is_answerable(ws.now)) else {
            return Ok(None);
        };
        let was_selected = open.selected.replace(choice) == Some(choice);
        if was_selected || open.is_of_command() {
            // A third click must not reach what the question has covered.
            ws.double_clicks.claim(Receiver::Button);
            return self.answer(ws);
        }
        ws.double_clicks.claim(Receiver::Overlay);
        Ok(None)
    }

    pub(super) fn deadline(&self, now: Millis) -> Option<Millis> {
        self.open.as_ref()?.answerable_at.filter(|at| now < *at)
    }

    fn has_ended(&self, open: &Open) -> bool {
        match open.origin {
            Origin::Announced => !self.waiting.contains(&open.asked),
            Origin::BuiltIn(_) | Origin::Offer => false,
            Origin::Withdrawn => true,
        }
    }

    pub(super) fn take(&mut self, ws: &mut Workspace, input: &Input) -> Result<Option<Intent>> {
        let Some(open) = &mut self.open else {
            return Ok(None);
        };
        let page = Page::new(&open.asked.1, ws.geometry.size);
        let height = page.height().cast_signed();
        match input {
            Input::Key(key) => match key.code {
                Code::Esc => self.cancel(ws),
                Code::Enter => return self.answer(ws),
                Code::Down if !open.is_answerable(ws.now) => {}
                Code::Down => open.step(&page, 1),
                Code::Up => open.step(&page, -1),
                Code::PageDown => open.scroll(&page, height),
                Code::PageUp => open.scroll(&page, -height),
                Code::End => open.scroll(&page, isize::MAX),
                Code::Home => open.scroll(&page, isize::MIN),
                _ => {
                    open.selected = None;
                    return miss("typing does not answer a question; use Down and Enter, or Esc");
                }
            },
            Input::Mouse(_) if ws.geometry.is_browser => {}
            Input::Mouse(mouse) => match (mouse.kind, page.choice_at(open.top, mouse.x, mouse.y)) {
                (MouseKind::Wheel(rows), _) => open.scroll(&page, rows.into()),
                (MouseKind::Down(Button::First), Some(choice)) => return self.click(ws, choice),
                _ => {}
            },
            _ if let Some((Control::Item(choice, label), Gesture::Click)) = input.control()
                && open.asked.1.choices.get(*choice) == Some(label) =>
            {
                return self.click(ws, *choice);
            }
            _ => open.selected = None,
        }
        Ok(None)
    }
}

impl Open {
    const fn is_of_command(&self) -> bool {
        self.answerable_at.is_some()
    }

    fn is_answerable(&self, now: Millis) -> bool {
        self.answerable_at.is_none_or(|at| at <= now)
    }

    /// Returns what Esc does.
    const fn way_out(&self) -> &'static str {
        if self.is_of_command() {
            "cancel"
        } else {
            "later"
        }
    }

    fn scroll(&mut self, page: &Page, rows: isize) {
        self.top = self.top.saturating_add_signed(rows).min(page.last_top());
        self.selected = None;
    }

    /// Moves among the choices. Down reaches them only at the end of the text.
    fn step(&mut self, page: &Page, rows: isize) {
        let next = match self.selected {
            Some(choice) => choice.checked_add_signed(rows),
            None => (rows > 0 && self.top >= page.last_top()).then_some(0),
        };
        let Some(next) = next else {
            return self.scroll(page, rows);
        };
        let choice = next.min(self.asked.1.choices.len().saturating_sub(1));
        self.selected = Some(choice);
        self.top = page.top_for(choice);
    }
}

/// Painting the open question.
impl ChoicePrompt {
    pub(crate) const fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(super) fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let Some(open) = &self.open else { return };
        let page = Page::new(&open.asked.1, ws.geometry.size);
        let next = match open.selected {
            _ if !open.is_answerable(ws.now) => "",
            None if open.top < page.last_top() => "PageDown: read on  End: choices  ",
            None => "Down: choose  ",
            Some(_) => "Enter or click: answer  ",
        };
        let keys = match self.has_ended(open) {
            true => "Answered or withdrawn  Enter: close".into(),
            false => format!("{next}Esc: {}", open.way_out()),
        };
        let title = match open.origin {
            Origin::BuiltIn(_) => "apex".into(),
            _ => format!("{} asks", tools::name(ws, open.asked.0)),
        };
        match canvas {
            Canvas::Cells(grid) => page.paint(grid, [&title, &keys], open.top, open.selected),
            Canvas::Page(sheet) => self.describe(sheet, open, &title, &page, ws.now),
        }
    }

    fn describe(&self, sheet: &mut Sheet<'_>, open: &Open, title: &str, page: &Page, now: Millis) {
        let question = &open.asked.1;
        let choice = |(index, label): (usize, &String)| match open.is_answerable(now) {
            true => parts::Button {
                is_current: open.selected == Some(index),
                ..parts::Button::new(label, Control::Item(index, label.clone()))
            },
            false => parts::Button::plain(label),
        };
        let (note, keys): (_, &[_]) = match open.selected {
            _ if self.has_ended(open) => ("Answered or withdrawn", &[("Enter", "close")]),
            // Its choices are all the buttons that it needs.
            _ if open.is_of_command() => ("", &[]),
            None => ("", &[("Esc", "later")]),
            Some(_) => ("", &[("Enter", "answer"), ("Esc", "later")]),
        };
        let text = format!("{}\n\n{}", question.title, question.detail);
        let dialog = Dialog {
            title: spelled(title),
            text: sheet.spans(text.trim_end(), sheet.role(&["ui.popup"]), &[], &[]),
            scroll: [open.top, page.last_top()],
            choices: question.choices.iter().enumerate().map(choice).collect(),
            note: note.into(),
            buttons: answers(keys),
            ..Dialog::default()
        };
        add_dialog(sheet, "choice", dialog);
    }
}
