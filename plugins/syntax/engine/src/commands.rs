//! The tool's commands.

use std::ops::Range;

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::{BufferInfo, Call, Error, Result, Rope, Selector, Span, editor};

use crate::document::Parsed;
use crate::languages::Language;
use crate::{highlight, structure};

const DEFINITION_COUNT_MAX: usize = 50_000;
const PICKER_BATCH_COUNT: usize = 1024;
const EXCERPT_COUNT_MAX: usize = 80;
const STYLES_CHAR_COUNT_MAX: usize = 20_000;

/// The selections that `Expand` has passed through, for `Shrink`.
#[derive(Default)]
pub struct Expansion {
    pub selector: Selector,
    /// The window and buffer version of `steps`.
    place: (u64, u64),
    steps: Vec<Span>,
}

impl Expansion {
    pub fn expand(&mut self, call: &Call, buffer: &BufferInfo, parsed: Parsed) -> Result {
        let current = self.resume(call, buffer);
        let Some(larger) = structure::enclosing(parsed, &current.range()).map(Span::from) else {
            return Ok(());
        };
        self.steps.push(larger);
        self.selector.select(call.window, larger)
    }

    pub fn shrink(&mut self, call: &Call, buffer: &BufferInfo) -> Result {
        self.resume(call, buffer);
        self.steps.pop();
        self.steps
            .last()
            .map_or(Ok(()), |at| self.selector.select(call.window, *at))
    }

    /// Returns the selection, and forgets the steps unless they led to it.
    fn resume(&mut self, call: &Call, buffer: &BufferInfo) -> Span {
        let (current, place) = (self.selector.current(call), (call.window, buffer.version));
        if self.place != place || self.steps.last() != Some(&current) {
            self.place = place;
            self.steps = vec![current];
        }
        current
    }
}

/// Shows the definitions in a picker, or prints them for a script.
pub fn structure(call: &Call, buffer: &BufferInfo, parsed: Parsed) -> Result {
    let text = parsed.text;
    let mut names = structure::definitions(parsed);
    names.truncate(DEFINITION_COUNT_MAX);
    if !call.is_interactive() {
        let line = |name: Range<usize>| {
            let (line, column) = line_and_column(text, name.start);
            format!("{}:{line}:{column}: {}\n", buffer.name, excerpt(text, name))
        };
        return call.print(&names.into_iter().map(line).collect::<String>());
    }
    let options = Picker {
        title: "Structure".into(),
        query: call.arguments().into(),
        directory: buffer.directory.clone(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    let item = |name: &Range<usize>| {
        let (line, column) = line_and_column(text, name.start);
        Item {
            label: excerpt(text, name.clone()),
            detail: excerpt(text, text.line_to_char(line as usize - 1)..text.len_chars()),
            location: Some(Location {
                path: buffer.name.clone(),
                line,
                column,
            }),
        }
    };
    for batch in names.chunks(PICKER_BATCH_COUNT) {
        overlays::add_items(
            picker,
            0,
            &batch.iter().map(item).collect::<Vec<_>>(),
            false,
        )?;
    }
    overlays::add_items(picker, 0, &[], true)
}

/// Prints the style names in the selection, or else in the cursor's line.
pub fn styles(call: &Call, parsed: Parsed) -> Result {
    let text = parsed.text;
    let mut range = call.body_selection.range();
    if range.is_empty() {
        let line = text.char_to_line(range.start.min(text.len_chars()));
        range = text.line_to_char(line)..text.line_to_char(line + 1);
    }
    if range.len() > STYLES_CHAR_COUNT_MAX {
        return Err(Error::failed(format!(
            "select at most {STYLES_CHAR_COUNT_MAX} characters"
        )));
    }
    let lines = highlight::runs(parsed, &range).into_iter().map(|run| {
        let (line, column) = line_and_column(text, run.at.start);
        format!("{line}:{column} {} {}\n", run.style, excerpt(text, run.at))
    });
    call.print(&lines.collect::<String>())
}

/// Sets the buffer's language.
pub fn set_language(name: &str, buffer: &BufferInfo) -> Result {
    let value = match (name, Language::named(name)) {
        ("auto", _) => None,
        ("text", _) => Some(name),
        (_, Some(language)) => Some(language.name()),
        (_, None) => {
            let names = Vec::from_iter(Language::all().iter().map(Language::name)).join(", ");
            return Err(Error::failed(format!(
                "unknown language {name}; use auto, text, {names}"
            )));
        }
    };
    editor::set_buffer_setting(buffer.id, "language", value)
}

/// Both count from 1.
fn line_and_column(text: &Rope, at: usize) -> (u32, u32) {
    let line = text.char_to_line(at);
    (line as u32 + 1, (at - text.line_to_char(line)) as u32 + 1)
}

/// Returns the start of a range's first line.
fn excerpt(text: &Rope, range: Range<usize>) -> String {
    let start = text.slice(range).chars().take(EXCERPT_COUNT_MAX);
    let line: String = start.take_while(|c| *c != '\n').collect();
    line.trim_start_matches('\u{feff}').trim().to_owned()
}
