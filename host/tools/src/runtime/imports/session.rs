//! The `session` and `positions` interfaces, which read the state that the call sees.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{Body, BufferKind};
use apex_replica::model::state::State;
use apex_replica::sam::address;
use apex_replica::sam::regexp::Regexp;
use apex_replica::text::{Span, Text};

use crate::permissions::capability::Cap;
use crate::permissions::follow::Patterns;
use crate::runtime::bindings::wit::positions::{self, LineColumn};
use crate::runtime::bindings::wit::types::{self, BufferInfo, Selection, WindowInfo};
use crate::runtime::bindings::{Code, Result, check_limit, directory, wit};
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::{hash, interface, limits};

/// The longest regular expression, address or list of patterns, in bytes.
const EXPRESSION_LEN_MAX: usize = 4 << 20;

impl types::Host for Guest {}

impl wit::session::Host for Guest {
    fn me(&mut self) -> u64 {
        self.identity.me.raw()
    }

    fn label(&mut self) -> String {
        self.state.meta().label.clone()
    }

    fn buffers(&mut self) -> Vec<BufferInfo> {
        let mut infos = Vec::new();
        for (id, buffer) in Arc::clone(&self.state).buffers() {
            let is_readable = self.check_buffer(Cap::Follow, buffer.name()).is_ok();
            if is_readable && buffer.kind() != BufferKind::Tag {
                infos.push(buffer_info(self, id, buffer));
            }
        }
        infos
    }

    fn buffer(&mut self, id: u64) -> Result<BufferInfo> {
        self.readable(id)?;
        let (state, id) = (Arc::clone(&self.state), BufferId::new(id));
        self.identity.suspects.examine(Some(id));
        let buffer = state.buffer(id).expect("it is readable");
        Ok(buffer_info(self, id, buffer))
    }

    fn windows(&mut self) -> Vec<WindowInfo> {
        let columns: BTreeMap<_, _> = columns(&self.state).collect();
        let ids = self.state.windows().map(|(id, _)| id);
        ids.filter_map(|id| window_info(&self.state, id, columns.get(&id).copied()))
            .collect()
    }

    fn window(&mut self, id: u64) -> Option<WindowInfo> {
        let id = WindowId::new(id);
        let column = columns(&self.state).find(|it| it.0 == id).map(|it| it.1);
        window_info(&self.state, id, column)
    }

    fn windows_of(&mut self, buffer: u64) -> Vec<u64> {
        self.state
            .windows_of(BufferId::new(buffer))
            .map(WindowId::raw)
            .collect()
    }

    fn focus(&mut self) -> u64 {
        let window = self.state.layout().and_then(|it| it.focus?.window());
        window.map_or(0, WindowId::raw)
    }

    fn read(&mut self, id: u64, at: types::Span) -> Result<String> {
        read(self.readable(id)?.text(), at.into())
    }

    fn lines(&mut self, id: u64, first: u64, count: u64) -> Result<Vec<String>> {
        let text = self.readable(id)?.text();
        let start = text.line_start(first);
        let end = text.line_start(first.saturating_add(count));
        let lines = read(text, Span::new(start, end.max(start)))?;
        Ok(lines.split_inclusive('\n').map(str::to_owned).collect())
    }

    fn find(
        &mut self,
        id: u64,
        within: types::Span,
        regexp: String,
        count: u32,
    ) -> Result<Vec<types::Span>> {
        let (text, most) = (self.readable(id)?.text(), limits::FIND_COUNT_MAX);
        check_span(text, within.into())?;
        if count as usize > most {
            return Err(Code::Limit.error(format!("more than {most} matches requested at once")));
        }
        check_limit(regexp.len(), EXPRESSION_LEN_MAX, "bytes in an expression")?;
        let invalid = |why| Code::OutOfRange.error(format!("{regexp:?}: {why}"));
        let mut regexp = Regexp::new(&regexp).map_err(invalid)?;
        let found = regexp.find_all(text, within.into(), count as usize);
        Ok(found.into_iter().map(Span::into).collect())
    }

    fn selection_of(&mut self, window: u64, part: u32) -> Result<Selection> {
        let missing = || Code::NotFound.error(format!("window {window} has no part {part}"));
        let view = match part {
            0 => ViewId::Body(WindowId::new(window)),
            1 => ViewId::Tag(WindowId::new(window)),
            _ => return Err(missing()),
        };
        let buffer = self.readable(self.state.buffer_of(view).ok_or_else(missing)?.raw())?;
        let at = buffer.view(view).ok_or_else(missing)?.dot.into();
        Ok(Selection { window, part, at })
    }

    fn address(&mut self, id: u64, dot: types::Span, address: String) -> Result<types::Span> {
        resolve(self.readable(id)?.text(), dot.into(), &address).map(Span::into)
    }

    fn file_digest(&mut self, id: u64) -> Result<String> {
        let saved = self.readable(id)?.saved();
        Ok(saved.map_or_else(String::new, |saved| hash::hex(&saved.digest)))
    }

    fn follow(&mut self, patterns: Vec<String>) -> Result {
        let patterns = followable(self, &patterns)?;
        self.effects.retain(|it| !matches!(it, Effect::Follow(_)));
        self.effects.push(Effect::Follow(patterns));
        Ok(())
    }

    fn batch_continues(&mut self) -> bool {
        self.batch_continues
    }

    fn cause_of(&mut self, buffer: u64, after: u64) -> Result<wit::session::EditCause> {
        self.edit_causes.find(buffer, after).ok_or_else(|| {
            Code::NotFound.error(format!(
                "no event of this call has version {after} of buffer {buffer}; ask for a cause \
                 while you handle its edit"
            ))
        })
    }

