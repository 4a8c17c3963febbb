//! Gives an edited text the tree of a full parse, by parsing only the surroundings of its changes.
//!
//! 1. Without errors, any incremental parse has that result.
//! 2. Recovery from an error weighs the tokens after it, and takes another course if it meets an
//!    old node instead. The colours would then depend on the order of the edits. So no node is
//!    reused within a margin around the changes.
//! 3. An error can reach further, as an unclosed bracket does. If the tree changes in the outer
//!    half of the margin or beyond, the parse is repeated with those changes and a wider margin.

use std::ops::Range;

use apex_sdk::Rope;
use tree_sitter::{InputEdit, Point, Tree};

use crate::changes::Changes;

/// The margin of the first attempt, in bytes.
const MARGIN_LEN: usize = 2048;
/// Each attempt multiplies the margin by this, so that there are only a few.
const MARGIN_GROWTH: usize = 4;

/// An attempt to find the exact tree.
pub struct Settling {
    /// The previous tree without the nodes that must not be reused, or `None` for a full parse.
    pub reusable: Option<Tree>,
    /// The bytes that are parsed afresh.
    pub fresh: Changes,
    /// The part of those that is far enough from the reused nodes.
    inner: Changes,
    margin_len: usize,
}

impl Settling {
    /// `changes` has the bytes whose text or nodes have changed since the tree was last exact.
    pub fn new(tree: &Tree, text: &Rope, changes: &Changes) -> Self {
        Self::with_margin(tree, text, changes, MARGIN_LEN)
    }

    fn with_margin(tree: &Tree, text: &Rope, changes: &Changes, margin_len: usize) -> Self {
        let fresh = changes.widened(margin_len, text.len_bytes());
        let mut reusable = tree.clone();
        for stretch in fresh.iter() {
            reusable.edit(&retyping(text, stretch));
        }

        Self {
            reusable: Some(reusable),
            fresh,
            inner: changes.widened(margin_len / 2, text.len_bytes()),
            margin_len,
        }
    }

    /// Takes the result of this attempt, and the bytes in which that differs from the previous
    /// tree. Returns the next attempt, unless the result is exact.
    pub fn next(&self, tree: &Tree, text: &Rope, differences: &[Range<usize>]) -> Option<Self> {
        if self.reusable.is_none() || !tree.root_node().has_error() {
            return None;
        }

        let mut reach = self.errors(tree);
        reach.extend_from_slice(differences);
        if reach.iter().all(|bytes| self.inner.contains(bytes)) {
            return None;
        }

        let mut changes = self.inner.clone();
        changes.add(reach);
        let margin_len = self.margin_len * MARGIN_GROWTH;
        let mut next = Self::with_margin(tree, text, &changes, margin_len);

        // If much of the text is affected, one full parse costs less than further attempts.
        let fresh_len: usize = next.fresh.iter().map(|bytes| bytes.len()).sum();
        if fresh_len * MARGIN_GROWTH > text.len_bytes() {
            next.reusable = None;
        }
        Some(next)
    }

    /// Returns the text that the parser has skipped around the changes.
    fn errors(&self, tree: &Tree) -> Vec<Range<usize>> {
        let mut errors = Vec::new();
        let mut cursor = tree.walk();
        let mut nodes = vec![tree.root_node()];
        while let Some(node) = nodes.pop() {
            if !node.has_error() || !self.inner.touches(&node.byte_range()) {
                continue;
            }
            if node.is_error() {
                errors.push(node.byte_range());
            } else {
                nodes.extend(node.children(&mut cursor));
            }
        }
        errors
    }
}

/// Returns the edit that replaces some bytes with themselves.
fn retyping(text: &Rope, bytes: Range<usize>) -> InputEdit {
    InputEdit {
        start_byte: bytes.start,
        old_end_byte: bytes.end,
        new_end_byte: bytes.end,
        start_position: point(text, bytes.start),
        old_end_position: point(text, bytes.end),
        new_end_position: point(text, bytes.end),
    }
}

pub fn point(text: &Rope, byte: usize) -> Point {
    let row = text.byte_to_line(byte);
    Point::new(row, byte - text.line_to_byte(row))
}
