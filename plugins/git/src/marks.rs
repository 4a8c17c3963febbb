//! Keeps the gutter marks of visible files, and the colours of `+Diff`, up to date.
//!
//! Tools cannot watch `.git`, so the index is polled while a UI shows a file of a repository.
//! A clean filter runs at the same pace, instead of at every pause in typing.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::{
    BufferId, ErrorKind, Event, Layer, Level, Result, decorations, log, session, timers, viewports,
};

use crate::comparison::Comparison;
use crate::file;
use crate::index::{Baseline, Index};

pub const DIFF_SUFFIX: &str = "/+Diff";
const LAYER: &str = "git";
const FETCH_COUNT_MAX: usize = 4;
const PAINT_TIMER: u64 = 0;
const PAINT_DELAY_MS: u64 = 80;
const POLL_TIMER: u64 = 1;
const POLL_MS: u64 = 2000;

#[derive(Default, PartialEq, Eq)]
enum Schedule {
    #[default]
    Now,
    NextPoll,
    /// Fetching failed, for example outside a repository.
    NextSave,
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
    is_poll_set: bool,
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
            Event::Timer(POLL_TIMER) | Event::Trust => {
                self.is_poll_set = false;
                for shown in self.shown.values_mut().filter(|shown| shown.is_polled()) {
                    shown.fetch = Schedule::Now;
                }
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
                shown.fetch = Schedule::NextPoll;
                let known = shown.baseline.clone();
                let info = session::buffer(buffer);
                if let Err(error) = info.and_then(|info| self.index.fetch(&info, known, buffer)) {
                    shown.receive(Err(error));
                }
            }
            if !std::mem::replace(&mut shown.is_painted, true) {
                result = result.and(paint(buffer, shown.baseline.as_ref()));
            }
        }
        if !self.is_poll_set && self.shown.values().any(Shown::is_polled) {
            timers::set(POLL_MS, POLL_TIMER)?;
            self.is_poll_set = true;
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
    fn is_polled(&self) -> bool {
        self.fetch == Schedule::NextPoll
    }

    fn receive(&mut self, result: Result<Baseline>) {
        if let Err(error) = &result
            && error.kind() == ErrorKind::Failed
            && self.is_polled()
        {
            log(Level::Debug, &error.message);
            self.fetch = Schedule::NextSave;
        }
        let baseline = result.ok();
        self.is_painted &= baseline == self.baseline;
        self.baseline = baseline;
    }
}

fn paint(id: BufferId, baseline: Option<&Baseline>) -> Result {
    let buffer = session::buffer(id)?;
    let layer = match baseline {
        // The old marks move with the text until the filter has run again.
        Some(baseline) if !baseline.is_current(&buffer) => return Ok(()),
        Some(baseline) => match baseline.texts(&buffer, &file::read(&buffer)?) {
            Ok(texts) => signs(&Comparison::new(&texts)),
            Err(_) => Layer::default(),
        },
        None if buffer.name.ends_with(DIFF_SUFFIX) => diff_colours(&file::read(&buffer)?),
        None => return decorations::clear(id, LAYER),
    };
    layer.show(id, buffer.version, LAYER)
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
