//! The table of text objects. Each is a function from a cursor or a selection to the text
//! around it.

mod scope;

mod arguments;

mod blocks;

mod functions;

mod prose;

mod quotes;

mod tags;

use apex_replica::selection::{Selection, Selections};

pub use self::quotes::between;
use self::scope::Scope;
pub use self::scope::{Extent, Request};
use super::brackets;
use super::lines;
use super::region::Region;
use super::words::Size;
use crate::context::Context;

/// A kind of text that can be selected from within.
#[derive(Clone, Copy, Debug)]
pub struct Object {
    name: &'static str,
    function: fn(&mut Scope<'_>) -> Option<()>,
}

/// Declares a constant for each object, and lists them in [`ALL`].
macro_rules! objects {
    ($($(#[$doc:meta])* $id:ident: $function:expr;)*) => {
        $($(#[$doc])* pub const $id: Object =
            Object { name: stringify!($id), function: $function };)*

        /// Every text object.
        pub const ALL: &[Object] = &[$($id),*];
    };
}

objects! {
    /// A word, or the blanks between two.
    WORD: |scope| prose::word(scope, Size::Small);
    /// A run of characters that are not blank, or the blanks between two.
    BIG_WORD: |scope| prose::word(scope, Size::Big);
    /// A sentence, or the blanks between two.
    SENTENCE: prose::sentence;
    /// Lines with text, or the blank lines between them.
    PARAGRAPH: prose::paragraph;
    /// The text between `(` and `)`.
    PARENTHESES: |scope| blocks::select(scope, brackets::PARENTHESES);
    /// The text between `[` and `]`.
    BRACKETS: |scope| blocks::select(scope, brackets::BRACKETS);
    /// The text between `{` and `}`.
    BRACES: |scope| blocks::select(scope, brackets::BRACES);
    /// The text between `<` and `>`.
    ANGLE_BRACKETS: |scope| blocks::select(scope, ['<', '>']);
    /// An element of HTML or XML.
    TAG: tags::select;
    /// The text between two `"` in a line.
    DOUBLE_QUOTES: |scope| quotes::select(scope, '"');
    /// The text between two `'` in a line.
    SINGLE_QUOTES: |scope| quotes::select(scope, '\'');
    /// The text between two backticks in a line.
    BACKTICKS: |scope| quotes::select(scope, '`');
    /// An argument of a call, or an item of a list.
    ARGUMENT: arguments::select;
    /// The definition of a function.
    FUNCTION: functions::select;
}

impl Object {
    /// Returns the name of its constant.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Returns the object at a cursor, or a selection that has grown by one. `from` gives the
    /// characters at the selection's ends.
    #[must_use]
    pub fn select(self, cx: &Context<'_>, from: Selection, request: Request) -> Extent {
        let mut scope = Scope::new(cx, from, request);
        scope.extent.has_failed = (self.function)(&mut scope).is_none();
        scope.extent
    }

    /// Replaces every selection by the object at its start, as a modeless keymap does.
    #[must_use]
    pub fn apply(self, cx: &Context<'_>, is_around: bool) -> Selections {
        cx.selections.transform(|from| {
            let at = Selection::cursor(lines::on_character(cx, from.span().q0));
            let found = self.select(cx, at, Request::new(1, is_around, None));
            let spans = Region::between(cx, found.ends, found.reach).spans(cx);
            let span = spans.first().copied().filter(|_| !found.has_failed);
            span.map_or(from, Selection::from)
        })
    }
}

impl PartialEq for Object {
    /// Compares the names, because the address of a function is not unique.
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Object {}
