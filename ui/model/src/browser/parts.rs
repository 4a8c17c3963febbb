//! The parts of the screen that a page draws as elements. `ui/web/page/controls/parts.ts` has the
//! same types. A `style` is a number that the front end has given to a role.

use std::borrow::Cow;

use serde::Serialize;

use crate::input::Token;
use crate::input::control::Control;
use crate::layout::Rect;
use crate::layout::wrap::spelled;

/// All parts of a frame, each with a name that it keeps from frame to frame.
pub type Controls = Vec<(String, Part)>;

/// One element of the page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(
    tag = "kind",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub enum Part {
    /// The colours of all parts, and the room that the page keeps around the grid.
    Frame {
        colours: Vec<(&'static str, usize)>,
        has_bars: bool,
        has_launcher: bool,
    },
    /// Buttons or tabs. Without an area, the name of the part is that of its place in the page.
    Bar {
        area: Option<Area>,
        label: &'static str,
        are_tabs: bool,
        buttons: Vec<Button>,
    },
    /// The message of the status bar. One that `is_whole` may grow over the windows.
    Message {
        text: String,
        is_alarm: bool,
        is_whole: bool,
    },
    /// The title of a window, in place of its tag.
    Title {
        area: Area,
        control: Token,
        is_focused: bool,
        tabs: Vec<Button>,
        note: Vec<Span>,
        buttons: Vec<Button>,
    },
    Panel {
        area: Area,
        control: Token,
        is_focused: bool,
        is_stale: bool,
        list: List,
        hints: Vec<Button>,
    },
    /// `thumb` is the visible part of a text, out of [`WHOLE`].
    ScrollBar {
        area: Area,
        control: Token,
        thumb: [u16; 2],
    },
    /// A pane, as a target that exists only while a tab or a row is being dragged.
    DropZone {
        area: Area,
        control: Token,
    },
    /// The line along the left edge of an area, or else along its top.
    Divider {
        area: Area,
        is_vertical: bool,
        control: Option<Token>,
    },
    /// The first screen.
    Start {
        area: Area,
        groups: Vec<Group>,
    },
    /// The menu, or another list of keys.
    Menu {
        title: String,
        groups: Vec<Group>,
        buttons: Vec<Button>,
    },
    Dialog(Box<Dialog>),
}

/// The length of a scroll bar.
pub const WHOLE: u16 = 10_000;

/// A rectangle of cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Area {
    x: u16,
    y: u16,
    width: u16,
    height: u16,
}

/// A text and its style.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Span(pub(crate) String, pub(crate) usize);

/// A button, a tab or an item of a menu. Without a control it is only shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Button {
    /// Its name, for a screen reader and a tooltip.
    pub(crate) label: String,
    /// The words on it. They can be empty if it has an icon.
    pub(crate) text: String,
    pub(crate) icon: String,
    pub(crate) key: String,
    pub(crate) control: Option<Token>,
    pub(crate) is_current: bool,
    pub(crate) is_modified: bool,
    pub(crate) can_close: bool,
}

/// Buttons under a heading.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Group {
    pub(crate) heading: String,
    pub(crate) buttons: Vec<Button>,
}

/// A list or a tree, with only the rows that are near the visible ones, and the current one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct List {
    /// The name under which the page reports the rows that it shows.
    pub(crate) name: String,
    pub(crate) label: String,
    pub(crate) is_tree: bool,
    pub(crate) has_menu: bool,
    pub(crate) abilities: Abilities,
    pub(crate) count: usize,
    pub(crate) current: Option<usize>,
    /// When this changes, the page scrolls to the current row.
    pub(crate) reveal: String,
    pub(crate) rows: Vec<Row>,
}

/// The gestures that the rows of a list take, besides a choice of one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Abilities {
    pub(crate) selects_several: bool,
    pub(crate) can_drag: bool,
}

