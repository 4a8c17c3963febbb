//! Fetches the text around a picker's selected location, from its buffer or else from its file.

use apex_replica::ids::RequestId;
use apex_replica::model::buffer::Buffer;
use apex_replica::protocol::overlay::{Location, PREVIEW_LINE_COUNT_MAX, PREVIEW_LINE_LEN_MAX};
use apex_replica::protocol::request::FileRequest;
use apex_replica::protocol::typed::Lines;
use apex_replica::protocol::{Answer, ErrorMessage};
use apex_replica::replica::private::is_private_name;
use apex_replica::text::Span;

use crate::app::tools::highlighting::FileColours;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;
use crate::view::floating::dialog::Excerpt;

#[derive(Debug, Default)]
pub(super) struct Preview {
    pub(super) excerpt: Option<Excerpt>,
    pub(super) colours: FileColours,
    /// Only one request is in flight, however fast the selection moves.
    requested: Option<(Asked<Lines>, Location)>,
}

impl Preview {
    pub(super) fn show(&mut self, ws: &mut Workspace, location: Option<Location>) {
        self.fetch(ws, location);
        if let Some(excerpt) = &self.excerpt {
            self.colours.follow(ws, excerpt);
        }
    }

    fn fetch(&mut self, ws: &mut Workspace, location: Option<Location>) {
        let Some(location) = location else {
            self.excerpt = None;
            return;
        };
        if self
            .excerpt
            .as_ref()
            .is_some_and(|shown| shown.location == location)
        {
            return;
        }
        let state = ws.state();
        let skip = lines_before(&location);
        // The daemon checks where links lead.
        if is_private_name(state, &location.path) {
            self.set(location, Err("no preview: the file is private".into()));
        } else if let Some(buffer) = state
            .buffer_named(&location.path)
            .and_then(|id| state.buffer(id))
        {
            self.set(location, lines_of(buffer, skip.into()));
        } else if ws.session.is_offline() {
            *self = Self::default();
        } else if self.requested.is_none() {
            let path = location.path.clone();
            let asked = ws.session.ask_typed(FileRequest::preview(path, skip));
            self.requested = Some((asked, location));
        }
    }

    fn set(&mut self, location: Location, lines: Result<Vec<String>, String>) {
        self.excerpt = Some(Excerpt {
            skipped: lines_before(&location),
            location,
            lines,
        });
    }

    pub(super) fn on_reply(&mut self, request: RequestId, answer: &Result<Answer, ErrorMessage>) {
        if let Some((asked, location)) = self.requested.take_if(|(asked, _)| asked.id == request) {
            let lines = match answer {
                Ok(answer) => match asked.codec.decode(answer) {
                    Ok(Lines(lines)) => Ok(lines),
                    Err(_) => Ok(Vec::new()),
                },
                Err(error) => Err(error.message.clone()),
            };
            self.set(location, lines);
        }
    }
}

const fn lines_before(location: &Location) -> u32 {
    location.line.saturating_sub(PREVIEW_LINE_COUNT_MAX / 3)
}

fn lines_of(buffer: &Buffer, first: u64) -> Result<Vec<String>, String> {
    if buffer.is_private() {
        return Err("no preview: the buffer is private".into());
    }
    let text = buffer.text();
    let lines = (first..text.line_count())
        .take(PREVIEW_LINE_COUNT_MAX as usize)
        .map(|line| {
            let Span { q0, q1 } = text.line_content(text.line_start(line));
            text.slice(Span::new(q0, q1.min(q0 + PREVIEW_LINE_LEN_MAX as u64)))
        });
    Ok(lines.collect())
}
