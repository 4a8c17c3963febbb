//! The edits that a tree has not been told of, as one.
//!
//! Editing a tree takes time in its width. The thousands of edits of a macro would therefore take
//! quadratic time, and leave nothing worth reusing between them.

use apex_sdk::{Rope, Splice};
use tree_sitter::InputEdit;

use crate::settling::point;

pub struct Backlog {
    /// The text that the tree describes.
    old: Rope,
    /// The bytes at the start and at the end that no edit has touched since.
    head_len: usize,
    tail_len: usize,
}

impl Backlog {
    pub fn new(text: &Rope) -> Self {
        Self {
            old: text.clone(),
            head_len: text.len_bytes(),
            tail_len: text.len_bytes(),
        }
    }

    /// Adds a splice that is about to be made in `text`.
    pub fn add(&mut self, text: &Rope, splice: &Splice) {
        let start = text.char_to_byte(splice.at.range().start);
        let end = text.char_to_byte(splice.at.range().end);
        self.head_len = self.head_len.min(start);
        self.tail_len = self.tail_len.min(text.len_bytes() - end);
    }

    /// Returns the edit that leads to the present text. There must have been a splice.
    pub fn into_edit(self, new: &Rope) -> InputEdit {
        let old_end_byte = self.old.len_bytes() - self.tail_len;
        let new_end_byte = new.len_bytes() - self.tail_len;
        InputEdit {
            start_byte: self.head_len,
            old_end_byte,
            new_end_byte,
            start_position: point(new, self.head_len),
            old_end_position: point(&self.old, old_end_byte),
            new_end_position: point(new, new_end_byte),
        }
    }
}
