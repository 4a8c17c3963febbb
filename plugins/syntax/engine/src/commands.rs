//! The tool's commands.

use std::ops::Range;

use apex_sdk::positions::{self, LineColumn};
use apex_sdk::{BufferInfo, Call, Error, Result, Rope, Selector, Span, editor};

use crate::document::Parsed;
use crate::languages::{Language, Run, properties_of};
use crate::picker::{excerpt, line_and_column};
use crate::structure;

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
