//! Panels: a tool's read-only lists and trees, each in a scratch buffer with a [`Dock`] record.
//!
//! 1. Each row is a line that starts with a space, followed by its indentation and its expander.
//!    The text alone thus describes the tree, and a script can read it.
//! 2. The current row is the line of the dot, which lies after that space. No edit touches the
//!    space while its row exists, so the dot stays in its row when others come and go.
//! 3. A row's other parts are text too: a check box follows the expander, and a tab precedes each
//!    column but the first. Only an icon is a style, that of the row's first space.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::text::Text;

/// The message for an attempt to change a panel.
pub const READ_ONLY: &str = "a panel is read-only; only its tool can change it";
/// The width of one level of indentation, and of an expander with the space after it.
pub const INDENT_WIDTH: u64 = 2;

/// Precedes each column of a row but the first.
pub const COLUMN_SEPARATOR: char = '\t';
/// Precedes the name of an icon, to make it the name of a style.
pub const ICON_STYLE: &str = "icon.";

const COLLAPSED: char = '▸';
const EXPANDED: char = '▾';
const NO_BREAK_SPACE: char = '\u{a0}';

/// An edge of the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// Left of the documents.
    Left,
    /// Right of the documents.
    Right,
    /// Below the documents.
    Bottom,
}

impl Side {
    /// All sides, in the order of their numbers in the tool interface.
    pub const ALL: [Self; 3] = [Self::Left, Self::Right, Self::Bottom];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Right => "right",
            Self::Bottom => "bottom",
        }
    }
}

/// A panel's owner, place and commands. No text contains a control character.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dock<'a> {
    /// The name of the tool that may change the rows.
    pub tool: &'a str,
    /// Where the panel is shown.
    pub side: Side,
    /// The preferred width at a side, or number of rows at the bottom. 0 leaves it to the UI.
    pub size: u16,
    /// The command line for Enter or a click, or empty.
    pub activate: &'a str,
    /// The command line that expands or collapses a branch, or empty.
    pub toggle: &'a str,
    /// The command line for a check box. Without one, no row has a box.
    pub on_check: &'a str,
    /// The command line for rows that are dropped on another, or empty.
    pub on_drop: &'a str,
    /// Whether the user can select several rows.
    pub selects_several: bool,
}

impl<'a> Dock<'a> {
    /// Creates a dock without a size or commands.
    #[must_use]
    pub const fn new(tool: &'a str, side: Side) -> Self {
        Self {
            tool,
            side,
            size: 0,
            activate: "",
            toggle: "",
            on_check: "",
            on_drop: "",
            selects_several: false,
        }
    }
}

/// A request to make a scratch buffer a panel, or to change how it is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Docking<'a> {
    /// The buffer's name.
    pub name: &'a str,
    /// The record to store.
    pub dock: Dock<'a>,
    /// The index of the row that becomes the current one.
    pub current: Option<u64>,
    /// Whether the panel gets the keyboard.
    pub takes_focus: bool,
}

impl<'a> Docking<'a> {
    /// Creates a request that changes neither the current row nor the focus.
    #[must_use]
    pub const fn new(name: &'a str, dock: Dock<'a>) -> Self {
        Self {
            name,
            dock,
            current: None,
            takes_focus: false,
        }
    }
}

/// Whether a row has children, and whether they are listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expander {
    /// It has none.
    #[default]
    Leaf,
    /// They are hidden.
    Collapsed,
    /// They follow it.
    Expanded,
}

impl Expander {
    /// All states, in the order of their numbers in the tool interface.
    pub const ALL: [Self; 3] = [Self::Leaf, Self::Collapsed, Self::Expanded];
}

/// The state of a row's check box.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Check {
    Off,
    On,
    Mixed,
}

impl Check {
    /// The width of a box with the space after it.
    pub const WIDTH: u64 = 4;
    const ALL: [Self; 3] = [Self::Off, Self::On, Self::Mixed];

    /// Returns the text that follows a row's [`prefix`].
    #[must_use]
    pub const fn mark(self) -> &'static str {
        match self {
            Self::Off => "[ ] ",
            Self::On => "[x] ",
            Self::Mixed => "[-] ",
        }
    }

    /// Returns what keeps the text of a row without a box from reading as one.
    #[must_use]
    pub fn escape(text: &str) -> Option<char> {
        let looks_like = |check: Self| text.starts_with(check.mark());
        Self::ALL
            .into_iter()
            .any(looks_like)
            .then_some(NO_BREAK_SPACE)
    }

    /// Returns the box of a row in a panel.
    #[must_use]
    pub fn of(dock: Dock<'_>, text: &Text, row: u64) -> Option<Self> {
        if dock.on_check.is_empty() {
            return None;
        }

        let start = text.line_start(row) + outline(text, row).1;
        let is_there = |check: &Self| {
            let mark = check.mark();
            text.chars_from(start).take(mark.len()).eq(mark.chars())
        };
        Self::ALL.into_iter().find(is_there)
    }
}

