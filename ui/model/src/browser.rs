//! Internal: the messages about the controls that only a browser has: menus and file transfers.

use serde::{Deserialize, Serialize};

/// Something that the user has done with them.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum BrowserEvent {
    /// The item with this id was chosen from a menu.
    Chose(usize),
    /// Files were dropped at a column and a row. The page keeps them under the number.
    Dropped(u16, u16, u32),
}

/// Something that the page must do.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum BrowserEffect {
    /// Show groups of items at a cell, or else at the cursor.
    Menu(Vec<Vec<MenuItem>>, Option<(u16, u16)>),
    /// Upload the files of a drop, or else ask for some.
    Upload(FilePlace, Option<u32>),
    /// Download a file.
    Download(FilePlace),
}

/// A row of a menu.
#[derive(Debug, Serialize)]
pub struct MenuItem {
    pub(crate) id: usize,
    pub(crate) label: String,
    pub(crate) key: Option<String>,
}

/// A file or directory on the daemon's machine.
#[derive(Debug, Serialize)]
pub struct FilePlace {
    pub(crate) path: String,
    /// The texts of a panel's rows that lead down from `path`. Only the disk can say where a name
    /// ends and a tool's marks begin.
    pub(crate) rows: Vec<String>,
}
