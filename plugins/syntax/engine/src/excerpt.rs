//! Chooses the parts of a long text that are enough to colour what is visible.
//!
//! An excerpt leaves out runs of sibling nodes. It keeps the first and the last child of each node
//! that it shortens, so a method stays in its class and every bracket has its partner.

use std::ops::Range;

use apex_sdk::Rope;
use tree_sitter::{Node, Point, Tree};

/// Shorter runs stay, because they may be a part of a declaration's head.
const GAP_LEN_MIN: usize = 1024;
/// Bytes kept on each side of a viewport, so that an excerpt outlasts some scrolling.
const MARGIN_LEN: usize = 1024;
/// An excerpt is parsed without a break, so it must be short.
const LEN_MAX: usize = 64 << 10;

/// Returns the parts to parse for these ranges of bytes. The tree need not have been parsed again
/// since its last edit.
pub fn parts(tree: &Tree, text: &Rope, views: &[Range<usize>]) -> Vec<tree_sitter::Range> {
    let line = |byte: usize| text.byte_to_line(byte.min(text.len_bytes()));
    let part = |start_byte: usize, end_byte: usize| tree_sitter::Range {
        start_byte,
        end_byte,
        start_point: Point::new(line(start_byte), 0),
        end_point: Point::new(line(end_byte), end_byte - text.line_to_byte(line(end_byte))),
    };
    let (mut parts, mut start) = (Vec::new(), 0);
    for gap in gaps(tree.root_node(), views) {
        // Only whole lines go, because indentation can have a meaning.
        let lines = line(gap.start.saturating_sub(1)) + 1..line(gap.end);
        if !lines.is_empty() {
            parts.push(part(start, text.line_to_byte(lines.start)));
            start = text.line_to_byte(lines.end);
        }
    }
    parts.push(part(start, text.len_bytes()));
    parts
}

/// Returns whether the parts are short, and contain these ranges of bytes.
pub fn is_usable(parts: &[tree_sitter::Range], views: &[Range<usize>]) -> bool {
    let parts = parts.iter().map(|part| part.start_byte..part.end_byte);
    let is_inside = |view: &Range<usize>| {
        (parts.clone()).any(|it| it.start <= view.start && view.end <= it.end)
    };
    views.iter().all(is_inside) && parts.map(|part| part.len()).sum::<usize>() <= LEN_MAX
}

/// Returns the bytes between the nodes that stay, in order.
fn gaps(root: Node, views: &[Range<usize>]) -> Vec<Range<usize>> {
    let is_near = |at: Range<usize>| {
        let mut views = views.iter();
        views.any(|view| at.start <= view.end + MARGIN_LEN && view.start <= at.end + MARGIN_LEN)
    };
    let (mut gaps, mut long, mut cursor) = (Vec::new(), vec![root], root.walk());
    while let Some(node) = long.pop() {
        let mut kept = Vec::from_iter(node.named_children(&mut cursor));
        let ends = [kept.first().copied(), kept.last().copied()];
        kept.retain(|child| ends.contains(&Some(*child)) || is_near(child.byte_range()));
        let between = kept
            .windows(2)
            .map(|it| it[0].end_byte()..it[1].start_byte());
        gaps.extend(between.filter(|gap| gap.len() >= GAP_LEN_MIN));
        long.extend(kept.iter().filter(|it| it.byte_range().len() > GAP_LEN_MIN));
    }
    gaps.sort_by_key(|gap| gap.start);
    gaps
}