    fn features(&mut self) -> Vec<String> {
        interface::ADDITIONS
            .iter()
            .copied()
            .map(String::from)
            .collect()
    }
}

impl positions::Host for Guest {
    fn to_line_column(&mut self, id: u64, q: u64, unit: u32) -> Result<LineColumn> {
        let text = self.readable(id)?.text();
        check_span(text, Span::at(q))?;
        let (line, width) = (text.line_of(q), width(unit)?);
        let before = text.chunks_of(Span::new(text.line_start(line), q));
        let column = before.flat_map(str::chars).map(width).sum();
        Ok(LineColumn { line, column })
    }

    fn from_line_column(&mut self, id: u64, at: LineColumn, unit: u32) -> Result<u64> {
        let (text, width) = (self.readable(id)?.text(), width(unit)?);
        if at.line < text.line_count() {
            let start = text.line_start(at.line);
            let (end, mut column) = (text.line_end(start), 0);
            for (q, c) in (start..end).zip(text.chars_from(start)) {
                column += width(c);
                // A column within a code point means its start.
                if column > at.column {
                    return Ok(q);
                }
            }
            if column == at.column {
                return Ok(end);
            }
        }
        let message = format!("the text has no line {} column {}", at.line, at.column);
        Err(Code::OutOfRange.error(message))
    }
}

/// Parses patterns, and checks that the tool may follow them.
pub(crate) fn followable(guest: &Guest, patterns: &[String]) -> Result<Patterns> {
    let len = patterns.iter().map(String::len).sum();
    check_limit(len, EXPRESSION_LEN_MAX, "bytes of patterns")?;
    let parsed = Patterns::parse(patterns).map_err(|why| Code::OutOfRange.error(why))?;
    // The grant's glob must match the pattern as if it were a name. Each shard is checked again.
    for pattern in parsed.texts() {
        guest.check(Cap::Follow, &pattern)?;
    }
    Ok(parsed)
}

pub(super) fn read(text: &Text, at: Span) -> Result<String> {
    check_span(text, at)?;
    let most = limits::READ_LEN_MAX;
    let slice = (at.len() <= most).then(|| text.slice(at));
    slice.filter(|it| it.len() as u64 <= most).ok_or_else(|| {
        Code::Limit.error(format!("more than {most} bytes at once; read it in pieces"))
    })
}

fn check_span(text: &Text, at: Span) -> Result {
    let (Span { q0, q1 }, len) = (at, text.len());
    if !at.fits(len) {
        let message = format!("#{q0},#{q1} is outside the text of {len} code points");
        return Err(Code::OutOfRange.error(message));
    }
    Ok(())
}

fn resolve(text: &Text, dot: Span, address: &str) -> Result<Span> {
    check_span(text, dot)?;
    check_limit(address.len(), EXPRESSION_LEN_MAX, "bytes in an address")?;
    address::resolve_from(text, dot, address)
        .map_err(|why| Code::OutOfRange.error(format!("{address:?}: {why}")))
}

/// Returns the windows in the layout, each with its column, counted from 1.
fn columns(state: &State) -> impl Iterator<Item = (WindowId, u64)> {
    let all = state
        .layout()
        .into_iter()
        .flat_map(|it| &it.columns)
        .zip(1_u64..);
    all.flat_map(|(column, number)| column.windows.iter().map(move |it| (it.window, number)))
}

fn window_info(state: &State, id: WindowId, column: Option<u64>) -> Option<WindowInfo> {
    let window = state.window(id)?;
    let (body, term) = match window.body {
        Body::Buffer(buffer) => (buffer.raw(), 0),
        Body::Term(term) => (0, term.raw()),
    };
    Some(WindowInfo {
        id: id.raw(),
        tag: window.tag.raw(),
        body,
        term,
        column: column.unwrap_or(0),
        focused: state.layout().and_then(|it| it.focus?.window()) == Some(id),
    })
}

fn buffer_info(guest: &Guest, id: BufferId, buffer: &Buffer) -> BufferInfo {
    let (text, version) = (buffer.text(), buffer.version());
    let ends_line = text.is_empty() || text.char_at(text.len() - 1) == Some('\n');
    BufferInfo {
        id: id.raw(),
        name: buffer.name().to_owned(),
        directory: directory(guest.state.directory_for(buffer.name())).to_owned(),
        version: version.raw(),
        length: text.len(),
        lines: text.line_count() - u64::from(ends_line),
        line_end: line_end(text),
        marks: u64::from(buffer.is_modified())
            | u64::from(buffer.kind() == BufferKind::Scratch) << 1
            | u64::from(buffer.kind() == BufferKind::Directory) << 2
            | u64::from(buffer.setting("read-only").is_some()) << 3
            | u64::from(text.is_lossy()) << 4,
    }
}

/// Returns how the lines of a text end: 0 LF, 1 CRLF, 2 both.
fn line_end(text: &Text) -> u32 {
    match text.crlf_count() {
        0 => 0,
        count if count == text.line_count() - 1 => 1,
        _ => 2,
    }
}

/// Returns the function that gives a code point's width in a unit of columns.
fn width(unit: u32) -> Result<fn(char) -> u64> {
    match unit {
        0 => Ok(|_| 1),
        1 => Ok(|c| c.len_utf8() as u64),
        2 => Ok(|c| c.len_utf16() as u64),
        _ => Err(Code::Unsupported.error(format!("there is no unit {unit}"))),
    }
}

#[cfg(test)]
mod tests;
