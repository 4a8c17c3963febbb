//! Keeps the visible text coloured, and its buffers foldable.
//!
//! Work is done at three times, so that typing costs the same in a text of any length:
//!
//! 1. An edit parses an excerpt around the viewports, and repaints the changed lines in them.
//! 2. A short pause does that for the letters that only lengthened a word, and for a macro.
//! 3. A rest ends a burst of edits. It brings their surroundings up to date in the whole tree, and
//!    in the foldable ranges, which apex has moved through the edits.
//!
//! A rest or a scroll also paints a margin around the viewports, so that text usually has its
//! colours before it scrolls into view.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use apex_sdk::types::Edited;
use apex_sdk::{
    BufferId, BufferInfo, Call, Error, ErrorKind, Event, Layer, Mirror, Progress, Result,
    ServiceCall, Span, StyledSpan, Tool, decorations, highlighting, overlays, services, session,
    timers, viewports,
};

use crate::buffers::{Buffers, grammar_of};
use crate::commands::{self, Expansion};
use crate::document::{Document, Parsed};
use crate::languages::Grammars;
use crate::outline::Outline;
use crate::{folds, highlight, linked, picker, sample, service, structure};

const LAYER: &str = "syntax";
const FOLD_LAYER: &str = "folds";
/// Code points painted on each side of a viewport after an edit, and otherwise.
const EDIT_MARGIN: usize = 128;
const SCROLL_MARGIN: usize = 6000;
/// A viewport that ends before this is painted from the start of the text during a long parse.
const PREVIEW_COUNT_MAX: usize = 32_000;
/// How long parsing continues before the tool looks for new events.
const SLICE: Duration = Duration::from_millis(8);
const COMMAND_WAIT: Duration = Duration::from_secs(5);
const SERVICE_WAIT: Duration = Duration::from_secs(1);
const CONTINUE_TIMER: u64 = 0;
const PAUSE_TIMER: u64 = 1;
const PAUSE_MS: u64 = 300;
const REST_TIMER: u64 = 2;
/// Longer than the gaps between the keys of a slow typist.
const REST_MS: u64 = 1000;
/// The wait for a rest grows by a millisecond for this much text.
const REST_COUNT_PER_MS: u64 = 1000;

type Ranges = Vec<Range<usize>>;
type Colour = fn(Parsed, &Range<usize>) -> Vec<highlight::Run>;

/// The part of a buffer whose colours are up to date.
#[derive(Default)]
struct Painted {
    version: u64,
    ranges: Ranges,
    margin: usize,
    /// Whether only changed lines were painted last, so that a rest must paint the others.
    is_partial: bool,
    /// Whether the first parse no longer needs a preview.
    is_previewed: bool,
}

#[derive(Default)]
struct Folds {
    outline: Outline,
    /// The version of the last update, or `None` if the ranges are due.
    version: Option<u64>,
    is_edited: bool,
}

#[derive(Default)]
pub struct Syntax<G> {
    grammars: G,
    buffers: Buffers,
    painted: BTreeMap<BufferId, Painted>,
    folds: BTreeMap<BufferId, Folds>,
    expansion: Expansion,
}

