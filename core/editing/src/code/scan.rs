//! Finds the strings, comments and brackets of a span, starting from an earlier result.
//!
//! The earlier result is kept only as far as it has the same characters, so it may be of any text.

use alloc::vec::Vec;

use apex_lexer::{Lexer, Pass, Region};
use apex_replica::text::{Span, Text};
use memchr::memrchr;

use super::brackets::Brackets;

/// A part of a text with one byte for each character. Any that is not ASCII is a letter.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scan {
    pub(super) start: u64,
    pub(crate) bytes: Vec<u8>,
    pub(super) regions: Vec<Region>,
    pub(crate) brackets: Brackets,
    /// The lexer that it was read by.
    lexer: Option<Lexer>,
}

impl Scan {
    /// Makes this the scan of a span.
    pub(super) fn update(&mut self, text: &Text, span: Span, lexer: Option<Lexer>) {
        if self.lexer != lexer {
            self.bytes.clear();
        }
        let reach = lexer.as_ref().map_or(0, Lexer::reach);
        (self.start, self.lexer) = (span.q0, lexer);

        let same_len = self.replace_bytes(text, span);
        self.read_from(self.line_in_code(same_len.saturating_sub(reach)));
    }

    /// Returns a scan of the same characters in which all brackets count.
    pub(super) fn without_syntax(&self) -> Self {
        let mut scan = Self {
            start: self.start,
            bytes: self.bytes.clone(),
            ..Self::default()
        };
        scan.read_from(0);
        scan
    }

    /// Returns how many bytes at the start have not changed.
    fn replace_bytes(&mut self, text: &Text, span: Span) -> usize {
        let (mut same_len, mut new) = (0, Vec::new());
        let mut chunks = text.chunks_of(span);
        for chunk in chunks.by_ref() {
            let old = &self.bytes[same_len..];
            if old.starts_with(chunk.as_bytes()) {
                same_len += chunk.len();
                continue;
            }
            push_narrow(&mut new, chunk);
            if !old.starts_with(&new) {
                let count = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
                same_len += new.drain(..count).len();
                break;
            }
            same_len += new.drain(..).len();
        }
        self.bytes.truncate(same_len);
        self.bytes.append(&mut new);
        chunks.for_each(|chunk| push_narrow(&mut self.bytes, chunk));
        same_len
    }

    /// Returns the last start of a line, up to an index, that no string or comment reaches.
    fn line_in_code(&self, mut at: usize) -> usize {
        loop {
            let line = memrchr(b'\n', &self.bytes[..at]).map_or(0, |feed| feed + 1);
            let next = self.regions.partition_point(|it| it.end < line);
            match self.regions.get(next) {
                Some(region) if region.start < line => at = region.start,
                _ => return line,
            }
        }
    }

    fn read_from(&mut self, mut at: usize) {
        let kept = self.regions.partition_point(|it| it.start < at);
        self.regions.truncate(kept);
        self.brackets.truncate(at);

        let lexer = self.lexer.as_ref();
        let mut stops = lexer.map_or([false; 256], |lexer| *lexer.starts());
        for bracket in b"()[]{}" {
            stops[usize::from(*bracket)] = true;
        }

        let bytes = &self.bytes;
        let mut pass = lexer.map(|lexer| Pass::new(lexer, bytes));
        while let Some(distance) = bytes[at..].iter().position(|it| stops[usize::from(*it)]) {
            at += distance;
            if let Some(region) = pass.as_mut().and_then(|pass| pass.region_at(at)) {
                self.regions.push(region);
                at = region.end;
            } else {
                self.brackets.add(bytes, at);
                at += 1;
            }
        }
    }
}

/// Returns the byte that stands for a character in a [`Scan`].
pub(crate) fn narrow(c: char) -> u8 {
    u8::try_from(c).ok().filter(u8::is_ascii).unwrap_or(b'x')
}

pub(super) fn push_narrow(bytes: &mut Vec<u8>, chunk: &str) {
    if chunk.is_ascii() {
        bytes.extend_from_slice(chunk.as_bytes());
    } else {
        bytes.extend(chunk.chars().map(narrow));
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use apex_replica::model::buffer::Buffer;
    use apex_replica::model::entry::BufferKind;
    use apex_replica::model::state::State;
    use rand::prelude::*;

    use super::*;
    use crate::Context;
    use crate::code::{Reading, lexer_of};
    use crate::syntax::Syntax;

    #[test]
    fn an_earlier_scan_never_changes_the_result() {
        let pieces = [
            "(", ")", "{", "}", "[", "]", "\"", "'", "`", "${", "/*", "*/", "//", "#", "/", "\\",
            "\n", "\n", "\n", "\r\n", "\"\"\"", "<<E", "\nE\n", "é", "a ", "=",
        ];
        let (state, random) = (State::new(), &mut StdRng::seed_from_u64(1));
        let mut kept = Scan::default();
        for name in ["a.rs", "a.js", "a.py", "a.sh"].repeat(5) {
            let buffer = Buffer::new(BufferKind::File, name.into());
            let cx = Context::new(&state, &buffer, &Span::default().into());
            let lexer = lexer_of(Syntax::of(&cx).unwrap(), Reading::Local);
            let mut text = Text::new();
            for _ in 0..300 {
                let q = random.random_range(0..=text.len());
                let at = Span::new(q, q + random.random_range(0..2)).clamped(text.len());
                text.replace(at, pieces.choose(random).unwrap());
                let span = Span::new(0, random.random_range(text.len() / 2..=text.len()));
                let mut fresh = Scan::default();
                let [kept, fresh] = [&mut kept, &mut fresh].map(|scan| {
                    scan.update(&text, span, Some(lexer.clone()));
                    format!("{scan:?}")
                });
                assert_eq!(kept, fresh, "{name}: {text:?}");
            }
        }
    }
}
