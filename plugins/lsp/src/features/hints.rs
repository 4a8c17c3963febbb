//! Inlay hints for the text near the viewports, and `InlayHints`.
//!
//! apex moves the hints through edits. They are replaced in one step, and only after a pause in
//! typing, so that the text does not jump.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::types::Version;
use apex_sdk::{BufferId, Call, Error, Layer, Result, Span, decorations, viewports};
use lsp_types::request::{InlayHintRequest, Request as _};
use ropey::Rope;
use serde_json::json;

use super::context::report;
use super::switches::Switchboard;
use crate::document::Document;
use crate::protocol::message::List;
use crate::protocol::types::InlayHint;
use crate::server::{Server, Status};
use crate::tasks::{self, Slot};
use crate::workspace::{Served, Workspace};

const METHOD: &str = InlayHintRequest::METHOD;
const LAYER: &str = "hints";
const STYLE: &str = "ui.virtual.inlay-hint";
pub(super) const TYPING_PAUSE: Duration = Duration::from_millis(500);
/// Merges the requests of a burst of scrolling or of refreshes.
const DELAY: Duration = Duration::from_millis(50);
/// Hints are fetched for this many lines around a viewport.
const FETCHED_MARGIN: usize = 100;
/// They are fetched again when fewer lines remain, so that scrolling does not reach their end.
const NEEDED_MARGIN: usize = 40;
const HINT_COUNT_MAX: usize = 5000;
const ATTEMPT_COUNT_MAX: u32 = 4;

#[derive(Default)]
pub struct Hints {
    buffers: BTreeMap<BufferId, Hinted>,
    edited_at: Option<Instant>,
}

/// A buffer whose hints are shown or on their way.
struct Hinted {
    document: Rc<Document>,
    stamp: Stamp,
    lines: Vec<Range<usize>>,
    _fetch: Slot,
}

/// Changes whenever a document's hints or code lenses may have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Stamp {
    version: Version,
    touched_at: Option<Instant>,
    refresh_count: u64,
    running_count: usize,
    is_indexing: bool,
}

impl Hints {
    pub fn update(&mut self, workspace: &Workspace, switches: &mut Switchboard) {
        self.buffers.retain(|buffer, hinted| {
            let served = workspace.served().get(buffer);
            let is_kept = served.is_some_and(|it| Rc::ptr_eq(&it.document, &hinted.document))
                && switches.of(*buffer).has_hints;
            if !is_kept {
                // This fails if the buffer was deleted, and its decorations with it.
                decorations::clear(*buffer, LAYER).ok();
            }
            is_kept
        });
        if workspace.served().is_empty() {
            return;
        }
        let mut visible = BTreeMap::<_, Vec<Span>>::new();
        for viewport in viewports::visible() {
            let spans = visible.entry(viewport.buffer).or_default();
            spans.push(viewport.at);
        }
        let is_edited = |it: &Hinted| it.stamp.version != it.document.version();
        let mut hinted = visible.keys().filter_map(|it| self.buffers.get(it));
        if hinted.any(is_edited) {
            self.edited_at = Some(Instant::now());
        }
        for (buffer, spans) in visible {
            if let Some(served) = workspace.served().get(&buffer)
                && switches.of(buffer).has_hints
            {
                self.cover(served, &spans);
            }
        }
    }

    /// Schedules a request, unless the hints around these spans are current.
    fn cover(&mut self, served: &Served, spans: &[Span]) {
        let (document, stamp) = (&served.document, Stamp::of(served));
        let base = document.current();
        if let Some(hinted) = self.buffers.get(&document.buffer)
            && hinted.stamp == stamp
            && (lines_around(base.text(), spans, NEEDED_MARGIN).iter()).all(|needed| {
                let covers = |it: &Range<usize>| it.start <= needed.start && needed.end <= it.end;
                hinted.lines.iter().any(covers)
            })
        {
            return;
        }
        let lines = lines_around(base.text(), spans, FETCHED_MARGIN);
        let pause = (self.edited_at).map(|at| TYPING_PAUSE.saturating_sub(at.elapsed()));
        let (fetch, served, wanted) = (Slot::default(), served.clone(), lines.clone());
        fetch.start(async move {
            tasks::sleep(DELAY.max(pause.unwrap_or_default())).await;
            show(&served, &wanted).await
        });
        let hinted = Hinted {
            document: Rc::clone(document),
            stamp,
            lines,
            _fetch: fetch,
        };
        self.buffers.insert(document.buffer, hinted);
    }
}

