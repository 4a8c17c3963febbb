//! Turns the captures of highlight queries into runs of one style.

use std::cmp::Reverse;
use std::ops::Range;

use apex_sdk::Mirror;
use tree_sitter::{Node, Query, QueryMatch};

use crate::document::{Document, Parsed, parse_step};
use crate::languages::Language;

/// Embedded code is parsed whenever it is painted, so its size and nesting are limited.
const INJECTION_LEN_MAX: usize = 64 << 10;
pub const INJECTION_DEPTH_MAX: usize = 3;
const INJECTION_STEP_COUNT_MAX: usize = 40;
/// A text outside any buffer is parsed in one go, which delays the colours of the buffers.
const TEXT_STEP_COUNT_MAX: usize = 200;
/// Captures that remove the style of the text around them.
const UNSTYLED: [&str; 2] = ["none", "embedded"];

/// Code points with one style.
#[derive(Debug, PartialEq, Eq)]
pub struct Run {
    pub at: Range<usize>,
    pub style: &'static str,
}

/// Returns the styled parts of a range of code points, in order and without overlaps.
pub fn runs(parsed: Parsed, chars: &Range<usize>) -> Vec<Run> {
    let bytes = parsed.bytes(chars);
    if bytes.is_empty() {
        return Vec::new();
    }
    let mut canvas = Canvas {
        styles: vec![None; bytes.len()],
        bytes: bytes.clone(),
    };
    canvas.paint(parsed, 0);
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
    let mut document = Document::new(Language::named(language)?, Mirror::new(text, 0));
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
        let query = parsed.language.highlights();
        let direction = if parsed.language.first_pattern_wins {
            -1
        } else {
            1
        };
        let mut captures = Vec::new();
        parsed.matches(query, self.bytes.clone(), |found| {
            let priority = direction * found.pattern_index as isize;
            for capture in found.captures() {
                let style = query.capture_names()[capture.index as usize];
                captures.push((capture.node.byte_range(), priority, style));
            }
        });
        // Inner nodes are painted over outer ones.
        captures.sort_by_key(|(bytes, priority, _)| (Reverse(bytes.len()), *priority));
        let Range { start, end } = self.bytes;
        for (bytes, _, style) in captures {
            let [from, to] = [bytes.start, bytes.end].map(|at| at.clamp(start, end) - start);
            self.styles[from..to].fill((!UNSTYLED.contains(&style)).then_some(style));
        }
        if depth < INJECTION_DEPTH_MAX {
            let injections = Injection::all(parsed, start..end);
            for (language, tree) in injections.iter().filter_map(|it| it.parse(parsed)) {
                let inner = Parsed {
                    language,
                    text: parsed.text,
                    tree: &tree,
                };
                self.paint(inner, depth + 1);
            }
        }
    }
}

/// Text in another language, such as a code block in Markdown.
pub struct Injection {
    /// The name that the text gives it. There may be no grammar for it.
    pub language: String,
    ranges: Vec<tree_sitter::Range>,
}

impl Injection {
    /// Returns those that overlap a range of bytes.
    pub fn all(outer: Parsed, bytes: Range<usize>) -> Vec<Self> {
        let mut all = Vec::new();
        if let Some(query) = outer.language.injections() {
            outer.matches(query, bytes, |found| {
                all.extend(Self::new(outer, query, found))
            });
        }
        all
    }

    fn new(outer: Parsed, query: &Query, found: &QueryMatch) -> Option<Self> {
        let captured = |name| {
            found
                .nodes_for_capture_index(query.capture_index_for_name(name)?)
                .next()
        };
        let language = match captured("injection.language") {
            Some(node) => outer.text.get_byte_slice(node.byte_range())?.to_string(),
            None => {
                let mut settings = query.property_settings(found.pattern_index).iter();
                let setting = settings.find(|setting| &*setting.key == "injection.language")?;
                setting.value.as_deref()?.to_owned()
            }
        };
        let ranges = own_ranges(captured("injection.content")?);
        Some(Self { language, ranges })
    }

    pub fn contains(&self, byte: usize) -> bool {
        let mut ranges = self.ranges.iter();
        ranges.any(|range| (range.start_byte..range.end_byte).contains(&byte))
    }

    pub fn parse(&self, outer: Parsed) -> Option<(&'static Language, tree_sitter::Tree)> {
        let language = Language::named(&self.language)?;
        if self.ranges.last()?.end_byte - self.ranges.first()?.start_byte > INJECTION_LEN_MAX {
            return None;
        }
        let mut parser = language.parser();
        parser.set_included_ranges(&self.ranges).ok()?;
        let mut steps = 0..INJECTION_STEP_COUNT_MAX;
        let tree = steps.find_map(|_| parse_step(&mut parser, outer.text, None))?;
        Some((language, tree))
    }
}

/// Returns a node's text without its named children, such as the `>` before each quoted line.
fn own_ranges(node: Node) -> Vec<tree_sitter::Range> {
    let mut rest = node.range();
    let mut ranges = Vec::new();
    for child in node.named_children(&mut node.walk()) {
        ranges.push(tree_sitter::Range {
            end_byte: child.start_byte(),
            end_point: child.start_position(),
            ..rest
        });
        rest.start_byte = child.end_byte();
        rest.start_point = child.end_position();
    }
    ranges.push(rest);
    ranges.retain(|range| range.start_byte < range.end_byte);
    ranges
}
