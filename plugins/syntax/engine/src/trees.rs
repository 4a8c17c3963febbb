//! The trees of a document's longer embedded code, so that it is parsed incrementally.

use std::cell::RefCell;

use tree_sitter::{InputEdit, Tree};

use crate::languages::Language;

const COUNT_MAX: usize = 16;

#[derive(Default)]
pub struct Trees(RefCell<Vec<(&'static Language, Tree)>>);

impl Trees {
    pub fn edit(&mut self, edit: &InputEdit) {
        for (_, tree) in self.0.get_mut() {
            tree.edit(edit);
        }
    }

    /// Discards the trees with errors, which depend on the order of the edits. Returns whether
    /// there were any.
    pub fn discard_approximate(&mut self) -> bool {
        let trees = self.0.get_mut();
        let count = trees.len();
        trees.retain(|(_, tree)| !tree.root_node().has_error());
        trees.len() < count
    }

    /// Removes and returns the tree of the code that starts at a byte.
    pub fn take(&self, language: &Language, start: usize) -> Option<Tree> {
        let mut trees = self.0.borrow_mut();
        let index = trees.iter().position(|(other, tree)| {
            std::ptr::eq(*other, language) && tree.included_ranges()[0].start_byte == start
        })?;
        Some(trees.remove(index).1)
    }

    /// The least recently used tree makes room.
    pub fn retain(&self, language: &'static Language, tree: Tree) {
        let mut trees = self.0.borrow_mut();
        trees.insert(0, (language, tree));
        trees.truncate(COUNT_MAX);
    }
}