impl Stamp {
    pub(super) fn of(Served { document, servers }: &Served) -> Self {
        let is_running = |server: &&Rc<Server>| server.status() == Status::Running;
        Self {
            version: document.version(),
            touched_at: servers.iter().map(|it| it.touched_at.get()).max(),
            refresh_count: servers.iter().map(|it| it.hint_refresh_count.get()).sum(),
            running_count: servers.iter().filter(is_running).count(),
            is_indexing: servers.iter().any(|it| it.progress.borrow().is_indexing()),
        }
    }
}

/// `InlayHints`: switches the hints of all files.
pub fn switch(call: &Call, switches: &mut Switchboard) -> Result {
    let here = call.body().ok().map(|body| switches.of(body.id).has_hints);
    let is_on = match call.arguments() {
        "" => !here.or(switches.shows_hints).unwrap_or(false),
        "on" => true,
        "off" => false,
        _ => return Err(Error::failed("usage: InlayHints [on|off]")),
    };
    switches.shows_hints = Some(is_on);
    let state = if is_on { "on" } else { "off" };
    report(call, &format!("inlay hints are {state}"))
}

/// Returns the lines of some spans with a margin, sorted and merged.
fn lines_around(text: &Rope, spans: &[Span], margin: usize) -> Vec<Range<usize>> {
    let line = |offset: u64| text.char_to_line(text.len_chars().min(offset as usize));
    let mut all = Vec::from_iter(spans.iter().map(|at| {
        line(at.q0).saturating_sub(margin)..text.len_lines().min(line(at.q1) + 1 + margin)
    }));
    all.sort_by_key(|lines| lines.start);
    all.dedup_by(|next, merged| {
        let overlaps = next.start <= merged.end;
        if overlaps {
            merged.end = merged.end.max(next.end);
        }
        overlaps
    });
    all
}

/// Replaces a document's hints. After a failure, the old ones stay.
async fn show(Served { document, servers }: &Served, ranges: &[Range<usize>]) -> Result {
    let supports = |server: &&Rc<Server>| {
        server.status() == Status::Running && server.options(METHOD, document).is_some()
    };
    let Some(server) = servers.iter().find(supports) else {
        return decorations::clear(document.buffer, LAYER);
    };
    let (base, mut hints) = (document.current(), Vec::new());
    for lines in ranges {
        match fetch(server, document, base.text(), lines).await {
            Ok(found) => hints.extend(found),
            Err(error) => {
                server.log.borrow_mut().add(&error.message);
                return Ok(());
            }
        }
    }
    if hints.is_empty() && server.progress.borrow().is_indexing() {
        return Ok(());
    }
    let mut layer = Layer::default();
    for hint in hints.iter().take(HINT_COUNT_MAX) {
        let at = server.encoding().offset(base.text(), hint.position);
        if hint.labels_what_follows() && at < base.text().len_chars() {
            layer.label((at..at + 1).into(), STYLE, hint.text());
        } else {
            layer.inline(at as u64, STYLE, hint.text());
        }
    }
    layer.show(document.buffer, base.version(), LAYER)
}

async fn fetch(
    server: &Server,
    document: &Document,
    text: &Rope,
    lines: &Range<usize>,
) -> Result<Vec<InlayHint>> {
    let [start, end] =
        [lines.start, lines.end].map(|line| text.line_to_char(line.min(text.len_lines())));
    let range = server.encoding().range(text, (start..end).into());
    let params = json!({"textDocument": document.identifier(), "range": range});
    let mut attempt = 1;
    let reply = loop {
        match server.request(METHOD, params.clone()).await {
            Err(error) if error.retry && attempt < ATTEMPT_COUNT_MAX => attempt += 1,
            reply => break reply?,
        }
        tasks::sleep(TYPING_PAUSE).await;
    };
    let list = List::split(&reply).map_err(|error| server.invalid(&error))?;
    // Some servers answer for the whole file.
    let parsed = list.items.iter().filter_map(|json| server.parse(json).ok());
    let nearby = parsed.filter(|it: &InlayHint| lines.contains(&(it.position.line as usize)));
    Ok(nearby.take(HINT_COUNT_MAX).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lines_of_nearby_viewports_are_merged_and_end_with_the_text() {
        let text = Rope::from("\n".repeat(99));
        let spans = [90..500, 12..14, 1..5].map(Span::from);
        assert_eq!(lines_around(&text, &spans, 3), [0..18, 87..100]);
    }
}
