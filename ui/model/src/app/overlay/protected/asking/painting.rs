//! Paints the question that is shown, in cells or as the elements of a page.

use super::{Asking, Form, NO, Shown, YES};
use crate::app::overlay::canvas::{Canvas, add_dialog, answers};
use crate::app::overlay::protected::question::{Answer, Shortcut, Source};
use crate::app::overlay::protected::trust::{Need, TrustRequest};
use crate::app::screen::sheet::Sheet;
use crate::app::workspace::Workspace;
use crate::browser::parts::{Button, Dialog};
use crate::input::control::Control;
use crate::layout::wrap::spelled;
use crate::view::floating::banner::Contents;

/// A narrower screen needs the room for the keys.
const TITLE_SCREEN_WIDTH_MIN: u16 = 72;
const MENU_SCREEN_WIDTH_MIN: u16 = 80;
/// The columns that a long subject leaves for the name of a tool.
const DETAIL_WIDTH: u16 = 30;

impl Asking {
    pub(in crate::app::overlay::protected) fn paint(
        &self,
        ws: &Workspace,
        canvas: &mut Canvas<'_, '_>,
    ) {
        let Some(shown) = &self.shown else { return };
        if let (Form::Banner, Source::Trust(request)) = (shown.form, &shown.question.source) {
            return shown.paint_banner(ws, request, canvas);
        }

        let has_ended = self.waiting.has_ended(ws, &shown.question.source);
        let heading = match &shown.question.asker {
            Some(tool) => format!("{tool} asks"),
            None => "apex".into(),
        };
        match canvas {
            Canvas::Cells(grid) => {
                let keys = match has_ended {
                    true => "Answered or withdrawn  Enter: close".into(),
                    false => shown.keys(ws),
                };
                shown
                    .page(ws)
                    .paint(grid, [&heading, &keys], shown.top, shown.selected);
            }
            Canvas::Page(sheet) => shown.describe(ws, sheet, &heading, has_ended),
        }
    }
}

impl Shown {
    /// Names the keys that the box takes now.
    fn keys(&self, ws: &Workspace) -> String {
        let next = if !self.is_answerable(ws.now) {
            String::new()
        } else if self.selected.is_some() {
            "Enter: answer  ".into()
        } else if !self.page(ws).shows_end(self.top) {
            "PageDown: read on  End: choices  ".into()
        } else if self.question.answer_on(Shortcut::Yes).is_some() {
            format!("Down: choose  {YES} {}  ", yes(ws))
        } else {
            "Down: choose  ".into()
        };
        let way_out = if self.question.source.is_fleeting() {
            "cancel"
        } else {
            "later"
        };
        format!("{next}Esc: {way_out}")
    }

    fn describe(&self, ws: &Workspace, sheet: &mut Sheet<'_>, heading: &str, has_ended: bool) {
        let button = |(index, Answer { label, .. }): (usize, &Answer)| {
            if !self.is_answerable(ws.now) {
                return Button::plain(label);
            }
            Button {
                is_current: self.selected == Some(index),
                ..Button::new(label, Control::Item(index, label.clone()))
            }
        };

        let question = &self.question;
        let text = format!("{}\n\n{}", question.title, question.detail);
        let mut dialog = Dialog {
            title: spelled(heading),
            text: sheet.spans(text.trim_end(), sheet.role(&["ui.popup"]), &[], &[]),
            scroll: [self.top, self.page(ws).last_top()],
            choices: question.answers.iter().enumerate().map(button).collect(),
            ..Dialog::default()
        };
        if has_ended {
            dialog.note = "Answered or withdrawn".into();
            dialog.buttons = answers(&[("Enter", "close")]);
        }
        add_dialog(sheet, "choice", dialog);
    }

    fn paint_banner(&self, ws: &Workspace, request: &TrustRequest, canvas: &mut Canvas<'_, '_>) {
        let width = ws.geometry.size.width;
        let (title, reason) = request.wording();
        let (short_title, detail_width_min) = match request.need {
            Need::Code(_) => ("Trust?", 0),
            Need::Files { .. } | Need::Access { .. } => ("Allow?", DETAIL_WIDTH.min(width / 2)),
        };

        // A page wraps the words.
        let has_room = ws.geometry.is_browser || width >= TITLE_SCREEN_WIDTH_MIN;
        let keys = [(YES, yes(ws)), (NO, "no"), ("Esc", "later")];
        canvas.banner(&Contents {
            title: if has_room { title } else { short_title },
            answers: if self.is_answerable(ws.now) {
                &keys
            } else {
                &[]
            },
            subject: &request.subject,
            detail: &reason,
            detail_width_min,
        });
    }
}

/// Returns the meaning of the key for yes, with the other way if there is room for it.
const fn yes(ws: &Workspace) -> &'static str {
    let geometry = &ws.geometry;
    let has_menu = geometry.options.has_status_row && !geometry.is_browser;
    if has_menu && geometry.size.width >= MENU_SCREEN_WIDTH_MIN {
        "yes (or Ctrl-K Y)"
    } else {
        "yes"
    }
}
