//! The tool's commands.

use std::ops::Range;

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::positions::{self, LineColumn};
use apex_sdk::{BufferInfo, Call, Error, Result, Rope, Selector, Span, editor};

use crate::document::Parsed;
use crate::languages::{Language, Run, properties_of};
use crate::structure::{self, Definition};

const DEFINITION_COUNT_MAX: usize = 50_000;
const PICKER_BATCH_COUNT: usize = 1024;
const EXCERPT_COUNT_MAX: usize = 80;
const STYLES_CHAR_COUNT_MAX: usize = 20_000;
/// The unit of a column in `positions`.
const CODE_POINTS: u32 = 0;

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
        let Some(node) = structure::enclosing(parsed, &current.range()) else {
            return Ok(());
        };

        // A script's steps are the nodes alone.
        let is_step = |inner: &Span| {
            let is_larger = inner.q0 <= current.q0 && current.q1 <= inner.q1 && *inner != current;
            is_larger && call.is_interactive()
        };
        let inside = structure::inside_brackets(parsed.text, &node).map(Span::from);
        let larger = inside.filter(is_step).unwrap_or_else(|| node.into());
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
    let mut all = structure::outline(parsed);
    all.truncate(DEFINITION_COUNT_MAX);
    if !call.is_interactive() {
        let line = |Definition { name, .. }| {
            let (line, column) = line_and_column(text, name.start);
            format!("{}:{line}:{column}: {}\n", buffer.name, excerpt(text, name))
        };
        return call.print(&all.into_iter().map(line).collect::<String>());
    }
    let options = Picker {
        title: "Structure".into(),
        query: call.arguments().into(),
        directory: buffer.directory.clone(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    let item = |(definition, owner): (&Definition, Option<&Definition>)| {
        let (line, column) = line_and_column(text, definition.name.start);
        let owner = owner.map(|owner| excerpt(text, owner.name.clone()) + ".");
        let source = excerpt(text, text.line_to_char(line as usize - 1)..text.len_chars());
        Item {
            label: owner.unwrap_or_default() + &excerpt(text, definition.name.clone()),
            detail: format!("{line}: {source}"),
            location: Some(Location {
                path: buffer.name.clone(),
                line,
                column,
            }),
        }
    };
    let items = Vec::from_iter(all.iter().zip(structure::owners(&all)).map(item));
    for batch in items.chunks(PICKER_BATCH_COUNT) {
        overlays::add_items(picker, 0, batch, false)?;
    }

    let cursor = call.body_selection.range().start;
    if let Some(index) = all.iter().rposition(|it| it.whole.contains(&cursor)) {
        overlays::set_status(picker, &format!("the cursor is in {}", items[index].label))?;
    }
    overlays::add_items(picker, 0, &[], true)
}

/// Prints the style names in the selection, or else in the cursor's line.
pub fn styles(
    call: &Call,
    buffer: &BufferInfo,
    colour: impl FnOnce(&Range<usize>) -> Result<Vec<Run>>,
) -> Result {
    let mut at = call.body_selection;
    let mut first = positions::to_line_column(buffer.id, at.q0, CODE_POINTS)?;
    if at.is_empty() {
        at.q0 -= std::mem::take(&mut first.column);
        let next = LineColumn {
            line: first.line + 1,
            column: 0,
        };
        at.q1 = positions::from_line_column(buffer.id, next, CODE_POINTS).unwrap_or(buffer.length);
    }
    if at.range().len() > STYLES_CHAR_COUNT_MAX {
        return Err(Error::failed(format!(
            "select at most {STYLES_CHAR_COUNT_MAX} characters"
        )));
    }
    let (text, start) = (Rope::from(buffer.read(at)?), at.range().start);
    let lines = colour(&at.range())?.into_iter().map(|run| {
        let at = run.at.start - start..run.at.end - start;
        let (line, column) = line_and_column(&text, at.start);
        let column = u64::from(column) + if line == 1 { first.column } else { 0 };
        let line = u64::from(line) + first.line;
        format!("{line}:{column} {} {}\n", run.style, excerpt(&text, at))
    });
    call.print(&lines.collect::<String>())
}

/// Prints or sets the buffer's language.
pub fn language(call: &Call, buffer: &BufferInfo) -> Result {
    let value = match call.arguments().to_lowercase().as_str() {
        "" => {
            let name = buffer.settings()?.remove("language");
            let name = name.filter(|name| name != "text").ok_or_else(|| {
                Error::failed("this file has no language; choose one with `Syntax LANGUAGE`")
            })?;
            return call.print(&format!("{name}\n"));
        }
        "auto" => None,
        "text" => Some("text".to_owned()),
        name => {
            let known = properties_of(name, Some(buffer.id)).remove("language");
            let known = known.or_else(|| Some(Language::named(name)?.name().into()));
            Some(known.ok_or_else(|| {
                Error::failed(format!(
                    "unknown language {name}; use auto, text, a name such as ruby, or an extension"
                ))
            })?)
        }
    };
    editor::set_buffer_setting(buffer.id, "language", value.as_deref())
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
