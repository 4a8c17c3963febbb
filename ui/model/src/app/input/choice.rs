//! The effect of a key in the completion menu or a snippet, in a form that a macro can play.

#[derive(Clone, Debug)]
pub(crate) enum Choice {
    Insert(Insertion),
    /// Goes this many tab stops forward.
    Stop(isize),
}

/// A completion in a form that applies at any cursor.
#[derive(Clone, Debug)]
pub(crate) struct Insertion {
    /// The texts that it replaces before and after each cursor that has them.
    pub(crate) typed: String,
    pub(crate) overhang: String,
    pub(crate) text: String,
    pub(crate) is_snippet: bool,
}
