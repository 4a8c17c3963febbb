//! A popup about the text on which the mouse pointer rests: its diagnostics, and what tools know.
//!
//! It takes no input. Every key and click closes it, and then means what it would without it.

use apex_replica::ids::{AttachmentId, BufferId, Millis, Version};
use apex_replica::model::decoration::Kind;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::overlay::Update;
use apex_replica::settings::BufferSettings;
use apex_replica::sort::Sort as _;
use apex_replica::text::{Span, Text};
use apex_replica::word::is_word;

use super::answers::Answers;
use super::assist::popup::add_note;
use super::canvas::Canvas;
use super::{Context, Overlay, Presence, Response};
use crate::app::screen::links::character_at;
use crate::app::tools;
use crate::app::tools::highlighting::TextColours;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::cursor::Space;

const SETTING: &str = "hover";
/// Longer than the pointer takes to cross a word on its way elsewhere.
const REST_MS: u64 = 400;
const DIAGNOSTIC_COUNT_MAX: usize = 5;
/// How far a word reaches to each side of the pointer, in code points.
const WORD_REACH_MAX: usize = 256;

#[derive(Debug, Default)]
pub(crate) struct Hover {
    state: State,
    colours: TextColours,
}

#[derive(Debug, Default)]
enum State {
    #[default]
    Away,
    /// The pointer is on text, but may be passing by.
    Resting {
        spot: Spot,
        due: Millis,
    },
    Asked(Inquiry),
}

/// A character on the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Spot {
    cell: (u16, u16),
    buffer: BufferId,
    version: Version,
    position: u64,
    /// The word around it, or else the character alone.
    word: Span,
}

/// A spot that tools have been asked about, and all that is known of it so far.
#[derive(Debug)]
struct Inquiry {
    spot: Spot,
    diagnostics: Vec<String>,
    answers: Answers,
}

impl Hover {
    /// Follows the pointer. Returns whether that has closed the popup.
    pub(crate) fn point_at(&mut self, ws: &Workspace, cell: (u16, u16)) -> bool {
        let spot = Spot::at(ws, cell);
        if let (State::Asked(inquiry), Some(spot)) = (&self.state, spot)
            && inquiry.covers(spot)
        {
            return false;
        }

        let was_shown = self.shown().is_some();
        self.state = match spot {
            Some(spot) => State::Resting {
                spot,
                due: ws.now.after(REST_MS),
            },
            None => State::Away,
        };
        was_shown
    }

    /// Catches up with the clock, and gives up once other text is under the pointer.
    pub(crate) fn advance(&mut self, ws: &mut Workspace) {
        let spot = match &self.state {
            State::Away => return,
            State::Resting { spot, .. } | State::Asked(Inquiry { spot, .. }) => *spot,
        };

        if Spot::at(ws, spot.cell) != Some(spot) {
            self.state = State::Away;
        } else if self.deadline(ws.now).is_some_and(|due| due <= ws.now) {
            self.state = State::Asked(Inquiry::start(ws, spot));
        }
    }

    /// Takes what a tool's update has for this popup. Other overlays may need the update too.
    pub(crate) fn on_update(&mut self, ws: &mut Workspace, tool: AttachmentId, update: &Update) {
        match (update, &mut self.state) {
            (Update::Hover(answer), State::Asked(inquiry)) => {
                inquiry.answers.add(ws, tool, answer, &mut self.colours);
            }
            (Update::Highlighted(request, blocks), _) => self.colours.receive(*request, blocks),
            _ => {}
        }
    }

    fn shown(&self) -> Option<&Inquiry> {
        match &self.state {
            State::Asked(inquiry) if !inquiry.is_empty() => Some(inquiry),
            _ => None,
        }
    }
}

impl Overlay for Hover {
    fn presence(&self) -> Presence {
        Presence::Passive.when(self.shown().is_some())
    }

    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, _bound: Option<&Input>) -> Response {
        self.state = State::Away;
        Response::Pass
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let Some(inquiry) = self.shown() else {
            return;
        };
        let diagnostics = inquiry.diagnostics.join("\n");
        let contents = inquiry.answers.contents(ws, &diagnostics, &self.colours);
        let note = contents.note();

        let (x, y) = inquiry.spot.cell;
        match canvas {
            Canvas::Cells(grid) => {
                Space::around(grid.inner_size(), x, y).note(grid, &note);
            }
            Canvas::Page(sheet) => add_note(sheet, "hover", &note, (x, y)),
        }
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        match self.state {
            State::Resting { due, .. } => Some(due),
            State::Away | State::Asked(_) => None,
        }
    }
}

impl Spot {
    /// Returns the character of a file in a cell, unless the user wants no popup there.
    fn at(ws: &Workspace, cell: (u16, u16)) -> Option<Self> {
        let (view, position) = character_at(ws, cell)?;
        let (id, buffer, _) = ws.text(view)?;
        let is_wanted = BufferSettings::new(ws.state(), buffer)
            .get(SETTING)
            .map_or(!ws.session.is_acme(), tools::is_switched_on);
        if buffer.kind() != BufferKind::File || !is_wanted {
            return None;
        }

        Some(Self {
            cell,
            buffer: id,
            version: buffer.version(),
            position,
            word: word_around(buffer.text(), position),
        })
    }
}

impl Inquiry {
    fn start(ws: &mut Workspace, spot: Spot) -> Self {
        Self {
            spot,
            diagnostics: diagnostics(ws, spot),
            answers: Answers::ask(ws, (spot.buffer, spot.version), spot.position, None),
        }
    }

    fn is_empty(&self) -> bool {
        self.diagnostics.is_empty() && self.answers.is_empty()
    }

    /// Returns whether another spot is part of the text that the popup describes.
    fn covers(&self, other: Spot) -> bool {
        let has = |at: Span, spot: Spot| (at.q0..at.q1).contains(&spot.position);
        let is_answered = |at: Span| has(at, self.spot) && has(at, other);

        other.buffer == self.spot.buffer
            && (has(self.spot.word, other) || self.answers.spans().any(is_answered))
    }
}

/// Returns the messages of the diagnostics at a spot, the most severe first.
fn diagnostics(ws: &Workspace, spot: Spot) -> Vec<String> {
    let mut found = Vec::new();
    for layer in ws.decorations.layers(spot.buffer) {
        for item in layer.touching(Span::at(spot.position)) {
            let ends_before = !item.at.is_empty() && item.at.q1 == spot.position;
            if let Kind::Diagnostic(severity) = item.kind
                && !ends_before
            {
                found.push((severity, item.text.trim()));
            }
        }
    }

    found.order_by_cached_key(|(severity, _)| std::cmp::Reverse(*severity));
    let worst = found.into_iter().take(DIAGNOSTIC_COUNT_MAX);
    worst
        .map(|(severity, text)| format!("{}: {text}", severity.name()))
        .collect()
}

fn word_around(text: &Text, position: u64) -> Span {
    if !text.char_at(position).is_some_and(is_word) {
        return Span::new(position, position + 1);
    }

    let before = text.chars_before(position).take(WORD_REACH_MAX);
    let before = before.take_while(|c| is_word(*c)).count() as u64;
    let after = (position..).take(WORD_REACH_MAX);
    let after = after.take_while(|q| text.char_at(*q).is_some_and(is_word));
    Span::new(position - before, position + after.count() as u64)
}