/// The parts that only the rows of a panel can have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Table {
    /// The state of its check box, as a value of `aria-checked`.
    pub(crate) check: Option<&'static str>,
    /// Whether it is selected together with others.
    pub(crate) is_marked: bool,
    /// The columns after the row's text.
    pub(crate) columns: Vec<Vec<Span>>,
    /// The width in characters of all columns but the last. The first includes the indentation.
    pub(crate) widths: Vec<usize>,
}

/// A row of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Row {
    pub(crate) index: usize,
    pub(crate) control: Token,
    pub(crate) style: usize,
    pub(crate) icon: Cow<'static, str>,
    pub(crate) text: Vec<Span>,
    pub(crate) detail: Vec<Span>,
    pub(crate) table: Table,
    /// In a tree: its level, its position among its siblings, and their number.
    pub(crate) place: Option<[u32; 3]>,
    pub(crate) is_expanded: Option<bool>,
    pub(crate) buttons: Vec<Button>,
}

/// A picker, a prompt, a question or a popup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Dialog {
    pub(crate) seat: Seat,
    /// The cell that a popup is next to.
    pub(crate) cell: Option<(u16, u16)>,
    pub(crate) title: String,
    /// The mark of the tool that has supplied its words, or empty.
    pub(crate) origin: String,
    pub(crate) text: Vec<Span>,
    /// How far keys have scrolled the text, and how far they can.
    pub(crate) scroll: [usize; 2],
    pub(crate) choices: Vec<Button>,
    pub(crate) fields: Vec<Field>,
    pub(crate) list: Option<List>,
    pub(crate) preview: Option<Preview>,
    pub(crate) note: String,
    pub(crate) buttons: Vec<Button>,
    /// The control that a click outside the dialog presses.
    pub(crate) dismiss: Option<Token>,
}

/// The place of a dialog.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Seat {
    /// At the top, over the windows, which take no clicks meanwhile.
    #[default]
    Top,
    /// The same, but it leaves most of the windows visible.
    Corner,
    /// In place of the status bar, where no tool can show anything.
    Line,
    /// The same, for a question from apex itself.
    Question,
    Below,
    Above,
}

/// A text field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Field {
    pub(crate) control: Token,
    /// The words before it. The first field has the dialog's title instead.
    pub(crate) label: String,
    pub(crate) text: String,
    /// The anchor and the head, in code points.
    pub(crate) selection: [usize; 2],
    /// Whether it has the keyboard.
    pub(crate) is_active: bool,
    pub(crate) hint: String,
}

/// Part of a file beside a picker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Preview {
    pub(crate) path: String,
    /// Each with its number.
    pub(crate) lines: Vec<(u64, Vec<Span>)>,
    pub(crate) target: u64,
}

impl From<Rect> for Area {
    fn from(rect: Rect) -> Self {
        Self {
            x: rect.x,
            y: rect.y,
            width: rect.width,
            height: rect.height,
        }
    }
}

impl Button {
    /// Returns words that do nothing.
    pub(crate) fn plain(label: &str) -> Self {
        let label = spelled(label);
        Self {
            text: label.clone(),
            label,
            ..Self::default()
        }
    }

    pub(crate) fn new(label: &str, control: Control) -> Self {
        Self {
            control: Some(control.into()),
            ..Self::plain(label)
        }
    }

    /// Shows other words than its name.
    pub(crate) fn with_text(self, text: &str) -> Self {
        let text = spelled(text);
        Self { text, ..self }
    }

    /// Puts an icon before its words.
    pub(crate) fn with_icon(self, icon: &str) -> Self {
        let icon = icon.into();
        Self { icon, ..self }
    }

    /// Shows an icon in place of its words, if there is one.
    pub(crate) fn only_icon(self, icon: &str) -> Self {
        match icon {
            "" => self,
            _ => self.with_text("").with_icon(icon),
        }
    }

    pub(crate) fn with_key(self, key: impl Into<String>) -> Self {
        let key = key.into();
        Self { key, ..self }
    }
}