impl<G: Grammars> Tool for Syntax<G> {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Expand", "selects the enclosing syntax node"),
        ("Shrink", "undoes the last Expand"),
        ("Structure", "shows an outline of the file's symbols"),
        ("Styles", "prints the theme styles of the selection or line"),
        ("Syntax", "shows or sets the file's language"),
    ];

    fn start(&mut self) -> Result {
        G::register();
        services::provide("node")?;
        services::provide("nodes")?;
        highlighting::provide_highlighting()?;
        overlays::declare_commands(&["Structure".into()])
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        if call.name() == "Syntax" && call.arguments() == "--licences" {
            return call.print(&G::notices()).map(|()| Progress::Done);
        }
        let buffer = call.body()?;
        if call.name() == "Syntax" {
            return commands::language(&call, &buffer).map(|()| Progress::Done);
        }
        if call.name() == "Styles" {
            return self.styles(&call, &buffer).map(|()| Progress::Done);
        }
        if call.name() == "Structure" {
            return self.structure(&call, &buffer).map(|()| Progress::Done);
        }
        let parsed = wait_for_tree(&mut self.buffers, &buffer)?;
        match call.name() {
            "Expand" => self.expansion.expand(&call, &buffer, parsed),
            _ => self.expansion.shrink(&call, &buffer),
        }?;
        Ok(Progress::Done)
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        if call.name == sample::SERVICE {
            G::register();
            return sample::describe_linked(&call.request);
        }
        let missing = || Error::new(ErrorKind::OutOfRange, "the call must name a buffer");
        let buffer = session::buffer(call.buffer.ok_or_else(missing)?)?;
        // No `flush` follows to do this.
        let is_needed = |id: &BufferId| *id == buffer.id || self.painted.contains_key(id);
        for surplus in self.buffers.surplus(is_needed) {
            self.buffers.remove(surplus);
        }
        let (document, _) = self.buffers.parse(&buffer, SERVICE_WAIT)?;
        let unfinished = || Error::new(ErrorKind::Retry, "the file is still being parsed");
        let parsed = document.parsed().ok_or_else(unfinished)?;
        let answer = if call.name == "nodes" {
            service::nodes
        } else {
            service::node
        };
        answer(parsed, buffer.version, &call.request)
    }

    fn highlight(&mut self, language: &str, text: &str, within: Span) -> Vec<StyledSpan> {
        let runs = linked::serves(language)
            .then(|| highlight::runs_of_text(language, text, &within.range()));
        let styled = |run: highlight::Run| StyledSpan {
            at: run.at.into(),
            style: run.style.into(),
        };
        runs.flatten().into_iter().flatten().map(styled).collect()
    }

    fn wants_edits(&self, buffer: BufferId) -> bool {
        self.buffers.is_loaded(buffer) || self.grammars.wants_edits(buffer)
    }

    fn event(&mut self, event: Event) -> Result {
        self.expansion.selector.handle(&event);
        self.grammars.event(&event);
        match event {
            Event::Edited(edit) => {
                self.buffers.edit(&edit);
                if let Some(painted) = self.painted.get_mut(&edit.buffer) {
                    painted.edit(&edit);
                }
                if let Some(folds) = self.folds.get_mut(&edit.buffer) {
                    folds.outline.edit(&edit);
                    folds.is_edited = true;
                    // Ranges that were due now wait for the next rest, and its exact tree.
                    folds.version.get_or_insert(edit.before);
                }
            }
            Event::Reset(buffer) => self.reload(buffer),
            Event::Closed(buffer) => self.forget(buffer),
            Event::Named(named) => self.check_language(named.buffer),
            Event::Saved(saved) => self.check_language(saved.buffer),
            Event::BufferSetting(buffer) => self.check_language(buffer),
            Event::Timer(PAUSE_TIMER) => {
                for buffer in self.painted.keys() {
                    if let Some(document) = self.buffers.get(*buffer) {
                        document.stop_waiting();
                    }
                }
            }
            Event::Timer(REST_TIMER) => {
                for buffer in Vec::from_iter(self.painted.keys().copied()) {
                    self.settle(buffer);
                }
                for folds in self.folds.values_mut().filter(|folds| folds.is_edited) {
                    folds.version = None;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn flush(&mut self) -> Result {
        let mut visible: BTreeMap<BufferId, Ranges> = BTreeMap::new();
        for viewport in viewports::visible() {
            visible
                .entry(viewport.buffer)
                .or_default()
                .push(viewport.at.range());
        }
        for buffer in self.buffers.surplus(|buffer| visible.contains_key(buffer)) {
            self.forget(buffer);
        }
        let mut result = self.grammars.flush(&visible);
        for (buffer, views) in visible {
            result = result.and(self.update(buffer, &views));
            result = result.and(self.update_folds(buffer));
        }
        result
    }
}

impl<G: Grammars> Syntax<G> {
    fn structure(&mut self, call: &Call, buffer: &BufferInfo) -> Result {
        let listing = match G::outline_buffer(buffer)? {
            Some(listing) => listing,
            None => {
                self.settle(buffer.id);
                structure::outline(wait_for_tree(&mut self.buffers, buffer)?)
            }
        };
        picker::show(call, buffer, listing)
    }

    fn styles(&mut self, call: &Call, buffer: &BufferInfo) -> Result {
        commands::styles(call, buffer, |chars| {
            match self.grammars.colour_buffer(buffer, chars) {
                Some(runs) => Ok(runs),
                None => Ok(highlight::runs(
                    wait_for_tree(&mut self.buffers, buffer)?,
                    chars,
                )),
            }
        })
    }

    /// Requests a buffer's exact tree, and has all that its edits may have changed painted again.
    fn settle(&mut self, buffer: BufferId) {
        let document = self.buffers.get(buffer);
        let may_change = document.is_some_and(Document::request_exact_tree);
        if let Some(painted) = self.painted.get_mut(&buffer)
            && (may_change || painted.is_partial)
        {
            painted.ranges.clear();
        }
    }

    fn update(&mut self, id: BufferId, views: &Ranges) -> Result {
        let buffer = session::buffer(id)?;
        // A file is empty until it is loaded.
        if buffer.length == 0 {
            self.clear(id);
            return Ok(());
        }
        let old = self.painted.get(&id);
        let is_new = old.is_none();
        let is_edited = old.is_some_and(|old| old.version != buffer.version);
        let is_covered = old.is_some_and(|old| old.covers(views, 0));
        if is_edited {
            wait_for_rest(buffer.length)?;
        }
        let can_wait = self.buffers.get(id).is_some_and(|document| {
            document.is_streaming() || is_covered && document.can_wait_for_pause()
        });
        if is_edited && can_wait {
            return timers::set(PAUSE_MS, PAUSE_TIMER);
        }
        if let Some(result) = self.paint_excerpt(&buffer, views) {
            return result;
        }
        // The first colours do not wait for a slice of parsing.
        let slice = if is_new { Duration::ZERO } else { SLICE };
        let is_done = self.buffers.parse(&buffer, slice).map(|(_, done)| done);
        let (Ok(is_done), Some(document)) = (is_done, self.buffers.get(id)) else {
            self.clear(id);
            self.clear_folds(id);
            return Ok(());
        };
        let painted = self.painted.entry(id).or_insert(Painted {
            version: buffer.version,
            ..Painted::default()
        });
        if is_new && !document.language.has_compiled_highlights() {
            timers::set(0, CONTINUE_TIMER)?;
            return preview(document, &buffer, views, highlight::draft_runs);
        }
        if !is_done {
            timers::set(0, CONTINUE_TIMER)?;
            return match std::mem::replace(&mut painted.is_previewed, true) {
                false => preview(document, &buffer, views, highlight::runs),
                true => Ok(()),
            };
        }
        let changed = document.take_changed_lines();
        match document.parsed() {
            Some(parsed) if is_edited => painted.paint_changes(parsed, &buffer, views, changed),
            Some(parsed) if !painted.covers(views, painted.margin / 2) => {
                painted.paint(parsed, &buffer, views)
            }
            _ => Ok(()),
        }
    }

    /// Paints from an excerpt, between an edit and the next rest. Returns `None` if the whole text
    /// must be parsed instead.
    fn paint_excerpt(&mut self, buffer: &BufferInfo, views: &Ranges) -> Option<Result> {
        let painted = self.painted.get_mut(&buffer.id)?;
        let document = self.buffers.get(buffer.id)?;
        let is_edited = painted.version != buffer.version;
        let wants_excerpt = document.has_excerpt() || is_edited;
        if document.mirror().version() != buffer.version || !wants_excerpt {
            return None;
        }
        if !is_edited && painted.covers(views, 0) {
            return Some(Ok(()));
        }
        let excerpt = document.excerpt(&widen(views, EDIT_MARGIN))?;
        let changed = excerpt.take_changed_lines();
        Some(painted.paint_changes(excerpt.parsed()?, buffer, views, changed))
    }

    fn update_folds(&mut self, id: BufferId) -> Result {
        let Some(document) = self.buffers.get(id).filter(|it| it.is_up_to_date()) else {
            return Ok(());
        };
        let (version, folds) = (
            document.mirror().version(),
            self.folds.entry(id).or_default(),
        );
        let len = document.mirror().text().len_chars();
        match folds.version.replace(version) {
            Some(old) if old != version => wait_for_rest(len as u64),
            Some(_) => Ok(()),
            None => {
                folds.is_edited = false;
                let ranges = folds::updated_ranges(document).unwrap_or_default();
                let changed = folds.outline.replace(ranges, len);
                let mut layer = Layer::default();
                let ranges = folds.outline.ranges().iter();
                for range in ranges.filter(|range| changed.contains(&range.start)) {
                    layer.foldable(range.clone().into());
                }
                let shown = layer.show_within(id, version, FOLD_LAYER, changed.into());
                shown.inspect_err(|_| folds.outline = Outline::default())
            }
        }
    }

    /// Starts over if a buffer's language has changed, or if it had no tree.
    fn check_language(&mut self, buffer: BufferId) {
        let is_same = self.buffers.get(buffer).is_some_and(|document| {
            let language = session::buffer(buffer).and_then(|info| grammar_of(&info));
            language.is_ok_and(|language| language.name() == document.language.name())
        });
        if !is_same {
            self.reload(buffer);
        }
    }

    /// Discards the tree. The old colours stay until there are new ones.
    fn reload(&mut self, buffer: BufferId) {
        self.buffers.remove(buffer);
        if let Some(folds) = self.folds.get_mut(&buffer) {
            *folds = Folds::default();
        }
        if let Some(painted) = self.painted.get_mut(&buffer) {
            painted.ranges.clear();
        }
    }

    fn forget(&mut self, buffer: BufferId) {
        self.buffers.remove(buffer);
        self.clear(buffer);
        self.clear_folds(buffer);
    }

    fn clear_folds(&mut self, buffer: BufferId) {
        if self.folds.remove(&buffer).is_some() {
            decorations::clear(buffer, FOLD_LAYER).ok();
        }
    }

    fn clear(&mut self, buffer: BufferId) {
        if self.painted.remove(&buffer).is_some() {
            // This fails for a closed buffer, which has no decorations anyway.
            decorations::clear(buffer, LAYER).ok();
        }
    }
}

impl Painted {
    /// Moves the ranges as apex moves their colours.
    fn edit(&mut self, edit: &Edited) {
        if edit.after <= self.version {
            return;
        }
        for splice in edit.splices.iter().rev() {
            let (at, count) = (splice.at.range(), splice.text.chars().count());
            let moved = |q: usize| q.max(at.end) - at.len() + count;
            for range in &mut self.ranges {
                if range.start > at.start {
                    range.start = moved(range.start);
                }
                if range.end >= at.start {
                    range.end = moved(range.end);
                }
            }
        }
    }

    /// Returns whether each viewport has colours, with a margin around it.
    fn covers(&self, views: &Ranges, margin: usize) -> bool {
        widen(views, margin).iter().all(|view| {
            let mut ranges = self.ranges.iter();
            ranges.any(|range| range.start <= view.start && view.end <= range.end)
        })
    }

    fn paint(&mut self, parsed: Parsed, buffer: &BufferInfo, views: &Ranges) -> Result {
        let margin = SCROLL_MARGIN / views.len();
        let ranges = widen(views, margin);
        layer(parsed, &ranges, highlight::runs).show(buffer.id, buffer.version, LAYER)?;
        *self = Self {
            version: buffer.version,
            ranges,
            margin,
            is_partial: false,
            is_previewed: true,
        };
        Ok(())
    }

    fn paint_changes(
        &mut self,
        parsed: Parsed,
        buffer: &BufferInfo,
        views: &Ranges,
        changed: Range<usize>,
    ) -> Result {
        let (near, is_covered) = (widen(views, EDIT_MARGIN), self.covers(views, EDIT_MARGIN));
        for view in &near {
            let mut range = view.clone();
            if is_covered {
                range = view.start.max(changed.start)..view.end.min(changed.end);
            }
            if range.start <= range.end {
                let part = layer(parsed, std::slice::from_ref(&range), highlight::runs);
                part.show_within(buffer.id, buffer.version, LAYER, range.into())?;
            }
        }
        let is_inside = |it: &Range<usize>| it.start <= changed.start && changed.end <= it.end;
        if !is_covered || !near.iter().any(is_inside) {
            self.ranges = near;
        }
        (self.version, self.margin, self.is_partial) = (buffer.version, EDIT_MARGIN, true);
        Ok(())
    }
}

fn wait_for_rest(char_count: u64) -> Result {
    timers::set(REST_MS + char_count / REST_COUNT_PER_MS, REST_TIMER)
}

fn wait_for_tree<'a>(buffers: &'a mut Buffers, buffer: &BufferInfo) -> Result<Parsed<'a>> {
    let (document, _) = buffers.parse(buffer, COMMAND_WAIT)?;
    let unfinished = || Error::failed("the file is still being parsed; try again");
    document.parsed().ok_or_else(unfinished)
}

/// Adds a margin to each range, and merges those that overlap.
fn widen(views: &Ranges, margin: usize) -> Ranges {
    let wider = |view: &Range<usize>| view.start.saturating_sub(margin)..view.end + margin;
    let mut ranges: Ranges = views.iter().map(wider).collect();
    ranges.sort_by_key(|range| range.start);
    ranges.dedup_by(|next, previous| {
        let overlaps = next.start <= previous.end;
        if overlaps {
            previous.end = previous.end.max(next.end);
        }
        overlaps
    });
    ranges
}

fn layer(parsed: Parsed, ranges: &[Range<usize>], colour: Colour) -> Layer {
    let mut layer = Layer::default();
    let runs = ranges.iter().flat_map(|range| colour(parsed, range));
    for run in runs.take(Layer::ITEM_COUNT_MAX) {
        layer.style(run.at.into(), run.style);
    }
    layer
}

/// Paints viewports near the top of a file by parsing only the text up to them.
fn preview(document: &Document, buffer: &BufferInfo, views: &Ranges, colour: Colour) -> Result {
    let text = document.mirror().text();
    let end = views.iter().map(|view| view.end).max().unwrap_or(0) + SCROLL_MARGIN;
    if end > PREVIEW_COUNT_MAX {
        return Ok(());
    }
    let start = text.slice(..end.min(text.len_chars()));
    let mut partial = Document::new(document.language, Mirror::new(&start.to_string(), 0));
    while !partial.step() {}
    partial.parsed().map_or(Ok(()), |parsed| {
        layer(parsed, &widen(views, SCROLL_MARGIN / 2), colour).show(
            buffer.id,
            buffer.version,
            LAYER,
        )
    })
}
