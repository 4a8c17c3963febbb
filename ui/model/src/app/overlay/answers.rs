//! The answers of tools about one character of a file, such as its type or its value.

use apex_replica::ids::{AttachmentId, BufferId, Version};
use apex_replica::model::records;
use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::protocol::overlay::{Event, HoverAnswer, HoverRequest};
use apex_replica::text::Span;

use crate::app::tools;
use crate::app::tools::highlighting::{TextColours, moved};
use crate::app::workspace::Workspace;
use crate::view::floating::cursor::Note;

const ROW_COUNT_MAX: u16 = 16;

#[derive(Debug)]
pub(super) struct Answers {
    pub(super) request: HoverRequest,
    /// The shortest comes first, so that long documentation does not push it out of the popup.
    received: Vec<(AttachmentId, HoverAnswer)>,
}

/// The contents of a popup.
#[derive(Default)]
pub(super) struct Contents {
    text: String,
    styles: Vec<StyledSpan>,
    origin: String,
}

impl Answers {
    /// Asks every tool that provides hovers, other than `except`.
    pub(super) fn ask(
        ws: &mut Workspace,
        (buffer, version): (BufferId, Version),
        position: u64,
        except: Option<AttachmentId>,
    ) -> Self {
        let request = HoverRequest {
            id: ws.session.client.next_request().raw(),
            buffer,
            version,
            position,
        };
        for tool in tools::providers(ws, &records::HOVER_PROVIDER) {
            if Some(tool) != except {
                tools::send(ws, tool, Event::Hover(request));
            }
        }

        Self {
            request,
            received: Vec::new(),
        }
    }

    /// Takes an answer, unless it is for another request.
    pub(super) fn add(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        answer: &HoverAnswer,
        colours: &mut TextColours,
    ) {
        if answer.request != self.request.id || answer.text.trim().is_empty() {
            return;
        }
        let subject = Some(self.request.buffer);
        colours.mark_for(ws, subject, &answer.text, answer.code.clone());

        self.received.retain(|(other, _)| *other != tool);
        let place = (self.received).partition_point(|(_, old)| old.text.len() <= answer.text.len());
        self.received.insert(place, (tool, answer.clone()));
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.received.is_empty()
    }

    /// Returns the text that each answer describes.
    pub(super) fn spans(&self) -> impl Iterator<Item = Span> {
        self.received.iter().map(|(_, answer)| answer.at)
    }

    /// Joins the answers below a `preface`, which may be empty.
    pub(super) fn contents(
        &self,
        ws: &Workspace,
        preface: &str,
        colours: &TextColours,
    ) -> Contents {
        let mut contents = Contents {
            text: preface.into(),
            ..Contents::default()
        };
        let mut origins = Vec::new();

        for (tool, answer) in &self.received {
            if !contents.text.is_empty() {
                contents.text += "\n\n";
            }
            let start = contents.text.chars().count() as u64;
            let styles = moved(colours.of(&answer.text), |q| start + q);
            contents.text += answer.text.trim_end();
            contents.styles.extend(styles);

            let origin = tools::badge(ws, tools::name(ws, *tool));
            if !origin.is_empty() {
                origins.push(origin);
            }
        }
        contents.origin = origins.join(", ");
        contents
    }
}

impl Contents {
    pub(super) fn note(&self) -> Note<'_> {
        Note {
            origin: &self.origin,
            text: &self.text,
            styles: &self.styles,
            row_count_max: ROW_COUNT_MAX,
            prefers_above: true,
            ..Note::default()
        }
    }
}
