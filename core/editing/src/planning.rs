//! Builds the plans of edits, or says why there is none.

use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use ecow::EcoString;

/// Why an action does nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PlanError {
    /// The buffer's language is unknown.
    #[error("unknown comment syntax; name the language, as in `Language bash`")]
    NoCommentSyntax,
    /// Commenting the lines would separate the two marks of a block comment.
    #[error("the lines have only part of a block comment; select all of it")]
    PartOfComment,
    /// No cursor is at or inside a pair of brackets.
    #[error("no matching bracket")]
    NoBracket,
    /// No cursor is inside a pair of brackets or quotes.
    #[error("the cursor is not inside brackets or quotes")]
    NoPair,
    /// Every cursor is in code or on a blank line.
    #[error("no comment or paragraph at the cursor; select the lines to reflow")]
    NoParagraph,
    /// The primary selection is a cursor outside any word.
    #[error("no word at the cursor; select the text to look for")]
    NoWord,
    /// There is no other occurrence.
    #[error("every occurrence is selected")]
    AllSelected,
    /// The action would exceed the limit on selections, which is given.
    #[error("that would make more than {0} selections; use `Edit` for a change of this size")]
    TooManySelections(usize),
    /// Pasting at every cursor would exceed the limit on repeated text.
    #[error("not pasted: {count} copies would add {mebibytes} MiB; press Esc to keep one cursor")]
    PasteTooLarge {
        /// The number of selections.
        count: usize,
        /// The total size of the copies.
        mebibytes: usize,
    },
    /// A count would exceed the limit on repeated text, which is given.
    #[error("that count would add more than {0} MiB of text; use a smaller one")]
    CountTooLarge(usize),
    /// The lines to comment have only one end of the code that is embedded in another language.
    #[error("not commented: the lines cross into another language; select all of it or none")]
    MixedLanguages,
    /// The lines to comment start or end among a tag's attributes.
    #[error("not commented: a comment cannot be inside a tag; select the whole tag")]
    InsideTag,
    /// The format gives its tabs and spaces a meaning, as a makefile does.
    #[error("not changed: tabs and spaces have a meaning in this kind of file; edit it by hand")]
    BlanksAreData,
    /// The language does not allow tabs as indentation.
    #[error("not converted: this language cannot be indented with tabs; choose spaces")]
    NeedsSpaces,
    /// The string that starts on this line, counted from 1, has no end.
    #[error("not changed: the string on line {0} does not end; close it first")]
    UnclosedString(u64),
}

/// Returns the plan for splices that replace text with its equivalent. A position keeps its
/// distance from the start of the replaced text, and no selection grows by an insertion.
pub(super) fn in_place(splices: Vec<Splice>, before: &Selections) -> Plan {
    let mut builder = Builder::default();
    let replace = |splice: &Splice| builder.replace(splice.at, splice.text.clone());
    let new: Vec<_> = splices.iter().map(replace).collect();
    let moved = |q: u64, is_start: bool| {
        let is_before = |at: Span| at.q1 < q || at.q1 == q && (is_start || !at.is_empty());
        let next = splices.partition_point(|splice| is_before(splice.at));
        match (splices.get(next), next.checked_sub(1)) {
            (Some(Splice { at, .. }), _) if at.q0 < q => {
                new[next].q1.min(new[next].q0 + (q - at.q0))
            }
            (_, Some(last)) => new[last].q1 + (q - splices[last].at.q1),
            (_, None) => q,
        }
    };
    let selections = before.transform(|selection| {
        let Span { q0, q1 } = selection.span();
        let span = Span::new(moved(q0, true), moved(q1, q0 == q1));
        selection.with_span(span).with_goal(None)
    });
    Plan::new(splices, selections)
}

/// Edits at each selection in order. `edit` returns the selection in the new text.
pub(super) fn at_each(
    selections: &Selections,
    mut edit: impl FnMut(&mut Builder, Selection) -> Selection,
) -> Plan {
    let mut builder = Builder::default();
    let selections = selections.transform(|selection| edit(&mut builder, selection));
    Plan::new(builder.splices, selections)
}

/// Collects splices from the start of a text to its end.
#[derive(Debug, Default)]
pub(super) struct Builder {
    splices: Vec<Splice>,
    /// The end of the last replacement, in the old text and in the new.
    old_end: u64,
    new_end: u64,
}

impl Builder {
    /// Replaces a span of the old text, and returns the span of `text` in the new one. Neighbouring
    /// cursors can erase the same text, so any part that has already been passed is left out.
    pub(super) fn replace(&mut self, at: Span, text: impl Into<EcoString>) -> Span {
        let at = Span::new(at.q0.max(self.old_end), at.q1.max(self.old_end));
        let splice = Splice::new(at, text);
        let start = self.new_end + (at.q0 - self.old_end);
        (self.old_end, self.new_end) = (at.q1, start + splice.count());
        if !at.is_empty() || !splice.text.is_empty() {
            self.splices.push(splice);
        }
        Span::new(start, self.new_end)
    }

    /// Replaces a selection, and returns the cursor after the new text.
    pub(super) fn insert(&mut self, selection: Selection, text: impl Into<EcoString>) -> Selection {
        let end = self.replace(selection.span(), text).q1;
        Selection::cursor(end).with_closers(selection.closers())
    }

    /// Returns whether an earlier replacement extends past `q`.
    pub(super) const fn has_passed(&self, q: u64) -> bool {
        self.old_end > q
    }
}
