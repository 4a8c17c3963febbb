//! Text in another language, such as a script in HTML or a code block in Markdown.

use std::collections::BTreeMap;
use std::ops::Range;

use tree_sitter::{Node, Query, QueryMatch, Tree};

use crate::document::{Parsed, parse_step};
use crate::languages::Language;

pub const DEPTH_MAX: usize = 3;
/// Embedded code is parsed in one go, so its size is limited. Markdown is slow to parse.
const LEN_MAX: usize = 512 << 10;
const LEN_IN_MARKDOWN_MAX: usize = 64 << 10;
const STEP_COUNT_MIN: usize = 40;
const LEN_PER_STEP: usize = 2048;
/// Shorter code is parsed again whenever it is painted.
const RETAINED_LEN_MIN: usize = 2048;

pub struct Injection {
    /// The name that the text gives it. There may be no grammar for it.
    pub language: String,
    ranges: Vec<tree_sitter::Range>,
    /// Whether the outer language interrupts it, as PHP does HTML.
    pub is_combined: bool,
}

impl Injection {
    /// Returns those that overlap a range of bytes.
    pub fn all(outer: Parsed, bytes: Range<usize>) -> Vec<Self> {
        let Some(query) = outer.language.injections() else {
            return Vec::new();
        };
        let mut all = Vec::new();
        let mut combined = BTreeMap::new();
        outer.matches(query, bytes, |found| match Self::new(outer, query, found) {
            Some(piece) if piece.is_combined => {
                let whole = Self {
                    ranges: Vec::new(),
                    ..piece
                };
                combined.insert((found.pattern_index, whole.language.clone()), whole);
            }
            other => all.extend(other),
        });

        // All the matches of such a pattern are one text, wherever they are.
        if !combined.is_empty() {
            outer.matches(query, 0..outer.text.len_bytes(), |found| {
                if let Some(piece) = Self::new(outer, query, found)
                    && let Some(whole) = combined.get_mut(&(found.pattern_index, piece.language))
                {
                    whole.ranges.extend(piece.ranges);
                }
            });
        }
        all.extend(combined.into_values());
        all
    }

    /// Visits the scripts and styles that overlap a range of bytes, if they count as the structure
    /// of the text around them.
    pub fn visit_parts(outer: Parsed, bytes: Range<usize>, mut visit: impl FnMut(Parsed)) {
        if outer.language.has_parts {
            for injection in Self::all(outer, bytes) {
                injection.with_tree(outer, &mut visit);
            }
        }
    }

    fn new(outer: Parsed, query: &Query, found: &QueryMatch) -> Option<Self> {
        let captured = |name| {
            found
                .nodes_for_capture_index(query.capture_index_for_name(name)?)
                .next()
        };
        let setting = |key: &str| {
            let mut settings = query.property_settings(found.pattern_index).iter();
            settings.find(|setting| &*setting.key == key)
        };
        let language = match captured("injection.language") {
            Some(node) => outer.text.get_byte_slice(node.byte_range())?.to_string(),
            None => setting("injection.language")?.value.as_deref()?.to_owned(),
        };

        let content = captured("injection.content")?;
        Some(Self {
            language,
            ranges: match setting("injection.include-children") {
                Some(_) => vec![content.range()],
                None => own_ranges(content),
            },
            is_combined: setting("injection.combined").is_some(),
        })
    }

    /// Returns its pieces, as ranges of bytes in order.
    pub fn pieces(&self) -> impl Iterator<Item = Range<usize>> {
        let ranges = self.ranges.iter();
        ranges.map(|range| range.start_byte..range.end_byte)
    }

    pub fn is_too_long(&self, outer: Parsed) -> bool {
        let is_in_markdown = outer.language.name() == "markdown";
        self.span().len() > [LEN_MAX, LEN_IN_MARKDOWN_MAX][usize::from(is_in_markdown)]
    }

    /// Parses it and calls `visit`, unless it has no grammar or exceeds a limit.
    pub fn with_tree<T>(&self, outer: Parsed, visit: impl FnOnce(Parsed) -> T) -> Option<T> {
        let language = Language::find(&self.language, None)?;
        // Only the outermost text has had its nesting checked.
        let is_unchecked = language.limits_nesting() && !outer.language.limits_nesting();
        if is_unchecked || self.ranges.is_empty() || self.is_too_long(outer) {
            return None;
        }
        let tree = match outer.embedded.take(language, self.span().start) {
            Some(old) if !old.root_node().has_changes() && old.included_ranges() == self.ranges => {
                old
            }
            old => self.parse(language, outer, old.as_ref())?,
        };
        if self.span().len() >= RETAINED_LEN_MIN {
            outer.embedded.retain(language, tree.clone());
        }
        Some(visit(Parsed {
            language,
            tree: &tree,
            ..outer
        }))
    }

    fn parse(&self, language: &Language, outer: Parsed, old: Option<&Tree>) -> Option<Tree> {
        let mut parser = language.parser();
        parser.set_included_ranges(&self.ranges).ok()?;
        let mut steps = 0..STEP_COUNT_MIN + self.span().len() / LEN_PER_STEP;
        steps.find_map(|_| parse_step(&mut parser, outer.text, old))
    }

    fn span(&self) -> Range<usize> {
        let ends = self.ranges.first().zip(self.ranges.last());
        ends.map_or(0..0, |(first, last)| first.start_byte..last.end_byte)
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
