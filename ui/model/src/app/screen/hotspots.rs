//! The regions of a frame that a click can hit.

use apex_replica::ids::{AttachmentId, ViewId, WindowId};
use unicode_width::UnicodeWidthStr as _;

use crate::app::tools::questions;
use crate::app::tools::{self, segments};
use crate::app::windows::panel::running_commands;
use crate::app::workspace::Workspace;
use crate::input::{Button, Input, Mouse, MouseKind};
use crate::layout::Rect;
use crate::view::Frame;
use crate::view::file_row::{Part, Segment, fit_tabs};

#[derive(Clone, Debug)]
pub(crate) enum Hotspot {
    /// It only covers what is below.
    Blank,
    Window(WindowId),
    /// The label of a window in the row of files, or in a title.
    Tab(WindowId),
    Input(Input),
    Tool {
        view: ViewId,
        tool: String,
        line: String,
    },
    /// The name of a running command, which the second button kills.
    Running(String),
}

/// Each region covers those before it.
#[derive(Debug, Default)]
pub(crate) struct Hotspots(Vec<(Rect, Hotspot)>);

impl Hotspots {
    pub(crate) fn at(&self, mouse: Mouse) -> Option<&Hotspot> {
        let is_hit = |(area, spot): &&(Rect, Hotspot)| {
            let takes_button = match spot {
                Hotspot::Running(_) => mouse.kind == MouseKind::Down(Button::Second),
                _ => true,
            };
            takes_button && mouse.is_in(*area)
        };
        self.0.iter().rfind(is_hit).map(|(_, spot)| spot)
    }

    pub(crate) fn push(&mut self, area: Rect, spot: Hotspot) {
        self.0.push((area, spot));
    }

    /// Starts a new frame with its windows and its row of files.
    pub(crate) fn begin(&mut self, ws: &Workspace, frame: &Frame) {
        self.0.clear();
        for window in ws.geometry.visible.windows() {
            self.push(window.area, Hotspot::Window(window.id));
            let tag = ViewId::Tag(window.id);
            if let Some(title) = ws.geometry.options.title(tag) {
                let row = window.tag.after_first_column();
                let width = ws.geometry.options.gutter(ws.state(), tag, row.width);
                let area = Rect { width, ..row };
                self.push(area, Hotspot::Tab(window.id));
                self.add_row(ws, area, &fit_tabs(&title.tabs, width));
            }
        }
        self.add_row(ws, ws.geometry.visible.top, &frame.file_row);
        if ws.geometry.options.has_status_row {
            self.add_row(ws, frame.grid.message_row(0), &frame.status_row);
        }
    }

    fn add_row(&mut self, ws: &Workspace, mut rest: Rect, row: &[Segment]) {
        for segment in row {
            let area = take(&mut rest, &segment.text);
            self.push(area, of_part(ws, segment.part));
        }
    }

    /// Adds the parts of the status, which may start with the announcement of a question.
    pub(crate) fn add_status(
        &mut self,
        ws: &Workspace,
        frame: &Frame,
        status: &str,
        question: Option<String>,
    ) {
        if status.is_empty() {
            return;
        }
        let row = frame.grid.message_row(0);
        let is_message = |segment: &Segment| matches!(segment.part, Part::Message { .. });
        // The status has a space on each side. In the top row, it is right-aligned.
        let start = match frame.status_row.iter().position(is_message) {
            Some(index) => {
                let before = frame.status_row[..index].iter();
                before.map(|segment| width(&segment.text)).sum::<u16>() + 1
            }
            None => row.width.saturating_sub(width(status)).saturating_sub(1),
        };
        let mut rest = row.indented(start);
        rest.width = rest.width.min(width(status) + 1);
        let commands = running_commands(ws);
        let first_part = status.split(['|', '[']).next().unwrap_or_default();
        if question.is_some_and(|question| status.starts_with(&question)) {
            self.push(rest, Hotspot::Input(Input::action("answer-question")));
        } else if let Some(reminder) = questions::reminder(ws)
            && status.contains(&reminder.problem)
        {
            self.push(rest, Hotspot::Input(Input::action(reminder.action)));
        } else if status == segments::as_status(ws) {
            for (tool, text) in segments::shown(ws) {
                self.push(take(&mut rest, &text), of_tool(ws, tool));
            }
        } else if status == commands || first_part.trim_end() == commands {
            for path in commands.split_whitespace() {
                let name = path.rsplit('/').next().unwrap_or(path);
                let area = take(&mut rest, &format!("{path} "));
                self.push(area, Hotspot::Running(name.into()));
            }
        }
    }
}

/// Returns what a click on a part of a row does.
pub(crate) fn of_part(ws: &Workspace, part: Part) -> Hotspot {
    match part {
        Part::Project => Hotspot::Input(Input::action("focus-top-row")),
        Part::More => Hotspot::Input(Input::command("Windows")),
        Part::Tool(tool) => of_tool(ws, tool),
        Part::Window { window, .. } => Hotspot::Tab(window),
        Part::MenuKey => Hotspot::Input(Input::action("menu")),
        Part::Count(_) => Hotspot::Input(Input::command("NextError diagnostics")),
        Part::Mode | Part::Message { .. } | Part::Plain => Hotspot::Blank,
    }
}

fn of_tool(ws: &Workspace, tool: AttachmentId) -> Hotspot {
    match segments::nearest(ws, tool) {
        Some(segment) if !segment.command.is_empty() => Hotspot::Tool {
            view: segments::subject(ws),
            tool: tools::name(ws, tool).into(),
            line: segment.command.clone(),
        },
        _ => Hotspot::Blank,
    }
}

/// Takes the cells of a text from the start of a row.
fn take(row: &mut Rect, text: &str) -> Rect {
    let width = width(text).min(row.width);
    let taken = Rect { width, ..*row };
    *row = row.indented(width);
    taken
}

pub(crate) fn width(text: &str) -> u16 {
    u16::try_from(text.width()).unwrap_or(u16::MAX)
}
