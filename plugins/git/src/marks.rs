//! Keeps the gutter marks of visible files, and the colours of `+Diff`, up to date.
//!
//! A file's staged version is fetched when the file is shown or saved, and when apex reports a
//! change to its repository. A clean filter is a program, so it does not run at every pause in
//! typing, but after a delay.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::{
    BufferId, ErrorKind, Event, Layer, Level, Result, decorations, log, repository, session,
    timers, viewports,
};

use crate::comparison::Comparison;
use crate::file;
use crate::index::{Baseline, Index};

pub const DIFF_SUFFIX: &str = "/+Diff";
const LAYER: &str = "git";
const FETCH_COUNT_MAX: usize = 4;
/// Every other timer starts fetches, and has its delay as its tag.
const PAINT_TIMER: u64 = 0;
const PAINT_DELAY_MS: u64 = 80;
/// Limits how often git runs while a rebase or the like keeps changing the repository.
const CHANGE_DELAY_MS: u64 = 100;
/// The delay before a filter runs again, and before another attempt after a limit was reached.
const RETRY_DELAY_MS: u64 = 2000;

/// When a file's baseline is fetched next, from the earliest to the latest.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Schedule {
    #[default]
    Now,
    /// Within this many milliseconds.
    Within(u64),
    OnChange,
}

#[derive(Default)]
struct Shown {
    baseline: Option<Baseline>,
    fetch: Schedule,
    is_painted: bool,
}

#[derive(Default)]
pub struct Marks {
    shown: BTreeMap<BufferId, Shown>,
    index: Index<BufferId>,
    /// Buffers that are painted when typing pauses.
    edited: BTreeSet<BufferId>,
    /// The delays whose timer is running.
    delays: BTreeSet<u64>,
}

impl Marks {
    /// Returns the version that a buffer's marks refer to.
    pub fn baseline(&self, buffer: BufferId) -> Option<Baseline> {
        self.shown.get(&buffer)?.baseline.clone()
    }

    /// Starts and stops following buffers as they are shown and hidden.
    pub fn update_visible(&mut self) {
        let visible: BTreeSet<_> = viewports::visible()
            .iter()
            .map(|view| view.buffer)
            .collect();
        for (buffer, _) in self
            .shown
            .extract_if(.., |buffer, _| !visible.contains(buffer))
        {
            repository::unwatch(buffer);
            // This fails for a closed buffer, which has no decorations anyway.
            decorations::clear(buffer, LAYER).ok();
        }
        for buffer in visible {
            self.shown.entry(buffer).or_default();
        }
    }

    pub fn handle(&mut self, event: &Event) -> Result {
        if let Some((buffer, result)) = self.index.handle(event)
            && let Some(shown) = self.shown.get_mut(&buffer)
        {
            shown.receive(result);
        }
        match event {
            Event::Viewports | Event::Closed(_) => self.update_visible(),
            Event::Reset(buffer) => self.refresh(*buffer),
            Event::Named(named) => self.refresh(named.buffer),
            Event::Saved(saved) => self.refresh(saved.buffer),
            Event::Edited(edit) if self.shown.contains_key(&edit.buffer) => {
                self.edited.insert(edit.buffer);
                // Output that streams into another window must not postpone the marks for ever.
                if self.edited.len() == 1 {
                    timers::set(PAINT_DELAY_MS, PAINT_TIMER)?;
                }
            }
            Event::Timer(PAINT_TIMER) => {
                for buffer in std::mem::take(&mut self.edited) {
                    self.shown
                        .entry(buffer)
                        .and_modify(|shown| shown.is_painted = false);
                }
            }
            Event::Timer(delay_ms) if self.delays.remove(delay_ms) => {
                let is_due = |shown: &&mut Shown| shown.fetch == Schedule::Within(*delay_ms);
                for shown in self.shown.values_mut().filter(is_due) {
                    shown.fetch = Schedule::Now;
                }
            }
            Event::Repository(buffer) => {
                self.shown
                    .entry(*buffer)
                    .and_modify(|shown| shown.fetch_within(CHANGE_DELAY_MS));
            }
            _ => {}
        }
        Ok(())
    }

