//! The calls that an agent can make. The comments on fields become their JSON Schema descriptions.

use std::num::{NonZeroU32, NonZeroUsize};
use std::sync::Arc;

use apex_replica::model::proposal::Refusal;
use apex_replica::protocol::wording::advice;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use rmcp::model::{JsonObject, Tool, ToolAnnotations};
use rmcp::schemars::{self, JsonSchema};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::error::CliError;

/// The most files that one call can change.
pub(super) const FILE_COUNT_MAX: usize = 100;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Call {
    ListBuffers(Nothing),
    Selection(Nothing),
    Read(Read),
    Search(Search),
    Diagnostics(Diagnostics),
    Edit(Edit),
    Show(Show),
    Save(Save),
    ListFiles(ListFiles),
    CreateDirectory(CreateDirectory),
    Definition(Locate),
    References(Locate),
    Symbols(Symbols),
    Rename(Rename),
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Nothing {}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Read {
    pub(super) path: String,
    /// The first line to return (default 1).
    pub(super) line: Option<NonZeroU32>,
    /// The column to start at, for continuing a long line.
    pub(super) column: Option<NonZeroU32>,
    /// The most lines to return (default 2000).
    pub(super) limit: Option<NonZeroU32>,
    /// Reads this version instead of the newest, so that pages fit together.
    pub(super) version: Option<String>,
    /// Puts a number and a tab before each line. They are not part of the text for `edit`.
    #[serde(default)]
    pub(super) line_numbers: bool,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Search {
    /// The text to find. Case is ignored unless it has an upper-case letter.
    pub(super) pattern: String,
    /// Treats the pattern as a regular expression in ripgrep's syntax.
    #[serde(default)]
    pub(super) regex: bool,
    /// A file or directory to search (default: the whole project).
    #[serde(default)]
    pub(super) path: String,
    /// The most matches to return (default 100, at most 1000).
    pub(super) limit: Option<NonZeroUsize>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Diagnostics {
    /// Only this file (default: all open files).
    pub(super) path: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Edit {
    pub(super) files: Vec<FileEdit>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct FileEdit {
    pub(super) path: String,
    /// The version that `read` or the previous `edit` returned.
    pub(super) version: String,
    /// Replacements in that version. They must not overlap.
    pub(super) edits: Vec<Replacement>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct Replacement {
    /// The text to replace, which must be unique. If empty, inserts before `line`.
    pub(super) old_text: String,
    pub(super) new_text: String,
    /// The line where `old_text` starts, if it is empty or occurs more than once.
    pub(super) line: Option<NonZeroU32>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Show {
    pub(super) path: String,
    pub(super) line: Option<NonZeroU32>,
    pub(super) column: Option<NonZeroU32>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Save {
    pub(super) path: String,
    /// Saves only if the buffer still has this version.
    pub(super) version: Option<String>,
    /// Creates the file again if it was renamed or deleted on disk.
    #[serde(default)]
    pub(super) recreate: bool,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ListFiles {
    /// A directory (default: the project root).
    #[serde(default)]
    pub(super) path: String,
    /// Lists the files at any depth that are not ignored, instead of the directory's entries.
    #[serde(default)]
    pub(super) recursive: bool,
    /// The most results to return (default 100, at most 1000).
    pub(super) limit: Option<NonZeroUsize>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CreateDirectory {
    pub(super) path: String,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Locate {
    pub(super) path: String,
    pub(super) line: NonZeroU32,
    /// The symbol's name as it is written on that line. Give this or `column`.
    pub(super) symbol: Option<String>,
    /// A column in the symbol, or with `symbol`, the column from which to look for it.
    pub(super) column: Option<NonZeroU32>,
    /// The most results to return (default 100, at most 1000).
    pub(super) limit: Option<NonZeroUsize>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Symbols {
    /// Lists the symbols of this file (default: searches the project).
    pub(super) path: Option<String>,
    /// A name, or a part of one.
    #[serde(default)]
    pub(super) query: String,
    /// The most results to return (default 100, at most 1000).
    pub(super) limit: Option<NonZeroUsize>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Rename {
    pub(super) path: String,
    /// The version that `read` or the previous `edit` returned. `line` refers to it.
    pub(super) version: String,
    pub(super) line: NonZeroU32,
    /// The symbol's name as it is written on that line. Give this or `column`.
    pub(super) symbol: Option<String>,
    /// A column in the symbol, or with `symbol`, the column from which to look for it.
    pub(super) column: Option<NonZeroU32>,
    pub(super) new_name: String,
}

/// A failed call, as the agent receives it.
#[derive(Debug, Serialize)]
#[serde(tag = "error", content = "message", rename_all = "snake_case")]
pub(super) enum Failure {
    Invalid(String),
    Denied(String),
    Conflict(String),
    Disconnected(String),
    Failed(String),
}

impl Failure {
    pub(super) fn conflict(path: &str) -> Self {
        Self::Conflict(format!(
            "{path} has changed since that version; read it again"
        ))
    }

    /// Words the daemon's error for a save.
    pub(super) fn unsaved(path: &str, error: &ErrorMessage) -> Self {
        let remedy = match error.code {
            ErrorCode::ChangedOnDisk => return Self::changed_on_disk(path),
            ErrorCode::Retry | ErrorCode::Stopped => {
                return Self::Failed(format!(
                    "{path} was in use and not saved; call `save` again"
                ));
            }
            ErrorCode::NotFound => {
                "your edits stay in the editor, so ask the user, or `save` with `recreate` if the \
                 file belongs at this path"
            }
            ErrorCode::Denied => "`edit` out what its encoding lacks, or ask the user to save it",
            _ => "your edits stay in the editor, so call `save` again once that is fixed",
        };
        Self::Failed(format!("{}; {remedy}", cause(&error.message)))
    }

    pub(super) fn changed_on_disk(path: &str) -> Self {
        Self::Failed(format!(
            "{path} was not saved, because that would overwrite a change on disk; your edits stay \
             in the editor, so `show` the file and ask the user to reconcile the two"
        ))
    }

    fn other(message: &str) -> Self {
        Self::Failed(format!(
            "{}; try once more, then ask the user",
            cause(message)
        ))
    }
}

/// Removes the advice from a message for the user, since an agent cannot run editor commands.
fn cause(message: &str) -> &str {
    advice::without_last(message)
}

/// Adds to the `warnings` of a result.
pub(super) fn warn(result: &mut Value, warning: String) {
    match &mut result["warnings"] {
        Value::Array(warnings) => warnings.push(warning.into()),
        none => *none = json!([warning]),
    }
}

impl From<CliError> for Failure {
    fn from(error: CliError) -> Self {
        match error {
            CliError::Refused(
                Refusal::Conflict { .. } | Refusal::Stale { .. } | Refusal::Several(_),
            ) => Self::conflict("a file"),
            CliError::Answer(error) => error.into(),
            CliError::Link(_) | CliError::Silent { .. } | CliError::Refused(Refusal::Retry(_)) => {
                Self::Disconnected(format!(
                    "{}; call again, but first `read` the file to see if a change was applied",
                    cause(&error.to_string())
                ))
            }
            _ => Self::other(&error.to_string()),
        }
    }
}

impl From<ErrorMessage> for Failure {
    fn from(error: ErrorMessage) -> Self {
        match error.code {
            ErrorCode::Denied => Self::Denied(error.message),
            ErrorCode::BadOp => Self::Invalid(error.message),
            ErrorCode::Protocol => Self::Failed(format!("tell the user: {}", error.message)),
            _ => Self::other(&error.message),
        }
    }
}

pub(super) fn describe(is_read_only: bool) -> Vec<Tool> {
    let hint = |tool: Tool, is_read: bool| {
        tool.annotate(ToolAnnotations::new().read_only(is_read).open_world(false))
    };
    let mut tools = Vec::from(reads().map(|tool| hint(tool, true)));
    if !is_read_only {
        tools.extend(writes().map(|tool| hint(tool, false)));
    }
    tools
}

fn reads() -> [Tool; 9] {
    [
        tool::<Nothing>(
            "list_buffers",
            "Lists the open files and whether they are modified.",
        ),
        tool::<Nothing>(
            "selection",
            "Returns the user's current file, cursor and selected text.",
        ),
        tool::<Read>(
            "read",
            "Returns a file's text, including unsaved changes, and its version. If there is more, \
             `next` holds the arguments for the next page. A missing file has `exists: false`.",
        ),
        tool::<Search>(
            "search",
            "Finds lines in the project, including unsaved changes.",
        ),
        tool::<Diagnostics>(
            "diagnostics",
            "Lists the errors and warnings in open files, after waiting up to 10 s for language \
             servers. Unless `current` is true, they may be missing or out of date.",
        ),
        tool::<ListFiles>(
            "list_files",
            "Lists a directory, including new files that are not saved yet. The path of a \
             directory ends in a slash.",
        ),
        tool::<Locate>(
            "definition",
            "Finds the definition of a symbol, if the user's language server is running.",
        ),
        tool::<Locate>(
            "references",
            "Finds the declaration and the uses of a symbol, if the user's language server is \
             running.",
        ),
        tool::<Symbols>(
            "symbols",
            "Lists the functions, types and other symbols of a file, or searches the project for \
             them, if the user's language server is running.",
        ),
    ]
}

fn writes() -> [Tool; 5] {
    [
        tool::<Edit>(
            "edit",
            "Edits one or more files atomically, as one undo step, and returns their new \
             versions. Changes made elsewhere since your version are kept. On a conflict nothing \
             changes: read again. The files stay unsaved. To create a file, read it, then edit it.",
        ),
        tool::<Show>(
            "show",
            "Shows a location to the user and moves the cursor there.",
        ),
        tool::<Save>(
            "save",
            "Writes a buffer to disk, including the user's unsaved changes.",
        ),
        tool::<Rename>(
            "rename",
            "Renames a symbol throughout the project, if the user's language server is running. \
             Like `edit`, it is atomic and one undo step, returns the new versions, and leaves the \
             files unsaved.",
        ),
        tool::<CreateDirectory>(
            "create_directory",
            "Creates a directory on disk, with any missing parents. It may exist already.",
        ),
    ]
}

fn tool<T: JsonSchema + 'static>(name: &'static str, description: &'static str) -> Tool {
    let mut tool = Tool::new(name, description, JsonObject::new()).with_input_schema::<T>();
    // Some clients reject an object schema without this member.
    let schema = Arc::make_mut(&mut tool.input_schema);
    schema.entry("properties").or_insert_with(|| json!({}));
    tool
}
