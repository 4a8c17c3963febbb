//! Turns the captures of highlight queries into runs of one style.

use std::cmp::Reverse;
use std::ops::Range;

use apex_sdk::Mirror;
use tree_sitter::Query;

use crate::dialect;
use crate::document::{Document, Parsed};
use crate::embedded::{self, Injection};
pub use crate::languages::Run;
use crate::languages::{Language, colour_without_grammar};

/// A text outside any buffer is parsed in one go, which delays the colours of the buffers.
const TEXT_STEP_COUNT_MAX: usize = 200;
/// Captures that remove the style of the text around them.
const UNSTYLED: [&str; 2] = ["none", "embedded"];

/// Returns the styled parts of a range of code points, in order and without overlaps.
pub fn runs(parsed: Parsed, chars: &Range<usize>) -> Vec<Run> {
    runs_painted_by(parsed, chars, |canvas| canvas.paint(parsed, 0))
}

/// Like [`runs`], with only the styles that are quick to prepare.
pub fn draft_runs(parsed: Parsed, chars: &Range<usize>) -> Vec<Run> {
    runs_painted_by(parsed, chars, |canvas| {
        if let Some(query) = parsed.language.draft() {
            canvas.paint_captures(parsed, query);
        }
    })
}

fn runs_painted_by(parsed: Parsed, chars: &Range<usize>, paint: impl Fn(&mut Canvas)) -> Vec<Run> {
    let bytes = parsed.bytes(chars);
    if bytes.is_empty() {
        return Vec::new();
    }
    let mut canvas = Canvas {
        styles: vec![None; bytes.len()],
        bytes: bytes.clone(),
    };
    paint(&mut canvas);
    let mut runs: Vec<Run> = Vec::new();
    let mut offset = 0;
    for (at, character) in (chars.start..).zip(parsed.text.byte_slice(bytes).chars()) {
        match (canvas.styles[offset], runs.last_mut()) {
            (Some(style), Some(run)) if run.at.end == at && run.style == style => run.at.end += 1,
            (Some(style), _) => runs.push(Run {
                at: at..at + 1,
                style,
            }),
            (None, _) => {}
        }
        offset += character.len_utf8();
    }
    runs
}

/// Like [`runs`], for a text that is in no buffer.
pub fn runs_of_text(language: &str, text: &str, chars: &Range<usize>) -> Option<Vec<Run>> {
    let Some(grammar) = Language::find(language, None) else {
        return Some(colour_without_grammar(language, text, chars));
    };
    let mut document = Document::new(grammar, Mirror::new(text, 0));
    if document.is_too_deep() || !(0..TEXT_STEP_COUNT_MAX).any(|_| document.step()) {
        return None;
    }
    Some(runs(document.parsed()?, chars))
}

/// The style of each byte in a range.
struct Canvas {
    bytes: Range<usize>,
    styles: Vec<Option<&'static str>>,
}

impl Canvas {
    fn paint(&mut self, parsed: Parsed, depth: usize) {
        self.paint_captures(parsed, parsed.language.highlights());
        if depth < embedded::DEPTH_MAX {
            for injection in Injection::all(parsed, self.bytes.clone()) {
                let outer = injection.is_combined.then(|| self.styles.clone());
                let painted = injection.with_tree(parsed, |inner| self.paint(inner, depth + 1));
                if let Some(outer) = outer {
                    self.keep_only(&injection, outer);
                }
                if painted.is_none() && !injection.is_too_long(parsed) {
                    self.paint_without_grammar(parsed, &injection);
                }
            }
        }
    }

    /// Goes back to earlier styles outside an injection. Its nodes can span the code between its
    /// pieces.
    fn keep_only(&mut self, injection: &Injection, earlier: Vec<Option<&'static str>>) {
        let painted = std::mem::replace(&mut self.styles, earlier);
        let Range { start, end } = self.bytes;
        for piece in injection.pieces() {
            let [from, to] = [piece.start, piece.end].map(|at| at.clamp(start, end) - start);
            self.styles[from..to].copy_from_slice(&painted[from..to]);
        }
    }

    fn paint_captures(&mut self, parsed: Parsed, query: &'static Query) {
        let direction = if parsed.language.first_pattern_wins {
            -1
        } else {
            1
        };
        let mut captures = Vec::new();
        parsed.matches(query, self.bytes.clone(), |found| {
            let index = found.pattern_index;
            let priority = (dialect::priority(query, index), direction * index as isize);
            for capture in found.captures() {
                let style = query.capture_names()[capture.index as usize];
                if !style.starts_with('_') {
                    captures.push((capture.node.byte_range(), priority, style));
                }
            }
        });
        // Inner nodes are painted over outer ones.
        captures.sort_by_key(|(bytes, priority, _)| (Reverse(bytes.len()), *priority));
        let Range { start, end } = self.bytes;
        for (bytes, _, style) in captures {
            let [from, to] = [bytes.start, bytes.end].map(|at| at.clamp(start, end) - start);
            self.styles[from..to].fill((!UNSTYLED.contains(&style)).then_some(style));
        }
    }

    fn paint_without_grammar(&mut self, outer: Parsed, injection: &Injection) {
        let pieces = injection.pieces();
        let mut text = String::new();
        // The offset of each character in the outer text.
        let mut offsets = Vec::new();
        for piece in pieces.take_while(|piece| piece.start < self.bytes.end) {
            let mut offset = piece.start;
            for character in outer.text.byte_slice(piece).chars() {
                text.push(character);
                offsets.push(offset);
                offset += character.len_utf8();
            }
        }
        let Range { start, end } = self.bytes;
        let [first, last] = [start, end].map(|at| offsets.partition_point(|it| *it < at));
        for run in colour_without_grammar(&injection.language, &text, &(first..last)) {
            for offset in &offsets[run.at] {
                self.styles[offset - start] = Some(run.style);
            }
        }
    }
}
