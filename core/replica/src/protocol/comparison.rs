//! The requests that open and close comparisons.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::history::ChangeId;
use super::typed::{Payload, answer_types};
use crate::ids::BufferId;
use crate::model::comparison::{Description, Mode};
use crate::model::table::TableRow;
use crate::text::name::quote;

/// Stands for a file that one side lacks, as it does for git.
pub const NO_FILE: &str = "/dev/null";

/// A request that shows or closes something is answered once the leader has carried it out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ComparisonRequest {
    Show(Box<Show>),
    /// Closes the asking UI's comparison with this name, or else every one with it.
    Close(String),
    /// Finds what there is to compare at two absolute paths.
    Pair([String; 2]),
    /// Lists recent changes whose author contains this word. Each row's id is a change and a
    /// buffer, separated by a space.
    ListChanges(String),
    /// Shows a change of a buffer. The daemon fills in the path and the labels.
    ShowChange(ChangeId, BufferId, Box<Description>, Mode),
}

answer_types! {
    ComparisonRequest => TypedComparisonRequest;
    show: Show(show: Box<Show>) -> ();
    close: Close(name: String) -> ();
    pair: Pair(paths: [String; 2]) -> Pairing;
    list_changes: ListChanges(author: String) -> Vec<TableRow>;
    show_change: ShowChange(id: ChangeId, of: BufferId, about: Box<Description>, mode: Mode) -> ();
}

impl Payload for Pairing {}

/// A comparison to open or replace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Show {
    pub description: Description,
    /// Before and after.
    pub sides: [Content; 2],
    /// Whether the fixed texts are private even if their file is not.
    pub is_private: bool,
    pub mode: Mode,
}

/// What a side shows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// A buffer, which needs no window.
    Buffer(BufferId),
    /// A fixed text.
    Text(String),
    /// The file at an absolute path as a fixed text, which is empty if there is no such file.
    Disk(String),
}

/// The things at two paths.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Pairing {
    Files([String; 2]),
    /// The files that differ. Each id is two quoted paths.
    Directories(Vec<TableRow>),
}

/// Returns the path that a comparison of two paths is about.
pub fn subject<'a>(before: &'a str, after: &'a str) -> &'a str {
    if after == NO_FILE { before } else { after }
}

/// Returns the name of the comparison or the list that `Compare` opens for two clean paths.
#[must_use]
pub fn name_for(before: &str, after: &str) -> String {
    alloc::format!("{}+Compare", subject(before, after).trim_end_matches('/'))
}

/// Returns the command line that compares two paths.
#[must_use]
pub fn command_for(before: &str, after: &str) -> String {
    alloc::format!("Compare {} {}", quote(before), quote(after))
}