/// Returns the cells that some of a row's text takes in a terminal.
#[must_use]
pub fn width(text: &str) -> usize {
    unicode_width::UnicodeWidthStr::width(text)
}

/// Returns the start of a row's line. In a tree, leaves are aligned with the text of branches.
/// If `first`, the first character of the row's text, would read as indentation or as an expander,
/// a no-break space precedes it.
#[must_use]
pub fn prefix(depth: usize, expander: Expander, is_tree: bool, first: Option<char>) -> String {
    let mut prefix = " ".repeat(1 + 2 * depth);
    match expander {
        Expander::Collapsed => prefix.extend([COLLAPSED, ' ']),
        Expander::Expanded => prefix.extend([EXPANDED, ' ']),
        Expander::Leaf if is_tree && matches!(first, Some(' ' | COLLAPSED | EXPANDED)) => {
            prefix.extend([' ', NO_BREAK_SPACE]);
        }
        Expander::Leaf if is_tree => prefix.push_str("  "),
        Expander::Leaf if matches!(first, Some(COLLAPSED | EXPANDED)) => {
            prefix.push(NO_BREAK_SPACE);
        }
        Expander::Leaf => {}
    }
    prefix
}

/// Returns the number of rows in a panel's text.
#[must_use]
pub fn row_count(text: &Text) -> u64 {
    text.line_of(text.len())
}

/// Returns the index of the row at a position, or of the last row if the position is after it.
#[must_use]
pub fn row_at(text: &Text, q: u64) -> Option<u64> {
    let last = row_count(text).checked_sub(1)?;
    Some(text.line_of(q.min(text.len())).min(last))
}

/// Returns the position of the dot that makes a row the current one.
#[must_use]
pub fn cursor(text: &Text, row: u64) -> u64 {
    (text.line_start(row) + 1).min(text.len())
}

/// Returns a row's expander, and the column at which its own text starts.
#[must_use]
pub fn outline(text: &Text, row: u64) -> (Expander, u64) {
    let start = text.line_start(row);
    let spaces = text.chars_from(start).take_while(|c| *c == ' ').count() as u64;
    match text.char_at(start + spaces) {
        Some(COLLAPSED) => (Expander::Collapsed, spaces + INDENT_WIDTH),
        Some(EXPANDED) => (Expander::Expanded, spaces + INDENT_WIDTH),
        _ => (Expander::Leaf, spaces),
    }
}

/// Returns whether a row is indented further than another.
#[must_use]
pub fn is_deeper(text: &Text, row: u64, other: u64) -> bool {
    // Halving ignores the odd cell of a prefix that ends in a no-break space.
    let level = |row| outline(text, row).1 / INDENT_WIDTH;
    level(row) > level(other)
}

/// Returns the branch that contains a row.
#[must_use]
pub fn parent(text: &Text, row: u64) -> Option<u64> {
    let above = (0..row).rfind(|other| is_deeper(text, row, *other))?;
    (outline(text, above).0 != Expander::Leaf).then_some(above)
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn the_tree_is_read_back_whatever_the_rows_start_with() {
        let rows = [
            (0, Expander::Expanded, "top", None),
            (1, Expander::Collapsed, "  dir", Some(0)),
            (1, Expander::Leaf, "    spaces", Some(0)),
            (1, Expander::Expanded, "▸ open", Some(0)),
            (2, Expander::Leaf, "", Some(3)),
            (1, Expander::Leaf, "▾ file", Some(0)),
            (0, Expander::Leaf, " last", None),
        ];
        let lines = rows.map(|(depth, expander, text, _)| {
            let prefix = prefix(depth, expander, true, text.chars().next());
            format!("{prefix}{text}\n")
        });
        let text = Text::from(lines.concat().as_str());
        for (row, (_, expander, _, above)) in (0..).zip(rows) {
            assert_eq!(outline(&text, row).0, expander, "{row}");
            assert_eq!(parent(&text, row), above, "{row}");
            assert_eq!(row_at(&text, cursor(&text, row)), Some(row));
        }
        assert_eq!(row_at(&text, text.len()), Some(6));
        assert_eq!(row_at(&Text::new(), 0), None);
    }
}
