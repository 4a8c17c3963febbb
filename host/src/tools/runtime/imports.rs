//! What tools may call: the imports of `wit/`, each checked against the live rights.

mod config;
mod decorations;
mod editor;
mod files;
pub(super) mod overlays;
mod process;
mod project;
mod repository;

use std::sync::Arc;

use apex_core::ids::{BufferId, TermId, ViewId, WindowId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{Body, BufferKind};
use apex_core::model::meta::Rule;
use apex_core::model::records::{self, Setting};
use apex_core::model::state::State;
use apex_core::model::term::Term;
use apex_core::sam::address;
use apex_core::sam::regexp::Regexp;
use apex_core::text::{Span, Text};

use super::bindings::wit::types::{BufferInfo, Error, Selection, WindowInfo};
use super::bindings::wit::{self, types};
use super::bindings::{code, error};
use super::changes::{Drafter, check_name};
use super::events;
use super::guest::{Effect, Guest};
use crate::tools::interface;
use crate::tools::limits;
use crate::tools::log::visible;
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::follow::Patterns;

/// The longest regular expression, address or list of patterns, in bytes.
const EXPRESSION_LEN_MAX: usize = 4 << 20;

impl Guest {
    fn check(&self, cap: Cap, subject: &str) -> Result<(), Error> {
        Ok(self.identity.permissions.check(cap, subject)?)
    }

    /// Returns a buffer that exists and may be read.
    fn readable(&self, id: u64) -> Result<&Buffer, Error> {
        let missing = || error(code::NOT_FOUND, format!("no buffer {id}"));
        let id = BufferId::new(id);
        // A terminal's text is read as one, by another right.
        let is_buffer = self.state.term(id.term()).is_none();
        let buffer = self.state.buffer(id).filter(|_| is_buffer);
        let buffer = buffer.ok_or_else(missing)?;
        let permissions = &self.identity.permissions;
        permissions.check_buffer(Cap::Follow, id, buffer.name())?;
        Ok(buffer)
    }

    /// Returns what is said of a buffer. How its lines end is found out once for each version.
    fn info(&mut self, id: BufferId, buffer: &Buffer) -> BufferInfo {
        /// Buffers whose line ends are remembered.
        const KNOWN_COUNT_MAX: usize = 256;
        let version = buffer.version();
        let known = self.line_ends.get(&id).filter(|(of, _)| *of == version);
        let line_end = known.map_or_else(|| line_end(buffer.text()), |(_, line_end)| *line_end);
        if self.line_ends.len() >= KNOWN_COUNT_MAX {
            self.line_ends.clear();
        }
        self.line_ends.insert(id, (version, line_end));
        buffer_info(&self.state, id, buffer, line_end)
    }

    fn window_infos(&self) -> Vec<WindowInfo> {
        let layout = self.state.layout();
        let focused = self.focused();
        let column = |window| {
            let (id, _) = layout?.place(window)?;
            let index = layout?.columns.iter().position(|column| column.id == id)?;
            Some(index as u64 + 1)
        };
        let info = |(id, window): (WindowId, &apex_core::model::window::Window)| {
            let (body, term) = match window.body {
                Body::Buffer(buffer) => (buffer.raw(), 0),
                Body::Term(term) => (0, term.raw()),
            };
            WindowInfo {
                id: id.raw(),
                tag: window.tag.raw(),
                body,
                term,
                column: column(id).unwrap_or(0),
                focused: focused == Some(id),
            }
        };
        self.state.windows().map(info).collect()
    }

    fn focused(&self) -> Option<WindowId> {
        self.state.layout()?.focus?.window()
    }

    /// Queues a cancellation. It cannot return an error, so its limit covers everything that a
    /// tool can have open.
    fn end(&mut self, effect: Effect) {
        let most = limits::ENDS_PER_CALL_MAX;
        if self.effects.iter().filter(|effect| effect.is_end()).count() < most {
            self.effects.push(effect);
        } else {
            let words = format!("more than {most} cancellations in one call: {effect:?}");
            self.identity.log.push_host(&visible(&words, 200));
        }
    }

    /// Counts the effects of this call other than proposals and ends.
    fn check_request(&self) -> Result<(), Error> {
        let most = limits::REQUESTS_PER_CALL_MAX;
        let is_request = |effect: &&Effect| effect.is_request();
        if self.effects.iter().filter(is_request).count() < most {
            return Ok(());
        }
        Err(error(
            code::LIMIT,
            format!("at most {most} such requests in one call"),
        ))
    }
}

/// Returns the text of a span, whose ends must be in it and whose length is limited.
fn read(text: &Text, at: Span) -> Result<String, Error> {
    check_span(text, at)?;
    if at.len() > limits::READ_LEN_MAX {
        return Err(too_long());
    }
    let read = text.slice(at);
    if read.len() as u64 > limits::READ_LEN_MAX {
        Err(too_long())
    } else {
        Ok(read)
    }
}

fn too_long() -> Error {
    let most = limits::READ_LEN_MAX;
    error(
        code::LIMIT,
        format!("more than {most} bytes at once; read it in pieces"),
    )
}

fn check_span(text: &Text, at: Span) -> Result<(), Error> {
    if at.fits(text.len()) {
        return Ok(());
    }
    let message = format!(
        "#{},#{} is outside the text of {} code points",
        at.q0,
        at.q1,
        text.len()
    );
    Err(error(code::OUT_OF_RANGE, message))
}

const fn span(at: types::Span) -> Span {
    Span::new(at.q0, at.q1)
}

fn buffer_info(state: &State, id: BufferId, buffer: &Buffer, line_end: u32) -> BufferInfo {
    let text = buffer.text();
    let is_ended = text.is_empty() || text.char_at(text.len() - 1) == Some('\n');
    let marks = [
        (buffer.is_modified(), 1),
        (buffer.kind() == BufferKind::Scratch, 2),
        (buffer.kind() == BufferKind::Directory, 4),
        (buffer.setting("read-only").is_some(), 8),
        (text.is_lossy(), 16),
    ];
    BufferInfo {
        id: id.raw(),
        name: buffer.name().to_owned(),
        directory: directory(state.directory_for(buffer.name())).to_owned(),
        version: buffer.version().raw(),
        length: text.len(),
        lines: text.line_count() - u64::from(is_ended),
        line_end,
        marks: marks
            .iter()
            .filter(|(is_set, _)| *is_set)
            .map(|(_, mark)| mark)
            .sum(),
    }
}

/// Returns the directory of a name: all of it for a directory, `/` for what has none.
pub(super) fn directory(name: &str) -> &str {
    match apex_core::exec::path::directory_of(name).trim_end_matches('/') {
        "" => "/",
        directory => directory,
    }
}

/// Returns how the lines of a text end: 0 LF, 1 CRLF, 2 both.
fn line_end(text: &Text) -> u32 {
    // Most texts have none, which is found out several times faster.
    if !text.chunks().any(|chunk| chunk.as_bytes().contains(&b'\r')) {
        return 0;
    }
    let (mut plain, mut after_cr) = (false, false);
    let mut before = 0;
    for chunk in text.chunks() {
        for byte in chunk.bytes() {
            if byte == b'\n' {
                plain |= before != b'\r';
                after_cr |= before == b'\r';
            }
            before = byte;
        }
        if plain && after_cr {
            return 2;
        }
    }
    u32::from(after_cr)
}

impl types::Host for Guest {}

impl wit::session::Host for Guest {
    fn me(&mut self) -> u64 {
        self.identity.me.raw()
    }

    fn label(&mut self) -> String {
        self.state.meta().label.clone()
    }

    fn buffers(&mut self) -> Vec<BufferInfo> {
        let state = Arc::clone(&self.state);
        let mut infos = Vec::new();
        for (id, buffer) in state.buffers() {
            let subject = format!("buffer:{}", buffer.name());
            if buffer.kind() != BufferKind::Tag && self.check(Cap::Follow, &subject).is_ok() {
                infos.push(self.info(id, buffer));
            }
        }
        infos
    }

    fn windows(&mut self) -> Vec<WindowInfo> {
        self.window_infos()
    }

    fn focus(&mut self) -> u64 {
        self.focused().map_or(0, WindowId::raw)
    }

    fn buffer(&mut self, id: u64) -> Result<BufferInfo, Error> {
        self.readable(id)?;
        let state = Arc::clone(&self.state);
        let id = BufferId::new(id);
        let buffer = state.buffer(id).map(|buffer| self.info(id, buffer));
        buffer.ok_or_else(|| error(code::NOT_FOUND, format!("no buffer {id}")))
    }

    fn read(&mut self, id: u64, at: types::Span) -> Result<String, Error> {
        read(self.readable(id)?.text(), span(at))
    }

    fn lines(&mut self, id: u64, first: u64, count: u64) -> Result<Vec<String>, Error> {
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
        most: u32,
    ) -> Result<Vec<types::Span>, Error> {
        let text = self.readable(id)?.text();
        check_span(text, span(within))?;
        let most = usize::try_from(most).unwrap_or(usize::MAX);
        if most > limits::FIND_COUNT_MAX {
            let message = format!(
                "more than {} matches requested at once",
                limits::FIND_COUNT_MAX
            );
            return Err(error(code::LIMIT, message));
        }
        editor::check_limit(regexp.len(), EXPRESSION_LEN_MAX, "bytes in an expression")?;
        let mut regexp = Regexp::new(&regexp)
            .map_err(|why| error(code::OUT_OF_RANGE, format!("{regexp:?}: {why}")))?;
        let found = regexp.find_all(text, span(within), most);
        Ok(found.into_iter().map(events::span).collect())
    }

    fn selection_of(&mut self, window: u64, part: u32) -> Result<Selection, Error> {
        let missing = || {
            error(
                code::NOT_FOUND,
                format!("window {window} has no part {part}"),
            )
        };
        let view = match part {
            0 => ViewId::Body(WindowId::new(window)),
            1 => ViewId::Tag(WindowId::new(window)),
            _ => return Err(missing()),
        };
        let buffer = self.state.buffer_of(view).ok_or_else(missing)?;
        let dot = self
            .readable(buffer.raw())?
            .view(view)
            .ok_or_else(missing)?
            .dot;
        Ok(Selection {
            window,
            part,
            at: events::span(dot),
        })
    }

    fn address(
        &mut self,
        id: u64,
        dot: types::Span,
        address: String,
    ) -> Result<types::Span, Error> {
        let text = self.readable(id)?.text();
        check_span(text, span(dot))?;
        lead(text, span(dot), &address).map(events::span)
    }

    fn file_digest(&mut self, id: u64) -> Result<String, Error> {
        let saved = self.readable(id)?.saved();
        Ok(saved.map_or_else(String::new, |saved| crate::tools::hash::hex(&saved.digest)))
    }

    fn follow(&mut self, patterns: Vec<String>) -> Result<(), Error> {
        let patterns = followable(&patterns, self)?;
        self.effects
            .retain(|effect| !matches!(effect, Effect::Follow(_)));
        self.effects.push(Effect::Follow(patterns));
        Ok(())
    }

    fn features(&mut self) -> Vec<String> {
        interface::features(self.interface)
            .map(String::from)
            .collect()
    }
}

/// Returns patterns that are some and are granted.
pub(super) fn followable(patterns: &[String], guest: &Guest) -> Result<Patterns, Error> {
    editor::check_limit(
        patterns.iter().map(String::len).sum(),
        EXPRESSION_LEN_MAX,
        "bytes of patterns",
    )?;
    let patterns = Patterns::parse(patterns).map_err(|why| error(code::OUT_OF_RANGE, why))?;
    for text in patterns.texts() {
        // A pattern is within a grant when the grant's glob matches it letter by letter; each shard
        // is checked again by its own name.
        guest.check(Cap::Follow, &text)?;
    }
    Ok(patterns)
}

/// Returns where an address leads to, as the editor's own engine sees it.
fn lead(text: &Text, dot: Span, address: &str) -> Result<Span, Error> {
    editor::check_limit(address.len(), EXPRESSION_LEN_MAX, "bytes in an address")?;
    address::resolve_from(text, dot, address)
        .map_err(|why| error(code::OUT_OF_RANGE, format!("{address:?}: {why}")))
}

impl wit::positions::Host for Guest {
    fn to_line_column(
        &mut self,
        id: u64,
        q: u64,
        unit: u32,
    ) -> Result<wit::positions::LineColumn, Error> {
        let text = self.readable(id)?.text();
        check_span(text, Span::at(q))?;
        let line = text.line_of(q);
        let before = Span::new(text.line_start(line), q);
        let width = width(unit)?;
        let chunks = text.chunks_of(before);
        let column = chunks
            .map(|chunk| chunk.chars().map(width).sum::<u64>())
            .sum();
        Ok(wit::positions::LineColumn { line, column })
    }

    fn from_line_column(
        &mut self,
        id: u64,
        at: wit::positions::LineColumn,
        unit: u32,
    ) -> Result<u64, Error> {
        let text = self.readable(id)?.text();
        let width = width(unit)?;
        let out = || {
            let message = format!("the text has no line {} column {}", at.line, at.column);
            error(code::OUT_OF_RANGE, message)
        };
        if at.line >= text.line_count() {
            return Err(out());
        }
        let start = text.line_start(at.line);
        let end = text.line_end(start);
        let (mut q, mut column) = (start, 0);
        for c in text.chars_from(start) {
            if column >= at.column || q >= end {
                break;
            }
            column += width(c);
            // A column within a code point gives the start of it.
            if column > at.column {
                return Ok(q);
            }
            q += 1;
        }
        if column == at.column {
            Ok(q)
        } else {
            Err(out())
        }
    }
}

/// Returns how much of a column a code point takes in a unit.
fn width(unit: u32) -> Result<fn(char) -> u64, Error> {
    match unit {
        0 => Ok(|_| 1),
        1 => Ok(|c| c.len_utf8() as u64),
        2 => Ok(|c| c.len_utf16() as u64),
        _ => Err(error(code::UNSUPPORTED, format!("there is no unit {unit}"))),
    }
}

impl wit::proposals::Host for Guest {
    fn propose(&mut self, changes: Vec<wit::proposals::Change>) -> Result<u64, Error> {
        let in_call = self
            .effects
            .iter()
            .filter(|effect| matches!(effect, Effect::Propose { .. }));
        if in_call.count() >= limits::PROPOSALS_PER_CALL_MAX {
            let most = limits::PROPOSALS_PER_CALL_MAX;
            return Err(error(
                code::LIMIT,
                format!("at most {most} proposals in one call"),
            ));
        }
        if self.undecided >= limits::UNDECIDED_COUNT_MAX {
            let most = limits::UNDECIDED_COUNT_MAX;
            let message = format!("{most} proposals are undecided; wait for outcomes");
            return Err(Error {
                retry: true,
                ..error(code::LIMIT, message)
            });
        }
        let drafter = Drafter {
            state: &self.state,
            permissions: &self.identity.permissions,
        };
        let changes = drafter.draft(changes)?;
        let id = self.identity.counters.next_proposal();
        self.undecided += 1;
        self.effects.push(Effect::Propose { id, changes });
        Ok(id.raw())
    }
}

impl wit::desk::Host for Guest {
    fn log(&mut self, level: u32, text: String) {
        const WARNING: u32 = 3;
        self.identity.log.push_tool(level, &text);
        if level == WARNING {
            self.warning = Some(visible(&text, apex_core::limits::MESSAGE_LEN_MAX / 2));
        }
    }

    fn notify(&mut self, level: u32, text: String) -> Result<u64, Error> {
        self.check(Cap::Notify, "")?;
        self.check_request()?;
        let number = self.identity.counters.next_notice();
        // The tool's five levels are the core's four: trace and debug are one.
        let level = u8::try_from(level.saturating_sub(1).min(3)).unwrap_or(3);
        let text = visible(&text, apex_core::limits::MESSAGE_LEN_MAX / 2);
        self.effects.push(Effect::Notify {
            number,
            level,
            text,
        });
        Ok(number)
    }

    fn clear(&mut self, notice: u64) {
        self.end(Effect::Clear(notice));
    }

    fn setting(&mut self, key: String) -> Option<String> {
        self.state.meta().settings.get(&key).cloned()
    }

    fn set(&mut self, key: String, value: String) -> Result<(), Error> {
        let own = format!("tool.{}.", self.identity.tool);
        if !key.starts_with(&own) {
            let message = format!("a tool sets only its own settings, {own}…");
            return Err(error(code::NOT_GRANTED, message));
        }
        check_name("a setting's key", &key)?;
        if value.len() > apex_core::limits::MESSAGE_LEN_MAX {
            return Err(error(code::LIMIT, "the value is too long"));
        }
        self.check_request()?;
        self.effects
            .push(Effect::Set(Setting::new(key, Some(value))));
        Ok(())
    }

    fn add_rule(&mut self, window: u64, pattern: String, port: String) -> Result<u64, Error> {
        let window = (window != 0).then_some(WindowId::new(window));
        if let Some(id) = window
            && self.state.window(id).is_none()
        {
            return Err(error(code::NOT_FOUND, format!("no window {id}")));
        }
        check_name("a rule's expression", &pattern)?;
        check_name("a port's name", &port)?;
        if let Err(wrong) = Regexp::new(&pattern) {
            return Err(error(code::OUT_OF_RANGE, format!("{pattern}: {wrong}")));
        }
        let owner = self.identity.me;
        let rules = self.state.meta().rules.values();
        let own = rules.filter(|rule| rule.owner == owner).count();
        let is_rule = |effect: &&Effect| matches!(effect, Effect::AddRule { .. });
        let most = limits::RULE_COUNT_MAX;
        if own + self.effects.iter().filter(is_rule).count() >= most {
            return Err(error(
                code::LIMIT,
                format!("a tool may have at most {most} rules"),
            ));
        }
        self.check_request()?;
        let number = self.identity.counters.next_rule();
        let rule = Rule {
            owner,
            window,
            pattern,
            port,
        };
        self.effects.push(Effect::AddRule { number, rule });
        Ok(number)
    }

    fn remove_rule(&mut self, rule: u64) {
        self.end(Effect::RemoveRule(rule));
    }

    fn take_commands(&mut self, window: u64, port: String) -> Result<(), Error> {
        let id = WindowId::new(window);
        let missing = || error(code::NOT_FOUND, format!("no window {id}"));
        let body = self.state.buffer_of(ViewId::Body(id)).ok_or_else(missing)?;
        let name = self.state.buffer(body).map_or("", Buffer::name);
        self.identity
            .permissions
            .check_buffer(Cap::Propose, body, name)?;
        if !port.is_empty() {
            check_name("a port's name", &port)?;
        }
        self.check_request()?;
        let taker = (!port.is_empty()).then_some((&*self.identity.tool, &*port));
        self.effects
            .push(Effect::Set(records::CLAIM.at(id).replace(taker)));
        Ok(())
    }

    fn done(&mut self, call: u64, outcome: Result<(), Error>) {
        if self.requests.output_lens.remove(&call).is_some() {
            let warning = self.warning.take();
            self.effects
                .extend(warning.map(|text| Effect::Warn(call, text)));
        }
        let outcome = outcome.map_err(|why| {
            error(
                why.code,
                visible(&why.message, apex_core::limits::MESSAGE_LEN_MAX),
            )
        });
        self.overlays.end_command(call);
        self.end(Effect::Done { call, outcome });
    }
}

impl wit::timers::Host for Guest {
    fn set(&mut self, after_ms: u64, tag: u64) -> Result<(), Error> {
        let most = limits::TIMER_COUNT_MAX;
        if !self.timers.contains(&tag) && self.timers.len() >= most {
            return Err(error(code::LIMIT, format!("at most {most} timers at once")));
        }
        self.timers.insert(tag);
        self.effects.push(Effect::Timer { tag, after_ms });
        Ok(())
    }

    fn cancel(&mut self, tag: u64) {
        if self.timers.remove(&tag) {
            self.effects.push(Effect::Cancel(tag));
        }
    }
}

impl Guest {
    /// Returns a terminal that exists, for which the tool has a right.
    fn terminal(&self, cap: Cap, id: u64) -> Result<&Term, Error> {
        let missing = || error(code::NOT_FOUND, format!("no terminal {id}"));
        let term = self.state.term(TermId::new(id)).ok_or_else(missing)?;
        let (subject, label) = (format!("term:{}", term.program()), format!("terminal {id}"));
        self.identity.permissions.check_as(cap, &subject, &label)?;
        Ok(term)
    }
}

impl wit::terminal::Host for Guest {
    fn read(&mut self, id: u64, lines: u32) -> Result<String, Error> {
        let term = self.terminal(Cap::Follow, id)?;
        let text = term.text().text();
        last_lines(text, lines.into())
    }

    fn send(&mut self, id: u64, bytes: Vec<u8>) -> Result<(), Error> {
        let term = self.terminal(Cap::Type, id)?;
        if !term.is_running() {
            return Err(error(code::NOT_FOUND, "the terminal's program has exited"));
        }
        if bytes.len() > limits::CHILD_PIECE_LEN_MAX {
            let most = limits::CHILD_PIECE_LEN_MAX;
            return Err(error(code::LIMIT, format!("at most {most} bytes at once")));
        }
        self.check_request()?;
        let term = TermId::new(id);
        self.effects.push(Effect::Type { term, bytes });
        Ok(())
    }
}

/// Returns the last lines of a terminal's text, without the blank ones below them.
fn last_lines(text: &Text, count: u64) -> Result<String, Error> {
    let blank = text.chars_before(text.len());
    let blank = blank.take_while(|c| *c == '\n').count() as u64;
    let end = (text.len() - blank + 1).min(text.len());
    let last = text.line_of(end.saturating_sub(1));
    let first = (last + 1).saturating_sub(count);
    let at = Span::new(text.line_start(first), end);
    if count == 0 || blank == text.len() {
        return Ok(String::new());
    }
    read(text, at)
}

#[cfg(test)]
mod tests;
