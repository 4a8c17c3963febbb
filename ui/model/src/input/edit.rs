//! Operations at a view's selections. They are values, so they can wait in a queue and be repeated.

use apex_editing::motion::Target;
use apex_editing::typing::Extent;
use apex_editing::vi::object::Object;
use apex_editing::{Context, PlanError, vi};
use apex_replica::plan::Plan;
use apex_replica::selection::Selections;

/// An operation at a view's selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Typed text, which continues the current undo step.
    Type(String),
    /// A line break, with automatic indentation.
    Newline,
    /// Indents at the cursor, or indents the selected lines.
    Tab,
    /// Any other change of the text, as an undo step of its own.
    Change(TextFunction<Plan>),
    /// Text that is an undo step of its own.
    Insert(String),
    /// Deletes the selection, or the text beside the cursor.
    Erase(Erase),
    /// Moves the selection to the clipboard.
    Cut,
    /// Copies the selection to the clipboard.
    Copy,
    /// Copies the selection, or the cursors' lines if nothing is selected.
    CopyOrLine {
        /// Whether the copied text is deleted.
        cuts: bool,
    },
    /// Inserts the clipboard.
    Paste {
        /// Whether the new text is selected.
        selects: bool,
    },
    /// Moves the cursor.
    Move(Motion),
    /// Moves one end of the selection.
    Extend(Motion),
    /// Selects the whole text.
    SelectAll,
    /// Any other change of the selections.
    Select(TextFunction<Selections>),
    /// Moves to the matching bracket.
    MatchingBracket,
    /// Deselects. With the acme preset, selects the text just typed or cuts the selection.
    Escape,
}

/// An action's function of a text and its selections.
#[derive(Clone, Debug)]
pub struct TextFunction<T>(Function<T>);

#[derive(Clone, Debug)]
enum Function<T> {
    /// The action's name identifies the function, because its address is not unique.
    Named(&'static str, fn(&Context<'_>) -> Result<T, PlanError>),
    Vi(ViFunction),
}

/// An entry of core's tables of motions and text objects, and the way to use it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ViFunction {
    Move(vi::motion::Motion),
    Extend(vi::motion::Motion),
    Inner(Object),
    Around(Object),
}

impl<T: From<Selections>> TextFunction<T> {
    pub(crate) const fn new(
        name: &'static str,
        function: fn(&Context<'_>) -> Result<T, PlanError>,
    ) -> Self {
        Self(Function::Named(name, function))
    }

    pub(crate) fn call(&self, cx: &Context<'_>) -> Result<T, PlanError> {
        Ok(T::from(match self.0 {
            Function::Named(_, function) => return function(cx),
            Function::Vi(ViFunction::Move(motion)) => motion.apply(cx, false),
            Function::Vi(ViFunction::Extend(motion)) => motion.apply(cx, true),
            Function::Vi(ViFunction::Inner(object)) => object.apply(cx, false),
            Function::Vi(ViFunction::Around(object)) => object.apply(cx, true),
        }))
    }
}

impl<T> PartialEq for TextFunction<T> {
    fn eq(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (Function::Named(a, _), Function::Named(b, _)) => a == b,
            (Function::Vi(a), Function::Vi(b)) => a == b,
            _ => false,
        }
    }
}

impl<T> Eq for TextFunction<T> {}

impl From<ViFunction> for Edit {
    fn from(function: ViFunction) -> Self {
        Self::Select(TextFunction(Function::Vi(function)))
    }
}

impl Edit {
    /// The paste of the acme preset, by key or by mouse chord.
    pub(crate) const ACME_PASTE: Self = Self::Paste { selects: true };

    /// Returns the text that would be lost if the edit were dropped.
    pub(crate) fn text(&self) -> Option<&str> {
        match self {
            Self::Type(text) | Self::Insert(text) => Some(text),
            Self::Tab => Some("\t"),
            Self::Newline => Some("\n"),
            _ => None,
        }
    }

    pub(crate) const fn changes_text(&self) -> bool {
        !matches!(
            self,
            Self::Copy
                | Self::Move(_)
                | Self::Extend(_)
                | Self::SelectAll
                | Self::Escape
                | Self::Select(_)
                | Self::CopyOrLine { cuts: false }
                | Self::MatchingBracket
        )
    }

    pub(crate) const fn uses_clipboard(&self) -> bool {
        matches!(
            self,
            Self::Cut | Self::Copy | Self::CopyOrLine { .. } | Self::Paste { .. }
        )
    }
}

/// A way to go in a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Motion {
    /// One character back.
    Left,
    /// One character on.
    Right,
    /// One visual row up.
    Up,
    /// One visual row down.
    Down,
    /// To the start of a word.
    WordLeft,
    /// To the end of a word.
    WordRight,
    /// To the start of the line.
    LineStart,
    /// To the end of the line.
    LineEnd,
    /// A window's height up, less a row.
    PageUp,
    /// A window's height down, less a row.
    PageDown,
    /// To the start of the text.
    Start,
    /// To the end of the text.
    End,
}

impl Motion {
    /// Returns `None` for a vertical motion, which depends on the rows of a window.
    pub(crate) const fn target(self) -> Option<Target> {
        Some(match self {
            Self::Left => Target::Left,
            Self::Right => Target::Right,
            Self::WordLeft => Target::WordLeft,
            Self::WordRight => Target::WordRight,
            Self::LineStart => Target::Home,
            Self::LineEnd => Target::LineEnd,
            Self::Start => Target::Start,
            Self::End => Target::End,
            Self::Up | Self::Down | Self::PageUp | Self::PageDown => return None,
        })
    }
}

/// What an erasing key takes away when nothing is selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Erase {
    /// The character before the cursor.
    Char,
    /// The word before the cursor.
    Word,
    /// All up to the start of the line.
    Line,
    /// The character after the cursor.
    Next,
}

impl Erase {
    pub(crate) const fn extent(self) -> Extent {
        match self {
            Self::Char => Extent::Previous,
            Self::Next => Extent::Next,
            Self::Word => Extent::PreviousWord,
            Self::Line => Extent::LineStart,
        }
    }
}
