//! Marks the uses of the symbol at the cursor, once the cursor rests.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferId, Event, Layer, Result, Span, WindowId, decorations, session, viewports};
use lsp_types::DocumentHighlight;
use lsp_types::request::{DocumentHighlightRequest, Request as _};

use super::context::position_params;
use super::switches::Switchboard;
use crate::protocol::message::List;
use crate::tasks::{self, Slot};
use crate::text;
use crate::workspace::{Served, Workspace};

const METHOD: &str = DocumentHighlightRequest::METHOD;
const LAYER: &str = "symbol";
const STYLE: &str = "match.symbol";
/// Longer than the interval of a held key.
const PAUSE: Duration = Duration::from_millis(150);
const USE_COUNT_MAX: usize = 2000;

#[derive(Default)]
pub struct Highlights {
    /// The window whose cursor has moved since the last update.
    moved: Option<WindowId>,
    /// The buffer whose marks are shown or on their way.
    buffer: Option<BufferId>,
    marked: Rc<RefCell<Vec<Span>>>,
    fetch: Slot,
}

impl Highlights {
    pub fn event(&mut self, event: &Event) {
        match event {
            Event::Selected(selection) if selection.part == 0 => {
                self.moved = Some(selection.window);
            }
            Event::Focused(window) => self.moved = *window,
            // Typing moves the cursor too, but is not a question about a symbol.
            Event::Edited(edit) if Some(edit.buffer) == self.buffer => self.clear(),
            Event::Reset(buffer) if Some(*buffer) == self.buffer => self.clear(),
            _ => {}
        }
    }

    pub fn update(&mut self, workspace: &Workspace, switches: &mut Switchboard) -> Result {
        let mut served = |buffer| {
            let served = workspace.served().get(&buffer);
            served.filter(|_| switches.of(buffer).has_highlights)
        };
        if self.buffer.is_some_and(|buffer| served(buffer).is_none()) {
            self.clear();
        }
        let moved = self.moved.take().filter(|_| !workspace.served().is_empty());
        let Some(window) = moved.filter(|window| *window == session::focus()) else {
            return Ok(());
        };
        let body = session::window(window);
        let Some(served) = body.and_then(|it| served(it.body)) else {
            self.clear();
            return Ok(());
        };
        let (buffer, at) = (served.document.buffer, session::selection_of(window, 0)?.at);
        if self.buffer == Some(buffer) && self.marked.borrow().iter().any(|it| contains(*it, at)) {
            return Ok(());
        }
        self.clear();
        let word = text::word_at(served.document.current().text(), at.q0);
        if !word.is_empty() && contains(word, at) {
            self.buffer = Some(buffer);
            let marking = mark(served.clone(), at.q0, Rc::clone(&self.marked));
            self.fetch.start(marking);
        }
        Ok(())
    }

    fn clear(&mut self) {
        self.fetch.cancel();
        if let Some(buffer) = self.buffer.take()
            && !self.marked.take().is_empty()
        {
            // This fails if the buffer was deleted, and its decorations with it.
            decorations::clear(buffer, LAYER).ok();
        }
    }
}

const fn contains(outer: Span, inner: Span) -> bool {
    outer.q0 <= inner.q0 && inner.q1 <= outer.q1
}

async fn mark(served: Served, cursor: u64, marked: Rc<RefCell<Vec<Span>>>) -> Result {
    tasks::sleep(PAUSE).await;
    let Served { document, servers } = &served;
    let is_visible = (viewports::visible().iter()).any(|it| it.buffer == document.buffer);
    let mut supporting = (servers.iter()).filter(|it| it.options(METHOD, document).is_some());
    let Some(server) = supporting.next().filter(|_| is_visible) else {
        return Ok(());
    };
    let (base, params) = (
        document.current(),
        position_params(server, document, cursor),
    );
    // Some servers answer with an error where there is no symbol.
    let Ok(reply) = server.request(METHOD, params).await else {
        return Ok(());
    };
    let list = List::<DocumentHighlight>::parse(&reply).map_err(|error| server.invalid(&error))?;
    let spans = (list.items.iter()).map(|it| server.encoding().span(base.text(), it.range));
    let mut spans = Vec::from_iter(spans);
    spans.sort_by_key(|at| at.q0.abs_diff(cursor));
    spans.truncate(USE_COUNT_MAX);
    if spans.is_empty() {
        return Ok(());
    }
    let mut layer = Layer::default();
    spans.iter().for_each(|at| layer.style(*at, STYLE));
    marked.replace(spans);
    layer.show(document.buffer, base.version(), LAYER)
}
