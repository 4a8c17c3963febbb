//! Keeps the visible text of buffers without a grammar coloured.
//!
//! The text is read from apex as it is needed, so a buffer can have any size.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, Instant};

use apex_sdk::types::Edited;
use apex_sdk::{BufferId, BufferInfo, Event, Layer, Result, decorations, session, timers};
use syntax_engine::buffers::is_too_long;
use syntax_engine::highlight::Run;

use super::choice;
use super::segments::{Segments, Step, Text};

const LAYER: &str = "fallback";
/// Differs from the engine's tags.
const CONTINUE_TIMER: u64 = 100;
/// How long parsing continues before the tool looks for new events.
const SLICE: Duration = Duration::from_millis(8);
const COMMAND_WAIT: Duration = Duration::from_secs(1);
/// Hidden buffers keep their colours up to this number.
const HIDDEN_COUNT_MAX: usize = 16;
/// The most code points of a viewport that get colours. Folds can make one very long.
const VIEW_COUNT_MAX: usize = 50_000;

#[derive(Default)]
pub struct Buffers {
    entries: BTreeMap<BufferId, Entry>,
    use_count: u64,
}

#[derive(Default)]
struct Entry {
    /// `None` if the buffer has a grammar, or no colours.
    segments: Option<Segments>,
    /// The version that the segments describe, or `None` if they must start over.
    version: Option<u64>,
    is_language_checked: bool,
    was_too_long: bool,
    last_use: u64,
}

impl Buffers {
    pub fn event(&mut self, event: &Event) {
        let mut change = |buffer: &BufferId, change: &dyn Fn(&mut Entry)| {
            if let Some(entry) = self.entries.get_mut(buffer) {
                change(entry);
            }
        };
        let check = |entry: &mut Entry| entry.is_language_checked = false;
        match event {
            Event::Edited(edit) => change(&edit.buffer, &|entry| entry.edit(edit)),
            Event::Reset(buffer) => change(buffer, &|entry| entry.version = None),
            Event::Named(named) => change(&named.buffer, &check),
            Event::Saved(saved) => change(&saved.buffer, &check),
            Event::BufferSetting(buffer) => change(buffer, &check),
            Event::Closed(buffer) => drop(self.entries.remove(buffer)),
            _ => {}
        }
    }

    pub fn colours(&self, buffer: BufferId) -> bool {
        let entry = self.entries.get(&buffer);
        entry.is_some_and(|entry| entry.segments.is_some())
    }

    pub fn flush(&mut self, visible: &BTreeMap<BufferId, Vec<Range<usize>>>) -> Result {
        let mut result = Ok(());
        for (id, views) in visible {
            result = result.and(self.paint(*id, views));
        }
        while self.entries.len() > visible.len() + HIDDEN_COUNT_MAX {
            let oldest = self.entries.iter().min_by_key(|(_, entry)| entry.last_use);
            let Some((&id, _)) = oldest else { break };
            self.entries.remove(&id);
            decorations::clear(id, LAYER).ok();
        }
        result
    }

    /// Returns the styles of a range, unless the buffer has a grammar or no colours.
    pub fn runs(&mut self, buffer: &BufferInfo, chars: &Range<usize>) -> Option<Vec<Run>> {
        Some(self.segments(buffer)?.runs(buffer, chars, COMMAND_WAIT))
    }

    fn paint(&mut self, id: BufferId, views: &[Range<usize>]) -> Result {
        let buffer = session::buffer(id)?;
        let Some(segments) = self.segments(&buffer) else {
            return Ok(());
        };
        let limited = |view: &Range<usize>| view.start..view.end.min(view.start + VIEW_COUNT_MAX);
        let views = Vec::from_iter(views.iter().map(limited));
        let deadline = Instant::now() + SLICE;
        loop {
            match segments.step(&buffer, &views, deadline) {
                Step::Show(at, runs) => {
                    let mut layer = Layer::default();
                    for run in runs {
                        layer.style(run.at.into(), run.style);
                    }
                    layer.show_within(id, buffer.version, LAYER, at.into())?;
                }
                Step::Parsed => {}
                Step::Done => return Ok(()),
            }
            if Instant::now() >= deadline {
                return timers::set(0, CONTINUE_TIMER);
            }
        }
    }

    fn segments(&mut self, buffer: &BufferInfo) -> Option<&mut Segments> {
        let entry = self.entries.entry(buffer.id).or_default();
        self.use_count += 1;
        entry.last_use = self.use_count;
        if entry.was_too_long != is_too_long(buffer) {
            entry.was_too_long = is_too_long(buffer);
            entry.is_language_checked = false;
        }

        let is_current = entry.version.replace(buffer.version) == Some(buffer.version);
        if !std::mem::replace(&mut entry.is_language_checked, true) || !is_current {
            let lexer = choice::lexer_of(buffer);
            let both = entry.segments.as_ref().zip(lexer.as_ref());
            if !is_current || !both.is_some_and(|(old, lexer)| old.starts_with(lexer)) {
                if entry.segments.is_some() {
                    decorations::clear(buffer.id, LAYER).ok();
                }
                entry.segments = lexer.map(Segments::new);
            }
        }
        entry.segments.as_mut()
    }
}

impl Entry {
    fn edit(&mut self, edit: &Edited) {
        if self.version.is_some_and(|version| edit.after <= version) {
            return;
        }
        self.version = (self.version == Some(edit.before)).then_some(edit.after);
        if let Some(segments) = self.segments.as_mut().filter(|_| self.version.is_some()) {
            for splice in edit.splices.iter().rev() {
                segments.edit(splice.at.range(), splice.text.chars().count());
            }
        }
    }
}

impl Text for BufferInfo {
    fn count(&self) -> usize {
        self.length as usize
    }

    fn part(&self, at: Range<usize>) -> String {
        self.read(at.into()).unwrap_or_default()
    }
}
