//! The messages about what only a browser has: its controls, menus and file transfers.

pub mod parts;

use serde::{Deserialize, Serialize};

use self::parts::Button;
use crate::input::{Press, Token};

/// Something that the user has done in the page.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum BrowserEvent {
    /// A control was used.
    Pressed(Press),
    /// An input method is composing this text in a field. It becomes empty before the result
    /// arrives as keys.
    Composing(String),
    /// The list with this name shows a number of rows, from an index on.
    Scrolled(String, usize, usize),
    /// Files were dropped at a column and a row, and perhaps on a control. The page keeps them
    /// under the number.
    Dropped(u16, u16, Option<Token>, u32),
    /// A link that is not for the web was clicked in the preview of the window with this id.
    Followed(String, String),
}

/// Something that the page must do.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum BrowserEffect {
    /// Show groups of items, at the pointer or else at the cursor.
    Menu(Vec<Vec<Button>>, bool),
    /// Upload the files of a drop, or else ask for some.
    Upload(FilePlace, Option<u32>),
    /// Download a file.
    Download(FilePlace),
    /// Offer to make a link for a viewer.
    Share,
    /// Offer to end the browser's login.
    LogOut,
}

/// A file or directory on the daemon's machine.
#[derive(Debug, Serialize)]
pub struct FilePlace {
    pub(crate) path: String,
    /// The texts of a panel's rows that lead down from `path`. Only the disk can say where a name
    /// ends and a tool's marks begin.
    pub(crate) rows: Vec<String>,
}

impl FilePlace {
    /// The most characters that may follow a file's name in a panel's row, such as ` M`.
    pub const MARK_COUNT_MAX: usize = 3;
}
