//! The questions that tools ask at any time, and the choices of built-in commands.
//!
//! 1. A tool's question is only announced until the user opens it.
//! 2. No choice is selected at first, and no key that types selects one. A click selects, and only
//!    a second one answers, so the rest of a double click that opened the box is harmless.
//! 3. The box stays when its question ends, so the keys that were meant for it go nowhere else.

use apex_core::ids::{AttachmentId, SERVER};
use apex_core::protocol::v2::extension::channel::{ToTool, ToolQuestion};

use crate::app::failure::{Result, miss};
use crate::app::intent::{Intent, built_in};
use crate::app::overlay::canvas::{Canvas, add_dialog, answers};
use crate::app::screen::sheet::Sheet;
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::browser::parts::{self, Dialog};
use crate::input::control::{Control, Gesture};
use crate::input::key::Code;
use crate::input::{Button, Input, MouseKind};
use crate::layout::wrap::spelled;
use crate::view::file_row::shortened;
use crate::view::floating::choice::Page;

#[derive(Debug, Default)]
pub(crate) struct ChoicePrompt {
    /// Oldest first.
    waiting: Vec<(AttachmentId, ToolQuestion)>,
    open: Option<Open>,
}

#[derive(Debug)]
struct Open {
    asked: (AttachmentId, ToolQuestion),
    /// The command line of each choice but the last, if apex itself asks.
    commands: Option<Vec<String>>,
    /// The first visible line.
    top: usize,
    selected: Option<usize>,
}

impl ChoicePrompt {
    /// Replaces a tool's questions.
    pub(crate) fn set(&mut self, tool: AttachmentId, questions: Vec<ToolQuestion>) {
        self.waiting
            .retain(|asked| asked.0 != tool || questions.contains(&asked.1));
        for asked in questions.into_iter().map(|question| (tool, question)) {
            if !self.waiting.contains(&asked) {
                self.waiting.push(asked);
            }
        }
    }

    pub(crate) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId) -> bool) {
        self.waiting.retain(|asked| !is_gone(asked.0));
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
            commands: None,
            top: 0,
            selected: None,
        });
        Ok(intent)
    }

    pub(crate) fn offer(&mut self, title: String, detail: String, choices: Vec<(String, String)>) {
        let (mut choices, commands): (Vec<_>, _) = choices.into_iter().unzip();
        choices.push("Close".into());
        self.open = Some(Open {
            asked: (
                SERVER,
                ToolQuestion {
                    id: 0,
                    title,
                    detail,
                    choices,
                },
            ),
            commands: Some(commands),
            top: 0,
            selected: None,
        });
    }

    fn answer(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        if self.open.as_ref().is_some_and(|open| self.has_ended(open)) {
            self.open = None;
            return miss("that question was answered elsewhere or withdrawn");
        }
        ws.require_connection()?;
        ws.require_full_ui()?;
        let open = self.open.take_if(|open| open.selected.is_some());
        let Some((choice, open)) = open.and_then(|open| Some((open.selected?, open))) else {
            return miss("choose an answer with Down, or leave it for later with Esc");
        };
        if let Some(commands) = open.commands {
            return Ok(commands
                .get(choice)
                .map(|line| Intent::Run(built_in(ws.command_view(), line))));
        }
        // If the link loses the answer, the question returns with the next subscription.
        self.waiting.retain(|asked| *asked != open.asked);
        let (tool, question) = open.asked;
        channel::send(&mut ws.session, ToTool::Choice(tool, question.id, choice));
        Ok(None)
    }

    fn click(&mut self, ws: &mut Workspace, choice: usize) -> Result<Option<Intent>> {
        let before = self
            .open
            .as_mut()
            .and_then(|it| it.selected.replace(choice));
        if before == Some(choice) {
            return self.answer(ws);
        }
        Ok(None)
    }

    fn has_ended(&self, open: &Open) -> bool {
        open.commands.is_none() && !self.waiting.contains(&open.asked)
    }

    pub(super) fn take(&mut self, ws: &mut Workspace, input: &Input) -> Result<Option<Intent>> {
        let Some(open) = &mut self.open else {
            return Ok(None);
        };
        let page = Page::new(&open.asked.1, ws.geometry.size);
        let height = page.height().cast_signed();
        match input {
            Input::Key(key) => match key.code {
                Code::Esc => self.open = None,
                Code::Enter => return self.answer(ws),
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
        let keys = match open.selected {
            _ if self.has_ended(open) => "Answered or withdrawn  Enter: close",
            None if open.top < page.last_top() => "PageDown: read on  End: choices  Esc: later",
            None => "Down: choose  Esc: later",
            Some(_) => "Enter or click: answer  Esc: later",
        };
        let title = match open.commands {
            Some(_) => "apex".into(),
            None => format!("{} asks", tools::name(ws, open.asked.0)),
        };
        match canvas {
            Canvas::Cells(grid) => page.paint(grid, [&title, keys], open.top, open.selected),
            Canvas::Page(sheet) => self.describe(sheet, open, &title, &page),
        }
    }

    fn describe(&self, sheet: &mut Sheet<'_>, open: &Open, title: &str, page: &Page) {
        let question = &open.asked.1;
        let choice = |(index, label): (usize, &String)| parts::Button {
            is_current: open.selected == Some(index),
            ..parts::Button::new(label, Control::Item(index, label.clone()))
        };
        let (note, keys): (_, &[_]) = match open.selected {
            _ if self.has_ended(open) => ("Answered or withdrawn", &[("Enter", "close")]),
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
