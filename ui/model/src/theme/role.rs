//! The roles of cells, which a theme gives colours.

/// Which part of the screen a cell belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Surface {
    /// The text of a body.
    #[default]
    Body,
    /// A tag, a column's tag or the top row.
    Tag,
    /// The tag of the window that has the keyboard.
    TagFocused,
    /// The part of a scroll bar that stands for text out of sight.
    Track,
    /// The part of a scroll bar that stands for the text in sight.
    Thumb,
    /// A layout box.
    Handle,
    /// The layout box of a modified window.
    HandleModified,
    /// What the top row says of the session.
    Status,
    /// What the top row says when something is wrong.
    Alarm,
}

/// What is special about a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mark {
    /// Nothing.
    #[default]
    Plain,
    /// It is selected.
    Selected,
    /// It is swept with the second button.
    Executing,
    /// It is swept with the third button.
    Looking,
    /// It spells out something that is not a character.
    Spelled,
    /// A tool has something to say about it.
    Noted(Tone),
}

/// What a tool's annotation is about; the later, the more it matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    /// Prose in a program.
    Comment,
    /// A text in quotes, a number.
    Literal,
    /// A word of the language.
    Keyword,
    /// Something that is looked for.
    Match,
    /// A hint.
    Hint,
    /// Good to know.
    Information,
    /// Something may be wrong.
    Warning,
    /// Something is wrong.
    Error,
}

impl Tone {
    /// Returns what an annotation of a style and a severity is about; the severity decides unless
    /// it is 0, style only. A style that has no colours here is shown plainly.
    #[must_use]
    pub fn of(style: &str, severity: u8) -> Option<Self> {
        Some(match (severity, style) {
            (4, _) => Self::Error,
            (3, _) => Self::Warning,
            (2, _) => Self::Information,
            (1, _) => Self::Hint,
            (_, "comment") => Self::Comment,
            (_, "string" | "number" | "literal") => Self::Literal,
            (_, "keyword") => Self::Keyword,
            (_, "match") => Self::Match,
            (_, "hint") => Self::Hint,
            (_, "information") => Self::Information,
            (_, "warning") => Self::Warning,
            (_, "error") => Self::Error,
            _ => return None,
        })
    }
}

/// The number of a program's style or of a stack of theme styles; 0 for none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Look(pub(crate) u16);

impl Look {
    /// Returns its position in the table of looks.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// The role of a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Role {
    /// Where it is.
    pub surface: Surface,
    /// What is special about it.
    pub mark: Mark,
    /// How it looks beside that.
    pub look: Look,
}

impl Role {
    /// Returns a role without a mark.
    #[must_use]
    pub const fn plain(surface: Surface) -> Self {
        Self {
            surface,
            mark: Mark::Plain,
            look: Look(0),
        }
    }
}