    pub fn flush(&mut self) -> Result {
        let mut result = Ok(());
        for (&buffer, shown) in &mut self.shown {
            if shown.fetch == Schedule::Now
                && self.index.running().count() < FETCH_COUNT_MAX
                && self.index.running().all(|other| *other != buffer)
            {
                shown.start_fetch(buffer, &mut self.index);
            }
            if !std::mem::replace(&mut shown.is_painted, true) {
                result = result.and(shown.paint(buffer));
            }
            if let Schedule::Within(delay_ms) = shown.fetch
                && !self.delays.contains(&delay_ms)
            {
                timers::set(delay_ms, delay_ms)?;
                self.delays.insert(delay_ms);
            }
        }
        result
    }

    fn refresh(&mut self, buffer: BufferId) {
        self.update_visible();
        if let Some(shown) = self.shown.get_mut(&buffer) {
            shown.fetch = Schedule::Now;
            shown.is_painted = false;
        }
    }
}

impl Shown {
    fn start_fetch(&mut self, id: BufferId, index: &mut Index<BufferId>) {
        // The watch comes first, so that no change is missed. If it fails for any reason but a
        // limit, the fetch fails too.
        self.fetch = match repository::watch(id) {
            Err(error) if error.kind() == ErrorKind::Limit => Schedule::Within(RETRY_DELAY_MS),
            _ => Schedule::OnChange,
        };
        let known = self.baseline.clone();
        if let Err(error) = session::buffer(id).and_then(|info| index.fetch(&info, known, id)) {
            self.receive(Err(error));
        }
    }

    fn fetch_within(&mut self, delay_ms: u64) {
        self.fetch = self.fetch.min(Schedule::Within(delay_ms));
    }

    fn receive(&mut self, result: Result<Baseline>) {
        match &result {
            Err(error) if error.kind() == ErrorKind::Limit => self.fetch_within(RETRY_DELAY_MS),
            Err(error) if error.kind() == ErrorKind::Failed => log(Level::Debug, &error.message),
            _ => {}
        }
        let baseline = result.ok();
        self.is_painted &= baseline == self.baseline;
        self.baseline = baseline;
    }

    fn paint(&mut self, id: BufferId) -> Result {
        let buffer = session::buffer(id)?;
        let layer = match &self.baseline {
            // The old marks move with the text until the filter has run again.
            Some(baseline) if !baseline.is_current(&buffer) => {
                self.fetch_within(RETRY_DELAY_MS);
                return Ok(());
            }
            Some(baseline) => match baseline.texts(&buffer, &file::read(&buffer)?) {
                Ok(texts) => signs(&Comparison::new(&texts)),
                Err(_) => Layer::default(),
            },
            None if buffer.name.ends_with(DIFF_SUFFIX) => diff_colours(&file::read(&buffer)?),
            None => return decorations::clear(id, LAYER),
        };
        layer.show(id, buffer.version, LAYER)
    }
}

fn signs(comparison: &Comparison) -> Layer {
    let mut layer = Layer::default();
    let hunks = comparison.hunks.iter();
    let marks = hunks.flat_map(|hunk| comparison.marked(hunk).map(move |at| (hunk, at)));
    for (hunk, mut at) in marks.take(Layer::ITEM_COUNT_MAX) {
        let (style, sign) = match (hunk.old.is_empty(), hunk.new.is_empty()) {
            (true, _) => ("diff.plus", '+'),
            (_, true) if hunk.new.start == 0 => ("diff.minus", '‾'),
            (_, true) => ("diff.minus", '_'),
            _ => ("diff.delta", '~'),
        };
        // The line feed is included so that an empty last line is marked too.
        at.q1 += 1;
        layer.sign(at, style, sign);
    }
    layer
}

fn diff_colours(diff: &str) -> Layer {
    let mut layer = Layer::default();
    let mut end = 0;
    for line in diff.split_inclusive('\n').take(Layer::ITEM_COUNT_MAX) {
        let start = end;
        end += line.chars().count();
        let style = match line.as_bytes()[0] {
            b'+' => "diff.plus",
            b'-' => "diff.minus",
            b'@' => "diff.delta",
            _ => continue,
        };
        layer.style((start..end).into(), style);
    }
    layer
}
